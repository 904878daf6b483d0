/**
 * The clients of an earlier release and of this one, side by side: each has a producer, and a member
 * of the same group. Their topic is archived, and restored at the end.
 *
 * Every tenth record fails and is retried after two seconds. Every hundredth fails again, and waits
 * in a retry topic until `finish`.
 */
import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import * as current from '../../../src/client/index.ts';
import { systemClock } from '../../../src/client/system-clock.ts';
import { readWhole } from '../../e2e/cluster/history.ts';
import type { ClusterProcesses } from '../../support/cluster-processes.ts';
import { flotilla } from '../../support/run-command.ts';
import { showCount } from './figures.ts';

const TOPIC = 'orders';
const TRIMMED = 'trimmed';
const PARTITIONS = [0, 1, 2];
const PAUSE_MS = 5;
const GROUP = 'both';
const HOUR_MS = 3_600_000;

type Library = typeof current;

const numberOf = (value: string): number => Number(value.split(' ')[1]);
const waitsAnHour = (value: string): boolean => numberOf(value) % 100 === 0;

export class MixedClients implements AsyncDisposable {
  private readonly cluster: ClusterProcesses;
  private readonly libraries: Readonly<Record<string, Library>>;
  private readonly producers: current.Producer[] = [];
  private readonly consumers: current.Consumer[] = [];
  private readonly sending: Promise<void>[] = [];
  private readonly acknowledged: string[] = [];
  private readonly handled = new Set<string>();
  private readonly retried = new Set<string>();
  private readonly failures: unknown[] = [];
  private trims = 0;
  private isStopping = false;

  private constructor(cluster: ClusterProcesses, libraries: MixedClients['libraries']) {
    this.cluster = cluster;
    this.libraries = libraries;
  }

  /** `command` is the CLI of the earlier release. */
  static async start(cluster: ClusterProcesses, command: string): Promise<MixedClients> {
    await cluster.createTopic(TOPIC, PARTITIONS.length);
    await cluster.createTopic(TRIMMED);
    const require = createRequire(join(command, '../../../package.json'));
    const libraries = { released: require('flotilla/client') as Library, current };
    const clients = new MixedClients(cluster, libraries);
    await clients.addConsumers(false);
    for (const [name, library] of Object.entries(libraries))
      await clients.addProducer(name, library);
    await cluster.until('retries are waiting', () =>
      clients.isWaiting(['released 0', 'current 0']),
    );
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
    const waiting = acknowledged.filter(waitsAnHour);
    await cluster.until('every record is handled or waits for an hour', async () => {
      const isRestHandled = acknowledged.every((value) => waitsAnHour(value) || handled.has(value));
      return isRestHandled && (await this.isWaiting(waiting));
    });
    await Promise.all(this.consumers.splice(0).map((consumer) => consumer.disconnect()));
    await this.addConsumers(true);
    await cluster.until('the group has every record', async () => {
      return acknowledged.every((value) => handled.has(value));
    });
    assert.deepEqual(await this.readGroupTopic('parked'), []);
    let copies = 0;
    await cluster.until('a restore has every record', async () => {
      const copy = `${TOPIC}-${(copies += 1)}`;
      await this.run(`restore --from ${archiveUrl} --topic ${TOPIC} --as ${copy}`);
      return JSON.stringify(await this.read(copy)) === JSON.stringify(log);
    });
    await this.run(`archive check --from ${archiveUrl}`);
    return `the clients of both releases sent ${showCount(acknowledged.length)} records without a failure, each of which is in the log once, was handled by their common group, and was restored from the archive; ${showCount(this.retried.size)} were retried, of which ${showCount(waiting.length)} waited in their topic until the upgrade was finalized`;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.isStopping = true;
    await Promise.all([...this.producers, ...this.consumers].map((client) => client.disconnect()));
  }

  private async addProducer(name: string, library: Library): Promise<void> {
    const producer = this.kafkaOf(library).producer();
    this.producers.push(producer);
    await producer.connect();
    this.sending.push(this.send(name, producer).catch((error) => void this.failures.push(error)));
  }

  /** With `isHourLater`, the consumers' clock is ahead, so the long retries are due and succeed. */
  private async addConsumers(isHourLater: boolean): Promise<void> {
    const clock = { ...systemClock, now: () => Date.now() + (isHourLater ? HOUR_MS : 0) };
    const starts = Object.values(this.libraries).map(async (library) => {
      const consumer = this.kafkaOf(library, { clock }).consumer({ groupId: GROUP });
      this.consumers.push(consumer);
      await consumer.connect();
      await consumer.subscribe({ topics: [TOPIC], fromBeginning: true });
      await consumer.run({
        retryLater: { delays: ['2s', '1h'] },
        eachMessage: async ({ message }) => this.handle(String(message.value), isHourLater),
      });
    });
    await Promise.all(starts);
  }

  private handle(value: string, isHourLater: boolean): void {
    const fails = waitsAnHour(value)
      ? !isHourLater
      : numberOf(value) % 10 === 0 && !this.retried.has(value);
    if (fails) {
      this.retried.add(value);
      throw new Error('The handler fails on purpose.');
    }
    this.handled.add(value);
  }

  private async isWaiting(values: readonly string[]): Promise<boolean> {
    const waiting = new Set(await this.readGroupTopic('retry.1h'));
    return values.every((value) => waiting.has(value));
  }

  private readGroupTopic(suffix: string): Promise<string[]> {
    return readWhole(this.cluster, { topic: `${GROUP}.${suffix}`, partition: 0 });
  }

  private kafkaOf({ Kafka, logLevel }: Library, config: Partial<current.KafkaConfig> = {}) {
    return new Kafka({ brokers: this.cluster.urls, logLevel: logLevel.NOTHING, ...config });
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
