/**
 * Resolves a topic name and partition number to a partition id and its replicas, using this
 * broker's metadata.
 */
import { BrokerError } from '../../model/errors.ts';
import type { Topic } from '../../metadata/entities.ts';
import type { NodeId, Uuid } from '../../model/ids.ts';
import {
  METADATA_TOPIC,
  type PartitionId,
  type TopicPartition,
} from '../../model/topic-partition.ts';
import { unknownTopic, withoutStack } from '../topic-errors.ts';
import type { LeaderLookup } from './leader-lookup.ts';
import { METADATA_PARTITION, type MetadataPartition } from '../metadata/metadata-partition.ts';
import type { MetadataGate } from '../metadata/metadata-gate.ts';
import { withNext } from '../../model/problem.ts';

export interface PartitionPlacement {
  readonly id: PartitionId;
  readonly replicas: readonly NodeId[];
}

export interface PartitionPlacementsModules {
  readonly metadata: MetadataPartition;
  readonly gate: MetadataGate;
  readonly lookup: LeaderLookup;
  readonly config?: { readonly streamsTopic: string };
}

export class PartitionPlacements {
  private readonly modules: PartitionPlacementsModules;
  /**
   * Caches the partition placements of each topic, because every request looks up a partition. The
   * cache cannot become stale, because a `Topic` object in the metadata image is never mutated.
   */
  private readonly known = new WeakMap<Topic, PartitionPlacement[]>();

  constructor(modules: PartitionPlacementsModules) {
    this.modules = modules;
  }

  /**
   * Returns the partition's id and replicas. Throws if the partition is unknown. If `topicId` is
   * given and the topic has a different id, for example because it was recreated, throws
   * UNKNOWN_TOPIC_ID.
   */
  locate(tp: TopicPartition & { readonly topicId?: Uuid | undefined }): PartitionPlacement {
    const { image } = this.modules.metadata;
    if (tp.topic === METADATA_TOPIC && tp.partition === 0) {
      return { id: METADATA_PARTITION, replicas: [...this.modules.metadata.members] };
    }
    const topic = image.topic(tp.topic);
    if (topic === undefined) throw this.noSuchTopic(tp.topic);
    if (tp.topicId !== undefined && tp.topicId !== topic.topicId) {
      throw (
        this.modules.gate.error() ??
        new BrokerError(
          'UNKNOWN_TOPIC_ID',
          `Topic "${tp.topic}" has the id ${topic.topicId}, not ${tp.topicId}: it was deleted and created again, or this broker does not know that yet.`,
        )
      );
    }
    const placements = this.known.getOrInsertComputed(topic, () => placementsOf(topic));
    const placement = placements[tp.partition];
    if (placement === undefined) {
      throw (
        this.modules.gate.error() ??
        withoutStack(
          () =>
            new BrokerError(
              'UNKNOWN_TOPIC_OR_PARTITION',
              `Topic "${tp.topic}" has partitions 0 to ${topic.partitions.length - 1}, not ${tp.partition}.`,
            ),
        )
      );
    }
    return placement;
  }

  /**
   * Returns the error for a topic that is not in this broker's metadata. The error is final only if
   * this broker would have learned of the topic.
   */
  noSuchTopic(name: string): BrokerError {
    const { gate, lookup, config } = this.modules;
    const stale = gate.error();
    if (stale !== undefined) return stale;
    if (lookup.known(METADATA_PARTITION) !== undefined)
      return withoutStack(() =>
        unknownTopic(this.modules.metadata.image, name, config?.streamsTopic),
      );
    return new BrokerError(
      'LEADER_NOT_AVAILABLE',
      withNext(
        `This broker receives no updates of the cluster metadata, so it does not know whether topic "${name}" exists`,
        'try another broker, or check the cluster with: npx flotilla cluster health',
      ),
    );
  }
}

function placementsOf({ topicId, partitions }: Topic): PartitionPlacement[] {
  return partitions.map((replicas, partition) => ({
    id: { topicId, partition },
    replicas: replicas.map(({ nodeId }) => nodeId),
  }));
}
