/**
 * Two scenarios in which most of a cluster keeps working, and some brokers could miss what happens.
 * Each runs alone, because it checks progress, and the ordinary faults follow.
 */
import type { Broker } from '../../../broker/broker.ts';
import { BrokerError } from '../../../model/errors.ts';
import { partitionKey } from '../../../model/topic-partition.ts';
import { iterateRecords } from '../../../record/iterate-records.ts';
import { hostOf } from '../../sim-cluster.ts';
import type { SimRandom } from '../../sim-random.ts';
import { batchOf } from '../raw-writers.ts';
import { pause, type SwarmWorld } from '../shared-simulation-state.ts';
import type { Scenario } from './fault-scenario-interface.ts';
import { attempt } from './requests.ts';

const TOPIC = 'changing';
/** An election timeout, and a question to the peers. */
const NOTICE_MS = 1600;
/** From then on, a broker learns that it has missed a change within this time. */
const CHANGE_MS = 400;
/** A silent connection is closed, and then an election follows. */
const AGREEMENT_MS = 6000;
const PROGRESS_MS_MAX = 15_000;

/** A topic grows, or is created again, while one broker has no link to the controller. */
export function createDeadLink(world: SwarmWorld): Scenario {
  const { fleet, simulation } = world;
  const random = simulation.random('swarm/dead-link');
  const runAlone = async (): Promise<void> => {
    const controller = (await fleet.broker(1).describeCluster()).controller!;
    const [stale, healthy] = draw(
      random,
      fleet.ids.filter((id) => id !== controller),
      2,
    ) as [number, number];
    const topic = new ChangingTopic(world, healthy);
    await topic.create([[stale]]);
    const link = draw(random, [stale, controller], 2).map(hostOf) as [string, string];
    if (random.chance(0.3)) simulation.network.cut(...link);
    else simulation.network.partition(...link);
    world.scenarioFaults['controller-cut-off'] += 1;
    if (random.chance(0.3)) {
      fleet.kill(stale, 'power');
      fleet.startDown();
    }
    await pause(world, NOTICE_MS + random.integer(0, 2000));
    for (let left = random.integer(1, 4); left > 0; left -= 1) {
      await (random.chance(0.6) ? topic.grow() : topic.recreate());
      await pause(world, CHANGE_MS);
      await topic.write(stale, 0);
      for (const id of fleet.up) await topic.read(id);
    }
    await eventually(world, `broker ${stale} finishes a read`, () => topic.read(stale));
    fleet.heal();
    await checkLeaders(world);
  };
  return { start: () => [], runAlone };
}

/** Two replicas of a partition die, together or in turn, and the third is often its leader. */
export function createDeadPartition(world: SwarmWorld): Scenario {
  const { fleet, simulation } = world;
  const random = simulation.random('swarm/dead-partition');
  const runAlone = async (): Promise<void> => {
    const replicas = draw(random, fleet.ids, 3);
    const victims = random.chance(0.5) ? replicas.slice(1) : draw(random, replicas, 2);
    const others = fleet.ids.filter((id) => !victims.includes(id));
    const topic = new ChangingTopic(world, others[0]!);
    await topic.create([replicas, draw(random, others, 3)]);
    world.scenarioFaults['dead-partition'] += 1;
    for (const id of victims) {
      fleet.kill(id, random.chance(0.5) ? 'power' : 'process');
      await pause(world, random.integer(0, 3000));
    }
    await checkLeaders(world);
    for (const id of others) {
      await eventually(world, `broker ${id} writes`, () => topic.write(id, 1));
      await topic.read(id);
    }
    fleet.startDown();
    await checkLeaders(world);
    for (const id of fleet.ids)
      await eventually(world, `broker ${id} finishes a read`, () => topic.read(id));
  };
  return { start: () => [], runAlone };
}

class ChangingTopic {
  private readonly world: SwarmWorld;
  /** A broker that reaches all others. It makes the changes, and gets the new partitions. */
  private readonly healthy: number;
  private partitionCount = 0;
  private acknowledged: string[] = [];
  private sent = 0;

  constructor(world: SwarmWorld, healthy: number) {
    this.world = world;
    this.healthy = healthy;
  }

  async create(placed: readonly (readonly number[])[]): Promise<void> {
    const request = { name: TOPIC, placed, configs: { 'retention.ms': '-1' } };
    await this.change((broker) => broker.createTopic(request), 'TOPIC_ALREADY_EXISTS');
    while (this.partitionCount < placed.length) await this.fillNextPartition();
  }

  async recreate(): Promise<void> {
    await this.change((broker) => broker.deleteTopic(TOPIC), 'UNKNOWN_TOPIC_OR_PARTITION');
    this.partitionCount = 0;
    this.acknowledged = [];
    await this.create([[this.healthy]]);
  }

  async grow(): Promise<void> {
    const options = { placed: [[this.healthy]] };
    await this.change(
      (broker) => broker.addPartitions(TOPIC, this.partitionCount + 1, options),
      'INVALID_PARTITIONS',
    );
    await this.fillNextPartition();
  }

  async write(id: number, partition: number): Promise<boolean> {
    const value = `record ${(this.sent += 1)}`;
    const request = { topic: TOPIC, partition, records: batchOf([value]), timeoutMs: 1000 };
    const written = this.world.fleet.broker(id).produce({ ...request, acks: -1 });
    if ((await attempt(this.world, 'produce', written)) === undefined) return false;
    this.acknowledged.push(value);
    return true;
  }

  /** Returns false if the read has not finished. */
  async read(id: number): Promise<boolean> {
    const { world } = this;
    const read = await attempt(world, 'read', readTopic(world.fleet.broker(id)));
    if (read !== undefined)
      world.checks.currentAnswers.finishedRead(id, read.response, this.acknowledged);
    return read !== undefined;
  }

  private async fillNextPartition(): Promise<void> {
    await eventually(this.world, 'a new partition takes a write', () =>
      this.write(this.healthy, this.partitionCount),
    );
    this.partitionCount += 1;
  }

  /** `repeated` is the error of a change whose first attempt has succeeded unseen. */
  private change(request: (broker: Broker) => Promise<unknown>, repeated: string): Promise<void> {
    const { world } = this;
    return eventually(world, 'a topic changes', async () => {
      const changed = request(world.fleet.broker(this.healthy)).catch((error: unknown) => {
        if (!(error instanceof BrokerError) || error.errorName !== repeated) throw error;
      });
      return (await attempt(world, 'topic change', changed)) !== undefined;
    });
  }
}

/** A topic that is reported as unknown counts as read, without a record. */
async function readTopic(broker: Broker): Promise<string[]> {
  const { error, partitions } = (await broker.describeTopics([TOPIC]))[0]!;
  if (error?.name === 'LEADER_NOT_AVAILABLE') throw new BrokerError(error.name);
  const values: string[] = [];
  for (const { partition } of partitions) {
    for (let [offset, end] = [0, 1]; offset < end;) {
      const request = { topic: TOPIC, partition, offset, bytesMin: 1, bytesMax: 1 << 20 };
      const { batches, highWatermark } = await broker.fetch({ ...request, waitMsMax: 0 });
      end = highWatermark;
      for (const record of batches.flatMap((batch) => [...iterateRecords(batch)])) {
        values.push(new TextDecoder().decode(record.value ?? undefined));
        offset = record.offset + 1;
      }
    }
  }
  return values;
}

async function checkLeaders(world: SwarmWorld): Promise<void> {
  const { fleet, checks } = world;
  await pause(world, AGREEMENT_MS);
  // A leader may return to its preferred broker at any moment, so only a lasting one is compared.
  const leaders = () =>
    new Map(
      fleet.up.flatMap((id) =>
        fleet
          .replicas(id)
          .filter(({ isLeader }) => isLeader)
          .map(({ key }) => [key, id] as const),
      ),
    );
  const before = leaders();
  await pause(world, CHANGE_MS);
  const views = await Promise.all(
    fleet.up.map(async (id) => ({ id, topics: await fleet.broker(id).describeTopics() })),
  );
  await pause(world, CHANGE_MS);
  const after = leaders();
  for (const { id, topics } of views) {
    for (const { name, topicId, partitions } of topics) {
      for (const { partition, leader } of partitions) {
        const key = partitionKey({ topicId: topicId!, partition });
        if (before.get(key) === after.get(key))
          checks.currentAnswers.namedLeader(id, `${name}/${partition}`, leader, after.get(key));
      }
    }
  }
}

async function eventually(
  world: SwarmWorld,
  what: string,
  succeeds: () => Promise<boolean>,
): Promise<void> {
  const { simulation, checks } = world;
  const startedMs = simulation.now;
  while (!(await succeeds())) {
    checks.liveness.waited(what, simulation.now - startedMs, {
      ms: PROGRESS_MS_MAX,
      problem: 'every attempt fails',
    });
    await pause(world, 100);
  }
}

function draw(random: SimRandom, ids: readonly number[], count: number): number[] {
  const left = [...ids];
  return Array.from(
    { length: count },
    () => left.splice(random.integer(0, left.length - 1), 1)[0]!,
  );
}
