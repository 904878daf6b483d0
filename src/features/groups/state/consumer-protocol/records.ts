/**
 * The records of groups that use the new consumer protocol, in Kafka's formats: see
 * docs/internals/formats/consumer-offsets.md. A null value is a tombstone.
 */
import { ByteReader, MalformedBytes } from '../../../../base/byte-reader.ts';
import { ByteWriter } from '../../../../base/byte-writer.ts';
import type { PartitionKey } from '../../../../model/topic-partition.ts';
import { compileStruct } from '../../../../protocol/kafka/compile.ts';
import {
  bytes,
  int32,
  int64,
  int8,
  list,
  string,
  struct,
  structs,
  uuid,
  type DraftOf,
  type Fields,
  type ValueOf,
} from '../../../../protocol/kafka/message-schema-dsl.ts';
import { WireReader } from '../../../../protocol/kafka/wire-reader.ts';
import { WireWriter } from '../../../../protocol/kafka/wire-writer.ts';
import { OWN_TAG, tooNew, type GroupRecord } from '../records.ts';
import type { GroupProtocol } from '../../../../api/group/requests.ts';
import { byTopic, keyOf, keysOf, type Grants, type Partitions } from './partition-set.ts';

/** A member's subscription and settings, as it reported them. */
export interface Profile {
  readonly groupInstanceId: string | undefined;
  readonly rackId: string | undefined;
  readonly clientId: string;
  readonly clientHost: string;
  /** The names of the subscribed topics, sorted and deduplicated. */
  readonly topics: readonly string[];
  readonly regex: string | undefined;
  readonly rebalanceTimeoutMs: number;
  readonly assignor: string | undefined;
  /** The member's own session timeout. If undefined, the group's session timeout applies. */
  readonly sessionTimeoutMs: number | undefined;
  /**
   * The protocols that the member supports. Set only for a member that uses the classic protocol.
   */
  readonly classicProtocols: readonly GroupProtocol[] | undefined;
}

/** A member's current assignment, and its progress toward its target. */
export interface Progress {
  readonly epoch: number;
  /**
   * The member's previous epoch. A client that missed the response with its new epoch still sends
   * this one.
   */
  readonly previousEpoch: number;
  readonly state: (typeof MEMBER_STATES)[number];
  readonly assigned: Grants;
  /**
   * Partitions that the member has been told to revoke. No other member gets them until it has done
   * so.
   */
  readonly revoking: Grants;
}

export interface RecordValues {
  /** `topicsHash` is a hash of the subscribed topics and their partition counts. */
  readonly group: { readonly epoch: number; readonly topicsHash: number };
  readonly assignment: { readonly epoch: number; readonly atMs: number };
  readonly profile: Profile;
  readonly target: Partitions;
  readonly progress: Progress;
  readonly regex: { readonly topics: readonly string[]; readonly atMs: number };
}

export type RecordKind = keyof RecordValues;

export interface ConsumerKey<Kind extends RecordKind = RecordKind> {
  readonly kind: Kind;
  readonly groupId: string;
  /**
   * The last part of the record key. It is the member id for a member's record, and the
   * subscription regex for a `regex` record. It is empty for a record about the whole group.
   */
  readonly name: string;
}

/** The member states. The index of each one is its numeric code in Kafka's record format. */
const MEMBER_STATES = ['stable', 'revoking', 'awaiting'] as const;
const VALUE_VERSION = 0;

interface Format<Value> {
  readonly type: number;
  readonly isNamed: boolean;
  encode(value: Value): Uint8Array;
  decode(source: Uint8Array): Value;
}

function format<Value, const F extends Fields>(
  key: { readonly type: number; readonly isNamed: boolean },
  fields: F,
  toWire: (value: Value) => DraftOf<F>,
  fromWire: (wire: ValueOf<F>) => Value,
): Format<Value> {
  const codec = compileStruct(fields, VALUE_VERSION, true);
  return {
    ...key,
    encode: (value) => {
      const writer = new WireWriter().int16(VALUE_VERSION);
      codec.write(writer, toWire(value));
      const whole = new ByteWriter(writer.size);
      for (const chunk of writer.chunks()) whole.bytes(chunk);
      return whole.finish();
    },
    decode: (source) => {
      const reader = new WireReader(source);
      const version = reader.int16();
      if (version !== VALUE_VERSION) throw tooNew(`a value of type ${key.type}`, version);
      const wire = codec.read(reader) as ValueOf<F>;
      requireEnd(reader);
      return fromWire(wire);
    },
  };
}

const PROFILE_FIELDS = {
  instanceId: string({ nullable: true }),
  rackId: string({ nullable: true }),
  clientId: string(),
  clientHost: string(),
  topics: list(string()),
  regex: string({ nullable: true }),
  rebalanceTimeoutMs: int32(),
  assignor: string({ nullable: true }),
  classic: struct(
    { sessionTimeoutMs: int32(), protocols: structs({ name: string(), metadata: bytes() }) },
    { tag: 0, nullable: true, default: null },
  ),
  sessionTimeoutMs: int32({ tag: OWN_TAG }),
};

function profileToWire(profile: Profile): DraftOf<typeof PROFILE_FIELDS> {
  const { classicProtocols: protocols, sessionTimeoutMs = 0 } = profile;
  return {
    instanceId: profile.groupInstanceId ?? null,
    rackId: profile.rackId ?? null,
    clientId: profile.clientId,
    clientHost: profile.clientHost,
    topics: profile.topics,
    regex: profile.regex ?? null,
    rebalanceTimeoutMs: profile.rebalanceTimeoutMs,
    assignor: profile.assignor ?? null,
    ...(protocols ? { classic: { sessionTimeoutMs, protocols } } : { sessionTimeoutMs }),
  };
}

function profileFromWire(wire: ValueOf<typeof PROFILE_FIELDS>): Profile {
  return {
    groupInstanceId: wire.instanceId ?? undefined,
    rackId: wire.rackId ?? undefined,
    clientId: wire.clientId,
    clientHost: wire.clientHost,
    topics: wire.topics,
    regex: wire.regex ?? undefined,
    rebalanceTimeoutMs: wire.rebalanceTimeoutMs,
    assignor: wire.assignor ?? undefined,
    sessionTimeoutMs: (wire.classic ?? wire).sessionTimeoutMs || undefined,
    classicProtocols: wire.classic?.protocols,
  };
}

const GRANT_FIELDS = {
  topicId: uuid(),
  partitions: list(int32()),
  epochs: list(int32(), { tag: 0, nullable: true, default: null }),
};
const PROGRESS_FIELDS = {
  epoch: int32(),
  previousEpoch: int32(),
  state: int8(),
  assigned: structs(GRANT_FIELDS),
  revoking: structs(GRANT_FIELDS),
};

function progressToWire(progress: Progress): DraftOf<typeof PROGRESS_FIELDS> {
  const toWire = (grants: Grants) =>
    byTopic(grants.keys()).map(({ topicId, partitions }) => {
      return {
        topicId,
        partitions,
        epochs: partitions.map((one) => grants.get(keyOf(topicId, one))!),
      };
    });
  return {
    ...progress,
    state: MEMBER_STATES.indexOf(progress.state),
    assigned: toWire(progress.assigned),
    revoking: toWire(progress.revoking),
  };
}

function progressFromWire(wire: ValueOf<typeof PROGRESS_FIELDS>): Progress {
  const { epoch, previousEpoch } = wire;
  const state = MEMBER_STATES[wire.state];
  if (state === undefined) throw new MalformedBytes(`${wire.state} is not a state of a member`);
  const fromWire = (topics: typeof wire.assigned): Grants => {
    const grants = new Map<PartitionKey, number>();
    for (const { topicId, partitions, epochs } of topics) {
      for (const [at, one] of partitions.entries())
        grants.set(`${topicId}:${one}`, epochs?.[at] ?? epoch);
    }
    return grants;
  };
  return {
    epoch,
    previousEpoch,
    state,
    assigned: fromWire(wire.assigned),
    revoking: fromWire(wire.revoking),
  };
}

const same = <T>(value: T): T => value;

const FORMATS: { readonly [Kind in RecordKind]: Format<RecordValues[Kind]> } = {
  group: format(
    { type: 3, isNamed: false },
    { epoch: int32(), topicsHash: int64({ tag: 0 }) },
    same<RecordValues['group']>,
    same,
  ),
  profile: format({ type: 5, isNamed: true }, PROFILE_FIELDS, profileToWire, profileFromWire),
  assignment: format(
    { type: 6, isNamed: false },
    { epoch: int32(), atMs: int64({ tag: 0 }) },
    same<RecordValues['assignment']>,
    same,
  ),
  target: format(
    { type: 7, isNamed: true },
    { topics: structs({ topicId: uuid(), partitions: list(int32()) }) },
    (target: Partitions) => ({ topics: byTopic(target) }),
    ({ topics }) => keysOf(topics),
  ),
  progress: format({ type: 8, isNamed: true }, PROGRESS_FIELDS, progressToWire, progressFromWire),
  regex: format(
    { type: 16, isNamed: true },
    { topics: list(string()), version: int64(), atMs: int64() },
    (resolved: RecordValues['regex']) => ({ ...resolved, version: 0 }),
    ({ topics, atMs }) => ({ topics, atMs }),
  ),
};

const KINDS = new Map(
  Object.entries(FORMATS).map(([kind, { type }]) => [type, kind as RecordKind]),
);

export function isConsumerKey(key: Uint8Array): boolean {
  return key[0] === 0 && KINDS.has(key[1] ?? -1);
}

export function encodeConsumerKey({ kind, groupId, name }: ConsumerKey): Uint8Array {
  const { type, isNamed } = FORMATS[kind];
  const writer = new ByteWriter().int16(type).string(groupId);
  return (isNamed ? writer.string(name) : writer).finish();
}

export function consumerRecord<Kind extends RecordKind>(
  key: ConsumerKey<Kind>,
  value: RecordValues[Kind] | null,
): GroupRecord {
  return { key: encodeConsumerKey(key), value: value && FORMATS[key.kind].encode(value) };
}

/**
 * Decodes a record key for which `isConsumerKey` returns true. Throws MalformedBytes if the key is
 * invalid.
 */
export function decodeConsumerKey(source: Uint8Array): ConsumerKey {
  const reader = new ByteReader(source);
  const kind = KINDS.get(reader.int16());
  if (kind === undefined) throw new MalformedBytes('a key is not one of a consumer group');
  const key = {
    kind,
    groupId: reader.string(),
    name: FORMATS[kind].isNamed ? reader.string() : '',
  };
  requireEnd(reader);
  return key;
}

/**
 * Decodes a record value. Byte fields in the result share memory with `source`. Throws
 * GroupLogTooNew if the format version is unknown, and MalformedBytes if the value is invalid.
 */
export function decodeConsumerValue<Kind extends RecordKind>(
  kind: Kind,
  source: Uint8Array,
): RecordValues[Kind] {
  return FORMATS[kind].decode(source);
}

function requireEnd({ remaining }: ByteReader): void {
  if (remaining !== 0) throw new MalformedBytes(`${remaining} trailing bytes after a record`);
}
