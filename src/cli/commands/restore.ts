/** `restore`: copies an archive, or one topic of it, into a running cluster. */
import { InvalidArgumentError, type Command } from 'commander';
import type { BrokerApi, ShareApi } from '../../api/broker-api.ts';
import { countOf, showBytes } from '../../base/format-units.ts';
import { collectSetting } from '../option-value-parsers.ts';
import { CliError } from '../cli-error.ts';
import { addBrokerOption, withCluster, type BrokerOption } from '../connect/broker-urls.ts';
import { mayReadAgain, retrying, retryingAtStart } from '../connect/cluster-client.ts';
import { printNotice, writeOutput } from '../output/non-blocking-stdout-writer.ts';
import { ArchiveSource } from '../restore/archive-reader.ts';
import type { RestoreJob } from '../restore/restore-context.ts';
import { restore, type RestoreSummary } from '../restore/restore-cluster-from-archive.ts';
import {
  addSourceOptions,
  withStore,
  type SourceOptions,
} from '../restore/archive-location-options.ts';

interface RestoreOptions extends BrokerOption, SourceOptions {
  readonly topic?: string;
  readonly as?: string;
  readonly catalog?: number;
  readonly skipDamaged?: boolean;
  readonly config?: Readonly<Record<string, string>>;
}

const RETRY_MS_MAX = 120_000;
const PROGRESS_EVERY_MS = 5000;

export function registerRestore(program: Command): void {
  addBrokerOption(
    addSourceOptions(
      program
        .command('restore')
        .description('copy a backup into a running cluster, with the same offsets'),
    )
      .option('--topic <name>', 'restore only this topic, which may have been deleted')
      .option('--as <name>', 'give that topic another name')
      .option(
        '--catalog <time>',
        'use the topics and offsets of this time, such as 2026-01-31T12:00Z',
        parseTime,
      )
      .option(
        '--config <key=value>',
        'override a config of the restored topics; repeatable',
        collectSetting,
      )
      .option('--skip-damaged', 'leave out damaged records, and list their offsets'),
  ).action(run);
}

function parseTime(text: string): number {
  const timeMs = /^\d{4}-\d\d-\d\d/.test(text) ? Date.parse(text) : Number.NaN;
  if (!Number.isNaN(timeMs)) return timeMs;
  throw new InvalidArgumentError('It must be a time such as 2026-01-31T12:00Z.');
}

async function run(options: RestoreOptions): Promise<void> {
  const { topic, as, catalog: catalogMs, config: configs } = options;
  if (as !== undefined && topic === undefined) {
    throw new CliError('--as renames one topic.', 'name that topic with --topic.');
  }
  const summary = await withStore(options, (store) =>
    withCluster(options, async (client) => {
      const { clusterId } = await retrying(
        () => client.use((broker) => broker.describeCluster()),
        retryingAtStart(mayReadAgain),
      );
      const ignored = topic === undefined ? clusterId : undefined;
      const job: RestoreJob = {
        source: await ArchiveSource.find(store, options.clusterId, ignored),
        // Every request of a restore is safe to repeat.
        use: (call) =>
          retrying(() => client.use((broker) => call(broker as BrokerApi & ShareApi)), {
            giveUpAfterMs: RETRY_MS_MAX,
            mayRepeat: mayReadAgain,
          }),
        warn: (sentence) => printNotice(`Warning: ${sentence}`),
        progress: progressPrinter(),
      };
      return restore(job, { topic, as, catalogMs, configs, skipsDamaged: options.skipDamaged });
    }),
  );
  await writeOutput(showSummary(summary));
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
  const lost = `Skipped ${countOf(summary.skippedRanges, 'damaged range')}; the warnings list the offsets.\n`;
  return (
    `Restored ${countOf(topics, 'topic')} (${showBytes(bytes)}), the offsets of ${countOf(groups, 'group')} ` +
    `and ${countOf(scheduledRecords, 'scheduled record')} from the catalog of ${new Date(catalogMs).toISOString()}.\n` +
    (skippedTopics > 0 ? skipped : '') +
    (summary.skippedRanges > 0 ? lost : '')
  );
}
