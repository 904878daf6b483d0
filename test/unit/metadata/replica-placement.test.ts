// Goal: replicas and preferred leaders are spread evenly and deterministically. Method: random
// clusters and sequences of topics, in which the counts per broker must differ by at most one.
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { type PartitionReplicas, placeReplicas } from '../../../src/metadata/replica-placement.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { brokerOf } from './samples.ts';

function place(
  brokerCount: number,
  shape: { partitions: number; replicas: number },
  cluster: readonly PartitionReplicas[] = [],
  topic: readonly PartitionReplicas[] = [],
  racks: readonly (string | undefined)[] = [],
): PartitionReplicas[] {
  return placeReplicas({
    brokers: Array.from({ length: brokerCount }, (_, i) => brokerOf(i + 1)),
    unreachable: new Set(),
    rackOf: (id) => racks[id - 1] ?? id,
    machineOf: (id) => id,
    topic,
    cluster,
    partitionCount: shape.partitions,
    replicationFactor: shape.replicas,
  });
}

/**
 * Counts how often each broker's id occurs in `counted`, and returns the highest count minus the
 * lowest.
 */
function spread(brokerCount: number, counted: readonly number[]): number {
  const counts = Array.from(
    { length: brokerCount },
    (_, i) => counted.filter((id) => id === i + 1).length,
  );
  return Math.max(...counts) - Math.min(...counts);
}

const replicasOf = (partitions: readonly PartitionReplicas[]) =>
  partitions.flatMap((replicas) => replicas.map((replica) => Number(replica.nodeId)));
const leadersOf = (partitions: readonly PartitionReplicas[]) =>
  partitions.map((replicas) => Number(replicas[0]?.nodeId));

const anyShape = fc.record({
  partitions: fc.integer({ min: 1, max: 30 }),
  replicas: fc.integer({ min: 1, max: 7 }),
});

const anyCluster = fc.integer({ min: 1, max: 7 }).chain((brokers) =>
  fc.record({
    brokers: fc.constant(brokers),
    topics: fc.array(
      anyShape.map((shape) => ({ ...shape, replicas: Math.min(shape.replicas, brokers) })),
      { minLength: 1, maxLength: 6 },
    ),
  }),
);

describe('placement', () => {
  it('puts the replicas of a partition on different brokers', async () => {
    await fc.assert(
      fc.property(anyCluster, ({ brokers, topics }) => {
        for (const shape of topics) {
          const placed = place(brokers, shape);
          expect(placed).toHaveLength(shape.partitions);
          for (const replicas of placed) {
            expect(new Set(replicas.map((r) => r.nodeId)).size).toBe(shape.replicas);
          }
        }
      }),
    );
  });

  it('balances the replicas and leaders of each topic, and the replicas of the whole cluster', async () => {
    await fc.assert(
      fc.property(anyCluster, ({ brokers, topics }) => {
        const cluster: PartitionReplicas[] = [];
        for (const shape of topics) {
          const placed = place(brokers, shape, cluster);
          cluster.push(...placed);
          expect(spread(brokers, leadersOf(placed))).toBeLessThanOrEqual(1);
          expect(spread(brokers, replicasOf(placed))).toBeLessThanOrEqual(1);
          expect(spread(brokers, replicasOf(cluster))).toBeLessThanOrEqual(1);
        }
      }),
    );
  });

  it('spreads the leaders of many single-partition topics across the brokers', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 7 }), fc.integer({ min: 1, max: 40 }), (brokers, n) => {
        const cluster: PartitionReplicas[] = [];
        const shape = { partitions: 1, replicas: Math.min(3, brokers) };
        for (let i = 0; i < n; i += 1) cluster.push(...place(brokers, shape, cluster));
        // With more than three brokers, the leader counts can differ by 2, because placing a new
        // topic never moves the leaders of existing topics.
        expect(spread(brokers, leadersOf(cluster))).toBeLessThanOrEqual(brokers <= 3 ? 1 : 2);
      }),
    );
  });

  it("keeps a topic's replicas and leaders balanced across brokers when partitions are added", async () => {
    await fc.assert(
      fc.property(anyCluster, fc.integer({ min: 1, max: 9 }), ({ brokers, topics }, more) => {
        const shape = topics[0] ?? { partitions: 1, replicas: 1 };
        const topic = place(brokers, shape);
        const added = place(brokers, { ...shape, partitions: more }, topic, topic);
        expect(spread(brokers, replicasOf([...topic, ...added]))).toBeLessThanOrEqual(1);
        expect(spread(brokers, leadersOf([...topic, ...added]))).toBeLessThanOrEqual(2);
      }),
    );
  });

  it('does not give every partition of a new topic to a broker that has just joined', () => {
    const old = place(3, { partitions: 30, replicas: 1 });
    const placed = place(4, { partitions: 8, replicas: 1 }, old);
    expect(spread(4, leadersOf(placed))).toBe(0);
  });

  it('is deterministic, and does not depend on the order in which brokers are listed', () => {
    const brokers = [3, 1, 2, 5, 4].map(brokerOf);
    const run = (listed: typeof brokers) =>
      placeReplicas({
        brokers: listed,
        unreachable: new Set([nodeId(4)]),
        rackOf: (id) => (id < 3 ? 'a' : 'b'),
        machineOf: (id) => id,
        topic: [],
        cluster: [],
        partitionCount: 7,
        replicationFactor: 3,
      }).map((replicas) => replicas.map((r) => r.nodeId));
    expect(run(brokers)).toEqual(run([...brokers].reverse()));
  });

  it('varies which brokers share partitions, so that the load of a dead broker is spread out', () => {
    const placed = place(5, { partitions: 20, replicas: 3 });
    const ofFirst = placed.filter((replicas) => replicas[0]?.nodeId === 1);
    const followers = new Set(replicasOf(ofFirst).filter((id) => id !== 1));
    expect(followers.size).toBeGreaterThanOrEqual(3);
  });
});

/**
 * Returns the smallest achievable difference in replica count between the most loaded and the least
 * loaded broker. `sizes` is the number of brokers in each rack. A rack can hold at most one replica
 * of each partition.
 */
function evenSpread(sizes: readonly number[], partitions: number, replicas: number): number {
  const shares = sizes.map(() => 0);
  for (let placed = 0; placed < partitions * replicas; placed += 1) {
    const open = shares.map((_, rack) => rack).filter((rack) => shares[rack]! < partitions);
    const loadOf = (rack: number) => Math.floor(shares[rack]! / sizes[rack]!);
    const idlest = open.reduce((best, rack) => (loadOf(rack) < loadOf(best) ? rack : best));
    shares[idlest]! += 1;
  }
  const loads = shares.flatMap((share, rack) => {
    return [Math.floor(share / sizes[rack]!), Math.ceil(share / sizes[rack]!)];
  });
  return Math.max(...loads) - Math.min(...loads);
}

const racksOf = (sizes: readonly number[]): string[] =>
  sizes.flatMap((size, rack) => Array.from({ length: size }, () => `rack ${rack}`));

/**
 * Measures how unevenly the worst-placed partition is spread over the racks. For example, if that
 * partition has 3 replicas in one rack and none in another, the result is 3.
 */
function unevenness(placed: readonly PartitionReplicas[], racks: readonly string[]): number {
  const names = [...new Set(racks)];
  const differences = placed.map((replicas) => {
    const counts = names.map(
      (name) => replicas.filter(({ nodeId: id }) => racks[id - 1] === name).length,
    );
    return Math.max(...counts) - Math.min(...counts);
  });
  return Math.max(...differences);
}

describe('placement in racks', () => {
  const anySizes = fc.array(fc.integer({ min: 1, max: 4 }), { minLength: 1, maxLength: 5 });

  it('puts the replicas of a partition into different racks, and loads brokers as evenly as that allows', async () => {
    await fc.assert(
      fc.property(anySizes, anyShape, (sizes, { partitions, replicas }) => {
        const racks = racksOf(sizes);
        const shape = { partitions, replicas: Math.min(replicas, sizes.length) };
        const placed = place(racks.length, shape, [], [], racks);
        expect(unevenness(placed, racks)).toBeLessThanOrEqual(1);
        const even = evenSpread(sizes, shape.partitions, shape.replicas);
        expect(spread(racks.length, replicasOf(placed))).toBe(even);
      }),
    );
  });

  it('uses equally sized racks equally, even with more replicas than racks', async () => {
    const anyCount = fc.integer({ min: 1, max: 4 });
    await fc.assert(
      fc.property(anyCount, anyCount, anyShape, (count, size, { partitions, replicas }) => {
        const racks = racksOf(Array.from({ length: count }, () => size));
        const shape = { partitions, replicas: Math.min(replicas, racks.length) };
        const placed = place(racks.length, shape, [], [], racks);
        expect(unevenness(placed, racks)).toBeLessThanOrEqual(1);
        expect(spread(racks.length, replicasOf(placed))).toBeLessThanOrEqual(1);
        expect(spread(racks.length, leadersOf(placed))).toBeLessThanOrEqual(1);
      }),
    );
  });

  it('treats a broker without a rack as a rack of its own', () => {
    const racks = ['a', 'a', undefined, undefined];
    const placed = place(4, { partitions: 12, replicas: 3 }, [], [], racks);
    for (const replicas of placed) {
      expect(replicas.filter(({ nodeId: id }) => id < 3)).toHaveLength(1);
    }
  });

  it('places a replica in a rack that is down, but chooses a live broker as the leader', () => {
    const racks = ['a', 'a', 'b', 'b', 'c', 'c'];
    const placed = placeReplicas({
      brokers: [1, 2, 3, 4, 5, 6].map(brokerOf),
      unreachable: new Set([nodeId(5), nodeId(6)]),
      rackOf: (id) => racks[id - 1] ?? id,
      machineOf: (id) => id,
      topic: [],
      cluster: [],
      partitionCount: 12,
      replicationFactor: 3,
    });
    for (const replicas of placed) {
      expect(new Set(replicas.map(({ nodeId: id }) => racks[id - 1])).size).toBe(3);
    }
    expect(spread(6, replicasOf(placed))).toBe(0);
    expect(Math.max(...leadersOf(placed))).toBe(4);
  });

  it('puts both replicas in one rack if the only broker in the other rack is unreachable', () => {
    const [replicas] = placeReplicas({
      brokers: [1, 2, 3].map(brokerOf),
      unreachable: new Set([nodeId(3)]),
      rackOf: (id) => (id === 3 ? 'b' : 'a'),
      machineOf: (id) => id,
      topic: [],
      cluster: [],
      partitionCount: 1,
      replicationFactor: 2,
    });
    expect(new Set(replicas!.map(({ nodeId: id }) => Number(id)))).toEqual(new Set([1, 2]));
  });
});

it.each([1, 2, 3, 4, 5])(
  'with replication factor %d, a majority of the replicas is placed on reachable brokers even when most racks are down',
  (replicationFactor) => {
    const placed = placeReplicas({
      brokers: [1, 2, 3, 4, 5, 6, 7].map(brokerOf),
      unreachable: new Set([5, 6, 7].map(nodeId)),
      rackOf: (id) => 'aaaabcd'[id - 1] ?? id,
      machineOf: (id) => id,
      topic: [],
      cluster: [],
      partitionCount: 6,
      replicationFactor,
    });
    for (const replicas of placed) {
      const reachable = replicas.filter(({ nodeId: id }) => id <= 4);
      expect(reachable).toHaveLength(Math.floor(replicationFactor / 2) + 1);
    }
  },
);
