// Goal: while a connection is behind, control messages go first, flows take turns, and no flow is
// reordered.
// Method: adds items without any space in the connection, and then takes them out.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { SendQueue } from '../../../../src/host/peers/send-queue.ts';
import { raftItem, type PeerItem } from '../../../../src/host/wire/peer-item.ts';
import { term, uuid } from '../../../../src/model/ids.ts';
import { position } from '../../../../src/model/log-position.ts';

const MIB = 1024 * 1024;
const PAYLOAD = new Uint8Array(MIB);

/** An AppendEntries from offset `from`, with one batch unless `bytes` is 0. */
function append(partition: number, from: number, bytes: number): PeerItem {
  const [prev, end] = [position(from, 0), position(from + 1, 0)];
  const entry = {
    kind: 'batch',
    prev,
    end,
    term: term(1),
    bytes: PAYLOAD.subarray(0, bytes),
  } as const;
  const id = { topicId: uuid('AAAAAAAAAAAAAAAAAAAAAg'), partition };
  const message = {
    kind: 'append-entries',
    term: term(1),
    prevLogIndex: prev,
    prevLogTerm: term(1),
    leaderCommit: prev,
    readContext: 0,
    entries: bytes === 0 ? [] : [entry],
  } as const;
  return raftItem(id, message, 0);
}

/** Returns the indexes of the items, in the order in which they leave the queue. */
function orderOf(items: readonly PeerItem[]): number[] {
  const queue = new SendQueue();
  for (const item of items) queue.add(item, 0);
  return queue.take(Infinity).map((item) => items.indexOf(item));
}

test('a heartbeat overtakes the entries of its partition, but a check for lost entries does not', () => {
  const entries = [append(0, 5, MIB), append(0, 6, MIB)];
  expect(orderOf([...entries, append(0, 7, 0), append(0, 5, 0)])).toEqual([3, 0, 1, 2]);
});

test('a quiet partition waits for one turn of a busy one, not for its whole backlog', () => {
  const burst = [0, 1, 2].map((from) => append(0, from, MIB));
  expect(orderOf([...burst, append(1, 0, 100)])).toEqual([0, 3, 1, 2]);
});

test('every forwarded write leaves once, after the earlier writes to its partition', async () => {
  const step = fc.record({
    partition: fc.nat(3),
    bytes: fc.nat(MIB),
    spaceBytes: fc.integer({ min: -MIB, max: 2 * MIB }),
    takes: fc.boolean(),
  });
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 40 }), (steps) => {
      const queue = new SendQueue();
      const taken: PeerItem[] = [];
      for (const [id, { partition, bytes, spaceBytes, takes }] of steps.entries()) {
        const payloads = [PAYLOAD.subarray(0, bytes)];
        const writesTo = { topic: 't', partition };
        queue.add({ kind: 'request', id, body: new Uint8Array(), payloads, writesTo }, spaceBytes);
        if (takes) taken.push(...queue.take(spaceBytes));
      }
      taken.push(...queue.take(Infinity));
      const byPartition = (a: number, b: number) => steps[a]!.partition - steps[b]!.partition;
      const ids = taken.map((item) => (item.kind === 'request' ? item.id : -1));
      expect(ids.toSorted(byPartition)).toEqual([...steps.keys()].toSorted(byPartition));
      expect(queue.bytes).toBe(0);
    }),
  );
});
