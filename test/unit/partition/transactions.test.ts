// Tests that a read_committed consumer gets exactly the records of committed transactions. This
// must hold even after the partition has dropped old entries from its list of aborted transactions.
//
// The tests generate random logs with interleaved producers, and derive the expected records from
// the commit and abort markers.
import * as fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import { offset } from '../../../src/model/ids.ts';
import {
  decodeProducerTable,
  encodeProducerTable,
} from '../../../src/partition/producer-table-codec.ts';
import { ProducerTable, type KnownProducer } from '../../../src/partition/producer-table.ts';
import { readNow } from '../../../src/partition/reader.ts';
import { AbortedTransactions } from '../../../src/partition/transactions/aborted-transactions.ts';
import { stampBatch } from '../../../src/record/batch-header.ts';
import { iterateRecords } from '../../../src/record/iterate-records.ts';
import { endOffsetOf } from '../../../src/storage/reading/find-timestamp.ts';
import { singleReplica } from '../../support/single-replica.ts';
import { markerBatch, transactionalBatch } from '../../support/transaction-samples.ts';

const ANY_STEP = fc.record({
  producer: fc.integer({ min: 1, max: 4 }),
  does: fc.constantFrom('write', 'write', 'abort', 'commit'),
});
const ANY_LOG = fc.array(ANY_STEP, { maxLength: 60, size: 'max' });
type Steps = typeof ANY_LOG extends fc.Arbitrary<infer T> ? T : never;

/** Builds one batch per step. Each batch takes one offset, so a step's index is also its offset. */
function batchesOf(steps: Steps): Uint8Array[] {
  return steps.map(({ producer, does }, at) => {
    const batch =
      does === 'write' ? transactionalBatch(producer, '', at) : markerBatch(producer, does, at + 1);
    stampBatch(batch, at, 1);
    return batch;
  });
}

function modelOf(steps: Steps): { stable: number; visible: number[] } {
  const writes = steps.flatMap(({ producer, does }, at) => {
    const marker = steps
      .slice(at)
      .find((later) => later.producer === producer && later.does !== 'write');
    return does === 'write' ? [{ at, outcome: marker?.does }] : [];
  });
  const stable = writes.find(({ outcome }) => outcome === undefined)?.at ?? steps.length;
  return {
    stable,
    visible: writes
      .filter(({ at, outcome }) => at < stable && outcome === 'commit')
      .map(({ at }) => at),
  };
}

test('a read_committed reader receives the records of committed transactions up to the last stable offset', async () => {
  let forgetful = 0;
  await fc.assert(
    fc.property(
      ANY_LOG,
      fc.constantFrom(1, 3, 100),
      fc.constantFrom(1, 300, 1e6),
      async (steps, abortedMax, bytesMax) => {
        const { replica, sync } = await singleReplica({ abortedMax });
        for (const bytes of batchesOf(steps))
          replica.append({ bytes, offsetCount: 1, wait: undefined });
        await sync();
        const { stable, visible } = modelOf(steps);
        expect(replica.lastStableOffset).toBe(stable);
        const { aborted } = replica.producers!.transactions;
        expect(aborted.all.length).toBeLessThanOrEqual(abortedMax);
        if (aborted.forgotten.before > 0) forgetful += 1;
        const read: number[] = [];
        for (let next = 0; next < stable;) {
          const { batches } = await readNow(replica, { offset: next, bytesMax });
          for (const batch of batches)
            for (const record of iterateRecords(batch)) read.push(record.offset);
          next = endOffsetOf(batches.at(-1)!);
          expect(next).toBeLessThanOrEqual(stable);
        }
        expect(read).toEqual(visible);
      },
    ),
    { numRuns: 150 },
  );
  expect(forgetful).toBeGreaterThan(20);
});

test("a partition's transaction state matches its log after any truncation, and also after a restart from a checkpoint", async () => {
  const clock = { now: () => 1000 };
  await fc.assert(
    fc.property(ANY_LOG, ANY_LOG, fc.nat(60), fc.nat(60), (kept, lost, cutAt, checkpointAt) => {
      const batches = batchesOf(kept);
      const cut = Math.min(cutAt, kept.length);
      const checkpoint = Math.min(checkpointAt, cut);
      const straight = new ProducerTable(60_000);
      for (const batch of batches) straight.append(batch, clock);

      const first = new ProducerTable(60_000);
      for (const batch of batchesOf([...kept.slice(0, cut), ...lost])) first.append(batch, clock);
      first.commit(offset(checkpoint));
      const restarted = decodeProducerTable(encodeProducerTable(first), 60_000);
      first.truncate(offset(cut));
      for (const table of [first, restarted]) {
        for (const batch of batches) table.append(batch, clock);
        for (const producer of [1, 2, 3, 4]) {
          expect(table.transactions.openOf(producer)).toEqual(
            straight.transactions.openOf(producer),
          );
          expect(table.transactions.markerOf(producer)).toEqual(
            straight.transactions.markerOf(producer),
          );
        }
      }
      for (const table of [straight, first, restarted]) {
        table.commit(offset(kept.length));
        expect(table.transactions).toEqual(straight.transactions);
      }
    }),
  );
});

test('when the in-memory list of aborted transactions is full, those that span the fewest offsets are evicted first', () => {
  const list = new AbortedTransactions(100);
  for (let n = 1; n <= 1000; n += 1) {
    const markerOffset = 10_000 * n;
    list.add({
      producerId: 1,
      firstOffset: markerOffset - (n % 50 === 0 ? 9000 : 2),
      markerOffset,
    });
  }
  expect(list.all.length).toBeLessThanOrEqual(100);
  expect(list.forgotten.spanMax).toBe(2);
  expect(list.has(1, 10_000 * 50 - 9000)).toBe(true);
  list.dropBefore(10_000 * 1000 + 1);
  expect([list.all, list.forgotten.before]).toEqual([[], 0]);
});

test('the producer state avoids a slow Array.shift call per batch when many batches are committed at once', () => {
  const count = 2000;
  const steps = Array.from(
    { length: count },
    (_, at) => ({ producer: 1, does: at % 2 === 0 ? 'write' : 'commit' }) as const,
  );
  const table = new ProducerTable(60_000);
  for (const batch of batchesOf(steps)) table.append(batch, { now: () => 1000 });
  table.commit(offset(1));
  const [[, { batches }]] = [...table.committedProducers()] as [[number, KnownProducer]];
  const shift = vi.spyOn(batches, 'shift');
  table.commit(offset(count));
  expect([batches.length, shift.mock.calls.length]).toEqual([5, 0]);
});

test.each([
  [{ before: 0, spanMax: 0 }, { before: 10, spanMax: 10 }, true],
  [{ before: 20, spanMax: 3 }, { before: 20, spanMax: 10 }, true],
  [{ before: 5, spanMax: 20 }, { before: 10, spanMax: 20 }, true],
  [{ before: 10, spanMax: 10 }, { before: 10, spanMax: 10 }, false],
])(
  'marking the list of aborted transactions as incomplete below offset 10 never shrinks its incomplete range (from %j to %j)',
  (forgotten, expected, isNew) => {
    const aborted = new AbortedTransactions(100, forgotten);
    expect(aborted.distrustBefore(10)).toBe(isNew);
    expect(aborted.forgotten).toEqual(expected);
  },
);
