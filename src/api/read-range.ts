/**
 * The checks that keep a read with an end from returning less than it was asked for. The client,
 * HTTP, the CLI and the console share them.
 */
import { BrokerError } from '../model/errors.ts';
import { showTopicPartition, type TopicPartition } from '../model/topic-partition.ts';
import type { ListedOffset, ListOffsetsRequest } from './broker-api.ts';

/** Looks up an offset of one partition. */
export type ListOffset = (
  at: ListOffsetsRequest['at'],
  readCommitted?: boolean,
) => Promise<ListedOffset>;

/** Long enough for the broker to abort a crashed producer's transaction with the default timeout. */
export const TRANSACTION_WAIT_MS = 90_000;
/** The wait of a request that a person or a proxy would give up on sooner. */
export const SHORT_TRANSACTION_WAIT_MS = 20_000;
const POLL_MS_MIN = 20;
const POLL_MS_MAX = 500;

/**
 * Resolves when no transaction that began before the offset `end` is open. `pause` is called between
 * the lookups with the first offset of the oldest one, and throws to give up.
 */
export async function awaitTransactions(
  list: ListOffset,
  end: number,
  pause: (firstOffset: number, delayMs: number) => Promise<void>,
): Promise<void> {
  for (let delayMs = POLL_MS_MIN; ; delayMs = Math.min(2 * delayMs, POLL_MS_MAX)) {
    const { offset = end } = await list({ kind: 'latest' }, true);
    if (offset >= end) return;
    await pause(offset, delayMs);
  }
}

export function openTransactionMessage(
  tp: TopicPartition,
  firstOffset: number,
  transactionalId?: string,
): string {
  const name = transactionalId === undefined ? '' : ` "${transactionalId}"`;
  return `The open transaction${name} at offset ${firstOffset} of ${showTopicPartition(tp)} blocks the read.`;
}

/**
 * Finds the first record at or after a time, and throws if a deleted record was that new. The time 0
 * means the beginning.
 */
export async function findRetainedTime(
  list: ListOffset,
  tp: TopicPartition,
  timestampMs: number,
): Promise<number | undefined> {
  const { offset, isPartial } = await list({ kind: 'timestamp', timestampMs });
  if (!isPartial || timestampMs === 0) return offset;
  throw new BrokerError(
    'OFFSET_OUT_OF_RANGE',
    `Records of ${showTopicPartition(tp)} since ${new Date(timestampMs).toISOString()} were deleted.`,
  );
}

/** True if a read from the offset `from` would miss records, given the partition's earliest offset. */
export function isDeleted(earliest: ListedOffset, from: number): boolean {
  return from < (earliest.deletedEnd ?? earliest.offset ?? 0);
}

export function deletedMessage(tp: TopicPartition, from: number, to: number): string {
  return `The offsets ${from} to ${to - 1} of ${showTopicPartition(tp)} were deleted.`;
}
