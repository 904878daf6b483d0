/**
 * Tracks the delivery of one partition's records to one share group. It runs on the partition's
 * leader and does no I/O. A record goes through these states:
 *
 *   available --> acquired --> finished
 *       ^            |-------> archiving --dead letter--> finished
 *       +- delayed <-+ release, end of the lock or of the connection
 *
 * An operator's retry of a dead letter makes a finished record available again (`redeliver`). If
 * that record leaves the log before it has finished, it is archived again.
 *
 * The tracker holds only the unfinished records and limits their number, so one slow record does
 * not stall the partition. In Kafka, a slow record can stall it, because delivery cannot get more
 * than 2,000 records ahead of the first unfinished record.
 *
 * A delivery attempt is counted when it ends, so acquiring a record needs no write. The new count
 * is stored before the record is redelivered, so a leader change never lowers the attempt number.
 * Retry delays are stored too.
 *
 * Record locks are stored only for members that fetch with `keepsLocks` (api/share/requests.ts). If
 * such a member disconnects or the leader changes, the member has a short time to renew its locks.
 * During that time, the locks are called "detached".
 */
import { invariant } from '../../../base/invariant.ts';
import { BrokerError } from '../../../model/errors.ts';
import type { Clock } from '../../../platform/clock.ts';
import {
  LOCK_GRACE_MS,
  type Acknowledgement,
  type AcknowledgeType,
  type RecordState,
  type Removed,
} from '../../../api/share/requests.ts';
import { DelayPages } from './delay-pages.ts';
import type {
  Attempts,
  StoredDelivery,
  StoredRange,
} from '../../groups/state/share/persisted-delivery-state.ts';

/** The lock details that are shared by all records that one fetch has acquired. */
export interface Lease {
  /**
   * The member that holds the lock. This object is specific to one connection, so a member that
   * reconnects gets a new one.
   */
  readonly holder: { readonly memberId: string };
  /** The sequence number of this fetch among those that the member has sent on this connection. */
  readonly serial: number;
  /**
   * The member's own number for this fetch, if the request included one. Unlike `serial`, it keeps
   * counting across connections.
   */
  readonly fetchNumber?: number | undefined;
  readonly lockMs: number;
  /**
   * True if the lock survives a reconnect or a leader change (`keepsLocks` in
   * api/share/requests.ts).
   */
  readonly isKept?: boolean | undefined;
  /**
   * If true, this delivery counts as an attempt only after the member has renewed the lock.
   *
   * This is set for the last attempt of a record that is suspected of crashing consumers, because
   * its previous attempt ended without an acknowledgment. The member finishes all its other records
   * before it processes such a record. The lock can expire during that wait. Without this flag, the
   * record would then use up its last attempt without being processed.
   */
  readonly isProvisional?: boolean | undefined;
  /**
   * Set after the member has lost its connection or a broker has failed. The lock then expires
   * soon, unless the member renews it.
   */
  readonly detachedBy?: Detachment | undefined;
}

/** `failover` means that the partition's leader or the member's broker is gone. */
export type Detachment = 'connection' | 'failover';

/**
 * The member that is renewing a record lock, and the lock duration that it asks for. Only members
 * whose locks survive a reconnect (`keepsLocks`) use this type.
 */
export type Renewer = Pick<Lease, 'holder' | 'lockMs'>;

export interface DeliveryTrackerModules {
  readonly clock: Pick<Clock, 'now' | 'monotonic'>;
  readonly rules: () => DeliveryRules;
  readonly ended: (ending: Ending) => void;
  /**
   * Called when the group gives up on records without writing dead letters (`dropped`), or when
   * unfinished records are deleted from the log (`removed`).
   */
  readonly lost: (how: Loss, firstOffset: number, count: number) => void;
}

export type Loss = 'dropped' | 'removed';

export interface DeliveryRules {
  readonly attemptsMax: number;
  readonly unfinishedMax: number;
  /**
   * Records that are waiting for a retry do not count toward `unfinishedMax`. This is the maximum
   * number of records that are exempt in this way.
   */
  readonly delayedMax: number;
  readonly hasDeadLetters: boolean;
}

/** How a delivery attempt ended. This is used for metrics. */
export type Ending = 'accepted' | 'released' | 'rejected' | 'exhausted' | 'abandoned';

export interface Unfinished extends Attempts {
  readonly state: RecordState;
  /** The lock on the record while it is acquired, and otherwise undefined. */
  readonly lease: Lease | undefined;
  /** When the record's lock or retry delay ends. */
  readonly untilMs: number;
  /** When the last delivery attempt began. Renewing the lock does not change this time. */
  readonly acquiredAtMs: number;
  /**
   * When the record's retry fell due, or will. Undefined for a new record. Returning a record
   * unstarted does not change this, so it keeps its place.
   */
  readonly dueAtMs: number | undefined;
}

type Entry = { -readonly [Field in keyof Unfinished]: Unfinished[Field] } & {
  /**
   * The version of the delivery state (`DeliveryTracker.version`) that includes the outcome of this
   * record's last delivery attempt. The coordinator must store that version before the record can
   * be redelivered or written to the dead-letter topic.
   */
  changedIn: number;
};

/**
 * The `serial` (fetch number) of a lock that belongs to no fetch, because the lock was renewed or
 * was restored after a failover. When a fetch response is lost, `takeBack` releases the locks with
 * that fetch's number. It never releases locks with this value.
 */
const NO_FETCH = -1;
const REMOVED_REASON = 'The record was removed from its topic before its retry had finished.';

export class DeliveryTracker {
  /** The offset at which new deliveries continue. No record at or after it has been delivered. */
  nextOffset: number;
  /** The version of this delivery state. It increases with each change that has to be stored. */
  version = 0;
  /** The latest `version` of this delivery state that the coordinator has stored. */
  storedVersion = 0;
  /**
   * The earliest time at which a record lock or a retry delay can expire. The next expiration check
   * is due at this time.
   */
  deadlineMs = Number.POSITIVE_INFINITY;
  /**
   * How many more retries than new records have been delivered, which decides whose turn it is.
   * Records that were returned unstarted do not count, or a rate limit could cancel every turn of
   * one kind.
   */
  retriesAhead = 0;
  /**
   * The unfinished records, by offset. Iterating over the map visits them in offset order, which
   * `redeliver` has to restore.
   */
  private readonly entries = new Map<number, Entry>();
  private readonly available = new Map<number, Entry>();
  private readonly archiving = new Map<number, Entry>();
  private readonly pages = new DelayPages();
  /** The unfinished records that are in no page, in no particular order. */
  private readonly unpaged = new Map<number, Entry>();
  private delayedCount = 0;
  private logStart = 0;
  private removed: Removed | undefined;
  private readonly modules: DeliveryTrackerModules;

  /** `wallMs` is the time up to which the stored delays have elapsed. */
  constructor(
    stored: StoredDelivery,
    modules: DeliveryTrackerModules,
    wallMs = modules.clock.now(),
  ) {
    this.nextOffset = stored.nextOffset;
    this.removed = stored.removed;
    this.modules = modules;
    const nowMs = modules.clock.monotonic();
    for (const [id, page] of stored.pages ?? []) this.pages.restore(id, offsetsOf(page.unfinished));
    const ranges = [stored, ...(stored.pages?.values() ?? [])].flatMap((part) => {
      // The difference is negative if the previous leader's time was ahead.
      const elapsedMs = Math.max(0, wallMs - (part.writtenAtMs ?? 0));
      return part.unfinished.map((one) => ({ ...one, dueInMs: (one.dueInMs ?? 0) - elapsedMs }));
    });
    for (const range of ranges.toSorted((a, b) => a.firstOffset - b.firstOffset)) {
      const { attempts, silence, reason, isRetried, isArchiving, memberId, dueInMs } = range;
      for (let offset = range.firstOffset; offset <= range.lastOffset; offset += 1) {
        const entry = this.add(offset);
        Object.assign(entry, { attempts, silence, reason, isRetried });
        if (attempts > 0 || this.pages.has(offset)) entry.dueAtMs = nowMs + dueInMs;
        if (isArchiving) this.move(offset, entry, 'archiving');
        else if (dueInMs > 0) this.delay(offset, entry, nowMs + dueInMs);
        else this.move(offset, entry, 'available');
        if (memberId === undefined || entry.state !== 'available') continue;
        const lease = { holder: { memberId }, serial: NO_FETCH, lockMs: LOCK_GRACE_MS };
        this.acquire(offset, { ...lease, isKept: true, detachedBy: 'failover' }, nowMs);
      }
    }
  }

  get unfinished(): ReadonlyMap<number, Unfinished> {
    return this.entries;
  }

  /**
   * True if the number of unfinished records is below its limit, so that another record can be
   * acquired for its first delivery. Up to `delayedMax` records that are waiting for a retry do not
   * count toward the limit. A record stays in its page until it is acquired, so that includes the
   * retries that are due.
   */
  get hasRoom(): boolean {
    const { unfinishedMax, delayedMax } = this.modules.rules();
    const waiting = Math.max(this.delayedCount, this.pages.recordCount);
    // Retries need no room, so running ones could otherwise take all of it.
    const isTurnOfNew = waiting > 0 && this.retriesAhead > 0;
    const exempt = isTurnOfNew ? delayedMax : Math.min(waiting, delayedMax);
    return this.entries.size - exempt < unfinishedMax;
  }

  get hasAvailable(): boolean {
    return this.available.size > 0;
  }

  get hasLetters(): boolean {
    return this.archiving.size > 0;
  }

  /** Yields the records that are ready for redelivery, in no particular order. */
  *retries(): Generator<readonly [number, Unfinished], void, undefined> {
    for (const pair of this.available) if (pair[1].changedIn <= this.storedVersion) yield pair;
  }

  /**
   * Yields the records that are ready to be written to the dead letter topic, longest-waiting
   * first.
   */
  *letters(): Generator<readonly [number, Unfinished], void, undefined> {
    for (const pair of this.archiving) if (pair[1].changedIn <= this.storedVersion) yield pair;
  }

  /**
   * Locks the record at `offset` for a member, and returns the number of this delivery attempt. If
   * `offset` is beyond `nextOffset`, there must be no records between the two.
   */
  acquire(offset: number, lease: Lease, nowMs: number): number {
    const entry = offset >= this.nextOffset ? this.add(offset) : this.available.get(offset);
    invariant(entry !== undefined, 'only an available record is acquired');
    this.nextOffset = Math.max(this.nextOffset, offset + 1);
    this.move(offset, entry, 'acquired');
    this.pages.remove(offset, this.version + 1);
    this.unpaged.set(offset, entry);
    entry.lease = lease;
    entry.acquiredAtMs = nowMs;
    entry.attempts += 1;
    this.retriesAhead += entry.dueAtMs === undefined ? -1 : 1;
    if (lease.isKept && lease.detachedBy === undefined) this.version += 1;
    this.wakeAt(entry, nowMs + lease.lockMs);
    return entry.attempts;
  }

  /**
   * Skips the offsets from `nextOffset` to `offset`, which hold transaction markers or aborted
   * records, or were removed by compaction.
   */
  skipTo(offset: number): void {
    if (offset <= this.nextOffset) return;
    this.nextOffset = offset;
    this.version += 1;
  }

  /**
   * Makes finished records unfinished again, as retries that are due now. The other offsets will be
   * delivered anyway. None may be archiving, because its dead letter would finish it.
   */
  redeliver(offsets: readonly number[], nowMs: number): void {
    for (const offset of offsets) {
      invariant(!this.archiving.has(offset), 'an archiving record is not redelivered');
      if (offset >= this.nextOffset || this.entries.has(offset)) continue;
      const entry = this.add(offset);
      entry.isRetried = true;
      this.delay(offset, entry, nowMs);
      entry.changedIn = this.version + 1;
    }
    // Even without a change, only a write shows that no reset has replaced this state.
    this.version += 1;
    const sorted = [...this.entries].sort(([a], [b]) => a - b);
    this.entries.clear();
    for (const [offset, entry] of sorted) this.entries.set(offset, entry);
  }

  /** Called when compaction has removed the record. */
  remove(offset: number): void {
    if (this.archiveIfRetried(offset)) return;
    this.finish(offset);
    this.noteRemoved(offset, 1);
  }

  /**
   * Stops tracking a record that needs no further delivery, for example because it was processed or
   * was written to the dead letter topic.
   */
  finish(offset: number): void {
    if (this.entries.get(offset)?.state === 'delayed') this.delayedCount -= 1;
    if (!this.entries.delete(offset)) return;
    this.available.delete(offset);
    this.archiving.delete(offset);
    this.unpaged.delete(offset);
    this.version += 1;
    this.pages.remove(offset, this.version);
  }

  /** Called when the group gives up on the record and has no dead letter topic. */
  drop(offset: number): void {
    this.finish(offset);
    this.modules.lost('dropped', offset, 1);
  }

  /**
   * Called when a record could not be written to the dead letter topic. Moves the record to the
   * back of the queue, so that it does not hold up the others.
   */
  postponeLetter(offset: number): void {
    const entry = this.archiving.get(offset);
    if (entry !== undefined) this.move(offset, entry, 'archiving');
  }

  /**
   * Stops tracking the records before `logStart`, which retention or an operator has deleted.
   * Records that are waiting to be written to the dead letter topic are kept.
   */
  beginAt(logStart: number): void {
    if (logStart <= this.logStart) return;
    this.logStart = logStart;
    let [first, count] = [this.nextOffset, Math.max(0, logStart - this.nextOffset)];
    for (const [offset, { state }] of this.entries) {
      if (offset >= logStart) break;
      if (state === 'archiving' || this.archiveIfRetried(offset)) continue;
      // Count the record as lost, even if a member is still processing it. If that member fails or
      // postpones the record, it cannot be redelivered, because it is no longer in the log.
      [first, count] = [Math.min(first, offset), count + 1];
      this.finish(offset);
    }
    this.skipTo(logStart);
    if (count > 0) this.noteRemoved(first, count);
  }

  /**
   * If the group's next offset is beyond the end of the log, moves it back to the end. Otherwise
   * the group would skip records that are produced later.
   */
  endAt(logEnd: number): void {
    if (logEnd >= this.nextOffset) return;
    for (const offset of this.entries.keys()) if (offset >= logEnd) this.finish(offset);
    this.nextOffset = logEnd;
    this.version += 1;
  }

  /**
   * Applies a member's acknowledgements, which must be in ascending offset order. If one of them is
   * for a record that the member does not hold, throws INVALID_RECORD_STATE and applies none of
   * them.
   */
  acknowledge(
    memberId: string,
    acknowledgements: readonly Acknowledgement[],
    nowMs: number,
    renewer?: Renewer,
  ): void {
    const steps: [number, Entry, AcknowledgeType, Acknowledgement][] = [];
    for (const one of acknowledgements) {
      const { firstOffset, lastOffset, types } = one;
      const { nextOffset } = this;
      if (lastOffset >= nextOffset)
        throw notHeld(Math.max(firstOffset, nextOffset), whyNotHeld(undefined));
      for (const offset of this.offsetsIn(one)) {
        const type = types[types.length === 1 ? 0 : offset - firstOffset]!;
        const entry = this.entries.get(offset);
        if (entry?.lease?.holder.memberId !== memberId) {
          if (entry !== undefined || type !== 'gap') throw notHeld(offset, whyNotHeld(entry));
        } else if (!isFromLaterFetch(entry.lease, one)) steps.push([offset, entry, type, one]);
        else if (!one.isUnstarted) throw notHeld(offset, 'that attempt has ended');
      }
    }
    for (const [offset, entry, type, { afterMs = 0, reason, isUnstarted, isPostponed }] of steps) {
      if (type === 'renew') this.renew(entry, nowMs, renewer);
      else if (type === 'gap') this.finish(offset);
      else if (type === 'release' && isUnstarted) this.unacquire(offset, entry);
      else if (type === 'release' && isPostponed) this.postpone(offset, entry, nowMs + afterMs);
      else if (type === 'accept') {
        this.finish(offset);
        this.modules.ended('accepted');
      } else {
        Object.assign(entry, { silence: undefined, reason: reason ?? entry.reason });
        if (type === 'reject') this.archive(offset, entry, 'rejected');
        else this.fail(offset, entry, nowMs, afterMs);
      }
    }
  }

  /**
   * Called when a member's connection has ended. If the member fetched with `keepsLocks`, its locks
   * stay valid for a short grace period, so that it can reconnect. Otherwise they are released
   * immediately.
   */
  release(holder: Lease['holder'], cause: Detachment = 'connection'): void {
    const nowMs = this.modules.clock.monotonic();
    const graceEndMs = nowMs + LOCK_GRACE_MS;
    for (const [offset, entry] of this.unpaged) {
      if (entry.lease?.holder !== holder) continue;
      entry.lease = {
        ...entry.lease,
        holder: { memberId: holder.memberId },
        detachedBy: entry.lease.isKept ? cause : 'connection',
      };
      if (entry.lease.isKept) this.wakeAt(entry, Math.min(entry.untilMs, graceEndMs));
      else this.abandon(offset, entry, nowMs);
    }
  }

  /**
   * Makes records available again if they were acquired for a fetch whose response never reached
   * the member. This does not count as a delivery attempt.
   */
  takeBack(holder: Lease['holder'], serial: number): void {
    for (const [offset, entry] of this.unpaged) {
      if (entry.lease?.holder === holder && entry.lease.serial === serial)
        this.unacquire(offset, entry);
    }
  }

  /**
   * Like `takeBack`, for the fetches from `first` up to `end` whose responses the member has not
   * received. They may have been sent on an earlier connection.
   */
  takeBackLost(memberId: string, first: number, end: number): void {
    for (const [offset, entry] of this.unpaged) {
      const { holder, serial, fetchNumber = 0 } = entry.lease ?? {};
      if (holder?.memberId !== memberId || serial === NO_FETCH) continue;
      if (fetchNumber >= first && fetchNumber < end) this.unacquire(offset, entry);
    }
  }

  /** Ends the locks and delays that are due. */
  expire(nowMs: number): void {
    this.deadlineMs = Number.POSITIVE_INFINITY;
    for (const [offset, entry] of this.entries) {
      if (entry.state !== 'acquired' && entry.state !== 'delayed') continue;
      if (entry.untilMs > nowMs) this.wakeAt(entry, entry.untilMs);
      else if (entry.state === 'delayed') this.move(offset, entry, 'available');
      else this.abandon(offset, entry, nowMs);
    }
  }

  /**
   * Returns the delivery state to persist. A record's lock is included only if its member fetched
   * with `keepsLocks`. After a leader change, all other acquired records are redelivered
   * immediately. Pages are included only if they have changed since `storedVersion`.
   */
  toStored(): StoredDelivery {
    const { nextOffset, removed } = this;
    const pages = new Map<number, StoredDelivery>();
    for (const { id, offsets } of this.pages.changedAfter(this.storedVersion)) {
      pages.set(id, { nextOffset, ...this.rangesOf(offsets) });
    }
    const [startOffset = 0] = this.entries.keys();
    const count = this.pages.recordCount;
    const paged = count === 0 ? undefined : { count, startOffset };
    return { nextOffset, ...this.rangesOf(this.unpaged.keys()), removed, paged, pages };
  }

  private rangesOf(offsets: Iterable<number>): Pick<StoredDelivery, 'unfinished' | 'writtenAtMs'> {
    const unfinished: { -readonly [Field in keyof StoredRange]: StoredRange[Field] }[] = [];
    const { clock } = this.modules;
    const nowMs = clock.monotonic();
    for (const offset of [...offsets].sort((a, b) => a - b)) {
      const entry = this.entries.get(offset)!;
      const { state, silence, reason, isRetried, attempts: begun, lease } = entry;
      const memberId = lease?.isKept ? lease.holder.memberId : undefined;
      const dueInMs =
        state === 'delayed' ? Math.max(1, Math.ceil(entry.untilMs - nowMs)) : undefined;
      const attempts = state === 'acquired' ? begun - 1 : begun;
      const isArchiving = state === 'archiving';
      const last = unfinished.at(-1);
      const isAlike =
        last?.lastOffset === offset - 1 &&
        last.attempts === attempts &&
        last.isArchiving === isArchiving &&
        last.memberId === memberId &&
        last.dueInMs === dueInMs &&
        last.isRetried === isRetried &&
        last.silence === silence &&
        last.reason === reason;
      if (isAlike) last.lastOffset = offset;
      else {
        const [firstOffset, lastOffset] = [offset, offset];
        unfinished.push({
          firstOffset,
          lastOffset,
          attempts,
          isArchiving,
          isRetried,
          silence,
          reason,
          memberId,
          dueInMs,
        });
      }
    }
    if (unfinished.every(({ dueInMs }) => dueInMs === undefined)) return { unfinished };
    return { unfinished, writtenAtMs: Math.max(0, Math.ceil(clock.now())) };
  }

  /**
   * Yields the offsets that an acknowledgement covers. Offsets below the log start are skipped
   * rather than rejected, because the member cannot know that those records were deleted.
   *
   * A `gap` acknowledgement reports a range of offsets that hold no records. Such a range can be
   * too long to iterate over. In that case, this method yields only the offsets in the range that
   * are tracked as unfinished.
   */
  private *offsetsIn(one: Acknowledgement): Generator<number, void, undefined> {
    const first = Math.max(one.firstOffset, this.logStart);
    const isLongGap = one.types.length === 1 && one.types[0] === 'gap';
    if (isLongGap && one.lastOffset - first > this.entries.size) {
      for (const offset of this.entries.keys()) {
        if (offset >= first && offset <= one.lastOffset) yield offset;
      }
    } else for (let offset = first; offset <= one.lastOffset; offset += 1) yield offset;
  }

  /**
   * Makes an acquired record available again without counting the delivery attempt. The stored
   * state has not counted it either. But a stored lock must be removed there, or the record would
   * be locked again when the state is next loaded.
   */
  private unacquire(offset: number, entry: Entry): void {
    if (entry.lease?.isKept) this.version += 1;
    entry.attempts -= 1;
    this.retriesAhead -= entry.dueAtMs === undefined ? -1 : 1;
    this.move(offset, entry, 'available');
  }

  private renew(entry: Entry, nowMs: number, renewer: Renewer | undefined): void {
    if (renewer)
      entry.lease = {
        ...entry.lease!,
        ...renewer,
        serial: NO_FETCH,
        detachedBy: undefined,
        isProvisional: false,
      };
    this.wakeAt(entry, nowMs + entry.lease!.lockMs);
  }

  private postpone(offset: number, entry: Entry, untilMs: number): void {
    entry.attempts -= 1;
    entry.silence = undefined;
    this.delay(offset, entry, untilMs);
    entry.changedIn = this.version += 1;
  }

  /** Called when a lock has ended without an acknowledgement. */
  private abandon(offset: number, entry: Entry, nowMs: number): void {
    const { detachedBy, isProvisional } = entry.lease!;
    if (detachedBy === 'failover' || isProvisional) {
      // Do not count the delivery attempt, because there is no evidence that the member started
      // processing the record. The member may never have received the record, or may have released
      // it.
      this.unacquire(offset, entry);
      this.version += 1;
      return;
    }
    entry.silence = detachedBy ?? 'lock';
    this.fail(offset, entry, nowMs);
  }

  private delay(offset: number, entry: Entry, untilMs: number): void {
    this.move(offset, entry, 'delayed');
    entry.dueAtMs = untilMs;
    this.wakeAt(entry, untilMs);
    // The record stays in its page until it is acquired, so the end of a delay needs no write.
    if (this.unpaged.delete(offset)) this.pages.add(offset, this.version + 1);
  }

  private noteRemoved(firstOffset: number, count: number): void {
    const atMs = Math.max(0, Math.floor(this.modules.clock.now()));
    this.removed = { count: (this.removed?.count ?? 0) + count, atMs };
    this.modules.lost('removed', firstOffset, count);
  }

  private fail(offset: number, entry: Entry, nowMs: number, afterMs = 0): void {
    const { attemptsMax } = this.modules.rules();
    if (entry.attempts >= attemptsMax) return this.archive(offset, entry, 'exhausted');
    entry.dueAtMs = nowMs;
    if (afterMs === 0) this.move(offset, entry, 'available');
    else this.delay(offset, entry, nowMs + afterMs);
    entry.changedIn = this.version += 1;
    this.modules.ended(entry.silence === undefined ? 'released' : 'abandoned');
  }

  private archive(offset: number, entry: Entry, ending: Ending): void {
    this.modules.ended(ending);
    if (!this.modules.rules().hasDeadLetters) return this.drop(offset);
    this.move(offset, entry, 'archiving');
    entry.changedIn = this.version += 1;
  }

  /** Called for a record that has left the log. Returns true if it will be a dead letter again. */
  private archiveIfRetried(offset: number): boolean {
    const entry = this.entries.get(offset);
    if (!entry?.isRetried || !this.modules.rules().hasDeadLetters) return false;
    Object.assign(entry, { silence: undefined, reason: REMOVED_REASON });
    this.move(offset, entry, 'archiving');
    entry.changedIn = this.version += 1;
    this.pages.remove(offset, this.version);
    this.unpaged.set(offset, entry);
    return true;
  }

  private add(offset: number): Entry {
    const entry: Entry = {
      state: 'acquired',
      attempts: 0,
      silence: undefined,
      reason: undefined,
      isRetried: undefined,
      lease: undefined,
      untilMs: 0,
      acquiredAtMs: 0,
      dueAtMs: undefined,
      changedIn: 0,
    };
    this.entries.set(offset, entry);
    if (!this.pages.has(offset)) this.unpaged.set(offset, entry);
    return entry;
  }

  private move(offset: number, entry: Entry, state: RecordState): void {
    if (entry.state === 'available') this.available.delete(offset);
    if (entry.state === 'archiving') this.archiving.delete(offset);
    this.delayedCount += Number(state === 'delayed') - Number(entry.state === 'delayed');
    entry.state = state;
    entry.lease = undefined;
    if (state === 'available') this.available.set(offset, entry);
    if (state === 'archiving') this.archiving.set(offset, entry);
  }

  private wakeAt(entry: Entry, untilMs: number): void {
    entry.untilMs = untilMs;
    this.deadlineMs = Math.min(this.deadlineMs, untilMs);
  }
}

function offsetsOf(ranges: readonly StoredRange[]): number[] {
  return ranges.flatMap(({ firstOffset, lastOffset }) =>
    Array.from({ length: lastOffset - firstOffset + 1 }, (_, at) => firstOffset + at),
  );
}

function isFromLaterFetch({ fetchNumber = 0 }: Lease, { upToFetch }: Acknowledgement): boolean {
  return upToFetch !== undefined && fetchNumber > upToFetch;
}

function whyNotHeld(entry: Entry | undefined): string {
  if (entry === undefined) return 'it is finished, or was never acquired';
  return entry.lease ? 'another member holds it' : 'its lock has expired';
}

function notHeld(offset: number, why: string): BrokerError {
  return new BrokerError(
    'INVALID_RECORD_STATE',
    `The member does not hold the record at offset ${offset}: ${why}.`,
  );
}
