/** `cluster balance`, `cluster moves` and `cluster upgrade`. */
import type { Command } from 'commander';
import { finalizeUpgrade } from '../../broker/admin-operations/finalize-upgrade.ts';
import { BALANCE_REASON } from '../../metadata/reassignment-reasons.ts';
import { planBalance } from '../../metadata/plan-replica-balancing.ts';
import { CliError } from '../cli-error.ts';
import {
  addMoveOptions,
  addWatchOptions,
  startMoves,
  readPlacement,
  type MoveOptions,
} from '../reassignments/start-reassignments.ts';
import { showRacks } from '../reassignments/rack-placement-warnings.ts';
import {
  MOVING_EXIT_CODE,
  showMoves,
  watchMoves,
  type WatchOptions,
} from '../reassignments/watch-reassignments.ts';
import {
  addReadingOptions,
  changeCluster,
  printJson,
  printResult,
  readFromCluster,
  type ReadingOptions,
} from '../output-options.ts';
import { readUpgradeState, readVersionState } from '../rolling-upgrade-progress.ts';

export function registerClusterMoves(cluster: Command): void {
  addMoveOptions(
    cluster
      .command('balance')
      .description('spread replicas and preferred leaders over all racks and brokers'),
  ).action(async (options: MoveOptions) => {
    const found = await readPlacement(options);
    showRacks(found);
    const moves = planBalance(found.placements, found.eligibleBrokers);
    await startMoves(moves, BALANCE_REASON, options);
    await printJson(options, { moves });
  });
  addWatchOptions(
    addReadingOptions(
      cluster
        .command('moves')
        .description(
          `show partitions that are moving; while there are any, exit with code ${MOVING_EXIT_CODE}`,
        ),
    ),
  ).action(async (options: WatchOptions & { readonly watch?: boolean }) => {
    if (options.watch === true) {
      await watchMoves(options);
      return printJson(options, { count: 0, moves: [] });
    }
    const { count, shown: moves, obstacle } = await showMoves(options);
    await printJson(options, { count, moves, obstacle });
    if (count > 0) process.exitCode = MOVING_EXIT_CODE;
  });
  addReadingOptions(
    cluster
      .command('upgrade')
      .description('show the versions of the brokers, or finish an upgrade')
      .option(
        '--finalize',
        'enable features that older brokers do not support; older brokers can then no longer join',
      ),
  ).action(async (options: ReadingOptions & { readonly finalize?: boolean }) => {
    if (options.finalize === true)
      await changeCluster(options, (broker) => broker.ask(finalizeUpgrade, { isAutomatic: false }));
    const [byLevel, byVersion] = await readFromCluster(options, (broker) =>
      Promise.all([readUpgradeState(broker), readVersionState(broker)]),
    );
    const { sentence, older } = byLevel.older.length > 0 ? byLevel : (byVersion ?? byLevel);
    // Check for brokers on the older version even if the finalize request succeeded. A metadata
    // leader that itself runs the older version finds nothing to finalize, so it reports success.
    if (options.finalize === true && byLevel.older.length > 0)
      throw new CliError(
        sentence,
        'restart every broker with the new version, then run this command again.',
      );
    await printResult(
      options,
      { olderBrokers: older, unaskedBrokers: byVersion?.unasked, canFinalize: byLevel.canFinish },
      sentence,
    );
  });
}
