/** What the HTTP API and the CLI report about open transactions. */
import type { TopicPartition } from '../../model/topic-partition.ts';
import type { ProducerIdentity } from '../../model/transaction-types.ts';
import type { TransactionPhase } from '../transaction/requests.ts';

export interface OpenInPartition extends TopicPartition, ProducerIdentity {
  /** Read-committed consumers cannot read past this offset. */
  readonly firstOffset: number;
  readonly openMs: number;
  /** The number of offsets from `firstOffset` to the end of the log. */
  readonly waiting: number;
  /**
   * Set if the transaction is hanging, meaning that no coordinator will ever end it. It is not set
   * while the coordinators are unavailable.
   */
  readonly isHanging?: true;
}

export interface TransactionView {
  /**
   * The transactional id. Undefined if the transaction was reported only by the partitions that it
   * wrote to, and not by a coordinator.
   */
  readonly transactionalId: string | undefined;
  /**
   * The transaction's state. 'Hanging' means that no coordinator will end it. 'Unknown' means that
   * its coordinator is unavailable, or that the client is not authorized to see its transactional
   * id.
   */
  readonly state: TransactionPhase | 'Hanging' | 'Unknown';
  readonly producerId: number;
  readonly producerEpoch: number | undefined;
  /** How long the transaction has been open. Undefined if it is not open. */
  readonly openMs: number | undefined;
  /** Tells the transaction from its producer's next one. Absent if the coordinator has not said. */
  readonly startedMs?: number;
  readonly timeoutMs: number | undefined;
  /**
   * The transaction's partitions. While it is committing or aborting, this lists only those whose
   * transaction marker has not been written yet.
   */
  readonly partitions: readonly TopicPartition[];
  /** The partitions in which the transaction has records, and therefore blocks readers. */
  readonly holds: readonly OpenInPartition[];
  /** True if the transaction is hanging, or has been open long enough for readers to notice. */
  readonly isOverdue: boolean;
}

export interface TransactionAdvice {
  readonly text: string;
  readonly next: string;
  readonly command: string;
}
