/**
 * Collects the tasks that a broker's replicas defer to the end of the current event loop turn. A
 * single network frame or journal write can affect many partitions, so all their tasks run from one
 * promise callback instead of one each.
 */
export class EndOfTurnQueue {
  private tasks: (() => void)[] = [];
  private readonly deferred = new Set<() => void>();
  private done = 0;
  private isScheduled = false;

  atEnd(task: () => void): void {
    this.tasks.push(task);
    if (!this.isScheduled) this.schedule();
  }

  /** Keeps a task until the next call of `runDeferred`. */
  defer(task: () => void): void {
    this.deferred.add(task);
  }

  runDeferred(): void {
    if (this.deferred.size === 0) return;
    for (const task of this.deferred) task();
    this.deferred.clear();
  }

  private schedule(): void {
    this.isScheduled = true;
    void Promise.resolve().then(() => this.run());
  }

  /**
   * Runs the queued tasks. Tasks that are added meanwhile run later, after the callbacks of any
   * promises that the current tasks settle. If one task throws, the others still run.
   */
  private run(): void {
    const { tasks } = this;
    try {
      for (const end = tasks.length; this.done < end;) tasks[this.done++]!();
    } finally {
      this.tasks = tasks.slice(this.done);
      this.done = 0;
      this.isScheduled = false;
      if (this.tasks.length > 0) this.schedule();
    }
  }
}
