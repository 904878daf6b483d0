/**
 * Field helpers for request-codec.ts and response-codec.ts. They throw MalformedBytes for values
 * that are out of bounds.
 */
import { MalformedBytes } from '../../base/byte-reader.ts';
import { ERRORS, type ErrorName } from '../../model/errors.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import type { flotilla } from '../../protocol/generated/group.js';
import type { Maybe } from '../wire/protobuf-field-conversions.ts';
import { isUuidText } from '../../base/kafka-uuid-base64url.ts';
import { uuid, type Uuid } from '../../model/ids.ts';
import type {
  ConnectionEnd,
  GroupState,
  MemberIdentity,
  PartitionOutcome,
  RetriedRecord,
} from './requests.ts';
import { plainBytes } from '../../base/bytes.ts';

/**
 * The maximum length of any list in a request. The longest list is in the group leader's SyncGroup
 * request, which has an assignment for each member.
 */
const ITEMS_MAX = 100_000;
/**
 * The maximum length of a string in the Kafka protocol. Kafka counts UTF-8 bytes, while this codec
 * counts UTF-16 code units, so it accepts slightly more than Kafka does.
 */
const TEXT_LENGTH_MAX = 32_767;
const NO_BYTES = new Uint8Array();
const STATES: ReadonlySet<string> = new Set<GroupState>([
  'Empty',
  'PreparingRebalance',
  'CompletingRebalance',
  'Stable',
  'Dead',
  'Assigning',
  'Reconciling',
]);

export function list<Item, Result>(
  items: Maybe<readonly Item[]>,
  read: (item: Item) => Result,
): Result[] {
  if (!items) return [];
  if (items.length > ITEMS_MAX) {
    throw new MalformedBytes(`a list has ${items.length} items, the maximum is ${ITEMS_MAX}`);
  }
  return items.map(read);
}

export function text(value: Maybe<string>): string {
  if (!value) return '';
  if (value.length > TEXT_LENGTH_MAX) {
    throw new MalformedBytes(`a text has ${value.length} characters`);
  }
  return wellFormed(value);
}

/**
 * Reads a group id without checking its length, because the coordinator rejects an id that is too
 * long with a more specific error.
 */
export function groupIdText(value: Maybe<string>): string {
  return value ? wellFormed(value) : '';
}

function wellFormed(value: string): string {
  if (!value.isWellFormed()) throw new MalformedBytes('a text is not well-formed');
  return value;
}

export function bytes(value: Maybe<Uint8Array>): Uint8Array {
  return value ? plainBytes(value) : NO_BYTES;
}

export function errorName(value: string): ErrorName {
  return Object.hasOwn(ERRORS, value) ? (value as ErrorName) : 'UNKNOWN_SERVER_ERROR';
}

export function groupState(value: Maybe<string>): GroupState {
  const state = text(value);
  if (!STATES.has(state)) throw new MalformedBytes(`"${state}" is not a state of a group`);
  return state as GroupState;
}

export function connectionEnd(value: Maybe<string>): ConnectionEnd {
  return value === 'silent' ? value : 'closed';
}

type WireRetried = flotilla.group.v1.RetriedRecord.$Properties;
type WireIdentity = flotilla.group.v1.MemberIdentity.$Properties;

export function identityToWire(member: MemberIdentity): WireIdentity {
  const { groupId, generationId, memberId, groupInstanceId } = member;
  return { groupId, generationId, memberId, groupInstanceId: groupInstanceId ?? null };
}

export function identityFromWire(wire: Maybe<WireIdentity>): MemberIdentity {
  return {
    groupId: groupIdText(wire?.groupId),
    generationId: wire?.generationId ?? 0,
    memberId: text(wire?.memberId),
    ...instanceOf(wire),
  };
}

export function instanceOf(wire: Maybe<{ groupInstanceId?: Maybe<string> }>): {
  groupInstanceId?: string;
} {
  const id = wire?.groupInstanceId;
  return typeof id === 'string' ? { groupInstanceId: text(id) } : {};
}

export function retryingOf({ retrying }: { readonly retrying?: Maybe<WireRetried> }): {
  retrying?: RetriedRecord;
} {
  if (!retrying) return {};
  const [offset, failures] = [retrying.offset ?? 0, retrying.failures ?? 0];
  return { retrying: { ...partitionFromWire(retrying), offset, failures } };
}

export function reasonOf(wire: { reason?: Maybe<string> }): { reason?: string } {
  return typeof wire.reason === 'string' ? { reason: text(wire.reason) } : {};
}

export function errorOf(wire: { error?: Maybe<string> }): { error?: ErrorName } {
  return typeof wire.error === 'string' ? { error: errorName(wire.error) } : {};
}

export function keyLimitOf({ keyLimit }: { readonly keyLimit?: Maybe<string> }) {
  return keyLimit == null ? {} : { keyLimit };
}

export function topicIdOf({ topicId }: { readonly topicId?: Maybe<string> }): { topicId?: Uuid } {
  if (!topicId) return {};
  if (!isUuidText(topicId)) throw new MalformedBytes('a topic id is not valid');
  return { topicId: uuid(topicId) };
}

export function epochOf(wire: { leaderEpoch?: Maybe<number> }): { leaderEpoch?: number } {
  return typeof wire.leaderEpoch === 'number' ? { leaderEpoch: wire.leaderEpoch } : {};
}

/**
 * Returns an object with only the number field `name`, or an empty object if that field is absent.
 */
export function numberIn<Name extends string>(
  wire: { readonly [Key in Name]?: number | null },
  name: Name,
): { readonly [Key in Name]?: number } {
  const value = wire[name];
  return typeof value === 'number' ? ({ [name]: value } as { [Key in Name]?: number }) : {};
}

/**
 * Returns an object with only the string field `name`, or an empty object if that field is absent.
 */
export function textIn<Name extends string>(
  wire: { readonly [Key in Name]?: string | null },
  name: Name,
): { readonly [Key in Name]?: string } {
  const value = wire[name];
  return typeof value === 'string' ? ({ [name]: text(value) } as { [Key in Name]?: string }) : {};
}

interface WirePartition {
  topic?: Maybe<string>;
  partition?: Maybe<number>;
}

/** Copies only the topic and partition, and drops any other properties. */
export function partitionToWire({ topic, partition }: TopicPartition): {
  topic: string;
  partition: number;
} {
  return { topic, partition };
}

export function partitionFromWire(wire: WirePartition): TopicPartition {
  return { topic: text(wire.topic), partition: wire.partition ?? 0 };
}

type WireOutcome = flotilla.group.v1.PartitionOutcome.$Properties;

export function outcomeToWire(outcome: PartitionOutcome): WireOutcome {
  return { ...partitionToWire(outcome), error: outcome.error ?? null };
}

export function outcomeFromWire(wire: WireOutcome): PartitionOutcome {
  return { ...partitionFromWire(wire), ...errorOf(wire) };
}
