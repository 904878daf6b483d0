/**
 * The retriable error codes that each API may return. Clients handle only a few of them for each
 * request, and take the others as final. `handleRequest` applies this table to every code in a
 * response, so handlers report the broker's error as it is.
 */
import { ERRORS, errorNameOf, type ErrorName } from '../../model/errors.ts';
import type { ApiName } from '../../protocol/kafka/api-registry.ts';

/** The first code is the fallback for those that are not listed. */
type Row = readonly [fallback: ErrorName, ...allowed: ErrorName[]];

const READ: Row = ['NOT_LEADER_OR_FOLLOWER', 'KAFKA_STORAGE_ERROR'];
const PARTITION: Row = [...READ, 'REQUEST_TIMED_OUT'];
const METADATA: Row = ['LEADER_NOT_AVAILABLE'];
const CONTROLLER: Row = ['NOT_CONTROLLER', 'REQUEST_TIMED_OUT', 'THROTTLING_QUOTA_EXCEEDED'];
const MOVED: Row = ['COORDINATOR_NOT_AVAILABLE', 'NOT_COORDINATOR'];
const MEMBER: Row = [...MOVED, 'REBALANCE_IN_PROGRESS'];
const COORDINATOR: Row = [...MOVED, 'COORDINATOR_LOAD_IN_PROGRESS'];
const COMMIT: Row = [...COORDINATOR, 'REBALANCE_IN_PROGRESS'];
const TRANSACTION: Row = [...COORDINATOR, 'CONCURRENT_TRANSACTIONS'];
/** No client retries these requests, so their handlers wait or close the connection. */
const HANDSHAKE: Row = ['REQUEST_TIMED_OUT'];

const ROWS: Readonly<Record<ApiName, Row | ((version: number) => Row)>> = {
  Produce: [...PARTITION, 'NOT_ENOUGH_REPLICAS'],
  FindCoordinator: ['COORDINATOR_NOT_AVAILABLE'],
  JoinGroup: ['NOT_COORDINATOR'],
  SyncGroup: ['NOT_COORDINATOR', 'REBALANCE_IN_PROGRESS'],
  // After any other code, a librdkafka consumer keeps its partitions and never reads them.
  OffsetFetch: ['COORDINATOR_LOAD_IN_PROGRESS'],
  OffsetCommit: COMMIT,
  // Older clients fail on COORDINATOR_LOAD_IN_PROGRESS (KAFKA-7296).
  TxnOffsetCommit: (version) => (version < 2 ? MEMBER : COMMIT),
  ElectLeaders: [...CONTROLLER, 'PREFERRED_LEADER_NOT_AVAILABLE', 'ELIGIBLE_LEADERS_NOT_AVAILABLE'],
  ListTransactions: ['COORDINATOR_LOAD_IN_PROGRESS', 'COORDINATOR_NOT_AVAILABLE'],
  ListGroups: ['COORDINATOR_NOT_AVAILABLE', 'COORDINATOR_LOAD_IN_PROGRESS'],
  Fetch: READ,
  ShareFetch: READ,
  ListOffsets: PARTITION,
  OffsetForLeaderEpoch: PARTITION,
  ShareAcknowledge: PARTITION,
  DeleteRecords: PARTITION,
  WriteTxnMarkers: PARTITION,
  DescribeProducers: PARTITION,
  DescribeQuorum: PARTITION,
  Metadata: METADATA,
  DescribeTopicPartitions: METADATA,
  Heartbeat: MEMBER,
  LeaveGroup: MEMBER,
  ConsumerGroupHeartbeat: COORDINATOR,
  ShareGroupHeartbeat: COORDINATOR,
  DescribeGroups: COORDINATOR,
  ConsumerGroupDescribe: COORDINATOR,
  ShareGroupDescribe: COORDINATOR,
  DeleteGroups: COORDINATOR,
  OffsetDelete: COORDINATOR,
  DescribeShareGroupOffsets: COORDINATOR,
  AlterShareGroupOffsets: COORDINATOR,
  DeleteShareGroupOffsets: COORDINATOR,
  DescribeTransactions: COORDINATOR,
  InitProducerId: TRANSACTION,
  AddPartitionsToTxn: TRANSACTION,
  AddOffsetsToTxn: TRANSACTION,
  EndTxn: TRANSACTION,
  CreateTopics: CONTROLLER,
  DeleteTopics: CONTROLLER,
  CreatePartitions: CONTROLLER,
  DescribeConfigs: CONTROLLER,
  ListConfigResources: CONTROLLER,
  AlterConfigs: CONTROLLER,
  IncrementalAlterConfigs: CONTROLLER,
  DescribeAcls: CONTROLLER,
  CreateAcls: CONTROLLER,
  DeleteAcls: CONTROLLER,
  DescribeClientQuotas: CONTROLLER,
  AlterClientQuotas: CONTROLLER,
  DescribeUserScramCredentials: CONTROLLER,
  AlterUserScramCredentials: CONTROLLER,
  ListPartitionReassignments: CONTROLLER,
  AlterPartitionReassignments: CONTROLLER,
  DescribeCluster: CONTROLLER,
  DescribeLogDirs: CONTROLLER,
  UnregisterBroker: CONTROLLER,
  AddRaftVoter: CONTROLLER,
  RemoveRaftVoter: CONTROLLER,
  ApiVersions: HANDSHAKE,
  SaslHandshake: HANDSHAKE,
  SaslAuthenticate: HANDSHAKE,
};

/** These describe the request and not the broker, so every API may return them. */
const ABOUT_REQUEST: ReadonlySet<ErrorName> = new Set<ErrorName>([
  ...(['UNKNOWN_TOPIC_OR_PARTITION', 'UNKNOWN_TOPIC_ID', 'CORRUPT_MESSAGE'] as const),
  ...(['FENCED_LEADER_EPOCH', 'UNKNOWN_LEADER_EPOCH', 'UNSTABLE_OFFSET_COMMIT'] as const),
  ...(['FETCH_SESSION_ID_NOT_FOUND', 'INVALID_FETCH_SESSION_EPOCH'] as const),
  ...(['FETCH_SESSION_TOPIC_ID_ERROR', 'SHARE_SESSION_NOT_FOUND'] as const),
  ...(['INVALID_SHARE_SESSION_EPOCH', 'SHARE_SESSION_LIMIT_REACHED'] as const),
]);

export interface ApiVersion {
  readonly name: ApiName;
  readonly version: number;
}

/** Returns the code that the client gets in place of `code`, in that field of the response. */
export function allowedCode({ name, version }: ApiVersion, code: number, field?: string): number {
  const error = errorNameOf(code);
  const { retriable, written } = ERRORS[error];
  if (!(retriable || error === 'REBALANCE_IN_PROGRESS') || ABOUT_REQUEST.has(error)) return code;
  const entry = ROWS[field === 'acknowledgeErrorCode' ? 'ShareAcknowledge' : name];
  const row = typeof entry === 'function' ? entry(version) : entry;
  if (row.includes(error)) return code;
  // A write that may have happened must not get a code that says it did not. One that fails on a
  // limit has waited until its timeout.
  const isTimeout = written === 'maybe' || error === 'THROTTLING_QUOTA_EXCEEDED';
  return ERRORS[isTimeout && row.includes('REQUEST_TIMED_OUT') ? 'REQUEST_TIMED_OUT' : row[0]].code;
}
