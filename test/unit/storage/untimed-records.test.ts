// Goal: a record without a timestamp stays for `retention.ms` after its write, and then leaves.
// Method: a log with a manual date, which is reopened or rewritten before retention runs.
import { expect, test } from 'vitest';
import { offset, term } from '../../../src/model/ids.ts';
import { position } from '../../../src/model/log-position.ts';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import { stampBatch } from '../../../src/record/batch-header.ts';
import { SimDisk } from '../../../src/sim/sim-disk.ts';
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
  ['nothing', 'a clean stop', 'a crash', 'a rewrite'].flatMap((event) => [
    [event, -1] as const,
    [event, HOUR] as const,
  ]),
)('after %s, the last write counts (first timestamp: %i)', async (event, firstMs) => {
  const clock = new ManualClock();
  const disk = new SimDisk({ seed: 1 });
  await disk.makeDirectory('/data');
  await disk.syncDirectory('/');
  let log = await openLog(disk, { settings, clock });
  clock.pass(HOUR);
  await append(log, firstMs);
  await append(log, firstMs);
  clock.pass(20 * HOUR);
  await append(log, -1);
  const writtenMs = clock.now();
  clock.pass(HOUR);
  if (event === 'a clean stop') await log.close();
  if (event === 'a rewrite') {
    await log.rewriter.closeOpen();
    let count = 0;
    const whole = { from: position(0, 0), to: log.lastPosition };
    await log.rewriter.rewrite(whole, (batch) => ((count += 1) === 1 ? undefined : batch));
  } else if (event !== 'nothing') log = await openLog(disk.clone('power'), { settings, clock });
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
