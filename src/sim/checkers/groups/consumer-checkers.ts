/** The checkers of groups with the new consumer protocol. */
import type { CoverageCounts } from '../coverage-counts.ts';
import { GroupConverges } from './group-converges.ts';
import { OneOwnerPerEpoch } from './one-owner-per-epoch.ts';
import { OnlyOwnersCommit } from './only-owners-commit.ts';

export class ConsumerCheckers {
  readonly oneOwnerPerEpoch: OneOwnerPerEpoch;
  readonly onlyOwnersCommit: OnlyOwnersCommit;
  readonly converges: GroupConverges;

  constructor(tallies: CoverageCounts, isDue: boolean) {
    const tallyOf = (checker: string) => {
      if (!isDue) tallies.excuse(checker);
      return tallies.of(checker);
    };
    this.oneOwnerPerEpoch = new OneOwnerPerEpoch(tallyOf('OneOwnerPerEpoch'));
    this.onlyOwnersCommit = new OnlyOwnersCommit(tallyOf('OnlyOwnersCommit'));
    this.converges = new GroupConverges(tallyOf('GroupConverges'));
  }
}
