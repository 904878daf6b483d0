/**
 * The path from `send` to the partition queues: chooses each message's partition, reserves buffer
 * space, and enqueues the records. Sends to a topic keep their call order, even while its
 * partitions are being looked up.
 */
import type { ProducerIdentity } from '../../model/transaction-types.ts';
import { sleep, withTimeout } from '../../platform/timers.ts';
import type { NewRecord } from '../../record/batch-builder.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { DECOMPRESSED_BYTES_MAX } from '../../record/batch-cursor.ts';
import { protocolError } from '../error-mapping.ts';
import { compressBatch, decompressBatch } from '../codecs/batch-compression.ts';
import { KafkaJSNonRetriableError, KafkaJSStaleTopicMetadataAssignment } from '../errors.ts';
import { wholeNumber } from '../parse-numbers.ts';
import { isRetriable, pauseBefore, retry, unlessAborted } from '../retry.ts';
import type { Message, PartitionMetadata, RecordMetadata } from '../types/producer.ts';
import { bytesMaxOf } from './batch-queue.ts';
import { expired, isTransient, timedOut } from './classify-error.ts';
import type { Delivery, DeliveryOwner } from './delivery.ts';
import { PendingSend } from './pending-send.ts';
import { copyIfBytes, encodeMessage, snapshotOf } from './encode-message.ts';
import { RecordAccumulator, type RecordAccumulatorOptions } from './record-accumulator.ts';
import type { SendOptions } from './producer-batch.ts';
import type { Partitioner } from './partitioners.ts';
import type { ProducerSettings } from './producer-settings.ts';
import { type Budget, budgetOf, heldBytesOf } from './backlog.ts';
import { allLeft, CallQueue, WaitingCall } from './call-queue.ts';
import { SendBuffer, type Space, type Waiter } from './send-buffer.ts';
import { naming, throwWithCallers } from './send-errors.ts';
import type { TopicConnections } from './topic-connections.ts';

interface SendRequest extends Space {
  readonly topic: string;
  messages: readonly Message[];
  /** Undefined while a small send waits. See `detach`. */
  records: readonly NewRecord[] | undefined;
  readonly options: SendOptions;
  readonly signal: AbortSignal | undefined;
  /** True for the most common send, which shares its bookkeeping with others (`SingleSends`). */
  readonly isSingle: boolean;
  /** When `send` was called, on the wall clock and on the monotonic clock. */
  readonly nowMs: number;
  readonly startedMs: number;
}

/** The sends to one topic that wait for its partitions or for buffer space. */
interface TopicQueue extends CallQueue {
  lookup?: Lookup;
}

interface Lookup {
  readonly startedMs: number;
  readonly result: Promise<PartitionMetadata[]>;
  partitions?: PartitionMetadata[];
}

interface SharedParts {
  /** Set, like `accumulator`, for the sender of one transaction. */
  readonly buffer?: SendBuffer;
  readonly accumulator?: Pick<RecordAccumulatorOptions, 'identify'>;
  readonly topics?: Set<string>;
  /** Set if typed topics share the producer. Each topic then has its own buffer too. */
  readonly connections?: TopicConnections | undefined;
}

/** The retry limit for a topic that does not exist, or does not exist yet. */
const TOPIC_RETRIES_MAX = 5;
/**
 * Sends that get buffer space within this time of each other share one metadata request, and fail
 * together if the topic is unknown.
 */
const SHARED_LOOKUP_MS = 200;
/** The measured heap of a pending send of one record, apart from the record. */
const SINGLE_BYTES = 512;
/** The heap for each of these: any other send, a typed topic or transaction, and waiting. */
const LAYER_BYTES = 1536;
/** The size of a block of Node's buffer pool. A larger send fills the blocks that it keeps alive. */
const DETACHED_BYTES_MAX = 64 * 1024;

export class RecordSender implements DeliveryOwner {
  readonly buffer: SendBuffer;
  private readonly budget: Budget;
  private readonly cluster: Cluster;
  readonly settings: ProducerSettings;
  readonly partitioner: Partitioner;
  private readonly accumulator: RecordAccumulator;
  /** A queue for each topic that has waiting sends. */
  private readonly queues = new Map<string, TopicQueue>();
  private readonly connections: TopicConnections | undefined;
  /** With `connections`, the buffers in use. A stalled topic leaves room for the others. */
  private readonly buffers = new Map<string, SendBuffer>();
  private readonly deliveries = new Set<Delivery>();
  /** Collects the topics of a transaction. */
  private readonly topics: Set<string> | undefined;
  /** Aborted by `close`. */
  lifetime = new AbortController();

  constructor(
    cluster: Cluster,
    settings: ProducerSettings,
    partitioner: Partitioner,
    given?: SharedParts,
  ) {
    this.cluster = cluster;
    this.settings = settings;
    this.partitioner = partitioner;
    this.topics = given?.topics;
    const { toBytes } = cluster.options.platform;
    this.budget = budgetOf(cluster.options.platform.clock, settings);
    this.buffer = given?.buffer ?? new SendBuffer(this.budget);
    const connections = (this.connections = given?.connections);
    this.accumulator = new RecordAccumulator({
      ...settings,
      ...given?.accumulator,
      cluster,
      isolatesInvalidRecords: true,
      bufferedBytes: (topic) => (this.buffers.get(topic) ?? this.buffer).usedBytes,
      connections: connections && {
        clusterOf: (topic, pinned) => this.clusterOf(topic, pinned),
        holds: (topic) => connections.holds(topic),
      },
      compress: (type, batch) => compressBatch(type, batch, toBytes),
      decompress: (batch) => decompressBatch(batch, toBytes),
      refreshTopic: (topic) => {
        cluster.topics.forget(topic);
        return this.partitionsOf(topic);
      },
    });
  }

  /**
   * Creates a sender for one transaction. The new sender shares this sender's buffer, but starts
   * its sequence numbers at 0.
   *
   * The sender calls the `writes` callback before it sends the first batch to each partition. This
   * notifies the caller that the transaction has started writing.
   */
  inEpoch(identity: ProducerIdentity, writes: () => void, topics: Set<string>): RecordSender {
    const { cluster, settings, partitioner, buffer } = this;
    const identify = async (spentId: number | undefined): Promise<ProducerIdentity> => {
      writes();
      if (spentId === undefined) return identity;
      throw new KafkaJSNonRetriableError(
        'Earlier records of this transaction have failed; abort it.',
      );
    };
    return new RecordSender(cluster, settings, partitioner, {
      buffer,
      topics,
      accumulator: { identify },
    });
  }

  /**
   * Resolves with one entry per partition, in the order in which the partitions first appear in
   * `messages`. Errors are returned as a rejected promise, never thrown. The method is not declared
   * `async`, because the overhead of `async` is as large as the cost of sending a single record.
   */
  send(
    topic: string,
    messages: readonly Message[],
    options: SendOptions,
    signal?: AbortSignal,
  ): Promise<RecordMetadata[]> {
    try {
      return this.sendPrepared(this.prepare(topic, messages, options, signal));
    } catch (error) {
      return Promise.reject(error);
    }
  }

  /** Encodes the messages for a send. Throws if a message is invalid. */
  prepare(
    topic: string,
    messages: readonly Message[],
    options: SendOptions,
    signal?: AbortSignal,
  ): SendRequest {
    const { clock } = this.cluster.options.platform;
    const nowMs = clock.now();
    const records = encodeAll(messages, nowMs);
    const bytes = bytesMaxOf(records);
    this.topics?.add(topic);
    if (options.compression !== 0 && bytes > DECOMPRESSED_BYTES_MAX) {
      records.forEach((record, at) => checkReadable(record, topic, at));
    }
    const startedMs = clock.monotonic();
    const isSingle = messages.length === 1 && signal === undefined && !options.isTraced;
    const isWrapped = this.connections !== undefined || this.topics !== undefined;
    const callBytes = SINGLE_BYTES + (isSingle ? 0 : LAYER_BYTES) + (isWrapped ? LAYER_BYTES : 0);
    return {
      topic,
      messages,
      records,
      bytes,
      callBytes,
      options,
      signal,
      isSingle,
      nowMs,
      startedMs,
    };
  }

  sendPrepared(sending: SendRequest): Promise<RecordMetadata[]> {
    const { messages, signal } = sending;
    if (messages.length === 0) return Promise.resolve([]);
    try {
      signal?.throwIfAborted();
      const atOnce = this.sendAtOnce(sending);
      if (atOnce !== undefined && sending.isSingle) return atOnce;
      const sent = atOnce ?? this.sendInTurn(sending);
      return (signal ? unlessAborted(sent, signal) : sent).catch(throwWithCallers);
    } catch (error) {
      return Promise.reject(error);
    }
  }

  /**
   * Accepts records again after `close`. Does nothing if already open, because waiting sends are
   * still listening to the current abort signal.
   */
  open(): void {
    if (this.lifetime.signal.aborted) this.lifetime = new AbortController();
  }

  /** Resolves when all earlier sends have succeeded or failed. */
  async flush(): Promise<void> {
    this.accumulator.flush();
    await Promise.all([...this.queues.values()].map(({ calls }) => allLeft(calls)));
    this.accumulator.flush();
    await Promise.all([...this.deliveries].map((delivery) => delivery.end()));
  }

  /**
   * Fails all records that have not been written yet. New records are accepted again after `open`.
   */
  close(error: Error): void {
    this.lifetime.abort(error);
    this.accumulator.close(error);
  }

  /**
   * Enqueues the records immediately if possible. Returns undefined if the send has to wait for
   * earlier sends, topic metadata or buffer space.
   */
  private sendAtOnce(sending: SendRequest): Promise<RecordMetadata[]> | undefined {
    const { topic } = sending;
    if (this.queues.has(topic)) return undefined;
    const partitions = this.cluster.topics.fresh(topic);
    if (partitions === undefined) return undefined;
    const chosen = this.assign(sending, partitions);
    if (!areKnown(chosen, partitions) || !this.bufferOf(topic).tryReserve(sending))
      return undefined;
    return this.dispatch(sending, chosen);
  }

  /** The send reserves buffer space first, and then waits for the partitions. */
  private sendInTurn(sending: SendRequest): Promise<RecordMetadata[]> {
    const { topic, bytes, callBytes, startedMs } = sending;
    const buffer = this.bufferOf(topic);
    const queue = this.queueOf(topic);
    /** Set once the send has its space. */
    let lookup: Lookup | undefined;
    let wake: (() => void) | undefined;
    const heldBytes = heldBytesOf(sending.messages) + callBytes + LAYER_BYTES;
    const call: WaitingCall<number[], RecordMetadata[]> = new WaitingCall(
      queue,
      heldBytes,
      sending.signal,
      {
        prepare: async () => {
          if (!lookup) await new Promise<void>((resolve) => (wake = resolve));
          if (!lookup) return [];
          let partitions = (lookup.partitions ??= await this.inTime(sending, lookup.result));
          let chosen = this.assign(sending, partitions);
          if (areKnown(chosen, partitions)) return chosen;
          // Partitions may have been added to the topic since its metadata was cached.
          this.cluster.topics.forget(topic);
          partitions = await this.inTime(sending, this.awaitPartitions(topic));
          chosen = this.assign(sending, partitions);
          if (areKnown(chosen, partitions)) return chosen;
          throw unknownPartitions(topic, chosen, partitions);
        },
        start: (chosen) => {
          this.lifetime.signal.throwIfAborted();
          return this.dispatch(sending, chosen);
        },
        left: (hasStarted) => {
          wake?.();
          if (lookup && !hasStarted) return buffer.release(sending);
          // The buffer goes on by itself after a waiter that it has refused.
          if (!waiter.answer) return;
          waiter.answer = undefined;
          buffer.admitWaiters();
        },
      },
    );
    const waiter: Waiter = {
      bytes,
      callBytes,
      startedMs,
      answer: (error) => {
        if (error) {
          waiter.answer = undefined;
          return call.fail(error);
        }
        lookup = this.lookUp(topic, queue);
        wake?.();
      },
    };
    if (bytes < DETACHED_BYTES_MAX) detach(sending);
    buffer.reserve(waiter);
    return call.outcome.promise;
  }

  private queueOf(topic: string): TopicQueue {
    let queue = this.queues.get(topic);
    if (queue !== undefined) return queue;
    queue = new CallQueue(this.bufferOf(topic).backlog, () => {
      this.queues.delete(topic);
      this.dropIdleBuffer(topic);
    });
    this.queues.set(topic, queue);
    return queue;
  }

  private lookUp(topic: string, queue: TopicQueue): Lookup {
    const startedMs = this.cluster.options.platform.clock.monotonic();
    if (queue.lookup && startedMs - queue.lookup.startedMs <= SHARED_LOOKUP_MS) return queue.lookup;
    // A connection for a backlog opens during the lookup.
    this.clusterOf(topic);
    const result = this.awaitPartitions(topic);
    result.catch(() => undefined);
    return (queue.lookup = { startedMs, result });
  }

  /** Settles like `work`, or rejects at the send's delivery deadline. */
  inTime<T>(
    call: { readonly startedMs: number; readonly lastError?: Error | undefined },
    work: Promise<T>,
  ): Promise<T> {
    const { clock } = this.cluster.options.platform;
    const { deadlineMs } = this.settings;
    if (deadlineMs === Infinity) return work;
    const leftMs = Math.max(call.startedMs + deadlineMs - clock.monotonic(), 0);
    return withTimeout(clock, leftMs, work, () => {
      throw expired(call.lastError ?? timedOut(deadlineMs));
    });
  }

  /** Like `partitionsOf`, but a producer without a retry limit waits out an outage. */
  async awaitPartitions(topic: string): Promise<PartitionMetadata[]> {
    const { platform } = this.cluster.options;
    const { retry: options, deliveryTimeoutMs } = this.settings;
    const { signal } = this.lifetime;
    const untilMs = platform.clock.monotonic() + deliveryTimeoutMs;
    for (;;) {
      try {
        return await this.partitionsOf(topic);
      } catch (error) {
        const { cause } = error as Error;
        const isOutage = isRetriable(cause) && isTransient(cause);
        const isLimited = options.retries < Number.MAX_SAFE_INTEGER;
        if (!isOutage || isLimited || platform.clock.monotonic() >= untilMs) throw error;
      }
      await sleep(platform.clock, pauseBefore(1, options, platform.random), signal);
    }
  }

  private partitionsOf(topic: string): Promise<PartitionMetadata[]> {
    const { allowAutoTopicCreation: create, retry: options } = this.settings;
    const retries = Math.min(options.retries, TOPIC_RETRIES_MAX);
    const { signal } = this.lifetime;
    const requested = retry(
      this.cluster.options.platform,
      { ...options, retries },
      () => this.cluster.topics.partitionsOf(topic, { create }),
      signal,
    );
    return unlessAborted(requested, signal);
  }

  /** Returns the partition of each message. */
  private assign(
    { topic, messages, records }: SendRequest,
    partitionMetadata: PartitionMetadata[],
  ): number[] {
    return messages.map((message, at) => {
      const chosen = this.partitioner({ topic, partitionMetadata, message }, records?.[at]?.key);
      return wholeNumber('partition', chosen, 0);
    });
  }

  /** The delivery takes over the buffer space that was reserved for the send. */
  private dispatch(sending: SendRequest, partitions: number[]): Promise<RecordMetadata[]> {
    const { topic, bytes, callBytes, options, startedMs } = sending;
    const records = sending.records ?? encodeAll(sending.messages, sending.nowMs);
    if (sending.isSingle) {
      return this.accumulator.to(topic, partitions[0]!).addSingle(records[0]!, sending, this);
    }
    const byPartition = new Map<number, NewRecord[]>();
    partitions.forEach((partition, at) => {
      const assigned = byPartition.get(partition);
      if (assigned === undefined) byPartition.set(partition, [records[at]!]);
      else assigned.push(records[at]!);
    });
    const isTraced = options.isTraced === true;
    const delivery = new PendingSend(
      { topic, bytes, callBytes, isTraced, startedMs, partitions },
      this,
    );
    this.began(delivery);
    for (const [partition, assigned] of byPartition) {
      this.accumulator.to(topic, partition).add(assigned, options, delivery);
    }
    return delivery.promise;
  }

  began(delivery: Delivery): void {
    this.deliveries.add(delivery);
  }

  /** Called when a delivery has succeeded or failed, to release its buffer space. */
  ended(delivery: Delivery): void {
    this.deliveries.delete(delivery);
    this.bufferOf(delivery.topic).release(delivery);
    this.dropIdleBuffer(delivery.topic);
  }

  private clusterOf(topic: string, pinned?: Cluster): Cluster {
    const bytes = this.buffers.get(topic)?.usedBytes ?? 0;
    return this.connections?.clusterOf(topic, bytes, pinned) ?? this.cluster;
  }

  private bufferOf(topic: string): SendBuffer {
    if (this.connections === undefined) return this.buffer;
    let buffer = this.buffers.get(topic);
    if (buffer === undefined) this.buffers.set(topic, (buffer = new SendBuffer(this.budget)));
    return buffer;
  }

  private dropIdleBuffer(topic: string): void {
    if (this.buffers.get(topic)?.usedBytes !== 0 || this.queues.has(topic)) return;
    this.buffers.delete(topic);
    this.connections!.drained(topic);
  }
}

function encodeAll(messages: readonly Message[], nowMs: number): NewRecord[] {
  return messages.map((message) => encodeMessage(message, nowMs));
}

/**
 * Encoded text is a slice of Node's buffer pool, and the caller's bytes may be a slice of a fetched
 * batch. A waiting send would keep all of that alive, so it keeps a copy of its messages instead.
 */
function detach(sending: SendRequest): void {
  sending.messages = sending.messages.map((message, at) => {
    const { key, value, partition, timestamp } = message;
    // These fields may be getters, which a snapshot omits.
    const copy = Object.assign({ key, partition }, snapshotOf(message));
    copy.value = copyIfBytes(value);
    // The caller may change a Date.
    // A string, because the number 0 would mean the current time.
    if (timestamp) copy.timestamp = String(sending.records![at]!.timestampMs);
    return copy as Message;
  });
  sending.records = undefined;
}

function areKnown(chosen: readonly number[], partitions: readonly PartitionMetadata[]): boolean {
  return chosen.every((partition) => has(partitions, partition));
}

/**
 * True if the list contains the partition. This runs for every record, and a topic can have
 * thousands of partitions. The list is usually sorted by id, so try `partitions[partition]` before
 * scanning it.
 */
function has(partitions: readonly PartitionMetadata[], partition: number): boolean {
  if (partitions[partition]?.partitionId === partition) return true;
  return partitions.some(({ partitionId }) => partitionId === partition);
}

function unknownPartitions(
  topic: string,
  chosen: readonly number[],
  partitions: readonly PartitionMetadata[],
): KafkaJSStaleTopicMetadataAssignment {
  const unknown = [...new Set(chosen)].filter((partition) => !has(partitions, partition));
  return new KafkaJSStaleTopicMetadataAssignment(
    `Topic ${topic} has ${partitions.length} partitions, numbered from 0; there is no partition ${unknown.join(', ')}.`,
    { topic, unknownPartitions: unknown },
  );
}

/** Brokers limit only the compressed size, so they would store a record that no client can read. */
function checkReadable(record: NewRecord, topic: string, messageIndex: number): void {
  const bytes = bytesMaxOf([record]);
  if (bytes <= DECOMPRESSED_BYTES_MAX) return;
  const error = protocolError(
    'MESSAGE_TOO_LARGE',
    `A record has about ${bytes} bytes before compression; consumers decompress at most ${DECOMPRESSED_BYTES_MAX}.`,
  );
  throw naming(error, { topic, messageIndex }, record.key);
}
