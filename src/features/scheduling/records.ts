/**
 * Encodes the two kinds of records in the scheduler's internal topic: pending records, which are
 * waiting to become due, and claims, which are batches of due records that are being delivered
 * (docs/internals/formats/scheduled-records.md). A tombstone removes either kind.
 */
import { MalformedBytes } from '../../base/byte-reader.ts';
import { flotilla } from '../../protocol/generated/cluster.js';
import { flotilla as storage } from '../../protocol/generated/schedule.js';
import type { RecordHeader } from '../../record/record-cursor.ts';
import type { DueIndex } from './pending-record-index.ts';
import { messageFromWire, messageToWire } from './schedule-request-codec.ts';
import type { ScheduledMessage } from './requests.ts';

const { ScheduledMessage: WireMessage } = flotilla.cluster.v1;
const { StoredClaim, StoredSchedule } = storage.schedule.v1;

/**
 * A scheduled record that is waiting for delivery. `message` is left encoded, because a new leader
 * that rebuilds the schedule from the log does not need the message contents.
 */
export interface Stored {
  readonly dueMs: number;
  readonly partition: number;
  readonly topic: string;
  /**
   * Identifies the schedule request that wrote this record's batch, so that a retry of the request
   * is not applied twice. Empty in all but the first record of the batch.
   */
  readonly token: string;
  /**
   * Of two records with one id, the higher version replaces the lower (reservations.ts). It is 0 if
   * the record was stored by the hash of its id.
   */
  readonly version: number;
  /**
   * The version of the last attempt to replace the record with one in another partition, or 0. That
   * attempt may have stored its record, so the other partitions are asked before delivery.
   */
  readonly heldBy: number;
  /** Set if the record was rewritten, so that it keeps its place among those with its due time. */
  readonly firstOffset?: number | null;
  readonly message: Uint8Array;
}

/**
 * A claim: a batch of due records that is being delivered to its target partition. Its records can
 * no longer be replaced or canceled.
 */
export interface Claim {
  readonly topic: string;
  readonly partition: number;
  /**
   * Before a delivery is retried, the target partition is searched from this offset to see whether
   * the batch was already written. The batch cannot be at a lower offset.
   */
  readonly fromOffset: number;
  /**
   * The batch to append to the target partition. Its pair of producer id and epoch is unique, so
   * the scheduler can search the partition for that pair to see whether the batch was already
   * written.
   */
  readonly batch: Uint8Array;
}

const encoder = new TextEncoder();
const decoder = new TextDecoder();
const [PENDING, CLAIM] = encoder.encode('pc');
const CANCEL_HEADER = 'cancel';
const DELAY_HEADER = 'delay';
const REPLACES_HEADER = 'replaces';
const VERSION_BYTES = 9;
const TOPIC_ID_START = 2;
const TOPIC_ID_END = 24;

export function pendingKey(topicId: string, id: string): Uint8Array {
  return encoder.encode(`p:${topicId}:${id}`);
}

/**
 * The keys by id. They share one buffer, because allocating one for each costs more than a lookup.
 * With `index`, only the keys that it has.
 */
export function pendingKeys(
  topicId: string,
  ids: readonly string[],
  index?: Pick<DueIndex, 'has'>,
): Map<string, Uint8Array> {
  const prefix = `p:${topicId}:`;
  const text = prefix + ids.join(prefix);
  const all = encoder.encode(text);
  const isAscii = all.length === text.length;
  const keys = new Map<string, Uint8Array>();
  let end = 0;
  for (const id of ids) {
    const start = end;
    end += isAscii ? prefix.length + id.length : pendingKey(topicId, id).length;
    if (index === undefined || index.has(all, start, end)) keys.set(id, all.subarray(start, end));
  }
  return keys;
}

export function claimKey(topicId: string, partition: number): Uint8Array {
  return encoder.encode(`c:${topicId}:${partition}`);
}

export function isClaimKey(key: Uint8Array): boolean {
  if (key[0] === PENDING || key[0] === CLAIM) return key[0] === CLAIM;
  throw new MalformedBytes('a record is of an unknown kind; start the version that wrote it');
}

export function topicIdOf(key: Uint8Array): string {
  return decoder.decode(key.subarray(TOPIC_ID_START, TOPIC_ID_END));
}

export function idOfPending(key: Uint8Array): string {
  return decoder.decode(key.subarray(TOPIC_ID_END + 1));
}

/**
 * The headers of the tombstones that a cancel request writes. They let a new leader give a retry
 * the same response.
 */
export function cancelHeaders(requestId: string): RecordHeader[] {
  return requestId === '' ? [] : [{ key: CANCEL_HEADER, value: encoder.encode(requestId) }];
}

export function cancelRequestIn(headers: readonly RecordHeader[]): string | undefined {
  const value = headers.find(({ key }) => key === CANCEL_HEADER)?.value;
  return value ? decoder.decode(value) : undefined;
}

/** The headers of a record whose due time may be too late. See late-delays.ts. */
export function lateDelayHeaders(delayMs: number): RecordHeader[] {
  return [{ key: DELAY_HEADER, value: encoder.encode(String(delayMs)) }];
}

export function lateDelayIn(headers: readonly RecordHeader[]): number | undefined {
  const value = headers.find(({ key }) => key === DELAY_HEADER)?.value;
  return value ? Number(decoder.decode(value)) : undefined;
}

/** Marks a record that may replace one in another partition. */
export const REPLACES: RecordHeader = { key: REPLACES_HEADER, value: null };

export function isReplacement(headers: readonly RecordHeader[]): boolean {
  return headers.some(({ key }) => key === REPLACES_HEADER);
}

export function partitionOfClaim(key: Uint8Array): number {
  return Number(decoder.decode(key.subarray(TOPIC_ID_END + 1)));
}

export function encodeStored(
  fields: Omit<Stored, 'partition' | 'message' | 'heldBy'> & Partial<Pick<Stored, 'heldBy'>>,
  message: ScheduledMessage,
): Uint8Array {
  const { dueMs, topic, token, version, heldBy, firstOffset } = fields;
  const wire = messageToWire(message);
  wire.hasNewId = null;
  wire.afterRequest = null;
  const bytes = WireMessage.encode(wire).finish();
  const { partition } = message;
  const stored = {
    dueMs,
    topic,
    token,
    partition,
    message: bytes,
    version: version || null,
    heldBy: heldBy || null,
    firstOffset: firstOffset ?? null,
  };
  return StoredSchedule.encode(stored).finish();
}

/** Encodes a changed copy of the record at `offset`, which takes that record's place. */
export function encodeRewritten(stored: Stored, offset: number): Uint8Array {
  return encodeStored({ ...stored, firstOffset: stored.firstOffset ?? offset }, messageOf(stored));
}

/** The size of a pending record for `scheduled.topic.bytes.max`, which leaves out its version. */
export function countedBytes(key: Uint8Array, value: Uint8Array, version: number): number {
  return key.length + value.length - (version > 0 ? VERSION_BYTES : 0);
}

export function decodeStored(value: Uint8Array): Stored {
  return StoredSchedule.decode(value);
}

export function messageOf(stored: Stored): ScheduledMessage {
  return messageFromWire(WireMessage.decode(stored.message));
}

export function encodeClaim(claim: Claim): Uint8Array {
  return StoredClaim.encode(claim).finish();
}

export function decodeClaim(value: Uint8Array): Claim {
  return StoredClaim.decode(value);
}
