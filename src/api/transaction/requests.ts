/**
 * The transaction requests of producers, operators and brokers, and their responses, independent of
 * any wire format. codec.ts encodes them. A rejected request throws a BrokerError.
 */
import type { ErrorName } from '../../model/errors.ts';
import type { PartitionId, TopicPartition } from '../../model/topic-partition.ts';
import type {
  ProducerIdentity,
  TransactionMarker,
  TransactionOutcome,
} from '../../model/transaction-types.ts';

/**
 * Kafka's names for the transaction states. The index of a name is the numeric code that is stored
 * in a record.
 */
export const TRANSACTION_PHASES = [
  'Empty',
  'Ongoing',
  'PrepareCommit',
  'PrepareAbort',
  'CompleteCommit',
  'CompleteAbort',
] as const;

export type TransactionPhase = (typeof TRANSACTION_PHASES)[number];

export interface TransactionalProducer extends ProducerIdentity {
  readonly transactionalId: string;
}

/**
 * A partition in a transaction. It includes the topic id, so that a recreated topic of the same
 * name does not match.
 */
export interface TransactionPartition extends TopicPartition, PartitionId {}

/**
 * Takes over a transactional id: fences earlier producers, and ends any transaction that they left
 * open.
 */
export interface InitRequest {
  readonly kind: 'init';
  readonly transactionalId: string;
  readonly timeoutMs: number;
  /**
   * The producer's current id and epoch. An existing producer sends them to bump its own epoch
   * (KIP-360). The request is rejected if another producer has taken over the transactional id.
   */
  readonly current?: ProducerIdentity;
  /**
   * A random number above 0 that identifies a producer without `current`. A second request with the
   * same token is a retry, and fences nobody.
   */
  readonly token?: number;
}

/**
 * Adds partitions to a transaction explicitly, for clients whose produce requests do not add them
 * implicitly. Either all partitions are added or none.
 */
export interface AddRequest extends TransactionalProducer {
  readonly kind: 'add';
  readonly partitions: readonly TopicPartition[];
  /** The consumer group whose offsets this transaction will commit, if any. */
  readonly groupId?: string;
}

export interface EndRequest extends TransactionalProducer {
  readonly kind: 'end';
  readonly outcome: TransactionOutcome;
  /**
   * If true, the next transaction gets a new producer epoch (KIP-890), so that a delayed request of
   * this transaction cannot become part of the next one.
   */
  readonly raisesEpoch: boolean;
  /**
   * Identifies the transaction to end, if known. The coordinator numbers the transactions of each
   * transactional id consecutively. If a later transaction has already begun, the request fails
   * with TRANSACTION_ABORTABLE.
   */
  readonly transactionNumber?: number | undefined;
}

/** An operator aborts the open transaction of an id, and fences its producer. */
export interface TerminateRequest {
  readonly kind: 'terminate';
  readonly transactionalId: string;
}

export interface DescribeRequest {
  readonly kind: 'describe';
  readonly transactionalId: string;
}

export interface ListRequest {
  readonly kind: 'list';
  /** Lists only the transactions in these states. An empty list matches all states. */
  readonly phases: readonly TransactionPhase[];
  /** Lists only the transactions of these producers. An empty list matches all producers. */
  readonly producerIds: readonly number[];
}

/**
 * An operator's request to abort a hanging transaction in one partition. A transaction is hanging
 * if it is still open in the partition, but no coordinator knows about it.
 */
export interface AbortHangingRequest extends TopicPartition, ProducerIdentity {
  readonly kind: 'abort-hanging';
  /**
   * The coordinator epoch to write into the abort marker. Kafka's tools set this field. The abort
   * is rejected if the producer's last marker in the partition has a higher epoch. Defaults to the
   * epoch of that last marker.
   */
  readonly coordinatorEpoch?: number;
}

/**
 * Sent by a partition leader to the transaction coordinator, to ask whether a producer is allowed
 * to write to the partition.
 */
export interface AdmitRequest extends TransactionalProducer {
  readonly kind: 'admit';
  readonly partition: TransactionPartition;
  readonly addsPartition: boolean;
}

/**
 * Sent by a coordinator to a partition leader, to write the marker that ends a transaction in that
 * partition.
 */
export interface MarkRequest {
  readonly kind: 'mark';
  readonly partition: TransactionPartition;
  readonly marker: TransactionMarker;
}

export interface TransactionListing {
  readonly transactionalId: string;
  readonly producerId: number;
  readonly phase: TransactionPhase;
  /** How long the transaction has been open. Undefined if none is open. */
  readonly openMs?: number;
}

export interface TransactionDescription extends TransactionListing {
  readonly producerEpoch: number;
  readonly timeoutMs: number;
  /**
   * The start time of the open transaction, or of the most recent one if none is open. Undefined if
   * no transaction has been started.
   */
  readonly startedMs?: number;
  /**
   * The partitions in the transaction. While the transaction is ending, this lists only those that
   * still lack their commit or abort marker.
   */
  readonly partitions: readonly TopicPartition[];
}

export interface RefusedPartition extends TopicPartition {
  readonly error: ErrorName;
}

export type TransactionRequest =
  | InitRequest
  | AddRequest
  | EndRequest
  | TerminateRequest
  | DescribeRequest
  | ListRequest
  | AbortHangingRequest
  | AdmitRequest
  | MarkRequest;

export type TransactionResponse =
  | ({ readonly kind: 'init' } & ProducerIdentity)
  /**
   * The result of adding partitions to a transaction. `refused` lists the partitions that were
   * rejected. If it lists any, then no partition was added.
   *
   * `transactionNumber` is the sequence number of the transaction within its transactional id. It
   * is undefined if nothing was added, or if the coordinator runs an older release.
   */
  | {
      readonly kind: 'add';
      readonly refused: readonly RefusedPartition[];
      readonly transactionNumber?: number;
    }
  /**
   * The response to ending a transaction. It holds the producer id and epoch to use for the next
   * transaction.
   */
  | ({ readonly kind: 'end' } & ProducerIdentity)
  | { readonly kind: 'terminate'; readonly wasOpen: boolean }
  | ({ readonly kind: 'describe' } & TransactionDescription)
  | { readonly kind: 'list'; readonly transactions: readonly TransactionListing[] }
  | { readonly kind: 'abort-hanging' }
  | { readonly kind: 'admit'; readonly transactionNumber: number }
  | { readonly kind: 'mark' };

export type TransactionRequestKind = TransactionRequest['kind'];
export type TransactionRequestOf<Kind extends TransactionRequestKind> = Extract<
  TransactionRequest,
  { kind: Kind }
>;
export type TransactionResponseOf<Kind extends TransactionRequestKind> = Extract<
  TransactionResponse,
  { kind: Kind }
>;
