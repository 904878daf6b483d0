/**
 * The records of __consumer_offsets: committed offsets and group generations. They use Kafka's
 * formats, so that Kafka's tools can read them. The byte layouts are in
 * docs/internals/formats/consumer-offsets.md. A null value is a tombstone.
 *
 * A broker must halt if it finds an unknown record. If it skipped the record, its group state would
 * silently diverge from that of the other brokers.
 */
import { ByteReader, MalformedBytes } from '../../../base/byte-reader.ts';
import { ByteWriter } from '../../../base/byte-writer.ts';
import { compileStruct } from '../../../protocol/kafka/compile.ts';
import { int32, int64, string, type ValueOf } from '../../../protocol/kafka/message-schema-dsl.ts';
import { WireReader } from '../../../protocol/kafka/wire-reader.ts';
import { WireWriter } from '../../../protocol/kafka/wire-writer.ts';

/** One record as stored in the log. */
export interface GroupRecord {
  readonly key: Uint8Array;
  /** Null for a tombstone. */
  readonly value: Uint8Array | null;
}

export interface OffsetKey {
  readonly kind: 'offset';
  readonly groupId: string;
  readonly topic: string;
  readonly partition: number;
}

export interface GenerationKey {
  readonly kind: 'generation';
  readonly groupId: string;
}

export interface RecordedOffset {
  readonly offset: number;
  readonly leaderEpoch?: number;
  readonly metadata: string;
  readonly committedAtMs: number;
  /** See key-limits.ts. Empty for all keys, and undefined if the limit is not known. */
  readonly keyLimit?: string | undefined;
}

export interface RecordedMember {
  readonly memberId: string;
  readonly groupInstanceId?: string;
  readonly clientId: string;
  readonly clientHost: string;
  readonly rebalanceTimeoutMs: number;
  readonly sessionTimeoutMs: number;
  /**
   * The member's encoded subscription (its JoinGroup metadata for the group's protocol). It is
   * empty if it was left out to save space, which is done only for dynamic members.
   */
  readonly subscription: Uint8Array;
  /**
   * The member's encoded assignment. It is empty until the group leader has sent the assignments.
   * It can also be empty because the leader assigned nothing (see `RecordedGeneration.leader`).
   */
  readonly assignment: Uint8Array;
}

export interface RecordedGeneration {
  /** Kafka's protocol type, such as 'consumer'. */
  readonly protocolType: string;
  readonly generationId: number;
  readonly protocolName?: string;
  /**
   * The member id of the group leader.
   *
   * It is omitted if the leader has sent its assignments and all of them are empty. Otherwise, the
   * record would look like that of a group that is still waiting for the leader's assignments.
   */
  readonly leader?: string;
  /** When the group entered this state. For an empty group, when its last member left. */
  readonly stateSinceMs: number;
  readonly members: readonly RecordedMember[];
}

/**
 * Thrown when __consumer_offsets has data in a format version that this broker does not support,
 * because a newer Flotilla or Kafka wrote it. The broker must halt.
 */
export class GroupLogTooNew extends Error {
  override readonly name = 'GroupLogTooNew';
}

const OFFSET_KEY_VERSION = 1;
const OFFSET_VALUE_VERSION = 3;
/** Kafka's first version with tagged fields. Only offsets with a known key limit use it. */
const LIMITED_OFFSET_VERSION = 4;
const GENERATION_KEY_VERSION = 2;
const GENERATION_VALUE_VERSION = 3;

/**
 * The number of bytes that the fixed-size fields of one group member take in a record: four string
 * lengths, two timeouts and two byte array lengths.
 */
const MEMBER_FIELDS_BYTES = 24;

/**
 * The size of a committed offset's record, including its key but excluding the group id, topic name
 * and metadata.
 */
export const OFFSET_RECORD_BYTES = 34;

/**
 * The tag of Flotilla's own tagged field. It is far above the tags that Kafka uses, and Kafka's
 * readers skip the field.
 */
export const OWN_TAG = 10_000;

const LIMITED_OFFSET_FIELDS = {
  offset: int64(),
  leaderEpoch: int32(),
  metadata: string(),
  committedAtMs: int64(),
  keyLimit: string({ tag: OWN_TAG }),
};
const limitedOffset = compileStruct(LIMITED_OFFSET_FIELDS, LIMITED_OFFSET_VERSION, true);

const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

export function encodeOffsetKey({
  groupId,
  topic,
  partition,
}: Omit<OffsetKey, 'kind'>): Uint8Array {
  const writer = new ByteWriter().int16(OFFSET_KEY_VERSION);
  return writer.string(groupId).string(topic).int32(partition).finish();
}

export function encodeGenerationKey(groupId: string): Uint8Array {
  return new ByteWriter().int16(GENERATION_KEY_VERSION).string(groupId).finish();
}

export function encodeOffsetValue(recorded: RecordedOffset): Uint8Array {
  const { keyLimit, leaderEpoch = -1 } = recorded;
  if (keyLimit !== undefined) {
    const writer = new WireWriter().int16(LIMITED_OFFSET_VERSION);
    limitedOffset.write(writer, { ...recorded, leaderEpoch, keyLimit });
    const whole = new ByteWriter(writer.size);
    for (const chunk of writer.chunks()) whole.bytes(chunk);
    return whole.finish();
  }
  return new ByteWriter()
    .int16(OFFSET_VALUE_VERSION)
    .int64(recorded.offset)
    .int32(leaderEpoch)
    .string(recorded.metadata)
    .int64(recorded.committedAtMs)
    .finish();
}

export function encodeGenerationValue(generation: RecordedGeneration): Uint8Array {
  const writer = new ByteWriter().int16(GENERATION_VALUE_VERSION);
  writer.string(generation.protocolType).int32(generation.generationId);
  optionalString(writer, generation.protocolName);
  optionalString(writer, generation.leader);
  writer.int64(generation.stateSinceMs).int32(generation.members.length);
  for (const member of generation.members) {
    writer.string(member.memberId);
    optionalString(writer, member.groupInstanceId);
    writer.string(member.clientId).string(member.clientHost);
    writer.int32(member.rebalanceTimeoutMs).int32(member.sessionTimeoutMs);
    writer.int32(member.subscription.length).bytes(member.subscription);
    writer.int32(member.assignment.length).bytes(member.assignment);
  }
  return writer.finish();
}

/** The number of bytes that a member takes up in its group's generation record. */
export function memberRecordBytes(member: RecordedMember): number {
  const { memberId, groupInstanceId = '', clientId, clientHost } = member;
  const names = utf8Length(memberId + groupInstanceId + clientId + clientHost);
  return names + MEMBER_FIELDS_BYTES + member.subscription.length + member.assignment.length;
}

/**
 * This function and the two value decoders below throw GroupLogTooNew for an unsupported version,
 * and MalformedBytes for invalid data.
 */
export function decodeKey(bytes: Uint8Array): OffsetKey | GenerationKey {
  const reader = new ByteReader(bytes);
  const version = reader.int16();
  if (version === OFFSET_KEY_VERSION) {
    const [groupId, topic] = [readString(reader), readString(reader)];
    return atEnd(reader, { kind: 'offset', groupId, topic, partition: reader.int32() });
  }
  if (version === GENERATION_KEY_VERSION) {
    return atEnd(reader, { kind: 'generation', groupId: readString(reader) });
  }
  throw tooNew('a key', version);
}

export function decodeOffsetValue(bytes: Uint8Array): RecordedOffset {
  const reader = new ByteReader(bytes);
  const version = reader.int16();
  if (version === LIMITED_OFFSET_VERSION) return decodeLimitedOffset(bytes);
  if (version !== OFFSET_VALUE_VERSION) throw tooNew('an offset', version);
  const offset = reader.int64();
  const leaderEpoch = reader.int32();
  return atEnd(reader, {
    offset,
    ...(leaderEpoch < 0 ? {} : { leaderEpoch }),
    metadata: readString(reader),
    committedAtMs: reader.int64(),
  });
}

function decodeLimitedOffset(bytes: Uint8Array): RecordedOffset {
  const reader = new WireReader(bytes);
  reader.int16();
  const wire = limitedOffset.read(reader) as ValueOf<typeof LIMITED_OFFSET_FIELDS>;
  const { offset, leaderEpoch, metadata, committedAtMs, keyLimit } = wire;
  const epoch = leaderEpoch < 0 ? {} : { leaderEpoch };
  return atEnd(reader, { offset, ...epoch, metadata, committedAtMs, keyLimit });
}

/** The byte arrays in the result share memory with `bytes`. */
export function decodeGenerationValue(bytes: Uint8Array): RecordedGeneration {
  const reader = new ByteReader(bytes);
  const version = reader.int16();
  if (version !== GENERATION_VALUE_VERSION) throw tooNew('a generation', version);
  const protocolType = readString(reader);
  const generationId = reader.int32();
  const protocolName = readOptionalString(reader);
  const leader = readOptionalString(reader);
  const stateSinceMs = reader.int64();
  const members: RecordedMember[] = [];
  // The array is not preallocated, because the count in the bytes cannot be trusted.
  for (let count = reader.int32(); count > 0; count -= 1) members.push(readMember(reader));
  return atEnd(reader, {
    protocolType,
    generationId,
    ...(protocolName === undefined ? {} : { protocolName }),
    ...(leader === undefined ? {} : { leader }),
    stateSinceMs,
    members,
  });
}

function readMember(reader: ByteReader): RecordedMember {
  const memberId = readString(reader);
  const groupInstanceId = readOptionalString(reader);
  return {
    memberId,
    ...(groupInstanceId === undefined ? {} : { groupInstanceId }),
    clientId: readString(reader),
    clientHost: readString(reader),
    rebalanceTimeoutMs: reader.int32(),
    sessionTimeoutMs: reader.int32(),
    subscription: reader.bytes(reader.int32()),
    assignment: reader.bytes(reader.int32()),
  };
}

function optionalString(writer: ByteWriter, value: string | undefined): void {
  if (value === undefined) writer.int16(-1);
  else writer.string(value);
}

function readOptionalString(reader: ByteReader): string | undefined {
  const length = reader.int16();
  if (length === -1) return undefined;
  try {
    return decoder.decode(reader.bytes(length));
  } catch (error) {
    if (error instanceof MalformedBytes) throw error;
    throw new MalformedBytes('a string is not UTF-8');
  }
}

function readString(reader: ByteReader): string {
  const value = readOptionalString(reader);
  if (value === undefined) throw new MalformedBytes('a string is missing');
  return value;
}

function atEnd<T>(reader: { readonly remaining: number }, value: T): T {
  if (reader.remaining !== 0)
    throw new MalformedBytes(`${reader.remaining} trailing bytes after a record`);
  return value;
}

export function tooNew(what: string, version: number): GroupLogTooNew {
  return new GroupLogTooNew(
    `__consumer_offsets contains ${what} of version ${version}, which this version of Flotilla does not support; start the newer version that wrote it.`,
  );
}

/** The length of a text in UTF-8. */
export function utf8Length(value: string): number {
  return value === '' ? 0 : encoder.encode(value).length;
}
