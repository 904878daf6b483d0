// Goal: a partial network partition blocks no client. If two brokers cannot reach each other but a
// third reaches both, every topic partition still has a leader. A client whose broker cannot reach
// that leader switches to another broker. A consumer also switches if its broker is completely
// isolated.
// Method: while a producer writes, the tests cut each link between two brokers, or isolate each
// broker, in turn. They also count a client's reconnects while no broker can reach a leader.
import { expect, it } from 'vitest';
import { nodeId } from '../../../src/model/ids.ts';
import { simulate, type SimulatedCluster } from '../../../src/testing/index.ts';

const PARTITIONS = [0, 1, 2];
const PAIRS = [
  [1, 2],
  [1, 3],
  [2, 3],
] as const;
/**
 * The longest that a send is allowed to take. This leaves time to notice that the other broker has
 * stopped responding, to confirm that, and to retry with backoff.
 */
const ACKNOWLEDGED_MS_MAX = 12_000;
const HELD_MS = 13_000;
/**
 * The longest time that a reader may go without receiving a record. During a network partition, a
 * long poll can hang for 7 s before the broker reports an error.
 */
const QUIET_MS_MAX = 10_000;
const FOLLOWED_MS = 20_000;
const LEADERLESS_MS = 300_000;
/**
 * The maximum number of times that a consumer may connect during five minutes without a leader. It
 * waits 2, 4, 8 and 16 seconds between attempts, and 32 seconds from then on.
 */
const CONNECTS_MAX = 15;
const SESSION_MS = 12_000;

it('a producer can still write to every topic partition while the network link between two of the three brokers is down', async () => {
  await simulate({ topics: { orders: PARTITIONS.length }, seed: 1 }, async (cluster) => {
    const producer = cluster.kafka().producer();
    await producer.connect();
    /** Each partition is written independently, so that a blocked one does not stall the others. */
    const sendFor = async (partition: number, ms: number): Promise<void> => {
      const startedMs = cluster.now;
      while (cluster.now - startedMs < ms) {
        const sentMs = cluster.now;
        await producer.send({ topic: 'orders', messages: [{ value: String(sentMs), partition }] });
        expect(cluster.now - sentMs).toBeLessThan(ACKNOWLEDGED_MS_MAX);
        await cluster.sleep(300);
      }
    };
    for (const [a, b] of PAIRS) {
      cluster.partition(a, b);
      await Promise.all(PARTITIONS.map((partition) => sendFor(partition, HELD_MS)));
      cluster.heal();
      await cluster.ready();
    }
    await producer.disconnect();
  });
});

interface Follower {
  readonly offsets: readonly number[][];
  /** The longest pause between two records of one partition. */
  quietMsMax: number;
  connects: number;
  close(): Promise<void>;
}

/**
 * Starts a consumer of `orders`. The consumer connects to `broker` first, and falls back to the
 * other brokers.
 */
async function follow(
  cluster: SimulatedCluster,
  broker: number,
  groupId?: string,
): Promise<Follower> {
  const brokers = [cluster.urls[broker - 1]!];
  const consumer = cluster.kafka({ brokers }).consumer(groupId === undefined ? {} : { groupId });
  const follower: Follower = {
    offsets: PARTITIONS.map(() => []),
    quietMsMax: 0,
    connects: 0,
    close: () => consumer.disconnect(),
  };
  void (async () => {
    for await (const { kind } of consumer.status())
      if (kind === 'connected') follower.connects += 1;
  })();
  await consumer.connect();
  await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
  const heardMs: number[] = [];
  await consumer.run({
    eachMessage: async ({ partition, message }) => {
      const quietMs = cluster.now - (heardMs[partition] ?? cluster.now);
      heardMs[partition] = cluster.now;
      follower.quietMsMax = Math.max(follower.quietMsMax, quietMs);
      follower.offsets[partition]!.push(Number(message.offset));
    },
  });
  return follower;
}

/** Writes to every partition through this broker. */
async function writeFor(cluster: SimulatedCluster, broker: number, ms: number): Promise<void> {
  const producer = cluster.kafka({ brokers: [cluster.urls[broker - 1]!] }).producer();
  await producer.connect();
  const endMs = cluster.now + ms;
  const write = async (partition: number): Promise<void> => {
    while (cluster.now < endMs) {
      await producer.send({ topic: 'orders', messages: [{ value: 'x', partition }] });
      await cluster.sleep(300);
    }
  };
  await Promise.all(PARTITIONS.map(write));
  await producer.disconnect();
}

/** Checks that every record was read once and in order, and closes the readers. */
async function expectAllRead(
  cluster: SimulatedCluster,
  followers: readonly Follower[],
): Promise<void> {
  const admin = cluster.kafka().admin();
  await admin.connect();
  const ends = await admin.fetchTopicOffsets('orders');
  await admin.disconnect();
  const all = PARTITIONS.map((partition) => {
    const { high } = ends.find((end) => end.partition === partition)!;
    return Array.from({ length: Number(high) }, (_, offset) => offset);
  });
  const hasRead = ({ offsets }: Follower): boolean =>
    offsets.every((read, partition) => read.length >= all[partition]!.length);
  await cluster.until(() => followers.every(hasRead));
  for (const follower of followers) {
    expect(follower.offsets).toEqual(all);
    await follower.close();
  }
}

/**
 * Checks that the consumers (`followers`) keep receiving records while the network between brokers
 * `a` and `b` is down. The records are produced through the broker `writer`.
 */
async function expectToGoOn(
  cluster: SimulatedCluster,
  followers: readonly Follower[],
  { a, b, writer }: { a: number; b: number | readonly number[]; writer: number },
): Promise<void> {
  await writeFor(cluster, writer, 1000);
  cluster.partition(a, b);
  await writeFor(cluster, writer, FOLLOWED_MS);
  cluster.heal();
  await cluster.ready();
  // Write a few more records. If a reader stalled during the network partition, its next record
  // reveals the long gap in `quietMsMax`.
  await writeFor(cluster, writer, 300);
  await expectAllRead(cluster, followers);
  for (const { quietMsMax } of followers) expect(quietMsMax).toBeLessThan(QUIET_MS_MAX);
}

it.each(PAIRS)(
  'consumers keep receiving records while the network link between brokers %i and %i is down',
  async (a, b) => {
    await simulate({ topics: { orders: PARTITIONS.length }, seed: 1 }, async (cluster) => {
      const followers = await Promise.all([
        follow(cluster, a),
        follow(cluster, b),
        follow(cluster, a, 'group'),
      ]);
      const writer = 6 - a - b;
      await expectToGoOn(cluster, followers, { a, b, writer });
      // In the worst case, a client tries brokers `a` and `b` before it connects to the third
      // broker.
      for (const { connects } of followers) expect(connects).toBeLessThanOrEqual(3);
    });
  },
);

it.each([1, 2, 3])(
  'consumers keep receiving records while the broker that they connected to (broker %i) is isolated from the other brokers',
  async (a) => {
    await simulate({ topics: { orders: PARTITIONS.length }, seed: 1 }, async (cluster) => {
      const followers = await Promise.all([follow(cluster, a), follow(cluster, a, 'group')]);
      const b = [1, 2, 3].filter((id) => id !== a);
      await expectToGoOn(cluster, followers, { a, b, writer: b[0]! });
    });
  },
);

it('readers do not reconnect excessively while there is no leader, and resume once a leader is elected', async () => {
  await simulate({ topics: { orders: PARTITIONS.length }, seed: 1 }, async (cluster) => {
    const followers = await Promise.all([follow(cluster, 1), follow(cluster, 2, 'group')]);
    await writeFor(cluster, 1, 1000);
    for (const [a, b] of PAIRS) cluster.partition(a, b);
    await cluster.sleep(LEADERLESS_MS);
    for (const { connects } of followers) {
      // Each client keeps reconnecting to look for a broker that can serve it, but not excessively.
      expect(connects).toBeGreaterThan(3);
      expect(connects).toBeLessThanOrEqual(CONNECTS_MAX);
    }
    cluster.heal();
    await cluster.ready();
    const healedMs = cluster.now;
    await writeFor(cluster, 1, 300);
    await expectAllRead(cluster, followers);
    expect(cluster.now - healedMs).toBeLessThan(QUIET_MS_MAX);
  });
});

it("a consumer stays in its group when a network partition separates the consumer's broker from the group coordinator", async () => {
  await simulate({ topics: { orders: 1 }, seed: 1 }, async (cluster) => {
    const client = await cluster.client();
    const coordinator = (await client.findCoordinator('group')).nodeId;
    const broker = coordinator === 1 ? 2 : 1;
    // Make the consumer's broker the partition leader, so that the consumer has no reason to switch
    // brokers in order to read. Auto-commit is turned off below, so only heartbeats keep the
    // consumer in the group.
    await client.transferLeadership({ topic: 'orders', partition: 0 }, nodeId(broker));
    const brokers = [cluster.urls[broker - 1]!];
    const consumer = cluster
      .kafka({ brokers })
      .consumer({ groupId: 'group', sessionTimeout: SESSION_MS });
    let joins = 0;
    let beats = 0;
    consumer.on(consumer.events.GROUP_JOIN, () => void (joins += 1));
    consumer.on(consumer.events.HEARTBEAT, () => void (beats += 1));
    await consumer.connect();
    await consumer.subscribe({ topics: ['orders'] });
    await consumer.run({ autoCommit: false, eachMessage: async () => undefined });
    cluster.partition(broker, coordinator);
    await cluster.sleep(3 * SESSION_MS);
    expect(joins).toBe(1);
    expect(beats).toBeGreaterThan(3);
    cluster.heal();
    await consumer.disconnect();
  });
});
