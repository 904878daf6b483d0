/**
 * Shared by all read-only commands: the `--format` option, table or JSON output, and retries during
 * an election.
 */
import { Option, type Command } from 'commander';
import type { BrokerApi } from '../api/broker-api.ts';
import { addBrokerOption, withCluster, type BrokerOption } from './connect/broker-urls.ts';
import {
  mayReadAgain,
  mayWriteAgain,
  retrying,
  retryingAtStart,
} from './connect/cluster-client.ts';
import { writeOutput } from './output/non-blocking-stdout-writer.ts';
import { renderJson, renderTable, type Column, type OutputFormat } from './output/table.ts';

export interface ReadingOptions extends BrokerOption {
  readonly format: OutputFormat;
}

export function addFormatOption(command: Command): Command {
  return command.addOption(
    new Option('--format <format>', 'output format').choices(['text', 'json']).default('text'),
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

/** Retries transient errors for a few seconds. */
export async function readFromCluster<T>(
  option: BrokerOption,
  read: (broker: BrokerApi) => Promise<T>,
): Promise<T> {
  return await withCluster(option, (client) =>
    retrying(() => client.use(read), retryingAtStart(mayReadAgain)),
  );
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
