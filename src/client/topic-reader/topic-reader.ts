/**
 * Reads all partitions of a topic in parallel, without a group: first the existing records, then
 * new ones. Each partition is read by a `PartitionFetcher`, a subscription that survives reconnects.
 * The caller pulls batches, so memory use stays within the subscriptions' flow-control limits.
 */
import type { Uuid } from '../../model/ids.ts';
import { showTopicPartition, type TopicPartition } from '../../model/topic-partition.ts';
import type { Timer } from '../../platform/clock.ts';
import type { ClientCluster } from '../cluster/client-cluster.ts';
import { asKafkaJSError } from '../consumer/consumer-context.ts';
import { typeOf } from '../consumer/kafka-error-name.ts';
import { KafkaBatch } from '../consumer/kafka-batch.ts';
import {
  type FeedLink,
  type FeedListener,
  type Gap,
  PartitionFetcher,
} from '../consumer/partition-fetcher.ts';
import { type ClientContext, createParts } from '../client-context.ts';
import { type Deferred, deferred } from '../deferred.ts';
import { KafkaJSOffsetOutOfRange } from '../errors.ts';
import { protocolError } from '../error-mapping.ts';
import { pauseBefore, throwIfAborted, unlessAborted } from '../retry.ts';
import type { Logger } from '../types/config.ts';
import { type Span, spanOf } from './offset-range.ts';
import type { WantedRecords } from './read-options.ts';

interface PartitionState {
  readonly tp: TopicPartition;
  readonly feed: PartitionFetcher;
  /** The partition's end offset (exclusive) when reading started. */
  readonly end: number;
  /** The offset up to which the caller has taken the records. Undefined until the start is known. */
  position?: number;
  /** The end of the last gap. The position moves there once the records before it are taken. */
  gapEnd?: number;
}

/**
 * How many bytes the broker may send ahead of the reader (its flow-control credit), summed over all
 * partitions. Each partition can exceed its part of this limit by one batch.
 */
const CREDIT_BYTES_ALL = 10 * 1024 * 1024;
const CREDIT_BYTES_MAX = 1024 * 1024;
const CREDIT_BYTES_MIN = 16 * 1024;
const CREDIT_RECORDS = 100_000;
/**
 * How often to check whether partitions have been added to the topic, unless the broker reports
 * them. Records in a new partition are not read until the next check.
 */
const NEW_PARTITIONS_MS = 10_000;
/** The broker's keep-alives come this much sooner than the client would probe it. */
const KEEP_ALIVE_SHARE = 0.9;
/**
 * The maximum backoff between subscribe attempts. It is short, so that reading resumes soon after a
 * partition has a leader again.
 */
const BACKOFF_MS_MAX = 5000;

export class TopicReader {
  protected readonly context: ClientContext;
  private readonly topic: string;
  private readonly wanted: WantedRecords;
  protected readonly cluster: ClientCluster;
  private readonly logger: Logger;
  private readonly states = new Map<number, PartitionState>();
  /** Partitions with buffered records, in round-robin order. */
  private readonly readable = new Set<PartitionState>();
  /** Partitions that have not reached their `end`. */
  private readonly behind = new Set<PartitionState>();
  /** The calls of `sync` that wait for a partition to reach an offset. */
  private readonly syncs = new Set<{ state: PartitionState; end: number; done: () => void }>();
  private readonly started: (() => void) | undefined;
  /** The partitions whose start is not fixed yet. */
  private readonly starting = new Set<number>();
  private topicId: Uuid | undefined;
  private creditBytes = CREDIT_BYTES_MAX;
  private failure: Error | undefined;
  /** Resolves when the reader's state changes. */
  private change: Deferred<void> = deferred();
  private timer: Timer | undefined;
  /** The partition count that the broker has reported, and will report again if it changes. */
  private reportedCount: number | undefined;

  /** `started` is called once the start of every partition is fixed. */
  constructor(context: ClientContext, topic: string, wanted: WantedRecords, started?: () => void) {
    this.started = started;
    this.context = context;
    this.topic = topic;
    this.wanted = wanted;
    const { cluster, logger } = createParts(context, { namespace: 'reader', config: {} });
    this.cluster = cluster;
    this.logger = logger;
  }

  /**
   * Yields the topic's batches, in order within each partition. A batch counts against the
   * flow-control limit until the caller requests the next one.
   *
   * If the `marksNow` option is set, this method also yields the string 'current' once it has
   * delivered all records that existed when the read began.
   *
   * Throws kafkajs errors, or the signal's abort reason.
   */
  async *batches(signal: AbortSignal): AsyncGenerator<KafkaBatch | 'current', void, undefined> {
    let unlisten = (): void => undefined;
    try {
      await this.cluster.untilReachable(async () => {
        await this.cluster.connect({ signal });
        await this.open(signal);
      });
      unlisten = this.cluster.onConnection({
        connected: (link) => {
          this.reportedCount = undefined;
          for (const { feed } of this.states.values()) feed.attach(this.withOptions(link));
        },
        refused: (error) => this.fail(error),
      });
      yield* this.follow(signal);
    } finally {
      unlisten();
      this.timer?.cancel();
      for (const { feed } of this.states.values()) feed.close();
      await this.cluster.disconnect();
    }
  }

  /** The exclusive end of the requested range. */
  endOf(partition: number): number {
    return this.wanted.isBounded ? this.states.get(partition)!.end : Infinity;
  }

  /**
   * Resolves when the caller has taken every record that was acknowledged before this call. Call it
   * only after the first batch or mark.
   */
  async sync(signal: AbortSignal): Promise<void> {
    const { syncs } = this;
    await unlessAborted(this.addNewPartitions(), signal);
    const waits = [...this.states.values()].map(async (state) => {
      const end = await this.latestOffset(state.tp, signal);
      if (end <= (state.position ?? 0)) return;
      await unlessAborted(new Promise<void>((done) => syncs.add({ state, end, done })), signal);
    });
    await Promise.all([...waits, unlessAborted(this.requireSameTopic(), signal)]);
  }

  /**
   * The request also makes the broker report a filtered subscription's position up to that offset,
   * so it has to use the same connection.
   */
  private async latestOffset(tp: TopicPartition, signal: AbortSignal): Promise<number> {
    const { cluster } = this;
    const connection = cluster.currentConnection();
    // The last stable offset would miss a committed transaction whose marker is still on its way.
    const { offset = 0 } = await cluster.request(
      'ListOffsets',
      (broker) => broker.listOffsets({ ...tp, at: { kind: 'latest' } }),
      { signal },
    );
    return connection === cluster.currentConnection() ? offset : this.latestOffset(tp, signal);
  }

  /** The offsets of a recreated topic may be below the positions, which are those of the old one. */
  private async requireSameTopic(): Promise<void> {
    const { topic, topicId } = this;
    if (topicId === undefined || !(await this.cluster.topics.isDeleted(topic, topicId))) return;
    throw protocolError('UNKNOWN_TOPIC_OR_PARTITION', `The topic ${topic} has been deleted.`);
  }

  private async *follow(
    signal: AbortSignal,
  ): AsyncGenerator<KafkaBatch | 'current', void, undefined> {
    let isCurrent = !this.wanted.marksNow;
    for (;;) {
      throwIfAborted(signal);
      if (this.failure) throw this.failure;
      if (!isCurrent && this.behind.size === 0) {
        isCurrent = true;
        yield 'current';
        if (this.wanted.isBounded) return;
      }
      const [next] = this.readable;
      if (next) {
        yield* this.take(next);
      } else {
        await unlessAborted(this.change.promise, signal);
        this.change = deferred();
      }
    }
  }

  private async *take(state: PartitionState): AsyncGenerator<KafkaBatch, void, undefined> {
    const { tp, feed } = state;
    this.readable.delete(state);
    const taken = feed.take(this.creditBytes / 2);
    if (taken === undefined) return;
    const batch = new KafkaBatch(tp, taken, this.context.platform.toBytes);
    await batch.decompress();
    yield batch;
    feed.putBack(taken, batch.endOffset);
    // Put this partition at the back of the queue, so that other partitions are served first.
    if (feed.isReadable) this.readable.add(state);
    const gapEnd = feed.heldBytes === 0 ? (state.gapEnd ?? 0) : 0;
    this.reached(state, Math.max(batch.endOffset, gapEnd));
  }

  private reached(state: PartitionState, offset: number): void {
    state.position = offset;
    for (const sync of this.syncs) {
      if (sync.state === state && sync.end <= offset && this.syncs.delete(sync)) sync.done();
    }
    if (offset < state.end || !this.behind.delete(state)) return;
    if (this.wanted.isBounded) {
      state.feed.close();
      this.readable.delete(state);
    }
    this.change.resolve();
  }

  private async open(signal: AbortSignal): Promise<void> {
    const spans = await this.spans(signal);
    const share = Math.floor(CREDIT_BYTES_ALL / spans.length);
    this.creditBytes = Math.max(CREDIT_BYTES_MIN, Math.min(CREDIT_BYTES_MAX, share));
    for (const [partition, span] of spans)
      this.starting.add(this.add(partition, span).tp.partition);
    if (this.wanted.partition === undefined && !this.wanted.isBounded) this.scheduleRefresh();
  }

  /** Returns each partition to read, with its range. */
  protected async spans(signal: AbortSignal): Promise<[number, Span][]> {
    const { topic, wanted, cluster } = this;
    const found = await unlessAborted(cluster.topics.renewed(topic), signal);
    const partitions = found
      .map(({ partitionId }) => partitionId)
      .filter((partition) => partition === (wanted.partition ?? partition));
    if (partitions.length === 0 && wanted.partition !== undefined) {
      throw protocolError(
        'UNKNOWN_TOPIC_OR_PARTITION',
        `There is no partition ${wanted.partition} of ${topic}; it has 0 to ${found.length - 1}.`,
      );
    }
    return Promise.all(
      partitions.map(async (partition) => [
        partition,
        await spanOf(cluster, { topic, partition }, wanted, signal),
      ]),
    );
  }

  protected scheduleRefresh(): void {
    const { clock } = this.context.platform;
    this.timer = clock.setTimer(NEW_PARTITIONS_MS, () => {
      if (this.reportedCount === this.states.size) return this.scheduleRefresh();
      void this.refresh().then(() => {
        if (this.cluster.isOpen()) this.scheduleRefresh();
      });
    });
  }

  /** Refreshes the topic's metadata, and starts reading any new partitions from their beginning. */
  private async addNewPartitions(): Promise<void> {
    for (const { partitionId } of await this.cluster.topics.renewed(this.topic)) {
      if (this.states.has(partitionId) || this.wanted.partition !== undefined) continue;
      this.addPartition(partitionId, 'earliest');
    }
  }

  /** Adds a partition to a read that has begun, and that has no end. */
  addPartition(partition: number, start: Span['start']): void {
    const { feed } = this.add(partition, { start, end: 0 });
    feed.attach(this.withOptions(this.cluster.currentConnection()));
  }

  /** Never rejects. */
  private async refresh(): Promise<void> {
    try {
      await this.addNewPartitions();
    } catch (error) {
      // Fail the reader only if the topic no longer exists. Any other error can be ignored here,
      // because each partition's reader retries by itself.
      if (typeOf(error) === 'UNKNOWN_TOPIC_OR_PARTITION') this.fail(error);
    }
  }

  /**
   * Asks the broker to filter records by key, and to save an idle reader its polls. The client must
   * still filter the records itself, because older brokers ignore some of these options.
   */
  protected withOptions(link: FeedLink | undefined): FeedLink | undefined {
    const { keys } = this.wanted;
    const more = {
      ...(keys && { keyPrefix: keys.prefix, isExactKey: keys.isWhole }),
      keepAliveMs: Math.floor(KEEP_ALIVE_SHARE * this.cluster.options.probeIntervalMs),
      onPartitionCount: (count: number): void => {
        this.reportedCount = count;
        if (this.timer && count !== this.states.size) void this.refresh();
      },
    };
    return link && { subscribe: (options) => link.subscribe({ ...options, ...more }) };
  }

  private add(partition: number, { start, end }: Span): PartitionState {
    const tp = { topic: this.topic, partition };
    const { context } = this;
    const { clock, random } = context.platform;
    const feed = new PartitionFetcher(
      {
        tp,
        start,
        creditBytes: this.creditBytes,
        creditRecords: CREDIT_RECORDS,
        gapPolicy: 'continue',
        resetTo: 'earliest',
        clock,
        backOffMs: (retry) => Math.min(pauseBefore(retry, context.retry, random), BACKOFF_MS_MAX),
      },
      this.listenerFor(tp),
    );
    const state: PartitionState = { tp, end, feed };
    this.states.set(partition, state);
    if (this.wanted.marksNow && end > 0) this.behind.add(state);
    return state;
  }

  protected listenerFor(tp: TopicPartition): FeedListener {
    const { cluster } = this;
    const about = showTopicPartition(tp);
    const state = (): PartitionState => this.states.get(tp.partition)!;
    const advanceTo = (offset: number): void => {
      if (state().feed.heldBytes === 0) this.reached(state(), offset);
    };
    return {
      readable: () => {
        this.readable.add(state());
        this.change.resolve();
      },
      started: (_, at) => {
        cluster.pushed(about);
        advanceTo(at);
        if (this.starting.delete(tp.partition) && this.starting.size === 0) this.started?.();
      },
      identified: (topicId) => void (this.topicId ??= topicId),
      received: () => cluster.pushed(about),
      gap: (gap) => {
        if (gap.kind !== 'gap') return this.fail(logChangedError(tp, gap));
        this.logger.warn('Records were deleted before they were read', { ...tp, ...gap });
        state().gapEnd = gap.to;
        advanceTo(gap.to);
      },
      refused: (error, startedMs) => {
        this.logger.debug('The broker cannot serve the partition', {
          ...tp,
          error: error.message,
        });
        cluster.refused(error, { startedMs, about });
        if (error.errorName === 'UNKNOWN_TOPIC_OR_PARTITION') void this.refresh();
      },
      failed: (error) => this.fail(asKafkaJSError(error)),
    };
  }

  private fail(error: unknown): void {
    this.failure ??= asKafkaJSError(error);
    this.change.resolve();
  }
}

/**
 * Builds the error for a log that was truncated, or a topic that was recreated, during the read.
 * The read must fail, because continuing would repeat records or mix records from the old and the
 * new topic.
 */
function logChangedError(tp: TopicPartition, { from }: Gap): Error {
  return new KafkaJSOffsetOutOfRange(
    protocolError(
      'OFFSET_OUT_OF_RANGE',
      `${showTopicPartition(tp)} has no offset ${from}: the log is shorter, or the topic was recreated; read it again from its beginning.`,
    ),
    tp,
  );
}
