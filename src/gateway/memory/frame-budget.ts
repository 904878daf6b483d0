/**
 * A memory budget for the large frames and request bodies that are being received. Only bytes that
 * have arrived count, so a client cannot reserve memory by declaring a large frame.
 *
 * When the budget is used up, the oldest frames continue, and so does each below its equal share.
 * The others are paused, but no client decides for how long. If the oldest ones arrive slowly, the
 * others go on into a file. A frame that holds more than its share and gets no more bytes is given up.
 */
import { ConcurrencyLimiter } from '../../base/concurrency-limiter.ts';

type Chunks = readonly Uint8Array[];

export interface BudgetHolder {
  /** Called when memory is available again after `hold` returned false. */
  goOn(): void;
  /** The full size of the frame, if it is known. */
  readonly declaredBytes?: number | undefined;
  /** True while the broker does not read for another reason, so that the sender is not to blame. */
  readonly isPaused?: boolean;
  /** Removes and returns what has arrived. `restore` puts it before the rest. */
  takeArrived(): Chunks;
  /** The holder must abandon its frame. */
  stalled(stalledMs: number): void;
}

/** The budget that a frame enters once it is complete. */
export interface NextBudget {
  readonly isExhausted: boolean;
  /** Calls `wake` once, when it is no longer exhausted. */
  wait(wake: () => void): void;
}

interface Stored {
  readonly bytes: number;
}

export interface FrameBudgetModules {
  readonly clock: { setTimer(delayMs: number, fire: () => void): unknown };
  readonly next?: NextBudget | undefined;
  readonly file?: FrameFile | undefined;
}

export interface FrameFile {
  write(chunks: Chunks, blockBytes: number): Promise<Stored>;
  read(stored: Stored, at: number): Promise<Uint8Array>;
  free(stored: Stored): void;
}

interface Frame {
  /** What the holder has in memory. */
  bytes: number;
  /** What was taken from the holder and is in memory too, because it is being written or could not be. */
  takenBytes: number;
  readonly parts: Promise<Stored | Chunks>[];
  goesToFile: boolean;
  waitedTicks: number;
  idleTicks: number;
}

/** Times are counted in ticks, so that a pause of this process does not look like a client's. */
const TICK_MS = 100;
const FILE_AFTER_TICKS = 3;
/** While the frames ahead arrive at 20 MB/s, a wait is as short as the way through the file. */
const FAST_BYTES_PER_TICK = 2_000_000;
const STALLED_AFTER_TICKS = 50;
const BLOCK_BYTES = 64 * 1024;

export class FrameBudget {
  private readonly bytesMax: number;
  private readonly modules: FrameBudgetModules;
  private used = 0;
  /** Oldest first. */
  private readonly held = new Map<BudgetHolder, Frame>();
  private readonly waiting = new Set<BudgetHolder>();
  /** A frame needs all of its memory when it comes back from the file. */
  private readonly restores = new ConcurrencyLimiter(1);
  private isTicking = false;
  /** True if the next budget was exhausted in this tick. A file would not shorten that wait. */
  private wasBlocked = false;
  /** What has arrived in this tick of the frames that others wait for. */
  private tickBytes = 0;

  constructor(bytesMax: number, modules: FrameBudgetModules) {
    this.bytesMax = bytesMax;
    this.modules = modules;
  }

  /**
   * Records that a connection (`holder`) has buffered `bytes` of an incoming frame so far. If this
   * returns false, the connection must stop reading until its `goOn` is called. `takeArrived` is
   * called only from here, and only if `readBytes` have just arrived.
   */
  hold(holder: BudgetHolder, bytes: number, readBytes = 0): boolean {
    const frame = this.held.get(holder) ?? this.add(holder);
    this.resize(frame, bytes, frame.takenBytes);
    if (readBytes > 0) frame.idleTicks = 0;
    if (this.isTicking && !frame.goesToFile && !this.isBelowShare(frame))
      this.tickBytes += readBytes;
    if (readBytes > 0 && frame.goesToFile && bytes >= BLOCK_BYTES) this.moveToFile(holder, frame);
    if (this.used >= this.bytesMax) this.tickLater();
    const mayProceed = this.mayProceed(holder, frame);
    if (mayProceed) this.waiting.delete(holder);
    else this.waiting.add(holder);
    return mayProceed;
  }

  /**
   * Returns the whole frame, given the chunks that the holder still has, or undefined if those are
   * all. The holder must not call `hold` meanwhile, and must call `release` afterward.
   */
  restore(holder: BudgetHolder, rest: Chunks): Promise<Uint8Array> | undefined {
    const frame = this.held.get(holder);
    if (frame === undefined || frame.parts.length === 0) return undefined;
    const { next } = this.modules;
    this.waiting.delete(holder);
    frame.idleTicks = -Infinity;
    return this.restores.run(async () => {
      const parts = await Promise.all(frame.parts);
      if (next?.isExhausted) await new Promise<void>((resolve) => next.wait(resolve));
      if (this.held.get(holder) !== frame) throw new Error('the frame was abandoned');
      const whole = await this.join([...parts, rest]);
      if (this.held.get(holder) === frame) this.resize(frame, whole.length, 0);
      return whole;
    });
  }

  /** Call this when the frame is complete or abandoned. */
  release(holder: BudgetHolder): void {
    const frame = this.held.get(holder);
    if (frame === undefined) return;
    this.resize(frame, 0, 0);
    this.held.delete(holder);
    this.waiting.delete(holder);
    for (const part of frame.parts) {
      void part.then((one) => 'bytes' in one && this.modules.file!.free(one));
    }
    this.wake();
  }

  /** Copies each block as it is read, so that the frame takes its memory only once. */
  private async join(parts: readonly (Stored | Chunks)[]): Promise<Uint8Array> {
    const pieces = parts.flatMap((part): readonly (Stored | Uint8Array)[] =>
      'bytes' in part ? [part] : part,
    );
    const sizeOf = (piece: Stored | Uint8Array): number =>
      piece instanceof Uint8Array ? piece.length : piece.bytes;
    const whole = new Uint8Array(pieces.reduce((sum, piece) => sum + sizeOf(piece), 0));
    const reads: Promise<void>[] = [];
    let end = 0;
    for (const piece of pieces) {
      const start = end;
      end += sizeOf(piece);
      if (piece instanceof Uint8Array) whole.set(piece, start);
      else {
        for (let at = 0; at < piece.bytes; at += BLOCK_BYTES)
          reads.push(
            this.modules.file!.read(piece, at).then((block) => whole.set(block, start + at)),
          );
      }
    }
    await Promise.all(reads);
    return whole;
  }

  private add(holder: BudgetHolder): Frame {
    const ticks = { waitedTicks: 0, idleTicks: 0 };
    const frame = { bytes: 0, takenBytes: 0, parts: [], goesToFile: false, ...ticks };
    this.held.set(holder, frame);
    return frame;
  }

  private resize(frame: Frame, bytes: number, takenBytes: number): void {
    this.used += bytes + takenBytes - frame.bytes - frame.takenBytes;
    frame.bytes = bytes;
    frame.takenBytes = takenBytes;
  }

  private moveToFile(holder: BudgetHolder, frame: Frame): void {
    const { bytes } = frame;
    this.resize(frame, 0, frame.takenBytes + bytes);
    const written = (stored: Stored): Stored => {
      if (this.held.get(holder) === frame)
        this.resize(frame, frame.bytes, frame.takenBytes - bytes);
      return stored;
    };
    const part = writeOrKeep(this.modules.file!, holder.takeArrived()).then((one) => {
      // Without the file, the frame waits for its turn.
      frame.goesToFile &&= 'bytes' in one;
      return 'bytes' in one ? written(one) : one;
    });
    frame.parts.push(part);
    void part.then(() => this.wakeIfAllowed(holder));
  }

  private readonly wake = (): void => {
    for (const holder of [...this.waiting]) this.wakeIfAllowed(holder);
  };

  private wakeIfAllowed(holder: BudgetHolder): void {
    if (!this.waiting.has(holder) || !this.mayProceed(holder, this.held.get(holder)!)) return;
    this.waiting.delete(holder);
    holder.goOn();
  }

  private isBelowShare({ bytes, takenBytes }: Frame): boolean {
    return bytes + takenBytes < this.bytesMax / this.held.size;
  }

  private mayProceed(holder: BudgetHolder, frame: Frame): boolean {
    const { next } = this.modules;
    if (next?.isExhausted === true) {
      this.wasBlocked = true;
      next.wait(this.wake);
      return false;
    }
    if (frame.goesToFile) return frame.takenBytes === 0;
    // The shares exceed the limit only by a factor that grows with the logarithm of their number.
    if (this.used < this.bytesMax || this.isBelowShare(frame)) return true;
    // As many of the oldest frames continue as fit. If those in the file counted, each new frame
    // would wait for their slow way, and follow them into the file.
    let bytes = 0;
    for (const [older, { goesToFile }] of this.held) {
      if (goesToFile) continue;
      const isOldest = bytes === 0;
      bytes += older.declaredBytes ?? Infinity;
      if (!isOldest && bytes > this.bytesMax) return false;
      if (older === holder) break;
    }
    return true;
  }

  private tickLater(): void {
    if (this.isTicking) return;
    this.isTicking = true;
    this.modules.clock.setTimer(TICK_MS, () => this.tick());
  }

  private tick(): void {
    const isContended = this.waiting.size > 0 && !this.wasBlocked;
    const isFast = this.tickBytes >= FAST_BYTES_PER_TICK;
    this.wasBlocked = this.modules.next?.isExhausted === true;
    this.tickBytes = 0;
    for (const [holder, frame] of [...this.held]) {
      if (this.waiting.has(holder)) {
        if (isFast && frame.waitedTicks < FILE_AFTER_TICKS) frame.waitedTicks = 0;
        else if (isContended && (frame.waitedTicks += 1) === FILE_AFTER_TICKS) {
          frame.goesToFile = this.modules.file !== undefined;
        }
      } else if (holder.isPaused !== true) frame.idleTicks += 1;
      const isStalled = frame.idleTicks >= STALLED_AFTER_TICKS && !this.isBelowShare(frame);
      if (isStalled && isContended) holder.stalled(frame.idleTicks * TICK_MS);
    }
    this.wake();
    this.isTicking = false;
    if (this.used >= this.bytesMax) this.tickLater();
  }
}

/** The result does not refer to the chunks unless the write has failed. */
function writeOrKeep(file: FrameFile, chunks: Chunks): Promise<Stored | Chunks> {
  return file.write(chunks, BLOCK_BYTES).catch(() => chunks);
}
