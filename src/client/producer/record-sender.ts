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
import { encodeMessage } from './encode-message.ts';
import { RecordAccumulator, type RecordAccumulatorOptions } from './record-accumulator.ts';
import type { SendOptions } from './producer-batch.ts';
import type { Partitioner } from './partitioners.ts';
import type { ProducerSettings } from './producer-settings.ts';
import { SendBuffer } from './send-buffer.ts';
import { type Queued, TopicSendQueue } from './topic-send-queue.ts';
import { naming, throwWithCallers } from './send-errors.ts';
import type { TopicConnections } from './topic-connections.ts';

interface Assignment {
  readonly byPartition: ReadonlyMap<number, readonly NewRecord[]>;
  /** The partition of each message. */
  readonly partitions: readonly number[];
}

interface SendRequest extends Queued {
  readonly topic: string;
  readonly messages: readonly Message[];
  readonly records: readonly NewRecord[];
  readonly options: SendOptions;
  /** When `send` was called, on the monotonic clock. */
  readonly startedMs: number;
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

export class RecordSender implements DeliveryOwner {
  readonly buffer: SendBuffer;
  private readonly cluster: Cluster;
  private readonly settings: ProducerSettings;
  readonly partitioner: Partitioner;
  private readonly accumulator: RecordAccumulator;
  /** A queue for each topic that has waiting sends. */
  private readonly queues = new Map<string, TopicSendQueue<SendRequest>>();
  private readonly connections: TopicConnections | undefined;
  /** With `connections`, the buffers in use. A stalled topic leaves room for the others. */
  private readonly buffers = new Map<string, SendBuffer>();
  private readonly deliveries = new Set<Delivery>();
  /** Collects the topics of a transaction. */
  private readonly topics: Set<string> | undefined;
  /** Aborted by `close`. */
  private lifetime = new AbortController();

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
    this.buffer = given?.buffer ?? this.newBuffer();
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
      return this.sendPrepared(this.prepare(topic, messages, options), signal);
    } catch (error) {
      return Promise.reject(error);
    }
  }

  /** Encodes the messages for a send. Throws if a message is invalid. */
  prepare(topic: string, messages: readonly Message[], options: SendOptions): SendRequest {
    const { clock } = this.cluster.options.platform;
    const nowMs = clock.now();
    const records = messages.map((message) => encodeMessage(message, nowMs));
    const bytes = bytesMaxOf(records);
    this.topics?.add(topic);
    if (options.compression !== 0 && bytes > DECOMPRESSED_BYTES_MAX) {
      records.forEach((record, at) => checkReadable(record, topic, at));
    }
    const startedMs = clock.monotonic();
    const bufferDeadlineMs = startedMs + this.settings.bufferWaitMsMax;
    return { topic, messages, records, bytes, options, startedMs, bufferDeadlineMs };
  }

  sendPrepared(sending: SendRequest, signal?: AbortSignal): Promise<RecordMetadata[]> {
    const { topic, messages } = sending;
    if (messages.length === 0) return Promise.resolve([]);
    try {
      signal?.throwIfAborted();
      const isPlain = messages.length === 1 && signal === undefined && !sending.options.isTraced;
      const single = isPlain ? this.sendSingle(sending) : undefined;
      if (single !== undefined) return single;
      const delivery = isPlain ? undefined : this.sendAtOnce(sending);
      const sent =
        delivery !== undefined && signal === undefined
          ? delivery.promise
          : this.sendAbortable(delivery ?? this.queue(topic).add(sending, signal), signal);
      return sent.catch(throwWithCallers);
    } catch (error) {
      return Promise.reject(error);
    }
  }

  private sendAbortable(
    delivery: PendingSend | Promise<PendingSend>,
    signal?: AbortSignal,
  ): Promise<RecordMetadata[]> {
    const sent = Promise.resolve(delivery).then(({ promise }) => promise);
    return unlessAborted(sent, signal);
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
    await Promise.all([...this.queues.values()].map((queue) => queue.left()));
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
  private sendAtOnce(sending: SendRequest): PendingSend | undefined {
    const { topic, bytes } = sending;
    if (this.queues.has(topic)) return undefined;
    const partitions = this.cluster.topics.fresh(topic);
    if (partitions === undefined) return undefined;
    const assignment = this.assign(sending, partitions);
    if (!isKnown(assignment, partitions) || !this.bufferOf(topic).tryReserve(bytes))
      return undefined;
    return this.dispatch(sending, assignment);
  }

  /** Like `sendAtOnce`, for the most common send, and with less garbage. */
  private sendSingle(sending: SendRequest): Promise<RecordMetadata[]> | undefined {
    const { topic, messages, records, bytes } = sending;
    if (this.queues.has(topic)) return undefined;
    const partitionMetadata = this.cluster.topics.fresh(topic);
    if (partitionMetadata === undefined) return undefined;
    const chosen = this.partitioner({ topic, partitionMetadata, message: messages[0]! });
    const partition = wholeNumber('partition', chosen, 0);
    if (!has(partitionMetadata, partition) || !this.bufferOf(topic).tryReserve(bytes))
      return undefined;
    return this.accumulator.to(topic, partition).addSingle(records[0]!, sending, this);
  }

  private queue(topic: string): TopicSendQueue<SendRequest> {
    const known = this.queues.get(topic);
    if (known !== undefined) return known;
    const queue = new TopicSendQueue<SendRequest>({
      clock: this.cluster.options.platform.clock,
      buffer: this.bufferOf(topic),
      findPartitions: () => {
        // A connection for a backlog opens during the lookup.
        this.clusterOf(topic);
        return this.awaitPartitions(topic);
      },
      inTime: (sending, work) => this.inTime(sending, work),
      dispatch: (sending, partitions) => this.dispatchTo(sending, partitions),
      emptied: () => {
        this.queues.delete(topic);
        this.dropIdleBuffer(topic);
      },
    });
    this.queues.set(topic, queue);
    return queue;
  }

  private async dispatchTo(sending: SendRequest, known: PartitionMetadata[]): Promise<PendingSend> {
    const { topic } = sending;
    let partitions = known;
    let assignment = this.assign(sending, partitions);
    if (!isKnown(assignment, partitions)) {
      // A record has a partition that is not in the cached metadata. Refresh the metadata, because
      // partitions may have been added to the topic since it was cached.
      this.cluster.topics.forget(topic);
      partitions = await this.inTime(sending, this.awaitPartitions(topic));
      assignment = this.assign(sending, partitions);
    }
    if (!isKnown(assignment, partitions)) throw unknownPartitions(topic, assignment, partitions);
    this.lifetime.signal.throwIfAborted();
    return this.dispatch(sending, assignment);
  }

  /** Settles like `work`, or rejects at the send's delivery deadline. */
  inTime<T>({ startedMs }: Pick<SendRequest, 'startedMs'>, work: Promise<T>): Promise<T> {
    const { clock } = this.cluster.options.platform;
    const { deadlineMs } = this.settings;
    if (deadlineMs === Infinity) return work;
    return withTimeout(clock, Math.max(startedMs + deadlineMs - clock.monotonic(), 0), work, () => {
      throw expired(timedOut(deadlineMs));
    });
  }

  /** Like `partitionsOf`, but a producer without a retry limit waits out an outage. */
  private async awaitPartitions(topic: string): Promise<PartitionMetadata[]> {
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

  partitionsOf(topic: string): Promise<PartitionMetadata[]> {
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

  private assign(sending: SendRequest, partitionMetadata: PartitionMetadata[]): Assignment {
    const { topic, messages, records } = sending;
    const byPartition = new Map<number, NewRecord[]>();
    const partitions = messages.map((message, i) => {
      const chosen = this.partitioner({ topic, partitionMetadata, message });
      const partition = wholeNumber('partition', chosen, 0);
      const assigned = byPartition.get(partition);
      if (assigned === undefined) byPartition.set(partition, [records[i]!]);
      else assigned.push(records[i]!);
      return partition;
    });
    return { byPartition, partitions };
  }

  private dispatch(sending: SendRequest, { byPartition, partitions }: Assignment): PendingSend {
    const { topic, bytes, options, startedMs } = sending;
    const isTraced = options.isTraced === true;
    const delivery = new PendingSend({ topic, bytes, isTraced, startedMs, partitions }, this);
    this.began(delivery);
    for (const [partition, records] of byPartition) {
      this.accumulator.to(topic, partition).add(records, options, delivery);
    }
    return delivery;
  }

  began(delivery: Delivery): void {
    this.deliveries.add(delivery);
  }

  /** Called when a delivery has succeeded or failed, to release its buffer space. */
  ended(delivery: Delivery): void {
    this.deliveries.delete(delivery);
    this.bufferOf(delivery.topic).release(delivery.bytes);
    this.dropIdleBuffer(delivery.topic);
  }

  private clusterOf(topic: string, pinned?: Cluster): Cluster {
    const bytes = this.buffers.get(topic)?.usedBytes ?? 0;
    return this.connections?.clusterOf(topic, bytes, pinned) ?? this.cluster;
  }

  private bufferOf(topic: string): SendBuffer {
    if (this.connections === undefined) return this.buffer;
    let buffer = this.buffers.get(topic);
    if (buffer === undefined) this.buffers.set(topic, (buffer = this.newBuffer()));
    return buffer;
  }

  private dropIdleBuffer(topic: string): void {
    if (this.buffers.get(topic)?.usedBytes !== 0 || this.queues.has(topic)) return;
    this.buffers.delete(topic);
    this.connections!.drained(topic);
  }

  private newBuffer(): SendBuffer {
    const { clock } = this.cluster.options.platform;
    const { bufferBytesMax: bytesMax, bufferWaitMsMax: waitMsMax } = this.settings;
    return new SendBuffer({ clock, bytesMax, waitMsMax });
  }
}

function isKnown({ byPartition }: Assignment, partitions: readonly PartitionMetadata[]): boolean {
  return [...byPartition.keys()].every((partition) => has(partitions, partition));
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
  { byPartition }: Assignment,
  partitions: readonly PartitionMetadata[],
): KafkaJSStaleTopicMetadataAssignment {
  const unknown = [...byPartition.keys()].filter((partition) => !has(partitions, partition));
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
