// Goal: listing the groups that consume a topic fails rather than returning an incomplete list.
// Method: two coordinators, one of which runs an older version.
import { expect, it } from 'vitest';
import { fanOut } from '../../../../src/features/groups/multi-group-requests.ts';
import type { GroupListing } from '../../../../src/api/group/requests.ts';

const GROUP: GroupListing = { groupId: 'g', protocolType: 'consumer', state: 'Empty' };

function ask(...lists: readonly (readonly GroupListing[])[]) {
  const coordinators = {
    partitionCount: lists.length,
    ask: async (partition: number) => ({ kind: 'list', groups: lists[partition]! }) as const,
  };
  return fanOut(coordinators, { kind: 'list', withLag: true, topic: 'orders' });
}

it('listing the groups that read a topic fails unless every coordinator supports filtering by topic', async () => {
  const reader = { ...GROUP, partitions: 1 };
  expect(await ask([reader], [])).toEqual({ kind: 'list', groups: [reader] });
  await expect(ask([reader], [GROUP])).rejects.toThrow('cannot list the groups of a topic');
});
