/**
 * A subscription reads one partition for a client and pushes the committed records, as long as the
 * client has flow-control credit. It has at most one fetch in flight. Records that cannot be sent
 * are dropped and read again later, so nothing accumulates for a slow client.
 *
 * Subscriptions that are behind the log end take turns, one read at a time. The states are:
 *
 *   starting  has not been run yet
 *   paused    waits for credit
 *   polling   is at the log end, and waits in a long poll
 *   queued    is behind the log end, and waits for its turn
 *   reading   does one read in its turn
 *   resting   backs off because the partition has no leader
 *   asking    tries a small read after the backoff, without waiting for a turn
 *   ended     was ended by the client, by its session, or by a non-retriable error
 */
import { invariant } from '../../base/invariant.ts';
import type { FetchResult } from '../../api/broker-api.ts';
import {
  CREDIT_MAX,
  type Credit,
  type ReadState,
  type Start,
  type SubscribeRequest,
  type SubscriptionFrom,
} from '../../api/wire/partition-subscription-codec.ts';
import type { Continuity } from '../../model/offset-gaps.ts';
import { BrokerError } from '../../model/errors.ts';
import type { Offset } from '../../model/ids.ts';
import { endFor, sizeOf } from '../../partition/reader.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import type { ConnectionGuard } from '../../platform/connection-guard.ts';
import { backoffMs } from '../../platform/timers.ts';
import { recordsCountAt } from '../../record/batch-header.ts';
import type { Reservation, ResponseMemory } from '../memory/response-memory.ts';
import type { FetchReceiver } from '../reading/shared-fetches.ts';
import { readStateOf } from './push-frames.ts';
import type { ReadPosition } from '../reading/read-position.ts';
import { isOnlyProgress } from '../reading/subscription-reads.ts';
import { StallTracker } from './stall-tracker.ts';

/** A subscription's interface to the connection and to the session's other subscriptions. */
export interface SubscriptionOutput {
  readonly guard: ConnectionGuard;
  readonly memory: Pick<ResponseMemory, 'accepts' | 'read'>;
  /** True if no subscription is queued for a read and the connection has buffer space. */
  readonly isFree: boolean;
  /** True if other subscriptions are queued for a read, or the connection's buffer is full. */
  readonly isBacklogged: boolean;
  /** Whether the connection has space for another push. */
  readonly hasRoom: boolean;
  /** A push ends at this size, so that the readers that share a quota take short turns. */
  readonly pushBytes: number;
  push(
    subscription: Subscription,
    result: FetchResult,
    continuity: Continuity,
    batches: readonly Uint8Array[],
  ): void;
  /**
   * Queues the subscription for a read. Its `turn` method is called once, after the subscriptions
   * that are already waiting have been served.
   */
  wantTurn(subscription: Subscription): void;
  /** Called when no leader has responded for `stalledMs`. The subscription keeps retrying. */
  stalled(subscription: Subscription, cause: unknown, stalledMs: number): void;
  /** Called when a subscription has ended because of an error. */
  ended(subscription: Subscription, cause: unknown): void;
}

/**
 * One subscription's turn to read from its partition. The subscriptions of a connection read one
 * after another. While a turn lasts, the connection reserves space in its send buffer for the
 * records that the read will return.
 */
interface Turn {
  readonly isOver: boolean;
  /** The read's part of the broker's memory for responses. Some reads need none. */
  readonly reservation: Reservation | undefined;
}

/**
 * The initial value of `turnMs`, which limits how long one read can block the connection's other
 * subscriptions. A read that takes longer is probably waiting for a leader or a disk. It continues
 * in the background, and the next subscription gets its turn.
 */
const TURN_MS_MIN = 100;
/**
 * The maximum size of one read. It is small enough to schedule subscriptions fairly. Halving it
 * increased the CPU cost of reading by a third.
 */
export const READ_BYTES_MAX = 512 * 1024;
/**
 * The size limit of a long poll. Larger reads must wait for their turn in the connection's
 * round-robin queue.
 */
const POLL_BYTES_MAX = 64 * 1024;
/**
 * The size limit of a read that is retried because the partition's leader did not respond. These
 * retries bypass the connection's queue of reads, so many of them can return data at once when
 * their leaders recover. The limit is therefore small.
 */
const REQUESTED_BYTES_MAX = 16 * 1024;
const BYTES_MAX = { reading: READ_BYTES_MAX, asking: REQUESTED_BYTES_MAX };
/**
 * Read sizes are rounded to a multiple of this, so that subscribers with nearly the same
 * flow-control credit can share a fetch.
 */
const READ_BYTES_STEP = 16 * 1024;
/**
 * The maximum wait time of a long poll. If the leader becomes unreachable without any error, the
 * subscription notices only after the poll times out.
 */
const POLL_MS = 5000;
const BACKOFF = { initialMs: 20, maxMs: 1000 };
/**
 * The maximum number of attempts at a subscription's first read. If a read fails because the log no
 * longer has the requested offset, the subscription adjusts its position and tries again.
 */
const START_READS_MAX = 8;

type State = 'starting' | 'paused' | 'queued' | 'polling' | Read | 'resting' | 'ended';
type Read = 'reading' | 'asking';

export class Subscription implements FetchReceiver {
  readonly id: number;
  readonly position: ReadPosition;
  /**
   * Resolves when the subscription has started. Rejects with a BrokerError if the start fails, and
   * a failed start is not retried.
   */
  readonly started: Promise<Start & ReadState>;
  /**
   * How long space in the connection's send buffer stays reserved for one read. The time is limited
   * because other subscriptions might be waiting for that space.
   *
   * Suppose that a read outlasts its reservation, and the buffer fills up in the meantime. The
   * records of that read are then dropped, and this limit is doubled. Without the doubling, a
   * subscriber whose reads are always slow might never receive any records.
   */
  turnMs = TURN_MS_MIN;
  /** True if the last result had no room in the memory for responses, so that the next read reserves. */
  wasRefused = false;
  private readonly from: SubscriptionFrom;
  private readonly clock: Clock;
  private readonly output: SubscriptionOutput;
  private state: State = 'starting';
  /**
   * The flow-control credit: how much more the client is willing to receive. It is updated in
   * place, because a new object for each push would live until the next push and burden the garbage
   * collector.
   */
  private readonly credit: { bytes: number; records: number };
  /**
   * The end of the log that is visible to this subscriber, as of the last fetch response. It is
   * `Number.MAX_SAFE_INTEGER` if the end is unknown until the next read.
   */
  private logEnd = Number.MAX_SAFE_INTEGER;
  /**
   * The result of the subscription's first read. It is kept here until `run` sends it to the
   * client.
   */
  private first: FetchResult | undefined;
  /**
   * Tracks how long the leader has been unresponsive. Undefined unless the client asked to be
   * notified of such stalls.
   */
  private readonly stall: StallTracker | undefined;
  /**
   * The log start offset that a reader without a group was last told, because a table forgets the
   * keys before it. Infinity for other subscribers.
   */
  private toldStart: number;
  private startsEmpty = false;
  private lastBatchBytes = 0;
  /** Limits the read after a push that `pushBytes` has ended, which would drop the excess again. */
  private usefulBytes = Infinity;
  private polledAtMs = 0;
  private readMs = 0;
  private retries = 0;
  private backoffTimer: Timer | undefined;
  private accept: (start: Start & ReadState) => void = () => {};
  private reject: (error: unknown) => void = () => {};

  /**
   * The new subscription is idle. It does its first read when the connection schedules it by
   * calling `turn`.
   */
  constructor(
    id: number,
    wanted: Pick<SubscribeRequest, 'from' | 'credit' | 'tellStalls' | 'keepAliveMs'>,
    position: ReadPosition,
    modules: { readonly clock: Clock; readonly output: SubscriptionOutput },
  ) {
    this.id = id;
    this.from = wanted.from;
    this.credit = { ...wanted.credit };
    this.stall = wanted.tellStalls ? new StallTracker() : undefined;
    this.toldStart = wanted.keepAliveMs === undefined ? Infinity : 0;
    this.position = position;
    this.clock = modules.clock;
    this.output = modules.output;
    this.started = new Promise((resolve, reject) => {
      this.accept = resolve;
      this.reject = reject;
    });
  }

  get topic(): string {
    return this.position.tp.topic;
  }

  get nextOffset(): Offset {
    return this.position.next;
  }

  /** Starts pushing records to the client. Call this after the subscribe response has been sent. */
  run(): void {
    const { first } = this;
    if (first === undefined || this.state !== 'starting') return;
    this.first = undefined;
    if (this.startsEmpty && first.batches.length === 0) {
      this.logEnd = endFor(first, this.position);
      return this.resume('starting');
    }
    // Push the records that were read while the subscription was starting. On a slow connection,
    // this could delay the responses to the client's other subscribe requests. So if the connection
    // is busy, the records are dropped and read again later.
    this.take(first, { hasRoom: this.output.isFree, isEarly: false });
  }

  /**
   * Performs one read when it is this subscription's turn. The promise resolves when the next
   * subscription in the queue can take its turn. It never rejects.
   */
  async turn(turn: Turn): Promise<void> {
    if (this.state === 'starting') await this.start();
    else if (this.state === 'queued') await this.read('reading', turn);
  }

  /**
   * Adds flow-control credit from the client. Throws a BrokerError, and changes nothing, if the
   * credit would exceed the maximum.
   */
  addCredit({ bytes, records }: Credit): void {
    const credit = { bytes: this.credit.bytes + bytes, records: this.credit.records + records };
    if (credit.bytes > CREDIT_MAX || credit.records > CREDIT_MAX) {
      throw new BrokerError(
        'INVALID_REQUEST',
        `The credit of a subscription is at most ${CREDIT_MAX} bytes and records; return only credit for data that you received.`,
      );
    }
    Object.assign(this.credit, credit);
    this.proceed();
  }

  end(): void {
    if (this.state === 'starting') {
      this.reject(
        new BrokerError('INVALID_REQUEST', 'The subscription was ended before it started.'),
      );
    }
    this.state = 'ended';
    this.first = undefined;
    this.backoffTimer?.cancel();
    this.position.close();
  }

  /** Receives the result of the long poll. */
  fetched(result: FetchResult): void {
    if (this.state !== 'polling') return;
    this.position.answered();
    // A long poll can return early without records, for example when the leader changes. Polling
    // again immediately after such a response could cause a busy loop.
    const isEarly =
      result.batches.length === 0 && this.clock.monotonic() - this.polledAtMs < POLL_MS / 2;
    try {
      this.take(result, { hasRoom: this.output.isFree, isEarly });
    } catch (error) {
      // End only this subscription instead of rethrowing, because the other subscriptions that
      // share this fetch must still get their records.
      this.end();
      this.output.guard.run(() => this.output.ended(this, error));
    }
  }

  /** Called when the long poll has failed. */
  failed(error: unknown, dueMs = this.polledAtMs + POLL_MS): void {
    // Measure the stall from the end of the poll's wait time (`POLL_MS`), not from its start. Even
    // a healthy leader can hold a long poll for that long.
    if (this.state !== 'polling') return;
    this.recover('polling', error, dueMs).catch(this.output.guard.fail);
  }

  /**
   * Finds the subscription's start offset, and reads from it once to check that the subscription
   * can start.
   */
  private async start(): Promise<void> {
    try {
      const isLed = await this.position.find();
      const started = this.startReading(isLed);
      if (isLed) await started;
    } catch (error) {
      this.reject(error);
    }
  }

  /** Finds the start offset and does the subscription's first read. This never rejects. */
  private async startReading(isLed: boolean): Promise<void> {
    try {
      await this.position.startAt(this.from);
      const result = await this.firstRead(isLed);
      if (this.state !== 'starting') return;
      this.first = result;
      this.toldStart = Math.max(this.toldStart, result.logStartOffset);
      const { next: startOffset, topicId } = this.position;
      // A client that resumes may still hold records, and then learns its position only from the gap.
      const isResumed = this.from.kind === 'offset' && this.from.lastEpoch !== undefined;
      const continuity = this.position.takeContinuity(!isResumed);
      this.accept({ startOffset, topicId, ...readStateOf(result, continuity) });
    } catch (error) {
      this.reject(error);
    }
  }

  private async firstRead(isLed: boolean): Promise<FetchResult> {
    // With a backlog, `run` would drop the records, and with many partitions that would be a batch
    // of each. Without a leader, their reservation would hold up the readers of other partitions.
    this.startsEmpty = !this.position.isFiltered && (this.output.isBacklogged || !isLed);
    const wantedBytes = this.readBytes(isLed ? READ_BYTES_MAX : REQUESTED_BYTES_MAX);
    for (let reads = 1; ; reads += 1) {
      try {
        if (this.startsEmpty) return await this.position.fetch(wantedBytes, true);
        return await this.output.memory.read({
          wantedBytes,
          read: (bytes) => this.position.fetch(bytes),
          // `run` decides whether the records are kept.
          chunksOf: () => [],
          mayTakeLong: this.position.isFiltered,
        });
      } catch (error) {
        const remedy = await this.position.repair(error);
        if (remedy.kind === 'none') throw remedy.error;
        if (remedy.kind === 'later' || reads === START_READS_MAX) throw error;
      }
    }
  }

  /**
   * Chooses the subscription's next step: a long poll if it is at the end of the log, and otherwise
   * a queued read. No other method makes this decision.
   */
  private proceed(): void {
    if (this.state !== 'paused' || this.credit.bytes <= 0 || this.credit.records <= 0) return;
    if (this.position.next >= this.logEnd) return this.poll();
    this.state = 'queued';
    this.output.wantTurn(this);
  }

  private poll(): void {
    this.state = 'polling';
    this.polledAtMs = this.clock.monotonic();
    this.position.poll(this.readBytes(POLL_BYTES_MAX), POLL_MS, this);
  }

  private async read(how: Read, turn?: Turn): Promise<void> {
    this.state = how;
    const startedAtMs = this.clock.monotonic();
    try {
      const wantedBytes = this.readBytes(BYTES_MAX[how]);
      const reservation = turn?.reservation;
      const granted = reservation?.grant(wantedBytes, this.wasRefused ? this.readMs : 0);
      const result = await this.position.fetch(granted ?? wantedBytes);
      if (this.state !== how) return;
      this.readMs = this.clock.monotonic() - startedAtMs;
      const hasRoom = turn === undefined ? this.output.isFree : this.hasCapacityAfter(turn);
      this.take(result, { hasRoom, isEarly: false }, reservation);
    } catch (error) {
      if (this.state === how) await this.recover(how, error, startedAtMs);
    }
  }

  /**
   * Leaves room for the batch that overdraws the credit. A read of exactly the credit would end
   * just short of it, and that one batch would need a second read.
   */
  private readBytes(bytesMax: number): number {
    const bytes = Math.min(this.credit.bytes, this.usefulBytes);
    const wanted = Math.min(Math.max(bytes, 1) + this.lastBatchBytes, bytesMax);
    return Math.ceil(wanted / READ_BYTES_STEP) * READ_BYTES_STEP;
  }

  /**
   * True if the connection's send buffer has space for the records that were just read.
   *
   * Subscriptions take turns to read, and the connection reserves buffer space for the duration of
   * each turn. If the turn ended before the read finished, that space is no longer reserved, so the
   * buffer must be checked again.
   */
  private hasCapacityAfter(turn: Turn): boolean {
    const hasRoom = !turn.isOver || this.output.hasRoom;
    if (!hasRoom) this.turnMs *= 2;
    return hasRoom;
  }

  private take(
    result: FetchResult,
    { hasRoom, isEarly }: { readonly hasRoom: boolean; readonly isEarly: boolean },
    reservation?: Reservation,
  ): void {
    const isEmpty = result.batches.length === 0;
    this.state = 'paused';
    this.logEnd = endFor(result, this.position);
    this.stall?.answered();
    // A filtered reader's position takes a few bytes to send, but a long search to find again.
    const isSmall = isOnlyProgress(result) && this.output.hasRoom;
    if (isEmpty || isSmall || (hasRoom && this.fits(result, reservation))) this.push(result);
    if (isEmpty && (isEarly || this.position.next < this.logEnd)) return this.backOff();
    this.retries = 0;
    this.proceed();
  }

  private fits({ batches }: FetchResult, reservation: Reservation | undefined): boolean {
    const bytes = sizeOf(batches);
    const fits = reservation?.keep(bytes, batches[0]!.length) ?? this.output.memory.accepts(bytes);
    this.wasRefused = !fits;
    return fits;
  }

  private push(result: FetchResult): void {
    const continuity = this.position.takeContinuity();
    const batches = this.withinCredit(result.batches);
    const wasStalled = this.stall?.takeReported() === true;
    const isTrimmed = result.logStartOffset > this.toldStart;
    if (isTrimmed) this.toldStart = result.logStartOffset;
    const hasChanged = wasStalled || isTrimmed || continuity.kind !== 'contiguous';
    if (batches.length === 0 && !hasChanged) return;
    this.output.push(this, result, continuity, batches);
  }

  /**
   * Returns the batches that fit the subscriber's flow-control credit. A batch is sent as long as
   * any credit is left, even if the batch is larger than that.
   */
  private withinCredit(batches: readonly Uint8Array[]): readonly Uint8Array[] {
    let { bytes, records } = this.credit;
    const { pushBytes } = this.output;
    const endBytes = Math.max(bytes - pushBytes, 0);
    let count = 0;
    while (count < batches.length && bytes > endBytes && records > 0) {
      const batch = batches[count]!;
      bytes -= batch.length;
      records -= recordsCountAt(batch);
      this.position.pass(batch);
      this.lastBatchBytes = batch.length;
      count += 1;
    }
    this.usefulBytes = this.credit.bytes - bytes >= pushBytes ? pushBytes : Infinity;
    this.credit.bytes = bytes;
    this.credit.records = records;
    return count === batches.length ? batches : batches.slice(0, count);
  }

  private async recover(from: State, error: unknown, waitingSinceMs: number): Promise<void> {
    const remedy = await this.position.repair(error);
    if (this.state !== from) return;
    // The cached log end offset may be stale after the error, so treat it as unknown.
    this.logEnd = Number.MAX_SAFE_INTEGER;
    if (remedy.kind === 'none') {
      this.end();
      this.output.ended(this, remedy.error);
    } else if (remedy.kind === 'again') {
      this.resume(from);
    } else {
      this.turnMs = TURN_MS_MIN;
      this.reportStall(error, waitingSinceMs);
      // Retry outside the connection's read queue. Queued subscriptions read one at a time, so a
      // read that waits for an unavailable leader would block all the others.
      this.backOff(() => void this.read('asking').catch(this.output.guard.fail));
    }
  }

  private reportStall(error: unknown, waitingSinceMs: number): void {
    const stalledMs = this.stall?.failed(waitingSinceMs, this.clock.monotonic());
    if (stalledMs !== undefined) this.output.stalled(this, error, stalledMs);
  }

  private backOff(then = (): void => this.resume('resting')): void {
    if (this.state === 'ended') return;
    this.state = 'resting';
    this.backoffTimer = this.clock.setTimer(backoffMs(this.retries++, BACKOFF), then);
  }

  private resume(from: State): void {
    invariant(this.state === from, 'a subscription does not pause after it has ended');
    this.state = 'paused';
    this.proceed();
  }
}
