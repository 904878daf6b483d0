// Goal: a group's configs can be set, read and listed, invalid ones are rejected with a reason, and
// the broker applies them.
// Method: one simulated broker, and single requests to its Kafka gateway.
import { expect, test } from 'vitest';
import { resolveBrokerConfig } from '../../../src/config/broker-config.ts';
import { changeOfGroupConfigs, groupConfigOf } from '../../../src/metadata/group-configs.ts';
import type { RawKafkaClient } from '../../../src/sim/raw-kafka-client.ts';
import { atGateway, JOBS, nameOf } from '../../support/kafka-gateway-world.ts';

const GROUP = { resourceType: 32, resourceName: 'mails' };
const LIMIT = 'share.delivery.count.limit';
const LETTERS = 'errors.deadletterqueue.topic.name';

async function alter(
  client: RawKafkaClient,
  changes: Record<string, string | null>,
  validateOnly = false,
): Promise<string> {
  const configs = Object.entries(changes).map(([name, value]) => ({
    name,
    value,
    configOperation: value === null ? 1 : 0,
  }));
  const resources = [{ ...GROUP, configs }];
  const { responses } = await client.ask('IncrementalAlterConfigs', 1, { resources, validateOnly });
  return `${nameOf(responses[0]!)} ${responses[0]!.errorMessage ?? ''}`.trim();
}

/** Returns the configs that the group overrides. */
async function own(client: RawKafkaClient): Promise<Record<string, string | null>> {
  const resources = [{ ...GROUP, configurationKeys: null }];
  const { results } = await client.ask('DescribeConfigs', 4, { resources, includeSynonyms: false });
  const set = results[0]!.configs.filter(({ configSource }) => configSource === 8);
  return Object.fromEntries(set.map(({ name, value }) => [name, value]));
}

test('group configs set with IncrementalAlterConfigs or AlterConfigs are reported by the broker and take effect immediately', () =>
  atGateway(async ({ client }) => {
    const listed = async () =>
      (await client.ask('ListConfigResources', 1, { resourceTypes: [32] })).configResources;
    expect(await alter(client, { [LIMIT]: '3' }, true)).toBe('ok');
    expect([await own(client), await listed()]).toEqual([{}, []]);
    await alter(client, { [LIMIT]: '3' });
    await alter(client, { 'consumer.heartbeat.interval.ms': '700' });
    expect(await own(client)).toEqual({ [LIMIT]: '3', 'consumer.heartbeat.interval.ms': '700' });
    expect(await listed()).toEqual([GROUP]);

    const configs = [{ name: 'share.heartbeat.interval.ms', value: '900' }];
    await client.ask('AlterConfigs', 2, {
      resources: [{ ...GROUP, configs }],
      validateOnly: false,
    });
    expect(await own(client)).toEqual({ 'share.heartbeat.interval.ms': '900' });
    const join = { groupId: 'mails', memberId: 'm', memberEpoch: 0, subscribedTopicNames: [JOBS] };
    expect(await client.ask('ShareGroupHeartbeat', 1, join)).toMatchObject({
      heartbeatIntervalMs: 900,
    });
    await alter(client, { 'share.heartbeat.interval.ms': null });
    expect(await listed()).toEqual([]);
  }));

test.each([
  [{ [LIMIT]: '101' }, 'it must be from 1 to 100 (group.share.min.delivery.count.limit and'],
  [{ [LIMIT]: 'many' }, 'it must be an integer'],
  [{ [LIMIT]: `${' '.repeat(2000)}3` }, 'is too long'],
  [{ 'share.delivery.count.limt': '3' }, `the nearest name is ${LIMIT}`],
  [{ constructor: '3' }, 'is not a group config'],
  [{ 'share.auto.offset.reset': 'by_duration:PT' }, 'such as by_duration:PT1H'],
  [{ 'consumer.heartbeat.interval.ms': '45000' }, 'less than consumer.session.timeout.ms'],
  [{ [LETTERS]: JOBS }, 'must begin with "dlq."'],
  [{ [LETTERS]: '__consumer_offsets' }, 'two underscores'],
  [{ [LETTERS]: 'dlq.none' }, 'There is no topic dlq.none'],
])(
  'an invalid group config change, such as %j, is rejected, and no part of the request is applied',
  (changes, reason) =>
    atGateway(async ({ client }) => {
      const answer = await alter(client, {
        'share.isolation.level': 'read_committed',
        ...changes,
      });
      expect(answer).toMatch(/^INVALID_CONFIG /);
      expect(answer).toContain(reason);
      expect(await own(client)).toEqual({});
    }),
);

test('a group accepts a dead-letter topic only if that topic has errors.deadletterqueue.group.enable set', () =>
  atGateway(async ({ client, cluster }) => {
    const broker = cluster.broker(1);
    await broker.createTopic({ name: 'dlq.mails' });
    expect(await alter(client, { [LETTERS]: 'dlq.mails' })).toContain(
      'does not accept dead letters',
    );
    await broker.alterTopicConfig('dlq.mails', { 'errors.deadletterqueue.group.enable': 'true' });
    expect(await alter(client, { [LETTERS]: 'dlq.mails' })).toBe('ok');
    await broker.deleteTopic('dlq.mails');
    expect(await alter(client, { [LIMIT]: '2' })).toBe('ok');
  }));

test.each([
  ['earliest', { kind: 'earliest' }],
  ['by_duration:PT1H', { kind: 'by-duration', durationMs: 3_600_000 }],
  ['by_duration:P1DT2M0.5S', { kind: 'by-duration', durationMs: 86_520_500 }],
])('the group config share.auto.offset.reset=%s is parsed correctly', (text, offsetReset) => {
  const { set } = changeOfGroupConfigs('g', new Map([['share.auto.offset.reset', text]]));
  const image = { entries: () => new Map(set.map(({ key, value }) => [key, value])) };
  const broker = resolveBrokerConfig([]);
  expect(groupConfigOf(image, 'g', broker).share.offsetReset).toEqual(offsetReset);
  expect(groupConfigOf(image, 'other', broker).share.offsetReset).toBeUndefined();
});
