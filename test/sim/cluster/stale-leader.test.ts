// Goal: a stale leader never returns OFFSET_OUT_OF_RANGE for an offset that the new leader has.
// That error would make a consumer without leader epochs, such as kafkajs, reset its position.
// Method: isolates the leader, writes to the new leader, and then repeatedly fetches from the old
// leader at the new leader's end offset.
import { expect, it } from 'vitest';
import type { NodeId } from '../../../src/model/ids.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import { hostOf, type SimCluster } from '../../../src/sim/sim-cluster.ts';
import { batchOf, inWorld, leaderOf, pause, type World } from '../../support/sim-broker.ts';

const TP = { topic: 'orders', partition: 0 };
const SEEDS = [1, 2, 3];
/**
 * How long the test keeps fetching from the old leader. This is longer than that leader needs to
 * notice that it has lost its quorum, which takes up to twice the maximum election timeout.
 */
const ASKED_MS = 1500;

async function write(cluster: SimCluster, id: number, value: string): Promise<number> {
  const request = { ...TP, acks: -1, records: batchOf(value), timeoutMs: 5000 } as const;
  return (await cluster.broker(id).produce(request)).lastOffset;
}

/** Waits until broker `asked` reports a leader for which `isMeant` returns true. */
async function untilLed(
  { simulation, cluster }: World,
  asked: number,
  isMeant: (leader: NodeId) => boolean = () => true,
): Promise<NodeId> {
  for (;;) {
    const leader = await leaderOf(cluster.broker(asked), TP.topic);
    if (leader !== undefined && isMeant(leader)) return leader;
    await pause(simulation, 5);
  }
}

/**
 * Fetches from broker `id` at `offset` repeatedly, and returns the distinct outcomes: an error
 * name, or 'read' for a successful fetch.
 */
async function outcomesAt(
  { simulation, cluster }: World,
  id: number,
  offset: number,
): Promise<Set<string>> {
  const outcomes = new Set<string>();
  for (const untilMs = simulation.now + ASKED_MS; simulation.now < untilMs;) {
    const [outcome] = await cluster.broker(id).own.read({
      partitions: [{ ...TP, offset, bytesMax: 1000 }],
      bytesMin: 1,
      bytesMax: 1000,
      waitMsMax: 10,
      first: 0,
      signal: new AbortController().signal,
    });
    outcomes.add(outcome instanceof BrokerError ? outcome.errorName : 'read');
    await pause(simulation, 20);
  }
  return outcomes;
}

it.each(SEEDS)(
  'a deposed leader returns NOT_LEADER_OR_FOLLOWER for an offset that only the new leader has, so that the consumer does not reset its offset (seed %i)',
  async (seed) => {
    await inWorld({ brokers: 3, seed }, async (world) => {
      const { simulation, cluster } = world;
      await cluster
        .broker(1)
        .createTopic({ name: TP.topic, partitionCount: 1, replicationFactor: 3 });
      const old = await untilLed(world, 1);
      await write(cluster, old, 'one');
      const others = cluster.ids.filter((id) => id !== old);
      for (const other of others) simulation.network.partition(hostOf(old), hostOf(other));
      const next = await untilLed(world, others[0]!, (leader) => leader !== old);
      const last = await write(cluster, next, 'two');
      expect(await leaderOf(cluster.broker(old), TP.topic)).toBe(old);
      expect(await outcomesAt(world, old, last + 1)).toEqual(new Set(['NOT_LEADER_OR_FOLLOWER']));
    });
  },
);
