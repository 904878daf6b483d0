/**
 * Decides which records may be handled now: only the first unfinished record of each key. Records
 * without a key never wait. A "job" is a record that is waiting for its handler or being handled.
 */
interface Keyed {
  readonly offset: number;
  readonly key: string | undefined;
}

export class KeyOrderedQueue<Job extends Keyed> {
  /**
   * The jobs that are ready to start, at most one per key. They are sorted by descending offset, so
   * the next job to run is at the end.
   */
  private startable: Job[] = [];
  /** For each key, the jobs that are waiting for an earlier job with the same key to finish. */
  private readonly behind = new Map<string, Job[]>();

  /**
   * The next job to run, which is the one with the lowest offset among those that are ready to
   * start. This keeps processing close to log order, so that few records finish far ahead of the
   * first unfinished record.
   */
  get next(): Job | undefined {
    return this.startable.at(-1);
  }

  /**
   * Adds jobs, which must be in offset order. Call this only when `next` is undefined, because it
   * replaces the list of jobs that are ready to start. `isBusy` returns true for a job whose
   * handler is already running.
   */
  add(jobs: readonly Job[], isBusy: (job: Job) => boolean): void {
    const startable: Job[] = [];
    for (const job of jobs) {
      const waiting = job.key === undefined ? undefined : this.behind.get(job.key);
      if (waiting !== undefined) waiting.push(job);
      else if (!isBusy(job)) startable.push(job);
      if (job.key !== undefined && waiting === undefined) this.behind.set(job.key, []);
    }
    this.startable = startable.reverse();
  }

  take(): Job | undefined {
    return this.startable.pop();
  }

  /** Lets the next job with the same key start. */
  finish({ key }: Job): void {
    if (key === undefined) return;
    const next = this.behind.get(key)?.shift();
    if (next === undefined) this.behind.delete(key);
    else this.putBack(next);
  }

  /** Inserts the job into the list of jobs that are ready to start, which is sorted by offset. */
  putBack(job: Job): void {
    const { startable } = this;
    let low = 0;
    let high = startable.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (startable[middle]!.offset > job.offset) low = middle + 1;
      else high = middle;
    }
    startable.splice(low, 0, job);
  }

  clear(): void {
    this.startable = [];
    this.behind.clear();
  }
}
