import type { Command } from 'commander';
import { setTimeout as sleep } from 'node:timers/promises';
import type { BrokerApi, PartitionLeadership, TopicDescription } from '../../api/broker-api.ts';
import { internalTopicsLast } from '../../model/topic-partition.ts';
import { withCluster } from '../connect/broker-urls.ts';
import type { ClusterClient } from '../connect/cluster-client.ts';
import { mayReadAgain, retrying } from '../connect/retry-rules.ts';
import { interruption } from '../shutdown-signals.ts';
import {
  addReadingOptions,
  printRows,
  inspectCluster,
  type ReadingOptions,
} from '../output-options.ts';
import { printNotice, writeOutput } from '../output/stdout.ts';
import { renderTable, type Column } from '../output/table.ts';
import { findTopic } from '../find-topic.ts';
import { allowingStale, STALE_NOTICE } from '../../api/stale-descriptions.ts';
import { BrokerError } from '../../model/errors.ts';

export interface LeaderRow extends PartitionLeadership {
  readonly topic: string;
}

export const LEADER_COLUMNS: readonly Column<LeaderRow>[] = [
  { head: 'TOPIC', cell: (row) => row.topic },
  { head: 'PARTITION', cell: (row) => row.partition },
  { head: 'LEADER', cell: (row) => row.leader ?? 'none' },
  { head: 'EPOCH', cell: (row) => row.leaderEpoch },
  { head: 'REPLICAS', cell: (row) => row.replicas.join(',') },
  { head: 'ISR', cell: (row) => row.inSyncReplicas.join(',') },
];

const WATCH_MS = 250;
const WATCH_SILENCE_MS_MAX = 60_000;

function leaderRows(topic: TopicDescription): LeaderRow[] {
  return topic.partitions.map((partition) => ({ topic: topic.name, ...partition }));
}

/** Lists user topics before internal ones. */
export function allLeaderRows(topics: readonly TopicDescription[]): LeaderRow[] {
  return internalTopicsLast(topics).flatMap(leaderRows);
}

export function registerLeaders(program: Command): void {
  const command = program
    .command('leaders')
    .description('show the leader of each partition')
    .argument('[topic...]', 'default: all topics')
    .option('--watch', 'keep running and show every change until Ctrl-C');
  type Options = ReadingOptions & { readonly watch?: boolean };
  addReadingOptions(command).action(async (given: string[], options: Options) => {
    const names = given.length === 0 ? undefined : [...new Set(given)];
    const read = () =>
      inspectCluster(options, (broker) =>
        names === undefined
          ? broker.describeTopics()
          : Promise.all(names.map((name) => findTopic(broker, name))),
      );
    if (options.watch !== true)
      return await printRows(options.format, LEADER_COLUMNS, allLeaderRows(await read()));
    // An unknown topic is an error only at the start. Later, it is shown as deleted.
    if (names !== undefined) await read();
    await withCluster(options, (client) => watch(client, names, options, interruption()));
  });
}

/** Redraws the table on a terminal. For a pipe or JSON output, prints one line per change. */
async function watch(
  client: ClusterClient,
  names: readonly string[] | undefined,
  options: ReadingOptions,
  interrupted: AbortSignal,
): Promise<void> {
  let shown = new Map<string, LeaderRow>();
  let wasStale = false;
  while (!interrupted.aborted) {
    let isStale = false;
    const describe = async (broker: BrokerApi): Promise<TopicDescription[]> => {
      const described = await allowingStale(broker, () => (isStale = true)).describeTopics(names);
      const { error } = described.find((one) => one.error?.name === 'LEADER_NOT_AVAILABLE') ?? {};
      if (error) throw new BrokerError('LEADER_NOT_AVAILABLE', error);
      return described;
    };
    const topics = await retrying(() => client.poll(describe), {
      giveUpAfterMs: WATCH_SILENCE_MS_MAX,
      mayRepeat: mayReadAgain,
      signal: interrupted,
    }).catch((error: unknown) => {
      if (interrupted.aborted) return undefined;
      throw error;
    });
    if (topics === undefined) return;
    if (isStale && !wasStale) printNotice(STALE_NOTICE);
    wasStale = isStale;
    const rows = allLeaderRows(topics);
    const changes = changesBetween(shown, rows);
    if (changes.length > 0) {
      const isTerminal = process.stdout.isTTY && options.format === 'text';
      await writeOutput(
        isTerminal ? redraw(rows) : changes.map((change) => showChange(change, options)).join(''),
      );
    }
    shown = new Map(rows.map((row) => [keyOf(row), row]));
    await sleep(WATCH_MS, undefined, { signal: interrupted }).catch(() => undefined);
  }
}

export interface LeaderChange {
  readonly before: LeaderRow | undefined;
  /** The partition's row after the change, or undefined if its topic is gone. */
  readonly after: LeaderRow | undefined;
}

export function changesBetween(
  shown: ReadonlyMap<string, LeaderRow>,
  rows: readonly LeaderRow[],
): LeaderChange[] {
  const changes: LeaderChange[] = [];
  const gone = new Map(shown);
  for (const after of rows) {
    const before = shown.get(keyOf(after));
    gone.delete(keyOf(after));
    if (JSON.stringify(before) !== JSON.stringify(after)) changes.push({ before, after });
  }
  return [...changes, ...[...gone.values()].map((before) => ({ before, after: undefined }))];
}

export function keyOf(row: LeaderRow): string {
  return `${row.topic}/${row.partition}`;
}

function redraw(rows: readonly LeaderRow[]): string {
  const time = new Date().toISOString().slice(11, 23);
  return `\u001b[H\u001b[2J${renderTable(LEADER_COLUMNS, rows)}\nLast change ${time} UTC. Press Ctrl-C to stop.\n`;
}

function showChange({ before, after }: LeaderChange, options: ReadingOptions): string {
  const time = new Date().toISOString();
  if (options.format === 'json') {
    return `${JSON.stringify({ time, before: before ?? null, after: after ?? null })}\n`;
  }
  const row = (after ?? before)!;
  if (after === undefined) return `${time}  ${keyOf(row)}  deleted\n`;
  const leader = (one: LeaderRow | undefined) => one?.leader ?? 'none';
  const from = before === undefined ? '' : `${leader(before)} -> `;
  return `${time}  ${keyOf(row)}  leader ${from}${leader(after)}  epoch ${after.leaderEpoch}  isr ${after.inSyncReplicas.join(',') || '-'}\n`;
}
