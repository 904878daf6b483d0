/** nats.js on one JetStream stream with three replicas. Clients connect to the stream's leader. */
import { createRequire } from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  BATCH_RECORDS,
  type Closable,
  type Driver,
  type Job,
  type Message,
  type Sender,
} from './driver.ts';

const CREATE_ATTEMPTS = 30;
/** A server that syncs falls behind in a latency round by more than the default of 5 s. */
const PUBLISH_TIMEOUT_MS = 30_000;

/** The parts of the library that are used here. It is not installed when this file is checked. */
interface JetStream {
  jetstream(
    connection: Closable,
    options?: object,
  ): {
    publish(subject: string, value: Buffer): Promise<unknown>;
    consumers: {
      get(stream: string, name: string): Promise<{ consume(options: object): Promise<Closable> }>;
    };
  };
  jetstreamManager(connection: Closable, options: object): Promise<Manager>;
  startFastIngest(
    connection: Closable,
    subject: string,
    value: Buffer,
    options: object,
  ): Promise<Record<'add' | 'last', (subject: string, value: Buffer) => Promise<unknown>>>;
}

interface Manager {
  readonly streams: {
    add(config: object): Promise<unknown>;
    delete(name: string): Promise<unknown>;
    info(name: string): Promise<{ cluster: { leader: string } }>;
  };
  readonly consumers: { add(stream: string, config: object): Promise<unknown> };
}

export class NatsDriver implements Driver {
  private readonly job: Job;
  private readonly transport: { connect(options: object): Promise<Closable> };
  private readonly library: JetStream;

  constructor(job: Job) {
    const require = createRequire(job.from);
    this.job = job;
    this.transport = require('@nats-io/transport-node') as NatsDriver['transport'];
    this.library = require('@nats-io/jetstream/internal') as JetStream;
  }

  /** Retries, because the servers may still be electing their first leader. */
  async create(): Promise<void> {
    const { topic: name } = this.job;
    const config = { name, subjects: [name], num_replicas: 3, allow_batched: true };
    for (let attempt = 1; ; attempt += 1) {
      try {
        return void (await this.manage(({ streams }) => streams.add(config)));
      } catch (error) {
        if (attempt === CREATE_ATTEMPTS) throw error;
        await sleep(500);
      }
    }
  }

  async delete(): Promise<void> {
    await this.manage(({ streams }) => streams.delete(this.job.topic));
  }

  async producer(): Promise<Sender> {
    const connection = await this.connectToLeader();
    const client = this.library.jetstream(connection, { timeout: PUBLISH_TIMEOUT_MS });
    return {
      send: (messages) =>
        messages.length === 1
          ? client.publish(this.job.topic, messages[0]!.value)
          : this.sendBatch(connection, messages),
      close: () => connection.close(),
    };
  }

  async consumer(group: string, handle: (value: Uint8Array) => void): Promise<Closable> {
    const { topic, command } = this.job;
    // Members that share a consumer cannot acknowledge cumulatively.
    const [policy, ackInterval] = command === 'fleet' ? ['explicit', 1] : ['all', BATCH_RECORDS];
    const config = { durable_name: group, ack_policy: policy, max_ack_pending: -1 };
    await this.manage(({ consumers }) => consumers.add(topic, config));
    const connection = await this.connectToLeader();
    const consumer = await this.library.jetstream(connection).consumers.get(topic, group);
    let count = 0;
    const messages = await consumer.consume({
      max_messages: 10 * BATCH_RECORDS,
      callback(message: { data: Uint8Array; ack(): void }) {
        handle(message.data);
        count += 1;
        if (count % ackInterval === 0) message.ack();
      },
    });
    return { close: () => messages.close().then(() => connection.close()) };
  }

  private async sendBatch(connection: Closable, messages: Message[]): Promise<void> {
    const { topic } = this.job;
    const options = { allowGaps: false, ackInterval: BATCH_RECORDS };
    const batch = await this.library.startFastIngest(
      connection,
      topic,
      messages[0]!.value,
      options,
    );
    for (const { value } of messages.slice(1, -1)) await batch.add(topic, value);
    await batch.last(topic, messages.at(-1)!.value);
  }

  /** A server's name is its index in `servers`. */
  private async connectToLeader(): Promise<Closable> {
    const { cluster } = await this.manage(({ streams }) => streams.info(this.job.topic));
    return this.transport.connect({
      servers: this.job.servers[Number(cluster.leader)],
      noAsyncTraces: true,
    });
  }

  private async manage<T>(work: (manager: Manager) => Promise<T>): Promise<T> {
    const connection = await this.transport.connect({ servers: this.job.servers });
    try {
      return await work(await this.library.jetstreamManager(connection, { checkAPI: false }));
    } finally {
      await connection.close();
    }
  }
}
