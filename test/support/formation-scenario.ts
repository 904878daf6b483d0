/**
 * One randomized test of forming a new cluster. The brokers (pods) start while faults are being
 * injected. The test then writes some records and injects more faults. Throughout the run,
 * SeededPods checks that the brokers never form two separate clusters.
 */
import { batchOf, pause, readAll } from './sim-broker.ts';
import { SeededPods, type Lookup, type Pod } from './seeded-pods.ts';

/**
 * How long faults are injected while the cluster forms. This is long enough for a bug to create a
 * second cluster.
 */
const FOUNDING_FAULTS_MS = 8000;
const RUNNING_FAULTS_MS = 6000;
const RECORDS = ['tea', 'coffee'];

export type Outcome = 'healed' | 'lost-majority';

/** Rejects if an invariant is violated, or if a cluster that kept its majority does not heal. */
export async function runFormation(seed: number): Promise<Outcome> {
  const world = new SeededPods(seed, seed % 5 === 0 ? 5 : 3);
  const { pods, simulation } = world;
  // Set advertised.host in only half of the runs. In the other half, each broker has to work out
  // which of the seed addresses is its own.
  if (seed % 2 === 0) for (const pod of pods) pod.settings['advertised.host'] = pod.name;
  try {
    return await world.run(async () => {
      const first = await recover(world, await injectFaults(world, FOUNDING_FAULTS_MS));
      if (first === 'lost-majority') return first;
      const { broker } = pods[0]!.node!;
      await broker.createTopic({ name: 'orders', partitionCount: 1, replicationFactor: 3 });
      const records = batchOf(...RECORDS);
      await broker.produce({ topic: 'orders', partition: 0, records, acks: -1, timeoutMs: 5000 });
      const { clusterId } = pods[0]!.meta!;
      const wiped = await injectFaults(world, RUNNING_FAULTS_MS);
      const second = await recover(world, wiped);
      if (pods[0]!.meta!.clusterId === clusterId) {
        const read = await readAll(pods[0]!.node!.broker, 'orders');
        if (read.join() !== RECORDS.join()) throw new Error(`records were lost: ${read.join()}`);
      } else if (second === 'healed' && wiped.size < pods.length) {
        throw new Error('a new cluster replaced one that still had a disk');
      }
      return second;
    });
  } catch (error) {
    const waiting = pods.map(({ name, reasons }) => `${name}: ${reasons.join(' ')}`);
    const report = [...simulation.traceLines.slice(-60), ...waiting].join('\n');
    throw new Error(`seed ${seed}: ${String(error)}\n${report}`, { cause: error });
  }
}

/**
 * Starts all pods and waits for a healthy cluster. If at most one disk was lost, the cluster must
 * recover on its own. If more were lost and the cluster does not recover, this does what an
 * operator would do: it wipes all disks and forms a new cluster.
 */
async function recover(world: SeededPods, wiped: ReadonlySet<Pod>): Promise<Outcome> {
  const mustHeal = wiped.size <= 1;
  world.start(...world.pods);
  if (await world.until(() => world.isHealthy(), mustHeal ? 90_000 : 8000)) return 'healed';
  if (mustHeal) throw new Error('the cluster did not recover');
  world.wipe(...world.pods);
  world.start(...world.pods);
  if (await world.until(() => world.isHealthy())) return 'lost-majority';
  throw new Error('the empty brokers did not form a cluster');
}

/** Resolves with the pods that lost their disks. */
async function injectFaults(world: SeededPods, periodMs: number): Promise<ReadonlySet<Pod>> {
  const { pods, simulation } = world;
  const random = simulation.random('faults');
  const anyPod = (): Pod => pods[random.integer(0, pods.length - 1)]!;
  const wiped = new Set<Pod>();
  /** The names of the wiped pods for which DNS lookups fail, both to and from the other pods. */
  const isolated = new Set<string>();
  let isOver = false;
  const later = (maxMs: number, act: () => void): void =>
    simulation.after(random.integer(0, maxMs), () => isOver || act());
  const crash = (pod: Pod, losesDisk: boolean): void => {
    if (losesDisk) wiped.add(pod);
    if (losesDisk && random.integer(0, 2) === 0) isolated.add(pod.name);
    if (losesDisk) world.wipe(pod);
    else world.kill(pod, random.integer(0, 1) === 0 ? 'process' : 'power');
    later(random.integer(0, 2) === 0 ? 4000 : 100, () => world.start(pod));
  };
  /**
   * Schedules a crash of the pod, which also wipes its disk if `losesDisk` is true. One of three
   * triggers is chosen at random:
   *
   * - A random delay has passed.
   * - The pod has made a random number of disk operations and connection attempts.
   * - The pod has just formatted its disk.
   */
  const schedule = (pod: Pod, losesDisk: boolean): void => {
    const strike = (maxMs: number): void => later(maxMs, () => crash(pod, losesDisk));
    const trigger = random.integer(0, 2);
    let steps = random.integer(1, 90);
    if (trigger === 0) strike(periodMs / 2);
    else if (trigger === 1) pod.onStep = () => void ((steps -= 1) === 0 && strike(0));
    else {
      pod.onFormatted = () => {
        pod.onFormatted = undefined;
        if (random.integer(0, 1) === 0) delayNewsOf(pod);
        strike(800);
      };
    }
  };
  const hiddenUntilMs = new Map<string, number>();
  const hide = (from: Pod, to: Pod, forMs: number): void =>
    void hiddenUntilMs.set(`${from.name} ${to.name}`, simulation.now + forMs);
  /**
   * Keeps the other pods from acting on this pod's status right away. For one second, DNS lookups
   * of every pod except this one fail slowly. That is enough to delay them, because a pod queries
   * all seeds at once and waits for every query to finish.
   */
  const delayNewsOf = (pod: Pod): void => {
    const others = pods.filter((other) => other !== pod);
    for (const from of pods) for (const to of others) hide(from, to, 1000);
  };

  for (let left = random.integer(0, 3); left > 0; left -= 1) {
    hide(anyPod(), anyPod(), random.integer(0, 5000));
  }
  world.resolve = (from, host): Lookup => {
    if (isolated.has(from.name) !== isolated.has(host)) return { failsAfterMs: 50 };
    if (simulation.now >= (hiddenUntilMs.get(`${from.name} ${host}`) ?? 0)) return { host };
    // Sometimes simulate a stale DNS record that points to the wrong pod. Do this only if
    // `advertised.host` is set, because brokers need that setting to detect the mistake.
    const isStale = 'advertised.host' in from.settings && random.integer(0, 5) === 0;
    if (isStale) return { host: anyPod().name };
    return { failsAfterMs: random.integer(0, 1) === 0 ? 3950 : random.integer(0, 3950) };
  };
  for (const pod of pods) later(random.integer(0, 3) === 0 ? 3000 : 300, () => world.start(pod));
  for (let left = random.integer(0, 3); left > 0; left -= 1) schedule(anyPod(), false);
  for (let left = random.integer(0, 2); left > 0; left -= 1) {
    schedule(random.integer(0, 2) === 0 ? pods[0]! : anyPod(), true);
  }
  for (let left = random.integer(0, 2); left > 0; left -= 1) {
    const [from, to, ms] = [anyPod().name, anyPod().name, random.integer(100, 5000)];
    later(periodMs / 2, () => simulation.network.stall(from, to, ms));
  }

  await pause(simulation, periodMs);
  isOver = true;
  world.resolve = (_from, host) => ({ host });
  for (const pod of pods) Object.assign(pod, { onStep: undefined, onFormatted: undefined });
  simulation.network.heal();
  return wiped;
}
