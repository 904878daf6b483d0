/**
 * Limits how many tasks run at once. The other tasks wait in a FIFO queue, which is unbounded, so
 * callers must limit how many they submit.
 */
export class ConcurrencyLimiter {
  private free: number;
  private readonly waiting: (() => void)[] = [];

  constructor(size: number) {
    this.free = size;
  }

  async run<T>(task: () => Promise<T>): Promise<T> {
    if (this.free > 0) this.free -= 1;
    else await new Promise<void>((start) => this.waiting.push(start));
    try {
      return await task();
    } finally {
      const start = this.waiting.shift();
      if (start === undefined) this.free += 1;
      else start();
    }
  }
}
