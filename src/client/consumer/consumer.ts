/** The application's consumer: the kafkajs API plus Flotilla's extensions. */
import type { Timer } from '../../platform/clock.ts';
import { describeGroups } from '../admin/groups.ts';
import { Closed } from '../closed.ts';
import { protocolError } from '../error-mapping.ts';
import { KafkaJSNonRetriableError, KafkaJSNumberOfRetriesExceeded } from '../errors.ts';
import type { Abortable } from '../types/config.ts';
import type { GroupDescription } from '../types/group-description.ts';
import type {
  ConsumerConfig,
  ConsumerSubscribeTopic,
  ConsumerSubscribeTopics,
  StreamOptions,
  TopicPartitionOffset,
  TopicPartitionOffsetAndMetadata,
  TopicPartitions,
} from '../types/consumer.ts';
import type { RunConfig } from './each-batch-invoker.ts';
import { BatchStream } from './batch-stream.ts';
import type { ConsumerContext } from './consumer-context.ts';
import { ConsumerRun } from './consumer-run.ts';
import { HandlerFailure, isRootRetriable } from './handler-failure-policy.ts';
import { askToRestart } from './record-invoker.ts';
import type { PartitionStart } from './owned-partitions.ts';
import { commitsOf, partitionOf, startOf } from './validate-offset-arguments.ts';
import type { CreateOwnership, MemberIds } from './partition-assignment-interface.ts';
import type { FeedStart } from './partition-fetcher.ts';
import { groupByTopic, TopicPartitionMap } from './topic-partition-map.ts';
import { PausedPartitions } from './paused-partitions.ts';
import { checkRun } from './validate-run-options.ts';
import { SubscribedTopics, wantedOf } from './subscribed-topics.ts';
import { CONSUMER_FAILED } from '../../model/leave-reasons.ts';
import type { KnownOptions, OptionChecker } from '../../model/option-checker.ts';
import { CONNECT } from '../options/client.ts';
import { COMMIT, CONSUMER, PAUSE, RUN, SEEK, STREAM, SUBSCRIBE } from '../options/consumer.ts';

type TopicAndPartitions = { topic: string; partitions?: number[] };

const RESTART_MS = 300;
const LEAVE_REASON_LENGTH_MAX = 200;

export class FlotillaConsumer {
  readonly closed = new Closed();
  private readonly context: ConsumerContext;
  private readonly config: ConsumerConfig;
  private readonly createOwnership: CreateOwnership;
  private readonly topics: SubscribedTopics;
  /** The paused partitions. Stopping the consumer clears all pauses. */
  private pauses = new PausedPartitions();
  private readonly seeks = new TopicPartitionMap<FeedStart>();
  private readonly handlers = new TopicPartitionMap<Set<Promise<void>>>();
  private readonly memberIds: MemberIds = {};
  /** The consumer's config, and its latest subscription. */
  private readonly given = new Map<KnownOptions, object>();
  private assigned: PartitionStart[] | undefined;
  private current: ConsumerRun | undefined;
  private stopping: Promise<void> | undefined;
  private streaming: BatchStream | undefined;
  /** Set while a stop waits for the body of a loop over `streaming`. */
  private postponed: { readonly finish: () => Promise<void>; readonly timer: Timer } | undefined;
  private restartTimer: Timer | undefined;
  /** True if the consumer has crashed and will restart automatically. */
  private isRestarting = false;
  /** True while a crash is handled. Its error then takes precedence over a `disconnect`. */
  private isCrashing = false;
  /**
   * Counts the calls of `stop`, so that crash recovery does not restart a consumer that was stopped
   * in the meantime.
   */
  private stops = 0;
  /** The calls of `subscribe` that have not ended. Programs call `run` without awaiting them. */
  private readonly subscribing = new Set<Promise<void>>();
  /** False after the first `disconnect`, so that a late call cannot keep the process alive. */
  private connectsOnDemand = true;

  constructor(context: ConsumerContext, config: ConsumerConfig, createOwnership: CreateOwnership) {
    this.context = context;
    this.config = config;
    this.createOwnership = createOwnership;
    this.given.set(CONSUMER, config);
    this.topics = new SubscribedTopics(context);
    context.cluster.closeWith({
      stage: 'handlers',
      stop: () => this.drain(),
      abandonHandlers: () => this.abandonHandlers(),
    });
  }

  /** The memory of the records that a consumer with `concurrency` holds. */
  get heldBytes(): number {
    return this.current?.ownership.consumption?.heldBytes ?? 0;
  }

  async connect(options?: Abortable): Promise<void> {
    const { cluster, emitter } = this.context;
    this.context.client.checker.check(CONNECT, options);
    if (this.postponed) await this.finishPostponed();
    const isNew = !cluster.isOpen();
    this.closed.reopen();
    await cluster.connect(options);
    if (isNew) emitter.emit('consumer.connect', null);
  }

  /** The group's history shows `failure` as the reason for leaving. */
  async disconnect(failure?: string): Promise<void> {
    this.connectsOnDemand = false;
    if (this.streaming?.isInBody) return this.postpone(() => this.disconnect());
    const { cluster, emitter } = this.context;
    await this.stop(failure);
    const wasOpen = cluster.isOpen();
    await cluster.disconnect();
    if (!this.isCrashing && !cluster.isOpen()) this.closed.settle();
    if (wasOpen) emitter.emit('consumer.disconnect', null);
  }

  async subscribe(subscription: ConsumerSubscribeTopics | ConsumerSubscribeTopic): Promise<void> {
    if (this.current) {
      throw new KafkaJSNonRetriableError('Cannot subscribe to topic while consumer is running');
    }
    this.checkOptions(SUBSCRIBE, subscription);
    const wanted = wantedOf(subscription);
    const { fromBeginning = false } = subscription;
    const subscribed = this.whenConnected(() => this.topics.subscribe(wanted, fromBeginning));
    this.subscribing.add(subscribed);
    try {
      await subscribed;
    } finally {
      this.subscribing.delete(subscribed);
    }
  }

  assign(partitions: TopicPartitionOffset[]): void {
    if (this.config.groupId) {
      throw new KafkaJSNonRetriableError(
        'The group assigns the partitions of this consumer; remove groupId to assign them yourself.',
      );
    }
    if (this.current) {
      throw new KafkaJSNonRetriableError('Cannot assign partitions while consumer is running');
    }
    this.assigned = partitions.map((one) => ({
      tp: partitionOf(one),
      start: startOf(one.offset),
    }));
  }

  /**
   * Starts consuming, and resolves after the consumer has received its first partition assignment.
   * A failure to connect or to consume does not reject the promise. It is reported as a
   * `consumer.crash` event instead.
   */
  async run(run: RunConfig = {}): Promise<void> {
    this.checkOptions(RUN, run);
    await this.runChecked(run);
  }

  async runChecked(run: RunConfig): Promise<void> {
    if (this.postponed) await this.finishPostponed();
    if (this.stopping) {
      const { stops } = this;
      await this.stopping;
      if (this.stops !== stops) return;
    }
    if (this.current) {
      this.context.logger.warn('run was called, but the consumer is already running');
      return;
    }
    checkRun(run, this.config);
    this.checkSubscribed();
    this.restartTimer?.cancel();
    await this.start(run);
  }

  stream(options: StreamOptions = {}): BatchStream {
    this.checkOptions(STREAM, options);
    const { signal, ...run } = options;
    const stream: BatchStream = new BatchStream(
      {
        start: (eachBatch) => this.runStream(stream, { ...run, eachBatch }),
        stop: () => this.stop(),
        bodyEnded: () => (this.streaming === stream ? this.finishPostponed() : undefined),
        commitResolved: async (worker) => this.running().commitResolved(worker),
      },
      signal,
    );
    return stream;
  }

  /**
   * Stops consuming and waits for running handlers. If the application reads records by iterating
   * over a stream, this does not wait for that loop to end.
   */
  async stop(failure?: string): Promise<void> {
    if (this.streaming?.isInBody)
      return this.postpone(this.postponed?.finish ?? (() => this.stop()));
    this.stops += 1;
    this.isRestarting = false;
    const halted = this.halt(failure);
    this.streaming?.end();
    await halted;
  }

  get hasRunningHandlers(): boolean {
    return this.handlers.values().some((running) => running.size > 0);
  }

  /** Makes a `stop` in progress give up on the running handlers. */
  abandonHandlers(): void {
    if (this.stopping) this.current?.abandonHandlers();
  }

  /** Commits what the handlers have finished, without waiting for the running ones. */
  async commitFinished(): Promise<void> {
    await this.current?.commitFinished();
  }

  /** Rechecks the partitions, because `TopicRun.isPaused` has changed. */
  wake(): void {
    this.current?.wake();
  }

  seek(position: TopicPartitionOffset): void {
    this.context.client.checker.check(SEEK, position);
    const { topic, partition, offset } = position;
    const tp = partitionOf({ topic, partition });
    const given = startOf(offset);
    // As in kafkajs, -1 follows `fromBeginning`: `fetchOffsets` returns it if nothing is committed.
    const start = given === 'latest' ? this.topics.startOf(tp.topic) : given;
    this.checkRunning();
    if (this.current) this.current.seek(tp, start);
    else this.seeks.set(tp, start);
  }

  async commitOffsets(offsets: TopicPartitionOffsetAndMetadata[] = []): Promise<void> {
    for (const entry of offsets) this.context.client.checker.check(COMMIT, entry);
    const commits = commitsOf(offsets);
    const run = this.running();
    if (commits.length > 0) await run.commitOffsets(commits);
  }

  pause(topics: TopicAndPartitions[] = []): void {
    const wanted = checked(topics, this.context.client.checker);
    this.checkRunning();
    for (const topic of wanted) this.pauses.pause(topic);
  }

  resume(topics: TopicAndPartitions[] = []): void {
    const wanted = checked(topics, this.context.client.checker);
    this.checkRunning();
    for (const topic of wanted) this.pauses.resume(topic);
    this.current?.wake();
  }

  paused(): TopicPartitions[] {
    // Programs resume only what this returns, so it must list a pause even without an assignment.
    const { partitions } = this.current?.latestAssignment ?? this.topics;
    return groupByTopic(partitions.filter((tp) => this.pauses.isPaused(tp)));
  }

  async describeGroup(): Promise<GroupDescription> {
    const { groupId } = this.config;
    if (groupId === undefined) throw new KafkaJSNonRetriableError('This consumer has no group.');
    const { groups } = await this.whenConnected(() =>
      describeGroups(this.context.cluster, [groupId]),
    );
    return groups[0]!;
  }

  /**
   * Like `disconnect`, but also waits for the handlers from earlier assignments, and for the body of
   * a loop, whose batch it commits.
   */
  async drain(failure?: string): Promise<void> {
    this.stops += 1;
    if (this.current) this.current.awaitsZombies = true;
    if (this.streaming?.isInBody) await this.halt(undefined);
    this.postponed?.timer.cancel();
    this.postponed = undefined;
    this.streaming?.end();
    await this.disconnect(failure);
  }

  /** Stops delivering and commits now, but keeps the partitions while the loop's body runs. */
  private async postpone(finish: () => Promise<void>): Promise<void> {
    const { platform, settings } = this.context;
    const timer =
      this.postponed?.timer ??
      platform.clock.setTimer(settings.rebalanceTimeout, () => void this.finishPostponed());
    this.postponed = { finish, timer };
    this.stops += 1;
    void this.halt(undefined);
    await this.commitFinished();
  }

  private finishPostponed(): Promise<void> | undefined {
    const { postponed } = this;
    if (postponed === undefined) return undefined;
    this.postponed = undefined;
    postponed.timer.cancel();
    this.streaming?.end();
    return postponed.finish();
  }

  private runStream(stream: BatchStream, run: RunConfig): void {
    // Reject the stream if the consumer is already running, unless it is in the process of
    // stopping. That happens when the application breaks out of one `for await` loop and
    // immediately starts another. In that case, `run` waits for the stop to finish.
    if (this.current && !this.stopping) {
      return stream.end(new KafkaJSNonRetriableError('The consumer is already running.'));
    }
    this.streaming?.end();
    this.streaming = stream;
    this.runChecked({ ...run, eachBatchAutoResolve: false }).catch((error: Error) =>
      stream.end(error),
    );
  }

  /** Also rejects an option that only another call was given, such as `fromBeginning` to `run`. */
  private checkOptions(known: KnownOptions, options: object): void {
    const { checker } = this.context.client;
    checker.check(known, options);
    for (const [other, passed] of this.given) {
      if (other === known) continue;
      checker.checkMisplaced(known, options, other, passed);
      checker.checkMisplaced(other, passed, known, options);
    }
    if (known === SUBSCRIBE) this.given.set(known, options);
  }

  private async whenConnected<Result>(call: () => Promise<Result>): Promise<Result> {
    if (this.connectsOnDemand && !this.context.cluster.isOpen()) await this.connect();
    return call();
  }

  private checkSubscribed(): void {
    if (this.assigned || this.topics.isSubscribed || this.subscribing.size > 0) return;
    throw new KafkaJSNonRetriableError('This consumer has no topics; call subscribe() first.');
  }

  private async start(run: RunConfig): Promise<void> {
    const { context, config, createOwnership, topics, assigned, seeks, handlers } = this;
    const started: ConsumerRun = new ConsumerRun({
      context,
      config,
      run,
      createOwnership,
      topics,
      assigned,
      seeks,
      handlers,
      memberIds: this.memberIds,
      looping: () => this.streaming?.looping?.promise ?? Promise.resolve(),
      paused: this.pauses,
      failed: (error) => void this.crash(error, started, run).catch(context.platform.onBug),
    });
    // Set before the first await, so that `seek` works right after `run`.
    this.current = started;
    const isRestart = this.isRestarting && context.cluster.isOpen();
    this.isRestarting = false;
    try {
      await this.connect();
      // Health checks that turn red at a crash wait for this event.
      if (isRestart) context.emitter.emit('consumer.connect', null);
      if (this.subscribing.size > 0) await Promise.allSettled(this.subscribing);
      this.checkSubscribed();
      if (this.current === started && !this.stopping) await started.start();
    } catch (error) {
      await this.crash(error as Error, started, run);
    }
  }

  private halt(failure: string | undefined): Promise<void> {
    this.restartTimer?.cancel();
    this.stopping ??= this.end(failure).finally(() => {
      this.stopping = undefined;
    });
    return this.stopping;
  }

  private async end(failure: string | undefined): Promise<void> {
    const { current } = this;
    // As in kafkajs, stopping the consumer resets the set of paused partitions. The application
    // code that would have resumed them might no longer be running.
    this.pauses = new PausedPartitions();
    if (current === undefined) return;
    await current.stop(failure && `${CONSUMER_FAILED}${failure}`.slice(0, LEAVE_REASON_LENGTH_MAX));
    // The last handler may have paused again. Only a restart keeps that.
    if (!this.isRestarting) this.pauses = new PausedPartitions();
    this.current = undefined;
    this.context.emitter.emit('consumer.stop', null);
  }

  private async crash(error: Error, run: ConsumerRun, config: RunConfig): Promise<void> {
    if (this.current !== run || this.stopping) return;
    const { cluster, logger, emitter, platform, retry } = this.context;
    const { groupId = '' } = this.config;
    const { stops } = this;
    this.isRestarting = true;
    this.isCrashing = true;
    logger.error(`Crash: ${error.name}: ${error.message}`, { groupId, stack: error.stack });
    await this.halt(error.message);
    const restart = await this.shouldRestart(error);
    if (!restart) {
      this.isRestarting = false;
      this.streaming?.end(error);
      await this.disconnect();
    }
    this.isCrashing = false;
    if (!restart) this.closed.settle(error);
    else if (this.stops !== stops && !cluster.isOpen()) this.closed.settle();
    emitter.emit('consumer.crash', { error, groupId, restart });
    if (!restart || this.stops !== stops) return;
    const { retryTime = 0 } = error as { retryTime?: number };
    const delayMs = retryTime || (retry.initialRetryTime ?? RESTART_MS);
    this.restartTimer = platform.clock.setTimer(delayMs, () => {
      // Skip the restart if the application has already restarted the consumer by calling `run`
      // from its crash listener.
      if (!this.current) void this.start(config);
    });
  }

  private async shouldRestart(error: Error): Promise<boolean> {
    if (error instanceof HandlerFailure) return false;
    if (!(error instanceof KafkaJSNumberOfRetriesExceeded) && !isRootRetriable(error)) return false;
    return askToRestart(this.context, error);
  }

  private running(): ConsumerRun {
    this.checkRunning();
    if (this.current) return this.current;
    // The consumer is restarting and has no partitions, as during a rebalance.
    throw protocolError('REBALANCE_IN_PROGRESS');
  }

  private checkRunning(): void {
    if (this.current || this.isRestarting) return;
    throw new KafkaJSNonRetriableError(
      'Consumer group was not initialized, consumer#run must be called first',
    );
  }
}

/**
 * Validates a list of topics and their partitions. An entry without `partitions` stands for all
 * partitions of its topic.
 */
function checked(topics: TopicAndPartitions[], checker: OptionChecker): TopicAndPartitions[] {
  for (const one of topics) checker.check(PAUSE, one);
  return topics.map(({ topic, partitions }) => {
    if (partitions === undefined) return { topic: partitionOf({ topic, partition: 0 }).topic };
    if (!Array.isArray(partitions)) {
      throw new KafkaJSNonRetriableError(`The partitions of ${topic} must be an array.`);
    }
    const numbers = partitions.map((partition) => partitionOf({ topic, partition }).partition);
    return { topic, partitions: numbers };
  });
}
