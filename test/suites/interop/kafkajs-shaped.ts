/**
 * Implements the interop test operations for both kafkajs and Flotilla's own client. One
 * implementation serves both, because they have the same API.
 */
import kafkajs, {
  CompressionTypes,
  Kafka as TheirKafka,
  logLevel,
  Partitioners,
  type ConfigResourceTypes,
  type Consumer,
  type IHeaders,
  type Kafka,
  type KafkaMessage,
  type Producer,
  type SASLOptions,
} from 'kafkajs';
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { CompressionCodecs as OurCodecs, Kafka as OurKafka } from '../../../src/client/index.ts';
import { deferred } from '../../../src/client/deferred.ts';
import type { SASLOptions as OurSasl } from '../../../src/client/types/authentication-options.ts';
import { installCodecs } from '../../../src/client/node/load-compression-codecs.ts';
import {
  type Arguments,
  type Codec,
  CODECS,
  type Handlers,
  type InteropClient,
  localClient,
  versionOf,
  withoutNullHeaders,
} from './client.ts';
import { kafkajsTransactions } from './kafkajs-transactions.ts';
import { type Bytes, type InteropRecord, readCorpus, type Shown, shown } from './records.ts';

const TOPIC: ConfigResourceTypes = 2;
const WAIT_MS_MAX = 30_000;
const SEND_RECORDS = 100;
/**
 * A record of at least this size starts a new `send` call. If it were added to the earlier records,
 * the batch could exceed the topic's size limit.
 */
const ALONE_BYTES = 500_000;

const typeOf = (codec: Codec): CompressionTypes => CODECS.indexOf(codec);

/**
 * Registers our client's Snappy, LZ4 and ZSTD codecs with kafkajs, which has only gzip built in.
 */
function plugIn(): void {
  installCodecs();
  for (const type of [
    CompressionTypes.Snappy,
    CompressionTypes.LZ4,
    CompressionTypes.ZSTD,
  ] as const) {
    const ours = OurCodecs[type]!();
    kafkajs.CompressionCodecs[type] = () => ({
      // kafkajs expects a Buffer, but our codecs return a Uint8Array.
      compress: async (encoder: { buffer: Buffer }) => Buffer.from(await ours.compress(encoder)),
      decompress: async (bytes: Buffer) => Buffer.from(await ours.decompress(bytes)),
    });
  }
}

/**
 * Sorts the headers so that headers with the same name are adjacent. The names stay in the order of
 * their first occurrence.
 */
function grouped<T>(headers: readonly (readonly [string, T])[]): [string, T][] {
  const names = [...new Set(headers.map(([name]) => name))];
  return names.flatMap((name) =>
    valuesOf(headers, name).map((value): [string, T] => [name, value]),
  );
}

function valuesOf<T>(headers: readonly (readonly [string, T])[], wanted: string): T[] {
  return headers.filter(([name]) => name === wanted).map(([, value]) => value);
}

function headersFor(headers: InteropRecord['headers']): IHeaders {
  return Object.fromEntries(
    headers.map(([name]) => {
      const values = valuesOf(headers, name) as Buffer[];
      return [name, values.length === 1 ? values[0] : values];
    }),
  );
}

function shownMessage({ offset, timestamp, key, value, headers = {} }: KafkaMessage): Shown {
  const all = Object.entries(headers).flatMap(([name, values]) =>
    [values].flat().map((one): [string, Bytes] => [name, one as Bytes]),
  );
  const record = { key, value, headers: all, timestampMs: Number(timestamp) };
  return shown(Number(offset), record);
}

class KafkajsShaped {
  private readonly kafka: Kafka;
  private keptProducer: Producer | undefined;

  constructor(kafka: Kafka) {
    this.kafka = kafka;
  }

  readonly handlers: Handlers = {
    produce: async ({ topic, codec, path, idempotent = false }) => {
      const createPartitioner = Partitioners.DefaultPartitioner;
      const producer = this.kafka.producer({ createPartitioner, idempotent });
      await using _ = await connected(producer);
      for (const records of inSends(readCorpus(path))) {
        const messages = records.map(({ headers, timestampMs, ...record }) => ({
          ...record,
          headers: headersFor(headers),
          timestamp: String(timestampMs),
        }));
        await producer.send({ topic, compression: typeOf(codec), messages, acks: -1 });
      }
    },
    keepProducing: async ({ topic, values }) => {
      const createPartitioner = Partitioners.DefaultPartitioner;
      this.keptProducer ??= this.kafka.producer({ createPartitioner, idempotent: true });
      await this.keptProducer.connect();
      for (const value of values) {
        await this.keptProducer.send({ topic, messages: [{ value, partition: 0 }] });
      }
    },
    read: async ({ topics, maxBytes }) => {
      const limits = maxBytes === undefined ? {} : { maxBytesPerPartition: maxBytes };
      const found: Record<string, Shown[]> = Object.fromEntries(
        Object.keys(topics).map((topic) => [topic, []]),
      );
      const total = Object.values(topics).reduce((sum, count) => sum + count, 0);
      const groupId = `read-${randomUUID()}`;
      const consumer = this.kafka.consumer({ groupId, maxWaitTimeInMs: 100, ...limits });
      await this.consuming(consumer, Object.keys(topics), total, async (topic, message) => {
        found[topic]!.push(shownMessage(message));
      });
      return found;
    },
    createTopic: ({ topic, partitions, replicas, configs }) =>
      this.asAdmin((admin) =>
        admin.createTopics({
          topics: [
            {
              topic,
              numPartitions: partitions,
              replicationFactor: replicas,
              configEntries: Object.entries(configs).map(([name, value]) => ({ name, value })),
            },
          ],
        }),
      ),
    listTopics: () => this.asAdmin((admin) => admin.listTopics()),
    describeTopic: ({ topic }) =>
      this.asAdmin(async (admin) => {
        const { topics } = await admin.fetchTopicMetadata({ topics: [topic] });
        const byId = topics[0]!.partitions.toSorted((a, b) => a.partitionId - b.partitionId);
        return byId.map(({ leader, replicas, isr }) => ({ leader, replicas, isr }));
      }),
    describeConfigs: ({ topic }) =>
      this.asAdmin(async (admin) => {
        const { resources } = await admin.describeConfigs({
          includeSynonyms: false,
          resources: [{ type: TOPIC, name: topic }],
        });
        const entries = resources[0]!.configEntries;
        return Object.fromEntries(entries.map((entry) => [entry.configName, entry.configValue]));
      }),
    alterConfig: ({ topic, name, value }) =>
      this.asAdmin((admin) =>
        admin.alterConfigs({
          validateOnly: false,
          resources: [{ type: TOPIC, name: topic, configEntries: [{ name, value }] }],
        }),
      ),
    createPartitions: ({ topic, count }) =>
      this.asAdmin((admin) => admin.createPartitions({ topicPartitions: [{ topic, count }] })),
    deleteTopic: ({ topic }) => this.asAdmin((admin) => admin.deleteTopics({ topics: [topic] })),
    consumeGroup: async ({ topic, group, count }) => {
      const values: string[] = [];
      const consumer = this.kafka.consumer({ groupId: group, maxWaitTimeInMs: 100 });
      await this.consuming(consumer, [topic], count, async (_, { value, offset }, partition) => {
        values.push(String(value));
        const next = String(Number(offset) + 1);
        await consumer.commitOffsets([{ topic, partition, offset: next }]);
      });
      return values;
    },
    consumePattern: async ({ pattern, group, count }) => {
      const values: string[] = [];
      const consumer = this.kafka.consumer({ groupId: group, maxWaitTimeInMs: 100 });
      await this.consuming(consumer, [new RegExp(`^${pattern}`)], count, async (_, { value }) =>
        values.push(String(value)),
      );
      return values;
    },
    committed: ({ topic, group, partitions }) =>
      this.asAdmin(async (admin) => {
        const [found] = await admin.fetchOffsets({ groupId: group, topics: [topic] });
        return Array.from({ length: partitions }, (_, at) =>
          Number(found!.partitions.find(({ partition }) => partition === at)?.offset ?? -1),
        );
      }),
    listGroups: () =>
      this.asAdmin(async (admin) =>
        (await admin.listGroups()).groups.map(({ groupId }) => groupId),
      ),
    describeGroup: ({ group }) =>
      this.asAdmin(async (admin) => (await admin.describeGroups([group])).groups[0]!.state),
    deleteGroup: ({ group }) => this.asAdmin((admin) => admin.deleteGroups([group])),
    offsets: ({ topic }) =>
      this.asAdmin(async (admin) => {
        const [first] = await admin.fetchTopicOffsets(topic);
        return { low: Number(first!.low), high: Number(first!.high) };
      }),
    // If no record is at or after the timestamp, both clients return the log end offset. Convert
    // that result to -1.
    offsetForTime: ({ topic, timestamp }) =>
      this.asAdmin(async (admin) => {
        const [first] = await admin.fetchTopicOffsetsByTimestamp(topic, timestamp);
        const [ends] = await admin.fetchTopicOffsets(topic);
        return first!.offset === ends!.high ? -1 : Number(first!.offset);
      }),
    readToEnd: async (wanted) => (await this.readToEnd(wanted)).map(({ offset }) => Number(offset)),
    readCommitted: async (wanted) =>
      (await this.readToEnd(wanted)).map(({ value }) => String(value)),
    readFrom: async ({ topic, offset }) => {
      let value = '';
      const groupId = `seek-${randomUUID()}`;
      const consumer = this.kafka.consumer({ groupId, maxWaitTimeInMs: 100 });
      const didSeek = { yet: false };
      await this.consuming(consumer, [topic], 2, async (_, message, partition) => {
        if (didSeek.yet && Number(message.offset) !== offset) return false;
        value = String(message.value);
        if (!didSeek.yet) consumer.seek({ topic, partition, offset: String(offset) });
        didSeek.yet = true;
        return true;
      });
      return value;
    },
  };

  /**
   * Reads the topic from the beginning up to offset `end`. Both kafkajs and the Flotilla client
   * default to read_committed, so this also implements the `readCommitted` operation.
   */
  private async readToEnd({ topic, end }: Arguments<'readToEnd'>): Promise<KafkaMessage[]> {
    const consumer = this.kafka.consumer({ groupId: `end-${randomUUID()}`, maxWaitTimeInMs: 100 });
    await using _ = await connected(consumer);
    await consumer.subscribe({ topics: [topic], fromBeginning: true });
    const found: KafkaMessage[] = [];
    const atEnd = deferred<void>();
    let last = '';
    const complain = (): void =>
      atEnd.reject(new Error(`the consumer stopped at ${last}, before the end offset ${end}`));
    const patience = setTimeout(complain, WAIT_MS_MAX);
    consumer.on(consumer.events.END_BATCH_PROCESS, ({ payload }) => {
      last = payload.lastOffset;
      if (Number(last) + 1 >= end) atEnd.resolve();
    });
    try {
      await consumer.run({
        eachMessage: async ({ message }) => void found.push(message),
      });
      await atEnd.promise;
    } finally {
      clearTimeout(patience);
    }
    return found;
  }

  /**
   * Passes each consumed message to `take`, and stops after `count` messages. A message does not
   * count if `take` returns false for it.
   */
  private async consuming(
    consumer: Consumer,
    topics: (string | RegExp)[],
    count: number,
    take: (topic: string, message: KafkaMessage, partition: number) => Promise<unknown>,
  ): Promise<void> {
    await using _ = await connected(consumer);
    await consumer.subscribe({ topics, fromBeginning: true });
    const all = deferred<void>();
    let taken = 0;
    const patience = setTimeout(
      () => all.reject(new Error(`${taken} of ${count} records came`)),
      WAIT_MS_MAX,
    );
    await consumer.run({
      autoCommit: false,
      eachMessage: async ({ topic, message, partition }) => {
        if (taken === count) return;
        try {
          if ((await take(topic, message, partition)) !== false) taken += 1;
        } catch (error) {
          all.reject(error);
        }
        if (taken === count) all.resolve();
      },
    });
    try {
      await all.promise;
    } finally {
      clearTimeout(patience);
    }
  }

  private async asAdmin<T>(run: (admin: ReturnType<Kafka['admin']>) => Promise<T>): Promise<T> {
    const admin = this.kafka.admin();
    await using _ = await connected(admin);
    return await run(admin);
  }
}

async function connected(
  client: Pick<Producer, 'connect' | 'disconnect'>,
): Promise<AsyncDisposable> {
  await client.connect();
  return { [Symbol.asyncDispose]: () => client.disconnect() };
}

function* inSends(records: readonly InteropRecord[]): Iterable<InteropRecord[]> {
  let send: InteropRecord[] = [];
  for (const record of records) {
    const isAlone = (record.value?.length ?? 0) >= ALONE_BYTES;
    if (send.length === SEND_RECORDS || (isAlone && send.length > 0)) {
      yield send;
      send = [];
    }
    send.push(record);
  }
  if (send.length > 0) yield send;
}

const TRAITS = {
  exceptions: [
    'headers with the same name are grouped together, even if other headers were between them',
  ],
  writable: (record: InteropRecord) => ({ ...record, headers: grouped(record.headers) }),
  visible: (record: Shown) => ({ ...record, h: grouped(record.h) }),
};

const THEIR_TRAITS = {
  ...TRAITS,
  exceptions: [...TRAITS.exceptions, 'a header without a value cannot be written (it can be read)'],
  writable: (record: InteropRecord) => TRAITS.writable(withoutNullHeaders(record)),
};

function handlersOf(kafka: Kafka): Handlers {
  return { ...new KafkajsShaped(kafka).handlers, ...kafkajsTransactions(kafka) };
}

export function kafkajsClient(brokers: string[]): InteropClient {
  plugIn();
  const kafka = new TheirKafka({
    brokers,
    logLevel: logLevel.NOTHING,
    connectionTimeout: WAIT_MS_MAX,
  });
  const traits = { ...THEIR_TRAITS, name: 'kafkajs', version: versionOf('kafkajs') };
  const logIn = topicsOf(({ kafka: address, ...login }) => {
    const { ssl, sasl } = secured(login);
    return new TheirKafka({
      brokers: [address],
      logLevel: logLevel.NOTHING,
      ssl,
      sasl: sasl as SASLOptions,
    });
  });
  return localClient(traits, { ...handlersOf(kafka), logIn });
}

export function flotillaClient(urls: string[]): InteropClient {
  const kafka = new OurKafka({ brokers: urls, logLevel: 0 }) as unknown as Kafka;
  const traits = { ...TRAITS, name: 'flotilla', version: 'flotilla/client' };
  const logIn = topicsOf(({ webSocket, ...login }) => {
    const ours = new OurKafka({ brokers: [webSocket], logLevel: 0, ...secured(login) });
    return ours as unknown as Kafka;
  });
  return localClient(traits, { ...handlersOf(kafka), logIn });
}

type Login = Arguments<'logIn'>;

function topicsOf(open: (login: Login) => Kafka): NonNullable<Handlers['logIn']> {
  return async (login) => {
    const admin = open(login).admin({ retry: { retries: 1 } });
    await admin.connect();
    try {
      return await admin.listTopics();
    } finally {
      await admin.disconnect();
    }
  };
}

/**
 * Returns the `ssl` and `sasl` options for a login. kafkajs and the Flotilla client accept the same
 * options.
 */
function secured({
  caFile,
  mechanism,
  user: username,
  secret,
}: Pick<Login, 'caFile' | 'mechanism' | 'user' | 'secret'>): {
  readonly ssl: { readonly ca: string };
  readonly sasl: OurSasl;
} {
  const ssl = { ca: readFileSync(caFile, 'utf8') };
  if (mechanism === 'OAUTHBEARER') {
    const oauthBearerProvider = async () => ({ value: secret });
    return { ssl, sasl: { mechanism: 'oauthbearer', oauthBearerProvider } };
  }
  const name = mechanism.toLowerCase() as 'plain' | 'scram-sha-256' | 'scram-sha-512';
  return { ssl, sasl: { mechanism: name, username, password: secret } };
}
