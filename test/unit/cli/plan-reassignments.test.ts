// Goal: a reassignment plan moves every replica that has to move, and no others.
// Method: compute plans for small handwritten clusters and for random clusters.
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  planReplicationFactor,
  planToLeave,
} from '../../../src/cli/reassignments/plan-reassignments.ts';
import type { ReplicaPlacement, EligibleBrokers } from '../../../src/metadata/broker-loads.ts';
import {
  crowdedPlacements,
  planBalance,
  type PlannedMove,
} from '../../../src/metadata/plan-replica-balancing.ts';
import { racksBy } from '../../../src/metadata/rack-aware-placement.ts';
import { nodeId, type NodeId } from '../../../src/model/ids.ts';

const ids = (...numbers: readonly number[]): NodeId[] => numbers.map(nodeId);

const eligibleBrokers = (...numbers: readonly number[]): EligibleBrokers => inRacks({}, ...numbers);

/** `racks` maps each broker id to its rack. */
function inRacks(
  racks: Readonly<Record<number, string>>,
  ...numbers: readonly number[]
): EligibleBrokers {
  return { ids: ids(...numbers), rackOf: racksBy((id) => racks[id]), machineOf: (id) => id };
}

function placesOf(...replicas: readonly (readonly number[])[]): ReplicaPlacement[] {
  return replicas.map((list, partition) => ({ topic: 't', partition, replicas: ids(...list) }));
}

function after(
  placements: readonly ReplicaPlacement[],
  moves: readonly PlannedMove[],
): (readonly number[])[] {
  return placements.map(
    (placement) =>
      moves.find((move) => move.partition === placement.partition)?.to ?? placement.replicas,
  );
}

describe('the reassignment plan for removing a broker', () => {
  it('moves each of its replicas to the least loaded broker and keeps the order of the replica list', () => {
    const placements = placesOf([1, 2], [2, 3], [1, 3]);
    expect(
      after(placements, planToLeave(placements, nodeId(1), eligibleBrokers(1, 2, 3, 4))),
    ).toEqual([
      [4, 2],
      [2, 3],
      [4, 3],
    ]);
  });

  it("gives the broker's replicas to its replacement, unless the replacement already has a replica of that partition", () => {
    const placements = placesOf([1, 2], [1, 4]);
    const moves = planToLeave(placements, nodeId(1), eligibleBrokers(2, 3, 4), nodeId(4));
    expect(after(placements, moves)).toEqual([
      [4, 2],
      [3, 4],
    ]);
  });

  it('is rejected if some replica has no eligible broker', () => {
    const placements = placesOf([1, 2, 3], [1, 2]);
    expect(() => planToLeave(placements, nodeId(1), eligibleBrokers(1, 2, 3))).toThrow(
      'Broker 1 cannot leave: no other broker has room for a replica of t/0.',
    );
  });
});

it('changing the replication factor only adds or removes replicas, and does not move the existing ones', () => {
  const placements = placesOf([1, 2], [2, 3]);
  const plan = (count: number) =>
    planReplicationFactor(placements, 't', count, eligibleBrokers(1, 2, 3));
  expect(after(placements, plan(3))).toEqual([
    [1, 2, 3],
    [2, 3, 1],
  ]);
  expect(after(placements, plan(1))).toEqual([[1], [2]]);
  expect(plan(2)).toEqual([]);
  expect(() => plan(4)).toThrow('4 replicas need as many brokers, but there are only 3.');
});

it('the balance plan spreads replicas so evenly that a second plan has nothing to move', async () => {
  const brokers = ids(1, 2, 3, 4, 5);
  const anyPlace = fc.shuffledSubarray([...brokers], { minLength: 2, maxLength: 3 });
  await fc.assert(
    fc.property(fc.array(anyPlace, { minLength: 1, maxLength: 40 }), (replicas) => {
      const placements = placesOf(...replicas);
      const balanced = after(placements, planBalance(placements, eligibleBrokers(...brokers)));
      const count = (lists: readonly (readonly number[])[]): number[] =>
        brokers.map((id) => lists.filter((list) => list.includes(id)).length);
      const counts = count(balanced);
      expect(Math.max(...counts) - Math.min(...counts)).toBeLessThan(2);
      for (const [at, list] of balanced.entries()) {
        expect(new Set(list).size).toBe(placements[at]!.replicas.length);
      }
      const again = placesOf(...balanced);
      expect(planBalance(again, eligibleBrokers(...brokers))).toEqual([]);
    }),
  );
});

it('the balance plan spreads leaders evenly when every broker has a replica of every partition', () => {
  const placements = placesOf(...Array.from({ length: 9 }, () => [1, 2, 3]));
  const balanced = after(placements, planBalance(placements, eligibleBrokers(1, 2, 3)));
  for (const id of [1, 2, 3]) expect(balanced.filter(([first]) => first === id)).toHaveLength(3);
});

describe('with racks', () => {
  const racks = { 1: 'a', 2: 'a', 3: 'b', 4: 'b', 5: 'c' };

  it('a moved replica goes to a rack that has no other replica of its partition, even if the broker in that rack is busier', () => {
    const placements = placesOf([1, 3], [5, 1], [5, 2]);
    const moves = planToLeave(placements, nodeId(3), inRacks(racks, 1, 2, 3, 4, 5), undefined);
    expect(after(placements, moves)[0]).toEqual([1, 4]);
    const withoutFour = planToLeave(placements, nodeId(3), inRacks(racks, 1, 2, 5));
    expect(after(placements, withoutFour)[0]).toEqual([1, 5]);
  });

  it('changing the replication factor keeps the partition in as many racks as possible', () => {
    const placements = placesOf([1, 2, 3]);
    const plan = (count: number) =>
      after(
        placements,
        planReplicationFactor(placements, 't', count, inRacks(racks, 1, 2, 3, 4, 5)),
      );
    expect(plan(2)).toEqual([[1, 3]]);
    expect(plan(4)).toEqual([[1, 2, 3, 5]]);
  });

  it('the balance plan moves replicas to separate racks, unless there are too few racks to separate them', () => {
    const all = inRacks(racks, 1, 2, 3, 4, 5);
    const placements = placesOf([1, 2], [3, 5], [1, 3, 5, 2]);
    expect(crowdedPlacements(placements, all)).toEqual([placements[0]]);
    const balanced = placesOf(...after(placements, planBalance(placements, all)));
    expect(crowdedPlacements(balanced, all)).toEqual([]);
    expect(crowdedPlacements(placements, inRacks(racks, 1, 2))).toEqual([]);
  });

  it('the balance plan gives every broker the same number of replicas, within one, if the racks have equal sizes', async () => {
    const anySize = fc.integer({ min: 1, max: 3 });
    const anyRacks = fc.tuple(fc.integer({ min: 2, max: 4 }), anySize).chain(([count, size]) => {
      const numbers = Array.from({ length: count * size }, (_, at) => at + 1);
      const lengths = { minLength: 1, maxLength: count };
      const anyReplicas = fc.shuffledSubarray(numbers, lengths);
      return fc.record({
        brokers: fc.constant(
          inRacks(Object.fromEntries(numbers.map((id) => [id, `${id % count}`])), ...numbers),
        ),
        replicas: fc.array(anyReplicas, { minLength: 1, maxLength: 30 }),
      });
    });
    await fc.assert(
      fc.property(anyRacks, ({ brokers, replicas }) => {
        const placements = placesOf(...replicas);
        const balanced = after(placements, planBalance(placements, brokers));
        for (const [at, list] of balanced.entries()) {
          expect(new Set(list.map((id) => brokers.rackOf(nodeId(id)))).size).toBe(
            placements[at]!.replicas.length,
          );
        }
        const counts = brokers.ids.map((id) => balanced.filter((list) => list.includes(id)).length);
        expect(Math.max(...counts) - Math.min(...counts)).toBeLessThan(2);
        expect(planBalance(placesOf(...balanced), brokers)).toEqual([]);
      }),
      { numRuns: 300 },
    );
  });
});

it('a balance spreads the leaders of __consumer_offsets, even if the totals are even', () => {
  const placements = [ids(1, 2, 3), ids(2, 3, 1), ids(3, 1, 2)].flatMap((replicas, first) =>
    Array.from({ length: 6 }, (_, at) => ({
      topic: first === 0 ? '__consumer_offsets' : 't',
      partition: 6 * first + at,
      replicas,
    })),
  );
  const brokers = eligibleBrokers(1, 2, 3);
  const lists = after(placements, planBalance(placements, brokers));
  const counts = (some: typeof lists) =>
    brokers.ids.map((id) => some.filter(([first]) => first === id).length);
  expect(counts(lists.slice(0, 6))).toEqual([2, 2, 2]);
  expect(counts(lists)).toEqual([6, 6, 6]);
  const balanced = placements.map((one, at) => ({ ...one, replicas: ids(...lists[at]!) }));
  expect(planBalance(balanced, brokers)).toEqual([]);
});
