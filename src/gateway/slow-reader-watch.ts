/** Gives up a client that takes next to nothing of what waits for it. One that reads slowly but steadily stays. */
import type { Clock, Timer } from '../platform/clock.ts';

/** On the slowest lines this takes ten seconds. */
const PROGRESS_BYTES_MIN = 64 * 1024;

interface WatchedReader {
  /** Only differences count. */
  takenBytes(): number;
  giveUp(reason: string): void;
}

export class SlowReaderWatch {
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

  /** Does nothing if it runs already. */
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
