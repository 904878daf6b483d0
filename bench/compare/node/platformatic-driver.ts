import { createRequire } from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';
import type * as Platformatic from '@platformatic/kafka';
import { SINGLE_SENDS, type Driver, type Job, type Sender } from './driver.ts';

const CREATE_ATTEMPTS = 90;

export function platformaticDriver({ from, servers, topic, command }: Job): Driver {
  const { Producer, Consumer } = createRequire(from)('@platformatic/kafka') as typeof Platformatic;
  const config = { clientId: 'bench', bootstrapBrokers: servers };
  return {
    async producer() {
      const producer = new Producer({ ...config, acks: -1 });
      if (command === 'single' || command === 'latency') return streamOf(producer, topic);
      return {
        send: (messages) =>
          producer.send({ messages: messages.map(({ key, value }) => ({ topic, key, value })) }),
        close: () => producer.close(),
      };
    },
    async consumer(groupId, handle) {
      // A fleet stays connected between its rounds, when short polls would only disturb the others.
      const maxWaitTime = command === 'fleet' ? 5000 : 100;
      const consumer = new Consumer({ ...config, groupId, maxBytes: 4 << 20, maxWaitTime });
      const stream = await consumer.consume({ topics: [topic], mode: 'earliest', autocommit: 100 });
      stream.on('data', ({ value }) => handle(value));
      return { close: async () => consumer.close(true) };
    },
  };
}

/** Retries, because the brokers may still be starting. */
export async function createKafkaTopic(
  { from, servers, topic }: Job,
  partitions: number,
  isSynced: boolean,
): Promise<void> {
  const { Admin } = createRequire(from)('@platformatic/kafka') as typeof Platformatic;
  const configs = isSynced ? [{ name: 'flush.messages', value: '1' }] : [];
  for (let attempt = 1; ; attempt += 1) {
    const admin = new Admin({ clientId: 'bench', bootstrapBrokers: servers });
    try {
      return void (await admin.createTopics({ topics: [topic], partitions, replicas: 3, configs }));
    } catch (error) {
      if (attempt === CREATE_ATTEMPTS) throw error;
      await sleep(1000);
    } finally {
      await admin.close();
    }
  }
}

/** Each `send` of this library is a request of its own. Its stream collects records into batches. */
function streamOf(producer: Platformatic.Producer, topic: string): Sender {
  const stream = producer.asStream({ batchSize: SINGLE_SENDS, batchTime: 0, highWaterMark: 4096 });
  const waiting: (() => void)[] = [];
  stream.on('flush', ({ count }: { count: number }) => {
    for (const resolve of waiting.splice(0, count)) resolve();
  });
  return {
    send: ([message]) =>
      new Promise<void>((resolve) => {
        waiting.push(resolve);
        stream.write({ topic, key: message!.key, value: message!.value });
      }),
    close: () => stream.close().then(() => producer.close()),
  };
}
