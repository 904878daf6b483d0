// Goal: a coordinator's work grows linearly with the number of partitions in a transaction, not
// quadratically.
// Method: the test measures the work with a getter that counts every read of a `partition` field.
import { expect, test } from 'vitest';
import { uuid } from '../../../../../src/model/ids.ts';
import {
  add,
  init,
} from '../../../../../src/features/transactions/state/coordinator-state-transitions.ts';

test('adding 1,000 partitions to a transaction and then adding them again takes linear time, not quadratic time', () => {
  const context = { nowMs: 0, freshProducerId: 7 };
  const producer = { transactionalId: 'pay', producerId: 7, producerEpoch: 0 };
  let reads = 0;
  const partitions = Array.from({ length: 1000 }, (_, partition) => ({
    topic: 'orders',
    topicId: uuid('AAAAAAAAAAAAAAAAAAAAAQ'),
    get partition() {
      reads += 1;
      return partition;
    },
  }));
  const empty = init(undefined, { kind: 'init', transactionalId: 'pay', timeoutMs: 1000 }, context);
  const { state } = add(empty.state, producer, partitions, context);
  expect(add(state, producer, partitions, context)).toEqual({ kind: 'answer', answer: 1 });
  expect(reads).toBeLessThan(10 * partitions.length);
});
