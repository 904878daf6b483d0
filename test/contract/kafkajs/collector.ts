/** A process that resolves a whole batch, and tells its parent two seconds into a write that never ends. */
import { setTimeout as sleep } from 'node:timers/promises';
import type kafkajs from 'kafkajs';
import { WAIT_MS_MAX } from '../../support/time-limits.ts';

export type CollectorArguments = [client: string, topic: string, ...brokers: string[]];

const [name, topic, ...brokers] = process.argv.slice(2) as CollectorArguments;
const { Kafka } = (await (name === 'kafkajs'
  ? import('kafkajs')
  : import('../../../src/client/index.ts'))) as typeof kafkajs;
process.on('disconnect', () => process.exit());
const consumer = new Kafka({ brokers, logLevel: 0, connectionTimeout: WAIT_MS_MAX }).consumer({
  groupId: topic,
  sessionTimeout: 4000,
  heartbeatInterval: 200,
});
await consumer.connect();
await consumer.subscribe({ topic, fromBeginning: true });
await consumer.run({
  eachBatch: async (p) => {
    for (const { offset } of p.batch.messages) p.resolveOffset(offset);
    process.send!(await sleep(2000, 'writing'));
    await new Promise(() => undefined);
  },
});
