/**
 * A simulation scenario with brokers in three racks. While an operator creates partitions, entire
 * racks crash, lose power or are cut off from the network. Finally, one rack is lost permanently,
 * and the cluster must keep working.
 */
import type { TopicDescription } from '../../../api/broker-api.ts';
import type { Broker } from '../../../broker/broker.ts';
import { sharesRack, type Placement } from '../../checkers/rack-spread.ts';
import { hostOf } from '../../sim-cluster.ts';
import type { SimRandom } from '../../sim-random.ts';
import { batchOf } from '../raw-writers.ts';
import { pause, type SwarmWorld } from '../shared-simulation-state.ts';
import { attempt } from './requests.ts';
import type { Scenario } from './fault-scenario-interface.ts';

const RACKS = ['rack-a', 'rack-b', 'rack-c'];
/**
 * The ways in which a rack can fail. Brokers in other racks notice a crash immediately, because the
 * connections close. They take several seconds to notice a loss of power or uplink.
 */
const OUTAGES = ['crashes', 'crashes', 'loses power', 'loses its uplink'] as const;
const TOPICS_MAX = 3;
const SAMPLE_MS = 5;
/**
 * How long to wait for the set of metadata voters to settle. The controller reviews it once a
 * second.
 */
const VOTERS_SETTLED_MS = 1100;
const FAILOVER_MS_MAX = 10_000;

export function rackOf(broker: number): string {
  return RACKS[(broker - 1) % RACKS.length]!;
}

export function createRacks(world: SwarmWorld): Scenario {
  return {
    start: () => [failRacks(world), createPartitions(world)],
    check: () => checkHealthReport(world),
    finish: () => loseRack(world),
  };
}

function drawRack({ fleet }: SwarmWorld, random: SimRandom): readonly number[] {
  const rack = RACKS[random.integer(0, RACKS.length - 1)];
  return fleet.ids.filter((id) => rackOf(id) === rack);
}

async function failRacks(world: SwarmWorld): Promise<void> {
  const { fleet, simulation } = world;
  const random = simulation.random('swarm/rack-outages');
  await pause(world, random.integer(0, 500));
  while (!world.isRepairing) {
    const rack = drawRack(world, random);
    const ms = random.integer(1000, 3000);
    const outage = OUTAGES[random.integer(0, OUTAGES.length - 1)]!;
    simulation.trace(`swarm: ${rackOf(rack[0]!)} ${outage}`);
    world.scenarioFaults['rack-outage'] += 1;
    // Collect only the links that leave the rack, because the brokers of a rack that loses its
    // uplink can still reach each other.
    const outside = fleet.ids.filter((id) => !rack.includes(id));
    const links = rack.flatMap((id) =>
      outside.map((other) => [hostOf(id), hostOf(other)] as const),
    );
    const isCutOff = outage === 'loses its uplink';
    if (outage === 'crashes') for (const id of rack) fleet.kill(id, 'process');
    if (isCutOff) for (const link of links) simulation.network.partition(...link);
    else for (const id of rack) fleet.takeOffline(id, 'off', ms);
    await pause(world, ms);
    if (world.isRepairing) return;
    if (isCutOff) for (const link of links) simulation.network.heal(...link);
    fleet.callBack();
    fleet.startDown();
    await pause(world, random.integer(200, 2000));
  }
}

async function createPartitions(world: SwarmWorld): Promise<void> {
  const random = world.simulation.random('swarm/rack-operator');
  for (let created = 0, n = 0; created < TOPICS_MAX; n += 1) {
    await pause(world, random.integer(200, 1200));
    if (world.isRepairing) return;
    const broker = world.fleet.pick(random);
    if (broker === undefined) continue;
    const name = `placed-${n}`;
    const request = { name, partitionCount: 1, replicationFactor: 3 };
    if (!(await place(world, broker, [name, 0], () => broker.createTopic(request)))) continue;
    created += 1;
    const next = random.chance(0.4) ? world.fleet.pick(random) : undefined;
    if (next !== undefined) await place(world, next, [name, 1], () => next.addPartitions(name, 2));
  }
}

/**
 * Sends a request that creates this partition, and checks the partition's replica placement.
 * Returns false if the outcome of the request is unknown.
 */
async function place(
  world: SwarmWorld,
  broker: Broker,
  [topic, partition]: readonly [string, number],
  send: () => Promise<unknown>,
): Promise<boolean> {
  let racksDown = await countRacksDown(world);
  const sent = attempt(world, 'new partition', send());
  const done = sent.then(() => true);
  for (let isDone = false; !isDone;) {
    isDone = await Promise.race([done, pause(world, SAMPLE_MS).then(() => false)]);
    racksDown = Math.max(racksDown, await countRacksDown(world));
  }
  if ((await sent) === undefined) return false;
  const described = await attempt(world, 'describe', broker.describeTopics([topic]));
  const placement = placementsOf(described?.response ?? [])[partition];
  if (placement !== undefined) world.checks.rackSpread.placed(placement, racksDown);
  return true;
}

/**
 * Counts the racks that the controller cannot reach. Unless exactly one controller is running, all
 * racks count as unreachable.
 */
async function countRacksDown({ fleet }: SwarmWorld): Promise<number> {
  const controllers = fleet.up.filter((id) => fleet.leadsAny(id, true));
  if (controllers.length !== 1) return RACKS.length;
  const { brokers } = await fleet.broker(controllers[0]!).describeCluster();
  const reached = brokers.filter(({ isConnected }) => isConnected);
  return RACKS.length - new Set(reached.map(({ nodeId }) => rackOf(nodeId))).size;
}

function placementsOf(topics: readonly TopicDescription[]): Placement[] {
  return topics.flatMap(({ name, partitions }) =>
    partitions.map(({ partition, replicas }) => ({
      partition: `${name}/${partition}`,
      racks: replicas.map(rackOf),
    })),
  );
}

async function checkHealthReport({ fleet, checks }: SwarmWorld): Promise<void> {
  const broker = fleet.broker(1);
  const { problems = [] } = await broker.clusterHealth();
  const placements = placementsOf(await broker.describeTopics());
  checks.rackSpread.reported(
    placements,
    problems.some(({ kind }) => kind === 'rack-shared'),
  );
}

/**
 * Powers off one rack, and checks that the metadata partition and every partition with replicas in
 * different racks still accept writes.
 */
async function loseRack(world: SwarmWorld): Promise<void> {
  const { fleet, simulation, checks } = world;
  const random = simulation.random('swarm/rack-loss');
  await pause(world, VOTERS_SETTLED_MS);
  const rack = drawRack(world, random);
  const topics = await fleet.broker(1).describeTopics();
  for (const id of rack) fleet.kill(id, 'power');
  const broker = fleet.pick(random)!;
  const startedMs = simulation.now;
  const retry = async (what: string, send: () => Promise<unknown>): Promise<void> => {
    while ((await attempt(world, what, send())) === undefined) {
      const problem = `${what} fails after the loss of ${rackOf(rack[0]!)}`;
      const bound = { ms: FAILOVER_MS_MAX, problem };
      checks.liveness.waited('writable', simulation.now - startedMs, bound);
      await pause(world, 100);
    }
  };
  for (const described of topics) {
    const { name: topic } = described;
    for (const [partition, placement] of placementsOf([described]).entries()) {
      if (sharesRack(placement)) continue;
      const request = { topic, partition, acks: -1, timeoutMs: 1000 } as const;
      await retry(`a write to ${placement.partition}`, () =>
        broker.produce({ ...request, records: batchOf(['last']) }),
      );
    }
  }
  const change = { 'segment.bytes': '100000' };
  await retry('a config change', () => broker.alterTopicConfig(topics[0]!.name, change));
}
