/** The applications that are migrated. They use kafkajs against either cluster. */
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import kafkajs, { type Admin, type EachMessagePayload, type Kafka, type Producer } from 'kafkajs';

const { ConfigResourceTypes, logLevel, Partitioners } = kafkajs;
const PRODUCER = { createPartitioner: Partitioners.DefaultPartitioner };
const RECORDS_PER_REQUEST = 30;
const PAUSE_MS = 100;

export interface Running {
  stop(): Promise<void>;
}

export class Clients {
  readonly admin: Admin;
  readonly producer: Producer;
  private readonly kafka: Kafka;

  constructor(brokers: readonly string[]) {
    const timeouts = { connectionTimeout: 10_000, retry: { retries: 20, maxRetryTime: 1000 } };
    this.kafka = new kafkajs.Kafka({
      brokers: [...brokers],
      logLevel: logLevel.NOTHING,
      ...timeouts,
    });
    this.admin = this.kafka.admin();
    this.producer = this.kafka.producer(PRODUCER);
  }

  async connect(): Promise<void> {
    await Promise.all([this.admin.connect(), this.producer.connect()]);
  }

  /** Writes numbered records, and adds their values to `acknowledged`. */
  produce(topic: string, acknowledged: string[]): Running {
    const stop = new AbortController();
    const run = async (): Promise<void> => {
      while (!stop.signal.aborted) {
        const values = Array.from({ length: RECORDS_PER_REQUEST }, (_, at) =>
          String(acknowledged.length + at),
        );
        const messages = values.map((value) => ({ key: value, value, headers: { id: value } }));
        await this.producer.send({ topic, messages });
        acknowledged.push(...values);
        await sleep(PAUSE_MS);
      }
    };
    const running = run();
    return { stop: () => (stop.abort(), running) };
  }

  /**
   * Writes each value in its own transaction. The transaction is aborted if the value is the string
   * 'aborted', and committed otherwise.
   */
  async transact(topic: string, values: readonly string[]): Promise<void> {
    const producer = this.kafka.producer({ ...PRODUCER, transactionalId: topic });
    await producer.connect();
    for (const value of values) {
      const transaction = await producer.transaction();
      await transaction.send({ topic, messages: [{ value }] });
      await (value === 'aborted' ? transaction.abort() : transaction.commit());
    }
    await producer.disconnect();
  }

  /** A group without committed offsets starts at the beginning. */
  async consume(
    groupId: string,
    topic: string,
    take: (payload: EachMessagePayload) => void,
  ): Promise<Running> {
    const consumer = this.kafka.consumer({ groupId, maxWaitTimeInMs: 500 });
    await consumer.connect();
    await consumer.subscribe({ topic, fromBeginning: true });
    await consumer.run({ eachMessage: (payload) => Promise.resolve(take(payload)) });
    return { stop: () => consumer.disconnect() };
  }

  /**
   * Reads the topic until `wait` resolves. The group id starts with `console-consumer-`, so that
   * MirrorMaker does not mirror this group's offsets.
   */
  async read(
    topic: string,
    wait: (records: readonly EachMessagePayload[]) => Promise<unknown>,
  ): Promise<EachMessagePayload[]> {
    const records: EachMessagePayload[] = [];
    const groupId = `console-consumer-${randomUUID()}`;
    const consumer = await this.consume(groupId, topic, (record) => records.push(record));
    try {
      await wait(records);
    } finally {
      await consumer.stop();
    }
    return records;
  }

  async configsOf(name: string, configNames: string[]): Promise<Record<string, string>> {
    const { resources } = await this.admin.describeConfigs({
      resources: [{ type: ConfigResourceTypes.TOPIC, name, configNames }],
      includeSynonyms: false,
    });
    const entries = resources[0]!.configEntries;
    return Object.fromEntries(entries.map((entry) => [entry.configName, entry.configValue]));
  }

  /** The number of records that the group has not read, or undefined if an offset is missing. */
  async lagOf(groupId: string, topic: string): Promise<number | undefined> {
    const [committed] = await this.admin.fetchOffsets({ groupId, topics: [topic] });
    const offsets = committed!.partitions.map(({ offset }) => Number(offset));
    if (offsets.some((offset) => offset < 0)) return undefined;
    const ends = (await this.admin.fetchTopicOffsets(topic)).map(({ high }) => Number(high));
    return sum(ends) - sum(offsets);
  }
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}
