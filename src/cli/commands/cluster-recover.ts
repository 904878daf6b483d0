/** `flotilla cluster recover`: continues with the replicas that survived the loss of a majority. */
import type { Command } from 'commander';
import { setTimeout as sleep } from 'node:timers/promises';
import type { LostPartition, RecoveryPlan } from '../../api/recovery-plan.ts';
import { showImportStall } from '../../api/views/archive-wait.ts';
import { countOf, showDuration } from '../../base/format-units.ts';
import { recoverCluster } from '../../broker/admin-operations/recover-cluster.ts';
import { discardAdvice } from '../../model/discard-advice.ts';
import { NODE_ID_MAX, nodeId, type NodeId } from '../../model/ids.ts';
import { showTopicPartition } from '../../model/topic-partition.ts';
import { CliError } from '../cli-error.ts';
import { confirm } from '../confirm.ts';
import { withCluster, resolveBrokerUrls } from '../connect/broker-urls.ts';
import { mayReadAgain, retrying } from '../connect/retry-rules.ts';
import { parseDuration, parseInteger } from '../option-value-parsers.ts';
import { addReadingOptions, readFromCluster, type ReadingOptions } from '../output-options.ts';
import { printNotice, writeOutput } from '../output/stdout.ts';
import { withCommandName } from '../output/command-name.ts';
import { renderJson, renderTable, type Column, oneLine } from '../output/table.ts';
import { isLoginRejected } from '../../client/login/password-logins.ts';
import { ConnectionFactory } from '../connect/connection-factory.ts';
import { objectionTo, requireLost, unfencedOf, type Identify } from '../lost-brokers.ts';
import { endBySignal } from '../../nodejs/exit-by-signal.ts';
import { messageOf } from '../../base/error-message.ts';

interface RecoverOptions extends ReadingOptions {
  readonly yes?: boolean;
  readonly dryRun?: boolean;
  readonly lost?: readonly NodeId[];
  readonly archiveWait?: number;
}

const POLL_MS = 200;
const CONTACT_MS_MAX = 10_000;
/** How long the recovery may go on without an import, and without giving any partition a leader. */
const STALL_MS_MAX = 120_000;
const REMINDER_MS = 60_000;

const CONTINUES = 'The brokers finish a recovery that they have stored.';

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
        'the lost brokers, such as 1,2; fails if others are down too. Required to give up a survivor of the last recovery, or to continue from a partial copy',
        (text) => text.split(',').map((id) => nodeId(parseInteger(0, NODE_ID_MAX)(id))),
      )
      .option(
        '--archive-wait <duration>',
        'how long to wait for an archive that makes no progress, such as 1h, or 0 to go on without it; also changes a recovery that is under way (default: 90s)',
        parseDuration,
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
    requireLost(plan, cluster, resolveBrokerUrls(options).urls, (url) =>
      identify(url, cluster.clusterId, options),
    );
  if (isNeeded) await check();
  const objection = isNeeded ? objectionTo(plan, options.lost) : undefined;
  if (objection && options.lost) throw objection;
  if (!isJson)
    await writeOutput(withCommandName(isNeeded ? showPlan(plan, options) : showNothing(plan)));
  if (isNeeded && options.archiveWait !== undefined) {
    const others = plan.survivors.filter(
      (id) => !plan.archives?.some(({ broker }) => broker === id),
    );
    if (others.length > 0)
      printNotice(`--archive-wait has no effect on ${brokersOf(others)}: it needs an archive.`);
  }
  if (!isNeeded || options.dryRun === true) {
    if (isJson) await writeOutput(renderJson(plan));
    if (objection) printNotice(`${objection.message} Next: ${objection.next}`);
    return;
  }
  if (objection) throw objection;
  const lost = options.lost ?? plan.lost;
  if (!isUnderWay(plan) && options.yes !== true) {
    const refused = 'Nothing was changed.';
    if (!process.stdin.isTTY) throw new CliError(refused, 'confirm the recovery with --yes.');
    const what =
      unfencedOf(plan).length === 0 ? 'the damaged replicas' : brokersOf(unfencedOf(plan));
    await confirm(`Give up ${what}, with every record that no survivor has?`, {
      ...options,
      refused,
    });
    // The question may have been open for a long time.
    await check();
  }
  // Only the broker that stores the decision reports each recovered partition.
  const result = await watch(lost, { ...options, broker: [survivorUrl] });
  await writeOutput(
    isJson ? renderJson(result) : withCommandName(showResult(result, unfencedOf(plan))),
  );
  for (const notice of skippedImports(result)) printNotice(notice);
  if (result.partitionCount === 0) return;
  throw new CliError(
    `${countOf(result.partitionCount, 'partition')} could not be recovered.`,
    'repair or stop the broker that is named above, then run the same command again.',
  );
}

function readPlan(options: RecoverOptions) {
  return readFromCluster(options, async (broker) => {
    const [plan, cluster] = await Promise.all([
      broker.ask(recoverCluster, {}),
      broker.describeCluster(),
    ]);
    return { survivorUrl: broker.url, plan, cluster };
  });
}

/** True if the decision is stored already, so that the command only watches. */
function isUnderWay(plan: RecoveryPlan): boolean {
  return plan.isUnfinished && unfencedOf(plan).length === 0;
}

async function identify(
  url: string,
  clusterId: string,
  options: RecoverOptions,
): ReturnType<Identify> {
  const factory = new ConnectionFactory(options);
  // A broker without a controller cannot check a password, but it still rejects having none.
  const opening = factory
    .connect([url], () => clusterId)
    .catch(() => factory.connectWithoutLogin(url));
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

/** The first request stores the decision, and repeating it reports the progress. */
function watch(lost: readonly NodeId[], options: RecoverOptions): Promise<RecoveryPlan> {
  process.once('SIGINT', () => {
    printNotice(`Stopped watching. ${CONTINUES} See: npx flotilla cluster health`);
    endBySignal();
  });
  const shown = new Set<string>();
  const mayRepeat = (error: unknown): boolean => {
    if (!mayReadAgain(error)) return false;
    const reason = oneLine(messageOf(error));
    if (!shown.has(reason)) printNotice(`Waiting: ${reason}`);
    shown.add(reason);
    return true;
  };
  return withCluster(options, async (client) => {
    const recovered = new Map<string, LostPartition>();
    let endsBefore = '';
    let archiveWaitMs = options.archiveWait;
    const stalledAtMs = new Map<NodeId, number>();
    for (let progressMs = performance.now(); performance.now() - progressMs < STALL_MS_MAX;) {
      const plan = await retrying(
        () => client.use((broker) => broker.ask(recoverCluster, { lost, archiveWaitMs })),
        { giveUpAfterMs: STALL_MS_MAX, mayRepeat },
      );
      // The survivors have stored it. Sending it again would undo a later command's choice.
      archiveWaitMs = undefined;
      if (plan.isStored)
        printNotice('The recovery is stored, and the brokers finish it by themselves.');
      const before = recovered.size;
      for (const row of plan.recovered) recovered.set(showTopicPartition(row), row);
      if (!plan.isUnfinished) return { ...plan, recovered: [...recovered.values()] };
      const ends = plan.partitions.map(({ endOffset }) => endOffset).join();
      const { archives = [] } = plan;
      for (const { broker, stall } of archives) {
        const isDue = performance.now() - (stalledAtMs.get(broker) ?? -Infinity) >= REMINDER_MS;
        if (stall === undefined || !isDue) continue;
        printNotice(`Broker ${broker} ${oneLine(showImportStall(stall))}.`);
        stalledAtMs.set(broker, performance.now());
      }
      const isImporting = archives.some(({ imports }) => imports > 0);
      if (isImporting || recovered.size > before || ends !== endsBefore)
        progressMs = performance.now();
      endsBefore = ends;
      await sleep(POLL_MS);
    }
    throw new CliError(
      `Some partitions still have no leader. ${CONTINUES}`,
      'find out why with: npx flotilla cluster health',
    );
  });
}

function lossOf(row: LostPartition): string {
  const { broker, endOffset, nextOffset, archiveEnd, obstacle, isPartial } = row;
  if (obstacle !== undefined) return `not recovered: ${obstacle}`;
  if (archiveEnd !== undefined) return `offsets from ${archiveEnd}, where the archive ends`;
  if (broker === undefined || (endOffset === 0 && nextOffset === undefined))
    return 'all records; it restarts empty';
  const partial = isPartial ? '; only a partial copy is left' : '';
  if (endOffset === undefined)
    return `${isPartial ? 'any records' : 'its newest records'}${partial}`;
  const read = nextOffset === undefined ? '' : `; a group had read up to ${nextOffset - 1}`;
  return `offsets from ${endOffset}${partial}${read}`;
}

function showNothing({ lost }: RecoveryPlan): string {
  const text = 'Every partition has a majority, so there is nothing to recover.\n';
  if (lost.length === 0) return text;
  return `${text}To replace ${brokersOf(lost)}: npx flotilla broker replace ${lost[0]} NEW-ID\n`;
}

function showPlan(plan: RecoveryPlan, { archiveWait }: RecoverOptions): string {
  const { survivors, fenced = [], partitions, partitionCount, ageMs, archiveProblem } = plan;
  const { forgottenTopics = [], forgottenConfigs = [] } = plan;
  const more = partitionCount - partitions.length;
  const lost = plan.lost.filter((id) => !fenced.includes(id));
  const earlier = fenced.length === 0 ? '' : ` Given up earlier: ${brokersOf(fenced)}.`;
  const lines = [
    `Surviving: ${brokersOf(survivors)}. Unreachable: ${lost.length === 0 ? 'none' : brokersOf(lost)}.${earlier}\n`,
    ageMs === undefined ? '' : `The last contact with them was about ${showDuration(ageMs)} ago.\n`,
    plan.isUnfinished ? 'A recovery is under way.\n' : '',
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
    showArchiveWait(plan, archiveWait),
    '\nRecords and topics that only the unreachable brokers have are lost, even if they were acknowledged.\n',
    lost.length === 0
      ? ''
      : 'These brokers can never rejoin with their data. Start any that still has its disk instead.\n',
  ];
  return lines.join('');
}

function showArchiveWait(plan: RecoveryPlan, chosenMs: number | undefined): string {
  const { archives: [first] = [], archiveProblem, partitionCount } = plan;
  if (first === undefined || partitionCount === 0) return '';
  const waitMs = chosenMs ?? first.waitMs;
  const start = archiveProblem === undefined ? '\n' : '';
  const how =
    waitMs === 0
      ? 'does not wait for an archive that makes no progress'
      : `waits up to ${showDuration(waitMs)} for an archive that makes no progress`;
  return `${start}The recovery ${how}, and then goes on without the records that are only there. --archive-wait changes that.\n`;
}

function skippedImports({ archives = [] }: RecoveryPlan): string[] {
  return archives.flatMap(({ broker, skipped }) =>
    skipped === undefined
      ? []
      : `Broker ${broker} recovered ${countOf(skipped.count, 'partition')} without the archive: ${oneLine(skipped.reason)}. Any newer records are still there. When the archive works, this says how to get them: npx flotilla cluster health`,
  );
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

function showResult(
  { lost, recovered, partitions }: RecoveryPlan,
  givenUp: readonly NodeId[],
): string {
  const example = givenUp[0] ?? lost[0];
  const rows = [...recovered, ...partitions];
  return [
    rows.length === 0 ? '' : `\n${renderTable(COLUMNS, rows)}`,
    showTransactions(recovered),
    `\nRecovered ${countOf(recovered.length, 'partition')}.`,
    lost.length === 0
      ? '\n'
      : ` They have too few replicas until you replace ${brokersOf(lost)}.\nIf a disk still exists, ${discardAdvice(example)}, which first shows what it holds.\nThen start a broker in the place of each. Without seeds, join it and run: npx flotilla broker replace ${example} NEW-ID\n`,
  ].join('');
}

function brokersOf(ids: readonly NodeId[]): string {
  return `${ids.length === 1 ? 'broker' : 'brokers'} ${ids.join(', ')}`;
}
