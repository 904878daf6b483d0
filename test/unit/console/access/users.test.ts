// Goal: permissions are summarized concisely and completely. Method: examples.
import { expect, it } from 'vitest';
import { limitsFrom, rejectDuplicate } from '../../../../src/console/access/limit-fields.ts';
import {
  faultOfNewName,
  nameOf,
  usersOf,
  summaryOf,
  userOf,
} from '../../../../src/console/access/users.ts';
import { aclsOf, rulesOf } from '../../../../src/console/access/rules.ts';
import { topicFrom } from '../../../../src/console/topics/create-topic-request.ts';
import type { Acl } from '../../../../src/model/acl.ts';

const READ: Acl = {
  resource: 'topic',
  name: 'orders',
  pattern: 'literal',
  permission: 'allow',
  principal: 'User:ada',
  host: '*',
  operation: 'read',
};
const ACLS: readonly Acl[] = [
  READ,
  { ...READ, operation: 'write' },
  { ...READ, pattern: 'prefixed', name: 'pay-', operation: 'all' },
  { ...READ, name: '*', operation: 'delete', permission: 'deny', host: '10.0.0.1' },
  { ...READ, resource: 'cluster', name: 'kafka-cluster', operation: 'alter' },
  { ...READ, principal: 'User:*' },
];

it('groups passwords, ACLs and quotas by principal', () => {
  const people = usersOf({
    acls: ACLS,
    users: [{ user: 'eve', mechanism: 'SCRAM-SHA-256', iterations: 4096 }],
    quotas: [
      { user: 'eve', limits: {} },
      { user: null, limits: {} },
    ],
  });
  expect(people.map((one) => [nameOf(one.principal), summaryOf(one), one.quotas.length])).toEqual([
    ['eve', '', 1],
    [
      'ada',
      'read, write topic orders; do everything with topics pay-…; not delete every topic from 10.0.0.1; alter the cluster',
      0,
    ],
    ['everybody', 'read topic orders', 0],
  ]);
  expect(rulesOf(ACLS).flatMap(aclsOf)).toEqual(ACLS);
});

const textOf = (fields: Readonly<Record<string, string>>) => (name: string) => fields[name] ?? '';

it('the console converts the fields of the quota form into a client quota', () => {
  const limits = { producer_byte_rate: 2_500_000, request_percentage: 5 };
  const typed = { producer_byte_rate: '2.5', request_percentage: '5' };
  expect(limitsFrom(textOf({ ...typed, user: '*' }), undefined)).toEqual({ user: null, limits });
  expect(limitsFrom(textOf(typed), { clientId: 'app' })).toEqual({ clientId: 'app', limits });
  const before = { user: 'ada', limits: { ...limits, consumer_byte_rate: 1 } };
  expect(limitsFrom(textOf(typed), before).limits).toEqual({ consumer_byte_rate: null });
  expect(() => limitsFrom(textOf(typed), undefined)).toThrow('Enter a user, a client id');
});

it('the form for creating a topic parses its text fields into a name, a partition count and configs', () => {
  const typed = {
    name: ' a ',
    partitionCount: '3',
    'retention.ms': '-1',
    configs: 'x.y = 1=2\n\n',
  };
  expect(topicFrom(textOf(typed))).toEqual({
    name: 'a',
    partitionCount: 3,
    configs: { 'retention.ms': '-1', 'x.y': '1=2' },
  });
  expect(topicFrom(textOf({ name: 'a' }))).toEqual({ name: 'a' });
});

it('userOf returns the user name of a principal, or undefined for the wildcard and for groups', () => {
  expect(['User:eve', 'User:*', 'Group:ops'].map(userOf)).toEqual(['eve', undefined, undefined]);
});

it('rejects a new quota for an entity that already has one, because the empty form fields would remove the existing limits', () => {
  const known = [{ user: 'eve' }, { user: null, clientId: 'app' }];
  expect(() => rejectDuplicate({ user: 'eve' }, known)).toThrow('This quota already exists.');
  expect(() => rejectDuplicate({ user: null, clientId: 'app' }, known)).toThrow();
  rejectDuplicate({ clientId: 'app' }, known);
  rejectDuplicate({ user: 'eve', clientId: 'app' }, known);
});

it('rejects a new user whose name is taken, because that would change the existing password', () => {
  const users = [{ user: 'eve', mechanism: 'SCRAM-SHA-256', iterations: 4096 }] as const;
  expect(faultOfNewName(' eve ', users)).toContain('already');
  expect(faultOfNewName('eve', undefined)).toContain('currently unavailable');
  expect(faultOfNewName('ada', users)).toBeUndefined();
});
