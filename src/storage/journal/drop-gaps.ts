/**
 * For a stopped broker whose directory was copied while it ran. Each file is of another moment, so the journal can go on behind
 * the end of a partition's own files. What is missing between was written while the files were copied, and so was the rest.
 */
import type { Term } from '../../model/ids.ts';
import { isBefore, isSamePosition, ORIGIN, type Position } from '../../model/position.ts';
import type { Disk } from '../../platform/disk.ts';
import { listOrMakeDirectory } from '../recovery/directory-repair.ts';
import { BoundsFile } from './journal-bounds.ts';
import { crcOfItems, encodeCut, encodeFrameHeader } from './journal-format.ts';
import { readJournal, type FoundJournal, type JournaledPart } from './journal-reader.ts';

/** Where the own files of a partition end, and the term there. */
export interface FilesEnd {
  readonly end: Position;
  readonly term: Term;
}

/**
 * Resolves when it is durable. `directory` is that of the journal, in `data`. `endOf` gives undefined for a partition whose own
 * files cannot be read: what the journal has of it stays.
 */
export async function dropBehindGaps(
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
  // A file without a sound write would begin with the same number.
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
