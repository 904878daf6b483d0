/** The cluster, clients and topics of one row. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type * as Client from '../../../src/client/index.ts';
import type { ClusterProcesses } from '../../../test/support/cluster-processes.ts';
import { countdown, inCalls, type Input, messageOf, type Row } from './row.ts';

export type Clients = Readonly<Record<'node' | 'browser', typeof Client>>;

export interface SendOptions {
  readonly width?: number;
  readonly compression?: Client.CompressionTypes;
  /** Changes each message. */
  readonly shape?: (message: { key: string; value: string }, n: number) => Client.Message;
}

interface ConsumeOptions {
  readonly handle?: (value: string) => unknown;
  /** A new group by default. */
  readonly groupId?: string;
}

let names = 0;

export function newName(prefix: string): string {
  return `${prefix}-${(names += 1)}`;
}

export class Stage implements AsyncDisposable {
  readonly dist: string;
  readonly cluster: ClusterProcesses;
  kafka: Client.Kafka;
  private readonly clients: Clients;

  constructor(dist: string, clients: Clients, cluster: ClusterProcesses) {
    this.dist = dist;
    this.clients = clients;
    this.cluster = cluster;
    this.kafka = new clients.node.Kafka({ brokers: cluster.urls, logLevel: 0 });
  }

  /** The client for browsers has its own codecs, which are written in JavaScript. */
  useBrowserClient(): void {
    this.kafka = new this.clients.browser.Kafka({ brokers: this.cluster.urls, logLevel: 0 });
  }

  useTls(brokers: string[], caFile: string): void {
    const ssl = { ca: readFileSync(caFile, 'utf8') };
    this.kafka = new this.clients.node.Kafka({ brokers, ssl, logLevel: 0 });
  }

  async topic(partitions = 12, configs = {}): Promise<string> {
    const topic = newName('topic');
    await this.cluster.createTopic(topic, partitions, configs);
    return topic;
  }

  async send(topic: string, input: Input, options: SendOptions = {}): Promise<void> {
    const { width = 4, compression = 0, shape = (message) => message } = options;
    const producer = this.kafka.producer();
    await producer.connect();
    await inCalls(input, width, (numbers) => {
      const messages = numbers.map((n) => shape(messageOf(input, n), n));
      return producer.send({ topic, messages, compression });
    });
    await producer.disconnect();
  }

  async consume(topic: string, count: number, options: ConsumeOptions = {}): Promise<void> {
    const { handle, groupId = newName('group') } = options;
    const consumer = this.kafka.consumer({ groupId });
    const { add, done } = countdown(count);
    await consumer.connect();
    await consumer.subscribe({ topic, fromBeginning: true });
    await consumer.run({
      eachMessage: async ({ message }) => {
        handle?.(String(message.value));
        add();
      },
    });
    await done;
    await consumer.disconnect();
  }

  /** Resolves when the program has succeeded. Its output is discarded. */
  async run(program: string, args: readonly string[], input = ''): Promise<void> {
    const env = { ...process.env, FLOTILLA_BROKERS: this.cluster.urls.join() };
    const child = spawn(program, args, { env, stdio: ['pipe', 'ignore', 'pipe'] });
    // A program that fails closes its input, and its exit code says more.
    child.stdin.on('error', () => undefined).end(input);
    const [errors, [code]] = await Promise.all([text(child.stderr), once(child, 'close')]);
    if (code !== 0) throw new Error(`${args.join(' ')} exited with code ${code}: ${errors}`);
  }

  command(words: readonly string[], input?: string): Promise<void> {
    return this.run(process.execPath, [join(this.dist, 'command/main.js'), ...words], input);
  }

  /** Idle partitions and their files would add to the cost of later rows. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.kafka.close();
    await this.cluster.ask(async (client) => {
      const topics = await client.describeTopics();
      const own = topics.filter(({ name }) => /^(topic|group)-/.test(name));
      await Promise.all(own.map(({ name }) => client.deleteTopic(name)));
    });
  }
}

export type Work = (stage: Stage, topic: string, input: Input) => Promise<unknown>;

/** Times `work` on an empty topic. */
export function writing(work: Work, partitions?: number): Row['prepare'] {
  return async (stage, input) => {
    const topic = await stage.topic(partitions);
    return () => work(stage, topic, input);
  };
}

/** Times `work` on a topic that has the input's records. */
export function reading(work: Work, options?: SendOptions): Row['prepare'] {
  return async (stage, input) => {
    const topic = await stage.topic();
    await stage.send(topic, input, options);
    return () => work(stage, topic, input);
  };
}
