/**
 * Tracks which broker leads each partition. The information comes from this broker's own replicas
 * and from other brokers' announcements, because leader changes are not written to the metadata
 * log. If two reports conflict, the one with the higher term wins.
 *
 * The table may be stale. That is safe, because a broker rejects requests for a partition that it
 * does not lead.
 */
import type { NodeId, Term } from '../model/ids.ts';
import { partitionKey, type PartitionId, type PartitionKey } from '../model/topic-partition.ts';
import type { Replica } from '../partition/replica.ts';

export interface Leadership {
  readonly id: PartitionId;
  readonly term: Term;
  /** The leader in this term. Undefined if it is not known. */
  readonly leader: NodeId | undefined;
  /** The in-sync replicas that the leader last announced. Empty if unknown. */
  readonly inSync: readonly NodeId[];
  /** Set in the announcement of a leader that has stepped down for a candidate. */
  readonly isHandover?: true;
}

export class LeadershipTable {
  private readonly rows = new Map<PartitionKey, Leadership>();
  /** The last row of each partition that had in-sync replicas. It outlasts the leadership. */
  private readonly announced = new Map<PartitionKey, Leadership>();
  private readonly listeners = new Set<(row: Leadership) => void>();
  private readonly handoverListeners = new Set<(key: PartitionKey) => void>();

  get(key: PartitionKey): Leadership | undefined {
    return this.rows.get(key);
  }

  /** The in-sync replicas that the leader of `term` last announced. Empty if unknown. */
  inSyncOfTerm(key: PartitionKey, term: number): readonly NodeId[] {
    const row = this.announced.get(key);
    return row?.term === term ? row.inSync : [];
  }

  all(): Iterable<Leadership> {
    return this.rows.values();
  }

  /**
   * Stores a partition's leadership if it is newer than the known one. Returns true in that case.
   */
  learn(row: Leadership): boolean {
    const key = partitionKey(row.id);
    const known = this.rows.get(key);
    if (known !== undefined && !isNewer(row, known)) return false;
    this.rows.set(key, row);
    if (row.inSync.length > 0) this.announced.set(key, row);
    if (known?.leader !== undefined && row.leader === undefined) this.handoverBegan(key);
    for (const listener of this.listeners) listener(row);
    return true;
  }

  /**
   * Clears the partition's leader if it is `leader`. Call this when that broker has disconnected or
   * has responded that it is not the leader. The recorded term is kept.
   */
  disown(key: PartitionKey, leader: NodeId): void {
    const known = this.rows.get(key);
    if (known?.leader !== leader) return;
    this.rows.set(key, { ...known, leader: undefined, inSync: [] });
  }

  /** Handles the announcement that `leader` no longer leads in the row's term. */
  steppedDown(leader: NodeId, { id, term, isHandover }: Leadership): void {
    const key = partitionKey(id);
    const known = this.rows.get(key);
    if (known?.leader !== leader || known.term > term) return;
    this.disown(key, leader);
    if (isHandover) this.handoverBegan(key);
  }

  forget(key: PartitionKey): void {
    this.rows.delete(key);
    this.announced.delete(key);
  }

  /** Returns a function that removes the listener. */
  onChange(listener: (row: Leadership) => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  /** Calls the listener when a partition loses its leader to an election that is under way. */
  onHandover(listener: (key: PartitionKey) => void): void {
    this.handoverListeners.add(listener);
  }

  private handoverBegan(key: PartitionKey): void {
    for (const listener of this.handoverListeners) listener(key);
  }
}

function isNewer(row: Leadership, known: Leadership): boolean {
  if (row.term !== known.term) return row.term > known.term;
  if (row.leader === undefined) return false;
  if (known.leader === undefined) return true;
  // Only the leader knows which replicas are in sync. A leadership report from a follower has an
  // empty list.
  return row.inSync.length > 0 && row.inSync.join() !== known.inSync.join();
}

/** The leadership of a partition as this replica sees it. */
export function leadershipOf(replica: Replica): Leadership {
  const { raft } = replica;
  return {
    id: replica.options.id,
    term: raft.currentTerm,
    leader: replica.role === 'failed' ? undefined : raft.leader,
    // The current list could change back before the next heartbeat, and no announcement would follow.
    inSync: replica.isLeader ? replica.announcedInSync : [],
  };
}
