// Goal: the on-disk formats for transactions do not change, and the data is read back as it was
// written.
//
// Method: compare one sample of each format with fixed bytes. Kafka's own classes can decode the
// keys and values of the `__transaction_state` record and of the transaction marker.
import { expect, test } from 'vitest';
import { offset } from '../../../../../src/model/ids.ts';
import {
  decodeProducerTable,
  encodeProducerTable,
} from '../../../../../src/partition/producer-table-codec.ts';
import { ProducerTable } from '../../../../../src/partition/producer-table.ts';
import { stampBatch } from '../../../../../src/record/batch-header.ts';
import { decodeTransactionMarker } from '../../../../../src/record/transaction-marker.ts';
import { TransactionImage } from '../../../../../src/features/transactions/state/transaction-image.ts';
import {
  decodeTransactionKey,
  decodeTransactionValue,
  encodeTransactionKey,
  encodeTransactionValue,
} from '../../../../../src/features/transactions/state/records.ts';
import {
  ENDING,
  markerBatch,
  transactionalBatch,
} from '../../../../support/transaction-samples.ts';

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');

test('the binary format of a __transaction_state record matches the stored snapshot', () => {
  const [key, value] = [encodeTransactionKey('pay'), encodeTransactionValue(ENDING)];
  expect(hex(key)).toMatchInlineSnapshot(`"00000003706179"`);
  expect(hex(value)).toMatchInlineSnapshot(
    `"0001000000000000010200040000ea600302076f726465727303000000020000000501e8071000000000000000000000000000000004000000000000ee4800000000000003e804e807080000000000000009e907080000000000000102ea07020003eb070101"`,
  );
  expect([decodeTransactionKey(key), decodeTransactionValue(value)]).toEqual(['pay', ENDING]);
});

test('replaying a record with a newer format version fails with an error that says to start the newer broker version', () => {
  const value = encodeTransactionValue(ENDING).with(1, 2);
  expect(() => new TransactionImage().replay(encodeTransactionKey('pay'), value)).toThrow(
    'start the newer version',
  );
});

test("a snapshot of the transaction coordinator's state has the latest state of each transactional id, and omits ids that have a tombstone", () => {
  const image = new TransactionImage();
  image.replay(
    encodeTransactionKey('pay'),
    encodeTransactionValue({ ...ENDING, phase: 'Ongoing' }),
  );
  image.replay(encodeTransactionKey('old'), encodeTransactionValue(ENDING));
  image.replay(encodeTransactionKey('pay'), encodeTransactionValue(ENDING));
  image.replay(encodeTransactionKey('old'), null);
  const restored = TransactionImage.fromSnapshot(image.snapshot());
  expect([...restored.states()]).toEqual([['pay', ENDING]]);
  expect(restored.sizeBytes).toBe(image.sizeBytes);
  expect(hex(image.snapshot().subarray(0, 21))).toMatchInlineSnapshot(
    `"000100000001000000070000000370617900000066"`,
  );
});

test('the binary format of a transaction marker has not changed', () => {
  const marker = markerBatch(258, 'commit', 9);
  expect(hex(marker)).toMatchInlineSnapshot(
    `"0000000000000000000000520000000002b061824a00300000000000000000000003e800000000000003e800000000000001020000ffffffff000000014000000008000000010c000000000007020c6e756d626572100000000000000009"`,
  );
  expect(decodeTransactionMarker(marker)).toEqual({
    producerId: 258,
    producerEpoch: 0,
    outcome: 'commit',
    coordinatorEpoch: 7,
    transactionNumber: 9,
  });
  expect(decodeTransactionMarker(markerBatch(258, 'abort')).transactionNumber).toBeUndefined();
});

test('the producer state of a partition uses format version 2 only if it contains transactions', () => {
  const table = new ProducerTable(60_000);
  expect(hex(encodeProducerTable(table).subarray(0, 2))).toBe('0001');
  const batches = [
    transactionalBatch(1, 'a'),
    markerBatch(1, 'abort', 1),
    transactionalBatch(1, 'b', 1),
  ];
  for (const [at, batch] of batches.entries()) {
    stampBatch(batch, at, 3);
    table.append(batch, { now: () => 1000 });
  }
  table.commit(offset(3));
  const bytes = encodeProducerTable(table);
  expect(hex(bytes)).toMatchInlineSnapshot(
    `"0002000000000000000300000001000000000000000100000000000003e80200000000000000000001000000000000000000000003ffffffffffffffff00000000000100000001000000000000000200000003ffffffffffffffff0000000100000000000000010000000000000000000200000000000003e8000000010000000000000001000000000007000000000000000100000000000000010000000300000000000003e80000000000000000000000000000000000000001000000000000000100000000000000000000000000000001"`,
  );
  expect(decodeProducerTable(bytes, 60_000).transactions).toEqual(table.transactions);
});
