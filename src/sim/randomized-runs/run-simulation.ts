/**
 * Runs one randomized cluster simulation, which is fully determined by its seed. The brokers run
 * under load while faults are injected. Then the faults are repaired, and these guarantees are
 * checked (final-checks.ts):
 *
 * - Every acknowledged record is at its offset, exactly once and in order.
 * - The log contains only records that were sent.
 * - The latest offset is above every acknowledged offset.
 * - A replica fails only after a disk fault.
 * - All brokers are healthy soon after the last fault.
 */
import { GuaranteeViolation } from '../checkers/checker-base-class.ts';
import type { Uuid } from '../../model/ids.ts';
import type { Replica } from '../../partition/replica.ts';
import type { ReplicaWatcher } from '../../partition/replica-options.ts';
import { hostOf, SimCluster } from '../sim-cluster.ts';
import type { SimNetwork } from '../sim-network.ts';
import { Simulation, type SimulationOptions } from '../simulation.ts';
import { SwarmChecks } from './swarm-checks.ts';
import { startClients } from './start-client-workload.ts';
import { injectOne, USUAL_KINDS } from './faults.ts';
import { BrokerLifecycle, type BrokerStart } from './broker-lifecycle.ts';
import { consumerSettings, createConsumerTopic } from './groups/consumer-group-workload.ts';
import { healMajority } from './minority-down.ts';
import { noChanges } from './membership-change-counts.ts';
import { drawPlan, hasGroups, PACES, showPlan, type SwarmPlan } from './plan.ts';
import { isGrayFailure, noScenarioFaults } from './scenarios/fault-scenario-interface.ts';
import { createScenario, scenarioSettings } from './scenarios/create-scenario.ts';
import { checkQueue } from './shares/workload.ts';
import { createQueue } from './shares/share-group-setup.ts';
import { noFaults, type FaultCounts, type SwarmSummary } from './run-statistics.ts';
import { compactionSettings, createCompacted } from './compacted-topic-workload.ts';
import { createTable } from './compaction-workload.ts';
import { createTransactionTopics, transactionSettings } from './transactions/topics.ts';
import { awaitHealth, checkAll, repair } from './final-checks.ts';
import { noteBroken, pause, type SwarmWorld } from './shared-simulation-state.ts';
import { TOPIC } from './plan.ts';
import { MalformedBytes } from '../../base/byte-reader.ts';
import { readSequence } from '../../host/wire/frame-sequence.ts';
import { decodePeerFrame, encodePeerFrame } from '../../host/wire/peer-codec.ts';
import { joinChunks } from '../../base/bytes.ts';
import type { SplitMessage } from '../pipe.ts';
import { splitFrame } from '../../protocol/peer-frame.ts';
import type { SimRandom } from '../sim-random.ts';
import { wrongDefaults } from './wrong-defaults.ts';

export interface SwarmOptions extends Pick<SimulationOptions, 'seed' | 'settle'> {
  /** Observes the run without changing it, so the seed still produces the same run. */
  readonly observer?: (simulation: Simulation) => SwarmObserver;
}

export interface SwarmObserver {
  /** Creates the object that observes the replicas of one incarnation of a broker. */
  watcherOf(broker: number): ReplicaWatcher<Replica>;
}

export interface SwarmRun {
  readonly plan: SwarmPlan;
  readonly traceHash: string;
  readonly traceLines: readonly string[];
  readonly outcome: { readonly summary: SwarmSummary } | { readonly failure: string };
}

/**
 * The trace line that marks the start of the final checks, in which each replica becomes leader
 * once and is read to its end.
 */
export const CHECKS_BEGIN = 'swarm: the checks begin';

/**
 * The values of `journal.bytes`, of which the seed selects one. 0 disables the journal, and the
 * small sizes make journal files rotate during a run.
 */
const JOURNAL_BYTES = [0, 4000, 40_000, 64 * 1024 * 1024];
const VIRTUAL_MS_MAX = 900_000;
const SWAP_INTERVAL_MS = 50;
/**
 * How often replicas exchange their compaction progress. The interval is short enough that
 * tombstones are removed within a run.
 */
const CLEAN_ENDS_MS = 300;
const RETENTION_CHECK_MS = 700;
/** The maximum drift of a simulated clock, in thousandths. Clocks run up to 1% fast or slow. */
const CLOCK_RATE_PERMILLE = 10;
const TIMESTAMP_AFTER_MS_MAX = 30 * 24 * 3_600_000;
const QUIET_CHANCE = 0.5;
const QUIET_MS_MIN = 1000;
const QUIET_MS_MAX = 9000;
const LIGHT_QUIET_MS_MAX = 3000;
/** How long the clients keep running once the cluster is healthy again. */
const HEALTHY_LOAD_MS = 2000;
const SCENARIO_HEALTHY_LOAD_MS = 200;
/**
 * The factor by which clients lengthen their pauses in the periods of low load between faults. They
 * then send about one request per second instead of 40.
 */
const QUIET_PACE = 40;

/**
 * Runs the simulation for one seed. If a broker misbehaves, the promise still resolves. The
 * result's `outcome.failure` then says in one line what went wrong, when it happened, and which
 * scenario and features the seed had selected.
 */
export async function runSwarm(options: SwarmOptions): Promise<SwarmRun> {
  const simulation = new Simulation(options);
  const observer = options.observer?.(simulation);
  const plan = drawPlan(options.seed, simulation.random('swarm/plan'), USUAL_KINDS);
  let outcome: SwarmRun['outcome'];
  try {
    outcome = { summary: await simulation.run(live(simulation, plan, observer), VIRTUAL_MS_MAX) };
  } catch (error) {
    simulation.trace(`swarm: ${stackOf(error)}`);
    const at = `at=${simulation.now.toFixed(0)}ms`;
    outcome = { failure: `${at}: ${messageOf(error)} (${showPlan(plan)})` };
  }
  const { traceLines } = simulation;
  return { plan, traceHash: simulation.traceHash(), traceLines, outcome };
}

function messageOf(error: unknown): string {
  if (error instanceof GuaranteeViolation) return error.message;
  const [what, where = ''] = stackOf(error).split('\n');
  return `${what} ${where.trim()}`;
}

function stackOf(error: unknown): string {
  return error instanceof Error ? (error.stack ?? error.message) : String(error);
}

async function live(
  simulation: Simulation,
  plan: SwarmPlan,
  observer: SwarmObserver | undefined,
): Promise<SwarmSummary> {
  const { world, resets } = await begin(simulation, plan, observer);
  const clients = startClients(world);
  const faults = noFaults();
  await world.scenario?.runAlone?.();
  for (let round = 0; round < plan.rounds; round += 1) await playRound(world, faults);
  if (plan.healsMajorityFirst) await healMajority(world);
  let recoveryMsMax = await repair(world);
  await pause(world, plan.scenario === undefined ? HEALTHY_LOAD_MS : SCENARIO_HEALTHY_LOAD_MS);
  world.isOver = true;
  await clients;
  throwIfBroken(world);
  simulation.trace(CHECKS_BEGIN);
  if (plan.hasShareGroup) await checkQueue(world);
  await checkAll(world);
  if (plan.endsInBlackout) {
    for (const id of world.fleet.ids) {
      world.fleet.kill(id, 'power', { data: 'synced', entries: 'synced' });
    }
    world.fleet.startDown();
    recoveryMsMax = Math.max(recoveryMsMax, await awaitHealth(world));
    if (plan.hasShareGroup) await checkQueue(world);
    await checkAll(world);
  }
  await world.scenario?.finish?.();
  throwIfBroken(world);
  const total = (what: 'acknowledgedCount' | 'readCount'): number =>
    world.histories.reduce((sum, history) => sum + history[what], 0);
  return {
    seeds: 1,
    simulatedMs: simulation.now,
    events: simulation.eventCount,
    acknowledged: total('acknowledgedCount'),
    read: total('readCount'),
    topicChanges: world.topicChanges,
    looks: world.checks.tallies.looks(),
    installs: resets(),
    faults: {
      ...withMessages(faults, simulation.network.mistreated),
      ...world.memberChanges,
      ...world.scenarioFaults,
    },
    recoveryMsMax,
  };
}

function withMessages(
  faults: FaultCounts,
  { lost, repeated, late }: SimNetwork['mistreated'],
): FaultCounts {
  return { ...faults, 'message-lost': lost, 'message-repeated': repeated, 'message-late': late };
}

/**
 * Injects a fault every few hundred milliseconds, with occasional quiet periods of a few seconds.
 */
async function playRound(world: SwarmWorld, faults: FaultCounts): Promise<void> {
  const random = world.simulation.random('swarm/faults');
  if (random.chance(QUIET_CHANCE)) {
    world.pace = QUIET_PACE;
    await pause(
      world,
      random.integer(QUIET_MS_MIN, world.plan.isLight ? LIGHT_QUIET_MS_MAX : QUIET_MS_MAX),
    );
    world.pace = 1;
  }
  await pause(world, random.integer(100, 1000));
  const kind = injectOne({ world, random });
  if (kind !== undefined) faults[kind] += 1;
  world.fleet.callBack();
  if (random.chance(0.5)) world.fleet.startDown();
  throwIfBroken(world);
}

function throwIfBroken(world: SwarmWorld): void {
  if (world.broken !== undefined) throw world.broken;
}

async function begin(
  simulation: Simulation,
  plan: SwarmPlan,
  observer: SwarmObserver | undefined,
): Promise<{ world: SwarmWorld; resets: () => number }> {
  const random = simulation.random('swarm/begin');
  simulation.network.isMessage = isRaftFrame;
  simulation.network.splitMessage = splitRaftFrame;
  // Buffer the first log lines. `SwarmWorld` checks each line, but it can only be created after the
  // brokers have started.
  const early: string[] = [];
  let onLogLine = (line: string): void => void early.push(line);
  const earlyBroken: unknown[] = [];
  let onBroken = (error: unknown): void => void earlyBroken.push(error);
  const checks = new SwarmChecks(plan, simulation, (error) => onBroken(error));
  const isGray = isGrayFailure(plan.scenario);
  const cluster = new SimCluster(simulation, {
    brokers: plan.brokers,
    settings: {
      ...(isGray ? {} : frequentMaintenance(plan)),
      'offsets.topic.num.partitions': 2,
      ...PACES[plan.pace],
      'group.min.session.timeout.ms': 500,
      ...(plan.hasCompaction ? compactionSettings(random) : {}),
      ...(plan.hasTransactions ? transactionSettings(random) : {}),
      ...(hasGroups(plan) ? groupSettings(random) : {}),
      ...(plan.hasConsumerGroups ? consumerSettings(random) : {}),
    },
    settingsOf: (id) => ({
      ...wrongDefaults(plan, id),
      ...scenarioSettings(plan, id, simulation.random('swarm/scenario-settings')),
    }),
    machineOf: (id) => (plan.largeMachine?.includes(id) ? 'large-machine' : undefined),
    hasGateways: plan.clients !== 'raw' || plan.scenario === 'delayed-requests' || isGray,
    limits: { ...limitsOf(plan), segmentBytesFloor: plan.segmentBytesFloor },
    onLogLine: (line) => onLogLine(line),
    watcherOf: (id) => both(checks.watch.watcherOf(id), observer?.watcherOf(id)),
  });
  if (plan.hasBadClocks) {
    for (const id of cluster.ids) {
      const drift = random.integer(-CLOCK_RATE_PERMILLE, CLOCK_RATE_PERMILLE) / 1000;
      simulation.skewOf(hostOf(id)).rate = 1 + drift;
    }
  }
  await cluster.start();
  const world: SwarmWorld = {
    plan,
    simulation,
    fleet: new BrokerLifecycle(simulation, cluster, (id) => startOf(checks, id, onBroken)),
    checks,
    topicId: undefined,
    histories: [],
    table: undefined,
    ledgers: [],
    topicChanges: 0,
    memberChanges: noChanges(),
    scenario: undefined,
    scenarioFaults: noScenarioFaults(),
    pace: 1,
    isRepairing: false,
    isOver: false,
    broken: undefined,
  };
  onLogLine = (line) => checkLogLine(world, line);
  for (const line of early) onLogLine(line);
  onBroken = (error) => noteBroken(world, error);
  for (const error of earlyBroken) onBroken(error);
  await awaitHealth(world);
  world.topicId = await createTopic(world);
  world.histories = checks.makeHistories(world.topicId);
  if (plan.hasTable)
    world.table = await (plan.hasCompaction ? createCompacted(world) : createTable(world));
  if (plan.hasTransactions) await createTransactionTopics(world);
  if (plan.hasShareGroup) await createQueue(world);
  if (plan.hasConsumerGroups) await createConsumerTopic(world);
  world.scenario = await createScenario(world);
  return { world, resets: countResets(world) };
}

function frequentMaintenance({ seed }: SwarmPlan): Readonly<Record<string, number>> {
  return {
    'log.retention.check.interval.ms': RETENTION_CHECK_MS,
    'journal.bytes': JOURNAL_BYTES[seed % JOURNAL_BYTES.length]!,
  };
}

function both(
  checks: ReplicaWatcher<Replica>,
  observer: ReplicaWatcher<Replica> | undefined,
): ReplicaWatcher<Replica> {
  if (observer === undefined) return checks;
  return {
    opened: (replica) => {
      checks.opened(replica);
      observer.opened(replica);
    },
    drained: (replica, effects) => {
      checks.drained(replica, effects);
      observer.drained(replica, effects);
    },
    received: (replica, from, message) => observer.received?.(replica, from, message),
  };
}

/**
 * Returns the callbacks that check the outcome of a broker's startup. If the simulation has
 * corrupted files that this broker needs for a safe start, the broker must refuse to start.
 */
function startOf(checks: SwarmChecks, id: number, broken: (error: unknown) => void): BrokerStart {
  const damaged = checks.damaged?.id === id ? checks.damaged : undefined;
  const guarded = (look: () => void): void => {
    try {
      look();
    } catch (error) {
      broken(error);
    }
  };
  damaged?.starting();
  return {
    up: () => guarded(() => damaged?.started()),
    refused: (error) => guarded(() => damaged?.notStarted(error)),
  };
}

function limitsOf(plan: SwarmPlan): object {
  const { snapshotEveryBytes, segmentBytes, narrowLimits, abortedTransactionsMax } = plan;
  const swaps = plan.hasCompaction ? { swapIntervalMs: SWAP_INTERVAL_MS } : {};
  const host = {
    ...narrowLimits,
    // A health check asks all other brokers at once.
    ...(narrowLimits?.forwardedMax && {
      forwardedMax: Math.max(narrowLimits.forwardedMax, plan.brokers),
    }),
    abortedTransactionsMax,
    ...(plan.hasCompaction ? { cleanEndsMs: CLEAN_ENDS_MS } : {}),
  };
  if (snapshotEveryBytes === undefined) return { host, ...swaps };
  return { host: { ...host, snapshotEveryBytes }, metadataSegmentBytes: segmentBytes, ...swaps };
}

/** Returns the topic id. */
async function createTopic(world: SwarmWorld): Promise<Uuid> {
  const { segmentBytes, retentionBytes, partitions, hasBadClocks } = world.plan;
  const configs: Record<string, string> = {
    ...(world.plan.segmentBytesFloor === undefined && { 'segment.bytes': String(segmentBytes) }),
    'retention.ms': '-1',
  };
  if (retentionBytes !== undefined) configs['retention.bytes'] = String(retentionBytes);
  // Raise the timestamp limit, so that brokers do not reject a client's records when a simulated
  // clock jumps. A clock can jump several times, by up to an hour each time.
  if (hasBadClocks) configs['message.timestamp.after.max.ms'] = String(TIMESTAMP_AFTER_MS_MAX);
  const request = {
    name: TOPIC,
    partitionCount: partitions,
    replicationFactor: 3,
    configs,
  };
  const { topicId } = await world.fleet.broker(1).createTopic(request);
  await awaitHealth(world);
  return topicId;
}

/** Every error that a broker logs must be explained by an injected fault. */
function checkLogLine(world: SwarmWorld, line: string): void {
  if (!line.startsWith('error ')) return;
  const { damaged } = world.checks;
  const isCorrupted = damaged?.isHit === true && line.includes(`{"node":${damaged.id},`);
  if (world.plan.changesMembers && isOfMembers(world, line)) return;
  const isExpectedError = world.plan.hasDiskFaults || isCorrupted;
  const isTolerated = isExpectedError && !line.includes('peer-frame-malformed');
  if (isTolerated && !line.includes('invariant')) return;
  noteBroken(world, new GuaranteeViolation(`a broker says: ${line}`));
}

/**
 * True if this logged error is expected in a run with membership changes. That covers the error
 * that a removed broker logs when it exits, and any error from a broker that has lost a log.
 */
function isOfMembers({ checks }: SwarmWorld, line: string): boolean {
  const [, id] = /\{"node":(\d+),/.exec(line) ?? [];
  return line.startsWith('error broker-excluded') || checks.lostLogs.hasAny(Number(id));
}

/**
 * Counts log resets. Each reset creates the file `reset.new` for crash recovery and then renames it
 * (storage/log-files.ts), so this function counts those renames.
 */
function countResets(world: SwarmWorld): () => number {
  let count = 0;
  for (const id of world.fleet.ids) {
    world.simulation.disk(hostOf(id)).onOperation(({ operation, path, outcome }) => {
      if (operation === 'rename' && outcome === 'done' && path.endsWith('/reset.new')) count += 1;
    });
  }
  return () => count;
}

// Identifies the inter-broker frames that contain only Raft messages. The simulator is allowed to
// drop, duplicate or delay only these frames.

/**
 * True if the frame contains only Raft messages, which tolerate loss, duplication and delay.
 * Everything else between brokers relies on the connection being an ordered stream: idle heartbeats
 * are numbered and answered in order, leadership announcements replace each other, and requests are
 * executed once.
 */
function isRaftFrame(frame: Uint8Array): boolean {
  try {
    const { messages, leadership, beats, beatAnswer, requests, responses, places, sequence } =
      splitFrame(frame).header;
    const others = leadership.length + requests.length + responses.length + places.length;
    return messages.length > 0 && others === 0 && !beats && !beatAnswer && !sequence?.isBulk;
  } catch (error) {
    // A frame that cannot be parsed does not use the inter-broker protocol, so it contains no Raft
    // messages.
    if (error instanceof MalformedBytes) return false;
    throw error;
  }
}

/** Only the Raft messages are mistreated. The frame's number stays in its place, as over TCP. */
function splitRaftFrame(frame: Uint8Array): SplitMessage {
  const sequence = readSequence(frame);
  const message = joinChunks(encodePeerFrame(decodePeerFrame(frame)));
  return { message, rest: sequence && encodePeerFrame([], sequence) };
}

// The broker settings for a simulation run with share groups or KIP-848 consumer groups.

/**
 * Uses small segments, so that the coordinator's log is replaced by snapshots during a simulation.
 */
function groupSettings(random: SimRandom): Readonly<Record<string, number>> {
  return {
    'offsets.topic.num.partitions': 1,
    'offsets.topic.segment.bytes': random.integer(1024, 8000),
    'group.share.min.partition.max.record.locks': 1,
  };
}
