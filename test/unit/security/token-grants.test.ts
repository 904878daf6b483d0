// Goal: a token grants what its claim specifies, and is rejected if the claim is not understood.
import { expect, it } from 'vitest';
import { readGrants } from '../../../src/security/token-grants.ts';

it('reads the grants of a token', () => {
  const grants = [{ operations: ['read'], topic: 'orders', keyPrefix: 'customer-17/' }];
  expect(readGrants(grants)).toEqual(grants);
  expect(readGrants([])).toEqual([]);
  expect(readGrants(undefined)).toBeUndefined();
});

it.each([
  [{}, 'is no list'],
  [null, 'is no list'],
  [['read'], 'no object'],
  [[{ topic: 'orders' }], 'without operations'],
  [[{ operations: 'read' }], 'no list'],
  [[{ operations: ['READ'] }], 'the operation "READ"'],
  [[{ operations: ['read'], topic: 3 }], 'a topic that is no text'],
  [[{ operations: ['read'], key_prefix: 'a' }], 'the field "key_prefix"'],
  [[{ operations: ['read'], bytesPerSecond: 0 }], 'no number from 1 on'],
  [[{ operations: ['toString'] }], 'the operation "toString"'],
])('rejects %j', (claim, sentence) => {
  expect(() => readGrants(claim)).toThrow(sentence);
});
