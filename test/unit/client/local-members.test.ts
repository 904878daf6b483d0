// Goal: if the client uses transactions, a consumer that is assigned a partition first waits for
// the previous owner's message handlers to finish. This applies to consumers in the same client and
// the same group.
import { expect, test } from 'vitest';
import {
  handlersInGroup,
  type LocalMember,
  type LocalMembers,
} from '../../../src/client/local-members.ts';
import type { TopicPartition } from '../../../src/model/topic-partition.ts';

function membersOf(hasTransactions: boolean): LocalMembers {
  const running = ['billing', 'billing', 'audit'].map((groupId) => {
    const handlersOf = ({ partition }: TopicPartition) =>
      partition === 0 ? [Promise.resolve()] : [];
    return { groupId, handlersOf } as unknown as LocalMember;
  });
  return {
    running: new Set(running),
    histories: new Set(),
    hasTransactions,
  };
}

test.each([
  [true, 'billing', 0, 2],
  [true, 'audit', 0, 1],
  [true, 'billing', 1, 0],
  [false, 'billing', 0, 0],
])(
  'if the use of transactions is %s, a consumer in group "%s" that takes over partition %d waits for %d running handlers',
  (hasTransactions, groupId, partition, count) => {
    expect(
      handlersInGroup(membersOf(hasTransactions), groupId, { topic: 't', partition }),
    ).toHaveLength(count);
  },
);
