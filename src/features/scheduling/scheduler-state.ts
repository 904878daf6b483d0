/**
 * The in-memory state of a scheduler. It is derived from the scheduler's log, including batches
 * that are not committed yet.
 */
import type { KeyedHash } from '../../base/sip-hash.ts';
import type { Clock } from '../../platform/clock.ts';
import { DueHeap, DueIndex, type Entry } from './pending-record-index.ts';
import { Reservations } from './reservations.ts';
import type { Change, SchedulerLog } from './scheduler-log.ts';
import {
  cancelRequestIn,
  countedBytes,
  decodeStored,
  idOfPending,
  isClaimKey,
  isReplacement,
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
/** The same for the records that replace one in another partition. */
const REPLACEMENTS_KEPT = 25_000;
/** The number of cancelled ids that are remembered for the responses to retries. */
const CANCELLED_IDS_KEPT = 10_000;
/** Limits `lateDelays` to a few megabytes. Further records keep their late due times. */
const LATE_DELAYS_MAX = 50_000;

interface LateDelay extends Entry {
  readonly delayMs: number;
  /** When this leader first saw the record, on the monotonic clock. */
  readonly sinceMs: number;
}

export class SchedulerState {
  readonly index: DueIndex;
  readonly reservations: Reservations;
  /** The records whose due time may be too late, by slot. See late-delays.ts. */
  readonly lateDelays = new Map<number, LateDelay>();
  private readonly log: SchedulerLog;
  private readonly clock: Clock;
  private readonly topics = new Map<string, Map<number, Target>>();
  /** The version that was stored with each token. */
  private tokens = new Map<string, number>();
  private olderTokens = new Map<string, number>();
  /** The versions of recent records that replace one in another partition, by topic id and id. */
  private replacements = new Map<string, number>();
  private olderReplacements = new Map<string, number>();
  private versionMax = 0;
  /** The ids that recent cancel requests have removed, by request id, the oldest request first. */
  private readonly cancellations = new Map<string, string[]>();
  private cancelledCount = 0;

  constructor(log: SchedulerLog, hasher: KeyedHash, clock: Clock) {
    this.clock = clock;
    this.log = log;
    this.index = new DueIndex(hasher);
    this.reservations = new Reservations(clock);
  }

  async load(): Promise<void> {
    await this.log.replay((record) => this.apply(record as Change, record.offset));
    this.reservations.raiseFloor(this.versionMax);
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
    return this.versionOfToken(token) !== undefined;
  }

  versionOfToken(token: string): number | undefined {
    return this.tokens.get(token) ?? this.olderTokens.get(token);
  }

  addToken(token: string, version = 0): void {
    if (token === '') return;
    if (this.tokens.size >= TOKENS_KEPT) [this.olderTokens, this.tokens] = [this.tokens, new Map()];
    this.tokens.set(token, version);
  }

  /** The record may already be delivered or cancelled. Returns 0 if there was none. */
  versionOfReplacement(topicId: string, id: string): number {
    const name = `${topicId}:${id}`;
    return this.replacements.get(name) ?? this.olderReplacements.get(name) ?? 0;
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

  private rememberReplacement(key: Uint8Array, version: number): void {
    if (this.replacements.size >= REPLACEMENTS_KEPT)
      [this.olderReplacements, this.replacements] = [this.replacements, new Map()];
    this.replacements.set(`${topicIdOf(key)}:${idOfPending(key)}`, version);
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
      const { dueMs, partition, token, version, firstOffset } = decodeStored(value);
      const { heap } = this.target(topicIdOf(key), partition);
      this.index.set(
        key,
        heap,
        dueMs,
        offset,
        countedBytes(key, value, version),
        firstOffset ?? offset,
      );
      this.addToken(token, version);
      if (version > 0 && isReplacement(change.headers ?? []))
        this.rememberReplacement(key, version);
      this.versionMax = Math.max(this.versionMax, version);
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
