/**
 * The partitions that this consumer currently owns, and the handlers running on them. At most
 * `concurrency` partitions are processed at a time, and the others are queued.
 *
 * With the classic group protocol, each assignment gets a new instance of this class. With the new
 * consumer protocol, one instance lasts as long as the group membership. Without a group, it lasts
 * until the consumer stops.
 */
import { withTimeout } from '../../platform/timers.ts';
import type { Uuid } from '../../model/ids.ts';
import type { Timer } from '../../platform/clock.ts';
import { showTopicPartition, type TopicPartition } from '../../model/topic-partition.ts';
import { deferred } from '../deferred.ts';
import { unlessAborted } from '../retry.ts';
import { asKafkaJSError, type ConsumerContext } from './consumer-context.ts';
import type { FetchEvents } from './fetch-events.ts';
import { PartitionFetcher, type FeedStart } from './partition-fetcher.ts';
import { TopicPartitionMap } from './topic-partition-map.ts';
import {
  abortCalls,
  type PartitionWorker,
  type Worker,
  type WorkerOptions,
} from './partition-worker.ts';
import { Positions } from './positions.ts';
import type { StartOffsets } from './start-offsets.ts';

/**
 * Another consumer in this process might still be running handlers on a partition that this
 * consumer takes over. This is the longest wait for those handlers, so that a hung one cannot block
 * the partition forever.
 */
const OTHER_HANDLERS_WAIT_MS = 60_000;
const DELETION_CHECK_MS = 1000;
/**
 * The consumer protocol assigns partitions by topic id, also to classic members, which do not learn
 * the id. So another member may already own a recreated partition, as their next heartbeat says.
 */
const RECREATED_WAIT_MS = 6000;

export interface OwnedPartitionsOptions {
  readonly concurrency: number;
  readonly isInGroup: boolean;
  readonly createWorker: (options: WorkerOptions, partition: PartitionStart) => Worker;
  /** True for the consumer's retry topics, whose partitions are served before the others. */
  readonly isUrgent: (topic: string) => boolean;
  /** Where to continue if the requested offset no longer exists. */
  readonly resetTo: (topic: string, isCommitted: boolean) => 'earliest' | 'latest';
  /** If true, a start at the beginning is committed too, so that later deletions are noticed. */
  readonly commitsEveryStart: boolean;
  /** Fetches the group's offset of one partition. */
  readonly storedStarts: (tp: TopicPartition) => Promise<readonly PartitionStart[] | undefined>;
  readonly startOffsets?: StartOffsets | undefined;
  readonly fetchEvents: FetchEvents;
  /** Ends every wait for running handlers. */
  readonly graceOver: AbortSignal;
  readonly isPaused: (tp: TopicPartition) => boolean;
  /** True while the group may have given the partitions to another member (session-lease.ts). */
  readonly isExpired: () => boolean;
  /** See heartbeat-pause.ts. */
  readonly awaitsHeartbeat: () => boolean;
  /** Called when the broker does not know a partition that is in the client's metadata. */
  readonly metadataIsStale: (topic: string) => void;
  readonly failed: (error: Error) => void;
  /** Called after a batch or a seek, when there may be something to commit. */
  readonly progressed: () => void;
  /**
   * The handlers that are running on each partition. A handler left over from an earlier group
   * generation blocks its partition until the handler finishes.
   */
  readonly running: TopicPartitionMap<Set<Promise<void>>>;
  /**
   * Returns the handlers that other consumers in this process are still running on the partition.
   * The partition's new owner must wait for these handlers too.
   */
  readonly runningElsewhere: (tp: TopicPartition) => readonly Promise<void>[];
}

export interface PartitionStart {
  readonly tp: TopicPartition;
  readonly start: FeedStart;
  readonly committed?: number;
  /** The topic that `committed` belongs to. */
  readonly topicId?: Uuid | undefined;
  /** The topic that the group has assigned, if its protocol says. */
  readonly assignedId?: Uuid | undefined;
  /**
   * The metadata string that was committed with the offset. It lists any records beyond that offset
   * that the previous consumer had already processed out of order.
   */
  readonly note?: string;
}

/**
 * The minimum credit (bytes that the broker may send ahead) per partition. Less would cost a round
 * trip per small batch. Only consumers with very many partitions reach this minimum.
 */
const CREDIT_BYTES_MIN = 16 * 1024;
/**
 * The maximum flow-control credit (bytes that the broker may send ahead) per partition. It stays
 * well below the broker's limit, which is 2^31 - 1 bytes.
 */
const CREDIT_BYTES_MAX = 2 ** 30;
/**
 * The flow-control credit in records. A byte limit alone is not enough, because empty records are
 * small on the wire but large in memory.
 */
const CREDIT_RECORDS = 100_000;
/**
 * The maximum backoff between subscribe attempts. It is short, so that consumption resumes soon
 * after a partition has a leader again.
 */
const REJECTED_MS_MAX = 5000;

export class OwnedPartitions {
  readonly positions = new Positions();
  private readonly context: ConsumerContext;
  private readonly options: OwnedPartitionsOptions;
  private readonly waitTimers = new Set<Timer>();
  private readonly workers = new TopicPartitionMap<Worker>();
  private readonly feeds = new TopicPartitionMap<PartitionFetcher>();
  private readonly queue = new Set<Worker>();
  private readonly urgent = new Set<Worker>();
  private readonly handling = new Set<Promise<void>>();
  /** The `Worker` of each partition that is being revoked. */
  private readonly leaving = new Set<Worker>();
  /** The workers whose first call of `startAt` has not ended. */
  private readonly starting = new Set<Worker>();
  private readonly recreated = new Set<TopicPartition>();
  private readonly unlisten: () => void;
  private isStopped = false;

  constructor(
    context: ConsumerContext,
    options: OwnedPartitionsOptions,
    partitions: readonly PartitionStart[],
  ) {
    this.context = context;
    this.options = options;
    const share = this.creditBytes(partitions.length);
    for (const partition of partitions) this.open(partition, share);
    const attach = (tp: TopicPartition): void =>
      this.workers.get(tp)?.attach(context.cluster.connectionFor(tp));
    this.unlisten = context.cluster.onConnection({
      connected: () => this.partitions.forEach(attach),
      rerouted: attach,
      refused: options.failed,
    });
  }

  get partitions(): TopicPartition[] {
    return this.workers.partitions();
  }

  /** True once the group has committed the start of each partition. */
  get hasStarted(): boolean {
    return this.workers
      .values()
      .every((worker) => !this.starting.has(worker) && this.positions.hasCommitted(worker.tp));
  }

  /** True if no handler is running, and each partition is paused, at its end or waiting for a retry. */
  get isIdle(): boolean {
    if (this.isStopped || this.handling.size > 0) return false;
    return this.workers
      .values()
      .every(
        ({ tp, isWaitingForRetry }) =>
          isWaitingForRetry || this.options.isPaused(tp) || this.feeds.get(tp)?.isAtEnd,
      );
  }

  get heldBytes(): number {
    return this.workers.values().reduce((sum, { heldBytes = 0 }) => sum + heldBytes, 0);
  }

  /** Starts consuming additional partitions that have been assigned to this consumer. */
  add(partitions: readonly PartitionStart[]): void {
    const share = this.creditBytes(this.workers.size + partitions.length);
    for (const partition of partitions) {
      this.open(partition, share).attach(this.context.cluster.connectionFor(partition.tp));
    }
  }

  /**
   * True if `worker` is the current worker for its partition. A worker from an earlier assignment
   * does not count, even if it is still running.
   */
  has(worker: Worker): boolean {
    return this.workers.get(worker.tp) === worker;
  }

  /** True if another worker now reads the same partition of the same topic. */
  hasReplaced({ tp, topicId }: PartitionWorker): boolean {
    return (
      this.workers.get(tp)?.isRevoked === false &&
      (this.positions.topicIdOf(tp) ?? topicId) === topicId
    );
  }

  /** True if the partition belongs to this assignment. */
  owns(tp: TopicPartition): boolean {
    return this.workers.has(tp);
  }

  /**
   * True if `handler` is still running and was started by this instance, not by the instance for an
   * earlier assignment.
   */
  isHandling(handler: Promise<void>): boolean {
    return this.handling.has(handler);
  }

  /**
   * Seeks in a partition. The seek is ignored if this consumer does not own the partition. Returns
   * false if consumption has stopped. The caller must then apply the seek to the next assignment.
   */
  seek(tp: TopicPartition, start: FeedStart): boolean {
    if (this.isStopped) return false;
    const worker = this.workers.get(tp);
    if (worker === undefined) return true;
    this.positions.mayRewind(tp);
    worker.seek(start);
    // If the partition is being revoked, keep its worker stopped. The seek still matters: a handler
    // may use it to have a record processed again, and the final offset commit passes the new
    // position to the next owner.
    if (this.leaving.has(worker)) worker.stop();
    return true;
  }

  /** Rechecks all partitions, because a condition that blocked them may have cleared. */
  wake(): void {
    for (const worker of this.workers.values()) worker.wake();
  }

  /**
   * Stops delivering records and waits for the handlers. Returns true if all of them finish within
   * `waitMsMax`.
   */
  async stop(waitMsMax?: number): Promise<boolean> {
    this.isStopped = true;
    this.unlisten();
    this.queue.clear();
    this.urgent.clear();
    for (const worker of this.workers.values()) worker.stop();
    for (const timer of this.waitTimers) timer.cancel();
    return this.ended([...this.handling], this.workers.values(), waitMsMax);
  }

  /**
   * Like `stop`, but only for some partitions. Their offsets can still be committed until `remove`
   * is called.
   */
  release(partitions: readonly TopicPartition[], waitMsMax: number): Promise<boolean> {
    const workers = partitions.map((tp) => this.workers.get(tp)!);
    for (const worker of workers) {
      this.leaving.add(worker);
      this.queueOf(worker).delete(worker);
      worker.stop();
    }
    return this.ended(this.handlersOf(partitions), workers, waitMsMax);
  }

  /**
   * Removes the partitions from this consumer. Call `release` for them first. If a handler is still
   * running on a removed partition, it stops counting toward the concurrency limit.
   */
  remove(partitions: readonly TopicPartition[]): void {
    for (const handler of this.handlersOf(partitions)) this.handling.delete(handler);
    for (const tp of partitions) {
      this.leaving.delete(this.workers.get(tp)!);
      this.workers.delete(tp);
      this.feeds.delete(tp);
      this.positions.remove(tp);
    }
    this.dispatch();
  }

  private handlersOf(partitions: readonly TopicPartition[]): Promise<void>[] {
    const all = partitions.flatMap((tp) => [...(this.options.running.get(tp) ?? [])]);
    return all.filter((handler) => this.handling.has(handler));
  }

  /** Aborts the calls of `workers` if it gives up on them. */
  private async ended(
    handlers: Promise<void>[],
    workers: readonly Worker[],
    waitMsMax: number | undefined,
  ): Promise<boolean> {
    if (handlers.length === 0) return true;
    const done = unlessAborted(Promise.all(handlers), this.options.graceOver).then(
      () => true,
      () => false,
    );
    const {
      platform: { clock },
      logger,
    } = this.context;
    const check = clock.setTimer(DELETION_CHECK_MS, () => this.abortDeleted(workers));
    const isIdle = await (waitMsMax === undefined
      ? done
      : withTimeout(clock, waitMsMax, done, () => false));
    check.cancel();
    if (isIdle) return true;
    const { topic, partition, offset } = workers.flatMap(({ calls }) => calls)[0] ?? {};
    logger.warn('A handler did not finish in time; its records will be read again', {
      topic,
      partition,
      offset,
    });
    const reason = 'The consumer has given up the partition, so the record is delivered again.';
    for (const worker of workers) abortCalls(worker, reason);
    return false;
  }

  /** A deletion causes a rebalance, which should not wait for results that nobody needs. */
  private abortDeleted(workers: readonly Worker[]): void {
    for (const worker of workers) {
      const id = this.positions.topicIdOf(worker.tp);
      if (id === undefined || worker.calls.length === 0) continue;
      this.context.cluster.topics.isDeleted(worker.tp.topic, id).then(
        (isDeleted) => isDeleted && abortCalls(worker, 'The topic has been deleted.'),
        () => undefined,
      );
    }
  }

  private open(partition: PartitionStart, creditBytes: number): Worker {
    const { context, options } = this;
    const { tp, committed, note, topicId, assignedId } = partition;
    this.positions.add(tp, committed, note, topicId);
    const mayBeUnassigned = (): boolean =>
      assignedId === undefined
        ? this.recreated.has(tp)
        : assignedId !== (this.positions.topicIdOf(tp) ?? assignedId);
    const worker = options.createWorker(
      {
        tp,
        positions: this.positions.only(tp),
        clock: context.platform.clock,
        toBytes: context.platform.toBytes,
        isPaused: () =>
          options.isPaused(tp) ||
          options.awaitsHeartbeat() ||
          options.isExpired() ||
          mayBeUnassigned(),
        isExpired: options.isExpired,
        openFeed: (at, readable) => this.openFeed(partition, at, { creditBytes, readable }),
        creditBytes,
        batchBytesMax: Math.min(context.settings.maxBytesPerPartition, context.settings.maxBytes),
        ready: (ready) => this.enqueue(ready),
        isContended: () => this.queue.size + this.urgent.size > 0 || options.awaitsHeartbeat(),
        failed: options.failed,
        progressed: options.progressed,
        onBug: context.platform.onBug,
      },
      partition,
    );
    this.workers.set(tp, worker);
    const earlier = [...(options.running.get(tp) ?? [])];
    const elsewhere = options.runningElsewhere(tp);
    if (elsewhere.length > 0) earlier.push(this.endOrTimeout(elsewhere));
    if (options.startOffsets) {
      worker.hold(this.start(worker as PartitionWorker, options.startOffsets, earlier));
    } else if (earlier.length > 0) worker.hold(Promise.all(earlier));
    return worker;
  }

  /** Waits for the `earlier` handlers first, because they may still move the stored offset. */
  private async start(
    worker: PartitionWorker,
    startOffsets: StartOffsets,
    earlier: readonly Promise<void>[],
  ): Promise<void> {
    const attach = worker.detach();
    this.starting.add(worker);
    const settled = (): void => void this.starting.delete(worker);
    const positions = this.positions.only(worker.tp);
    try {
      await Promise.all(earlier);
      const offset = await startOffsets.of(worker, positions, settled);
      if (offset !== undefined && !worker.isStopped) {
        positions.forget(worker.tp);
        this.seek(worker.tp, { offset });
      }
      settled();
      attach();
    } catch (error) {
      worker.stop();
      this.options.failed(error as Error);
    }
  }

  private async endOrTimeout(handlers: readonly Promise<void>[]): Promise<void> {
    const timedOut = deferred<void>();
    const timer = this.context.platform.clock.setTimer(OTHER_HANDLERS_WAIT_MS, timedOut.resolve);
    this.waitTimers.add(timer);
    await Promise.race([Promise.all(handlers), timedOut.promise]);
    timer.cancel();
    this.waitTimers.delete(timer);
  }

  /** A restored topic comes with the group's offset, which no commit may overwrite meanwhile. */
  private pauseRecreated(tp: TopicPartition): void {
    if (this.recreated.has(tp)) return;
    this.recreated.add(tp);
    this.positions.lend(tp, this);
    const timer = this.context.platform.clock.setTimer(RECREATED_WAIT_MS, () => {
      this.waitTimers.delete(timer);
      this.options.storedStarts(tp).then(([stored] = []) => {
        if (stored?.topicId && stored.topicId === this.positions.topicIdOf(tp))
          this.seek(tp, stored.start);
        this.positions.takeBack(tp, this, undefined);
        this.recreated.delete(tp);
        this.workers.get(tp)?.wake();
      }, this.options.failed);
    });
    this.waitTimers.add(timer);
  }

  private openFeed(
    { tp, assignedId }: PartitionStart,
    start: FeedStart,
    { creditBytes, readable }: { creditBytes: number; readable: () => void },
  ): PartitionFetcher {
    const { context, options } = this;
    const { emitter, logger, platform, cluster } = context;
    const about = showTopicPartition(tp);
    const nodeId = (): number => cluster.connectionFor(tp)?.hello.nodeId ?? -1;
    /** The start of a gap, until the subscription has restarted somewhere else. */
    let gapFrom: number | undefined;
    const isCommitted =
      typeof start !== 'string' && start.offset === this.positions.committedOf(tp);
    const feed = new PartitionFetcher(
      {
        tp,
        start,
        topicId: this.positions.topicIdOf(tp),
        creditBytes,
        creditRecords: CREDIT_RECORDS,
        gapPolicy: context.settings.gapPolicy,
        resetTo: options.resetTo(tp.topic, isCommitted),
        readUncommitted: context.settings.readUncommitted,
        clock: platform.clock,
        onBug: platform.onBug,
        backOffMs: (retry) => Math.min(context.backOffMs(retry), REJECTED_MS_MAX),
      },
      {
        readable,
        started: (end, at) => {
          cluster.pushed(about);
          logger.debug('Subscribed to the partition', { ...tp, offset: at });
          options.fetchEvents.subscribed(nodeId());
          if (end === 'latest' && gapFrom !== undefined) {
            const skipped = { ...tp, from: gapFrom, to: at };
            logger.warn('Skipped to the end of the partition, as fromBeginning is false', skipped);
          } else if (end === 'latest' && !this.positions.hasCommitted(tp)) {
            logger.info('Starting at the end of the partition', { ...tp, offset: at });
          }
          gapFrom = undefined;
          if (end === undefined) return;
          const isOptional = end === 'earliest' && !options.commitsEveryStart;
          if (this.positions.startAt(tp, at, isOptional)) options.progressed();
        },
        identified: (topicId, at) => {
          if (!this.positions.identify(tp, topicId)) return;
          if (options.isInGroup && assignedId === undefined) this.pauseRecreated(tp);
          logger.warn('The topic was deleted and created again', { ...tp, offset: at });
          this.seek(tp, { offset: at });
        },
        received: (numberOfBatches, leaderEpoch, bytes) => {
          cluster.routes?.succeeded(tp, leaderEpoch, bytes);
          cluster.pushed(about);
          options.fetchEvents.received(nodeId(), numberOfBatches);
        },
        consumed: () => options.fetchEvents.consumed(nodeId()),
        gap: (gap) => {
          const what =
            gap.kind === 'out-of-range'
              ? 'The offset is beyond the end of the partition'
              : 'Records were deleted before this consumer read them';
          logger.warn(what, { ...tp, ...gap });
          gapFrom = gap.from;
          const to = gap.kind === 'gap' ? String(gap.to) : null;
          emitter.emit('consumer.gap', { ...tp, kind: gap.kind, from: String(gap.from), to });
        },
        refused: (error, startedMs) => {
          logger.debug('The broker cannot serve the partition', { ...tp, error: error.message });
          const direct = cluster.routes?.get(tp);
          if (direct) cluster.routes?.failed(direct);
          else cluster.refused(error, { startedMs, about });
          if (error.errorName === 'UNKNOWN_TOPIC_OR_PARTITION') options.metadataIsStale(tp.topic);
        },
        failed: (error) => options.failed(asKafkaJSError(error)),
      },
    );
    this.feeds.set(tp, feed);
    return feed;
  }

  private creditBytes(partitionsCount: number): number {
    const { maxBytes, maxBytesPerPartition } = this.context.settings;
    const share = Math.floor(maxBytes / Math.max(partitionsCount, 1));
    return Math.max(CREDIT_BYTES_MIN, Math.min(maxBytesPerPartition, share, CREDIT_BYTES_MAX));
  }

  private enqueue(worker: Worker): void {
    if (this.isStopped) return;
    this.queueOf(worker).add(worker);
    this.dispatch();
  }

  private queueOf(worker: Worker): Set<Worker> {
    return this.options.isUrgent(worker.tp.topic) ? this.urgent : this.queue;
  }

  /**
   * Serves partitions round-robin. After its turn, a partition that still has records goes to the
   * back of the queue.
   */
  private dispatch(): void {
    while (this.handling.size < this.options.concurrency) {
      const worker = firstOf(this.urgent) ?? firstOf(this.queue);
      if (worker === undefined) return;
      const queue = this.queueOf(worker);
      queue.delete(worker);
      if (!worker.isReady) continue;
      this.process(worker);
      if (worker.isReady && !this.isStopped) queue.add(worker);
    }
  }

  private process(worker: Worker): void {
    const { running } = this.options;
    const { tp } = worker;
    // Register the handler as running before it starts. The handler may stop the consumer right
    // away, and `stop` must then see that this handler is running.
    const { promise: handled, resolve: ended } = Promise.withResolvers<void>();
    const atWork = running.get(tp) ?? new Set();
    if (atWork.size === 0) running.set(tp, atWork);
    this.handling.add(handled);
    atWork.add(handled);
    void worker
      .process()
      .then(() => {
        this.handling.delete(handled);
        atWork.delete(handled);
        if (atWork.size === 0) running.delete(tp);
        this.dispatch();
        ended();
      })
      .catch(this.context.platform.onBug);
  }
}

function firstOf<Value>(set: ReadonlySet<Value>): Value | undefined {
  return set.values().next().value;
}
