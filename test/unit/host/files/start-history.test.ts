// Goal: a data directory knows every state that it has told of itself, and an older copy of it does not.
import { describe, expect, test } from 'vitest';
import { StartHistory, type SeenStart } from '../../../../src/host/files/start-history.ts';
import { nodeId, uuid } from '../../../../src/model/ids.ts';
import type { DiskFault } from '../../../../src/platform/disk.ts';
import { SimDisk } from '../../../../src/sim/disk.ts';
import { SimRandom } from '../../../../src/sim/sim-random.ts';
import { StorageRefused } from '../../../../src/storage/storage-refused.ts';

const PEER = nodeId(2);
const SEEN: SeenStart = {
  formatId: uuid('AAAAAAAAAAAAAAAAAAAAAg'),
  start: 7,
  startId: uuid('AAAAAAAAAAAAAAAAAAAAAw'),
  mark: 3,
};

const random = new SimRandom(1, 'start-history');

async function newDisk(): Promise<SimDisk> {
  const disk = new SimDisk();
  await disk.makeDirectory('/data');
  await disk.syncDirectory('/');
  return disk;
}

function open(disk: SimDisk): Promise<StartHistory> {
  return StartHistory.open(disk, '/data', random);
}

describe('a data directory', () => {
  test('knows all its starts and marks, also after a power cut', async () => {
    const disk = await newDisk();
    const told = [];
    for (let start = 1; start <= 3; start += 1) {
      const history = await open(disk);
      told.push(await history.now(), await history.markTime(), await history.markTime());
      disk.crash('power');
    }
    expect(told.map(({ start, mark }) => [start, mark])).toEqual([
      ...[0, 1, 2].map((mark) => [1, mark]),
      ...[0, 1, 2].map((mark) => [2, mark]),
      ...[0, 1, 2].map((mark) => [3, mark]),
    ]);
    const history = await open(disk);
    expect(told.filter((mark) => !history.knows(mark))).toEqual([]);
  });

  test('that was copied knows nothing of what came after the copy, whatever it goes on with', async () => {
    const disk = await newDisk();
    const history = await open(disk);
    const before = await history.markTime();
    const copy = await open(disk.clone('process'));
    const after = await history.markTime();
    const next = await (await open(disk)).now();
    const own = await copy.now();
    expect(own.start).toBe(next.start);
    expect([before, after, next].map((mark) => copy.knows(mark))).toEqual([true, false, false]);
  });

  test('is asked for a start so long ago that it is forgotten: it is believed', async () => {
    const disk = await newDisk();
    const first = await (await open(disk)).now();
    for (let start = 2; start < 300; start += 1) await (await open(disk)).now();
    const history = await open(disk);
    expect(history.knows(first)).toBe(true);
    expect(disk.fileAt('/data/starts')!.size).toBeLessThan(12_000);
  });

  test('tells nothing while its disk is full, and has used up no start when there is room again', async () => {
    const disk = await newDisk();
    const history = await open(disk);
    disk.isFull = true;
    for (let attempt = 0; attempt < 3; attempt += 1) {
      const fault = await history.now().catch((error: DiskFault) => error.kind);
      expect(fault).toBe('no-space');
    }
    disk.isFull = false;
    expect((await history.now()).start).toBe(1);
  });

  test('that is outdated stays so', async () => {
    const disk = await newDisk();
    await (await open(disk)).markOutdated(PEER);
    disk.crash('power');
    expect((await open(disk)).outdatedFor).toBe(PEER);
  });
});

describe('what is remembered of another broker', () => {
  test('is the newest that it told, also after a power cut', async () => {
    const disk = await newDisk();
    const history = await open(disk);
    void history.remember(PEER, { ...SEEN, mark: 2 });
    await history.remember(PEER, SEEN);
    disk.crash('power');
    expect((await open(disk)).seenOf(PEER)).toEqual(SEEN);
  });

  test('counts on a full disk too, and is stored with the next change', async () => {
    const disk = await newDisk();
    const history = await open(disk);
    const { start } = await history.now();
    disk.isFull = true;
    await history.remember(PEER, SEEN);
    expect(history.seenOf(PEER)).toEqual(SEEN);
    disk.isFull = false;
    await history.markTime();
    const next = await open(disk);
    expect([next.seenOf(PEER), (await next.now()).start]).toEqual([SEEN, start + 1]);
  });

  test('costs no write when nothing is new', async () => {
    const disk = await newDisk();
    const history = await open(disk);
    await history.remember(PEER, SEEN);
    let operations = 0;
    disk.onOperation(() => (operations += 1));
    await history.remember(PEER, SEEN);
    expect(operations).toBe(0);
  });
});

test('whatever bit of the file is flipped, it is refused as damaged', async () => {
  const disk = await newDisk();
  const history = await open(disk);
  await history.now();
  await history.remember(PEER, SEEN);
  const size = disk.fileAt('/data/starts')!.size;
  for (let at = 0; at < size * 8; at += 1) {
    const copy = disk.clone('process');
    copy.corrupt('/data/starts', at >> 3, 1 << (at & 7));
    await expect(open(copy), `bit ${at}`).rejects.toThrow(StorageRefused);
  }
});
