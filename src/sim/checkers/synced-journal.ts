/**
 * Parses the synced part of a simulated disk's journal (the write-ahead log that a broker's
 * partitions share). Parsed entries are cached. If a journal file is deleted or rewritten, the
 * whole journal is parsed again.
 */
import { isSamePosition } from '../../model/log-position.ts';
import { partitionKey } from '../../model/topic-partition.ts';
import {
  journalFileNames,
  keyOf,
  readFrames,
  type JournalFileName,
} from '../../storage/journal/journal-reader.ts';
import type { JournalItem } from '../../storage/journal/journal-format.ts';
import { decodePartitionIdentity } from '../../storage/segments/segment-block-header.ts';
import type { FileNode } from '../disk-tree.ts';
import type { SimDisk } from '../sim-disk.ts';
import { cutSynced, nameOf, type SyncedEntry } from './synced-entry.ts';

interface FileRead {
  readonly name: JournalFileName & { readonly text: string };
  readonly node: FileNode;
  rewrites: number;
  size: number;
  parsedBytes: number;
  nextSequence: number;
}

export interface SyncedJournalOptions {
  readonly disk: SimDisk;
  readonly directory: string;
  /** Called for each entry that is parsed, with the key of its partition. */
  readonly parsed: (partition: string, entry: SyncedEntry) => void;
}

export class SyncedJournal {
  private seenVersion = -1;
  private files: FileRead[] = [];
  private parts = new Map<string, SyncedEntry[]>();

  private readonly options: SyncedJournalOptions;

  constructor(options: SyncedJournalOptions) {
    this.options = options;
  }

  /**
   * The journaled entries of one partition, oldest first. Some of them may also be in the
   * partition's own files.
   */
  entriesOf(identity: Uint8Array): readonly SyncedEntry[] {
    this.refresh();
    return this.parts.get(keyOf(identity)) ?? [];
  }

  private refresh(): void {
    const { disk, directory } = this.options;
    if (disk.syncedVersion === this.seenVersion) return;
    this.seenVersion = disk.syncedVersion;
    const nodes = disk.syncedFiles(directory);
    const names = journalFileNames([...nodes.keys()]);
    const isAsBefore = this.files.every(({ name, node, rewrites, parsedBytes }, i) => {
      // The journal reuses old files by renaming them, so check that the name is unchanged too. The
      // name contains the sequence number of the file's first frame.
      const isThere = names[i]?.text === name.text && nodes.get(name.text) === node;
      // The parsed frames are still valid if the first `parsedBytes` bytes of the file are
      // unchanged. Changes after that point do not matter, because no frame has been parsed from
      // there.
      return isThere && node.changedSince(rewrites) >= parsedBytes;
    });
    if (!isAsBefore) {
      this.files = [];
      this.parts = new Map();
    }
    for (const name of names.slice(this.files.length)) {
      const node = nodes.get(name.text)!;
      this.files.push({
        name,
        node,
        rewrites: -1,
        size: 0,
        parsedBytes: 0,
        nextSequence: name.first,
      });
    }
    for (const [i, file] of this.files.entries()) this.parse(file, this.files[i + 1]?.name.first);
  }

  private parse(file: FileRead, until: number | undefined): void {
    const { size, rewrites } = file.node.durableImage;
    if (size === file.size && rewrites === file.rewrites) return;
    file.size = size;
    file.rewrites = rewrites;
    const bytes = file.node.readDurable(file.parsedBytes, size - file.parsedBytes);
    const from = { first: file.nextSequence, salt: file.name.salt, until };
    const read = readFrames(bytes, from, (_at, _end, items) => {
      for (const item of items) this.take(item);
    });
    file.parsedBytes += read.end;
    file.nextSequence = read.nextSequence;
  }

  private take(item: JournalItem): void {
    const key = keyOf(item.identity);
    const entries = this.parts.getOrInsertComputed(key, () => []);
    const to = item.kind === 'cut' ? item.to : item.entries[0]!.prev;
    cutSynced(entries, to);
    if (item.kind === 'cut') return;
    const end = entries.at(-1)?.end;
    if (end === undefined || !isSamePosition(end, to)) entries.length = 0;
    const partition = partitionKey(decodePartitionIdentity(item.identity));
    let prevTerm: number = item.prevTerm;
    for (const entry of item.entries) {
      const named = nameOf(entry, prevTerm);
      entries.push(named);
      this.options.parsed(partition, named);
      prevTerm = entry.term;
    }
  }
}
