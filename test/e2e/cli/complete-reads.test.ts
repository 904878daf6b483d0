// Goal: `consume` and `group seek` never pass a part of a range off as the whole. Method: runs the
// built CLI against a test cluster, after a trim and beside an open transaction.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';
import { builtCommand } from '../../support/built-command.ts';
import { eventually } from '../../support/eventually.ts';
import { nodeOf } from '../../support/http-data.ts';
import { flotilla } from '../../support/run-command.ts';

let cluster: TestCluster;

beforeAll(async () => {
  cluster = await startCluster({ brokers: 1, topics: { aged: 1, blocked: 1, marked: 1 } });
  const records = [40, 30, 10, 25].map((age) => ({
    value: age,
    timestamp: String(Date.now() - age * 3_600_000),
  }));
  await using kafka = cluster.kafka();
  await kafka.topic('aged').send(records);
  await nodeOf(cluster).broker.deleteRecords({ topic: 'aged', partition: 0, beforeOffset: 1 });
});
afterAll(() => cluster[Symbol.asyncDispose]());

async function run(words: string) {
  const env = { FLOTILLA_BROKERS: cluster.url };
  const { code, stdout, stderr } = await flotilla(words.split(' '), { env });
  return { code, out: stdout.toString(), stderr };
}

it.each([
  'consume aged -e -o 0',
  'consume aged -e -o 45h',
  'group seek billing -t aged --to 0',
  'group seek billing -t aged --to 45h',
])('%s fails because its start is gone, unless --gap-policy allows that', async (command) => {
  const stderr: unknown = expect.stringMatching(/OFFSET_OUT_OF_RANGE[^]*--gap-policy continue/);
  expect(await run(command)).toMatchObject({ code: 1, out: '', stderr });
  expect(await run(`${command} --gap-policy continue`)).toMatchObject({ code: 0 });
});

it('consume --until prints the records of the period, also a late one', async () => {
  expect(await run('consume aged --until 20h')).toMatchObject({ code: 0, out: '30\n25\n' });
  expect(await run('consume aged -o 27h --until 20h')).toMatchObject({ code: 0, out: '25\n' });
});

it.each(['consume aged -e -o 35h', 'group seek recent -t aged --to 35h'])(
  '%s succeeds, because only older records are gone',
  async (command) => expect(await run(command)).toMatchObject({ code: 0 }),
);

it('consume refuses a start that is later than --until', async () => {
  const stderr: unknown = expect.stringContaining('later than --until');
  expect(await run('consume aged -o 20h --until 27h')).toMatchObject({ code: 1, out: '', stderr });
});

it('consume and group seek accept an offset at which only a marker was deleted', async () => {
  await using kafka = cluster.kafka();
  const producer = kafka.producer({ transactionalId: 'marked' });
  await producer.connect();
  await producer.transaction((transaction) =>
    kafka.topic('marked').send({ value: 0 }, { transaction }),
  );
  expect(await run('consume marked -e')).toMatchObject({ out: '0\n' });
  await kafka.topic('marked').send({ value: 2 });
  await nodeOf(cluster).broker.deleteRecords({ topic: 'marked', partition: 0, beforeOffset: 2 });
  expect(await run('consume marked -e -o 1')).toMatchObject({ code: 0, out: '2\n' });
  expect(await run('group seek marked -t marked --to 1')).toMatchObject({ code: 0 });
});

it('consume -e waits for an open transaction, and prints the records behind it', async () => {
  await using kafka = cluster.kafka();
  const producer = kafka.producer({ transactionalId: 'pay' });
  await producer.connect();
  const transaction = await producer.transaction();
  await kafka.topic('blocked').send({ value: 0 }, { transaction });
  await kafka.topic('blocked').send({ value: 1 });
  const env = { ...process.env, FLOTILLA_BROKERS: cluster.url };
  const child = spawn(process.execPath, [await builtCommand(), 'consume', 'blocked', '-e'], {
    env,
  });
  onTestFinished(() => void child.kill());
  const closed = once(child, 'close');
  let [out, err] = ['', ''];
  child.stdout.on('data', (text) => (out += text));
  child.stderr.on('data', (text) => (err += text));
  await eventually(() => expect(err).toContain('blocks the records from offset 0 on'));
  await transaction.abort();
  expect([(await closed)[0], out]).toEqual([0, '1\n']);
});
