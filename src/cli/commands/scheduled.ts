/** `scheduled list` and `cancel`: the records that are waiting to be appended to a topic. */
import type { Command } from 'commander';
import { cancelScheduled, listScheduled } from '../../broker/admin-operations/scheduled-records.ts';
import { COUNT_MAX } from '../../features/scheduling/validate-schedule-requests.ts';
import { bytesField } from '../../record/json-line.ts';
import { parseInteger } from '../option-value-parsers.ts';
import { CliError } from '../cli-error.ts';
import { newId } from '../generate-kafka-uuid.ts';
import {
  addReadingOptions,
  changeCluster,
  printJson,
  printRows,
  readFromCluster,
  type FormatOption,
  type ReadingOptions,
} from '../output-options.ts';
import { printNotice } from '../output/stdout.ts';
import { oneLine, type Column } from '../output/table.ts';
import { printAvailable } from '../partial-result.ts';
import { partitionsIn, unavailableNotice } from '../../api/views/unavailable-partitions.ts';
import { SCHEDULE_TOPIC } from '../../model/topic-partition.ts';
import type { PendingList } from '../../features/scheduling/requests.ts';
import { addYesOption, confirm, type ConfirmOptions } from '../confirm.ts';
import { countOf } from '../../base/format-units.ts';

interface Row {
  readonly id: string;
  readonly due: string;
  readonly partition: number;
  readonly key: string | null;
  readonly keyBase64?: string;
  readonly valueBytes: number;
}

const COLUMNS: readonly Column<Row>[] = [
  { head: 'ID', cell: (row) => row.id },
  { head: 'DUE', cell: (row) => row.due },
  { head: 'PARTITION', cell: (row) => row.partition },
  { head: 'KEY', cell: (row) => row.key ?? row.keyBase64 },
  { head: 'BYTES', cell: (row) => row.valueBytes },
];

export function registerScheduled(program: Command): void {
  const scheduled = program.command('scheduled').description('list and cancel scheduled records');
  addReadingOptions(
    scheduled
      .command('list')
      .description('list the pending records of a topic, the earliest first')
      .argument('<topic>')
      .option('--limit <count>', 'how many to show', parseInteger(1, COUNT_MAX), 100),
  ).action(list);
  addReadingOptions(
    addYesOption(scheduled.command('cancel'))
      .description('cancel pending records')
      .argument('<topic>')
      .argument('[id...]')
      .option('--all', "cancel all of the topic's pending records"),
  ).action(cancel);
}

async function list(topic: string, options: ReadingOptions & { limit: number }): Promise<void> {
  await printAvailable(options, {
    read: (broker) =>
      broker.ask(listScheduled, { topic, limit: options.limit, allowsPartial: true }),
    missingIn: ({ unlisted }) => unavailableNotice(partitionsIn(SCHEDULE_TOPIC, unlisted)),
    print: (found) => printList(found, options),
  });
}

async function printList({ total, records }: PendingList, options: FormatOption): Promise<void> {
  const rows = records.map(({ id, dueMs, partition, key, valueBytes }) => ({
    id,
    due: new Date(dueMs).toISOString(),
    partition,
    key: null,
    ...bytesField('key', key),
    valueBytes,
  }));
  await printRows(options.format, COLUMNS, rows);
  if (total !== undefined && total > rows.length) {
    printNotice(`Showing the first ${rows.length} of ${total} pending records.`);
  }
}

async function cancel(
  topic: string,
  ids: string[],
  options: ReadingOptions & ConfirmOptions & { all?: true },
): Promise<void> {
  if ((ids.length === 0) !== (options.all === true)) {
    throw new CliError(
      'Give either ids or --all.',
      `see what is pending with: npx flotilla scheduled list ${topic}`,
    );
  }
  if (options.all) return printCancelled(await cancelAll(topic, options), options);
  const request = { topic, requestId: newId(), ids };
  const cancelled = await changeCluster(options, (broker) => broker.ask(cancelScheduled, request));
  await printCancelled(cancelled.length, options);
  const missing = ids.filter((id) => !cancelled.includes(id));
  if (missing.length === 0) return;
  throw new CliError(
    `These ids are not pending in ${topic}: ${oneLine(missing.join(', '))}.`,
    `see what is pending with: npx flotilla scheduled list ${topic}`,
  );
}

/**
 * A list has only the earliest records, so the next page can be read only after they are cancelled.
 * If more are pending by then than the answer covered, that page may have new ones, so this asks again.
 */
async function cancelAll(topic: string, options: ReadingOptions & ConfirmOptions): Promise<number> {
  const listing = { topic, limit: COUNT_MAX };
  let page = await readFromCluster(options, (broker) => broker.ask(listScheduled, listing));
  // A token that may read only some keys gets no total, and is asked for each page.
  const pending = (): number => page.total ?? page.records.length;
  let count = 0;
  let isDone = page.records.length === 0;
  while (!isDone) {
    const soFar = count === 0 ? '' : `Cancelled ${countOf(count, 'scheduled record')}. `;
    await confirm(`${soFar}Cancel ${countOf(pending(), 'scheduled record')} of topic ${topic}?`, {
      ...options,
      refused: `${soFar}Nothing ${count === 0 ? '' : 'else '}was cancelled.`,
    });
    isDone = await changeCluster(options, async (broker) => {
      for (;;) {
        const ids = page.records.map(({ id }) => id);
        const { length } = await broker.ask(cancelScheduled, { topic, requestId: newId(), ids });
        count += length;
        if (ids.length < COUNT_MAX || ids.length === page.total) return true;
        const covered = pending() - ids.length;
        page = await broker.ask(listScheduled, listing);
        // A token may be allowed to list records that it cannot cancel.
        const isStuck = length === 0 && page.records[0]?.id === ids[0];
        if (isStuck || page.records.length === 0) return true;
        if (pending() > covered) return false;
      }
    });
  }
  return count;
}

async function printCancelled(count: number, options: FormatOption): Promise<void> {
  printNotice(`Cancelled ${count} scheduled ${count === 1 ? 'record' : 'records'}.`);
  await printJson(options, { count });
}
