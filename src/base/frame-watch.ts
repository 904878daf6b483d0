import type { FrameAssembler } from './frame-assembler.ts';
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
  /** Called when the frame makes too little progress. */
  readonly stuck: (reason: string) => void;
  /** Called when memory is available again and reading may resume. */
  readonly goOn: () => void;
}

/**
 * Watches a partly received frame and reports it as stuck if its bytes arrive too slowly. It also
 * pauses the reading of a large frame while the shared memory budget is used up.
 */
export class FrameWatch implements BudgetHolder {
  private readonly options: FrameWatchOptions;
  private readonly modules: FrameWatchModules;
  private cancelTimer: (() => void) | undefined;
  private bytesBefore = 0;

  constructor(options: FrameWatchOptions, modules: FrameWatchModules) {
    this.options = options;
    this.modules = modules;
  }

  /**
   * Updates the receive timeout and the reserved memory for a frame that has only partly arrived.
   * Call this after every received chunk, and when reading pauses or resumes.
   *
   * Returns false if there is not enough memory for the frame. The caller must then stop reading
   * until the `goOn` callback is called.
   */
  update(isReading: boolean): boolean {
    const { assembler } = this.modules;
    if (!assembler.hasPartialFrame) {
      this.ended();
      return true;
    }
    const { room } = this.options;
    const hasRoom = room === undefined || !this.isLarge || room.hold(this, assembler.memoryBytes);
    if (!isReading || !hasRoom) this.stopTimer();
    else if (this.cancelTimer === undefined) this.startTimer();
    return hasRoom;
  }

  /** True once the partial frame counts against the budget, so that it may have to wait. */
  get isLarge(): boolean {
    return this.modules.assembler.memoryBytes > SMALL_FRAME_BYTES;
  }

  get declaredBytes(): number | undefined {
    return this.modules.assembler.declaredBytes;
  }

  goOn(): void {
    this.modules.goOn();
  }

  /** Called when the frame is complete or the connection is closed. */
  ended(): void {
    this.stopTimer();
    this.options.room?.release(this);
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
