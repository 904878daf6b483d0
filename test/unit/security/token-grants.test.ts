// Goal: a token grants what its claim specifies, and is rejected if the claim is not understood.
import { expect, it } from 'vitest';
import { readGrants } from '../../../src/security/token-grants.ts';

it('a valid grants claim of a token is parsed into its list of permitted operations, topics and keys', () => {
  const grants = [
    { operations: ['read'], topic: 'orders', keyPrefix: 'customer-17/' },
    { operations: ['read'], topic: 'streams', key: 'chat/42' },
  ];
  expect(readGrants(grants)).toEqual(grants);
  expect(readGrants([])).toEqual([]);
  expect(readGrants(undefined)).toBeUndefined();
});

it.each([
  [{}, 'is not a list'],
  [null, 'is not a list'],
  [[3], 'not an object'],
  [['read'], 'not JSON'],
  ['', 'not JSON'],
  ['null', 'is not a list'],
  [[{ topic: 'orders' }], 'without operations'],
  [[{ operations: 'read' }], 'not a list'],
  [[{ operations: ['READ'] }], 'the operation "READ"'],
  [[{ operations: ['read'], topic: 3 }], 'a topic that is not a string'],
  [[{ operations: ['read'], key_prefix: 'a' }], 'the field "key_prefix"'],
  [[{ operations: ['read'], bytesPerSecond: 0 }], 'not a number of at least 1'],
  [[{ operations: ['read'], key: 42 }], 'a key that is not a string'],
  [[{ operations: ['read'], key: 'a', keyPrefix: 'a' }], 'both key and keyPrefix'],
  [[{ operations: ['toString'] }], 'the operation "toString"'],
])('rejects the invalid grants claim %j', (claim, sentence) => {
  expect(() => readGrants(claim)).toThrow(sentence);
});
