/**
 * State Machine Safety (Raft, Figure 3): all servers apply the same entry at each position.
 *
 * The check runs whenever a replica's commit index advances. If another replica has already
 * committed that position, both replicas must have the same term at that position.
 */
import { isAtOrBefore, isBefore, showPosition } from '../../model/log-position.ts';
import { Checker, type Tally } from './checker-base-class.ts';
import { CommittedRuns, type LogView } from './committed-runs.ts';

export class StateMachineSafety extends Checker {
  private readonly partitions: Map<string, CommittedRuns>;

  /** This checker fills in `partitions`, and other checkers may read it. */
  constructor(tally: Tally, partitions: Map<string, CommittedRuns>) {
    super(tally);
    this.partitions = partitions;
  }

  committed(partition: string, broker: number, log: LogView): void {
    this.countCheck();
    const known = this.partitions.getOrInsertComputed(partition, () => new CommittedRuns());
    if (isBefore(known.end, log.base.position)) {
      this.broken(
        `${partition} of ${broker} begins at ${showPosition(log.base.position)}, and nobody committed that`,
      );
    }
    const at = isAtOrBefore(log.commitIndex, known.end) ? log.commitIndex : known.end;
    const own = isBefore(at, log.base.position) ? undefined : log.termAt(at);
    const expected = known.termAt(at);
    if (own !== undefined && own !== expected) {
      this.broken(
        `${partition} at ${showPosition(at)} was committed of term ${expected}, and ${broker} has term ${own}`,
      );
    }
    if (isBefore(known.end, log.commitIndex)) known.extend(log);
  }
}
