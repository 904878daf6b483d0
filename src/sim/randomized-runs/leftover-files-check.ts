/**
 * Checks that once the cluster is healthy, no broker has files of partitions that it should not
 * host.
 */
import { DATA_DIRECTORY, hostOf } from '../cluster.ts';
import { toleratedProblemsOf } from './expected-errors-after-corruption.ts';
import { pause, type SwarmWorld } from './shared-simulation-state.ts';

/**
 * How long brokers get to delete leftover files. This allows for a deletion that hit a full disk,
 * which is retried after five seconds.
 */
const REMOVED_MS_MAX = 15_000;
const PARTITION = /^(.+)-(\d+)$/;
const STRAY = /^(.{22})-\d+\.stray$/;
const OWN = '__cluster_metadata';

export async function checkLeftovers(world: SwarmWorld): Promise<void> {
  const startedMs = world.simulation.now;
  for (;;) {
    const { healthy } = toleratedProblemsOf(world);
    const found = (await Promise.all(healthy.map((id) => leftoversOf(world, id)))).flat();
    const waitedMs = world.simulation.now - startedMs;
    world.checks.liveness.waited('tidy', waitedMs, { ms: REMOVED_MS_MAX, problem: found[0] });
    if (found.length === 0) return;
    await pause(world, 100);
  }
}

async function leftoversOf({ simulation, fleet }: SwarmWorld, id: number): Promise<string[]> {
  const topics = await fleet.broker(id).describeTopics();
  const names = (await simulation.disk(hostOf(id)).list(DATA_DIRECTORY)).map(({ name }) => name);
  const isKnown = (name: string): boolean => {
    const [, strayOf] = STRAY.exec(name) ?? [];
    if (strayOf !== undefined) return topics.some(({ topicId }) => topicId === strayOf);
    const [, topic, partition] = PARTITION.exec(name) ?? [];
    if (topic === undefined || topic === OWN) return true;
    const replicas = topics.find((one) => one.name === topic)?.partitions[Number(partition)]
      ?.replicas;
    return replicas?.some((one) => one === id) === true;
  };
  return names
    .filter((name) => !isKnown(name))
    .map((name) => `broker ${id} still has files of ${name}`);
}
