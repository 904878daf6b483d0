/**
 * `journal-files` stands beside the directory of the journal and says which of its writes must be there, or a start would not
 * miss files that are gone. Only what no older version works with has it (directory-format.ts): that would leave it as it was.
 *
 * Each step comes when it is true and before anybody counts on it: a new file is named when its first write is durable and not
 * reported yet, and what is removed is given up before.
 */
import type { Disk } from '../../platform/disk.ts';
import { decodeCheckedText, encodeCheckedText } from '../disk/checked-text.ts';
import { readWholeFile, replaceFile } from '../disk/framed-file.ts';
import { LatestState } from '../latest-state.ts';

export const JOURNAL_FILES = 'journal-files';
const HEADER = 'flotilla-journal 1';
const LINE = /^from (\d{16}) to (\d{16})$/;
const DIGITS = 16;

/** Numbers of writes. All from `from` on may be needed. `to` is the first one of the newest file; if it is lower, none is. */
export interface JournalBounds {
  readonly from: number;
  readonly to: number;
}

/** The bounds of a journal without files. */
export const NO_WRITES: JournalBounds = { from: 1, to: 0 };

/** Always of the same size: it is written in its place, so that a full disk does not keep files of the journal. */
export function encodeBounds({ from, to }: JournalBounds): Uint8Array {
  const [first, last] = [from, to].map((write) => String(write).padStart(DIGITS, '0'));
  return encodeCheckedText([HEADER, `from ${first} to ${last}`]);
}

/** Undefined if it is damaged. */
export function decodeBounds(bytes: Uint8Array): JournalBounds | undefined {
  const [header, line = ''] = decodeCheckedText(bytes) ?? [];
  const [, from, to] = LINE.exec(line) ?? [];
  return header === HEADER && to !== undefined ? { from: Number(from), to: Number(to) } : undefined;
}

/** `missing`: there is no such file. `damaged`: it says nothing any more. */
export async function readBounds(
  disk: Disk,
  data: string,
): Promise<JournalBounds | 'missing' | 'damaged'> {
  const bytes = await readWholeFile(disk, `${data}/${JOURNAL_FILES}`);
  return bytes === undefined ? 'missing' : (decodeBounds(bytes) ?? 'damaged');
}

/** Keeps the file up to date. A torn write of its one sector counts as damage, and then it says nothing. */
export class BoundsFile {
  private readonly disk: Disk;
  private readonly data: string;
  private bounds: JournalBounds;
  private isMade = false;
  private readonly state = new LatestState(() => this.write());

  constructor(disk: Disk, data: string, bounds: JournalBounds) {
    this.disk = disk;
    this.data = data;
    this.bounds = bounds;
    this.state.changed();
  }

  /** Resolves when it is durable. After a failure, the next call tries again. */
  set(change: Partial<JournalBounds> = {}): Promise<void> {
    const { from, to } = { ...this.bounds, ...change };
    if (from !== this.bounds.from || to !== this.bounds.to) {
      this.bounds = { from, to };
      this.state.changed();
    }
    return this.state.store();
  }

  private async write(): Promise<void> {
    const { disk, data } = this;
    const bytes = encodeBounds(this.bounds);
    if (!this.isMade) {
      await replaceFile(disk, data, JOURNAL_FILES, bytes);
      this.isMade = true;
      return;
    }
    const file = await disk.open(`${data}/${JOURNAL_FILES}`, 'write-through');
    try {
      await file.write(0, [bytes]);
    } finally {
      await file.close();
    }
  }
}
