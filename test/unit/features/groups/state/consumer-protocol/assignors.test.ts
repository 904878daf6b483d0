import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import {
  ASSIGNORS,
  type Subscriber,
} from '../../../../../../src/features/groups/state/consumer-protocol/assignors.ts';
import {
  keyOf,
  numberIn,
  topicIdIn,
  type Partitions,
} from '../../../../../../src/features/groups/state/consumer-protocol/partition-set.ts';
import type { Uuid } from '../../../../../../src/model/ids.ts';

const TOPICS = ['A', 'B', 'C', 'D'].map((letter) => letter.padEnd(22, 'A') as Uuid);
const [uniform, range] = ['uniform', 'range'].map((name) => ASSIGNORS.get(name)!);

/**
 * Generates group members with random subscriptions and previous assignments. A previous assignment
 * can include topics that the member no longer subscribes to.
 */
function groups(isAlike: boolean) {
  const subscription = isAlike ? fc.constant(TOPICS) : fc.subarray(TOPICS);
  const owners = fc.array(fc.nat(9), { minLength: 1, maxLength: 12 });
  return fc
    .tuple(
      fc.array(subscription, { minLength: 1, maxLength: 7 }),
      fc.array(owners, { minLength: 4, maxLength: 4 }),
    )
    .map(([subscriptions, ownersByTopic]) => {
      const all = TOPICS.flatMap((topicId, at) =>
        ownersByTopic[at]!.map((owner, partition) => ({ key: keyOf(topicId, partition), owner })),
      );
      const subscribers = subscriptions.map((topics, at): Subscriber => {
        const before = new Set(all.filter(({ owner }) => owner === at).map(({ key }) => key));
        return { memberId: `m${at}`, groupInstanceId: undefined, topics: new Set(topics), before };
      });
      const counts = new Map(TOPICS.map((topicId, at) => [topicId, ownersByTopic[at]!.length]));
      for (const topicId of TOPICS)
        if (!subscriptions.flat().includes(topicId)) counts.delete(topicId);
      return {
        subscribers,
        counts,
        keys: all.map(({ key }) => key).filter((key) => counts.has(topicIdIn(key))),
      };
    });
}

const anyGroups = fc.oneof(groups(true), groups(false));
const sorted = (targets: readonly Partitions[]) => targets.map((target) => [...target].toSorted());

test.each([...ASSIGNORS])(
  'the %s assignor gives each partition to exactly one subscriber, and moves nothing if nothing has changed',
  async (_, assign) => {
    await fc.assert(
      fc.property(anyGroups, ({ subscribers, counts, keys }) => {
        const targets = assign(subscribers, counts);
        expect(sorted(targets).flat().toSorted()).toEqual(keys.toSorted());
        expect(
          targets.every((target, at) =>
            [...target].every((key) => subscribers[at]!.topics.has(topicIdIn(key))),
          ),
        ).toBe(true);
        const again = subscribers.map((one, at) => ({ ...one, before: targets[at]! }));
        expect(sorted(assign(again.toReversed(), counts).toReversed())).toEqual(sorted(targets));
      }),
    );
  },
);

describe('the uniform assignor', () => {
  test('never gives a member a partition that could go to another subscriber with at least two fewer partitions', async () => {
    await fc.assert(
      fc.property(anyGroups, ({ subscribers, counts }) => {
        const targets = uniform!(subscribers, counts);
        for (const target of targets) {
          const poorer = subscribers.filter((_, at) => targets[at]!.size <= target.size - 2);
          expect(
            [...target].filter((key) => poorer.some(({ topics }) => topics.has(topicIdIn(key)))),
          ).toEqual([]);
        }
      }),
    );
  });

  test('moves the minimum number of partitions needed for balance, even if the partitions do not divide evenly among the members', async () => {
    await fc.assert(
      fc.property(groups(true), ({ subscribers, counts, keys }) => {
        const targets = uniform!(subscribers, counts);
        const kept = subscribers.flatMap(({ before }, at) =>
          [...before].filter((key) => targets[at]!.has(key)),
        );
        const share = Math.floor(keys.length / subscribers.length);
        const sizes = subscribers.map(({ before }) => before.size);
        const extras = Math.min(
          keys.length % subscribers.length,
          sizes.filter((size) => size > share).length,
        );
        expect(kept).toHaveLength(sizes.reduce((sum, size) => sum + Math.min(size, share), extras));
      }),
    );
  });
});

test('the range assignor orders members by group instance id, and assigns each one the same contiguous range of partitions in every topic', () => {
  const topics = new Set(TOPICS.slice(0, 2));
  const subscribers = [
    ['a', undefined],
    ['b', 'second'],
    ['c', 'first'],
  ].map(([memberId, groupInstanceId]) => {
    return { memberId: memberId!, groupInstanceId, topics, before: new Set<never>() };
  });
  const targets = range!(subscribers, new Map(Array.from(topics, (topicId) => [topicId, 5])));
  expect(targets.map((target) => Array.from(target, numberIn))).toEqual([
    [4, 4],
    [2, 3, 2, 3],
    [0, 1, 0, 1],
  ]);
});
