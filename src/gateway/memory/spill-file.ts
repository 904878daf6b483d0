/**
 * A temporary file for bytes that wait for a slow client, and would otherwise keep memory from the
 * others. All connections of a broker share it.
 *
 * The file is open only while it holds something, and is unlinked at once, so a crash leaves nothing
 * behind. It is never synced. A failed writeback could therefore make a read return what an earlier
 * client left at that position, so every block has a checksum.
 */
import { splitChunks } from '../../base/bytes.ts';
import { ConcurrencyLimiter } from '../../base/concurrency-limiter.ts';
import { crc32c } from '../../base/crc32c.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import { type Disk, DiskFault, type DiskFile } from '../../platform/disk.ts';
import { SPILL } from '../../storage/directory-format.ts';
import { startPauseTolerantTimer } from '../../platform/pause-tolerant-timer.ts';

const MIB = 1024 * 1024;
const BYTES_MAX = 4096 * MIB;
/** The file takes at most a quarter of the disk space that would otherwise be free beyond this. */
const SPARE_BYTES = 64 * MIB;
const MEASURE_MS = 1000;
/** A read gets longer, because its failure always closes a connection. */
const OPERATION_MS_MAX = { write: 2000, read: 10_000 };
/** For writes, and again for reads. The logs need the other threads of the pool. */
const THREADS_MAX = 4;

export interface SpillFileOptions {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly directory: string;
  readonly bytesMax?: number | undefined;
}

type Operation = keyof typeof OPERATION_MS_MAX;

interface Range {
  position: number;
  bytes: number;
}

/** The result of one write. It is read in blocks, of which only the last may be short. */
export interface Extent extends Readonly<Range> {
  readonly blockBytes: number;
  readonly checksums: readonly number[];
}

export class SpillFile {
  /** Called at intervals while the file is above its limit, because the disk has filled up. */
  onExcess = (_fault: DiskFault): void => undefined;
  private readonly options: SpillFileOptions;
  private readonly path: string;
  /** No range is allocated during a truncation, which could cut it off. */
  private readonly changes = new ConcurrencyLimiter(1);
  private readonly writes = new ConcurrencyLimiter(THREADS_MAX);
  private readonly reads = new ConcurrencyLimiter(THREADS_MAX);
  /** The free ranges before `end`, in order. No two are adjacent. */
  private readonly gaps: Range[] = [];
  /** The operations that have timed out and still hold a thread, or wait for one. */
  private readonly overdue = { write: 0, read: 0 };
  private file: DiskFile | undefined;
  private end = 0;
  private fileBytes = 0;
  private bytesMax = 0;
  private timer: Timer | undefined;

  constructor(options: SpillFileOptions) {
    this.options = options;
    this.path = `${options.directory}/${SPILL}`;
  }

  /** The size of the file, which shrinks within a second of being needed no more. */
  get bytes(): number {
    return this.fileBytes;
  }

  /** True if the file cannot shrink to its limit until the extent is freed. */
  isExcess(extent: Extent): boolean {
    return endOf(extent)! > this.bytesMax;
  }

  /** Rejects with a DiskFault, which is of kind `no-space` at the file's limit. */
  write(chunks: readonly Uint8Array[], blockBytes: number): Promise<Extent> {
    if (this.overdue.write > 0) return Promise.reject(this.timedOut('write'));
    if (this.overdue.read > 0) return Promise.reject(this.timedOut('read'));
    const written = this.writes.run(() => this.store(chunks, blockBytes));
    return this.withDeadline('write', written, (extent) => this.free(extent));
  }

  /** Reads up to `count` blocks, of which the first starts `at` bytes into the extent. */
  read(extent: Extent, at: number, count = 1): Promise<Uint8Array> {
    const { file } = this;
    const { position, bytes, blockBytes, checksums } = extent;
    return this.reads.run(async () => {
      if (this.overdue.read > 0) throw this.timedOut('read');
      // The wait for a thread does not count, because a large upload queues all of its blocks.
      const length = Math.min(count * blockBytes, bytes - at);
      const result = await this.withDeadline('read', file!.read(position + at, length), ignore);
      const isIntact = splitChunks([result], blockBytes).every(
        ([block], index) => crc32c(block!) === checksums[at / blockBytes + index],
      );
      if (isIntact && result.length === length) return result;
      throw new DiskFault('io', this.path, 'a block of the spill file has a wrong checksum');
    });
  }

  free({ position, bytes }: Readonly<Range>): void {
    const { gaps } = this;
    let at = gaps.findLastIndex((gap) => gap.position < position);
    if (endOf(gaps[at]) === position) gaps[at]!.bytes += bytes;
    else gaps.splice((at += 1), 0, { position, bytes });
    const gap = gaps[at]!;
    if (endOf(gap) === gaps[at + 1]?.position) gap.bytes += gaps.splice(at + 1, 1)[0]!.bytes;
    if (endOf(gap) === this.end) this.end = gaps.pop()!.position;
  }

  private withDeadline<T>(
    operation: Operation,
    work: Promise<T>,
    discard: (lateResult: T) => void,
  ): Promise<T> {
    return new Promise((resolve, reject) => {
      const timer = startPauseTolerantTimer(this.options.clock, OPERATION_MS_MAX[operation], () => {
        this.overdue[operation] += 1;
        void work.then(discard, ignore).finally(() => (this.overdue[operation] -= 1));
        reject(this.timedOut(operation));
      });
      void work.then(resolve, reject).finally(() => timer.cancel());
    });
  }

  private async store(chunks: readonly Uint8Array[], blockBytes: number): Promise<Extent> {
    const bytes = chunks.reduce((sum, { length }) => sum + length, 0);
    const [file, range] = await this.changes.run(
      async () => [this.file ?? (await this.open()), this.allocate(bytes)] as const,
    );
    try {
      await file.write(range.position, chunks);
    } catch (error) {
      this.free(range);
      throw error;
    }
    const checksums = splitChunks(chunks, blockBytes).map((block) =>
      block.reduce((crc, chunk) => crc32c(chunk, crc), 0),
    );
    return { ...range, blockBytes, checksums };
  }

  /** Takes the first gap that fits, so that the end of the file becomes free. */
  private allocate(bytes: number): Range {
    const at = this.gaps.findIndex((gap) => gap.bytes >= bytes);
    const gap = this.gaps[at];
    const position = gap?.position ?? this.end;
    if (position + bytes > this.bytesMax) throw this.full();
    if (gap === undefined) this.end += bytes;
    else if (gap.bytes === bytes) this.gaps.splice(at, 1);
    else this.gaps[at] = { position: position + bytes, bytes: gap.bytes - bytes };
    this.fileBytes = Math.max(this.fileBytes, this.end);
    return { position, bytes };
  }

  private async open(): Promise<DiskFile> {
    const { disk } = this.options;
    await this.measure();
    const file = await disk.open(this.path, 'write');
    this.file = file;
    this.checkLater();
    // Windows can take seconds to delete a file that is open.
    void disk.remove(this.path).catch(ignore);
    return file;
  }

  private async measure(): Promise<void> {
    const { disk, directory, bytesMax = BYTES_MAX } = this.options;
    const freeBytes = (await disk.freeBytes(directory)) ?? Infinity;
    const share = Math.floor((freeBytes + this.fileBytes - SPARE_BYTES) / 4);
    this.bytesMax = Math.max(Math.min(share, bytesMax), 0);
  }

  private checkLater(): void {
    this.timer ??= this.options.clock.setTimer(MEASURE_MS, () => {
      // After a failure, the next check tries again.
      void this.changes
        .run(() => this.check())
        .catch(ignore)
        .finally(() => {
          this.timer = undefined;
          if (this.file !== undefined) this.checkLater();
        });
    });
  }

  private async check(): Promise<void> {
    await this.measure();
    if (this.end > this.bytesMax) this.onExcess(this.full());
    const { file, end } = this;
    if (end === 0) {
      [this.file, this.fileBytes] = [undefined, 0];
      await file?.close();
    } else if (end < this.fileBytes) {
      await file!.truncate(end);
      this.fileBytes = end;
    }
  }

  private full(): DiskFault {
    const isLimit = this.bytesMax === (this.options.bytesMax ?? BYTES_MAX);
    const cause = isLimit ? 'is at its limit' : 'has no room on the disk';
    return new DiskFault('no-space', this.path, `the spill file ${cause}`);
  }

  private timedOut(operation: Operation): DiskFault {
    const reason = `a ${operation} of the spill file took over ${OPERATION_MS_MAX[operation]} ms`;
    return new DiskFault('io', this.path, reason);
  }
}

function endOf(range: Range | undefined): number | undefined {
  return range && range.position + range.bytes;
}

function ignore(): void {}
