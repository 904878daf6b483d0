// Goal: the authorizer makes the same decisions as Kafka's.
// Method: for random ACLs, its decisions are compared with a minimal implementation of Kafka's
// rules. Common cases also have their own tests.
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  ALLOW_ALL,
  type Operation,
  type Resource,
} from '../../../../../src/broker/access-control/authorizer-types.ts';
import { AclAuthorizer } from '../../../../../src/broker/access-control/acl/acl-authorizer.ts';
import {
  AclRules,
  type EntrySource,
} from '../../../../../src/broker/access-control/acl/acl-rules.ts';
import type { Acl } from '../../../../../src/model/acl.ts';
import { anonymous, type Principal } from '../../../../../src/model/principal.ts';
import { acl, entriesOf } from './acls.ts';

const nobody = anonymous({ host: '10.0.0.1', door: 'kafka', listener: 'PLAINTEXT' });
const alice: Principal = { ...nobody, name: 'alice', shownBy: 'password' };
const orders: Resource = { kind: 'topic', name: 'orders' };
const cluster: Resource = { kind: 'cluster' };

function authorizer(
  lines: readonly string[],
  options: { superUsers?: string[]; trustsAnonymous?: boolean } = {},
): AclAuthorizer {
  const source = entriesOf(lines.map(acl));
  return new AclAuthorizer(
    { superUsers: [], trustsAnonymous: true, ...options },
    new AclRules(() => source),
  );
}

/** Returns the operations that are allowed on the topic `orders`. */
function allowedTo(lines: readonly string[], principal = alice, resource = orders): Operation[] {
  const rules = authorizer(lines);
  const operations = [
    'read',
    'write',
    'create',
    'delete',
    'alter',
    'describe',
    'describe-configs',
    'alter-configs',
  ] as const;
  return operations.filter((operation) => rules.allows(principal, operation, resource));
}

describe('an ACL', () => {
  it('allows its own operation and any implied ones, such as describe for a read ACL', () => {
    expect(allowedTo([])).toEqual([]);
    expect(allowedTo(['allow User:alice read topic orders'])).toEqual(['read', 'describe']);
    expect(allowedTo(['allow User:alice alter-configs topic orders'])).toEqual([
      'describe-configs',
      'alter-configs',
    ]);
    expect(allowedTo(['allow User:alice all topic orders'])).toHaveLength(8);
    expect(allowedTo(['allow User:alice create topic orders'])).toEqual(['create']);
  });

  it('applies to literal names, prefixes, all names, and all users', () => {
    const read = ['read', 'describe'];
    expect(allowedTo(['allow User:alice read topic ord*'])).toEqual(read);
    expect(allowedTo(['allow User:* read topic *'])).toEqual(read);
    for (const other of ['topic order', 'topic orders2', 'topic orders-*', 'group orders']) {
      expect(allowedTo([`allow User:alice read ${other}`])).toEqual([]);
    }
    expect(allowedTo(['allow User:bob read topic orders'])).toEqual([]);
  });

  it('for a host matches any notation of that IP address, such as ::ffff:10.0.0.1 for 10.0.0.1', () => {
    const lines = ['allow User:alice read topic orders 10.0.0.1'];
    expect(allowedTo(lines)).toEqual(['read', 'describe']);
    expect(allowedTo(lines, { ...alice, host: '::ffff:10.0.0.1' })).toEqual(['read', 'describe']);
    expect(allowedTo(lines, { ...alice, host: '10.0.0.2' })).toEqual([]);
    // The same address as written by Kafka's tools, by people, and by Node.
    for (const host of ['0:0:0:0:0:0:0:1', '::1', '0::0:0001']) {
      const rule = [`allow User:alice read topic orders ${host}`];
      expect(allowedTo(rule, { ...alice, host: '::1' })).toEqual(['read', 'describe']);
      expect(allowedTo(rule, { ...alice, host: '::2' })).toEqual([]);
    }
  });

  it('that denies an operation overrides ACLs that allow it, but denying read does not also deny describe', () => {
    const all = 'allow User:alice all topic orders';
    expect(allowedTo([all, 'deny User:* read topic o*'])).not.toContain('read');
    expect(allowedTo([all, 'deny User:* read topic o*'])).toContain('describe');
    expect(allowedTo([all, 'deny User:alice all topic *'])).toEqual([]);
  });

  it('applies from the next request on, and only until it is removed', () => {
    let source: EntrySource = entriesOf([]);
    const rules = new AclAuthorizer(
      { superUsers: [], trustsAnonymous: true },
      new AclRules(() => source),
    );
    const seen = [[], [acl('allow User:alice read topic orders')], []].map((acls) => {
      source = entriesOf(acls);
      return rules.allows(alice, 'read', orders);
    });
    expect(seen).toEqual([false, true, false]);
  });
});

describe('without an ACL', () => {
  it('super users may do everything, and other users nothing', () => {
    const rules = authorizer(['deny User:* all topic *'], { superUsers: ['User:alice'] });
    expect(rules.allows(alice, 'alter', cluster)).toBe(true);
    expect(rules.allows(alice, 'read', orders)).toBe(true);
    expect(rules.allows({ ...alice, name: 'bob' }, 'alter', cluster)).toBe(false);
  });

  it('clients on a listener without authentication may do everything, unless trustsAnonymous is false', () => {
    expect(authorizer([]).allows(nobody, 'alter', cluster)).toBe(true);
    const strict = authorizer(['allow User:ANONYMOUS read topic orders'], {
      trustsAnonymous: false,
    });
    expect(strict.allows(nobody, 'alter', cluster)).toBe(false);
    expect(strict.allows(nobody, 'read', orders)).toBe(true);
  });

  it('a logged-in user whose name happens to be ANONYMOUS is denied access', () => {
    expect(authorizer([]).allows({ ...alice, name: 'ANONYMOUS' }, 'read', orders)).toBe(false);
  });
});

describe('an authorization failure', () => {
  it('is recorded in the audit log by check(), but not by allows()', () => {
    const told: unknown[] = [];
    const audit = { tell: (...words: unknown[]) => void told.push(words) };
    const source = entriesOf([]);
    const options = { superUsers: [], trustsAnonymous: true, audit };
    const rules = new AclAuthorizer(options, new AclRules(() => source));
    rules.allows(alice, 'read', orders);
    expect(() => rules.check(alice, 'read', orders)).toThrow();
    const details = { operation: 'read', resource: 'topic orders' };
    expect(told).toEqual([['access-refused', alice, details]]);
  });

  it('of DescribeConfigs on a topic is not audited if the user has write permission on that topic', () => {
    const told: unknown[] = [];
    const audit = { tell: (_: unknown, { name }: { name?: string }) => void told.push(name) };
    const source = entriesOf([acl('allow User:alice write topic orders')]);
    const options = { superUsers: [], trustsAnonymous: true, audit };
    const rules = new AclAuthorizer(options, new AclRules(() => source));
    for (const name of ['alice', 'bob']) {
      expect(() => rules.check({ ...alice, name }, 'describe-configs', orders)).toThrow();
    }
    expect(told).toEqual(['bob']);
  });

  const messageOf = (call: () => void): string => {
    try {
      call();
      return '';
    } catch (error) {
      return `${(error as { errorName: string }).errorName}: ${(error as Error).message}`;
    }
  };

  it('includes a command that grants the missing permission', () => {
    expect(messageOf(() => authorizer([]).check(alice, 'read', orders))).toBe(
      'TOPIC_AUTHORIZATION_FAILED: User:alice may not read topic orders; to allow it: npx flotilla acl add User:alice read topic orders',
    );
    expect(messageOf(() => authorizer([]).check(alice, 'alter', cluster))).toBe(
      'CLUSTER_AUTHORIZATION_FAILED: User:alice may not alter the cluster; to allow it: npx flotilla acl add User:alice alter cluster',
    );
  });

  it('suggests the "acl why" command if a deny rule caused the failure', () => {
    const rules = authorizer(['deny User:alice read topic orders']);
    expect(messageOf(() => rules.check(alice, 'read', orders))).toMatch(
      /npx flotilla acl why User:alice read topic orders$/,
    );
  });

  it('suggests no "acl add" command if the user or group is named "*", because that ACL would be a wildcard', () => {
    const plain =
      'GROUP_AUTHORIZATION_FAILED: The client is not authorized for this operation on the group.';
    const refusal = (name: string, group: string): string =>
      messageOf(() =>
        authorizer([]).check({ ...alice, name }, 'read', { kind: 'group', name: group }),
      );
    expect(refusal('alice', '*')).toBe(plain);
    expect(refusal('*', 'g')).toBe(plain);
    expect(refusal('alice', 'g*')).toContain("acl add User:alice read group 'g*'");
  });

  it('shell-quotes a client-supplied resource name in the suggested command', () => {
    const group: Resource = { kind: 'group', name: "x'; rm -rf ~ #\n\u001b[2J" };
    expect(messageOf(() => authorizer([]).check(alice, 'read', group))).toMatch(
      / group 'x'"'"'; rm -rf ~ #\?\?\[2J'$/,
    );
  });
});

const names = ['a', 'ab', 'abc', 'b', '*'];
const anAcl = fc.record({
  permission: fc.constantFrom('allow', 'deny'),
  principal: fc.constantFrom('User:alice', 'User:*', 'User:bob'),
  operation: fc.constantFrom(
    'read',
    'write',
    'describe',
    'all',
    'alter-configs',
    'describe-configs',
  ),
  resource: fc.constantFrom('topic', 'group'),
  name: fc.constantFrom(...names),
  pattern: fc.constantFrom('literal', 'prefixed'),
  host: fc.constantFrom('*', '10.0.0.1', '10.0.0.2'),
}) as fc.Arbitrary<Acl>;

/** A reference implementation that follows Kafka's documentation. */
function allowedByKafka(acls: readonly Acl[], operation: Operation, name: string): boolean {
  const implies: Record<string, string[]> = {
    describe: ['read', 'write', 'delete', 'alter'],
    'describe-configs': ['alter-configs'],
  };
  const about = acls.filter(
    (one) =>
      one.resource === 'topic' &&
      ['User:alice', 'User:*'].includes(one.principal) &&
      ['*', '10.0.0.1'].includes(one.host) &&
      (one.pattern === 'prefixed' ? name.startsWith(one.name) : [name, '*'].includes(one.name)),
  );
  const isDenied = about.some(
    (one) => one.permission === 'deny' && ['all', operation].includes(one.operation),
  );
  const isAllowed = about.some(
    (one) =>
      one.permission === 'allow' &&
      ['all', operation, ...(implies[operation] ?? [])].includes(one.operation),
  );
  return isAllowed && !isDenied;
}

describe('random ACLs', () => {
  const operations = ['read', 'write', 'describe', 'describe-configs'] as const;

  it("produce the same authorization decisions as a model of Kafka's authorizer", async () => {
    await fc.assert(
      fc.property(fc.array(anAcl, { maxLength: 8 }), (acls) => {
        const source = entriesOf(acls);
        const rules = new AclAuthorizer(
          { superUsers: [], trustsAnonymous: true },
          new AclRules(() => source),
        );
        const asked = ['a', 'ab', 'abcd', 'b', 'c'].flatMap((name) =>
          operations.map((operation) => ({ operation, name })),
        );
        expect(
          asked.map(({ operation, name }) =>
            rules.allows(alice, operation, { kind: 'topic', name }),
          ),
        ).toEqual(asked.map(({ operation, name }) => allowedByKafka(acls, operation, name)));
      }),
      { numRuns: 500 },
    );
  });

  it('pass the check for write access to some topic exactly when Kafka would allow a write to at least one topic', async () => {
    const star = {
      principal: 'User:alice',
      operation: 'write',
      resource: 'topic',
      name: '*',
      host: '*',
    } as const;
    const starAsPrefix: Acl[] = [
      { ...star, permission: 'allow', pattern: 'literal' },
      { ...star, permission: 'deny', pattern: 'prefixed' },
    ];
    await fc.assert(
      fc.property(fc.array(anAcl, { maxLength: 6 }), (acls) => {
        const source = entriesOf(acls);
        const rules = new AclAuthorizer(
          { superUsers: [], trustsAnonymous: true },
          new AclRules(() => source),
        );
        // These names stand in for all possible topic names. No ACL contains the letter x, so a
        // name with an x matches only prefixed and wildcard ACLs.
        const possible = ['a', 'ab', 'abc', 'b', 'x', 'ax', 'abx', 'abcx', 'bx', '*x'];
        const isPossible = possible.some((name) => allowedByKafka(acls, 'write', name));
        expect(rules.allows(alice, 'write', { kind: 'any-topic' })).toBe(isPossible);
      }),
      { numRuns: 1000, examples: [[starAsPrefix]] },
    );
  });
});

it('an ACL for one host applies only to that host, even if the next ACL in the list applies to all hosts', () => {
  const rules = authorizer([
    'allow User:alice read topic orders 10.0.0.1',
    'allow User:bob read topic orders',
  ]);
  const from = (host: string): boolean => rules.allows({ ...alice, host }, 'read', orders);
  expect([from('10.0.0.1'), from('10.0.0.2')]).toEqual([true, false]);
});

it('a super user is unrestricted unless a token limits its permissions', () => {
  const rules = authorizer(['allow User:bob all topic *'], { superUsers: ['User:alice'] });
  const limited = { ...alice, grants: [{ operations: ['read'], topic: 'orders' }] };
  const principals = [alice, limited, { ...alice, name: 'bob' }];
  expect(principals.map((one) => rules.isUnrestricted(one))).toEqual([true, false, false]);
  expect(principals.map((one) => ALLOW_ALL.isUnrestricted!(one))).toEqual([true, false, true]);
});
