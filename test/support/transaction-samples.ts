/**
 * Sample transactional batches, transaction markers, coordinator states and responses for tests.
 */
import { uuid } from '../../src/model/ids.ts';
import type { TransactionOutcome } from '../../src/model/transaction-types.ts';
import { BatchBuilder } from '../../src/record/batch-builder.ts';
import { encodeTransactionMarker } from '../../src/record/transaction-marker.ts';
import type { TransactionResponse } from '../../src/api/transaction/requests.ts';
import type { TransactionState } from '../../src/features/transactions/state/transactional-id-state.ts';

export const ORDERS = { topic: 'orders', topicId: uuid('AAAAAAAAAAAAAAAAAAAABA'), partition: 2 };

export const ENDING: TransactionState = {
  producerId: 258,
  producerEpoch: 4,
  previous: { producerId: 258, producerEpoch: 3 },
  phase: 'PrepareAbort',
  hasTimedOut: true,
  transactionNumber: 9,
  timeoutMs: 60_000,
  partitions: [ORDERS, { ...ORDERS, partition: 5 }],
  startedMs: 1000,
  updatedMs: 61_000,
};

export const IDENTITY = { producerId: 258, producerEpoch: 3 };
const LISTING = { ...IDENTITY, transactionalId: 'pay', phase: 'Ongoing', openMs: 12 } as const;

/** One of each kind. */
export const TRANSACTION_RESPONSES: readonly TransactionResponse[] = [
  { kind: 'init', ...IDENTITY },
  { kind: 'add', refused: [{ ...ORDERS, error: 'UNKNOWN_TOPIC_OR_PARTITION' }] },
  { kind: 'end', ...IDENTITY },
  { kind: 'terminate', wasOpen: true },
  { kind: 'describe', ...LISTING, timeoutMs: 1000, startedMs: 5, partitions: [ORDERS] },
  { kind: 'list', transactions: [LISTING] },
  { kind: 'abort-hanging' },
  { kind: 'admit', transactionNumber: 9 },
  { kind: 'mark' },
];

export function transactionalBatch(id: number, value: string, baseSequence = 0): Uint8Array {
  const builder = new BatchBuilder({
    kind: 'transactional',
    producer: { id, epoch: 0, baseSequence },
  });
  builder.append({ key: null, value: new TextEncoder().encode(value), timestampMs: 1000 });
  return builder.finish();
}

export function markerBatch(
  producerId: number,
  outcome: TransactionOutcome,
  transactionNumber?: number,
): Uint8Array {
  const marker = { producerId, producerEpoch: 0, outcome, coordinatorEpoch: 7, transactionNumber };
  return encodeTransactionMarker(marker, 1000);
}
