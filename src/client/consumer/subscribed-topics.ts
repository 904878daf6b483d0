/** The consumer's subscriptions, and the topics and partitions that they currently match. */
import { KafkaJSNonRetriableError } from '../errors.ts';
import { isOwnTopic, type TopicPartition } from '../../model/topic-partition.ts';
import type { ConsumerSubscribeTopic, ConsumerSubscribeTopics } from '../types/consumer.ts';
import type { ConsumerContext } from './consumer-context.ts';
import { typeOf } from './kafka-error-name.ts';

interface Topic {
  readonly fromBeginning: boolean;
  /** True if the topic was subscribed to by name, not by pattern. */
  readonly isNamed?: boolean;
  /** True if only a pattern selects the topic. It is forgotten once it has been deleted. */
  readonly isMatched?: boolean;
  partitions: readonly number[];
}

interface Pattern {
  readonly pattern: RegExp;
  readonly fromBeginning: boolean;
}

/** What changed in a metadata refresh. */
export type TopicsChange = 'none' | 'partitions' | 'topics';

export class SubscribedTopics {
  private readonly context: ConsumerContext;
  private readonly topics = new Map<string, Topic>();
  private readonly patterns: Pattern[] = [];
  /**
   * `own` lists the consumer's own retry topics. `reserved` lists topics that subscription patterns
   * must not match.
   */
  private own: readonly string[] = [];
  private reserved: readonly string[] = [];

  constructor(context: ConsumerContext) {
    this.context = context;
  }

  /** True if the consumer has any subscription, even a pattern that matches no topic yet. */
  get isSubscribed(): boolean {
    return this.topics.size > 0 || this.patterns.length > 0;
  }

  get names(): string[] {
    return [...this.topics.keys()];
  }

  /** The topics that were subscribed to by name. */
  get named(): string[] {
    return this.names.filter((name) => this.topics.get(name)!.isNamed);
  }

  get partitions(): TopicPartition[] {
    return [...this.topics].flatMap(([topic, { partitions }]) =>
      partitions.map((partition) => ({ topic, partition })),
    );
  }

  has(topic: string): boolean {
    return this.topics.has(topic);
  }

  /** Where reading begins without a committed offset. */
  startOf(topic: string): 'earliest' | 'latest' {
    return this.topics.get(topic)?.fromBeginning ? 'earliest' : 'latest';
  }

  async subscribe(subscription: ConsumerSubscribeTopics | ConsumerSubscribeTopic): Promise<void> {
    const { fromBeginning = false } = subscription;
    const wanted = wantedOf(subscription);
    const patterns = wanted.filter((topic) => topic instanceof RegExp);
    for (const pattern of patterns)
      this.patterns.push({ pattern: stateless(pattern), fromBeginning });
    if (patterns.length > 0) await this.matchPatterns();
    for (const name of wanted) {
      if (typeof name !== 'string') continue;
      const create = this.context.settings.allowAutoTopicCreation;
      const metadata = await this.context.cluster.topics.partitionsOf(name, { create });
      const partitions = metadata.map(({ partitionId }) => partitionId);
      this.topics.set(name, { fromBeginning, isNamed: true, partitions });
    }
  }

  /**
   * Subscribes to the consumer's retry topics (`own`), and drops the retry topics of any earlier
   * `consumer.run()` call.
   *
   * `reserved` lists the consumer's dead letter topics. The consumer must not read them, or it
   * would receive its own failed records again. Subscription patterns therefore skip these topics,
   * and this method throws if the application has subscribed to one by name.
   */
  async setOwn(own: readonly string[], reserved: readonly string[] = []): Promise<void> {
    const named = reserved.find((name) => this.topics.get(name)?.isNamed);
    if (named !== undefined) {
      throw new KafkaJSNonRetriableError(
        `This consumer cannot subscribe to ${named}: its own parked records would come back to it.`,
      );
    }
    for (const name of [...this.own, ...reserved]) this.topics.delete(name);
    this.own = own;
    this.reserved = reserved;
    for (const name of own) {
      const metadata = await this.context.cluster.topics.partitionsOf(name);
      // Stop if a later call of `setOwn` has replaced the list of retry topics during the `await`.
      // That happens when the application calls `consumer.run()` again.
      if (this.own !== own) return;
      const partitions = metadata.map(({ partitionId }) => partitionId);
      this.topics.set(name, { fromBeginning: true, partitions });
    }
  }

  /**
   * Refreshes the topics that match the subscription patterns, and the partitions of each
   * subscribed topic. Returns what has changed.
   */
  async refresh(): Promise<TopicsChange> {
    let change = await this.matchPatterns();
    for (const [name, topic] of this.topics) {
      if (topic.isMatched) continue;
      const partitions = await this.partitionsOf(name);
      if (partitions.length === topic.partitions.length) continue;
      topic.partitions = partitions;
      if (change === 'none') change = 'partitions';
    }
    return change;
  }

  /** Loads a topic's metadata into the cache, so that `topics.peek` can return it. */
  async load(name: string): Promise<void> {
    await this.context.cluster.topics.partitionsOf(name).catch((error: unknown) => {
      if (typeOf(error) !== 'UNKNOWN_TOPIC_OR_PARTITION') throw error;
    });
  }

  /** Updates the topics that match a pattern, and their partitions. */
  private async matchPatterns(): Promise<TopicsChange> {
    if (this.patterns.length === 0) return 'none';
    const { topics: cache } = this.context.cluster;
    const listed = await cache.listAll();
    const existing = new Set(listed.map(({ name }) => name));
    const unlisted = this.names.filter(
      (name) => this.topics.get(name)!.isMatched && !existing.has(name),
    );
    let change: TopicsChange = 'none';
    // The list alone is no proof, because a broker that has no metadata yet lists nothing.
    for (const name of await cache.findDeleted(unlisted)) {
      if (this.topics.delete(name)) change = 'topics';
    }
    for (const { name, partitions } of listed) {
      const known = this.topics.get(name);
      if ((known && !known.isMatched) || isOwnTopic(name) || this.reserved.includes(name)) continue;
      const match = known ?? this.patterns.find(({ pattern }) => pattern.test(name));
      if (match === undefined) continue;
      // The assignors read the cache.
      if (cache.peek(name)?.length !== partitions.length) cache.forget(name);
      if (known?.partitions.length === partitions.length) continue;
      const numbers = partitions.map(({ partition }) => partition).sort((a, b) => a - b);
      const { fromBeginning } = match;
      this.topics.set(name, { fromBeginning, isMatched: true, partitions: numbers });
      if (known === undefined) change = 'topics';
      else if (change === 'none') change = 'partitions';
    }
    return change;
  }

  /**
   * Returns the partitions of a topic. A deleted topic has none, and is not an error because it may
   * be created again.
   */
  private async partitionsOf(name: string): Promise<number[]> {
    const { topics } = this.context.cluster;
    try {
      return (await topics.renewed(name)).map(({ partitionId }) => partitionId);
    } catch (error) {
      if (typeOf(error) !== 'UNKNOWN_TOPIC_OR_PARTITION') throw error;
      return [];
    }
  }
}

function wantedOf(
  subscription: ConsumerSubscribeTopics | ConsumerSubscribeTopic,
): (string | RegExp)[] {
  if (typeof subscription !== 'object') {
    throw new KafkaJSNonRetriableError('subscribe expects an object: { topics: [...] }.');
  }
  const wanted: unknown = 'topics' in subscription ? subscription.topics : [subscription.topic];
  if (!Array.isArray(wanted) || wanted.length === 0) {
    throw new KafkaJSNonRetriableError('`topics` must be an array of topic names and RegExps.');
  }
  for (const topic of wanted as unknown[]) {
    if (typeof topic === 'string' || topic instanceof RegExp) continue;
    throw new KafkaJSNonRetriableError(
      `Invalid topic ${String(topic)}: it must be a string or a RegExp.`,
    );
  }
  return wanted as (string | RegExp)[];
}

/**
 * Removes the `g` and `y` flags. With either flag, a RegExp resumes where its last match ended, so
 * whether a topic matches would depend on the previous topic.
 */
function stateless(pattern: RegExp): RegExp {
  return new RegExp(pattern.source, pattern.flags.replace(/[gy]/g, ''));
}
