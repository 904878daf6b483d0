/**
 * The common format of the storage layer's small files (docs/internals/formats/files.md): magic
 * number, format version, length, body, and a checksum of all of these. `replaceFile` replaces such
 * a file atomically, so that a crash leaves either the complete old file or the complete new one.
 */
import { ByteReader, MalformedBytes } from '../../base/byte-reader.ts';
import { ByteWriter } from '../../base/byte-writer.ts';
import { crc32c } from '../../base/crc32c.ts';
import { DiskFault, type Disk } from '../../platform/disk.ts';
import { TERM_MAX, term, type Term } from '../../model/ids.ts';
import { position, type Position } from '../../model/log-position.ts';
import { LogDamage } from '../log.ts';
import { PARTITION_IDENTITY_BYTES, isSameIdentity } from '../segments/segment-block-header.ts';

export const FRAME_OVERHEAD_BYTES = 16;
export const TEMPORARY_SUFFIX = '.new';

export interface FrameKind {
  /** The magic number that identifies this kind of file, as four ASCII characters. */
  readonly magic: string;
  readonly version: number;
  /** The name used in error messages, such as "the log-start checkpoint". */
  readonly name: string;
}

/** `tag` is a 16-bit value whose meaning depends on the kind of file. `decodeFrame` ignores it. */
export function encodeFrame(kind: FrameKind, body: ByteWriter, tag = 0): Uint8Array {
  const frame = new ByteWriter(body.length + FRAME_OVERHEAD_BYTES);
  for (let i = 0; i < 4; i += 1) frame.uint8(kind.magic.charCodeAt(i));
  frame.uint16(kind.version).uint16(tag).uint32(body.length).bytes(body.written());
  frame.uint32(crc32c(frame.written()));
  return frame.finish();
}

/** Returns the body. Throws LogDamage unless `bytes` is exactly one valid frame of this kind. */
export function decodeFrame(kind: FrameKind, bytes: Uint8Array): ByteReader {
  if (bytes.length < FRAME_OVERHEAD_BYTES) throw new LogDamage(`${kind.name} is cut off`);
  const crcAt = bytes.length - 4;
  const crc = new ByteReader(bytes.subarray(crcAt)).uint32();
  const reader = new ByteReader(bytes.subarray(0, crcAt));
  const magic = String.fromCharCode(...reader.bytes(4));
  if (magic !== kind.magic) throw new LogDamage(`${kind.name} does not begin with ${kind.magic}`);
  const version = reader.uint16();
  reader.uint16();
  const length = reader.uint32();
  // Verify the checksum before the version, which is possible because every format version ends
  // with the same checksum. If the checksum is correct, an unknown version means a newer format and
  // not a damaged file.
  if (crc !== crc32c(bytes.subarray(0, crcAt)))
    throw new LogDamage(`${kind.name} fails its checksum`);
  if (version !== kind.version) {
    throw new LogDamage(
      `${kind.name} has format version ${version}, but this version of Flotilla reads ${kind.version}; use a newer version`,
    );
  }
  if (length !== reader.remaining)
    throw new LogDamage(`${kind.name} does not have the length that its header says`);
  return reader;
}

/** Decodes a body. If the decoder finds it malformed, throws LogDamage. */
export function decodeBody<T>(
  kind: FrameKind,
  bytes: Uint8Array,
  read: (body: ByteReader) => T,
): T {
  const body = decodeFrame(kind, bytes);
  try {
    const value = read(body);
    if (body.remaining > 0) throw new MalformedBytes('bytes are left over');
    return value;
  } catch (error) {
    if (error instanceof MalformedBytes) throw new LogDamage(`${kind.name}: ${error.message}`);
    throw error;
  }
}

/**
 * Returns a plain Uint8Array view of the same bytes. A disk may return a subclass such as Buffer,
 * whose `slice` does not copy.
 */
export function plainBytes(bytes: Uint8Array): Uint8Array {
  return new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

export async function readWholeFile(disk: Disk, path: string): Promise<Uint8Array | undefined> {
  try {
    const file = await disk.open(path, 'read');
    try {
      return plainBytes(await file.read(0, await file.size()));
    } finally {
      await file.close();
    }
  } catch (error) {
    if (error instanceof DiskFault && error.kind === 'not-found') return undefined;
    throw error;
  }
}

/** Writes a file without syncing it, so use it only for data that can be rebuilt. */
export async function writeWholeFile(disk: Disk, path: string, bytes: Uint8Array): Promise<void> {
  const file = await disk.open(path, 'write');
  try {
    await file.truncate(0);
    await file.write(0, [bytes]);
  } finally {
    await file.close();
  }
}

/**
 * Replaces a file atomically and durably. The order matters: sync the temporary file, rename it,
 * then sync the directory.
 */
export async function replaceFile(
  disk: Disk,
  directory: string,
  name: string,
  bytes: Uint8Array,
): Promise<void> {
  const temporary = `${directory}/${name}${TEMPORARY_SUFFIX}`;
  const file = await disk.open(temporary, 'write');
  try {
    await file.truncate(0);
    await file.write(0, [bytes]);
    await file.sync();
  } finally {
    await file.close();
  }
  await disk.rename(temporary, `${directory}/${name}`);
  await disk.syncDirectory(directory);
}

export async function removeIfThere(disk: Disk, path: string): Promise<void> {
  try {
    await disk.remove(path);
  } catch (error) {
    if (!(error instanceof DiskFault && error.kind === 'not-found')) throw error;
  }
}

export function writePosition(writer: ByteWriter, at: Position): void {
  writer.int64(at.nextOffset).uint32(at.ordinal);
}

export function checkIdentity(body: ByteReader, identity: Uint8Array): void {
  if (!isSameIdentity(body.bytes(PARTITION_IDENTITY_BYTES), identity)) {
    throw new LogDamage('the file belongs to another partition');
  }
}

export function readPosition(body: ByteReader): Position {
  const nextOffset = body.int64();
  const ordinal = body.uint32();
  if (nextOffset < 0) throw new MalformedBytes('an offset is negative');
  return position(nextOffset, ordinal);
}

export function readTerm(body: ByteReader): Term {
  const value = body.uint32();
  if (value > TERM_MAX) throw new MalformedBytes('a term is beyond an int32');
  return term(value);
}
