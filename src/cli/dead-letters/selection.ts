/** How `retry` and `delete` select dead letters, by id or with `--all`, and confirm the choice. */
import type { Command } from 'commander';
import { idsOf, type DeadLetter } from '../../client/dead-letters/formats.ts';
import { CliError } from '../cli-error.ts';
import { confirm, type ConfirmOptions } from '../confirm.ts';
import { renderTable, type Column } from '../output/table.ts';

export interface Action {
  readonly name: 'retry' | 'delete';
  /** The verb that starts the confirmation prompt. */
  readonly verb: string;
  /** The past-tense verb that starts the summary line, such as "Retried". */
  readonly done: string;
  /** The message that is shown if the user declines the confirmation prompt. */
  readonly refused: string;
}

export const RETRY: Action = {
  name: 'retry',
  verb: 'Retry',
  done: 'Retried',
  refused: 'Nothing was retried.',
};
export const DELETE: Action = {
  name: 'delete',
  verb: 'Permanently delete',
  done: 'Deleted',
  refused: 'Nothing was deleted.',
};

export interface SelectionOptions extends ConfirmOptions {
  readonly all?: boolean;
}

/**
 * The maximum number of records to preview in the confirmation prompt, so that it stays readable.
 */
const PREVIEW_ROWS = 20;

export function addSelection(command: Command, allHelp: string): Command {
  return command
    .argument('[record...]', 'ids from the list, such as orders/0/17')
    .option('--all', allHelp);
}

/**
 * Returns the record ids that the user selected, or undefined for `--all`. Throws if the user gave
 * both ids and `--all`, or neither.
 */
export function selectedIds(
  ids: readonly string[],
  { all = false }: SelectionOptions,
  listCommand: string,
): readonly string[] | undefined {
  if (ids.length > 0 !== all) return all ? undefined : ids;
  throw new CliError(
    all ? 'Specify either record ids or --all.' : 'No records were specified.',
    `pass --all, or ids from: ${listCommand}`,
  );
}

/** Returns the dead letters with these ids, or all for undefined. Throws if an id is missing. */
export function select(
  letters: readonly DeadLetter[],
  ids: readonly string[] | undefined,
  notFound: (missing: readonly string[]) => CliError,
): readonly DeadLetter[] {
  if (ids === undefined) return letters;
  const missing = new Set(ids);
  const selected = letters.filter((one) => idsOf(one).some((id) => missing.has(id)));
  for (const id of selected.flatMap(idsOf)) missing.delete(id);
  if (missing.size > 0) throw notFound([...missing]);
  return selected;
}

/**
 * Shows a preview of the rows and asks the user to confirm. Throws if the user declines. Does
 * nothing if there are no rows.
 */
export async function confirmAction<Row>(
  { refused }: Action,
  {
    columns,
    rows,
    question,
  }: { columns: readonly Column<Row>[]; rows: readonly Row[]; question: string },
  options: ConfirmOptions,
): Promise<void> {
  if (rows.length === 0) return;
  const preview = renderTable(columns, rows.slice(0, PREVIEW_ROWS));
  const more = rows.length > PREVIEW_ROWS ? `... and ${rows.length - PREVIEW_ROWS} more\n` : '';
  await confirm(`${preview}${more}${question}`, { ...options, refused });
}
