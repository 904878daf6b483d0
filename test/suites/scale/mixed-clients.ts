/**
 * The clients of an earlier release and of this one, side by side: each has a producer, and a member
 * of the same group. Their topic is archived, and restored at the end.
 */
import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import * as current from '../../../src/client/index.ts';
import { readWhole } from '../../e2e/cluster/history.ts';
import type { ClusterProcesses } from '../../support/cluster-processes.ts';
import { flotilla } from '../../support/run-command.ts';
import { showCount } from './figures.ts';

const TOPIC = 'orders';
const TRIMMED = 'trimmed';
const PARTITIONS = [0, 1, 2];
const PAUSE_MS = 5;

export class MixedClients implements AsyncDisposable {
  private readonly cluster: ClusterProcesses;
  private readonly clients: (current.Producer | current.Consumer)[] = [];
  private readonly sending: Promise<void>[] = [];
  private readonly acknowledged: string[] = [];
  private readonly handled = new Set<string>();
  private readonly failures: unknown[] = [];
  private trims = 0;
  private isStopping = false;

  private constructor(cluster: ClusterProcesses) {
    this.cluster = cluster;
  }

  /** `command` is the CLI of the earlier release. */
  static async start(cluster: ClusterProcesses, command: string): Promise<MixedClients> {
    await cluster.createTopic(TOPIC, PARTITIONS.length);
    await cluster.createTopic(TRIMMED);
    const clients = new MixedClients(cluster);
    const require = createRequire(join(command, '../../../package.json'));
    const released = require('flotilla/client') as typeof current;
    await Promise.all([clients.add('released', released), clients.add('current', current)]);
    return clients;
  }

  /** Makes the brokers record a trim in the archive, which the next version must then read. */
  async trim(): Promise<void> {
    await this.run(`produce ${TRIMMED}`, 'first\nsecond\n');
    await this.run(`topic trim ${TRIMMED} --before ${(this.trims += 1)} --yes`);
  }

  /** Stops the producers, and checks the log, the group and a restore. Returns a summary. */
  async finish(archiveUrl: string): Promise<string> {
    const { cluster, acknowledged, handled } = this;
    this.isStopping = true;
    await Promise.all(this.sending);
    assert.deepEqual(this.failures, []);
    const log = await this.read(TOPIC);
    assert.deepEqual(log.flat().toSorted(), acknowledged.toSorted());
    await cluster.until('the group has every record', async () => {
      return acknowledged.every((value) => handled.has(value));
    });
    let copies = 0;
    await cluster.until('a restore has every record', async () => {
      const copy = `${TOPIC}-${(copies += 1)}`;
      await this.run(`restore --from ${archiveUrl} --topic ${TOPIC} --as ${copy}`);
      return JSON.stringify(await this.read(copy)) === JSON.stringify(log);
    });
    await this.run(`archive check --from ${archiveUrl}`);
    return `the clients of both releases sent ${showCount(acknowledged.length)} records without a failure, each of which is in the log once, was handled by their common group, and was restored from the archive`;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.isStopping = true;
    await Promise.all(this.clients.map((client) => client.disconnect()));
  }

  private async add(name: string, { Kafka, logLevel }: typeof current): Promise<void> {
    const kafka = new Kafka({ brokers: this.cluster.urls, logLevel: logLevel.NOTHING });
    const [producer, consumer] = [kafka.producer(), kafka.consumer({ groupId: 'both' })];
    this.clients.push(producer, consumer);
    await Promise.all([producer.connect(), consumer.connect()]);
    await consumer.subscribe({ topics: [TOPIC], fromBeginning: true });
    await consumer.run({
      eachMessage: async ({ message }) => void this.handled.add(String(message.value)),
    });
    this.sending.push(this.send(name, producer).catch((error) => void this.failures.push(error)));
  }

  private async send(name: string, producer: current.Producer): Promise<void> {
    for (let number = 0; !this.isStopping; number += 1) {
      const value = `${name} ${number}`;
      await producer.send({ topic: TOPIC, messages: [{ key: value, value }] });
      this.acknowledged.push(value);
      await sleep(PAUSE_MS);
    }
  }

  private read(topic: string): Promise<string[][]> {
    return Promise.all(
      PARTITIONS.map((partition) => readWhole(this.cluster, { topic, partition })),
    );
  }

  private async run(words: string, input = ''): Promise<void> {
    const env = { FLOTILLA_BROKERS: this.cluster.urls.join(',') };
    const { code, stderr } = await flotilla(words.split(' '), { env, input });
    assert.equal(code, 0, `${words}: ${stderr}`);
  }
}
