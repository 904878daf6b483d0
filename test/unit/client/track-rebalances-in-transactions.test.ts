// Goal: a new owner of a partition waits only for handlers that could disturb its transactions. Method: examples.
import { expect, test } from 'vitest';
import {
  handlersInGroup,
  type LocalMember,
  type LocalMembers,
} from '../../../src/client/track-rebalances-in-transactions.ts';
import type { TopicPartition } from '../../../src/model/topic-partition.ts';

function membersOf(hasTransactions: boolean): LocalMembers {
  const running = ['billing', 'billing', 'audit'].map((groupId) => {
    const handlersOf = ({ partition }: TopicPartition) =>
      partition === 0 ? [Promise.resolve()] : [];
    return { groupId, handlersOf } as unknown as LocalMember;
  });
  return { running: new Set(running), histories: new Set(), hasTransactions };
}

test.each([
  [true, 'billing', 0, 2],
  [true, 'audit', 0, 1],
  [true, 'billing', 1, 0],
  [false, 'billing', 0, 0],
])(
  "a partition's new owner waits for its group's running handlers only if transactions are in use (transactions: %s, group: %s, partition: %d, handlers: %d)",
  (hasTransactions, groupId, partition, count) => {
    expect(
      handlersInGroup(membersOf(hasTransactions), groupId, { topic: 't', partition }),
    ).toHaveLength(count);
  },
);
