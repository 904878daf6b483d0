/** The share group of a simulation run. It consumes `TOPIC` and has a dead letter topic. */
import { changeGroupConfigs } from '../../../broker/admin-operations/group-configs.ts';
import { partitionKey, type PartitionKey } from '../../../model/topic-partition.ts';
import type { TimeAndTerm } from '../../checkers/shares/share-group-checkers.ts';
import { LETTERS, TOPIC } from '../plan.ts';
import { pause, type SwarmWorld } from '../shared-simulation-state.ts';

export const QUEUE = 'queue';
export const ATTEMPTS_MAX = 4;
/**
 * How long to wait for every broker to receive the group's configs. A broker without them would
 * drop records instead of writing dead letters.
 */
const SPREAD_MS = 500;

export async function createQueue(world: SwarmWorld): Promise<void> {
  const broker = world.fleet.broker(1);
  const random = world.simulation.random('swarm/queue');
  const configs = {
    'errors.deadletterqueue.group.enable': 'true',
    'retention.ms': '-1',
    'message.timestamp.type': 'LogAppendTime',
  };
  await broker.createTopic({ name: LETTERS, partitionCount: 1, replicationFactor: 3, configs });
  const changes = {
    'share.delivery.count.limit': String(ATTEMPTS_MAX),
    'share.partition.max.record.locks': String(random.chance(0.3) ? random.integer(3, 8) : 100),
    'share.auto.offset.reset': 'earliest',
    'errors.deadletterqueue.topic.name': LETTERS,
    'errors.deadletterqueue.copy.record.enable': 'true',
  };
  await broker.ask(changeGroupConfigs, { groupId: QUEUE, changes });
  await pause(world, SPREAD_MS);
}

export function nameOf(partition: number, offset: number): string {
  return `${TOPIC}/${partition}@${offset}`;
}

/** Reads the Raft terms of the partitions of `TOPIC` directly from the brokers. */
export class Terms {
  private readonly world: SwarmWorld;
  private readonly keys: readonly PartitionKey[];
  private readonly highest: number[] = [];

  constructor(world: SwarmWorld) {
    this.world = world;
    const { topicId } = world;
    this.keys = world.histories.map((_, partition) =>
      partitionKey({ topicId: topicId!, partition }),
    );
  }

  /**
   * Returns the current time and the leader's term for each partition. Call this when sending a
   * request: the leader that handles the request will have at least the returned term.
   *
   * If several replicas claim to be the leader, the lowest of their terms is returned.
   */
  asking(): TimeAndTerm[] {
    return this.keys.map((_, partition) => {
      const replicas = this.replicasOf(partition);
      const leaders = replicas.filter(({ isLeader }) => isLeader);
      const terms = leaders.map(({ raft }) => raft.currentTerm);
      return { atMs: this.world.simulation.now, term: terms.length === 0 ? 0 : Math.min(...terms) };
    });
  }

  answered(partition: number): TimeAndTerm {
    const terms = this.replicasOf(partition).map(({ raft }) => raft.currentTerm);
    const term = Math.max(this.highest[partition] ?? 0, ...terms);
    this.highest[partition] = term;
    return { atMs: this.world.simulation.now, term };
  }

  leaderOf(partition: number): number | undefined {
    const { fleet } = this.world;
    return fleet.up.find((id) => fleet.replica(id, this.keys[partition]!)?.isLeader);
  }

  private replicasOf(partition: number) {
    const { fleet } = this.world;
    return fleet.up.flatMap((id) => fleet.replica(id, this.keys[partition]!) ?? []);
  }
}
