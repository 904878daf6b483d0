/**
 * Decides when each request of a connection starts, so that it sees the effects of the earlier ones.
 *
 * Kafka handles one request at a time. Here a request waits only for those that could change its
 * result, so writes and commits stay pipelined, and an unavailable partition stops no other.
 */
import type { OwnReplicas } from '../../cluster/local-broker.ts';
import type { ApiName } from '../../protocol/kafka/api-registry.ts';
import type { KafkaRequest } from '../../protocol/kafka/frames.ts';
import { hasAcknowledgements } from './share-acknowledgements.ts';

type Kind =
  /** Waits for nothing. */
  | 'immediate'
  /** Changes the cluster's metadata, on which all the kinds below depend. */
  | 'admin'
  /** Reads only the cluster's metadata. */
  | 'describe'
  /** Waits for every change, as its response has to anyway. No change waits for it. */
  | 'read'
  /** Its leader or coordinator keeps such requests in order, so they only have to start in order. */
  | 'pipelined'
  /** Runs alone among the requests for its partitions, group or transaction. */
  | 'exclusive';

const KINDS: Readonly<Record<ApiName, Kind>> = {
  ApiVersions: 'immediate',
  SaslHandshake: 'immediate',
  SaslAuthenticate: 'immediate',
  Heartbeat: 'immediate',

  CreateTopics: 'admin',
  DeleteTopics: 'admin',
  CreatePartitions: 'admin',
  AlterConfigs: 'admin',
  IncrementalAlterConfigs: 'admin',
  AlterPartitionReassignments: 'admin',
  ElectLeaders: 'admin',
  CreateAcls: 'admin',
  DeleteAcls: 'admin',
  AlterClientQuotas: 'admin',
  AlterUserScramCredentials: 'admin',
  UnregisterBroker: 'admin',

  Metadata: 'describe',
  FindCoordinator: 'describe',
  DescribeCluster: 'describe',
  DescribeTopicPartitions: 'describe',
  DescribeConfigs: 'describe',
  ListConfigResources: 'describe',
  ListPartitionReassignments: 'describe',
  DescribeAcls: 'describe',
  DescribeClientQuotas: 'describe',
  DescribeUserScramCredentials: 'describe',
  DescribeQuorum: 'describe',
  AddRaftVoter: 'describe',
  RemoveRaftVoter: 'describe',

  Fetch: 'read',
  ListOffsets: 'read',
  OffsetForLeaderEpoch: 'read',
  DescribeLogDirs: 'read',
  DescribeProducers: 'read',
  ListGroups: 'read',
  DescribeGroups: 'read',
  ConsumerGroupDescribe: 'read',
  ShareGroupDescribe: 'read',
  DescribeShareGroupOffsets: 'read',
  ListTransactions: 'read',
  DescribeTransactions: 'read',

  Produce: 'pipelined',
  OffsetCommit: 'pipelined',
  JoinGroup: 'pipelined',
  SyncGroup: 'pipelined',
  ConsumerGroupHeartbeat: 'pipelined',
  ShareGroupHeartbeat: 'pipelined',
  ShareFetch: 'pipelined',
  ShareAcknowledge: 'pipelined',

  DeleteRecords: 'exclusive',
  OffsetFetch: 'exclusive',
  OffsetDelete: 'exclusive',
  LeaveGroup: 'exclusive',
  DeleteGroups: 'exclusive',
  AlterShareGroupOffsets: 'exclusive',
  DeleteShareGroupOffsets: 'exclusive',
  InitProducerId: 'exclusive',
  AddPartitionsToTxn: 'exclusive',
  AddOffsetsToTxn: 'exclusive',
  TxnOffsetCommit: 'exclusive',
  EndTxn: 'exclusive',
  WriteTxnMarkers: 'exclusive',
};

const [WAITING, STARTED, FINISHED] = [0, 1, 2] as const;
type Stage = typeof WAITING | typeof STARTED | typeof FINISHED;

interface Entry {
  readonly request: KafkaRequest;
  readonly kind: Kind;
  stage: Stage;
  /** Computed on demand, because a connection that only writes never needs them. */
  resources?: ReadonlySet<string>;
}

interface Wait {
  readonly conditions: readonly (readonly [earlier: Entry, stage: Stage])[];
  readonly start: () => void;
  readonly drop: () => void;
}

type TopicNames = Pick<OwnReplicas, 'topicName'>;

export class RequestOrder {
  private readonly topics: TopicNames;
  /** Both are in arrival order. The session limits the requests in flight. */
  private readonly unfinished = new Map<KafkaRequest, Entry>();
  private readonly waiting = new Map<Entry, Wait>();

  constructor(topics: TopicNames) {
    this.topics = topics;
  }

  /**
   * Calls `handle` in the request's turn, which is usually before this method returns. Resolves to
   * undefined if the request is dropped. Call `finished` afterward in either case.
   */
  run<T>(request: KafkaRequest, handle: () => Promise<T>): Promise<T | undefined> {
    const entry: Entry = { request, kind: kindOf(request), stage: WAITING };
    const conditions: [Entry, Stage][] = [];
    for (const earlier of this.unfinished.values()) {
      const stage = this.requiredStage(earlier, entry);
      if (earlier.stage < stage) conditions.push([earlier, stage]);
    }
    this.unfinished.set(request, entry);
    if (conditions.length === 0) {
      entry.stage = STARTED;
      return handle();
    }
    return new Promise((resolve) => {
      const start = (): void => resolve(handle());
      this.waiting.set(entry, { conditions, start, drop: () => resolve(undefined) });
    });
  }

  finished(request: KafkaRequest): void {
    this.unfinished.get(request)!.stage = FINISHED;
    this.unfinished.delete(request);
    for (const [entry, { conditions, start }] of this.waiting) {
      if (conditions.some(([earlier, stage]) => earlier.stage < stage)) continue;
      this.waiting.delete(entry);
      entry.stage = STARTED;
      start();
    }
  }

  /**
   * Drops the waiting requests, because the client may already have repeated them on another
   * connection. It never repeats a write with acks=0.
   */
  close(): void {
    for (const [entry, { drop }] of this.waiting) {
      if (entry.request.name === 'Produce' && entry.request.body.acks === 0) continue;
      this.waiting.delete(entry);
      drop();
    }
  }

  /** The stage that `earlier` must reach before `later` starts. */
  private requiredStage(earlier: Entry, later: Entry): Stage {
    if (later.kind === 'immediate') return WAITING;
    if (earlier.kind === 'admin') return FINISHED;
    if (earlier.kind !== 'pipelined' && earlier.kind !== 'exclusive') return WAITING;
    if (later.kind === 'describe') return WAITING;
    if (later.kind === 'admin') return STARTED;
    const isPipelined = earlier.kind === 'pipelined' && later.kind === 'pipelined';
    if (isPipelined && earlier.request.name === later.request.name) return STARTED;
    const areLookups =
      earlier.request.name === 'OffsetFetch' && later.request.name === 'OffsetFetch';
    if (areLookups) return WAITING;
    if (later.kind !== 'read' && !this.overlap(earlier, later)) return WAITING;
    return isPipelined || isLongPoll(earlier.request) ? STARTED : FINISHED;
  }

  private overlap(a: Entry, b: Entry): boolean {
    a.resources ??= new Set(resourcesOf(a.request, this.topics));
    b.resources ??= new Set(resourcesOf(b.request, this.topics));
    for (const resource of b.resources) if (a.resources.has(resource)) return true;
    return false;
  }
}

/** True if the request only waits for records or for other group members. */
export function isLongPoll({ name, body }: KafkaRequest): boolean {
  if (name === 'ShareFetch') return !hasAcknowledgements(body);
  return name === 'Fetch' || name === 'JoinGroup' || name === 'SyncGroup';
}

function kindOf({ name, body }: KafkaRequest): Kind {
  // Such an offset may be looked up before it reaches the coordinator (handlers/offset-commit.ts).
  const hasSpecialOffset =
    name === 'OffsetCommit' &&
    body.topics.some(({ partitions }) => partitions.some((one) => one.committedOffset < -1));
  return hasSpecialOffset ? 'exclusive' : KINDS[name];
}

const partition = (topic: string, index: number): string => `partition ${topic} ${index}`;
const group = (id: string | null): string => `group ${id}`;
const transaction = (id: string): string => `transaction ${id}`;
/** Separate from `transaction`, because only the end of a transaction depends on its writes. */
const writes = (transactionalId: string): string => `writes ${transactionalId}`;

function resourcesOf({ name, body }: KafkaRequest, topics: TopicNames): string[] {
  switch (name) {
    case 'Produce':
      return body.topicData
        .flatMap((topic) => {
          const topicName = topic.name || (topics.topicName(topic.topicId) ?? '');
          return topic.partitionData.map(({ index }) => partition(topicName, index));
        })
        .concat(body.transactionalId === null ? [] : writes(body.transactionalId));
    case 'DeleteRecords':
      return body.topics.flatMap((topic) =>
        topic.partitions.map(({ partitionIndex }) => partition(topic.name, partitionIndex)),
      );
    case 'WriteTxnMarkers':
      return body.markers
        .flatMap((marker) => marker.topics)
        .flatMap((topic) => topic.partitionIndexes.map((index) => partition(topic.name, index)));
    case 'AddPartitionsToTxn':
      return [
        { transactionalId: body.v3AndBelowTransactionalId, topics: body.v3AndBelowTopics },
        ...body.transactions,
      ].flatMap((one) =>
        one.topics
          .flatMap((topic) => topic.partitions.map((index) => partition(topic.name, index)))
          .concat(one.transactionalId === '' ? [] : transaction(one.transactionalId)),
      );
    case 'InitProducerId':
    case 'EndTxn': {
      const id = body.transactionalId;
      return id === null ? [] : [transaction(id), writes(id)];
    }
    case 'AddOffsetsToTxn':
      return [transaction(body.transactionalId)];
    case 'TxnOffsetCommit':
      return [transaction(body.transactionalId), group(body.groupId)];
    case 'OffsetFetch':
      return (body.groups.length > 0 ? body.groups : [body]).map(({ groupId }) => group(groupId));
    case 'DeleteGroups':
      return body.groupsNames.map(group);
    default:
      return 'groupId' in body ? [group(body.groupId)] : [];
  }
}
