/** Finds the offsets that a reader of the HTTP API or a JSON socket reads from one partition. */
import {
  isDeleted,
  awaitTransactions,
  deletedMessage,
  findRetainedTime,
  type ListOffset,
  openTransactionMessage,
  SHORT_TRANSACTION_WAIT_MS,
} from '../../../api/read-range.ts';
import { findTransactionalId } from '../../../broker/diagnostics/health/list-open-transactions.ts';
import { BrokerError } from '../../../model/errors.ts';
import type { TopicPartition } from '../../../model/topic-partition.ts';
import { sleep } from '../../../platform/timers.ts';
import type { ClientCall } from '../request-handling/client-call.ts';
import { HttpError } from '../response-builders.ts';
import type { ReadOptions } from './parse-request.ts';
import { hasName, retryDuringFailover } from './topic-lookup.ts';

export const OPEN_TRANSACTION = 'OPEN_TRANSACTION';
const GAP_ADVICE = 'To read what is left, add gapPolicy=continue.';

/** `end` is Infinity unless the read is bounded. */
export async function findRange(
  call: ClientCall,
  listOnce: ListOffset,
  tp: TopicPartition,
  { since, isBounded, gapPolicy }: ReadOptions,
): Promise<{ readonly start: number; readonly end: number }> {
  const list: ListOffset = (at, readCommitted = !isBounded) =>
    retryDuringFailover(call, () => listOnce(at, readCommitted));
  // If the timestamp lookup below finds no record, reading starts at `end`. Get `end` before that
  // lookup, so that a record written between the two requests is not skipped.
  const end = (await list({ kind: 'latest' })).offset!;
  let start: number = end;
  if (since.kind === 'time') {
    const mustBeRetained = gapPolicy === undefined ? isBounded : gapPolicy === 'fail';
    start = (await findTime(list, tp, since.timestampMs, mustBeRetained)) ?? end;
  } else if (since.kind === 'offsets') {
    const given = since.offsets.get(tp.partition);
    start = given ?? (await list({ kind: 'earliest' })).offset!;
    if (start > end && start > (await list({ kind: 'latest' }, false)).offset!) {
      const reason = `Offset ${start} is beyond the end of partition ${tp.partition}.`;
      throw new BrokerError('OFFSET_OUT_OF_RANGE', reason);
    }
    if (given !== undefined && given < end && gapPolicy !== 'continue') {
      // The lookup needs the archive of a tiered topic. If it fails, the first fetch finds the gap.
      const earliest = await listOnce({ kind: 'earliest' }).catch(() => undefined);
      if (earliest && isDeleted(earliest, given)) throw deletedError(tp, given, earliest.offset!);
    }
  }
  if (!isBounded) return { start, end: Infinity };
  // Wait before the response begins, so that the failure has a status.
  const deadlineMs = call.clock.monotonic() + SHORT_TRANSACTION_WAIT_MS;
  const pause = async (offset: number, delayMs: number): Promise<void> => {
    if (call.clock.monotonic() < deadlineMs) return sleep(call.clock, delayMs, call.signal);
    const id = await findTransactionalId(call.broker, tp, offset);
    const reason = `${openTransactionMessage(tp, offset, id)} Try again when it has ended.`;
    throw new HttpError(503, OPEN_TRANSACTION, reason);
  };
  if (start < end) await awaitTransactions(list, end, pause);
  return { start, end };
}

async function findTime(
  list: ListOffset,
  tp: TopicPartition,
  timestampMs: number,
  mustBeRetained: boolean,
): Promise<number | undefined> {
  if (!mustBeRetained) return (await list({ kind: 'timestamp', timestampMs })).offset;
  return findRetainedTime(list, tp, timestampMs).catch((error: Error) => {
    if (!hasName(error, 'OFFSET_OUT_OF_RANGE')) throw error;
    throw new BrokerError('OFFSET_OUT_OF_RANGE', `${error.message} ${GAP_ADVICE}`);
  });
}

export function deletedError(tp: TopicPartition, from: number, to: number): BrokerError {
  return new BrokerError('OFFSET_OUT_OF_RANGE', `${deletedMessage(tp, from, to)} ${GAP_ADVICE}`);
}
