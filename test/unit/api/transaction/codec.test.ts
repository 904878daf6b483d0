// Goal: a forwarded transactional request and its response lose no field. Method: round trips with and without optional fields.
import { expect, test } from 'vitest';
import {
  decodeTransactionRequest,
  decodeTransactionResponse,
  encodeTransactionRequest,
  encodeTransactionResponse,
} from '../../../../src/api/transaction/codec.ts';
import type {
  TransactionRequest,
  TransactionResponse,
} from '../../../../src/api/transaction/requests.ts';
import { IDENTITY, ORDERS } from '../../../support/transaction-samples.ts';

const NAME = { transactionalId: 'pay' };
const PRODUCER = { ...NAME, ...IDENTITY };
const PARTITION = { topic: 'orders', partition: 2 };
const MARKER = { ...IDENTITY, coordinatorEpoch: 7 };
const LISTING = { ...NAME, producerId: 258, phase: 'Ongoing' } as const;
const DESCRIPTION = { ...LISTING, producerEpoch: 3, timeoutMs: 1000, partitions: [PARTITION] };

test.each<TransactionRequest>([
  { kind: 'init', ...NAME, timeoutMs: 1000 },
  { kind: 'init', ...NAME, timeoutMs: 1000, current: IDENTITY },
  { kind: 'add', ...PRODUCER, partitions: [PARTITION] },
  { kind: 'add', ...PRODUCER, partitions: [], groupId: 'billing' },
  { kind: 'end', ...PRODUCER, outcome: 'commit', raisesEpoch: true },
  { kind: 'end', ...PRODUCER, outcome: 'abort', raisesEpoch: false, transactionNumber: 0 },
  { kind: 'end', ...PRODUCER, outcome: 'commit', raisesEpoch: false, transactionNumber: 2 ** 40 },
  { kind: 'terminate', ...NAME },
  { kind: 'describe', ...NAME },
  { kind: 'list', phases: ['Ongoing', 'Empty'], producerIds: [0, 2 ** 40] },
  { kind: 'abort-hanging', ...PARTITION, ...IDENTITY },
  { kind: 'abort-hanging', ...PARTITION, ...IDENTITY, coordinatorEpoch: 0 },
  { kind: 'admit', ...PRODUCER, partition: ORDERS, addsPartition: true },
  { kind: 'admit', ...PRODUCER, partition: ORDERS, addsPartition: false },
  {
    kind: 'mark',
    partition: ORDERS,
    marker: { ...MARKER, outcome: 'abort', transactionNumber: undefined },
  },
  {
    kind: 'mark',
    partition: ORDERS,
    marker: { ...MARKER, outcome: 'commit', transactionNumber: 9 },
  },
])('transaction request %# ($kind) is unchanged after encoding and decoding', (request) => {
  expect(decodeTransactionRequest(encodeTransactionRequest(request))).toEqual(request);
});

test.each<TransactionResponse>([
  { kind: 'init', ...IDENTITY },
  { kind: 'add', refused: [{ ...PARTITION, error: 'UNKNOWN_TOPIC_OR_PARTITION' }] },
  { kind: 'add', refused: [], transactionNumber: 0 },
  { kind: 'add', refused: [], transactionNumber: 2 ** 40 },
  { kind: 'end', ...IDENTITY },
  { kind: 'terminate', wasOpen: true },
  { kind: 'terminate', wasOpen: false },
  { kind: 'describe', ...DESCRIPTION },
  { kind: 'describe', ...DESCRIPTION, startedMs: 1_700_000_000_000, openMs: 0 },
  { kind: 'list', transactions: [LISTING, { ...LISTING, openMs: 12 }] },
  { kind: 'abort-hanging' },
  { kind: 'admit', transactionNumber: 9 },
  { kind: 'mark' },
])('response number %# ($kind) is unchanged after encoding and decoding', (response) => {
  expect(decodeTransactionResponse(encodeTransactionResponse(response))).toEqual(response);
});
