// Goal: when a leader is isolated and loses leadership, its pending produce requests do not wait
// for the 30 s request timeout. The broker responds as soon as it knows whether the batch was
// committed. If it stays isolated, it fails the requests that are safe to retry. If a retry could
// write a duplicate, the broker waits until it knows the outcome.
//
// Method: one producer sends to a leader that is isolated briefly, for a long time, or in one
// direction. Other tests stop all other brokers, or make the leader's disk hang.
import { describe, expect, it } from 'vitest';
import { simulate, type SimulatedCluster } from '../../../src/testing/index.ts';

/**
 * The time allowed for a send to complete after the network is restored. In that time, the old
 * leader learns of the new term, and the batch is resent.
 */
const AFTER_HEAL_MS_MAX = 2000;
/**
 * The longest that a send may take if its leader stays isolated. The leader steps down after one
 * election timeout, and fails the pending request after two more. The client then retries on
 * another broker.
 */
const CUT_OFF_MS_MAX = 8000;
const CUT_OFF_MS = 60_000;
/**
 * The duration of an outage. It is long enough for an isolated leader to give up on the pending
 * batches that are safe to retry.
 */
const OUTAGE_MS = 6000;
const SEEDS = [1, 2, 3];

interface Sending {
  readonly leader: number;
  readonly others: readonly number[];
  /** Sends one record, and returns how long it took. */
  readonly send: () => Promise<number>;
}

/** Creates a producer that is connected to the leader. */
async function sending(cluster: SimulatedCluster, isIdempotent: boolean): Promise<Sending> {
  const leader = await cluster.leaderOf('orders');
  // The client learns the other brokers' addresses from this one.
  const brokers = [cluster.urls[leader - 1]!];
  const producer = cluster.kafka({ brokers }).producer({ idempotent: isIdempotent });
  await producer.connect();
  await producer.send({ topic: 'orders', messages: [{ value: 'before' }] });
  await cluster.sleep(500);
  const send = async (): Promise<number> => {
    const sentMs = cluster.now;
    await producer.send({ topic: 'orders', messages: [{ value: 'meanwhile' }] });
    return cluster.now - sentMs;
  };
  const others = cluster.brokers.map(({ id }) => id).filter((id) => id !== leader);
  return { leader, others, send };
}

async function recordsIn(cluster: SimulatedCluster): Promise<number> {
  await cluster.ready();
  const admin = cluster.kafka().admin();
  await admin.connect();
  const [partition] = await admin.fetchTopicOffsets('orders');
  await admin.disconnect();
  return Number(partition?.high);
}

it.each(SEEDS)(
  'a send that is stuck on an isolated, deposed leader completes soon after that leader reconnects (seed %i)',
  async (seed) => {
    await simulate({ topics: { orders: 1 }, seed }, async (cluster) => {
      const { leader, send } = await sending(cluster, true);
      await cluster.isolateLeader('orders');
      const sent = send();
      const cutMs = cluster.now;
      while ((await cluster.leaderOf('orders')) === leader) await cluster.sleep(20);
      cluster.heal();
      const heldMs = cluster.now - cutMs;
      expect((await sent) - heldMs).toBeLessThan(AFTER_HEAL_MS_MAX);
    });
  },
);

it.each(SEEDS)(
  'a deposed leader fails its pending produce requests even if it stays isolated from the other brokers (seed %i)',
  async (seed) => {
    await simulate({ topics: { orders: 1 }, seed }, async (cluster) => {
      const { send } = await sending(cluster, true);
      await cluster.isolateLeader('orders');
      const sent = send();
      await cluster.sleep(CUT_OFF_MS);
      expect(await sent).toBeLessThan(CUT_OFF_MS_MAX);
      cluster.heal();
      expect(await recordsIn(cluster)).toBe(2);
    });
  },
);

it.each(SEEDS)(
  'a leader that can receive but not send fails its waiting requests (seed %i)',
  async (seed) => {
    await simulate({ topics: { orders: 1 }, seed }, async (cluster) => {
      const { leader, others, send } = await sending(cluster, true);
      cluster.partition(leader, others, 'a-to-b');
      const sent = send();
      await cluster.sleep(CUT_OFF_MS);
      expect(await sent).toBeLessThan(CUT_OFF_MS_MAX);
      cluster.heal();
      expect(await recordsIn(cluster)).toBe(2);
    });
  },
);

describe.each([true, false])(
  'a producer (idempotent: %s) writes its record exactly once if it has to keep retrying',
  (isIdempotent) => {
    it('while both followers are down', async () => {
      await simulate({ topics: { orders: 1 }, seed: 1 }, async (cluster) => {
        const { others, send } = await sending(cluster, isIdempotent);
        for (const id of others) await cluster.kill(id);
        const sent = send();
        await cluster.sleep(OUTAGE_MS);
        for (const id of others) await cluster.restart(id);
        await sent;
        expect(await recordsIn(cluster)).toBe(2);
      });
    });

    it('when the leader is isolated right after it replicates the record', async () => {
      await simulate({ topics: { orders: 1 }, seed: 1 }, async (cluster) => {
        const { leader, others, send } = await sending(cluster, isIdempotent);
        const sent = send();
        await cluster.sleep(1);
        cluster.partition(leader, others);
        await cluster.sleep(OUTAGE_MS);
        cluster.heal();
        await sent;
        expect(await recordsIn(cluster)).toBe(2);
      });
    });

    it("while the disk of the cluster's only broker is stalled", async () => {
      await simulate({ brokers: 1, topics: { orders: 1 }, seed: 1 }, async (cluster) => {
        const { leader, send } = await sending(cluster, isIdempotent);
        cluster.slowDisk(leader, OUTAGE_MS);
        const sent = send();
        await cluster.sleep(100);
        cluster.slowDisk(leader, 0);
        await sent;
        expect(await recordsIn(cluster)).toBe(2);
      });
    });
  },
);

it('createTopics reports success, not "already exists", if the topic is created during an outage that interrupts the request', async () => {
  await simulate({ topics: { orders: 1 }, seed: 1 }, async (cluster) => {
    const { controller } = await (await cluster.client()).describeCluster();
    const admin = cluster.kafka({ brokers: [cluster.urls[controller! - 1]!] }).admin();
    await admin.connect();
    await cluster.sleep(1000);
    const others = cluster.brokers.map(({ id }) => id).filter((id) => id !== controller);
    for (const id of others) cluster.slowDisk(id, 400);
    const made = admin.createTopics({ topics: [{ topic: 'new', replicationFactor: 1 }] });
    await cluster.sleep(150);
    for (const id of others) {
      await cluster.kill(id);
      cluster.slowDisk(id, 0);
    }
    await cluster.sleep(OUTAGE_MS);
    for (const id of others) await cluster.restart(id);
    expect(await made).toBe(true);
  });
});
