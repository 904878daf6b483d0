/**
 * Moves a record to the group's next retry topic each time its handler fails. For example, for the
 * topic `orders` and the group `kitchen`:
 *
 *   orders -- fails --> kitchen.retry.1s -- fails --> kitchen.retry.5s -- fails --> kitchen.parked
 *
 * The record is first written to the next topic and synced by a majority of its replicas. Only then
 * is it marked as processed in the current topic. A crash between the two steps can duplicate the
 * record, but cannot lose it.
 */
import type { TopicPartition } from '../../../model/topic-partition.ts';
import { withTimeout } from '../../../platform/timers.ts';
import { CompressionCodecs } from '../../codecs/compression-codecs.ts';
import { CompressionTypes } from '../../kafkajs-enums.ts';
import { KafkaJSError } from '../../errors.ts';
import { createProducer } from '../../producer/producer.ts';
import type { KafkaMessage, MessageHeaders } from '../../types/consumer.ts';
import type { IHeaders, Message, Producer } from '../../types/producer.ts';
import type { ConsumerContext } from '../consumer-context.ts';
import { isFinal, reasonOf } from '../handler-failure-policy.ts';
import {
  factsIn,
  isRetryHeader,
  KEY_HEADER,
  NO_VALUE_HEADER,
  parkedId,
  type RetryFacts,
  toHeaders,
} from './retry-headers.ts';
import { openRetryTopics, retryTopicOf, type WantedTopics } from './retry-topics.ts';

/**
 * A retried record as the application's handler sees it: as it was in its original topic, not as it
 * is stored in the retry topic.
 */
export interface AttemptedRecord extends TopicPartition {
  readonly message: KafkaMessage;
  /** The attempt number, starting at 1. */
  readonly attempt: number;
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
const { GZIP } = CompressionTypes;

export class RetryTopicRouter {
  private readonly context: ConsumerContext;
  private readonly options: WantedTopics;
  private readonly producer: Producer;
  private readonly topics = new Map<string, number>();
  /**
   * When each record is due for its retry, on the monotonic clock, so that adjustments of the
   * system clock have no effect.
   */
  private readonly dueMs = new WeakMap<KafkaMessage, number>();
  private connecting: Promise<void> | undefined;

  constructor(context: ConsumerContext, options: WantedTopics) {
    this.context = context;
    this.options = options;
    this.producer = createProducer(context.client, {
      allowAutoTopicCreation: false,
      deliveryTimeoutMs: DELIVERY_MS_MAX,
    });
  }

  /**
   * Creates any missing retry topics. Resolves with all of the group's retry topics, which the
   * consumer must read in addition to `sources`.
   */
  async open(sources: readonly string[]): Promise<readonly string[]> {
    const { groupId, delaysMs } = this.options;
    const names = await openRetryTopics(this.context.cluster, this.options, sources);
    const known = new Map(delaysMs.map((ms) => [retryTopicOf(groupId, ms), ms]));
    for (const name of names) this.topics.set(name, known.get(name) ?? Infinity);
    return names;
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
    return this.topics.has(topic);
  }

  /**
   * Reconstructs the original record from a record in a retry topic. Returns undefined for a record
   * that has never failed.
   */
  read({ topic }: TopicPartition, message: KafkaMessage): AttemptedRecord | undefined {
    const facts = this.isOwn(topic) ? factsOf(message) : undefined;
    if (facts === undefined) return undefined;
    const { offset, timestamp, failures } = facts;
    const headers = withoutFacts(message.headers);
    return {
      topic: facts.topic,
      partition: facts.partition,
      message: { ...message, offset, timestamp, headers },
      attempt: failures + 1,
    };
  }

  /**
   * Returns how long to wait before a record is due for its retry, or Infinity while the record's
   * original partition is paused.
   */
  delayMs(
    { topic }: TopicPartition,
    message: KafkaMessage,
    isPaused: (tp: TopicPartition) => boolean,
  ): number {
    const delayMs = this.topics.get(topic);
    const facts = delayMs === undefined ? undefined : factsOf(message);
    if (delayMs === undefined || facts === undefined) return 0;
    if (isPaused(facts)) return Infinity;
    const { clock } = this.context.platform;
    let dueMs = this.dueMs.get(message);
    if (dueMs === undefined) {
      // Cap the wait at the retry topic's configured delay. The due time was set by the process
      // that wrote the record, and that process's clock might be ahead of ours.
      const leftMs = Math.min((facts.dueMs ?? 0) - clock.now(), delayMs);
      dueMs = clock.monotonic() + leftMs;
      this.dueMs.set(message, dueMs);
    }
    return dueMs - clock.monotonic();
  }

  /**
   * Writes a failed record to the next retry topic, or to the topic for parked records (the dead
   * letter topic) if it is not to be retried again. If the write fails, this always rejects with a
   * retriable error.
   */
  async handOver(record: AttemptedRecord, failure: unknown): Promise<void> {
    const { groupId, delaysMs, parkIn } = this.options;
    const reason = reasonOf(failure);
    const delayMs = isFinal(failure) ? undefined : delaysMs[record.attempt - 1];
    const { topic, partition, message, attempt: failures } = record;
    const { offset, timestamp } = message;
    const facts = { topic, partition, offset, timestamp, failures, reason };
    const isLast = delayMs === undefined;
    const target = isLast ? parkIn : retryTopicOf(groupId, delayMs);
    const next = isLast
      ? parkedMessage(message, { ...facts, retryIn: retryTopicOf(groupId, Math.min(...delaysMs)) })
      : retriedMessage(message, { ...facts, dueMs: this.context.platform.clock.now() + delayMs });
    try {
      const { clock } = this.context.platform;
      await withTimeout(clock, WRITE_MS_MAX, this.write(target, next), () => {
        throw new KafkaJSError('No broker confirmed the write in time.');
      });
    } catch (error) {
      const { message: why } = error as Error;
      this.context.logger.error(
        `Could not write to ${target}, so the record is retried in place, which blocks its key: ${why}`,
        { topic, partition, offset },
      );
      throw new KafkaJSError(error as Error, { retriable: true, cause: error });
    }
    if (!isLast) return;
    const logged = { topic, partition, offset, recordTimestamp: timestamp, failures, reason };
    this.context.logger.warn(`Parked a record in ${parkIn}`, logged);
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
  return { key, value, headers: { ...sendable(headers), ...toHeaders(facts) } };
}

function parkedMessage({ key, value, headers }: KafkaMessage, facts: RetryFacts): Message {
  return {
    key: parkedId(facts),
    value: value ?? '',
    headers: {
      ...sendable(headers),
      ...toHeaders(facts),
      ...(key !== null && { [KEY_HEADER]: key }),
      ...(value === null && { [NO_VALUE_HEADER]: 'true' }),
    },
  };
}

function factsOf({ headers }: KafkaMessage): RetryFacts | undefined {
  return factsIn((name) => [headers[name]].flat()[0]);
}

function withoutFacts(headers: MessageHeaders): MessageHeaders {
  return Object.fromEntries(Object.entries(headers).filter(([name]) => !isRetryHeader(name)));
}

function sendable(headers: MessageHeaders): IHeaders {
  return withoutFacts(headers);
}
