/** `flotilla cluster recover`: continues with the replicas that survived the loss of a majority. */
import type { Command } from 'commander';
import { setTimeout as sleep } from 'node:timers/promises';
import type { LostPartition, RecoveryPlan } from '../../api/recovery-plan.ts';
import { countOf } from '../../base/format-units.ts';
import { recoverCluster } from '../../broker/admin-operation-registry.ts';
import { NODE_ID_MAX, nodeId, type NodeId } from '../../model/ids.ts';
import { showTopicPartition } from '../../model/topic-partition.ts';
import { CliError } from '../cli-error.ts';
import { confirm } from '../confirm.ts';
import { withCluster } from '../connect/broker-urls.ts';
import { mayReadAgain, retrying } from '../connect/cluster-client.ts';
import { parseInteger } from '../option-value-parsers.ts';
import { addReadingOptions, readFromCluster, type ReadingOptions } from '../output-options.ts';
import { writeOutput } from '../output/stdout.ts';
import { withCommandName } from '../output/command-name.ts';
import { renderJson, renderTable, type Column } from '../output/table.ts';

interface RecoverOptions extends ReadingOptions {
  readonly yes?: boolean;
  readonly dryRun?: boolean;
  readonly lost?: readonly NodeId[];
}

const POLL_MS = 200;
/** How long the recovery may go on without giving any partition a leader. */
const STALL_MS_MAX = 120_000;

const COLUMNS: readonly Column<LostPartition>[] = [
  { head: 'PARTITION', cell: showTopicPartition },
  { head: 'FROM-BROKER', cell: ({ broker }) => broker },
  { head: 'MAY-BE-LOST', cell: lossOf },
];

export function registerRecover(cluster: Command): void {
  addReadingOptions(
    cluster
      .command('recover')
      .description(
        'continue with the surviving replicas after a majority is lost for good; may lose records',
      )
      .option(
        '--lost <ids>',
        'the lost brokers, such as 1,2; fails if others are down too',
        (text) => text.split(',').map((id) => nodeId(parseInteger(0, NODE_ID_MAX)(id))),
      )
      .option('--dry-run', 'show what may be lost, and change nothing')
      .option('-y, --yes', 'skip the confirmation; required without a terminal'),
  ).action(recover);
}

async function recover(options: RecoverOptions): Promise<void> {
  const isJson = options.format === 'json';
  const plan = await readFromCluster(options, (broker) => broker.ask(recoverCluster, {}));
  const isNeeded = plan.partitionCount > 0 || plan.isUnfinished;
  if (!isJson) await writeOutput(withCommandName(isNeeded ? showPlan(plan) : showNothing(plan)));
  if (!isNeeded || options.dryRun === true) {
    if (isJson) await writeOutput(renderJson(plan));
    return;
  }
  if (options.yes !== true && !(process.stdin.isTTY && process.stderr.isTTY)) {
    throw new CliError('Nothing was changed.', 'confirm the recovery with --yes.');
  }
  const lost = options.lost ?? plan.lost;
  await confirm(`Give up ${lost.length === 0 ? 'the damaged replicas' : brokersOf(lost)}?`, {
    ...options,
    refused: 'Nothing was changed.',
  });
  const result = await runToEnd(lost, options);
  await writeOutput(isJson ? renderJson(result) : withCommandName(showResult(result)));
  if (result.partitionCount === 0) return;
  throw new CliError(
    `${countOf(result.partitionCount, 'partition')} could not be recovered.`,
    'repair or stop the broker that is named above, then run the same command again.',
  );
}

function runToEnd(lost: readonly NodeId[], options: RecoverOptions): Promise<RecoveryPlan> {
  return withCluster(options, async (client) => {
    const recovered = new Map<string, LostPartition>();
    for (let progressMs = performance.now(); performance.now() - progressMs < STALL_MS_MAX;) {
      // Each step is safe to repeat.
      const plan = await retrying(
        () => client.use((broker) => broker.ask(recoverCluster, { lost })),
        {
          giveUpAfterMs: STALL_MS_MAX,
          mayRepeat: mayReadAgain,
        },
      );
      if (!plan.isUnfinished) return { ...plan, recovered: [...recovered.values()] };
      const before = recovered.size;
      for (const row of plan.recovered) recovered.set(showTopicPartition(row), row);
      if (recovered.size > before) progressMs = performance.now();
      await sleep(POLL_MS);
    }
    throw new CliError(
      'The recovery has not finished: some partitions still have no leader.',
      'find out why with "npx flotilla cluster health", then run the same command again.',
    );
  });
}

function lossOf({ broker, endOffset, nextOffset, obstacle }: LostPartition): string {
  if (obstacle !== undefined) return `not recovered: ${obstacle}`;
  if (broker === undefined || (endOffset === 0 && nextOffset === undefined)) return 'all records';
  if (endOffset === undefined) return 'its newest records';
  const read = nextOffset === undefined ? '' : `; a group had read up to ${nextOffset - 1}`;
  return `offsets from ${endOffset}${read}`;
}

function showNothing({ lost }: RecoveryPlan): string {
  const text = 'Every partition has a majority, so there is nothing to recover.\n';
  if (lost.length === 0) return text;
  return `${text}To replace ${brokersOf(lost)}: npx flotilla broker replace ${lost[0]} NEW-ID\n`;
}

function showPlan({ survivors, lost, partitions, partitionCount }: RecoveryPlan): string {
  const more = partitionCount - partitions.length;
  const lines = [
    `Surviving: ${brokersOf(survivors)}. Unreachable: ${lost.length === 0 ? 'none' : brokersOf(lost)}.\n`,
    partitionCount === 0 ? 'An earlier recovery has not finished.\n' : '',
    partitionCount === 0 ? '' : `\n${renderTable(COLUMNS, partitions)}`,
    more === 0 ? '' : `And ${more} more.\n`,
    '\nRecords that only the unreachable brokers have are lost, even if they were acknowledged.\n',
    lost.length === 0
      ? ''
      : 'These brokers can never rejoin with their data. Start any that still has its disk instead.\n',
  ];
  return lines.join('');
}

function showResult({ lost, recovered, partitions }: RecoveryPlan): string {
  const rows = [...recovered, ...partitions];
  return [
    rows.length === 0 ? '' : `\n${renderTable(COLUMNS, rows)}`,
    `\nRecovered ${countOf(recovered.length, 'partition')}.`,
    lost.length === 0
      ? '\n'
      : ` They have too few replicas until you replace ${brokersOf(lost)}.\nStart each with an empty directory. Without seeds, join it and run: npx flotilla broker replace ${lost[0]} NEW-ID\n`,
  ].join('');
}

function brokersOf(ids: readonly NodeId[]): string {
  return `${ids.length === 1 ? 'broker' : 'brokers'} ${ids.join(', ')}`;
}
