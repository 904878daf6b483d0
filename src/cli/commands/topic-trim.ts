/** `topic trim` deletes the oldest records of a topic, like Kafka's DeleteRecords. */
import { InvalidArgumentError, type Command } from 'commander';
import type { BrokerApi, ListOffsetsRequest } from '../../api/broker-api.ts';
import { countOf } from '../../base/format-units.ts';
import { shellOperand } from '../../base/shell-quoting.ts';
import { deleteRecords, listLoads, flushArchive } from '../../broker/admin-operation-registry.ts';
import { parsePosition } from '../../model/position.ts';
import { dateInUtc } from '../../model/time.ts';
import { showTopicPartition, type TopicPartition } from '../../model/topic-partition.ts';
import { CliError } from '../cli-error.ts';
import { addYesOption, confirm, type ConfirmOptions } from '../confirm.ts';
import { isBrokerError } from '../connect/cluster-client.ts';
import { findTopic } from '../find-topic.ts';
import { parsePartition } from '../option-value-parsers.ts';
import {
  addReadingOptions,
  changeCluster,
  printJson,
  printResult,
  printStep,
  readFromCluster,
  type ReadingOptions,
} from '../output-options.ts';
import { printNotice } from '../output/stdout.ts';
import { renderTable, type Column } from '../output/table.ts';

type Cutoff =
  | { readonly kind: 'offset'; readonly offset: number }
  | { readonly kind: 'timestamp'; readonly timestampMs: number };

interface TrimOptions extends ReadingOptions, ConfirmOptions {
  readonly before: Cutoff;
  readonly partition?: number;
}

interface Trim extends TopicPartition {
  readonly startOffset: number;
  readonly beforeOffset: number;
  readonly endOffset: number;
}

const COLUMNS: readonly Column<Trim>[] = [
  { head: 'PARTITION', cell: showTopicPartition },
  { head: 'START', cell: (trim) => trim.startOffset },
  { head: 'NEW-START', cell: (trim) => trim.beforeOffset },
  { head: 'END', cell: (trim) => trim.endOffset },
];
const LOOKUPS_AT_ONCE = 32;
const CLOCK_SKEW_MS_MAX = 60_000;

export function registerTrim(topic: Command): void {
  const command = topic
    .command('trim')
    .description('delete the records of a topic before an offset or a time')
    .argument('<name>')
    .requiredOption(
      '--before <offset|time>',
      'the first offset to keep, or a time such as 2026-01-31T12:00Z, 2026-01-31 (UTC) or 7d (ago)',
      parseCutoff,
    )
    .option('--partition <n>', 'trim only this partition (default: all)', parsePartition);
  addReadingOptions(addYesOption(command)).action(run);
}

function parseCutoff(text: string): Cutoff {
  const position = parsePosition(dateInUtc(text), Date.now());
  if (position?.kind === 'offset') return position;
  if (position?.kind === 'time') {
    const { timestampMs } = position;
    // A mistyped year would delete every record.
    if (timestampMs > Date.now() + CLOCK_SKEW_MS_MAX)
      throw new InvalidArgumentError('It must not be in the future.');
    return { kind: 'timestamp', timestampMs };
  }
  throw new InvalidArgumentError(
    'It must be an offset, or a time such as 2026-01-31T12:00Z or 7d (ago).',
  );
}

async function run(name: string, options: TrimOptions): Promise<void> {
  const { topicId, trims, isExcluded } = await readFromCluster(options, (broker) =>
    plan(broker, name, options),
  );
  if (trims.length === 0)
    return printResult(options, [], `Topic ${name} has no records before that point.`);
  await printStep(options, renderTable(COLUMNS, trims));
  printNotice(
    isExcluded
      ? 'This cannot be undone: remote.log.copy.disable keeps the topic out of the backup.'
      : await readFromCluster(options, (broker) => prepareUndo(broker, name, trims)),
  );
  await confirm(`Delete ${recordsIn(trims)} of topic ${name}?`, options);
  const partitions = trims.map(({ partition, beforeOffset }) => ({ partition, beforeOffset }));
  const kept = await changeCluster(options, (broker) =>
    broker.ask(deleteRecords, { topic: name, topicId, partitions }),
  );
  const failed = new Set(kept.map(({ partition }) => partition));
  const done = trims.filter(({ partition }) => !failed.has(partition));
  if (done.length > 0) await printStep(options, `Deleted ${recordsIn(done)} of topic ${name}.`);
  await printJson(options, done);
  if (kept.length === 0) return;
  for (const { partition, reason } of kept) printNotice(`${name}/${partition}: ${reason}`);
  throw new CliError(`The trim did not finish in ${countOf(kept.length, 'partition')}.`);
}

async function plan(broker: BrokerApi, name: string, { before, partition }: TrimOptions) {
  const topic = await findTopic(broker, name, partition);
  const entries = await broker.describeTopicConfig(name);
  const configs = new Map(entries.map((entry) => [entry.name, entry.value]));
  if (configs.get('cleanup.policy') === 'compact') {
    throw new CliError(
      `Topic ${name} cannot be trimmed, because its cleanup.policy is compact.`,
      'delete keys with tombstones, or set cleanup.policy=compact,delete.',
    );
  }
  const wanted = partition === undefined ? topic.partitions : [{ partition }];
  const trims: Trim[] = [];
  for (let first = 0; first < wanted.length; first += LOOKUPS_AT_ONCE) {
    const lookups = wanted
      .slice(first, first + LOOKUPS_AT_ONCE)
      .map((one) => trimOf(broker, { topic: name, partition: one.partition }, before));
    trims.push(...(await Promise.all(lookups)));
  }
  // Treating such an offset as the end would let a typo empty the topic.
  const short = trims.find(({ beforeOffset, endOffset }) => beforeOffset > endOffset);
  if (short !== undefined) {
    throw new CliError(
      `${showTopicPartition(short)} ends at offset ${short.endOffset}, before ${short.beforeOffset}. Nothing was deleted.`,
      'give a lower offset or a time, or choose one partition with --partition.',
    );
  }
  return {
    topicId: topic.topicId!,
    trims: trims.filter(({ startOffset, beforeOffset }) => beforeOffset > startOffset),
    isExcluded: configs.get('remote.log.copy.disable') === 'true',
  };
}

async function trimOf(broker: BrokerApi, tp: TopicPartition, before: Cutoff): Promise<Trim> {
  const lookUp = async (at: ListOffsetsRequest['at']) =>
    (await broker.listOffsets({ ...tp, at })).offset;
  const startOffset = (await lookUp({ kind: 'earliest' }))!;
  // Look up the end before the time, so that records written in between are kept.
  const endOffset = (await lookUp({ kind: 'latest' }))!;
  const beforeOffset =
    before.kind === 'offset'
      ? before.offset
      : Math.min((await lookUp(before)) ?? endOffset, endOffset);
  return { ...tp, startOffset, beforeOffset, endOffset };
}

/** Archives the records that are about to be deleted, and says how to get them back. */
async function prepareUndo(broker: BrokerApi, topic: string, trims: readonly Trim[]) {
  // A user who may delete records need not be allowed to describe the cluster.
  const loads = await broker.ask(listLoads, {}).catch((error: unknown) => {
    if (isBrokerError(error) && !error.retriable) return undefined;
    throw error;
  });
  const [url] = loads?.flatMap((load) => ('own' in load && load.own.archive?.url) || []) ?? [];
  if (loads !== undefined && url === undefined)
    return 'This cannot be undone: the cluster has no backup.';
  const topics = `--topic ${shellOperand(topic)} --as ${shellOperand(`${topic}-before`)}`;
  const commandAt = (atMs: number): string =>
    `npx flotilla restore --from ${url === undefined ? 'URL' : shellOperand(url)} ${topics} --at ${new Date(atMs).toISOString()}`;
  try {
    const partitions = trims.map(({ partition }) => partition);
    const atMs = await broker.ask(flushArchive, { topic, partitions });
    return `The backup keeps these records for remote.delete.delay.ms, a day by default. To get them back: ${commandAt(atMs)}`;
  } catch (error) {
    // A trim may be what frees a full disk, so it has to work without the bucket.
    if (!isBrokerError(error)) throw error;
    if (loads === undefined)
      return 'Only a backup can undo this; check it with: npx flotilla archive status';
    // The archive dates the trim by the brokers' median clock. A later time would not undo it.
    const times = loads.flatMap((load) => ('own' in load && load.own.timeMs) || []);
    const nowMs = times.toSorted((a, b) => a - b)[(times.length - 1) >> 1] ?? Date.now();
    return `Warning: the newest records are not in the backup, so deleting them cannot be undone. ${error.message} To get the others back within remote.delete.delay.ms: ${commandAt(nowMs)}`;
  }
}

/** Transaction markers and compacted records also take up offsets, so this is an upper bound. */
function recordsIn(trims: readonly Trim[]): string {
  const offsets = trims.reduce((sum, trim) => sum + trim.beforeOffset - trim.startOffset, 0);
  return `up to ${countOf(offsets, 'record')}`;
}
