/**
 * The delivery of one partition to one share group, in the memory of the partition's leader. It does no I/O.
 *
 *   available --> acquired --> finished
 *       ^            |-------> archiving --dead letter--> finished
 *       +- delayed <-+ release, end of the lock or of the connection
 *
 * It holds only the unfinished records, and bounds their number. Kafka bounds the distance from the first of them instead, so
 * that one slow record stops the partition 2,000 records later.
 *
 * An attempt counts when it has ended, and the record comes again only when that is stored. So an acquisition needs no write,
 * and no later leader gives the record a lower number.
 */
import { invariant } from '../base/invariant.ts';
import { BrokerError } from '../model/errors.ts';
import type { Acknowledgement, AcknowledgeType, RecordState } from './requests.ts';
import type { Attempts, StoredDelivery, StoredRange } from './stored-delivery.ts';

/** What the records of one fetch have in common. */
export interface Lease {
  /** One object for a member on a connection. */
  readonly holder: { readonly memberId: string };
  /** Counts the holder's fetches. */
  readonly serial: number;
  /** As the member counts them, if it does. */
  readonly fetchNumber?: number | undefined;
  readonly lockMs: number;
}

export interface DeliveryRules {
  readonly attemptsMax: number;
  readonly unfinishedMax: number;
  readonly hasDeadLetters: boolean;
}

/** How an attempt ended, for metrics. */
export type Ending = 'accepted' | 'released' | 'rejected' | 'exhausted' | 'abandoned';

export interface Unfinished extends Attempts {
  readonly state: RecordState;
  /** While it is acquired. */
  readonly lease: Lease | undefined;
  /** When the lock or the delay ends. */
  readonly untilMs: number;
  /** When the last attempt began. A renewed lock does not change it. */
  readonly acquiredAtMs: number;
}

type Entry = { -readonly [Field in keyof Unfinished]: Unfinished[Field] } & {
  /** The version in which its last attempt ended. */
  changedIn: number;
};

export class Delivery {
  /** No record from here on was delivered. */
  nextOffset: number;
  /** Rises with each change that has to be stored. */
  version = 0;
  /** The coordinator has this version. */
  storedVersion = 0;
  /** No lock or delay ends before it. */
  deadlineMs = Number.POSITIVE_INFINITY;
  /** In the order of their offsets: a record enters once, with the highest offset. */
  private readonly entries = new Map<number, Entry>();
  private readonly available = new Map<number, Entry>();
  private readonly archiving = new Map<number, Entry>();
  private logStart = 0;
  private readonly rules: () => DeliveryRules;
  private readonly ended: (ending: Ending) => void;

  constructor(stored: StoredDelivery, rules: () => DeliveryRules, ended: (ending: Ending) => void) {
    this.nextOffset = stored.nextOffset;
    this.rules = rules;
    this.ended = ended;
    for (const range of stored.unfinished) {
      const { attempts, silence, reason, isArchiving } = range;
      for (let offset = range.firstOffset; offset <= range.lastOffset; offset += 1) {
        const entry = this.add(offset);
        Object.assign(entry, { attempts, silence, reason });
        this.move(offset, entry, isArchiving ? 'archiving' : 'available');
      }
    }
  }

  get unfinished(): ReadonlyMap<number, Unfinished> {
    return this.entries;
  }

  /** Whether a record that was never delivered may be acquired. */
  get hasRoom(): boolean {
    return this.entries.size < this.rules().unfinishedMax;
  }

  get hasLetters(): boolean {
    return this.archiving.size > 0;
  }

  /** The records that may be acquired again, in no order. */
  *retries(): Generator<readonly [number, Unfinished], void, undefined> {
    for (const pair of this.available) if (pair[1].changedIn <= this.storedVersion) yield pair;
  }

  /** The records whose dead letters may be written, those that have waited longest first. */
  *letters(): Generator<readonly [number, Unfinished], void, undefined> {
    for (const pair of this.archiving) if (pair[1].changedIn <= this.storedVersion) yield pair;
  }

  /** Returns the number of the attempt. There are no records between `nextOffset` and a later `offset`. */
  acquire(offset: number, lease: Lease, nowMs: number): number {
    const entry = offset >= this.nextOffset ? this.add(offset) : this.available.get(offset);
    invariant(entry !== undefined, 'only an available record is acquired');
    this.nextOffset = Math.max(this.nextOffset, offset + 1);
    this.move(offset, entry, 'acquired');
    entry.lease = lease;
    entry.acquiredAtMs = nowMs;
    entry.attempts += 1;
    this.wakeAt(entry, nowMs + lease.lockMs);
    return entry.attempts;
  }

  /** The group gets no records from `nextOffset` up to here: they are markers, aborted, or compacted away. */
  skipTo(offset: number): void {
    if (offset <= this.nextOffset) return;
    this.nextOffset = offset;
    this.version += 1;
  }

  /** The record has left the log, or its dead letter is written. */
  finish(offset: number): void {
    if (!this.entries.delete(offset)) return;
    this.available.delete(offset);
    this.archiving.delete(offset);
    this.version += 1;
  }

  /** Its letter failed, and must not hold up the others. */
  postponeLetter(offset: number): void {
    const entry = this.archiving.get(offset);
    if (entry !== undefined) this.move(offset, entry, 'archiving');
  }

  /** Retention or an operator has deleted the records before it. Dead letters are written all the same. */
  beginAt(logStart: number): void {
    if (logStart <= this.logStart) return;
    this.logStart = logStart;
    for (const [offset, { state }] of this.entries) {
      if (offset >= logStart) break;
      if (state !== 'archiving') this.finish(offset);
    }
    this.skipTo(logStart);
  }

  /** For a position beyond the end of the log, which would skip the records to come. */
  endAt(logEnd: number): void {
    if (logEnd >= this.nextOffset) return;
    for (const offset of this.entries.keys()) if (offset >= logEnd) this.finish(offset);
    this.nextOffset = logEnd;
    this.version += 1;
  }

  /** All of them or none. They are in rising order. Throws INVALID_RECORD_STATE. */
  acknowledge(memberId: string, acknowledgements: readonly Acknowledgement[], nowMs: number): void {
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
    for (const [offset, entry, type, { afterMs = 0, reason, isUnstarted }] of steps) {
      if (type === 'renew') this.wakeAt(entry, nowMs + entry.lease!.lockMs);
      else if (type === 'gap') this.finish(offset);
      else if (type === 'release' && isUnstarted) this.unacquire(offset, entry);
      else if (type === 'accept') {
        this.finish(offset);
        this.ended('accepted');
      } else {
        Object.assign(entry, { silence: undefined, reason: reason ?? entry.reason });
        if (type === 'reject') this.archive(offset, entry, 'rejected');
        else this.fail(offset, entry, afterMs > 0 ? nowMs + afterMs : undefined);
      }
    }
  }

  /** The holder has gone. */
  release(holder: Lease['holder']): void {
    for (const [offset, entry] of this.entries) {
      if (entry.lease?.holder !== holder) continue;
      entry.silence = 'connection';
      this.fail(offset, entry);
    }
  }

  /** The member never heard of the records of this fetch, so that was no attempt. */
  takeBack(holder: Lease['holder'], serial: number): void {
    for (const [offset, entry] of this.entries) {
      if (entry.lease?.holder === holder && entry.lease.serial === serial)
        this.unacquire(offset, entry);
    }
  }

  /** Ends the locks and delays that are due. */
  expire(nowMs: number): void {
    this.deadlineMs = Number.POSITIVE_INFINITY;
    for (const [offset, entry] of this.entries) {
      if (entry.state !== 'acquired' && entry.state !== 'delayed') continue;
      if (entry.untilMs > nowMs) this.wakeAt(entry, entry.untilMs);
      else if (entry.state === 'delayed') this.move(offset, entry, 'available');
      else {
        entry.silence = 'lock';
        this.fail(offset, entry);
      }
    }
  }

  /** Without locks and delays: the next leader delivers those records at once. */
  toStored(): StoredDelivery {
    const unfinished: { -readonly [Field in keyof StoredRange]: StoredRange[Field] }[] = [];
    for (const [offset, { state, silence, reason, attempts: begun }] of this.entries) {
      const attempts = state === 'acquired' ? begun - 1 : begun;
      const isArchiving = state === 'archiving';
      const last = unfinished.at(-1);
      const isAlike =
        last?.lastOffset === offset - 1 &&
        last.attempts === attempts &&
        last.isArchiving === isArchiving &&
        last.silence === silence &&
        last.reason === reason;
      if (isAlike) last.lastOffset = offset;
      else {
        const [firstOffset, lastOffset] = [offset, offset];
        unfinished.push({ firstOffset, lastOffset, attempts, isArchiving, silence, reason });
      }
    }
    return { nextOffset: this.nextOffset, unfinished };
  }

  /** Leaves out deleted records: their holder could not know. A gap may be of any length. */
  private *offsetsIn(one: Acknowledgement): Generator<number, void, undefined> {
    const first = Math.max(one.firstOffset, this.logStart);
    const isLongGap = one.types.length === 1 && one.types[0] === 'gap';
    if (isLongGap && one.lastOffset - first > this.entries.size) {
      for (const offset of this.entries.keys()) {
        if (offset >= first && offset <= one.lastOffset) yield offset;
      }
    } else for (let offset = first; offset <= one.lastOffset; offset += 1) yield offset;
  }

  /** The stored state has not counted the attempt, so this needs no write. */
  private unacquire(offset: number, entry: Entry): void {
    entry.attempts -= 1;
    this.move(offset, entry, 'available');
  }

  private fail(offset: number, entry: Entry, delayedUntilMs?: number): void {
    if (entry.attempts >= this.rules().attemptsMax) return this.archive(offset, entry, 'exhausted');
    this.move(offset, entry, delayedUntilMs === undefined ? 'available' : 'delayed');
    if (delayedUntilMs !== undefined) this.wakeAt(entry, delayedUntilMs);
    entry.changedIn = this.version += 1;
    this.ended(entry.silence === undefined ? 'released' : 'abandoned');
  }

  private archive(offset: number, entry: Entry, ending: Ending): void {
    this.ended(ending);
    if (!this.rules().hasDeadLetters) return this.finish(offset);
    this.move(offset, entry, 'archiving');
    entry.changedIn = this.version += 1;
  }

  private add(offset: number): Entry {
    const entry: Entry = {
      state: 'acquired',
      attempts: 0,
      silence: undefined,
      reason: undefined,
      lease: undefined,
      untilMs: 0,
      acquiredAtMs: 0,
      changedIn: 0,
    };
    this.entries.set(offset, entry);
    return entry;
  }

  private move(offset: number, entry: Entry, state: RecordState): void {
    if (entry.state === 'available') this.available.delete(offset);
    if (entry.state === 'archiving') this.archiving.delete(offset);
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

function isFromLaterFetch({ fetchNumber = 0 }: Lease, { upToFetch }: Acknowledgement): boolean {
  return upToFetch !== undefined && fetchNumber > upToFetch;
}

function whyNotHeld(entry: Entry | undefined): string {
  if (entry === undefined) return 'it is finished, or was never acquired';
  return entry.lease ? 'another member holds it' : 'its lock has ended';
}

function notHeld(offset: number, why: string): BrokerError {
  return new BrokerError(
    'INVALID_RECORD_STATE',
    `The member does not hold the record at offset ${offset}: ${why}.`,
  );
}
