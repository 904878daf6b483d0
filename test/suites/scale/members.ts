/**
 * Grows, drains, repairs and shrinks a cluster until none of its original machines is left.
 * Meanwhile two applications each write and read 1,000 records per second, one with unmodified
 * kafkajs and one with our client, which has the same interface.
 */
import { removeSync } from 'fs-extra/esm';
import type { Kafka as KafkaClient } from 'kafkajs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka as OwnKafka } from '../../../src/client/index.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { JoinedBroker } from '../../support/joined-broker.ts';
import { Kafka, logLevel } from '../../support/observed-kafkajs.ts';
import { flotilla } from '../../support/run-command.ts';
import { showCount } from './figures.ts';

const PARTITIONS = 6;
const RECORDS_A_SEND = 100;
const SEND_EVERY_MS = 100;
const SETTLE_MS = 3000;

class Application {
  readonly name: string;
  private readonly kafka: KafkaClient;
  private readonly sent = new Set<string>();
  private readonly read = new Map<string, number>();
  private readonly errors: string[] = [];
  /**
   * The longest time between two consecutive sends (`sendMs`), and between two consecutive consumed
   * records (`readMs`).
   */
  private longest = { sendMs: 0, readMs: 0 };
  private isStopping = false;
  private running: Promise<void> | undefined;
  private readonly consumer;

  constructor(name: string, kafka: KafkaClient) {
    this.name = name;
    this.kafka = kafka;
    this.consumer = kafka.consumer({ groupId: `of ${name}` });
  }

  async start(): Promise<void> {
    let lastMs = 0;
    await this.consumer.connect();
    await this.consumer.subscribe({ topics: [this.name], fromBeginning: true });
    await this.consumer.run({
      eachMessage: ({ message }) => {
        const value = message.value!.toString();
        this.read.set(value, (this.read.get(value) ?? 0) + 1);
        const nowMs = performance.now();
        if (lastMs > 0) this.longest.readMs = Math.max(this.longest.readMs, nowMs - lastMs);
        lastMs = nowMs;
        return Promise.resolve();
      },
    });
    this.running = this.write();
  }

  private async write(): Promise<void> {
    const producer = this.kafka.producer({ idempotent: true });
    await producer.connect();
    let lastMs = performance.now();
    for (let n = 0; !this.isStopping; n += 1) {
      const dueMs = performance.now() + SEND_EVERY_MS;
      const values = Array.from({ length: RECORDS_A_SEND }, (_, at) => `${n}/${at}`);
      const messages = values.map((value) => ({ key: value, value }));
      try {
        await producer.send({ topic: this.name, messages });
        for (const value of values) this.sent.add(value);
      } catch (error) {
        this.errors.push(String(error));
      }
      const nowMs = performance.now();
      this.longest.sendMs = Math.max(this.longest.sendMs, nowMs - lastMs);
      lastMs = nowMs;
      await sleep(Math.max(0, dueMs - performance.now()));
    }
    await producer.disconnect();
  }

  async stop(): Promise<string> {
    this.isStopping = true;
    await this.running;
    const isRead = (): boolean => [...this.sent].every((value) => this.read.has(value));
    for (let waited = 0; !isRead() && waited < 100; waited += 1) await sleep(100);
    await this.consumer.disconnect();
    const lost = [...this.sent].filter((value) => !this.read.has(value)).length;
    const twice = [...this.read.values()].filter((count) => count > 1).length;
    const { sendMs, readMs } = this.longest;
    const line =
      `${this.name}: ${showCount(this.sent.size)} records, ${lost} lost, ${twice} read twice, ${this.errors.length} errors, ` +
      `longest pause ${Math.round(sendMs)} ms between sends, ${Math.round(readMs)} ms between reads`;
    if (lost > 0 || this.errors.length > 0) throw new Error(`${line}: ${this.errors[0] ?? ''}`);
    return line;
  }
}

export async function showMembers(tell: (line: string) => void): Promise<string> {
  await using cluster = await ClusterProcesses.start();
  for (const name of ['kafkajs', 'flotilla']) await cluster.createTopic(name, PARTITIONS);
  const brokers = [...cluster.kafkaAddresses];
  const applications = [
    new Application('kafkajs', new Kafka({ clientId: 'a', brokers, logLevel: logLevel.NOTHING })),
    new Application('flotilla', new OwnKafka({ brokers: cluster.urls }) as unknown as KafkaClient),
  ];
  for (const application of applications) await application.start();
  await sleep(SETTLE_MS);
  const run = async (command: string, urls: readonly string[]): Promise<void> => {
    const startedMs = performance.now();
    const args = [...command.split(' '), '--broker', urls.join(',')];
    const { code, stderr } = await flotilla(args, { msMax: 300_000 });
    if (code !== 0) throw new Error(`${command}: ${stderr}`);
    tell(`${command}: ${((performance.now() - startedMs) / 1000).toFixed(1)} s`);
    await sleep(SETTLE_MS);
  };
  await using fourth = await JoinedBroker.start(cluster, 4);
  await using fifth = await JoinedBroker.start(cluster, 5);
  const later = [fourth.url, fifth.url];
  await run('cluster balance --watch', later);
  await cluster.kill9(3);
  removeSync(cluster.place(3).dataPath);
  await using sixth = await JoinedBroker.start(cluster, 6);
  await run('broker replace 3 6', later);
  await run('broker remove 1', later);
  await run('broker remove 2', [...later, sixth.url]);
  await run('cluster health', [...later, sixth.url]);
  const lines = [];
  for (const application of applications) lines.push(await application.stop());
  return `from brokers 1, 2, 3 to 4, 5, 6 at 2,000 records/s: ${lines.join('; ')}`;
}
