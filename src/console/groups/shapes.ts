/** What `/v1/groups/ID` and the views below it hold. */
import type { GroupExplanation } from '../../broker/diagnostics/groups/explanation.ts';
import type { QueueRules } from '../../broker/diagnostics/groups/queue-view.ts';
import type { MemberProgress } from '../../broker/diagnostics/groups/reconciling.ts';
import type { GroupHistory } from '../../broker/operations/group-history.ts';
import type { LagTrend } from '../../group/lag-trend.ts';
import type { ConsumerDetails, GroupType } from '../../group/requests.ts';
import type { OffsetRange, RecordState } from '../../share/requests.ts';

export interface GroupView {
  readonly groupId: string;
  readonly type: GroupType;
  readonly state: string;
  readonly generationId: number;
  readonly assignmentEpoch?: number;
  /** Of a share group. Null if this user may not see its configs. */
  readonly rules?: QueueRules | null;
  readonly protocolName: string;
  readonly members: readonly MemberRow[];
  /** Null if it is not known for every partition. */
  readonly lag: number | null;
  readonly partitions: readonly PartitionRow[];
  /** What this user may do with it. */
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
  /** The committed one, or the start offset of a share group. */
  readonly offset: number | null;
  readonly committedAtMs: number | null;
  readonly logStartOffset: number | null;
  readonly highWatermark: number | null;
  readonly lag: number | null;
  readonly trend: LagTrend | null;
  readonly unreadSinceMs: number | null;
  readonly memberId: string | null;
  /** Pairs of a time and the lag then. */
  readonly lags: readonly (readonly [number, number])[];
  /** Only in share groups, as is the next. */
  readonly unfinished?: number;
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
