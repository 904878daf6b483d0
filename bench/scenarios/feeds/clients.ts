/** The writer and the pages of each system. A user has one key, or one subject. */
import { createRequire } from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';
import { WebSocket } from 'ws';
import type * as Client from '../../../src/client/index.ts';
import { libraryRoot } from '../../peers/install.ts';
import { fromBuild } from '../../support/from-build.ts';

export const TOPIC = 'orders';
export const PARTITIONS = 12;
/** Holds ten records. */
const BACKLOG_BATCH_BYTES = 1400;
const TIMEOUT_MS = 30_000;
const CREATE_ATTEMPTS = 30;

export type Send = (user: string, value: string, isBacklog: boolean) => Promise<unknown>;

export interface Clients {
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
  const { Kafka } = await fromBuild<typeof Client>('client/index.js');
  const connect = (url: string) =>
    new Kafka({
      brokers: [url],
      logLevel: 0,
      connectionTimeout: TIMEOUT_MS,
      retry: { retries: Infinity },
    });
  return {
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

/** The parts of nats.js that are used here. It is not installed when this file is checked. */
interface Nats {
  wsconnect(options: object): Promise<{ close(): Promise<void> }>;
  jetstream(
    connection: object,
    options: object,
  ): {
    publish(subject: string, value: string): Promise<unknown>;
    jetstreamManager(): Promise<{ streams: { add(config: object): Promise<unknown> } }>;
    consumers: {
      get(stream: string, options: object): Promise<{ consume(options: object): Promise<unknown> }>;
    };
  };
}

export function natsClients(): Clients {
  const require = createRequire(libraryRoot('nats'));
  const nats = { ...require('@nats-io/nats-core'), ...require('@nats-io/jetstream') } as Nats;
  Object.assign(globalThis, { WebSocket });
  const connect = (servers: string) =>
    nats.wsconnect({ servers, ignoreClusterUpdates: true, waitOnFirstConnect: true });
  return {
    async openWriter(url) {
      const connection = await connect(url);
      const create = async (): Promise<unknown> => {
        const { streams } = await nats.jetstream(connection, { timeout: 2000 }).jetstreamManager();
        return streams.add({ name: TOPIC, subjects: [`${TOPIC}.>`], num_replicas: 3 });
      };
      // The servers may still be electing their first leader.
      for (let attempt = 1; !(await create().catch(() => false)); attempt += 1) {
        if (attempt === CREATE_ATTEMPTS) await create();
        await sleep(500);
      }
      const stream = nats.jetstream(connection, { timeout: TIMEOUT_MS });
      return (user, value) => stream.publish(`${TOPIC}.${user}.order`, value);
    },
    async openPage(url, user, since, take) {
      const connection = await connect(url);
      const { consumers } = nats.jetstream(connection, { timeout: TIMEOUT_MS });
      const start =
        since === 'now'
          ? { deliver_policy: 'new' }
          : { opt_start_time: new Date(Date.now() - 3_600_000).toISOString() };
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
