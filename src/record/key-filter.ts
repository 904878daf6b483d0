/**
 * Filters a batch by key. As after compaction, the remaining records keep their offsets, and
 * the batch keeps its offset range.
 */
import { MalformedBytes } from '../base/byte-reader.ts';
import {
  attributesAt,
  BATCH_HEADER_BYTES,
  COMPRESSION_MASK,
  recordsCountAt,
  replaceRecords,
} from './batch-header.ts';
import { TooManyBytes } from './compression.ts';
import { DECOMPRESSED_BYTES_MAX, openRecords } from './batch-cursor.ts';
import { BrokerError } from '../model/errors.ts';
import type { AllowedKeys } from '../model/token-permission-restrictions.ts';

/** Matches the keys that start with `bytes`, or only `bytes` itself if `isExact` is set. */
export interface KeyPattern {
  readonly bytes: Uint8Array;
  readonly isExact: boolean;
}

/** The positions of a batch's records in its uncompressed bytes. */
interface RecordPositions {
  readonly bytes: Uint8Array;
  readonly starts: Uint32Array;
  readonly ends: Uint32Array;
  readonly keyStarts: Uint32Array;
  /** The length of each record's key in bytes, or -1 if the key is null. */
  readonly keyLengths: Int32Array;
}

export type BatchKeys = Pick<RecordPositions, 'bytes' | 'keyStarts' | 'keyLengths'>;

/**
 * The most decompressed bytes to filter for one fetch response. Filtering blocks the event loop, so
 * any remaining batches are left for the next fetch.
 */
export const PLAIN_BYTES_MAX = 16 * 1024 * 1024;

/** Parsing a batch of this size again costs less than allocating its positions. */
const SMALL_BATCH_BYTES = 4096;

/**
 * Caches where each record lies within a batch. Thousands of readers may filter the same batch by
 * different keys at about the same time, and the cache lets them decompress and parse it only once.
 * Entries are held weakly, so the next garbage collection frees them.
 */
const known = new WeakMap<Uint8Array, WeakRef<RecordPositions>>();

/**
 * Returns a batch with only the records whose keys match one of the patterns, or the original bytes
 * if all of them match. A batch that cannot be decoded is returned without records, since no
 * consumer could read them. Throws TooManyBytes if the batch is too large to decompress.
 */
export function keepRecords(batchBytes: Uint8Array, patterns: readonly KeyPattern[]): Uint8Array {
  const positions = positionsIn(batchBytes);
  const { bytes, starts, ends } = positions;
  const kept = recordsWith(patterns, positions);
  if (kept.length === recordsCountAt(batchBytes)) return batchBytes;
  const records = new Uint8Array(
    kept.reduce((size, record) => size + ends[record]! - starts[record]!, 0),
  );
  let at = 0;
  for (let index = 0; index < kept.length; index += 1) {
    const start = starts[kept[index]!]!;
    // Copy adjacent records at once, for filters that match most of them.
    while (index + 1 < kept.length && kept[index + 1] === kept[index]! + 1) index += 1;
    const end = ends[kept[index]!]!;
    records.set(bytes.subarray(start, end), at);
    at += end - start;
  }
  return replaceRecords(batchBytes, records, 0, kept.length);
}

/**
 * The number of uncompressed bytes that `keepRecords` has to scan. If this function and
 * `keepRecords` are called in the same turn of the event loop, the batch is decompressed only once.
 */
export function plainBytesOf(batchBytes: Uint8Array): number {
  return positionsIn(batchBytes).bytes.length;
}

/**
 * True if every record's key matches one of the patterns. Throws MalformedBytes if the batch
 * cannot be decoded.
 */
export function everyKey(batchBytes: Uint8Array, patterns: readonly KeyPattern[]): boolean {
  if (batchBytes.length < BATCH_HEADER_BYTES) throw new MalformedBytes('a batch is cut off');
  const cursor = openRecords(batchBytes, DECOMPRESSED_BYTES_MAX);
  const { bytes } = cursor;
  while (cursor.next()) {
    const { keyStart, keyLength } = cursor;
    if (!patterns.some((pattern) => matchesKey(bytes, keyStart, keyLength, pattern))) return false;
  }
  return true;
}

/** Undefined if the batch cannot be decoded. Filtering it then decides what a reader gets. */
export function keysIn(batchBytes: Uint8Array): BatchKeys | undefined {
  try {
    const positions = positionsIn(batchBytes);
    return positions.keyStarts.length === recordsCountAt(batchBytes) ? positions : undefined;
  } catch {
    return undefined;
  }
}

export interface KeyVisitor {
  /** Returns false to stop. */
  visitKey(bytes: Uint8Array, start: number, length: number): boolean;
}

/**
 * Visits the keys that are not null, and returns the batch's uncompressed size. Undefined if the
 * visitor stopped, or if the batch cannot be decoded.
 */
export function visitKeys(batchBytes: Uint8Array, visitor: KeyVisitor): number | undefined {
  if (isCompressed(batchBytes)) {
    const keys = keysIn(batchBytes);
    const isComplete = keys?.keyLengths.every(
      (length, at) => length < 0 || visitor.visitKey(keys.bytes, keys.keyStarts[at]!, length),
    );
    return isComplete ? keys!.bytes.length : undefined;
  }
  try {
    for (const cursor = openRecords(batchBytes, 0); cursor.next();) {
      const { keyStart, keyLength } = cursor;
      if (keyLength >= 0 && !visitor.visitKey(batchBytes, keyStart, keyLength)) return undefined;
    }
    return batchBytes.length;
  } catch (error) {
    if (error instanceof MalformedBytes) return undefined;
    throw error;
  }
}

/** True if a batch has no match, and is small enough to tell without remembering its positions. */
export function isSmallMiss(batchBytes: Uint8Array, patterns: readonly KeyPattern[]): boolean {
  if (batchBytes.length > SMALL_BATCH_BYTES || isCompressed(batchBytes)) return false;
  const visitKey = (bytes: Uint8Array, start: number, length: number): boolean =>
    !patterns.some((pattern) => matchesKey(bytes, start, length, pattern));
  return visitKeys(batchBytes, { visitKey }) !== undefined;
}

function isCompressed(batchBytes: Uint8Array): boolean {
  return (attributesAt(batchBytes) & COMPRESSION_MASK) !== 0;
}

function positionsIn(batchBytes: Uint8Array): RecordPositions {
  const found = known.get(batchBytes)?.deref();
  if (found !== undefined) return found;
  const positions = findPositions(batchBytes);
  known.set(batchBytes, new WeakRef(positions));
  return positions;
}

function findPositions(batchBytes: Uint8Array): RecordPositions {
  try {
    const cursor = openRecords(batchBytes, DECOMPRESSED_BYTES_MAX);
    const count = recordsCountAt(batchBytes);
    const positions = allocatePositions(count, cursor.bytes);
    for (let record = 0; cursor.next(); record += 1) {
      positions.starts[record] = cursor.recordStart;
      positions.ends[record] = cursor.recordEnd;
      positions.keyStarts[record] = cursor.keyStart;
      positions.keyLengths[record] = cursor.keyLength;
    }
    return positions;
  } catch (error) {
    if (!(error instanceof MalformedBytes) || error instanceof TooManyBytes) throw error;
    return allocatePositions(0, batchBytes);
  }
}

function allocatePositions(count: number, bytes: Uint8Array): RecordPositions {
  return {
    bytes,
    starts: new Uint32Array(count),
    ends: new Uint32Array(count),
    keyStarts: new Uint32Array(count),
    keyLengths: new Int32Array(count),
  };
}

/** Returns the indexes of the matching records, in batch order. */
function recordsWith(
  patterns: readonly KeyPattern[],
  positions: RecordPositions,
): readonly number[] {
  const [first, ...others] = patterns;
  if (first === undefined) return [];
  if (others.length === 0) return recordsMatching(first, positions);
  const found = new Set(patterns.flatMap((pattern) => recordsMatching(pattern, positions)));
  return [...found].toSorted((a, b) => a - b);
}

function recordsMatching(pattern: KeyPattern, positions: RecordPositions): number[] {
  const { bytes, keyStarts, keyLengths } = positions;
  const found: number[] = [];
  const { length } = keyStarts;
  for (let record = 0; record < length; record += 1) {
    if (matchesKey(bytes, keyStarts[record]!, keyLengths[record]!, pattern)) found.push(record);
  }
  return found;
}

/**
 * True if the key matches the pattern. The bytes are compared from last to first, which finds a
 * mismatch sooner because keys in a topic often start with the same bytes.
 */
export function matchesKey(
  bytes: Uint8Array,
  keyStart: number,
  keyLength: number,
  { bytes: prefix, isExact }: KeyPattern,
): boolean {
  if (isExact ? keyLength !== prefix.length : keyLength < prefix.length) return false;
  for (let i = prefix.length - 1; i >= 0; i -= 1) {
    if (bytes[keyStart + i] !== prefix[i]) return false;
  }
  return true;
}

/** Returns a function that checks single keys. If `allowed` is undefined, every key passes. */
export function keyFilter(allowed: AllowedKeys | undefined): (key: Uint8Array | null) => boolean {
  if (allowed === undefined) return () => true;
  const patterns = patternsOf(allowed);
  return (key) =>
    key !== null && patterns.some((pattern) => matchesKey(key, 0, key.length, pattern));
}

export function keyNotAllowed(topic: string, { prefixes, exact }: AllowedKeys): BrokerError {
  const conditions = [
    ...(prefixes.length > 0 ? [`begin with ${prefixes.join(' or ')}`] : []),
    ...(exact.length > 0 ? [`equal ${exact.join(' or ')}`] : []),
  ];
  return new BrokerError('TOPIC_AUTHORIZATION_FAILED', {
    reason: 'key-not-granted',
    message: `This token is for keys of ${topic} that ${conditions.join(', or ')}.`,
  });
}

export function patternsOf({ prefixes, exact }: AllowedKeys): KeyPattern[] {
  return [
    ...prefixes.map((prefix) => ({ bytes: encoder.encode(prefix), isExact: false })),
    ...exact.map((key) => ({ bytes: encoder.encode(key), isExact: true })),
  ];
}

const encoder = new TextEncoder();
