/**
 * The partitions that one client reads, so that it need not name them in every Fetch, and an answer has only what is new
 * (KIP-227). The client numbers its requests; after one that is not the next, it begins anew.
 */
import type {
  FollowedPartition,
  OwnReplicas,
  PartitionRead,
  ReadLimits,
  ReadOutcome,
  StandingReader,
} from '../../broker/local-api.ts';
import { isResult } from '../../broker/replicas/several-reads.ts';
import type { Isolation } from '../../partition/reader.ts';
import type { RequestBody } from '../../protocol/kafka/registry.ts';
import { unknownTopicId } from './topic-ids.ts';

type Body = RequestBody<'Fetch'>;
/** Names a topic: by its name, or by its id from version 13 on. */
type TopicKey = Pick<Body['topics'][number], 'topic' | 'topicId'>;
type AskedPartition = Body['topics'][number]['partitions'][number];

/** A topic in an answer. */
export interface ToldTopic extends TopicKey {
  /** Undefined if this broker does not know the id. */
  readonly name: string | undefined;
  readonly partitions: { readonly partition: number; readonly outcome: ReadOutcome }[];
}

interface KeptPartition {
  /** Undefined while this broker does not know the id of the topic ... */
  followed: FollowedPartition | undefined;
  /** ... then the client's words are kept. */
  asked: AskedPartition | undefined;
  /** What the client has been told of the log. -1: nothing, or an error. */
  highWatermark: number;
  logStartOffset: number;
}

interface KeptTopic extends TopicKey {
  name: string | undefined;
  readonly partitions: Map<number, KeptPartition>;
}

const EPOCH_MAX = 2 ** 31 - 1;

export class FetchSession {
  /** 0: the client has not been told of it. */
  id = 0;
  /** The number of the next request. */
  epoch = 1;
  /** How many partitions it has. */
  size = 0;
  isReading = false;
  isOver = false;
  readonly hasTopicIds: boolean;
  readonly isolation: Isolation;
  private readonly own: OwnReplicas;
  private readonly reader: StandingReader;
  private readonly topics = new Map<string, KeptTopic>();
  /** Topics whose ids this broker does not know. */
  private readonly unknown = new Set<KeptTopic>();

  constructor(own: OwnReplicas, hasTopicIds: boolean, isolation: Isolation) {
    this.isolation = isolation;
    this.own = own;
    this.hasTopicIds = hasTopicIds;
    this.reader = own.openReader();
  }

  count(): void {
    this.epoch = this.epoch === EPOCH_MAX ? 1 : this.epoch + 1;
  }

  /** Partitions that are new, or where the client is elsewhere now. */
  follow(topics: Body['topics']): void {
    for (const topic of topics) {
      const kept = this.topics.get(this.keyOf(topic)) ?? this.add(topic);
      for (const asked of topic.partitions) this.followOne(kept, asked);
    }
  }

  forget(topics: Body['forgottenTopicsData']): void {
    for (const topic of topics) {
      const kept = this.topics.get(this.keyOf(topic));
      for (const partition of topic.partitions) {
        const followed = kept?.partitions.get(partition)?.followed;
        if (followed !== undefined) this.reader.leave(followed);
        if (kept?.partitions.delete(partition) === true) this.size -= 1;
      }
      if (kept === undefined || kept.partitions.size > 0) continue;
      this.topics.delete(this.keyOf(topic));
      this.unknown.delete(kept);
    }
  }

  /** What is new to the client. */
  async read(limits: ReadLimits): Promise<readonly ToldTopic[]> {
    this.isReading = true;
    for (const topic of this.unknown) this.lookUp(topic);
    // An id that is not known is an answer as well.
    const waitMsMax = this.unknown.size > 0 ? 0 : limits.waitMsMax;
    const found = await this.reader.read({ ...limits, waitMsMax });
    this.isReading = false;
    const told = new Map<KeptTopic, ToldTopic>();
    for (const { read, outcome } of found) {
      const topic = this.topics.get(read.topicId ?? read.topic);
      const partition = topic?.partitions.get(read.partition);
      if (topic === undefined || partition === undefined || !isNews(partition, outcome)) continue;
      tell(topic, told).push({ partition: read.partition, outcome });
    }
    for (const topic of this.unknown) {
      const outcome = unknownTopicId();
      for (const partition of topic.partitions.keys())
        tell(topic, told).push({ partition, outcome });
    }
    return [...told.values()];
  }

  /** Ends the session and a read under way. */
  end(): void {
    this.isOver = true;
    this.reader.stop();
  }

  private keyOf({ topic, topicId }: TopicKey): string {
    return this.hasTopicIds ? topicId : topic;
  }

  private add({ topic, topicId }: TopicKey): KeptTopic {
    const name = this.hasTopicIds ? this.own.topicName(topicId) : topic;
    const kept = { topic, topicId, name, partitions: new Map() };
    this.topics.set(this.keyOf(kept), kept);
    if (name === undefined) this.unknown.add(kept);
    return kept;
  }

  private followOne({ name, topicId, partitions }: KeptTopic, asked: AskedPartition): void {
    const { partition } = asked;
    let kept = partitions.get(partition);
    if (kept === undefined) {
      kept = { followed: undefined, asked: undefined, highWatermark: -1, logStartOffset: -1 };
      partitions.set(partition, kept);
      this.size += 1;
    }
    kept.asked = name === undefined ? asked : undefined;
    if (name === undefined) return;
    const read = { ...readOf(asked, name, this.isolation), ...(this.hasTopicIds && { topicId }) };
    if (kept.followed === undefined) kept.followed = this.reader.follow(read);
    else this.reader.move(kept.followed, read);
  }

  private lookUp(topic: KeptTopic): void {
    topic.name = this.own.topicName(topic.topicId);
    if (topic.name === undefined) return;
    this.unknown.delete(topic);
    for (const { asked } of topic.partitions.values()) {
      if (asked !== undefined) this.followOne(topic, asked);
    }
  }
}

/** What a client asks of one partition, in the broker's words. */
export function readOf(asked: AskedPartition, topic: string, isolation: Isolation): PartitionRead {
  const { currentLeaderEpoch, lastFetchedEpoch } = asked;
  return {
    topic,
    partition: asked.partition,
    offset: asked.fetchOffset,
    bytesMax: asked.partitionMaxBytes,
    readUncommitted: isolation.readUncommitted,
    takesMarkers: isolation.takesMarkers,
    ...(currentLeaderEpoch < 0 ? {} : { currentLeaderEpoch }),
    ...(lastFetchedEpoch < 0 ? {} : { lastFetchedEpoch }),
  };
}

/** The answer for this topic. */
function tell(topic: KeptTopic, told: Map<KeptTopic, ToldTopic>): ToldTopic['partitions'] {
  let answer = told.get(topic);
  if (answer === undefined) {
    answer = { topic: topic.topic, topicId: topic.topicId, name: topic.name, partitions: [] };
    told.set(topic, answer);
  }
  return answer.partitions;
}

function isNews(kept: KeptPartition, outcome: ReadOutcome): boolean {
  const { highWatermark, logStartOffset } = isResult(outcome) ? outcome : NOTHING_KNOWN;
  const isSame = kept.highWatermark === highWatermark && kept.logStartOffset === logStartOffset;
  kept.highWatermark = highWatermark;
  kept.logStartOffset = logStartOffset;
  return !isSame || !isResult(outcome) || outcome.batches.length > 0;
}

const NOTHING_KNOWN = { highWatermark: -1, logStartOffset: -1 };
