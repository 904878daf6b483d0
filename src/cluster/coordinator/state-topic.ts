/**
 * A topic in which coordinators store their state: `__consumer_offsets`, `__transaction_state` or
 * `__flotilla_scheduled`. It is created when first needed. Its partition count never changes,
 * because group ids and transactional ids are hashed to partitions using that count.
 */
import { javaHash } from '../../base/java-hash.ts';
import { BrokerError } from '../../model/errors.ts';
import type { Topic } from '../../metadata/entities.ts';
import type { PartitionId } from '../../model/topic-partition.ts';
import type { ClusterContext } from '../context.ts';

/** Chooses the partition as Kafka does: abs(hashCode(key)) % partitions, with Java's hash code of a string. */
export function partitionForKey(key: string, partitionCount: number): number {
  return javaHash(key) % partitionCount;
}

/** The partition of a state topic that holds a group id or a transactional id. */
export function partitionIdForKey({ topicId, partitions }: Topic, key: string): PartitionId {
  return { topicId, partition: partitionForKey(key, partitions.length) };
}

export interface StateTopicOptions {
  readonly name: string;
  readonly partitionCount: number;
  /** The desired replication factor. A smaller cluster reaches it later (internal-topic-growth.ts). */
  readonly replicationFactor: number;
  /** The topic's segment size. The default is the broker's `log.segment.bytes`. */
  readonly segmentBytes?: number;
  readonly configs?: Readonly<Record<string, string>>;
  /** The expected number of brokers, even if some are not registered yet. */
  readonly brokersExpected: number;
}

export type StateTopicModules = Pick<ClusterContext, 'metadata' | 'admin' | 'metadataCaughtUp'>;

export class StateTopic {
  private readonly options: StateTopicOptions;
  private readonly modules: StateTopicModules;
  private creating: Promise<Topic> | undefined;

  constructor(options: StateTopicOptions, modules: StateTopicModules) {
    this.options = options;
    this.modules = modules;
  }

  get name(): string {
    return this.options.name;
  }

  get known(): Topic | undefined {
    return this.modules.metadata.image.topic(this.options.name);
  }

  /**
   * Returns the topic. The result is undefined only if the topic certainly does not exist, which
   * means that no coordinator has any state.
   */
  async find(): Promise<Topic | undefined> {
    if (this.known === undefined) {
      await this.modules.metadataCaughtUp().catch((error: unknown) => this.notAvailable(error));
    }
    return this.known;
  }

  async ensure(): Promise<Topic> {
    const { known } = this;
    if (known !== undefined) return known;
    this.creating ??= this.create().finally(() => {
      this.creating = undefined;
    });
    return this.creating;
  }

  private async create(): Promise<Topic> {
    const found = await this.find();
    if (found !== undefined) return found;
    const { name, partitionCount, segmentBytes, configs } = this.options;
    const segments = segmentBytes === undefined ? {} : { 'segment.bytes': String(segmentBytes) };
    await this.modules.admin
      .createInternalTopic({
        name,
        partitionCount,
        replicationFactor: this.replicationFactor(),
        configs: { ...configs, ...segments },
      })
      .catch((error: unknown) => {
        const exists = error instanceof BrokerError && error.errorName === 'TOPIC_ALREADY_EXISTS';
        if (!exists) this.notAvailable(error);
      });
    const created = await this.find();
    if (created === undefined) throw new BrokerError('COORDINATOR_NOT_AVAILABLE');
    return created;
  }

  /**
   * Returns the configured replication factor, capped at the expected size of the cluster. Throws
   * if too few brokers have registered to hold that many replicas. This keeps the topic from being
   * created with too few replicas while the cluster is still forming.
   */
  private replicationFactor(): number {
    const { name, replicationFactor, brokersExpected } = this.options;
    const { brokers, removedBrokers } = this.modules.metadata.image;
    const registered = brokers.length;
    const wanted = Math.min(
      replicationFactor,
      Math.max(brokersExpected - removedBrokers.length, registered),
    );
    if (registered >= wanted) return wanted;
    throw new BrokerError(
      'COORDINATOR_NOT_AVAILABLE',
      `${name} cannot be created until ${wanted} brokers are registered; there are ${registered}. Start the others.`,
    );
  }

  private notAvailable(error: unknown): never {
    if (!(error instanceof BrokerError) || error.errorName === 'COORDINATOR_NOT_AVAILABLE') {
      throw error;
    }
    throw new BrokerError(
      'COORDINATOR_NOT_AVAILABLE',
      `${this.options.name} is not known to this broker yet: ${error.message}`,
    );
  }
}
