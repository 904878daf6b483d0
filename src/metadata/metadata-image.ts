/**
 * The cluster metadata as of a position in the metadata log: brokers, topics, partitions with their
 * replicas, and topic configs. It changes only by applying committed records one at a time and in
 * order, so every broker has the same image at the same position. Leaders are not part of it: a
 * leader change writes no metadata.
 */
import { invariant } from '../base/invariant.ts';
import type { BrokerState } from '../model/broker-decommission-status.ts';
import type { NodeId, Uuid } from '../model/ids.ts';
import type { PartitionId, TopicPartition } from '../model/topic-partition.ts';
import type { BrokerRegistration, PartitionMove, ProducerIdBlock, Topic } from './entities.ts';
import { applyEntries, type EntriesChange, type Entry } from './entries.ts';
import {
  ratePart,
  targetsOf,
  withCompletedMoves,
  without,
  withTargets,
} from './apply-reassignment-records.ts';
import { replicaOfGeneration } from '../model/replica-generation.ts';
import { CollidingNames } from './colliding-names.ts';
import type { Founding } from './forming.ts';
import type { PartitionReplicas } from './replica-placement.ts';
import { decodeRecord, type MetadataRecord } from './records.ts';
import { decodeSnapshot, encodeSnapshot } from './metadata-snapshot-codec.ts';

const NO_ENTRIES: ReadonlyMap<string, Uint8Array> = new Map();
/**
 * The maximum number of deleted topic names to remember. Beyond this limit, the oldest name is
 * dropped, and `hadTopic` returns false for it.
 */
const FORMER_TOPICS_MAX = 1000;

/**
 * Describes what a replayed metadata record has changed. The broker uses it to open, close and
 * reconfigure partitions.
 */
export type MetadataChange =
  | { readonly kind: 'broker-registered'; readonly broker: BrokerRegistration }
  | { readonly kind: 'topic-created'; readonly topic: Topic }
  /** The partitions numbered `firstAdded` and higher are new. */
  | { readonly kind: 'partitions-added'; readonly topic: Topic; readonly firstAdded: number }
  /** `topic` is the topic before its deletion. */
  | { readonly kind: 'topic-deleted'; readonly topic: Topic }
  | { readonly kind: 'topic-config-changed'; readonly topic: Topic }
  | { readonly kind: 'producer-ids-allocated'; readonly ids: ProducerIdBlock }
  | { readonly kind: 'level-raised'; readonly level: number }
  | {
      readonly kind: 'broker-state-changed';
      readonly nodeId: NodeId;
      readonly state: BrokerState;
    }
  | {
      readonly kind: 'moves-changed' | 'moves-completed';
      readonly partitions: readonly ReplicasChange[];
    }
  | (EntriesChange & { readonly kind: 'entries-changed' });

/**
 * Lists the brokers that must now open a replica of the partition, and those that must close one.
 */
export interface ReplicasChange extends PartitionId {
  readonly opened: PartitionReplicas;
  readonly closed: PartitionReplicas;
}

export class MetadataImage {
  /** Comes from this broker's data directory. It is in no record and no snapshot. */
  founding: Founding | undefined;
  entriesMemoryBytes = 0;
  private readonly brokersById = new Map<NodeId, BrokerRegistration>();
  private readonly topicsByName = new Map<string, Topic>();
  private readonly topicsById = new Map<Uuid, Topic>();
  private readonly collidingNames = new CollidingNames();
  private partitions = 0;
  private producerIds = 0;
  private raisedTo = 0;
  /**
   * A cluster-wide counter that increases each time a replica is added to an existing partition.
   * The new replica's id is derived from it (see `newReplica`).
   */
  private generation = 0;
  /**
   * The state of each broker that is draining or has been removed. Active brokers are not listed.
   */
  private readonly brokerStates = new Map<NodeId, BrokerState>();
  /**
   * The names of deleted topics, oldest first. A name is listed only while no existing topic uses
   * it.
   */
  private readonly formerTopics = new Set<string>();
  /** The generic key-value entries in the metadata, such as ACLs and quotas, by kind and key. */
  private readonly entriesByKind = new Map<string, Map<string, Uint8Array>>();
  private readonly entriesVersions = new Map<string, object>();

  static fromSnapshot(bytes: Uint8Array): MetadataImage {
    const content = decodeSnapshot(bytes);
    const { brokers, topics, nextProducerId, formerTopics, level, brokerStates, generation } =
      content;
    const image = new MetadataImage();
    image.producerIds = nextProducerId;
    image.raisedTo = level;
    image.generation = generation;
    for (const { nodeId, state } of brokerStates) image.brokerStates.set(nodeId, state);
    for (const broker of brokers) image.apply({ kind: 'broker-registered', broker });
    for (const topic of topics) image.apply({ kind: 'topic-created', topic });
    for (const name of formerTopics) image.formerTopics.add(name);
    image.entriesMemoryBytes = applyEntries(image.entriesByKind, {
      set: content.entries,
      removed: [],
    });
    return image;
  }

  /** Serializes the image. Every broker produces the same bytes at the same log position. */
  snapshot(): Uint8Array {
    const { topics, nextProducerId, level, generation } = this;
    return encodeSnapshot({
      brokers: [...this.brokersById.values()],
      topics,
      nextProducerId,
      formerTopics: [...this.formerTopics],
      level,
      generation,
      brokerStates: Array.from(this.brokerStates, ([nodeId, state]) => ({ nodeId, state })),
      entries: this.allEntries(),
    });
  }

  /**
   * Applies the next record of the metadata log, which was written at `atMs`. If it throws
   * MetadataTooNew or MalformedBytes, the image is unchanged.
   */
  replay(recordBytes: Uint8Array, atMs = 0): MetadataChange {
    const record = decodeRecord(recordBytes);
    if (record.kind !== 'topic-created') return this.apply(record, atMs);
    const { topic } = record;
    const empty = { ...topic, partitions: [] };
    return this.apply({ ...record, topic: withPartitions(empty, topic.partitions, atMs) });
  }

  /**
   * The registered brokers, in the order of their first registration. Removed brokers are excluded.
   */
  get brokers(): readonly BrokerRegistration[] {
    return [...this.brokersById.values()].filter(({ nodeId }) => !this.isRemoved(nodeId));
  }

  /** Those of `brokers` that first registered after this one, which may have been removed. */
  brokersAfter(id: NodeId): readonly BrokerRegistration[] {
    const ids = [...this.brokersById.keys()];
    const later = new Set(ids.slice(ids.indexOf(id) + 1));
    return this.brokers.filter(({ nodeId }) => later.has(nodeId));
  }

  get removedBrokers(): readonly BrokerRegistration[] {
    return [...this.brokersById.values()].filter(({ nodeId }) => this.isRemoved(nodeId));
  }

  /**
   * The metadata level (similar to Kafka's `metadata.version`) that all brokers support. It
   * determines which records may be written (metadata-feature-level.ts).
   */
  get level(): number {
    return this.raisedTo;
  }

  /** All topics in the order of their creation. */
  get topics(): readonly Topic[] {
    return [...this.topicsByName.values()];
  }

  /**
   * The first id that has not been allocated to any broker. Lower ids are never allocated again.
   */
  get nextProducerId(): number {
    return this.producerIds;
  }

  /** The total number of partitions across all topics. */
  get partitionCount(): number {
    return this.partitions;
  }

  /** Returns a broker's registration, even if the broker has been removed from the cluster. */
  broker(id: NodeId): BrokerRegistration | undefined {
    return this.brokersById.get(id);
  }

  brokerState(id: NodeId): BrokerState {
    return this.brokerStates.get(id) ?? 'active';
  }

  topic(name: string): Topic | undefined {
    return this.topicsByName.get(name);
  }

  /**
   * True if a topic with this name was deleted and has not been recreated. Only the most recent
   * deletions are remembered.
   */
  hadTopic(name: string): boolean {
    return this.formerTopics.has(name);
  }

  /**
   * Returns the name of an existing topic that collides with `name`. As in Kafka, names collide if
   * they differ only in dots and underscores, like `a.b` and `a_b`.
   */
  collidingTopicOf(name: string): string | undefined {
    return this.collidingNames.of(name);
  }

  topicById(id: Uuid): Topic | undefined {
    return this.topicsById.get(id);
  }

  replicas(tp: TopicPartition): PartitionReplicas | undefined {
    return this.topic(tp.topic)?.partitions[tp.partition];
  }

  /** Returns the partition's reassignment in progress, or undefined if there is none. */
  move(topicId: Uuid, partition: number): PartitionMove | undefined {
    return this.topicsById.get(topicId)?.moved?.get(partition)?.move;
  }

  /**
   * Returns a cache key for the key-value entries of one kind, such as `acl`. The same object is
   * returned until one of those entries changes.
   */
  entriesVersion(kind: string): object {
    const version = this.entriesVersions.getOrInsertComputed(kind, () => ({}));
    return version;
  }

  /**
   * Returns the key-value entries of one kind, such as `acl`, `user` or `quota` (see
   * entries.ts).
   */
  entries(kind: string): ReadonlyMap<string, Uint8Array> {
    return this.entriesByKind.get(kind) ?? NO_ENTRIES;
  }

  /** Yields the replica list of every partition of every topic. */
  *allReplicas(): Generator<PartitionReplicas, void, undefined> {
    for (const topic of this.topicsByName.values()) yield* topic.partitions;
  }

  /**
   * Yields the replica list that each partition will have once all reassignments in progress have
   * completed.
   */
  *allTargets(): Generator<PartitionReplicas, void, undefined> {
    for (const topic of this.topicsByName.values()) yield* targetsOf(topic);
  }

  private apply(record: MetadataRecord, atMs = 0): MetadataChange {
    switch (record.kind) {
      case 'broker-registered':
        this.brokersById.set(record.broker.nodeId, record.broker);
        return record;
      case 'topic-created':
        invariant(!this.topicsByName.has(record.topic.name), 'a new topic has an unused name');
        invariant(!this.topicsById.has(record.topic.topicId), 'a topic id is never used twice');
        this.put(record.topic);
        this.collidingNames.add(record.topic.name);
        this.formerTopics.delete(record.topic.name);
        this.partitions += record.topic.partitions.length;
        return record;
      case 'partitions-added': {
        const before = this.existing(record.topicId);
        const topic = withPartitions(before, record.partitions, atMs);
        this.put(topic);
        this.partitions += record.partitions.length;
        return { kind: record.kind, topic, firstAdded: before.partitions.length };
      }
      case 'topic-deleted': {
        const topic = this.existing(record.topicId);
        this.topicsByName.delete(topic.name);
        this.collidingNames.delete(topic.name);
        this.topicsById.delete(topic.topicId);
        this.remember(topic.name);
        this.partitions -= topic.partitions.length;
        return { kind: record.kind, topic };
      }
      case 'topic-config-changed': {
        const before = this.existing(record.topicId);
        const topic = { ...before, configs: changedConfigs(before.configs, record.changes) };
        this.put(topic);
        return { kind: record.kind, topic };
      }
      case 'producer-ids-allocated':
        invariant(record.ids.first === this.producerIds, 'producer ids are given once, in order');
        this.producerIds = record.ids.first + record.ids.count;
        return record;
      case 'level-raised':
        this.raisedTo = record.level;
        return record;
      case 'broker-state-changed':
        if (record.state === 'active') this.brokerStates.delete(record.nodeId);
        else this.brokerStates.set(record.nodeId, record.state);
        return record;
      case 'moves-changed':
        return { kind: record.kind, partitions: this.startMoves(record, atMs) };
      case 'moves-completed': {
        const partitions = record.topics.flatMap(({ topicId, partitions: arrived }) =>
          this.changeReplicas(topicId, (topic) => withCompletedMoves(topic, arrived)),
        );
        return { kind: record.kind, partitions };
      }
      case 'entries-changed':
        this.entriesMemoryBytes += applyEntries(this.entriesByKind, record);
        for (const { kind } of [...record.set, ...record.removed])
          this.entriesVersions.delete(kind);
        return record;
    }
  }

  private allEntries(): Entry[] {
    return [...this.entriesByKind].flatMap(([kind, ofKind]) =>
      Array.from(ofKind, ([key, value]) => ({ kind, key, value })),
    );
  }

  private startMoves(
    { reason, topics, rate }: Extract<MetadataRecord, { kind: 'moves-changed' }>,
    startedAtMs: number,
  ): ReplicasChange[] {
    return topics.flatMap(({ topicId, partitions }) => {
      const topic = this.existing(topicId);
      const targets = partitions.map(({ partition, nodeIds, renewed = [] }) => {
        const staying = (topic.partitions[partition] ?? []).filter(
          ({ nodeId }) => !renewed.includes(nodeId),
        );
        const replicaOn = (id: NodeId): PartitionReplicas[number] =>
          staying.find(({ nodeId }) => nodeId === id) ?? this.newReplica(id);
        return { partition, target: nodeIds.map(replicaOn) };
      });
      return this.changeReplicas(topicId, (before) =>
        withTargets(before, targets, { reason, startedAtMs, ...ratePart(rate) }),
      );
    });
  }

  private changeReplicas(topicId: Uuid, change: (topic: Topic) => Topic): ReplicasChange[] {
    const before = this.existing(topicId);
    const after = change(before);
    this.put(after);
    return after.partitions.flatMap((replicas, partition) => {
      const former = before.partitions[partition]!;
      if (replicas === former) return [];
      const opened = without(replicas, former);
      return [{ topicId, partition, opened, closed: without(former, replicas) }];
    });
  }

  /**
   * Gives the new replica a fresh id, so that it cannot be mistaken for an earlier replica on the
   * same broker (model/replica-generation.ts).
   */
  private newReplica(nodeId: NodeId): PartitionReplicas[number] {
    invariant(this.brokersById.has(nodeId), 'a replica goes to a broker that is registered');
    this.generation += 1;
    return { nodeId, directoryId: replicaOfGeneration(this.generation) };
  }

  private isRemoved(id: NodeId): boolean {
    return this.brokerStates.get(id) === 'removed';
  }

  private put(topic: Topic): void {
    this.topicsByName.set(topic.name, topic);
    this.topicsById.set(topic.topicId, topic);
  }

  private remember(name: string): void {
    this.formerTopics.add(name);
    if (this.formerTopics.size <= FORMER_TOPICS_MAX) return;
    const [oldest] = this.formerTopics;
    this.formerTopics.delete(oldest!);
  }

  private existing(topicId: Uuid): Topic {
    const topic = this.topicsById.get(topicId);
    invariant(topic !== undefined, 'a record refers to an existing topic');
    return topic;
  }
}

function withPartitions(topic: Topic, added: readonly PartitionReplicas[], atMs: number): Topic {
  const { partitions } = topic;
  const addedAtMs = [
    ...partitions.map((_, partition) => topic.addedAtMs?.[partition] ?? 0),
    ...added.map(() => atMs),
  ];
  return { ...topic, partitions: [...partitions, ...added], addedAtMs };
}

export function changedConfigs(
  before: ReadonlyMap<string, string>,
  changes: ReadonlyMap<string, string | null>,
): ReadonlyMap<string, string> {
  const configs = new Map(before);
  for (const [name, value] of changes) {
    if (value === null) configs.delete(name);
    else configs.set(name, value);
  }
  return configs;
}
