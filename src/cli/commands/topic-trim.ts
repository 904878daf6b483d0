/** `topic trim` deletes the oldest records of a topic, like Kafka's DeleteRecords. */
import { InvalidArgumentError, type Command } from 'commander';
import type { BrokerApi, ListOffsetsRequest } from '../../api/broker-api.ts';
import { countOf, showBytes } from '../../base/format-units.ts';
import { deleteRecords } from '../../broker/admin-operations/delete-records.ts';
import { partitionSizes } from '../../broker/admin-operations/describe-topic-sizes.ts';
import { parsePosition } from '../../model/position.ts';
import { protectionIn } from '../../model/protection.ts';
import { dateInUtc } from '../../model/time.ts';
import { showTopicPartition, type TopicPartition } from '../../model/topic-partition.ts';
import { CliError } from '../cli-error.ts';
import { addYesOption, confirm, type ConfirmOptions } from '../confirm.ts';
import { isBrokerError } from '../connect/retry-rules.ts';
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
import { protectedError } from '../protection.ts';
import { prepareUndo } from '../restore/undo.ts';
import { renderTable, type Column } from '../output/table.ts';

type Cutoff =
  | { readonly kind: 'end' }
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
      'the first offset to keep, a time such as 2026-01-31T12:00Z, 2026-01-31 (UTC) or 7d (ago), or end to delete every record',
      parseCutoff,
    )
    .option('--partition <n>', 'trim only this partition (default: all)', parsePartition);
  addReadingOptions(addYesOption(command)).action(run);
}

function parseCutoff(text: string): Cutoff {
  const position = parsePosition(dateInUtc(text), Date.now());
  // These are aliases of `end` elsewhere, but "before last" reads as if the last record were kept.
  if (/^(?:last|latest|newest)$/i.test(text))
    throw new InvalidArgumentError('It is ambiguous. To delete every record, use end.');
  if (position?.kind === 'offset' || position?.kind === 'end') return position;
  if (position?.kind === 'time') {
    const { timestampMs } = position;
    // A mistyped year would delete every record.
    if (timestampMs > Date.now() + CLOCK_SKEW_MS_MAX)
      throw new InvalidArgumentError('It must not be in the future.');
    return { kind: 'timestamp', timestampMs };
  }
  throw new InvalidArgumentError(
    'It must be an offset, a time such as 2026-01-31T12:00Z or 7d (ago), or end.',
  );
}

async function run(name: string, options: TrimOptions): Promise<void> {
  const { topicId, trims } = await readFromCluster(options, (broker) =>
    plan(broker, name, options),
  );
  if (trims.length === 0)
    return printResult(options, [], `Topic ${name} has no records before that point.`);
  await printStep(options, renderTable(COLUMNS, trims));
  const space = await readFromCluster(options, (broker) => describeFreedSpace(broker, name, trims));
  if (space !== undefined) printNotice(space);
  const trimmed = trims.map(({ partition }) => partition);
  printNotice(
    await readFromCluster(options, (broker) => prepareUndo(broker, name, trimmed, 'trim')),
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
  if (protectionIn(entries) === 'topic') throw protectedError(name, 'topic');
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
      'give a lower offset, a time or end, or choose one partition with --partition.',
    );
  }
  return {
    topicId: topic.topicId!,
    trims: trims.filter(({ startOffset, beforeOffset }) => beforeOffset > startOffset),
  };
}

async function trimOf(broker: BrokerApi, tp: TopicPartition, before: Cutoff): Promise<Trim> {
  const lookUp = async (at: ListOffsetsRequest['at']) =>
    (await broker.listOffsets({ ...tp, at })).offset;
  const startOffset = (await lookUp({ kind: 'earliest' }))!;
  // Look up the end before the time, so that records written in between are kept.
  const endOffset = (await lookUp({ kind: 'latest' }))!;
  if (before.kind === 'end') return { ...tp, startOffset, beforeOffset: endOffset, endOffset };
  const beforeOffset =
    before.kind === 'offset'
      ? before.offset
      : Math.min((await lookUp(before)) ?? endOffset, endOffset);
  return { ...tp, startOffset, beforeOffset, endOffset };
}

async function describeFreedSpace(broker: BrokerApi, topic: string, trims: readonly Trim[]) {
  const offsets = Array.from({ length: trims.at(-1)!.partition + 1 }, () => 0);
  for (const { partition, beforeOffset } of trims) offsets[partition] = beforeOffset;
  const { sizes } = await partitionSizes(broker, topic, offsets).catch((error: unknown) => {
    if (isBrokerError(error) && !error.retriable) return { sizes: [] };
    throw error;
  });
  const known = sizes.filter(({ freedBytes }) => freedBytes !== undefined);
  if (known.length < trims.length) return undefined;
  const freed = known.reduce((sum, { freedBytes = 0 }) => sum + freedBytes, 0);
  const size = showBytes(known.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0));
  return freed === 0
    ? `This frees none of the ${size} yet, because the records share segments with newer ones.`
    : `This frees about ${showBytes(freed)} of ${size}, and as much for each further replica.`;
}

/** Transaction markers and compacted records also take up offsets, so this is an upper bound. */
function recordsIn(trims: readonly Trim[]): string {
  const offsets = trims.reduce((sum, trim) => sum + trim.beforeOffset - trim.startOffset, 0);
  return `up to ${countOf(offsets, 'record')}`;
}
