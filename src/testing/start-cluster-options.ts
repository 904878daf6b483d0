/** Checks the options of startCluster and adds the defaults. */
import { withoutUnit } from '../model/config-units.ts';
import { resolveBrokerConfig } from '../config/broker-config.ts';
import type { BrokerConfig } from '../config/resolved-config.ts';
import type { SettingName } from '../config/settings.ts';
import { rejectUnknownOptions } from './reject-unknown-options.ts';
import { TestingError } from './api-misuse-error.ts';
import { knownOptions, PLAIN } from '../model/option-checker.ts';

export interface TopicOptions {
  /** Default 1. */
  readonly partitions?: number;
  /** The replication factor. Defaults to 3, or to the number of brokers if there are fewer. */
  readonly replicationFactor?: number;
  /** Kafka's topic settings, such as `retention.ms`. */
  readonly configs?: Readonly<Record<string, string>>;
}

type DecidedHere = (typeof DECIDED_HERE)[number];

export interface ClusterOptions {
  /** Default 3. */
  readonly brokers?: number;
  /**
   * Topics by name. A number is shorthand for the partition count. When the cluster is ready, these
   * topics exist and have leaders.
   */
  readonly topics?: Readonly<Record<string, number | TopicOptions>>;
  /**
   * `memory` (the default): nothing is written to disk, but a killed broker finds its data again when it restarts.
   * `disk`: real files and real syncs in a temporary directory, which is removed with the cluster.
   */
  readonly storage?: 'memory' | 'disk';
  /**
   * The seed of the brokers' random numbers, which determine ids and election timeouts. The order
   * of events still depends on the real clock.
   */
  readonly seed?: number;
  /** Broker settings by name, as in docs/reference/settings.md. They apply to all brokers. */
  readonly config?: Readonly<
    Partial<Record<Exclude<SettingName, DecidedHere>, string | number | boolean | string[]>>
  >;
  /** Called with each line that a broker logs. Without it, brokers log nothing. */
  readonly log?: (line: string) => void;
}

export const CLUSTER_OPTIONS = knownOptions<ClusterOptions>('startCluster', {
  brokers: PLAIN,
  topics: PLAIN,
  storage: PLAIN,
  seed: PLAIN,
  config: PLAIN,
  log: PLAIN,
});

const TOPIC_OPTIONS = knownOptions<TopicOptions>('A topic', {
  partitions: PLAIN,
  replicationFactor: PLAIN,
  configs: PLAIN,
});

export interface Topic {
  readonly name: string;
  readonly partitionCount: number;
  readonly replicationFactor: number;
  readonly configs: Readonly<Record<string, string>>;
}

const BROKERS_MAX = 15;
const FIRST_PEER_PORT = 9090;

const DECIDED_HERE = [
  'node.id',
  'data.dir',
  'http.host',
  'http.port',
  'peer.host',
  'peer.port',
  'kafka.host',
  'kafka.port',
  'listeners',
  'http.listeners',
  'advertised.listeners',
  'advertised.http.listeners',
  'advertised.host',
  'advertised.peer.port',
  'log.level',
] as const satisfies readonly SettingName[];

/**
 * The defaults that differ from those of a real broker. Timeouts are a quarter as long. That is
 * safe because all brokers share one process: messages take well under a millisecond, and a stall
 * pauses all brokers together, so it triggers no election. Consumer groups form immediately, and
 * session timeouts may be shorter than the usual minimum of six seconds.
 */
const DEFAULTS = {
  'raft.tick.ms': 10,
  'raft.heartbeat.ms': 30,
  'raft.election.timeout.min.ms': 150,
  'raft.election.timeout.max.ms': 300,
  'offsets.topic.num.partitions': 3,
  'group.initial.rebalance.delay.ms': 0,
  'group.min.session.timeout.ms': 100,
  'auto.create.topics.enable': true,
  // The file that reserves emergency disk space is kept small, because test disks are usually in
  // memory.
  'disk.reserve.bytes': 256 * 1024,
};

export function brokerCountOf({ brokers = 3 }: Pick<ClusterOptions, 'brokers'>): number {
  if (Number.isInteger(brokers) && brokers >= 1 && brokers <= BROKERS_MAX) return brokers;
  throw new TestingError(
    `A test cluster cannot have ${brokers} brokers; give a number from 1 to ${BROKERS_MAX}.`,
  );
}

export function peerPortOf(id: number): number {
  return FIRST_PEER_PORT + id;
}

/** Returns the test's own settings. Throws if they include one that the test cluster controls. */
function customConfigOf(
  options: Pick<ClusterOptions, 'config'>,
): NonNullable<ClusterOptions['config']> {
  const requested = options.config ?? {};
  const decided = DECIDED_HERE.find((name) => name in requested);
  if (decided !== undefined) {
    throw new TestingError(`startCluster sets ${decided} itself; remove it from config.`);
  }
  return requested;
}

/**
 * Returns the settings for simulated brokers. Timeouts keep their production defaults, because
 * waiting takes no real time in a simulation.
 */
export function settingsOf(
  options: Pick<ClusterOptions, 'brokers' | 'config'>,
): Readonly<Record<string, unknown>> {
  return {
    'default.replication.factor': Math.min(3, brokerCountOf(options)),
    'offsets.topic.num.partitions': DEFAULTS['offsets.topic.num.partitions'],
    'auto.create.topics.enable': DEFAULTS['auto.create.topics.enable'],
    ...customConfigOf(options),
  };
}

/**
 * Builds the config of one broker. If a setting is invalid, throws a ConfigError that names it.
 * @internal
 */
export function configOf(options: ClusterOptions, id: number, dataDir: string): BrokerConfig {
  const requested = customConfigOf(options);
  const replicas = Math.min(3, brokerCountOf(options));
  return resolveBrokerConfig([
    { origin: 'startCluster', settings: { ...DEFAULTS, 'default.replication.factor': replicas } },
    { origin: 'the config of startCluster', settings: requested },
    {
      origin: 'startCluster',
      settings: {
        'data.dir': dataDir,
        'http.port': 0,
        'kafka.port': 0,
        'peer.port': peerPortOf(id),
      },
    },
  ]);
}

export function topicsOf(options: Pick<ClusterOptions, 'brokers' | 'topics'>): Topic[] {
  const brokers = brokerCountOf(options);
  return Object.entries(options.topics ?? {}).map(([name, requested]) => {
    const topic: TopicOptions =
      typeof requested === 'number' ? { partitions: requested } : requested;
    rejectUnknownOptions({ ...TOPIC_OPTIONS, call: `Topic "${name}"` }, topic);
    const { partitions = 1, replicationFactor = Math.min(3, brokers), configs = {} } = topic;
    if (!Number.isInteger(partitions) || partitions < 1) {
      throw new TestingError(
        `Topic "${name}" cannot have ${partitions} partitions; use at least 1.`,
      );
    }
    if (!Number.isInteger(replicationFactor) || replicationFactor < 1) {
      throw new TestingError(
        `Topic "${name}" cannot have ${replicationFactor} replicas; give a number from 1 to ${brokers}.`,
      );
    }
    if (replicationFactor > brokers) {
      throw new TestingError(
        `Topic "${name}" cannot have ${replicationFactor} replicas, because the cluster has ${brokers} ${brokers === 1 ? 'broker' : 'brokers'}; lower replicationFactor or raise brokers.`,
      );
    }
    const plain = Object.entries<unknown>(configs).map(
      ([config, text]) => [config, withoutUnit(config, String(text)) ?? String(text)] as const,
    );
    return {
      name,
      partitionCount: partitions,
      replicationFactor,
      configs: Object.fromEntries(plain),
    };
  });
}
