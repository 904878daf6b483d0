/**
 * Tracks the Raft membership configurations in a log: the last committed one, and all uncommitted
 * ones after it. A configuration takes effect as soon as it is appended. If its entry is truncated,
 * the previous configuration applies again (Raft 6).
 */
import { invariant } from '../base/invariant.ts';
import type { Configuration, ReplicaId } from '../model/log-entry.ts';
import { isAtOrBefore, isBefore, type Position } from '../model/log-position.ts';
import { isVoter } from './quorum.ts';

export interface ConfigurationAt {
  /**
   * The log position at which the configuration entry ends. For the first configuration in the
   * history, this is only an upper bound: its entry may have ended earlier.
   */
  readonly position: Position;
  readonly configuration: Configuration;
}

export class ConfigurationHistory {
  /**
   * The Raft configurations in log order. The list is never empty, and only its first item is known
   * to be committed.
   */
  private items: ConfigurationAt[];
  /**
   * The latest configuration, and whether it is committed (`isSettled`). Both are cached because
   * the leader needs them for every Raft input.
   */
  private last: Configuration;
  private isSettled = true;

  constructor(base: ConfigurationAt, above: readonly ConfigurationAt[]) {
    this.items = [base];
    this.last = base.configuration;
    for (const item of above) this.append(item);
  }

  get latest(): Configuration {
    return this.last;
  }

  get isLatestCommitted(): boolean {
    return this.isSettled;
  }

  toArray(): readonly ConfigurationAt[] {
    return [...this.items];
  }

  append(item: ConfigurationAt): void {
    invariant(isBefore(this.items.at(-1)!.position, item.position), 'configurations are in order');
    this.items.push(item);
    this.keep(this.items);
  }

  truncate(to: Position): void {
    const kept = this.items.filter((item) => isAtOrBefore(item.position, to));
    invariant(kept.length > 0, 'a committed configuration is never truncated');
    this.keep(kept);
  }

  commit(commitIndex: Position): void {
    if (this.isSettled) return;
    const first = this.items.findLastIndex(({ position }) => isAtOrBefore(position, commitIndex));
    if (first > 0) this.keep(this.items.slice(first));
  }

  private keep(items: ConfigurationAt[]): void {
    this.items = items;
    this.last = items.at(-1)!.configuration;
    this.isSettled = items.length === 1;
  }

  /**
   * True if the replica is a voter in the latest committed configuration or in any later one.
   *
   * Checking only the latest configuration is not enough. Suppose that a leader has appended its
   * own removal, and steps down before any other server has that entry. It then rejects the other
   * candidates because its log is longer. If it could not campaign itself, the Raft group might
   * never elect a leader.
   */
  mayCampaign(replica: ReplicaId): boolean {
    return this.items.some((item) => isVoter(item.configuration, replica));
  }
}
