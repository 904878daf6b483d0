// Goal: every topic is spread over brokers and machines, in replicas and in leaders, when it is
// created, after growth and after a removal. A balance evens out the totals too. It copies little,
// and a second one nothing.
// Method: random clusters of racks, machines and topics, with counts taken from the plans' results.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { planToLeave } from '../../../src/cli/reassignments/plan-reassignments.ts';
import type { EligibleBrokers, ReplicaPlacement } from '../../../src/metadata/broker-loads.ts';
import {
  crowdedPlacements,
  planBalance,
  type PlannedMove,
} from '../../../src/metadata/plan-replica-balancing.ts';
import { locationsOf } from '../../../src/metadata/rack-aware-placement.ts';
import { placeReplicas } from '../../../src/metadata/replica-placement.ts';
import { nodeId, type NodeId } from '../../../src/model/ids.ts';
import { showTopicPartition } from '../../../src/model/topic-partition.ts';
import { brokerOf } from './samples.ts';

type Places = readonly ReplicaPlacement[];
interface Shape {
  readonly partitions: number;
  readonly replicas: number;
}

const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);
const range = (values: readonly number[]): number => Math.max(...values) - Math.min(...values);

/** Machine `m` runs `sizes[m]` brokers, whose IDs stay the same when it grows. */
function clusterOf(sizes: readonly number[], racks = sizes.length): EligibleBrokers {
  const brokers = sizes.flatMap((size, machine) =>
    Array.from({ length: size }, (_, at) => ({
      nodeId: nodeId(1 + 20 * machine + at),
      host: `machine-${machine}`,
      rack: `rack-${machine % racks}`,
    })),
  );
  return { ids: brokers.map((one) => one.nodeId), ...locationsOf(brokers) };
}

function create(brokers: EligibleBrokers, shapes: readonly Shape[]): Places {
  const places: ReplicaPlacement[] = [];
  for (const [at, shape] of shapes.entries()) {
    const placed = placeReplicas({
      ...brokers,
      brokers: brokers.ids.map(brokerOf),
      unreachable: new Set(),
      topic: [],
      cluster: places.map(({ replicas }) => replicas.map(brokerOf)),
      partitionCount: shape.partitions,
      replicationFactor: Math.min(shape.replicas, brokers.ids.length),
    });
    for (const [partition, list] of placed.entries())
      places.push({ topic: `t${at}`, partition, replicas: list.map((one) => one.nodeId) });
  }
  return places;
}

function apply(places: Places, moves: readonly PlannedMove[]): Places {
  const targets = new Map(moves.map((move) => [showTopicPartition(move), move.to]));
  return places.map((one) => ({
    ...one,
    replicas: targets.get(showTopicPartition(one)) ?? one.replicas,
  }));
}

const copiesIn = (moves: readonly PlannedMove[]): number =>
  sum(moves.map(({ from, to }) => to.filter((id) => !from.includes(id)).length));
const topicsOf = (places: Places): Places[] =>
  [...new Set(places.map(({ topic }) => topic))].map((name) =>
    places.filter(({ topic }) => topic === name),
  );
const replicasOf = (places: Places): NodeId[] => places.flatMap(({ replicas }) => replicas);
const leadersOf = (places: Places): NodeId[] => places.map(({ replicas }) => replicas[0]!);

/** How many of `held` each broker has, or each of the groups that `keyOf` names. */
function countsOf(
  held: readonly NodeId[],
  ids: readonly NodeId[],
  keyOf = (id: NodeId): unknown => id,
): number[] {
  return [...new Set(ids.map(keyOf))].map((key) => held.filter((id) => keyOf(id) === key).length);
}

/** Only for clusters whose racks are alike, because otherwise the racks forbid it. */
function expectEven(places: Places, { ids, machineOf }: EligibleBrokers): void {
  for (const topic of topicsOf(places)) {
    for (const held of [replicasOf(topic), leadersOf(topic)]) {
      expect(range(countsOf(held, ids))).toBeLessThanOrEqual(1);
      expect(range(countsOf(held, ids, machineOf))).toBeLessThanOrEqual(1);
    }
  }
}

function expectSeparated(places: Places, brokers: EligibleBrokers): void {
  expect(crowdedPlacements(places, brokers)).toEqual([]);
  for (const { replicas } of places) {
    expect(new Set(replicas).size).toBe(replicas.length);
    for (const rack of new Set(replicas.map(brokers.rackOf))) {
      const machinesOf = (ids: readonly NodeId[]) =>
        ids.filter((id) => brokers.rackOf(id) === rack).map(brokers.machineOf);
      const used = machinesOf(replicas);
      expect(new Set(used).size).toBe(Math.min(used.length, new Set(machinesOf(brokers.ids)).size));
    }
  }
}

const upTo = (max: number) => fc.integer({ min: 1, max });
const anyTopics = fc.array(fc.record({ partitions: upTo(30), replicas: upTo(5) }), {
  minLength: 1,
  maxLength: 6,
});
const anyUniform = fc.record({ racks: upTo(4), perRack: upTo(3), size: upTo(5) });
const uniform = (racks: number, perRack: number, size: number): EligibleBrokers =>
  clusterOf(
    Array.from({ length: racks * perRack }, () => size),
    racks,
  );

test('a new topic is even over brokers and machines', async () => {
  await fc.assert(
    fc.property(anyUniform, anyTopics, ({ racks, perRack, size }, topics) => {
      const brokers = uniform(racks, perRack, size);
      const places = create(brokers, topics);
      expectSeparated(places, brokers);
      expectEven(places, brokers);
    }),
  );
});

test('a balance makes every topic even after machines have grown or joined', async () => {
  await fc.assert(
    fc.property(anyUniform, anyUniform, anyTopics, (old, more, topics) => {
      const places = create(uniform(old.racks, old.perRack, old.size), topics);
      const brokers = uniform(old.racks, old.perRack + more.perRack - 1, old.size + more.size - 1);
      const balanced = apply(places, planBalance(places, brokers));
      expectSeparated(balanced, brokers);
      expectEven(balanced, brokers);
    }),
  );
});

const repeated = <T>(count: number, value: T): T[] => Array.from({ length: count }, () => value);
const RANGES = ['cluster', 'machines'] as const;

test.each([
  { size: 2, topics: 10, partitions: 3 },
  { size: 3, topics: 10, partitions: 3 },
  { size: 4, topics: 40, partitions: 6 },
  { size: 8, topics: 20, partitions: 12 },
  { size: 16, topics: 40, partitions: 6 },
])(
  'with $size brokers on each of three machines, $topics topics of $partitions partitions have even totals',
  ({ size, topics, partitions }) => {
    const places = create(uniform(3, 1, 1), repeated(topics, { partitions, replicas: 3 }));
    const brokers = uniform(3, 1, size);
    for (const within of RANGES) {
      const moves = planBalance(places, brokers, within);
      const balanced = apply(places, moves);
      expectEven(balanced, brokers);
      for (const held of [replicasOf(balanced), leadersOf(balanced)])
        expect(range(countsOf(held, brokers.ids))).toBeLessThanOrEqual(1);
      expect(copiesIn(moves)).toBe((3 * places.length * (size - 1)) / size);
    }
  },
);

/** Many topics of one size are the hardest case, because each has the same remainder. */
const anySmallTopics = fc
  .oneof(
    fc.array(upTo(12), { minLength: 1, maxLength: 40 }),
    fc.tuple(upTo(40), upTo(12)).map(([count, partitions]) => repeated(count, partitions)),
  )
  .map((counts) => counts.map((partitions) => ({ partitions, replicas: 3 })));
const anyMachines = fc.integer({ min: 3, max: 9 });

test('a balance evens out the totals of replicas and leaders after machines have grown', async () => {
  await fc.assert(
    fc.property(anyMachines, upTo(7), anySmallTopics, (machines, more, topics) => {
      const places = create(uniform(machines, 1, 1), topics);
      const brokers = uniform(machines, 1, 1 + more);
      for (const within of RANGES) {
        const balanced = apply(places, planBalance(places, brokers, within));
        // Even topics come first, which can cost the totals one more.
        for (const held of [replicasOf(balanced), leadersOf(balanced)])
          expect(range(countsOf(held, brokers.ids))).toBeLessThanOrEqual(2);
        expect(planBalance(balanced, brokers, within)).toEqual([]);
      }
    }),
  );
});

test('converting one machine after another leaves each partition on its machines', async () => {
  await fc.assert(
    fc.property(anyMachines, upTo(7), anySmallTopics, (machines, more, topics) => {
      let places = create(uniform(machines, 1, 1), topics);
      const sizes = repeated(machines, 1);
      for (const at of sizes.keys()) {
        sizes[at]! += more;
        const brokers = clusterOf(sizes);
        const moves = planBalance(places, brokers, 'machines');
        const machinesOf = (ids: readonly NodeId[]) => new Set(ids.map(brokers.machineOf));
        for (const { from, to } of moves) expect(machinesOf(to)).toEqual(machinesOf(from));
        places = apply(places, moves);
      }
      expectEven(places, clusterOf(sizes));
    }),
  );
});

test('in any cluster, racks and machines come first, and a second balance moves nothing', async () => {
  const anySizes = fc.array(fc.tuple(upTo(4), fc.nat(3)), { minLength: 1, maxLength: 6 });
  await fc.assert(
    fc.property(anySizes, upTo(4), upTo(4), anyTopics, (sizes, oldRacks, racks, topics) => {
      const old = clusterOf(
        sizes.map(([size]) => size),
        oldRacks,
      );
      const places = create(old, topics);
      expectSeparated(places, old);
      const brokers = clusterOf(
        sizes.map(([size, more]) => size + more),
        racks,
      );
      const balanced = apply(places, planBalance(places, brokers));
      expectSeparated(balanced, brokers);
      expect(planBalance(balanced, brokers)).toEqual([]);
    }),
  );
});

test('when three machines grow, only the new brokers copy, and no more than they must', async () => {
  const anyCounts = fc.array(upTo(40), { minLength: 1, maxLength: 8 });
  await fc.assert(
    fc.property(fc.array(upTo(8), { minLength: 3, maxLength: 3 }), anyCounts, (sizes, counts) => {
      const shapes = counts.map((partitions) => ({ partitions, replicas: 3 }));
      const places = create(clusterOf([1, 1, 1]), shapes);
      // Each machine has every partition. Its first broker may keep its share of each topic and of
      // the total, rounded up.
      const keptOn = (size: number): number =>
        Math.min(sum(counts.map((n) => Math.ceil(n / size))), Math.ceil(sum(counts) / size));
      const moves = planBalance(places, clusterOf(sizes));
      expect(copiesIn(moves)).toBe(3 * sum(counts) - sum(sizes.map(keptOn)));
    }),
  );
});

test('a removal copies only the replicas of that broker, and its machine stays even', async () => {
  const anyCounts = fc.array(upTo(40), { minLength: 1, maxLength: 6 });
  await fc.assert(
    fc.property(upTo(5), anyCounts, (others, counts) => {
      const brokers = uniform(3, 1, others + 1);
      const places = create(
        brokers,
        counts.map((partitions) => ({ partitions, replicas: 3 })),
      );
      const [leaving, ...staying] = brokers.ids as [NodeId, ...NodeId[]];
      const moves = planToLeave(places, leaving, brokers);
      expect(copiesIn(moves)).toBe(countsOf(replicasOf(places), [leaving])[0]);
      for (const topic of topicsOf(apply(places, moves))) {
        expect(range(countsOf(replicasOf(topic), staying.slice(0, others)))).toBeLessThanOrEqual(1);
        const leaders = countsOf(leadersOf(topic), staying);
        expect(sum(leaders)).toBe(topic.length);
        expect(Math.max(...leaders)).toBeLessThanOrEqual(
          Math.ceil(topic.length / staying.length) + 1,
        );
      }
    }),
  );
});

test('a removal keeps a topic even if the first choice of brokers would not', () => {
  const brokers = uniform(5, 1, 1);
  const places = create(brokers, [{ partitions: 8, replicas: 3 }]);
  const [leaving, ...staying] = brokers.ids as [NodeId, ...NodeId[]];
  const after = apply(places, planToLeave(places, leaving, brokers));
  expect(countsOf(replicasOf(after), staying)).toEqual([6, 6, 6, 6]);
});

test('the leaders of many small topics are even over the machines', () => {
  const brokers = uniform(3, 1, 16);
  const places = create(
    brokers,
    Array.from({ length: 21 }, () => ({ partitions: 1, replicas: 3 })),
  );
  expect(countsOf(leadersOf(places), brokers.ids, brokers.machineOf)).toEqual([7, 7, 7]);
});

test('small topics do not gather on the largest machine', () => {
  const brokers = clusterOf([4, 1, 1]);
  const places = create(
    brokers,
    Array.from({ length: 12 }, () => ({ partitions: 1, replicas: 1 })),
  );
  expect(countsOf(replicasOf(places), brokers.ids)).toEqual([2, 2, 2, 2, 2, 2]);
});
