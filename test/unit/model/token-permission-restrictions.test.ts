// Goal: a grant (a permission listed in an access token) allows exactly what it specifies. Method:
// check a table of grants, operations and resources against the expected decisions.
import { expect, it } from 'vitest';
import type { AclOperation } from '../../../src/model/acl.ts';
import { allowedKeysOf, isGranted } from '../../../src/model/token-permission-restrictions.ts';
import type { Grant } from '../../../src/model/principal.ts';
import { readGrants } from '../../../src/security/token-grants.ts';

const orders = { kind: 'topic', name: 'orders' } as const;
const payments = { kind: 'topic', name: 'payments' } as const;
const app = { kind: 'group', name: 'app-1' } as const;
const cluster = { kind: 'cluster' } as const;
const anyTopic = { kind: 'any-topic' } as const;
const READ_ORDERS: Grant = { operations: ['read'], topic: 'orders' };

it.each<[Grant[] | undefined, AclOperation, Parameters<typeof isGranted>[2], boolean]>([
  [undefined, 'alter', cluster, true],
  [[], 'read', orders, false],
  [[READ_ORDERS], 'read', orders, true],
  [[READ_ORDERS], 'describe', orders, true],
  [[READ_ORDERS], 'write', orders, false],
  [[READ_ORDERS], 'read', payments, false],
  [[READ_ORDERS], 'read', app, false],
  [[READ_ORDERS], 'describe', cluster, false],
  [[READ_ORDERS], 'write', anyTopic, false],
  [[{ operations: ['write'], topic: 'ord*' }], 'write', anyTopic, true],
  [[{ operations: ['write'], topic: 'ord*' }], 'write', orders, true],
  [[{ operations: ['write'], topic: 'ord*' }], 'write', payments, false],
  [[{ operations: ['read'], group: 'app-*' }], 'read', app, true],
  [[{ operations: ['read'], group: 'app-*' }], 'read', orders, false],
  [[{ operations: ['read'], topic: '*', group: 'app-1' }], 'read', app, true],
  [[{ operations: ['all'] }], 'alter', cluster, true],
  [[{ operations: ['describe'] }], 'alter', cluster, false],
  [[{ operations: ['all'], topic: 'orders', keyPrefix: 'a' }], 'write', orders, true],
  [[{ operations: ['all'], topic: 'orders', keyPrefix: 'a' }], 'delete', orders, false],
  [[{ operations: ['all'], keyPrefix: 'a' }], 'read', app, true],
  [[{ operations: ['all'], keyPrefix: 'a' }], 'alter', cluster, false],
  [[{ operations: ['all'], topic: 'orders', key: 'a' }], 'write', orders, true],
  [[{ operations: ['all'], topic: 'orders', key: '' }], 'delete', orders, false],
])(
  'checks permissions against token grants (grants: %o, operation: %s, resource: %o, allowed: %s)',
  (grants, operation, resource, isAllowed) => {
    expect(isGranted(grants, operation, resource)).toBe(isAllowed);
  },
);

it('a token grants access only to the transactional ids that it lists', () => {
  const grants = readGrants([
    { operations: ['write'], topic: '*' },
    { operations: ['write'], transactionalId: 'pay-*' },
  ]);
  const id = (name: string) => ({ kind: 'transactional-id', name }) as const;
  expect(isGranted(grants, 'write', id('pay-1'))).toBe(true);
  expect(isGranted(grants, 'describe', id('pay-1'))).toBe(true);
  expect(isGranted(grants, 'write', id('refund-1'))).toBe(false);
  expect(isGranted(grants!.slice(1), 'write', { kind: 'topic', name: 'pay-1' })).toBe(false);
});

it('a token can access only the record keys that its grants list, unless one of its grants has no key restriction', () => {
  const some = [
    { ...READ_ORDERS, keyPrefix: 'a/' },
    { ...READ_ORDERS, key: 'c' },
    { operations: ['all'], topic: 'o*', keyPrefix: 'b/' },
  ];
  expect(allowedKeysOf(some, 'read', 'orders')).toEqual({ prefixes: ['a/', 'b/'], exact: ['c'] });
  expect(allowedKeysOf(some, 'write', 'orders')).toEqual({ prefixes: ['b/'], exact: [] });
  expect(allowedKeysOf(some, 'read', 'payments')).toEqual({ prefixes: [], exact: [] });
  expect(allowedKeysOf([...some, READ_ORDERS], 'read', 'orders')).toBeUndefined();
  expect(allowedKeysOf(undefined, 'read', 'orders')).toBeUndefined();
});
