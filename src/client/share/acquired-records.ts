/**
 * Tracks the records that a share group worker has acquired. Their locks are renewed every second
 * over the worker's current connection, so a running job survives the restart of any broker. A job
 * whose lock cannot be renewed is aborted before another worker can acquire its record.
 */
import { BrokerError, ERRORS } from '../../model/errors.ts';
import type { Timer } from '../../platform/clock.ts';
import {
  LOCK_GRACE_MS,
  type FetchedPartition,
  type FetchResponse,
  type SharedPartition,
} from '../../api/share/requests.ts';
import { reasonOf } from '../consumer/handler-failure-policy.ts';
import { KafkaJSError } from '../errors.ts';
import { AcknowledgementSender, keyOf, type Disposition } from './acknowledgement-sender.ts';
import { acquiredIn } from './extract-acquired-records.ts';
import { LOCK_MARGIN_MS, lockMsOf, type MemberContext } from './context.ts';
import { AcquiredRecord, retryOf, UNSTARTED, type DeliveryHost } from './acquired-record.ts';

const GAP: Disposition = { type: 'gap' };
const RENEW: Disposition = { type: 'renew' };
const RENEW_EVERY_MS = 1000;
/**
 * How long a lock renewal can remain unconfirmed before the job is aborted. The job must stop
 * before the broker releases the lock, which happens `LOCK_GRACE_MS` after the connection is lost.
 *
 * The limit is three seconds shorter than that. The connection might have been lost a second before
 * the renewal was sent. Noticing the timeout can take another second. The last second is a safety
 * margin.
 */
const UNRENEWED_MS_MAX = LOCK_GRACE_MS - 3 * RENEW_EVERY_MS;
/**
 * If the renewal timer fires this many milliseconds late, the event loop was blocked. Responses to
 * pending renewals might have arrived but not been read yet. So the timeouts of those renewals are
 * restarted, to avoid aborting their jobs by mistake.
 */
const BLOCKED_MS = 1000;

export interface Fetched {
  readonly deliveries: readonly AcquiredRecord[];
  /** The handler timeout for these records. */
  readonly timeoutMs: number;
  /** The error that the broker returned for one of the fetched partitions, if any. */
  readonly refusal: BrokerError | undefined;
}

interface Held {
  readonly partition: SharedPartition;
  readonly offset: number;
  readonly delivery: AcquiredRecord;
  /** The number of the last fetch that delivered the record. */
  fetchNumber: number;
  /**
   * True if the periodic lock renewal includes this record.
   *
   * It starts as false for a record that is suspected of crashing earlier workers. The broker
   * counts such a record's last delivery attempt when the lock is first renewed, so that renewal
   * must wait until the handler is about to start.
   */
  isRenewable: boolean;
  /**
   * When the worker started trying to renew this record's lock. Undefined if no renewal is in
   * progress.
   */
  renewingSinceMs: number | undefined;
}

export class AcquiredRecords {
  private readonly context: MemberContext;
  private readonly host: DeliveryHost;
  private readonly acknowledgements: AcknowledgementSender;
  /**
   * `returns` queues the releases of records that no handler has started on. `renewals` queues lock
   * renewals.
   *
   * The `acknowledgements` queue is blocked while the coordinator is unavailable. These two kinds
   * of request do not need the coordinator, so they have separate queues.
   */
  private readonly returns: AcknowledgementSender;
  private readonly renewals: AcknowledgementSender;
  /** A request has one lock duration, so jobs that have called `extend` are renewed apart. */
  private readonly extensions: AcknowledgementSender;
  /** The records that are not acknowledged yet, by partition and offset. */
  private readonly held = new Map<string, Held>();
  private readonly changed: () => void;
  private timer: Timer | undefined;
  private dueMs = 0;
  private isClosed = false;

  /**
   * `changed` is called when an acknowledgement completes, or when the worker gives up a record
   * because it cannot keep the lock.
   */
  constructor(context: MemberContext, host: DeliveryHost, changed: () => void) {
    this.context = context;
    this.host = host;
    this.changed = changed;
    this.acknowledgements = new AcknowledgementSender(context, changed);
    this.returns = new AcknowledgementSender(context, changed);
    this.renewals = new AcknowledgementSender(context, () => undefined);
    this.extensions = new AcknowledgementSender(context, () => undefined);
  }

  /**
   * The number of pending acknowledgements, not counting partitions that have no leader. The worker
   * stops fetching while this number is too high.
   */
  get backlog(): number {
    return this.acknowledgements.backlog;
  }

  get unconfirmed(): number {
    return this.acknowledgements.size + this.returns.size;
  }

  get expectsResponse(): boolean {
    return this.acknowledgements.expectsResponse || this.returns.expectsResponse;
  }

  async receive({ lockMs, partitions }: FetchResponse, fetchNumber: number): Promise<Fetched> {
    const deliveries: AcquiredRecord[] = [];
    for (const fetched of partitions) await this.receivePartition(fetched, fetchNumber, deliveries);
    if (this.held.size > 0) this.renewLater();
    const problems = partitions.flatMap(({ error }) => error ?? []);
    const problem = problems.find(({ name }) => !ERRORS[name].retriable) ?? problems[0];
    // The broker may grant a shorter lock than the worker requested. Limit the handler timeout, so
    // that a handler times out before its lock expires.
    const allowedMs = Math.max(lockMs - LOCK_MARGIN_MS, lockMs / 2);
    return {
      deliveries,
      timeoutMs: Math.min(this.context.handlerTimeout, allowedMs),
      refusal: problem && new BrokerError(problem.name, problem),
    };
  }

  /**
   * Renews the locks of all held records. This must also be called after a reconnect, because a
   * renewal moves a lock to the new connection.
   */
  renewAll({ evenIfPending = false } = {}): void {
    for (const held of this.held.values()) {
      const isDue = evenIfPending || held.renewingSinceMs === undefined;
      if (held.isRenewable && isDue) void this.renew(held);
    }
  }

  /** Call this when a job ends, because the next one may block before any timer can fire. */
  renewIfBlocked(): void {
    if (this.timer && !this.isClosed && this.lateMs > BLOCKED_MS) this.renewNow();
  }

  /** Aborts all held records. Nothing is sent after this. */
  close(why: Error): void {
    this.isClosed = true;
    this.timer?.cancel();
    for (const { delivery } of this.held.values()) delivery.abort(why);
    this.held.clear();
    for (const sender of this.senders) sender.close();
  }

  private async receivePartition(
    fetched: FetchedPartition,
    fetchNumber: number,
    deliveries: AcquiredRecord[],
  ): Promise<void> {
    const { context, host } = this;
    const { topic, partition, topicId } = fetched;
    const place = { topic, partition, topicId };
    const isSuspect = fetched.acquired.some((range) => range.isSuspect);
    const records = await acquiredIn(fetched, context.platform.toBytes);
    if (this.isClosed) return;
    for (const { offset, attempt, message, error } of records) {
      const key = `${keyOf(place)}/${offset}`;
      const known = this.held.get(key);
      if (known !== undefined) {
        // This worker already holds the record. The leader has delivered it again because it lost
        // track of the lock. Do not start a second handler for the same record.
        known.fetchNumber = fetchNumber;
        continue;
      }
      const acknowledge = (disposition: Disposition): Promise<boolean> => {
        // Suppose that a release or reject is delayed, and this worker acquires the same record
        // again in the meantime. The late acknowledgement must not affect the new delivery, so
        // `upToFetch` limits it to the fetches made so far. An accept needs no such limit, because
        // the record has been processed successfully either way.
        const isFailure = disposition.type === 'release' || disposition.type === 'reject';
        const upToFetch = isFailure ? (this.held.get(key)?.fetchNumber ?? fetchNumber) : undefined;
        this.held.delete(key);
        const queue = disposition.isUnstarted ? this.returns : this.acknowledgements;
        return this.send(queue, { partition: place, offset, disposition, upToFetch });
      };
      if (message !== undefined) {
        const renew = (): Promise<boolean> => this.renew(held);
        const arrival = { topic, partition, attempt, message, isSuspect, acknowledge, renew };
        const held: Held = {
          partition: place,
          offset,
          delivery: new AcquiredRecord(context, host, arrival),
          fetchNumber,
          isRenewable: !isSuspect,
          renewingSinceMs: undefined,
        };
        this.held.set(key, held);
        deliveries.push(held.delivery);
      } else if (error === undefined) void acknowledge(GAP);
      else {
        // This worker cannot read the record's batch, for example because it lacks the compression
        // codec. Count a failed attempt and release the record, because another worker might be
        // able to read it.
        context.logger.error(reasonOf(error), { topic, partition, offset: String(offset) });
        void acknowledge(retryOf(context, attempt, error));
      }
    }
  }

  private send(
    queue: AcknowledgementSender,
    entry: {
      partition: SharedPartition;
      offset: number;
      disposition: Disposition;
      upToFetch?: number | undefined;
      renewed?: AcquiredRecord;
    },
  ): Promise<boolean> {
    const { partition, offset, disposition, upToFetch, renewed } = entry;
    const untilMs = this.context.platform.clock.monotonic() + lockMsOf(this.context);
    return new Promise((resolve) => {
      const done = (isStored: boolean): void => {
        resolve(isStored);
        this.changed();
      };
      queue.add({ partition, offset, disposition, upToFetch, renewed, untilMs, done });
    });
  }

  private async renew(held: Held): Promise<boolean> {
    const { partition, offset, delivery, fetchNumber } = held;
    if (delivery.isOver) return false;
    held.isRenewable = true;
    held.renewingSinceMs ??= this.context.platform.clock.monotonic();
    const queue = delivery.extendedUntilMs === undefined ? this.renewals : this.extensions;
    const isRenewed = await this.send(queue, {
      partition,
      offset,
      disposition: RENEW,
      renewed: delivery,
    });
    held.renewingSinceMs = undefined;
    // A failed renewal does not matter if a later fetch has delivered the record again with a new
    // lock.
    if (isRenewed || held.fetchNumber !== fetchNumber) return true;
    this.giveUp(held, 'The lock on the record has expired, so another worker may have it.');
    return false;
  }

  private renewLater(): void {
    if (this.isClosed || this.timer) return;
    const { clock } = this.context.platform;
    this.dueMs = clock.monotonic() + RENEW_EVERY_MS;
    this.timer = clock.setTimer(RENEW_EVERY_MS, () => this.renewNow());
  }

  private renewNow(): void {
    const { context, lateMs } = this;
    const wasBlocked = lateMs > BLOCKED_MS;
    this.timer?.cancel();
    this.timer = undefined;
    this.checkRenewals(wasBlocked);
    this.renewAll({ evenIfPending: wasBlocked });
    if (wasBlocked) {
      this.host.stalled(lateMs, lateMs + RENEW_EVERY_MS);
      const allowedMs =
        Math.max(Math.min(this.held.size, context.concurrency), 1) * context.handlerTimeout;
      context.blockMsMax = Math.max(context.blockMsMax, Math.min(2 * lateMs, allowedMs));
      for (const sender of this.senders) sender.sendAll();
      context.cluster.control.cluster.currentConnection()?.uncork?.();
    }
    if (this.held.size > 0) this.renewLater();
  }

  private get lateMs(): number {
    return this.context.platform.clock.monotonic() - this.dueMs;
  }

  private get senders(): AcknowledgementSender[] {
    return [this.acknowledgements, this.returns, this.renewals, this.extensions];
  }

  private checkRenewals(wasBlocked: boolean): void {
    const nowMs = this.context.platform.clock.monotonic();
    for (const held of [...this.held.values()]) {
      if (held.renewingSinceMs === undefined) continue;
      if (wasBlocked) held.renewingSinceMs = nowMs;
      if (nowMs - held.renewingSinceMs < UNRENEWED_MS_MAX) continue;
      this.giveUp(
        held,
        'No broker has renewed the lock of the record, so another worker may get it.',
      );
    }
  }

  /**
   * Aborts a job whose lock could not be renewed, and releases its record. The release is marked as
   * UNSTARTED, because the job itself did not fail. If this worker still holds the lock, the leader
   * then does not count the delivery attempt.
   */
  private giveUp({ delivery }: Held, why: string): void {
    if (delivery.isOver) return;
    const { topic, partition, offset } = delivery.message;
    this.context.logger.warn(why, { topic, partition, offset });
    delivery.abort(new KafkaJSError(why), UNSTARTED);
    this.changed();
  }
}
