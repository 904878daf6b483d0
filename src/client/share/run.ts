/** A worker between its start and its stop: it fetches records when the application has room, and hands them over. */
import type { Timer } from '../../platform/clock.ts';
import { toKafkaJSError } from '../error-mapping.ts';
import { KafkaJSError } from '../errors.ts';
import type { FlotillaConnection } from '../open-connection.ts';
import { isRetriable } from '../retry.ts';
import { askShare } from './ask.ts';
import { type MemberContext, pauseMs } from './context.ts';
import { setUpDeadLetters } from './dead-letters.ts';
import { type Delivery, retryOf } from './delivery.ts';
import { type Fetched, Holdings } from './holdings.ts';
import { ShareMembership } from './membership.ts';
import { Stock } from './stock.ts';
import type { Taker } from './takers.ts';

/** Records that get their places together share a timer. */
interface Batch {
  readonly sinceMs: number;
  readonly open: Set<Delivery>;
  readonly timer: Timer;
}

/** A crash repeats finished records whose acknowledgements are not stored yet. So many, for each place at work, may wait. */
const UNCONFIRMED_A_PLACE = 8;
/** And so many for each record that is fetched ahead: one stock is handled while the one before is stored. */
const UNCONFIRMED_AHEAD = 2;
/** For the last acknowledgements, and again for the farewell. Orchestrators kill after 30 s. */
const LAST_WORDS_MS_MAX = 5000;

export class ShareRun {
  private readonly context: MemberContext;
  private readonly taker: Taker;
  private readonly membership: ShareMembership;
  /** Each takes one of the `concurrency` places, until the application is done with it or its time is up. */
  private readonly places = new Map<Delivery, Batch>();
  /** Those of them that the application has not seen yet. */
  private readonly waiting: Delivery[] = [];
  /** Those that have no place yet. */
  private readonly stock: Stock;
  /** The time for a handler, as the last fetch said. */
  private timeoutMs = 0;
  /** Those of the present connection, and of earlier ones that are still open. */
  private readonly all = new Set<Holdings>();
  private current: Holdings | undefined;
  private fetchingFor: Holdings | undefined;
  private fetches = 0;
  private failures = 0;
  private pause: Timer | undefined;
  private isDue = false;
  private isStopping = false;
  private unlisten: (() => void) | undefined;
  private readonly watchers = new Set<() => void>();

  constructor(context: MemberContext, taker: Taker) {
    this.context = context;
    this.taker = taker;
    this.membership = new ShareMembership(context);
    this.stock = new Stock(context.platform.clock, taker.isEager ? context.fetchAhead : 0);
  }

  async start(): Promise<void> {
    // In this order, a mistaken group id leaves no topic behind.
    await this.membership.join();
    if (!this.isStopping) await setUpDeadLetters(this.context);
    if (this.isStopping) return;
    this.unlisten = this.context.cluster.onConnection({
      connected: (connection) => this.connected(connection),
      refused: (error) => this.refused(error),
    });
    if (!this.context.fromBeginning && this.taker.demand > 0) await this.untilBegun();
  }

  /** The first fetch fixes where a partition ends. A job that is sent after the start must lie behind that. */
  private async untilBegun(): Promise<void> {
    const { cluster, groupId, topics, platform } = this.context;
    const deadlineMs = platform.clock.monotonic() + cluster.options.requestTimeoutMs;
    for (let looks = 1; !this.isStopping && platform.clock.monotonic() < deadlineMs; looks += 1) {
      const { partitions } = await cluster.request('DescribeShareGroupOffsets', (broker) =>
        askShare<'offsets'>(broker, { kind: 'offsets', groupId }),
      );
      const own = partitions.filter(({ topic }) => topics.includes(topic));
      if (own.every(({ startOffset }) => startOffset !== undefined)) return;
      await this.until(() => this.isStopping, pauseMs(looks));
    }
  }

  /** There may be room for more records. Handlers that end together share a fetch. */
  wake(): void {
    if (this.isDue) return;
    this.isDue = true;
    void Promise.resolve().then(() => {
      this.isDue = false;
      this.proceed();
    });
  }

  /** The first step of a stop: nothing more is fetched. Resolves when no record is at work, or after `graceMs`. */
  async drain(graceMs: number | undefined): Promise<void> {
    this.isStopping = true;
    this.unlisten?.();
    this.pause?.cancel();
    this.taker.end();
    this.stock.putBack();
    this.wake();
    await this.until(() => this.places.size === 0, graceMs);
  }

  /** The second step. Never rejects. */
  async finish(): Promise<void> {
    const why = new KafkaJSError('The worker stopped before the record was handled.');
    this.current = undefined;
    for (const delivery of this.waiting) delivery.putBack();
    for (const delivery of [...this.places.keys()]) {
      delivery.abort(why, { type: 'release', reason: why.message });
      this.vacate(delivery);
    }
    await this.until(() => [...this.all].every((one) => one.unconfirmed === 0), LAST_WORDS_MS_MAX);
    let hasLeft = false;
    const farewells = [...[...this.all].map((one) => one.release(why)), this.membership.leave()];
    void Promise.all(farewells).then(() => {
      hasLeft = true;
      this.wake();
    });
    await this.until(() => hasLeft, LAST_WORDS_MS_MAX);
  }

  private connected(connection: FlotillaConnection): void {
    this.current = new Holdings(this.context, connection, () => this.wake());
    this.all.add(this.current);
    this.pause?.cancel();
    this.pause = undefined;
    this.wake();
  }

  /** After a refused login the cluster connects again only when somebody asks, which the next heartbeat does. */
  private refused(error: Error): void {
    this.context.logger.error(`The brokers refuse this worker: ${error.message}`, {});
  }

  private proceed(): void {
    this.handOut();
    for (const holdings of this.all) {
      if (holdings === this.current && holdings.isOpen) continue;
      // A broker that stops waits for this.
      const isLeft = this.current !== undefined && holdings.isEmpty;
      if (isLeft) void holdings.release(new KafkaJSError('The worker has left the broker.'));
      if (!holdings.isOpen) this.all.delete(holdings);
    }
    this.fetchIfDue();
    for (const watcher of [...this.watchers]) watcher();
  }

  private handOut(): void {
    const { concurrency } = this.context;
    this.place(this.stock.take(Math.max(concurrency - this.places.size, 0)));
    while (this.waiting.length > 0) {
      const delivery = this.waiting[0]!;
      const isFree = this.places.size - this.waiting.length < concurrency;
      const mayTake = isFree && this.taker.demand > 0;
      if (!delivery.isOver && !mayTake && !this.isStopping) return;
      this.waiting.shift();
      if (mayTake && !delivery.isOver) this.taker.take(delivery, () => this.ended(delivery));
      else {
        delivery.putBack();
        this.vacate(delivery);
      }
    }
  }

  private fetchIfDue(): void {
    const { current, context } = this;
    if (!current?.isOpen || this.fetchingFor === current || this.pause || this.isStopping) return;
    const unconfirmedMax =
      UNCONFIRMED_A_PLACE * context.concurrency + UNCONFIRMED_AHEAD * this.stock.wanted;
    if (current.backlog >= unconfirmedMax) return;
    const demand = this.taker.demand - this.waiting.length;
    const room = Math.min(context.concurrency - this.places.size, demand);
    if (room > 0) void this.fetch(current, room);
  }

  private async fetch(holdings: Holdings, room: number): Promise<void> {
    this.fetchingFor = holdings;
    let failure: Error | undefined;
    try {
      holdings.ignoresLastFetch = true;
      this.fetches += 1;
      const fetched = await holdings.fetch(room, this.stock.wanted, this.fetches);
      // After the stop, the release that follows gives them back.
      if (this.current === undefined) return;
      this.accept(fetched, room);
      if (fetched.deliveries.length === 0)
        failure = fetched.refusal && toKafkaJSError(fetched.refusal);
    } catch (error) {
      failure = error as Error;
    }
    holdings.ignoresLastFetch = false;
    if (this.fetchingFor === holdings) this.fetchingFor = undefined;
    if (failure === undefined) this.failures = 0;
    else if (holdings === this.current && !this.isStopping) this.pauseAfter(failure);
    this.proceed();
  }

  private pauseAfter(failure: Error): void {
    const { logger, platform, groupId } = this.context;
    const { message } = failure;
    const passes = isRetriable(failure);
    logger[passes ? 'debug' : 'error'](`Cannot fetch records: ${message}`, { groupId });
    this.failures += 1;
    this.pause = platform.clock.setTimer(pauseMs(this.failures, passes), () => {
      this.pause = undefined;
      this.proceed();
    });
  }

  private accept({ deliveries, timeoutMs }: Fetched, room: number): void {
    this.timeoutMs = timeoutMs;
    this.place(deliveries.slice(0, room));
    this.stock.add(deliveries.slice(room));
    if (this.isStopping) this.stock.putBack();
  }

  private place(deliveries: readonly Delivery[]): void {
    if (deliveries.length === 0) return;
    const { timeoutMs } = this;
    const { clock } = this.context.platform;
    const open = new Set(deliveries);
    const timer = clock.setTimer(timeoutMs, () => {
      for (const delivery of [...open]) this.timeOut(delivery, timeoutMs);
    });
    const batch = { open, timer, sinceMs: clock.monotonic() };
    for (const delivery of deliveries) {
      this.places.set(delivery, batch);
      this.waiting.push(delivery);
    }
  }

  /** The place becomes free, because a handler that never ends must not stop the worker. */
  private timeOut(delivery: Delivery, timeoutMs: number): void {
    const { topic, partition, offset, attempt } = delivery.message;
    const why = new KafkaJSError(`The record was not handled within ${timeoutMs} ms.`);
    if (!delivery.isOver) {
      this.context.logger.error(why.message, { topic, partition, offset, attempt });
      delivery.abort(why, retryOf(this.context, attempt, why));
    }
    this.vacate(delivery);
  }

  private ended(delivery: Delivery): void {
    const sinceMs = this.places.get(delivery)?.sinceMs ?? -Infinity;
    this.stock.jobTook(this.context.platform.clock.monotonic() - sinceMs);
    this.vacate(delivery);
  }

  private vacate(delivery: Delivery): void {
    const batch = this.places.get(delivery);
    if (batch === undefined) return;
    this.places.delete(delivery);
    batch.open.delete(delivery);
    if (batch.open.size === 0) batch.timer.cancel();
    this.wake();
  }

  private until(isSo: () => boolean, msMax: number | undefined): Promise<void> {
    if (isSo()) return Promise.resolve();
    return new Promise((resolve) => {
      const end = (): void => {
        timer?.cancel();
        this.watchers.delete(watcher);
        resolve();
      };
      const watcher = (): void => void (isSo() && end());
      const timer =
        msMax === undefined ? undefined : this.context.platform.clock.setTimer(msMax, end);
      this.watchers.add(watcher);
    });
  }
}
