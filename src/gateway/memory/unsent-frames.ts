/**
 * The frames that wait for a client and have not been given to its socket. When the memory for
 * responses runs short, the oldest ones move to the spill file. If that fails, the connections that
 * have held most for longest are closed.
 */
import { joinChunks, splitChunks } from '../../base/bytes.ts';
import { messageOf } from '../../base/error-message.ts';
import type { Clock } from '../../platform/clock.ts';
import { DiskFault } from '../../platform/disk.ts';
import type { Logger } from '../../platform/logger.ts';
import { sleep } from '../../platform/timers.ts';
import type { Extent, SpillFile } from './spill-file.ts';
import { type HasRoom, SpillReadAhead } from './spill-read-ahead.ts';

/** A client that keeps up takes a frame within this time, so that it never needs the file. */
const SPILL_AFTER_MS = 20;
/** A frame stays in memory while it leaves at 20 MB/s, because the file would only slow it down. */
const FAST_BYTES_PER_MS = 20_000;
/** How long such a frame may pause, because the kernel takes its bytes in bursts. */
const PAUSE_MS_MAX = 100;
/** A closed client has to start its batch again, so none is closed before others wait this long. */
const WAIT_MS_MAX = 2000;
/** The owner of a younger frame may merely be far away. */
const CLOSE_AFTER_MS = 250;
const RETRY_MS = 50;
const LOG_INTERVAL_MS = 10_000;

export interface FrameOwner {
  readonly host: string | undefined;
  /** Closes the connection, and discards its frames at once. */
  evict(reason: string): void;
}

interface FrameMemory {
  readonly clock: Clock;
  readonly sliceBytes: number;
  readonly isShort: boolean;
  readonly longestWaitMs: number;
  change(bytes: number): void;
}

export interface Spill {
  readonly file: SpillFile;
  readonly logger: Logger;
}

export interface UnsentFrame {
  readonly owner: FrameOwner;
  readonly bytes: number;
  readonly sinceMs: number;
  /** When it may move to the file. */
  dueMs: number;
  sentBytes: number;
  /** The whole frame, until it moves to the file or is discarded. */
  chunks: readonly Uint8Array[];
  /** The same bytes by slice, once any is needed. */
  slices?: Uint8Array[][] | undefined;
  /** The end of the frame, from a slice on. */
  extent?: Extent | undefined;
}

export class UnsentFrames {
  private readonly memory: FrameMemory;
  private readonly spill: Spill | undefined;
  private readonly readAhead: SpillReadAhead | undefined;
  /** Oldest first. Tiny frames are in neither set, and each `SendQueue` limits their number. */
  private readonly inMemory = new Set<UnsentFrame>();
  private readonly inFile = new Set<UnsentFrame>();
  private isMoving = false;
  private evictions = 0;
  private logMs = -Infinity;

  constructor(memory: FrameMemory, spill: Spill | undefined) {
    this.memory = memory;
    this.spill = spill;
    if (spill === undefined) return;
    this.readAhead = new SpillReadAhead(spill.file, memory.clock);
    spill.file.onExcess = (fault) => {
      for (const { owner, extent } of this.inFile) {
        if (spill.file.isExcess(extent!)) this.evict(owner, fault);
      }
    };
  }

  add(chunks: readonly Uint8Array[], bytes: number, owner: FrameOwner): UnsentFrame {
    const { memory } = this;
    const sinceMs = memory.clock.monotonic();
    const frame = { owner, bytes, sinceMs, dueMs: sinceMs + SPILL_AFTER_MS, sentBytes: 0, chunks };
    if (bytes <= memory.sliceBytes / 8) return frame;
    this.inMemory.add(frame);
    memory.change(bytes);
    return frame;
  }

  /**
   * A copy of the next slice, or several from the file if the socket has room for them. A view would
   * keep the whole batch in memory while the socket waits.
   */
  nextSlice(frame: UnsentFrame, hasRoom: HasRoom): Uint8Array | Promise<Uint8Array> {
    const { extent, sentBytes, bytes } = frame;
    if (extent) return this.readAhead!.read(extent, extent.bytes - (bytes - sentBytes), hasRoom);
    const { clock, sliceBytes } = this.memory;
    const dueMs = frame.dueMs + sliceBytes / FAST_BYTES_PER_MS;
    frame.dueMs = Math.min(dueMs, clock.monotonic() + PAUSE_MS_MAX);
    return joinChunks(this.slicesOf(frame)[sentBytes / sliceBytes]!);
  }

  /** The unsent bytes of a frame that is in memory. */
  restOf(frame: UnsentFrame): readonly Uint8Array[] {
    if (frame.sentBytes === 0) return frame.chunks;
    return this.slicesOf(frame)
      .slice(frame.sentBytes / this.memory.sliceBytes)
      .flat();
  }

  /** Frees the frame's memory, or its part of the file. */
  discard(frame: UnsentFrame): void {
    if (this.inMemory.delete(frame)) this.memory.change(-frame.bytes);
    if (this.inFile.delete(frame)) this.spill!.file.free(frame.extent!);
    frame.chunks = [];
    frame.slices = undefined;
  }

  /** Called when the memory is short. */
  relieve(): void {
    if (this.isMoving || this.inMemory.size === 0) return;
    this.isMoving = true;
    void this.moveOldest();
  }

  private slicesOf(frame: UnsentFrame): Uint8Array[][] {
    return (frame.slices ??= splitChunks(frame.chunks, this.memory.sliceBytes));
  }

  private async moveOldest(): Promise<void> {
    const { memory } = this;
    await sleep(memory.clock, 0);
    while (memory.isShort && this.inMemory.size > 0) {
      const frame = this.nextDue();
      const waitMs = frame.dueMs - memory.clock.monotonic();
      if (waitMs > 0) await sleep(memory.clock, Math.min(Math.ceil(waitMs), SPILL_AFTER_MS));
      else await this.move(frame).catch((error: unknown) => this.moveFailed(error));
    }
    this.isMoving = false;
  }

  /** The oldest frame that is due, or else the one that will be first. */
  private nextDue(): UnsentFrame {
    const nowMs = this.memory.clock.monotonic();
    let next: UnsentFrame | undefined;
    for (const frame of this.inMemory) {
      if (frame.dueMs <= nowMs) return frame;
      if (next === undefined || frame.dueMs < next.dueMs) next = frame;
    }
    return next!;
  }

  /** The frame is still sent from memory while it is being written. */
  private async move(frame: UnsentFrame): Promise<void> {
    if (this.spill === undefined) throw new Error('there is no spill file');
    const extent = await this.spill.file.write(this.restOf(frame), this.memory.sliceBytes);
    if (!this.inMemory.has(frame)) return this.spill.file.free(extent);
    this.discard(frame);
    frame.extent = extent;
    this.inFile.add(frame);
  }

  private async moveFailed(error: unknown): Promise<void> {
    const isFileFull = error instanceof DiskFault && error.kind === 'no-space';
    const frames = isFileFull ? [...this.inFile, ...this.inMemory] : this.inMemory;
    const owner = this.memory.longestWaitMs >= WAIT_MS_MAX ? this.worstOf(frames) : undefined;
    if (owner === undefined) await sleep(this.memory.clock, RETRY_MS);
    else this.evict(owner, error);
  }

  /** The owner that has held most for longest. */
  private worstOf(frames: Iterable<UnsentFrame>): FrameOwner | undefined {
    const nowMs = this.memory.clock.monotonic();
    const costs = new Map<FrameOwner, number>();
    for (const { owner, bytes, sinceMs } of frames) {
      if (nowMs - sinceMs < CLOSE_AFTER_MS) continue;
      costs.set(owner, (costs.get(owner) ?? 0) + bytes * (nowMs - sinceMs));
    }
    return [...costs].sort(([, a], [, b]) => b - a)[0]?.[0];
  }

  evict(owner: FrameOwner, cause: unknown): void {
    const nowMs = this.memory.clock.monotonic();
    this.evictions += 1;
    if (nowMs >= this.logMs) {
      const fields = { remote: owner.host, reason: messageOf(cause), total: this.evictions };
      this.spill?.logger.warn('slow-reader-closed', fields);
      this.logMs = nowMs + LOG_INTERVAL_MS;
    }
    owner.evict('slow reader: the broker cannot store more unread data');
  }
}
