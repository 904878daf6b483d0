/**
 * The `archive` commands, which monitor, verify, repair and purge the cluster's backup.
 */
import { Option, type Command } from 'commander';
import { countOf, showBytes, showDuration } from '../../base/format-units.ts';
import { listLoads } from '../../broker/admin-operations/list-loads.ts';
import {
  expectedOf,
  repairArchive,
  resetArchive,
  resetBucket,
} from '../../broker/admin-operations/reset-archive.ts';
import { showTopicPartition, type TopicPartition } from '../../model/topic-partition.ts';
import type { ObjectStore } from '../../platform/object-store.ts';
import { parseTopicPartition } from '../option-value-parsers.ts';
import { purgeArchive } from '../archive-purge.ts';
import { describeRepair } from '../archive-repair-text.ts';
import { CliError } from '../cli-error.ts';
import { addYesOption, confirm, isInteractive, type ConfirmOptions } from '../confirm.ts';
import { printNotice } from '../output/stdout.ts';
import type { Column } from '../output/table.ts';
import {
  addFormatOption,
  addReadingOptions,
  changeCluster,
  printJson,
  printResult,
  printRows,
  printStep,
  readFromCluster,
  type FormatOption,
  type ReadingOptions,
} from '../output-options.ts';
import { ArchiveReader } from '../restore/archive-reader.ts';
import { checkArchive, type CheckedPartition } from '../restore/verify-archive-checksums.ts';
import {
  addSourceOptions,
  withStore,
  type SourceOptions,
} from '../restore/archive-location-options.ts';
import type { ArchiveStatus } from '../../api/archive-status.ts';
import { restoreCommandOf } from '../../features/archive/format/forgotten-topics.ts';
import { withCluster } from '../connect/broker-urls.ts';
import type { UseBroker } from '../connect/cluster-client.ts';
import { isBrokerError, mayReadAgain, retrying, retryingAtStart } from '../connect/retry-rules.ts';
import { showPartitions } from '../../api/views/group-diagnostic-finding.ts';

type RepairOptions = ReadingOptions & ConfirmOptions & { readonly dryRun?: boolean };
type StatusRow = Partial<ArchiveStatus> & { readonly nodeId: number };

const REPAIR_MS_MAX = 30 * 60_000;

const STATUS_COLUMNS: readonly Column<StatusRow>[] = [
  { head: 'BROKER', cell: (row) => row.nodeId },
  { head: 'PARTITIONS', cell: (row) => row.partitions },
  { head: 'ARCHIVED', cell: (row) => shown(row.archivedBytes, showBytes) },
  { head: 'BEHIND', cell: (row) => (row.lagMs === 0 ? '0 s' : shown(row.lagMs, showDuration)) },
  { head: 'CATALOG AGE', cell: (row) => shown(row.catalogAgeMs, showDuration) },
  { head: 'URL', cell: (row) => row.url },
];

const CHECK_COLUMNS: readonly Column<CheckedPartition>[] = [
  { head: 'PARTITION', cell: showTopicPartition },
  { head: 'START', cell: (row) => row.startOffset },
  { head: 'END', cell: (row) => row.endOffset },
  { head: 'SIZE', cell: (row) => shown(row.bytes, showBytes) },
  { head: 'RESULT', cell: (row) => row.problem ?? 'ok' },
];

export function registerArchive(program: Command): void {
  const archive = program.command('archive').description('monitor and verify the backup');
  addReadingOptions(
    archive.command('status').description('show how far the archive is behind on each broker'),
  ).action(status);
  addFormatOption(
    addSourceOptions(
      archive.command('check').description('download an archive and verify it; needs no cluster'),
    ).option('--topic <name>', 'check only this topic'),
  ).action(check);
  addYesOption(
    addReadingOptions(
      archive
        .command('repair')
        .description(
          'resume stopped uploads, and set aside the archived records that the log does not have',
        )
        .argument(
          '[topic/partition]',
          'default: all whose archive differs from the log',
          parseTopicPartition,
        )
        .option('--dry-run', 'only show what would be set aside'),
    ),
  ).action(repair);
  addYesOption(
    addReadingOptions(
      archive
        .command('reset')
        .description('discard the archive of a partition, and upload its log again')
        .argument('[topic/partition]', undefined, parseTopicPartition)
        .option('--bucket', 'instead, start a new archive at the remote.storage.url of the brokers')
        .addOption(new Option('--dry-run', 'only show what would be dropped').conflicts('bucket')),
    ),
  ).action(reset);
  addYesOption(
    addFormatOption(
      addSourceOptions(
        archive
          .command('purge')
          .description(
            'erase the deleted records of a topic now, instead of after remote.delete.delay.ms',
          )
          .argument('<topic>'),
      ),
    ),
  ).action(purge);
}

function shown(value: number | undefined, show: (value: number) => string): string | undefined {
  return value === undefined ? undefined : show(value);
}

async function status(options: ReadingOptions): Promise<void> {
  const answers = await readFromCluster(options, (broker) => broker.ask(listLoads, {}));
  const rows = answers.map(({ nodeId, ...answer }): StatusRow => {
    if ('problem' in answer)
      return { nodeId, problem: { text: `does not respond: ${answer.problem}` } };
    return { nodeId, ...(answer.own.archive ?? { problem: { text: 'does not use the archive' } }) };
  });
  if (rows.every(({ url }) => url === undefined)) {
    throw new CliError('This cluster has no archive.', 'set remote.storage.url on every broker.');
  }
  await printRows(
    options.format,
    STATUS_COLUMNS,
    rows.toSorted((a, b) => a.nodeId - b.nodeId),
  );
  const problems = rows.flatMap(({ nodeId, problem }) =>
    problem === undefined ? [] : `Broker ${nodeId} ${problem.text.replace(/\.$/, '')}.`,
  );
  for (const problem of problems) printNotice(problem);
  if (problems.length > 0) throw new CliError('The archive is not healthy.');
}

async function check(
  options: SourceOptions & Pick<ReadingOptions, 'format'> & { readonly topic?: string },
): Promise<void> {
  const { catalogMs, partitions, forgotten, generations } = await withStore(
    options,
    async (store) => {
      const source = await ArchiveReader.find(store, options.clusterId);
      return {
        ...(await checkArchive(source, options.topic)),
        generations: await source.generations(),
      };
    },
  );
  await printRows(options.format, CHECK_COLUMNS, partitions);
  for (const partition of partitions) {
    for (const { from, to } of partition.gaps ?? []) {
      printNotice(
        `Retention deleted offsets ${from} to ${to - 1} of ${showTopicPartition(partition)} before they were uploaded.`,
      );
    }
  }
  for (const one of forgotten) {
    printNotice(
      `The cluster's metadata has lost the topic ${one.name ?? one.topicId}, or partitions of it. To get the records back: ${restoreCommandOf(one, options.from)}`,
    );
  }
  for (const { url } of generations)
    printNotice(`${url} has records that a repair has set aside; "restore --from" reads them.`);
  printNotice(`The newest catalog is from ${new Date(catalogMs).toISOString()}.`);
  const failed = partitions.filter(({ problem }) => problem !== undefined);
  if (failed.length === 0) return;
  const damaged = failed.filter((one) => !one.isBehind);
  if (damaged.length === 0) {
    throw new CliError(
      `The archive of ${countOf(failed.length, 'partition')} is behind.`,
      'find out why with: npx flotilla archive status',
    );
  }
  throw new CliError(
    `The archive of ${countOf(damaged.length, 'partition')} is damaged.`,
    'put the objects back, or see the repair that drops the least with: npx flotilla cluster health',
  );
}

async function repair(tp: TopicPartition | undefined, options: RepairOptions): Promise<void> {
  const results = await withCluster(options, async (client) => {
    // A repair is safe to repeat, and its copy can take longer than one request.
    const use: UseBroker = (call) =>
      retrying(() => client.use(call), retryingAtStart(mayReadAgain));
    const plans = [];
    for (const one of tp === undefined ? await divergedPartitions(use) : [tp]) {
      const plan = await use((broker) =>
        broker.ask(repairArchive, { ...one, mode: 'plan-repair' }),
      );
      await printStep(options, describeRepair(showTopicPartition(one), plan));
      plans.push({ ...one, plan, isDone: false });
    }
    const needed = plans.filter(({ plan }) => plan.kind !== 'none');
    if (plans.length === 0) await printStep(options, 'No archive differs from its log.');
    if (needed.length === 0 || options.dryRun === true) return plans;
    await confirm(
      `Repair the archive of ${showPartitions(needed.map(showTopicPartition))}?`,
      options,
    );
    for (const one of needed) {
      const request = { topic: one.topic, partition: one.partition, mode: 'repair' } as const;
      await retrying(() => use((broker) => broker.ask(repairArchive, request)), {
        giveUpAfterMs: REPAIR_MS_MAX,
        mayRepeat: (error) => isBrokerError(error) && error.errorName === 'REQUEST_TIMED_OUT',
      });
      one.isDone = true;
      await printStep(
        options,
        `Repaired the archive of ${showTopicPartition(one)}. Its leader is uploading again.`,
      );
    }
    return plans;
  });
  await printJson(options, tp === undefined ? results : results[0]!);
}

async function divergedPartitions(use: UseBroker): Promise<TopicPartition[]> {
  const loads = await use((broker) => broker.ask(listLoads, {}));
  const names = loads.flatMap((load) => ('own' in load && load.own.archive?.diverged) || []);
  return names.toSorted().map((name) => parseTopicPartition(name));
}

async function reset(
  tp: TopicPartition | undefined,
  options: RepairOptions & { readonly bucket?: boolean },
): Promise<void> {
  if ((tp === undefined) !== (options.bucket === true)) {
    throw new CliError('Name either a partition or --bucket.');
  }
  if (tp === undefined) {
    await confirm(
      'Start a new archive? Tiered topics lose the records that are only in the old one.',
      options,
    );
    await changeCluster(options, (broker) => broker.ask(resetBucket, {}));
    return printResult(
      options,
      { isDone: true },
      'The controller has started a new archive at its remote.storage.url.',
    );
  }
  const name = showTopicPartition(tp);
  const request = { ...tp, mode: 'plan-reset' } as const;
  const plan = await changeCluster(options, (broker) => broker.ask(repairArchive, request));
  await printStep(options, describeRepair(name, plan));
  if (options.dryRun === true) return printJson(options, { ...tp, plan, isDone: false });
  await confirm(
    `Discard the archive of ${name}? Consumers lose the records that are only in the archive.`,
    options,
  );
  const confirmed = { ...tp, ...(isInteractive(options) && expectedOf(plan)) };
  await changeCluster(options, (broker) => broker.ask(resetArchive, confirmed));
  await printResult(
    options,
    { ...tp, plan, isDone: true },
    `Discarded the archive of ${name}. Its leader is uploading the log again.`,
  );
}

async function purge(
  topic: string,
  options: SourceOptions & ConfirmOptions & FormatOption,
): Promise<void> {
  let objects = 0;
  const erase = async (store: ObjectStore): Promise<void> => {
    const source = await ArchiveReader.find(store, options.clusterId);
    const ask = isInteractive(options)
      ? (question: string) => confirm(question, { ...options, target: `Archive: ${store.url}` })
      : undefined;
    for await (const step of purgeArchive(store, source, topic, ask)) {
      objects += step.objects;
      await printStep(options, step.text);
    }
  };
  await withStore(options, erase, { mayDelete: true });
  await printJson(options, { topic, objects });
}
