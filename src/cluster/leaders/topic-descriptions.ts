/** Describes topics and their configs to clients, if the metadata gate allows it. */
import type {
  ConfigEntry,
  DescribeOptions,
  DescribeTopicsOptions,
  PartitionLeadership,
  TopicDescription,
} from '../../api/broker-api.ts';
import type { Topic } from '../../metadata/entities.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import { describeTopicConfig } from '../../metadata/topic-configs.ts';
import { withBrokersProtection } from '../../metadata/topic-protection.ts';
import { BrokerError } from '../../model/errors.ts';
import { term } from '../../model/ids.ts';
import { partitionKey } from '../../model/topic-partition.ts';
import type { ClusterContext } from '../context.ts';
import type { Handovers } from './handovers.ts';
import type { PartitionPlacements } from './partition-placements.ts';
import { detailOf } from '../../model/problem.ts';

interface Modules extends Pick<ClusterContext, 'config' | 'gate' | 'host' | 'lookup' | 'metadata'> {
  readonly handovers: Handovers;
  readonly placements: PartitionPlacements;
}

const HANDOVER_WAITS_MAX = 3;

export class TopicDescriptions {
  private readonly modules: Modules;

  constructor(modules: Modules) {
    this.modules = modules;
  }

  async topics(
    names?: readonly string[],
    options?: DescribeTopicsOptions,
  ): Promise<TopicDescription[]> {
    const { gate, metadata } = this.modules;
    const creating = names && gate.status === 'current' && metadata.pendingTopics.wait(names);
    if (creating) await creating;
    for (let waits = 0; ; waits += 1) {
      // Describe everything again, because other leaders may have moved during the wait.
      const described = this.describeAll(names, options);
      if (this.modules.handovers.isEmpty || waits === HANDOVER_WAITS_MAX) return described;
      const pending = described.flatMap((topic) => this.handoversOf(topic));
      if (pending.length === 0) return described;
      await Promise.all(pending);
    }
  }

  private describeAll(
    names?: readonly string[],
    options?: DescribeTopicsOptions,
  ): TopicDescription[] {
    const { gate } = this.modules;
    const image = this.imageFor(names, options);
    if (image === undefined) {
      const error = gate.error()!;
      if (names === undefined) throw error;
      return names.map((name) => failed(name, error));
    }
    const wanted = names ?? image.topics.map(({ name }) => name).toSorted();
    return wanted.map((name) => {
      const topic = image.topic(name);
      return topic ? this.describe(topic, options?.only) : failed(name, this.noSuchTopic(name));
    });
  }

  /**
   * A topic that another broker may have described is not unknown. librdkafka would take it as
   * deleted, and drop the records in its queue.
   */
  private noSuchTopic(name: string): BrokerError {
    const { metadata, placements } = this.modules;
    const error = placements.noSuchTopic(name);
    if (error.errorName === 'LEADER_NOT_AVAILABLE' || !metadata.pendingTopics.has(name))
      return error;
    return new BrokerError(
      'LEADER_NOT_AVAILABLE',
      `The topic ${name} is being created; try again in a second.`,
    );
  }

  async configs(name: string, options?: DescribeOptions): Promise<ConfigEntry[]> {
    const image = this.imageFor([name], options);
    if (image?.topic(name) === undefined) throw this.modules.placements.noSuchTopic(name);
    const { config } = this.modules;
    return withBrokersProtection(describeTopicConfig(image, name, config), image, config);
  }

  /**
   * Undefined if the client should ask another broker. A broker that is cut off answers only if it
   * can still serve some partition, because partitions must keep working without a
   * controller. Otherwise the client would take this partition count to the majority.
   */
  private imageFor(
    names: readonly string[] | undefined,
    options: DescribeOptions | undefined,
  ): MetadataImage | undefined {
    const { gate, metadata } = this.modules;
    const { image } = metadata;
    if (gate.status === 'current') return image;
    if (options?.allowStale === true && gate.isCutOff) return metadata.storedImage;
    if (gate.isClosed) return undefined;
    // A single replica leads wherever it is, which says nothing about the list of topics.
    const topics =
      names?.flatMap((name) => image.topic(name) ?? []) ??
      image.topics.filter(({ partitions }) => partitions.every((replicas) => replicas.length > 1));
    if (topics.some((topic) => this.hasLeader(topic))) return image;
    // Clients ask for their topics one by one, and a refusal would also stop those that work.
    return image.topics.some((topic) => this.reachesQuorum(topic)) ? image : undefined;
  }

  /** True if a majority of some replicated partition is within reach. */
  private reachesQuorum({ partitions }: Topic): boolean {
    return partitions.some((replicas) => {
      const heard = replicas.filter(({ nodeId }) => this.modules.gate.hears(nodeId)).length;
      return heard > 1 && 2 * heard > replicas.length;
    });
  }

  private hasLeader({ topicId, partitions }: Topic): boolean {
    const { gate, lookup } = this.modules;
    return partitions.some((_, partition) => {
      const leader = lookup.known({ topicId, partition });
      return leader !== undefined && gate.hears(leader);
    });
  }

  private describe(
    { name, topicId, partitions, moved }: Topic,
    only?: readonly number[],
  ): TopicDescription {
    const { leadership } = this.modules.host;
    const wanted = only?.filter((one) => one in partitions) ?? [...partitions.keys()];
    const described = wanted.map((partition) => {
      const known = leadership.get(partitionKey({ topicId, partition }));
      const row: PartitionLeadership = {
        partition,
        leader: known?.leader,
        leaderEpoch: known?.term ?? term(0),
        replicas: partitions[partition]!.map(({ nodeId }) => nodeId),
        inSyncReplicas: known?.inSync ?? [],
      };
      const target = moved?.get(partition)?.move?.target;
      return target === undefined ? row : { ...row, target: target.map(({ nodeId }) => nodeId) };
    });
    return {
      name,
      topicId,
      partitions: described,
      ...(only && { partitionCount: partitions.length }),
    };
  }

  private handoversOf({ topicId, partitions }: TopicDescription): Promise<void>[] {
    if (topicId === undefined) return [];
    return partitions
      .filter(({ leader }) => leader === undefined)
      .flatMap(
        ({ partition }) => this.modules.handovers.of(partitionKey({ topicId, partition })) ?? [],
      );
  }
}

function failed(name: string, error: BrokerError): TopicDescription {
  return { name, error: { name: error.errorName, ...detailOf(error) }, partitions: [] };
}
