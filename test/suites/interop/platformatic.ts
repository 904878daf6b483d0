/**
 * The interoperability test driver for @platformatic/kafka. This client uses the newest API
 * versions, so almost all of its requests use the flexible encoding (KIP-482).
 */
import type { Admin, ConsumeOptions, Message } from '@platformatic/kafka';
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  type Arguments,
  CODECS,
  type Handlers,
  type InteropClient,
  localClient,
  versionOf,
} from './client.ts';
import { platformaticTransactions } from './platformatic-transactions.ts';
import { type InteropRecord, readCorpus, type Shown, shown } from './records.ts';

type Taken = Message;

const TOPIC_RESOURCE = 2;
const SET = 0;
const EARLIEST = -2n;
const LATEST = -1n;
const WAIT_MS_MAX = 30_000;
const SEND_BYTES = 500_000;
const SESSION = { sessionTimeout: 10_000, heartbeatInterval: 500 };

function shownMessage({ offset, timestamp, key, value, headers }: Taken): Shown {
  const all = [...headers].map(([name, header]): [string, Buffer | null] => [
    String(name),
    header ?? null,
  ]);
  const record = { key: key ?? null, value: value ?? null, headers: all };
  return shown(Number(offset), { ...record, timestampMs: Number(timestamp) });
}

type Library = typeof import('@platformatic/kafka');

class Platformatic {
  private readonly library: Library;
  private readonly bootstrapBrokers: string[];
  private readonly admin: Admin;

  constructor(library: Library, bootstrapBrokers: string[]) {
    this.library = library;
    this.bootstrapBrokers = bootstrapBrokers;
    this.admin = new library.Admin({ clientId: 'interop', bootstrapBrokers });
  }

  readonly handlers: Handlers = {
    produce: async ({ topic, codec, path, idempotent = false }) => {
      const { bootstrapBrokers } = this;
      const producer = new this.library.Producer({
        clientId: 'interop',
        bootstrapBrokers,
        idempotent,
        compression: codec,
      });
      try {
        for (const records of inSends(readCorpus(path))) {
          const messages = records.map(({ key, value, headers, timestampMs }) => ({
            topic,
            key: key as Buffer,
            value: value as Buffer,
            // Each header name gets its own Buffer, so the Map keeps all headers even if two of
            // them have the same name.
            headers: new Map(headers.map(([name, header]) => [Buffer.from(name), header!])),
            timestamp: BigInt(timestampMs),
          }));
          await producer.send({ messages, acks: -1 });
        }
      } finally {
        await producer.close();
      }
    },
    read: async ({ topics, maxBytes }) => {
      const found: Record<string, Shown[]> = Object.fromEntries(
        Object.keys(topics).map((topic) => [topic, []]),
      );
      const total = Object.values(topics).reduce((sum, count) => sum + count, 0);
      const options = {
        topics: Object.keys(topics),
        mode: this.library.MessagesStreamModes.EARLIEST,
      };
      const limits = maxBytes === undefined ? {} : { maxBytes };
      await this.consuming(`read-${randomUUID()}`, { ...options, ...limits }, total, (message) => {
        found[message.topic]!.push(shownMessage(message));
      });
      return found;
    },
    createTopic: ({ topic, partitions, replicas, configs }) =>
      this.admin.createTopics({
        topics: [topic],
        partitions,
        replicas,
        configs: Object.entries(configs).map(([name, value]) => ({ name, value })),
      }),
    listTopics: () => this.admin.listTopics(),
    logIn: async ({ kafka, caFile, mechanism, user: username, secret }) => {
      const shown =
        mechanism === 'OAUTHBEARER' ? { token: secret } : { username, password: secret };
      const admin = new this.library.Admin({
        clientId: 'interop',
        bootstrapBrokers: [kafka],
        retries: 0,
        tls: { ca: readFileSync(caFile) },
        sasl: { mechanism, ...shown },
      });
      try {
        return await admin.listTopics();
      } finally {
        await admin.close();
      }
    },
    describeTopic: async ({ topic }) => {
      const { topics } = await this.admin.metadata({ topics: [topic], forceUpdate: true });
      // The library's metadata does not include the ISR, so report all replicas as in sync.
      return topics
        .get(topic)!
        .partitions.map(({ leader, replicas }) => ({ leader, replicas, isr: replicas }));
    },
    describeConfigs: async ({ topic }) => {
      const [described] = await this.admin.describeConfigs({
        resources: [{ resourceType: TOPIC_RESOURCE, resourceName: topic }],
      });
      return Object.fromEntries(described!.configs.map(({ name, value }) => [name, value ?? null]));
    },
    alterConfig: ({ topic, name, value }) =>
      this.admin.incrementalAlterConfigs({
        resources: [
          {
            resourceType: TOPIC_RESOURCE,
            resourceName: topic,
            configs: [{ name, value, configOperation: SET }],
          },
        ],
      }),
    createPartitions: ({ topic, count }) =>
      this.admin.createPartitions({ topics: [{ name: topic, count, assignments: [] }] }),
    deleteTopic: ({ topic }) => this.admin.deleteTopics({ topics: [topic] }),
    consumeGroup: async ({ topic, group, count }) => {
      const values: string[] = [];
      const options = { topics: [topic], mode: this.library.MessagesStreamModes.COMMITTED };
      const start = { fallbackMode: 'earliest' } as const;
      await this.consuming(group, { ...options, ...start }, count, async (message) => {
        values.push(String(message.value));
        await message.commit();
      });
      return values;
    },
    committed: async ({ topic, group, partitions }) => {
      const [found] = await this.admin.listConsumerGroupOffsets({ groups: [group] });
      const ofTopic = found?.topics.find(({ name }) => name === topic)?.partitions ?? [];
      return Array.from({ length: partitions }, (_, at) => {
        const one = ofTopic.find(({ partitionIndex }) => partitionIndex === at);
        return Number(one?.committedOffset ?? -1);
      });
    },
    listGroups: async () => [...(await this.admin.listGroups()).keys()],
    describeGroup: async ({ group }) =>
      (await this.admin.describeGroups({ groups: [group] })).get(group)!.state,
    deleteGroup: ({ group }) => this.admin.deleteGroups({ groups: [group] }),
    offsets: async ({ topic }) => ({
      low: await this.offsetAt(topic, EARLIEST),
      high: await this.offsetAt(topic, LATEST),
    }),
    offsetForTime: ({ topic, timestamp }) => this.offsetAt(topic, BigInt(timestamp)),
    readToEnd: async (wanted) => (await this.readToEnd(wanted)).map(({ offset }) => Number(offset)),
    readCommitted: async (wanted) =>
      (await this.readToEnd(wanted)).map(({ value }) => String(value)),
    readFrom: async ({ topic, offset }) => {
      let value = '';
      const offsets = [{ topic, partition: 0, offset: BigInt(offset) }];
      const options = { topics: [topic], mode: this.library.MessagesStreamModes.MANUAL, offsets };
      await this.consuming(`seek-${randomUUID()}`, options, 1, (message) => {
        value = String(message.value);
      });
      return value;
    },
  };

  async close(): Promise<void> {
    await this.admin.close();
  }

  /**
   * Reads the topic up to offset `end`. This library defaults to the read_committed isolation
   * level.
   */
  private async readToEnd({ topic, end }: Arguments<'readToEnd'>): Promise<Taken[]> {
    const { bootstrapBrokers, library } = this;
    const groupId = `end-${randomUUID()}`;
    const consumer = new library.Consumer({ clientId: 'interop', groupId, bootstrapBrokers });
    const mode = library.MessagesStreamModes.EARLIEST;
    const options = { topics: [topic], mode, autocommit: false, maxWaitTime: 100, ...SESSION };
    const stream = await consumer.consume(options);
    const found: Taken[] = [];
    stream.on('data', (message) => found.push(message));
    const position = (): number => Number(stream.offsetsToFetch.get(`${topic}:0`) ?? 0);
    const deadlineMs = performance.now() + WAIT_MS_MAX;
    try {
      while (position() < end || stream.readableLength > 0) {
        if (performance.now() > deadlineMs) {
          throw new Error(`it stands at ${position()} of ${end}`);
        }
        await sleep(20);
      }
    } finally {
      await stream.close();
      await consumer.close();
    }
    return found;
  }

  private async offsetAt(topic: string, timestamp: bigint): Promise<number> {
    const [listed] = await this.admin.listOffsets({
      topics: [{ name: topic, partitions: [{ partitionIndex: 0, timestamp }] }],
    });
    return Number(listed!.partitions[0]!.offset);
  }

  private async consuming(
    groupId: string,
    options: ConsumeOptions<Buffer, Buffer, Buffer, Buffer>,
    count: number,
    take: (message: Taken) => unknown,
  ): Promise<void> {
    const { bootstrapBrokers } = this;
    const consumer = new this.library.Consumer({
      clientId: 'interop',
      groupId,
      bootstrapBrokers,
    });
    const stream = await consumer.consume({
      autocommit: false,
      maxWaitTime: 100,
      ...SESSION,
      ...options,
    });
    // Ignore errors while the consumer is closing. If it is closed during a rebalance, it reports
    // that it could not rejoin the group.
    let isClosing = false;
    consumer.on('error', (error: Error) => {
      if (!isClosing) stream.destroy(error);
    });
    let taken = 0;
    const patience = setTimeout(
      () => stream.destroy(new Error(`${taken} of ${count} records came`)),
      WAIT_MS_MAX,
    );
    try {
      for await (const message of stream) {
        await take(message);
        taken += 1;
        if (taken === count) break;
      }
    } finally {
      clearTimeout(patience);
      isClosing = true;
      await stream.close();
      await consumer.close();
    }
  }
}

function* inSends(records: readonly InteropRecord[]): Iterable<InteropRecord[]> {
  let send: InteropRecord[] = [];
  let bytes = 0;
  for (const record of records) {
    const size = record.value?.length ?? 0;
    if (send.length > 0 && bytes + size > SEND_BYTES) {
      yield send;
      [send, bytes] = [[], 0];
    }
    send.push(record);
    bytes += size;
  }
  yield send;
}

export async function platformaticClient(brokers: string[]): Promise<InteropClient> {
  const library = await import('@platformatic/kafka');
  const client = new Platformatic(library, brokers);
  return localClient(
    {
      name: 'platformatic',
      version: versionOf('@platformatic/kafka'),
      writes: CODECS,
      reads: CODECS,
      exceptions: [NO_SNAPPY_FRAMES],
      snappy: BARE_SNAPPY,
      close: () => client.close(),
    },
    { ...client.handlers, ...platformaticTransactions(library, brokers) },
  );
}

export const NO_SNAPPY_FRAMES =
  'it cannot read the snappy-java framing, which Java, sarama and kafka-python use';
export const BARE_SNAPPY: InteropClient['snappy'] = { writes: 'bare', reads: ['bare'] };
