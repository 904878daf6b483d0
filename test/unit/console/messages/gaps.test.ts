// Goal: the console's message viewer finds the few remaining records of a compacted topic, however
// far apart they are.
// Method: a log with seven records, and offset gaps of up to a billion between and after them.
import { expect, it } from 'vitest';
import type { FetchRequest, ListOffsetsRequest } from '../../../../src/api/broker-api.ts';
import { PartitionCursor } from '../../../../src/console/messages/reader/partition-cursor.ts';
import type { Direction } from '../../../../src/console/messages/reader/partition-cursor.ts';
import type { Source } from '../../../../src/console/messages/reader/broker-fetch-interface.ts';
import { RecordQuery } from '../../../../src/console/messages/reader/record-query.ts';
import { offset, term } from '../../../../src/model/ids.ts';
import {
  baseOffsetAt,
  lastOffsetDeltaAt,
  stampBatch,
} from '../../../../src/record/batch-header.ts';
import { emptyBatchBefore } from '../../../../src/record/empty-batches.ts';
import { batchOf } from '../../../support/sim-broker.ts';

const FAR = 1e9;
const END = 3 * FAR;
const OFFSETS = [5, 6, 7, FAR, FAR + 1, FAR + 300_000, 2 * FAR];

/**
 * Builds a fake log that has records only at `OFFSETS`. If a fetch finds no record within
 * `skippedMax` offsets, it returns an empty batch, like a broker that has skipped too many aborted
 * records.
 */
function sparseLog(skippedMax: number) {
  const batches = OFFSETS.map((at) => {
    const batch = batchOf(String(at));
    stampBatch(batch, at, 1);
    return batch;
  });
  const log = { fetches: 0 };
  const fetch = async ({ offset: from, bytesMax }: FetchRequest) => {
    log.fetches += 1;
    const behind = batches.filter(
      (batch) => baseOffsetAt(batch) + lastOffsetDeltaAt(batch) >= from,
    );
    const reached = Math.min(END, from + skippedMax);
    const isFound = behind.length > 0 && baseOffsetAt(behind[0]!) < reached;
    const left = isFound ? behind : [emptyBatchBefore(reached, 1)];
    return {
      batches: from === END ? [] : left.slice(0, bytesMax === 1 ? 1 : 2),
      highWatermark: offset(END),
      logStartOffset: offset(0),
      leaderEpoch: term(1),
    };
  };
  const listOffsets = async ({ at }: ListOffsetsRequest) => ({
    offset: at.kind === 'latest' ? END : 0,
  });
  return Object.assign(log, { source: { fetch, listOffsets } as unknown as Source });
}

it.each<[Direction, number, number]>([
  ['newer', 0, END],
  ['older', END, END],
  ['older', END, 300_000_000],
])(
  'the console reads records that are up to a billion offsets apart with a bounded number of fetches (direction: %s, case %#)',
  async (direction, at, skippedMax) => {
    const log = sparseLog(skippedMax);
    const query = await RecordQuery.open(
      { topic: 'table', use: (call) => call(log.source) },
      { filter: [[]], partitions: [0] },
    );
    const cursor = new PartitionCursor({ query, partition: 0, direction, at, itemsMax: 10 });
    const found: number[] = [];
    while (!cursor.isAtEnd || cursor.items.length > 0) {
      expect(log.fetches).toBeLessThan(skippedMax === END ? 250 : 1000);
      found.push(...cursor.items.splice(0).map((record) => record.offset));
      if (!cursor.isAtEnd) await cursor.fill();
    }
    expect(found).toEqual(direction === 'newer' ? OFFSETS : OFFSETS.toReversed());
    await query.scan({ onBatch: () => undefined });
    expect(query.tally).toMatchObject({ matches: OFFSETS.length, left: 0 });
  },
);
