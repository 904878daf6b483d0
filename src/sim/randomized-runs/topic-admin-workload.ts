/**
 * Simulates an operator who keeps changing topics. It creates and deletes extra topics, and changes
 * the settings of the main topic, whose records the simulation checks.
 */
import type { Broker } from '../../broker/broker.ts';
import type { SimRandom } from '../sim-random.ts';
import {
  checkRefusal,
  noteBroken,
  pause,
  within,
  type SwarmWorld,
} from './shared-simulation-state.ts';
import { TOPIC } from './plan.ts';

const SIDE_TOPICS = ['side-0', 'side-1'];
const ANSWER_MS_MAX = 5000;

interface Change {
  readonly work: Promise<unknown>;
  /** The error names that are expected in addition to retriable errors. */
  readonly mayBe?: readonly string[];
}

export async function changeTopics(world: SwarmWorld): Promise<void> {
  const random = world.simulation.random('swarm/operator');
  while (!world.isOver) {
    await pause(world, Math.min(world.pace, 4) * random.integer(20, 600));
    const broker = world.fleet.pick(random);
    if (broker === undefined) continue;
    const { work, mayBe = [] } = drawChange(world, broker, random);
    const answered = work
      .then(
        () => {
          world.topicChanges += 1;
        },
        (error: unknown) => checkRefusal(error, 'topic change', ...mayBe),
      )
      .catch((error: unknown) => noteBroken(world, error));
    await within(world, answered, ANSWER_MS_MAX);
  }
}

/**
 * Sometimes kills a broker right after a topic is deleted. A broker that is killed while it deletes
 * the files might leave some of them behind.
 */
function killWhileDeleting(world: SwarmWorld): void {
  const random = world.simulation.random('swarm/kill-while-deleting');
  if (!world.plan.changesMembers || !random.chance(0.5)) return;
  world.simulation.after(random.integer(0, 20), () => {
    const { up } = world.fleet;
    const id = up[random.integer(0, Math.max(0, up.length - 1))];
    if (id === undefined || world.isRepairing) return;
    world.fleet.kill(id, random.chance(0.5) ? 'power' : 'process');
  });
}

function drawChange(world: SwarmWorld, broker: Broker, random: SimRandom): Change {
  const name = SIDE_TOPICS[random.integer(0, 1)]!;
  const partitionCount = random.integer(1, 3);
  switch (random.integer(0, 5)) {
    case 0:
    case 1:
      return {
        work: broker.createTopic({ name, partitionCount, replicationFactor: 3 }),
        mayBe: ['TOPIC_ALREADY_EXISTS'],
      };
    case 2:
      return { work: broker.deleteTopic(name).then(() => killWhileDeleting(world)) };
    case 3:
      return {
        work: broker.addPartitions(name, partitionCount + 1),
        mayBe: ['INVALID_PARTITIONS'],
      };
    default: {
      const segmentBytes = String(random.integer(1024, 8000));
      return { work: broker.alterTopicConfig(TOPIC, { 'segment.bytes': segmentBytes }) };
    }
  }
}
