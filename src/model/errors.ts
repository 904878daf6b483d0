/**
 * The errors that a client can see, with Kafka's names and codes. All listeners use this table, and
 * docs/reference/errors.md is generated from it.
 */
import type { Offset } from './ids.ts';
import type { ProduceTrace } from './produce-latency-trace.ts';
import { ProblemError, type ErrorDetail } from './problem.ts';

/** `maybe` means that the write may have happened or may still happen. */
export type Written = 'no' | 'maybe' | 'yes';

interface ErrorRow {
  readonly code: number;
  /** The same request may succeed later without any intervention. */
  readonly retriable: boolean;
  /**
   * Whether the write that got this error took effect. This says nothing about earlier attempts at
   * the same write.
   *
   * For NOT_LEADER_OR_FOLLOWER, the value is always `no`. Suppose that a leader appends a batch and
   * then loses leadership. It returns that error only once it knows that the batch will never be
   * committed (partition/pending-acks.ts). If it cannot find out in time, it
   * returns REQUEST_TIMED_OUT.
   */
  readonly written: Written;
  readonly message: string;
}

export const ERRORS = {
  UNKNOWN_SERVER_ERROR: {
    code: -1,
    retriable: false,
    written: 'maybe',
    message: 'The broker had an unexpected error.',
  },
  OFFSET_OUT_OF_RANGE: {
    code: 1,
    retriable: false,
    written: 'no',
    message: 'The offset is outside the log of the partition.',
  },
  CORRUPT_MESSAGE: {
    code: 2,
    // Retriable, because the batch may have been corrupted in transit.
    retriable: true,
    written: 'no',
    message: 'The record batch has a wrong checksum or is inconsistent.',
  },
  UNKNOWN_TOPIC_OR_PARTITION: {
    code: 3,
    retriable: true,
    written: 'no',
    message: 'There is no such topic or partition.',
  },
  LEADER_NOT_AVAILABLE: {
    code: 5,
    retriable: true,
    written: 'no',
    message: 'The partition has no leader at the moment.',
  },
  NOT_LEADER_OR_FOLLOWER: {
    code: 6,
    retriable: true,
    written: 'no',
    message: 'This broker does not lead the partition.',
  },
  REQUEST_TIMED_OUT: {
    code: 7,
    retriable: true,
    written: 'maybe',
    message: 'The request timed out; a write may or may not have happened.',
  },
  MESSAGE_TOO_LARGE: {
    code: 10,
    retriable: false,
    written: 'no',
    message: 'The record batch is larger than max.message.bytes.',
  },
  OFFSET_METADATA_TOO_LARGE: {
    code: 12,
    retriable: false,
    written: 'no',
    message: 'The metadata of a committed offset is larger than offset.metadata.max.bytes.',
  },
  NETWORK_EXCEPTION: {
    code: 13,
    retriable: true,
    written: 'maybe',
    message:
      'The connection closed before the response arrived; a write may or may not have happened.',
  },
  COORDINATOR_LOAD_IN_PROGRESS: {
    code: 14,
    retriable: true,
    written: 'no',
    message: 'The coordinator is still loading its state.',
  },
  COORDINATOR_NOT_AVAILABLE: {
    code: 15,
    retriable: true,
    // Kafka clients also get this error when a request times out (gateway/kafka/retriable-codes.ts).
    // In that case, the write might have succeeded.
    written: 'maybe',
    message: 'The group or transactional id has no coordinator at the moment.',
  },
  NOT_COORDINATOR: {
    code: 16,
    retriable: true,
    // The write may still take effect, because the coordinator may have appended it just before
    // losing leadership (features/groups/active-group-coordinator.ts).
    written: 'maybe',
    message: 'This broker does not coordinate the group or transactional id.',
  },
  INVALID_TOPIC_EXCEPTION: {
    code: 17,
    retriable: false,
    written: 'no',
    message: 'The topic name is not valid.',
  },
  NOT_ENOUGH_REPLICAS: {
    code: 19,
    retriable: true,
    written: 'no',
    message: 'Fewer replicas are in sync than min.insync.replicas.',
  },
  NOT_ENOUGH_REPLICAS_AFTER_APPEND: {
    code: 20,
    retriable: true,
    written: 'maybe',
    message: 'The batch was written, but too few replicas are in sync.',
  },
  INVALID_REQUIRED_ACKS: {
    code: 21,
    retriable: false,
    written: 'no',
    message: 'acks must be 0, 1 or -1 (all).',
  },
  ILLEGAL_GENERATION: {
    code: 22,
    retriable: false,
    written: 'no',
    message: 'The member has an outdated generation; rejoin the group.',
  },
  INCONSISTENT_GROUP_PROTOCOL: {
    code: 23,
    retriable: false,
    written: 'no',
    message: 'The member has no protocol in common with the other members of its group.',
  },
  INVALID_GROUP_ID: {
    code: 24,
    retriable: false,
    written: 'no',
    message: 'The group id is not valid.',
  },
  UNKNOWN_MEMBER_ID: {
    code: 25,
    retriable: false,
    written: 'no',
    message: 'The group has no such member; rejoin the group.',
  },
  INVALID_SESSION_TIMEOUT: {
    code: 26,
    retriable: false,
    written: 'no',
    message:
      'The session timeout must be between group.min.session.timeout.ms and group.max.session.timeout.ms.',
  },
  REBALANCE_IN_PROGRESS: {
    code: 27,
    retriable: false,
    written: 'no',
    message: 'The group is rebalancing; rejoin it.',
  },
  INVALID_COMMIT_OFFSET_SIZE: {
    code: 28,
    retriable: false,
    written: 'no',
    message: 'The request commits more offsets than fit into one batch.',
  },
  TOPIC_AUTHORIZATION_FAILED: {
    code: 29,
    retriable: false,
    written: 'no',
    message: 'The client is not authorized for this operation on the topic.',
  },
  GROUP_AUTHORIZATION_FAILED: {
    code: 30,
    retriable: false,
    written: 'no',
    message: 'The client is not authorized for this operation on the group.',
  },
  CLUSTER_AUTHORIZATION_FAILED: {
    code: 31,
    retriable: false,
    written: 'no',
    message: 'The client is not authorized for this operation on the cluster.',
  },
  INVALID_TIMESTAMP: {
    code: 32,
    retriable: false,
    written: 'no',
    message: 'A timestamp is outside the range that the topic allows.',
  },
  UNSUPPORTED_SASL_MECHANISM: {
    code: 33,
    retriable: false,
    written: 'no',
    message: 'The broker does not offer this SASL mechanism.',
  },
  ILLEGAL_SASL_STATE: {
    code: 34,
    retriable: false,
    written: 'no',
    message: 'The request does not fit the state of the login.',
  },
  UNSUPPORTED_VERSION: {
    code: 35,
    retriable: false,
    written: 'no',
    message: 'The version of the request is not supported.',
  },
  TOPIC_ALREADY_EXISTS: {
    code: 36,
    retriable: false,
    written: 'no',
    message: 'The topic already exists.',
  },
  INVALID_PARTITIONS: {
    code: 37,
    retriable: false,
    written: 'no',
    message: 'The number of partitions is not valid.',
  },
  INVALID_REPLICATION_FACTOR: {
    code: 38,
    retriable: false,
    written: 'no',
    message: 'The replication factor is not valid.',
  },
  INVALID_REPLICA_ASSIGNMENT: {
    code: 39,
    retriable: false,
    written: 'no',
    message: 'The replica assignment is not valid.',
  },
  INVALID_CONFIG: {
    code: 40,
    retriable: false,
    written: 'no',
    message: 'A configuration key or value is not valid.',
  },
  NOT_CONTROLLER: {
    code: 41,
    retriable: true,
    written: 'no',
    message: 'The metadata partition has no leader at the moment.',
  },
  INVALID_REQUEST: {
    code: 42,
    retriable: false,
    written: 'no',
    message: 'The request is inconsistent or violates the protocol.',
  },
  UNSUPPORTED_FOR_MESSAGE_FORMAT: {
    code: 43,
    retriable: false,
    written: 'no',
    message: 'Only record batches of format v2 are accepted.',
  },
  POLICY_VIOLATION: {
    code: 44,
    retriable: false,
    written: 'no',
    message: 'The request exceeds a limit of this cluster.',
  },
  OUT_OF_ORDER_SEQUENCE_NUMBER: {
    code: 45,
    retriable: false,
    written: 'no',
    message: 'The sequence number does not follow the previous batch.',
  },
  DUPLICATE_SEQUENCE_NUMBER: {
    code: 46,
    retriable: false,
    written: 'yes',
    message: 'The batch was already written, but the broker no longer remembers its offset.',
  },
  INVALID_PRODUCER_EPOCH: {
    code: 47,
    retriable: false,
    written: 'no',
    message: 'A newer producer with the same id has taken over.',
  },
  INVALID_TXN_STATE: {
    code: 48,
    retriable: false,
    written: 'no',
    message: 'The request does not fit the state of the transaction.',
  },
  INVALID_PRODUCER_ID_MAPPING: {
    code: 49,
    retriable: false,
    written: 'no',
    message: 'The transactional id is unknown, or has another producer id.',
  },
  INVALID_TRANSACTION_TIMEOUT: {
    code: 50,
    retriable: false,
    written: 'no',
    message: 'The transaction timeout must be above 0 and at most transaction.max.timeout.ms.',
  },
  CONCURRENT_TRANSACTIONS: {
    code: 51,
    retriable: true,
    written: 'no',
    message: 'The previous transaction of this transactional id is still ending; try again.',
  },
  TRANSACTION_COORDINATOR_FENCED: {
    code: 52,
    retriable: false,
    written: 'no',
    message: 'A later coordinator has written a marker for this producer.',
  },
  TRANSACTIONAL_ID_AUTHORIZATION_FAILED: {
    code: 53,
    retriable: false,
    written: 'no',
    message: 'The client is not authorized for this operation on the transactional id.',
  },
  SECURITY_DISABLED: {
    code: 54,
    retriable: false,
    written: 'no',
    message: 'Security features are not configured.',
  },
  OPERATION_NOT_ATTEMPTED: {
    code: 55,
    retriable: false,
    written: 'no',
    message: 'Nothing was done, because another part of the request failed.',
  },
  KAFKA_STORAGE_ERROR: {
    code: 56,
    retriable: true,
    written: 'maybe',
    message: 'The disk of the leader failed.',
  },
  SASL_AUTHENTICATION_FAILED: {
    code: 58,
    retriable: false,
    written: 'no',
    message: 'The login failed.',
  },
  UNKNOWN_PRODUCER_ID: {
    code: 59,
    retriable: false,
    written: 'no',
    message: 'The broker no longer knows the producer id.',
  },
  NON_EMPTY_GROUP: {
    code: 68,
    retriable: false,
    written: 'no',
    message: 'The group has members.',
  },
  GROUP_ID_NOT_FOUND: {
    code: 69,
    retriable: false,
    written: 'no',
    message: 'There is no such group.',
  },
  FETCH_SESSION_ID_NOT_FOUND: {
    code: 70,
    retriable: true,
    written: 'no',
    message: 'There is no such fetch session; send a full fetch request.',
  },
  INVALID_FETCH_SESSION_EPOCH: {
    code: 71,
    retriable: true,
    written: 'no',
    message: 'This is not the next request of the fetch session; send a full fetch request.',
  },
  TOPIC_DELETION_DISABLED: {
    code: 73,
    retriable: false,
    written: 'no',
    message: 'The topic is protected.',
  },
  FENCED_LEADER_EPOCH: {
    code: 74,
    retriable: true,
    written: 'no',
    message: 'The leader epoch of the request is older than the current one.',
  },
  UNKNOWN_LEADER_EPOCH: {
    code: 75,
    retriable: true,
    written: 'no',
    message: 'The leader epoch of the request is newer than the one this broker knows.',
  },
  MEMBER_ID_REQUIRED: {
    code: 79,
    retriable: false,
    written: 'no',
    message: 'Rejoin the group with the member id in this response.',
  },
  PREFERRED_LEADER_NOT_AVAILABLE: {
    code: 80,
    retriable: true,
    written: 'no',
    message: 'The preferred leader is not available.',
  },
  GROUP_MAX_SIZE_REACHED: {
    code: 81,
    retriable: false,
    written: 'no',
    message: 'The group has reached group.max.size.',
  },
  FENCED_INSTANCE_ID: {
    code: 82,
    retriable: false,
    written: 'no',
    message: 'Another member has taken over the group instance id.',
  },
  ELIGIBLE_LEADERS_NOT_AVAILABLE: {
    code: 83,
    retriable: true,
    written: 'no',
    message: 'No replica that can become leader is available.',
  },
  ELECTION_NOT_NEEDED: {
    code: 84,
    retriable: false,
    written: 'no',
    message: 'The preferred leader is already the leader.',
  },
  NO_REASSIGNMENT_IN_PROGRESS: {
    code: 85,
    retriable: false,
    written: 'no',
    message: 'The partition is not moving to other brokers.',
  },
  GROUP_SUBSCRIBED_TO_TOPIC: {
    code: 86,
    retriable: false,
    written: 'no',
    message: 'A member of the group subscribes to the topic.',
  },
  INVALID_RECORD: {
    code: 87,
    retriable: false,
    written: 'no',
    message: 'A record does not meet the requirements of the topic.',
  },
  UNSTABLE_OFFSET_COMMIT: {
    code: 88,
    retriable: true,
    written: 'no',
    message: 'An open transaction has an offset for this partition; try again.',
  },
  THROTTLING_QUOTA_EXCEEDED: {
    code: 89,
    retriable: true,
    written: 'no',
    message: 'This broker has reached a limit; try again later.',
  },
  PRODUCER_FENCED: {
    code: 90,
    retriable: false,
    written: 'no',
    message: 'A newer producer with the same transactional id has taken over.',
  },
  RESOURCE_NOT_FOUND: {
    code: 91,
    retriable: false,
    written: 'no',
    message: 'There is no such resource.',
  },
  DUPLICATE_RESOURCE: {
    code: 92,
    retriable: false,
    written: 'no',
    message: 'The request names the same resource twice.',
  },
  UNACCEPTABLE_CREDENTIAL: {
    code: 93,
    retriable: false,
    written: 'no',
    message: 'The credential does not meet the requirements.',
  },
  UNKNOWN_TOPIC_ID: {
    code: 100,
    retriable: true,
    written: 'no',
    message: 'There is no topic with this id.',
  },
  DUPLICATE_BROKER_REGISTRATION: {
    code: 101,
    retriable: false,
    written: 'no',
    message: 'The broker id belongs to another broker or data directory.',
  },
  BROKER_ID_NOT_REGISTERED: {
    code: 102,
    retriable: false,
    written: 'no',
    message: 'The cluster has no broker with this id.',
  },
  TRANSACTIONAL_ID_NOT_FOUND: {
    code: 105,
    retriable: false,
    written: 'no',
    message: 'There is no such transactional id.',
  },
  FETCH_SESSION_TOPIC_ID_ERROR: {
    code: 106,
    retriable: true,
    written: 'no',
    message: 'The fetch session has names where the request has topic ids, or the other way round.',
  },
  FENCED_MEMBER_EPOCH: {
    code: 110,
    retriable: false,
    written: 'no',
    message: 'The member has an outdated epoch; rejoin the group.',
  },
  UNRELEASED_INSTANCE_ID: {
    code: 111,
    retriable: false,
    written: 'no',
    message: 'Another member still has the group instance id.',
  },
  UNSUPPORTED_ASSIGNOR: {
    code: 112,
    retriable: false,
    written: 'no',
    message: 'The broker has no such assignor.',
  },
  STALE_MEMBER_EPOCH: {
    code: 113,
    retriable: false,
    written: 'no',
    message: 'The member has an outdated epoch; try again after a heartbeat.',
  },
  MISMATCHED_ENDPOINT_TYPE: {
    code: 114,
    retriable: false,
    written: 'no',
    message: 'This endpoint is of another type.',
  },
  UNSUPPORTED_ENDPOINT_TYPE: {
    code: 115,
    retriable: false,
    written: 'no',
    message: 'There are no endpoints of this type.',
  },
  TRANSACTION_ABORTABLE: {
    code: 120,
    retriable: false,
    written: 'no',
    message: 'The transaction cannot continue; abort it and start another.',
  },
  INVALID_RECORD_STATE: {
    code: 121,
    retriable: false,
    written: 'no',
    message: 'The member does not hold the record.',
  },
  SHARE_SESSION_NOT_FOUND: {
    code: 122,
    retriable: true,
    written: 'no',
    message: 'There is no such share session; open a new one.',
  },
  INVALID_SHARE_SESSION_EPOCH: {
    code: 123,
    retriable: true,
    written: 'no',
    message: 'This is not the next request of the share session; open a new one.',
  },
  FENCED_STATE_EPOCH: {
    code: 124,
    retriable: false,
    written: 'no',
    message: 'The offsets of the share group were reset.',
  },
  INVALID_REGULAR_EXPRESSION: {
    code: 128,
    retriable: false,
    written: 'no',
    message: 'The regular expression is not valid.',
  },
  SHARE_SESSION_LIMIT_REACHED: {
    code: 133,
    retriable: true,
    written: 'no',
    message: 'The broker has too many share sessions; try again later.',
  },
  // Kafka has no such error, so the code is far above Kafka's range.
  END_OFFSET_MISMATCH: {
    code: 1000,
    retriable: false,
    written: 'no',
    message: 'The log does not end at the offset that the conditional append expected.',
  },
} as const satisfies Record<string, ErrorRow>;

export type ErrorName = keyof typeof ERRORS;

/**
 * The start and end offsets of a log, as reported with an error such as OFFSET_OUT_OF_RANGE.
 * `endOffset` is exclusive.
 */
export interface LogRange {
  readonly startOffset: Offset;
  readonly endOffset: Offset;
  /**
   * Set if the last record that the reader saw is not in this log. All records that the reader saw
   * at or after this offset have been truncated.
   */
  readonly truncatedTo?: Offset;
}

/**
 * The error that broker operations throw. The name and the code are Kafka's, and `reason` tells apart
 * their causes.
 */
export class BrokerError extends ProblemError {
  override readonly name = 'BrokerError';

  readonly errorName: ErrorName;
  /** The log's offset range, set for OFFSET_OUT_OF_RANGE and END_OFFSET_MISMATCH. */
  readonly logRange: LogRange | undefined;
  /**
   * For INVALID_RECORD, the zero-based indexes of the invalid records in the batch. If there are
   * many, only the first ones are listed.
   */
  declare faultyRecords?: readonly number[];
  /**
   * Set if a failed produce request asked for a latency trace. It shows which steps the batch
   * completed, such as append and sync.
   */
  declare trace?: ProduceTrace;
  /** Set if the client's own quota rejected the request: how long to wait before the next one. */
  declare throttleMs?: number;
  /** Set if no broker is reachable: the error of each attempt. */
  declare failures?: readonly unknown[];

  constructor(errorName: ErrorName, detail?: string | ErrorDetail, logRange?: LogRange) {
    super(detail ?? ERRORS[errorName].message);
    this.errorName = errorName;
    this.logRange = logRange;
  }

  get code(): number {
    return ERRORS[this.errorName].code;
  }

  get retriable(): boolean {
    return ERRORS[this.errorName].retriable;
  }

  get written(): Written {
    return ERRORS[this.errorName].written;
  }
}

const NAMES = Object.keys(ERRORS) as ErrorName[];

/** The name of a code; codes that this version does not know are UNKNOWN_SERVER_ERROR. */
export function errorNameOf(code: number): ErrorName {
  return NAMES.find((name) => ERRORS[name].code === code) ?? 'UNKNOWN_SERVER_ERROR';
}
