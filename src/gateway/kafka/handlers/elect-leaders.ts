/**
 * ElectLeaders v0-2: moves leadership to the preferred replica with a Raft leadership transfer.
 * Unclean elections (type 1) are never performed: a leaderless partition elects a leader as soon as
 * a majority is available.
 */
import { mapConcurrently } from '../../../base/map-concurrently.ts';
import { refusalOf } from '../../../broker/access-control/authorizer-types.ts';
import { BrokerError, ERRORS } from '../../../model/errors.ts';
import type { TopicPartition } from '../../../model/topic-partition.ts';
import type { RequestBody, ResponseDraft } from '../../../protocol/kafka/api-registry.ts';
import type { PartitionLeadership } from '../../../api/broker-api.ts';
import type { LocalBroker } from '../../../cluster/local-broker.ts';
import { byTopic } from '../partitions-by-topic.ts';
import type { Handler } from '../handler-types.ts';
import { kafkaError, errorNamed, NO_ERROR } from '../error-codes.ts';

const [PREFERRED, UNCLEAN] = [0, 1];
/** The maximum number of concurrent leadership transfers. */
const AT_ONCE = 16;

interface Elected extends TopicPartition {
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

export const electLeaders: Handler<'ElectLeaders'> = async ({ body }, { broker, access }) => {
  const { electionType, topicPartitions } = body;
  const rejected = refusalOf(access, 'alter', { kind: 'cluster' });
  const isKnown = electionType === PREFERRED || electionType === UNCLEAN;
  const fault = isKnown ? rejected : (rejected ?? new BrokerError('INVALID_REQUEST'));
  if (fault !== undefined) {
    const rejection = kafkaError(fault);
    const requested = partitionsIn(topicPartitions ?? []).map((tp) => ({ ...tp, ...rejection }));
    return { errorCode: rejection.errorCode, replicaElectionResults: resultsOf(requested) };
  }
  const wanted = await partitionsOf(topicPartitions, broker);
  const results = await mapConcurrently(wanted, AT_ONCE, (tp) => elect(tp, electionType, broker));
  // The response to a request for all partitions omits those that needed no election.
  const reported =
    topicPartitions === null
      ? results.filter(({ errorCode }) => errorCode !== ERRORS.ELECTION_NOT_NEEDED.code)
      : results;
  return { errorCode: NO_ERROR, replicaElectionResults: resultsOf(reported) };
};

function resultsOf(
  reported: readonly Elected[],
): ResponseDraft<'ElectLeaders'>['replicaElectionResults'] {
  return Array.from(byTopic(reported), ([topic, partitions]) => ({
    topic,
    partitionResult: partitions.map(({ partition, errorCode, errorMessage }) => ({
      partitionId: partition,
      errorCode,
      errorMessage,
    })),
  }));
}

type Requested = RequestBody<'ElectLeaders'>['topicPartitions'];

function partitionsIn(requested: NonNullable<Requested>): TopicPartition[] {
  return requested.flatMap(({ topic, partitions }) =>
    partitions.map((partition) => ({ topic, partition })),
  );
}

async function partitionsOf(requested: Requested, broker: LocalBroker): Promise<TopicPartition[]> {
  if (requested === null) {
    const topics = await broker.describeTopics();
    return topics.flatMap(({ name, partitions }) =>
      partitions.map(({ partition }) => ({ topic: name, partition })),
    );
  }
  return partitionsIn(requested);
}

async function elect(tp: TopicPartition, type: number, broker: LocalBroker): Promise<Elected> {
  try {
    const { leader, replicas } = await leadershipOf(tp, broker);
    const [preferred] = replicas;
    if (type !== PREFERRED) {
      throw new BrokerError(
        leader === undefined ? 'ELIGIBLE_LEADERS_NOT_AVAILABLE' : 'ELECTION_NOT_NEEDED',
      );
    }
    if (leader === preferred) throw new BrokerError('ELECTION_NOT_NEEDED');
    await broker.transferLeadership(tp, preferred!).catch(preferredLeaderNotAvailable);
    return { ...tp, errorCode: NO_ERROR, errorMessage: null };
  } catch (error) {
    return { ...tp, ...kafkaError(error) };
  }
}

async function leadershipOf(tp: TopicPartition, broker: LocalBroker): Promise<PartitionLeadership> {
  const [topic] = await broker.describeTopics([tp.topic], { only: [tp.partition] });
  if (topic?.error !== undefined) throw errorNamed(topic.error);
  const partition = topic?.partitions[0];
  if (partition === undefined) throw new BrokerError('UNKNOWN_TOPIC_OR_PARTITION');
  return partition;
}

function preferredLeaderNotAvailable(error: unknown): never {
  if (!(error instanceof BrokerError)) throw error;
  throw new BrokerError('PREFERRED_LEADER_NOT_AVAILABLE', error.message);
}
