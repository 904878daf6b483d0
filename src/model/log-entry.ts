/** The log entry types that raft/, storage/ and the peer protocol share. */
import type { NodeId, Term, Uuid } from './ids.ts';
import type { Position } from './log-position.ts';

/**
 * A replica is identified by its node id and its directory id, so a broker whose disk was wiped
 * cannot vote as its former replica.
 */
export interface ReplicaId {
  readonly nodeId: NodeId;
  readonly directoryId: Uuid;
}

/**
 * A Raft group's membership. `oldVoters` is set only during joint consensus, when decisions need a
 * majority of both the old and the new voters.
 */
export interface Configuration {
  readonly voters: readonly ReplicaId[];
  readonly learners: readonly ReplicaId[];
  readonly oldVoters?: readonly ReplicaId[];
}

/** The target of a configuration change. The leader decides on the steps to reach it. */
export type Membership = Pick<Configuration, 'voters' | 'learners'>;

interface EntryBounds {
  /** The end of the previous entry. */
  readonly prev: Position;
  readonly end: Position;
  readonly term: Term;
}

export type LogEntry =
  | (EntryBounds & {
      readonly kind: 'batch';
      /**
       * A whole record batch v2 whose baseOffset and leader epoch are already set. It is immutable
       * from then on.
       */
      readonly bytes: Uint8Array;
      /**
       * When the leader wrote the batch, or a little later. Retention counts from then, so every
       * copy keeps this time. The log sets it for a new batch, and for one from an older broker.
       */
      readonly writtenMs?: number | undefined;
    })
  | (EntryBounds & { readonly kind: 'term-start' })
  | (EntryBounds & { readonly kind: 'configuration'; readonly configuration: Configuration })
  /**
   * A placeholder for batches that compaction removed, all from the same term
   * (compaction-gap-entry.ts).
   */
  | (EntryBounds & { readonly kind: 'gap' });

/**
 * The start of a log. Everything up to `position` is committed and has been deleted. `term` is the
 * term of the entry that ended at that position.
 */
export interface LogBase {
  readonly position: Position;
  readonly term: Term;
  /** The latest configuration at or before `position`. */
  readonly configuration: Configuration;
}

/**
 * What is known of the records before a log start offset. Records that an older version has deleted
 * count in `endOffset`, but may be missing from `maxTimestampMs`.
 */
export interface DeletedRecords {
  readonly logStartOffset: number;
  /** Their highest timestamp, or -1. */
  readonly maxTimestampMs: number;
  /** No record was at this offset or after it, only transaction markers. */
  readonly endOffset: number;
}

/**
 * A range of consecutive log entries that have the same term. `from` is exclusive and `to` is
 * inclusive.
 */
export interface TermRun {
  readonly term: Term;
  readonly from: Position;
  readonly to: Position;
}

export interface HardState {
  readonly currentTerm: Term;
  readonly votedFor: NodeId | undefined;
}

/** Describes a log after it was opened and recovered. All of its entries are synced to disk. */
export interface RecoveredLog {
  readonly base: LogBase;
  readonly lastPosition: Position;
  /**
   * The ranges of consecutive entries that share a term. The ranges cover the log from
   * `base.position` to `lastPosition` without gaps, and their terms strictly increase.
   */
  readonly runs: readonly TermRun[];
  /**
   * The Raft configuration entries after the log start (`base`), oldest first. `position` is where
   * each entry ends.
   */
  readonly configurations: readonly {
    readonly position: Position;
    readonly configuration: Configuration;
  }[];
}
