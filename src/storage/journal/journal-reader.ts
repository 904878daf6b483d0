/**
 * Reads the write-ahead journal at startup. Each write to the journal is one frame, and starts only
 * after the previous frame is synced. So a crash can tear only the last frame.
 *
 * Any other unreadable frame counts as damage, because it may have held acknowledged records. The
 * damage is ignored only if a later frame records that the damaged frames were no longer needed.
 */
import { term } from '../../model/ids.ts';
import { cutEntries } from '../../model/compaction-gap-entry.ts';
import type { LogEntry } from '../../model/log-entry.ts';
import { isSamePosition, type Position } from '../../model/log-position.ts';
import type { Disk } from '../../platform/disk.ts';
import { readWholeFile } from '../disk/checksummed-binary-file.ts';
import { LogDamage } from '../log.ts';
import { StorageDamaged } from '../unusable-directory-error.ts';
import { NO_WRITES, type JournalBounds } from './bounds-file.ts';
import {
  decodeFrameHeader,
  decodeItems,
  FRAME_HEADER_BYTES,
  FRAME_MAGIC_BYTES,
  type FrameHeader,
  type JournalItem,
  type JournalSalt,
} from './journal-format.ts';

/** One partition's entries in the journal that are still valid. */
export class JournaledPart {
  readonly identity: Uint8Array;
  entries: LogEntry[] = [];
  /** For each entry, the number of the frame that contains it. */
  frames: number[] = [];
  /** The term of the entry that precedes the first entry in `entries`. */
  prevTerm = term(0);
  /**
   * Identifies the replica that wrote the entries. If a partition is moved off this broker and
   * later moved back, the new replica has a different number. See `sealedReplica` in
   * segment-block-header.ts.
   */
  replica = 0;

  constructor(identity: Uint8Array) {
    this.identity = identity;
  }

  take(item: JournalItem, frame: number): void {
    if (item.kind === 'cut') return this.cut(item.to);
    const { prev } = item.entries[0]!;
    // The same entries can appear twice in the journal, because entries are sometimes copied to a
    // newer journal file. Drop the earlier copy, so that the later one replaces it.
    this.cut(prev);
    const end = this.entries.at(-1)?.end;
    // An early release did not name the replica, so its entries belong to the one that continues them.
    const isOtherReplica = this.replica !== 0 && item.replica !== this.replica;
    this.replica = item.replica;
    if (end === undefined || !isSamePosition(end, prev) || isOtherReplica) {
      // These entries do not directly follow the ones collected so far, so discard the collected
      // ones. That is safe because everything before the new entries is already in the partition's
      // own files.
      this.entries = [];
      this.frames = [];
      this.prevTerm = item.prevTerm;
    }
    for (const entry of item.entries) {
      this.entries.push(entry);
      this.frames.push(frame);
    }
  }

  private cut(to: Position): void {
    cutEntries(this.entries, to);
    this.frames.length = this.entries.length;
  }
}

export interface JournalFileName {
  /** The sequence number of the file's first frame. */
  readonly first: number;
  readonly salt: JournalSalt;
}

export interface FoundFrame {
  readonly path: string;
  readonly at: number;
  /** The whole frame, including its header. */
  readonly bytes: Uint8Array;
}

export interface JournalTail {
  readonly path: string;
  /**
   * The file position at which the last complete write ends. If this is 0, the file has no valid
   * write and is not included in `FoundJournal.files`.
   */
  readonly from: number;
}

export interface FoundJournal {
  /** Each partition's entries in the journal, keyed by `keyOf`. */
  readonly parts: ReadonlyMap<string, JournaledPart>;
  /** The journal files, oldest first. */
  readonly files: readonly JournalFileName[];
  readonly nextSequence: number;
  /**
   * The last complete write in the journal. Startup writes it again, because the previous process
   * might have failed to sync it.
   */
  readonly lastFrame: FoundFrame | undefined;
  /** The data after the last complete write of the last file, if any. */
  readonly rest: JournalTail | undefined;
  /** Describes the unreadable frames that were skipped because they were no longer needed. */
  readonly passedOver: string | undefined;
}

export interface ListedFile extends JournalFileName {
  readonly text: string;
}

const FILE_NAME = /^(\d{20})-([0-9a-f]{8})$/;

export function journalFileName({ first, salt }: JournalFileName): string {
  return `${String(first).padStart(20, '0')}-${salt.toString(16).padStart(8, '0')}`;
}

/** Returns those of the given file names that are journal files, oldest first. */
export function journalFileNames(names: readonly string[]): ListedFile[] {
  const files = names.flatMap((text): ListedFile[] => {
    const [, first, salt] = FILE_NAME.exec(text) ?? [];
    if (first === undefined) return [];
    return [{ text, first: Number(first), salt: Number.parseInt(salt!, 16) }];
  });
  return files.sort((a, b) => a.first - b.first);
}

export function keyOf(identity: Uint8Array): string {
  let key = '';
  for (const byte of identity) key += String.fromCharCode(byte);
  return key;
}

/**
 * Reads the journal's files, oldest first. `names` is the listing of the journal directory.
 * `bounds`, if given, is the range of write sequence numbers that must be present in those files.
 */
export async function readJournal(
  disk: Disk,
  directory: string,
  { names, bounds }: { readonly names: readonly string[]; readonly bounds?: JournalBounds },
): Promise<FoundJournal> {
  const files = journalFileNames(names);
  const reading = new Reading(files[0]?.first, bounds);
  let rest: JournalTail | undefined;
  for (const [i, file] of files.entries()) {
    const path = `${directory}/${file.text}`;
    const bytes = (await readWholeFile(disk, path)) ?? new Uint8Array(0);
    const isLast = i === files.length - 1;
    const end = reading.read(path, bytes, { ...file, until: files[i + 1]?.first });
    if (isLast && (end < bytes.length || end === 0)) rest = { path, from: end };
  }
  reading.check(directory);
  const { parts, nextSequence, lastFrame, gap } = reading;
  return {
    parts,
    files: rest?.from === 0 ? files.slice(0, -1) : files,
    nextSequence,
    lastFrame,
    rest,
    passedOver: gap?.place,
  };
}

interface Gap {
  readonly place: string;
  /** The number of the first frame after the gap. */
  readonly until: number;
}

/** The state that has been collected from the journal frames read so far. */
class Reading {
  parts = new Map<string, JournaledPart>();
  nextSequence: number;
  lastFrame: FoundFrame | undefined;
  /** The most recent range of unreadable frames. */
  gap: Gap | undefined;
  /** The oldest frame that recovery needs, according to the frames read so far. */
  private needed: number;
  private readonly bounds: JournalBounds;

  constructor(first: number | undefined, bounds?: JournalBounds) {
    this.bounds = bounds ?? { ...NO_WRITES, from: first ?? NO_WRITES.from };
    this.needed = this.bounds.from;
    this.nextSequence = Math.min(first ?? this.needed, this.needed);
  }

  /**
   * Reads the frames of one journal file. Returns the byte position at which its last valid frame
   * ends.
   */
  read(path: string, bytes: Uint8Array, file: FrameRange): number {
    this.skipTo(file.first, `writes before ${path} are missing`);
    let at = 0;
    for (;;) {
      const from = { ...file, first: this.nextSequence, at };
      const read = readFrames(bytes, from, (frameAt, end, items, { sequence, needed }) => {
        this.needed = Math.max(this.needed, needed ?? 0);
        for (const item of items) this.take(item, sequence);
        this.lastFrame = { path, at: frameAt, bytes: bytes.subarray(frameAt, end) };
      });
      this.nextSequence = read.nextSequence;
      const behind = frameAfter(bytes, read.end, file, read.nextSequence);
      if (behind === undefined) return read.end;
      this.needed = Math.max(this.needed, behind.header.needed ?? 0);
      this.skipTo(
        behind.header.sequence,
        `byte ${read.end} of ${path} is not the start of a valid write`,
      );
      at = behind.at;
    }
  }

  /** Throws if any unreadable frame may still be needed. */
  check(directory: string): void {
    const { from, to } = this.bounds;
    if (from <= to && this.nextSequence <= to)
      throw damaged(directory, `its file with write ${to} is missing`);
    this.nextSequence = Math.max(this.nextSequence, from);
    if (this.gap !== undefined && this.needed < this.gap.until)
      throw damaged(directory, this.gap.place);
  }

  /**
   * Skips over missing or unreadable frames to frame number `sequence`, and discards all entries
   * that were read so far. If it later turns out that recovery needs an earlier frame, `check`
   * throws.
   */
  private skipTo(sequence: number, place: string): void {
    if (sequence === this.nextSequence) return;
    this.nextSequence = sequence;
    this.gap = { place, until: sequence };
    this.parts = new Map();
  }

  private take(item: JournalItem, frame: number): void {
    const key = keyOf(item.identity);
    const part = this.parts.get(key) ?? new JournaledPart(item.identity);
    this.parts.set(key, part);
    part.take(item, frame);
  }
}

/** A range of frames in a file. */
export interface FrameRange extends JournalFileName {
  /** The position of the first frame. Defaults to the start of the file. */
  readonly at?: number;
  /**
   * Reading stops before the frame with this sequence number, which is the first frame of the next
   * file. After a failed write, this file can contain a leftover frame with the same number, and
   * that leftover must not be read.
   */
  readonly until?: number | undefined;
}

type FrameVisitor = (
  at: number,
  end: number,
  items: readonly JournalItem[],
  header: FrameHeader,
) => void;

/** Calls `visit` for each frame in the range, and stops at the first invalid frame. */
export function readFrames(
  bytes: Uint8Array,
  { first, salt, at = 0, until = Number.POSITIVE_INFINITY }: FrameRange,
  visit: FrameVisitor,
): { readonly nextSequence: number; readonly end: number } {
  let nextSequence = first;
  while (nextSequence < until) {
    const header = decodeFrameHeader(bytes, at);
    if (header?.salt !== salt || header.sequence !== nextSequence) break;
    const end = at + FRAME_HEADER_BYTES + header.bytes;
    if (end > bytes.length) break;
    const items = itemsOf(header, bytes.subarray(at + FRAME_HEADER_BYTES, end));
    if (items === undefined) break;
    visit(at, end, items, header);
    at = end;
    nextSequence += 1;
  }
  return { nextSequence, end: at };
}

function itemsOf(header: FrameHeader, frame: Uint8Array): readonly JournalItem[] | undefined {
  try {
    return decodeItems(header, frame);
  } catch (error) {
    if (error instanceof LogDamage) return undefined;
    throw error;
  }
}

/**
 * Finds the next frame of the same file that starts after `from` and has a higher number than
 * `sequence`.
 */
export function frameAfter(
  bytes: Uint8Array,
  from: number,
  { salt, until = Number.POSITIVE_INFINITY }: FrameRange,
  sequence: number,
): { readonly at: number; readonly header: FrameHeader } | undefined {
  const [first, second, third, fourth] = FRAME_MAGIC_BYTES;
  for (let at = bytes.indexOf(first, from + 1); at !== -1; at = bytes.indexOf(first, at + 1)) {
    // Compare the other three magic bytes before decoding the header, because the first magic byte
    // may be common in record data.
    if (bytes[at + 1] !== second || bytes[at + 2] !== third || bytes[at + 3] !== fourth) continue;
    const header = decodeFrameHeader(bytes, at);
    const isLater = header?.salt === salt && header.sequence > sequence;
    if (isLater && header.sequence < until) return { at, header };
  }
  return undefined;
}

/** The broker's data directory, also for a thread journal of an earlier release. */
export function dataDirectoryOf(journalDirectory: string): string {
  return journalDirectory.replace(/(\/threads\/\d+of\d+)?\/[^/]+$/, '');
}

function damaged(directory: string, place: string): StorageDamaged {
  return new StorageDamaged(
    `The journal is damaged (${place}), so this broker no longer knows all that it acknowledged and must not take part`,
    dataDirectoryOf(directory),
  );
}
