/** Shared by all commands: the `--json` option, text or JSON output, and retries during an election. */
import { Option, type Command } from 'commander';
import type { BrokerApi } from '../api/broker-api.ts';
import { addBrokerOption, withCluster, type BrokerOption } from './connect/broker-urls.ts';
import type { Connection } from './connect/cluster-client.ts';
import {
  isBrokerError,
  mayReadAgain,
  mayWriteAgain,
  retrying,
  retryingAtStart,
} from './connect/retry-rules.ts';
import { printLines, printNotice, writeOutput } from './output/stdout.ts';
import { renderJson, renderTable, type Column, type OutputFormat } from './output/table.ts';
import { withCommandName } from './output/command-name.ts';
import { allowingStale, STALE_NOTICE } from '../api/stale-descriptions.ts';

export interface FormatOption {
  readonly format: OutputFormat;
}

export interface ReadingOptions extends BrokerOption, FormatOption {}

/** The help of `--json` for a command that has no text output. */
export const ALWAYS_JSON = 'has no effect, because the output is always JSON';

/** Adds `--json`, and `--format json` as an alias. Both set `options.format`. */
export function addFormatOption(command: Command, help = 'print JSON instead of text'): Command {
  return command
    .addOption(new Option('--json', help).implies({ format: 'json' }))
    .addOption(
      new Option('--format <format>', 'json is the same as --json')
        .choices(['text', 'json'])
        .default('text'),
    );
}

export function addReadingOptions(command: Command): Command {
  return addFormatOption(addBrokerOption(command));
}

/**
 * Prints the rows as a table or as JSON. The JSON contains the rows unchanged, so that its field
 * names match those of the API.
 */
export async function printRows<Row>(
  format: OutputFormat,
  columns: readonly Column<Row>[],
  rows: readonly Row[],
): Promise<void> {
  await writeOutput(format === 'json' ? renderJson(rows) : renderTable(columns, rows));
}

/** Prints the outcome of a command: `value` as JSON, or else `text`. */
export async function printResult(
  options: FormatOption,
  value: object,
  text: string,
): Promise<void> {
  await (options.format === 'json' ? printJson(options, value) : printStep(options, text));
}

/**
 * Prints a plan or a progress report. With `--json`, it goes to standard error, so that standard
 * output has only the document from `printJson` or `printResult`.
 */
export async function printStep({ format }: FormatOption, text: string): Promise<void> {
  if (format === 'json') printLines(text.trimEnd());
  else await writeOutput(`${withCommandName(text.trimEnd())}\n`);
}

/** Ends a command whose text output consists of its steps. */
export async function printJson({ format }: FormatOption, value: object): Promise<void> {
  if (format === 'json') await writeOutput(renderJson(value));
}

/** Retries transient errors for a few seconds. */
export async function readFromCluster<T>(
  option: BrokerOption,
  read: (broker: Connection) => Promise<T>,
): Promise<T> {
  return await withCluster(option, (client) =>
    retrying(() => client.use(read), retryingAtStart(mayReadAgain)),
  );
}

/** Long enough for a broker that has just started to find the others. */
const CURRENT_WAIT_MS = 1000;

/**
 * Like `readFromCluster`, for a command that only shows topics. If no broker has current metadata, it
 * shows what one of them has, and says so.
 */
export async function inspectCluster<T>(
  option: BrokerOption,
  read: (broker: BrokerApi) => Promise<T>,
): Promise<T> {
  const readStale = async (broker: BrokerApi): Promise<T> => {
    let isStale = false;
    const result = await read(allowingStale(broker, () => (isStale = true)));
    if (isStale) printNotice(STALE_NOTICE);
    return result;
  };
  return await withCluster(option, async (client) => {
    const briefly = { ...retryingAtStart(mayReadAgain), giveUpAfterMs: CURRENT_WAIT_MS };
    return await retrying(() => client.use(read), briefly).catch((error: unknown) => {
      if (!isBrokerError(error) || !error.retriable) throw error;
      return retrying(() => client.use(readStale), retryingAtStart(mayReadAgain));
    });
  });
}

/**
 * Runs a request that changes the cluster. A failed request is retried only if it definitely had no
 * effect.
 */
export async function changeCluster<T>(
  option: BrokerOption,
  change: (broker: BrokerApi) => Promise<T>,
): Promise<T> {
  return await withCluster(option, (client) =>
    retrying(() => client.use(change), retryingAtStart(mayWriteAgain)),
  );
}
