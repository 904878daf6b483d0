/**
 * One randomized test of `cluster recover` on brokers with seeds. A majority loses its disks. The
 * operator then interrupts the command, restarts any broker at any time, and runs the command again
 * with only `--yes` against any broker, whether or not a message suggests it, until the lost brokers
 * are replaced. In the end the brokers are only started. Whatever a survivor held must be readable,
 * unless the operator has named it.
 */
import assert from 'node:assert/strict';
import { recoverCluster } from '../../src/broker/admin-operation-registry.ts';
import { objectionTo } from '../../src/cli/lost-brokers.ts';
import { Archiver } from '../../src/features/archive/archiver.ts';
import { BrokerError } from '../../src/model/errors.ts';
import { offset, type NodeId } from '../../src/model/ids.ts';
import type { SimRandom } from '../../src/sim/sim-random.ts';
import { MemoryBucket } from './memory-bucket.ts';
import { SeededPods, type Pod } from './seeded-pods.ts';
import { batchOf, pause, readAll } from './sim-broker.ts';

const TOPICS = { orders: 3, pair: 2, single: 1 };
const BATCHES = 12;
const VALUE_BYTES = 1000;
/** Copying the logs takes a replacement about half a minute. */
const COPY_BYTES_PER_SECOND = 1500;
const ROUNDS = 12;
const REQUEST_MS_MAX = 15_000;

type Topic = keyof typeof TOPICS;
const NAMES = Object.keys(TOPICS) as Topic[];

class Run {
  readonly world: SeededPods;
  readonly random: SimRandom;
  readonly survivors: Pod[] = [];
  readonly lost: NodeId[] = [];
  /** The values that must be readable in the end. */
  readonly required = new Map<Topic, string[]>(NAMES.map((topic) => [topic, []]));
  /** The survivors that had a replica of each topic. */
  readonly holders = new Map<Topic, Pod[]>();
  readonly events = new Set<string>();
  private count = 0;

  constructor(world: SeededPods) {
    this.world = world;
    this.random = world.simulation.random('scenario');
  }

  anyOf<T>(items: readonly T[]): T | undefined {
    return items.length === 0 ? undefined : items[this.random.integer(0, items.length - 1)];
  }

  anyRunning(): Pod | undefined {
    return this.anyOf(this.world.pods.filter(({ node }) => node !== undefined));
  }

  /** Resolves with undefined if the broker rejects the request, or is killed during it. */
  async request<T>(request: Promise<T>): Promise<T | undefined> {
    const answered = request.catch((error: unknown) => {
      if (!(error instanceof BrokerError)) throw error;
      return undefined;
    });
    const silent = pause(this.world.simulation, REQUEST_MS_MAX).then(() => undefined);
    return Promise.race([answered, silent]);
  }

  async write({ node }: Pod, topic: Topic): Promise<void> {
    const value = `${topic} ${(this.count += 1)}`.padEnd(VALUE_BYTES, '.');
    const records = batchOf(value);
    const request = { topic, partition: 0, records, acks: -1, timeoutMs: 2000 } as const;
    if (await this.request(node!.broker.produce(request))) this.required.get(topic)!.push(value);
  }

  /** Runs the command, and ends it after this many requests. Returns true if it stored a decision. */
  async recover({ node }: Pod, requests: number, named?: readonly NodeId[]): Promise<boolean> {
    const plan = await this.request(node!.broker.ask(recoverCluster, {}));
    if (plan === undefined || (plan.partitionCount === 0 && !plan.isUnfinished)) return false;
    // The next recovery is a first one again, which gives up whoever is down.
    if (named === undefined && this.isReplaced()) return false;
    if (objectionTo(plan, named) !== undefined) {
      this.events.add('refused');
      return false;
    }
    let isStored = false;
    for (let left = requests; left > 0; left -= 1) {
      const lost = named ?? plan.lost;
      const progress = await this.request(node!.broker.ask(recoverCluster, { lost }));
      isStored ||= progress?.isStored === true;
      if (progress?.isUnfinished !== true) break;
      await pause(this.world.simulation, 200);
    }
    return isStored;
  }

  private isReplaced(): boolean {
    return this.world.pods.some(({ node }) =>
      this.lost.every((id) => node?.memberParts.metadata.storedImage.brokerState(id) === 'removed'),
    );
  }

  kill(pod: Pod): void {
    pod.onStep = undefined;
    this.world.kill(pod, this.random.chance(0.5) ? 'power' : 'process');
  }
}

/** Kills the broker at one of its next disk operations or connection attempts. */
function crashSoon(run: Run, pod: Pod): void {
  let steps = run.random.integer(1, 40);
  pod.onStep = () => {
    if ((steps -= 1) === 0) run.world.simulation.after(0, () => run.kill(pod));
  };
}

const ACTIONS: readonly ((run: Run, pod: Pod) => Promise<void> | void)[] = [
  (run, pod) => run.kill(pod),
  (run) => run.kill(run.anyOf(run.survivors) ?? run.world.pods[0]!),
  crashSoon,
  (run) => run.world.start(run.anyOf(run.world.pods)!),
  (run) => run.world.start(...run.world.pods),
  (run) => run.world.start(...run.world.pods.filter((pod) => !run.survivors.includes(pod))),
  async (run, pod) => void (await run.recover(pod, run.random.integer(1, 20))),
  async (run, pod) => {
    const health = await run.request(pod.node!.broker.clusterHealth());
    if (health === undefined || pod.node === undefined) return;
    if (/cluster recover/.test([...health.reasons, ...(health.commands ?? [])].join()))
      await run.recover(pod, Infinity);
  },
  (run, pod) => run.write(pod, run.anyOf(NAMES)!),
];

/** Returns what happened. Four consecutive seeds cover both sizes, with and without an archive. */
export function runInterruptedRecovery(seed: number): Promise<string> {
  const [count, hasArchive] = [seed % 2 === 0 ? 3 : 5, seed % 4 >= 2];
  const world = new SeededPods(seed, count);
  const bucket = new MemoryBucket();
  if (hasArchive) world.createArchive = (modules) => new Archiver(bucket.store(), modules);
  for (const pod of world.pods) {
    Object.assign(pod.settings, {
      'offsets.topic.num.partitions': 2,
      'leader.replication.throttled.rate': COPY_BYTES_PER_SECOND,
      ...(hasArchive && { 'remote.storage.url': 's3://bucket', 'remote.upload.interval.ms': 1000 }),
    });
  }
  return world.run(async () => {
    const run = new Run(world);
    await setUp(run);
    await loseMajority(run, hasArchive);
    await decide(run);
    for (let round = 0; round < ROUNDS; round += 1) {
      const pod = run.anyRunning();
      if (pod === undefined) world.start(run.anyOf(world.pods)!);
      else await run.anyOf(ACTIONS)!(run, pod);
      const isShort = run.random.chance(0.5);
      await pause(world.simulation, run.random.integer(0, isShort ? 500 : 8000));
    }
    if (run.random.chance(0.2)) await nameSurvivor(run);
    await finish(run);
    return [`${count} brokers`, ...(hasArchive ? ['an archive'] : []), ...run.events].join(', ');
  });
}

async function setUp(run: Run): Promise<void> {
  const { world } = run;
  world.start(...world.pods);
  assert.ok(await world.until(() => world.isHealthy()));
  const pod = world.pods[0]!;
  const { broker } = pod.node!;
  for (const name of NAMES) {
    await broker.createTopic({ name, partitionCount: 1, replicationFactor: TOPICS[name] });
    for (let batch = 0; batch < BATCHES; batch += 1) await run.write(pod, name);
    assert.equal(run.required.get(name)!.length, BATCHES);
  }
  const offsets = [{ topic: 'orders', partition: 0, offset: offset(3), metadata: '' }];
  const member = { groupId: 'billing', generationId: -1, memberId: '' };
  await broker.group({ kind: 'commit-offsets', ...member, offsets });
  await pause(world.simulation, 4000);
}

async function loseMajority(run: Run, hasArchive: boolean): Promise<void> {
  const { world, survivors } = run;
  const lost = [...world.pods];
  while (2 * (survivors.length + 1) < world.pods.length)
    survivors.push(...lost.splice(run.random.integer(0, lost.length - 1), 1));
  const { image } = survivors[0]!.node!.memberParts.metadata;
  for (const topic of NAMES) {
    const replicas = image.topic(topic)!.partitions[0]!;
    const holders = survivors.filter(({ meta }) =>
      replicas.some((one) => one.nodeId === meta!.nodeId),
    );
    run.holders.set(topic, holders);
    if (holders.length === 0 && !hasArchive) run.required.set(topic, []);
  }
  run.lost.push(...lost.map(({ meta }) => meta!.nodeId));
  world.wipe(...lost);
  world.start(...lost.filter(() => run.random.chance(0.7)));
  for (const pod of survivors) if (run.random.chance(0.3)) run.kill(pod);
}

/** The first recovery gives up whoever is down, so the operator starts every survivor before it. */
async function decide(run: Run): Promise<void> {
  const { world, random, survivors } = run;
  for (let attempt = 0; ; attempt += 1) {
    assert.ok(attempt < 20, 'the recovery is never stored');
    world.start(...survivors);
    await pause(world.simulation, 8000);
    const pod = run.anyOf(survivors)!;
    // A survivor can crash while the decision is being stored.
    if (attempt === 0 && random.chance(0.3)) crashSoon(run, run.anyOf(survivors)!);
    const isStored = await run.recover(pod, random.integer(1, 8));
    if (isStored || survivors.some((one) => hasFenced(one))) return;
    for (const one of survivors) one.onStep = undefined;
  }
}

function hasFenced({ node }: Pod): boolean {
  const { metadata, host } = node?.memberParts ?? {};
  return metadata?.storedImage.brokers.some(({ nodeId }) => host!.peers.isRemoved(nodeId)) ?? false;
}

/** A survivor loses its disk too, before the replacements have copied everything. */
async function nameSurvivor(run: Run): Promise<void> {
  const { world } = run;
  await startAll(run);
  const isJoined = (pod: Pod) => pod.node?.readiness().length === 0;
  if (!(await world.until(() => world.pods.every(isJoined)))) {
    const reasons = world.pods.map((pod) => pod.node?.readiness() ?? pod.reasons);
    assert.fail(`The replacements do not join: ${JSON.stringify(reasons)}`);
  }
  const pod = run.anyOf(run.survivors)!;
  const named = [pod.meta!.nodeId];
  world.wipe(pod);
  await pause(world.simulation, 8000);
  if (!(await run.recover(run.anyRunning()!, run.random.integer(1, 8), named))) return;
  run.events.add('a survivor named');
  for (const [topic, holders] of run.holders)
    if (holders.every((one) => one === pod)) run.required.set(topic, []);
}

async function startAll({ world }: Run): Promise<void> {
  for (const pod of world.pods) pod.onStep = undefined;
  await pause(world.simulation, 10);
  world.start(...world.pods);
}

async function finish(run: Run): Promise<void> {
  const { world } = run;
  await startAll(run);
  const healthOf = ({ node }: Pod) => node!.broker.clusterHealth();
  const isHealthy = async () =>
    (await world.isHealthy()) && (await healthOf(world.pods[0]!)).isHealthy;
  if (!(await world.until(isHealthy, 300_000))) {
    const reasons = world.pods.map(async (pod) => (pod.node ? await healthOf(pod) : pod).reasons);
    assert.fail(`The cluster does not heal: ${JSON.stringify(await Promise.all(reasons))}`);
  }
  for (const [topic, values] of run.required) {
    const found = await readAll(run.anyRunning()!.node!.broker, topic);
    const missing = values.filter((value) => !found.includes(value));
    assert.equal(missing.length, 0, `${missing.length} of ${values.length} of ${topic} are lost`);
  }
}
