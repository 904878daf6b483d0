/** `restore`: copies an archive, or one topic of it, into a running cluster. */
import { setTimeout as sleep } from 'node:timers/promises';
import { InvalidArgumentError, Option, type Command } from 'commander';
import type { BrokerApi, ShareApi } from '../../api/broker-api.ts';
import { messageOf } from '../../base/error-message.ts';
import { countOf, showBytes } from '../../base/format-units.ts';
import { dateInUtc, EPOCH_SECONDS_MIN, parseTime } from '../../model/time.ts';
import { collectSetting } from '../option-value-parsers.ts';
import { CliError } from '../cli-error.ts';
import { addYesOption, confirm } from '../confirm.ts';
import { sourceOf } from '../restore/own-archive.ts';
import { withCluster } from '../connect/broker-urls.ts';
import type { ClusterClient } from '../connect/cluster-client.ts';
import { mayReadAgain, retrying, retryingAtStart } from '../connect/retry-rules.ts';
import { printNotice } from '../output/stdout.ts';
import { renderTable, type Column } from '../output/table.ts';
import { ArchiveReader } from '../restore/archive-reader.ts';
import type { RestoreJob } from '../restore/restore-context.ts';
import { showAccess } from '../restore/restore-entries.ts';
import { restore, type RestoreSummary } from '../restore/restore.ts';
import {
  previewRestore,
  type PartitionPreview,
  type RestorePreview,
} from '../restore/restore-preview.ts';
import {
  addSourceOptions,
  withStore,
  type SourceOptions,
} from '../restore/archive-location-options.ts';
import { addReadingOptions, printResult, type ReadingOptions } from '../output-options.ts';

interface RestoreOptions extends ReadingOptions, Omit<SourceOptions, 'from'> {
  readonly from?: string;
  readonly topic?: string;
  readonly as?: string;
  readonly catalog?: number;
  readonly at?: { readonly atMs: number; readonly isRelative: boolean };
  readonly partialTransactions?: boolean;
  readonly newestOffsets?: boolean;
  readonly access?: boolean;
  readonly dryRun?: boolean;
  readonly yes?: boolean;
  readonly skipDamaged?: boolean;
  readonly config?: Readonly<Record<string, string>>;
}

const PARTITION_COLUMNS: readonly Column<PartitionPreview>[] = [
  { head: 'TOPIC', cell: (row) => row.topic },
  { head: 'PARTITION', cell: (row) => row.partition },
  { head: 'START', cell: (row) => row.startOffset },
  { head: 'END', cell: (row) => row.endOffset },
  { head: 'SIZE', cell: (row) => showBytes(row.bytes) },
  { head: 'DAMAGED', cell: (row) => row.damage.join(', ') },
];

const RETRY_MS_MAX = 120_000;
const PROGRESS_EVERY_MS = 5000;
const WAIT_NOTICE_EVERY_MS = 20_000;

export function registerRestore(program: Command): void {
  const command = addReadingOptions(
    addSourceOptions(
      program
        .command('restore')
        .description('copy a backup into a running cluster, with the same offsets'),
      "with --topic, the cluster's own",
    )
      .option('--topic <name>', 'restore only this topic, by name or ID; it may have been deleted')
      .option('--as <name>', 'give that topic another name')
      .addOption(
        new Option(
          '--at <time>',
          'restore the last archived state before this time, such as 2026-01-31T12:00Z or 2026-01-31 (UTC)',
        )
          .argParser((text) => ({ atMs: parseRestoreTime(text), isRelative: isRelative(text) }))
          .conflicts('catalog'),
      )
      .option(
        '--catalog <time>',
        'use the topics and offsets of this time, but the current records',
        parseRestoreTime,
      )
      .option(
        '--config <key=value>',
        'override a config of the restored topics; repeatable',
        collectSetting,
      )
      .option('--skip-damaged', 'leave out damaged records, and list their offsets')
      .option(
        '--newest-offsets',
        'do not rewind groups and transactions for a partition whose archive is behind',
      )
      .option(
        '--partial-transactions',
        'also restore the last transactions, which may be incomplete',
      )
      .addOption(
        new Option(
          '--access',
          'in a repeated restore, add missing users, ACLs and quotas again',
        ).conflicts('topic'),
      )
      .option('--dry-run', 'show what would be restored, and change nothing'),
  );
  addYesOption(command).action(run);
}

function parseRestoreTime(text: string): number {
  // A small number is more likely an offset than a time in 1970.
  const isOffset = Number(text) < EPOCH_SECONDS_MIN;
  const timeMs = isOffset ? undefined : parseTime(dateInUtc(text), Date.now());
  if (timeMs !== undefined) return timeMs;
  throw new InvalidArgumentError('It must be a time such as 2026-01-31T12:00Z or 15m (ago).');
}

function isRelative(text: string): boolean {
  const nowMs = Date.now();
  return parseTime(dateInUtc(text), nowMs) !== parseTime(dateInUtc(text), nowMs + 1000);
}

async function run(options: RestoreOptions): Promise<void> {
  const { topic, as, catalog: catalogMs, config: configs } = options;
  if (as !== undefined && topic === undefined) {
    throw new CliError('--as renames one topic.', 'name that topic with --topic.');
  }
  const request = {
    topic,
    as,
    catalogMs,
    configs,
    ...options.at,
    keepsPartialTransactions: options.partialTransactions,
    repeatsAccess: options.access,
    skipsDamaged: options.skipDamaged,
    usesNewestOffsets: options.newestOffsets,
  };
  const result = await withStore(await sourceOf(options), (store) =>
    withCluster(options, async (client) => {
      const { clusterId } = await retrying(
        () => client.use((broker) => broker.describeCluster()),
        retryingAtStart(mayReadAgain),
      );
      const [ignored, preferred] = topic === undefined ? [clusterId] : [undefined, clusterId];
      const job: RestoreJob = {
        source: await ArchiveReader.find(store, options.clusterId, ignored, preferred),
        use: retryingCalls(client),
        warn: (sentence) => printNotice(`Warning: ${sentence}`),
        confirm: (question) => confirm(question, { ...options, refused: 'Nothing was changed.' }),
        now: Date.now,
        sleep,
        progress: progressPrinter(),
      };
      return await (options.dryRun === true ? previewRestore : restore)(job, request);
    }),
  );
  const text = 'partitions' in result ? showPreview(result) : showSummary(result);
  await printResult(options, result, text);
  if (!('partitions' in result) && result.mayLack !== undefined) {
    throw new CliError(
      `The restore has finished, but it may be incomplete. ${result.mayLack}`,
      'send again what the applications wrote last.',
    );
  }
  const isChosenTime = (options.at ?? catalogMs) !== undefined;
  if ('partitions' in result || result.omittedRecords === 0 || isChosenTime) return;
  throw new CliError(
    `The restore has finished, but the archive holds ${countOf(result.omittedRecords, 'record')} of later transactions that it left out.`,
    'use the topics as they are, or copy those records too with: --topic NAME --as NAME-all --partial-transactions',
  );
}

/** Every request of a restore is safe to repeat. One that takes long says what it is waiting for. */
export function retryingCalls(client: Pick<ClusterClient, 'use'>): RestoreJob['use'] {
  let printedAtMs = -Infinity;
  return async (call) => {
    let reason = 'It has not responded yet.';
    const timer = setInterval(() => {
      if (performance.now() - printedAtMs < WAIT_NOTICE_EVERY_MS) return;
      printedAtMs = performance.now();
      printNotice(`Waiting for the cluster. ${reason} See: npx flotilla cluster health`);
    }, PROGRESS_EVERY_MS);
    try {
      return await retrying(
        () => client.use((broker: BrokerApi) => call(broker as BrokerApi & ShareApi)),
        {
          giveUpAfterMs: RETRY_MS_MAX,
          mayRepeat: (error) => {
            reason = messageOf(error);
            return mayReadAgain(error);
          },
        },
      );
    } finally {
      clearInterval(timer);
    }
  };
}

function progressPrinter(): RestoreJob['progress'] {
  let printedAtMs = performance.now();
  return (doneBytes, totalBytes) => {
    if (performance.now() - printedAtMs < PROGRESS_EVERY_MS) return;
    printedAtMs = performance.now();
    printNotice(`Restored ${showBytes(doneBytes)} of ${showBytes(totalBytes)}.`);
  };
}

function showSummary(summary: RestoreSummary): string {
  const { catalogMs, topics, skippedTopics, bytes, groups, scheduledRecords } = summary;
  const skipped = `Skipped ${countOf(skippedTopics, 'topic')} that an earlier run had restored.\n`;
  const omitted = `Left out ${countOf(summary.omittedRecords, 'record')} of later transactions, which the archive may have only in part.\n`;
  const access = showAccess(summary);
  const lost = `Skipped ${countOf(summary.skippedRanges, 'damaged range')}; the warnings list the offsets.\n`;
  return (
    `Restored ${countOf(topics, 'topic')}${summary.as === undefined ? '' : ` as ${summary.as}`} (${showBytes(bytes)}), the offsets of ${countOf(groups, 'group')} ` +
    `and ${countOf(scheduledRecords, 'scheduled record')} from the catalog of ${new Date(catalogMs).toISOString()}.\n` +
    (access === undefined ? '' : `Added ${access}.\n`) +
    (topics > 0 && (groups > 0 || summary.omittedRecords > 0) ? showPoint(summary) : '') +
    (summary.omittedRecords > 0 ? omitted : '') +
    (skippedTopics > 0 ? skipped : '') +
    (summary.skippedRanges > 0 ? lost : '')
  );
}

function showPoint({ catalogMs, pointMs, isBeforeUncut }: RestoreSummary | RestorePreview): string {
  if (pointMs === catalogMs) return '';
  const why =
    isBeforeUncut === true
      ? 'the brokers could not record a later transaction cut'
      : 'later records are not all archived';
  return `Group offsets and transactions are as of ${new Date(pointMs).toISOString()}, because ${why}.\n`;
}

function showPreview(preview: RestorePreview): string {
  const { catalogMs, topics, partitions, groups } = preview;
  const offsets = groups.flatMap(({ groupId, offsets: own }) =>
    own.map((one) => ({ groupId, ...one })),
  );
  const groupTable = renderTable<(typeof offsets)[number]>(
    [
      { head: 'GROUP', cell: (row) => row.groupId },
      { head: 'TOPIC', cell: (row) => row.topic },
      { head: 'PARTITION', cell: (row) => row.partition },
      { head: 'OFFSET', cell: (row) => row.offset },
      { head: 'NEWEST', cell: (row) => row.newest },
    ],
    offsets,
  );
  const access = showAccess(preview);
  const bytes = partitions.reduce((sum, one) => sum + one.bytes, 0);
  return (
    `${renderTable(PARTITION_COLUMNS, partitions)}\n` +
    (offsets.length > 0 ? `${groupTable}\n` : '') +
    `Would restore ${countOf(topics, 'topic')} (${showBytes(bytes)}) and the offsets of ${countOf(groups.length, 'group')} ` +
    `from the catalog of ${new Date(catalogMs).toISOString()}. Nothing was changed.\n` +
    (access === undefined ? '' : `Would add ${access}.\n`) +
    (preview.omittedRecords > 0
      ? `Would leave out ${countOf(preview.omittedRecords, 'record')} of later transactions, which --partial-transactions includes.\n`
      : '') +
    showPoint(preview)
  );
}
