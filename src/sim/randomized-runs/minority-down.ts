/**
 * Checks that the cluster makes progress within a time limit while a minority of the brokers is
 * down or disconnected. The other brokers are repaired first. Then every partition with a majority
 * of its replicas on those brokers must accept records, and a topic admin request must succeed.
 */
import { clearFaults } from './final-checks.ts';
import { pause, type SwarmWorld } from './shared-simulation-state.ts';
import { TOPIC } from './plan.ts';

/**
 * How long the minority stays down or cut off. This is effectively forever: only the final repair
 * brings these brokers back.
 */
const AWAY_MS = 1_000_000;
const PROGRESS_MS_MAX = 40_000;

export async function healMajority(world: SwarmWorld): Promise<void> {
  const { fleet, simulation } = world;
  const random = simulation.random('swarm/majority');
  const { damaged } = world.checks;
  const left = [...fleet.ids];
  const count = random.integer(1, Math.floor((left.length - 1) / 2));
  const away = damaged?.isHit === true ? left.splice(left.indexOf(damaged.id), 1) : [];
  while (away.length < count) away.push(left.splice(random.integer(0, left.length - 1), 1)[0]!);
  fleet.callBack('all');
  fleet.heal();
  for (const id of away) fleet.takeOffline(id, random.chance(0.5) ? 'off' : 'cut off', AWAY_MS);
  simulation.trace(`swarm: only ${left.join(', ')} are healed`);
  await clearFaults(world, left);
  await awaitProgress(world, left);
}

async function awaitProgress(world: SwarmWorld, healed: readonly number[]): Promise<void> {
  const { simulation, fleet, checks } = world;
  const startedMs = simulation.now;
  const before = {
    acknowledged: world.histories.map(({ acknowledgedCount }) => acknowledgedCount),
    topicChanges: world.topicChanges,
  };
  for (;;) {
    const [problem] = await problems(world, healed, before);
    const bound = { ms: PROGRESS_MS_MAX, problem };
    checks.liveness.waited('a majority makes progress', simulation.now - startedMs, bound);
    if (problem === undefined) return;
    await pause(world, 100);
    fleet.startDown();
  }
}

async function problems(
  world: SwarmWorld,
  healed: readonly number[],
  before: { readonly acknowledged: readonly number[]; readonly topicChanges: number },
): Promise<string[]> {
  const { fleet, histories, topicChanges } = world;
  const down = healed.filter((id) => !fleet.isUp(id));
  if (down.length > 0) return [`broker ${down[0]} is not up`];
  const [topic] = await fleet.broker(healed[0]!).describeTopics([TOPIC]);
  const silent = (topic?.partitions ?? []).flatMap(({ replicas }, partition) => {
    const present = replicas.filter((replica) => healed.includes(replica)).length;
    if (present * 2 <= replicas.length) return [];
    const isProgressing = histories[partition]!.acknowledgedCount > before.acknowledged[partition]!;
    return isProgressing ? [] : [`${TOPIC}/${partition} accepts no records`];
  });
  if (topicChanges === before.topicChanges) silent.push('no topic is changed');
  return silent;
}
