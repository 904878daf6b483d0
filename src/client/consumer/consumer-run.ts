/**
 * Manages a consumer from the call to `run` until it stops or crashes. It sets up how the consumer
 * gets its partitions, and runs the application's handlers on them.
 */
import type { OffsetToCommit } from '../../api/group/requests.ts';
import { showTopicPartition, type TopicPartition } from '../../model/topic-partition.ts';
import type { Timer } from '../../platform/clock.ts';
import { backoffMs, Condition } from '../../platform/timers.ts';
import { protocolError } from '../error-mapping.ts';
import { handlersInGroup } from '../local-members.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import { optionalNumber } from '../parse-numbers.ts';
import { unlessAborted } from '../retry.ts';
import type { ConsumerConfig } from '../types/consumer.ts';
import type { Offsets } from '../types/producer.ts';
import { EachBatchInvoker, reportBatch, type RunConfig } from './each-batch-invoker.ts';
import type { ConsumerContext } from './consumer-context.ts';
import { earlierRetryTopics } from './earlier-retry-topics.ts';
import { FetchEvents } from './fetch-events.ts';
import type { KafkaBatch } from './kafka-batch.ts';
import { OwnedPartitions, type PartitionStart } from './owned-partitions.ts';
import { commitsOf } from './validate-offset-arguments.ts';
import type { CreateOwnership, MemberIds, Ownership } from './partition-assignment-interface.ts';
import type { FeedStart } from './partition-fetcher.ts';
import type { TopicPartitionMap } from './topic-partition-map.ts';
import { PartitionWorker, type Worker, type WorkerOptions } from './partition-worker.ts';
import type { PausedPartitions } from './paused-partitions.ts';
import { RecordInvoker } from './record-invoker.ts';
import type { RunnerHost } from './runner-host.ts';
import { SlowCallMonitor } from './slow-call-monitor.ts';
import { SessionLease } from './session-lease.ts';
import { ShutdownDeadline } from './shutdown-deadline.ts';
import type { StartOffsets } from './start-offsets.ts';
import { isByRecord, retryTopicsOf } from './validate-run-options.ts';
import type { SubscribedTopics } from './subscribed-topics.ts';

/**
 * The options for one run of a consumer, including the state that is kept from one run to the next.
 */
export interface RunOptions {
  readonly context: ConsumerContext;
  readonly config: ConsumerConfig;
  readonly run: RunConfig;
  readonly createOwnership: CreateOwnership;
  readonly topics: SubscribedTopics;
  readonly assigned: readonly PartitionStart[] | undefined;
  /** The paused partitions. All pauses are cleared when the consumer stops or crashes. */
  readonly paused: PausedPartitions;
  /** Seeks made while the consumer has no partitions. They apply to its next assignment. */
  readonly seeks: TopicPartitionMap<FeedStart>;
  /**
   * The message handlers that are still running, by partition. This includes handlers that were
   * started before the consumer last stopped or crashed.
   */
  readonly handlers: TopicPartitionMap<Set<Promise<void>>>;
  readonly memberIds: MemberIds;
  /** Resolves when no `for await` loop over `consumer.stream()` is processing a batch. */
  readonly looping: () => Promise<void>;
  readonly failed: (error: Error) => void;
}

/** How often a consumer looks for added partitions, and for topics that were created again. */
const PARTITIONS_CHECK_MS = 3000;
/** A broker runs thousands of consumers, whose coordinators tell them of both. */
const EMBEDDED_CHECK_MS = 60_000;
/** A consumer of very many partitions checks less often, because the response describes each. */
const CHECK_MS_PER_PARTITION = 3;
const START_CHECKS = { initialMs: 5, maxMs: 100 };

export class ConsumerRun {
  readonly ownership: Ownership;
  /** If true, `stop` also waits for the handlers that have outlasted a rebalance or a session. */
  awaitsZombies = false;
  /** Unlike `ownership.consumption`, this stays set during a rebalance. */
  latestAssignment: OwnedPartitions | undefined;
  private readonly options: RunOptions;
  private readonly runnerHost: RunnerHost;
  private readonly concurrency: number;
  private readonly lease: SessionLease;
  private readonly deadline: ShutdownDeadline;
  private createWorker: (options: WorkerOptions, partition: PartitionStart) => Worker;
  private readonly invoker: RecordInvoker;
  private readonly startOffsets: StartOffsets | undefined;
  private readonly slowCalls: SlowCallMonitor;
  private readonly fetchEvents: FetchEvents;
  /** Read once, because `isPaused` runs for every record and the config may be a proxy. */
  private readonly topicRun: RunConfig['topicRun'];
  private isRunning = true;
  /** The kinds of topic check that are running, by `isPoll`. */
  private readonly checking = new Set<boolean>();
  private topicsCheckedMs = 0;
  private timer: Timer | undefined;
  private readonly stopped: Condition;

  constructor(options: RunOptions) {
    this.options = options;
    const { context, config, run, topics, assigned } = options;
    this.concurrency = isByRecord(run)
      ? optionalNumber(run, 'concurrency', 1, 1)
      : optionalNumber(run, 'partitionsConsumedConcurrently', 1, 1);
    this.lease = new SessionLease(context, () => this.wake());
    this.deadline = new ShutdownDeadline(context.platform.clock);
    this.stopped = new Condition(context.platform.clock);
    this.slowCalls = new SlowCallMonitor(context);
    this.fetchEvents = new FetchEvents(context);
    this.topicRun = run.topicRun;
    this.runnerHost = {
      isRunning: () => this.isRunning,
      isPaused: (tp) => this.isPaused(tp),
      pause: (tp) => this.pause(tp),
      hasRegained: (worker) => this.hasRegained(worker),
      commitIfDue: () => this.ownership.commitIfDue(),
      autoCommitIfDue: () => this.ownership.autoCommitIfDue(),
      commit: (offsets, worker) => this.commit(offsets, worker),
      uncommittedOffsets: () => this.ownership.uncommittedOffsets(),
    };
    this.invoker = new RecordInvoker(context, run, this.runnerHost);
    const { invoker, runnerHost: host } = this;
    this.startOffsets = run.topicRun?.startOffsets?.(invoker);
    const runner = new EachBatchInvoker(context, run, { host, invoker });
    this.createWorker = (worker, { start }) =>
      new PartitionWorker(worker, start, (batch, from) => runner.run(batch, from));
    this.ownership = options.createOwnership({
      context,
      config,
      run,
      host: {
        topics,
        assigned,
        lease: this.lease,
        deadline: this.deadline,
        memberIds: options.memberIds,
        takeSeek: (tp) => this.takeSeek(tp),
        // Once the assignment is complete, any seeks that are still pending are for partitions of
        // other consumers. Discard them, or they would move the group's offset if such a partition
        // were assigned to this consumer later.
        dropSeeks: () => options.seeks.clear(),
        consume: (partitions, progressed) =>
          (this.latestAssignment = this.consume(partitions, progressed)),
        handlersOf: (tp) => options.handlers.get(tp) ?? [],
        runningHandlers: () => [
          options.looping(),
          ...options.handlers.values().flatMap((all) => [...all]),
        ],
        zombiesEnded: () => this.zombiesEnded(),
        failed: (error) => this.fail(error),
      },
    });
  }

  /** Resolves when partitions are assigned, or the run has ended. */
  async start(): Promise<void> {
    await this.prepare();
    if (!this.isRunning) return;
    this.topicsCheckedMs = this.options.context.platform.clock.monotonic();
    this.watchTopics();
    const { topicRun, ownership } = this;
    if (!topicRun) {
      this.fetchEvents.watch(this.options.config, () => ownership.consumption?.isIdle === true);
    }
    await ownership.start();
    if (topicRun && (await this.startOffsetsCommitted())) topicRun.started();
  }

  /** `failure` is the reason for leaving the group. */
  async stop(failure: string | undefined): Promise<void> {
    this.isRunning = false;
    this.stopped.notifyAll();
    this.timer?.cancel();
    this.fetchEvents.stop();
    this.lease.pause.stop();
    const { deadline } = this;
    const { retries } = this.invoker;
    deadline.start();
    await this.ownership.stop(failure);
    this.slowCalls.stop();
    this.startOffsets?.stop();
    if (retries) await deadline.run(() => retries.close()).catch(() => undefined);
  }

  /** Makes `stop` give up on the running handlers. Their records stay uncommitted. */
  abandonHandlers(): void {
    this.deadline.grace.abort();
  }

  seek(tp: TopicPartition, start: FeedStart): void {
    const { ownership, options } = this;
    if (ownership.awaits(tp) || !ownership.consumption?.seek(tp, start)) {
      options.seeks.set(tp, start);
    }
  }

  wake(): void {
    this.ownership.consumption?.wake();
  }

  /** Handles an explicit commit by the application. */
  async commitOffsets(offsets: readonly OffsetToCommit[]): Promise<void> {
    // Programs commit from timers, where a rejection would end the process during its shutdown.
    if (!this.isRunning && this.ownership.consumption === undefined) {
      return this.options.context.logger.warn(
        'The consumer has stopped, so the offsets were not committed',
      );
    }
    const early = offsets.find((one) => this.ownership.consumption?.positions.isAhead(one));
    if (early === undefined) return this.ownership.commit(offsets);
    throw new KafkaJSNonRetriableError(
      `Offset ${early.offset} of ${showTopicPartition(early)} cannot be committed: a record before it is not finished. With concurrency, the consumer commits by itself.`,
    );
  }

  async commitResolved(worker: PartitionWorker): Promise<void> {
    this.requireOwned(worker);
    await this.ownership.commitResolved();
  }

  /** Never rejects, because the final commit repeats it. */
  async commitFinished(): Promise<void> {
    const { autoCommit = true } = this.options.run;
    if (autoCommit) await this.ownership.commitResolved().catch(() => undefined);
  }

  private async prepare(): Promise<void> {
    const { context, config, run, topics } = this.options;
    const { invoker, deadline } = this;
    topics.setRetryTopics(undefined);
    const wanted = run.retryLater
      ? retryTopicsOf(run.retryLater, config.groupId)
      : await earlierRetryTopics(this.options);
    if (!isByRecord(run) && !wanted) return;
    const { createRecordWorkers, RetryTopicRouter } = await import('./lazy-features.ts');
    if (wanted) {
      invoker.retries = new RetryTopicRouter({ context, topics, deadline }, wanted);
      const opened = await invoker.retries.open();
      // A newer run may need other retry topics.
      if (!this.isRunning) return;
      topics.setRetryTopics(opened);
      await topics.findRetryTopics();
    }
    if (!isByRecord(run)) return;
    const host = {
      slots: this.concurrency,
      invoker,
      autoCommitIfDue: () => this.ownership.autoCommitIfDue(),
      movesRecords: Boolean(run.retryLater),
      batchBegins: (batch: KafkaBatch) => reportBatch(context, batch),
    };
    this.createWorker = createRecordWorkers(context, host, topics);
  }

  private async zombiesEnded(): Promise<boolean> {
    const zombies = this.options.handlers.values().flatMap((all) => [...all]);
    if (!this.awaitsZombies || zombies.length === 0) return true;
    return unlessAborted(Promise.all(zombies), this.deadline.grace.signal).then(
      () => true,
      () => false,
    );
  }

  /** Returns false if the run ends first. */
  private async startOffsetsCommitted(): Promise<boolean> {
    for (let checks = 0; this.isRunning; checks += 1) {
      if (this.ownership.consumption?.hasStarted) return true;
      await this.stopped.wait({ timeoutMs: backoffMs(checks, START_CHECKS) });
    }
    return false;
  }

  private isPaused(tp: TopicPartition): boolean {
    return this.options.paused.isPaused(tp) || this.topicRun?.isPaused() === true;
  }

  private async commit({ topics }: Partial<Offsets>, worker: PartitionWorker): Promise<void> {
    const { ownership } = this;
    const isRegained = this.hasRegained(worker);
    if (!isRegained) this.requireOwned(worker);
    if (topics === undefined) return ownership.commitResolved();
    const list = topics.flatMap(({ topic, partitions }) =>
      partitions.map((partition) => ({ topic, ...partition })),
    );
    if (!isRegained) return ownership.commit(commitsOf(list));
    // Another member may have had these partitions in between, and committed later offsets.
    const owned = ownership.consumption!;
    const commits = commitsOf(list);
    if (!commits.every((tp) => owned.owns(tp))) throw protocolError('REBALANCE_IN_PROGRESS');
    const ahead = commits.filter((one) => one.offset > (owned.positions.committedOf(one) ?? -1));
    if (ahead.length > 0) await ownership.commit(ahead);
  }

  private hasRegained(worker: Worker): boolean {
    if (!(worker instanceof PartitionWorker && worker.hasEnded)) return false;
    return this.ownership.consumption?.hasReplaced(worker) === true;
  }

  /**
   * Throws if this consumer no longer owns the worker's partition. Another member may own it by
   * now, and may have committed a higher offset.
   */
  private requireOwned(worker: PartitionWorker): void {
    if (!this.ownership.consumption?.has(worker)) throw protocolError('REBALANCE_IN_PROGRESS');
  }

  private consume(partitions: readonly PartitionStart[], progressed: () => void): OwnedPartitions {
    const { context, config, run, topics, handlers } = this.options;
    const { topicRun } = run;
    // An offset beyond the end of the log is from another log, so all records of this one are new.
    // Only a kafkajs program that seeks there has asked for something else.
    const resetsToStart = (isCommitted: boolean): boolean =>
      context.settings.gapPolicy === 'continue' && (isCommitted || topicRun !== undefined);
    return new OwnedPartitions(
      context,
      {
        concurrency: this.concurrency,
        isInGroup: Boolean(config.groupId),
        createWorker: (options, partition) => {
          const worker = this.createWorker(options, partition);
          if (topicRun) this.slowCalls.watch(worker);
          return worker;
        },
        isUrgent: (topic) => this.invoker.retries?.isOwn(topic) === true,
        resetTo: (topic, isCommitted) =>
          resetsToStart(isCommitted) ? 'earliest' : topics.startOf(topic),
        commitsEveryStart: topicRun !== undefined,
        storedStarts: async (tp) => this.ownership.offsets?.fetch([tp], () => this.isRunning),
        startOffsets: this.startOffsets,
        fetchEvents: this.fetchEvents,
        graceOver: this.deadline.grace.signal,
        isPaused: (tp) => this.isPaused(tp),
        isExpired: () => this.lease.isExpired(),
        awaitsHeartbeat: () => this.lease.pause.isActive(),
        metadataIsStale: () => void this.checkTopics(false),
        failed: (error) => this.fail(error),
        progressed,
        running: handlers,
        runningElsewhere: (tp) => handlersInGroup(context.client.members, config.groupId, tp),
      },
      partitions,
    );
  }

  private takeSeek(tp: TopicPartition): FeedStart | undefined {
    const start = this.options.seeks.get(tp);
    this.options.seeks.delete(tp);
    return start;
  }

  private pause(tp: TopicPartition): () => void {
    const { paused } = this.options;
    const what = { topic: tp.topic, partitions: [tp.partition] };
    paused.pause(what);
    return () => {
      paused.resume(what);
      this.wake();
    };
  }

  private watchTopics(): void {
    const { context, topics } = this.options;
    const { clock } = context.platform;
    const dueMs = this.topicsCheckedMs + context.settings.metadataMaxAge - clock.monotonic();
    const leastMs = context.platform.embedded ? EMBEDDED_CHECK_MS : PARTITIONS_CHECK_MS;
    const everyMs = Math.max(leastMs, topics.watchedCount * CHECK_MS_PER_PARTITION);
    this.timer = clock.setTimer(Math.max(Math.min(dueMs, everyMs), 0), () => {
      const isDue = dueMs <= everyMs;
      if (isDue) this.topicsCheckedMs = clock.monotonic();
      void this.checkTopics(!isDue);
      this.watchTopics();
    });
  }

  /** Checks for added partitions, and for topics that were deleted or created. */
  private async checkTopics(isPoll: boolean): Promise<void> {
    if (this.checking.has(isPoll) || !this.isRunning) return;
    this.checking.add(isPoll);
    const { topics, context } = this.options;
    try {
      const change = await topics.refresh(isPoll);
      if (this.isRunning) this.ownership.topicsChanged(change);
    } catch (error) {
      const level = isPoll ? 'debug' : 'warn';
      context.logger[level]('Could not fetch the list of topics', { error: String(error) });
    } finally {
      this.checking.delete(isPoll);
    }
  }

  private fail(error: Error): void {
    if (this.isRunning) this.options.failed(error);
  }
}
