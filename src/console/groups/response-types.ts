/** The response types of `/v1/groups/ID` and its subresources. */
import type { GroupExplanation, QueueRules } from '../../api/views/group-description-types.ts';
import type { GroupHistory } from '../../api/views/history.ts';
import type { MemberProgress } from '../../api/views/group-rebalance-progress.ts';
import type { LagTrend } from '../../api/group/lag-trend.ts';
import type { ConsumerDetails, GroupType } from '../../api/group/requests.ts';
import type { OffsetRange, RecordState } from '../../api/share/requests.ts';
import type { WaitingKeys } from '../../model/commit-note.ts';

export interface GroupView {
  readonly groupId: string;
  readonly type: GroupType;
  readonly state: string;
  readonly generationId: number;
  readonly assignmentEpoch?: number;
  /**
   * The delivery settings of a share group. Absent for other group types, and null if this user
   * lacks permission to see the group's configs.
   */
  readonly rules?: QueueRules | null;
  readonly protocolName: string;
  readonly members: readonly MemberRow[];
  /** The group's total lag. Null unless the lag of every partition is known. */
  readonly lag: number | null;
  readonly partitions: readonly PartitionRow[];
  /** The operations that this user may perform on the group. */
  readonly allowed: readonly string[];
}

export interface MemberRow extends Partial<ConsumerDetails> {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  readonly heardAtMs: number | null;
  readonly progress?: MemberProgress;
}

export interface PartitionRow {
  readonly topic: string;
  readonly partition: number;
  /** The committed offset, or the start offset for a share group. */
  readonly offset: number | null;
  readonly committedAtMs: number | null;
  readonly logStartOffset: number | null;
  readonly highWatermark: number | null;
  readonly lag: number | null;
  readonly trend: LagTrend | null;
  readonly unreadSinceMs: number | null;
  readonly memberId: string | null;
  readonly waitingKeys?: WaitingKeys;
  /** Samples of [time, lag]. */
  readonly lags: readonly (readonly [number, number])[];
  /**
   * The number of records in the partition that have been delivered to the share group, but that
   * the group has not finished processing. This field and `records` are set only for share groups.
   */
  readonly unfinished?: number;
  /** How many of those wait for a retry that is not due yet. */
  readonly delayed?: number;
  readonly records?: readonly RecordsRow[];
}

export interface RecordsRow extends OffsetRange {
  readonly state: RecordState;
  readonly attempts: number;
  readonly memberId: string | null;
  readonly heldMs: number | null;
  readonly leftMs: number | null;
  readonly reason: string | null;
}

export type ExplanationView = GroupExplanation;
export type HistoryView = GroupHistory;

export function nameOf({ topic, partition }: Pick<PartitionRow, 'topic' | 'partition'>): string {
  return `${topic}/${partition}`;
}
