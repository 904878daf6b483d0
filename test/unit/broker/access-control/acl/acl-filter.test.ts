// Goal: a filter matches the same ACLs as in Kafka.
// Method: one list of ACLs, with the expected matches spelled out.
import { describe, expect, it } from 'vitest';
import { passes } from '../../../../../src/broker/access-control/acl/acl-filter.ts';
import type { AclFilter } from '../../../../../src/model/acl.ts';
import { acl } from './acls.ts';

const LINES = [
  'allow User:alice read topic orders',
  'allow User:alice write topic ord*',
  'deny User:bob all topic *',
  'allow User:bob read group orders 10.0.0.1',
  'allow User:alice alter cluster',
];

/** Returns the indexes of the ACLs that match the filter. */
function found(filter: AclFilter): number[] {
  return LINES.flatMap((line, at) => (passes(acl(line), filter) ? [at] : []));
}

describe('an ACL filter', () => {
  it('matches any value in the fields that it does not set', () => {
    expect(found({})).toEqual([0, 1, 2, 3, 4]);
    expect(found({ principal: 'User:alice', resource: 'topic' })).toEqual([0, 1]);
    expect(found({ host: '10.0.0.1' })).toEqual([3]);
    expect(found({ host: '*', permission: 'deny' })).toEqual([2]);
  });

  it('matches "all" and "*" literally, instead of treating them as wildcards', () => {
    expect(found({ operation: 'all' })).toEqual([2]);
    expect(found({ resource: 'topic', name: '*' })).toEqual([2]);
    expect(found({ principal: 'User:*' })).toEqual([]);
  });

  it('compares names according to the pattern type', () => {
    expect(found({ name: 'ord' })).toEqual([1]);
    expect(found({ pattern: 'literal', name: 'ord' })).toEqual([]);
    expect(found({ pattern: 'prefixed' })).toEqual([1]);
    expect(found({ pattern: 'match', resource: 'topic', name: 'orders' })).toEqual([0, 1, 2]);
    expect(found({ pattern: 'match', resource: 'topic', name: 'or' })).toEqual([2]);
    expect(found({ pattern: 'match' })).toEqual([0, 1, 2, 3, 4]);
  });
});
