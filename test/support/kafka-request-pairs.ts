/**
 * Pairs of Kafka requests whose second one is sent without waiting for the response to the first.
 * Each function returns what a client then observes. `kafka-compare` runs them on Apache Kafka too.
 */
import type { RawKafkaClient } from '../../src/sim/raw-kafka-client.ts';
import { batchOf } from './sim-broker.ts';

interface PairContext {
  /** Connected to broker 1, which must coordinate `groupId`. */
  readonly client: RawKafkaClient;
  readonly groupId: string;
  /** A topic that does not exist yet. */
  readonly name: string;
  /** Waits for a change to reach the broker. Kafka responds once the controller has it. */
  readonly settle: () => Promise<void>;
}

const [TOPIC, LITERAL, READ, ALLOW] = [2, 3, 3, 3];
const timeoutMs = 10_000;

async function createTopic({ client, name }: PairContext): Promise<number> {
  const assignments = [{ partitionIndex: 0, brokerIds: [1] }];
  const topics = [{ name, numPartitions: -1, replicationFactor: -1, assignments, configs: [] }];
  const response = await client.ask('CreateTopics', 7, { topics, timeoutMs, validateOnly: false });
  return response.topics[0]!.errorCode;
}

function acls({ client, name, settle }: PairContext) {
  const rule = { operation: READ, permissionType: ALLOW };
  const resource = { resourceType: TOPIC, resourceName: name, resourcePatternType: LITERAL };
  const acl = { ...rule, ...resource, principal: 'User:ann', host: '*' };
  const filter = {
    ...rule,
    resourceTypeFilter: TOPIC,
    resourceNameFilter: name,
    patternTypeFilter: LITERAL,
    principalFilter: null,
    hostFilter: null,
  };
  return {
    create: () => client.ask('CreateAcls', 3, { creations: [acl] }),
    remove: () => client.ask('DeleteAcls', 3, { filters: [filter] }),
    count: async () => {
      await settle();
      return { acls: (await client.ask('DescribeAcls', 3, filter)).resources.length };
    },
  };
}

interface Pair {
  readonly title: string;
  readonly onKafka: object;
  readonly run: (context: PairContext) => Promise<object>;
}

export async function runPair({ run }: Pair, context: PairContext): Promise<object> {
  await createTopic(context);
  await context.settle();
  return run(context);
}

export const REQUEST_PAIRS: readonly Pair[] = [
  {
    title: 'delete an ACL, create it',
    onKafka: { acls: 1 },
    run: async (context) => {
      const { create, remove, count } = acls(context);
      await create();
      await Promise.all([remove(), create()]);
      return count();
    },
  },
  {
    title: 'create an ACL, delete it',
    onKafka: { acls: 0 },
    run: async (context) => {
      const { create, remove, count } = acls(context);
      await Promise.all([create(), remove()]);
      return count();
    },
  },
  {
    title: 'delete a topic, create it',
    onKafka: { errorCode: 0, partitions: 1 },
    run: async (context) => {
      const { client, name, settle } = context;
      const [, errorCode] = await Promise.all([
        client.ask('DeleteTopics', 5, { topicNames: [name], timeoutMs }),
        createTopic(context),
      ]);
      await settle();
      const wanted = { topics: [{ name }], allowAutoTopicCreation: false };
      const { topics } = await client.ask('Metadata', 12, wanted);
      return { errorCode, partitions: topics[0]!.partitions.length };
    },
  },
  {
    title: "replace a topic's configs, set one",
    onKafka: { 'retention.ms': '7200000' },
    run: async ({ client, name, settle }) => {
      const topic = { resourceType: TOPIC, resourceName: name };
      const retention = (value: string) => ({
        resources: [{ ...topic, configs: [{ name: 'retention.ms', configOperation: 0, value }] }],
        validateOnly: false,
      });
      await Promise.all([
        client.ask('AlterConfigs', 2, retention('3600000')),
        client.ask('IncrementalAlterConfigs', 1, retention('7200000')),
      ]);
      await settle();
      const { results } = await client.ask('DescribeConfigs', 4, {
        resources: [{ ...topic, configurationKeys: ['retention.ms'] }],
        includeSynonyms: false,
        includeDocumentation: false,
      });
      return { 'retention.ms': results[0]!.configs[0]!.value };
    },
  },
  {
    title: 'commit an offset, fetch it',
    onKafka: { offset: 7 },
    run: async ({ client, name, groupId }) => {
      const partitions = [{ partitionIndex: 0, committedOffset: 7, committedMetadata: '' }];
      const [, { topics }] = await Promise.all([
        client.ask('OffsetCommit', 8, { groupId, memberId: '', topics: [{ name, partitions }] }),
        client.ask('OffsetFetch', 7, { groupId, topics: [{ name, partitionIndexes: [0] }] }),
      ]);
      return { offset: topics[0]!.partitions[0]!.committedOffset };
    },
  },
  {
    title: 'delete records, list the start',
    onKafka: { offset: 1 },
    run: async ({ client, name }) => {
      const topicData = [{ name, partitionData: [{ index: 0, records: batchOf('a', 'b') }] }];
      await client.ask('Produce', 9, { acks: -1, timeoutMs, topicData });
      const topics = [{ name, partitions: [{ partitionIndex: 0, offset: 1, timestamp: -2 }] }];
      const [, listed] = await Promise.all([
        client.ask('DeleteRecords', 2, { topics, timeoutMs }),
        client.ask('ListOffsets', 5, { replicaId: -1, topics }),
      ]);
      return { offset: listed.topics[0]!.partitions[0]!.offset };
    },
  },
];
