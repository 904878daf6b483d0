// A coordinator sends its responses from onCommitted, so these tests check when that is called.
import { expect, it } from 'vitest';
import { PendingWrites } from '../../../../src/cluster/coordinator/pending-writes.ts';
import { offset, term } from '../../../../src/model/ids.ts';
import type { Replica } from '../../../../src/partition/replica.ts';
import { BatchBuilder } from '../../../../src/record/batch-builder.ts';

const TERM = 3;

/** A batch of one record, as appended by a leader of this epoch. */
function batchAt(baseOffset: number, leaderEpoch = TERM): Uint8Array {
  const builder = new BatchBuilder();
  builder.append({ key: null, value: null, timestampMs: 0 });
  const batch = builder.finish();
  const header = new DataView(batch.buffer, batch.byteOffset);
  header.setBigInt64(0, BigInt(baseOffset));
  header.setInt32(12, leaderEpoch);
  return batch;
}

function setUp(onAppend: () => void = () => undefined) {
  const committed: string[] = [];
  const failures: string[] = [];
  let logEnd = 0;
  const append = () => {
    onAppend();
    return { baseOffset: offset(logEnd++) };
  };
  const writes = new PendingWrites<string>(term(TERM), {
    replica: { append } as unknown as Replica,
    onCommitted: (write) => committed.push(write),
    onFailure: (reason) => failures.push(reason),
  });
  return { writes, committed, failures };
}

it('coordinator writes are reported as committed in order, each when its last batch is applied', () => {
  const { writes, committed } = setUp();
  writes.append([batchAt(0), batchAt(1)], 'first');
  writes.append([batchAt(2)], 'second');
  writes.applied(batchAt(0));
  expect(committed).toEqual([]);
  writes.applied(batchAt(1));
  expect([committed, writes.last]).toEqual([['first'], 'second']);
  writes.applied(batchAt(2));
  expect([committed, writes.last]).toEqual([['first', 'second'], undefined]);
});

it.each([
  ['at the same offset', batchAt(0, TERM + 1)],
  ['at a later offset', batchAt(1)],
])(
  "a coordinator's uncommitted write fails if a batch from another leader is committed %s",
  (_, batch) => {
    const { writes, committed, failures } = setUp();
    writes.append([batchAt(0)], 'lost');
    writes.applied(batch);
    expect([committed, failures]).toEqual([[], ['another leader has taken over']]);
    expect(writes.close()).toEqual(['lost']);
  },
);

it('a coordinator write fails if the replica rejects the append', () => {
  const { writes, failures } = setUp(() => {
    throw new Error('The disk is full.');
  });
  writes.append([batchAt(0)], 'rejected');
  expect([writes.last, failures]).toEqual([undefined, ['The disk is full.']]);
});

it('a coordinator write is not reported as committed if the write queue closes while the write is being appended', () => {
  const { writes, committed } = setUp(() => writes.close());
  writes.append([batchAt(0)], 'abandoned');
  writes.applied(batchAt(0));
  expect(committed).toEqual([]);
});
