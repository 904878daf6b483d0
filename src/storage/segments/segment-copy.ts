/** Writes the file that is to replace one or more closed segments. The file is created with the first write. */
import { crc32c } from '../../base/crc32c.ts';
import { joinGaps } from '../../model/compaction-gap-entry.ts';
import type { LogEntry } from '../../model/log-entry.ts';
import { DiskFault, type Disk, type DiskFile } from '../../platform/disk.ts';
import { entryBytesOf } from '../log-write-queue.ts';
import type { FlushScheduler } from '../disk/flush-scheduler.ts';
import { removeIfThere } from '../disk/checksummed-binary-file.ts';
import { encodeRuns, RUN_BYTES_MAX } from './encode-segment-write.ts';
import type { SegmentFiles } from './segment-files.ts';
import { newSegmentPath, type NewSegment, type SwapSource } from './segment-swap.ts';
import { Segment } from './segment.ts';

export interface SegmentCopyModules {
  readonly disk: Disk;
  readonly flush: FlushScheduler;
  readonly files: SegmentFiles;
  readonly directory: string;
  readonly identity: Uint8Array;
  readonly indexIntervalBytes: number;
}

/**
 * The new segment file is synced each time this many bytes have been written. One large sync at the
 * end would delay the syncs that produce requests are waiting for.
 */
const SYNC_BYTES = 1024 * 1024;
/**
 * A large segment copy must leave this much disk space free for producers. It is twice the default
 * size of the reserve file, which holds space for when the disk is full (reserved-space.ts).
 */
const SPARE_BYTES = 32 * 1024 * 1024;

/**
 * The free space that a copy of this size needs. It must leave as much free space as it takes, up
 * to `SPARE_BYTES`. The margin is smaller for small copies so that they work on a nearly full disk.
 */
export function spaceForCopy(bytes: number): number {
  return bytes + Math.min(SPARE_BYTES, bytes);
}

export class SegmentCopy {
  private readonly modules: SegmentCopyModules;
  private readonly segment: Segment;
  private readonly path: string;
  /** For the batches that a repair has fetched from other replicas. */
  private readonly writtenMs: number;
  private file: DiskFile | undefined;
  private crc = 0;
  /**
   * The entries collected for the next run (a group of entries that is written under one header).
   */
  private entries: LogEntry[] = [];
  private entriesBytes = 0;
  private unsyncedBytes = 0;

  /**
   * The copy takes its start position, file name and creation time from `first`, the first segment
   * that it replaces.
   */
  constructor(first: Segment, modules: SegmentCopyModules) {
    this.modules = modules;
    this.segment = new Segment(first.start, modules.indexIntervalBytes);
    this.segment.createdMs = first.createdMs;
    this.writtenMs = first.latestWriteMs;
    this.path = newSegmentPath(modules.directory, first.name);
  }

  get bytes(): number {
    return this.segment.bytes + this.entriesBytes;
  }

  /**
   * True if the disk has enough space to add `bytes` to this new segment.
   */
  async hasSpaceFor(bytes: number): Promise<boolean> {
    const { disk, directory } = this.modules;
    const free = await disk.freeBytes(directory);
    return free === undefined || free + this.segment.bytes >= spaceForCopy(this.bytes + bytes);
  }

  /**
   * Adds an entry to the copy. Rejects with a DiskFault if the copy would use too much of the free
   * disk space.
   */
  async add(entry: LogEntry): Promise<void> {
    const bytes = entryBytesOf(entry);
    const joins = entry.kind === 'gap' && this.entries.at(-1)?.kind === 'gap';
    if (!joins && this.entriesBytes + bytes > RUN_BYTES_MAX) await this.write([this.entries]);
    joinGaps(this.entries, entry);
    if (!joins) this.entriesBytes += bytes;
  }

  /**
   * Writes the remaining entries, and syncs the file and its directory.
   *
   * The last entry is written with its own header, which marks all earlier entries as durable.
   * Suppose that this file becomes the log's last segment, and one of its final entries is later
   * damaged. Without that header, recovery would mistake the damage for a torn write.
   */
  async finish(sources: readonly SwapSource[]): Promise<NewSegment> {
    const { disk, directory, flush } = this.modules;
    await this.write([this.entries.slice(0, -1), this.entries.slice(-1)]);
    if (this.unsyncedBytes > 0) await this.sync();
    await this.file!.close();
    await flush.runInBackground(() => disk.syncDirectory(directory));
    return { segment: this.segment, crc: this.crc, sources };
  }

  /**
   * Closes and deletes the copy. Never rejects: if the file cannot be deleted now, it is deleted at
   * the next startup.
   */
  async discard(): Promise<void> {
    if (this.file === undefined) return;
    await this.file.close().catch(() => undefined);
    await removeIfThere(this.modules.disk, this.path).catch(() => undefined);
  }

  private async write(runs: readonly (readonly LogEntry[])[]): Promise<void> {
    const { disk, directory } = this.modules;
    if (this.entries.length === 0) return;
    if (!(await this.hasSpaceFor(0))) {
      throw new DiskFault(
        'no-space',
        directory,
        'the disk has too little free space for a copy of a segment',
      );
    }
    if (this.file === undefined) {
      this.file = await disk.open(this.path, 'write');
      await this.file.truncate(0);
    }
    const filePosition = this.segment.bytes;
    await this.file.write(
      filePosition,
      runs.flatMap((run) => this.encode(run)),
    );
    this.entries = [];
    this.entriesBytes = 0;
    this.unsyncedBytes += this.segment.bytes - filePosition;
    if (this.unsyncedBytes >= SYNC_BYTES) await this.sync();
  }

  /**
   * Encodes entries in the segment file format, in which each group of entries has a header. The
   * header records how far the log is synced. Here it claims that all earlier entries are synced,
   * even if they are not yet. That is safe because the whole file is synced before it becomes part
   * of the log.
   */
  private encode(entries: readonly LogEntry[]): readonly Uint8Array[] {
    const { segment } = this;
    const [first] = entries;
    if (first === undefined) return [];
    const { chunks, runs, bytes } = encodeRuns(entries, {
      identity: this.modules.identity,
      filePosition: segment.bytes,
      prevTerm: this.modules.files.termAt(first.prev)!,
      synced: first.prev,
      writtenMs: this.writtenMs,
    });
    for (const chunk of chunks) this.crc = crc32c(chunk, this.crc);
    for (const run of runs) segment.addRun(run);
    segment.bytes += bytes;
    segment.end = entries.at(-1)!.end;
    return chunks;
  }

  private async sync(): Promise<void> {
    await this.modules.flush.runInBackground(() => this.file!.sync());
    this.unsyncedBytes = 0;
  }
}
