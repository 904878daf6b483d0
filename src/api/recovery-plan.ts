/** What `flotilla cluster recover` shows and does. */
import type { NodeId } from '../model/ids.ts';
import type { TopicPartition } from '../model/topic-partition.ts';
import type { BrokerAddresses } from '../model/advertised-listeners.ts';

export interface RecoveryRequest {
  /**
   * The brokers that the operator has confirmed as lost. Without them, the broker changes nothing.
   * With them, it stores the decision, and a repeated request reports the progress.
   */
  readonly lost?: readonly NodeId[] | undefined;
  /** With `lost`: how long the survivors wait for an archive that makes no progress. */
  readonly archiveWaitMs?: number | undefined;
}

export interface ImportStall {
  /** How much of the wait is left. A request that is still in flight can outlast it. */
  readonly leftMs: number;
  readonly reason: string;
}

/** How one survivor is getting on with the archive. */
export interface ImportStatus {
  readonly waitMs: number;
  /** The number of partitions that it is importing. */
  readonly imports: number;
  readonly stall?: ImportStall;
  /** The imports that it has given up in the last recovery since its start, and the last reason. */
  readonly skipped?: { readonly count: number; readonly reason: string } | undefined;
}

export interface OpenTransaction {
  readonly producerId: number;
  readonly firstOffset: number;
}

/** A partition that cannot elect a leader with the replicas that are left. */
export interface LostPartition extends TopicPartition {
  /** The broker with the most complete replica. Absent if the partition has no replica left. */
  readonly broker?: NodeId;
  /** Where that replica ends. Absent until the broker has applied its metadata and opened it. */
  readonly endOffset?: number;
  /** Set if that replica is a learner, which may have copied only a part of the log. */
  readonly isPartial?: true;
  /** Set if a group had committed a later offset. New records continue there. */
  readonly nextOffset?: number;
  /** Where the archive ends, if that is beyond the replica. The recovery takes those records. */
  readonly archiveEnd?: number;
  /** The transactions that were open in that replica, and may have committed elsewhere. */
  readonly openTransactions?: readonly OpenTransaction[];
  /** Why the partition cannot be recovered. */
  readonly obstacle?: string;
}

export interface RecoveryPlan {
  readonly survivors: readonly NodeId[];
  /** The brokers that cannot be reached. A recovery fences all of them. */
  readonly lost: readonly NodeId[];
  /** The first of the partitions that have lost their majority, starting with the metadata. */
  readonly partitions: readonly LostPartition[];
  readonly partitionCount: number;
  /** The partitions that have got a new leader since the last request. */
  readonly recovered: readonly LostPartition[];
  /** True if a recovery has begun, and has steps left or is waiting for a commit. */
  readonly isUnfinished: boolean;
  /** Set if this request has stored the decision. The brokers finish the recovery by themselves. */
  readonly isStored?: true;
  /** The lost brokers that are fenced already. Absent if there are none. */
  readonly fenced?: readonly NodeId[];
  /** The survivors that have an archive. */
  readonly archives?: readonly (ImportStatus & { readonly broker: NodeId })[];
  // Only a plan has the following fields.
  /** The client addresses of the lost brokers that are not fenced yet. */
  readonly contacts?: readonly (BrokerAddresses & { readonly nodeId: NodeId })[];
  /** How long ago the responding broker last heard from one of those, or last ran. */
  readonly ageMs?: number;
  /** Set if the cluster uses transactions, whose last ones may then be partial. */
  readonly hasTransactions?: true;
  /** The archived topics that the surviving metadata lacks. */
  readonly forgottenTopics?: readonly string[];
  /** The retention configs that the recovery takes from the archive, as `topic name=value`. */
  readonly forgottenConfigs?: readonly string[];
  /** How the archived users, ACLs, quotas and group configs differ from the survivor's. */
  readonly forgottenEntries?: readonly string[];
  /** Set if the recovery leaves those alone, because it cannot tell which side is newer. */
  readonly keepsEntries?: true;
  /** Why the archive could not be compared with the survivors. */
  readonly archiveProblem?: string;
}
