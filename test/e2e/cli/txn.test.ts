// Goal: an operator can find the transaction that blocks consumers, and abort it with the suggested
// command. Method: runs the built CLI against a test cluster, in the order that an operator would.
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { TestCluster } from '../../../src/testing/index.ts';
import { builtCommand } from '../../support/built-command.ts';
import { HANGING_PRODUCER, startWithTransactions } from '../../support/open-transactions.ts';
import { flotilla } from '../../support/run-command.ts';

/** This id looks like an option and contains shell metacharacters. */
const ID = "-pay's $HOME";
let cluster: TestCluster;

beforeAll(async () => {
  cluster = await startWithTransactions(ID);
});
afterAll(() => cluster?.[Symbol.asyncDispose]());

async function run(words: string, ...more: string[]): Promise<{ out: string; err: string }> {
  const env = { FLOTILLA_BROKERS: cluster.url };
  const { stdout, stderr } = await flotilla([...words.split(' '), ...more], { env });
  return { out: stdout.toString(), err: stderr };
}

async function paste(line: string): Promise<string> {
  const command = line.replace('npx flotilla', `'${process.execPath}' '${await builtCommand()}'`);
  const env = { ...process.env, FLOTILLA_BROKERS: cluster.url };
  return (await promisify(execFile)('sh', ['-c', command], { env })).stdout;
}

it('`flotilla consume` can read before an open transaction, and past it with --uncommitted', async () => {
  expect((await run('consume orders -e -n 1')).out).toBe('a=committed\n');
  const all = await run('consume orders -e --uncommitted');
  expect(all.out).toBe('a=committed\na=aborted\na=open\nplain\n');
  expect(all.err).not.toContain('open transaction');
  expect((await run('consume orders -g audit -n 4 --uncommitted')).out).toBe(all.out);
});

it('`flotilla txn` lists open transactions, and the commands that it suggests abort them', async () => {
  const { out: list } = await run('txn list');
  expect(list.split('\n').slice(0, 3)).toEqual([
    expect.stringMatching(/^TRANSACTIONAL-ID +STATE +PRODUCER +EPOCH +AGE +TIME-OUT +WAITING/),
    expect.stringMatching(`^- +Hanging +${HANGING_PRODUCER} +3 +.* - +2 +refunds/0$`),
    expect.stringMatching(/^-pay's \$HOME +Ongoing +\d+ +2 +.* 15 min +2 +orders\/0$/),
  ]);
  expect(JSON.parse((await run('txn describe --format json --', ID)).out)).toMatchObject({
    transactionalId: ID,
    state: 'Ongoing',
    timeoutMs: 900_000,
    holds: [{ topic: 'orders', partition: 0, firstOffset: 4, waiting: 2 }],
  });
  expect((await run('txn abort --hanging orders/0')).err).toMatch(
    /No transaction is known to be hanging in orders\/0\.\nNext: the transaction that is open there has a coordinator/,
  );
  expect((await run('txn abort nobody')).err).toContain('There is no transactional id nobody.');

  const lines = Array.from(list.matchAll(/^ {2}\$ (.*)$/gm), ([, line]) => line!);
  expect(await paste(lines[0]!)).toBe(
    `Aborted the hanging transaction of producer ${HANGING_PRODUCER} in refunds/0.\n`,
  );
  expect(await paste(lines[1]!)).toContain('Its producer is fenced');
  expect(await paste(lines[1]!)).toContain('has no transaction to abort.');
  expect((await run('consume orders -e')).out).toBe('a=committed\nplain\n');
  expect((await run('consume refunds -e')).out).toBe('plain\n');
  expect(JSON.parse((await run('txn list --all --format json')).out)).toMatchObject([
    { transactionalId: ID, state: 'CompleteAbort' },
  ]);
});
