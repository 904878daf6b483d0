/**
 * The faults and operator actions that a simulation run can inject. One is picked at random every
 * few hundred milliseconds.
 */
import { nodeId } from '../../model/ids.ts';
import { METADATA_TOPIC } from '../../model/topic-partition.ts';
import { hostOf } from '../sim-cluster.ts';
import type { SimDisk } from '../sim-disk.ts';
import { flipBit, loseWrite, misdirectWrite } from './corruption-faults.ts';
import { cutOffLeader, loseVotes } from './election-faults.ts';
import type { SwarmPlan } from './plan.ts';
import { checkRefusal, noteBroken } from './shared-simulation-state.ts';
import { TOPIC } from './plan.ts';
import { loseSectors, takeAllFiles } from './flaky-disks.ts';
import type { FaultContext } from './fault-context.ts';

interface Fault {
  readonly weight: number;
  readonly isIn?: (plan: SwarmPlan) => boolean;
  /**
   * Injects the fault. Returns false if there was nothing to apply it to, such as no running
   * broker.
   */
  readonly inflict: (context: FaultContext) => boolean;
}

const DISK_OPERATIONS = ['sync', 'write', 'read', 'truncate', 'rename', 'syncDirectory'] as const;
const hasDamage = (plan: SwarmPlan): boolean => plan.damagedBroker !== undefined;
const hasNewAddresses = (plan: SwarmPlan): boolean => plan.hasNewAddresses;
const hasFlakyDisks = (plan: SwarmPlan): boolean => plan.hasFlakyDisks;
const hasLinkStalls = (plan: SwarmPlan): boolean => !plan.without.has('link-stall');
const hasDiskFaults = (plan: SwarmPlan): boolean => plan.hasDiskFaults;

const FAULTS = {
  kill: { weight: 3, inflict: (context) => killOne(context, 'process') },
  'power-cut': { weight: 3, inflict: (context) => killOne(context, 'power') },
  'kill-leader': { weight: 3, inflict: killLeader },
  'slow-leader-lost': { weight: 3, inflict: loseSlowLeader },
  'lost-votes': {
    weight: 3,
    inflict: (context) => loseVotes(context, leaderOfSomething(context)),
  },
  'leader-cut-off': {
    weight: 3,
    inflict: (context) => cutOffLeader(context, leaderOfSomething(context)),
  },
  blackout: { weight: 2, inflict: blackout },
  stop: { weight: 2, inflict: stopOne },
  partition: {
    weight: 2,
    inflict: (context) =>
      onTwo(context, (a, b) => context.world.simulation.network.partition(a, b)),
  },
  'one-way-cut': {
    weight: 2,
    inflict: (context) => onTwo(context, (a, b) => context.world.simulation.network.cut(a, b)),
  },
  reset: {
    weight: 2,
    inflict: (context) => onTwo(context, (a, b) => context.world.simulation.network.reset(a, b)),
  },
  'link-stall': { weight: 2, inflict: stallLink },
  'connection-fault': { weight: 3, isIn: hasLinkStalls, inflict: failConnection },
  isolation: { weight: 1, inflict: isolate },
  'slow-link': { weight: 2, inflict: clogLink },
  'lossy-links': { weight: 3, inflict: loseMessages },
  heal: { weight: 4, inflict: heal },
  pause: { weight: 3, inflict: suspendOne },
  'disk-stall': { weight: 2, inflict: stallDisk },
  'slow-disk': { weight: 2, inflict: slowDisk },
  'disk-fault': { weight: 3, isIn: hasDiskFaults, inflict: failDisk },
  'disk-full': { weight: 1, isIn: hasDiskFaults, inflict: fillDisk },
  absence: { weight: 3, isIn: (plan) => plan.hasLongAbsences, inflict: takeOffline },
  'clock-jump': { weight: 2, isIn: (plan) => plan.hasBadClocks, inflict: jumpClock },
  transfer: { weight: 3, inflict: transfer },
  'new-addresses': { weight: 4, isIn: hasNewAddresses, inflict: moveSome },
  'all-links-cut': { weight: 4, isIn: hasNewAddresses, inflict: cutAllLinks },
  'lost-sectors': { weight: 8, isIn: hasFlakyDisks, inflict: loseSectors },
  'no-files': { weight: 4, isIn: hasFlakyDisks, inflict: takeAllFiles },
  'bit-flip': { weight: 5, isIn: hasDamage, inflict: flipBit },
  'misdirected-write': { weight: 5, isIn: hasDamage, inflict: misdirectWrite },
  'lost-write': { weight: 5, isIn: hasDamage, inflict: loseWrite },
} as const satisfies Record<string, Fault>;

export type FaultKind = keyof typeof FAULTS;

export const FAULT_KINDS = Object.keys(FAULTS) as FaultKind[];

/**
 * The kinds of faults that a run's plan may turn off individually. The other kinds belong to three
 * sets (data corruption, address changes and flaky disks). Each set is turned on as a whole, and
 * only for some seeds. Faults of a single connection come with link stalls.
 */
export const USUAL_KINDS = FAULT_KINDS.filter(
  (kind) =>
    ![hasDamage, hasNewAddresses, hasFlakyDisks, hasLinkStalls].some(
      (isIn) => faultOf(kind).isIn === isIn,
    ),
);

/** Picks a random fault, injects it, and returns its name. */
export function injectOne(context: FaultContext): FaultKind | undefined {
  const { world, random } = context;
  const { plan } = world;
  const possible = FAULT_KINDS.filter(
    (kind) => !plan.without.has(kind) && (faultOf(kind).isIn?.(plan) ?? true),
  );
  const total = possible.reduce((sum, kind) => sum + FAULTS[kind].weight, 0);
  let drawn = random.integer(1, total);
  for (const kind of possible) {
    drawn -= FAULTS[kind].weight;
    if (drawn > 0) continue;
    if (!FAULTS[kind].inflict(context)) return undefined;
    world.simulation.trace(`swarm: ${kind}`);
    return kind;
  }
  return undefined;
}

function faultOf(kind: FaultKind): Fault {
  return FAULTS[kind];
}

function anyId({ world, random }: FaultContext): number {
  const { ids } = world.fleet;
  return ids[random.integer(1, ids.length) - 1]!;
}

function anyDisk(context: FaultContext): SimDisk {
  return context.world.simulation.disk(hostOf(anyId(context)));
}

/** Kills a random broker, which may be in the middle of starting or stopping. */
function killOne(context: FaultContext, kind: 'process' | 'power'): boolean {
  const { fleet } = context.world;
  const id = anyId(context);
  if (fleet.isDown(id)) return false;
  fleet.kill(id, kind);
  return true;
}

function leaderOfSomething({ world, random }: FaultContext): number | undefined {
  const { fleet } = world;
  const ofMetadata = random.chance(0.3);
  return fleet.up.find((id) => fleet.leadsAny(id, ofMetadata));
}

function killLeader(context: FaultContext): boolean {
  const { world, random } = context;
  const { fleet } = world;
  const leader = leaderOfSomething(context);
  if (leader === undefined) return false;
  fleet.kill(leader, random.chance(0.5) ? 'power' : 'process');
  return true;
}

/**
 * Tests that a leader counts itself toward a majority only for records that it has synced.
 *
 * This fault stalls the leader's disk, and then cuts the leader's power while it takes one other
 * broker offline. Suppose that the leader had wrongly committed a record that only that other
 * broker had synced. When the leader restarts, no running broker has the record.
 */
function loseSlowLeader(context: FaultContext): boolean {
  const { world, random } = context;
  const { fleet, simulation } = world;
  const leader = leaderOfSomething(context);
  const other = anyId(context);
  if (leader === undefined || leader === other || fleet.hasAbsent) return false;
  simulation.disk(hostOf(leader)).stall(3000);
  const awayMs = random.integer(2000, 5000);
  simulation.after(random.integer(20, 500), () => {
    if (world.isRepairing || fleet.hasAbsent) return;
    if (!fleet.isUp(leader) || fleet.isDown(other)) return;
    fleet.kill(leader, 'power');
    fleet.takeOffline(other, 'off', awayMs);
    fleet.startDown();
  });
  return true;
}

function blackout({ world }: FaultContext): boolean {
  for (const id of world.fleet.ids) if (!world.fleet.isDown(id)) world.fleet.kill(id, 'power');
  return true;
}

function stopOne(context: FaultContext): boolean {
  const { fleet } = context.world;
  const id = anyId(context);
  if (!fleet.isUp(id)) return false;
  fleet.stop(id);
  return true;
}

function onTwo(context: FaultContext, act: (a: string, b: string) => void): boolean {
  const a = anyId(context);
  const b = anyId(context);
  if (a === b) return false;
  act(hostOf(a), hostOf(b));
  return true;
}

function stallLink(context: FaultContext): boolean {
  const ms = context.random.integer(100, 3000);
  return onTwo(context, (a, b) => context.world.simulation.network.stall(a, b, ms));
}

/** Stalls or resets one of the connections between two brokers, while the others keep working. */
function failConnection(context: FaultContext): boolean {
  const { random, world } = context;
  const ends = world.simulation.network.endsOf(hostOf(anyId(context)), hostOf(anyId(context)));
  if (ends.length === 0) return false;
  const end = ends[random.integer(1, ends.length) - 1]!;
  if (random.chance(0.3)) end.reset();
  else end.stall(random.integer(100, 6000));
  return true;
}

/** For a few seconds, everything sent on the link arrives in order but late. */
function clogLink(context: FaultContext): boolean {
  const { random, world } = context;
  const { network } = world.simulation;
  const clogUs = [0, random.integer(20_000, 1_000_000)] as const;
  const ms = random.integer(1000, 6000);
  return onTwo(context, (a, b) => {
    network.link(a, b).clogUs = clogUs;
    world.simulation.after(ms, () => {
      if (network.link(a, b).clogUs === clogUs) network.link(a, b).clogUs = undefined;
    });
  });
}

/**
 * Makes the network lose, duplicate and delay Raft messages until the fault is repaired. This
 * affects either one random link or all links.
 */
function loseMessages({ random, world }: FaultContext): boolean {
  const { fleet, simulation } = world;
  const faults = {
    lost: random.integer(0, 30) / 100,
    repeated: random.integer(0, 50) / 100,
    late: random.integer(0, 20) / 100,
    lateUs: [100, random.integer(1000, 2_000_000)] as const,
  };
  const hosts = fleet.ids.map(hostOf);
  const links = hosts.flatMap((from) =>
    hosts.filter((to) => to !== from).map((to) => simulation.network.link(from, to)),
  );
  const chosen = random.chance(0.5) ? links : [links[random.integer(0, links.length - 1)]!];
  for (const link of chosen) link.messageFaults = faults;
  return true;
}

function suspendOne({ world, random }: FaultContext): boolean {
  const { up } = world.fleet;
  const id = up[random.integer(0, Math.max(0, up.length - 1))];
  if (id === undefined) return false;
  world.fleet.suspend(id, random.integer(100, random.chance(0.3) ? 8000 : 2000));
  return true;
}

function slowDisk(context: FaultContext): boolean {
  const { random, world } = context;
  const disk = anyDisk(context);
  disk.slowDown([0, random.integer(5, random.chance(0.3) ? 1000 : 100)]);
  world.simulation.after(random.integer(500, 5000), () => disk.slowDown(undefined));
  return true;
}

function isolate(context: FaultContext): boolean {
  context.world.fleet.isolate(anyId(context));
  return true;
}

/**
 * Changes the addresses of some or all brokers. Unless all addresses change, the first broker keeps
 * its address, so that the other brokers can find each other through it.
 */
function moveSome({ world, random }: FaultContext): boolean {
  const { fleet } = world;
  const others = fleet.ids.slice(1);
  const some = others.filter(() => random.chance(0.7));
  const moving = random.chance(0.3) ? fleet.ids : some;
  if (moving.length === 0) return false;
  fleet.move(moving);
  return true;
}

/** Cuts all links between brokers, sometimes for so long that their connections time out. */
function cutAllLinks({ world, random }: FaultContext): boolean {
  const { fleet, simulation } = world;
  for (const id of fleet.ids) fleet.isolate(id);
  simulation.after(random.integer(100, 12_000), () => fleet.heal());
  return true;
}

function heal({ world }: FaultContext): boolean {
  world.fleet.heal();
  // If this run has size-based retention, leave full disks full. The broker must keep running on a
  // full disk until retention deletes data and frees some space.
  if (world.plan.retentionBytes !== undefined) return true;
  for (const id of world.fleet.ids) world.simulation.disk(hostOf(id)).isFull = false;
  return true;
}

function stallDisk(context: FaultContext): boolean {
  anyDisk(context).stall(context.random.integer(200, 3000));
  return true;
}

function failDisk(context: FaultContext): boolean {
  const { random } = context;
  const operation = DISK_OPERATIONS[random.integer(0, DISK_OPERATIONS.length - 1)]!;
  anyDisk(context).failNext(operation, '/data', 'io', random.integer(1, 5));
  return true;
}

function fillDisk(context: FaultContext): boolean {
  anyDisk(context).isFull = true;
  return true;
}

function takeOffline(context: FaultContext): boolean {
  const { world, random } = context;
  const id = anyId(context);
  if (world.fleet.hasAbsent || world.fleet.isDown(id)) return false;
  const ms = random.integer(3000, 12_000);
  world.fleet.takeOffline(id, random.chance(0.5) ? 'off' : 'cut off', ms);
  return true;
}

function jumpClock(context: FaultContext): boolean {
  const skew = context.world.simulation.skewOf(hostOf(anyId(context)));
  skew.wallMs += context.random.integer(-3_600_000, 3_600_000);
  return true;
}

function transfer(context: FaultContext): boolean {
  const { world, random } = context;
  const broker = world.fleet.pick(random);
  if (broker === undefined) return false;
  const tp = random.chance(0.25)
    ? { topic: METADATA_TOPIC, partition: 0 }
    : { topic: TOPIC, partition: random.integer(0, world.plan.partitions - 1) };
  const to = nodeId(anyId(context));
  broker
    .transferLeadership(tp, to)
    .catch((error: unknown) => checkRefusal(error, 'transfer', 'INVALID_REPLICA_ASSIGNMENT'))
    .catch((error: unknown) => noteBroken(world, error));
  return true;
}
