/** The writer and the pages of each system. A user has one key, or one subject. */
import { createRequire } from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';
import { WebSocket } from 'ws';
import { libraryRoot } from '../../peers/install.ts';
import { Kafka } from '../../../src/client/index.ts';
import { socketsWith } from '../../../src/client/node/web-socket.ts';

export const TOPIC = 'orders';
export const PARTITIONS = 12;
/** Holds ten records. */
const BACKLOG_BATCH_BYTES = 1400;
const TIMEOUT_MS = 30_000;
/** With the default of 30 s, one unanswered pull request would dominate a step. */
const NATS_PULL_MS = 5000;
const CREATE_ATTEMPTS = 30;

export type Send = (user: string, value: string, isBacklog: boolean) => Promise<unknown>;

export interface PageRequest {
  readonly url: string;
  readonly topic: string;
  /** Undefined reads the records of all users. */
  readonly user: string | undefined;
  /** How many records the page should get. */
  readonly records: number;
}

export interface PageObserver {
  /** Called for each attempt to connect. */
  connecting(): void;
  received(user: string): void;
}

export interface Clients {
  /** Reads the last hour on one connection, with the client's default timeout for connecting. */
  loadPage(request: PageRequest, observer: PageObserver): Promise<void>;
  openWriter(url: string): Promise<Send>;
  /** Resolves when the page has started, with a function that closes it. */
  openPage(
    url: string,
    user: string,
    since: 'now' | '1h',
    take: (value: string) => void,
  ): Promise<() => Promise<void>>;
}

export async function flotillaClients(): Promise<Clients> {
  const connect = (url: string) =>
    new Kafka({
      brokers: [url],
      logLevel: 0,
      connectionTimeout: TIMEOUT_MS,
      retry: { retries: Infinity },
    });
  return {
    async loadPage({ url, topic, user }, observer) {
      const kafka = new Kafka({
        brokers: [url],
        logLevel: 0,
        retry: { retries: Infinity },
        connectToLeaders: false,
        createSocket: (...args) => {
          observer.connecting();
          return socketsWith()(...args);
        },
      });
      const filter = user === undefined ? {} : { keyPrefix: `${user}/` };
      for await (const { key } of kafka.read(topic, { since: '1h', until: 'now', ...filter })) {
        observer.received(String(key).split('/')[0]!);
      }
      await kafka.close();
    },
    async openWriter(url) {
      const kafka = connect(url);
      const [live, backlog] = [
        kafka.producer(),
        kafka.producer({ batchBytes: BACKLOG_BATCH_BYTES }),
      ];
      await Promise.all([live.connect(), backlog.connect()]);
      return (user, value, isBacklog) =>
        (isBacklog ? backlog : live).send({
          topic: TOPIC,
          messages: [{ key: `${user}/order`, value }],
        });
    },
    async openPage(url, user, since, take) {
      const kafka = connect(url);
      // A page load has to finish every partition, not only the one with the user's records.
      const isLoad = since !== 'now';
      const loop = kafka.read(TOPIC, {
        since,
        keyPrefix: `${user}/`,
        ...(isLoad && { until: 'now' }),
      });
      const ended = (async () => {
        for await (const { value } of loop) take(String(value));
      })();
      await (isLoad ? ended : loop.ready);
      return () => kafka.close();
    },
  };
}

interface NatsMessage {
  readonly subject: string;
  readonly info: { readonly pending: number };
}

/** The parts of nats.js that are used here. It is not installed when this file is checked. */
interface Nats {
  wsconnect(
    options: object,
  ): Promise<{ publish(subject: string, value: Uint8Array): void; close(): Promise<void> }>;
  jetstream(
    connection: object,
    options: object,
  ): {
    publish(subject: string, value: string | Uint8Array): Promise<{ seq: number }>;
    jetstreamManager(): Promise<{ streams: { add(config: object): Promise<unknown> } }>;
    consumers: {
      get(
        stream: string,
        options: object,
      ): Promise<{ consume(options: object): Promise<AsyncIterable<NatsMessage>> }>;
    };
  };
}

let loadedNats: Nats | undefined;

function loadNats(): Nats {
  if (loadedNats) return loadedNats;
  const require = createRequire(libraryRoot('nats'));
  Object.assign(globalThis, { WebSocket });
  loadedNats = { ...require('@nats-io/nats-core'), ...require('@nats-io/jetstream') } as Nats;
  return loadedNats;
}

function connectToNats(servers: string, options = {}) {
  return loadNats().wsconnect({
    servers,
    ignoreClusterUpdates: true,
    waitOnFirstConnect: true,
    ...options,
  });
}

export function subjectOf(user: string): string {
  return `${TOPIC}.${user}.order`;
}

function sinceLastHour() {
  return { opt_start_time: new Date(Date.now() - 3_600_000).toISOString() };
}

/** Creates the stream unless it exists. */
export async function openNatsStream(url: string) {
  const [nats, connection] = [loadNats(), await connectToNats(url)];
  const create = async (): Promise<unknown> => {
    const { streams } = await nats.jetstream(connection, { timeout: 2000 }).jetstreamManager();
    return streams.add({ name: TOPIC, subjects: [`${TOPIC}.>`], num_replicas: 3 });
  };
  // The servers may still be electing their leaders.
  for (let attempt = 1; !(await create().catch(() => false)); attempt += 1) {
    if (attempt === CREATE_ATTEMPTS) await create();
    await sleep(500);
  }
  return { connection, stream: nats.jetstream(connection, { timeout: TIMEOUT_MS }) };
}

export function natsClients(): Clients {
  const nats = loadNats();
  return {
    async loadPage({ url, topic, user = '*' }, observer) {
      const wsFactory = async () => {
        observer.connecting();
        return { socket: new WebSocket(url), encrypted: false };
      };
      const connection = await connectToNats(url, { wsFactory });
      const { consumers } = nats.jetstream(connection, { timeout: TIMEOUT_MS });
      const consumer = await consumers.get(topic, {
        filter_subjects: subjectOf(user),
        ...sinceLastHour(),
      });
      for await (const { subject, info } of await consumer.consume({ expires: NATS_PULL_MS })) {
        observer.received(subject.split('.')[1]!);
        if (info.pending === 0) break;
      }
      await connection.close();
    },
    async openWriter(url) {
      const { stream } = await openNatsStream(url);
      return (user, value) => stream.publish(subjectOf(user), value);
    },
    async openPage(url, user, since, take) {
      const connection = await connectToNats(url);
      const { consumers } = nats.jetstream(connection, { timeout: TIMEOUT_MS });
      const start = since === 'now' ? { deliver_policy: 'new' } : sinceLastHour();
      const consumer = await consumers.get(TOPIC, {
        filter_subjects: `${TOPIC}.${user}.>`,
        ...start,
      });
      await consumer.consume({
        callback: (message: { string(): string }) => take(message.string()),
      });
      return () => connection.close();
    },
  };
}
