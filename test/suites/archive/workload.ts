/**
 * The producers and consumers for the test that restores a cluster from its archive. They use the
 * real client, and run until the test destroys the cluster.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka, logLevel } from '../../../src/client/index.ts';

const STOP_MS_MAX = 3000;

function clientOf(brokers: string[]): Kafka {
  return new Kafka({ brokers, logLevel: logLevel.NOTHING });
}

/**
 * Waits up to STOP_MS_MAX for the clients to stop. The wait is limited because a client might keep
 * retrying after its cluster has been destroyed.
 */
async function stopAll(...stops: Promise<unknown>[]): Promise<void> {
  await Promise.race([Promise.allSettled(stops), sleep(STOP_MS_MAX)]);
}

/**
 * Starts producing to the `orders` topic, with one record per transaction. Every third transaction
 * is aborted. The returned `committed` map has the value of each committed record, keyed by offset.
 */
export async function startOrders(brokers: string[]) {
  const producer = clientOf(brokers).producer({ transactionalId: 'shop' });
  await producer.connect();
  const committed = new Map<number, string>();
  const stop = new AbortController();
  const run = async (): Promise<void> => {
    for (let n = 0; !stop.signal.aborted; n += 1) {
      const isAborted = n % 3 === 1;
      const value = `${isAborted ? 'aborted' : 'order'} ${n}`;
      const transaction = await producer.transaction();
      const [sent] = await transaction.send({ topic: 'orders', messages: [{ value }] });
      await (isAborted ? transaction.abort() : transaction.commit());
      if (!isAborted) committed.set(Number(sent!.baseOffset), value);
      await sleep(20);
    }
  };
  // Ignore the error, because the producer is expected to fail when the cluster is destroyed. An
  // earlier failure is still detected, because the test then times out.
  run().catch(() => undefined);
  return {
    committed,
    [Symbol.asyncDispose]: () => {
      stop.abort();
      return stopAll(producer.disconnect());
    },
  };
}

/**
 * Starts two consumers of `orders`. One is in a consumer group and copies each order to `invoices`.
 * The other is in a share group and copies each order to `mails`.
 */
export async function startConsumers(brokers: string[]): Promise<AsyncDisposable> {
  const kafka = clientOf(brokers);
  const producer = kafka.producer();
  const consumer = kafka.consumer({ groupId: 'billing' });
  const worker = kafka.shareConsumer({ groupId: 'mailer', concurrency: 4 });
  await Promise.all([producer.connect(), consumer.connect()]);
  const copy = async (topic: string, value: unknown): Promise<void> => {
    await producer.send({ topic, messages: [{ value: String(value) }] });
  };
  await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
  await consumer.run({
    autoCommitThreshold: 1,
    eachMessage: ({ message }) => copy('invoices', message.value),
  });
  await worker.subscribe({ topics: ['orders'] });
  await worker.run((job) => copy('mails', job.value));
  return {
    [Symbol.asyncDispose]: () =>
      stopAll(consumer.disconnect(), worker.stop(), producer.disconnect()),
  };
}
