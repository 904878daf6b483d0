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

function final(code: number, message: string, written: Written = 'no'): ErrorRow {
  return { code, retriable: false, written, message };
}

function retriable(code: number, message: string, written: Written = 'no'): ErrorRow {
  return { code, retriable: true, written, message };
}

export const ERRORS = {
  UNKNOWN_SERVER_ERROR: final(-1, 'The broker had an unexpected error.', 'maybe'),
  OFFSET_OUT_OF_RANGE: final(1, 'The offset is outside the log of the partition.'),
  // Retriable, because the batch may have been corrupted in transit.
  CORRUPT_MESSAGE: retriable(2, 'The record batch has a wrong checksum or is inconsistent.'),
  UNKNOWN_TOPIC_OR_PARTITION: retriable(3, 'There is no such topic or partition.'),
  LEADER_NOT_AVAILABLE: retriable(5, 'The partition has no leader at the moment.'),
  NOT_LEADER_OR_FOLLOWER: retriable(6, 'This broker does not lead the partition.'),
  REQUEST_TIMED_OUT: retriable(
    7,
    'The request timed out; a write may or may not have happened.',
    'maybe',
  ),
  MESSAGE_TOO_LARGE: final(10, 'The record batch is larger than max.message.bytes.'),
  OFFSET_METADATA_TOO_LARGE: final(
    12,
    'The metadata of a committed offset is larger than offset.metadata.max.bytes.',
  ),
  NETWORK_EXCEPTION: retriable(
    13,
    'The connection closed before the response arrived; a write may or may not have happened.',
    'maybe',
  ),
  COORDINATOR_LOAD_IN_PROGRESS: retriable(14, 'The coordinator is still loading its state.'),
  // Kafka clients also get this error when a request times out (gateway/kafka/retriable-codes.ts).
  // In that case, the write might have succeeded.
  COORDINATOR_NOT_AVAILABLE: retriable(
    15,
    'The group or transactional id has no coordinator at the moment.',
    'maybe',
  ),
  // The write may still take effect, because the coordinator may have appended it just before
  // losing leadership (features/groups/active-group-coordinator.ts).
  NOT_COORDINATOR: retriable(
    16,
    'This broker does not coordinate the group or transactional id.',
    'maybe',
  ),
  INVALID_TOPIC_EXCEPTION: final(17, 'The topic name is not valid.'),
  NOT_ENOUGH_REPLICAS: retriable(19, 'Fewer replicas are in sync than min.insync.replicas.'),
  NOT_ENOUGH_REPLICAS_AFTER_APPEND: retriable(
    20,
    'The batch was written, but too few replicas are in sync.',
    'maybe',
  ),
  INVALID_REQUIRED_ACKS: final(21, 'acks must be 0, 1 or -1 (all).'),
  ILLEGAL_GENERATION: final(22, 'The member has an outdated generation; rejoin the group.'),
  INCONSISTENT_GROUP_PROTOCOL: final(
    23,
    'The member has no protocol in common with the other members of its group.',
  ),
  INVALID_GROUP_ID: final(24, 'The group id is not valid.'),
  UNKNOWN_MEMBER_ID: final(25, 'The group has no such member; rejoin the group.'),
  INVALID_SESSION_TIMEOUT: final(
    26,
    'The session timeout must be between group.min.session.timeout.ms and group.max.session.timeout.ms.',
  ),
  REBALANCE_IN_PROGRESS: final(27, 'The group is rebalancing; rejoin it.'),
  INVALID_COMMIT_OFFSET_SIZE: final(
    28,
    'The request commits more offsets than fit into one batch.',
  ),
  TOPIC_AUTHORIZATION_FAILED: final(
    29,
    'The client is not authorized for this operation on the topic.',
  ),
  GROUP_AUTHORIZATION_FAILED: final(
    30,
    'The client is not authorized for this operation on the group.',
  ),
  CLUSTER_AUTHORIZATION_FAILED: final(
    31,
    'The client is not authorized for this operation on the cluster.',
  ),
  INVALID_TIMESTAMP: final(32, 'A timestamp is outside the range that the topic allows.'),
  UNSUPPORTED_SASL_MECHANISM: final(33, 'The broker does not offer this SASL mechanism.'),
  ILLEGAL_SASL_STATE: final(34, 'The request does not fit the state of the login.'),
  UNSUPPORTED_VERSION: final(35, 'The version of the request is not supported.'),
  TOPIC_ALREADY_EXISTS: final(36, 'The topic already exists.'),
  INVALID_PARTITIONS: final(37, 'The number of partitions is not valid.'),
  INVALID_REPLICATION_FACTOR: final(38, 'The replication factor is not valid.'),
  INVALID_REPLICA_ASSIGNMENT: final(39, 'The replica assignment is not valid.'),
  INVALID_CONFIG: final(40, 'A configuration key or value is not valid.'),
  NOT_CONTROLLER: retriable(41, 'The metadata partition has no leader at the moment.'),
  INVALID_REQUEST: final(42, 'The request is inconsistent or violates the protocol.'),
  UNSUPPORTED_FOR_MESSAGE_FORMAT: final(43, 'Only record batches of format v2 are accepted.'),
  POLICY_VIOLATION: final(44, 'The request exceeds a limit of this cluster.'),
  OUT_OF_ORDER_SEQUENCE_NUMBER: final(
    45,
    'The sequence number does not follow the previous batch.',
  ),
  DUPLICATE_SEQUENCE_NUMBER: final(
    46,
    'The batch was already written, but the broker no longer remembers its offset.',
    'yes',
  ),
  INVALID_PRODUCER_EPOCH: final(47, 'A newer producer with the same id has taken over.'),
  INVALID_TXN_STATE: final(48, 'The request does not fit the state of the transaction.'),
  INVALID_PRODUCER_ID_MAPPING: final(
    49,
    'The transactional id is unknown, or has another producer id.',
  ),
  INVALID_TRANSACTION_TIMEOUT: final(
    50,
    'The transaction timeout must be above 0 and at most transaction.max.timeout.ms.',
  ),
  CONCURRENT_TRANSACTIONS: retriable(
    51,
    'The previous transaction of this transactional id is still ending; try again.',
  ),
  TRANSACTION_COORDINATOR_FENCED: final(
    52,
    'A later coordinator has written a marker for this producer.',
  ),
  TRANSACTIONAL_ID_AUTHORIZATION_FAILED: final(
    53,
    'The client is not authorized for this operation on the transactional id.',
  ),
  SECURITY_DISABLED: final(54, 'Security features are not configured.'),
  OPERATION_NOT_ATTEMPTED: final(
    55,
    'Nothing was done, because another part of the request failed.',
  ),
  KAFKA_STORAGE_ERROR: retriable(56, 'The disk of the leader failed.', 'maybe'),
  SASL_AUTHENTICATION_FAILED: final(58, 'The login failed.'),
  UNKNOWN_PRODUCER_ID: final(59, 'The broker no longer knows the producer id.'),
  NON_EMPTY_GROUP: final(68, 'The group has members.'),
  GROUP_ID_NOT_FOUND: final(69, 'There is no such group.'),
  FETCH_SESSION_ID_NOT_FOUND: retriable(
    70,
    'There is no such fetch session; send a full fetch request.',
  ),
  INVALID_FETCH_SESSION_EPOCH: retriable(
    71,
    'This is not the next request of the fetch session; send a full fetch request.',
  ),
  TOPIC_DELETION_DISABLED: final(73, 'The topic is protected.'),
  FENCED_LEADER_EPOCH: retriable(
    74,
    'The leader epoch of the request is older than the current one.',
  ),
  UNKNOWN_LEADER_EPOCH: retriable(
    75,
    'The leader epoch of the request is newer than the one this broker knows.',
  ),
  MEMBER_ID_REQUIRED: final(79, 'Rejoin the group with the member id in this response.'),
  PREFERRED_LEADER_NOT_AVAILABLE: retriable(80, 'The preferred leader is not available.'),
  GROUP_MAX_SIZE_REACHED: final(81, 'The group has reached group.max.size.'),
  FENCED_INSTANCE_ID: final(82, 'Another member has taken over the group instance id.'),
  ELIGIBLE_LEADERS_NOT_AVAILABLE: retriable(83, 'No replica that can become leader is available.'),
  ELECTION_NOT_NEEDED: final(84, 'The preferred leader is already the leader.'),
  NO_REASSIGNMENT_IN_PROGRESS: final(85, 'The partition is not moving to other brokers.'),
  GROUP_SUBSCRIBED_TO_TOPIC: final(86, 'A member of the group subscribes to the topic.'),
  INVALID_RECORD: final(87, 'A record does not meet the requirements of the topic.'),
  UNSTABLE_OFFSET_COMMIT: retriable(
    88,
    'An open transaction has an offset for this partition; try again.',
  ),
  THROTTLING_QUOTA_EXCEEDED: retriable(89, 'This broker has reached a limit; try again later.'),
  PRODUCER_FENCED: final(90, 'A newer producer with the same transactional id has taken over.'),
  RESOURCE_NOT_FOUND: final(91, 'There is no such resource.'),
  DUPLICATE_RESOURCE: final(92, 'The request names the same resource twice.'),
  UNACCEPTABLE_CREDENTIAL: final(93, 'The credential does not meet the requirements.'),
  UNKNOWN_TOPIC_ID: retriable(100, 'There is no topic with this id.'),
  DUPLICATE_BROKER_REGISTRATION: final(
    101,
    'The broker id belongs to another broker or data directory.',
  ),
  BROKER_ID_NOT_REGISTERED: final(102, 'The cluster has no broker with this id.'),
  TRANSACTIONAL_ID_NOT_FOUND: final(105, 'There is no such transactional id.'),
  FETCH_SESSION_TOPIC_ID_ERROR: retriable(
    106,
    'The fetch session has names where the request has topic ids, or the other way round.',
  ),
  FENCED_MEMBER_EPOCH: final(110, 'The member has an outdated epoch; rejoin the group.'),
  UNRELEASED_INSTANCE_ID: final(111, 'Another member still has the group instance id.'),
  UNSUPPORTED_ASSIGNOR: final(112, 'The broker has no such assignor.'),
  STALE_MEMBER_EPOCH: final(113, 'The member has an outdated epoch; try again after a heartbeat.'),
  MISMATCHED_ENDPOINT_TYPE: final(114, 'This endpoint is of another type.'),
  UNSUPPORTED_ENDPOINT_TYPE: final(115, 'There are no endpoints of this type.'),
  TRANSACTION_ABORTABLE: final(120, 'The transaction cannot continue; abort it and start another.'),
  INVALID_RECORD_STATE: final(121, 'The member does not hold the record.'),
  SHARE_SESSION_NOT_FOUND: retriable(122, 'There is no such share session; open a new one.'),
  INVALID_SHARE_SESSION_EPOCH: retriable(
    123,
    'This is not the next request of the share session; open a new one.',
  ),
  FENCED_STATE_EPOCH: final(124, 'The offsets of the share group were reset.'),
  INVALID_REGULAR_EXPRESSION: final(128, 'The regular expression is not valid.'),
  SHARE_SESSION_LIMIT_REACHED: retriable(
    133,
    'The broker has too many share sessions; try again later.',
  ),
  // Kafka has no such error, so the code is far above Kafka's range.
  END_OFFSET_MISMATCH: final(
    1000,
    'The log does not end at the offset that the conditional append expected.',
  ),
} as const;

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
