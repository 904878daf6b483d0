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
   * Adds a job after all earlier ones. Returns true if it waits behind another job with its key.
   * Otherwise, the caller passes it to `putBack` once it may start.
   */
  waits(job: Job): boolean {
    if (job.key === undefined) return false;
    const waiting = this.behind.get(job.key);
    if (waiting === undefined) this.behind.set(job.key, []);
    else waiting.push(job);
    return waiting !== undefined;
  }

  take(): Job | undefined {
    return this.startable.pop();
  }

  /** Lets the next job with the same key start, and returns it. */
  finish({ key }: Job): Job | undefined {
    if (key === undefined) return undefined;
    const next = this.behind.get(key)?.shift();
    if (next === undefined) this.behind.delete(key);
    else this.putBack(next);
    return next;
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
