/**
 * The main loop of a share consumer. It fetches records whenever the application has capacity for
 * more, and passes them to the application. Each start of the consumer creates a new loop.
 */
import { Condition } from '../../platform/timers.ts';
import type { Timer } from '../../platform/clock.ts';
import { toKafkaJSError } from '../error-mapping.ts';
import { KafkaJSError } from '../errors.ts';
import type { FlotillaConnection } from '../connection/open-connection.ts';
import { isRetriable } from '../retry.ts';
import { askShare } from './send-request.ts';
import { type MemberContext, pauseMs } from './context.ts';
import { ProcessingTimeouts } from './processing-timeouts.ts';
import { type AcquiredRecord, UNSTARTED } from './acquired-record.ts';
import { BlockingDetector } from './blocking-detector.ts';
import { Fetcher } from './fetcher.ts';
import { setUpGroup } from './group-setup.ts';
import { type Fetched, AcquiredRecords } from './acquired-records.ts';
import { ShareMembership } from './share-membership.ts';
import { RateLimiter } from './rate-limiter.ts';
import { PrefetchBuffer } from './prefetch-buffer.ts';
import type { Receiver } from './receivers.ts';

/**
 * The worker stops fetching when too many acknowledgements are pending, which limits how many
 * finished records are redelivered after a crash. The limit is this number times `concurrency`,
 * plus an allowance for prefetched records.
 */
const UNCONFIRMED_PER_SLOT = 8;
/**
 * The limit on pending acknowledgements grows by this number for each prefetched record. For
 * example, prefetching 100 records adds 200: 100 for these records, and 100 for the previous ones,
 * whose acknowledgements are still being stored.
 */
const UNCONFIRMED_AHEAD = 2;
/**
 * The timeout for the final acknowledgements at shutdown. Leaving the group has the same timeout.
 * It is short because container orchestrators kill a stopping process after 30 s.
 */
const FINAL_ACKS_MS_MAX = 5000;

export class ShareRun {
  private readonly context: MemberContext;
  private readonly receiver: Receiver;
  private readonly membership: ShareMembership;
  private readonly acquiredRecords: AcquiredRecords;
  private readonly deadlines: ProcessingTimeouts;
  private readonly limiter: RateLimiter | undefined;
  /**
   * The deliveries that occupy one of the `concurrency` slots, until they are finished or time out.
   */
  private readonly slots = new Set<AcquiredRecord>();
  /**
   * The deliveries that occupy one of the `concurrency` slots but have not been passed to the
   * application yet.
   */
  private readonly waiting: AcquiredRecord[] = [];
  /** The prefetched deliveries that are waiting for one of the `concurrency` slots. */
  private readonly prefetched: PrefetchBuffer;
  /**
   * A job that may have crashed earlier workers and is now on its last delivery attempt. No other
   * job runs at the same time, so that another crash can be attributed to this job.
   */
  private suspect: { readonly delivery: AcquiredRecord; isStarting: boolean } | undefined;
  private readonly blocking: BlockingDetector;
  /**
   * How long a handler may run. This is the `handlerTimeout` option, or less if the broker granted
   * a shorter record lock in the most recent fetch response.
   */
  private timeoutMs = 0;
  private fetcher: Fetcher | undefined;
  private fetches = 0;
  /** The number of the last fetch whose response has arrived. */
  private received = 0;
  private failures = 0;
  private backoff: Timer | undefined;
  private isDue = false;
  private isStopping = false;
  private unlisten: (() => void) | undefined;
  private readonly changed: Condition;

  constructor(context: MemberContext, receiver: Receiver) {
    const { platform, rateLimit } = context;
    this.changed = new Condition(platform.clock);
    this.context = context;
    this.receiver = receiver;
    this.membership = new ShareMembership(context);
    this.deadlines = new ProcessingTimeouts(platform.clock, (delivery, ms) =>
      this.expire(delivery, ms),
    );
    this.blocking = new BlockingDetector(context, () => this.wake());
    const host = {
      stalled: (lateMs: number, elapsedMs: number) => {
        this.blocking.stalled(lateMs);
        this.deadlines.discount(elapsedMs, context);
      },
      isStopping: () => this.isStopping,
      extend: (delivery: AcquiredRecord, ms: number) => this.deadlines.extend(delivery, ms),
    };
    this.acquiredRecords = new AcquiredRecords(context, host, () => this.wake());
    const parts = { membership: this.membership, proceed: () => this.proceed() };
    this.limiter = rateLimit && new RateLimiter(context, rateLimit, parts);
    const fetchesAhead = receiver.isEager && rateLimit === undefined;
    this.prefetched = new PrefetchBuffer(platform.clock, fetchesAhead ? context.fetchAhead : 0);
  }

  async start(): Promise<void> {
    // Join before setting up the dead-letter topic, so that no topic is created for an invalid
    // group id.
    await this.membership.join();
    if (!this.isStopping) await setUpGroup(this.context);
    if (this.isStopping) return;
    this.unlisten = this.context.cluster.onConnection({
      connected: (connection) => this.connected(connection),
      refused: (error) => this.rejected(error),
    });
    const fetchesNow = this.receiver.demand > 0 && !this.context.isPaused();
    if (!this.context.fromBeginning && fetchesNow) await this.waitForStartOffsets();
  }

  /**
   * Waits until the share group has a start offset for every partition. The consumer's first fetch
   * sets any start offsets that are missing.
   *
   * This matters if the group starts at the latest offset. Without the wait, a record produced
   * right after `start` returns could arrive before that fetch and be skipped.
   */
  private async waitForStartOffsets(): Promise<void> {
    const { cluster, groupId, topics, platform } = this.context;
    const deadlineMs = platform.clock.monotonic() + cluster.options.requestTimeoutMs;
    for (let checks = 1; !this.isStopping && platform.clock.monotonic() < deadlineMs; checks += 1) {
      const { partitions } = await cluster.request('DescribeShareGroupOffsets', (broker) =>
        askShare<'offsets'>(broker, { kind: 'offsets', groupId }),
      );
      const own = partitions.filter(({ topic }) => topics.includes(topic));
      if (own.every(({ startOffset }) => startOffset !== undefined)) return;
      await this.changed.wait({ until: () => this.isStopping, timeoutMs: pauseMs(checks) });
    }
  }

  /**
   * Schedules a check for more work. Called when the worker may have capacity for more records. The
   * check is deferred to a microtask, so that handlers that finish at the same time cause only one
   * fetch.
   */
  wake(): void {
    if (this.isDue) return;
    this.isDue = true;
    void Promise.resolve().then(() => {
      this.isDue = false;
      this.proceed();
    });
  }

  /**
   * Begins the worker's shutdown by stopping all fetches. Resolves when no job is running, or after
   * `graceMs`.
   */
  async drain(graceMs: number | undefined): Promise<void> {
    this.isStopping = true;
    this.backoff?.cancel();
    this.limiter?.stop();
    this.receiver.end();
    this.wake();
    await this.changed.wait({ until: () => this.slots.size === 0, timeoutMs: graceMs });
  }

  /**
   * Completes the worker's shutdown after the grace period, and aborts the jobs that are still
   * running. If `hasFailed` is true, each aborted job counts as a delivery attempt. The returned
   * promise never rejects.
   */
  async finish(hasFailed: boolean): Promise<void> {
    const why = new KafkaJSError('The worker stopped before the record was handled.');
    this.putBackUnstarted();
    for (const delivery of [...this.slots]) {
      delivery.abort(why, hasFailed ? { type: 'release', reason: why.message } : UNSTARTED);
      this.freeSlot(delivery);
    }
    this.blocking.endWatch();
    await this.changed.wait({
      until: () => this.acquiredRecords.unconfirmed === 0,
      timeoutMs: FINAL_ACKS_MS_MAX,
    });
    this.unlisten?.();
    this.acquiredRecords.close(why);
    let hasLeft = false;
    void Promise.all([this.fetcher?.release(), this.membership.leave()]).then(() => {
      hasLeft = true;
      this.wake();
    });
    await this.changed.wait({ until: () => hasLeft, timeoutMs: FINAL_ACKS_MS_MAX });
  }

  private connected(connection: FlotillaConnection): void {
    void this.fetcher?.release();
    this.fetcher = new Fetcher(this.context, connection);
    this.acquiredRecords.renewAll({ evenIfPending: true });
    this.backoff?.cancel();
    this.backoff = undefined;
    this.wake();
  }

  /**
   * Logs a rejected login. No retry is scheduled here, because the next heartbeat makes the client
   * reconnect.
   */
  private rejected(error: Error): void {
    this.context.logger.error(`The brokers rejected this worker: ${error.message}`, {});
  }

  private get isIdle(): boolean {
    return this.slots.size === 0 && this.acquiredRecords.unconfirmed === 0;
  }

  /** True if only `count` jobs are waiting or running, and a block would delay no acknowledgement. */
  private holdsOnly(count: number): boolean {
    return this.slots.size === count && !this.acquiredRecords.expectsResponse;
  }

  private get takesJobs(): boolean {
    return !this.isStopping && !this.context.isPaused();
  }

  private proceed(): void {
    if (this.takesJobs) {
      this.handOut();
      this.handleSuspect();
      this.fetchIfDue();
    } else this.putBackUnstarted();
    this.changed.notifyAll();
  }

  private handOut(): void {
    const { blocking } = this;
    const { clock } = this.context.platform;
    this.assignSlots(this.prefetched.take(Math.max(this.context.concurrency - this.slots.size, 0)));
    // Check `takesJobs` in every iteration, because a handler may pause or stop the worker.
    while (this.waiting.length > 0 && this.takesJobs) {
      if (blocking.isWaiting) return;
      // The locks of waiting jobs would run down during a block, and other workers may be idle.
      if (blocking.state === 'blocking' && !this.holdsOnly(1)) return this.putBackUnstarted();
      const delivery = this.waiting[0]!;
      const mayStart = (): boolean =>
        this.receiver.demand > 0 && (this.limiter?.take(this.permitsWanted()) ?? true);
      if (!delivery.isOver && !mayStart()) {
        // A job that waited here for the rate limit would lose an attempt if the worker crashed.
        if (this.limiter?.isThrottled) this.putBackUnstarted();
        return;
      }
      this.waiting.shift();
      if (delivery.isOver) {
        this.freeSlot(delivery);
        continue;
      }
      const startedMs = clock.monotonic();
      this.deadlines.start(delivery, this.timeoutMs);
      blocking.jobStarts();
      this.receiver.take(delivery, () => this.ended(delivery));
      if (blocking.called(clock.monotonic() - startedMs)) this.putBackUnstarted();
    }
  }

  /** A block returns the waiting jobs, and their permits would be lost for the rest of the period. */
  private permitsWanted(): number {
    const { platform, rateLimit } = this.context;
    const { state, blockedAtMs } = this.blocking;
    const mayBlock = platform.clock.monotonic() - blockedAtMs < 2 * rateLimit!.perMs;
    return state === 'free' && !mayBlock ? this.waiting.length : 1;
  }

  private handleSuspect(): void {
    const { suspect } = this;
    if (suspect === undefined || !this.isIdle) return;
    const { delivery } = suspect;
    if (delivery.isOver) this.suspect = undefined;
    if (delivery.isOver || suspect.isStarting) return;
    suspect.isStarting = true;
    // This job has one delivery attempt left, and the leader counts that attempt when the lock is
    // renewed. So renew the lock only when the job is about to start.
    //
    // Suppose that the lock were renewed earlier, and another job then crashed this worker. This
    // job would lose its last attempt without having run.
    void delivery.renew().then(() => {
      this.assignSlots([delivery]);
      this.wake();
    });
  }

  private putBackUnstarted(): void {
    this.prefetched.putBack();
    const suspect = this.suspect?.delivery;
    if (suspect && !this.slots.has(suspect)) suspect.putBack();
    for (const delivery of this.waiting.splice(0)) {
      delivery.putBack();
      this.freeSlot(delivery);
    }
  }

  private fetchIfDue(): void {
    const { fetcher, context } = this;
    const isBlocking = this.blocking.state === 'blocking';
    if (!fetcher?.isOpen || fetcher.isBusy || this.backoff || !this.takesJobs) return;
    if (this.limiter?.isThrottled) return;
    if (this.suspect || this.blocking.isWaiting || (isBlocking && !this.holdsOnly(0))) return;
    const unconfirmedMax =
      UNCONFIRMED_PER_SLOT * context.concurrency + UNCONFIRMED_AHEAD * this.prefetched.wanted;
    if (this.acquiredRecords.backlog >= unconfirmedMax) return;
    const demand =
      Math.min(this.receiver.demand, context.rateLimit?.max ?? Infinity) - this.waiting.length;
    const capacity = Math.min(
      context.concurrency - this.slots.size,
      demand,
      isBlocking ? 1 : Infinity,
    );
    if (capacity <= 0) return;
    const throttled = fetcher.throttled();
    if (throttled === undefined) return void this.fetch(fetcher, capacity);
    fetcher.isBusy = true;
    void throttled.then(() => {
      fetcher.isBusy = false;
      this.proceed();
    });
  }

  private async fetch(fetcher: Fetcher, capacity: number): Promise<void> {
    fetcher.isBusy = true;
    const fetchNumber = (this.fetches += 1);
    const { blocks } = this.blocking;
    let failure: Error | undefined;
    try {
      const response = await fetcher.fetch({
        recordsMax: capacity,
        aheadMax: this.blocking.state === 'free' ? this.prefetched.wanted : 0,
        fetchNumber,
        firstLostFetch: this.received + 1 < fetchNumber ? this.received + 1 : undefined,
      });
      if (response === undefined) return;
      this.received = Math.max(this.received, fetchNumber);
      const fetched = await this.acquiredRecords.receive(response, fetchNumber);
      // The response may have waited for a blocking handler, while its locks ran down.
      if (blocks !== this.blocking.blocks) {
        await Promise.all(fetched.deliveries.flatMap((one) => (one.isSuspect ? [] : one.renew())));
      }
      this.accept(fetched, capacity);
      if (fetched.deliveries.length === 0)
        failure = fetched.refusal && toKafkaJSError(fetched.refusal);
    } catch (error) {
      failure = error as Error;
    }
    fetcher.isBusy = false;
    if (failure === undefined) this.failures = 0;
    else if (fetcher === this.fetcher && !this.isStopping) this.backOff(failure);
    this.proceed();
  }

  private backOff(failure: Error): void {
    const { logger, platform, groupId } = this.context;
    const { message } = failure;
    const passes = isRetriable(failure);
    logger[passes ? 'debug' : 'error'](`Cannot fetch records: ${message}`, { groupId });
    this.failures += 1;
    this.backoff = platform.clock.setTimer(pauseMs(this.failures, passes), () => {
      this.backoff = undefined;
      this.proceed();
    });
  }

  private accept({ deliveries, timeoutMs }: Fetched, wanted: number): void {
    this.timeoutMs = timeoutMs;
    // `suspect` is a job that might have crashed earlier workers, so it must run alone. While this
    // worker has such a job, it releases any other records that it receives.
    //
    // For example, a late fetch response from a closed connection can arrive together with a
    // response from the new connection.
    if (this.suspect) return deliveries.forEach((delivery) => delivery.putBack());
    if (deliveries[0]?.isSuspect) {
      this.suspect = { delivery: deliveries[0], isStarting: false };
      return;
    }
    const capacity = Math.min(wanted, Math.max(0, this.context.concurrency - this.slots.size));
    this.assignSlots(deliveries.slice(0, capacity));
    this.prefetched.add(deliveries.slice(capacity));
  }

  private assignSlots(deliveries: readonly AcquiredRecord[]): void {
    for (const delivery of deliveries) {
      this.slots.add(delivery);
      this.waiting.push(delivery);
    }
  }

  /**
   * Fails a delivery whose handler has timed out, and frees its concurrency slot, because a handler
   * that never ends must not block the worker.
   */
  private expire(delivery: AcquiredRecord, afterMs: number): void {
    delivery.timeOut(new KafkaJSError(`The record was not handled within ${afterMs} ms.`));
    this.freeSlot(delivery);
  }

  private ended(delivery: AcquiredRecord): void {
    this.prefetched.jobTook(this.freeSlot(delivery) ?? Infinity);
    this.acquiredRecords.renewIfBlocked();
  }

  /** Returns how long the job ran, if it was still running. */
  private freeSlot(delivery: AcquiredRecord): number | undefined {
    const tookMs = this.deadlines.end(delivery);
    if (tookMs !== undefined) this.blocking.jobEnded();
    if (this.slots.delete(delivery)) this.wake();
    return tookMs;
  }
}
