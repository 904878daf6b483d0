/** `txn abort` looks up the transaction, asks for confirmation, and aborts it. */
import type { TransactionView } from '../../api/views/transactions.ts';
import { shellWord } from '../../base/shell-quoting.ts';
import type { BrokerApi } from '../../api/broker-api.ts';
import { viewTransactions } from '../../broker/diagnostics/health/list-open-transactions.ts';
import { commandOn, adviceFor } from '../../broker/diagnostics/health/transaction-advice.ts';
import { showTopicPartition, type TopicPartition } from '../../model/topic-partition.ts';
import { CliError } from '../cli-error.ts';
import { confirm, type ConfirmOptions } from '../confirm.ts';
import { withCommandName } from '../output/command-name.ts';
import { changeCluster, readFromCluster, type ReadingOptions } from '../output-options.ts';
import { writeOutput } from '../output/stdout.ts';
import { oneLine, renderJson } from '../output/table.ts';
import { findTopic } from '../find-topic.ts';
import { findTransaction } from './look-up-transactions.ts';

export type AbortOptions = ReadingOptions & ConfirmOptions;

export async function abortById(transactionalId: string, options: AbortOptions): Promise<void> {
  const id = shellWord(transactionalId);
  const view = await readFromCluster(options, (broker) => findTransaction(broker, transactionalId));
  if (view.state === 'PrepareCommit') {
    throw new CliError(
      `Transaction ${id} is committed and can no longer be aborted.`,
      `see which partitions still lack its marker with: ${commandOn('describe', transactionalId)}`,
    );
  }
  let isAborted = false;
  let text = `${id} has no transaction to abort.`;
  if (view.state === 'Ongoing') {
    await ask(view, 'Abort it, discard its records and fence its producer?', options);
    const answer = await changeCluster(options, (broker) =>
      broker.transaction({ kind: 'terminate', transactionalId, startedMs: view.startedMs! }),
    );
    isAborted = answer.wasOpen;
    text = isAborted
      ? `Aborted transaction ${id}. Its producer is fenced and must restart.`
      : `That transaction of ${id} has ended in the meantime, so nothing was aborted.`;
  }
  await print({ transactionalId, isAborted }, text, options);
}

interface Wanted extends TopicPartition {
  /**
   * The producer id of the transaction to abort. It may be omitted if the partition has only one
   * hanging transaction.
   */
  readonly producerId: number | undefined;
}

export async function abortHanging(wanted: Wanted, options: AbortOptions): Promise<void> {
  const view = await readFromCluster(options, (broker) => findHanging(broker, wanted));
  await ask(view, 'Abort it, and discard its records?', options);
  const { topic, partition, producerId, producerEpoch } = view.holds[0]!;
  const target = { topic, partition, producerId, producerEpoch };
  await changeCluster(options, (broker) =>
    broker.transaction({ kind: 'abort-hanging', ...target }),
  );
  const text = `Aborted the hanging transaction of producer ${producerId} in ${showTopicPartition(target)}.`;
  await print({ ...target, isAborted: true }, text, options);
}

/**
 * Finds the hanging transaction to abort, or throws. A transaction that is not hanging must not be
 * aborted in a single partition, because its coordinator could still commit it in the other
 * partitions.
 */
async function findHanging(broker: BrokerApi, wanted: Wanted): Promise<TransactionView> {
  const { topic, partition, producerId } = wanted;
  await findTopic(broker, topic, partition);
  const { transactions } = await viewTransactions(broker, topic);
  const open = transactions
    .filter((one) => one.holds.some((held) => held.partition === partition))
    .filter((one) => producerId === undefined || one.producerId === producerId);
  const hanging = open.filter(({ state }) => state === 'Hanging');
  if (hanging.length === 1) return hanging[0]!;
  const name = showTopicPartition(wanted);
  const list = `npx flotilla txn list --topic ${shellWord(topic)}`;
  if (hanging.length > 1) {
    throw new CliError(
      `${hanging.length} transactions are hanging in ${name}.`,
      `choose one with --producer-id; list them with: ${list}`,
    );
  }
  const known = open.find(({ state }) => state === 'Ongoing')?.transactionalId;
  const whose = producerId === undefined ? '' : ` of producer ${producerId}`;
  throw new CliError(
    `No transaction${whose} is known to be hanging in ${name}.`,
    known === undefined
      ? `see what is open with: ${list}`
      : `the transaction that is open there has a coordinator; abort it with: ${commandOn('abort', known)}`,
  );
}

function ask(view: TransactionView, question: string, options: ConfirmOptions): Promise<void> {
  const text = `${oneLine(adviceFor(view).text)}\n${question}`;
  return confirm(text, { ...options, refused: 'Nothing was aborted.' });
}

function print(value: object, text: string, { format }: ReadingOptions): Promise<void> {
  return writeOutput(format === 'json' ? renderJson(value) : withCommandName(`${text}\n`));
}
