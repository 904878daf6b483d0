// Goal: the indexes of closed segments take memory only while they are read, and a lost index never
// causes wrong data. Method: a log on a simulated disk, whose reads are counted.
import { describe, expect, it } from 'vitest';
import { crc32c } from '../../../../src/base/crc32c.ts';
import { offset } from '../../../../src/model/ids.ts';
import type { LogEntry } from '../../../../src/model/log-entry.ts';
import { ORIGIN, position } from '../../../../src/model/log-position.ts';
import { SimDisk } from '../../../../src/sim/sim-disk.ts';
import {
  readWholeFile,
  writeWholeFile,
} from '../../../../src/storage/disk/checksummed-binary-file.ts';
import { CacheBudget } from '../../../../src/storage/reading/cache-budget.ts';
import { agesFromMs } from '../../../../src/storage/retention.ts';
import { SparseIndex } from '../../../../src/storage/segments/sparse-index.ts';
import { EntryMaker, SETTINGS, SILENT } from '../../../support/log-entries.ts';
import { LogRecorder } from '../../../support/log-recorder.ts';
import { DIRECTORY, FAKE_CLOCK, openLog, type OpenOptions } from '../../../support/log-rig.ts';

const FIRST = `${DIRECTORY}/00000000000000000000`;
const OPTIONS = { settings: { ...SETTINGS, segmentBytes: 30_000 }, tailCacheBytes: 0 };
/** More than fit into one segment. Each batch is one write, and gets one index entry. */
const BATCHES_PER_SEGMENT = 100;

interface Stored {
  readonly disk: SimDisk;
  readonly entries: readonly LogEntry[];
}

/** Writes a log and closes it. The record at offset N has the timestamp 1000 + N. */
async function stored(segments: number, options: OpenOptions = {}): Promise<Stored> {
  const disk = new SimDisk();
  await disk.makeDirectory('/data');
  const log = await openLog(disk, { ...OPTIONS, ...options });
  const recorder = new LogRecorder(log);
  const maker = new EntryMaker(ORIGIN, 1);
  const entries: LogEntry[] = [];
  for (let at = 0; at < segments * BATCHES_PER_SEGMENT; at += 1) {
    entries.push(maker.batch({ valueBytes: 160, timestampMs: 1000 + at }));
    log.append(entries.slice(-1));
    await recorder.synced();
  }
  await log.close();
  return { disk, entries };
}

/** Opens the log, and returns the bytes that were read from each file of a closed segment. */
async function readsAtStart(disk: SimDisk): Promise<Map<string, number>> {
  const names = (await disk.list(DIRECTORY)).map(({ name }) => name);
  const active = names.findLast((name) => name.endsWith('.log'))!.slice(0, 20);
  const reads = new Map<string, number>();
  const open = disk.open.bind(disk);
  disk.open = async (path, mode) => {
    const file = await open(path, mode);
    if (!/\/\d{20}\./.test(path) || path.includes(active)) return file;
    const read = file.read.bind(file);
    file.read = async (at, length) => {
      const bytes = await read(at, length);
      reads.set(path, (reads.get(path) ?? 0) + bytes.length);
      return bytes;
    };
    return file;
  };
  const log = await openLog(disk, OPTIONS);
  disk.open = open;
  await log.close();
  return reads;
}

function expectOnlySummaries(reads: ReadonlyMap<string, number>): void {
  expect(reads.size).toBeGreaterThan(2);
  expect([...reads].filter(([path, bytes]) => !path.endsWith('.index') || bytes > 512)).toEqual([]);
}

function warningsTo(events: string[]): OpenOptions {
  return { ...OPTIONS, logger: { ...SILENT, warn: (event) => void events.push(event) } };
}

describe('startup', () => {
  it('reads only the summary of a closed segment, and no index entries', async () => {
    expectOnlySummaries(await readsAtStart((await stored(4)).disk));
  });

  it('reads the index of an older version once, and adds the checksum of its summary', async () => {
    const { disk, entries } = await stored(4);
    for (const { name } of await disk.list(DIRECTORY)) {
      if (!name.endsWith('.index')) continue;
      const bytes = (await readWholeFile(disk, `${DIRECTORY}/${name}`))!.slice();
      const view = new DataView(bytes.buffer);
      view.setUint16(6, 0);
      view.setUint32(bytes.length - 4, crc32c(bytes.subarray(0, -4)));
      await writeWholeFile(disk, `${DIRECTORY}/${name}`, bytes);
    }
    const first = await readsAtStart(disk);
    expect(first.get(`${FIRST}.index`)).toBeGreaterThan(512);
    expect(first.has(`${FIRST}.log`)).toBe(false);
    expectOnlySummaries(await readsAtStart(disk));
    const log = await openLog(disk, OPTIONS);
    expect(await log.readEntries(ORIGIN, log.lastPosition)).toEqual(entries);
  });

  it('does not trust a summary with a flipped bit', async () => {
    const { disk } = await stored(2, { clock: { ...FAKE_CLOCK, now: () => 1 } });
    const sound = await openLog(disk.clone('process'), OPTIONS);
    // A summary has the later of two times, and a scan finds both.
    const summaryOf = ({ recovered, rewriter }: typeof sound) => [
      recovered,
      rewriter.closed.map((one) => ({ ...one, writtenMs: agesFromMs(one) })),
    ];
    for (let at = 0; at < 112; at += 1) {
      const copy = disk.clone('process');
      copy.corrupt(`${FIRST}.index`, at, 1 << (at % 8));
      const log = await openLog(copy, OPTIONS);
      expect(summaryOf(log), `byte ${at}`).toEqual(summaryOf(sound));
    }
  });
});

describe('the index cache', () => {
  it('stays within its limit while a reader passes through all segments, and empties when idle', async () => {
    const { disk, entries } = await stored(8);
    const indexCache = new CacheBudget(10_000);
    const log = await openLog(disk, { ...OPTIONS, indexCache });
    expect(indexCache.bytes).toBe(0);
    expect(await log.readEntries(ORIGIN, log.lastPosition)).toEqual(entries);
    expect(indexCache.bytes).toBeGreaterThan(0);
    expect(indexCache.bytes).toBeLessThanOrEqual(10_000);
    expect(log.isIndexLoaded(ORIGIN)).toBe(false);
    indexCache.releaseIdle();
    indexCache.releaseIdle();
    expect(indexCache.bytes).toBe(0);
  });

  it('holds nothing of a log that is closed', async () => {
    const indexCache = new CacheBudget(1_000_000);
    await stored(3, { indexCache });
    expect(indexCache.bytes).toBe(0);
  });

  it('is filled for boundary lookups, time lookups and truncations', async () => {
    const { disk, entries } = await stored(4);
    const log = await openLog(disk, OPTIONS);
    const recorder = new LogRecorder(log);
    await log.loadIndex(position(50, 0));
    expect(log.boundaryAtOrBefore(position(50, 0))).toEqual(position(50, 0));
    expect(log.boundaryAfter(position(50, 0), 1000).end).toEqual(position(53, 0));
    expect(await log.findTimestamp(1250, offset(400))).toMatchObject({ offset: 250 });
    log.truncate(position(150, 0));
    const added = new EntryMaker(position(150, 0), 2).batches(2);
    log.append(added);
    await recorder.synced();
    await log.close();
    const again = await openLog(disk, OPTIONS);
    expect(await again.readEntries(ORIGIN, again.lastPosition)).toEqual([
      ...entries.slice(0, 150),
      ...added,
    ]);
  });
});

describe('an index that is lost after startup', () => {
  const losses: Record<string, (disk: SimDisk) => unknown> = {
    'a flipped bit in an entry': (disk) => disk.corrupt(`${FIRST}.index`, 900),
    'a flipped bit in the time index': (disk) => disk.corrupt(`${FIRST}.timeindex`, 900),
    'a deleted file': (disk) => disk.remove(`${FIRST}.index`),
    'a read error': (disk) => disk.failNext('read', `${FIRST}.index`, 'io'),
  };

  it.each(Object.keys(losses))('is rebuilt and stored again after %s', async (loss) => {
    const { disk, entries } = await stored(3);
    const events: string[] = [];
    const log = await openLog(disk, warningsTo(events));
    await losses[loss]!(disk);
    expect(await log.findTimestamp(1060, offset(300))).toMatchObject({ offset: 60 });
    expect(await log.readEntries(position(40, 0), position(60, 0))).toEqual(entries.slice(40, 60));
    await log.close();
    const again = await openLog(disk, warningsTo(events));
    expect(await again.readEntries(ORIGIN, again.lastPosition)).toEqual(entries);
    expect(events).toEqual(['log-index-rebuilt']);
  });

  it('leaves only the damaged range unreadable if the segment is damaged too', async () => {
    const { disk, entries } = await stored(3);
    const log = await openLog(disk, OPTIONS);
    await disk.remove(`${FIRST}.index`);
    disk.corrupt(`${FIRST}.log`, 10);
    await expect(log.readEntries(ORIGIN, position(5, 0))).rejects.toMatchObject({
      kind: 'damaged',
    });
    expect(await log.readEntries(position(1, 0), log.lastPosition)).toEqual(entries.slice(1));
    expect(await log.repairer.firstUnreadable(ORIGIN)).toEqual({
      from: ORIGIN,
      to: position(1, 0),
    });
    await log.repairer.repair(entries.slice(0, 1), () => Promise.resolve([]));
    expect(await log.readEntries(ORIGIN, log.lastPosition)).toEqual(entries);
  });
});

it('a segment of 1 GiB that is written 11 kB at a time has few index entries, at most 256 KiB apart', () => {
  const index = new SparseIndex(4096);
  const runs = Math.floor(2 ** 30 / 11_000);
  for (let run = 0; run < runs; run += 1) index.add(position(run, 0), run * 11_000, 1000 + run - 1);
  const { offsets, filePositions, timestamps } = index;
  expect(offsets.length).toBeLessThan(6000);
  expect(timestamps.length).toBeLessThan(6000);
  const gaps = filePositions.slice(1).map((at, i) => at - filePositions[i]!);
  expect(Math.max(...gaps)).toBeLessThanOrEqual(256 * 1024);
  expect(filePositions).toEqual(offsets.map((run) => run * 11_000));
  for (const run of [30, 5000, 50_000, runs - 1]) {
    const from = index.offsetBefore(1000 + run)!;
    expect(from).toBeLessThanOrEqual(run);
    expect(from).toBeGreaterThan(run - 50);
  }
});
