/**
 * The long-lived application of `scale aging`. For each count that it receives, it creates that many
 * topics, writes to each, reads the record through a pattern subscription, and deletes the topic.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka, logLevel } from '../../../src/client/index.ts';

const AT_ONCE = 100;
const METADATA_MAX_AGE_MS = 500;

const kafka = new Kafka({ brokers: [process.argv[2]!], logLevel: logLevel.NOTHING });
const admin = kafka.admin();
const producer = kafka.producer({ metadataMaxAge: METADATA_MAX_AGE_MS });
const consumer = kafka.consumer({ groupId: 'long-lived', metadataMaxAge: METADATA_MAX_AGE_MS });
const unread = new Set<string>();
let created = 0;

async function churn(count: number): Promise<void> {
  for (let left = count; left > 0; left -= AT_ONCE) {
    const topics = Array.from({ length: AT_ONCE }, () => `temporary-${(created += 1)}`);
    for (const topic of topics) unread.add(topic);
    await admin.createTopics({ topics: topics.map((topic) => ({ topic })) });
    await Promise.all(topics.map((topic) => producer.send({ topic, messages: [{ value: 'a' }] })));
    while (unread.size > 0) await sleep(50);
    await admin.deleteTopics({ topics });
  }
}

await Promise.all([admin.connect(), producer.connect(), consumer.connect()]);
await admin.createTopics({ topics: [{ topic: 'temporary-0' }] });
await consumer.subscribe({ topics: [/^temporary-/], fromBeginning: true });
await consumer.run({ eachMessage: ({ topic }) => Promise.resolve(void unread.delete(topic)) });
process.on('disconnect', () => process.exit(0));
process.on('message', (count: number) => void churn(count).then(() => process.send!('done')));
process.send!('ready');
