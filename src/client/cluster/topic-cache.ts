/** Caches topic metadata for `metadataMaxAge`. */
import type { BrokerApi, PartitionLeadership, TopicDescription } from '../../api/broker-api.ts';
import { partitionCountOf } from '../../api/partition-count.ts';
import { ERRORS, type ErrorName, BrokerError } from '../../model/errors.ts';
import type { Uuid } from '../../model/ids.ts';
import type { Clock } from '../../platform/clock.ts';
import { KafkaJSProtocolError, KafkaJSTopicMetadataNotLoaded } from '../errors.ts';
import { protocolError } from '../error-mapping.ts';
import type { PartitionMetadata } from '../types/producer.ts';
import type { ErrorDetail } from '../../model/problem.ts';

const LEADER_NOT_AVAILABLE = ERRORS.LEADER_NOT_AVAILABLE.code;
/**
 * The maximum number of cached topics. Beyond it, the oldest topics are evicted and must be fetched
 * again.
 */
const TOPICS_MAX = 10_000;
/** How long an expired entry remains available to `peek`. */
const STALE_MS_MAX = 300_000;
const NAMES_PER_REQUEST_MAX = 500;

interface Known {
  readonly metadata: PartitionMetadata[];
  readonly fetchedAt: number;
}

export interface TopicCacheOptions {
  readonly clock: Clock;
  readonly maxAgeMs: number;
  /** Fetches the metadata from a broker, with retries. */
  readonly describe: BrokerApi['describeTopics'];
  /** Like `describe`, but it tries once, and a failure says nothing about the broker's health. */
  readonly poll: BrokerApi['describeTopics'];
  /**
   * Creates a topic. If automatic topic creation is disabled on the broker, the promise resolves
   * with the error that the caller should throw. Any other failure rejects the promise.
   */
  readonly createTopic: (name: string) => Promise<Error | undefined>;
}

export class TopicCache {
  private readonly options: TopicCacheOptions;
  private readonly known = new Map<string, Known>();
  private readonly asking = new Map<string, Promise<Known>>();

  constructor(options: TopicCacheOptions) {
    this.options = options;
  }

  /** Returns the partitions if they are known and not too old. */
  fresh(topic: string): PartitionMetadata[] | undefined {
    const known = this.known.get(topic);
    const { clock, maxAgeMs } = this.options;
    return known && clock.monotonic() - known.fetchedAt < maxAgeMs ? known.metadata : undefined;
  }

  /**
   * Returns the partitions in order. An unknown topic is created if `create` is set, and otherwise
   * throws KafkaJSProtocolError.
   */
  async partitionsOf(topic: string, { create = false } = {}): Promise<PartitionMetadata[]> {
    return this.fresh(topic) ?? (await this.refresh(topic, { create })).metadata;
  }

  /**
   * Fetches the metadata even if the cached copy is fresh. Until the response arrives, `peek`
   * returns the old copy.
   */
  async renewed(topic: string): Promise<PartitionMetadata[]> {
    return (await this.refresh(topic, { create: false })).metadata;
  }

  /**
   * Makes the next lookup fetch the topic if it was fetched before `changedMs`, or more than
   * `ageMsMax` ago. At half that age it fetches in the background, so frequent callers never wait.
   */
  requireRecent(topic: string, ageMsMax: number, changedMs: number): void {
    const fetchedAt = this.known.get(topic)?.fetchedAt;
    if (fetchedAt === undefined) return;
    const ageMs = this.options.clock.monotonic() - fetchedAt;
    if (ageMs >= ageMsMax || fetchedAt < changedMs) this.forget(topic);
    else if (ageMs >= ageMsMax / 2) this.renewed(topic).catch(() => undefined);
  }

  /** Returns the cached partitions regardless of their age, without sending a request. */
  peek(topic: string): PartitionMetadata[] | undefined {
    return this.known.get(topic)?.metadata;
  }

  /** Evicts the topic, so that the next lookup fetches it again. */
  forget(topic: string): void {
    this.known.delete(topic);
  }

  async listAll(): Promise<TopicDescription[]> {
    return this.options.describe(undefined);
  }

  /** Returns those of the topics that no longer exist, and evicts them. */
  async findDeleted(topics: readonly string[]): Promise<string[]> {
    const counts = await this.countPartitions(topics);
    return topics.filter((name) => counts.get(name) === 0);
  }

  /** Returns true if the topic with this id has been deleted, even if another has its name now. */
  async isDeleted(topic: string, id: Uuid): Promise<boolean> {
    const [{ error, topicId = id } = {}] = await this.options.poll([topic], { only: [] });
    return error?.name === 'UNKNOWN_TOPIC_OR_PARTITION' || topicId !== id;
  }

  /**
   * Asks for the current number of partitions of each topic, and evicts the topics where it differs.
   * A topic that does not exist has none. One that cannot be described is omitted.
   */
  async countPartitions(topics: readonly string[], isPoll = false): Promise<Map<string, number>> {
    const describe = isPoll ? this.options.poll : this.options.describe;
    const counts = new Map<string, number>();
    for (let at = 0; at < topics.length; at += NAMES_PER_REQUEST_MAX) {
      const names = topics.slice(at, at + NAMES_PER_REQUEST_MAX);
      for (const topic of await describe(names, { only: [] })) {
        const { name, error } = topic;
        const count = partitionCountOf(topic);
        if (count === 0 && error?.name !== 'UNKNOWN_TOPIC_OR_PARTITION') continue;
        counts.set(name, count);
        if (this.peek(name)?.length !== count) this.forget(name);
      }
    }
    return counts;
  }

  /** Concurrent callers share one request per topic. */
  private refresh(topic: string, { create }: { create: boolean }): Promise<Known> {
    const key = `${create}/${topic}`;
    const asking = this.asking.get(key);
    if (asking) return asking;
    const response = this.ask(topic, create).finally(() => this.asking.delete(key));
    this.asking.set(key, response);
    return response;
  }

  private async ask(topic: string, create: boolean): Promise<Known> {
    const { describe, createTopic } = this.options;
    const [description] = await describe([topic]);
    try {
      return this.keep(topic, description);
    } catch (error) {
      if (!create || !isUnknownTopic(error)) throw error;
    }
    const rejection = await createTopic(topic).catch((error: unknown) => {
      if (!(error instanceof KafkaJSProtocolError) || error.type !== 'TOPIC_ALREADY_EXISTS') {
        throw error;
      }
    });
    if (rejection) throw rejection;
    return this.keep(topic, (await describe([topic]))[0]);
  }

  private keep(topic: string, description: TopicDescription | undefined): Known {
    if (description?.error) {
      const error = topicError(description.error);
      // Evict the topic only if it is reported as unknown. Other errors do not prove that the topic
      // is gone, because the broker may just have no metadata at the moment.
      if (isUnknownTopic(error)) this.known.delete(topic);
      throw error;
    }
    if (description === undefined || description.partitions.length === 0) {
      throw new KafkaJSTopicMetadataNotLoaded(`No broker knows the partitions of ${topic} yet.`, {
        topic,
      });
    }
    const partitions = [...description.partitions].sort((a, b) => a.partition - b.partition);
    const fetchedAt = this.options.clock.monotonic();
    const known = { metadata: partitions.map(partitionMetadata), fetchedAt };
    this.known.delete(topic);
    this.known.set(topic, known);
    for (const [name, oldest] of this.known) {
      const isRecent = fetchedAt - oldest.fetchedAt < this.options.maxAgeMs + STALE_MS_MAX;
      if (isRecent && this.known.size <= TOPICS_MAX) break;
      this.known.delete(name);
    }
    return known;
  }
}

export function topicError(error: ErrorDetail & { name: string }): KafkaJSProtocolError {
  const isKnown = Object.hasOwn(ERRORS, error.name);
  const name = isKnown ? (error.name as ErrorName) : 'UNKNOWN_SERVER_ERROR';
  return protocolError(name, error.message, new BrokerError(name, error));
}

export function partitionMetadata(partition: PartitionLeadership): PartitionMetadata {
  const { leader, replicas, inSyncReplicas } = partition;
  return {
    partitionErrorCode: leader === undefined ? LEADER_NOT_AVAILABLE : 0,
    partitionId: partition.partition,
    leader: leader ?? -1,
    replicas: [...replicas],
    isr: [...inSyncReplicas],
    offlineReplicas: [],
  };
}

function isUnknownTopic(error: unknown): boolean {
  return error instanceof KafkaJSProtocolError && error.type === 'UNKNOWN_TOPIC_OR_PARTITION';
}
