/** The three libraries that have the API of kafkajs. */
import { createRequire } from 'node:module';
import type * as KafkaJS from 'kafkajs';
import type * as Flotilla from '../../../src/client/index.ts';
import type { Driver, Job } from './driver.ts';

interface Confluent {
  readonly Kafka: new (config: object) => {
    producer(config: object): KafkaJS.Producer;
    consumer(config: object): KafkaJS.Consumer;
  };
}

const TEXT = 'x'.repeat(100);
const ORDER = {
  id: 1,
  item: 'green tea',
  quantity: 2,
  address: { city: 'Lisbon', street: 'Rua da Prata 80' },
};

export function kafkajsDriver(job: Job): Driver {
  const { topic, library } = job;
  const kafka = clientOf(job);
  return {
    async producer() {
      if (job.value === 'typed') {
        const typed = (kafka as unknown as Flotilla.Kafka).topic(topic);
        return {
          send: ([one]) => typed.send({ key: one!.key, value: ORDER }),
          close: () => typed.close(),
        };
      }
      const producer = kafka.producer();
      await producer.connect();
      const textOf = job.value && (job.value === 'json' ? () => JSON.stringify(ORDER) : () => TEXT);
      return {
        send: textOf
          ? ([one]) => producer.send({ topic, messages: [{ key: one!.key, value: textOf() }] })
          : (messages) => producer.send({ topic, messages }),
        close: () => producer.disconnect(),
      };
    },
    async consumer(groupId, handle) {
      const consumer = kafka.consumer({ groupId });
      await consumer.connect();
      await consumer.subscribe({
        topics: [topic],
        ...(library !== 'confluent' && { fromBeginning: true }),
      });
      await consumer.run({ eachMessage: async ({ message }) => handle(message.value!) });
      return { close: () => consumer.disconnect() };
    },
  };
}

function clientOf({ library, from, servers }: Job): Pick<KafkaJS.Kafka, 'producer' | 'consumer'> {
  const require = createRequire(from);
  const config = { brokers: servers, logLevel: 0 };
  if (library === 'flotilla')
    return new (require('flotilla/client') as typeof KafkaJS).Kafka(config);
  if (library === 'kafkajs') {
    const kafka = new (require('kafkajs') as typeof KafkaJS).Kafka(config);
    return {
      producer: () => kafka.producer(),
      // kafkajs waits for the fetches of all brokers, and for 5 s by default.
      consumer: ({ groupId }) => kafka.consumer({ groupId, maxWaitTimeInMs: 100 }),
    };
  }
  const { Kafka } = (require('@confluentinc/kafka-javascript') as { KafkaJS: Confluent }).KafkaJS;
  const kafka = new Kafka({ kafkaJS: config });
  return {
    // With less than the default linger of 5 ms, requests can queue up at 1,000 records/s.
    producer: () => kafka.producer({ acks: -1 }),
    consumer: ({ groupId }) =>
      kafka.consumer({
        kafkaJS: { groupId, fromBeginning: true, maxWaitTimeInMs: 100 },
        // By default, librdkafka stops fetching for a second whenever its queue is full.
        'fetch.queue.backoff.ms': 10,
        // Otherwise the library starts by taking one record at a time from librdkafka.
        'js.consumer.max.batch.size': -1,
      }),
  };
}
