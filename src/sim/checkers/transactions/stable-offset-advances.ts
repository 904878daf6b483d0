/**
 * Checks that no transaction blocks readers forever. Soon after the last fault and the last
 * timeout, every replica's last stable offset equals its high watermark, no group has a pending
 * offset, and no coordinator has an open transaction.
 */
import { Checker } from '../checker-base-class.ts';

/**
 * How long transactions may stay open after the producers have stopped. This covers the producers'
 * longest transaction timeout, plus several elections.
 */
const STABLE_MS_MAX = 15_000;

export class StableOffsetAdvances extends Checker {
  /**
   * Called `waitedMs` after the last producer stopped. `problem` describes what is still open or
   * pending, and is undefined if nothing is.
   */
  waited(waitedMs: number, problem: string | undefined): void {
    this.countCheck();
    if (problem === undefined || waitedMs <= STABLE_MS_MAX) return;
    this.broken(`${STABLE_MS_MAX} ms after the last producer, ${problem}`);
  }
}
