/**
 * `parked` is a hidden alias of `group dead-letters` for consumer groups. It takes a topic instead
 * of a group, and has its own columns and JSON fields, which scripts depend on.
 */
import type { Command } from 'commander';
import type { BrokerApi } from '../../api/broker-api.ts';
import { DEAD_LETTER_HEADERS } from '../../api/share/requests.ts';
import { countOf } from '../../base/format-units.ts';
import { shellOperand } from '../../base/shell-quoting.ts';
import { isRetryHeader } from '../../client/consumer/retries/retry-headers.ts';
import type { DeadLetter } from '../../client/dead-letters/formats.ts';
import {
  listDeadLetters,
  type DeadLetterQueue,
} from '../../client/dead-letters/list-dead-letters.ts';
import { recordsOf } from '../../client/dead-letters/scan-partition-records.ts';
import { decompressed } from '../batch-compression.ts';
import { CliError } from '../cli-error.ts';
import { addYesOption } from '../confirm.ts';
import { changeDeadLetters, checkRetry } from '../dead-letters/change.ts';
import {
  type Action,
  addSelection,
  confirmAction,
  DELETE,
  RETRY,
  select,
  selectedIds,
  type SelectionOptions,
} from '../dead-letters/selection.ts';
import { findTopic, unavailableIn } from '../find-topic.ts';
import {
  addReadingOptions,
  printResult,
  printRows,
  readFromCluster,
  type ReadingOptions,
} from '../output-options.ts';
import { oneLine, type Column } from '../output/table.ts';
import { listCommand } from './dead-letters.ts';
import { printAvailable } from '../partial-result.ts';
import { unavailableNotice } from '../../api/views/unavailable-partitions.ts';

const COLUMNS: readonly Column<ReturnType<typeof rowOf>>[] = [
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
    .description('an alias of "group dead-letters" that takes the topic of a consumer group');
  const list = parked.command('list').description('list the dead letters in a topic');
  addReadingOptions(list.argument('<topic>')).action(
    async (topic: string, options: ReadingOptions) => {
      await printAvailable(options, {
        read: async (broker) => {
          const skipped = unavailableIn(await findTopic(broker, topic));
          const letters =
            skipped.length === 0
              ? lettersIn(broker, topic)
              : listDeadLetters(broker, { ...queueIn(topic, undefined), skipped });
          return { skipped, letters: await letters };
        },
        missingIn: ({ skipped }) => unavailableNotice(skipped),
        print: ({ letters }) => printRows(options.format, COLUMNS, letters.map(rowOf)),
      });
    },
  );
  registerChange(parked, RETRY);
  registerChange(parked, DELETE);
}

function registerChange(parked: Command, action: Action): void {
  const command = parked.command(action.name).description(`${action.name} dead letters`);
  addSelection(command.argument('<topic>'), 'all dead letters in the topic').option(
    '--group <id>',
    'only the records of this group; retry needs it unless the topic is named GROUP.parked',
  );
  type Options = ReadingOptions & SelectionOptions & { readonly group?: string };
  addReadingOptions(addYesOption(command)).action(
    async (topic: string, ids: string[], options: Options) => {
      const { group } = options;
      const list = `npx flotilla parked list ${shellOperand(topic)}`;
      const selected = selectedIds(ids, options, list);
      const notFound = (missing: readonly string[]) =>
        new CliError(
          `${topic} has no parked record ${missing.join(', ')}${group === undefined ? '' : ' of that group'}.`,
          `list them with: ${list}`,
        );
      const queue = queueIn(topic, group);
      const letters = await readFromCluster(options, async (broker) => {
        const found = select(await lettersIn(broker, topic, group), selected, notFound);
        if (action === RETRY) await checkRetry(broker, queue, found);
        return found;
      });
      const question = `${action.verb} ${countOf(letters.length, 'record')}?`;
      await confirmAction(
        action,
        { columns: COLUMNS, rows: letters.map(rowOf), question },
        options,
      );
      const done = { count: 0 };
      await changeDeadLetters(action.name, { queue, letters }, options, done);
      const text = `${action.done} ${countOf(done.count, 'record')} of ${topic}.`;
      await printResult(options, { topic, ...done }, text);
    },
  );
}

function queueIn(topic: string, groupId: string | undefined): DeadLetterQueue {
  return { groupId, groupType: 'consumer', topic, decompress: decompressed };
}

/** Throws for the topic of a share group, where an empty list would hide its dead letters. */
async function lettersIn(
  broker: BrokerApi,
  topic: string,
  groupId?: string,
): Promise<DeadLetter[]> {
  const { partitions } = await findTopic(broker, topic);
  const letters = await listDeadLetters(broker, queueIn(topic, groupId));
  if (letters.length > 0) return letters;
  for (const { partition } of partitions) {
    const records = recordsOf(broker, { topic, partition }, { decompress: decompressed });
    for await (const { headers } of records) {
      const name = headers.findLast(({ key }) => key === DEAD_LETTER_HEADERS.group)?.value;
      // A consumer that reads the dead letters of a queue copies their headers into its own.
      if (!name || headers.some(({ key }) => isRetryHeader(key))) continue;
      const owner = oneLine(Buffer.from(name).toString());
      throw new CliError(
        `${topic} is the dead-letter topic of the queue "${owner}".`,
        `list its dead letters with: ${listCommand(owner, { topic })}`,
      );
    }
  }
  return [];
}

function rowOf({ id, atMs, attempts, reason, key, retryIn }: DeadLetter) {
  return {
    record: id,
    parkedAt: new Date(atMs).toJSON(),
    failures: attempts,
    reason,
    key,
    retryIn,
  };
}
