/** One run of a program with one client. It has its own topic and group, and notes what happens. */
import { connect } from 'node:net';
import kafkajs, {
  type Admin,
  type Consumer,
  type ConsumerConfig,
  type ConsumerSubscribeTopic,
  type ConsumerSubscribeTopics,
  type EachMessagePayload,
  type KafkaConfig,
  type Producer,
  type ProducerConfig,
} from 'kafkajs';
import * as flotilla from '../../../src/client/index.ts';
import type { startCluster } from '../../../src/testing/index.ts';
import { WAIT_MS_MAX } from '../../support/time-limits.ts';
import { until } from '../../support/eventually.ts';

export type ClientName = 'kafkajs' | 'flotilla';

/** A cluster, and the clients with which a trial prepares and inspects it. */
export interface Setup {
  readonly cluster: Awaited<ReturnType<typeof startCluster>>;
  readonly admin: flotilla.Admin;
  readonly producer: flotilla.Producer;
}

/** kafkajs has other defaults under a test runner, so all are set. */
export const RETRY = {
  initialRetryTime: 30,
  maxRetryTime: 1000,
  factor: 0.2,
  multiplier: 2,
  retries: 8,
};

/**
 * If kafkajs reconnects before its old socket has ended, it takes that end for the new socket's. So
 * a socket that it has closed reports nothing more.
 */
const socketFactory: kafkajs.ISocketFactory = ({ host, port, onConnect }) => {
  const socket = connect({ host, port }, onConnect);
  return Object.assign(socket, { end: () => socket.destroy() });
};

let trialsCount = 0;

export class Trial {
  readonly topic = `trial-${(trialsCount += 1)}-x`;
  readonly groupId = this.topic;
  readonly name: ClientName;
  readonly setup: Setup;
  readonly lib: typeof kafkajs;
  readonly brokers: string[];
  readonly kafka: kafkajs.Kafka;
  /** What the program has handled, in order. */
  readonly seen: unknown[] = [];
  /** The crashes of all consumers. */
  readonly crashes: string[] = [];
  /** The joins, stops and crashes of each consumer. Consecutive joins count as one. */
  private readonly events: string[][] = [];
  private readonly clients: { disconnect(): Promise<void> }[] = [];

  constructor(name: ClientName, setup: Setup) {
    this.name = name;
    this.setup = setup;
    this.lib = name === 'kafkajs' ? kafkajs : (flotilla as unknown as typeof kafkajs);
    this.brokers = [...(name === 'kafkajs' ? setup.cluster.kafkaAddresses : setup.cluster.urls)];
    this.kafka = this.client();
  }

  /** A handler that notes each offset. */
  readonly note = async ({ message }: EachMessagePayload): Promise<void> =>
    void this.seen.push(message.offset);

  client(config?: Partial<KafkaConfig>): kafkajs.Kafka {
    const usual = { clientId: 'app', logLevel: 0, retry: RETRY, connectionTimeout: WAIT_MS_MAX };
    const sockets = this.name === 'kafkajs' && { socketFactory };
    return new this.lib.Kafka({ brokers: this.brokers, ...usual, ...sockets, ...config });
  }

  /** Disconnects the client when the program has ended. */
  own<Client extends Admin | Consumer | Producer>(client: Client): Client {
    this.clients.push(client);
    return client;
  }

  async admin(): Promise<Admin> {
    const admin = this.own(this.kafka.admin());
    await admin.connect();
    return admin;
  }

  async producer(config?: ProducerConfig): Promise<Producer> {
    const producer = this.own(this.kafka.producer(config));
    await producer.connect();
    return producer;
  }

  transactional(config?: ProducerConfig): Promise<Producer> {
    return this.producer({
      transactionalId: this.topic,
      idempotent: true,
      maxInFlightRequests: 1,
      ...config,
    });
  }

  /** A consumer that has neither connected nor subscribed. */
  member(config?: Partial<ConsumerConfig>): Consumer {
    const usual = { groupId: this.groupId, maxWaitTimeInMs: 50, heartbeatInterval: 100 };
    // Further members are as if in other processes. In kafkajs, they would share their offsets.
    const kafka = this.events.length === 0 ? this.kafka : this.client();
    const consumer = this.own(kafka.consumer({ ...usual, ...config }));
    const events: string[] = [];
    this.events.push(events);
    consumer.on('consumer.stop', () => events.push('stop'));
    consumer.on(
      'consumer.group_join',
      () => void (events.at(-1) !== 'join' && events.push('join')),
    );
    consumer.on('consumer.crash', ({ payload: { error, restart } }) => {
      events.push('crash');
      this.crashes.push(`${describeError(error)}, ${restart ? 'restarts' : 'stops'}`);
    });
    return consumer;
  }

  async consumer(
    config?: Partial<ConsumerConfig>,
    subscription?: Partial<ConsumerSubscribeTopic & ConsumerSubscribeTopics>,
  ): Promise<Consumer> {
    const consumer = this.member(config);
    await consumer.connect();
    await consumer.subscribe({ topic: this.topic, fromBeginning: true, ...subscription });
    return consumer;
  }

  /** Creates the topic, with one batch of `count` records in each partition. */
  async fill(count: number, numPartitions = 1, topic = this.topic): Promise<void> {
    await this.setup.admin.createTopics({
      topics: [{ topic, numPartitions }],
      timeout: WAIT_MS_MAX,
    });
    for (const partition of range(numPartitions)) await this.send(count, partition, topic);
  }

  async send(count: number, partition = 0, topic = this.topic): Promise<void> {
    await this.setup.producer.send({
      topic,
      messages: range(count).map((at) => ({ partition, value: `v${at}` })),
    });
  }

  /** The group's offsets, by partition. No commit counts as 0. */
  async committed(): Promise<string> {
    const { admin } = this.setup;
    if (!(await admin.listTopics()).includes(this.topic)) return '';
    const [found] = await admin.fetchOffsets({ groupId: this.groupId, topics: [this.topic] });
    return found!.partitions.map(({ offset }) => Math.max(Number(offset), 0)).join(' ');
  }

  /** Waits for `count` entries in `seen`, or until a consumer has stopped for good. */
  handled(count: number): Promise<void> {
    return until(
      () => this.seen.length >= count || this.crashes.some((one) => one.endsWith('stops')),
    );
  }

  /** Reads the topic's first `count` values with a new consumer. */
  async values(count: number, config?: Partial<ConsumerConfig>): Promise<string> {
    const values: string[] = [];
    const consumer = await this.consumer({
      groupId: `${this.groupId}-${this.clients.length}`,
      ...config,
    });
    await consumer.run({
      eachMessage: async ({ message }) => void values.push(String(message.value)),
    });
    await until(() => values.length >= count);
    return values.slice(0, count).join(' ');
  }

  /** Disconnects all clients, and returns what is compared for every program. */
  async end(): Promise<object> {
    const events = this.events.map((one) => one.join(' ')).join(', ');
    await Promise.all(this.clients.map((client) => client.disconnect()));
    return {
      seen: this.seen.join(' '),
      committed: await this.committed(),
      crashes: this.crashes,
      events,
    };
  }
}

export const range = (length: number): number[] => Array.from({ length }, (_, at) => at);
export const after = ({ offset }: { offset: string }): string => String(Number(offset) + 1);
export const ignore = async (): Promise<void> => undefined;
/** Passes a value as a program without types does. */
export const untyped = (value: unknown) => value as never;

export { until };

export function gate<Value = void>(): Promise<Value> & {
  open: (value: Value | Promise<Value>) => void;
} {
  let open!: (value: Value | Promise<Value>) => void;
  return Object.assign(new Promise<Value>((resolve) => (open = resolve)), { open });
}

/** Messages need not match, but the class, `type` and `retriable` must. */
export function describeError(error: unknown): string {
  const { name, type, retriable } = error as kafkajs.KafkaJSProtocolError;
  return [name, type, retriable && 'retriable'].filter(Boolean).join(' ');
}

/** The result of a call, or its error. */
export async function outcome(call: () => unknown): Promise<unknown> {
  try {
    return (await call()) ?? 'ok';
  } catch (error) {
    return describeError(error);
  }
}

/** 'ok', or the error of a call. */
export function status(call: () => unknown): Promise<unknown> {
  return outcome(async () => void (await call()));
}

/** Replaces each value with its type, for results that contain ids or times. */
export function shape(value: unknown): unknown {
  if (value === null || value === undefined) return null;
  if (Buffer.isBuffer(value)) return 'Buffer';
  if (Array.isArray(value)) return value.slice(0, 1).map(shape);
  if (typeof value !== 'object') return typeof value;
  return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, shape(one)]));
}

/** Collects the payloads of an event. */
export function payloads<Payload = Record<string, unknown>>(
  client: Admin | Consumer | Producer,
  name: keyof kafkajs.ConsumerEvents,
): Payload[] {
  const found: Payload[] = [];
  const emitter = client as Consumer;
  emitter.on(emitter.events[name], ({ payload }) => void found.push(payload as Payload));
  return found;
}

/** Resolves when the consumer has found nothing to read in two consecutive fetches. */
export function idle(consumer: Consumer): Promise<void> {
  const starts = payloads(consumer, 'FETCH_START');
  consumer.on('consumer.end_batch_process', () => (starts.length = 0));
  return until(() => starts.length >= 3);
}
