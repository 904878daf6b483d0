// Goal: the share group assignor gives every partition a member and every member a partition, and
// spreads them evenly. Method: random groups.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { assignShares } from '../../../../../src/features/groups/state/share/assignor.ts';

const TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAAQ';
const MEMBER = {
  clientId: '',
  clientHost: '',
  rackId: undefined,
  fromBeginning: false,
  takesAll: false,
};

function spread(counts: readonly number[]): number {
  return Math.max(...counts) - Math.min(...counts);
}

test('the share assignor spreads partitions evenly across members, and leaves no member or partition unassigned', async () => {
  const count = fc.integer({ min: 1, max: 30 });
  await fc.assert(
    fc.property(count, count, (memberCount, partitionCount) => {
      const members = Array.from(
        { length: memberCount },
        (_, n) => [`m${n}`, { ...MEMBER, topics: ['jobs'] }] as const,
      );
      const topic = { name: 'jobs', partitionCount, oldPartitions: 0, fromBeginning: false };
      const shares = assignShares(new Map(members), new Map([[TOPIC_ID, topic]]));
      const taken = Array.from(shares.values(), (topics) =>
        topics.flatMap(({ partitions }) => partitions),
      );
      const ofMembers = taken.map(({ length }) => length);
      const ofPartitions = Array.from(
        { length: partitionCount },
        (_, at) => taken.filter((some) => some.includes(at)).length,
      );
      expect(Math.min(...ofMembers, ...ofPartitions)).toBe(1);
      expect(Math.max(spread(ofMembers), spread(ofPartitions))).toBeLessThanOrEqual(1);
    }),
  );
});
