// Goal: Flotilla accepts every topic and group config of Kafka 3 and 4, with numbers in any format
// that Java accepts. It stores the values in a form that older Flotilla brokers can read.
// Method: the tests use the names, defaults and limits from the config definitions of Kafka 3.9 and
// 4.4.
import { describe, expect, it } from 'vitest';
import {
  checkedGroupConfigs,
  describeGroupConfigs,
} from '../../../src/metadata/check-group-configs.ts';
import {
  describeConfigs,
  describeTopicConfig,
  effectiveTopicConfig,
} from '../../../src/metadata/topic-configs.ts';
import { configOf, Metadata } from './samples.ts';

const LONG_MAX = '9223372036854775807';
const INT_MAX = '2147483647';

/**
 * Sample values that Kafka accepts for each topic config. For numeric configs, these are typically
 * the minimum, the default and the maximum.
 */
const TOPIC_CONFIGS: Readonly<Record<string, readonly string[]>> = {
  'cleanup.policy': ['delete', ' delete , delete '],
  'compression.gzip.level': ['-1', '9'],
  'compression.lz4.level': ['1', '9', '17'],
  'compression.type': ['uncompressed', 'zstd', 'lz4', 'snappy', 'gzip', 'producer'],
  'compression.zstd.level': ['-131072', '3', '22'],
  'delete.retention.ms': ['0', '86400000', LONG_MAX],
  'errors.deadletterqueue.group.enable': ['TRUE', 'false'],
  'file.delete.delay.ms': ['0', '60000', LONG_MAX],
  'flush.messages': ['1', LONG_MAX],
  'flush.ms': ['0', LONG_MAX],
  'follower.replication.throttled.replicas': ['', '*', '0:1,1:2'],
  'index.interval.bytes': ['0', '4096', INT_MAX],
  'internal.segment.bytes': ['100'],
  'leader.replication.throttled.replicas': ['', '*', '0:1,1:2'],
  'local.retention.bytes': ['-2', LONG_MAX],
  'local.retention.ms': ['-2', LONG_MAX],
  'max.compaction.lag.ms': ['1', LONG_MAX],
  'max.decompressed.message.bytes': ['1', '2147483639'],
  'max.message.bytes': ['0', '1048588', INT_MAX],
  'message.downconversion.enable': ['true'],
  'message.format.version': ['0.10.0-IV1', '2.8', '3.0-IV1'],
  'message.timestamp.after.max.ms': ['0', LONG_MAX],
  'message.timestamp.before.max.ms': ['0', LONG_MAX],
  'message.timestamp.difference.max.ms': ['0', LONG_MAX],
  'message.timestamp.type': ['CreateTime', 'LogAppendTime'],
  'min.cleanable.dirty.ratio': ['0.0', '0.5', '1.0'],
  'min.compaction.lag.ms': ['0', LONG_MAX],
  'min.insync.replicas': ['1', INT_MAX],
  preallocate: ['True', 'false'],
  'remote.copy.lag.bytes': ['-1', LONG_MAX],
  'remote.copy.lag.ms': ['-1', '0', LONG_MAX],
  'remote.log.copy.disable': ['true', 'false'],
  'remote.log.delete.on.disable': ['true', 'false'],
  'remote.storage.enable': ['False', 'true'],
  'retention.bytes': ['-9223372036854775808', '-1', LONG_MAX],
  'retention.ms': ['-1', '+604800000', LONG_MAX],
  'segment.bytes': ['14', '1073741824', INT_MAX],
  'segment.index.bytes': ['4', '10485760', INT_MAX],
  'segment.jitter.ms': ['0', LONG_MAX],
  'segment.ms': ['1', '604800000', LONG_MAX],
  'unclean.leader.election.enable': ['true', 'false'],
};

const BROKER = configOf();

function imageWith(configs: Record<string, string>) {
  const metadata = new Metadata(3);
  metadata.create('demo', 1, 3, configs);
  return metadata.image;
}

describe('a topic config', () => {
  it.each(Object.entries(TOPIC_CONFIGS))(
    '%s accepts the values that Kafka accepts',
    (name, values) => {
      for (const value of values) {
        const described = describeTopicConfig(imageWith({ [name]: value }), 'demo', BROKER);
        expect(described.find((entry) => entry.name === name)?.source).toBe('topic');
      }
    },
  );

  // Values are normalized before they are stored, so that older brokers can parse them. A broker
  // that cannot parse a value uses its default instead, which might make it delete records.
  it.each([
    ['min.cleanable.dirty.ratio', '1.0E-4', '0.0001'],
    ['min.cleanable.dirty.ratio', '2.5e-7', '0.00000025'],
    ['min.cleanable.dirty.ratio', '.5', '0.5'],
    ['min.cleanable.dirty.ratio', ' 1. ', '1'],
    ['min.cleanable.dirty.ratio', '0.25f', '0.25'],
    ['min.cleanable.dirty.ratio', '0x1.8p-2d', '0.375'],
    ['min.cleanable.dirty.ratio', '0.50', '0.50'],
    ['retention.bytes', '-2', '-1'],
    ['retention.ms', `${'0'.repeat(20)}5`, '5'],
    ['retention.bytes', '-9223372036854775808', '-1'],
    ['retention.bytes', '0', '0'],
    ['retention.ms', '9223372036854775807', '9223372036854775807'],
    ['min.cleanable.dirty.ratio', '0.0E0', '0'],
    ['segment.bytes', '1025', '1025'],
    ['segment.bytes', '14', '1024'],
    ['min.insync.replicas', INT_MAX, '32767'],
    ['max.message.bytes', '0', '1'],
    ['max.message.bytes', '104857600', '67108863'],
  ])(
    'is stored and described as the nearest value that Flotilla supports (%s=%s is stored as %s)',
    (name, value, stored) => {
      expect(
        imageWith({ [name]: value })
          .topic('demo')!
          .configs.get(name),
      ).toBe(stored);
      const ofNewTopic = describeConfigs(new Map([[name, value]]), BROKER);
      expect(ofNewTopic.find((entry) => entry.name === name)).toMatchObject({
        value: stored,
        source: 'topic',
      });
    },
  );

  it("accepts a number in Java's scientific notation, so that 1.0E-4 takes effect as 0.0001", () => {
    const image = imageWith({ 'min.cleanable.dirty.ratio': '1.0E-4' });
    expect(effectiveTopicConfig(image, 'demo', BROKER).minCleanableDirtyRatio).toBe(0.0001);
  });

  it.each([
    ['min.cleanable.dirty.ratio', '1e1'],
    ['min.cleanable.dirty.ratio', '.'],
    ['min.cleanable.dirty.ratio', 'NaN'],
    ['retention.ms', '-2'],
    ['retention.ms', '1e3'],
    ['retention.bytes', '-9223372036854775809'],
    ['max.message.bytes', '-1'],
    ['max.message.bytes', '2147483648'],
    ['segment.bytes', '13'],
    ['min.insync.replicas', '0'],
    ['min.insync.replicas', '2147483648'],
    ['min.cleanable.dirty.ratio', '-1e-1'],
  ])('is rejected if its value is invalid, such as %s=%s', (name, value) => {
    expect(() => imageWith({ [name]: value })).toThrow(`${name} is "${value}"; it must be`);
  });

  it('is not listed by default if Kafka 4 has removed it', () => {
    const names = describeTopicConfig(imageWith({}), 'demo', BROKER).map(({ name }) => name);
    expect(names).not.toContain('message.format.version');
  });
});

it.each([
  ['share.renew.acknowledge.enable', 'true'],
  ['share.assignment.interval.ms', '1000'],
  ['share.assignor.offload.enable', 'true'],
  ['consumer.assignor.offload.enable', 'true'],
  ['streams.acceptable.recovery.lag', '10000'],
  ['streams.assignment.interval.ms', '1000'],
  ['streams.assignor.name', 'sticky'],
  ['streams.assignor.offload.enable', 'true'],
  ['streams.heartbeat.interval.ms', '5000'],
  ['streams.initial.rebalance.delay.ms', '3000'],
  ['streams.num.standby.replicas', '0'],
  ['streams.num.warmup.replicas', '2'],
  ['streams.rack.aware.assignment.tags', ''],
  ['streams.session.timeout.ms', '45000'],
  ['streams.task.offset.interval.ms', '60000'],
])(
  'the group config %s is accepted and stored, but is described as having no effect',
  (name, value) => {
    const own = checkedGroupConfigs(new Map(), new Map([[name, value]]), {
      image: imageWith({}),
      broker: BROKER,
    });
    const described = describeGroupConfigs(own, BROKER).find((entry) => entry.name === name);
    expect(described).toMatchObject({ value, source: 'group', hasEffect: false });
  },
);

it("describing a group's configs omits the streams.* configs that are not set", () => {
  const names = describeGroupConfigs(new Map(), BROKER).map(({ name }) => name);
  expect(names.filter((name) => name.startsWith('streams.'))).toEqual([]);
  expect(names).toContain('share.assignment.interval.ms');
});
