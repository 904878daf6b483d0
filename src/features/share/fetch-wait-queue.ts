import type { Clock, Timer } from '../../platform/clock.ts';

interface Reader {
  readonly hasRecords: () => boolean;
  /**
   * Wakes a worker that is waiting for records. The worker must stop waiting synchronously, before
   * this call returns.
   */
  readonly wake: () => void;
}

const FIRST_WAVE = 2;
const WAVE_GROWTH = 4;
const WAVE_MS = 5;

/**
 * The share consumers that are waiting for the records of one partition, in arrival order.
 *
 * They are woken a few at a time, because each woken consumer scans all its partitions. Waking
 * hundreds of them for one record would be too expensive.
 *
 * At first, only 2 consumers are woken. A woken consumer might never fetch, so more are woken every
 * `WAVE_MS` for as long as records remain available: 8, then 32, and so on.
 */
export class FetchWaitQueue {
  private readonly clock: Clock;
  private readonly readers = new Set<Reader>();
  private nextWave: Timer | undefined;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  get size(): number {
    return this.readers.size;
  }

  /** Returns a function that removes the reader. */
  add(reader: Reader): () => void {
    this.readers.add(reader);
    return () => void this.readers.delete(reader);
  }

  wakeSome(count = FIRST_WAVE): void {
    let left = count;
    for (const reader of this.readers) {
      if (!reader.hasRecords()) continue;
      if (left === 0) return this.wakeLater(count * WAVE_GROWTH);
      left -= 1;
      reader.wake();
    }
  }

  wakeAll(): void {
    this.nextWave?.cancel();
    this.nextWave = undefined;
    this.wakeSome(Number.POSITIVE_INFINITY);
  }

  private wakeLater(count: number): void {
    this.nextWave ??= this.clock.setTimer(WAVE_MS, () => {
      this.nextWave = undefined;
      this.wakeSome(count);
    });
  }
}
