// Goal: the stored format of scheduled records does not change. A record can be scheduled a year
// ahead, so it must stay readable across upgrades.
// Method: the encoded records are compared with handwritten bytes.
import { expect, test } from 'vitest';
import {
  claimKey,
  decodeClaim,
  decodeStored,
  encodeClaim,
  encodeStored,
  messageOf,
  pendingKey,
} from '../../src/features/scheduling/records.ts';

const TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAABA';
const bytesOf = (hex: string) => new Uint8Array(Buffer.from(hex.replaceAll(' ', ''), 'hex'));

test('the record keys in the internal topic that stores scheduled records keep their byte format', () => {
  expect(Buffer.from(pendingKey(TOPIC_ID, 'a')).toString()).toBe(`p:${TOPIC_ID}:a`);
  expect(Buffer.from(claimKey(TOPIC_ID, 12)).toString()).toBe(`c:${TOPIC_ID}:12`);
});

test('a pending scheduled record is encoded to the expected bytes and decoded back', () => {
  const bytes = bytesOf('08e807 1002 1a0174 2203722f30 2a0f 0a0161 1002 1a00 220107 2a030a0168');
  const fields = { dueMs: 1000, topic: 't', token: 'r/0', version: 0 };
  const headers = [{ key: 'h', value: null }];
  const message = { id: 'a', partition: 2, key: bytesOf(''), value: bytesOf('07'), headers };
  expect(new Uint8Array(encodeStored(fields, message))).toEqual(bytes);
  expect(decodeStored(bytes)).toMatchObject(fields);
  expect(messageOf(decodeStored(bytes))).toEqual(message);
});

test('the byte format of a claim (a batch of scheduled records that is being delivered) does not change', () => {
  const bytes = bytesOf('0a0174 1002 1809 2202abcd');
  const claim = { topic: 't', partition: 2, fromOffset: 9, batch: bytesOf('abcd') };
  expect(new Uint8Array(encodeClaim(claim))).toEqual(bytes);
  expect(decodeClaim(bytes)).toMatchObject(claim);
});
