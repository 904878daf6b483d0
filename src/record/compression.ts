/**
 * Compresses and decompresses the records of a batch. Bits 0 to 2 of the batch attributes select
 * the codec. Decompression always has a size limit.
 *
 * This module contains no codecs itself. The broker and the CLI install all codecs through
 * `nodejs/compression-codecs.ts`. In a browser, none are installed in this module.
 */
import { MalformedBytes } from '../base/byte-reader.ts';

export const COMPRESSION_NAMES = ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const;

export type CompressionName = (typeof COMPRESSION_NAMES)[number];
/**
 * The codec in the attributes: 1 gzip, 2 snappy, 3 lz4, 4 zstd. 0 means uncompressed and needs no
 * codec.
 */
export type CompressionId = 1 | 2 | 3 | 4;

/** The bytes may be valid, but they decompress to more than the caller allows. */
export class TooManyBytes extends MalformedBytes {
  constructor(bytesMax: number) {
    super(`it decompresses to more than ${bytesMax} bytes`);
  }
}

/**
 * Throws TooManyBytes if the output would exceed `bytesMax`. It throws before allocating more than
 * `bytesMax` bytes.
 */
export type Decompress = (bytes: Uint8Array, bytesMax: number) => Uint8Array;

/** Decompresses step by step. Each step yields about how many bytes it has written or moved. */
export type Slices = Generator<number, Uint8Array, void>;

export interface Codec {
  /**
   * Compression is only needed for batches that the broker creates itself, and for batches that
   * compaction has rewritten.
   */
  readonly compress: (bytes: Uint8Array) => Uint8Array;
  readonly decompress: Decompress;
  /** For a codec in JavaScript, which cannot run on libuv's threads. */
  readonly decompressInSlices?: (bytes: Uint8Array, bytesMax: number) => Slices;
}

/** An asynchronous version of `Codec` that runs on another thread. */
export interface BackgroundCodec {
  readonly compress: (bytes: Uint8Array) => Promise<Uint8Array>;
  readonly decompress: (bytes: Uint8Array, bytesMax: number) => Promise<Uint8Array>;
}

/** The batch is valid, but its codec is not installed in this process. */
export class CodecMissing extends Error {
  override readonly name = 'CodecMissing';
}

interface Packed {
  readonly bytes: Uint8Array;
  readonly compression: number;
}

export const GZIP = 1;
const codecs = new Map<number, Codec>();
const backgroundCodecs = new Map<number, BackgroundCodec>();
/**
 * Data smaller than this is processed on the calling thread, because passing it to another thread
 * would cost more than it saves.
 */
const BACKGROUND_BYTES_MIN = 4096;
/** The bytes to decompress between two pauses. That takes up to 10 ms. */
export const SLICE_BYTES = 512 * 1024;

/** Called once per codec when the process starts. */
export function installCodec(id: CompressionId, codec: Codec): void {
  codecs.set(id, codec);
}

export function installBackgroundCodec(id: CompressionId, codec: BackgroundCodec): void {
  backgroundCodecs.set(id, codec);
}

/**
 * Uninstalls the codecs that run on other threads. Tests call this so that a simulation, which runs
 * in virtual time, never has to wait for a real thread.
 */
export function removeBackgroundCodecs(): void {
  backgroundCodecs.clear();
}

export function compressionName(id: number): CompressionName | undefined {
  return COMPRESSION_NAMES[id];
}

export function compressRecords(id: CompressionId, bytes: Uint8Array): Uint8Array {
  return installedCodec(id).compress(bytes);
}

/** Recompresses records with their original codec, unless that saves nothing. */
export function compressAgain(id: number, records: Uint8Array): Packed {
  if (id === 0 || records.length === 0) return { bytes: records, compression: 0 };
  return smallerOf(records, compressRecords(id as CompressionId, records), id);
}

/** Like `compressAgain`, but runs on another thread if the codec supports that. */
export async function compressAgainInBackground(id: number, records: Uint8Array): Promise<Packed> {
  const codec = backgroundCodecs.get(id);
  if (codec === undefined || records.length < BACKGROUND_BYTES_MIN)
    return compressAgain(id, records);
  return smallerOf(records, await codec.compress(records), id);
}

function smallerOf(records: Uint8Array, bytes: Uint8Array, compression: number): Packed {
  return bytes.length < records.length
    ? { bytes, compression }
    : { bytes: records, compression: 0 };
}

/**
 * Decompresses the records. Throws CodecMissing if the codec is not installed, MalformedBytes if
 * the codec cannot read the data, and TooManyBytes if the result exceeds `bytesMax`.
 */
export function decompressRecords(id: number, bytes: Uint8Array, bytesMax: number): Uint8Array {
  const codec = installedCodec(id);
  let records: Uint8Array;
  try {
    records = codec.decompress(bytes, bytesMax);
  } catch (error) {
    throw asMalformed(id, error);
  }
  return within(bytesMax, records);
}

/**
 * Like `decompressRecords`, but runs on another thread if the codec supports that, and otherwise in
 * slices with a `pause` between them. Pass `pause` if even a small input may have a large output.
 */
export async function decompressInBackground(
  id: number,
  bytes: Uint8Array,
  bytesMax: number,
  pause?: () => Promise<unknown>,
): Promise<Uint8Array> {
  const { decompress, decompressInSlices } = installedCodec(id);
  const isWorthThread = pause !== undefined || bytes.length >= BACKGROUND_BYTES_MIN;
  const onThread = isWorthThread ? backgroundCodecs.get(id) : undefined;
  try {
    if (onThread) return within(bytesMax, await onThread.decompress(bytes, bytesMax));
    if (!pause || !decompressInSlices) return within(bytesMax, decompress(bytes, bytesMax));
    const slices = decompressInSlices(bytes, bytesMax);
    for (let sincePause = 0; ;) {
      const slice = slices.next();
      if (slice.done) return within(bytesMax, slice.value);
      sincePause += slice.value;
      if (sincePause < SLICE_BYTES) continue;
      sincePause = 0;
      await pause();
    }
  } catch (error) {
    throw asMalformed(id, error);
  }
}

export function withoutPauses(slices: Slices): Uint8Array {
  for (;;) {
    const slice = slices.next();
    if (slice.done) return slice.value;
  }
}

function within(bytesMax: number, records: Uint8Array): Uint8Array {
  if (records.length > bytesMax) throw new TooManyBytes(bytesMax);
  return records;
}

function asMalformed(id: number, cause: unknown): MalformedBytes {
  if (cause instanceof TooManyBytes) return cause;
  return new MalformedBytes(`${compressionName(id)} cannot decompress the records`, { cause });
}

function installedCodec(id: number): Codec {
  if (compressionName(id) === undefined) throw new MalformedBytes(`compression ${id} is not known`);
  const codec = codecs.get(id);
  if (codec === undefined) throw missing(id);
  return codec;
}

function missing(id: number): CodecMissing {
  return new CodecMissing(`compression ${compressionName(id)} is not available here`);
}
