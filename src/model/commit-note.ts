/**
 * The metadata that a consumer with `concurrency` commits with its offset. It says which records
 * after that offset are still unfinished. See docs/internals/formats/commit-note.md.
 */
import { crc32c } from '../base/crc32c.ts';

export interface Unfinished {
  readonly offset: number;
  /** If set, this stands for every record from `offset` on whose key has this hash. */
  readonly keyHash?: number | undefined;
  /** Set on the first entry of a key that has failed or fallen behind, and not merely in progress. */
  readonly isWaiting: boolean;
}

export interface CommitNote {
  /** The committed offset. */
  readonly offset: number;
  /** The records before this offset are finished, except for `unfinished`. */
  readonly end: number;
  /** The leader epoch of the record before `end`. */
  readonly epoch: number;
  /** True for a note of 0.13.0, whose `epoch` may be that of a later record. */
  readonly isLegacy?: boolean;
  /** The timestamp of the oldest record of a waiting key, or 0. */
  readonly sinceMs: number;
  /** Sorted by offset. */
  readonly unfinished: readonly Unfinished[];
}

export interface WaitingKeys {
  /** A record without a key counts as a key of its own. */
  readonly keys: number;
  /** The timestamp of their oldest unfinished record. */
  readonly sinceMs: number;
  /** How many offsets that record is behind the other keys. */
  readonly offsetsBehind: number;
}

/** The default of `offset.metadata.max.bytes` is 4,096, and the header takes up to 80. */
const ENTRIES_LENGTH_MAX = 4000;
const HASH_LENGTH = 6;
/** Far more than 0.13.0 could hold in memory. */
const LEGACY_RECORDS_MAX = 1_000_000;
const DIGITS = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_';
const NOTE = /^finished (\d+)\/(\d+): v2 (\d+) (\d+) ([\w-]*)$/;
const LEGACY_NOTE = /^finished (\d+)\/(\d+):((?: \d+\+\d+)+)$/;

/** 36 bits. Keys with the same hash wait for each other after a restart, and lose no record. */
export function keyHashOf(key: Uint8Array): number {
  let sum = 0;
  for (const byte of key) sum += byte;
  return crc32c(key) * 16 + (sum % 16);
}

/**
 * True if any note fits that has at most these counts, and `span` offsets from `offset` to `end`.
 * So a note that fits still does after its records have finished in any order.
 */
export function fitsInNote(entries: number, hashes: number, span: number): boolean {
  const room = ENTRIES_LENGTH_MAX - entries - hashes * HASH_LENGTH;
  // An entry's number needs a second digit from a distance of 8, and another for each factor of 32.
  // The sum of these logarithms is largest if the entries are evenly spaced.
  return span / 8 <= room || (entries * Math.log2((4 * span) / entries + 4)) / 5 <= room;
}

/** If the entries do not fit, the note ends before the first one that is left out. */
export function encodeCommitNote({ offset, end, epoch, sinceMs, unfinished }: CommitNote): string {
  let entries = '';
  let previous = offset;
  for (const { offset: next, keyHash, isWaiting } of unfinished) {
    let text = '';
    let rest = (next - previous) * 4 + (keyHash === undefined ? 0 : 2) + (isWaiting ? 1 : 0);
    for (; rest >= 32; rest = Math.floor(rest / 32)) text += DIGITS[32 + (rest % 32)];
    text += DIGITS[rest];
    if (keyHash !== undefined) {
      for (let i = 0; i < HASH_LENGTH; i += 1) text += DIGITS[Math.floor(keyHash / 64 ** i) % 64];
    }
    if (entries.length + text.length > ENTRIES_LENGTH_MAX) {
      end = next;
      break;
    }
    entries += text;
    previous = next;
  }
  return `finished ${offset}/${epoch}: v2 ${end - offset} ${sinceMs} ${entries}`;
}

/** Returns undefined for any other metadata, and for a note that was written for another offset. */
export function decodeCommitNote(offset: number, metadata: string): CommitNote | undefined {
  return decodeCurrentNote(offset, metadata) ?? decodeLegacy(offset, metadata);
}

/** Leaves out the note of 0.13.0, in which a few bytes can stand for a million entries. */
export function decodeCurrentNote(offset: number, metadata: string): CommitNote | undefined {
  const [, from, epoch, span, since, entries] = NOTE.exec(metadata) ?? [];
  if (entries === undefined) return undefined;
  const end = offset + Number(span);
  if (Number(from) !== offset || !Number.isSafeInteger(end)) return undefined;
  const unfinished: Unfinished[] = [];
  let next = offset;
  for (let at = 0; at < entries.length;) {
    let number = 0;
    for (let scale = 1, digit = 32; digit >= 32; scale *= 32) {
      if (at === entries.length) return undefined;
      digit = DIGITS.indexOf(entries[at++]!);
      number += (digit % 32) * scale;
    }
    next += Math.floor(number / 4);
    if (!(next <= end)) return undefined;
    const entry = { offset: next, isWaiting: number % 2 === 1 };
    if (number % 4 < 2) {
      unfinished.push(entry);
      continue;
    }
    if (at + HASH_LENGTH > entries.length) return undefined;
    let keyHash = 0;
    for (let i = 0; i < HASH_LENGTH; i += 1) keyHash += DIGITS.indexOf(entries[at++]!) * 64 ** i;
    unfinished.push({ ...entry, keyHash });
  }
  return { offset, end, epoch: Number(epoch), sinceMs: Number(since), unfinished };
}

/** Returns undefined if no key waits. */
export function waitingKeysOf({ end, sinceMs, unfinished }: CommitNote): WaitingKeys | undefined {
  const waiting = unfinished.filter(({ isWaiting }) => isWaiting);
  return waiting[0] && { keys: waiting.length, sinceMs, offsetsBehind: end - waiting[0].offset };
}

function decodeLegacy(offset: number, metadata: string): CommitNote | undefined {
  const [, from, epoch, runs] = LEGACY_NOTE.exec(metadata) ?? [];
  if (runs === undefined || Number(from) !== offset) return undefined;
  const unfinished: Unfinished[] = [];
  let end = offset;
  for (const run of runs.split(' ').slice(1)) {
    const [open, finished] = run.split('+').map(Number) as [number, number];
    if (unfinished.length + open > LEGACY_RECORDS_MAX) return undefined;
    for (let i = 0; i < open; i += 1) unfinished.push({ offset: end + i, isWaiting: false });
    end += open + finished;
  }
  if (!Number.isSafeInteger(end)) return undefined;
  return { offset, end, epoch: Number(epoch), isLegacy: true, sinceMs: 0, unfinished };
}
