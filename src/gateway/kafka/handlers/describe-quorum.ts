/**
 * DescribeQuorum v0-2: the replicas of the metadata partition, as its leader sees them. Non-voters
 * are reported as observers. Unknown values are -1.
 */
import type {
  FollowerProgress,
  PartitionDescription,
  ReplicaDescription,
} from '../../../api/broker-api.ts';
import { refusalOf } from '../../../broker/access-control/authorizer-types.ts';
import { listBrokers } from '../../../broker/admin-operation-registry.ts';
import { BrokerError } from '../../../model/errors.ts';
import type { NodeId, Uuid } from '../../../model/ids.ts';
import { METADATA_TOPIC, type TopicPartition } from '../../../model/topic-partition.ts';
import type { ResponseDraft } from '../../../protocol/kafka/api-registry.ts';
import type { CallContext, Handler } from '../handler-types.ts';
import { kafkaError, NO_ERROR } from '../error-codes.ts';

type Described = ResponseDraft<'DescribeQuorum'>['topics'][number]['partitions'][number];
type Quorum = Omit<Described, 'errorCode' | 'errorMessage'>;
type Observed = Described['observers'][number];

/** Kafka's name for the listeners of its quorum. */
const LISTENER = 'CONTROLLER';
const UNKNOWN = -1;

export const describeQuorum: Handler<'DescribeQuorum'> = async ({ body }, at) => {
  const rejected = refusalOf(at.access, 'describe', { kind: 'cluster' });
  if (rejected !== undefined) return { ...kafkaError(rejected), topics: [], nodes: [] };
  const topics = body.topics.map(async ({ topicName, partitions }) => ({
    topicName,
    partitions: await Promise.all(
      partitions.map(({ partitionIndex }) =>
        describe({ topic: topicName, partition: partitionIndex }, at),
      ),
    ),
  }));
  const { brokers } = await at.broker.describeCluster();
  return {
    errorCode: NO_ERROR,
    errorMessage: null,
    topics: await Promise.all(topics),
    nodes: brokers.map(({ nodeId, host, peerHost, peerPort }) => ({
      nodeId,
      listeners: [{ name: LISTENER, host: peerHost ?? host, port: peerPort }],
    })),
  };
};

async function describe(tp: TopicPartition, { broker, now }: CallContext): Promise<Described> {
  try {
    if (tp.topic !== METADATA_TOPIC) {
      throw new BrokerError(
        'UNKNOWN_TOPIC_OR_PARTITION',
        `Only ${METADATA_TOPIC} can be described.`,
      );
    }
    const { brokers } = await broker.ask(listBrokers, {});
    const directories = new Map(brokers.map(({ nodeId, directoryId }) => [nodeId, directoryId]));
    const partition = await broker.describePartition(tp);
    return {
      errorCode: NO_ERROR,
      errorMessage: null,
      ...quorumOf(partition, { nowMs: now(), directories }),
    };
  } catch (error) {
    const nobody = { leaderId: UNKNOWN, leaderEpoch: UNKNOWN, highWatermark: UNKNOWN };
    return {
      partitionIndex: tp.partition,
      ...kafkaError(error),
      ...nobody,
      currentVoters: [],
      observers: [],
    };
  }
}

interface Known {
  readonly nowMs: number;
  readonly directories: ReadonlyMap<NodeId, Uuid>;
}

function quorumOf(described: PartitionDescription, known: Known): Quorum {
  const { partition, leader, leaderEpoch, replicas } = described;
  const leading = replicas.find(({ nodeId }) => nodeId === leader);
  const reachableLeader = leading?.isReachable === true ? leading : undefined;
  const followers = new Map(reachableLeader?.followers?.map((one) => [one.nodeId, one]));
  const votes = ({ nodeId }: ReplicaDescription): boolean =>
    followers.get(nodeId)?.isLearner !== true;
  const observe = (replica: ReplicaDescription): Observed => {
    const directory = known.directories.get(replica.nodeId);
    return {
      replicaId: replica.nodeId,
      ...(directory === undefined ? {} : { replicaDirectoryId: directory }),
      ...(replica === reachableLeader
        ? ofLeader(reachableLeader.logEnd[0], known.nowMs)
        : ofFollower(replica, followers.get(replica.nodeId), known.nowMs)),
    };
  };
  return {
    partitionIndex: partition,
    leaderId: leader ?? UNKNOWN,
    leaderEpoch,
    highWatermark: reachableLeader?.highWatermark ?? UNKNOWN,
    currentVoters: replicas.filter(votes).map(observe),
    observers: replicas.filter((replica) => !votes(replica)).map(observe),
  };
}

type Seen = Pick<Observed, 'logEndOffset' | 'lastFetchTimestamp' | 'lastCaughtUpTimestamp'>;

function ofLeader(logEndOffset: number, nowMs: number): Seen {
  return { logEndOffset, lastFetchTimestamp: nowMs, lastCaughtUpTimestamp: nowMs };
}

function ofFollower(
  replica: ReplicaDescription,
  progress: FollowerProgress | undefined,
  nowMs: number,
): Seen {
  const { lastContactMs, lastCaughtUpMs, match } = progress ?? {};
  const own = replica.isReachable ? replica.logEnd[0] : UNKNOWN;
  const ago = (ms: number | undefined) => (ms === undefined ? UNKNOWN : Math.round(nowMs - ms));
  return {
    // Prefer the leader's view, which is available even if the follower is down.
    logEndOffset: match === undefined || lastContactMs === undefined ? own : match[0],
    lastFetchTimestamp: ago(lastContactMs),
    lastCaughtUpTimestamp: ago(lastCaughtUpMs),
  };
}
