/**
 * Serializes the changes that remove or replace files of a log: truncation, reset, retention, repair and compaction. Appends
 * do not take this lock, so a swap of closed segments does not delay them.
 */
import { isOutOfSpace } from './disk/space-waiter.ts';

export class SegmentDeletionLock {
  private holder: Promise<unknown> | undefined;
  private failure: { readonly error: unknown } | undefined;

  /**
   * Runs `change` while holding the lock.
   *
   * If a change fails, it might be half done, and only log recovery can finish it. All later
   * changes therefore fail with the same error. This does not apply to an out-of-space error, which
   * leaves the files unchanged.
   */
  async run<T>(change: () => Promise<T>): Promise<T> {
    while (this.holder !== undefined) await this.holder.catch(() => undefined);
    if (this.failure !== undefined) throw this.failure.error;
    const running = change();
    this.holder = running;
    try {
      return await running;
    } catch (error) {
      if (!isOutOfSpace(error)) this.failure = { error };
      throw error;
    } finally {
      this.holder = undefined;
    }
  }

  /** Resolves when no change is running. */
  async released(): Promise<void> {
    while (this.holder !== undefined) await this.holder.catch(() => undefined);
  }
}
