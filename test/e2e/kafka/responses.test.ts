// Goal: unusual requests get the same responses as from Apache Kafka 4.4 (npm run suite -- kafka-compare
// queries both). Method: sends raw requests to one broker and compares with Kafka's recorded
// responses.
import { afterAll, beforeAll, expect, it } from 'vitest';
import { NO_ID } from '../../../src/gateway/kafka/topic-ids.ts';
import { uuid } from '../../../src/model/ids.ts';
import type { RequestDraft } from '../../../src/protocol/kafka/api-registry.ts';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';
import { KafkaClient } from '../../support/kafka-client.ts';

const [NONE, UNKNOWN_TOPIC, INVALID_TOPIC, INVALID_REQUEST, UNSUPPORTED_VERSION] = [
  0, 3, 17, 42, 35,
];
const UNKNOWN_ID = uuid('3q2-7wAAAAAAAAAAAAAAAQ');
const TOPIC = 2;

let cluster: TestCluster;
let client: KafkaClient;

beforeAll(async () => {
  cluster = await startCluster({ brokers: 1, topics: { a: 2, b: 1 } });
  client = await KafkaClient.connect(cluster.kafkaAddresses[0]!);
});
afterAll(async () => {
  await client?.[Symbol.asyncDispose]();
  await cluster?.[Symbol.asyncDispose]();
});

const topicNamed = (name: string, configs: { name: string; value: string | null }[] = []) => {
  return { name, numPartitions: 1, replicationFactor: 1, assignments: [], configs };
};

it('Metadata returns no name for an unknown topic id', async () => {
  const { topics } = await client.ask('Metadata', 12, {
    topics: [{ name: null, topicId: UNKNOWN_ID }],
  });
  expect(topics).toMatchObject([{ errorCode: 100, name: null, topicId: UNKNOWN_ID }]);
});

it('DescribeConfigs returns all configs for an empty list of config names, and reports the same config types as Kafka', async () => {
  const describe = (configurationKeys: string[] | null) =>
    client.ask('DescribeConfigs', 4, {
      resources: [{ resourceType: TOPIC, resourceName: 'a', configurationKeys }],
      includeSynonyms: false,
      includeDocumentation: false,
    });
  const { results } = await describe([]);
  expect(results[0]!.configs.length).toBeGreaterThan(30);
  expect((await describe(null)).results).toEqual(results);
  const types = new Map(results[0]!.configs.map(({ name, configType }) => [name, configType]));
  const names = ['max.message.bytes', 'retention.ms', 'cleanup.policy', 'remote.storage.enable'];
  expect(names.map((name) => types.get(name))).toEqual([3, 5, 7, 1]);
});

it.each([8, 16])(
  'DescribeConfigs returns no configs for broker loggers and client metrics (resource type %d)',
  async (type) => {
    const { results } = await client.ask('DescribeConfigs', 4, {
      resources: [{ resourceType: type, resourceName: '1', configurationKeys: null }],
      includeSynonyms: false,
      includeDocumentation: false,
    });
    expect(results).toMatchObject([{ errorCode: NONE, configs: [] }]);
  },
);

it('CreateTopics with validateOnly returns the same topic configs as a real creation', async () => {
  const create = async (validateOnly: boolean) => {
    const wanted = [topicNamed('checked', [{ name: 'retention.ms', value: '5000' }])];
    const { topics } = await client.ask('CreateTopics', 7, { topics: wanted, validateOnly });
    return topics[0]!;
  };
  const checked = await create(true);
  expect(checked.configs).toContainEqual({
    name: 'retention.ms',
    value: '5000',
    configSource: 1,
    readOnly: false,
    isSensitive: false,
  });
  expect((await create(false)).configs).toEqual(checked.configs);
});

it('CreateTopics and DeleteTopics return a single INVALID_REQUEST error for a topic that is listed twice', async () => {
  const twice = [topicNamed('twice'), topicNamed('twice')];
  const created = await client.ask('CreateTopics', 7, { topics: twice, validateOnly: false });
  expect(created.topics).toMatchObject([{ name: 'twice', errorCode: INVALID_REQUEST }]);
  const named = ['a', 'a'].map((name) => ({ name, topicId: NO_ID }));
  const deleted = await client.ask('DeleteTopics', 6, { topics: named, timeoutMs: 1000 });
  expect(deleted.responses).toMatchObject([{ name: 'a', errorCode: INVALID_REQUEST }]);
});

it('a topic whose name differs from another only in dot versus underscore is rejected', async () => {
  const codes: number[] = [];
  for (const name of ['x.y', 'x_y']) {
    const wanted = { topics: [topicNamed(name)], validateOnly: false };
    codes.push((await client.ask('CreateTopics', 7, wanted)).topics[0]!.errorCode);
  }
  expect(codes).toEqual([NONE, INVALID_TOPIC]);
});

it('DeleteTopics returns the id of a topic that was deleted by name', async () => {
  const wanted = { topics: [topicNamed('gone')], validateOnly: false };
  const { topicId } = (await client.ask('CreateTopics', 7, wanted)).topics[0]!;
  const { responses } = await client.ask('DeleteTopics', 6, {
    topics: [
      { name: 'gone', topicId: NO_ID },
      { name: null, topicId: NO_ID },
    ],
    timeoutMs: 1000,
  });
  expect(responses).toMatchObject([
    { name: 'gone', topicId, errorCode: NONE },
    { name: null, errorCode: INVALID_REQUEST },
  ]);
});

it('IncrementalAlterConfigs rejects a topic that is listed twice, and AlterConfigs rejects a null value', async () => {
  const resource = { resourceType: TOPIC, resourceName: 'b' };
  const set = { name: 'segment.ms', configOperation: 0, value: '9000' };
  const some = await client.ask('IncrementalAlterConfigs', 1, {
    resources: [
      { ...resource, configs: [set] },
      { ...resource, configs: [set] },
    ],
    validateOnly: false,
  });
  expect(some.responses.map(({ errorCode }) => errorCode)).toEqual([
    INVALID_REQUEST,
    INVALID_REQUEST,
  ]);
  const all = await client.ask('AlterConfigs', 2, {
    resources: [{ ...resource, configs: [{ name: 'segment.ms', value: null }] }],
    validateOnly: false,
  });
  expect(all.responses[0]!.errorCode).toBe(INVALID_REQUEST);
});

it('DescribeClientQuotas returns no entries for IP addresses, and AlterClientQuotas rejects a fractional byte rate', async () => {
  const quotasOf = (entityType: string) =>
    client.ask('DescribeClientQuotas', 1, {
      components: [{ entityType, matchType: 2, match: null }],
      strict: false,
    });
  expect(await quotasOf('ip')).toMatchObject({ errorCode: NONE, entries: [] });
  expect(await quotasOf('color')).toMatchObject({ errorCode: UNSUPPORTED_VERSION });
  const alter = async (value: number) => {
    const op = { key: 'producer_byte_rate', value, remove: false };
    const entity = [{ entityType: 'user', entityName: 'ada' }];
    const entries = [{ entity, ops: [op] }];
    return (await client.ask('AlterClientQuotas', 1, { entries, validateOnly: true })).entries[0]!;
  };
  expect([(await alter(1000)).errorCode, (await alter(0.5)).errorCode]).toEqual([
    NONE,
    INVALID_REQUEST,
  ]);
});

it('OffsetCommit accepts an empty group id, and OffsetDelete returns an error for an unknown topic', async () => {
  const partition = { partitionIndex: 0, committedOffset: 7, committedMetadata: '' };
  const commit: RequestDraft<'OffsetCommit'> = {
    groupId: '',
    memberId: '',
    topics: [{ name: 'b', partitions: [partition] }],
  };
  await client.ask('FindCoordinator', 0, { key: '' });
  const committed = await client.ask('OffsetCommit', 2, commit);
  expect(committed.topics[0]!.partitions[0]!.errorCode).toBe(NONE);
  const asked = { groupId: '', topics: [{ name: 'b', partitionIndexes: [0] }] };
  const { topics } = await client.ask('OffsetFetch', 1, asked);
  expect(topics[0]!.partitions[0]!.committedOffset).toBe(7);
  const deleted = await client.ask('OffsetDelete', 0, {
    groupId: 'g',
    topics: [{ name: 'nothing', partitions: [{ partitionIndex: 0 }] }],
  });
  expect(deleted.errorCode).toBe(NONE);
  expect(deleted.topics[0]!.partitions[0]!.errorCode).toBe(UNKNOWN_TOPIC);
});
