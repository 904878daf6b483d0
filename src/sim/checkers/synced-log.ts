/**
 * Reads one partition's log as it would be after a power failure right now. It parses only the
 * synced bytes of the disk, using the storage layer's own readers.
 *
 * Parsed entries are cached until their file is rewritten. An injected bit flip does not invalidate
 * the cache, because the broker did sync those entries and is not responsible for the damage.
 */
import {
  comparePositions,
  isBefore,
  isSamePosition,
  type Position,
} from '../../model/log-position.ts';
import type { PartitionId } from '../../model/topic-partition.ts';
import { LOG_SUFFIX } from '../../storage/recovery/directory-repair.ts';
import { entryIsIntact, openRun } from '../../storage/segments/read-segment-blocks.ts';
import {
  decodeLogStart,
  decodeTailRewrite,
  LOG_START,
  RESET,
  REWRITE,
  SWAP,
} from '../../storage/log-files.ts';
import type { SyncedJournal } from './synced-journal.ts';
import { LogDamage } from '../../storage/log.ts';
import { TEMPORARY_SUFFIX } from '../../storage/disk/checksummed-binary-file.ts';
import { decodeSwap } from '../../storage/segments/segment-swap.ts';
import {
  decodeSeal,
  encodePartitionIdentity,
  SEAL_BYTES,
} from '../../storage/segments/segment-block-header.ts';
import type { FileNode } from '../disk-tree.ts';
import type { SimDisk } from '../sim-disk.ts';
import { nameOf, type SyncedEntry } from './synced-entry.ts';

interface SyncedBase {
  readonly position: Position;
  readonly term: number;
}

interface SegmentRead {
  node: FileNode;
  rewrites: number;
  /**
   * The temporary file that holds the new end of the segment while that end is being rewritten.
   * Undefined if no rewrite is in progress.
   */
  rewrite: FileNode | undefined;
  parsedBytes: number;
  readonly entries: SyncedEntry[];
}

export interface SyncedLogOptions {
  readonly disk: SimDisk;
  readonly directory: string;
  readonly id: PartitionId;
  /**
   * The synced part of the same disk's journal, which is the write-ahead log that the partitions
   * share.
   */
  readonly journal?: SyncedJournal;
  /** Called for each entry that is parsed. */
  readonly parsed?: (entry: SyncedEntry) => void;
}

export class SyncedLog {
  private seenVersion = -1;
  private base: SyncedBase | undefined;
  private baseNode: FileNode | undefined;
  private baseRewrites = -1;
  private isReset = false;
  private readonly segments = new Map<string, SegmentRead>();
  private names: string[] = [];
  private nodes: ReadonlyMap<string, FileNode> = new Map();
  /**
   * The directory listing at the last refresh. The simulated disk returns the same Map object until
   * the directory changes, so comparing references detects a change.
   */
  private files: ReadonlyMap<string, FileNode> | undefined;

  private readonly options: SyncedLogOptions;
  private readonly identity: Uint8Array;

  constructor(options: SyncedLogOptions) {
    this.options = options;
    this.identity = encodePartitionIdentity(options.id);
  }

  /**
   * True if the entry that ends at `position` with this term has been synced to disk. Entries
   * before the start of the log (`base`) count as synced too.
   */
  holds(position: Position, term: number): boolean {
    this.refresh();
    if (this.base === undefined) return false;
    const order = comparePositions(position, this.base.position);
    if (order < 0) return true;
    if (order === 0) return term === this.base.term;
    const entry = this.endingAt(position);
    return entry !== undefined && entry.term === term;
  }

  /**
   * Returns the batch that contains this offset, or 'dropped' if the offset is below the start of
   * the log.
   */
  batchAt(offset: number): Uint8Array | 'dropped' | undefined {
    this.refresh();
    if (this.base === undefined) return undefined;
    if (offset < this.base.position.nextOffset) return 'dropped';
    for (const { entries } of this.reads()) {
      const last = entries.at(-1);
      if (last === undefined || last.end.nextOffset <= offset) continue;
      const found = entries[firstIndex(entries, (entry) => entry.end.nextOffset > offset)];
      return found !== undefined && found.prev.nextOffset <= offset ? found.batch : undefined;
    }
    return undefined;
  }

  /** All synced entries, from the segments and the journal, oldest first. */
  entries(): readonly SyncedEntry[] {
    this.refresh();
    const own = this.names.flatMap((name) => this.segments.get(name)!.entries);
    const end = own.at(-1)?.end ?? this.base?.position;
    if (end === undefined) return own;
    return own.concat(this.journaled().filter(({ prev }) => !isBefore(prev, end)));
  }

  private endingAt(position: Position): SyncedEntry | undefined {
    for (const { entries } of this.reads()) {
      const last = entries.at(-1);
      if (last === undefined || comparePositions(last.end, position) < 0) continue;
      const at = firstIndex(entries, (entry) => comparePositions(entry.end, position) >= 0);
      const found = entries[at]!;
      const isInside = found.isGap === true && isBefore(found.prev, position);
      return isInside || isSamePosition(found.end, position) ? found : undefined;
    }
    return undefined;
  }

  private reads(): { readonly entries: readonly SyncedEntry[] }[] {
    const segments = this.names.map((name) => this.segments.get(name)!);
    return [...segments, { entries: this.journaled() }];
  }

  /**
   * Returns the partition's entries in the journal. Returns none while the log is being reset,
   * because the journal then still has the old entries.
   */
  private journaled(): readonly SyncedEntry[] {
    const { journal } = this.options;
    return journal === undefined || this.isReset ? [] : journal.entriesOf(this.identity);
  }

  private refresh(): void {
    const { syncedVersion } = this.options.disk;
    if (syncedVersion === this.seenVersion) return;
    this.seenVersion = syncedVersion;
    const files = this.options.disk.syncedFiles(this.options.directory);
    const reset = files.get(RESET);
    this.isReset = reset !== undefined;
    this.readBase(reset ?? files.get(LOG_START));
    if (this.base === undefined || reset !== undefined) {
      this.names = [];
      this.files = undefined;
      this.segments.clear();
      return;
    }
    if (files === this.files) {
      for (const [name, node] of this.nodes) this.readSegment(name, node, files.get(REWRITE));
      return;
    }
    this.files = files;
    this.nodes = this.segmentsIn(files);
    this.names = [...this.nodes.keys()];
    for (const [name, node] of this.nodes) this.readSegment(name, node, files.get(REWRITE));
    this.names.sort();
    if (this.segments.size === this.names.length) return;
    for (const name of this.segments.keys()) if (!this.nodes.has(name)) this.segments.delete(name);
  }

  /**
   * Returns the segment files as recovery would find them. If a crash interrupted the replacement
   * of segments with a rewritten one (a swap), the replacement is treated as completed.
   */
  private segmentsIn(files: ReadonlyMap<string, FileNode>): Map<string, FileNode> {
    const nodes = new Map([...files].filter(([name]) => name.endsWith(LOG_SUFFIX)));
    const intent = files.get(SWAP);
    if (intent === undefined) return nodes;
    const bytes = intent.readDurable(0, intent.durableImage.size);
    const { name, others } = decodeSwap(this.identity, bytes);
    for (const other of others) nodes.delete(`${other}${LOG_SUFFIX}`);
    const renewed = files.get(`${name}${LOG_SUFFIX}${TEMPORARY_SUFFIX}`);
    if (renewed !== undefined) nodes.set(`${name}${LOG_SUFFIX}`, renewed);
    return nodes;
  }

  private readBase(node: FileNode | undefined): void {
    if (node === undefined) {
      this.base = undefined;
      this.baseNode = undefined;
      return;
    }
    const { size, rewrites } = node.durableImage;
    if (node === this.baseNode && rewrites === this.baseRewrites && this.base !== undefined) return;
    this.baseNode = node;
    this.baseRewrites = rewrites;
    try {
      const { base } = decodeLogStart(this.identity, node.readDurable(0, size));
      this.base = { position: base.position, term: base.term };
    } catch (error) {
      if (!(error instanceof LogDamage)) throw error;
      this.base = undefined;
    }
  }

  private readSegment(name: string, node: FileNode, rewrite: FileNode | undefined): void {
    const { size, rewrites } = node.durableImage;
    const known = this.segments.get(name);
    const isAsBefore =
      known !== undefined &&
      known.node === node &&
      known.rewrites === rewrites &&
      known.rewrite === rewrite;
    if (isAsBefore) {
      if (size > known.parsedBytes && rewrite === undefined) {
        this.parse(known, node.readDurable(known.parsedBytes, size - known.parsedBytes));
      }
      return;
    }
    const read: SegmentRead = {
      node,
      rewrites,
      rewrite,
      parsedBytes: 0,
      entries: [],
    };
    this.segments.set(name, read);
    this.parse(read, this.bytesOf(name, node, rewrite));
  }

  private bytesOf(name: string, node: FileNode, rewrite: FileNode | undefined): Uint8Array {
    const { size } = node.durableImage;
    const tail = rewrite === undefined ? undefined : this.decodeRewrite(rewrite);
    if (tail === undefined || `${tail.segmentName}${LOG_SUFFIX}` !== name) {
      return node.readDurable(0, size);
    }
    const head = node.readDurable(0, Math.min(size, tail.filePosition));
    const bytes = new Uint8Array(head.length + tail.bytes.length);
    bytes.set(head);
    bytes.set(tail.bytes, head.length);
    return bytes;
  }

  private decodeRewrite(node: FileNode): ReturnType<typeof decodeTailRewrite> | undefined {
    try {
      return decodeTailRewrite(this.identity, node.readDurable(0, node.durableImage.size));
    } catch (error) {
      if (error instanceof LogDamage) return undefined;
      throw error;
    }
  }

  /** Parses from `read.parsedBytes` up to the first invalid data. */
  private parse(read: SegmentRead, bytes: Uint8Array): void {
    let at = 0;
    try {
      while (at < bytes.length) {
        const seal = decodeSeal(bytes, at, this.identity);
        if (typeof seal === 'string') return;
        const end = at + SEAL_BYTES + seal.entriesBytes;
        if (end > bytes.length) return;
        const partition = {
          seal,
          filePosition: at,
          bytes: bytes.subarray(at + SEAL_BYTES, end),
        };
        let prevTerm: number = seal.prevTerm;
        for (const entry of openRun(partition)) {
          // Verify the checksum only if this file has had a change other than an append, such as a
          // write torn by a power failure. Otherwise, an entry that follows a valid header is known
          // to be intact.
          if (read.rewrites > 0 && !entryIsIntact(entry)) return;
          const parsed = nameOf(entry, prevTerm);
          read.entries.push(parsed);
          this.options.parsed?.(parsed);
          prevTerm = entry.term;
        }
        read.parsedBytes += end - at;
        at = end;
      }
    } catch (error) {
      if (!(error instanceof LogDamage)) throw error;
    }
  }
}

function firstIndex<T>(sorted: readonly T[], isReached: (item: T) => boolean): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (isReached(sorted[middle]!)) high = middle;
    else low = middle + 1;
  }
  return low;
}
