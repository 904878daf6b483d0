/**
 * Defines the topic configs, which have the same names as in Kafka. If a topic does not set a
 * config, the equivalent broker setting applies.
 *
 * Kafka configs that Flotilla does not need are still accepted, because tools copy whole
 * configurations. DescribeConfigs reports that these configs have no effect.
 */
import { z } from 'zod';
import { DEFAULT_ORIGIN } from '../config/layers.ts';
import {
  type BrokerConfig,
  configValue,
  type Camel,
  camelCase,
} from '../config/resolved-config.ts';
import { nearestName } from '../base/nearest-name.ts';
import { readSetting, type Setting, showValue } from '../config/setting-definition.ts';
import { type SettingName, SETTINGS } from '../config/settings.ts';
import { BrokerError } from '../model/errors.ts';
import type { ConfigEntry, ConfigSynonym } from '../model/topic-admin-types.ts';
import type { MetadataImage } from './metadata-image.ts';
import type { Topic } from './entities.ts';
import { storedText } from './config-text.ts';

export interface TopicSetting extends Setting {
  /** The broker setting that provides the value if a topic does not set this config. */
  readonly fallback?: SettingName;
  readonly hasEffect: boolean;
  /**
   * If true, DescribeConfigs returns this config only for topics that set it. Use this for configs
   * that Kafka 4's own DescribeConfigs does not return. If every topic listed them, tools would
   * copy them to other clusters.
   */
  readonly isUnlisted?: boolean;
}

/** A config that has an effect, and therefore a field in `TopicConfig`. */
interface Effective<Schema extends z.ZodType = z.ZodType> extends TopicSetting {
  readonly schema: Schema;
  readonly hasEffect: true;
}

function effective<Name extends SettingName>(
  fallback: Name,
  doc: string,
): Effective<(typeof SETTINGS)[Name]['schema']> {
  const { schema } = SETTINGS[fallback];
  const { default: value, ...others } = SETTINGS[fallback] as Setting;
  const unit = others.unit === undefined ? {} : { unit: others.unit };
  return { schema, default: value, ...unit, doc, fallback, hasEffect: true };
}

function ignored(schema: z.ZodType, value: unknown, doc: string): TopicSetting {
  return { schema, default: value, doc, hasEffect: false };
}

function localRetention(doc: string): Effective<z.ZodInt> {
  const schema = z.int().min(-2);
  return {
    schema,
    default: -2,
    doc: `${doc} A negative value means no local limit.`,
    hasEffect: true,
  };
}

function unlisted(schema: z.ZodType, value: unknown, doc: string): TopicSetting {
  return { ...ignored(schema, value, doc), isUnlisted: true };
}

const count = z.int().min(0);
const long = Number.MAX_SAFE_INTEGER;
const DURABILITY =
  'Every record is synced immediately, and acks=all waits for a majority of disks; this setting cannot weaken that.';
const COMPRESSION = 'The broker does not compress; the producer chooses the level.';
const UPLOADS = 'Uploads follow the broker setting `remote.upload.interval.ms`.';
const OLD_FORMATS = 'Removed in Kafka 4. Records are always stored and served in format v2.';
const DECOMPRESSED_MAX = 2_147_483_639;
const THROTTLES =
  'The broker throttles all partition moves with `leader.replication.throttled.rate`, whether or not a replica is listed here.';

const DEFINITIONS = {
  'cleanup.policy': effective(
    'log.cleanup.policy',
    'How old records are removed. `delete` removes them according to `retention.ms` and `retention.bytes`. `compact` keeps the latest record for each key, and requires every record to have a key. `compact,delete` does both. With an empty list, all records are kept.',
  ),
  // Any codec is accepted, because Kafka Connect and Debezium set one when they create topics. The
  // config has no effect: batches keep the codec that the producer chose.
  'compression.type': {
    ...effective(
      'compression.type',
      'Batches keep the compression that the producer chose. Set `compression.type` on the producer instead.',
    ),
    schema: z.enum(['producer', 'uncompressed', 'gzip', 'snappy', 'lz4', 'zstd']),
    hasEffect: false,
  },
  'max.message.bytes': effective(
    'message.max.bytes',
    'The maximum size of a record batch after compression. A batch must fit into one frame, so a larger value is lowered to the broker limit, which is at most 64 MiB and below both `peer.frame.max.bytes` and `socket.request.max.bytes`. WebSocket clients are also limited by `frame.max.bytes`.',
  ),
  'message.timestamp.type': effective(
    'log.message.timestamp.type',
    'Whether records carry the timestamp of the producer (CreateTime) or of the leader (LogAppendTime).',
  ),
  'message.timestamp.before.max.ms': effective(
    'log.message.timestamp.before.max.ms',
    "How far a record's timestamp may be behind the median of the brokers' clocks.",
  ),
  'message.timestamp.after.max.ms': effective(
    'log.message.timestamp.after.max.ms',
    "How far a record's timestamp may be ahead of the median of the brokers' clocks.",
  ),
  'min.insync.replicas': effective(
    'min.insync.replicas',
    'Writes with acks=all are rejected while fewer replicas than this are in sync.',
  ),
  'retention.bytes': effective(
    'log.retention.bytes',
    'The oldest segment of a partition is deleted if the others still have this size. Any negative value means no limit, and is stored as -1.',
  ),
  'retention.ms': effective(
    'log.retention.ms',
    'Segments whose newest record is older than this are deleted. -1 means no limit.',
  ),
  'segment.bytes': effective(
    'log.segment.bytes',
    'A partition starts a new segment file at this size. Unless this or `segment.ms` is set, segments also follow the retention, and are usually smaller. Sizes from 14 to 1023, which Kafka 3 accepts, are raised to 1024.',
  ),
  'segment.ms': effective(
    'log.roll.ms',
    'A partition starts a new segment file when the current one reaches this age.',
  ),
  'delete.retention.ms': effective(
    'log.cleaner.delete.retention.ms',
    'The minimum time that a tombstone is retained. A consumer that reads from the beginning must reach the end within this time, or it may miss a deletion.',
  ),
  'max.compaction.lag.ms': effective(
    'log.cleaner.max.compaction.lag.ms',
    'The maximum time that a record remains uncompacted. It must be at least `min.compaction.lag.ms`.',
  ),
  'min.compaction.lag.ms': effective(
    'log.cleaner.min.compaction.lag.ms',
    'The minimum time that a record is retained, even if a newer record has the same key.',
  ),
  'min.cleanable.dirty.ratio': effective(
    'log.cleaner.min.cleanable.ratio',
    'A partition is compacted when the uncompacted fraction of its closed segments exceeds this ratio.',
  ),
  'delete.topic.enable': {
    ...effective(
      'delete.topic.enable',
      'With `false`, the topic cannot be deleted. If the topic sets that itself, trims and config changes that would drop records are refused too.',
    ),
    isUnlisted: true,
  },
  'errors.deadletterqueue.group.enable': {
    schema: z.boolean(),
    default: false,
    doc: "Whether share groups may use this topic for dead letters. The broker writes them regardless of the members' permissions on the topic.",
    hasEffect: true,
  },

  'flush.messages': ignored(z.int().min(1), long, DURABILITY),
  'flush.ms': ignored(count, long, DURABILITY),
  'unclean.leader.election.enable': ignored(
    z.boolean(),
    false,
    'A replica that lacks acknowledged records never becomes leader, whatever the value.',
  ),
  'compression.gzip.level': ignored(z.int().min(-1).max(9), -1, COMPRESSION),
  'compression.lz4.level': ignored(z.int().min(1).max(17), 9, COMPRESSION),
  'compression.zstd.level': ignored(z.int().min(-131_072).max(22), 3, COMPRESSION),
  'file.delete.delay.ms': ignored(count, 60_000, 'Deleted segments are removed immediately.'),
  'index.interval.bytes': ignored(count, 4096, 'Indexes have the same density for all topics.'),
  'segment.index.bytes': ignored(z.int().min(4), 10_485_760, 'Indexes grow as needed.'),
  'segment.jitter.ms': ignored(count, 0, 'Segments roll exactly when they are due.'),
  preallocate: ignored(z.boolean(), false, 'Segment files grow as they are written.'),
  'leader.replication.throttled.replicas': ignored(z.string(), '', THROTTLES),
  'follower.replication.throttled.replicas': ignored(z.string(), '', THROTTLES),
  'remote.storage.enable': {
    schema: z.boolean(),
    default: false,
    doc: 'Makes the topic tiered: records beyond `local.retention.ms` or `local.retention.bytes` are kept only in the archive. It needs the broker setting `remote.storage.url`, is not allowed for compacted topics, and cannot be turned off.',
    hasEffect: true,
  },
  'remote.log.copy.disable': {
    schema: z.boolean(),
    default: false,
    doc: 'Excludes the records of the topic from the backup. A restore creates the topic empty.',
    hasEffect: true,
  },
  'remote.log.delete.on.disable': ignored(
    z.boolean(),
    false,
    'Tiered storage cannot be turned off.',
  ),
  'local.retention.bytes': localRetention(
    'The replicas of a tiered topic delete their oldest archived segments while a partition is larger than this.',
  ),
  'local.retention.ms': localRetention(
    'The replicas of a tiered topic delete archived segments whose newest record is older than this.',
  ),
  'remote.copy.lag.bytes': ignored(z.int().min(-1), -1, UPLOADS),
  'remote.copy.lag.ms': ignored(z.int().min(-1), 0, UPLOADS),
  'max.decompressed.message.bytes': ignored(
    z.int().min(1).max(DECOMPRESSED_MAX),
    DECOMPRESSED_MAX,
    'The broker has a fixed decompression limit, and does not reject records based on this value.',
  ),
  'internal.segment.bytes': unlisted(
    count,
    undefined,
    "For Kafka's own tests; use `segment.bytes`.",
  ),
  'message.downconversion.enable': unlisted(z.boolean(), true, OLD_FORMATS),
  'message.format.version': unlisted(
    z
      .string()
      .regex(/^\d\.[\w.-]{1,20}$/)
      .describe('a version such as 3.0-IV1'),
    '3.0-IV1',
    OLD_FORMATS,
  ),
  'message.timestamp.difference.max.ms': unlisted(
    count,
    long,
    'Removed in Kafka 4. Use `message.timestamp.before.max.ms` and `message.timestamp.after.max.ms`.',
  ),
} satisfies Record<string, TopicSetting>;

type Definitions = typeof DEFINITIONS;

export const TOPIC_SETTINGS: Readonly<Record<string, TopicSetting>> = DEFINITIONS;
export const TOPIC_SETTING_NAMES: readonly string[] = Object.keys(TOPIC_SETTINGS);
const FIELDS = TOPIC_SETTING_NAMES.filter((name) => TOPIC_SETTINGS[name]!.hasEffect).map(
  (name) => [camelCase(name), name] as const,
);

/**
 * The effective config of one topic, combining its own configs with the broker's. It has one
 * camel-case field for each config that has an effect.
 */
export type TopicConfig = {
  readonly [
    Name in keyof Definitions as Definitions[Name] extends Effective ? Camel<Name> : never
  ]: z.infer<Definitions[Name]['schema']>;
};

/**
 * Returns a topic's configs, with the broker's settings as defaults. Every call parses the values
 * again, so cache the result until the topic's config changes.
 */
export function effectiveTopicConfig(
  image: MetadataImage,
  topicName: string,
  brokerConfig: BrokerConfig,
): TopicConfig {
  return topicConfigOf(topicOf(image, topicName).configs, brokerConfig);
}

const defaultsOfBrokers = new WeakMap<BrokerConfig, object>();

export function topicConfigOf(
  configs: ReadonlyMap<string, string>,
  brokerConfig: BrokerConfig,
): TopicConfig {
  const fieldsOf = (own: typeof configs, fields: typeof FIELDS): object =>
    Object.fromEntries(
      fields.map(([field, name]) => [field, valueOf(name, own, brokerConfig).value]),
    );
  const defaults = defaultsOfBrokers.getOrInsertComputed(brokerConfig, () =>
    fieldsOf(new Map(), FIELDS),
  );
  const overridden = FIELDS.filter(([, name]) => configs.has(name));
  return { ...defaults, ...fieldsOf(configs, overridden) } as TopicConfig;
}

export function describeTopicConfig(
  image: MetadataImage,
  topicName: string,
  brokerConfig: BrokerConfig,
): ConfigEntry[] {
  return describeStored(topicOf(image, topicName).configs, brokerConfig);
}

/** Describes all configs that a topic would have if it were created with `requested`. */
export function describeConfigs(
  requested: ReadonlyMap<string, string>,
  brokerConfig: BrokerConfig,
): ConfigEntry[] {
  const stored = [...requested].map(
    ([name, text]) => [name, storedTextOf(name, text, brokerConfig)] as const,
  );
  return describeStored(new Map(stored), brokerConfig);
}

function describeStored(
  configs: ReadonlyMap<string, string>,
  brokerConfig: BrokerConfig,
): ConfigEntry[] {
  return withoutOwnValues(brokerConfig)
    .filter(({ name }) => TOPIC_SETTINGS[name]!.isUnlisted !== true || configs.has(name))
    .map((entry) =>
      configs.has(entry.name) ? describeEntry(entry.name, configs, brokerConfig) : entry,
    );
}

const entriesOfBrokers = new WeakMap<BrokerConfig, readonly ConfigEntry[]>();

/**
 * Describes the configs of a topic that sets none of its own. The result is cached, because most
 * topics set few configs or none, and a topic listing describes thousands of topics.
 */
function withoutOwnValues(brokerConfig: BrokerConfig): readonly ConfigEntry[] {
  const entries = entriesOfBrokers.getOrInsertComputed(brokerConfig, () =>
    TOPIC_SETTING_NAMES.map((name) => describeEntry(name, new Map(), brokerConfig)),
  );
  return entries;
}

function describeEntry(
  name: string,
  configs: ReadonlyMap<string, string>,
  brokerConfig: BrokerConfig,
): ConfigEntry {
  const { value, source } = valueOf(name, configs, brokerConfig);
  const { doc, hasEffect } = TOPIC_SETTINGS[name]!;
  const shown = source === 'topic' ? configs.get(name)! : showValue(value);
  const own = { name, value: shown, source };
  const synonyms = synonymsOf(own, brokerConfig);
  return { ...own, documentation: doc, hasEffect, synonyms };
}

/**
 * The topic's own value if it has one, followed by the broker setting that would otherwise apply.
 */
function synonymsOf(own: ConfigSynonym, brokerConfig: BrokerConfig): ConfigSynonym[] {
  const { fallback } = TOPIC_SETTINGS[own.name]!;
  const ofTopic = own.source === 'topic' || fallback === undefined ? [own] : [];
  if (fallback === undefined) return ofTopic;
  const source = brokerConfig.origins[fallback] === DEFAULT_ORIGIN ? 'default' : 'broker';
  const value = showValue(configValue(brokerConfig, fallback));
  return [...ofTopic, { name: fallback, value, source }];
}

/**
 * Validates the configs, and returns their values in a form that brokers of every version can read.
 * A null value resets a config to its default. Throws INVALID_CONFIG for the first invalid name or
 * value.
 */
export function checkTopicConfigs<Value extends string | null>(
  configs: ReadonlyMap<string, Value>,
  brokerConfig: BrokerConfig,
): Map<string, Value | string> {
  const checked = new Map<string, Value | string>(configs);
  for (const [name, value] of configs) {
    const setting = settingOf(name);
    if (setting === undefined) throw unknownName(name);
    if (value === null) continue;
    const stored = storedTextOf(name, value, brokerConfig);
    const read = readSetting(setting.schema, stored);
    if (read.kind === 'fault') throw new BrokerError('INVALID_CONFIG', `${name} is ${read.fault}.`);
    checked.set(name, stored);
  }
  return checked;
}

function storedTextOf(name: string, text: string, broker: BrokerConfig): string {
  const setting = settingOf(name);
  return setting === undefined ? text : storedText(name, text, { setting, broker });
}

function valueOf(
  name: string,
  configs: ReadonlyMap<string, string>,
  brokerConfig: BrokerConfig,
): { readonly value: unknown; readonly source: ConfigEntry['source'] } {
  const setting = TOPIC_SETTINGS[name]!;
  const own = configs.get(name);
  if (own !== undefined) {
    const read = readSetting(setting.schema, own);
    // Use the stored value only if it is valid, and otherwise fall back to the default. An upgrade
    // to a version with stricter validation can make a stored value invalid.
    if (read.kind === 'value') return { value: read.value, source: 'topic' };
  }
  const { fallback } = setting;
  if (fallback === undefined) return { value: setting.default, source: 'default' };
  const isDefault = brokerConfig.origins[fallback] === DEFAULT_ORIGIN;
  return { value: configValue(brokerConfig, fallback), source: isDefault ? 'default' : 'broker' };
}

/** True if the topic or this broker's settings give the config a value. */
export function isSet(
  name: keyof Definitions,
  configs: ReadonlyMap<string, string>,
  brokerConfig: BrokerConfig,
): boolean {
  return valueOf(name, configs, brokerConfig).source !== 'default';
}

function topicOf(image: MetadataImage, name: string): Topic {
  const topic = image.topic(name);
  if (topic === undefined) {
    throw new BrokerError('UNKNOWN_TOPIC_OR_PARTITION', 'There is no topic with this name.');
  }
  return topic;
}

export function isTopicConfig(name: string): boolean {
  return Object.hasOwn(TOPIC_SETTINGS, name);
}

function settingOf(name: string): TopicSetting | undefined {
  return isTopicConfig(name) ? TOPIC_SETTINGS[name] : undefined;
}

function unknownName(name: string): BrokerError {
  const shown = name.length <= 60 ? name : `${name.slice(0, 60)}...`;
  const nearest = nearestName(name, TOPIC_SETTING_NAMES);
  const hint = nearest === undefined ? '' : `; the nearest name is ${nearest}`;
  return new BrokerError('INVALID_CONFIG', `"${shown}" is not a topic config${hint}.`);
}
