/**
 * Encodes and decodes the records that share groups store in __consumer_offsets
 * (docs/internals/formats/consumer-offsets.md). Each record key starts with a type number. These
 * records use numbers from 1000 up, far above the ones that Kafka uses, so Kafka's tools skip them
 * as unknown.
 */
import { ByteReader, MalformedBytes } from '../../../../base/byte-reader.ts';
import { ByteWriter } from '../../../../base/byte-writer.ts';
import { guarded } from '../../../../protocol/client-frame.ts';
import { flotilla } from '../../../../protocol/generated/delivery.js';
import { GroupLogTooNew, type GroupRecord } from '../records.ts';

const wire = flotilla.delivery.v1;

export interface StoredMember {
  readonly clientId: string;
  readonly clientHost: string;
  readonly rackId: string | undefined;
  readonly topics: readonly string[];
  readonly fromBeginning: boolean;
  readonly takesAll: boolean;
}

export interface StoredTopic {
  readonly name: string;
  readonly partitionCount: number;
  /**
   * The number of partitions that the topic had when the group subscribed to it. Any partition that
   * is added later is read from its first offset.
   */
  readonly oldPartitions: number;
  readonly fromBeginning: boolean;
}

export interface StoredPartition {
  /**
   * The fencing token of the partition leader that may write this state. Empty after the group's
   * offsets were reset.
   */
  readonly token: string;
  readonly version: number;
  readonly state: Uint8Array | undefined;
}

/**
 * The value of each kind of share group record. The `name` in a record's key is empty for `group`,
 * the member id for `member`, the topic id for `topic`, and the `partitionKey` for `partition`.
 * For `page`, it is the `partitionKey`, a slash and the page's id.
 */
export interface ShareValues {
  readonly group: { readonly epoch: number };
  readonly member: StoredMember;
  readonly topic: StoredTopic;
  readonly partition: StoredPartition;
  readonly page: { readonly state: Uint8Array };
}

export type ShareKind = keyof ShareValues;

export interface ShareKey<Kind extends ShareKind = ShareKind> {
  readonly kind: Kind;
  readonly groupId: string;
  readonly name: string;
}

export const SHARE_KINDS = ['group', 'member', 'topic', 'partition', 'page'] as const;
const FIRST_KEY_TYPE = 1000;
const VALUE_VERSION = 0;

const CODECS: {
  readonly [Kind in ShareKind]: {
    encode(value: ShareValues[Kind]): { finish(): Uint8Array };
    decode(bytes: Uint8Array): ShareValues[Kind];
  };
} = {
  group: {
    encode: (value) => wire.StoredGroup.encode(value),
    decode: (bytes) => ({ epoch: wire.StoredGroup.decode(bytes).epoch ?? 0 }),
  },
  member: {
    encode: ({ rackId = null, topics, ...value }) =>
      wire.StoredMember.encode({ ...value, rackId, topics: [...topics] }),
    decode: (bytes) => {
      const one = wire.StoredMember.decode(bytes);
      return {
        clientId: one.clientId ?? '',
        clientHost: one.clientHost ?? '',
        rackId: one.rackId ?? undefined,
        topics: one.topics ?? [],
        fromBeginning: one.fromBeginning ?? false,
        takesAll: one.takesAll ?? false,
      };
    },
  },
  topic: {
    encode: (value) => wire.StoredTopic.encode(value),
    decode: (bytes) => {
      const one = wire.StoredTopic.decode(bytes);
      return {
        name: one.name ?? '',
        partitionCount: one.partitionCount ?? 0,
        oldPartitions: one.oldPartitions ?? 0,
        fromBeginning: one.fromBeginning ?? false,
      };
    },
  },
  partition: {
    encode: ({ state = null, ...value }) => wire.StoredPartition.encode({ ...value, state }),
    decode: (bytes) => {
      const { token, version, state } = wire.StoredPartition.decode(bytes);
      // Copy `state`, because it may be a view into a large batch and would keep the whole batch in
      // memory.
      return {
        token: token ?? '',
        version: version ?? 0,
        state: state ? new Uint8Array(state) : undefined,
      };
    },
  },
  page: {
    encode: (value) => wire.StoredPage.encode(value),
    decode: (bytes) => ({ state: new Uint8Array(wire.StoredPage.decode(bytes).state) }),
  },
};

/** Builds a share group record. A null value produces a tombstone. */
export function shareRecord<Kind extends ShareKind>(
  { kind, groupId, name }: ShareKey<Kind>,
  value: ShareValues[Kind] | null,
): GroupRecord {
  const type = FIRST_KEY_TYPE + SHARE_KINDS.indexOf(kind);
  const key = new ByteWriter().int16(type).string(groupId).string(name).finish();
  if (value === null) return { key, value };
  const body = CODECS[kind].encode(value).finish();
  return { key, value: new ByteWriter().int16(VALUE_VERSION).bytes(body).finish() };
}

export function isShareKey(key: Uint8Array): boolean {
  return key.length >= 2 && SHARE_KINDS[((key[0]! << 8) | key[1]!) - FIRST_KEY_TYPE] !== undefined;
}

/** Throws MalformedBytes. */
export function decodeShareKey(bytes: Uint8Array): ShareKey {
  const reader = new ByteReader(bytes);
  const kind = SHARE_KINDS[reader.int16() - FIRST_KEY_TYPE];
  const [groupId, name] = [reader.string(), reader.string()];
  if (kind === undefined || reader.remaining !== 0) {
    throw new MalformedBytes('a key is not that of a share group');
  }
  return { kind, groupId, name };
}

/**
 * Throws GroupLogTooNew if the value has an unsupported version, and MalformedBytes if it cannot be
 * decoded.
 */
export function decodeShareValue<Kind extends ShareKind>(
  kind: Kind,
  bytes: Uint8Array,
): ShareValues[Kind] {
  const version = new ByteReader(bytes).int16();
  if (version !== VALUE_VERSION) {
    throw new GroupLogTooNew(
      `__consumer_offsets contains a record of a share group of version ${version}, which this version of Flotilla does not support; start the newer version that wrote it.`,
    );
  }
  return guarded('a record of a share group', () => CODECS[kind].decode(bytes.subarray(2)));
}
