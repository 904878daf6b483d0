// Goal: a protected topic keeps its records, whichever broker or protocol is asked, and nobody is
// told that a topic is protected while an older broker would delete it.
// Method: simulated brokers, and the controller alone for clusters of mixed versions.
import { expect, test } from 'vitest';
import { deleteRecords } from '../../../src/broker/admin-operation-registry.ts';
import { withArchive } from '../../support/archive-world.ts';
import { atGateway, JOBS, nameOf } from '../../support/kafka-gateway-world.ts';
import { batchOf, inWorld, pause, readAll } from '../../support/sim-broker.ts';
import { idOf, Metadata } from '../../unit/metadata/samples.ts';

const NAME = 'delete.topic.enable';
const PROTECTED = { [NAME]: 'false' };
const LIFTED = { [NAME]: 'true' };
const TP = { topic: 'orders', partition: 0 };

const refusal = (errorName: string) => ({
  errorName,
  message: expect.stringContaining(`npx flotilla topic config orders --set ${NAME}=true`),
});

test('every broker refuses to delete or trim a protected topic until the protection is lifted', () =>
  inWorld({ brokers: 3 }, async ({ cluster }) => {
    const { topicId } = await cluster.broker(1).createTopic({ name: 'orders', configs: PROTECTED });
    await cluster.broker(1).produce({ ...TP, acks: -1, records: batchOf('a'), timeoutMs: 1000 });
    const trim = { topic: 'orders', topicId, partitions: [{ partition: 0, beforeOffset: 1 }] };
    for (const { broker } of cluster.nodes) {
      await expect(broker.deleteTopic('orders')).rejects.toMatchObject(
        refusal('TOPIC_DELETION_DISABLED'),
      );
      await expect(broker.ask(deleteRecords, trim)).rejects.toMatchObject(
        refusal('POLICY_VIOLATION'),
      );
      await expect(broker.deleteRecords({ ...TP, beforeOffset: 1 })).rejects.toMatchObject(
        refusal('POLICY_VIOLATION'),
      );
    }
    expect(await readAll(cluster.broker(2), 'orders')).toEqual(['a']);
    await cluster.broker(2).alterTopicConfig('orders', LIFTED);
    expect(await cluster.broker(3).ask(deleteRecords, trim)).toEqual([]);
    await cluster.broker(1).deleteTopic('orders');
  }));

test.each<[Record<string, string>, Record<string, string | null>, boolean]>([
  [{}, { 'retention.ms': '1000' }, false],
  [{}, { 'retention.bytes': '1000' }, false],
  [{}, { 'cleanup.policy': 'compact' }, false],
  [{ 'retention.ms': '1000' }, { 'retention.ms': null }, true],
  [{ 'cleanup.policy': 'compact' }, { 'cleanup.policy': 'compact,delete' }, false],
  [{ 'cleanup.policy': 'compact' }, { 'delete.retention.ms': '1' }, false],
  [
    { 'cleanup.policy': 'compact', 'min.compaction.lag.ms': '9' },
    { 'min.compaction.lag.ms': '0' },
    false,
  ],
  [{}, { ...LIFTED, 'retention.ms': '1000' }, false],
  [{}, { [NAME]: null, 'max.message.bytes': '2000' }, false],
  [{}, { 'retention.ms': '-1' }, true],
  [{}, { 'delete.retention.ms': '1' }, true],
  [{}, { ...PROTECTED, 'max.message.bytes': '2000' }, true],
  [{}, { [NAME]: null }, false],
])('for a protected topic with %j, the controller accepts %j: %s', (own, changes, isAccepted) => {
  const metadata = Metadata.upgraded(3);
  const configs = { ...PROTECTED, ...own };
  metadata.handle({ kind: 'create-topic', name: 'orders', topicId: idOf(1), configs });
  const alter = () => metadata.handle({ kind: 'alter-topic-config', name: 'orders', changes });
  if (isAccepted) expect(alter()).toEqual({ kind: 'done' });
  else expect(alter).toThrow(expect.objectContaining(refusal('POLICY_VIOLATION')));
});

test('the setting of one broker refuses deletions on all, but no trim or config change', () =>
  inWorld(
    { brokers: 3, settingsOf: (id) => ({ [NAME]: id !== 3 }) },
    async ({ cluster, simulation }) => {
      await cluster.broker(1).createTopic({ name: 'orders' });
      cluster.kill(3);
      await pause(simulation, 5000);
      for (const id of [1, 2]) {
        await expect(cluster.broker(id).deleteTopic('orders')).rejects.toMatchObject(
          refusal('TOPIC_DELETION_DISABLED'),
        );
        expect(await cluster.broker(id).describeTopicConfig('orders')).toContainEqual(
          expect.objectContaining({ name: NAME, value: 'false', source: 'broker' }),
        );
      }
      await cluster.broker(1).deleteRecords({ ...TP, beforeOffset: 0 });
      await cluster.broker(1).alterTopicConfig('orders', { 'retention.ms': '1000' });
      await cluster.broker(1).alterTopicConfig('orders', LIFTED);
      await cluster.broker(2).deleteTopic('orders');
    },
  ));

test('Kafka clients get the error codes of Kafka, and AlterConfigs does not lift the protection by omission', () =>
  atGateway(async ({ client, cluster }) => {
    await cluster.broker(1).alterTopicConfig(JOBS, PROTECTED);
    const deleted = await client.ask('DeleteTopics', 5, { topicNames: [JOBS], timeoutMs: 1000 });
    expect(deleted.responses[0]).toMatchObject({ errorCode: 73 });
    const topics = [{ name: JOBS, partitions: [{ partitionIndex: 0, offset: -1 }] }];
    const trimmed = await client.ask('DeleteRecords', 2, { topics, timeoutMs: 1000 });
    expect(nameOf(trimmed.topics[0]!.partitions[0]!)).toBe('POLICY_VIOLATION');
    const alter = async (wanted: Record<string, string>, validateOnly: boolean) => {
      const configs = Object.entries(wanted).map(([name, value]) => ({ name, value }));
      const resources = [{ resourceType: 2, resourceName: JOBS, configs }];
      const { responses } = await client.ask('AlterConfigs', 2, { resources, validateOnly });
      return nameOf(responses[0]!);
    };
    for (const validateOnly of [true, false]) {
      const other = { 'max.message.bytes': '2000' };
      expect(await alter(other, validateOnly)).toBe('POLICY_VIOLATION');
      expect(await alter({ ...other, ...PROTECTED }, validateOnly)).toBe('ok');
    }
  }));

test("DescribeConfigs omits the brokers' protection, which tools would copy to a Kafka cluster", () =>
  atGateway(
    async ({ client }) => {
      const resources = [{ resourceType: 2, resourceName: JOBS, configurationKeys: [NAME] }];
      const { results } = await client.ask('DescribeConfigs', 4, {
        resources,
        includeSynonyms: false,
      });
      expect(results).toMatchObject([{ errorCode: 0, configs: [] }]);
    },
    { settings: { 'default.replication.factor': 1, [NAME]: false } },
  ));

test('a refusal uploads nothing, and a trimmed topic is restored with its protection', () =>
  withArchive({ settings: { 'remote.upload.interval.ms': 300_000 } }, async (world) => {
    const { broker, bucket } = world;
    await broker.createTopic({ name: 'orders' });
    await world.fill('orders', 5);
    // A broker uploads nothing until it has verified the bucket.
    await world.sleep(10_000);
    await broker.deleteRecords({ ...TP, beforeOffset: 2 });
    await broker.alterTopicConfig('orders', PROTECTED);
    await world.fill('orders', 1);
    expect((await world.head('orders')).end).toBe(5);
    const prefix = await world.prefix('orders');
    const uploads: string[] = [];
    bucket.changed = (key) => void (key.startsWith(prefix) && uploads.push(key));
    for (const attempt of [
      () => broker.deleteTopic('orders'),
      () => broker.deleteRecords({ ...TP, beforeOffset: 3 }),
      () => broker.alterTopicConfig('orders', { 'retention.ms': '1' }),
    ])
      await expect(attempt()).rejects.toThrow('is protected');
    expect(uploads).toEqual([]);

    await world.sleep(700_000);
    await world.restore({ topic: 'orders', as: 'copy' });
    expect(await world.offset('copy', 'earliest')).toBe(2);
    await expect(broker.deleteTopic('copy')).rejects.toThrow('is protected');
  }));
