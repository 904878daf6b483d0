/**
 * Derives the plan of a run from its seed: the size of the cluster, and which of the rarer faults
 * it includes.
 */
import { SETTINGS } from '../../config/settings.ts';
import type { HostLimits } from '../../host/multi-raft-host.ts';
import type { SimRandom } from '../sim-random.ts';
import { BROKERS_MAX } from './membership-change-counts.ts';
import {
  GRAY_FAILURES,
  SCENARIOS,
  type ScenarioName,
} from './scenarios/fault-scenario-interface.ts';

/** The main topic, to which every run writes records. */
export const TOPIC = 'orders';
/** A compacted topic (compaction-workload.ts). */
export const TABLE = 'table';
/** The topics that only transactions write to (transactions/topics.ts). `BALANCES` is compacted. */
export const OUTPUTS = 'outputs';
export const BALANCES = 'balances';
/** The share group's dead letter topic (shares/share-group-setup.ts). */
export const LETTERS = 'dlq.queue';
/**
 * A topic whose retention or compaction is turned off during the run (scenarios/stale-retention-config.ts).
 */
export const RECONFIGURED = 'reconfigured';
/** A topic whose records expire by age (scenarios/long-outages.ts). */
export const EXPIRING = 'expiring';

/**
 * Which clients write and read. `raw` is direct calls to the brokers, `shipped` is the production
 * client, and `all` is both of these plus clients of the Kafka protocol.
 */
export type ClientMix = 'raw' | 'shipped' | 'all';

/**
 * Each run picks one of these client mixes at random. `raw` clients call the brokers directly,
 * which is much cheaper to simulate, so most seeds use only those.
 */
const MIXES: readonly ClientMix[] = ['raw', 'raw', 'raw', 'raw', 'raw', 'shipped', 'all', 'all'];

export interface SwarmPlan {
  readonly seed: number;
  readonly brokers: number;
  /** Brokers that share a machine, and are a majority. Their defaults and their clock are wrong. */
  readonly largeMachine?: readonly number[] | undefined;
  /**
   * The speed of Raft's timers: either the default, or a slower setting that leaves more time
   * between the heartbeats of an idle partition.
   */
  readonly pace: keyof typeof PACES;
  readonly partitions: number;
  readonly rounds: number;
  readonly segmentBytes: number;
  /** If set, the topics have no `segment.bytes`, and the default rolling has this floor. */
  readonly segmentBytesFloor?: number;
  readonly retentionBytes: number | undefined;
  /**
   * How often the metadata partition takes a snapshot. The interval is tiny, so a broker that was
   * down for a while needs a snapshot to catch up.
   */
  readonly snapshotEveryBytes: number | undefined;
  readonly hasDiskFaults: boolean;
  /**
   * If true, sectors in old log segments are corrupted on several brokers
   * (flaky-disks.ts). Such a run does not crash any broker, because a broker
   * would have to read those sectors to restart.
   */
  readonly hasFlakyDisks: boolean;
  /**
   * If true, some brokers are disconnected or powered off for a long time. Meanwhile, the other
   * brokers delete log entries that the absent brokers need to catch up.
   */
  readonly hasLongAbsences: boolean;
  readonly hasBadClocks: boolean;
  /**
   * If true, the run's faults include moving brokers to new addresses and cutting all links between
   * brokers at once.
   */
  readonly hasNewAddresses: boolean;
  /** The broker whose disk corrupts its data. */
  readonly damagedBroker: number | undefined;
  readonly clients: ClientMix;
  /**
   * If set, each write has one record, and all records have this size. Otherwise both are random.
   */
  readonly valueBytes?: number | undefined;
  /** Whether the run has clients that commit and fetch group offsets (offset-commit-workload.ts). */
  readonly hasCommitters: boolean;
  /**
   * The kinds of faults that this seed omits. Some bugs are masked when many faults strike
   * together, and show only with a few.
   */
  readonly without: ReadonlySet<string>;
  /**
   * If true, a majority of the brokers is repaired first and must make progress before the rest is
   * repaired (minority-down.ts).
   */
  readonly healsMajorityFirst: boolean;
  /**
   * Limits for queues, frames and caches that are low enough for the run to reach them. Undefined
   * if the run uses the normal limits.
   */
  readonly narrowLimits: Partial<HostLimits> | undefined;
  /**
   * If true, brokers join and leave the cluster, partitions move between brokers, and some replicas
   * lose their logs (random-membership-changes.ts).
   */
  readonly changesMembers: boolean;
  /**
   * If true, all machines lose power after the cluster is healthy again, and the final checks are
   * then repeated.
   */
  readonly endsInBlackout: boolean;
  /**
   * If true, the run includes the compacted topic `TABLE`, whose replicas remove superseded values
   * independently of each other.
   */
  readonly hasTable: boolean;
  /**
   * If true, the brokers' real compaction removes the superseded values of `TABLE`. Otherwise they
   * are removed at random, so that the replicas' logs differ more.
   */
  readonly hasCompaction: boolean;
  /**
   * Whether the run has transactional producers. They write to the topic `OUTPUTS` and, if the run
   * has compaction, also to the compacted topic `BALANCES`.
   */
  readonly hasTransactions: boolean;
  /**
   * The maximum number of aborted transactions that a partition keeps in memory. If undefined, the
   * default limit applies, which no run reaches.
   */
  readonly abortedTransactionsMax?: number | undefined;
  /** Whether the run has a consumer group that uses the new consumer protocol. */
  readonly hasConsumerGroups: boolean;
  /** Whether the run has a share group, which consumes the main topic (`TOPIC`). */
  readonly hasShareGroup: boolean;
  /**
   * If true, the run has a light load: the main topic (`TOPIC`) has fewer writers and readers, and
   * the periods of low load between faults are shorter.
   */
  readonly isLight: boolean;
  /** A scenario that runs alongside the ordinary fault injection (scenarios/fault-scenario-interface.ts). */
  readonly scenario?: ScenarioName;
}

export const PACES = {
  usual: {},
  slow: {
    'raft.tick.ms': 50,
    'raft.heartbeat.ms': 200,
    'raft.election.timeout.min.ms': 1000,
    'raft.election.timeout.max.ms': 2000,
  },
} as const;

/**
 * The first seed of the runs that add and remove brokers. Each new feature gets its own range of
 * seeds, so that lower seeds keep producing the same runs.
 */
const FIRST_WITH_CHANGES = 10_000;

/**
 * Seeds from this number up produce short, cheap runs, so that thousands of them fit into an hour
 * (see `shortened`).
 */
const FIRST_SHORT = 20_000;
/**
 * Seeds from this number until the start of the next range produce short runs that include a
 * compacted topic.
 */
const FIRST_WITH_TABLE = 30_000;
/**
 * The first seed of the short runs that cover every combination of compaction and transactions,
 * each turned on or off.
 */
const FIRST_WITH_TRANSACTIONS = 40_000;
/**
 * Seeds from this number up produce short runs that test groups. Each run has a KIP-848 consumer
 * group, a share group, or both.
 */
const FIRST_WITH_GROUPS = 50_000;
/**
 * Seeds from this number up produce the shortest runs. Each run injects one multi-step fault
 * scenario, such as a rack outage.
 */
const FIRST_WITH_SCENARIO = 900_000;
/** Seeds from this number up check progress while disks or links are slow, or a broker is silent. */
const FIRST_WITH_GRAY_FAILURE = 1_000_000;
/** Seeds from this number up check the order of writes while the brokers' limits are used up. */
const FIRST_WITH_BUSY_BROKERS = 2_000_000;
/** Seeds from this number up check retention during long outages, and with wrong clocks. */
const FIRST_WITH_LONG_OUTAGES = 3_000_000;
/** Seeds from this number up check the brokers' answers beside a dead link or a dead partition. */
const FIRST_WITH_PARTIAL_FAILURE = 5_000_000;
const FIRST_OF_EACH_RANGE = [
  0,
  FIRST_WITH_CHANGES,
  FIRST_SHORT,
  FIRST_WITH_TABLE,
  FIRST_WITH_TRANSACTIONS,
  FIRST_WITH_GROUPS,
  FIRST_WITH_SCENARIO,
  FIRST_WITH_GRAY_FAILURE,
  FIRST_WITH_BUSY_BROKERS,
  FIRST_WITH_LONG_OUTAGES,
  FIRST_WITH_PARTIAL_FAILURE,
];
/**
 * Neighboring seeds often share their scenario or their features. At this distance, four seeds of
 * each range include all of them.
 */
const SAMPLE_STRIDE = 7;
/** Keeps a sample within the smallest range. */
export const SAMPLE_SEEDS_MAX = 1000;
const SETTINGS_RESPONSE_BYTES = 64_000;
/** A broker with 512 MiB has a buffer of 12 MiB for frames of up to 64 MiB. */
const BUFFER_TO_FRAME_RATIO = 12 / 64;
const CRASHES = ['kill', 'power-cut', 'kill-leader', 'slow-leader-lost', 'lost-votes', 'blackout'];
const RANDOM_DAMAGE = ['bit-flip', 'misdirected-write', 'lost-write'];

/** Returns `count` seeds of each range. The ranges take turns, so a run that ends early has all. */
export function sampleSeeds(count: number): number[] {
  return Array.from({ length: count }, (_, at) =>
    FIRST_OF_EACH_RANGE.map((first) => first + 1 + at * SAMPLE_STRIDE),
  ).flat();
}

/**
 * Chooses the configuration of a simulation run from its seed. `kinds` lists all fault types, and
 * each run disables a random subset of them.
 */
export function drawPlan(seed: number, random: SimRandom, kinds: readonly string[]): SwarmPlan {
  const usual = drawUsualPlan(seed, random, kinds);
  // If two brokers both get new addresses, they need a third broker to find each other. So do not
  // change addresses in runs that damage a broker or keep one down while the majority recovers.
  const hasOthers = usual.damagedBroker === undefined && !usual.healsMajorityFirst;
  const plan = {
    ...usual,
    hasNewAddresses: seed % 3 === 2 && hasOthers,
    hasFlakyDisks: false,
    hasTable: false,
    hasCompaction: false,
    hasTransactions: false,
    hasConsumerGroups: false,
    hasShareGroup: false,
    isLight: false,
  };
  if (seed < FIRST_WITH_CHANGES) return seed % 12 === 4 ? withFlakyDisks(plan) : plan;
  if (seed >= FIRST_WITH_PARTIAL_FAILURE)
    return withPartialFailure(shortened(plan, random), random);
  if (seed >= FIRST_WITH_LONG_OUTAGES) return withLongOutages(shortened(plan, random), random);
  if (seed >= FIRST_WITH_BUSY_BROKERS) return withBusyBrokers(shortened(plan, random), random);
  if (seed >= FIRST_WITH_GRAY_FAILURE) return withGrayFailure(shortened(plan, random), random);
  if (seed >= FIRST_WITH_SCENARIO) return withScenario(shortened(plan, random), random);
  if (seed >= FIRST_WITH_GROUPS) return withGroups(shortened(plan, random));
  if (seed >= FIRST_WITH_TRANSACTIONS) return lightened(shortened(plan, random), random);
  if (seed >= FIRST_SHORT) return shortened(plan, random);
  // For all remaining seeds, the run adds and removes brokers. The options below are incompatible
  // with such membership changes, so turn them off. For example, `healsMajorityFirst` needs a fixed
  // majority.
  const others = {
    healsMajorityFirst: false,
    hasNewAddresses: false,
    damagedBroker: undefined,
    clients: 'raw',
  } as const;
  // Until a new broker has registered, the brokers send each other all their settings in one response.
  // A narrow buffer is at least as large, compared with that response, as the smallest real one is
  // compared with the largest frame.
  const narrowLimits = plan.narrowLimits && {
    ...plan.narrowLimits,
    peerBufferedBytesMax: Math.max(
      plan.narrowLimits.peerBufferedBytesMax!,
      BUFFER_TO_FRAME_RATIO * SETTINGS_RESPONSE_BYTES,
    ),
    // A health report asks all brokers at once.
    forwardedMax: plan.narrowLimits.forwardedMax! + BROKERS_MAX,
  };
  return { ...plan, ...others, narrowLimits, changesMembers: true };
}

/**
 * Turns a plan into a short run that mainly tests disk handling. Most short runs inject disk
 * faults. Most also give all records the same size, so that a record written after a truncation
 * lands exactly where an old record was.
 */
function shortened(plan: SwarmPlan, random: SimRandom): SwarmPlan {
  return {
    ...plan,
    brokers: 3,
    pace: 'usual',
    clients: 'raw',
    hasCommitters: false,
    healsMajorityFirst: false,
    damagedBroker: undefined,
    // From seed `FIRST_WITH_TABLE` up, keep brokers down for long periods. If the run has a
    // compacted topic, a restarted replica then has to catch up on a log that has compaction gaps.
    hasLongAbsences: plan.seed >= FIRST_WITH_TABLE,
    partitions: random.integer(1, 2),
    rounds: random.integer(4, 9),
    hasDiskFaults: random.chance(0.8),
    valueBytes: random.chance(0.7) ? random.integer(30, 200) : undefined,
    hasTable: plan.seed >= FIRST_WITH_TABLE,
    hasCompaction: plan.seed >= FIRST_WITH_TABLE && plan.seed % 2 === 1,
  };
}

/**
 * Turns a plan into a low-load run. Bit 2 of the seed turns on compaction, and bit 3 turns on
 * transactions. Bits 0 and 1 select the size of the journal (the shared write-ahead log), so 16
 * consecutive seeds cover every combination.
 */
function lightened(plan: SwarmPlan, random: SimRandom): SwarmPlan {
  const hasCompaction = (plan.seed & 4) !== 0;
  const hasTransactions = (plan.seed & 8) !== 0;
  return {
    ...plan,
    isLight: true,
    hasTable: hasCompaction,
    hasCompaction,
    hasTransactions,
    partitions: hasTransactions ? 1 : plan.partitions,
    abortedTransactionsMax:
      hasTransactions && random.chance(0.6) ? random.integer(1, 4) : undefined,
  };
}

/**
 * Adds groups to a plan. Of 20 consecutive seeds, 8 have only a consumer group, 8 have only a share
 * group, and 4 have both. Retention is off, because the share group's deliveries are checked
 * against the whole log.
 */
function withGroups(plan: SwarmPlan): SwarmPlan {
  const kind = Math.floor(plan.seed / 4) % 5;
  return {
    ...plan,
    isLight: true,
    hasTable: false,
    hasCompaction: false,
    retentionBytes: undefined,
    hasConsumerGroups: kind % 2 === 0,
    hasShareGroup: kind % 2 === 1 || kind === 4,
  };
}

/**
 * Adds a fault scenario to a plan. Four consecutive seeds get the same scenario. Those four seeds
 * have different journal sizes (chosen by `seed % 4`), so each scenario runs with every journal
 * size.
 */
function withScenario(short: SwarmPlan, random: SimRandom): SwarmPlan {
  const scenario = SCENARIOS[Math.floor(short.seed / 4) % SCENARIOS.length]!;
  const plan = {
    ...short,
    scenario,
    isLight: true,
    partitions: 1,
    rounds: random.integer(3, 5),
    hasTable: false,
    hasCompaction: false,
    hasNewAddresses: false,
    endsInBlackout: random.chance(0.25),
  };
  switch (scenario) {
    case 'stale-config':
      return plan;
    case 'racks':
      // Use more than three brokers. With only three, every placement would trivially use all
      // racks.
      return {
        ...plan,
        brokers: random.chance(0.3) ? 6 : random.integer(4, 5),
        endsInBlackout: false,
      };
    case 'bad-blocks':
      return {
        ...plan,
        hasTable: true,
        hasCompaction: true,
        damagedBroker: random.integer(1, 3),
        without: new Set([...plan.without, ...RANDOM_DAMAGE]),
      };
    case 'delayed-requests':
      return { ...plan, hasTransactions: true };
  }
}

function withPartialFailure(short: SwarmPlan, random: SimRandom): SwarmPlan {
  const hasDeadLink = random.chance(0.6);
  return {
    ...short,
    scenario: hasDeadLink ? 'dead-link' : 'dead-partition',
    brokers: random.integer(hasDeadLink ? 3 : 5, 7),
    isLight: true,
    rounds: random.integer(2, 4),
    // A topic with one replica would not survive them.
    hasDiskFaults: false,
    hasTable: false,
    hasCompaction: false,
    hasNewAddresses: false,
  };
}

function withGrayFailure(short: SwarmPlan, random: SimRandom): SwarmPlan {
  return {
    ...short,
    scenario: GRAY_FAILURES[short.seed % GRAY_FAILURES.length]!,
    brokers: random.chance(0.2) ? 5 : 3,
    isLight: true,
    partitions: random.integer(3, 6),
    rounds: 0,
    segmentBytes: SETTINGS['log.segment.bytes'].default,
    retentionBytes: undefined,
    snapshotEveryBytes: undefined,
    narrowLimits: undefined,
    hasDiskFaults: false,
    hasLongAbsences: false,
    hasBadClocks: false,
    hasTable: false,
    hasCompaction: false,
    hasNewAddresses: false,
    endsInBlackout: random.chance(0.25),
  };
}

/** Each limit is either small or as usual, so that every one of them is the first to be reached. */
function withBusyBrokers(short: SwarmPlan, random: SimRandom): SwarmPlan {
  const narrowLimits = {
    ...(random.chance(0.7) && {
      uncommittedBytesMax: random.integer(200_000, 600_000),
      ...(random.chance(0.4) && { unsyncedBytesMax: random.integer(2_000_000, 4_000_000) }),
    }),
    ...(random.chance(0.4) && { forwardedMax: random.integer(16, 40) }),
    ...(random.chance(0.4) && { peerBufferedBytesMax: random.integer(300_000, 600_000) }),
  };
  return { ...withGrayFailure(short, random), scenario: 'busy-brokers', narrowLimits };
}

/** The ordinary faults follow the outages, and hit a main topic that rolls by default. */
function withLongOutages(short: SwarmPlan, random: SimRandom): SwarmPlan {
  const floor = random.integer(2000, 6000);
  const brokers = random.integer(3, 7);
  const hasLargeMachine = brokers >= 5 && short.seed % 3 !== 1;
  return {
    ...short,
    scenario: 'long-outages',
    brokers,
    largeMachine: hasLargeMachine
      ? Array.from({ length: brokers - 2 }, (_, at) => at + 3)
      : undefined,
    segmentBytesFloor: floor,
    retentionBytes: random.chance(0.7) ? random.integer(4000, 12_000) : undefined,
    isLight: true,
    partitions: 1,
    rounds: random.integer(3, 5),
    // As with the real floor, one write of a replica that catches up is no larger than a segment.
    narrowLimits: { appendBytesMax: Math.floor(floor / 2), inflightBytesMax: floor },
    hasBadClocks: false,
    hasTable: false,
    hasCompaction: false,
    hasNewAddresses: false,
  };
}

/**
 * True if the run includes consumer groups, share groups or a fault scenario such as a rack outage.
 * Each of these generates its own load, so the main topic (`TOPIC`) gets only one slow producer.
 */
export function hasOwnLoad(plan: SwarmPlan): boolean {
  return hasGroups(plan) || plan.scenario !== undefined;
}

export function hasGroups({ hasConsumerGroups, hasShareGroup }: SwarmPlan): boolean {
  return hasConsumerGroups || hasShareGroup;
}

function drawUsualPlan(
  seed: number,
  random: SimRandom,
  kinds: readonly string[],
): Omit<
  SwarmPlan,
  | 'hasNewAddresses'
  | 'hasFlakyDisks'
  | 'hasTable'
  | 'hasCompaction'
  | 'hasTransactions'
  | 'hasConsumerGroups'
  | 'hasShareGroup'
  | 'isLight'
> {
  const brokers = random.chance(0.25) ? (random.chance(0.3) ? 7 : 5) : 3;
  const missing = random.integer(0, 60) / 100;
  return {
    seed,
    brokers,
    pace: random.chance(brokers === 3 ? 0.4 : 0.8) ? 'slow' : 'usual',
    partitions: random.integer(1, 3),
    rounds: random.chance(0.2) ? random.integer(20, 45) : random.integer(6, 20),
    segmentBytes: random.integer(1024, 8000),
    retentionBytes: random.chance(0.35) ? random.integer(4000, 12_000) : undefined,
    snapshotEveryBytes: random.chance(0.6) ? random.integer(200, 2000) : undefined,
    hasDiskFaults: random.chance(0.6),
    hasLongAbsences: random.chance(0.5),
    hasBadClocks: random.chance(0.4),
    without: new Set(kinds.filter((kind) => kind !== 'heal' && random.chance(missing))),
    changesMembers: false,
    endsInBlackout: random.chance(0.5),
    healsMajorityFirst: random.chance(0.5),
    hasCommitters: random.chance(0.35),
    clients: MIXES[random.integer(0, MIXES.length - 1)]!,
    damagedBroker: random.chance(1 / 6) ? random.integer(1, brokers) : undefined,
    narrowLimits: random.chance(0.2) ? drawNarrowLimits(random) : undefined,
  };
}

function withFlakyDisks(plan: SwarmPlan): SwarmPlan {
  return {
    ...plan,
    hasFlakyDisks: true,
    damagedBroker: undefined,
    hasDiskFaults: false,
    hasLongAbsences: false,
    healsMajorityFirst: false,
    endsInBlackout: false,
    retentionBytes: undefined,
    without: new Set([...plan.without, ...CRASHES]),
  };
}

/**
 * Picks random broker limits that are low enough for a simulated run to hit them. The ranges assume
 * client batches of up to 3 KB and about six readers per partition.
 */
function drawNarrowLimits(random: SimRandom): Partial<HostLimits> {
  return {
    appendBytesMax: random.integer(200, 3000),
    inflightBytesMax: random.integer(500, 6000),
    uncommittedBytesMax: random.integer(12_000, 20_000),
    waitersPerPartitionMax: random.integer(3, 12),
    peerBufferedBytesMax: random.integer(4000, 32_000),
    peerFrameBytesMax: random.integer(500, 4000),
    forwardedMax: random.integer(3, 16),
    producerCheckpointBytes: random.integer(1000, 8000),
    tailCacheBytes: random.integer(0, 2000),
    cacheBytesMax: random.integer(1000, 4000),
    indexCacheBytesMax: 2000,
  };
}

/** Describes a plan in one line, for example `brokers=3 partitions=2 retention snapshots`. */
export function showPlan(plan: SwarmPlan): string {
  const parts = [`brokers=${plan.brokers} partitions=${plan.partitions}`];
  if (plan.largeMachine !== undefined) parts.push(`one-machine=${plan.largeMachine.join()}`);
  if (plan.scenario !== undefined) parts.push(plan.scenario);
  if (plan.pace !== 'usual') parts.push(`${plan.pace}-pace`);
  if (plan.retentionBytes !== undefined) parts.push('retention');
  if (plan.snapshotEveryBytes !== undefined) parts.push('snapshots');
  if (plan.hasDiskFaults) parts.push('disk-faults');
  if (plan.hasFlakyDisks) parts.push('sick-disks');
  if (plan.damagedBroker !== undefined) parts.push(`damaged=${plan.damagedBroker}`);
  if (plan.hasLongAbsences) parts.push('absences');
  if (plan.hasBadClocks) parts.push('bad-clocks');
  if (plan.hasNewAddresses) parts.push('new-addresses');
  if (plan.clients !== 'raw') parts.push(`clients=${plan.clients}`);
  if (plan.valueBytes !== undefined) parts.push('equal-sizes');
  if (plan.hasCommitters) parts.push('committers');
  if (plan.narrowLimits !== undefined) parts.push('narrow');
  if (plan.changesMembers) parts.push('members');
  if (plan.healsMajorityFirst) parts.push('majority-first');
  if (plan.endsInBlackout) parts.push('blackout');
  if (plan.hasTable) parts.push(plan.hasCompaction ? 'compaction' : 'table');
  if (plan.hasTransactions) parts.push('transactions');
  if (plan.hasConsumerGroups) parts.push('consumer-groups');
  if (plan.hasShareGroup) parts.push('share-group');
  if (plan.abortedTransactionsMax !== undefined)
    parts.push(`aborted=${plan.abortedTransactionsMax}`);
  return parts.join(' ');
}
