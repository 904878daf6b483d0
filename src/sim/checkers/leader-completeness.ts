/**
 * Checks Leader Completeness (Raft, Figure 3): a leader has every entry that was committed before
 * its term.
 *
 * The check runs whenever a replica becomes leader, and covers only entries committed in earlier
 * terms. For example, a delayed vote can elect a leader for term 5 after term 6 has begun. That
 * leader does not need to have the entries of term 6.
 */
import { isAtOrBefore, isBefore, showPosition } from '../../model/log-position.ts';
import { Checker, type Tally } from './checker-base-class.ts';
import type { CommittedRuns, LogView } from './committed-runs.ts';

export class LeaderCompleteness extends Checker {
  private readonly partitions: ReadonlyMap<string, CommittedRuns>;

  constructor(tally: Tally, partitions: ReadonlyMap<string, CommittedRuns>) {
    super(tally);
    this.partitions = partitions;
  }

  elected(partition: string, broker: number, log: LogView): void {
    const known = this.partitions.get(partition);
    this.countCheck(known?.runs.length ?? 0);
    if (known === undefined) return;
    const end = known.endBeforeTerm(log.currentTerm);
    for (const run of known.runs) {
      const to = isBefore(run.to, end) ? run.to : end;
      const has = isAtOrBefore(to, log.base.position) || log.termAt(to) === known.termAt(to);
      if (!has) {
        this.broken(
          `${broker} leads term ${log.currentTerm} of ${partition} and lacks ${showPosition(to)}^${run.term}`,
        );
      }
      if (isAtOrBefore(end, run.to)) return;
    }
  }
}
