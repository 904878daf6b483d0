import type { Command } from 'commander';
import { shellOperand } from '../../base/shell-quoting.ts';
import { countOf } from '../../base/format-units.ts';
import { showPartitions } from '../../api/views/group-diagnostic-finding.ts';
import { LetterRecords } from '../../client/dead-letters/read-dead-letter-records.ts';
import { headersOfRecord, type DeadLetter } from '../../client/dead-letters/list-dead-letters.ts';
import {
  discard,
  putBack,
  type Step,
} from '../../client/dead-letters/retry-or-delete-dead-letters.ts';
import { jsonLineOf } from '../../record/format-record-as-json-line.ts';
import type { RecordView } from '../../record/iterate-records.ts';
import { addBrokerOption, withCluster, type BrokerOption } from '../connect/broker-urls.ts';
import { CliError } from '../cli-error.ts';
import { addYesOption } from '../confirm.ts';
import { base64Of } from '../consume/output-formats.ts';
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
  checkSources,
  findLetters,
  listCommand,
  otherReaders,
  type FoundLetters,
  type LetterOptions,
} from '../group/find-dead-letters.ts';
import { interruption } from '../shutdown-signals.ts';
import {
  addReadingOptions,
  printRows,
  readFromCluster,
  type ReadingOptions,
} from '../output-format-and-request-retries.ts';
import { printNotice, writeOutput } from '../output/non-blocking-stdout-writer.ts';
import { oneLine, renderJson, renderTable, type Column } from '../output/table.ts';

const COLUMNS: readonly Column<DeadLetter>[] = [
  { head: 'RECORD', cell: (letter) => letter.id },
  { head: 'GIVEN-UP', cell: (letter) => timeOf(letter) },
  { head: 'ATTEMPTS', cell: (letter) => letter.attempts },
  { head: 'KEY', cell: (letter) => letter.key },
  { head: 'REASON', cell: (letter) => letter.reason },
];

export function registerDeadLetters(group: Command): void {
  const letters = group
    .command('dead-letters')
    .description('list, inspect and retry the records that a share group gave up on');
  const list = subcommand(letters, 'list', 'list the dead letters of a group, with their reasons');
  addReadingOptions(list).action(async (groupId: string, options: ReadOptions) => {
    const found = await readFromCluster(options, (broker) => findLetters(broker, groupId, options));
    await printRows(options.format, COLUMNS, found.letters);
  });
  registerShow(letters);
  registerChange(letters, {
    ...RETRY,
    description:
      'write dead letters back to their topic; all groups that read the topic receive them again',
    verb: 'Retry',
    change: putBack,
  });
  registerChange(letters, {
    ...DELETE,
    description: 'remove dead letters from the list without retrying them',
    verb: 'Delete',
    change: discard,
  });
}

type ReadOptions = ReadingOptions & LetterOptions;

function subcommand(letters: Command, name: string, description: string): Command {
  return letters
    .command(name)
    .description(description)
    .argument('<group>')
    .option('--topic <name>', "the dead-letter topic (default: the group's current one)");
}

function registerShow(letters: Command): void {
  const command = subcommand(letters, 'show', 'show a dead letter with its record');
  addReadingOptions(
    command.argument('<record>', 'the id from the list, such as orders/0/17'),
  ).action(async (groupId: string, id: string, options: ReadOptions) => {
    const { letter, record } = await readFromCluster(options, async (broker) => {
      const found = await findLetters(broker, groupId, { ...options, ids: [id] });
      const last = found.letters.at(-1)!;
      const records = new LetterRecords(broker, found.queue.decompress);
      const stored = await records.of(last);
      return { letter: last, record: stored && { ...stored, headers: headersOfRecord(stored) } };
    });
    await writeOutput((options.format === 'json' ? jsonOf : renderLetter)(letter, record));
  });
}

/**
 * Renders a dead letter as JSON. The `record` field has the format that `consume --format json`
 * prints and `produce --format json` reads.
 */
function jsonOf(letter: DeadLetter, record: RecordView | undefined): string {
  const { source } = letter;
  const line = record && jsonLineOf(source, { ...record, offset: source.offset }, base64Of);
  return renderJson({ ...letter, record: line === undefined ? null : JSON.parse(line) });
}

function renderLetter(letter: DeadLetter, record: RecordView | undefined): string {
  const { id, attempts, reason, place, hasRecord } = letter;
  const text = (bytes: Uint8Array | null) => (bytes === null ? '-' : Buffer.from(bytes).toString());
  const copy = record === undefined ? 'is gone' : 'was read from its topic';
  const copyNote = hasRecord ? '' : `, without a copy; the record ${copy}`;
  const lines = [
    ...[`Record:    ${id}`, `Failed:    ${timeOf(letter)}, after ${countOf(attempts, 'attempt')}`],
    `Reason:    ${reason}`,
    `Stored at: ${place.topic}/${place.partition}/${place.offset}${copyNote}`,
    ...(record === undefined ? [] : [`Key:       ${text(record.key)}`]),
    ...(record?.headers ?? []).map(({ key, value }) => `Header:    ${key}=${text(value)}`),
    ...(record === undefined ? [] : `Value:     ${text(record.value)}`.split('\n')),
  ];
  return lines.map((line) => `${oneLine(line)}\n`).join('');
}

function timeOf({ atMs }: DeadLetter): string {
  return new Date(atMs).toJSON() ?? '-';
}

interface Change extends Action {
  readonly description: string;
  readonly verb: string;
  readonly change: typeof putBack;
}

interface ChangeOptions extends BrokerOption, SelectionOptions, LetterOptions {
  readonly dryRun?: boolean;
  readonly trustCopies?: boolean;
}

function registerChange(letters: Command, change: Change): void {
  const command = subcommand(letters, change.name, change.description);
  addSelection(command, 'all dead letters of the group').option(
    '--dry-run',
    'only show which records would be affected',
  );
  if (change.change === putBack) {
    command.option(
      '--trust-copies',
      'also retry dead letters whose original record is gone, so that their copy cannot be verified',
    );
  }
  addBrokerOption(addYesOption(command)).action(
    async (groupId: string, ids: string[], options: ChangeOptions) => {
      const selected = selectedIds(ids, options, listCommand(groupId, options));
      const { found, warning } = await readFromCluster(options, async (broker) => {
        const wanted = await findLetters(broker, groupId, { ...options, ids: selected });
        if (change.change !== putBack || wanted.letters.length === 0) return { found: wanted };
        await checkSources(broker, wanted);
        return { found: wanted, warning: await otherReaders(broker, wanted) };
      });
      if (options.dryRun === true) await writeOutput(renderTable(COLUMNS, found.letters));
      if (warning !== undefined) printNotice(oneLine(warning));
      if (options.dryRun === true)
        return printNotice(`${change.refused.slice(0, -1)}: this is a dry run.`);
      const question = `${change.verb} ${countOf(found.letters.length, 'dead letter')}?`;
      await confirmAction(change, { columns: COLUMNS, rows: found.letters, question }, options);
      await execute(found, change, options);
    },
  );
}

/**
 * Retries or deletes exactly the dead letters that were shown to the user. If a request to the
 * broker fails, it is not sent again, because it might already have written the records back to
 * their source topic.
 */
async function execute(
  { queue, letters }: FoundLetters,
  { change, done }: Change,
  options: ChangeOptions,
): Promise<void> {
  const interrupted = interruption();
  const trustsCopies = options.trustCopies === true;
  const steps: Step[] = [];
  let settled = 0;
  try {
    await withCluster(options, (client) =>
      client.use(async (broker) => {
        for await (const step of change(broker, { ...queue, trustsCopies }, letters)) {
          settled += step.settled.length;
          steps.push(step);
          if (interrupted.aborted) break;
        }
      }),
    );
  } finally {
    await writeOutput(`${done} ${countOf(settled, 'dead letter')} of ${oneLine(queue.groupId)}.\n`);
  }
  const left = letters.length - steps.flatMap((step) => Object.values(step).flat()).length;
  if (left > 0) {
    throw new CliError(
      `Interrupted with ${countOf(left, 'dead letter')} left.`,
      'run the command again; it skips those that are done.',
    );
  }
  reportSkipped(steps, queue);
}

/**
 * Throws if any dead letters were skipped. If they were skipped for different reasons, the error
 * reports the most serious one.
 */
function reportSkipped(steps: readonly Step[], { groupId, topic }: FoundLetters['queue']): void {
  const copyRecords = shellOperand(groupId, '--set errors.deadletterqueue.copy.record.enable=true');
  const reasons = [
    [
      'mismatched',
      'the dead letter differs from the record at that offset, so it is forged or the topic was recreated',
      'inspect it with "dead-letters show", and remove it with "dead-letters delete".',
    ],
    [
      'unverified',
      `the original record is gone or not readable, and anyone who may write to ${topic} could have forged the copy`,
      'check it with "dead-letters show", then run this command again with --trust-copies.',
    ],
    [
      'lacking',
      'the dead letter has no copy of the record, and its topic no longer has it',
      `remove such dead letters with "dead-letters delete", and copy records from now on: npx flotilla group config ${copyRecords}`,
    ],
  ] as const;
  for (const [kind, why, next] of reasons) {
    const ids = steps.flatMap((step) => step[kind].map(({ id }) => id));
    if (ids.length > 0)
      throw new CliError(`${showPartitions(ids)} cannot be retried: ${why}.`, next);
  }
}
