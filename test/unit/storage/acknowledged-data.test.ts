// Goal: a log detects when acknowledged data has been corrupted or lost. The cases include a
// damaged last write in an idle log, a missing newest file, and the loss of all files.
// Method: simulates power failures, corrupts bytes and deletes files on a simulated disk, and then
// reopens the log.
import { beforeEach, describe, expect, it, test } from 'vitest';
import { position } from '../../../src/model/log-position.ts';
import { SimDisk } from '../../../src/sim/sim-disk.ts';
import { entryBytesOf } from '../../../src/storage/log-write-queue.ts';
import { LogDamage } from '../../../src/storage/log.ts';
import { LOGS, Process } from '../../support/journal-process.ts';
import { EntryMaker, SETTINGS, SILENT } from '../../support/log-entries.ts';
import { DIRECTORY, LogRig, openLog, SMALL } from '../../support/log-rig.ts';
import { settle } from '../../support/settle.ts';

const FIRST = '00000000000000000000.log';

async function sizeOf(disk: SimDisk, path: string): Promise<number> {
  const file = await disk.open(path, 'read');
  const size = await file.size();
  await file.close();
  return size;
}

async function namesIn(disk: SimDisk, directory = DIRECTORY): Promise<string[]> {
  return (await disk.list(directory)).map(({ name }) => name);
}

describe('a log that flushes its entries from the shared journal to its segment file in a single write', () => {
  let disk: SimDisk;

  beforeEach(async () => {
    disk = new SimDisk();
    await disk.makeDirectory('/data');
    await disk.syncDirectory('/');
  });

  /**
   * Returns the disk as it is after a power failure. Before the failure, the first log is idle
   * while the second log keeps writing. As a result, the first log's records are in its segment
   * file, but no longer in the shared journal.
   */
  async function quietLog(): Promise<SimDisk> {
    const running = await new Process(disk).start({ fileBytes: 20_000 });
    const makers = Array.from({ length: LOGS }, () => new EntryMaker());
    for (let round = 0; round < 20; round += 1) await running.appendToEach(makers);
    running.later(20_000);
    await settle();
    const { journal, logs, recorders } = running;
    for (let round = 0; round < 200; round += 1) {
      logs[1]!.append(makers[1]!.batches(2));
      await recorders[1]!.synced();
    }
    expect(journal.takesMore).toBe(true);
    return disk.clone('power', { data: 'synced' });
  }

  it('fails to reopen if that write is corrupted anywhere before its last entry', async () => {
    const after = await quietLog();
    const path = `/data/log-0/${FIRST}`;
    const size = await sizeOf(after, path);
    for (let at = 0; at < size; at += 97) {
      const damaged = after.clone('process');
      damaged.corrupt(path, at);
      const opening = new Process(damaged).start({ count: 1 });
      if (at < size - 200) await expect(opening, `byte ${at}`).rejects.toBeInstanceOf(LogDamage);
      else expect((await opening).logs[0]!.lastPosition.nextOffset).toBe(39);
    }
  });

  it('recovers all entries from the journal if a power failure leaves the segment write incomplete', async () => {
    const running = await new Process(disk).start();
    const maker = new EntryMaker();
    const [log, recorder] = [running.logs[0]!, running.recorders[0]!];
    for (let round = 0; round < 40; round += 1) {
      log.append(maker.batches(1, { valueBytes: 300 }));
      await recorder.synced();
    }
    let torn: SimDisk[] = [];
    disk.onOperation(({ operation, path }) => {
      if (operation !== 'write' || !path.endsWith(FIRST)) return;
      torn = Array.from({ length: 60 }, (_, seed) => disk.clone('power', { data: 'torn', seed }));
    });
    running.later(20_000);
    await settle();
    expect(torn).toHaveLength(60);
    for (const one of torn) {
      const next = await new Process(one).start({ count: 1 });
      expect(next.logs[0]!.lastPosition.nextOffset).toBe(40);
    }
  });

  it("loses no entries if that file's fsync fails and the machine later loses power", async () => {
    const running = await new Process(disk).start();
    const makers = Array.from({ length: LOGS }, () => new EntryMaker());
    for (let round = 0; round < 5; round += 1) await running.appendToEach(makers);
    disk.failNext('sync', FIRST, 'io');
    running.later(20_000);
    await settle();
    // After a failed fsync, the kernel marks the pages as clean. So the restarted process can read
    // that data, even though it never reached the disk.
    const killed = await new Process(disk.clone('process')).start();
    await settle();
    const after = killed.disk.clone('power', { data: 'synced' });
    const next = await new Process(after).start();
    expect(next.logs.map((log) => log.lastPosition.nextOffset)).toEqual([10, 10, 10, 10, 10]);
  });
});

describe('a missing segment', () => {
  async function severalSegments(options = {}): Promise<{ rig: LogRig; segments: string[] }> {
    const rig = await new LogRig(new SimDisk()).open(options);
    for (let round = 0; round < 9; round += 1) {
      rig.append(rig.maker.batches(1, { valueBytes: 400 }));
      await rig.recorder.synced();
    }
    const segments = (await namesIn(rig.disk)).filter((name) => name.endsWith('.log'));
    expect(segments.length).toBeGreaterThan(3);
    return { rig, segments };
  }

  it('is detected after a power failure, whichever segment it is', async () => {
    const { rig, segments } = await severalSegments();
    for (const name of segments) {
      const disk = rig.disk.clone('power', { data: 'synced' });
      await disk.remove(`${DIRECTORY}/${name}`);
      await expect(openLog(disk), name).rejects.toBeInstanceOf(LogDamage);
    }
  });

  it('is detected even when all other segments and the log-start file are missing too', async () => {
    const { rig, segments } = await severalSegments();
    const disk = rig.disk.clone('power', { data: 'synced' });
    for (const name of segments) await disk.remove(`${DIRECTORY}/${name}`);
    await expect(openLog(disk)).rejects.toThrow(`has lost its newest segment, ${segments.at(-1)}`);
    await disk.remove(`${DIRECTORY}/log-start`);
    await expect(openLog(disk)).rejects.toThrow('has lost its newest segment');
  });

  it('is not reported as data loss if the broker crashed while truncation or retention was deleting it', async () => {
    const { rig } = await severalSegments();
    const images: SimDisk[] = [];
    rig.disk.onOperation(() => {
      for (const seed of [1, 2, 3]) images.push(rig.disk.clone('power', { data: 'synced', seed }));
    });
    rig.truncate(position(6, 0));
    await rig.recorder.synced();
    await rig.log.compactTo(rig.baseAt(position(6, 0)), new Uint8Array(0));
    expect(await namesIn(rig.disk)).toEqual(['deleted', 'log-start']);
    expect(images.length).toBeGreaterThan(30);
    for (const image of images) await openLog(image);
  });
});

/** The crashed log as a directory of format 1 has it, without a `newest-` file. */
async function withoutMarker(rig: LogRig): Promise<SimDisk> {
  const disk = rig.disk.clone('power', { data: 'synced' });
  await disk.remove(`${DIRECTORY}/newest-${FIRST.replace('.log', '')}`);
  return disk;
}

describe('a damaged segment', () => {
  it('makes recovery fail, and is not discarded, if it holds entries that the latest snapshot does not cover', async () => {
    const rig = await new LogRig(new SimDisk()).open();
    await rig.log.close();
    await rig.reopen({ settings: { ...SMALL, segmentBytes: 1 << 20 } });
    for (let n = 0; n < 101; n += 1) {
      rig.append(rig.maker.batches(1));
      await rig.recorder.synced();
    }
    await rig.log.compactTo(rig.baseAt(position(100, 0)), new Uint8Array(0));
    const disk = await withoutMarker(rig);
    disk.corrupt(`${DIRECTORY}/${FIRST}`, 150);
    await expect(openLog(disk)).rejects.toBeInstanceOf(LogDamage);
  });

  it('that is completely unreadable is renamed with an .unreadable suffix, and a warning is logged', async () => {
    const rig = await new LogRig(new SimDisk()).open();
    rig.append(rig.maker.batches(3));
    await rig.recorder.synced();
    const disk = await withoutMarker(rig);
    disk.corrupt(`${DIRECTORY}/${FIRST}`, 100);
    const warnings: string[] = [];
    const logger = { ...SILENT, warn: (event: string) => void warnings.push(event) };
    const log = await openLog(disk, { logger });
    expect(log.lastPosition.nextOffset).toBe(0);
    expect(warnings).toEqual(['log-segment-unreadable']);
    expect(await namesIn(disk)).toEqual([`${FIRST}.unreadable`, 'log-start']);
  });

  it('is detected if its last byte was removed after a clean close, even though its index is intact', async () => {
    const rig = await new LogRig(new SimDisk()).open();
    rig.append(rig.maker.batches(9, { valueBytes: 400 }));
    await rig.recorder.synced();
    await rig.log.close();
    const path = `${DIRECTORY}/${FIRST}`;
    const file = await rig.disk.open(path, 'write');
    await file.truncate((await file.size()) - 1);
    await file.sync();
    await expect(openLog(rig.disk)).rejects.toBeInstanceOf(LogDamage);
  });
});

test('a torn write of a maximum-size batch is truncated like any other torn write', async () => {
  const largest = 64 * 1024 * 1024;
  const rig = await new LogRig(new SimDisk()).open();
  await rig.log.close();
  await rig.reopen({ settings: SETTINGS });
  rig.append(rig.maker.batches(1));
  const overhead = entryBytesOf(new EntryMaker().batch({ valueBytes: 1 << 21 })) - (1 << 21);
  const batch = rig.maker.batch({ valueBytes: largest - overhead });
  expect(entryBytesOf(batch)).toBe(largest);
  await rig.recorder.synced();
  rig.append([batch]);
  await rig.recorder.synced();
  const file = await rig.disk.open(`${DIRECTORY}/${FIRST}`, 'write');
  await file.write(512_000, [new Uint8Array(512)]);
  await file.sync();
  const log = await openLog(rig.disk, { settings: SETTINGS });
  expect(log.lastPosition.nextOffset).toBe(1);
});
