import { createRequire } from 'node:module';
import type * as Platformatic from '@platformatic/kafka';
import { SINGLE_SENDS, type Driver, type Job, type Sender } from './driver.ts';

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
      const consumer = new Consumer({ ...config, groupId, maxBytes: 4 << 20, maxWaitTime: 100 });
      const stream = await consumer.consume({ topics: [topic], mode: 'earliest', autocommit: 100 });
      stream.on('data', ({ value }) => handle(value));
      return { close: async () => consumer.close(true) };
    },
  };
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
