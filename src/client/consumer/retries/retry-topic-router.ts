/**
 * Moves a record to the group's next retry topic each time its handler fails. For example, for the
 * topic `orders` and the group `kitchen`:
 *
 *   orders -- fails --> kitchen.retry.1s -- fails --> kitchen.retry.5s -- fails --> kitchen.parked
 *
 * The record is first written to the next topic and synced by a majority of its replicas. Only then
 * is it marked as processed in the current topic. A crash between the two steps can duplicate the
 * record, but cannot lose it.
 *
 * If the members of a group read different topics, each source gets retry topics of its own, such as
 * `kitchen.retry.1s.orders`, which its members find within seconds. A record in a shared retry topic
 * can still reach a member that has no handler for it. That member forwards it.
 */
import { retryDelayOf, retryTopicOf } from '../../../model/retry-topic.ts';
import { topicNameFault, type TopicPartition } from '../../../model/topic-partition.ts';
import { withTimeout } from '../../../platform/timers.ts';
import { CompressionCodecs } from '../../codecs/compression-codecs.ts';
import { CompressionTypes } from '../../kafkajs-enums.ts';
import { KafkaJSError, KafkaJSNonRetriableError } from '../../errors.ts';
import { createProducer } from '../../producer/producer.ts';
import type { KafkaMessage, MessageHeaders } from '../../types/consumer.ts';
import type { Message, Producer } from '../../types/producer.ts';
import type { ConsumerContext } from '../consumer-context.ts';
import type { RunnerHost } from '../runner-host.ts';
import { MoveFailure } from '../handler-failure-policy.ts';
import type { ShutdownDeadline } from '../shutdown-deadline.ts';
import type { RetryTopics, SubscribedTopics } from '../subscribed-topics.ts';
import { TopicPartitionMap } from '../topic-partition-map.ts';
import {
  factsIn,
  groupParkedKey,
  isRetryHeader,
  KEY_HEADER,
  NO_VALUE_HEADER,
  parkedId,
  type RetryFacts,
  toHeaders,
} from './retry-headers.ts';
import { openRetryTopics, repairTopic, type WantedTopics } from './retry-topics.ts';

/**
 * A retried record as the application's handler sees it: as it was in its original topic, not as it
 * is stored in the retry topic.
 */
export interface AttemptedRecord extends TopicPartition {
  readonly message: KafkaMessage;
  /** The attempt number, starting at 1. */
  readonly attempt: number;
  /** Set if this member does not read the record's topic. `message` is then the stored one. */
  readonly forwardTo?: string;
}

interface RouterModules {
  readonly context: ConsumerContext;
  readonly topics: SubscribedTopics;
  readonly deadline: ShutdownDeadline;
}

/**
 * The timeout for writing to a retry topic. It is short because a stopping consumer waits for this
 * write, and orchestrators kill a process after 30 s.
 */
const WRITE_MS_MAX = 10_000;
/** A copy that has not been sent by then is dropped, because the next attempt writes another. */
const DELIVERY_MS_MAX = 8000;
const CLOSE_MS_MAX = 1000;
/**
 * Values larger than this are compressed when they are written to a retry topic, because a record
 * that arrived compressed might otherwise exceed that topic's size limit.
 */
const PLAIN_BYTES_MAX = 64 * 1024;
const MEMBERS_AGE_MS_MAX = 10_000;
const TOPICS_CACHED_MAX = 10_000;
const { GZIP } = CompressionTypes;

export class RetryTopicRouter {
  private readonly context: ConsumerContext;
  private readonly modules: RouterModules;
  private readonly options: WantedTopics;
  private readonly producer: Producer;
  /** Caches `retryDelayOf`, which is needed for every record. Null for other topics. */
  private readonly delaysMs = new Map<string, number | null>();
  /**
   * When the next record of each partition is due for its retry, on the monotonic clock, so that
   * adjustments of the system clock have no effect.
   */
  private readonly next = new TopicPartitionMap<{ offset: string; dueMs: number }>();
  /** The retry topics of single sources that this member has tried to create. */
  private readonly created = new Map<string, Promise<unknown>>();
  /** The topics that each member of the group reads. */
  private members: { atMs: number; topics: Promise<(readonly string[])[]> } | undefined;
  /** The delays of all of the group's retry topics. */
  private knownDelaysMs: readonly number[] = [];
  private parkedKeyOf = parkedId;
  private connecting: Promise<void> | undefined;

  constructor(modules: RouterModules, options: WantedTopics) {
    const { context } = modules;
    this.context = context;
    this.modules = modules;
    this.options = options;
    this.producer = createProducer(context.client, {
      allowAutoTopicCreation: false,
      deliveryTimeoutMs: DELIVERY_MS_MAX,
    });
  }

  /** Creates any missing retry topics, and returns those that the consumer must read. */
  async open(): Promise<RetryTopics> {
    const { groupId, parkIn, delaysMs: own } = this.options;
    const { topics } = this.modules;
    if (own.length > 0 && topics.named.includes(parkIn)) {
      throw new KafkaJSNonRetriableError(
        `This consumer cannot subscribe to ${parkIn}: its own parked records would come back to it.`,
      );
    }
    const { delays: readable, mayCompact } = await openRetryTopics(
      this.context.cluster,
      this.options,
      topics.sources,
    );
    if (mayCompact) this.parkedKeyOf = groupParkedKey;
    const { delaysMs } = readable;
    this.knownDelaysMs = delaysMs;
    return {
      namesFor: (sources) =>
        [undefined, ...sources].flatMap((source) =>
          delaysMs.map((ms) => retryTopicOf(groupId, ms, source)),
        ),
      checkAccess: () => void readable.check(),
      isReserved: (topic) => topic === parkIn || retryDelayOf(groupId, topic) !== undefined,
    };
  }

  /**
   * Disconnects the producer that writes to the retry topics. Call this only when no handler is
   * running. A write to a retry topic might still be in flight, but it is safe to abandon, because
   * the original record will be delivered again.
   */
  async close(): Promise<void> {
    const { clock } = this.context.platform;
    // After the timeout, the producer continues to disconnect in the background.
    const disconnected = this.producer.disconnect().catch(() => undefined);
    await withTimeout(clock, CLOSE_MS_MAX, disconnected, () => undefined);
  }

  isOwn(topic: string): boolean {
    return this.delayOf(topic) !== null;
  }

  /**
   * Reconstructs the original record from a record in a retry topic. Returns undefined for a record
   * that has never failed. `failuresInPlace` is added to its attempt.
   */
  read(
    { topic }: TopicPartition,
    message: KafkaMessage,
    failuresInPlace: number,
  ): AttemptedRecord | undefined {
    const delayMs = this.delayOf(topic);
    const facts = delayMs === null ? undefined : factsOf(message);
    if (delayMs === null || facts === undefined) return undefined;
    const { topic: source, partition, offset, timestamp, failures } = facts;
    const record = { topic: source, partition, attempt: failures + failuresInPlace + 1 };
    if (!this.modules.topics.covers(source)) {
      const forwardTo = retryTopicOf(this.options.groupId, delayMs, source);
      // Only a forged source gives a name that is illegal, or that of the topic which it is in.
      const isValid = forwardTo !== topic && topicNameFault(forwardTo) === undefined;
      return isValid ? { ...record, message, forwardTo } : undefined;
    }
    const headers = withoutFacts(message.headers);
    return { ...record, message: { ...message, offset, timestamp, headers } };
  }

  /** See `RecordInvoker.delayMs`. A record that must be forwarded waits in its next topic. */
  delayMs(tp: TopicPartition, message: KafkaMessage, host: Pick<RunnerHost, 'isPaused'>): number {
    const delayMs = this.delayOf(tp.topic);
    const facts = delayMs === null ? undefined : factsOf(message);
    if (facts === undefined || !this.modules.topics.covers(facts.topic)) return 0;
    if (host.isPaused(facts)) return Infinity;
    const { clock } = this.context.platform;
    let next = this.next.get(tp);
    if (next?.offset !== message.offset) {
      // Cap the wait at the retry topic's delay. The due time was set by the process that wrote
      // the record, and that process's clock might be ahead of ours.
      const leftMs = Math.min((facts.dueMs ?? 0) - clock.now(), delayMs!);
      next = { offset: message.offset, dueMs: clock.monotonic() + leftMs };
      this.next.set(tp, next);
    }
    return next.dueMs - clock.monotonic();
  }

  /**
   * Writes a failed record to its next retry topic, or to the dead-letter topic if it has none or
   * `isLast` is set. Rejects with MoveFailure.
   */
  async handOver(record: AttemptedRecord, reason: string, isLast: boolean): Promise<void> {
    const { groupId, delaysMs, parkIn } = this.options;
    const { topic, partition, message, attempt: failures } = record;
    const { offset, timestamp } = message;
    const facts = { topic, partition, offset, timestamp, failures, reason };
    const delayMs = isLast ? undefined : delaysMs[failures - 1];
    if (delayMs === undefined) {
      // The consumer does not read a retry topic that it is not allowed to describe.
      const read = this.knownDelaysMs.filter((ms) =>
        this.modules.topics.has(retryTopicOf(groupId, ms)),
      );
      const retryIn = retryTopicOf(groupId, Math.min(...read, ...delaysMs));
      const parked = { ...facts, retryIn };
      await this.move(record, parkIn, parkedMessage(message, parked, this.parkedKeyOf(parked)));
      const logged = { topic, partition, offset, recordTimestamp: timestamp, failures, reason };
      return this.context.logger.warn(`Parked a record in ${parkIn}`, logged);
    }
    const own = retryTopicOf(groupId, delayMs, topic);
    const usesOwn = this.modules.topics.has(own) || (await this.inTime(this.separate(record, own)));
    const target = usesOwn ? own : retryTopicOf(groupId, delayMs);
    const dueMs = this.context.platform.clock.now() + delayMs;
    await this.move(record, target, retriedMessage(message, { ...facts, dueMs }));
  }

  /** Copies the record with its timestamp, from which the brokers tell whether it is due. */
  async forward(record: AttemptedRecord): Promise<void> {
    const { key, value, headers, timestamp } = record.message;
    const topic = record.forwardTo!;
    await this.inTime(this.create(record, topic));
    await this.move(record, topic, { key, value, headers, timestamp });
  }

  /**
   * Creates the source's own retry topic if another member does not read that source, and resolves
   * with true if it then exists. Pausing that member would stop the retries in a shared topic.
   */
  private async separate(record: AttemptedRecord, own: string): Promise<boolean> {
    const { cluster, platform } = this.context;
    const { groupId } = this.options;
    const nowMs = platform.clock.monotonic();
    if (this.members === undefined || nowMs - this.members.atMs > MEMBERS_AGE_MS_MAX) {
      const topics = cluster
        .request(
          'DescribeGroups',
          (broker) => broker.group<'inspect'>({ kind: 'inspect', groupId }),
          { retry: false },
        )
        .then(({ members }) => members.map((member) => member.topics));
      this.members = { atMs: nowMs, topics };
    }
    if ((await this.members.topics).every((topics) => topics.includes(record.topic))) return false;
    await this.create(record, own);
    return Boolean((await cluster.topics.countPartitions([own])).get(own));
  }

  private create(record: AttemptedRecord, topic: string): Promise<unknown> {
    if (!this.created.has(topic)) {
      this.context.logger.info(
        `The retries of ${record.topic} wait in ${topic}, because the group reads other topics too`,
      );
      this.created.set(topic, this.repair(record, topic));
    }
    return this.created.get(topic)!;
  }

  /** Resolves with undefined if `work` fails, or if the consumer is stopping and its time is up. */
  private inTime<T>(work: Promise<T>): Promise<T | undefined> {
    return this.modules.deadline.run(() => work).catch(() => undefined);
  }

  private delayOf(topic: string): number | null {
    let delayMs = this.delaysMs.get(topic);
    if (delayMs !== undefined) return delayMs;
    if (this.delaysMs.size >= TOPICS_CACHED_MAX) this.delaysMs.clear();
    delayMs = retryDelayOf(this.options.groupId, topic) ?? null;
    this.delaysMs.set(topic, delayMs);
    return delayMs;
  }

  private async move(record: AttemptedRecord, target: string, message: Message): Promise<void> {
    const { platform, logger } = this.context;
    const write = (): Promise<void> =>
      withTimeout(platform.clock, WRITE_MS_MAX, this.write(target, message), () => {
        throw new KafkaJSError('No broker confirmed the write in time.');
      });
    try {
      await this.modules.deadline.run(() =>
        write().catch(async (error: unknown) => {
          if (!(await this.repair(record, target))) throw error;
          await write();
        }),
      );
    } catch (error) {
      const { topic, partition } = record;
      logger.error(
        `Could not write to ${target}, so the record is retried in place: ${(error as Error).message}`,
        { topic, partition, offset: record.message.offset },
      );
      throw new MoveFailure(error as Error, { cause: error });
    }
  }

  /** Resolves with true if it has changed something, so that another write may succeed. */
  private repair({ topic: source, message }: AttemptedRecord, topic: string): Promise<boolean> {
    const { cluster, platform, logger } = this.context;
    const parts = [message.key, message.value, ...Object.entries(message.headers).flat(2)];
    const bytes = parts.reduce((sum, part) => sum + (part?.length ?? 0), 0);
    const repaired = repairTopic(cluster, this.options, { topic, source, bytes }).catch(
      (error: Error) => {
        logger.warn(`Could not create ${topic} or raise its max.message.bytes: ${error.message}`);
        return false;
      },
    );
    return withTimeout(platform.clock, WRITE_MS_MAX, repaired, () => false);
  }

  private async write(topic: string, message: Message): Promise<void> {
    // Connect lazily, because most consumers never need the producer.
    this.connecting ??= this.producer.connect().catch((error: unknown) => {
      this.connecting = undefined;
      throw error;
    });
    await this.connecting;
    const isLong = (message.value?.length ?? 0) > PLAIN_BYTES_MAX;
    const compression = isLong && CompressionCodecs[GZIP] ? GZIP : CompressionTypes.None;
    await this.producer.send({ topic, compression, messages: [message] });
  }
}

function retriedMessage({ key, value, headers }: KafkaMessage, facts: RetryFacts): Message {
  return { key, value, headers: { ...withoutFacts(headers), ...toHeaders(facts) } };
}

function parkedMessage(
  { key, value, headers }: KafkaMessage,
  facts: RetryFacts,
  parkedKey: string,
): Message {
  return {
    key: parkedKey,
    value: value ?? '',
    headers: {
      ...withoutFacts(headers),
      ...toHeaders(facts),
      ...(key !== null && { [KEY_HEADER]: key }),
      ...(value === null && { [NO_VALUE_HEADER]: 'true' }),
    },
  };
}

/** A worker asks whether its next record is due whenever one of the partition's calls ends. */
const parsedFacts = new WeakMap<MessageHeaders, RetryFacts>();

function factsOf({ headers }: KafkaMessage): RetryFacts | undefined {
  const facts = parsedFacts.get(headers) ?? factsIn((name) => [headers[name]].flat()[0]);
  if (facts !== undefined) parsedFacts.set(headers, facts);
  return facts;
}

function withoutFacts(headers: MessageHeaders): MessageHeaders {
  return Object.fromEntries(Object.entries(headers).filter(([name]) => !isRetryHeader(name)));
}
