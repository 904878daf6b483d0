// Goal: brokers recover from messages that were dropped because the send buffer between them was
// full. They still learn of new leaders, and waiting requests still get responses.
// Method: stalls the traffic from one broker to another briefly, while replication fills the small
// send buffer.
import { expect, it } from 'vitest';
import type { ProduceRequest } from '../../../src/api/broker-api.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { batchOf, inWorld, leaderOf, pause, type World } from '../../support/sim-broker.ts';

const SEEDS = [1, 2, 3];
const LIMITS = { host: { peerBufferedBytesMax: 20_000, peerFrameBytesMax: 4000 } };
/** Enough batches to overflow the send buffer between two brokers (`peerBufferedBytesMax`). */
const BATCHES = 12;
const BATCH_BYTES = 3000;
const FORWARDER = 4;
const STALL_MS = 1500;
/** The maximum time that a request may take if it is sent while the link is full. */
const ANSWERED_MS_MAX = STALL_MS + 500;

function writeTo(topic: string, value: string, acks: 1 | -1 = -1): ProduceRequest {
  return { topic, partition: 0, acks, records: batchOf(value), timeoutMs: 30_000 };
}

/**
 * Creates the topic "big", which broker 1 leads, and the topic "small", which broker 2 leads. The
 * forwarding broker (`FORWARDER`) has a replica of "big" only.
 */
async function createTopics(world: World): Promise<void> {
  const api = world.cluster.broker(1);
  await api.createTopic({ name: 'small', placed: [[2, 1, 3]] });
  await api.createTopic({ name: 'big', placed: [[1, FORWARDER, 5]] });
  await pause(world.simulation, 2000);
  await makeLead(world, 'small', 2);
  await makeLead(world, 'big', 1);
  await pause(world.simulation, 3000);
  expect(await leaderOf(world.cluster.broker(FORWARDER), 'small')).toBe(2);
}

async function makeLead({ simulation, cluster }: World, topic: string, id: number): Promise<void> {
  while ((await leaderOf(cluster.broker(id), topic)) !== id) {
    await cluster
      .broker(id)
      .transferLeadership({ topic, partition: 0 }, nodeId(id))
      .catch(() => undefined);
    await pause(simulation, 50);
  }
}

/**
 * Fills broker 1's send buffer for the broker `FORWARDER`, by stalling the link between them and
 * then producing large batches.
 */
async function fillLink({ simulation, cluster }: World): Promise<void> {
  simulation.network.stall(hostOf(1), hostOf(FORWARDER), STALL_MS);
  for (let n = 0; n < BATCHES; n += 1) {
    await cluster.broker(1).produce(writeTo('big', 'x'.repeat(BATCH_BYTES), 1));
    await pause(simulation, 5);
  }
}

it.each(SEEDS)(
  'a broker learns of a new leader that was elected while the send buffer between the two brokers was full (seed %i)',
  async (seed) => {
    await inWorld({ brokers: 5, seed, limits: LIMITS }, async (world) => {
      const { simulation, cluster } = world;
      await createTopics(world);
      await fillLink(world);
      await makeLead(world, 'small', 1);
      await pause(simulation, 10_000);
      expect(await leaderOf(cluster.broker(FORWARDER), 'small')).toBe(1);
      const receipt = await cluster.broker(FORWARDER).produce(writeTo('small', 'v'));
      expect(receipt.baseOffset).toBe(0);
    });
  },
);

it.each(SEEDS)(
  'a write that was forwarded while the send buffer between two brokers was full is still acknowledged in time (seed %i)',
  async (seed) => {
    await inWorld({ brokers: 5, seed, limits: LIMITS }, async (world) => {
      const { simulation, cluster } = world;
      await createTopics(world);
      await fillLink(world);
      const sentMs = simulation.now;
      const receipt = await cluster.broker(FORWARDER).produce(writeTo('big', 'v'));
      expect(receipt.baseOffset).toBe(BATCHES);
      expect(simulation.now - sentMs).toBeLessThan(ANSWERED_MS_MAX);
    });
  },
);
