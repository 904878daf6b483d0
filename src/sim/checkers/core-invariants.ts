/**
 * Checks the invariants of each Raft core (src/raft/invariants.ts) inside complete brokers. The
 * unit tests check them after every step. This checker only samples, because collecting the state
 * of a core costs more than running one step of it.
 */
import type { RaftDescription } from '../../raft/describe.ts';
import { checkState } from '../../raft/invariants.ts';
import { Checker } from './checker-base-class.ts';

const TURNS_PER_CHECK = 16;

export class CoreInvariants extends Checker {
  private turns = 0;

  turned(name: string, raft: { describe(): RaftDescription }): void {
    this.turns += 1;
    if (this.turns % TURNS_PER_CHECK !== 0) return;
    this.countCheck();
    try {
      checkState(raft);
    } catch (error) {
      this.broken(`${name}: ${String(error)}`);
    }
  }
}
