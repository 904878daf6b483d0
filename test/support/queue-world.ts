/**
 * The setup for share group tests. They run the production client against simulated brokers, in
 * virtual time.
 */
import type { Kafka } from '../../src/client/kafka.ts';
import type {
  Admin,
  ShareConsumer,
  ShareConsumerConfig,
  SharedMessage,
} from '../../src/client/types.ts';
import type { Connection } from '../../src/platform/network.ts';
import { simulate } from '../../src/testing/index.ts';
import type { SimulateOptions } from '../../src/testing/run-simulated-test.ts';
import type { SimulatedCluster } from '../../src/testing/simulated-cluster.ts';
import type { ClientContext } from '../../src/client/client-context.ts';

export const QUEUE = { groupId: 'workers', topic: 'jobs', deadLetters: 'dlq.workers' };

export class QueueWorld {
  readonly cluster: SimulatedCluster;
  readonly kafka: Kafka;
  readonly admin: Admin;

  constructor(cluster: SimulatedCluster) {
    this.cluster = cluster;
    this.kafka = cluster.kafka({ retry: { retries: 20 } });
    this.admin = this.kafka.admin();
  }

  async send(...values: (string | number)[]): Promise<void> {
    await using producer = this.kafka.producer();
    await producer.connect();
    const messages = values.map((value) => ({ value: String(value) }));
    await producer.send({ topic: QUEUE.topic, messages });
  }

  /**
   * Returns a subscribed worker that is not running yet. `sockets` collects its connections, and
   * `brokers` are its bootstrap brokers.
   */
  async worker(
    config: Partial<ShareConsumerConfig> = {},
    {
      sockets,
      brokers,
      isDead,
    }: { sockets?: Connection[]; brokers?: readonly number[]; isDead?: () => boolean } = {},
  ): Promise<ShareConsumer> {
    const { platform } = (this.kafka as unknown as { context: ClientContext }).context;
    const kafka = this.cluster.kafka({
      retry: { retries: 20 },
      ...(brokers && { brokers: brokers.map((id) => this.cluster.urls[id - 1]!) }),
      createSocket: async (url, signal) => {
        if (isDead?.()) throw new Error('The worker has crashed.');
        const socket = await platform.createSocket(url, signal);
        sockets?.push(socket);
        return socket;
      },
    });
    const worker = kafka.shareConsumer({ groupId: QUEUE.groupId, ...config });
    await worker.subscribe({ topics: [QUEUE.topic] });
    return worker;
  }

  /**
   * Starts a share consumer that is restarted whenever it crashes. The handler simulates a crash by
   * calling `crash`, which drops the consumer's connections and starts a new consumer. Resolves
   * with a function that stops the current consumer.
   */
  async supervised(
    config: Partial<ShareConsumerConfig>,
    handler: (job: SharedMessage, crash: () => Promise<never>) => unknown,
    restartMs = 0,
  ): Promise<() => Promise<void>> {
    let current: Promise<ShareConsumer>;
    const start = async (): Promise<ShareConsumer> => {
      const sockets: Connection[] = [];
      let isDead = false;
      const worker = await this.worker(config, { sockets, isDead: () => isDead });
      const crash = (): Promise<never> => {
        if (!isDead) {
          isDead = true;
          for (const socket of sockets) socket.close('the worker has crashed');
          void worker.stop({ graceMs: 0 });
          current = restartMs > 0 ? this.cluster.sleep(restartMs).then(start) : start();
        }
        return new Promise(() => undefined);
      };
      await worker.run((job) => (isDead ? crash() : handler(job, crash)));
      return worker;
    };
    await (current = start());
    return async () => (await current).stop({ graceMs: 0 });
  }

  /** Waits until every job is completed or dead-lettered. */
  async drained(withinMax: `${number}s` = '60s'): Promise<void> {
    await this.cluster.until(async () => {
      // Poll only every 200 ms of virtual time, because simulating each request slows the test
      // down.
      await this.cluster.sleep(200);
      const topics = await this.admin.fetchShareGroupOffsets(QUEUE);
      return topics[0]?.partitions.every(({ lag, delayed }) => lag === 0 && delayed === 0) === true;
    }, withinMax);
  }

  async deadLetters(topic = QUEUE.deadLetters): Promise<{ value: string; reason: string }[]> {
    const letters = [];
    for await (const { value, headers } of this.kafka.read(topic, { until: 'now' })) {
      letters.push({ value: String(value), reason: String(headers['__dlq.errors.message']) });
    }
    return letters;
  }
}

export function withQueue(
  test: (world: QueueWorld) => Promise<void>,
  { partitions = 1, ...options }: SimulateOptions & { partitions?: number } = {},
): Promise<void> {
  const usual = { brokers: 1, seed: 1, topics: { [QUEUE.topic]: partitions } };
  return simulate({ ...usual, ...options }, async (cluster) => {
    const world = new QueueWorld(cluster);
    await world.admin.connect();
    await test(world);
  });
}
