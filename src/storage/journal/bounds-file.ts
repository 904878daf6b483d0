/**
 * Maintains the file `journal-files`, which lets a restarted broker detect missing journal files.
 * The file is stored next to the journal directory, and records the range of journal writes that
 * must exist.
 *
 * The order of updates matters. A new journal file is added to the range after its first write is
 * durable, and before that write is acknowledged. An old journal file is removed from the range
 * before it is deleted.
 */
import type { Disk } from '../../platform/disk.ts';
import { decodeCheckedText, encodeCheckedText } from '../disk/checksummed-text-file.ts';
import { readWholeFile, replaceFile } from '../disk/checksummed-binary-file.ts';
import { CoalescingStateWriter } from '../coalescing-state-writer.ts';

export const JOURNAL_FILES = 'journal-files';
const HEADER = 'flotilla-journal 1';
const LINE = /^from (\d{16}) to (\d{16})$/;
const DIGITS = 16;

/**
 * The journal writes that must exist on disk, as a range of write sequence numbers. `from` is the
 * oldest write that recovery may need. `to` is the first write in the newest journal file. If `to`
 * is lower than `from`, recovery needs no writes.
 */
export interface JournalBounds {
  readonly from: number;
  readonly to: number;
}

/** The bounds of a journal without files. */
export const NO_WRITES: JournalBounds = { from: 1, to: 0 };

/**
 * The encoded file always has the same size, so that it can be overwritten in place. A full disk
 * therefore cannot prevent the removal of journal files.
 */
export function encodeBounds({ from, to }: JournalBounds): Uint8Array {
  const [first, last] = [from, to].map((write) => String(write).padStart(DIGITS, '0'));
  return encodeCheckedText([HEADER, `from ${first} to ${last}`]);
}

/** Returns undefined if the content is damaged. */
export function decodeBounds(bytes: Uint8Array): JournalBounds | undefined {
  const [header, line = ''] = decodeCheckedText(bytes) ?? [];
  const [, from, to] = LINE.exec(line) ?? [];
  return header === HEADER && to !== undefined ? { from: Number(from), to: Number(to) } : undefined;
}

/** Returns `missing` if there is no such file, and `damaged` if it cannot be decoded. */
export async function readBounds(
  disk: Disk,
  data: string,
): Promise<JournalBounds | 'missing' | 'damaged'> {
  const bytes = await readWholeFile(disk, `${data}/${JOURNAL_FILES}`);
  return bytes === undefined ? 'missing' : (decodeBounds(bytes) ?? 'damaged');
}

/**
 * Writes the `journal-files` file, which fits in one disk sector. If a crash tears that write, the
 * file is treated as damaged and ignored.
 */
export class BoundsFile {
  private readonly disk: Disk;
  private readonly data: string;
  private bounds: JournalBounds;
  private isMade = false;
  private readonly state = new CoalescingStateWriter(() => this.write());

  constructor(disk: Disk, data: string, bounds: JournalBounds) {
    this.disk = disk;
    this.data = data;
    this.bounds = bounds;
    this.state.changed();
  }

  /** True if the file on disk names this write as the first of the newest journal file. */
  covers(first: number): boolean {
    return this.bounds.to === first && this.state.isStored;
  }

  /**
   * Stores the bounds, and resolves when they are durable. After a failure, the next call tries
   * again.
   */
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
