/**
 * The format of an archived object. An object is a series of blocks that contain whole record
 * batches, followed by an index of the blocks (docs/internals/formats/archive.md). Each block has
 * its own checksum, because the checksum of a batch does not cover its offset.
 */
import { ByteReader, MalformedBytes } from '../../../base/byte-reader.ts';
import { ByteWriter } from '../../../base/byte-writer.ts';
import { crc32c } from '../../../base/crc32c.ts';
import { baseOffsetAt, maxTimestampAt } from '../../../record/batch-header.ts';
import { joinBatches, splitBatches } from '../../../record/joined-batches.ts';
import { endOffsetOf } from '../../../storage/reading/find-timestamp.ts';
import { NewerFormat } from './metadata-file-format.ts';
import { bytesOf, type ObjectRef } from './partition-manifest.ts';

export interface Block {
  readonly from: number;
  /** The end offset of the block (exclusive). */
  readonly to: number;
  /** Where the block starts in its object. */
  readonly position: number;
  readonly bytes: number;
  readonly maxTimestampMs: number;
  readonly crc: number;
}

/** "FLAR" in ASCII. */
const MAGIC = 0x464c_4152;
const FORMAT = 1;
const ONE_BLOCK_INDEX_BYTES = 8 + 32;
/**
 * If the average batch is smaller than this, the batches are concatenated into one buffer. For
 * small batches, copying is cheaper than hashing and uploading each one as a separate chunk.
 */
const UNCOPIED_BATCH_BYTES_MIN = 8 * 1024;

export class ObjectBuilder {
  /** The total size of the batches so far. */
  bytes = 0;
  /** True if one of the batches has no timestamp. */
  hasUntimed = false;
  private readonly blockBytes: number;
  private readonly chunks: Uint8Array[] = [];
  private readonly blocks: Block[] = [];
  private batches: Uint8Array[] = [];
  private blockStart = 0;

  constructor(blockBytes: number) {
    this.blockBytes = blockBytes;
  }

  add(batch: Uint8Array): void {
    if (this.bytes - this.blockStart + batch.length > this.blockBytes) this.closeBlock();
    this.batches.push(batch);
    this.hasUntimed ||= maxTimestampAt(batch) < 0;
    this.bytes += batch.length;
  }

  /**
   * Completes the object by closing the last block and writing the index. At least one batch must
   * have been added.
   */
  finish(name: string): { readonly ref: ObjectRef; readonly chunks: readonly Uint8Array[] } {
    this.closeBlock();
    const { blocks } = this;
    const writer = new ByteWriter().uint32(MAGIC).uint32(FORMAT);
    for (const { from, to, maxTimestampMs, bytes, crc } of blocks) {
      writer.int64(from).int64(to).int64(maxTimestampMs).uint32(bytes).uint32(crc);
    }
    const index = writer.finish();
    const ref: ObjectRef = {
      kind: 'object',
      name,
      from: blocks[0]!.from,
      to: blocks.at(-1)!.to,
      bytes: this.bytes,
      maxTimestampMs: blocks.reduce((max, one) => Math.max(max, one.maxTimestampMs), -1),
      indexBytes: index.length,
      indexCrc: crc32c(index),
    };
    return { ref, chunks: [...this.chunks, index] };
  }

  private closeBlock(): void {
    const { batches, blockStart: position } = this;
    if (batches.length === 0) return;
    const bytes = this.bytes - position;
    const chunks = needsCopy(batches, bytes) ? [joinBatches(batches)] : batches;
    this.chunks.push(...chunks);
    this.blocks.push({
      from: baseOffsetAt(batches[0]!),
      to: endOffsetOf(batches.at(-1)!),
      position,
      bytes,
      maxTimestampMs: batches.reduce((max, batch) => Math.max(max, maxTimestampAt(batch)), -1),
      crc: chunks.reduce((crc, chunk) => crc32c(chunk, crc), 0),
    });
    this.batches = [];
    this.blockStart = this.bytes;
  }
}

/**
 * True if the batches should be copied into one buffer instead of being uploaded from the buffers
 * into which they were read. They are copied if they are small on average. They are also copied if
 * those buffers are more than twice as large as the batches, because the buffers would stay in
 * memory until the upload ends.
 */
function needsCopy(batches: readonly Uint8Array[], bytes: number): boolean {
  if (bytes < batches.length * UNCOPIED_BATCH_BYTES_MIN) return true;
  let retainedBytes = 0;
  for (const buffer of new Set(batches.map((batch) => batch.buffer))) {
    retainedBytes += buffer.byteLength;
  }
  return retainedBytes > 2 * bytes;
}

/** Throws MalformedBytes or NewerFormat. */
export function decodeIndex(ref: ObjectRef, bytes: Uint8Array): readonly Block[] {
  if (crc32c(bytes) !== ref.indexCrc) throw new MalformedBytes('its index has a wrong checksum');
  const reader = new ByteReader(bytes);
  if (reader.uint32() !== MAGIC) throw new MalformedBytes('it has no index');
  const format = reader.uint32();
  if (format > FORMAT) {
    throw new NewerFormat(`an object of the archive has format ${format}; upgrade Flotilla`);
  }
  const blocks: Block[] = [];
  for (let position = 0; reader.remaining > 0; position += blocks.at(-1)!.bytes) {
    const [from, to, maxTimestampMs] = [reader.int64(), reader.int64(), reader.int64()];
    if (from >= to || from < (blocks.at(-1)?.to ?? 0)) {
      throw new MalformedBytes('its blocks are out of order');
    }
    blocks.push({
      from,
      to,
      maxTimestampMs,
      position,
      bytes: reader.uint32(),
      crc: reader.uint32(),
    });
  }
  if (
    blocks[0]?.from !== ref.from ||
    blocks.at(-1)!.to !== ref.to ||
    bytesOf(blocks) !== ref.bytes
  ) {
    throw new MalformedBytes('its index does not match the head');
  }
  return blocks;
}

/**
 * Verifies a block and returns its record batches as views of `bytes`. Throws MalformedBytes if the
 * block is invalid.
 */
export function decodeBlock(block: Block, bytes: Uint8Array): readonly Uint8Array[] {
  if (crc32c(bytes) !== block.crc) throw new MalformedBytes('a block has a wrong checksum');
  const batches = splitBatches(bytes);
  const [first, last] = [batches[0], batches.at(-1)];
  if (!first || baseOffsetAt(first) !== block.from || endOffsetOf(last!) !== block.to) {
    throw new MalformedBytes('a block does not match the index');
  }
  return batches;
}

/** True if the entry alone describes the object's block, so that the index need not be read first. */
export function hasOneBlock({ indexBytes }: ObjectRef): boolean {
  return indexBytes === ONE_BLOCK_INDEX_BYTES;
}
