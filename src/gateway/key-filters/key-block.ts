/**
 * The keys of consecutive batches of one leader epoch, packed into one buffer. An entry has the
 * batch's end offset (8 bytes), its size (4) and the size of its keys (4). Each key follows with
 * its length (1).
 */
import type { Term } from '../../model/ids.ts';
import { matchesKey, type BatchKeys, type KeyPattern } from '../../record/key-filter.ts';
import { KEY_BYTES_MAX } from './patterns.ts';

const HEADER_BYTES = 16;
/** A block is searched from its start and evicted as a whole, so it is small. */
const FULL_BYTES = 16 * 1024;
/** A batch with more keys than this is stored without them, to bound one step of a search. */
const ENTRY_BYTES_MAX = 1024 * 1024;
/** The size of the keys of a batch that is stored without them. It matches every pattern. */
const UNKNOWN = -1;
/** An estimate for the objects of a block, and for its place in the cache. */
const OVERHEAD_BYTES = 512;

export class KeyBlock {
  readonly start: number;
  readonly epoch: Term;
  end: number;
  /** The position after the last entry. */
  size = 0;
  private bytes = new Uint8Array();
  private view = new DataView(this.bytes.buffer);

  constructor(start: number, epoch: Term) {
    this.start = this.end = start;
    this.epoch = epoch;
  }

  get isFull(): boolean {
    return this.size >= FULL_BYTES;
  }

  get memoryBytes(): number {
    return this.size === 0 ? 0 : this.bytes.length + OVERHEAD_BYTES;
  }

  append(end: number, batchBytes: number, keys: BatchKeys | undefined): void {
    const keysBytes = keys === undefined ? UNKNOWN : storedSize(keys);
    const entry = this.size;
    this.grow(entry + HEADER_BYTES + Math.max(keysBytes, 0));
    this.view.setFloat64(entry, end);
    this.view.setUint32(entry + 8, batchBytes);
    this.view.setInt32(entry + 12, keysBytes);
    this.end = end;
    if (keysBytes > 0) copyKeys(keys!, this.bytes, entry + HEADER_BYTES);
  }

  endOffsetAt(entry: number): number {
    return this.view.getFloat64(entry);
  }

  batchBytesAt(entry: number): number {
    return this.view.getUint32(entry + 8);
  }

  entryAfter(entry: number): number {
    return entry + HEADER_BYTES + Math.max(this.view.getInt32(entry + 12), 0);
  }

  matchesAt(entry: number, patterns: readonly KeyPattern[]): boolean {
    if (this.view.getInt32(entry + 12) === UNKNOWN) return true;
    const { bytes } = this;
    const end = this.entryAfter(entry);
    for (const pattern of patterns) {
      for (let at = entry + HEADER_BYTES; at < end; at += 1 + bytes[at]!) {
        if (matchesKey(bytes, at + 1, bytes[at]!, pattern)) return true;
      }
    }
    return false;
  }

  private grow(size: number): void {
    this.size = size;
    if (size <= this.bytes.length) return;
    const bytes = new Uint8Array(Math.max(size, Math.min(4 * size, FULL_BYTES)));
    bytes.set(this.bytes);
    this.bytes = bytes;
    this.view = new DataView(bytes.buffer);
  }
}

/** A null key has the length -1, so it takes no space. It matches no pattern. */
function storedSize({ keyLengths }: BatchKeys): number {
  let size = 0;
  for (const length of keyLengths) size += 1 + Math.min(length, KEY_BYTES_MAX);
  return size > ENTRY_BYTES_MAX ? UNKNOWN : size;
}

function copyKeys({ bytes, keyStarts, keyLengths }: BatchKeys, to: Uint8Array, from: number): void {
  let at = from;
  for (let record = 0; record < keyStarts.length; record += 1) {
    const length = Math.min(keyLengths[record]!, KEY_BYTES_MAX);
    if (length < 0) continue;
    const start = keyStarts[record]!;
    to[at++] = length;
    for (let i = 0; i < length; i += 1) to[at++] = bytes[start + i]!;
  }
}
