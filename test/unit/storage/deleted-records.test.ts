// Goal: a log knows the highest timestamp of the records that it has deleted.
// Method: a log of imported records, which is trimmed, expired, reset and reopened.
import { expect, test } from 'vitest';
import { offset, term } from '../../../src/model/ids.ts';
import { position } from '../../../src/model/log-position.ts';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import { stampBatch } from '../../../src/record/batch-header.ts';
import { encodeTransactionMarker } from '../../../src/record/transaction-marker.ts';
import { SimDisk } from '../../../src/sim/sim-disk.ts';
import { readWholeFile, replaceFile } from '../../../src/storage/disk/checksummed-binary-file.ts';
import type { SegmentedLog } from '../../../src/storage/segmented-log.ts';
import { SETTINGS } from '../../support/log-entries.ts';
import { DIRECTORY, openLog } from '../../support/log-rig.ts';
import { settle } from '../../support/settle.ts';
import { ManualClock } from '../gateway/recording-connection.ts';

const HOUR = 3_600_000;

/** A log of records of 20 kB with these timestamps, after a clean restart. A negative one is a marker's. */
async function imported(timestamps: readonly number[], segmentBytes: number) {
  const clock = new ManualClock();
  const disk = new SimDisk({ seed: 1 });
  await disk.makeDirectory('/data');
  await disk.syncDirectory('/');
  const settings = { ...SETTINGS, segmentBytes, retentionMs: HOUR };
  const open = (from = disk) => openLog(from, { settings, clock });
  const log = await open();
  clock.pass(HOUR);
  for (const timestampMs of timestamps) {
    const builder = new BatchBuilder();
    builder.append({ key: null, value: new Uint8Array(20_000), timestampMs });
    const prev = log.lastPosition;
    const bytes = timestampMs < 0 ? markerAt(-timestampMs) : builder.finish();
    stampBatch(bytes, prev.nextOffset, term(1));
    const end = position(prev.nextOffset + 1, 0);
    log.append([{ kind: 'batch', prev, end, term: term(1), bytes }]);
    while (log.unsyncedBytes > 0) await settle();
  }
  await log.close();
  return { log: await open(), disk, clock, afterCrash: () => open(disk.clone('power')) };
}

function markerAt(timestampMs: number): Uint8Array {
  const marker = {
    producerId: 1,
    producerEpoch: 0,
    outcome: 'commit',
    coordinatorEpoch: 0,
    transactionNumber: undefined,
  } as const;
  return encodeTransactionMarker(marker, timestampMs);
}

function trim(log: SegmentedLog, before: number): Promise<void> {
  return log.deleteBefore(offset(before), log.lastPosition, () => log.baseState);
}

const RISING = Array.from({ length: 40 }, (_, at) => 1000 + at);

test.each([50_000, 400_000, 10_000_000])('it is exact with segments of %i bytes', async (bytes) => {
  const { log, clock, afterCrash } = await imported(RISING.with(22, 1030), bytes);
  for (const [before, maxTimestampMs] of [
    [5, 1004],
    [21, 1020],
    [28, 1030],
  ] as const) {
    await trim(log, before);
    expect(log.deleted).toEqual({ logStartOffset: before, maxTimestampMs, endOffset: before });
    expect((await afterCrash()).deleted).toEqual(log.deleted);
  }
  await log.enforceRetention(clock.now() + 2 * HOUR, log.lastPosition, () => log.baseState);
  expect((await afterCrash()).deleted).toMatchObject({ logStartOffset: 40, maxTimestampMs: 1039 });
});

test('markers in a large segment do not count', async () => {
  const { log } = await imported([...RISING, -9000, 1000, 1001], 10_000_000);
  await trim(log, 43);
  expect(log.deleted.maxTimestampMs).toBe(1039);
});

test('a timestamp in the future counts as the time of the deletion', async () => {
  const { log, clock } = await imported([9e12], 50_000);
  await trim(log, 1);
  expect(log.deleted.maxTimestampMs).toBe(clock.now());
});

test.each([
  [10_000_000, 1019],
  [30_000, 1004],
])('after a trim by an older version, segments of %i bytes show %i', async (bytes, expected) => {
  const { log, disk, afterCrash } = await imported(RISING, bytes);
  await trim(log, 5);
  const outdated = await readWholeFile(disk, `${DIRECTORY}/deleted`);
  await trim(log, 20);
  await replaceFile(disk, DIRECTORY, 'deleted', outdated!);
  const { deleted } = await afterCrash();
  expect(deleted).toEqual({ logStartOffset: 20, maxTimestampMs: expected, endOffset: 20 });
});
