/**
 * The committed state of __consumer_offsets: group generations and committed offsets. It changes
 * only by applying records one at a time and in order, so all replicas have the same image at the
 * same log position. Heartbeats and waiting requests are not part of it: see group-coordinator.ts.
 */
import { MalformedBytes } from '../../../base/byte-reader.ts';
import { STATE_COSTS } from '../../../model/state-costs.ts';
import type { TransactionMarker } from '../../../model/transaction-types.ts';
import { producerIdAt } from '../../../record/batch-header.ts';
import { iterateRecords } from '../../../record/iterate-records.ts';
import {
  decodeTransactionMarker,
  isInTransaction,
  isTransactionMarker,
} from '../../../record/transaction-marker.ts';
import { ConsumerImage } from './consumer-protocol/consumer-image.ts';
import { isConsumerKey } from './consumer-protocol/records.ts';
import { PendingOffsets } from './pending-offsets.ts';
import {
  decodeGenerationValue,
  decodeKey,
  decodeOffsetValue,
  encodeGenerationKey,
  encodeGenerationValue,
  encodeOffsetKey,
  encodeOffsetValue,
  OFFSET_RECORD_BYTES,
  type OffsetKey,
  type RecordedGeneration,
  type RecordedOffset,
  utf8Length,
} from './records.ts';
import { ShareImage } from './share/share-image.ts';
import { isShareKey } from './share/records.ts';
import { decodeSnapshot, encodeSnapshot, type GroupOffsets } from './group-snapshot-codec.ts';

export interface CommittedPosition extends RecordedOffset {
  readonly groupId: string;
  readonly topic: string;
  readonly partition: number;
}

/** A value and the size of its record, including the key. */
interface Sized<T> {
  readonly value: T;
  readonly size: number;
}

type OffsetsOfTopic = Map<number, Sized<RecordedOffset>>;
type OffsetsOfGroup = Map<string, OffsetsOfTopic>;

const NO_BYTES = new Uint8Array();

export class GroupImage {
  pending = new PendingOffsets();
  consumers = new ConsumerImage();
  /**
   * The state of share groups. It is kept separately, so `has` and `groupIds` do not include share
   * groups.
   */
  shares = new ShareImage();
  private readonly generations = new Map<string, Sized<RecordedGeneration>>();
  private readonly offsets = new Map<string, OffsetsOfGroup>();
  private size = 0;
  /** The memory of `generations` and `offsets`. */
  private memory = 0;

  /**
   * Restores an image from a snapshot. Throws GroupLogTooNew if the snapshot is in a newer format,
   * or MalformedBytes if it is corrupt.
   */
  static fromSnapshot(bytes: Uint8Array): GroupImage {
    const { generations, offsets, pending, ended, shares, consumers } = decodeSnapshot(bytes);
    const image = new GroupImage();
    for (const { key, value } of consumers) image.consumers.replay(key, value);
    for (const { key, value } of shares) image.shares.replay(key, value);
    for (const { groupId, value } of generations) {
      image.replay(encodeGenerationKey(groupId), value);
    }
    for (const { groupId, topics } of offsets) {
      const bytesOfGroup = utf8Length(groupId);
      for (const { topic, partitions } of topics) {
        const bytesOfKey = bytesOfGroup + utf8Length(topic);
        for (const { partition, recorded } of partitions) {
          const size =
            recorded.keyLimit === undefined
              ? OFFSET_RECORD_BYTES + bytesOfKey + utf8Length(recorded.metadata)
              : encodeOffsetKey({ groupId, topic, partition }).length +
                encodeOffsetValue(recorded).length;
          image.putOffset({ groupId, topic, partition }, { value: recorded, size });
        }
      }
    }
    for (const { producerId, key, value } of pending) image.replayPending(producerId, key, value);
    for (const { producerId, transactionNumber } of ended) {
      image.pending.noteEnded(producerId, transactionNumber);
    }
    return image;
  }

  /** Serializes the state. Every broker produces the same bytes at the same log position. */
  snapshot(): Uint8Array {
    return encodeSnapshot({
      consumers: [...this.consumers.records()],
      shares: [...this.shares.records()],
      generations: Array.from(this.generations, ([groupId, { value }]) => {
        return { groupId, value: encodeGenerationValue(value) };
      }),
      offsets: this.offsetsByGroup(),
      pending: Array.from(this.pending.all(), (offset) => ({
        producerId: offset.producerId,
        key: encodeOffsetKey(offset),
        value: offset.recorded && encodeOffsetValue(offset.recorded),
      })),
      ended: Array.from(this.pending.ended, ([producerId, transactionNumber]) => {
        return { producerId, transactionNumber };
      }),
    });
  }

  /**
   * Applies the next batch of the log. Throws GroupLogTooNew or MalformedBytes. `ahead` is the
   * coordinator's image, which has the batch already. The two share the offsets that are equal.
   */
  apply(batch: Uint8Array, ahead?: GroupImage): void {
    if (isTransactionMarker(batch)) return this.replayMarker(decodeTransactionMarker(batch));
    const producerId = isInTransaction(batch) ? producerIdAt(batch) : undefined;
    for (const { key, value } of iterateRecords(batch)) {
      if (producerId === undefined) this.replay(key ?? NO_BYTES, value, ahead);
      else this.replayPending(producerId, key ?? NO_BYTES, value);
    }
  }

  /** Like `replay`, but for a record within a transaction. */
  replayPending(producerId: number, keyBytes: Uint8Array, valueBytes: Uint8Array | null): void {
    const key = decodeKey(keyBytes);
    if (key.kind !== 'offset') throw new MalformedBytes('a transaction has more than offsets');
    const { groupId, topic, partition } = key;
    const recorded = valueBytes && decodeOffsetValue(valueBytes);
    const size = keyBytes.length + (valueBytes?.length ?? 0);
    this.pending.add({ groupId, topic, partition, producerId, recorded, size });
  }

  replayMarker({ producerId, outcome, transactionNumber }: TransactionMarker): void {
    if (transactionNumber !== undefined) {
      // Ignore a transaction marker that a coordinator has resent. Any offsets that are pending now
      // belong to a later transaction.
      if (this.pending.hasEnded(producerId, transactionNumber)) return;
      this.pending.noteEnded(producerId, transactionNumber);
    }
    for (const offset of this.pending.end(producerId, outcome === 'commit')) {
      this.putOffset(offset, offset.recorded && { value: offset.recorded, size: offset.size });
    }
  }

  /**
   * Applies the next record of the log. If it throws GroupLogTooNew or MalformedBytes, the image is
   * unchanged.
   */
  replay(keyBytes: Uint8Array, valueBytes: Uint8Array | null, ahead?: GroupImage): void {
    if (isConsumerKey(keyBytes)) return this.consumers.replay(keyBytes, valueBytes);
    if (isShareKey(keyBytes)) return this.shares.replay(keyBytes, valueBytes);
    const key = decodeKey(keyBytes);
    const size = keyBytes.length + (valueBytes?.length ?? 0);
    if (key.kind === 'offset') {
      const offset = valueBytes && { value: decodeOffsetValue(valueBytes), size };
      const known = ahead?.offsets.get(key.groupId)?.get(key.topic)?.get(key.partition);
      this.putOffset(
        key,
        offset && known && isSameOffset(known.value, offset.value) ? known : offset,
      );
      this.pending.supersede(key);
      return;
    }
    // Copy the value, because it may be a view of a large batch.
    const value = valueBytes && decodeGenerationValue(new Uint8Array(valueBytes));
    const generation = value && { value, size };
    this.memory +=
      memoryOfGeneration(generation) - memoryOfGeneration(this.generations.get(key.groupId));
    this.size += put(this.generations, key.groupId, generation);
  }

  /** Returns an independent copy. */
  copy(): GroupImage {
    const copy = new GroupImage();
    for (const [groupId, generation] of this.generations) copy.generations.set(groupId, generation);
    for (const [groupId, ofGroup] of this.offsets) {
      const topics = Array.from(ofGroup, ([topic, ofTopic]) => [topic, new Map(ofTopic)] as const);
      copy.offsets.set(groupId, new Map(topics));
    }
    copy.consumers = this.consumers.copy();
    copy.shares = this.shares.copy();
    copy.size = this.size;
    copy.memory = this.memory;
    copy.pending = this.pending.copy();
    return copy;
  }

  /** The total size of the `__consumer_offsets` records that are needed to rebuild this image. */
  get sizeBytes(): number {
    return this.size + this.pending.sizeBytes + this.consumers.sizeBytes + this.shares.sizeBytes;
  }

  /**
   * The memory of the consumer groups on a coordinator that has `groupCount` of them. A follower
   * passes 0, and gets an estimate.
   */
  memoryBytes(groupCount: number): number {
    const { generations, offsets, consumers, pending } = this;
    const count = Math.max(groupCount, offsets.size, generations.size + consumers.groupCount);
    return count * STATE_COSTS.group + this.memory + pending.memoryBytes + consumers.memoryBytes;
  }

  /**
   * The ids of all groups that have a stored generation (even if they have no members now), plus
   * the groups that only have offsets.
   */
  get groupIds(): ReadonlySet<string> {
    const { generations, consumers, offsets, pending } = this;
    return new Set([
      ...generations.keys(),
      ...consumers.groupIds,
      ...offsets.keys(),
      ...pending.groupIds,
    ]);
  }

  /** When the group last had a member or a commit. Infinite while it has a member or a transaction. */
  usedAtMs(groupId: string): number {
    const generation = this.generation(groupId);
    const hasMembers = Boolean(generation?.members.length) || this.consumers.hasMembers(groupId);
    if (hasMembers || this.pending.hasGroup(groupId)) return Infinity;
    const assignedAtMs = this.consumers.get('assignment', groupId)?.atMs;
    let atMs = Math.max(generation?.stateSinceMs ?? 0, assignedAtMs ?? 0);
    for (const ofTopic of this.offsets.get(groupId)?.values() ?? []) {
      for (const { value } of ofTopic.values()) atMs = Math.max(atMs, value.committedAtMs);
    }
    return atMs;
  }

  /** What a group without pending offsets adds to `sizeBytes` and `memoryBytes`. */
  costOf(groupId: string): { sizeBytes: number; memoryBytes: number } {
    const generation = this.generations.get(groupId);
    const cost = this.consumers.costOf(groupId);
    cost.sizeBytes += generation?.size ?? 0;
    cost.memoryBytes += STATE_COSTS.group + memoryOfGeneration(generation);
    for (const [topic, ofTopic] of this.offsets.get(groupId) ?? []) {
      cost.memoryBytes += memoryOfTopic(groupId, topic);
      for (const offset of ofTopic.values()) {
        cost.sizeBytes += offset.size;
        cost.memoryBytes += memoryOfOffset(offset);
      }
    }
    return cost;
  }

  /** Returns the group's stored generation, or undefined if the group never had members. */
  generation(groupId: string): RecordedGeneration | undefined {
    return this.generations.get(groupId)?.value;
  }

  has(groupId: string): boolean {
    const { generations, offsets, pending } = this;
    return (
      generations.has(groupId) ||
      this.consumers.has(groupId) ||
      offsets.has(groupId) ||
      pending.hasGroup(groupId)
    );
  }

  offset(groupId: string, topic: string, partition: number): RecordedOffset | undefined {
    return this.offsets.get(groupId)?.get(topic)?.get(partition)?.value;
  }

  /** The key limit of the group's committed or pending offsets of a topic, if one is known. */
  keyLimitOf(groupId: string, topic: string): string | undefined {
    for (const { value } of this.offsets.get(groupId)?.get(topic)?.values() ?? [])
      if (value.keyLimit !== undefined) return value.keyLimit;
    for (const key of this.pending.keysOf(groupId)) {
      if (key.topic !== topic) continue;
      for (const { recorded } of this.pending.at(key))
        if (recorded?.keyLimit !== undefined) return recorded.keyLimit;
    }
    return undefined;
  }

  *offsetsOf(groupId: string): Generator<CommittedPosition, void, undefined> {
    for (const topic of this.offsets.get(groupId)?.keys() ?? []) {
      yield* this.offsetsOfTopic(groupId, topic);
    }
  }

  *offsetsOfTopic(groupId: string, topic: string): Generator<CommittedPosition, void, undefined> {
    for (const [partition, { value }] of this.offsets.get(groupId)?.get(topic) ?? []) {
      yield { groupId, topic, partition, ...value };
    }
  }

  /** The topics in which the group has committed offsets. */
  topicsOf(groupId: string): Iterable<string> {
    return this.offsets.get(groupId)?.keys() ?? [];
  }

  hasTopic(groupId: string, topic: string): boolean {
    if (this.offsets.get(groupId)?.has(topic) === true) return true;
    return this.pending.keysOf(groupId).some((key) => key.topic === topic);
  }

  /** The distinct partitions for which a group has a committed or pending offset. */
  keysOf(groupId: string, topic?: string): Omit<OffsetKey, 'kind'>[] {
    const committed =
      topic === undefined ? this.offsetsOf(groupId) : this.offsetsOfTopic(groupId, topic);
    const pending = this.pending
      .keysOf(groupId)
      .filter((key) => topic === undefined || key.topic === topic)
      .filter((key) => this.offset(groupId, key.topic, key.partition) === undefined);
    return [...committed, ...pending];
  }

  /** The offsets of every group. Used to find offsets of deleted topics. */
  *allOffsets(): Generator<CommittedPosition, void, undefined> {
    for (const groupId of this.offsets.keys()) yield* this.offsetsOf(groupId);
  }

  private *offsetsByGroup(): Generator<GroupOffsets, void, undefined> {
    for (const [groupId, ofGroup] of this.offsets) {
      const topics = Array.from(ofGroup, ([topic, ofTopic]) => ({
        topic,
        partitions: Array.from(ofTopic, ([partition, { value }]) => ({
          partition,
          recorded: value,
        })),
      }));
      yield { groupId, topics };
    }
  }

  private putOffset(
    { groupId, topic, partition }: Omit<OffsetKey, 'kind'>,
    offset: Sized<RecordedOffset> | null,
  ): void {
    const ofGroup = this.offsets.get(groupId) ?? new Map<string, OffsetsOfTopic>();
    const ofTopic = ofGroup.get(topic) ?? new Map<number, Sized<RecordedOffset>>();
    const hadTopic = ofTopic.size > 0;
    this.memory += memoryOfOffset(offset) - memoryOfOffset(ofTopic.get(partition));
    this.size += put(ofTopic, partition, offset);
    this.memory += (Number(ofTopic.size > 0) - Number(hadTopic)) * memoryOfTopic(groupId, topic);
    keepUnlessEmpty(ofGroup, topic, ofTopic);
    keepUnlessEmpty(this.offsets, groupId, ofGroup);
  }
}

function memoryOfTopic(groupId: string, topic: string): number {
  return STATE_COSTS.groupTopic + (groupId.length + topic.length) * STATE_COSTS.storedByte;
}

function memoryOfOffset(offset: Sized<RecordedOffset> | null | undefined): number {
  if (!offset) return 0;
  const { metadata, keyLimit = '' } = offset.value;
  return STATE_COSTS.offset + (metadata.length + keyLimit.length) * STATE_COSTS.storedByte;
}

function memoryOfGeneration(generation: Sized<RecordedGeneration> | null | undefined): number {
  if (!generation) return 0;
  const { generation: own, member, storedByte } = STATE_COSTS;
  return own + generation.value.members.length * member + generation.size * storedByte;
}

function isSameOffset(a: RecordedOffset, b: RecordedOffset): boolean {
  return (
    a.offset === b.offset &&
    a.committedAtMs === b.committedAtMs &&
    a.leaderEpoch === b.leaderEpoch &&
    a.keyLimit === b.keyLimit &&
    a.metadata === b.metadata
  );
}

/** Returns the number of bytes by which the image grew. */
function put<K, T>(entries: Map<K, Sized<T>>, key: K, entry: Sized<T> | null): number {
  const before = entries.get(key)?.size ?? 0;
  if (entry === null) entries.delete(key);
  else entries.set(key, entry);
  return (entry?.size ?? 0) - before;
}

function keepUnlessEmpty<K, V extends { readonly size: number }>(
  entries: Map<K, V>,
  key: K,
  inner: V,
): void {
  if (inner.size === 0) entries.delete(key);
  else if (!entries.has(key)) entries.set(key, inner);
}
