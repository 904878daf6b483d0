/**
 * What the replicas of a host leave for the end of the current turn. One frame or one write of the journal concerns many
 * partitions, and all of them share one promise.
 */
export class Turn {
  private tasks: (() => void)[] = [];
  private done = 0;
  private isScheduled = false;

  atEnd(task: () => void): void {
    this.tasks.push(task);
    if (!this.isScheduled) this.schedule();
  }

  private schedule(): void {
    this.isScheduled = true;
    void Promise.resolve().then(() => this.run());
  }

  /** Tasks that come meanwhile wait for the promises that the others have settled. If one throws, the others still run. */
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
