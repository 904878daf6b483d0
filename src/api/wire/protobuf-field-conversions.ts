/**
 * Field conversions shared by the other files in this folder. A value that is out of range throws
 * INVALID_REQUEST.
 */
import { isUuidText } from '../../base/kafka-uuid-base64url.ts';
import { BrokerError } from '../../model/errors.ts';
import {
  NODE_ID_MAX,
  nodeId,
  offset,
  TERM_MAX,
  term,
  uuid,
  type NodeId,
  type Offset,
  type Term,
  type Uuid,
} from '../../model/ids.ts';

/** A proto3 field that was not set may be either null or undefined. */
export type Maybe<T> = T | null | undefined;

export function invalid(what: string): BrokerError {
  return new BrokerError('INVALID_REQUEST', what);
}

/** Checks an int32 field, because protobufjs would silently truncate other numbers. */
export function int32(value: number, what: string): number {
  if (value !== (value | 0)) throw invalid(`${what} must be a 32-bit integer, not ${value}.`);
  return value;
}

/** Clamps a number of bytes or milliseconds to the range of a uint32 field. */
export function clampedUint32(value: number, what: string): number {
  if (Number.isNaN(value)) throw invalid(`${what} must be a number.`);
  return Math.min(Math.max(Math.floor(value), 0), 0xffff_ffff);
}

export function safeInteger(value: number, what: string): number {
  if (!Number.isSafeInteger(value)) throw invalid(`${what} must be a safe integer, not ${value}.`);
  return value;
}

export function nodeIdOf(value: Maybe<number>): NodeId {
  const id = value ?? 0;
  if (id > NODE_ID_MAX) throw invalid(`${id} is not a node id.`);
  return nodeId(id);
}

export function optionalNodeId(value: Maybe<number>): NodeId | undefined {
  return value === null || value === undefined ? undefined : nodeIdOf(value);
}

export function termOf(value: Maybe<number>): Term {
  const epoch = value ?? 0;
  if (epoch > TERM_MAX) throw invalid(`${epoch} is not a leader epoch.`);
  return term(epoch);
}

export function offsetOf(value: Maybe<number>): Offset {
  const at = value ?? 0;
  if (!Number.isSafeInteger(at) || at < 0) throw invalid(`${at} is not a valid offset.`);
  return offset(at);
}

/**
 * Decodes `lastStableOffset`. If no transaction is open, the message omits this field, and so does
 * the result.
 */
export function lastStableOf(wire: { lastStableOffset?: Maybe<number> }): {
  lastStableOffset?: Offset;
} {
  const { lastStableOffset } = wire;
  return typeof lastStableOffset === 'number'
    ? { lastStableOffset: offsetOf(lastStableOffset) }
    : {};
}

export function uuidOf(value: Maybe<string>): Uuid {
  if (typeof value !== 'string' || !isUuidText(value))
    throw invalid('An id is not 22 characters of base64url.');
  return uuid(value);
}

/**
 * Converts a protobuf enum value to its name. The enums of flotilla.proto are numbered from 0
 * without gaps, so the value is an index into `words`.
 */
export function wordOf<T>(words: readonly T[], value: Maybe<number>, what: string): T {
  const word = words[value ?? 0];
  if (word === undefined) throw invalid(`${value} is not a known ${what}.`);
  return word;
}

export type Pair = readonly [number, number];

export function positionToWire(pair: Pair): { nextOffset: number; ordinal: number } {
  return { nextOffset: pair[0], ordinal: pair[1] };
}

export function positionFromWire(
  position: Maybe<{ nextOffset?: number | null; ordinal?: number | null }>,
): Pair {
  return [position?.nextOffset ?? 0, position?.ordinal ?? 0];
}
