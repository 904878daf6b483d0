/**
 * Reads the journal that an earlier process left. A write begins only when the one before it is synced, so only the last
 * frame can be torn. Anything else that cannot be read is damage, and nobody can tell any more which acknowledged
 * records were in it. That does no harm if a later frame says that nobody needed these any more.
 */
import { term } from '../../model/ids.ts';
import { cutEntries } from '../../model/gap.ts';
import type { LogEntry } from '../../model/log-entry.ts';
import { isSamePosition, type Position } from '../../model/position.ts';
import type { Disk } from '../../platform/disk.ts';
import { readWholeFile } from '../disk/framed-file.ts';
import { LogDamage } from '../log.ts';
import { StorageRefused } from '../storage-refused.ts';
import { NO_WRITES, type JournalBounds } from './journal-bounds.ts';
import {
  decodeFrameHeader,
  decodeItems,
  FRAME_HEADER_BYTES,
  FRAME_MAGIC_BYTES,
  type FrameHeader,
  type JournalItem,
  type JournalSalt,
} from './journal-format.ts';

/** What the journal has of one partition, as far as it still counts. */
export class JournaledPart {
  readonly identity: Uint8Array;
  entries: LogEntry[] = [];
  /** For each of these, the number of the frame that has it. */
  frames: number[] = [];
  /** The term of the entry before these. */
  prevTerm = term(0);
  /** The replica that wrote them, see `Seal`. */
  replica = 0;

  constructor(identity: Uint8Array) {
    this.identity = identity;
  }

  take(item: JournalItem, frame: number): void {
    if (item.kind === 'cut') return this.cut(item.to);
    const { prev } = item.entries[0]!;
    // A run that is there again, because it was copied to a later file, replaces itself.
    this.cut(prev);
    const end = this.entries.at(-1)?.end;
    if (end === undefined || !isSamePosition(end, prev) || item.replica !== this.replica) {
      // The entries between are in the partition's own files, and so are those before them.
      this.entries = [];
      this.frames = [];
      this.prevTerm = item.prevTerm;
      this.replica = item.replica;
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
  /** The number of its first frame. */
  readonly first: number;
  readonly salt: JournalSalt;
}

export interface FoundFrame {
  readonly path: string;
  readonly at: number;
  /** With its header. */
  readonly bytes: Uint8Array;
}

export interface JournalRest {
  readonly path: string;
  /** If that is 0, the file is not among the files that were found. */
  readonly from: number;
}

export interface FoundJournal {
  /** The parts of each log, by the keys of `keyOf`. */
  readonly parts: ReadonlyMap<string, JournaledPart>;
  /** Oldest first. */
  readonly files: readonly JournalFileName[];
  readonly nextSequence: number;
  /** The last write, whose sync may have failed. */
  readonly lastFrame: FoundFrame | undefined;
  /** What follows the last whole write of the last file, if anything does. */
  readonly rest: JournalRest | undefined;
  /** Where frames cannot be read that nobody needed. */
  readonly passedOver: string | undefined;
}

export interface ListedFile extends JournalFileName {
  readonly text: string;
}

const FILE_NAME = /^(\d{20})-([0-9a-f]{8})$/;

export function journalFileName({ first, salt }: JournalFileName): string {
  return `${String(first).padStart(20, '0')}-${salt.toString(16).padStart(8, '0')}`;
}

/** The files of a journal among these names, oldest first. */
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

/** `names`: the files in the directory of the journal. `bounds`: what must be in them, if that is known. */
export async function readJournal(
  disk: Disk,
  directory: string,
  { names, bounds }: { readonly names: readonly string[]; readonly bounds?: JournalBounds },
): Promise<FoundJournal> {
  const files = journalFileNames(names);
  const reading = new Reading(files[0]?.first, bounds);
  let rest: JournalRest | undefined;
  for (const [i, file] of files.entries()) {
    const path = `${directory}/${file.text}`;
    const bytes = (await readWholeFile(disk, path)) ?? new Uint8Array(0);
    const isLast = i === files.length - 1;
    const end = reading.read(path, bytes, { ...file, until: files[i + 1]?.first });
    if (isLast && (end < bytes.length || end === 0)) rest = { path, from: end };
  }
  reading.check();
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
  /** The number of the first frame behind it. */
  readonly until: number;
}

/** The journal, as far as it was read. */
class Reading {
  parts = new Map<string, JournaledPart>();
  nextSequence: number;
  lastFrame: FoundFrame | undefined;
  /** The last frames that cannot be read. */
  gap: Gap | undefined;
  /** Nobody needed any frame before this one. */
  private needed: number;
  private readonly bounds: JournalBounds;

  constructor(first: number | undefined, bounds?: JournalBounds) {
    this.bounds = bounds ?? { ...NO_WRITES, from: first ?? NO_WRITES.from };
    this.needed = this.bounds.from;
    this.nextSequence = Math.min(first ?? this.needed, this.needed);
  }

  /** Returns where the last sound frame of the file ends. */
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
      const behind = frameBehind(bytes, read.end, file, read.nextSequence);
      if (behind === undefined) return read.end;
      this.needed = Math.max(this.needed, behind.header.needed ?? 0);
      this.skipTo(behind.header.sequence, `byte ${read.end} of ${path} begins no sound write`);
      at = behind.at;
    }
  }

  /** Throws if somebody may need what cannot be read. */
  check(): void {
    const { from, to } = this.bounds;
    if (from <= to && this.nextSequence <= to)
      throw damaged(`its file with write ${to} is missing`);
    this.nextSequence = Math.max(this.nextSequence, from);
    if (this.gap !== undefined && this.needed < this.gap.until) throw damaged(this.gap.place);
  }

  /** What comes behind a gap counts without what was before it, or else nothing does (`check`). */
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

/** Some frames of a file. */
export interface FrameRange extends JournalFileName {
  /** Where the first of them begins. Default: with the file. */
  readonly at?: number;
  /** The first frame of the next file: a write that failed may have left one of that number here. */
  readonly until?: number | undefined;
}

type FrameVisitor = (
  at: number,
  end: number,
  items: readonly JournalItem[],
  header: FrameHeader,
) => void;

/** Stops at the first frame that is not sound. */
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

/** The next frame of the same file that begins behind `from`, if it has a later number than `sequence`. */
export function frameBehind(
  bytes: Uint8Array,
  from: number,
  { salt, until = Number.POSITIVE_INFINITY }: FrameRange,
  sequence: number,
): { readonly at: number; readonly header: FrameHeader } | undefined {
  const [first, second, third, fourth] = FRAME_MAGIC_BYTES;
  for (let at = bytes.indexOf(first, from + 1); at !== -1; at = bytes.indexOf(first, at + 1)) {
    // Records may be full of the first byte.
    if (bytes[at + 1] !== second || bytes[at + 2] !== third || bytes[at + 3] !== fourth) continue;
    const header = decodeFrameHeader(bytes, at);
    const isLater = header?.salt === salt && header.sequence > sequence;
    if (isLater && header.sequence < until) return { at, header };
  }
  return undefined;
}

function damaged(place: string): StorageRefused {
  return new StorageRefused(
    `The journal is damaged (${place}), so this broker no longer knows all that it acknowledged and must not take part: ` +
      'restore the disk, or format the broker again with a new directory id.',
  );
}
