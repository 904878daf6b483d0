/**
 * CreateTopics v2-7. A partition count or replication factor of -1 selects the broker's default in
 * every version, because kafkajs sends -1 in v3. From v5 the response describes the topic, and from
 * v7 it includes the topic id.
 */
import { BrokerError } from '../../../model/errors.ts';
import type { CreateTopicRequest, PlacedByHand } from '../../../model/topic-admin-types.ts';
import type { RequestBody, ResponseDraft } from '../../../protocol/kafka/api-registry.ts';
import type { CallContext, Handler } from '../handler-types.ts';
import { CONFIG_SOURCES } from '../configs.ts';
import { kafkaError, NO_ERROR } from '../error-codes.ts';
import { isNamedTwice, onceEach } from '../deduplicate-topic-names.ts';

type RequestedTopic = RequestBody<'CreateTopics'>['topics'][number];
type Created = ResponseDraft<'CreateTopics'>['topics'][number];

/** Selects the broker's default partition count or replication factor. */
const DEFAULT = -1;

export const createTopics: Handler<'CreateTopics'> = async ({ version, body }, at) => {
  const { topics, validateOnly } = body;
  const isTwice = isNamedTwice(topics.map(({ name }) => name));
  const created = onceEach(topics).map(async (wanted): Promise<Created> => {
    const { name } = wanted;
    try {
      if (isTwice(name))
        throw new BrokerError('INVALID_REQUEST', `${name} appears twice in the request.`);
      const request = requestOf(wanted, validateOnly);
      const topic = await at.broker.createTopic(request);
      return {
        ...topic,
        errorCode: NO_ERROR,
        errorMessage: null,
        numPartitions: topic.partitionCount,
        configs: version >= 5 ? configsOf(request, at) : [],
      };
    } catch (error) {
      return { name, ...kafkaError(error), configs: [] };
    }
  });
  return { topics: await Promise.all(created) };
};

function requestOf(wanted: RequestedTopic, validateOnly: boolean): CreateTopicRequest {
  const { name, numPartitions, replicationFactor, assignments, configs } = wanted;
  return {
    name,
    ...(assignments.length === 0 ? {} : { placed: placedBy(assignments) }),
    ...(numPartitions === DEFAULT ? {} : { partitionCount: numPartitions }),
    ...(replicationFactor === DEFAULT ? {} : { replicationFactor }),
    // A null value selects the default, just like an omitted config.
    configs: Object.fromEntries(
      configs.flatMap((config) => (config.value === null ? [] : [[config.name, config.value]])),
    ),
    validateOnly,
  };
}

/** The assignments may be in any order, but must cover each partition from 0 exactly once. */
function placedBy(assignments: RequestedTopic['assignments']): PlacedByHand[] {
  return assignments
    .toSorted((a, b) => a.partitionIndex - b.partitionIndex)
    .map(({ partitionIndex, brokerIds }, at) => {
      if (partitionIndex === at) return brokerIds;
      throw new BrokerError(
        'INVALID_REPLICA_ASSIGNMENT',
        `The replica assignments must cover the partitions 0 to ${assignments.length - 1}, each exactly once.`,
      );
    });
}

/**
 * Returns the configs of the new topic. The list is empty if the client lacks permission to read
 * them.
 */
function configsOf(
  { name, configs = {} }: CreateTopicRequest,
  at: CallContext,
): Created['configs'] {
  try {
    return at.broker.own.describeNewTopic(name, configs).map((entry) => ({
      name: entry.name,
      value: entry.value,
      readOnly: false,
      configSource: CONFIG_SOURCES[entry.source],
      isSensitive: false,
    }));
  } catch (error) {
    if (error instanceof BrokerError) return [];
    throw error;
  }
}
