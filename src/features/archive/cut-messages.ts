/** What the controller and the brokers exchange while they record a transaction cut. */

export interface CoordinatorStep {
  readonly step: 'track' | 'pause' | 'resume';
  readonly id: string;
}

export interface ReadStep {
  readonly step: 'read';
  /** The keys of the partitions to read. By default, all that the broker leads. */
  readonly keys?: readonly string[] | undefined;
}

export interface CoordinatorState {
  /** The partition of `__transaction_state`. */
  readonly partition: number;
  /** After `pause`, the keys of the partitions in which transactions have committed since `track`. */
  readonly committedIn: readonly string[];
}

export interface PartitionState {
  readonly key: string;
  readonly highWatermark: number;
  readonly open: readonly { readonly producerId: number; readonly firstOffset: number }[];
}

/** Lists only the coordinators and partitions for which the step has succeeded. */
export interface CutResponse {
  readonly coordinators?: readonly CoordinatorState[];
  readonly partitions?: readonly PartitionState[];
}

export type CutRequest = CoordinatorStep | ReadStep;
