/**
 * Encodes the state of all groups (the image) as a snapshot. Encoding must be fast, because it
 * blocks the event loop and a snapshot may contain a hundred thousand offsets. Each group id and
 * topic is therefore written once instead of in every record.
 */
import { MalformedBytes } from '../../../base/byte-reader.ts';
import { guarded } from '../../../protocol/client-frame.ts';
import { flotilla } from '../../../protocol/generated/group.js';
import { bytes, epochOf, keyLimitOf, text } from '../../../api/group/codec-fields.ts';
import { GroupLogTooNew, type GroupRecord, type RecordedOffset } from './records.ts';
import { ByteWriter } from '../../../base/byte-writer.ts';

const { GroupSnapshot } = flotilla.group.v1;
type WireOffsets = flotilla.group.v1.OffsetsOfGroup.$Properties;

const SNAPSHOT_VERSION = 3;

export interface GroupOffsets {
  readonly groupId: string;
  readonly topics: readonly {
    readonly topic: string;
    readonly partitions: readonly {
      readonly partition: number;
      readonly recorded: RecordedOffset;
    }[];
  }[];
}

interface SnapshotContent {
  readonly generations: readonly { readonly groupId: string; readonly value: Uint8Array }[];
  /** Converted one group at a time, because a copy of all offsets might not fit into the heap. */
  readonly offsets: Iterable<GroupOffsets>;
  readonly consumers: readonly GroupRecord[];
  readonly shares: readonly GroupRecord[];
  /** The records, such as offset commits, that belong to transactions that are still open. */
  readonly pending: readonly (GroupRecord & { readonly producerId: number })[];
  readonly ended: readonly { readonly producerId: number; readonly transactionNumber: number }[];
}

export function encodeSnapshot(content: SnapshotContent): Uint8Array {
  const { generations, offsets, pending, ended } = content;
  // Protobuf merges messages that follow each other. The parts are in the order of their fields.
  const writer = new ByteWriter();
  const write = (part: flotilla.group.v1.GroupSnapshot.$Properties): void =>
    void writer.bytes(GroupSnapshot.encode(part).finish());
  write({ version: SNAPSHOT_VERSION, generations: [...generations] });
  for (const ofGroup of offsets) write({ offsets: [offsetsToWire(ofGroup)] });
  write({
    pending: [...pending],
    ended: [...ended],
    consumers: [...content.consumers],
    shares: [...content.shares],
  });
  return writer.finish();
}

function offsetsToWire({ groupId, topics }: GroupOffsets): WireOffsets {
  return {
    groupId,
    topics: topics.map(({ topic, partitions }) => ({
      topic,
      partitions: partitions.map(({ partition, recorded }) => ({
        partition,
        offset: recorded.offset,
        leaderEpoch: recorded.leaderEpoch ?? null,
        metadata: recorded.metadata,
        committedAtMs: recorded.committedAtMs,
        keyLimit: recorded.keyLimit ?? null,
      })),
    })),
  };
}

/** Throws GroupLogTooNew, or MalformedBytes. */
export function decodeSnapshot(source: Uint8Array): SnapshotContent {
  const wire = guarded('a group snapshot', () => GroupSnapshot.decode(source));
  if (wire.version === 0) throw new MalformedBytes('a group snapshot has no version');
  if (wire.version > SNAPSHOT_VERSION) {
    throw new GroupLogTooNew(
      `The snapshot of __consumer_offsets has version ${wire.version}, but this version of Flotilla supports only ${SNAPSHOT_VERSION}; start the newer version that wrote it.`,
    );
  }
  return {
    consumers: (wire.consumers ?? []).map(({ key, value }) => ({
      key: bytes(key),
      value: bytes(value),
    })),
    shares: (wire.shares ?? []).map(({ key, value }) => ({ key: bytes(key), value: bytes(value) })),
    pending: (wire.pending ?? []).map(({ producerId, key, value }) => ({
      producerId: producerId ?? 0,
      key: bytes(key),
      value: value?.length ? bytes(value) : null,
    })),
    ended: (wire.ended ?? []).map(({ producerId, transactionNumber }) => ({
      producerId: producerId ?? 0,
      transactionNumber: transactionNumber ?? 0,
    })),
    generations: (wire.generations ?? []).map(({ groupId, value }) => ({
      groupId: text(groupId),
      value: bytes(value),
    })),
    offsets: offsetsFromWire(wire.offsets ?? []),
  };
}

function* offsetsFromWire(
  groups: readonly WireOffsets[],
): Generator<GroupOffsets, void, undefined> {
  for (const { groupId, topics } of groups) {
    yield {
      groupId: text(groupId),
      topics: (topics ?? []).map(({ topic, partitions }) => ({
        topic: text(topic),
        partitions: (partitions ?? []).map((one) => ({
          partition: one.partition ?? 0,
          recorded: {
            offset: one.offset ?? 0,
            ...epochOf(one),
            metadata: text(one.metadata),
            committedAtMs: one.committedAtMs ?? 0,
            ...keyLimitOf(one),
          },
        })),
      })),
    };
  }
}
