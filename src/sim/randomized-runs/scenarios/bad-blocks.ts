/**
 * Corrupts whole disk blocks in the closed segments of a compacted log on one broker. Each replica
 * compacts its log independently, so their segments differ. The broker therefore cannot repair a
 * block by simply copying the same bytes from another replica.
 */
import { partitionDirectory } from '../../../host/files/partition-directories.ts';
import { LOG_SUFFIX } from '../../../storage/recovery/directory-repair.ts';
import { endOffsetOf } from '../../../storage/reading/find-timestamp.ts';
import { DATA_DIRECTORY } from '../../sim-cluster.ts';
import type { SimRandom } from '../../sim-random.ts';
import { toleratedProblemsOf } from '../tolerated-problems.ts';
import { damageTargets, type DamageTarget } from '../damage-targets.ts';
import type { DamagedBroker } from '../damaged-broker.ts';
import { TABLE } from '../plan.ts';
import { pause, type SwarmWorld } from '../shared-simulation-state.ts';
import { attempt, moveLeader } from './requests.ts';
import type { Scenario } from './fault-scenario-interface.ts';

const BLOCK_BYTES = 4096;
/**
 * The maximum number of blocks to destroy in a run. Each destroyed block can delay compaction on
 * that broker by twice `log.cleaner.backoff.ms`. With too many, the cluster would not recover
 * within the run's time limit.
 */
const BLOCKS_MAX = 4;
const REPAIRED_MS_MAX = 30_000;
const PARTITION = { topic: TABLE, partition: 0 };

/**
 * Makes the broker with the damaged disk compact rarely, so that it still has records that the
 * other brokers have removed.
 */
export function slowCleanerSettings(random: SimRandom): Readonly<Record<string, number>> {
  return { 'log.cleaner.backoff.ms': random.integer(1000, 4000) };
}

export function createBadBlocks(world: SwarmWorld): Scenario {
  const damaged = world.checks.damaged!;
  return {
    start: () => [destroyBlocks(world, damaged)],
    check: () => awaitRepair(world, damaged.id),
  };
}

async function destroyBlocks(world: SwarmWorld, damaged: DamagedBroker): Promise<void> {
  const { fleet, simulation } = world;
  const random = simulation.random('swarm/bad-blocks');
  while (!world.isRepairing && world.scenarioFaults['bad-block'] < BLOCKS_MAX) {
    const targets = fleet.isUp(damaged.id) ? closedSegments(world, damaged) : [];
    if (targets.length > 0) {
      destroyBlock(world, targets[random.integer(0, targets.length - 1)]!, random);
      await pause(world, random.integer(200, 2000));
    }
    await pause(world, random.integer(20, 200));
  }
}

function closedSegments({ fleet }: SwarmWorld, { id, disk }: DamagedBroker): DamageTarget[] {
  const directory = partitionDirectory(DATA_DIRECTORY, TABLE, 0);
  const logs = fleet.hostedLogs(id).filter(({ topic }) => topic === TABLE);
  return damageTargets(disk, logs).filter(
    ({ path, end, isLastSegment }) =>
      path.startsWith(directory) &&
      path.endsWith(LOG_SUFFIX) &&
      !isLastSegment &&
      end >= BLOCK_BYTES,
  );
}

function destroyBlock(world: SwarmWorld, target: DamageTarget, random: SimRandom): void {
  const { path, node, end } = target;
  const damaged = world.checks.damaged!;
  const at = BLOCK_BYTES * random.integer(0, Math.floor(end / BLOCK_BYTES) - 1);
  const bytes = random.chance(0.5) ? new Uint8Array(BLOCK_BYTES) : random.bytes(BLOCK_BYTES);
  node.damage(at, bytes);
  damaged.hit({ path, node, at, bytes });
  world.simulation.trace(`swarm: ${path} of ${damaged.id} has a bad block at ${at}`);
  world.scenarioFaults['bad-block'] += 1;
}

/**
 * Makes the damaged replica the leader and reads its whole log, which finds any bad block that
 * compaction has not found yet.
 */
async function awaitRepair(world: SwarmWorld, id: number): Promise<void> {
  const { fleet, simulation, checks } = world;
  const startedMs = simulation.now;
  for (let offset = 0; !toleratedProblemsOf(world).hasFailed(id, TABLE, 0);) {
    const broker = fleet.broker(id);
    await moveLeader(world, broker, PARTITION, id);
    const request = { ...PARTITION, offset, bytesMin: 1, bytesMax: 100_000, waitMsMax: 0 };
    const fetched = (await attempt(world, 'fetch', broker.own.fetch(request)))?.response;
    const last = fetched?.batches.at(-1);
    if (last !== undefined) offset = endOffsetOf(last);
    if (fetched !== undefined && offset >= fetched.highWatermark) return;
    const problem = `broker ${id} cannot read ${TABLE}/0 at offset ${offset}`;
    const bound = { ms: REPAIRED_MS_MAX, problem };
    checks.liveness.waited('repaired', simulation.now - startedMs, bound);
    if (last === undefined) await pause(world, 200);
  }
}
