// Goal: a record with an old timestamp, or none, stays for `retention.ms` after its write.
// Method: a log with a manual date, which is reopened or rewritten before retention runs.
import { expect, test, vi } from 'vitest';
import { offset, term } from '../../../src/model/ids.ts';
import { position } from '../../../src/model/log-position.ts';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import { stampBatch } from '../../../src/record/batch-header.ts';
import { SimDisk } from '../../../src/sim/sim-disk.ts';
import type { LogSettings } from '../../../src/storage/log.ts';
import type { SegmentedLog } from '../../../src/storage/segmented-log.ts';
import { SETTINGS } from '../../support/log-entries.ts';
import { DIRECTORY, openLog } from '../../support/log-rig.ts';
import { settle } from '../../support/settle.ts';
import { ManualClock } from '../gateway/recording-connection.ts';

const HOUR = 3_600_000;
const settings = { ...SETTINGS, retentionMs: 24 * HOUR };

async function append(log: SegmentedLog, timestampMs: number, valueBytes = 10): Promise<void> {
  const builder = new BatchBuilder();
  builder.append({ key: null, value: new Uint8Array(valueBytes), timestampMs });
  const [bytes, prev] = [builder.finish(), log.lastPosition];
  stampBatch(bytes, prev.nextOffset, term(1));
  log.append([
    { kind: 'batch', prev, end: position(prev.nextOffset + 1, 0), term: term(1), bytes },
  ]);
  while (log.unsyncedBytes > 0) await settle();
}

test.each(
  ['nothing', 'a clean stop', 'a crash', 'a rewrite', 'a rewrite and a crash'].flatMap((event) => [
    [event, -1, -1] as const,
    [event, HOUR, -1] as const,
    [event, HOUR, 1] as const,
  ]),
)('after %s, the last write counts (timestamps: %i, %i)', async (event, firstMs, lastMs) => {
  const clock = new ManualClock();
  const disk = new SimDisk({ seed: 1 });
  await disk.makeDirectory('/data');
  await disk.syncDirectory('/');
  let log = await openLog(disk, { settings, clock });
  clock.pass(HOUR);
  await append(log, firstMs);
  await append(log, firstMs);
  clock.pass(20 * HOUR);
  await append(log, lastMs);
  const writtenMs = clock.now();
  clock.pass(HOUR);
  if (event === 'a clean stop') await log.close();
  if (event.startsWith('a rewrite')) {
    await log.rewriter.closeOpen();
    let count = 0;
    const whole = { from: position(0, 0), to: log.lastPosition };
    await log.rewriter.rewrite(whole, (batch) => ((count += 1) === 1 ? undefined : batch));
    await disk.remove(`${DIRECTORY}/${'0'.repeat(20)}.index`);
    await disk.syncDirectory(DIRECTORY);
  }
  if (/stop|crash/.test(event)) log = await openLog(disk.clone('power'), { settings, clock });
  const startAt = async (nowMs: number) => {
    await log.enforceRetention(nowMs, log.lastPosition, () => log.baseState);
    return log.logStartOffset;
  };
  expect(await startAt(writtenMs + 24 * HOUR)).toBe(offset(0));
  expect(await startAt(writtenMs + 24 * HOUR + 1)).toBe(offset(3));
});

test.each(['a restart', 'a rewrite and a restart', 'the loss of the time index'])(
  'after %s, an old timestamp does not expire the records before it',
  async (event) => {
    const clock = new ManualClock();
    const disk = new SimDisk({ seed: 1 });
    await disk.makeDirectory('/data');
    await disk.syncDirectory('/');
    const large = { ...settings, segmentBytes: 2 ** 30, segmentMs: 1000 * HOUR };
    let log = await openLog(disk, { settings: large, clock });
    clock.pass(HOUR);
    await append(log, -1);
    clock.pass(100 * HOUR);
    for (let n = 0; n < 12; n += 1) await append(log, n === 9 ? HOUR : -1, 900_000);
    await log.rewriter.closeOpen();
    if (event === 'a rewrite and a restart') {
      const whole = { from: position(0, 0), to: log.lastPosition };
      await log.rewriter.rewrite(whole, (batch) => (batch.length < 1000 ? undefined : batch));
    }
    await append(log, -1);
    await log.close();
    log = await openLog(disk, { settings: { ...large, followsRetention: true }, clock });
    if (event === 'the loss of the time index')
      await disk.remove(`${DIRECTORY}/${'0'.repeat(20)}.timeindex`);
    await log.shrinkFirstSegment(clock.now() + 23 * HOUR, log.lastPosition, () => log.baseState);
    expect(log.logStartOffset).toBe(0);
  },
);

async function emptyLog(own: Partial<LogSettings>) {
  const clock = new ManualClock();
  const disk = new SimDisk({ seed: 1 });
  await disk.makeDirectory('/data');
  await disk.syncDirectory('/');
  const open = () => openLog(disk, { settings: { ...settings, ...own }, clock });
  clock.pass(1000 * HOUR);
  return { clock, open, log: await open() };
}

test('a rewrite of the first segment drops only the part of an import that is old enough', async () => {
  const { clock, open, log: written } = await emptyLog({});
  for (let n = 0; n < 12; n += 1) {
    await append(written, n + 1, 900_000);
    clock.pass(HOUR);
  }
  await written.close();
  const log = await open();
  log.configure({ ...settings, followsRetention: true });
  const startAfter = async (hours: number) => {
    clock.pass(hours * HOUR);
    await log.shrinkFirstSegment(clock.now(), log.lastPosition, () => log.baseState);
    return log.logStartOffset;
  };
  expect(await startAfter(11)).toBe(0);
  expect(await startAfter(8.5)).toBe(8);
});

test('a segment that compaction merges keeps the time of its last write', async () => {
  const { clock, log } = await emptyLog({});
  for (const hours of [2, 3, 0]) {
    await append(log, 1);
    await log.rewriter.closeOpen();
    clock.pass(hours * HOUR);
  }
  await log.rewriter.rewrite({ from: position(0, 0), to: log.lastPosition }, (batch) => batch);
  const hoursOf = (ms: number): number => (clock.now() - ms) / HOUR;
  expect(log.rewriter.closed.map(({ writtenMs }) => hoursOf(writtenMs))).toEqual([3, 0]);
});

test.each([
  ['rising', (n: number) => n + 1],
  ['equal', () => 1],
])('after a restart, a search by time skips most of an import (%s timestamps)', async (_, at) => {
  const { open, log: written } = await emptyLog({ segmentBytes: 2_050_000 });
  for (let n = 0; n < 60; n += 1) await append(written, at(n), 100_000);
  await append(written, 5000, 100_000);
  await written.close();
  const log = await open();
  const reads = vi.spyOn(log, 'readBatches');
  expect(await log.findTimestamp(100, offset(61))).toMatchObject({ offset: 60 });
  expect(reads.mock.calls.map(([from]) => from)).toEqual([19, 39, 59, 60]);
  expect(await log.findTimestamp(5001, offset(61))).toBeUndefined();
});
