/**
 * Deletes a topic on real brokers with default settings, and runs the printed undo, while Flotilla's
 * client, kafkajs and librdkafka produce to it and consume it, and an application schedules records.
 */
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import * as kafkajs from 'kafkajs';
import { Kafka } from '../../../src/client/index.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { flotilla } from '../../support/run-command.ts';
import type { Results } from '../interop/results.ts';
import type { Bucket } from './drill.ts';

const TOPIC = 'orders';
const PYTHON = '/usr/bin/python3';
const SCHEDULED = 20;

class Application {
  readonly acked = new Set<string>();
  readonly handled: string[] = [];
  readonly fatal: string[] = [];
  stopProducing: () => Promise<unknown> = () => Promise.resolve();
  stop: () => Promise<unknown> = () => Promise.resolve();
}

export async function runDeletionDrill(bucket: Bucket, results: Results): Promise<void> {
  const settings = { ...bucket.settings, 'auto.create.topics.enable': true };
  await using cluster = await ClusterProcesses.start({ settings, waitMsMax: 120_000 });
  await cluster.createTopic(TOPIC, 3);
  const own = new Kafka({ brokers: cluster.urls, logLevel: 0 });
  const applications = new Map([
    ['flotilla', await startNode('flotilla', own as unknown as kafkajs.Kafka)],
    [
      'kafkajs',
      await startNode(
        'kafkajs',
        new kafkajs.Kafka({ brokers: cluster.kafkaAddresses, logLevel: 0 }),
      ),
    ],
  ]);
  if (spawnSync(PYTHON, ['-c', 'import confluent_kafka']).status === 0)
    applications.set('librdkafka', startLibrdkafka(cluster));
  else results.skip('librdkafka: python3-confluent-kafka is not installed');
  const all = [...applications.values()];
  const scheduler = own.producer();
  const reach = (what: string, count: (one: Application) => number, more: number) => {
    const goals = all.map((one) => count(one) + more);
    return cluster.until(what, async () => all.every((one, at) => count(one) >= goals[at]!));
  };
  try {
    await scheduler.connect();
    const messages = Array.from({ length: SCHEDULED }, (_, at) => ({ value: `scheduled-${at}` }));
    await scheduler.schedule({ topic: TOPIC, delay: 3_600_000, messages });
    await reach('every group has begun', ({ handled }) => handled.length, 1500);
    await results.try('the printed undo of a deletion works', () => deleteAndUndo(cluster, bucket));
    await reach('every producer writes again', ({ acked }) => acked.size, 200);
    await Promise.all(all.map((one) => one.stopProducing()));
    const stored = new Set<string>();
    const acked = all.flatMap((one) => [...one.acked]);
    for await (const { value } of own.read(TOPIC, { since: 'beginning', until: 'now' }))
      stored.add(String(value));
    await results.try('every acknowledged record is there', async () => {
      const missing = acked.filter((value) => !stored.has(value));
      assert.equal(missing.length, 0, `${missing.length} of ${acked.length} are missing`);
      return `${acked.length} records`;
    });
    for (const [name, { handled, fatal }] of applications) {
      await results.try(`the group of ${name} skips nothing`, async () => {
        await cluster.until(`${name} has handled everything`, async () => {
          const seen = new Set(handled);
          return [...stored].every((value) => seen.has(value));
        });
        const restarts = fatal.length === 0 ? '' : `; its producer failed with ${fatal[0]}`;
        return `it repeated ${handled.length - new Set(handled).size}${restarts}`;
      });
    }
  } finally {
    await Promise.allSettled([scheduler.disconnect(), ...all.map((one) => one.stop())]);
  }
}

async function deleteAndUndo(cluster: ClusterProcesses, { options }: Bucket): Promise<string> {
  const broker = ['--broker', cluster.urls.join(',')];
  const deleted = await flotilla(['topic', 'delete', TOPIC, '--yes', ...broker]);
  assert.equal(deleted.code, 0, deleted.stderr);
  const [, topic] =
    /To get them back: npx flotilla restore .*(--topic.*)/.exec(deleted.stderr) ?? [];
  assert.ok(topic, deleted.stderr);
  // The applications get time to create the name again.
  await sleep(3000);
  const { code, stdout, stderr } = await flotilla([
    'restore',
    ...options,
    ...topic.split(' '),
    ...broker,
  ]);
  assert.equal(code, 0, stderr);
  assert.match(
    stdout.toString(),
    new RegExp(`^Restored 1 topic \\(.* ${SCHEDULED} scheduled records`),
  );
  return stdout.toString().trim();
}

async function startNode(name: string, kafka: kafkajs.Kafka): Promise<Application> {
  const application = new Application();
  const [producer, consumer] = [kafka.producer(), kafka.consumer({ groupId: name })];
  await Promise.all([producer.connect(), consumer.connect()]);
  await consumer.subscribe({ topics: [TOPIC], fromBeginning: true });
  await consumer.run({
    eachMessage: async ({ message }) => void application.handled.push(String(message.value)),
  });
  const stopped = new AbortController();
  const produce = async (): Promise<void> => {
    for (let count = 0; !stopped.signal.aborted; count += 1) {
      const value = `${name}-${count}`;
      await producer.send({ topic: TOPIC, messages: [{ value }] }).then(
        () => application.acked.add(value),
        () => sleep(100),
      );
    }
  };
  const produced = produce();
  application.stopProducing = () => (stopped.abort(), produced);
  application.stop = async () => {
    await application.stopProducing();
    await Promise.all([producer.disconnect(), consumer.disconnect()]);
  };
  return application;
}

function startLibrdkafka(cluster: ClusterProcesses): Application {
  const application = new Application();
  const args = [
    '-B',
    join(import.meta.dirname, 'applications.py'),
    cluster.kafkaAddresses.join(','),
    TOPIC,
  ];
  const child = spawn(PYTHON, args, { stdio: ['pipe', 'pipe', 'ignore'] });
  const ended = once(child, 'exit');
  createInterface(child.stdout).on('line', (line) => {
    const [kind, value] = JSON.parse(line) as ['acked' | 'handled' | 'fatal', string];
    if (kind === 'acked') application.acked.add(value);
    else application[kind].push(value);
  });
  application.stopProducing = async () => child.stdin.write('\n');
  application.stop = () => (child.kill('SIGKILL'), ended);
  return application;
}
