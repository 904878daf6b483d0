/**
 * Registers the additional brokers when `--brokers N` runs several brokers on one machine. The
 * machine's first broker registers the others with the cluster, and then moves replicas to them.
 * This work uses the first broker's inter-broker connections, so it needs no client credentials.
 * Every step is safe to repeat after a crash.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { BrokerApi } from '../../api/broker-api.ts';
import { addressesOf, voterHostOf } from '../../cluster/advertised-addresses.ts';
import { listBrokers } from '../../broker/admin-operations/list-brokers.ts';
import { listMoves } from '../../broker/admin-operations/list-partition-reassignments.ts';
import { movePartitions } from '../../broker/admin-operations/reassign-partitions.ts';
import { registerBroker } from '../../broker/admin-operations/register-broker.ts';
import type { BrokerConfig } from '../../config/resolved-config.ts';
import { MOVES_MAX } from '../../metadata/reassign-partitions.ts';
import { isOwnTopic } from '../../model/topic-partition.ts';
import type { BalanceRange } from '../../metadata/plan-replica-balancing.ts';
import { BALANCE_REASON } from '../../metadata/reassignment-reasons.ts';
import { planBalance, wantedOf } from '../../metadata/plan-replica-balancing.ts';
import { NodeDisk } from '../../nodejs/node-disk.ts';
import type { Logger } from '../../platform/logger.ts';
import { readMetaProperties } from '../../storage/meta-properties.ts';
import { formatAndRegister, readCluster } from '../broker/join-cluster.ts';
import { placementsIn } from '../reassignments/start-reassignments.ts';
import {
  clearBalancePending,
  hasJoined,
  isBalancePending,
  isFormatted,
  markBalancePending,
  pendingBalanceRange,
} from './data-directories.ts';
import { addressBlocker, balancingBlocker, joinBlocker } from './preconditions.ts';
import type { BrokerRegistration } from '../../metadata/entities.ts';
import { placeDifference } from '../../model/data-place.ts';
import { findDataPlace } from '../../nodejs/find-data-place.ts';

export interface EnrollmentModules {
  readonly broker: BrokerApi;
  readonly logger: Logger;
  readonly signal: AbortSignal;
  readonly registrations: () => readonly BrokerRegistration[];
  /**
   * Called when an additional broker has joined and may be started. `position` is its index on this
   * machine, counted from 1.
   */
  readonly joined: (position: number) => void;
}

const RETRY_MS = 500;
const WATCH_MS = 1000;
/**
 * The delay before the first warning about a failing step. Shorter waits are normal while a cluster
 * starts.
 */
const WARN_AFTER_MS = 10_000;
const WARN_AGAIN_MS = 60_000;
/**
 * Replicas are balanced only after the number of brokers has been stable for this long, so that
 * machines that start together get one plan for all of their brokers.
 */
const SETTLE_MS = 5000;

/**
 * Registers this machine's additional brokers with the cluster, and again if one loses its
 * directory. `configs` lists all brokers of the machine. Runs until the signal aborts, and never
 * rejects.
 */
export async function enroll(
  configs: readonly BrokerConfig[],
  modules: EnrollmentModules,
): Promise<void> {
  const [first, ...additional] = configs as [BrokerConfig, ...BrokerConfig[]];
  const register = async (config: BrokerConfig): Promise<void> => {
    await retry('local-brokers-cannot-join', () => joinOne(first, config, modules), modules);
    if (!modules.signal.aborted) modules.joined(configs.indexOf(config) + 1);
  };
  for (const config of additional) await register(config);
  const rejoins = additional.map((config) =>
    repeat(modules.signal, async () => {
      if (await hasLostDirectory(first, config, modules).catch(() => false)) await register(config);
    }),
  );
  const balancing = repeat(modules.signal, async () => {
    if (!isBalancePending(first.dataDir)) return;
    await retry('local-brokers-not-balanced', balancer(first, modules), modules);
  });
  await Promise.all([...rejoins, balancing]);
}

async function repeat(signal: AbortSignal, step: () => Promise<void>): Promise<void> {
  while (!signal.aborted) {
    await step();
    await sleep(WATCH_MS, undefined, { signal, ref: false }).catch(() => undefined);
  }
}

/**
 * False for a broker that has been removed. Deleting its directory is part of scaling down, and
 * must not bring it back.
 */
async function hasLostDirectory(
  first: BrokerConfig,
  config: BrokerConfig,
  { broker }: EnrollmentModules,
): Promise<boolean> {
  if (isFormatted(config.dataDir)) return false;
  const firstMeta = await readMetaProperties(new NodeDisk(), first.dataDir);
  const { host, peerPort } = addressesOf(config, voterHostOf(first, firstMeta));
  const { brokers } = await broker.describeCluster();
  return brokers.some((one) => one.host === host && one.peerPort === peerPort);
}

/**
 * Calls `attempt` repeatedly until it succeeds or the signal aborts. `attempt` resolves with
 * undefined on success, and with the reason on failure.
 */
async function retry(
  event: string,
  attempt: () => Promise<string | undefined>,
  { logger, signal }: EnrollmentModules,
): Promise<void> {
  let warnAtMs = performance.now() + WARN_AFTER_MS;
  while (!signal.aborted) {
    const reason = await attempt().catch((error: Error) => error.message);
    if (reason === undefined) return;
    if (performance.now() >= warnAtMs) {
      logger.warn(event, { reason });
      warnAtMs = performance.now() + WARN_AGAIN_MS;
    }
    await sleep(RETRY_MS, undefined, { signal }).catch(() => undefined);
  }
}

async function joinOne(
  first: BrokerConfig,
  config: BrokerConfig,
  { broker, logger, registrations }: EnrollmentModules,
): Promise<string | undefined> {
  const { dataDir } = config;
  if (await hasJoined(dataDir)) return undefined;
  const disk = new NodeDisk();
  const firstMeta = await readMetaProperties(disk, first.dataDir);
  const voterHost = voterHostOf(first, firstMeta);
  const { directoryId } = isFormatted(dataDir)
    ? await readMetaProperties(disk, dataDir)
    : { directoryId: undefined };
  const cluster = await readCluster(broker);
  // If `seeds` is configured, the new broker is allowed to have the same address as a disconnected
  // broker, because it will replace that broker (replace-wiped-broker.ts). So leave disconnected
  // brokers out of the check for address conflicts.
  const replaceable = (await broker.describeCluster()).brokers
    .filter(({ isConnected }) => config.seeds.length > 0 && !isConnected)
    .map(({ nodeId }) => nodeId);
  const blocker =
    joinBlocker(cluster.list, firstMeta.nodeId, first) ??
    addressBlocker(
      cluster.list,
      { ...addressesOf(config, voterHost), dataDir, directoryId },
      replaceable,
    );
  if (blocker !== undefined) return blocker;
  // Use default permissions, because the first broker's directory already controls access.
  // Owner-only permissions would lock out a backup user that has access through the directory's
  // group.
  await disk.makeDirectory(dataDir);
  const { host, peerPort } = addressesOf(config, voterHost);
  const old = registrations().find((one) => one.host === host && one.peerPort === peerPort);
  const place = findDataPlace(dataDir);
  // The path follows from that of the first broker, which has been admitted. Only a mount can differ.
  const difference = old?.place?.path === place.path ? placeDifference(old, place) : undefined;
  if (difference !== undefined) return difference;
  await markBalancePending(first.dataDir, 'machines');
  const nodeId = await formatAndRegister(config, cluster, {
    nodeId: undefined,
    voterHost,
    read: () => readCluster(broker),
    register: (registration) => broker.ask(registerBroker, { broker: registration }),
  });
  logger.info('local-broker-joined', { joined: nodeId, data: dataDir });
  return undefined;
}

/**
 * Returns a function that starts the pending balance, once the cluster has been stable for
 * SETTLE_MS.
 */
function balancer(
  first: BrokerConfig,
  { broker, logger }: EnrollmentModules,
): () => Promise<string | undefined> {
  const isDisabled = !first.autoBalance && first.origins['auto.balance'] !== 'default';
  let range: BalanceRange | undefined;
  let stable = { brokers: 0, sinceMs: 0 };
  const balance = async (): Promise<string | undefined> => {
    const moving = await broker.ask(listMoves, {});
    const { brokers } = await broker.ask(listBrokers, {});
    const cluster = await broker.describeCluster();
    const connected = cluster.brokers
      .filter(({ isConnected }) => isConnected)
      .map(({ nodeId }) => nodeId);
    const blocker = balancingBlocker(brokers, connected, moving.length);
    if (blocker !== undefined || brokers.length !== stable.brokers) {
      stable = { brokers: brokers.length, sinceMs: performance.now() };
    }
    if (performance.now() - stable.sinceMs < SETTLE_MS) {
      return blocker ?? 'Waiting for more brokers to join.';
    }
    const { placements, eligibleBrokers } = await placementsIn(broker);
    // A machine that joined without --brokers is still new, as long as it has no user's replica.
    const { machineOf } = eligibleBrokers;
    const hasReplicas = placements.some(
      ({ topic, replicas }) =>
        !isOwnTopic(topic) && replicas.some((id) => machineOf(id) === machineOf(cluster.nodeId)),
    );
    range ??= hasReplicas ? await pendingBalanceRange(first.dataDir) : 'cluster';
    const moves = wantedOf(planBalance(placements, eligibleBrokers, range));
    if (moves.length === 0) return undefined;
    await broker.ask(movePartitions, { moves: moves.slice(0, MOVES_MAX), reason: BALANCE_REASON });
    logger.info('local-brokers-balancing', { partitions: moves.length });
    return moves.length > MOVES_MAX ? 'More partitions have to move.' : undefined;
  };
  return async () => {
    const blocker = isDisabled ? undefined : await balance();
    if (blocker === undefined) await clearBalancePending(first.dataDir);
    return blocker;
  };
}
