// Runs in Node.js, Bun and Deno.
import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import * as slim from 'flotilla-client';
import flotilla, { Kafka, KafkaJSError } from 'flotilla/client';
import { startCluster } from 'flotilla/testing';

const require = createRequire(import.meta.url);
const entries = [
  ...[
    '',
    '/client',
    '/client/light',
    '/client/core',
    '/kafkajs',
    '/resumable-stream',
    '/testing',
  ].map((path) => `flotilla${path}`),
  ...['', '/light', '/core', '/kafkajs', '/resumable-stream'].map(
    (path) => `flotilla-client${path}`,
  ),
];
for (const entry of entries) {
  const { default: _, ...imported } = await import(entry);
  const required = require(entry);
  assert.deepEqual(Object.keys(imported).sort(), Object.keys(required).sort(), entry);
  for (const name of Object.keys(imported)) assert.equal(imported[name], required[name], name);
}
assert.equal(flotilla.Kafka, Kafka);
assert.equal(slim.default.Kafka, slim.Kafka);
assert.equal((await import('flotilla/client/light')).KafkaJSError, KafkaJSError);

const cluster = await startCluster({ brokers: 1, topics: { demo: 1 } });
assert.ok(cluster.kafka() instanceof Kafka);
const kafka = new slim.Kafka({ brokers: cluster.urls });
const producer = kafka.producer();
await producer.connect();
await producer.send({ topic: 'demo', messages: [{ value: 'hello' }] });
const worker = kafka.shareConsumer({ groupId: 'jobs' });
await worker.subscribe({ topics: ['demo'] });
const { value } = await new Promise((resolve, reject) => worker.run(resolve).catch(reject));
assert.equal(String(value), 'hello');
await worker.stop();
await producer.disconnect();
await cluster[Symbol.asyncDispose]();
console.log('ok');
