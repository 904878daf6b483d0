/**
 * The operator-facing text for a transaction that blocks readers. Shared by `doctor`, `explain` and
 * the console.
 */
import type { TransactionView, TransactionAdvice } from '../../../api/views/transactions.ts';
import { shellOperand, shellWord } from '../../../base/shell-quoting.ts';
import { countOf, showDuration } from '../../../base/format-units.ts';
import { showTopicPartition } from '../../../model/topic-partition.ts';
import { showPartitions } from '../../../api/views/group-diagnostic-finding.ts';

/**
 * Builds the command `npx flotilla txn VERB ID`. The transactional id is escaped, because it might
 * look like a command-line option.
 */
export function commandOn(verb: 'abort' | 'describe', transactionalId: string): string {
  return `npx flotilla txn ${verb} ${shellOperand(transactionalId)}`;
}

export function isEnding({ state }: Pick<TransactionView, 'state'>): boolean {
  return state === 'PrepareCommit' || state === 'PrepareAbort';
}

export function adviceFor(view: TransactionView): TransactionAdvice {
  const { transactionalId, producerId, state, openMs = 0, timeoutMs, partitions } = view;
  const age = `has been open for ${showDuration(openMs)}`;
  const held = heldBy(view);
  if (state === 'Hanging') {
    const place = shellWord(showTopicPartition(partitions[0]!));
    return {
      text: `A transaction of producer ${producerId} ${age} and is hanging: no coordinator knows about it, so it will never complete.${held}`,
      next: 'Abort it, so that read_committed consumers can skip it and continue.',
      command: `npx flotilla txn abort --hanging ${place} --producer-id ${producerId}`,
    };
  }
  if (transactionalId === undefined) {
    return {
      text: `A transaction of producer ${producerId} ${age}.${held}`,
      next: 'Its coordinator is not responding, or you lack permission to describe its transactional id. Start the brokers that are down, or ask an administrator.',
      command: 'npx flotilla txn list',
    };
  }
  const who = `Transaction ${transactionalId} of producer ${producerId}`;
  if (isEnding(view)) {
    const outcome = state === 'PrepareCommit' ? 'committed' : 'aborted';
    const lacking = showPartitions(partitions.map(showTopicPartition)) || 'a partition';
    return {
      text: `${who} ${age}. It is ${outcome}, but its marker has not reached ${lacking} yet.${held}`,
      next: 'The coordinator retries until each partition has a leader that can write. Start the brokers that are down, or free up disk space.',
      command: 'npx flotilla cluster health',
    };
  }
  const left = timeoutMs === undefined ? '' : ` in ${showDuration(timeoutMs - openMs)}`;
  return {
    text: `${who} ${age}.${held}`,
    next: `Check its producer. The transaction will time out and be aborted${left}. Abort it sooner only if nothing will commit it: a stopped Flink job commits its checkpoint's transactions when it is restored, and loses their records if they were aborted.`,
    command: commandOn('abort', transactionalId),
  };
}

function heldBy({ holds }: TransactionView): string {
  if (holds.length === 0) return '';
  const waiting = holds.reduce((sum, one) => sum + one.waiting, 0);
  const from = holds.length === 1 ? ` at offset ${holds[0]!.firstOffset}` : '';
  return ` It is blocking consumers of ${showPartitions(holds.map(showTopicPartition))}${from}, with ${countOf(waiting, 'offset')} waiting.`;
}
