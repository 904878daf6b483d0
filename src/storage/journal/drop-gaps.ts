/**
 * Repairs the journal in a data directory that was copied while its broker was running. No broker
 * may be running on the copy during the repair.
 *
 * Each file was copied at a different time, so entries may be missing between the end of a
 * partition's own files and its first journal entry. The repair drops the journal entries that
 * follow such a gap. Like the missing entries, they were written while the copy was being made.
 */
import type { Term } from '../../model/ids.ts';
import { isBefore, isSamePosition, ORIGIN, type Position } from '../../model/log-position.ts';
import type { Disk } from '../../platform/disk.ts';
import { listOrMakeDirectory } from '../recovery/directory-repair.ts';
import { BoundsFile } from './bounds-file.ts';
import { crcOfItems, encodeCut, encodeFrameHeader } from './journal-format.ts';
import { readJournal, type FoundJournal, type JournaledPart } from './journal-reader.ts';

/**
 * The log position at which a partition's segment files end, and the Raft term at that position.
 */
export interface FilesEnd {
  readonly end: Position;
  readonly term: Term;
}

/**
 * Drops a partition's journal entries if they do not continue where the partition's segment files
 * end. Resolves when the change is durable.
 *
 * `data` is the data directory, and `directory` is the journal directory inside it. `endOf` returns
 * where a partition's segment files end, or undefined if they cannot be read. In that case the
 * partition's journal entries are kept.
 */
export async function truncateAfterGaps(
  disk: Disk,
  { data, directory }: { readonly data: string; readonly directory: string },
  endOf: (identity: Uint8Array) => Promise<FilesEnd | undefined>,
): Promise<void> {
  const names = await listOrMakeDirectory(disk, directory);
  const found = await readJournal(disk, directory, { names });
  const cuts: Uint8Array[] = [];
  for (const part of found.parts.values()) {
    const files = part.entries.length === 0 ? undefined : await endOf(part.identity);
    if (files !== undefined && !shouldContinue(part, files))
      cuts.push(encodeCut(part.identity, ORIGIN));
  }
  if (cuts.length > 0) await append(disk, found, cuts);
  const { files, nextSequence } = found;
  const [from, to] = [files[0]?.first ?? nextSequence, files.at(-1)?.first ?? 0];
  await new BoundsFile(disk, data, { from, to }).set();
}

function shouldContinue({ entries, prevTerm }: JournaledPart, files: FilesEnd): boolean {
  const next = entries.findIndex(({ end }) => isBefore(files.end, end));
  if (next === -1) return true;
  const term = entries[next - 1]?.term ?? prevTerm;
  return isSamePosition(entries[next]!.prev, files.end) && term === files.term;
}

async function append(disk: Disk, found: FoundJournal, cuts: readonly Uint8Array[]): Promise<void> {
  const { path, at, bytes } = found.lastFrame!;
  // If the last journal file has no valid frame, remove it. Each file is named after the sequence
  // number of its first frame. Suppose that the last file is named 42. The code below appends frame
  // 42 to the previous file, so two files would claim the same sequence number.
  if (found.rest?.from === 0) await disk.remove(found.rest.path);
  const header = encodeFrameHeader({
    sequence: found.nextSequence,
    salt: found.files.at(-1)!.salt,
    needed: undefined,
    bytes: cuts.reduce((sum, cut) => sum + cut.length, 0),
    itemsCrc: crcOfItems(cuts),
  });
  const file = await disk.open(path, 'write');
  try {
    await file.truncate(at + bytes.length);
    await file.write(at + bytes.length, [header, ...cuts]);
    await file.sync();
  } finally {
    await file.close();
  }
}
