/**
 * Simulates an administrator who keeps changing the cluster while faults are being injected. It
 * adds, drains and removes brokers. It starts partition reassignments, and changes or cancels some
 * of them before they finish. It also simulates the loss of a single replica's log.
 */
import type { BrokerApi } from '../../api/broker-api.ts';
import type { BrokerEntry } from '../../api/views/brokers.ts';
import {
  listBrokers,
  listMoves,
  movePartitions,
  setBrokerState,
} from '../../broker/admin-operation-registry.ts';
import { partitionDirectory } from '../../host/files/partition-directories.ts';
import { BrokerError } from '../../model/errors.ts';
import { nodeId } from '../../model/ids.ts';
import { METADATA_TOPIC, type TopicPartition } from '../../model/topic-partition.ts';
import { DATA_DIRECTORY, hostOf } from '../sim-cluster.ts';
import type { SimRandom } from '../sim-random.ts';
import { BROKERS_MAX, type MemberChange } from './membership-change-counts.ts';
import { TOPIC } from './plan.ts';
import {
  checkRefusal,
  noteBroken,
  pause,
  within,
  type SwarmWorld,
} from './shared-simulation-state.ts';

const REPLICAS = 3;
const ANSWER_MS_MAX = 5000;
const SETTLED_MS_MAX = 60_000;
/** The errors that are expected when a request conflicts with a concurrent membership change. */
const REFUSALS = [
  'INVALID_REQUEST',
  'INVALID_REPLICA_ASSIGNMENT',
  'NO_REASSIGNMENT_IN_PROGRESS',
  // Removing a broker fails with this error if the broker still has replicas. That can happen in
  // `empty` below, because the broker list that it checks first might be stale.
  'POLICY_VIOLATION',
  'UNKNOWN_TOPIC_OR_PARTITION',
];

interface Context {
  readonly world: SwarmWorld;
  readonly random: SimRandom;
  readonly admin: Pick<BrokerApi, 'ask'>;
}

type Act = (context: Context) => Promise<MemberChange | undefined>;

const ACTS: readonly Act[] = [join, join, move, move, move, move, cancel, drain, undrain, empty];

export async function changeMembers(world: SwarmWorld): Promise<void> {
  const random = world.simulation.random('swarm/members');
  while (!world.isRepairing) {
    await pause(world, random.integer(20, 1500));
    if (world.isRepairing) return;
    retireRemoved(world);
    if (random.chance(0.15) && loseLog(world, random)) count(world, 'lost-log');
    const act = ACTS[random.integer(0, ACTS.length - 1)]!;
    const broker = world.fleet.pick(random);
    if (broker !== undefined) await ask(world, act({ world, random, admin: broker }));
  }
}

/**
 * Waits for the admin request `work`. Returns true if it succeeded, and false if it was rejected or
 * timed out.
 */
async function ask(world: SwarmWorld, work: Promise<MemberChange | undefined>): Promise<boolean> {
  let isDone = false;
  const answered = work
    .then(
      (kind) => {
        isDone = true;
        if (kind !== undefined) count(world, kind);
      },
      (error: unknown) => checkRefusal(error, 'change of members', ...REFUSALS),
    )
    .catch((error: unknown) => noteBroken(world, error));
  await within(world, answered, ANSWER_MS_MAX);
  return isDone;
}

function count(world: SwarmWorld, kind: MemberChange): void {
  world.memberChanges[kind] += 1;
  world.simulation.trace(`swarm: ${kind}`);
}

async function join({ world, random }: Context): Promise<MemberChange | undefined> {
  const { fleet } = world;
  const contact = fleet.pick(random);
  const id = fleet.idsEver + 1;
  if (contact === undefined || id > BROKERS_MAX) return undefined;
  try {
    await fleet.admit(id, contact);
  } catch (error) {
    const wasRemoved = error instanceof BrokerError && error.reason === 'broker-removed';
    if (!wasRemoved) throw error;
    // Skip this broker id. An earlier request registered the broker, but the response was lost, so
    // the simulator never started the broker. The cluster has since removed it.
    fleet.passOver(id);
    return undefined;
  }
  return 'join';
}

async function move({ world, random, admin }: Context): Promise<MemberChange | undefined> {
  const partition = random.integer(0, world.plan.partitions - 1);
  const replicas = drawSome(activeOf(await admin.ask(listBrokers, {})), REPLICAS, random);
  if (replicas.length < REPLICAS) return undefined;
  await admin.ask(movePartitions, {
    moves: [{ topic: TOPIC, partition, replicas }],
    reason: 'swarm',
  });
  return 'move';
}

async function cancel({ random, admin }: Context): Promise<MemberChange | undefined> {
  const moves = await admin.ask(listMoves, {});
  if (moves.length === 0) return undefined;
  const { topic, partition } = moves[random.integer(0, moves.length - 1)]!;
  await admin.ask(movePartitions, { moves: [{ topic, partition, cancel: true }], reason: 'swarm' });
  return 'move-cancelled';
}

async function drain({ random, admin }: Context): Promise<MemberChange | undefined> {
  const active = activeOf(await admin.ask(listBrokers, {}));
  if (active.length <= REPLICAS) return undefined;
  await admin.ask(setBrokerState, {
    nodeId: nodeId(drawSome(active, 1, random)[0]!),
    state: 'draining',
  });
  return 'drain';
}

async function undrain({ random, admin }: Context): Promise<MemberChange | undefined> {
  const draining = (await admin.ask(listBrokers, {})).brokers.filter(
    ({ state }) => state === 'draining',
  );
  if (draining.length === 0) return undefined;
  const { nodeId: id } = draining[random.integer(0, draining.length - 1)]!;
  await admin.ask(setBrokerState, { nodeId: id, state: 'active' });
  return 'undrain';
}

/** Moves all replicas off a draining broker, and removes the broker once it has none. */
async function empty({ world, random, admin }: Context): Promise<MemberChange | undefined> {
  const list = await admin.ask(listBrokers, {});
  const leaving = list.brokers.find(({ state }) => state === 'draining');
  const others = activeOf(list);
  if (leaving === undefined || others.length < REPLICAS) return undefined;
  if (leaving.replicas === 0) {
    await admin.ask(setBrokerState, { nodeId: leaving.nodeId, state: 'removed' });
    return 'removal';
  }
  const broker = world.fleet.pick(random);
  const topics = (await broker?.describeTopics()) ?? [];
  const moves = topics.flatMap(({ name: topic, partitions }) =>
    partitions.flatMap(({ replicas }, partition) =>
      replicas.includes(leaving.nodeId)
        ? [{ topic, partition, replicas: drawSome(others, REPLICAS, random) }]
        : [],
    ),
  );
  if (moves.length === 0) return undefined;
  await admin.ask(movePartitions, { moves, reason: 'swarm' });
  return 'move';
}

function activeOf({ brokers }: { readonly brokers: readonly BrokerEntry[] }): number[] {
  return brokers.filter(({ state }) => state === 'active').map(({ nodeId: id }) => id);
}

function drawSome(from: readonly number[], count: number, random: SimRandom): number[] {
  const left = [...from];
  const drawn: number[] = [];
  while (drawn.length < count && left.length > 0) {
    drawn.push(...left.splice(random.integer(0, left.length - 1), 1));
  }
  return drawn;
}

/**
 * Cuts the power of a random broker and deletes one of its logs. A partition loses at most one log
 * per simulation run, so a majority of its replicas keep their logs, even during a reassignment.
 */
function loseLog({ fleet, checks, simulation }: SwarmWorld, random: SimRandom): boolean {
  const id = fleet.up[random.integer(0, Math.max(0, fleet.up.length - 1))];
  if (id === undefined) return false;
  const logs = fleet.hostedLogs(id).filter(({ topic, id: { partition } }) => {
    return topic !== METADATA_TOPIC && !checks.lostLogs.hasPartition(topic, partition);
  });
  if (logs.length === 0) return false;
  const { topic, id: partitionId } = logs[random.integer(0, logs.length - 1)]!;
  const path = partitionDirectory(DATA_DIRECTORY, topic, partitionId.partition);
  fleet.kill(id, 'power');
  const disk = simulation.disk(hostOf(id));
  if (disk.syncedFiles(path).size === 0) return false;
  checks.lostLogs.add(id, topic, partitionId.partition);
  disk.loseDirectory(path);
  simulation.trace(`swarm: ${path} of ${id} is lost`);
  return true;
}

/**
 * Simulates the two cases in which a broker exits on its own.
 *
 * A broker that was removed from the cluster is stopped permanently.
 *
 * A broker that reports a second process with its id is killed, and is restarted later. Delayed
 * messages from the broker's own previous process can cause that report.
 */
export function retireRemoved({ fleet }: SwarmWorld): void {
  for (const id of fleet.ids) {
    const says = fleet.isUp(id) ? fleet.readiness(id) : [String(fleet.refusalOf(id))];
    if (says.some((why) => why.includes(`${id} was removed`))) fleet.retire(id);
    else if (fleet.isUp(id) && says.some((why) => why.includes('only one process may run'))) {
      fleet.kill(id, 'process');
    }
  }
}

/**
 * Waits for all joins, moves and removals in progress to finish, and reactivates draining brokers.
 */
export async function settleMembers(world: SwarmWorld): Promise<void> {
  const { fleet, simulation, checks } = world;
  const random = simulation.random('swarm/members-settle');
  const startedMs = simulation.now;
  for (;;) {
    retireRemoved(world);
    fleet.startDown();
    const problem = await unsettled(world, random);
    const waitedMs = simulation.now - startedMs;
    checks.liveness.waited('settled', waitedMs, { ms: SETTLED_MS_MAX, problem });
    if (problem === undefined) break;
    await pause(world, 200);
  }
  checks.lostLogs.healed();
}

async function unsettled(world: SwarmWorld, random: SimRandom): Promise<string | undefined> {
  const broker = world.fleet.pick(random);
  if (broker === undefined) return 'nobody is up';
  const admin = broker;
  let problem: string | undefined = 'no answer';
  const look = async (): Promise<undefined> => {
    const { brokers } = await admin.ask(listBrokers, {});
    for (const { nodeId: id, state } of brokers) {
      if (state === 'draining') await admin.ask(setBrokerState, { nodeId: id, state: 'active' });
      if (state === 'removed' && world.fleet.ids.includes(id)) {
        problem = `broker ${id} does not hear that it was removed`;
        return;
      }
      // If the metadata lists a broker that the simulator does not know, add that broker to the
      // simulation. This happens when a registration succeeds but its response is lost.
      if (state !== 'removed' && !world.fleet.ids.includes(id)) await world.fleet.admit(id, broker);
    }
    const [moving] = await admin.ask(listMoves, {});
    problem = moving && `${nameOf(moving)} does not arrive`;
  };
  await ask(world, look());
  return problem;
}

function nameOf({ topic, partition }: TopicPartition): string {
  return `${topic}/${partition}`;
}
