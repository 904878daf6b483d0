// Goal: real Kafka clients that share a byte rate quota get a response to every request, so they
// neither fail nor repeat a record.
// Method: kcat (librdkafka) and kafkajs with default settings, on one broker.
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';
import { Kafka, logLevel } from '../../support/observed-kafkajs.ts';
import { hasKcat } from './kcat-idempotent.ts';

const VALUE = 'x'.repeat(9000);

let cluster: TestCluster;

beforeAll(async () => {
  cluster = await startCluster({ brokers: 1, topics: { jobs: 1, backlog: 1 } });
});
afterAll(() => cluster?.[Symbol.asyncDispose]());

async function kcat(clientId: string, args: readonly string[], input = ''): Promise<string[]> {
  const common = ['-b', cluster.kafkaAddresses.join(), '-X', `client.id=${clientId}`];
  const running = promisify(execFile)('kcat', [...common, ...args]);
  onTestFinished(() => void running.child.kill());
  running.child.stdin!.end(input);
  return (await running).stdout.split('\n').filter((line) => line !== '');
}

const write = (clientId: string, topic: string, key: string) =>
  kcat(clientId, ['-P', '-t', topic, '-k', key], VALUE);
const readKeys = (clientId: string, topic: string, until = '-e') =>
  kcat(clientId, ['-C', '-t', topic, until, '-f', '%k\n']);

test.skipIf(!hasKcat())(
  'each librdkafka job of a burst over the quota is acknowledged and stored once (needs kcat)',
  async () => {
    // The first job leaves a debt of hours, so the others meet it on a machine of any speed.
    await cluster.setQuota({ clientId: 'job', producer_byte_rate: 1 });
    const keys = Array.from({ length: 10 }, (_, at) => String(at));
    await write('job', 'jobs', keys[0]!);
    await Promise.all(keys.slice(1).map((key) => write('job', 'jobs', key)));
    expect((await readKeys('free', 'jobs')).sort()).toEqual(keys);
  },
);

test.skipIf(!hasKcat())(
  'librdkafka and kafkajs read on after a fetch that was answered empty (needs kcat)',
  async () => {
    const keys = ['a', 'b', 'c'];
    for (const key of keys) await write('free', 'backlog', key);
    await cluster.setQuota({ clientId: 'reader', consumer_byte_rate: 10_000 });
    const brokers = [...cluster.kafkaAddresses];
    const kafka = new Kafka({ brokers, clientId: 'reader', logLevel: logLevel.NOTHING });
    const consumer = kafka.consumer({ groupId: 'readers' });
    onTestFinished(() => consumer.disconnect());
    await consumer.subscribe({ topic: 'backlog', fromBeginning: true });
    // kcat stops at its last record, so each reader leaves a debt for the next one.
    expect(await readKeys('reader', 'backlog', '-c3')).toEqual(keys);
    expect(await readKeys('reader', 'backlog', '-c3')).toEqual(keys);
    const seen: string[] = [];
    await new Promise<void>((resolve, reject) => {
      const eachMessage = async ({ message }: { message: { key: unknown } }): Promise<void> => {
        if (seen.push(String(message.key)) === keys.length) resolve();
      };
      consumer.run({ eachMessage }).catch(reject);
    });
    expect(seen).toEqual(keys);
  },
);
