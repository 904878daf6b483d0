/**
 * Disconnects a client that reads almost none of the data waiting for it. A client that reads
 * slowly but steadily stays connected.
 */
import type { Clock, Timer } from '../platform/clock.ts';

/**
 * A client must read at least this many bytes every `stallMsMax` milliseconds, or it is
 * disconnected. Even a very slow network connection can transfer this much in ten seconds.
 */
const PROGRESS_BYTES_MIN = 64 * 1024;

interface WatchedReader {
  /** A running total of the bytes read. Only the differences between calls matter. */
  takenBytes(): number;
  giveUp(reason: string): void;
}

export class SlowReaderDetector {
  private readonly clock: Clock;
  private readonly reader: WatchedReader;
  private timer: Timer | undefined;

  constructor(clock: Clock, reader: WatchedReader) {
    this.clock = clock;
    this.reader = reader;
  }

  get isRunning(): boolean {
    return this.timer !== undefined;
  }

  /**
   * Starts checking that the client reads enough data in each period of `stallMsMax`. Does nothing
   * if the check is already running.
   */
  start(stallMsMax: number): void {
    if (this.isRunning) return;
    const before = this.reader.takenBytes();
    this.timer = this.clock.setTimer(stallMsMax, () => {
      this.timer = undefined;
      if (this.reader.takenBytes() - before >= PROGRESS_BYTES_MIN) return this.start(stallMsMax);
      this.reader.giveUp(`slow reader: too little data read for ${stallMsMax} ms`);
    });
  }

  stop(): void {
    this.timer?.cancel();
    this.timer = undefined;
  }
}
