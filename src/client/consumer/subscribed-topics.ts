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
  /** True for a retry topic. */
  readonly isOwn?: boolean;
  partitionCount: number;
}

/** The retry topics of a consumer, which it reads in addition to its subscriptions. */
export interface RetryTopics {
  /** The names for these source topics. Each is read once it exists. */
  readonly namesFor: (sources: readonly string[]) => readonly string[];
  /** Repeats the permission checks that got no answer. A later `namesFor` has the results. */
  readonly checkAccess: () => void;
  /** True for the group's retry topics and its dead-letter topic, which no pattern may match. */
  readonly isReserved: (topic: string) => boolean;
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
  /** The partition counts of the topics that only other members read, as of the last assignment. */
  private others = new Map<string, number>();
  private retryTopics: RetryTopics | undefined;
  /** Retry topics that this client may not describe. Polling them would fill the audit log. */
  private refused: readonly string[] = [];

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
    return [...this.topics].flatMap(([topic, { partitionCount: length }]) =>
      Array.from({ length }, (_, partition) => ({ topic, partition })),
    );
  }

  /** The topics other than retry topics. */
  get sources(): string[] {
    return this.names.filter((name) => !this.topics.get(name)!.isOwn);
  }

  /** The number of partitions that `refresh` asks about. */
  get watchedCount(): number {
    const counts = [...this.topics.values()].map(({ partitionCount }) => partitionCount);
    return [...counts, ...this.others.values()].reduce((sum, count) => sum + count, 0);
  }

  /** True if the topic is subscribed to, or would be if it existed. */
  covers(topic: string): boolean {
    return this.has(topic) || this.patterns.some(({ pattern }) => pattern.test(topic));
  }

  has(topic: string): boolean {
    return this.topics.has(topic);
  }

  /** Where reading begins without a committed offset. */
  startOf(topic: string): 'earliest' | 'latest' {
    return this.topics.get(topic)?.fromBeginning ? 'earliest' : 'latest';
  }

  async subscribe(wanted: readonly (string | RegExp)[], fromBeginning: boolean): Promise<void> {
    const patterns = wanted.filter((topic) => topic instanceof RegExp);
    for (const pattern of patterns)
      this.patterns.push({ pattern: stateless(pattern), fromBeginning });
    if (patterns.length > 0) await this.matchPatterns();
    for (const name of wanted) {
      if (typeof name !== 'string') continue;
      const create = this.context.settings.allowAutoTopicCreation;
      const metadata = await this.context.cluster.topics.partitionsOf(name, { create });
      this.topics.set(name, { fromBeginning, isNamed: true, partitionCount: metadata.length });
    }
  }

  /** Replaces the retry topics of an earlier run. `findRetryTopics` then subscribes to them. */
  setRetryTopics(retryTopics: RetryTopics | undefined): void {
    this.retryTopics = retryTopics;
    for (const [name, { isOwn, isNamed }] of this.topics) {
      if (isOwn || (!isNamed && retryTopics?.isReserved(name))) this.topics.delete(name);
    }
  }

  /** Subscribes to the retry topics that have been created. Returns true if there are any. */
  async findRetryTopics(isPoll = false): Promise<boolean> {
    const { retryTopics, topics } = this;
    const isMissing = (name: string): boolean =>
      !topics.has(name) && !(isPoll && this.refused.includes(name));
    const missing = retryTopics?.namesFor(this.sources).filter(isMissing) ?? [];
    const counts = await this.context.cluster.topics.countPartitions(missing, isPoll);
    if (!isPoll) this.refused = missing.filter((name) => !counts.has(name));
    const found = retryTopics === this.retryTopics ? [...counts].filter(([, n]) => n > 0) : [];
    for (const [name, partitionCount] of found) {
      topics.set(name, { fromBeginning: true, isOwn: true, partitionCount });
    }
    return found.length > 0;
  }

  /**
   * Refreshes the partitions of all topics, and returns what has changed. A deleted topic has none,
   * and may be created again. A poll finds no new topics for a pattern, which needs a list of all.
   */
  async refresh(isPoll = false): Promise<TopicsChange> {
    let change = isPoll ? 'none' : await this.matchPatterns();
    const { topics, others } = this;
    const names = this.names.filter((name) => isPoll || !topics.get(name)!.isMatched);
    const { topics: cache } = this.context.cluster;
    const counts = await cache.countPartitions([...names, ...others.keys()], isPoll);
    for (const [name, count] of counts) {
      const topic = topics.get(name);
      if (count === (topic?.partitionCount ?? others.get(name))) continue;
      if (topic && count === 0) this.context.logger.warn('The topic was deleted', { topic: name });
      if (topic) topic.partitionCount = count;
      else others.set(name, count);
      if (change === 'none') change = 'partitions';
    }
    this.retryTopics?.checkAccess();
    // A failure here must not hide `change`, which is reported only once.
    return (await this.findRetryTopics(isPoll).catch(() => false)) ? 'topics' : change;
  }

  /**
   * Loads the metadata of the topics that a group's leader assigns, so that `topics.peek` returns
   * it. From then on `refresh` watches them all, because only the leader's changes cause a rebalance.
   */
  async load(names: readonly string[]): Promise<void> {
    const others = new Map<string, number>();
    const loaded = names.map(async (name) => {
      const { length } = await this.context.cluster.topics.partitionsOf(name).catch((error) => {
        if (typeOf(error) !== 'UNKNOWN_TOPIC_OR_PARTITION') throw error;
        return [];
      });
      // A topic may have been deleted since the last refresh, and be back before the next.
      const own = this.topics.get(name);
      if (own) own.partitionCount = length;
      else others.set(name, length);
    });
    await Promise.all(loaded);
    this.others = others;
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
      if ((known && !known.isMatched) || isOwnTopic(name) || this.retryTopics?.isReserved(name))
        continue;
      // A pattern must name the kind of a topic in which some group keeps its failed records, or
      // this consumer would get them twice. `GROUP.retry.0ms` tells a consumer group's topics from
      // an application's that have similar names.
      const [, groupId, suffix] = /^(.+)\.(retry(?=\.\d)|parked$)/.exec(name) ?? [];
      const isOfGroup = suffix && existing.has(`${groupId}.retry.0ms`);
      const kind = isOfGroup ? suffix : name.startsWith('dlq.') ? 'dlq' : '';
      const match = this.patterns.find(
        ({ pattern }) => pattern.test(name) && pattern.source.includes(kind),
      );
      if (!match) {
        // A group creates its topics one by one, so an earlier list may not have shown their kind.
        if (this.topics.delete(name)) change = 'topics';
        continue;
      }
      // The assignors read the cache.
      if (cache.peek(name)?.length !== partitions.length) cache.forget(name);
      if (known?.partitionCount === partitions.length) continue;
      const { fromBeginning } = match;
      this.topics.set(name, { fromBeginning, isMatched: true, partitionCount: partitions.length });
      if (!known) change = 'topics';
      else if (change === 'none') change = 'partitions';
    }
    return change;
  }
}

export function wantedOf(
  subscription: ConsumerSubscribeTopics | ConsumerSubscribeTopic,
): (string | RegExp)[] {
  if (typeof subscription !== 'object') {
    throw new KafkaJSNonRetriableError('subscribe expects an object: { topics: [...] }.');
  }
  const given = subscription as { topic?: unknown; topics?: unknown };
  const wanted = given.topics ?? [given.topic];
  if (!Array.isArray(wanted)) {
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
