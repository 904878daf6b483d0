/** Fuzzes the transaction decoders for client requests, peer messages, logs and snapshots. */
import { MalformedBytes } from '../../../../src/base/byte-reader.ts';
import {
  decodeTransactionMarker,
  encodeTransactionMarker,
} from '../../../../src/record/transaction-marker.ts';
import {
  decodeTransactionRequest,
  decodeTransactionResponse,
  encodeTransactionRequest,
  encodeTransactionResponse,
} from '../../../../src/api/transaction/codec.ts';
import { TransactionImage } from '../../../../src/features/transactions/state/transaction-image.ts';
import {
  encodeTransactionKey,
  encodeTransactionValue,
} from '../../../../src/features/transactions/state/records.ts';
import type { TransactionRequest } from '../../../../src/api/transaction/requests.ts';
import {
  ENDING,
  IDENTITY,
  markerBatch,
  ORDERS,
  TRANSACTION_RESPONSES,
} from '../../../support/transaction-samples.ts';
import { seedOf } from '../seed.ts';
import type { Target } from '../target.ts';
import { kindOf, roundTrip, withMarks } from './round-trip.ts';

const PRODUCER = { ...IDENTITY, transactionalId: 'pay' };
const MARKER = {
  ...IDENTITY,
  outcome: 'commit',
  coordinatorEpoch: 2,
  transactionNumber: 9,
} as const;

const REQUESTS: readonly TransactionRequest[] = [
  { kind: 'init', transactionalId: 'pay', timeoutMs: 1000, current: IDENTITY },
  { kind: 'add', ...PRODUCER, partitions: [ORDERS], groupId: 'g' },
  { kind: 'end', ...PRODUCER, outcome: 'commit', raisesEpoch: true },
  { kind: 'terminate', transactionalId: 'pay' },
  { kind: 'describe', transactionalId: 'pay' },
  { kind: 'list', phases: ['Ongoing'], producerIds: [258] },
  { kind: 'abort-hanging', ...ORDERS, ...IDENTITY, coordinatorEpoch: 2 },
  { kind: 'admit', ...PRODUCER, partition: ORDERS, addsPartition: true },
  { kind: 'mark', partition: ORDERS, marker: MARKER },
];

export const transactionRequest: Target = {
  name: 'transaction-request',
  what: 'decodeTransactionRequest, with a round trip',
  refusals: [MalformedBytes],
  weight: 40,
  seeds: () => REQUESTS.map(encodeTransactionRequest).map(withMarks),
  run: roundTrip({ decode: decodeTransactionRequest, encode: encodeTransactionRequest, kindOf }),
};

export const transactionResponse: Target = {
  name: 'transaction-response',
  what: 'decodeTransactionResponse, with a round trip',
  refusals: [MalformedBytes],
  weight: 30,
  seeds: () => TRANSACTION_RESPONSES.map(encodeTransactionResponse).map(withMarks),
  run: roundTrip({ decode: decodeTransactionResponse, encode: encodeTransactionResponse, kindOf }),
};

export const transactionSnapshot: Target = {
  name: 'transaction-snapshot',
  what: 'TransactionImage.fromSnapshot, including the records of __transaction_state; the image survives a snapshot round trip',
  refusals: [MalformedBytes],
  weight: 40,
  seeds: () => {
    const image = new TransactionImage();
    image.replay(encodeTransactionKey('pay'), encodeTransactionValue(ENDING));
    return [seedOf(image.snapshot())];
  },
  run: roundTrip({
    decode: (bytes) => TransactionImage.fromSnapshot(bytes).snapshot(),
    encode: (bytes) => bytes,
  }),
};

export const transactionMarker: Target = {
  name: 'transaction-marker',
  what: 'decodeTransactionMarker, with a round trip',
  refusals: [MalformedBytes],
  weight: 20,
  seeds: () => [seedOf(markerBatch(258, 'commit', 9)), seedOf(markerBatch(258, 'abort'))],
  run: roundTrip({
    decode: decodeTransactionMarker,
    encode: (marker) => encodeTransactionMarker(marker, 1000),
  }),
};
