/**
 * Checks that the cluster keeps working while a fault lasts, as long as a majority can sync and
 * talk. Every write is acknowledged and delivered within a limit, and slowness alone causes no
 * election.
 */
import { Checker } from './checker-base-class.ts';

export class ProgressDuringFault extends Checker {
  /** Called repeatedly for whatever a client is still waiting for. */
  waiting(what: string, waitedMs: number, limit: { fault: string; ms: number }): void {
    this.countCheck();
    if (waitedMs > limit.ms) this.broken(`${what} after ${limit.ms} ms, with ${limit.fault}`);
  }

  /** Compares each partition's highest leader epoch before and after a fault that removed no broker. */
  keptLeaders(
    fault: string,
    before: ReadonlyMap<string, number>,
    after: ReadonlyMap<string, number>,
  ): void {
    this.countCheck(before.size);
    for (const [partition, epoch] of before) {
      const now = after.get(partition);
      if (now !== epoch)
        this.broken(`${partition} went from epoch ${epoch} to ${now}, with ${fault}`);
    }
  }
}
