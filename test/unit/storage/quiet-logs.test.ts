// Goal: a quiet internal log gains no files. Method: one small write a week, for a year.
import { expect, test } from 'vitest';
import { SimDisk } from '../../../src/sim/sim-disk.ts';
import { EntryMaker, SETTINGS } from '../../support/log-entries.ts';
import { openLog } from '../../support/log-rig.ts';
import { settle } from '../../support/settle.ts';
import { ManualClock } from '../gateway/recording-connection.ts';

const WEEK = 7 * 24 * 3_600_000;

test.each([
  [true, 0],
  [false, 51],
])('with hasStateMachine=%s, %i segments are closed', async (hasStateMachine, count) => {
  const clock = new ManualClock();
  const settings = { ...SETTINGS, segmentMs: WEEK };
  const disk = new SimDisk({ seed: 1 });
  await disk.makeDirectory('/data');
  const log = await openLog(disk, { settings, clock, hasStateMachine });
  const maker = new EntryMaker();
  for (let week = 0; week < 52; week += 1) {
    log.append(maker.batches(1));
    while (log.unsyncedBytes > 0) await settle();
    clock.pass(WEEK);
  }
  expect(log.rewriter.closed).toHaveLength(count);
});
