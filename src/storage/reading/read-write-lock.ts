/**
 * A read-write lock for a log's files. It coordinates reads with changes that remove data from the
 * files, such as a truncation. Only one such change runs at a time.
 */
import { invariant } from '../../base/invariant.ts';

export class ReadWriteLock {
  /**
   * Incremented whenever bytes may be removed from the segment files. If it changes during a read,
   * the read must be repeated.
   */
  generation = 0;
  private changing: Promise<void> | undefined;
  private reads = 0;
  private onLastRead: (() => void) | undefined;

  get isChanging(): boolean {
    return this.changing !== undefined;
  }

  /**
   * Runs `read` once no change that removes bytes from the log's files (such as a truncation) is in
   * progress.
   */
  async read<T>(read: () => Promise<T>): Promise<T> {
    while (this.changing !== undefined) await this.changing.catch(() => undefined);
    this.reads += 1;
    try {
      return await read();
    } finally {
      this.reads -= 1;
      if (this.reads === 0) this.onLastRead?.();
    }
  }

  /** Runs `change` immediately. Reads that are in progress have to start over. */
  interrupt(change: () => Promise<void>): Promise<void> {
    return this.keepClosed(this.invalidating(change));
  }

  /**
   * Runs `change` after the reads in progress have finished, so that no read has to start over or
   * has a file open during the change.
   */
  afterReads(change: () => Promise<void>): Promise<void> {
    return this.keepClosed(this.drained().then(() => this.invalidating(change)));
  }

  private async drained(): Promise<void> {
    if (this.reads > 0) await new Promise<void>((resolve) => (this.onLastRead = resolve));
    this.onLastRead = undefined;
  }

  private async invalidating(change: () => Promise<void>): Promise<void> {
    this.generation += 1;
    try {
      await change();
    } finally {
      this.generation += 1;
    }
  }

  private async keepClosed(changing: Promise<void>): Promise<void> {
    invariant(this.changing === undefined, 'one change removes bytes from a log at a time');
    this.changing = changing;
    try {
      await changing;
    } finally {
      this.changing = undefined;
    }
  }
}
