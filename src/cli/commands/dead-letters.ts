/** `group dead-letters`: the records that a consumer group or a share group gave up on. */
import type { Command } from 'commander';
import type { BrokerApi } from '../../api/broker-api.ts';
import { showPartitions } from '../../api/views/group-diagnostic-finding.ts';
import { countOf } from '../../base/format-units.ts';
import { shellOperand, shellWord } from '../../base/shell-quoting.ts';
import { DeadLetterReader } from '../../client/dead-letters/dead-letter-reader.ts';
import type { DeadLetter } from '../../client/dead-letters/formats.ts';
import { listDeadLetters } from '../../client/dead-letters/list-dead-letters.ts';
import { jsonLineOf } from '../../record/json-line.ts';
import type { RecordView } from '../../record/iterate-records.ts';
import { CliError } from '../cli-error.ts';
import { addYesOption } from '../confirm.ts';
import { changeDeadLetters, checkRetry, type ChangeOptions } from '../dead-letters/change.ts';
import { openDeadLetters } from '../dead-letters/find-topic.ts';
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
import {
  addReadingOptions,
  printResult,
  printRows,
  readFromCluster,
  type ReadingOptions,
} from '../output-options.ts';
import { printNotice, writeOutput } from '../output/stdout.ts';
import { oneLine, printable, renderJson, type Column } from '../output/table.ts';
import { printAvailable } from '../partial-result.ts';
import { unavailableNotice } from '../../api/views/unavailable-partitions.ts';
import { findTopic, unavailableIn } from '../find-topic.ts';

interface Options extends ReadingOptions {
  readonly topic?: string;
}

const COLUMNS: readonly Column<DeadLetter>[] = [
  { head: 'RECORD', cell: (letter) => letter.id },
  { head: 'GIVEN-UP', cell: (letter) => timeOf(letter) },
  { head: 'ATTEMPTS', cell: (letter) => letter.attempts },
  { head: 'KEY', cell: (letter) => letter.key },
  { head: 'REASON', cell: (letter) => letter.reason },
];

export function registerDeadLetters(group: Command): void {
  const parent = group
    .command('dead-letters')
    .description('list, inspect and retry the records that a consumer group or queue gave up on');
  const list = subcommand(parent, 'list', 'list the dead letters of a group, with their reasons');
  addReadingOptions(list).action(async (groupId: string, options: Options) => {
    await printAvailable(options, {
      read: async (broker) => {
        const queue = await openDeadLetters(broker, groupId, options.topic);
        const skipped = unavailableIn(await findTopic(broker, queue.topic));
        return { skipped, letters: await listDeadLetters(broker, { ...queue, skipped }) };
      },
      missingIn: ({ skipped }) => unavailableNotice(skipped),
      print: ({ letters }) => printRows(options.format, COLUMNS, letters),
    });
  });
  registerShow(parent);
  const retry = subcommand(parent, 'retry', 'deliver dead letters to their group again')
    .option(
      '--trust-copies',
      'with --append-to-source, use the unverified copy in a dead letter whose original record is gone',
    )
    .option(
      '--append-to-source',
      'for a queue, append them to their source topic, where all other groups receive them too',
    );
  addChange(retry, RETRY);
  addChange(
    subcommand(parent, 'delete', 'remove dead letters from the list without retrying them'),
    DELETE,
  );
}

function subcommand(parent: Command, name: string, description: string): Command {
  return parent
    .command(name)
    .description(description)
    .argument('<group>')
    .option(
      '--topic <name>',
      "the dead-letter topic (default: a queue's current one, or GROUP.parked)",
    );
}

async function find(broker: BrokerApi, groupId: string, options: Options, ids?: readonly string[]) {
  const queue = await openDeadLetters(broker, groupId, options.topic);
  const letters = select(
    await listDeadLetters(broker, queue),
    ids,
    (missing) =>
      new CliError(
        `Group "${groupId}" has no dead letter ${showPartitions(missing)}; it may have been retried already.`,
        `list them with: ${listCommand(groupId, options)}`,
      ),
  );
  return { queue, letters };
}

export function listCommand(groupId: string, { topic }: Pick<Options, 'topic'>): string {
  const where = topic === undefined ? '' : `--topic ${shellWord(topic)}`;
  return `npx flotilla group dead-letters list ${shellOperand(groupId, where)}`;
}

function registerShow(parent: Command): void {
  const command = subcommand(parent, 'show', 'show a dead letter with its record');
  addReadingOptions(
    command.argument('<record>', 'the id from the list, such as orders/0/17'),
  ).action(async (groupId: string, id: string, options: Options) => {
    const { letter, record } = await readFromCluster(options, async (broker) => {
      const { queue, letters } = await find(broker, groupId, options, [id]);
      const last = letters.at(-1)!;
      const records = new DeadLetterReader(broker, queue.decompress);
      return { letter: last, record: await records.failedRecordOf(queue.groupType, last) };
    });
    await writeOutput((options.format === 'json' ? jsonOf : renderLetter)(letter, record));
  });
}

/**
 * Renders a dead letter as JSON. The `record` field has the format that `consume --json`
 * prints and `produce --json` reads.
 */
function jsonOf(letter: DeadLetter, record: RecordView | undefined): string {
  const { source } = letter;
  const line = record && jsonLineOf(source, { ...record, offset: source.offset });
  return renderJson({ ...letter, record: line === undefined ? null : JSON.parse(line) });
}

function renderLetter(letter: DeadLetter, record: RecordView | undefined): string {
  const { id, attempts, reason, place, hasRecord } = letter;
  const text = (bytes: Uint8Array | null) => (bytes === null ? '-' : Buffer.from(bytes).toString());
  const copy = record === undefined ? 'is gone' : 'was read from its topic';
  const copyNote = hasRecord ? '' : `, without a copy; the record ${copy}`;
  const lines = [
    ...[`Record:    ${id}`, `Failed:    ${timeOf(letter)}, after ${countOf(attempts, 'attempt')}`],
    `Reason:    ${oneLine(reason)}`,
    `Stored at: ${place.topic}/${place.partition}/${place.offset}${copyNote}`,
    ...(record === undefined ? [] : [`Key:       ${text(record.key)}`]),
    ...(record?.headers ?? []).map(({ key, value }) => `Header:    ${key}=${text(value)}`),
    ...(record === undefined ? [] : `Value:     ${text(record.value)}`.split('\n')),
  ];
  return lines.map((line) => `${printable(line)}\n`).join('');
}

function timeOf({ atMs }: DeadLetter): string {
  return new Date(atMs).toJSON() ?? '-';
}

function addChange(command: Command, action: Action): void {
  addSelection(command, 'all dead letters of the group').option(
    '--dry-run',
    'only show which records would be affected',
  );
  type All = Options &
    SelectionOptions &
    ChangeOptions & { readonly dryRun?: boolean; readonly appendToSource?: boolean };
  addReadingOptions(addYesOption(command)).action(
    async (groupId: string, ids: string[], options: All) => {
      const selected = selectedIds(ids, options, listCommand(groupId, options));
      const { queue, letters, warning } = await readFromCluster(options, async (broker) => {
        const found = await find(broker, groupId, options, selected);
        const isRetry = action === RETRY && found.letters.length > 0;
        const chosen = { ...found.queue, appendsToSource: options.appendToSource === true };
        const checked = isRetry ? await checkRetry(broker, chosen, found.letters) : undefined;
        return { ...found, queue: chosen, warning: checked };
      });
      if (options.dryRun === true) await printRows(options.format, COLUMNS, letters);
      if (warning !== undefined) printNotice(warning);
      if (options.dryRun === true)
        return printNotice(`${action.refused.slice(0, -1)}: this is a dry run.`);
      const question = `${action.verb} ${countOf(letters.length, 'dead letter')}?`;
      await confirmAction(action, { columns: COLUMNS, rows: letters, question }, options);
      const done = { count: 0 };
      try {
        await changeDeadLetters(action.name, { queue, letters }, options, done);
      } finally {
        const text = `${action.done} ${countOf(done.count, 'dead letter')} of ${oneLine(groupId)}.`;
        await printResult(options, { groupId, ...done }, text);
      }
    },
  );
}
