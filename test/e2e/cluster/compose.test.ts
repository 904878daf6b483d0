// Goal: the image and compose file in config/docker start three brokers that are reachable from the
// host and from other containers, and that can be restarted. Method: test/support/containers.ts
// interprets the files without Docker. Steps that need Docker, such as building the image, are not
// tested.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { canHaveContainers, Containers } from '../../support/containers.ts';
import { hasKcat } from '../kafka/kcat-idempotent.ts';

const HEALTHY_MS_MAX = 60_000;

/** Writes a record to each partition, reads them back, and prints the brokers from the metadata. */
const KAFKAJS = `
import { Kafka, logLevel } from 'kafkajs';
const [broker, value] = process.argv.slice(1);
const kafka = new Kafka({ brokers: [broker], logLevel: logLevel.NOTHING });
const admin = kafka.admin();
const producer = kafka.producer();
const consumer = kafka.consumer({ groupId: value });
await Promise.all([admin.connect(), producer.connect(), consumer.connect()]);
await producer.send({ topic: 'orders', messages: [0, 1, 2].map((partition) => ({ partition, value })) });
await consumer.subscribe({ topic: 'orders', fromBeginning: true });
let count = 0;
await new Promise((resolve) => consumer.run({
  eachMessage: async ({ message }) => {
    if (String(message.value) === value) count += 1;
    if (count === 3) resolve();
  },
}));
const { brokers } = await admin.describeCluster();
console.log(brokers.map(({ host, port }) => host + ':' + port).sort().join());
await Promise.all([admin.disconnect(), producer.disconnect(), consumer.disconnect()]);
`;

describe.skipIf(!canHaveContainers())('the Docker Compose cluster in config/docker', () => {
  let containers: Containers;

  async function untilHealthy(): Promise<void> {
    const deadlineMs = performance.now() + HEALTHY_MS_MAX;
    for (const name of containers.names) {
      while (!(await containers.isHealthy(name))) {
        if (performance.now() > deadlineMs) throw new Error(containers.logOf(name));
        await sleep(200);
      }
    }
  }

  async function flotilla(where: string, ...args: readonly string[]): Promise<string> {
    const command = ['node', '/app/dist/command/main.js', ...args];
    const { code, output } = await containers.runIn(where, command, { FLOTILLA_BROKERS: '' });
    expect(code, output).toBe(0);
    return output;
  }

  async function kafkajs(where: string, broker: string): Promise<string> {
    // kafkajs sets a negative timeout, which newer versions of Node warn about.
    const command = ['node', '--no-warnings', '--input-type=module', '-e', KAFKAJS, broker, where];
    const { code, output } = await containers.runIn(where, command);
    expect(code, output).toBe(0);
    return output.trim();
  }

  beforeAll(async () => {
    containers = await Containers.create();
    for (const name of containers.names) containers.start(name);
    await untilHealthy();
  }, 2 * HEALTHY_MS_MAX);
  afterAll(async () => containers?.[Symbol.asyncDispose]());

  it('is reachable by the CLI on the host without --broker', async () => {
    await flotilla('machine', 'topic', 'create', 'orders', '--partitions', '3');
    expect(await flotilla('machine', 'cluster', 'describe')).toMatch(
      /1 +ws:\/\/localhost:8081 +broker-1:9090 +yes/,
    );
  });

  it('advertises reachable addresses to Kafka clients on the host and in containers', async () => {
    expect(await kafkajs('machine', 'localhost:9093')).toBe(
      'localhost:9092,localhost:9093,localhost:9094',
    );
    expect(await kafkajs('client', 'broker-3:9092')).toBe(
      'broker-1:9092,broker-2:9092,broker-3:9092',
    );
  });

  it.skipIf(!hasKcat())('advertises reachable addresses to librdkafka clients', async () => {
    const read = ['-C', '-t', 'orders', '-o', 'beginning', '-e', '-q'];
    for (const [where, broker] of [
      ['machine', 'localhost:9094'],
      ['client', 'broker-2:9092'],
    ] as const) {
      const { code, output } = await containers.runIn(where, ['kcat', '-b', broker, ...read]);
      expect([code, output.split('\n').filter((line) => line === 'machine')]).toEqual([
        0,
        ['machine', 'machine', 'machine'],
      ]);
    }
  });

  it('stops gracefully on SIGTERM, and still has its data after a restart', async () => {
    const meta = (): string =>
      readFileSync(join(containers.volumeOf('broker-1'), 'meta.properties'), 'utf8');
    const before = meta();
    expect(await containers.stop('broker-1')).toBe(0);
    expect(containers.logOf('broker-1')).toContain('broker-stopped');
    containers.start('broker-1');
    await untilHealthy();
    expect(meta()).toBe(before);
    expect(containers.logOf('broker-1').match(/^Formatted /gm)).toHaveLength(1);
    expect(await kafkajs('client', 'broker-1:9092')).toContain('broker-1:9092');
  });
});
