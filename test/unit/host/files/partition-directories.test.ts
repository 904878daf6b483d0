// Goal: a partition directory is used only by the topic that owns it. If a crash interrupts its
// deletion, the deletion is completed later.
//
// Method: set up and delete directories on a simulated disk, with simulated crashes.
import { describe, expect, test } from 'vitest';
import {
  deletePartitionDirectory,
  PartitionDirectories,
  partitionDirectory,
  preparePartitionDirectory,
  removeDeletedDirectories,
} from '../../../../src/host/files/partition-directories.ts';
import { uuid } from '../../../../src/model/ids.ts';
import type { PartitionId } from '../../../../src/model/topic-partition.ts';
import type { Disk } from '../../../../src/platform/disk.ts';
import { SimDisk } from '../../../../src/sim/sim-disk.ts';
import { CaseBlindDisk } from '../../../support/case-blind-disk.ts';

const DATA = '/data';
const OLD: PartitionId = { topicId: uuid('AAAAAAAAAAAAAAAAAAAAAg'), partition: 0 };
const NEW: PartitionId = { topicId: uuid('AAAAAAAAAAAAAAAAAAAAAw'), partition: 0 };
const DIRECTORY = partitionDirectory(DATA, 'orders', 0);

async function diskWithPartition(): Promise<SimDisk> {
  const disk = new SimDisk();
  await disk.makeDirectory(DATA);
  await disk.syncDirectory('/');
  await preparePartitionDirectory(disk, DIRECTORY, OLD);
  await writeLog(disk, 'old records');
  return disk;
}

async function writeLog(disk: SimDisk, text: string): Promise<void> {
  const file = await disk.open(`${DIRECTORY}/00000000000000000000.log`, 'write');
  await file.write(0, [new TextEncoder().encode(text)]);
  await file.sync();
  await file.close();
  await disk.syncDirectory(DIRECTORY);
}

async function namesIn(disk: SimDisk, path: string): Promise<string[]> {
  return (await disk.list(path)).map(({ name }) => name);
}

/**
 * Runs `work`, and returns copies of the disk as a crash would leave it. After each disk operation,
 * four crashes are simulated: one process crash and three power failures. The power failures keep
 * none, all or a random part of the unsynced changes.
 */
async function imagesOf(disk: SimDisk, work: () => Promise<unknown>): Promise<SimDisk[]> {
  const images: SimDisk[] = [];
  disk.onOperation(() => {
    images.push(disk.clone('process'));
    images.push(disk.clone('power', { data: 'synced', entries: 'synced' }));
    images.push(disk.clone('power', { data: 'written', entries: 'made' }));
    images.push(disk.clone('power', { seed: images.length }));
  });
  await work();
  return images;
}

describe('the directory of a partition', () => {
  test('keeps its files when it is set up again for the same topic, even across a power failure', async () => {
    const disk = await diskWithPartition();
    await preparePartitionDirectory(disk, DIRECTORY, OLD);
    disk.crash('power', { data: 'synced', entries: 'synced' });
    await preparePartitionDirectory(disk, DIRECTORY, OLD);
    expect(await namesIn(disk, DIRECTORY)).toEqual([
      '00000000000000000000.log',
      'partition.metadata',
    ]);
  });

  test('is renamed with a .stray suffix and kept if it belongs to another topic with the same name', async () => {
    const disk = await diskWithPartition();
    await preparePartitionDirectory(disk, DIRECTORY, NEW);
    expect(await namesIn(disk, DIRECTORY)).toEqual(['partition.metadata']);
    const stray = `${OLD.topicId}-0.stray`;
    expect(await namesIn(disk, DATA)).toEqual([stray, 'orders-0']);
    expect(await namesIn(disk, `${DATA}/${stray}`)).toContain('00000000000000000000.log');
    await removeDeletedDirectories(disk, DATA);
    expect(await namesIn(disk, DATA)).toContain(stray);
  });

  test('is deleted with all its contents when its topic is deleted, but not when another topic with the same name is deleted', async () => {
    const disk = await diskWithPartition();
    await deletePartitionDirectory(disk, DIRECTORY, NEW);
    expect(await namesIn(disk, DATA)).toEqual(['orders-0']);
    await deletePartitionDirectory(disk, DIRECTORY, OLD);
    expect(await namesIn(disk, DATA)).toEqual([]);
    await deletePartitionDirectory(disk, DIRECTORY, OLD);
  });

  test('is either intact or completely removed after the broker crashes while deleting it and then restarts', async () => {
    const disk = await diskWithPartition();
    const images = await imagesOf(disk, () => deletePartitionDirectory(disk, DIRECTORY, OLD));
    expect(images.length).toBeGreaterThan(12);
    for (const image of images) {
      await removeDeletedDirectories(image, DATA);
      const left = await namesIn(image, DATA);
      expect(left.filter((name) => name.endsWith('.deleted'))).toEqual([]);
      if (!left.includes('orders-0')) continue;
      expect(await namesIn(image, DIRECTORY)).toContain('00000000000000000000.log');
      expect(await namesIn(image, DIRECTORY)).toContain('partition.metadata');
    }
  });

  test('is emptied for a recreated topic, even if the broker crashes at any point while preparing it', async () => {
    const disk = await diskWithPartition();
    const images = await imagesOf(disk, () => preparePartitionDirectory(disk, DIRECTORY, NEW));
    for (const image of images) {
      await removeDeletedDirectories(image, DATA);
      await preparePartitionDirectory(image, DIRECTORY, NEW);
      expect(await namesIn(image, DIRECTORY)).toEqual(['partition.metadata']);
    }
  });

  test('that was renamed to make room for a newer topic gets its name back when the original topic is reopened', async () => {
    const disk = await diskWithPartition();
    await preparePartitionDirectory(disk, DIRECTORY, NEW);
    await deletePartitionDirectory(disk, DIRECTORY, NEW);
    await preparePartitionDirectory(disk, DIRECTORY, OLD);
    expect(await namesIn(disk, DATA)).toEqual(['orders-0']);
    expect(await namesIn(disk, DIRECTORY)).toContain('00000000000000000000.log');
  });

  test('keeps its log if the broker crashes while renaming the directory to make room for a re-created topic', async () => {
    const disk = await diskWithPartition();
    const images = await imagesOf(disk, () => preparePartitionDirectory(disk, DIRECTORY, NEW));
    for (const image of images) {
      await removeDeletedDirectories(image, DATA);
      await preparePartitionDirectory(image, DIRECTORY, OLD);
      expect(await namesIn(image, DIRECTORY)).toContain('00000000000000000000.log');
    }
  });

  test('can still be deleted after it was renamed to make way for a new topic with the same name', async () => {
    const disk = await diskWithPartition();
    await preparePartitionDirectory(disk, DIRECTORY, NEW);
    await deletePartitionDirectory(disk, DIRECTORY, OLD);
    expect(await namesIn(disk, DATA)).toEqual(['orders-0']);
  });

  test('stays within the 255-byte file name limit when it is renamed or deleted, even for the longest legal topic name', async () => {
    const disk = new SimDisk();
    await disk.makeDirectory(DATA);
    const longest = partitionDirectory(DATA, 'x'.repeat(249), 0);
    const renamed: string[] = [];
    const rename = disk.rename.bind(disk);
    disk.rename = (from, to) => {
      renamed.push(to.slice(DATA.length + 1));
      return rename(from, to);
    };
    await preparePartitionDirectory(disk, longest, OLD);
    await preparePartitionDirectory(disk, longest, NEW);
    await deletePartitionDirectory(disk, longest, NEW);
    expect(renamed).toHaveLength(2);
    for (const name of renamed) expect(name.length).toBeLessThanOrEqual(255);
  });
});

describe('on a case-insensitive file system, as on macOS and Windows', () => {
  const ORDERS = { topic: 'Orders', id: OLD };
  const orders = { topic: 'orders', id: NEW };

  async function whoseIs(disk: Disk, directory: string): Promise<string> {
    const file = await disk.open(`${directory}/partition.metadata`, 'read');
    const text = new TextDecoder().decode(await file.read(0, 100));
    await file.close();
    return text.includes(OLD.topicId) ? 'Orders' : 'orders';
  }

  async function emptyDisk(): Promise<{ disk: SimDisk; blind: Disk }> {
    const disk = new SimDisk();
    await disk.makeDirectory(DATA);
    await disk.syncDirectory('/');
    return { disk, blind: new CaseBlindDisk(disk) };
  }

  test('two topics whose names differ only in case get separate directories, whichever is opened first', async () => {
    for (const both of [
      [ORDERS, orders],
      [orders, ORDERS],
    ]) {
      const { blind } = await emptyDisk();
      const directories = new PartitionDirectories(blind, DATA);
      const prepare = () =>
        Promise.all(both.map(async ({ topic, id }) => (await directories.prepare(topic, id)).path));
      const places = await prepare();
      expect(await Promise.all(places.map((place) => whoseIs(blind, place)))).toEqual(
        both.map(({ topic }) => topic),
      );
      expect(await prepare()).toEqual(places);
      const later = new PartitionDirectories(blind, DATA);
      expect((await later.prepare(both[1]!.topic, both[1]!.id)).path).toBe(places[1]);
    }
  });

  test('deleting a topic does not delete the directory of a topic whose name differs only in case', async () => {
    const { disk, blind } = await emptyDisk();
    const directories = new PartitionDirectories(blind, DATA);
    await directories.prepare(ORDERS.topic, ORDERS.id);
    const { path: place } = await directories.prepare(orders.topic, orders.id);
    await directories.delete(ORDERS.topic, ORDERS.id);
    expect(await namesIn(disk, DATA)).toEqual([place.slice(DATA.length + 1)]);
    expect((await directories.prepare(orders.topic, orders.id)).path).toBe(place);
    await directories.delete(orders.topic, orders.id);
    expect(await namesIn(disk, DATA)).toEqual([]);
  });

  test("two topics whose names differ only in case never open each other's directory after a crash at any point", async () => {
    const { disk, blind } = await emptyDisk();
    const directories = new PartitionDirectories(blind, DATA);
    const images = await imagesOf(disk, async () => {
      await directories.prepare(ORDERS.topic, ORDERS.id);
      await directories.prepare(orders.topic, orders.id);
    });
    for (const image of images) {
      const blindImage = new CaseBlindDisk(image);
      const after = new PartitionDirectories(blindImage, DATA);
      const { path: place } = await after.prepare(orders.topic, orders.id);
      const { path: other } = await after.prepare(ORDERS.topic, ORDERS.id);
      expect(await whoseIs(blindImage, place)).toBe('orders');
      expect(await whoseIs(blindImage, other)).toBe('Orders');
      expect((await namesIn(image, DATA)).filter((name) => name.endsWith('.stray'))).toEqual([]);
    }
  });

  test('a topic does not reuse the legacy-format directory of another topic whose name differs only in case', async () => {
    const { blind } = await emptyDisk();
    await blind.makeDirectory(`${DATA}/Orders-0`);
    const file = await blind.open(`${DATA}/Orders-0/partition.metadata`, 'write');
    await file.write(0, [new TextEncoder().encode(`version: 0\ntopic_id: ${OLD.topicId}\n`)]);
    await file.close();
    const directories = new PartitionDirectories(blind, DATA);
    expect((await directories.prepare('orders', NEW)).path).toBe(`${DATA}/~${NEW.topicId}-0`);
    expect((await directories.prepare('Orders', OLD)).path).toBe(`${DATA}/Orders-0`);
  });

  test('a partition keeps its usual directory name when its topic is recreated with exactly the same name', async () => {
    const { blind } = await emptyDisk();
    const directories = new PartitionDirectories(blind, DATA);
    await directories.prepare('Orders', OLD);
    expect((await directories.prepare('Orders', NEW)).path).toBe(`${DATA}/Orders-0`);
  });
});
