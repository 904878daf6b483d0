/**
 * Runs the group or transaction coordinators on this broker, and routes requests to them. A "shard"
 * is the state machine of one partition of the coordinators' internal topic. Every replica has a
 * shard, but only the leader's shard acts as the coordinator for the keys that hash to that
 * partition.
 */
import type { MultiRaftHost } from '../../host/multi-raft-host.ts';
import { BrokerError } from '../../model/errors.ts';
import type { NodeId, Uuid } from '../../model/ids.ts';
import type { ReplicaId } from '../../model/log-entry.ts';
import {
  partitionKey,
  showTopicPartition,
  type PartitionId,
  type PartitionKey,
} from '../../model/topic-partition.ts';
import type { StateMachine } from '../../partition/state-machine-driver.ts';
import { RemoteBroker } from '../remote-broker.ts';
import type { Connectivity } from '../leaders/connectivity.ts';
import type { LeaderLookup } from '../leaders/leader-lookup.ts';
import { asCoordinatorError } from './errors.ts';
import type { StateTopic } from './state-topic.ts';

export interface CoordinatorShard extends StateMachine {
  readonly leadership: { waitForLoad(timeoutMs: number): Promise<void> };
}

export interface CoordinatorRuntimeOptions {
  readonly self: NodeId;
  /** How long a request waits for an election, or for a coordinator to load. */
  readonly leaderWaitMs: number;
}

export interface CoordinatorRuntimeModules<Shard> {
  readonly host: MultiRaftHost;
  readonly lookup: LeaderLookup;
  readonly topic: StateTopic;
  readonly createShard: (partition: PartitionId) => Shard;
}

/** The two ways to execute a request, depending on which broker is its coordinator. */
interface Route<Response> {
  readonly local: () => Promise<Response>;
  readonly forward: (coordinator: RemoteBroker) => Promise<Response>;
  /** The timeout for a forwarded request. */
  readonly timeoutMs: number;
}

export class CoordinatorRuntime<Shard extends CoordinatorShard> {
  private readonly options: CoordinatorRuntimeOptions;
  private readonly modules: CoordinatorRuntimeModules<Shard>;
  private readonly hosted = new Map<PartitionKey, { shard: Shard; directoryId: Uuid }>();

  constructor(options: CoordinatorRuntimeOptions, modules: CoordinatorRuntimeModules<Shard>) {
    this.options = options;
    this.modules = modules;
  }

  get shards(): Shard[] {
    return Array.from(this.hosted.values(), ({ shard }) => shard);
  }

  /**
   * Returns the coordinator state (the shard) of a local replica, and creates it on first use. If
   * the replica's directory id has changed, it is a different replica, so it gets a new, empty
   * shard.
   */
  stateMachine(partition: PartitionId, { directoryId }: ReplicaId): Shard {
    const key = partitionKey(partition);
    const known = this.hosted.get(key);
    if (known?.directoryId === directoryId) return known.shard;
    const shard = this.modules.createShard(partition);
    this.hosted.set(key, { shard, directoryId });
    return shard;
  }

  /**
   * Drops the shards of replicas that have moved away and are closed. `isAssigned` must reflect
   * current metadata. Otherwise a replica could be left with a shard that requests no longer find.
   */
  releaseMoved(isAssigned: (key: PartitionKey) => boolean): void {
    for (const key of this.hosted.keys()) {
      if (this.modules.host.replica(key) === undefined && !isAssigned(key)) this.hosted.delete(key);
    }
  }

  /**
   * Returns the id of a partition of the coordinator's state topic. Throws NOT_COORDINATOR if this
   * broker does not know that topic yet.
   */
  partitionId(partition: number): PartitionId {
    const { known } = this.modules.topic;
    if (known === undefined) throw new BrokerError('NOT_COORDINATOR');
    return { topicId: known.topicId, partition };
  }

  isCoordinator(partition: PartitionId): boolean {
    return this.modules.lookup.known(partition) === this.options.self;
  }

  /**
   * Returns the coordinator for this partition, even if only this broker's peers reach it. A client
   * that is told of none backs off for longer after each attempt, and may ask the same broker again.
   */
  async findCoordinator(partition: PartitionId, connectivity: Connectivity): Promise<NodeId> {
    const { leaderWaitMs } = this.options;
    const reported = () => connectivity.unlinkedLeader(partition)?.leader;
    const findWithin = async (waitMs: number): Promise<NodeId> => {
      try {
        return reported() ?? (await this.awaitLeader(partition, waitMs));
      } catch (error) {
        const leader = reported();
        if (leader === undefined) throw error;
        return leader;
      }
    };
    // Until the peers have reported, a coordinator behind a closed link looks like none. Only a
    // lookup that would fail waits for them.
    const furtherMs = connectivity.reportDueInMs() - leaderWaitMs;
    const found = findWithin(leaderWaitMs);
    return furtherMs > 0 ? found.catch(() => findWithin(furtherMs)) : found;
  }

  /** Waits briefly if an election is in progress. */
  private async awaitLeader(
    partition: PartitionId,
    waitMs = this.options.leaderWaitMs,
  ): Promise<NodeId> {
    const { lookup, topic } = this.modules;
    const name = showTopicPartition({ topic: topic.name, partition: partition.partition });
    try {
      return await lookup.find(partition, waitMs, name);
    } catch (error) {
      throw asCoordinatorError(error);
    }
  }

  /**
   * Executes a request on the partition's coordinator, forwarding it at most once. If the
   * coordinator is known, the request is dispatched synchronously, which keeps requests in order.
   */
  async route<Response>(partition: PartitionId, route: Route<Response>): Promise<Response> {
    const { lookup, host } = this.modules;
    const coordinator = lookup.known(partition) ?? (await this.awaitLeader(partition));
    if (coordinator === this.options.self) return route.local();
    try {
      return await route.forward(new RemoteBroker(host.peers, coordinator, route.timeoutMs));
    } catch (error) {
      throw asCoordinatorError(error);
    }
  }

  /**
   * Returns the coordinator state (shard) of a partition. Throws NOT_COORDINATOR if this broker has
   * no replica of the partition.
   */
  shard(partition: PartitionId): Shard {
    const known = this.hosted.get(partitionKey(partition));
    if (known === undefined) throw new BrokerError('NOT_COORDINATOR');
    return known.shard;
  }

  /**
   * Like `shard`, but first waits for a coordinator that is loading. Loading only takes a moment,
   * and some clients cannot handle COORDINATOR_LOAD_IN_PROGRESS: kafkajs crashes on it in a join,
   * and gives up immediately in an admin request.
   */
  async loadedShard(partition: PartitionId): Promise<Shard> {
    await this.shard(partition).leadership.waitForLoad(this.options.leaderWaitMs);
    return this.shard(partition);
  }
}
