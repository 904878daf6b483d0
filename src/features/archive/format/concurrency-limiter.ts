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

/**
 * Runs `task` for each item, at most `concurrency` at a time. If a task fails, no more are started,
 * and the promise rejects once the running tasks have ended.
 */
export async function mapConcurrently<Item, Result>(
  items: readonly Item[],
  concurrency: number,
  task: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = [];
  let next = 0;
  const work = async (): Promise<void> => {
    try {
      for (let at = next++; at < items.length; at = next++) results[at] = await task(items[at]!);
    } finally {
      next = items.length;
    }
  };
  const workers = Array.from({ length: concurrency }, work);
  await Promise.allSettled(workers);
  await Promise.all(workers);
  return results;
}
