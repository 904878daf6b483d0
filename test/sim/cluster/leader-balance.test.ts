// Goal: a few seconds after a broker returns, every partition is led by its preferred leader again,
// and clients do not notice. A leader that an operator chose stays.
// Method: simulated brokers and our client. One broker goes down and returns while a producer and a
// consumer are running.
import { expect, it } from 'vitest';
import type { TopicDescription } from '../../../src/api/broker-api.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { simulate, type SimulatedCluster } from '../../../src/testing/index.ts';

const TOPICS = { orders: 3, payments: 2, mails: 1 };
/** Run the leader balance check every second, so that the tests need little virtual time. */
const OFTEN = { 'leader.imbalance.check.interval.seconds': 1 };
/** Long enough for two leader imbalance checks and a few batches of leadership transfers. */
const BALANCED_WITHIN = '5s';
/**
 * `AWAY` is how long a stopped broker stays down, which gives every replica time to learn of the
 * new leader. `LONG` is longer than two leader imbalance checks, so any automatic leadership
 * transfer has happened by then.
 */
const AWAY = '1s';
const LONG = '6s';

async function topicsOf(cluster: SimulatedCluster): Promise<readonly TopicDescription[]> {
  const client = await cluster.client();
  const topics = await client.describeTopics();
  await client.close();
  return topics;
}

async function isBalanced(cluster: SimulatedCluster): Promise<boolean> {
  await cluster.sleep(100);
  const topics = await topicsOf(cluster);
  return topics.every(({ partitions }) =>
    partitions.every(({ leader, replicas }) => leader === replicas[0]),
  );
}

/**
 * Produces numbers to all partitions and consumes them. Returns a stop function, which checks that
 * no call failed and that each number arrived once.
 */
async function atWork(cluster: SimulatedCluster): Promise<() => Promise<void>> {
  const kafka = cluster.kafka();
  const producer = kafka.producer({ idempotent: true });
  const consumer = kafka.consumer({ groupId: 'readers' });
  const seen: number[] = [];
  let sent = 0;
  const ending = new AbortController();
  await producer.connect();
  await consumer.connect();
  await consumer.subscribe({ topics: Object.keys(TOPICS), fromBeginning: true });
  await consumer.run({ eachMessage: async ({ message }) => void seen.push(Number(message.value)) });
  const sending = (async () => {
    while (!ending.signal.aborted) {
      const topicMessages = Object.entries(TOPICS).map(([topic, partitions]) => ({
        topic,
        messages: Array.from({ length: partitions }, (_, partition) => {
          sent += 1;
          return { partition, value: `${sent}` };
        }),
      }));
      await producer.sendBatch({ topicMessages });
      await cluster.sleep(100);
    }
  })();
  const finish = async (): Promise<void> => {
    ending.abort();
    await sending;
    await cluster.until(() => seen.length >= sent);
    await cluster.sleep(1000);
    expect(seen.toSorted((a, b) => a - b)).toEqual(Array.from({ length: sent }, (_, i) => i + 1));
    await consumer.disconnect();
    await producer.disconnect();
  };
  return finish;
}

it.each(['stop', 'kill'] as const)(
  'partition leadership is balanced again after a broker goes down (%s) and restarts',
  async (end) => {
    await simulate({ topics: TOPICS, seed: 1, config: OFTEN }, async (cluster) => {
      const finish = await atWork(cluster);
      await cluster[end](1);
      await cluster.sleep(AWAY);
      expect(await isBalanced(cluster)).toBe(false);
      await cluster.restart(1);
      await cluster.until(() => isBalanced(cluster), BALANCED_WITHIN);
      await finish();
    });
  },
);

it('automatic leader rebalancing keeps a manually chosen leader until that leader fails', async () => {
  await simulate({ topics: { orders: 1 }, seed: 1, config: OFTEN }, async (cluster) => {
    const [preferred, chosen, other] = (await topicsOf(cluster))[0]!.partitions[0]!.replicas;
    const ask = await cluster.client({ broker: other! });
    await ask.transferLeadership({ topic: 'orders', partition: 0 }, nodeId(chosen!));
    await cluster.stop(preferred!);
    await cluster.sleep(AWAY);
    await cluster.restart(preferred!);
    await cluster.sleep(LONG);
    expect(await cluster.leaderOf('orders')).toBe(chosen);
    await cluster.kill(chosen!);
    await cluster.sleep(LONG);
    expect(await cluster.leaderOf('orders')).toBe(preferred);
  });
});

it('automatic leader rebalancing does not move leadership away from a leader that an operator explicitly chose', async () => {
  await simulate({ topics: { orders: 1 }, seed: 1, config: OFTEN }, async (cluster) => {
    const preferred = await cluster.leaderOf('orders');
    await cluster.stop(preferred);
    await cluster.sleep(AWAY);
    const successor = await cluster.leaderOf('orders');
    await cluster.restart(preferred);
    const client = await cluster.client();
    await client.transferLeadership({ topic: 'orders', partition: 0 }, nodeId(successor));
    await cluster.sleep(LONG);
    expect(await cluster.leaderOf('orders')).toBe(successor);
  });
});

it('leaders stay where they are if rebalancing is turned off', async () => {
  const config = { ...OFTEN, 'auto.leader.rebalance.enable': false };
  await simulate({ topics: { orders: 1 }, seed: 1, config }, async (cluster) => {
    const preferred = await cluster.leaderOf('orders');
    await cluster.stop(preferred);
    await cluster.sleep(AWAY);
    await cluster.restart(preferred);
    await cluster.sleep(LONG);
    expect(await cluster.leaderOf('orders')).not.toBe(preferred);
  });
});
