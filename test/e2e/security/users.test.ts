// Goal: an operator can manage users with the CLI, and no password is printed or stored. Method:
// runs the built CLI against a test cluster.
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';
import { flotilla, type CommandOptions, type CommandResult } from '../../support/run-command.ts';

let cluster: TestCluster;

beforeAll(async () => {
  cluster = await startCluster({ brokers: 1 });
});

afterAll(() => cluster[Symbol.asyncDispose]());

async function run(words: string, options: CommandOptions = {}): Promise<CommandResult> {
  const env = { FLOTILLA_BROKERS: cluster.urls.join(',') };
  return await flotilla(words.split(' '), { env, ...options });
}

it('users are added, listed, changed and removed', async () => {
  const added = await run('user add ada', { input: 'pencil\n' });
  expect([added.stdout.toString(), added.stderr]).toEqual(['Added the user ada.\n', '']);
  expect((await run('user list')).stdout.toString().split('\n')).toEqual([
    'USER  MECHANISM      ITERATIONS',
    'ada   SCRAM-SHA-256  4096',
    'ada   SCRAM-SHA-512  4096',
    '',
  ]);
  const changed = await run('user add ada', { input: 'eraser' });
  expect(changed.stdout.toString()).toBe('Changed the password of ada.\n');
  await run('acl add ada read topic orders --prefix');
  const removed = await run('user remove ada');
  expect(removed.stdout.toString()).toBe('Removed the user ada.\n');
  expect(removed.stderr).toBe(
    'Only its password was removed. Tokens and certificates for ada still log in, and keep its permissions.\nIts permissions remain, and a new user with this name would inherit them. To remove them:\nnpx flotilla acl remove User:ada read topic orders --prefix\n',
  );
  expect(JSON.parse((await run('user list --format json')).stdout.toString())).toEqual([]);
  const again = await run('user remove ada');
  expect([again.code, again.stderr]).toEqual([
    1,
    'Error: There is no user ada.\nNext: list the users with: npx flotilla user list\n',
  ]);
});

it('a new password must be UTF-8, and a space at its end is reported', async () => {
  const garbled = await run('user add bob', { input: Buffer.from('Grüße-1', 'latin1') });
  expect([garbled.code, garbled.stderr]).toEqual([1, expect.stringContaining('not UTF-8')]);
  const spaced = await run('user add bob', { input: 'pencil \r\n' });
  expect([spaced.code, spaced.stderr]).toEqual([0, expect.stringContaining('whitespace')]);
});
