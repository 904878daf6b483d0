/**
 * Computes from the metadata which replicas this broker should have. This runs on every metadata
 * change, and thousands of partitions may move in many small changes, so the result is cached per
 * topic until the topic changes.
 */
import type { PartitionSpec } from '../../host/multi-raft-host.ts';
import type { Topic } from '../../metadata/entities.ts';
import type { NodeId, Uuid } from '../../model/ids.ts';
import type { ReplicaId } from '../../model/log-entry.ts';
import {
  GROUPS_TOPIC,
  partitionKey,
  TRANSACTIONS_TOPIC,
  type PartitionId,
  type PartitionKey,
} from '../../model/topic-partition.ts';
import type { StateMachine } from '../../partition/state-machine-driver.ts';
import { isSameReplica } from '../../raft/quorum.ts';
import type { LogSettings } from '../../storage/log.ts';

export interface AssignedPartitionsModules {
  readonly topics: () => readonly Topic[];
  readonly logSettings: (topicId: Uuid) => LogSettings;
  readonly opened?: PartitionSpec['opened'];
  readonly groupState: (partition: PartitionId, replica: ReplicaId) => StateMachine;
  readonly transactionState: (partition: PartitionId, replica: ReplicaId) => StateMachine;
}

export class AssignedPartitions {
  private readonly self: NodeId;
  private readonly modules: AssignedPartitionsModules;
  /**
   * Caches the partitions that this broker should host, per topic. This is safe because a topic
   * object in the metadata image is never mutated.
   */
  private known = new WeakMap<Topic, ReadonlyMap<PartitionKey, PartitionSpec>>();

  constructor(self: NodeId, modules: AssignedPartitionsModules) {
    this.self = self;
    this.modules = modules;
  }

  /** All partitions that this broker should host, in a stable order. */
  get all(): ReadonlyMap<PartitionKey, PartitionSpec> {
    const wanted = new Map<PartitionKey, PartitionSpec>();
    for (const topic of this.modules.topics()) {
      for (const [key, spec] of this.of(topic)) wanted.set(key, spec);
    }
    return wanted;
  }

  get count(): number {
    return this.modules.topics().reduce((sum, topic) => sum + this.of(topic).size, 0);
  }

  /** The cached specs include the log settings. */
  defaultsChanged(): void {
    this.known = new WeakMap();
  }

  private of(topic: Topic): ReadonlyMap<PartitionKey, PartitionSpec> {
    const specs = this.known.getOrInsertComputed(topic, () => this.compute(topic));
    return specs;
  }

  private compute(topic: Topic): ReadonlyMap<PartitionKey, PartitionSpec> {
    const { topicId, name, partitions, moved } = topic;
    const specs = new Map<PartitionKey, PartitionSpec>();
    const settings = this.modules.logSettings(topicId);
    for (const [partition, replicas] of partitions.entries()) {
      const own = replicas.find((replica) => replica.nodeId === this.self);
      if (own === undefined) continue;
      const id = { topicId, partition };
      const first = moved?.get(partition)?.first ?? replicas;
      // Only the partition's original replicas start with a list of voters. A replica that was
      // added later starts with an empty list, and learns the membership from the leader.
      const voters = first.some((one) => isSameReplica(one, own)) ? first : [];
      specs.set(partitionKey(id), {
        id,
        topic: name,
        self: own,
        configuration: { voters, learners: [] },
        settings,
        ...(this.modules.opened && { opened: this.modules.opened }),
        ...(name === GROUPS_TOPIC ? { stateMachine: this.modules.groupState(id, own) } : {}),
        ...(name === TRANSACTIONS_TOPIC
          ? { stateMachine: this.modules.transactionState(id, own) }
          : {}),
      });
    }
    return specs;
  }
}
