/**
 * The consumer group workload of a simulation. Members join, leave and crash, the coordinator
 * moves, and partitions are added to one topic. Some groups mix the classic and KIP-848 protocols.
 * The protocol that most new members use changes from time to time, so those groups are both
 * upgraded and downgraded.
 */
import { nodeId } from '../../../model/ids.ts';
import { GROUPS_TOPIC, showTopicPartition } from '../../../model/topic-partition.ts';
import type { SimRandom } from '../../sim-random.ts';
import { TOPIC } from '../plan.ts';
import {
  checkRefusal,
  noteBroken,
  pause,
  within,
  type SwarmWorld,
} from '../shared-simulation-state.ts';
import { ClassicMember } from './classic-member.ts';
import { GROUP, HEARTBEAT_MS, SESSION_MS, type SwarmMember } from './swarm-member.ts';
import { ConsumerProtocolMember } from './consumer-protocol-member.ts';

/** The group's second topic. It gets a new partition during the run, but no records. */
const SECOND_TOPIC = `${TOPIC}-late`;
const SLOTS = 3;
const MEMBER_LIFETIME_MS = [300, 5000] as const;
const ERA_MS = 5000;
const ANSWER_MS_MAX = 2500;

export function consumerSettings(random: SimRandom): Readonly<Record<string, number>> {
  return {
    'group.initial.rebalance.delay.ms': 100,
    'group.consumer.min.session.timeout.ms': SESSION_MS,
    'group.consumer.session.timeout.ms': SESSION_MS,
    'group.consumer.min.heartbeat.interval.ms': HEARTBEAT_MS,
    'group.consumer.heartbeat.interval.ms': HEARTBEAT_MS,
    'group.consumer.assignment.interval.ms': random.chance(0.5) ? 0 : random.integer(50, 1000),
  };
}

export async function createConsumerTopic({ fleet }: SwarmWorld): Promise<void> {
  await fleet
    .broker(1)
    .createTopic({ name: SECOND_TOPIC, partitionCount: 2, replicationFactor: 3 });
}

interface Stage {
  readonly world: SwarmWorld;
  readonly topics: Map<string, number>;
  /** The group's current members. A member that leaves or dies is replaced at the same index. */
  readonly members: SwarmMember[];
  /** True if some members use the classic protocol. */
  readonly isMixed: boolean;
  isOver: boolean;
}

/**
 * Runs the consumer group workload. Resolves once the group's assignment has converged, which might
 * be after the other clients have stopped.
 */
export async function runConsumerGroup(world: SwarmWorld): Promise<void> {
  const topics = new Map([
    [TOPIC, world.plan.partitions],
    [SECOND_TOPIC, 2],
  ]);
  const isMixed = world.simulation.random('swarm/consumers').chance(0.6);
  const stage: Stage = { world, topics, isMixed, members: [], isOver: false };
  const places = Array.from({ length: SLOTS }, (_, slot) => fillForEver(stage, slot));
  const running = [...places, moveCoordinator(world)].map((one) =>
    one.catch((error: unknown) => noteBroken(world, error)),
  );
  try {
    await grow(stage);
    while (!world.isOver) await pause(world, 500);
    await awaitConvergence(stage);
  } finally {
    stage.isOver = true;
  }
  await Promise.all(running);
}

async function fillForEver(stage: Stage, slot: number): Promise<void> {
  const { world, topics } = stage;
  const { simulation } = world;
  const random = simulation.random(`swarm/consumers-${slot}`);
  const instanceId = random.chance(0.3) ? `instance-${slot}` : undefined;
  for (let number = 1; !stage.isOver; number += 1) {
    const setting = { world, random, name: `member-${slot}-${number}`, instanceId, topics };
    const isClassicEra = Math.floor(simulation.now / ERA_MS) % 2 === 0;
    const isClassic = stage.isMixed && random.chance(isClassicEra ? 0.95 : 0.3);
    const member = isClassic ? new ClassicMember(setting) : new ConsumerProtocolMember(setting);
    stage.members[slot] = member;
    const endMs = simulation.now + random.integer(...MEMBER_LIFETIME_MS);
    while (!stage.isOver && !member.isFenced && (world.isRepairing || simulation.now < endMs)) {
      await member.step();
      if (random.chance(0.15)) await member.commit();
    }
    if (!stage.isOver && random.chance(0.8)) await member.leave();
    member.held = [];
    await pause(world, random.integer(1, 500));
  }
}

async function grow({ world, topics }: Stage): Promise<void> {
  const random = world.simulation.random('swarm/consumer-topic');
  await pause(world, random.integer(1000, 8000));
  while (topics.get(SECOND_TOPIC) === 2 && world.broken === undefined) {
    const added = world.fleet
      .pick(random)
      ?.addPartitions(SECOND_TOPIC, 3)
      .then(
        () => true,
        (error: unknown) => {
          checkRefusal(
            error,
            'more partitions',
            'INVALID_PARTITIONS',
            'INVALID_REPLICATION_FACTOR',
          );
          // INVALID_PARTITIONS counts as success, because it means that an earlier attempt already
          // added the partition.
          return (error as { errorName: string }).errorName === 'INVALID_PARTITIONS';
        },
      );
    if (added && (await within(world, added, ANSWER_MS_MAX))) topics.set(SECOND_TOPIC, 3);
    else await pause(world, 500);
  }
}

/**
 * Moves the group coordinator often. A run injects only a few faults, so these extra failovers are
 * needed to interrupt rebalances at many different steps.
 */
async function moveCoordinator(world: SwarmWorld): Promise<void> {
  const random = world.simulation.random('swarm/consumer-coordinator');
  while (!world.isRepairing) {
    await pause(world, random.integer(200, 2500));
    world.fleet
      .pick(random)
      ?.transferLeadership(
        { topic: GROUPS_TOPIC, partition: 0 },
        nodeId(random.integer(1, world.plan.brokers)),
      )
      .catch((error: unknown) => checkRefusal(error, 'transfer'))
      .catch((error: unknown) => noteBroken(world, error));
  }
}

async function awaitConvergence({ world, topics, members }: Stage): Promise<void> {
  const { simulation, fleet, checks } = world;
  const random = simulation.random('swarm/consumer-verdict');
  const partitions = [...topics].flatMap(([topic, length]) =>
    Array.from({ length }, (_, partition) => showTopicPartition({ topic, partition })),
  );
  const startedMs = simulation.now;
  while (world.broken === undefined) {
    const asked = fleet.pick(random)?.group({ kind: 'describe', groupIds: [GROUP] });
    const [group] = (asked && (await within(world, asked, ANSWER_MS_MAX)))?.groups ?? [];
    const shares = members.map(({ held }) => held.map(showTopicPartition));
    const state = group?.error ?? group?.state ?? 'not described';
    if (checks.consumers.converges.check({ state, partitions, shares }, simulation.now - startedMs))
      return;
    await pause(world, 200);
  }
}
