/** Dumps a journal file, write by write. */
import { showPosition } from '../../model/log-position.ts';
import type { Disk } from '../../platform/disk.ts';
import { DumpOutput, dumpEntry, dumpRecords } from './dump-output.ts';
import { readWholeFile } from '../disk/checksummed-binary-file.ts';
import type { JournalItem } from '../journal/journal-format.ts';
import { decodeBounds } from '../journal/bounds-file.ts';
import { frameAfter, journalFileNames, readFrames } from '../journal/journal-reader.ts';
import { decodePartitionIdentity } from '../segments/segment-block-header.ts';

export function isJournalFile(name: string): boolean {
  return journalFileNames([name]).length > 0;
}

export function dumpBounds(bytes: Uint8Array, output: DumpOutput): void {
  const bounds = decodeBounds(bytes);
  if (bounds === undefined) output.fault('is damaged; the next start rewrites it');
  else if (bounds.to < bounds.from)
    output.line('state', 'no write of the journal is needed', { ...bounds });
  else output.line('state', `writes ${bounds.from} to ${bounds.to} must be there`, { ...bounds });
}

export async function dumpJournal(
  disk: Disk,
  path: string,
  output: DumpOutput,
  { deep }: { readonly deep: boolean },
): Promise<void> {
  const [name] = journalFileNames([path.slice(path.lastIndexOf('/') + 1)]);
  const bytes = await readWholeFile(disk, path);
  if (name === undefined || bytes === undefined) return;
  let sequence = name.first;
  const { end } = readFrames(bytes, name, (at, frameEnd, items) => {
    output.line('state', `@${at} write ${sequence} bytes ${frameEnd - at}`, { sequence, at });
    sequence += 1;
    for (const item of items) dumpItem(item, output, deep);
  });
  if (end === bytes.length) return;
  const left = bytes.length - end;
  if (frameAfter(bytes, end, name, sequence) !== undefined) {
    output.fault(`@${end} no sound write; ${left} bytes cannot be read`, { at: end });
  } else {
    const what = 'room for more, or a write that a crash cut short';
    output.line('state', `@${end} ${left} bytes behind the last write: ${what}`, { at: end });
  }
}

function dumpItem(item: JournalItem, output: DumpOutput, deep: boolean): void {
  const { identity } = item;
  const { topicId, partition } = decodePartitionIdentity(identity);
  const name = `${topicId}/${partition}`;
  if (item.kind === 'cut') {
    output.line('state', `  ${name} cut at ${showPosition(item.to)}`, {
      partition: name,
      to: item.to,
    });
    return;
  }
  const { prev } = item.entries[0]!;
  output.line('state', `  ${name} from ${showPosition(prev)}^${item.prevTerm}`, {
    partition: name,
    prev,
  });
  for (const entry of item.entries) {
    dumpEntry(output, entry, true);
    if (deep && entry.kind === 'batch') dumpRecords(output, entry.bytes);
  }
}
