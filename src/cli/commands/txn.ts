/** `txn list`, `describe` and `abort`: inspect and abort the transactions that block consumers. */
import type { Command } from 'commander';
import { viewTransactions } from '../../broker/diagnostics/health/list-open-transactions.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import { parseInteger, parseTopicPartition } from '../option-value-parsers.ts';
import { CliError } from '../cli-error.ts';
import { addYesOption } from '../confirm.ts';
import { withCommandName } from '../output/command-name.ts';
import { addReadingOptions, readFromCluster, type ReadingOptions } from '../output-options.ts';
import { printNotice, writeOutput } from '../output/stdout.ts';
import { renderJson } from '../output/table.ts';
import { abortById, abortHanging, type AbortOptions } from '../txn/abort.ts';
import { findTransaction, idleIds } from '../txn/look-up-transactions.ts';
import { noticesOf, renderList, renderTransaction } from '../txn/render-transactions.ts';
import { printAvailable } from '../partial-result.ts';

export function registerTxn(program: Command): void {
  const txn = program.command('txn').description('inspect and abort transactions');
  registerList(txn);
  registerDescribe(txn);
  registerAbort(txn);
}

interface ListOptions extends ReadingOptions {
  readonly topic?: string;
  readonly all?: boolean;
}

function registerList(txn: Command): void {
  const command = txn
    .command('list')
    .description('list the open transactions, the oldest first')
    .option('--topic <name>', 'only those that have records in this topic')
    .option('--all', 'also list transactional ids without an open transaction');
  addReadingOptions(command).action(async (options: ListOptions) => {
    const { topic, all = false, format } = options;
    if (all && topic !== undefined) {
      throw new CliError(
        '--all cannot be combined with --topic: only an open transaction has topics.',
        'remove one of them.',
      );
    }
    await printAvailable(options, {
      read: async (broker) => {
        const view = await viewTransactions(broker, topic);
        return { view, idle: all && !view.coordinatorsProblem ? await idleIds(broker) : [] };
      },
      missingIn: ({ view }) => (all ? view.coordinatorsProblem : undefined),
      print: async ({ view, idle }) => {
        const rows = [...view.transactions, ...idle];
        await writeOutput(format === 'json' ? renderJson(rows) : withCommandName(renderList(rows)));
        for (const notice of noticesOf(view)) printNotice(notice);
      },
    });
  });
}

function registerDescribe(txn: Command): void {
  const command = txn
    .command('describe')
    .description('show the open or most recent transaction of an id, and its partitions')
    .argument('<transactional-id>');
  addReadingOptions(command).action(async (id: string, options: ReadingOptions) => {
    const view = await readFromCluster(options, (broker) => findTransaction(broker, id));
    await writeOutput(
      options.format === 'json' ? renderJson(view) : withCommandName(renderTransaction(view)),
    );
  });
}

interface Options extends AbortOptions {
  readonly hanging?: TopicPartition;
  readonly producerId?: number;
}

function registerAbort(txn: Command): void {
  const command = txn
    .command('abort')
    .description('abort an open transaction, to unblock consumers; its producer is fenced')
    .argument('[transactional-id]')
    .option(
      '--hanging <topic/partition>',
      'abort the transaction in this partition that no coordinator knows about',
      parseTopicPartition,
    )
    .option(
      '--producer-id <id>',
      'with --hanging: which one, if there are several',
      parseInteger(0, Number.MAX_SAFE_INTEGER),
    );
  addReadingOptions(addYesOption(command)).action(
    async (id: string | undefined, options: Options) => {
      const { hanging, producerId } = options;
      if (id === undefined && hanging !== undefined) {
        return await abortHanging({ ...hanging, producerId }, options);
      }
      if (id !== undefined && hanging === undefined && producerId === undefined) {
        return await abortById(id, options);
      }
      throw new CliError(
        'Specify either a transactional id, or a partition with --hanging.',
        'see what is open with: npx flotilla txn list',
      );
    },
  );
}
