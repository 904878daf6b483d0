/**
 * Checks that a broker reports disk corruption.
 *
 * A broker must refuse to start if the files that store its votes, its identity or its peers'
 * identities are corrupted, because it could otherwise vote twice. The error must say that the
 * files are damaged.
 *
 * If the corruption has made a replica fail, the broker must report that failure at the end of the
 * simulation.
 */
import { Checker } from './checker-base-class.ts';

export class DamageIsReported extends Checker {
  /**
   * Called when a broker has started. `corrupted` lists the corrupted files that should have
   * prevented the start. The check fails unless the list is empty.
   */
  started(broker: number, corrupted: readonly string[]): void {
    this.countCheck();
    if (corrupted.length === 0) return;
    this.broken(`broker ${broker} starts, and ${corrupted.join(' and ')} is damaged`);
  }

  /**
   * Called when a broker has failed to start. If any files are `corrupted`, the failure must be a
   * deliberate refusal (`isRefusal`), and its message must report the damage.
   */
  refused(
    broker: number,
    corrupted: readonly string[],
    why: { text: string; isRefusal: boolean },
  ): void {
    this.countCheck();
    if (corrupted.length === 0 || (why.isRefusal && why.text.includes('damaged'))) return;
    this.broken(`broker ${broker} does not call ${corrupted.join(' and ')} damaged: ${why.text}`);
  }

  /**
   * Adds to this checker's count of completed checks at the end of the run. `problems` is the
   * number of problems that the damaged broker reported correctly.
   */
  ended(problems: number): void {
    this.countCheck(problems);
  }
}
