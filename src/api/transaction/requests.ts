/**
 * The transaction requests of producers, operators and brokers, and their responses, independent of
 * any wire format. codec.ts encodes them. A rejected request throws a BrokerError.
 *
 * protocol/transaction.proto documents the fields that have the same name there.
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
  readonly current?: ProducerIdentity;
  readonly token?: number;
}

/**
 * Adds partitions to a transaction explicitly, for clients whose produce requests do not add them
 * implicitly. Either all partitions are added or none.
 */
export interface AddRequest extends TransactionalProducer {
  readonly kind: 'add';
  readonly partitions: readonly TopicPartition[];
  readonly groupId?: string;
}

export interface EndRequest extends TransactionalProducer {
  readonly kind: 'end';
  readonly outcome: TransactionOutcome;
  readonly raisesEpoch: boolean;
  readonly transactionNumber?: number | undefined;
}

/** An operator aborts the open transaction of an id, and fences its producer. */
export interface TerminateRequest {
  readonly kind: 'terminate';
  readonly transactionalId: string;
  readonly topicId?: string;
  readonly startedMs?: number;
}

export interface DescribeRequest {
  readonly kind: 'describe';
  readonly transactionalId: string;
}

export interface ListRequest {
  readonly kind: 'list';
  readonly phases: readonly TransactionPhase[];
  readonly producerIds: readonly number[];
}

/**
 * An operator's request to abort a hanging transaction in one partition. A transaction is hanging
 * if it is still open in the partition, but no coordinator knows about it.
 */
export interface AbortHangingRequest extends TopicPartition, ProducerIdentity {
  readonly kind: 'abort-hanging';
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
  readonly openMs?: number;
}

export interface TransactionDescription extends TransactionListing {
  readonly producerEpoch: number;
  readonly timeoutMs: number;
  readonly startedMs?: number;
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
   * is undefined if nothing was added.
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
