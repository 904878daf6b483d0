/**
 * A default deletes something only if this broker and a majority of the machines would each delete
 * it. This is the counterpart of cluster-time.ts for settings.
 *
 * Brokers register their defaults in the metadata, so one that is down keeps its vote. A stored
 * registration of an older release has none, and never votes to delete.
 */
import { showSetting } from '../config/broker-config.ts';
import { camelCase, type BrokerConfig } from '../config/resolved-config.ts';
import { readSetting } from '../config/setting-definition.ts';
import { SETTINGS, type SettingName } from '../config/settings.ts';
import type { BrokerRegistration } from '../metadata/entities.ts';
import { votingGroups } from '../metadata/rack-aware-placement.ts';
import type { NodeId } from '../model/ids.ts';
import type { Logger } from '../platform/logger.ts';
import type { Meter } from '../platform/metrics.ts';
import { DELETE_ENABLE } from '../model/protection.ts';

const DELETING: readonly SettingName[] = [
  'log.cleanup.policy',
  'log.retention.ms',
  'log.retention.bytes',
  'log.cleaner.delete.retention.ms',
  'log.cleaner.min.compaction.lag.ms',
  'offsets.retention.minutes',
  'producer.id.expiration.ms',
  'transactional.id.expiration.ms',
  'group.share.delivery.count.limit',
];
/** The others are not voted on, so a difference is only reported. */
const COMPARED: readonly SettingName[] = [
  ...DELETING,
  'default.replication.factor',
  'offsets.topic.replication.factor',
  'transaction.state.log.replication.factor',
  DELETE_ENABLE,
];

/** The vote of a peer that has not registered its defaults. */
const KEEP_ALL = {
  logCleanupPolicy: [],
  logRetentionMs: -1,
  logRetentionBytes: -1,
  offsetsRetentionMinutes: -1,
  producerIdExpirationMs: Number.MAX_SAFE_INTEGER,
  transactionalIdExpirationMs: Number.MAX_SAFE_INTEGER,
} satisfies Partial<BrokerConfig>;

type Defaults = Readonly<Record<string, string>>;

/** Only the archive needs these, through `registeredValues`. */
const ARCHIVED: readonly SettingName[] = [
  'log.cleaner.max.compaction.lag.ms',
  'remote.delete.delay.ms',
];

export function votedDefaultsOf(config: BrokerConfig): Defaults {
  return Object.fromEntries(
    [...COMPARED, ...ARCHIVED].map((name) => [name, showSetting(config, name)]),
  );
}

export interface ClusterDefaultsModules {
  readonly self: NodeId;
  readonly logger: Logger;
  readonly meter: Meter;
  /** The brokers that are neither removed nor fenced. */
  readonly brokers: () => readonly Pick<
    BrokerRegistration,
    'nodeId' | 'host' | 'rack' | 'defaults'
  >[];
  /** Called when `agreed` may return other values. */
  readonly changed: () => void;
}

export class ClusterDefaults {
  /** This broker's config, with the agreed limits for offsets, IDs and delivery attempts. */
  config: BrokerConfig;
  private readonly own: BrokerConfig;
  private readonly modules: ClusterDefaultsModules;
  /** The config of each peer whose defaults are known. Empty while they all equal this broker's. */
  private votes = new Map<NodeId, BrokerConfig>();
  private machines: readonly (readonly NodeId[])[] = [];
  /** What `votes` was computed from. */
  private source = '';
  /** By setting, the peers' differing values as they were logged. */
  private differences = new Map<SettingName, string>();

  constructor(own: BrokerConfig, modules: ClusterDefaultsModules) {
    this.config = own;
    this.own = own;
    this.modules = modules;
    modules.meter.gauge(
      'flotilla_default_differs',
      '1 if another broker has a different value for this default of retention, expiry or replication.',
      ['setting'],
      () =>
        COMPARED.map((setting) => ({
          labels: { setting },
          value: Number(this.differences.has(setting)),
        })),
    );
  }

  /**
   * `limitOf` returns the age, size or count beyond which a broker with that config deletes, or -1
   * for never. The result is the lowest limit at which this broker and a majority do. A machine
   * votes with the highest limit of its brokers.
   */
  agreed(limitOf: (config: BrokerConfig) => number): number {
    const limitBy = (config: BrokerConfig): number => {
      const limit = limitOf(config);
      return limit < 0 ? Infinity : limit;
    };
    const limits = this.configsByMachine.map((configs) => Math.max(...configs.map(limitBy)));
    const lowest = limits.toSorted((a, b) => a - b).slice(0, this.majority);
    const limit = Math.max(limitBy(this.own), ...lowest);
    return limit === Infinity ? -1 : limit;
  }

  /** True if a majority would delete, so that some brokers do, although this one may not. */
  majorityWould(deletes: (config: BrokerConfig) => boolean): boolean {
    if (this.votes.size === 0) return deletes(this.own);
    const machines = this.configsByMachine;
    const inFavor = machines.filter((configs) => configs.every(deletes));
    // If too few have registered, one keeps everything, unless a topic's own config overrides that.
    return inFavor.length >= Math.min(this.majority, machines.length);
  }

  /** Omits the machines without a vote. */
  private get configsByMachine(): BrokerConfig[][] {
    return this.machines
      .map((ids) =>
        ids.flatMap((id) => (id === this.modules.self ? this.own : (this.votes.get(id) ?? []))),
      )
      .filter((configs) => configs.length > 0);
  }

  private get peers() {
    return this.modules.brokers().filter(({ nodeId }) => nodeId !== this.modules.self);
  }

  private get majority(): number {
    return (this.machines.length >> 1) + 1;
  }

  update(): void {
    const { peers, modules } = this;
    const known = peers.flatMap(({ nodeId, defaults }) => (defaults ? [{ nodeId, defaults }] : []));
    this.machines = votingGroups(modules.brokers(), modules.self);
    const knownIds = new Set([modules.self, ...known.map(({ nodeId }) => nodeId)]);
    const unknown = this.machines.filter((ids) => !ids.some((id) => knownIds.has(id)));
    const awaited =
      this.machines.length - unknown.length >= this.majority ? undefined : unknown[0]?.[0];
    const source = JSON.stringify([this.machines, known, awaited]);
    if (source === this.source) return;
    this.source = source;
    const hadVotes = this.votes.size > 0;
    // Most brokers have the same defaults, and parsing them is slow.
    const configs = new Map<string, BrokerConfig>();
    this.votes = new Map();
    for (const { nodeId, defaults } of known) {
      const key = JSON.stringify(defaults);
      if (!configs.has(key)) configs.set(key, withDefaults(this.own, defaults));
      this.votes.set(nodeId, configs.get(key)!);
    }
    this.findDifferences();
    if (this.differences.size === 0) this.votes.clear();
    if (awaited !== undefined) this.votes.set(awaited, { ...this.own, ...KEEP_ALL });
    if (this.votes.size === 0 && !hadVotes) return;
    this.config = {
      ...this.own,
      offsetsRetentionMinutes: this.agreed((one) => one.offsetsRetentionMinutes),
      producerIdExpirationMs: this.agreed((one) => one.producerIdExpirationMs),
      transactionalIdExpirationMs: this.agreed((one) => one.transactionalIdExpirationMs),
      groupShareDeliveryCountLimit: this.agreed((one) => one.groupShareDeliveryCountLimit),
    };
    this.modules.changed();
  }

  private findDifferences(): void {
    const logged = this.differences;
    this.differences = new Map();
    const distinct = [...new Set(this.votes.values())];
    for (const setting of COMPARED) {
      const value = comparable(this.own, setting);
      const differing = distinct.filter((config) => comparable(config, setting) !== value);
      const others = [...this.votes]
        .filter(([, config]) => differing.includes(config))
        .map(([id, config]) => `${comparable(config, setting) || 'nothing'} on broker ${id}`)
        .join(', ');
      if (others === '') continue;
      this.differences.set(setting, others);
      if (logged.get(setting) === others) continue;
      this.modules.logger.warn('default-differs', {
        setting,
        value,
        others,
        consequence: consequenceOf(setting),
        next: `give all brokers the same ${setting}, and restart those that change`,
      });
    }
  }
}

function consequenceOf(setting: SettingName): string {
  if (setting === DELETE_ENABLE) return 'topics are protected while any broker has false';
  return DELETING.includes(setting)
    ? 'this broker deletes only what it and a majority of the machines would each delete'
    : 'a new topic gets the value of whichever broker creates it';
}

/** The order of a list does not matter. */
function comparable(config: BrokerConfig, name: SettingName): string {
  return showSetting(config, name).split(',').toSorted().join(',');
}

/** A setting that the peer's version lacks, or whose value this version rejects, stays as it is. */
function withDefaults(own: BrokerConfig, defaults: Defaults): BrokerConfig {
  const values = COMPARED.flatMap((name) => {
    const read = readSetting(SETTINGS[name].schema, defaults[name] ?? showSetting(own, name));
    return read.kind === 'value' ? [[camelCase(name), read.value] as const] : [];
  });
  return { ...own, ...Object.fromEntries(values) };
}

/**
 * Each broker's value of a setting, for the archive, which keeps what any of them would keep.
 * Undefined unless a majority of the machines have registered theirs.
 */
export function registeredValues(
  brokers: readonly Pick<BrokerRegistration, 'nodeId' | 'host' | 'rack' | 'defaults'>[],
  { self, config }: { readonly self: NodeId; readonly config: BrokerConfig },
  name: SettingName,
): string[] | undefined {
  const values = new Map(brokers.map(({ nodeId, defaults }) => [nodeId, defaults?.[name]]));
  values.set(self, showSetting(config, name));
  const machines = votingGroups(brokers, self).map((ids) =>
    ids.flatMap((id) => values.get(id) ?? []),
  );
  const known = machines.filter((one) => one.length > 0);
  return known.length > machines.length / 2 ? known.flat() : undefined;
}
