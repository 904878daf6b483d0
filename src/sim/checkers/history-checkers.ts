/** The checkers for the responses that the clients of one partition receive. */
import { AckedNeverLost } from './acked-never-lost.ts';
import { GroupDeliversAll } from './group-delivers-all.ts';
import { HighWatermarkMonotone } from './high-watermark-monotone.ts';
import { NoDuplicate, type Origin } from './no-duplicate.ts';
import { NoPhantomRead } from './no-phantom-read.ts';
import { ServedBatchesAreValid } from './served-batches-are-valid.ts';
import { OffsetDense } from './offset-dense.ts';
import { OffsetStable } from './offset-stable.ts';
import type { CoverageCounts } from './coverage-counts.ts';

export class HistoryCheckers {
  readonly ackedNeverLost: AckedNeverLost;
  readonly offsetDense: OffsetDense;
  readonly offsetStable: OffsetStable;
  readonly noPhantomRead: NoPhantomRead;
  readonly noDuplicate: NoDuplicate;
  readonly highWatermark: HighWatermarkMonotone;
  readonly servedBatches: ServedBatchesAreValid;
  readonly groupDeliversAll: GroupDeliversAll;

  constructor(
    tallies: CoverageCounts,
    options: {
      readonly partition: string;
      readonly mayLosePrefix: boolean;
      readonly originOf: (value: string) => Origin | undefined;
    },
  ) {
    const { partition } = options;
    this.ackedNeverLost = new AckedNeverLost(tallies.of('AckedNeverLost'), partition);
    this.offsetDense = new OffsetDense(tallies.of('OffsetDense'), options);
    this.offsetStable = new OffsetStable(tallies.of('OffsetStable'), partition);
    this.noPhantomRead = new NoPhantomRead(tallies.of('NoPhantomRead'), partition);
    this.noDuplicate = new NoDuplicate(tallies.of('NoDuplicate'), options);
    this.highWatermark = new HighWatermarkMonotone(tallies.of('HighWatermarkMonotone'), partition);
    this.groupDeliversAll = new GroupDeliversAll(tallies.of('GroupDeliversAll'), options);
    this.servedBatches = new ServedBatchesAreValid(tallies.of('ServedBatchesAreValid'));
  }
}
