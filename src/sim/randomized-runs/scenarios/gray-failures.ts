/**
 * Faults that leave everything running: slow disks, saturated links and a silent broker. Clients
 * with default settings must make progress while the fault lasts (steady-clients.ts).
 */
import { hostOf } from '../../sim-cluster.ts';
import type { SimRandom } from '../../sim-random.ts';
import { ClientWorkload } from '../client-workload.ts';
import { noteBroken, type SwarmWorld } from '../shared-simulation-state.ts';
import type { Scenario } from './fault-scenario-interface.ts';
import { SteadyClients } from './steady-clients.ts';

/** How long the failure of one broker may hold up a client. */
const FAILOVER_MS = 5000;
const SYNC_MS_MAX = 2000;
/**
 * The syncs in a row that a write may wait for. The first write to a log or a journal file also
 * creates files, and the producer may first have to wait for its earlier batches.
 */
export const SYNCS_PER_WRITE = 8;
/** The candidate's vote, the other votes and the term start, each behind a sync that is in progress. */
const SYNCS_PER_ELECTION = 6;
/** How long a write beside a burst may take. The burst itself takes at least three seconds. */
const QUIET_WRITE_MS = 500;
const BURST_TOPIC = 'burst';
const BURST_BATCH_BYTES = 256 * 1024;
const MEGABIT = 125_000;

export interface Stage {
  readonly world: SwarmWorld;
  readonly clients: SteadyClients;
  readonly random: SimRandom;
}

export const createSlowDisks = scenarioOf(slowDisks);
export const createSlowLinks = scenarioOf(slowLinks);
export const createSilentBroker = scenarioOf(silentBroker);

export function scenarioOf(
  fault: (stage: Stage) => Promise<void>,
): (world: SwarmWorld) => Scenario {
  return (world) => {
    const clients = new SteadyClients(world);
    const random = world.simulation.random('swarm/gray-failure');
    return {
      start: () => [],
      runAlone: () => clients.during(() => fault({ world, clients, random })),
    };
  };
}

/**
 * Slows down one disk or all of them. In half of the runs with all disks slow, a broker then dies,
 * so that the others must elect leaders on slow disks.
 */
async function slowDisks({ world, clients, random }: Stage): Promise<void> {
  const { fleet, simulation, checks } = world;
  const syncMs = random.integer(300, SYNC_MS_MAX);
  const one = pickBroker(world, random);
  const areAllSlow = random.chance(0.8);
  const disks = (areAllSlow ? fleet.ids : [one]).map((id) => simulation.disk(hostOf(id)));
  const fault = `${syncMs} ms per sync on ${areAllSlow ? 'all disks' : `broker ${one}`}`;
  simulation.trace(`swarm: ${fault}`);
  world.scenarioFaults['slow-disks'] += 1;
  const epochs = epochsOf(world);
  for (const disk of disks) disk.syncDelayMs = syncMs;
  const writeMs = areAllSlow ? SYNCS_PER_WRITE * syncMs : FAILOVER_MS;
  await clients.check(30_000, { fault, ms: writeMs });
  if (areAllSlow) checks.progress.keptLeaders(fault, epochs, epochsOf(world));
  if (areAllSlow && random.chance(0.5)) {
    fleet.kill(one, random.chance(0.5) ? 'power' : 'process');
    const ms = FAILOVER_MS + writeMs + SYNCS_PER_ELECTION * syncMs;
    await clients.check(ms + 5000, { fault: `${fault}, and broker ${one} dead`, ms });
  }
  for (const disk of disks) disk.syncDelayMs = 0;
}

/** Limits the bandwidth between the brokers, and sends several seconds' worth of it to another topic. */
async function slowLinks({ world, clients, random }: Stage): Promise<void> {
  const { fleet, simulation, checks } = world;
  const partitionCount = random.integer(1, 6);
  await fleet.broker(1).createTopic({ name: BURST_TOPIC, partitionCount, replicationFactor: 3 });
  await clients.check(1000);
  const megabits = random.integer(16, 64);
  const bytesPerSecond = megabits * MEGABIT;
  const burstBytes = random.integer(3, 6) * bytesPerSecond;
  const fault = `a burst of ${burstBytes} bytes on links of ${megabits} Mbit/s`;
  simulation.trace(`swarm: ${fault}`);
  world.scenarioFaults['saturated-links'] += 1;
  const epochs = epochsOf(world);
  const limit = { fault, ms: QUIET_WRITE_MS };
  for (const from of fleet.ids) {
    for (const to of fleet.ids) {
      simulation.network.link(hostOf(from), hostOf(to)).bytesPerSecondMax = bytesPerSecond;
    }
  }
  const sending = new Set<number>();
  for (let producers = random.integer(1, 4), n = 0; n < producers; n += 1) {
    sending.add(n);
    void burst(world, n, burstBytes / producers)
      .catch((error: unknown) => noteBroken(world, error))
      .finally(() => sending.delete(n));
  }
  do await clients.check(2000, limit);
  while (sending.size > 0);
  checks.progress.keptLeaders(fault, epochs, epochsOf(world));
  await fleet.broker(1).deleteTopic(BURST_TOPIC);
}

async function burst(world: SwarmWorld, number: number, bytes: number): Promise<void> {
  const producer = new ClientWorkload(world, `burst-${number}`).kafka.producer();
  await producer.connect();
  const messages = [{ value: new Uint8Array(BURST_BATCH_BYTES) }];
  const length = Math.ceil(bytes / BURST_BATCH_BYTES);
  await Promise.all(Array.from({ length }, () => producer.send({ topic: BURST_TOPIC, messages })));
  await producer.disconnect();
}

/** Freezes a broker or cuts its power. Either way, its connections stay open. */
async function silentBroker({ world, clients, random }: Stage): Promise<void> {
  const id = pickBroker(world, random);
  const isFrozen = random.chance(0.5);
  const silentMs = random.integer(6000, 20_000);
  const fault = `broker ${id} ${isFrozen ? 'frozen' : 'without power'}`;
  await clients.check(random.integer(100, 5000));
  world.simulation.trace(`swarm: ${fault}`);
  world.scenarioFaults['silent-broker'] += 1;
  if (isFrozen) world.fleet.suspend(id, silentMs);
  else world.fleet.kill(id, 'power');
  await clients.check(silentMs, { fault, ms: FAILOVER_MS });
  world.fleet.startDown();
  await clients.check(10_000);
}

function pickBroker({ fleet }: SwarmWorld, random: SimRandom): number {
  return fleet.ids[random.integer(1, fleet.ids.length) - 1]!;
}

export function epochsOf({ fleet }: SwarmWorld): ReadonlyMap<string, number> {
  const epochs = new Map<string, number>();
  for (const { options, raft } of fleet.up.flatMap((id) => fleet.replicas(id))) {
    epochs.set(options.name, Math.max(epochs.get(options.name) ?? 0, raft.currentTerm));
  }
  return epochs;
}
