/**
 * Checks Election Safety (Raft, Figure 3): no term has two leaders. Two leaders in one term would
 * give different entries the same position and term, which breaks everything that relies on terms.
 * The check runs whenever a replica becomes leader. The checker remembers the leader of each term
 * across broker restarts.
 */
import { Checker } from './checker-base-class.ts';

export class ElectionSafety extends Checker {
  private readonly leaders = new Map<string, Map<number, number>>();

  elected(partition: string, term: number, broker: number): void {
    this.countCheck();
    const ofTerm = this.leaders.getOrInsertComputed(partition, () => new Map());
    const known = ofTerm.get(term);
    if (known !== undefined && known !== broker) {
      this.broken(`${known} and ${broker} lead term ${term} of ${partition}`);
    }
    ofTerm.set(term, broker);
  }
}
