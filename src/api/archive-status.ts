/** The archiving status of the partitions that one broker leads. */
export interface ArchiveStatus {
  readonly url: string;
  readonly partitions: number;
  readonly archivedBytes: number;
  /** How long the oldest record that is not archived has been waiting. */
  readonly lagMs: number;
  /** The number of partitions whose uploads have stopped until an operator acts. */
  readonly stoppedPartitions: number;
  /** The first of those that `archive repair` can resume, as `topic/partition`. */
  readonly diverged?: readonly string[] | undefined;
  /**
   * The age of the newest catalog, a periodic snapshot of everything that a restore needs besides
   * the records. Only the controller reports it.
   */
  readonly catalogAgeMs?: number | undefined;
  /**
   * The most important archiving problem. Its text has no subject ("cannot use the archive..."),
   * because the health check puts "Broker N" in front of it.
   */
  readonly problem?: ArchiveProblem | undefined;
}

export interface ArchiveProblem {
  readonly text: string;
  readonly command?: string;
}

/** What a repair or a reset does to the archive of a partition. `to` is exclusive. */
export type ArchiveRepair =
  | { readonly kind: 'none' }
  | { readonly kind: 'gap'; readonly from: number; readonly to: number }
  /** `generation` is the URL of the archive that keeps the range. */
  | ({ readonly kind: 'cut'; readonly generation?: string } & DroppedRange)
  | ({ readonly kind: 'reset' } & LocalLog & DroppedRange)
  /** A reset of a head that is missing or corrupt. */
  | ({ readonly kind: 'unreadable' } & LocalLog);

interface LocalLog {
  /** Absent if the leader runs 0.13.0. */
  readonly topicId?: string;
  readonly logStartOffset: number;
}

interface DroppedRange {
  readonly from: number;
  readonly to: number;
  readonly bytes: number;
}

/** The plans change nothing. */
export type RepairMode = 'repair' | 'plan-repair' | 'plan-reset';
