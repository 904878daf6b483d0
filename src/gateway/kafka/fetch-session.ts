/**
 * An incremental fetch session (KIP-227). It remembers the partitions that a client reads, so that
 * requests and responses contain only what has changed. The client numbers its requests with an
 * epoch, and must start a new session if one is out of sequence.
 */
import type {
  FollowedPartition,
  OwnReplicas,
  PartitionRead,
  ReadLimits,
  ReadOutcome,
  PersistentReader,
} from '../../cluster/local-broker.ts';
import { isResult } from '../../cluster/replicas/multi-partition-reads.ts';
import type { Isolation } from '../../model/isolation-level.ts';
import type { RequestBody } from '../../protocol/kafka/api-registry.ts';
import { unknownTopicId } from './topic-ids.ts';

type Body = RequestBody<'Fetch'>;
/**
 * Identifies a topic. Fetch versions before 13 use the topic name, and later versions use the topic
 * id.
 */
type TopicKey = Pick<Body['topics'][number], 'topic' | 'topicId'>;
type RequestedPartition = Body['topics'][number]['partitions'][number];

/** A topic in a response. */
export interface ResponseTopic extends TopicKey {
  /** The topic's name. Undefined if the request used a topic id that this broker does not know. */
  readonly name: string | undefined;
  readonly partitions: { readonly partition: number; readonly outcome: ReadOutcome }[];
}

interface KeptPartition {
  /**
   * The handle for this partition in `PersistentReader`, which reads the records of all partitions
   * in the session. Undefined while this broker does not know the topic id.
   */
  followed: FollowedPartition | undefined;
  /**
   * The fetch parameters that the client sent for this partition. They are saved here only while
   * this broker does not know the topic id yet.
   */
  asked: RequestedPartition | undefined;
  /**
   * The offsets last reported to the client. -1 if none were reported, or if the last response was
   * an error.
   */
  highWatermark: number;
  logStartOffset: number;
}

interface KeptTopic extends TopicKey {
  name: string | undefined;
  readonly partitions: Map<number, KeptPartition>;
}

const EPOCH_MAX = 2 ** 31 - 1;

export class FetchSession {
  /** The session id. It is 0 until an id has been sent to the client. */
  id = 0;
  /** The epoch that the next request must have. */
  epoch = 1;
  /** The number of partitions in the session. */
  size = 0;
  isReading = false;
  isOver = false;
  readonly hasTopicIds: boolean;
  readonly isolation: Isolation;
  private readonly own: OwnReplicas;
  private readonly reader: PersistentReader;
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

  /** Adds new partitions, and updates those whose fetch position has changed. */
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

  /** Returns only the partitions that have something new for the client. */
  async read(limits: ReadLimits): Promise<readonly ResponseTopic[]> {
    this.isReading = true;
    for (const topic of this.unknown) this.lookUp(topic);
    // An unknown topic id is reported immediately, so do not wait for records.
    const found = await this.reader.read(
      this.unknown.size > 0 ? { ...limits, waitMsMax: 0 } : limits,
    );
    this.isReading = false;
    const reported = new Map<KeptTopic, ResponseTopic>();
    for (const { read, outcome } of found) {
      const topic = this.topics.get(read.topicId ?? read.topic);
      const partition = topic?.partitions.get(read.partition);
      if (topic === undefined || partition === undefined || !hasChanged(partition, outcome))
        continue;
      notify(topic, reported).push({ partition: read.partition, outcome });
    }
    for (const topic of this.unknown) {
      const outcome = unknownTopicId();
      for (const partition of topic.partitions.keys())
        notify(topic, reported).push({ partition, outcome });
    }
    return [...reported.values()];
  }

  /** Ends the session and any read in progress. */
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

  private followOne({ name, topicId, partitions }: KeptTopic, asked: RequestedPartition): void {
    const { partition } = asked;
    let kept = partitions.get(partition);
    if (kept === undefined) {
      kept = { followed: undefined, asked: undefined, highWatermark: -1, logStartOffset: -1 };
      partitions.set(partition, kept);
      this.size += 1;
    }
    kept.asked = name === undefined ? asked : undefined;
    if (name === undefined) return;
    const read = readOf(asked, name, this.isolation, this.hasTopicIds ? topicId : undefined);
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

/** Converts one partition of a Fetch request to the broker's read request. */
export function readOf(
  asked: RequestedPartition,
  topic: string,
  isolation: Isolation,
  topicId?: PartitionRead['topicId'],
): PartitionRead {
  const { currentLeaderEpoch, lastFetchedEpoch } = asked;
  return {
    topic,
    topicId,
    partition: asked.partition,
    offset: asked.fetchOffset,
    bytesMax: asked.partitionMaxBytes,
    readUncommitted: isolation.readUncommitted,
    takesMarkers: isolation.takesMarkers,
    currentLeaderEpoch: currentLeaderEpoch < 0 ? undefined : currentLeaderEpoch,
    lastFetchedEpoch: lastFetchedEpoch < 0 ? undefined : lastFetchedEpoch,
  };
}

/** Returns the topic's partition list in the response, and adds the topic if necessary. */
function notify(
  topic: KeptTopic,
  reported: Map<KeptTopic, ResponseTopic>,
): ResponseTopic['partitions'] {
  const response = reported.getOrInsertComputed(topic, () => ({
    topic: topic.topic,
    topicId: topic.topicId,
    name: topic.name,
    partitions: [],
  }));
  return response.partitions;
}

function hasChanged(kept: KeptPartition, outcome: ReadOutcome): boolean {
  const { highWatermark, logStartOffset } = isResult(outcome) ? outcome : NOTHING_KNOWN;
  const isSame = kept.highWatermark === highWatermark && kept.logStartOffset === logStartOffset;
  kept.highWatermark = highWatermark;
  kept.logStartOffset = logStartOffset;
  return !isSame || !isResult(outcome) || outcome.batches.length > 0;
}

const NOTHING_KNOWN = { highWatermark: -1, logStartOffset: -1 };
