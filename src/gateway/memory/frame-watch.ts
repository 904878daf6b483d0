import { messageOf } from '../../base/error-message.ts';
import type { FrameAssembler } from '../../base/frame-assembler.ts';
import type { FrameBudget, BudgetHolder } from './frame-budget.ts';

const KIB = 1024;
/**
 * Frames up to this size do not count against the shared memory budget. This covers ordinary
 * Produce requests, which a Kafka producer limits to 1 MiB by default.
 */
const SMALL_FRAME_BYTES = 2 * KIB * KIB;
/**
 * While a frame is being received, at least this many bytes must arrive every `frameMsMax`
 * milliseconds, or the frame is considered stuck. This prevents a client from keeping a frame
 * incomplete by sending one byte per second.
 */
export const PROGRESS_BYTES_MIN = 256 * KIB;

export interface FrameWatchOptions {
  readonly frameMsMax: number;
  /**
   * The shared memory budget for receiving large frames. If omitted, reading a frame never waits
   * for memory.
   */
  readonly room?: FrameBudget | undefined;
}

export interface FrameWatchModules {
  readonly assembler: FrameAssembler;
  /** Returns a function that cancels the timer. */
  readonly setTimer: (afterMs: number, fire: () => void) => () => void;
  /** Called when the frame makes too little progress, or cannot be read back from the file. */
  readonly stuck: (reason: string) => void;
  /** Called when `next` may have a frame, and reading may resume. */
  readonly goOn: () => void;
}

/**
 * Watches a partly received frame and reports it as stuck if its bytes arrive too slowly. It also
 * pauses the reading of a large frame while the shared memory budget is used up.
 */
export class FrameWatch implements BudgetHolder {
  isPaused = false;
  private readonly options: FrameWatchOptions;
  private readonly modules: FrameWatchModules;
  private cancelTimer: (() => void) | undefined;
  private bytesBefore = 0;
  /** Set once part of the frame has moved to the budget's file. */
  private moved: 'partly' | 'restoring' | Uint8Array | undefined;

  constructor(options: FrameWatchOptions, modules: FrameWatchModules) {
    this.options = options;
    this.modules = modules;
  }

  /** Returns the next complete frame, or undefined if there is none yet. Throws FrameTooLong. */
  next(): Uint8Array | undefined {
    const { moved } = this;
    if (moved === 'restoring') return undefined;
    const frame = moved instanceof Uint8Array ? moved : this.modules.assembler.next();
    if (frame === undefined) return undefined;
    if (moved === 'partly') this.restore(frame);
    else this.ended();
    return moved === 'partly' ? undefined : frame;
  }

  /** True while a frame is complete, but `next` cannot return it yet. */
  get isRestoring(): boolean {
    return this.moved === 'restoring';
  }

  /**
   * Updates the receive timeout and the reserved memory for a frame that has only partly arrived.
   * Call this after every received chunk, with its size, and when reading pauses or resumes.
   *
   * Returns false if there is not enough memory for the frame. The caller must then stop reading
   * until the `goOn` callback is called.
   */
  update(isReading: boolean, readBytes = 0): boolean {
    const { assembler } = this.modules;
    this.isPaused = !isReading;
    if (this.moved !== undefined && this.moved !== 'partly') return false;
    if (!assembler.hasPartialFrame) {
      this.ended();
      return true;
    }
    const { room } = this.options;
    const hasRoom =
      room === undefined ||
      !this.isLarge ||
      room.hold(this, assembler.memoryBytes, isReading ? readBytes : 0);
    if (!isReading || !hasRoom) this.stopTimer();
    else if (this.cancelTimer === undefined) this.startTimer();
    return hasRoom;
  }

  get isReceiving(): boolean {
    return this.moved !== undefined || this.modules.assembler.hasPartialFrame;
  }

  /** True once the partial frame counts against the budget, so that it may have to wait. */
  private get isLarge(): boolean {
    return this.moved !== undefined || this.modules.assembler.memoryBytes > SMALL_FRAME_BYTES;
  }

  get declaredBytes(): number | undefined {
    return this.modules.assembler.declaredBytes;
  }

  goOn(): void {
    this.modules.goOn();
  }

  takeArrived(): Uint8Array[] {
    this.moved = 'partly';
    return this.modules.assembler.takePartial();
  }

  stalled(stalledMs: number): void {
    this.modules.stuck(
      `a frame got no bytes for ${stalledMs} ms while others waited for its memory`,
    );
  }

  /** Called when the frame is complete or the connection is closed. */
  ended(): void {
    this.moved = undefined;
    this.stopTimer();
    this.options.room?.release(this);
  }

  private restore(rest: Uint8Array): void {
    this.moved = 'restoring';
    this.stopTimer();
    void this.options.room!.restore(this, [rest])!.then(
      (frame) => {
        if (!this.isRestoring) return;
        this.moved = frame;
        this.goOn();
      },
      (error: unknown) => this.isRestoring && this.modules.stuck(messageOf(error)),
    );
  }

  private startTimer(): void {
    const { frameMsMax } = this.options;
    const { assembler, setTimer, stuck } = this.modules;
    this.bytesBefore = assembler.partialBytes;
    this.cancelTimer = setTimer(frameMsMax, () => {
      this.cancelTimer = undefined;
      const { partialBytes, declaredBytes = 'unknown' } = assembler;
      if (partialBytes - this.bytesBefore >= PROGRESS_BYTES_MIN) this.startTimer();
      else {
        const came = `${partialBytes} of ${declaredBytes} bytes arrived`;
        stuck(`a frame was not complete within ${frameMsMax} ms: ${came}`);
      }
    });
  }

  private stopTimer(): void {
    this.cancelTimer?.();
    this.cancelTimer = undefined;
  }
}
