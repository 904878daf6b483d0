/**
 * One randomized test of the advice. An operator (operator.ts) recovers a cluster on a wrong guess:
 * the lost brokers are only cut off or stopped, the survivor is stale, or two survivors are recovered
 * separately. The command may be interrupted or run twice. Two days later, every acknowledged record
 * that any disk or the archive had must be readable, restorable or exported, and every record that
 * is written after the recovery must reach the group and the queue.
 */
import assert from 'node:assert/strict';
import { DATA_DIRECTORY, hostOf } from '../../src/sim/sim-cluster.ts';
import type { SimRandom } from '../../src/sim/sim-random.ts';
import { SMALL_SEGMENTS, TIERED, withArchive, type ArchiveWorld } from './archive-world.ts';
import { copyDirectory, removeDirectory } from './directory-copy.ts';
import { BrokerClient, Operator } from './operator.ts';
import { committedOffset } from './transfers.ts';

const DAY_MS = 86_400_000;
const OPTIONS = {
  brokers: 3,
  settings: {
    'remote.upload.interval.ms': 1000,
    'remote.delete.delay.ms': DAY_MS,
    'raft.tick.ms': 100,
    'raft.heartbeat.ms': 300,
  },
};
const TOPICS = ['orders', 'tiered', 'single', 'late'];

class Run {
  readonly world: ArchiveWorld;
  readonly random: SimRandom;
  readonly operator: Operator;
  readonly survivor: number;
  readonly others: readonly [number, number];
  /** The acknowledged values that must not be lost. */
  readonly required: string[] = [];
  readonly topics = TOPICS.slice(0, 3);
  private count = 0;

  constructor(world: ArchiveWorld) {
    this.world = world;
    this.random = world.simulation.random('scenario');
    this.operator = new Operator(world, TOPICS);
    this.survivor = this.random.integer(1, 3);
    this.others = [1, 2, 3].filter((id) => id !== this.survivor) as [number, number];
  }

  at(id: number): BrokerClient {
    return new BrokerClient(this.world, id);
  }

  /** Writes a few batches to each of these topics that has a leader on the side of broker `id`. */
  async write(id: number, topics: readonly string[] = this.topics): Promise<string[]> {
    const values: string[] = [];
    for (const topic of topics) {
      const [described] = await this.at(id).use((one) => one.describeTopics([topic]));
      if (topic === 'single' && described!.partitions[0]!.leader === undefined) continue;
      for (let batches = this.random.integer(1, 8); batches > 0; batches -= 1) {
        const batch = [1, 2].map(() => `${topic} ${(this.count += 1)}`.padEnd(100, '.'));
        await this.at(id).send(topic, ...batch);
        values.push(...batch);
      }
    }
    this.required.push(...values);
    return values;
  }

  /** Leaves the survivor behind: the others acknowledge records, and perhaps create a topic. */
  async getAhead(): Promise<void> {
    const [id] = this.others;
    await this.world.sleep(4000);
    if (this.random.chance(0.6)) {
      const topic = { name: 'late', partitionCount: 1, replicationFactor: 2 };
      await this.at(id).use((broker) => broker.createTopic(topic));
      await this.write(id, ['late']);
    }
    await this.write(id);
  }

  cutOff(id: number, others: readonly number[]): void {
    for (const other of others) this.world.simulation.network.partition(hostOf(id), hostOf(other));
  }

  /** Destroys the disks, once the archive has their records. */
  async destroy(ids: readonly number[]): Promise<void> {
    const { world } = this;
    await world.sleep(3000);
    for (const id of ids) {
      world.cluster.kill(id, 'power');
      world.simulation.disk(hostOf(id)).loseDirectory(DATA_DIRECTORY);
    }
  }

  async recover(id: number): Promise<void> {
    const { world, random, operator } = this;
    await world.sleep(5000);
    if (random.chance(0.5)) {
      await operator.recover(id, random.integer(1, 6));
      if (random.chance(0.5)) {
        world.cluster.kill(id, 'power');
        await operator.start(id);
      }
      const { recovery } = world.cluster.node(id).broker.context;
      return world.until('the recovery has finished', () => !recovery.isUnfinished);
    }
    for (let runs = random.integer(1, 2); runs > 0; runs -= 1)
      assert.equal(await operator.recover(id), undefined);
  }
}

/** Each situation returns a broker of the cluster that continues. */
const SITUATIONS: Readonly<Record<string, (run: Run) => Promise<number>>> = {
  'the lost brokers are only cut off from the survivor': async (run) => {
    const { world, operator, survivor, others } = run;
    run.cutOff(survivor, others);
    await run.getAhead();
    await operator.recover(survivor);
    world.simulation.network.heal();
    return survivor;
  },
  'the lost brokers are cut off from the operator too': async (run) => {
    const { world, operator, survivor, others } = run;
    run.cutOff(survivor, others);
    for (const id of others) operator.hidden.add(id);
    await run.getAhead();
    await run.recover(survivor);
    await run.write(others[0]);
    await run.write(survivor);
    await world.sleep(run.random.integer(0, 3000));
    world.simulation.network.heal();
    await world.until('the fenced brokers exit', () => world.cluster.nodes.length === 1);
    return survivor;
  },
  'the lost brokers are only stopped, and the survivor is stale': async (run) => {
    const { world, operator, survivor, others } = run;
    world.cluster.kill(survivor);
    await run.getAhead();
    await world.sleep(run.random.integer(0, 2000));
    for (const id of others) world.cluster.kill(id, 'power');
    await operator.start(survivor);
    await run.recover(survivor);
    await run.write(survivor);
    for (const id of others) await operator.start(id);
    await world.until('the fenced brokers exit', () => world.cluster.nodes.length === 1);
    return survivor;
  },
  'two disks are lost, and the survivor is stale': async (run) => {
    const { world, operator, survivor, others } = run;
    await world.sleep(2000);
    world.cluster.kill(survivor);
    await run.getAhead();
    await run.destroy(others);
    await operator.start(survivor);
    await run.recover(survivor);
    // The archive counts as a replica, so none of this needs a restore.
    const readable = await readAll(run.at(survivor), run.topics);
    assertHas(
      readable,
      run.required.filter((value) => !value.startsWith('late')),
      'readable',
    );
    return survivor;
  },
  'two survivors are recovered separately': async (run) => {
    const { world, operator, survivor, others } = run;
    const [lost, rival] = others;
    await run.destroy([lost]);
    run.cutOff(survivor, [rival]);
    for (const [id, other] of [
      [survivor, rival],
      [rival, survivor],
    ] as const) {
      operator.hidden.clear();
      operator.hidden.add(other);
      await run.recover(id);
      await run.write(id);
    }
    world.simulation.network.heal();
    await world.until('one of them exits', () => world.cluster.nodes.length === 1);
    return Math.min(survivor, rival);
  },
  'old copies of all directories are put back': async (run) => {
    const { world, operator, survivor } = run;
    const withAllStopped = async (change: typeof copyDirectory): Promise<void> => {
      for (const id of world.cluster.ids) await world.cluster.stopBroker(id);
      for (const disk of world.cluster.ids.map((id) => world.simulation.disk(hostOf(id))))
        await change({ disk, path: DATA_DIRECTORY }, { disk, path: '/copy' });
      for (const id of world.cluster.ids) await operator.start(id);
    };
    await withAllStopped(copyDirectory);
    await run.getAhead();
    await world.sleep(3000);
    await withAllStopped(async (data, copy) => {
      await removeDirectory(data);
      await copyDirectory(copy, data);
    });
    await world.sleep(run.random.integer(3000, 5000));
    await run.write(survivor);
    return survivor;
  },
};

/** Returns the name of the seed's situation. Consecutive seeds cover all of them. */
export function runWrongGuessScenario(seed: number): Promise<string> {
  const [name, situation] = Object.entries(SITUATIONS)[seed % Object.keys(SITUATIONS).length]!;
  return withArchive({ ...OPTIONS, seed }, async (world) => {
    const run = new Run(world);
    const { operator } = run;
    await setUp(run);
    const id = await situation(run);
    await operator.followAdvice(id);

    const client = run.at(id);
    const later = await run.write(id, ['orders']);
    const from = await committedOffset(client, 'billing');
    const rows = (await client.read('orders')).filter(([offset]) => offset >= from);
    assertHas(
      rows.map(([, , value]) => value!),
      later,
      'delivered to the group',
    );
    const jobs = Array.from({ length: 20 }, (_, n) => `later job ${n}`);
    await client.send('jobs', ...jobs);
    assertHas(await client.work(), jobs, 'delivered to the queue');

    const catalogs = world.bucket.keys().filter((key) => /^[^/]+\/catalog\//.test(key));
    for (let day = 0; day < 2; day += 1) {
      world.simulation.skip(DAY_MS);
      await world.sleep(8000);
    }
    const kept = catalogs.filter((key) => world.bucket.objects.has(key));
    assert.ok(kept.length <= 1, 'the delete delay has passed');
    for (const command of operator.notes) await operator.restore(id, command);
    const existing = (await client.use((one) => one.describeTopics())).map((one) => one.name);
    const readable = await readAll(
      client,
      TOPICS.filter((topic) => existing.includes(topic)),
    );
    assertHas([...readable, ...operator.saved], run.required, 'readable, restorable or exported');
    return name;
  });
}

async function setUp(run: Run): Promise<void> {
  const { world, random } = run;
  await world.create('orders', SMALL_SEGMENTS);
  await world.create('tiered', TIERED);
  for (const [name, configs] of [
    ['single', TIERED],
    ['jobs', { 'remote.log.copy.disable': 'true' }],
  ] as const) {
    const placed = [[random.integer(1, 3)]];
    await world.use((broker) => broker.createTopic({ name, placed, configs }));
  }
  await run.write(1);
  const offset = await world.offset('orders', 'latest');
  const offsets = [{ topic: 'orders', partition: 0, offset, metadata: '' }];
  const commit = { groupId: 'billing', generationId: -1, memberId: '', offsets };
  await world.use((broker) => broker.group({ kind: 'commit-offsets', ...commit }));
  await run.at(1).send('jobs', ...Array.from({ length: 10 }, (_, n) => `job ${n}`));
  await run.at(1).work(['job 2']);
}

async function readAll(client: BrokerClient, topics: readonly string[]): Promise<string[]> {
  const values: string[] = [];
  for (const topic of topics) values.push(...(await client.values(topic)));
  return values;
}

function assertHas(found: readonly string[], wanted: readonly string[], what: string): void {
  const missing = wanted.filter((value) => !found.includes(value));
  const names = missing.map((value) => value.replace(/\.+$/, '')).join(', ');
  assert.ok(
    missing.length === 0,
    `${missing.length} of ${wanted.length} records are not ${what}: ${names}`,
  );
}
