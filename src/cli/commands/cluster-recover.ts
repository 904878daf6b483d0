/** `flotilla cluster recover`: continues with the replicas that survived the loss of a majority. */
import type { Command } from 'commander';
import { setTimeout as sleep } from 'node:timers/promises';
import type { LostPartition, RecoveryPlan } from '../../api/recovery-plan.ts';
import { countOf, showDuration } from '../../base/format-units.ts';
import { recoverCluster } from '../../broker/admin-operation-registry.ts';
import { NODE_ID_MAX, nodeId, type NodeId } from '../../model/ids.ts';
import { showTopicPartition } from '../../model/topic-partition.ts';
import { CliError } from '../cli-error.ts';
import { confirm } from '../confirm.ts';
import { withCluster, resolveBrokerUrls } from '../connect/broker-urls.ts';
import { mayReadAgain, retrying } from '../connect/cluster-client.ts';
import { parseInteger } from '../option-value-parsers.ts';
import { addReadingOptions, readFromCluster, type ReadingOptions } from '../output-options.ts';
import { printNotice, writeOutput } from '../output/stdout.ts';
import { withCommandName } from '../output/command-name.ts';
import { renderJson, renderTable, type Column, oneLine } from '../output/table.ts';
import { ConnectionFactory, isLoginRejected } from '../connect/connection-factory.ts';
import { requireLost, type Identify } from '../lost-brokers.ts';

interface RecoverOptions extends ReadingOptions {
  readonly yes?: boolean;
  readonly dryRun?: boolean;
  readonly lost?: readonly NodeId[];
}

const POLL_MS = 200;
const JOIN_POLL_MS = 1000;
const JOIN_MS_MAX = 30_000;
const CONTACT_MS_MAX = 10_000;
/** How long the recovery may go on without giving any partition a leader or archived records. */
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
  const { survivorUrl, plan, cluster } = await readPlan(options);
  const isNeeded = plan.partitionCount > 0 || plan.isUnfinished;
  const check = () =>
    requireLost(plan, cluster, resolveBrokerUrls(options).urls, (url) => identify(url, options));
  if (isNeeded) await check();
  if (isNeeded && options.lost) requireNamed(plan, options.lost);
  if (!isJson) await writeOutput(withCommandName(isNeeded ? showPlan(plan) : showNothing(plan)));
  if (!isNeeded || options.dryRun === true) {
    if (isJson) await writeOutput(renderJson(plan));
    return;
  }
  if (options.yes !== true && !process.stdin.isTTY) {
    throw new CliError('Nothing was changed.', 'confirm the recovery with --yes.');
  }
  const lost = options.lost ?? plan.lost;
  await confirm(
    `Give up ${lost.length === 0 ? 'the damaged replicas' : brokersOf(lost)}, with every record that no survivor has?`,
    {
      ...options,
      refused: 'Nothing was changed.',
    },
  );
  // The question may have been open for a long time.
  if (options.yes !== true) await check();
  // Replacements join during the recovery at the other URLs, and have no metadata at first.
  const result = await runToEnd(lost, { ...options, broker: [survivorUrl] });
  await writeOutput(isJson ? renderJson(result) : withCommandName(showResult(result)));
  if (result.partitionCount === 0) return;
  throw new CliError(
    `${countOf(result.partitionCount, 'partition')} could not be recovered.`,
    'repair or stop the broker that is named above, then run the same command again.',
  );
}

/** After an interruption, a replacement that has registered but not yet connected looks lost. */
async function readPlan(options: RecoverOptions) {
  let deadlineMs: number | undefined;
  for (;;) {
    const result = await readFromCluster(options, async (broker) => {
      const [plan, cluster] = await Promise.all([
        broker.ask(recoverCluster, {}),
        broker.describeCluster(),
      ]);
      return { survivorUrl: broker.url, plan, cluster };
    });
    const { isUnfinished, contacts = [], fenced = [] } = result.plan;
    const lost = [...fenced, ...(options.lost ?? [])];
    const absent = contacts.map((one) => one.nodeId).filter((id) => !lost.includes(id));
    if (!isUnfinished || absent.length === 0) return result;
    if (deadlineMs === undefined) {
      deadlineMs = performance.now() + JOIN_MS_MAX;
      printNotice(
        `Waiting up to ${showDuration(JOIN_MS_MAX)} for ${brokersOf(absent)}, which may still be joining.`,
      );
    }
    if (performance.now() >= deadlineMs) return result;
    await sleep(JOIN_POLL_MS);
  }
}

/** The broker would keep waiting for the others if `named` has a broker of an earlier recovery. */
function requireNamed({ contacts = [] }: RecoveryPlan, named: readonly NodeId[]): void {
  const others = contacts.map((one) => one.nodeId).filter((id) => !named.includes(id));
  if (others.length === 0) return;
  throw new CliError(
    `Broker ${others.join(', ')} cannot be reached either, so nothing was changed.`,
    'start it, or add it to --lost.',
  );
}

async function identify(url: string, options: RecoverOptions): ReturnType<Identify> {
  const factory = new ConnectionFactory(options);
  // A broker without a controller cannot check a password, but it still rejects having none.
  const opening = factory.connect([url]).catch(() => factory.connectWithoutLogin(url));
  const describing = opening.then(
    (connection) => connection.describeCluster(),
    (error: unknown) => (isLoginRejected(error) ? ('rejected' as const) : undefined),
  );
  const found = await Promise.race([
    describing.catch(() => 'rejected' as const),
    sleep(CONTACT_MS_MAX, undefined, { ref: false }),
  ]);
  opening.then((connection) => connection.close()).catch(() => undefined);
  return found;
}

function runToEnd(lost: readonly NodeId[], options: RecoverOptions): Promise<RecoveryPlan> {
  return withCluster(options, async (client) => {
    const recovered = new Map<string, LostPartition>();
    let endsBefore = '';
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
      const ends = plan.partitions.map(({ endOffset }) => endOffset).join();
      if (recovered.size > before || ends !== endsBefore) progressMs = performance.now();
      endsBefore = ends;
      await sleep(POLL_MS);
    }
    throw new CliError(
      'The recovery has not finished: some partitions still have no leader.',
      'find out why with "npx flotilla cluster health", then run the same command again.',
    );
  });
}

function lossOf({ broker, endOffset, nextOffset, archiveEnd, obstacle }: LostPartition): string {
  if (obstacle !== undefined) return `not recovered: ${obstacle}`;
  if (archiveEnd !== undefined) return `offsets from ${archiveEnd}, where the archive ends`;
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

function showPlan(plan: RecoveryPlan): string {
  const { survivors, lost, partitions, partitionCount, ageMs, archiveProblem } = plan;
  const { forgottenTopics = [], forgottenConfigs = [] } = plan;
  const more = partitionCount - partitions.length;
  const lines = [
    `Surviving: ${brokersOf(survivors)}. Unreachable: ${lost.length === 0 ? 'none' : brokersOf(lost)}.\n`,
    ageMs === undefined ? '' : `The last contact with them was about ${showDuration(ageMs)} ago.\n`,
    partitionCount === 0 ? 'An earlier recovery has not finished.\n' : '',
    partitionCount === 0 ? '' : `\n${renderTable(COLUMNS, partitions)}`,
    more === 0 ? '' : `And ${more} more.\n`,
    forgottenTopics.length === 0
      ? ''
      : `\nThe surviving metadata lacks these topics, or partitions of them, which stay in the archive: ${forgottenTopics.join(', ')}.\n`,
    forgottenConfigs.length === 0
      ? ''
      : `\nThe archive keeps more records than the surviving metadata would, so the recovery sets these configs: ${forgottenConfigs.join(', ')}.\n`,
    showEntries(plan),
    plan.hasTransactions ? showTransactions(partitions) : '',
    archiveProblem === undefined
      ? ''
      : `\nThe archive cannot be read, so its newer records may not come back: ${oneLine(archiveProblem)}.\n`,
    '\nRecords and topics that only the unreachable brokers have are lost, even if they were acknowledged.\n',
    lost.length === 0
      ? ''
      : 'These brokers can never rejoin with their data. Start any that still has its disk instead.\n',
  ];
  return lines.join('');
}

function showEntries({ forgottenEntries = [], keepsEntries }: RecoveryPlan): string {
  if (forgottenEntries.length === 0) return '';
  const intro = keepsEntries
    ? 'The archive differs from the surviving metadata, but does not say which is newer. If it is the archive, make these changes yourself'
    : 'The archive is newer than the surviving metadata, so the recovery makes these changes';
  return `\n${intro}:\n${forgottenEntries.map((one) => `  ${oneLine(one)}\n`).join('')}`;
}

/** A survivor that has restarted knows its open transactions only once the recovery has begun. */
function showTransactions(partitions: readonly LostPartition[]): string {
  const lines = partitions.flatMap(
    ({ openTransactions = [], endOffset = 0, archiveEnd, ...tp }) => [
      ...openTransactions.map(
        (one) =>
          `  ${showTopicPartition(tp)}: that of producer ${one.producerId}, open since offset ${one.firstOffset}\n`,
      ),
      ...(archiveEnd === undefined
        ? []
        : [
            `  ${showTopicPartition(tp)}: the last ones in offsets ${endOffset} to ${archiveEnd - 1}, which come from the archive\n`,
          ]),
    ],
  );
  return lines.length === 0 ? '' : `\nThese transactions may be partial:\n${lines.join('')}`;
}

function showResult({ lost, recovered, partitions }: RecoveryPlan): string {
  const rows = [...recovered, ...partitions];
  return [
    rows.length === 0 ? '' : `\n${renderTable(COLUMNS, rows)}`,
    showTransactions(recovered),
    `\nRecovered ${countOf(recovered.length, 'partition')}.`,
    lost.length === 0
      ? '\n'
      : ` They have too few replicas until you replace ${brokersOf(lost)}.\nIf a disk still exists, first save its records with "npx flotilla log export".\nThen start each with an empty directory, unless its replacement is already running. Without seeds, join it and run: npx flotilla broker replace ${lost[0]} NEW-ID\n`,
  ].join('');
}

function brokersOf(ids: readonly NodeId[]): string {
  return `${ids.length === 1 ? 'broker' : 'brokers'} ${ids.join(', ')}`;
}
