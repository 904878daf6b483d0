/**
 * Group configs, with Kafka's names. They are stored as one metadata entry per group (entries.ts),
 * so every broker has them. They are independent of the group's lifetime: they can be set before
 * its first member joins, and remain after it is deleted. A config that a group does not set falls
 * back to the equivalent broker setting.
 */
import { z } from 'zod';
import { readSetting, type Setting } from '../config/setting-definition.ts';
import { type SettingName, SETTINGS } from '../config/settings.ts';
import { type BrokerConfig, configValue } from '../config/resolved-config.ts';
import type { EntriesChange } from './entries.ts';
import type { MetadataImage } from './metadata-image.ts';

export const GROUP_CONFIG_KIND = 'group-config';

type Entries = Pick<MetadataImage, 'entries'>;

export interface GroupSetting extends Setting {
  /** The broker setting that applies to groups without a value of their own. */
  readonly fallback?: SettingName;
  /** The broker settings that hold the lowest and the highest value that a group may set. */
  readonly bounds?: readonly [SettingName, SettingName];
  /** False for a config that is accepted only because Kafka has it. */
  readonly hasEffect?: boolean;
  /** If true, DescribeConfigs returns this config only for groups that set it. */
  readonly isUnlisted?: boolean;
}

/**
 * Defines a group config that defaults to a broker setting and is limited by two others. For
 * example, `share.x` defaults to `group.share.x`, and must be between `group.share.min.x` and
 * `group.share.max.x`.
 */
function bounded(fallback: SettingName, doc: string): GroupSetting {
  const bound = (word: string) => fallback.replace(/^group\.\w+/, `$&.${word}`) as SettingName;
  return { ...SETTINGS[fallback], doc, fallback, bounds: [bound('min'), bound('max')] };
}

function ignored(schema: z.ZodType, value: unknown, doc: string): GroupSetting {
  return { schema, default: value, doc, hasEffect: false };
}

function unlisted(schema: z.ZodType, value: unknown, doc: string): GroupSetting {
  return { ...ignored(schema, value, doc), isUnlisted: true };
}

const int32From = (least: number) => z.int().min(least).max(0x7fff_ffff);
const OFFLOAD = 'The coordinator always computes assignments itself.';
const STREAMS = 'For the streams group protocol, which is not supported.';

/** The subset of ISO 8601 that Java's Duration parses. */
const BY_DURATION =
  /^by_duration:P(?=.)(?:(\d{1,6})D)?(?:T(?=.)(?:(\d{1,7})H)?(?:(\d{1,9})M)?(?:(\d{1,10}(?:\.\d{1,9})?)S)?)?$/i;

export const GROUP_SETTINGS: Readonly<Record<string, GroupSetting>> = {
  'consumer.session.timeout.ms': bounded(
    'group.consumer.session.timeout.ms',
    'A member with the new consumer protocol is removed when it sends no heartbeat for this long.',
  ),
  'consumer.heartbeat.interval.ms': bounded(
    'group.consumer.heartbeat.interval.ms',
    'How often members with the new consumer protocol send heartbeats. It must be less than the session timeout.',
  ),
  'consumer.assignment.interval.ms': bounded(
    'group.consumer.assignment.interval.ms',
    'The shortest time between two assignments, so that members that start together need only a few.',
  ),
  'share.session.timeout.ms': bounded(
    'group.share.session.timeout.ms',
    'A member of a share group is removed when it sends no heartbeat for this long.',
  ),
  'share.heartbeat.interval.ms': bounded(
    'group.share.heartbeat.interval.ms',
    'How often members of a share group send heartbeats. It must be less than the session timeout.',
  ),
  'share.record.lock.duration.ms': bounded(
    'group.share.record.lock.duration.ms',
    "How long a Kafka client's lock on a record lasts. If the record is not acknowledged in that time, it is redelivered.",
  ),
  'share.delivery.count.limit': bounded(
    'group.share.delivery.count.limit',
    'The maximum number of delivery attempts per record. After the last one, the record becomes a dead letter, or is skipped if the group has no dead-letter topic.',
  ),
  'share.partition.max.record.locks': bounded(
    'group.share.partition.max.record.locks',
    'The maximum number of unfinished records per partition. This includes records that are acquired or waiting to be written as dead letters. Up to 10,000 records whose retry is not due yet do not count.',
  ),
  'share.auto.offset.reset': {
    schema: z
      .string()
      .refine((text) => /^(latest|earliest)$/.test(text) || BY_DURATION.test(text))
      .describe('latest, earliest, or a time to go back, such as by_duration:PT1H'),
    default: 'latest',
    doc: 'Where a share group starts in a partition that it has not read before. If the group does not set this, its first member decides: Kafka clients start at the end, and `flotilla/client` starts at the oldest record by default.',
  },
  'share.isolation.level': {
    schema: z.enum(['read_uncommitted', 'read_committed']),
    default: 'read_uncommitted',
    doc: 'With `read_committed`, the group does not receive records of open or aborted transactions.',
  },
  'errors.deadletterqueue.topic.name': {
    schema: z.string().max(249).describe('the name of a topic, or empty for none'),
    default: undefined,
    doc: 'The topic for records that the group rejects or that run out of attempts. Its name must start with `errors.deadletterqueue.topic.name.prefix`, and it must have `errors.deadletterqueue.group.enable` set.',
  },
  'errors.deadletterqueue.copy.record.enable': {
    schema: z.boolean(),
    default: false,
    doc: 'Whether a dead letter includes the original key and value. Otherwise it contains only the location of the record.',
  },

  'share.renew.acknowledge.enable': ignored(
    z.boolean(),
    true,
    'Members of a share group can always renew the lock of a record.',
  ),
  'share.assignment.interval.ms': ignored(
    int32From(0),
    1000,
    'The assignments of a share group are not delayed.',
  ),
  'consumer.assignor.offload.enable': unlisted(z.boolean(), true, OFFLOAD),
  'share.assignor.offload.enable': unlisted(z.boolean(), true, OFFLOAD),
  'streams.acceptable.recovery.lag': unlisted(z.int().min(0), 10_000, STREAMS),
  'streams.assignment.interval.ms': unlisted(int32From(0), 1000, STREAMS),
  'streams.assignor.name': unlisted(z.string(), undefined, STREAMS),
  'streams.assignor.offload.enable': unlisted(z.boolean(), true, STREAMS),
  'streams.heartbeat.interval.ms': unlisted(int32From(1), 5000, STREAMS),
  'streams.initial.rebalance.delay.ms': unlisted(int32From(0), 3000, STREAMS),
  'streams.num.standby.replicas': unlisted(int32From(0), 0, STREAMS),
  'streams.num.warmup.replicas': unlisted(int32From(0), 2, STREAMS),
  'streams.rack.aware.assignment.tags': unlisted(z.array(z.string()), [], STREAMS),
  'streams.session.timeout.ms': unlisted(int32From(1), 45_000, STREAMS),
  'streams.task.offset.interval.ms': unlisted(int32From(1), 60_000, STREAMS),
};

export function isGroupConfig(name: string): boolean {
  return Object.hasOwn(GROUP_SETTINGS, name);
}

export type OffsetReset =
  | { readonly kind: 'latest' }
  | { readonly kind: 'earliest' }
  | { readonly kind: 'by-duration'; readonly durationMs: number };

/** The effective config of one group, combining its own configs with the broker's. */
export interface GroupConfig {
  readonly consumer: {
    readonly sessionTimeoutMs: number;
    readonly heartbeatIntervalMs: number;
    readonly assignmentIntervalMs: number;
  };
  readonly share: {
    readonly sessionTimeoutMs: number;
    readonly heartbeatIntervalMs: number;
    readonly recordLockDurationMs: number;
    readonly deliveryCountLimit: number;
    readonly recordLocksMax: number;
    /**
     * The group's `share.auto.offset.reset` config. If the group does not set it, this is undefined
     * and `latest` applies, unless the group's first member requests another policy.
     */
    readonly offsetReset: OffsetReset | undefined;
    /**
     * True if the group reads only committed records. If the group sets no isolation level, this is
     * undefined and the group reads uncommitted records too, unless a member requests otherwise.
     */
    readonly readCommitted: boolean | undefined;
    /**
     * The group's dead letter topic, and whether a dead letter includes a copy of the record.
     * Undefined if the group has no dead letter topic.
     */
    readonly deadLetters: { readonly topic: string; readonly copiesRecord: boolean } | undefined;
  };
}

const NONE = new Uint8Array(0);
/**
 * A cache of parsed group configs. The outer key is the broker config, and the inner key is the
 * byte array that holds the group's encoded configs. A config change creates a new array, so the
 * cache is never stale.
 */
const known = new WeakMap<BrokerConfig, WeakMap<Uint8Array, GroupConfig>>();

/**
 * Returns the group's effective config. The result is cached until the group's configs change, so
 * this is cheap enough to call for every request.
 */
export function groupConfigOf(image: Entries, groupId: string, broker: BrokerConfig): GroupConfig {
  const bytes = image.entries(GROUP_CONFIG_KIND).get(groupId) ?? NONE;
  const ofBroker = known.getOrInsertComputed(broker, () => new WeakMap());
  const config = ofBroker.getOrInsertComputed(bytes, () => compute(configsIn(bytes), broker));
  return config;
}

export function compute(own: ReadonlyMap<string, string>, broker: BrokerConfig): GroupConfig {
  const value = (name: string) => (ownValue(name, own) ?? defaultOf(name, broker)) as never;
  const topic: string = value('errors.deadletterqueue.topic.name') ?? '';
  const copiesRecord: boolean = value('errors.deadletterqueue.copy.record.enable');
  const reset = ownValue('share.auto.offset.reset', own) as string | undefined;
  return {
    consumer: {
      sessionTimeoutMs: value('consumer.session.timeout.ms'),
      heartbeatIntervalMs: value('consumer.heartbeat.interval.ms'),
      assignmentIntervalMs: value('consumer.assignment.interval.ms'),
    },
    share: {
      sessionTimeoutMs: value('share.session.timeout.ms'),
      heartbeatIntervalMs: value('share.heartbeat.interval.ms'),
      recordLockDurationMs: value('share.record.lock.duration.ms'),
      deliveryCountLimit: value('share.delivery.count.limit'),
      recordLocksMax: value('share.partition.max.record.locks'),
      offsetReset: reset === undefined ? undefined : offsetResetOf(reset),
      readCommitted: own.has('share.isolation.level')
        ? value('share.isolation.level') === 'read_committed'
        : undefined,
      deadLetters: topic === '' ? undefined : { topic, copiesRecord },
    },
  };
}

/**
 * Returns the value that the group has set for this config, or undefined if the default applies.
 * The default also applies if the stored value is invalid, which can happen if a later Flotilla
 * version has stricter validation.
 */
function ownValue(name: string, own: ReadonlyMap<string, string>): unknown {
  const text = own.get(name);
  if (text === undefined) return undefined;
  const read = readSetting(GROUP_SETTINGS[name]!.schema, text);
  return read.kind === 'value' ? read.value : undefined;
}

export function defaultOf(name: string, broker: BrokerConfig): unknown {
  const { fallback, default: value } = GROUP_SETTINGS[name]!;
  return fallback === undefined ? value : configValue(broker, fallback);
}

function offsetResetOf(text: string): OffsetReset {
  if (text === 'latest' || text === 'earliest') return { kind: text };
  const [, days = 0, hours = 0, minutes = 0, seconds = 0] = BY_DURATION.exec(text)!;
  const inSeconds = ((+days * 24 + +hours) * 60 + +minutes) * 60 + +seconds;
  return { kind: 'by-duration', durationMs: Math.round(inSeconds * 1000) };
}

/** Returns only the configs that were explicitly set for this group. */
export function ownGroupConfigs(image: Entries, groupId: string): ReadonlyMap<string, string> {
  return configsIn(image.entries(GROUP_CONFIG_KIND).get(groupId) ?? NONE);
}

export function groupsWithConfigs(image: Entries): string[] {
  return [...image.entries(GROUP_CONFIG_KIND).keys()];
}

/** Returns the change that replaces all of the group's own configs with `own`. */
export function changeOfGroupConfigs(
  groupId: string,
  own: ReadonlyMap<string, string>,
): EntriesChange {
  const id = { kind: GROUP_CONFIG_KIND, key: groupId };
  if (own.size === 0) return { set: [], removed: [id] };
  return {
    set: [{ ...id, value: new TextEncoder().encode(JSON.stringify([...own])) }],
    removed: [],
  };
}

function configsIn(bytes: Uint8Array): ReadonlyMap<string, string> {
  return new Map(
    bytes.length === 0 ? [] : (JSON.parse(new TextDecoder().decode(bytes)) as [string, string][]),
  );
}
