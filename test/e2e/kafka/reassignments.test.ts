// Goal: Kafka clients can start, list and cancel partition reassignments.
// Method: the tests use unmodified kafkajs, and send raw requests where kafkajs lacks support. To
// keep a reassignment in progress, they stop its target broker.
import type { Admin } from 'kafkajs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';
import { KafkaClient } from '../../support/kafka-client.ts';
import { Kafka, logLevel } from '../../support/observed-kafkajs.ts';

const TOPIC = 'moved';
const INITIAL_REPLICAS = [
  [1, 2, 3],
  [2, 3, 1],
];

let cluster: TestCluster;
let admin: Admin;
let client: KafkaClient;

beforeAll(async () => {
  cluster = await startCluster({ brokers: 4 });
  const brokers = [...cluster.kafkaAddresses];
  admin = new Kafka({ brokers, logLevel: logLevel.NOTHING }).admin();
  client = await KafkaClient.connect(brokers[0]!);
  await admin.connect();
  const replicaAssignment = INITIAL_REPLICAS.map((replicas, partition) => ({
    partition,
    replicas,
  }));
  await admin.createTopics({ topics: [{ topic: TOPIC, replicaAssignment }] });
});
afterAll(async () => {
  await client?.[Symbol.asyncDispose]();
  await admin?.disconnect();
  await cluster?.[Symbol.asyncDispose]();
});

const move = (replicas: number[]) =>
  admin.alterPartitionReassignments({
    topics: [{ topic: TOPIC, partitionAssignment: [{ partition: 0, replicas }] }],
  });

const moving = async () => {
  const { topics } = await admin.listPartitionReassignments({});
  return topics.flatMap(({ partitions }) => partitions);
};

/**
 * Polls until the listed reassignments match `expected`. Polling is needed because the request can
 * go to any broker, and some brokers learn of a change slightly later than others.
 */
const moves = (expected: readonly unknown[]) => expect.poll(moving).toEqual(expected);
const arrived = () => moves([]);

async function replicas(): Promise<number[][]> {
  const { topics } = await admin.fetchTopicMetadata({ topics: [TOPIC] });
  return topics[0]!.partitions
    .toSorted((a, b) => a.partitionId - b.partitionId)
    .map((partition) => partition.replicas);
}

const placed = (places: number[][]) => expect.poll(replicas).toEqual(places);

/** Returns the error of each partition. */
async function alter(
  partitions: readonly { readonly partitionIndex: number; readonly replicas: number[] | null }[],
  allowReplicationFactorChange = true,
): Promise<readonly (readonly [number, string | null])[]> {
  const { errorCode, responses } = await client.ask('AlterPartitionReassignments', 1, {
    allowReplicationFactorChange,
    topics: [{ name: TOPIC, partitions }],
  });
  expect(errorCode).toBe(0);
  return responses[0]!.partitions.map((one) => [one.errorCode, one.errorMessage]);
}

describe('a Kafka client', () => {
  it('moves a partition to another broker', async () => {
    await move([4, 2, 3]);
    await arrived();
    await placed([[4, 2, 3], INITIAL_REPLICAS[1]!]);
    await move(INITIAL_REPLICAS[0]!);
    await arrived();
    await placed(INITIAL_REPLICAS);
  });

  it('lists a partition reassignment, changes its target replicas, and cancels it', async () => {
    await cluster.kill(4);
    // Retry the request here, because kafkajs does not retry it if it was connected to the killed
    // broker.
    const moved = () => move([4, 2, 3]).then(() => 'moved', String);
    await expect.poll(moved).toBe('moved');
    const before = { partition: 0 };
    const toFour = { replicas: [4, 2, 3, 1], addingReplicas: [4], removingReplicas: [1] };
    await moves([{ ...before, ...toFour }]);
    await move([1, 2, 4]);
    const instead = { replicas: [1, 2, 4, 3], addingReplicas: [4], removingReplicas: [3] };
    await moves([{ ...before, ...instead }]);
    const others = await admin.listPartitionReassignments({
      topics: [{ topic: TOPIC, partitions: [1] }],
    });
    expect(others.topics).toEqual([]);
    expect(await alter([{ partitionIndex: 0, replicas: null }])).toEqual([[0, null]]);
    await arrived();
    await placed(INITIAL_REPLICAS);
    await cluster.restart(4);
  });

  it('gets a separate result for each partition of a reassignment request, with an error for each invalid one', async () => {
    const answers = await alter([
      { partitionIndex: 0, replicas: [1, 9] },
      { partitionIndex: 1, replicas: [3, 2, 1] },
      { partitionIndex: 2, replicas: [1] },
      { partitionIndex: -1, replicas: [-1] },
    ]);
    expect(answers).toEqual([
      [39, `${TOPIC}/0 cannot move: there is no broker 9.`],
      [0, null],
      [3, `There is no partition ${TOPIC}/2 to reassign.`],
      [3, `There is no partition ${TOPIC}/-1 to reassign.`],
    ]);
    await placed([INITIAL_REPLICAS[0]!, [3, 2, 1]]);
    expect(await alter([{ partitionIndex: 0, replicas: [1, -1] }])).toEqual([
      [39, `${TOPIC}/0 cannot move: there is no broker -1.`],
    ]);
    expect(await alter([{ partitionIndex: 0, replicas: null }])).toEqual([
      [85, `${TOPIC}/0 is not moving, so there is nothing to cancel.`],
    ]);
  });

  it('can forbid a reassignment from changing the replication factor', async () => {
    const fewer = [{ partitionIndex: 0, replicas: [1, 2] }];
    expect(await alter(fewer, false)).toEqual([
      [38, 'The request does not allow changing the replication factor from 3 to 2.'],
    ]);
    expect(await alter(fewer)).toEqual([[0, null]]);
    await arrived();
    await placed([
      [1, 2],
      [3, 2, 1],
    ]);
  });

  it('can set the throttles of kafka-reassign-partitions, but no other broker config', async () => {
    const RATE = 'leader.replication.throttled.rate';
    const alterBroker = async (values: Readonly<Record<string, string | null>>) => {
      const configs = Object.entries(values).map(([name, value]) => {
        return { name, configOperation: value === null ? 1 : 0, value };
      });
      const resources = [{ resourceType: 4, resourceName: '1', configs }];
      const { responses } = await client.ask('IncrementalAlterConfigs', 1, {
        resources,
        validateOnly: false,
      });
      return responses[0]!;
    };
    const rate = async () => {
      const resources = [{ resourceType: 4, resourceName: '1', configurationKeys: [RATE] }];
      const asked = { resources, includeSynonyms: false, includeDocumentation: false };
      return (await client.ask('DescribeConfigs', 4, asked)).results[0]!.configs[0]!.value;
    };
    const becomes = (value: string) => expect.poll(rate).toBe(value);
    const others = ['follower.replication.throttled.rate'];
    const directories = 'replica.alter.log.dirs.io.max.bytes.per.second';
    const both = (value: string | null) =>
      Object.fromEntries([RATE, ...others].map((name) => [name, value]));
    expect(await alterBroker(both('1000000'))).toMatchObject({ errorCode: 0 });
    await becomes('1000000');
    expect(await alterBroker({ ...both(null), [directories]: null })).toMatchObject({
      errorCode: 0,
    });
    await becomes('-1');
    expect(await alterBroker({ [RATE]: 'fast' })).toMatchObject({
      errorCode: 40,
      errorMessage: `${RATE} must be a number of bytes per second, or -1 for no limit.`,
    });
    for (const name of [...others, directories, 'num.partitions']) {
      expect(await alterBroker({ [name]: '2' })).toMatchObject({ errorCode: 40 });
    }
  });

  it('can remove a broker with UnregisterBroker only once that broker has no replicas', async () => {
    const remove = (brokerId: number) => client.ask('UnregisterBroker', 0, { brokerId });
    expect(await remove(1)).toMatchObject({
      errorCode: 44,
      errorMessage: expect.stringContaining('Broker 1 cannot be removed while it has a replica'),
    });
    expect(await remove(-1)).toMatchObject({ errorCode: 102 });
    expect(await remove(4)).toMatchObject({ errorCode: 0, errorMessage: null });
    const ids = async () => (await admin.describeCluster()).brokers.map(({ nodeId }) => nodeId);
    await expect.poll(ids).toEqual([1, 2, 3]);
    expect(await alter([{ partitionIndex: 0, replicas: [4] }])).toEqual([
      [39, `${TOPIC}/0 cannot move: broker 4 was removed.`],
    ]);
  });
});
