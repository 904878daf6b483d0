/**
 * The in-memory state of a scheduler. It is derived from the scheduler's log, including batches
 * that are not committed yet.
 */
import type { KeyedHash } from '../../base/sip-hash.ts';
import type { Clock } from '../../platform/clock.ts';
import { DueHeap, DueIndex, type Entry } from './pending-record-index.ts';
import type { Change, SchedulerLog } from './scheduler-log.ts';
import {
  cancelRequestIn,
  decodeStored,
  idOfPending,
  isClaimKey,
  lateDelayIn,
  partitionOfClaim,
  topicIdOf,
} from './records.ts';

/**
 * A partition to which scheduled records will be delivered. It is tracked as long as it has records
 * that are waiting or being delivered.
 */
export interface Target {
  readonly topicId: string;
  readonly partition: number;
  readonly heap: DueHeap;
  /**
   * Before the scheduler delivers a batch of due records to this partition, it writes the batch to
   * its own log as a "claim" record. This is the offset of that record, or undefined if no delivery
   * is in progress.
   */
  claimOffset: number | undefined;
  /**
   * The earliest record that the topic has rejected, with its original due time. The index has the
   * time of its next attempt instead. The entry is stale once that record is gone.
   */
  rejected?: { readonly entry: Entry; readonly dueMs: number };
}

/**
 * To detect retries, the scheduler remembers the unique tokens of recently stored batches. When the
 * set of tokens reaches this size, a new set is started. Only the current set and the previous one
 * are kept.
 */
const TOKENS_KEPT = 25_000;
/** The number of cancelled ids that are remembered for the responses to retries. */
const CANCELLED_IDS_KEPT = 10_000;
/** The size of each of the two maps in which `firstSeenAt` remembers requests. */
const FIRST_SEEN_KEPT = 5000;
/** Limits `lateDelays` to a few megabytes. Further records keep their late due times. */
const LATE_DELAYS_MAX = 50_000;

interface LateDelay extends Entry {
  readonly delayMs: number;
  /** When this leader first saw the record, on the monotonic clock. */
  readonly sinceMs: number;
}

export class SchedulerState {
  readonly index: DueIndex;
  /** The records whose due time may be too late, by slot. See late-delays.ts. */
  readonly lateDelays = new Map<number, LateDelay>();
  private readonly log: SchedulerLog;
  private readonly clock: Clock;
  private readonly topics = new Map<string, Map<number, Target>>();
  private tokens = new Set<string>();
  private olderTokens = new Set<string>();
  /** The ids that recent cancel requests have removed, by request id, the oldest request first. */
  private readonly cancellations = new Map<string, string[]>();
  private cancelledCount = 0;
  private firstSeen = new Map<string, number>();
  private olderFirstSeen = new Map<string, number>();

  constructor(log: SchedulerLog, hasher: KeyedHash, clock: Clock) {
    this.clock = clock;
    this.log = log;
    this.index = new DueIndex(hasher);
  }

  load(): Promise<void> {
    return this.log.replay((record) => this.apply(record as Change, record.offset));
  }

  /** Appends one batch and applies it. If it throws, nothing has changed. */
  write(changes: readonly Change[]): void {
    const baseOffset = this.log.append(changes);
    for (const [at, change] of changes.entries()) this.apply(change, baseOffset + at);
  }

  get targets(): Target[] {
    return [...this.topics.keys()].flatMap((topicId) => this.targetsOf(topicId));
  }

  targetsOf(topicId: string): Target[] {
    return [...(this.topics.get(topicId)?.values() ?? [])];
  }

  /** Returns the state of a target partition, and creates it if it does not exist yet. */
  target(topicId: string, partition: number): Target {
    let targets = this.topics.get(topicId);
    if (targets === undefined) this.topics.set(topicId, (targets = new Map()));
    let target = targets.get(partition);
    if (target === undefined) {
      target = { topicId, partition, heap: new DueHeap(), claimOffset: undefined };
      targets.set(partition, target);
    }
    return target;
  }

  forget({ topicId, partition }: Target): void {
    const targets = this.topics.get(topicId);
    targets?.delete(partition);
    if (targets?.size === 0) this.topics.delete(topicId);
  }

  hasToken(token: string): boolean {
    return this.tokens.has(token) || this.olderTokens.has(token);
  }

  addToken(token: string): void {
    if (token === '') return;
    if (this.tokens.size >= TOKENS_KEPT) [this.olderTokens, this.tokens] = [this.tokens, new Set()];
    this.tokens.add(token);
  }

  /**
   * Returns the log end offset at the time when this leader first saw the request. A delayed attempt
   * must not remove the records from that offset on, which later requests have scheduled.
   */
  firstSeenAt(requestId: string): number {
    const known = this.firstSeen.get(requestId) ?? this.olderFirstSeen.get(requestId);
    if (known !== undefined) return known;
    if (this.firstSeen.size >= FIRST_SEEN_KEPT)
      [this.olderFirstSeen, this.firstSeen] = [this.firstSeen, new Map()];
    const { logEndOffset } = this.log.replica;
    if (requestId !== '') this.firstSeen.set(requestId, logEndOffset);
    return logEndOffset;
  }

  /** Whether a record with this key is pending, and was stored below `offset`. */
  hasBefore(key: Uint8Array, offset: number): boolean {
    return (this.index.find(key)?.offset ?? Infinity) < offset;
  }

  cancelledBy(requestId: string): readonly string[] {
    return this.cancellations.get(requestId) ?? [];
  }

  /** The number and size of a topic's pending records. */
  usageOf(topicId: string): { records: number; bytes: number } {
    const usage = { records: 0, bytes: 0 };
    for (const { heap } of this.targetsOf(topicId)) {
      usage.records += heap.size;
      usage.bytes += heap.bytes;
    }
    return usage;
  }

  private rememberCancelled(requestId: string, id: string): void {
    if (!this.cancellations.has(requestId)) this.cancellations.set(requestId, []);
    this.cancellations.get(requestId)!.push(id);
    this.addToken(requestId);
    this.cancelledCount += 1;
    for (const [oldest, ids] of this.cancellations) {
      if (this.cancelledCount <= CANCELLED_IDS_KEPT) break;
      this.cancellations.delete(oldest);
      this.cancelledCount -= ids.length;
    }
  }

  private apply(change: Change, offset: number): void {
    const { key, value } = change;
    if (isClaimKey(key)) {
      const target = this.target(topicIdOf(key), partitionOfClaim(key));
      target.claimOffset = value === null ? undefined : offset;
    } else if (value === null) {
      const entry = this.index.find(key);
      if (entry !== undefined) {
        this.index.remove(entry);
        this.lateDelays.delete(entry.slot);
      }
      const requestId = cancelRequestIn(change.headers ?? []);
      if (requestId !== undefined) this.rememberCancelled(requestId, idOfPending(key));
    } else {
      const { dueMs, partition, token } = decodeStored(value);
      const { heap } = this.target(topicIdOf(key), partition);
      this.index.set(key, heap, dueMs, offset, key.length + value.length);
      this.addToken(token);
      this.trackDelay(change);
    }
  }

  private trackDelay({ key, headers = [] }: Change): void {
    const { lateDelays } = this;
    const delayMs = lateDelayIn(headers);
    if (delayMs === undefined && lateDelays.size === 0) return;
    const { slot, offset } = this.index.find(key)!;
    lateDelays.delete(slot);
    if (delayMs !== undefined && lateDelays.size < LATE_DELAYS_MAX)
      lateDelays.set(slot, { slot, offset, delayMs, sinceMs: this.clock.monotonic() });
  }
}
