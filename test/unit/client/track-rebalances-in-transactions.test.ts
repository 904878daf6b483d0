// Goal: after a rebalance, a partition's new owner waits for the message handlers that its group is
// still running on that partition, but only if the client uses transactions.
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
  "a partition's new owner waits for the group's running handlers only if the client uses transactions (uses transactions: %s, group %s, partition %d: waits for %d handlers)",
  (hasTransactions, groupId, partition, count) => {
    expect(
      handlersInGroup(membersOf(hasTransactions), groupId, { topic: 't', partition }),
    ).toHaveLength(count);
  },
);
