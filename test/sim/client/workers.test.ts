// Goal: workers with `concurrency` and `retryLater` finish every record and keep the order within
// each key, while brokers and workers are killed.
// Method: simulated brokers, real sessions and the public client API.
import { expect, test } from 'vitest';
import type { ConsumerRunConfig } from '../../../src/client/types.ts';
import { clientIn, openGatewayOf } from '../../support/sim-clients.ts';
import { inWorld, leaderOf, pause, type World } from '../../support/sim-broker.ts';

const TOPIC = 'orders';
const GROUP = 'kitchen';
const PARTITIONS = 2;
const KEYS = 12;
const ROUNDS = 4;
const RECORDS_A_ROUND = 60;

/** Kills the partition's leader, and restarts it 2.5 seconds later. */
async function killLeader(world: World, partition: number): Promise<void> {
  const { simulation, cluster } = world;
  const leader = await leaderOf(cluster.broker(cluster.ids[0]!), TOPIC, partition);
  if (leader === undefined) return;
  cluster.kill(leader, 'power');
  await pause(simulation, 2500);
  await cluster.startBroker(leader);
  await openGatewayOf(world, leader);
}

test.each<[string, number, ConsumerRunConfig['retryLater']]>([
  ['in place', 1, undefined],
  ['through retry topics', 2, { delays: ['1s', '4s'] }],
])(
  'consumers that retry failed records eventually process every record, even when a consumer is killed (retry mode: %s, seed %i)',
  async (_, seed, retryLater) => {
    // Load the module now, because a dynamic import cannot complete in virtual time.
    await import('../../../src/client/consumer/lazy-features.ts');
    await inWorld({ brokers: 3, seed, virtualMsMax: 600_000 }, async (world) => {
      const { simulation, cluster } = world;
      const topic = { name: TOPIC, partitionCount: PARTITIONS, replicationFactor: 3 };
      await cluster.broker(1).createTopic(topic);
      await pause(simulation, 1000);
      for (const id of cluster.ids) await openGatewayOf(world, id);
      const random = simulation.random('work');
      const finished = new Set<string>();
      const faults: string[] = [];
      let isCalm = false;
      let workers = 0;
      const hire = async (): Promise<string> => {
        workers += 1;
        const host = `worker-${workers}`;
        const config = { groupId: GROUP, sessionTimeout: 6000, retry: { retries: 1000 } };
        const consumer = clientIn(world, { host }).consumer({ heartbeatInterval: 1000, ...config });
        await consumer.connect();
        await consumer.subscribe({ topics: [TOPIC], fromBeginning: true });
        void consumer.run({
          concurrency: 10,
          ...(retryLater && { retryLater }),
          eachMessage: async ({ message, attempt }) => {
            const [key, number] = [String(message.key), Number(message.value)];
            const isEarly = number >= KEYS && !finished.has(`${key}/${number - KEYS}`);
            if (isEarly && !retryLater) faults.push(`${key}/${number} came early`);
            await pause(simulation, random.integer(5, 300));
            if (!isCalm && attempt < 3 && random.integer(0, 9) === 0) throw new Error('declined');
            finished.add(`${key}/${number}`);
          },
        });
        return host;
      };
      const hosts = [await hire(), await hire()];
      const producer = clientIn(world).producer({ deliveryTimeoutMs: 300_000 });
      await producer.connect();
      const sent: string[] = [];
      for (let round = 0; round < ROUNDS; round += 1) {
        const over = killLeader(world, round % PARTITIONS);
        for (let i = 0; i < RECORDS_A_ROUND; i += 1) {
          const number = sent.length;
          const key = `k${number % KEYS}`;
          sent.push(`${key}/${number}`);
          void producer.send({ topic: TOPIC, messages: [{ key, value: String(number) }] });
          await pause(simulation, random.integer(1, 60));
        }
        simulation.killNode(hosts.shift()!);
        hosts.push(await hire());
        await over;
      }
      await producer.flush();
      isCalm = true;
      for (let i = 0; i < 1200 && finished.size < sent.length; i += 1) await pause(simulation, 100);
      expect(sent.filter((one) => !finished.has(one))).toEqual([]);
      expect(faults).toEqual([]);
    });
  },
);
