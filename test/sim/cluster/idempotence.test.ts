// Goal: when an idempotent producer retries a batch, the batch is written once and in order. The
// response has the original offset, even if the leader has changed.
// Method: simulated brokers. A producer keeps five batches in flight, and retries each one until it
// is acknowledged. Meanwhile, leaders are killed, lose power, are isolated or transfer their
// leadership. At the end, the log is compared with what was sent.
import { describe, expect, test } from 'vitest';
import type { ProduceReceipt, ProduceRequest } from '../../../src/api/broker-api.ts';
import type { BrokerError } from '../../../src/model/errors.ts';
import { nodeId, type NodeId } from '../../../src/model/ids.ts';
import { hostOf, type SimCluster } from '../../../src/sim/sim-cluster.ts';
import { producedBatch, type ProducedShape } from '../../support/producer-batches.ts';
import { inWorld, leaderOf, pause, readAll, type World } from '../../support/sim-broker.ts';

const TOPIC = 'orders';
const TP = { topic: TOPIC, partition: 0 };

function write(shape: ProducedShape, timeoutMs = 3000): ProduceRequest {
  return { ...TP, acks: -1, records: producedBatch(shape), timeoutMs };
}

/** Resolves with the receipt, or with the error name. */
async function outcomeOf(
  cluster: SimCluster,
  id: number,
  shape: ProducedShape,
  timeoutMs?: number,
): Promise<ProduceReceipt | string> {
  return cluster
    .broker(id)
    .produce(write(shape, timeoutMs))
    .catch((error: BrokerError) => error.errorName ?? String(error));
}

async function createTopic(world: World, configs: Record<string, string> = {}): Promise<void> {
  const { cluster, simulation } = world;
  await cluster
    .broker(1)
    .createTopic({ name: TOPIC, partitionCount: 1, replicationFactor: 3, configs });
  await pause(simulation, 500);
}

async function anyLeader({ cluster, simulation }: World): Promise<NodeId> {
  for (;;) {
    const asked = cluster.ids.find((id) => cluster.isRunning(id));
    const leader = asked === undefined ? undefined : await leaderOf(cluster.broker(asked), TOPIC);
    if (leader !== undefined && cluster.isRunning(leader)) return leader;
    await pause(simulation, 50);
  }
}

/**
 * Resends the batch until a broker confirms that it was written. An attempt that times out is not
 * canceled, so it can overlap with the next one.
 */
async function sendUntilWritten(
  { cluster, simulation }: World,
  shape: ProducedShape,
): Promise<ProduceReceipt | 'duplicate'> {
  const random = simulation.random('producer');
  for (;;) {
    const id = cluster.ids[random.integer(0, cluster.ids.length - 1)]!;
    if (cluster.isRunning(id)) {
      // The timeout is often so short that the first attempt is still in flight when the next one
      // starts.
      const patienceMs = random.integer(1, 10) ** 3;
      const answer = outcomeOf(cluster, id, shape);
      const outcome = await Promise.race([answer, pause(simulation, patienceMs)]);
      if (outcome === 'DUPLICATE_SEQUENCE_NUMBER') return 'duplicate';
      if (typeof outcome === 'object') return outcome;
    }
    await pause(simulation, random.integer(1, 100));
  }
}

type Fault = (world: World, leader: NodeId) => Promise<void> | void;

function restartLater({ cluster, simulation }: World, id: number): void {
  simulation.after(1500, () => void cluster.startBroker(id));
}

const FAULTS: Readonly<Record<string, Fault>> = {
  kill(world, leader) {
    world.cluster.kill(leader, 'process');
    restartLater(world, leader);
  },
  'power cut'(world, leader) {
    world.cluster.kill(leader, 'power');
    restartLater(world, leader);
  },
  'power cut of all'(world) {
    for (const id of world.cluster.ids) {
      if (!world.cluster.isRunning(id)) continue;
      world.cluster.kill(id, 'power');
      restartLater(world, id);
    }
  },
  async transfer({ cluster }, leader) {
    const to = nodeId((leader % 3) + 1);
    await cluster
      .broker(leader)
      .transferLeadership(TP, to)
      .catch(() => undefined);
  },
  partition({ simulation }, leader) {
    const others = [1, 2, 3].filter((id) => id !== leader);
    for (const other of others) simulation.network.partition(hostOf(leader), hostOf(other));
    simulation.after(2500, () => simulation.network.heal());
  },
};

/** The maximum number of in-flight requests per producer, as in Kafka's idempotent producer. */
const IN_FLIGHT_MAX = 5;
/**
 * The ids of three producers that write concurrently. With only one producer, each record's offset
 * would equal its sequence number, which could hide bugs.
 */
const PRODUCERS = [1, 2, 3];

interface Sent {
  readonly sequence: number;
  readonly outcome: ProduceReceipt | 'duplicate';
}

async function produceAll(world: World, id: number, total: number): Promise<readonly Sent[]> {
  const random = world.simulation.random(`producer/${id}`);
  const sent: Promise<Sent>[] = [];
  for (let sequence = 0; sequence < total;) {
    if (sent.length >= IN_FLIGHT_MAX) await sent[sent.length - IN_FLIGHT_MAX];
    const count = Math.min(random.integer(1, 3), total - sequence);
    const first = sequence;
    const written = sendUntilWritten(world, { id, sequence, count });
    sent.push(written.then((outcome) => ({ sequence: first, outcome })));
    await pause(world.simulation, random.integer(0, 200));
    sequence += count;
  }
  return Promise.all(sent);
}

async function expectExactlyOnce(
  world: World,
  total: number,
  sent: readonly (readonly Sent[])[],
): Promise<void> {
  const values = await readAll(world.cluster.broker(await anyLeader(world)), TOPIC);
  for (const node of world.cluster.nodes) {
    for (const replica of node.replicas.allReplicas()) expect(replica.faultReason).toBeUndefined();
  }
  for (const [at, id] of PRODUCERS.entries()) {
    const expected = Array.from({ length: total }, (_, n) => `${id}/${n}`);
    expect(values.filter((value) => value.startsWith(`${id}/`))).toEqual(expected);
    for (const { sequence, outcome } of sent[at]!) {
      if (outcome !== 'duplicate') expect(values[outcome.baseOffset]).toBe(`${id}/${sequence}`);
    }
  }
}

async function disturb(
  world: World,
  faults: readonly Fault[],
  isOver: () => boolean,
): Promise<number> {
  const random = world.simulation.random('faults');
  let count = 0;
  while (!isOver()) {
    await pause(world.simulation, random.integer(200, 2500));
    const leader = await anyLeader(world);
    if (isOver() || world.cluster.nodes.length < 3) continue;
    await faults[random.integer(0, faults.length - 1)]!(world, leader);
    count += 1;
  }
  return count;
}

const SEEDS = Array.from(
  { length: Number(process.env['IDEMPOTENCE_SEEDS'] ?? 8) },
  (_, n) => 100 + n,
);

describe('a producer that retries every batch that got no response', () => {
  test.each(SEEDS)(
    'seed %i: writes each batch once and in order through faults of every kind',
    async (seed) => {
      const limits = { host: { producerCheckpointBytes: 2000 } };
      await inWorld({ brokers: 3, seed, limits, virtualMsMax: 600_000 }, async (world) => {
        await createTopic(world);
        const total = 150;
        let isOver = false;
        const faults = disturb(world, Object.values(FAULTS), () => isOver);
        const sent = await Promise.all(PRODUCERS.map((id) => produceAll(world, id, total)));
        isOver = true;
        expect(await faults).toBeGreaterThan(1);
        await pause(world.simulation, 8000);
        await expectExactlyOnce(world, total, sent);
      });
    },
  );
});

describe('a producer that retries a batch', () => {
  test('gets the original offsets after a cluster-wide power failure, or DUPLICATE_SEQUENCE_NUMBER if the batch is too old', async () => {
    await inWorld({ brokers: 3 }, async (world) => {
      await createTopic(world);
      const { cluster, simulation } = world;
      const first: unknown[] = [];
      for (let n = 0; n < 8; n += 1)
        first.push(await outcomeOf(cluster, 1, { sequence: n * 2, count: 2 }));
      for (const id of cluster.ids) cluster.kill(id, 'power');
      await cluster.start();
      await pause(simulation, 3000);
      for (let n = 0; n < 8; n += 1) {
        const again = await outcomeOf(cluster, 2, { sequence: n * 2, count: 2 });
        expect(again).toEqual(n < 3 ? 'DUPLICATE_SEQUENCE_NUMBER' : first[n]);
      }
      expect(await outcomeOf(cluster, 3, { sequence: 16 })).toMatchObject({ baseOffset: 16 });
      expect(await outcomeOf(cluster, 3, { sequence: 18 })).toBe('OUT_OF_ORDER_SEQUENCE_NUMBER');
    });
  });

  test('is deduplicated after a graceful restart of all brokers, using the producer state from the checkpoint', async () => {
    await inWorld({ brokers: 3 }, async (world) => {
      await createTopic(world);
      const { cluster, simulation } = world;
      const first = await outcomeOf(cluster, 1, { sequence: 0, count: 5 });
      await pause(simulation, 500);
      for (const id of cluster.ids) await cluster.stopBroker(id);
      for (const id of cluster.ids) {
        const [directory] = (await simulation.disk(hostOf(id)).list('/data')).filter(({ name }) =>
          name.startsWith(TOPIC),
        );
        const files = await simulation.disk(hostOf(id)).list(`/data/${directory!.name}`);
        expect(files.map(({ name }) => name)).toContain('producer-state');
      }
      await cluster.start();
      await pause(simulation, 3000);
      expect(await outcomeOf(cluster, 3, { sequence: 0, count: 5 })).toEqual(first);
    });
  });

  test('is still deduplicated after all wall clocks jump ahead by more than producer.id.expiration.ms', async () => {
    await inWorld({ brokers: 3 }, async (world) => {
      await createTopic(world);
      const { cluster, simulation } = world;
      const leader = await anyLeader(world);
      const first = await outcomeOf(cluster, leader, { sequence: 0 });
      // One wrong clock would not change the cluster's time, which is their median.
      for (const id of cluster.ids) simulation.skewOf(hostOf(id)).wallMs += 2 * 86_400_000;
      await pause(simulation, 5000);
      expect(await outcomeOf(cluster, leader, { sequence: 0 })).toEqual(first);
      expect(await readAll(cluster.broker(leader), TOPIC)).toHaveLength(1);
    });
  });

  test('writes no duplicate on a new leader that was offline until after retention deleted the original batch', async () => {
    const settings = { 'log.retention.check.interval.ms': 1000 };
    await inWorld({ brokers: 3, settings }, async (world) => {
      const { cluster, simulation } = world;
      await createTopic(world, {
        'segment.bytes': '2000',
        'retention.bytes': '4000',
        'retention.ms': '-1',
      });
      const leader = await anyLeader(world);
      const away = cluster.ids.find((id) => id !== leader)!;
      cluster.kill(away, 'power');
      const first = (await outcomeOf(cluster, leader, { sequence: 0, count: 3 })) as ProduceReceipt;
      for (let n = 0; n < 100; n += 1) {
        await outcomeOf(cluster, leader, { id: 8, sequence: n * 5, count: 5 });
      }
      await pause(simulation, 3000);
      const again = (await outcomeOf(cluster, leader, { sequence: 0, count: 3 })) as ProduceReceipt;
      expect(again.logStartOffset).toBeGreaterThan(first.lastOffset);
      expect(again).toEqual({ ...first, logStartOffset: again.logStartOffset });

      await cluster.startBroker(away);
      await pause(simulation, 5000);
      for (let cut = 0; cut < 2; cut += 1) {
        await cluster.broker(leader).transferLeadership(TP, nodeId(away));
        expect(await outcomeOf(cluster, away, { sequence: 0, count: 3 })).toMatchObject({
          baseOffset: first.baseOffset,
          leaderEpoch: first.leaderEpoch,
        });
        expect(await outcomeOf(cluster, away, { id: 8, sequence: 0, count: 5 })).toBe(
          'DUPLICATE_SEQUENCE_NUMBER',
        );
        // Restart the broker, so that it must reload its producer state from disk. The second
        // iteration checks that the reloaded state gives the same results.
        cluster.kill(away, 'power');
        await cluster.startBroker(away);
        await pause(simulation, 4000);
      }
      expect(await outcomeOf(cluster, leader, { sequence: 3 })).toMatchObject({ baseOffset: 503 });
    });
  });
});

describe('a leader that was deposed', () => {
  test('responds with NOT_LEADER_OR_FOLLOWER instead of rejecting a batch based on its stale producer state', async () => {
    await inWorld({ brokers: 3 }, async (world) => {
      await createTopic(world);
      const { cluster, simulation } = world;
      const old = await anyLeader(world);
      expect(await outcomeOf(cluster, old, { sequence: 0 })).toMatchObject({ baseOffset: 0 });
      const others = cluster.ids.filter((id) => id !== old);
      for (const id of others) simulation.network.partition(hostOf(old), hostOf(id));
      await pause(simulation, 700);
      const fenced = outcomeOf(cluster, old, { sequence: 5 });
      const next = await sendUntilWritten({ cluster, simulation }, { sequence: 1 });
      expect(next).toMatchObject({ baseOffset: 1 });
      expect(await fenced).toBe('NOT_LEADER_OR_FOLLOWER');
    });
  });
});

describe('a leader that was deposed and leads again', () => {
  test("appends a producer's retries of batches that were truncated from its log, and does not discard them as duplicates", async () => {
    await inWorld({ brokers: 3 }, async (world) => {
      await createTopic(world);
      const { cluster, simulation } = world;
      const old = await anyLeader(world);
      const [other] = cluster.ids.filter((id) => id !== old);
      await outcomeOf(cluster, old, { id: 1, sequence: 0 });
      for (const id of cluster.ids) {
        if (id !== old) simulation.network.partition(hostOf(old), hostOf(id));
      }
      // The isolated leader appends three records that are never replicated. The new leader then
      // uses the same offsets for another producer's records.
      const lost = [1, 2, 3].map((sequence) =>
        outcomeOf(cluster, old, { id: 1, sequence }, 30_000),
      );
      await pause(simulation, 1500);
      for (const sequence of [0, 2]) {
        await sendUntilWritten(world, { id: 2, sequence, count: 2 });
      }
      simulation.network.heal();
      // The old leader failed these writes when it stepped down, before it could know their
      // outcome.
      expect(await Promise.all(lost)).toEqual(Array(3).fill('REQUEST_TIMED_OUT'));
      await pause(simulation, 1000);
      await cluster.broker(other!).transferLeadership(TP, nodeId(old));
      expect(await outcomeOf(cluster, old, { id: 1, sequence: 2 })).toBe(
        'OUT_OF_ORDER_SEQUENCE_NUMBER',
      );
      for (const sequence of [1, 2, 3]) {
        expect(await outcomeOf(cluster, old, { id: 1, sequence })).toMatchObject({
          baseOffset: 4 + sequence,
        });
      }
    });
  });
});

describe('producer ids', () => {
  test('are unique across all brokers, restarts and controller changes', async () => {
    await inWorld({ brokers: 3 }, async ({ cluster, simulation }) => {
      const given: number[] = [];
      const take = async (id: number, count: number): Promise<void> => {
        const taken = await Promise.all(
          Array.from({ length: count }, () => cluster.broker(id).initProducerId()),
        );
        expect(taken.every(({ producerEpoch }) => producerEpoch === 0)).toBe(true);
        given.push(...taken.map(({ producerId }) => producerId));
      };
      for (const id of cluster.ids) await take(id, 3);
      await take(1, 2500);
      for (const id of cluster.ids) {
        cluster.kill(id, 'power');
        await cluster.startBroker(id);
        await pause(simulation, 3000);
        await take(id, 3);
      }
      expect(new Set(given).size).toBe(given.length);
      expect(Math.min(...given)).toBe(0);
      expect(Math.max(...given)).toBeLessThan(10_000);
    });
  });
});
