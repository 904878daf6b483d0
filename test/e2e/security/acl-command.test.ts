// Goal: an administrator grants and revokes permissions with readable commands that are safe to
// repeat. Method: runs the CLI as a subprocess against a broker and compares its full output.
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Operation, Resource } from '../../../src/broker/access-control/authorizer-types.ts';
import { refusal } from '../../../src/broker/access-control/acl/authorization-error.ts';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';
import { builtCommand } from '../../support/built-command.ts';
import { flotilla } from '../../support/run-command.ts';

let cluster: TestCluster;

beforeAll(async () => {
  cluster = await startCluster({ brokers: 1, topics: { orders: 1 } });
});
afterAll(() => cluster?.[Symbol.asyncDispose]());

const acl = (line: string): Promise<string> => run('acl', line);

/** Returns the command's output: results first, then notices. */
async function run(command: string, line: string): Promise<string> {
  const env = { FLOTILLA_BROKERS: cluster.url };
  const { stdout, stderr } = await flotilla([command, ...line.split(' ')], { env });
  return stdout.toString() + stderr;
}

describe('flotilla acl', () => {
  it('adds and removes a rule, and both are safe to repeat', async () => {
    const rule = 'User:alice read topic orders';
    expect(await acl(`why ${rule}`)).toBe(
      `User:alice may not read topic orders: no rule allows it.\nTo allow it: npx flotilla acl add ${rule}\n`,
    );
    expect(await acl(`add ${rule}`)).toBe(`Added: ${rule}\n`);
    expect(await acl('add alice read orders')).toBe(`Added: ${rule}\n`);
    expect(await acl(`why ${rule}`)).toBe(
      `User:alice may read topic orders.\nDeciding rule: ${rule}\n`,
    );
    expect(await acl('list')).toBe(
      [
        'PRINCIPAL   PERMISSION  OPERATION  RESOURCE  PATTERN  NAME    HOST',
        'User:alice  allow       read       topic     literal  orders  *\n',
      ].join('\n'),
    );
    expect(await acl(`remove ${rule}`)).toBe(`Removed: ${rule}\n`);
    expect(await acl(`remove ${rule}`)).toBe(`There is no such rule: ${rule}\n`);
  });

  it('warns when adding or removing a rule has no effect', async () => {
    expect(await acl('add bob write topic later')).toBe(
      'Added: User:bob write topic later\nThere is no topic later yet; the rule will apply once it exists.\n',
    );
    await acl('add User:* all topic la --prefix --deny --host 127.0.0.1');
    await acl('add User:* write topic la --prefix --deny');
    expect(await acl('add bob write topic later')).toContain(
      `It has no effect while this rule denies it: 'User:*' write topic la --prefix --deny\n`,
    );
    await acl('remove User:* write topic la --prefix --deny');
    await acl('add bob all topic *');
    expect(await acl('remove bob write topic later')).toContain(
      `User:bob may still write topic later.\nDeciding rule: User:bob all topic '*'\n`,
    );
  });

  it('rejects a deny rule whose * is no wildcard', async () => {
    for (const rule of ['ann read group b-*', 'temp-* read topic orders'])
      expect(await acl(`add ${rule} --deny`)).toMatch(/^Error: The rule was not added/);
    expect(await acl('add CN=*.example.org read topic orders --deny')).toMatch(/^Added/);
    await acl('remove CN=*.example.org read topic orders --deny');
  });

  it('rejects a topic name that can never match, and warns of a * in other names', async () => {
    for (const flags of ['--deny', '--deny --prefix']) {
      expect(await acl(`add ann read topic b.* ${flags}`)).toMatch(
        /^Error: .*not added.*\nNext: .*acl add User:ann read topic b\. --prefix --deny\n$/,
      );
    }
    expect(await acl('add ann read topic * --prefix')).toMatch(/^Error: .*topic '\*'\n$/s);
    expect(await acl('add ann read topic a,b')).toMatch(
      /^Error: .*not added, because its topic name/,
    );
    expect(await acl('list ann')).not.toContain('User:ann');
    expect(await acl('add ann read group b-*')).toMatch(/^Added: .*group b- --prefix\n$/s);
    expect(await acl('remove ann read group b-*')).toMatch(/^Removed/);
    expect(await acl('remove ann read topic b.*')).toMatch(/^There is no such rule/);
  });

  it('lists the rules that apply to a transactional id', async () => {
    await acl('add dan write transactional-id billing- --prefix');
    await acl('add dan describe transactional-id other');
    expect((await acl('list --transactional-id billing-7')).split('\n').slice(1)).toEqual([
      expect.stringMatching(/^User:dan +allow +write +transactional-id +prefixed +billing- /),
      '',
    ]);
  });

  it('prints the result of add, list, why and remove as JSON with --format json', async () => {
    const rule = {
      operation: 'alter',
      resource: 'cluster',
      name: 'kafka-cluster',
      principal: 'User:carol',
      pattern: 'literal',
      host: '*',
      permission: 'allow',
    };
    const json = async (line: string): Promise<unknown> =>
      JSON.parse(await acl(`${line} --format json`));
    expect(await json('add carol alter cluster')).toEqual([rule]);
    expect(await json('list carol')).toEqual([rule]);
    expect(await json('why carol describe cluster')).toEqual({
      principal: 'User:carol',
      operation: 'describe',
      resource: 'cluster',
      name: 'kafka-cluster',
      isAllowed: true,
      acl: rule,
    });
    expect(await json('remove carol alter cluster')).toEqual([rule]);
    expect(await json('remove carol alter cluster')).toEqual([]);
  });

  it.each([
    ['add alice raed topic orders', '"raed" is not an operation on a topic. Did you mean read?'],
    ['add alice write group g', '"write" is not an operation on a group.'],
    ['add alice read topics orders', 'There are no permissions on "topics".'],
    ['add alice read group', 'The name of the group is missing.'],
    ['add alice alter cluster mine', 'There is only one cluster, and it needs no name.'],
    ['add alice read orders --host example.org', 'it must be an IP address, such as 10.0.0.1.'],
    ['add Group:x read topic orders', 'only users have permissions; a user is written User:NAME.'],
  ])('reports an error for the invalid arguments: %s', async (line, sentence) => {
    expect(await acl(line)).toMatch(/^Error: .*\nNext: /);
    expect(await acl(line)).toContain(sentence);
  });
});

describe('flotilla quota', () => {
  it('sets, lists and removes limits', async () => {
    const quota = (line: string) => run('quota', line);
    expect(await quota('set producer_byte_rate=1e6 request_percentage=50 --for-user ada')).toBe(
      'Set for user ada: producer_byte_rate=1000000 request_percentage=50\n',
    );
    expect(await quota('set consumer_byte_rate=2000 --for-user ada --for-client *')).toBe(
      'Set for user ada, client *: consumer_byte_rate=2000\n',
    );
    expect(await quota('list')).toBe(
      [
        'USER  CLIENT  LIMITS',
        'ada   -       producer_byte_rate=1000000 request_percentage=50',
        'ada   *       consumer_byte_rate=2000\n',
      ].join('\n'),
    );
    for (const who of ['--for-user ada --for-client *', '--for-user ada', '--for-user ada']) {
      expect(await quota(`remove ${who}`)).toMatch(/^Removed all quotas for user ada/);
    }
    expect(await quota('list --format json')).toBe('[]\n');
  });

  it.each([
    ['set speed=1 --for-user ada', 'the limits are producer_byte_rate, '],
    ['set producer_byte_rate=fast --for-user ada', 'it must look like producer_byte_rate=1000000.'],
    ['remove', 'No user or client was specified.'],
  ])('reports an error for the invalid arguments: %s', async (line, sentence) => {
    expect(await run('quota', line)).toContain(sentence);
  });
});

describe('the command suggested in an authorization error', () => {
  const alice = {
    name: "al'ice",
    shownBy: 'password',
    host: '',
    door: 'kafka',
    listener: '',
  } as const;
  const cases: Resource[] = [
    { kind: 'topic', name: 'orders' },
    { kind: 'group', name: "it's $HOME" },
    { kind: 'transactional-id', name: 'pay 1' },
    { kind: 'cluster' },
  ];
  const operations: Partial<Record<Resource['kind'], Operation>> = {
    cluster: 'alter',
    'transactional-id': 'write',
  };
  it.each(cases)('grants the missing permission when run: $kind', async (resource) => {
    const operation = operations[resource.kind] ?? 'read';
    const { message } = refusal(alice, { operation, resource, isDenied: false });
    const line = message.slice(message.indexOf('npx flotilla '));
    const paste = line.replace('npx flotilla', `'${process.execPath}' '${await builtCommand()}'`);
    const env = { ...process.env, FLOTILLA_BROKERS: cluster.url };
    await promisify(execFile)('sh', ['-c', paste], { env });
    const why = paste.replace('acl add', 'acl why');
    const { stdout } = await promisify(execFile)('sh', ['-c', why], { env });
    expect(stdout).toContain(' may ');
    expect(stdout).not.toContain(' may not ');
  });
});

it('user add says that a name with User: needs that prefix twice in ACLs', async () => {
  const options = { env: { FLOTILLA_BROKERS: cluster.url }, input: 'a long password\n' };
  expect((await flotilla(['user', 'add', 'User:zed'], options)).stderr).toContain('User:User:zed');
});

it('a refused group delete names the permission, not the consumers', async () => {
  await using closed = await startCluster({ brokers: 1, config: { 'anonymous.access': 'acl' } });
  const env = { FLOTILLA_BROKERS: closed.url };
  const { stderr } = await flotilla(['group', 'delete', 'g', '--yes'], { env });
  expect(stderr).toMatch(/\nNext: to allow it: npx flotilla acl add USER delete group g\n$/);
});
