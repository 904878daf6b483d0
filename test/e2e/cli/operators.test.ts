// Goal: the operator tools are accurate: `doctor`, the debug archive, and tab completion. Method:
// runs the CLI against broker processes. The doctor's findings about the test machine itself are
// ignored.
import { execFile } from 'node:child_process';
import { chmodSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { gunzipSync } from 'node:zlib';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Check } from '../../../src/cli/doctor/check-result.ts';
import { builtCommand } from '../../support/built-command.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { flotilla } from '../../support/run-command.ts';
import { oneRecord } from '../cluster/one-record.ts';

const run = promisify(execFile);
let cluster: ClusterProcesses;
const at = (name: string) => join(cluster.directory, name);

beforeAll(async () => {
  cluster = await ClusterProcesses.start({
    waitMsMax: 120_000,
    settings: {
      // This URL is never contacted, because no listener accepts tokens.
      'sasl.oauthbearer.jwks.endpoint.url': 'https://keys:planted-1@127.0.0.1/jwks?key=planted-2',
    },
  });
  await cluster.createTopic('orders', 1);
  await cluster.waitHealthy();
});
afterAll(() => cluster?.stop());

test('the debug archive contains no secrets and no records', async () => {
  const client = await cluster.client();
  const records = oneRecord('planted-3');
  await client.produce({ topic: 'orders', partition: 0, acks: -1, timeoutMs: 30_000, records });
  const offset = { topic: 'orders', partition: 0, offset: 1, leaderEpoch: -1 };
  await client.group({
    kind: 'commit-offsets',
    groupId: 'readers',
    memberId: '',
    generationId: -1,
    offsets: [{ ...offset, metadata: 'planted-4' }],
  });
  writeFileSync(at('new-password'), 'planted-5\n');
  const { url } = cluster.place(1);
  const addUser = ['user', 'add', 'ada', '--new-password-file', at('new-password')];
  expect((await flotilla([...addUser, '--broker', url])).code).toBe(0);
  writeFileSync(
    at('odd.log'),
    'a line\npassword=planted-6\n{"event":"x","token":"planted-7","value":"planted-8"}\nit said planted-9\n',
  );
  const args = ['debug', 'bundle', '--broker', url, '--output', at('bundle.tar.gz')];
  const logs = ['--log', at('odd.log'), '--log', cluster.place(1).logPath];
  const env = { FLOTILLA_TOKEN: 'planted-9' };
  const { code, stdout, stderr } = await flotilla([...args, ...logs], { env });
  expect([code, stderr]).toEqual([0, '']);
  const archive = gunzipSync(readFileSync(at('bundle.tar.gz'))).toString('latin1');
  expect(archive).not.toContain('planted-');
  expect(archive).not.toContain(Buffer.from('planted-').toString('base64').slice(0, 10));
  for (const text of ['a line', 'orders', 'readers', 'flotilla_leaders', '"min.insync.replicas"']) {
    expect(archive).toContain(text);
  }
  expect(stdout.toString()).toContain('the end of ');
  expect(stdout.toString()).not.toContain('missing:');
  const { stdout: listed } = await run('tar', ['tzf', at('bundle.tar.gz')]);
  expect(listed.split('\n')).toContain('flotilla-debug/broker-3.txt');

  const again = await flotilla(args);
  expect([again.code, again.stderr]).toEqual([1, expect.stringContaining('already exists')]);
});

/** Returns bash's completions for these words. The last word is incomplete. */
async function offered(...words: readonly string[]): Promise<string[]> {
  const script = `source '${at('script')}'
COMP_WORDS=(flotilla "$@"); COMP_CWORD=$#
_flotilla flotilla "\${COMP_WORDS[COMP_CWORD]}" "\${COMP_WORDS[COMP_CWORD-1]}"
printf '%s\\n' "\${COMPREPLY[@]}"`;
  const PATH = `${cluster.directory}${delimiter}${process.env['PATH']}`;
  const env = { ...process.env, PATH };
  const { stdout } = await run('bash', ['--norc', '-c', script, 'bash', ...words], { env });
  return stdout.split('\n').filter((line) => line !== '');
}

test('shell tab completion suggests commands, options and topic names', async () => {
  const command = `#!/bin/sh\nexec '${process.execPath}' '${await builtCommand()}' "$@"\n`;
  writeFileSync(at('flotilla'), command);
  chmodSync(at('flotilla'), 0o755);
  writeFileSync(at('script'), (await flotilla(['completion', 'bash'])).stdout);
  expect(await offered('pro')).toEqual(['produce']);
  expect(await offered('consume', 'orders', '--js')).toEqual(['--json']);
  // Completing a topic name queries the cluster, and the default timeout for that is short. So call
  // `complete` directly, with a longer timeout.
  const words = ['topic', 'describe', '--broker', cluster.place(1).url, 'o'];
  const { stdout } = await flotilla(['complete', '--patience-ms', '60000', '--', ...words]);
  expect(stdout.toString()).toBe('orders\n');
});

async function examine(): Promise<readonly Check[]> {
  const { stdout } = await flotilla(['doctor', '--json', '--broker', cluster.place(1).url]);
  return (JSON.parse(stdout.toString()) as { checks: Check[] }).checks;
}

const reached = (checks: readonly Check[], name: string) =>
  checks.filter((check) => check.name === name).map(({ broker, isOk }) => [broker, isOk]);

test('doctor finds every broker, and reports the one that is down', async () => {
  const all = cluster.nodeIds.map((id) => [id, true]);
  // Retry the checks, because on a busy machine a broker's response might arrive too late.
  await cluster.until('every address answers', async () => {
    const checks = await examine();
    const found = ['websocket', 'kafka-port'].map((name) => reached(checks, name));
    return JSON.stringify(found) === JSON.stringify([all, all]);
  });
  const checks = await examine();
  for (const name of ['versions', 'settings']) {
    expect(reached(checks, name), name).toEqual([[undefined, true]]);
  }

  await cluster.stopBroker(3);
  const away = (await examine()).find(({ name, broker }) => name === 'websocket' && broker === 3)!;
  expect(away.isOk).toBe(false);
  expect(away.finding).toContain(cluster.place(3).url);
  const { code, stdout } = await flotilla(['doctor', '--broker', cluster.place(1).url]);
  expect(code).toBe(10);
  expect(stdout.toString()).toMatch(/^websocket +3 +PROBLEM +Broker 3 advertises/m);
});

test('doctor reports an invalid config file as a problem, and suggests the correct setting name', async () => {
  writeFileSync(at('wrong.yaml'), 'http.prot: 8080\n');
  const { code, stdout } = await flotilla(['doctor', '--config', at('wrong.yaml')]);
  expect(code).toBe(10);
  expect(stdout.toString()).toMatch(/http\.prot .*http\.port/);
});
