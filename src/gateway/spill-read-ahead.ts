/**
 * Reads the slices of frames back from the spill file. A read takes a turn of the event loop, so one
 * slice per read would limit a client to a few MB/s on a busy broker.
 *
 * A read therefore gets twice as many slices as the client took from the last one. Those that it does
 * not take soon are dropped, and are read again later.
 */
import { joinChunks } from '../base/bytes.ts';
import type { Clock, Timer } from '../platform/clock.ts';
import type { Extent, SpillFile } from '../storage/disk/spill-file.ts';

/** The slices that are read ahead, for one frame and for the whole broker. */
const AHEAD_MAX = { frame: 15, total: 120 };
const KEEP_MS = 20;

interface LastRead {
  takenSlices: number;
  /** What it counts toward the broker's limit. */
  aheadSlices: number;
  /** The bytes after those that were taken. */
  rest: Uint8Array | undefined;
  timer: Timer | undefined;
}

export class SpillReadAhead {
  private readonly file: SpillFile;
  private readonly clock: Clock;
  private readonly lastReads = new WeakMap<Extent, LastRead>();
  private aheadSlices = 0;

  constructor(file: SpillFile, clock: Clock) {
    this.file = file;
    this.clock = clock;
  }

  /** The slices of an extent must be asked for in order, and one at a time. */
  sliceAt(extent: Extent, at: number): Uint8Array | Promise<Uint8Array> {
    const last = this.lastReads.get(extent);
    if (last?.rest) return this.take(last, last.rest, extent.blockBytes);
    const aheadSlices = Math.min(
      last ? 2 * last.takenSlices - 1 : 0,
      Math.ceil((extent.bytes - at) / extent.blockBytes) - 1,
      AHEAD_MAX.frame,
      AHEAD_MAX.total - this.aheadSlices,
    );
    const read: LastRead = { takenSlices: 0, aheadSlices, rest: undefined, timer: undefined };
    this.aheadSlices += aheadSlices;
    this.lastReads.set(extent, read);
    return this.file.read(extent, at, aheadSlices + 1).then(
      (bytes) => {
        if (aheadSlices > 0) read.timer = this.clock.setTimer(KEEP_MS, () => this.drop(read));
        return this.take(read, bytes, extent.blockBytes);
      },
      (error: unknown) => {
        this.drop(read);
        throw error;
      },
    );
  }

  /** Returns a copy, because a view would keep the whole read in memory while the socket waits. */
  private take(read: LastRead, bytes: Uint8Array, sliceBytes: number): Uint8Array {
    const slice = read.aheadSlices === 0 ? bytes : joinChunks([bytes.subarray(0, sliceBytes)]);
    read.takenSlices += 1;
    if (bytes.length > sliceBytes) read.rest = bytes.subarray(sliceBytes);
    else this.drop(read);
    return slice;
  }

  private drop(read: LastRead): void {
    read.timer?.cancel();
    this.aheadSlices -= read.aheadSlices;
    read.aheadSlices = 0;
    read.rest = undefined;
  }
}
