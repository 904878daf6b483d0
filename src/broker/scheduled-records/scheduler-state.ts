/**
 * The in-memory state of a scheduler. It is derived from the scheduler's log, including batches
 * that are not committed yet.
 */
import type { KeyedHash } from '../../base/sip-hash.ts';
import { DueHeap, DueIndex } from './pending-record-index.ts';
import type { Change, SchedulerLog } from './scheduler-log.ts';
import {
  decodeStored,
  isClaimKey,
  partitionOfClaim,
  topicIdOf,
} from './internal-topic-record-codec.ts';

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
}

/**
 * To detect retries, the scheduler remembers the unique tokens of recently stored batches. When the
 * set of tokens reaches this size, a new set is started. Only the current set and the previous one
 * are kept.
 */
const TOKENS_KEPT = 25_000;

export class SchedulerState {
  readonly index: DueIndex;
  private readonly log: SchedulerLog;
  private readonly topics = new Map<string, Map<number, Target>>();
  private tokens = new Set<string>();
  private olderTokens = new Set<string>();

  constructor(log: SchedulerLog, hasher: KeyedHash) {
    this.log = log;
    this.index = new DueIndex(hasher);
  }

  load(): Promise<void> {
    return this.log.replay(({ key, value, offset }) => this.apply(key!, value, offset));
  }

  /** Appends one batch and applies it. If it throws, nothing has changed. */
  write(changes: readonly Change[]): void {
    const baseOffset = this.log.append(changes);
    for (const [at, { key, value }] of changes.entries()) this.apply(key, value, baseOffset + at);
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

  private apply(key: Uint8Array, value: Uint8Array | null, offset: number): void {
    if (isClaimKey(key)) {
      const target = this.target(topicIdOf(key), partitionOfClaim(key));
      target.claimOffset = value === null ? undefined : offset;
    } else if (value === null) {
      const entry = this.index.find(key);
      if (entry !== undefined) this.index.remove(entry);
    } else {
      const { dueMs, partition, token } = decodeStored(value);
      this.index.set(key, this.target(topicIdOf(key), partition).heap, dueMs, offset);
      this.addToken(token);
    }
  }
}
