import type { Command } from 'commander';
import { shellOperand } from '../../base/shell-quoting.ts';
import { countOf } from '../../base/format-units.ts';
import {
  groupOfParkedTopic,
  groupOfRetryTopic,
} from '../../client/consumer/retries/retry-headers.ts';
import {
  changeParked,
  deleteParked,
  type ParkedChange,
  type ParkedRecord,
  readParked,
  retryParked,
} from '../../client/dead-letters/consumer-group-dead-letters.ts';
import { addBrokerOption, type BrokerOption } from '../connect/broker-urls.ts';
import { CliError } from '../cli-error.ts';
import { decompressed } from '../batch-compression.ts';
import { addYesOption } from '../confirm.ts';
import {
  type Action,
  addSelection,
  confirmAction,
  DELETE,
  RETRY,
  selectedIds,
  type SelectionOptions,
} from '../retry-or-delete-dead-letters.ts';
import {
  addReadingOptions,
  changeCluster,
  printRows,
  readFromCluster,
  type ReadingOptions,
} from '../output-format-and-request-retries.ts';
import { writeOutput } from '../output/non-blocking-stdout-writer.ts';
import { oneLine, type Column } from '../output/table.ts';

/** A one-line summary of a parked (dead-lettered) record. */
interface Row {
  readonly record: string;
  readonly parkedAt: string;
  readonly failures: number;
  readonly reason: string;
  readonly key: string | undefined;
  readonly retryIn: string | undefined;
}

const COLUMNS: readonly Column<Row>[] = [
  { head: 'RECORD', cell: (row) => row.record },
  { head: 'PARKED', cell: (row) => row.parkedAt },
  { head: 'FAILURES', cell: (row) => row.failures },
  { head: 'KEY', cell: (row) => row.key },
  { head: 'RETRY-IN', cell: (row) => row.retryIn },
  { head: 'REASON', cell: (row) => row.reason },
];

export function registerParked(program: Command): void {
  const parked = program
    .command('parked')
    .description('list, retry or delete records that consumers gave up on after all retries');
  const list = parked
    .command('list')
    .description('list the parked records of a topic, with the reason for their last failure')
    .argument('<topic>');
  addReadingOptions(list).action(async (topic: string, options: ReadingOptions) => {
    await printRows(options.format, COLUMNS, await rowsOf(options, topic));
  });
  registerChange(parked, {
    ...RETRY,
    description: 'retry parked records; their group processes them again immediately',
    verb: 'Retry',
    change: retryParked,
  });
  registerChange(parked, {
    ...DELETE,
    description: 'delete parked records',
    verb: 'Permanently delete',
    change: deleteParked,
  });
}

interface Change extends Action {
  readonly description: string;
  readonly verb: string;
  readonly change: ParkedChange;
}

type ChangeOptions = BrokerOption & SelectionOptions & { readonly group?: string };

function registerChange(parked: Command, change: Change): void {
  const command = parked.command(change.name).description(change.description).argument('<topic>');
  addSelection(command, 'all parked records of the topic').option(
    '--group <id>',
    'only the records of this group; retry needs it unless the topic is named GROUP.parked',
  );
  addBrokerOption(addYesOption(command)).action(
    async (topic: string, ids: string[], options: ChangeOptions) => {
      const { group } = options;
      const listCommand = `npx flotilla parked list ${shellOperand(topic)}`;
      const found = await rowsOf(options, topic, selectedIds(ids, options, listCommand));
      const rows = found.filter((row) => group === undefined || groupOf(row) === group);
      const missing = ids.filter((id) => !rows.some(({ record }) => record === id));
      if (missing.length > 0) {
        throw new CliError(
          `${topic} has no parked record ${missing.join(', ')}${group === undefined ? '' : ' of that group'}.`,
          `list them with: ${listCommand}`,
        );
      }
      if (change.change === retryParked && group === undefined) checkGroups(topic, rows);
      const what = countOf(rows.length, 'record');
      const question = `${change.verb} ${what}?`;
      await confirmAction(change, { columns: COLUMNS, rows, question }, options);
      // Change only the records that were shown to the user. Retrying after an error is safe,
      // because records that were already handled are no longer parked and are skipped.
      const shown = rows.map(({ record }) => record);
      await changeCluster(options, (broker) =>
        changeParked(broker, topic, change.change, {
          ids: shown,
          groupId: group,
          decompress: decompressed,
        }),
      );
      await writeOutput(`${change.done} ${what} of ${topic}.\n`);
    },
  );
}

function groupOf({ retryIn }: Row): string | undefined {
  return retryIn === undefined ? undefined : groupOfRetryTopic(retryIn);
}

/**
 * A dead-letter topic is named after its consumer group. This throws if any of its records would be
 * sent to the retry topic of a different group.
 *
 * `retryParked` checks this too, but one record at a time. Checking all records up front ensures
 * that nothing is written if one of them is invalid.
 */
function checkGroups(topic: string, rows: readonly Row[]): void {
  const foreign = rows.find(
    (row) => row.retryIn !== undefined && groupOf(row) !== groupOfParkedTopic(topic),
  );
  if (foreign === undefined) return;
  throw new CliError(
    oneLine(
      `${foreign.record} would go to ${foreign.retryIn}, but ${topic} is not named after that group.`,
    ),
    `if you trust everyone who may write to ${topic} to send records to that group, add: --group ${groupOf(foreign)}`,
  );
}

async function rowsOf(
  options: BrokerOption,
  topic: string,
  ids?: readonly string[],
): Promise<Row[]> {
  return await readFromCluster(options, async (broker) => {
    const rows: Row[] = [];
    for await (const record of readParked(broker, topic, { ids, decompress: decompressed }))
      rows.push(rowOf(record));
    return rows;
  });
}

function rowOf({ id, parkedAtMs, facts, key }: ParkedRecord): Row {
  return {
    record: id,
    parkedAt: new Date(parkedAtMs).toISOString(),
    failures: facts.failures,
    reason: facts.reason,
    key: key === null ? undefined : Buffer.from(key).toString(),
    retryIn: facts.retryIn,
  };
}
