/**
 * Assembles one journal write (journal-format.ts) in a buffer that is reused for the next write.
 * Small batches are copied into the buffer, because that is cheaper than passing each one to the
 * operating system as a separate chunk. Each batch's header (`Seal`) is written directly into the
 * buffer, which avoids an allocation.
 */
import { crc32cOfFew } from '../../base/crc32c.ts';
import type { Term } from '../../model/ids.ts';
import type { LogEntry } from '../../model/log-entry.ts';
import { Lease } from '../memory/slab-pool.ts';
import { entryBytes } from '../segments/encode-segment-write.ts';
import { encodeSeal, SEAL_BYTES, sealHeader } from '../segments/segment-block-header.ts';
import {
  CRC_BYTES,
  encodeFrameHeader,
  FRAME_HEADER_BYTES,
  isSealOrCut,
  type FrameHeader,
} from './journal-format.ts';

const FIRST_BYTES = 4096;
/**
 * Batches larger than this are passed to the write as separate chunks instead of being copied into
 * the buffer.
 */
const COPIED_BYTES_MAX = 4096;
/** If the buffer has grown beyond this size, it is discarded instead of being reused. */
const KEPT_BYTES_MAX = 2 * 1024 * 1024;

export interface RunAuthor {
  readonly identity: Uint8Array;
  /**
   * A tag for the replica that writes the entries. It is stored in their header (`Seal` in
   * segment-block-header.ts).
   *
   * Suppose that the replica is deleted and later re-created on this broker. The new replica has a
   * different tag, so it ignores the old replica's journal entries.
   */
  readonly replica: number;
}

export class FrameBuilder {
  private buffer = new Uint8Array(FIRST_BYTES);
  private end = FRAME_HEADER_BYTES;
  /**
   * The large batches, which are not copied into the buffer. `at` is the buffer position at which
   * each one must be inserted when the frame is written.
   */
  private uncopied: { readonly at: number; readonly bytes: Uint8Array }[] = [];
  private uncopiedBytes = 0;
  private readonly lease = new Lease();
  private itemsCrc = 0;
  private writtenMs = 0;

  /** The size of the frame so far, excluding its header. */
  get bytes(): number {
    return this.end - FRAME_HEADER_BYTES + this.uncopiedBytes;
  }

  /** Starts a new frame. The previous write must have finished. */
  begin(wallMs: number): void {
    if (this.buffer.length > KEPT_BYTES_MAX) this.buffer = new Uint8Array(FIRST_BYTES);
    this.end = FRAME_HEADER_BYTES;
    this.uncopied = [];
    this.uncopiedBytes = 0;
    this.itemsCrc = 0;
    this.writtenMs = Math.floor(wallMs);
  }

  /**
   * Adds a group of consecutive log entries to the write, preceded by one header (`Seal`) for the
   * whole group. Their total size must not exceed `RUN_BYTES_MAX`, unless there is only one entry.
   */
  addRun(entries: readonly LogEntry[], prevTerm: Term, { identity, replica }: RunAuthor): void {
    const sealAt = this.reserve(SEAL_BYTES);
    const before = this.bytes;
    let headersCrc = 0;
    let writtenMs = -1;
    for (const entry of entries) {
      if (entry.kind === 'batch')
        writtenMs = Math.max(writtenMs, entry.writtenMs ?? this.writtenMs);
      const bytes = entryBytes(entry, this.lease);
      headersCrc = sealHeader(headersCrc, bytes);
      this.add(bytes);
    }
    const { prev } = entries[0]!;
    const seal = {
      prev,
      prevTerm,
      synced: prev,
      isMarkOfJournal: false,
      writtenMs: writtenMs < 0 ? this.writtenMs : writtenMs,
      entryCount: entries.length,
      entriesBytes: this.bytes - before,
      headersCrc,
      replica,
    };
    encodeSeal(this.buffer, identity, seal, sealAt);
    this.extendChecksum(sealAt + SEAL_BYTES);
  }

  /**
   * Adds already encoded data to the write. The data holds either log entries or records of log
   * truncations.
   */
  addItems(chunks: readonly Uint8Array[]): void {
    for (const chunk of chunks) {
      this.add(chunk);
      if (isSealOrCut(chunk)) this.extendChecksum(this.end);
    }
  }

  /**
   * Completes the frame and returns the chunks to write. Call this once per frame. The chunks
   * remain valid until `release`.
   */
  finish({ sequence, salt, needed }: Omit<FrameHeader, 'bytes' | 'itemsCrc'>): Uint8Array[] {
    const { bytes, itemsCrc } = this;
    encodeFrameHeader({ sequence, salt, needed, bytes, itemsCrc }, this.buffer);
    if (this.uncopied.length === 0) return [this.buffer.subarray(0, this.end)];
    const chunks: Uint8Array[] = [];
    let from = 0;
    for (const { at, bytes: batch } of this.uncopied.splice(0)) {
      if (at > from) chunks.push(this.buffer.subarray(from, at));
      chunks.push(batch);
      from = at;
    }
    if (this.end > from) chunks.push(this.buffer.subarray(from, this.end));
    return chunks;
  }

  /** Call this when the frame's write has ended, whether or not it succeeded. */
  release(): void {
    this.lease.release();
  }

  /**
   * Extends the checksum of the whole journal write to cover the item that was just added. The
   * item's own checksum is in the `CRC_BYTES` bytes before `end`, and only those bytes are read
   * (see `crcOfItems`).
   */
  private extendChecksum(end: number): void {
    this.itemsCrc = crc32cOfFew(this.buffer, end - CRC_BYTES, end, this.itemsCrc);
  }

  private add(bytes: Uint8Array): void {
    if (bytes.length > COPIED_BYTES_MAX) {
      this.uncopied.push({ at: this.end, bytes });
      this.uncopiedBytes += bytes.length;
      return;
    }
    const at = this.reserve(bytes.length);
    this.buffer.set(bytes, at);
  }

  /** Returns the start position of the reserved bytes. */
  private reserve(count: number): number {
    const at = this.end;
    if (at + count > this.buffer.length) {
      const larger = new Uint8Array(Math.max(at + count, 2 * this.buffer.length));
      larger.set(this.buffer.subarray(0, at));
      this.buffer = larger;
    }
    this.end = at + count;
    return at;
  }
}
