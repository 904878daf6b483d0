// Goal: brokers that format their own data directories never start a second cluster after losing
// their disks. Method: three processes on loopback, configured only through the environment.
// test/sim/cluster/formation.test.ts covers the races.
import { removeSync } from 'fs-extra/esm';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { builtCommand } from '../../support/built-command.ts';
import { TestAuthority } from '../../support/certificates.ts';
import { freePorts } from '../../support/free-ports.ts';
import { flotilla } from '../../support/run-command.ts';
import { eventually } from '../../support/eventually.ts';

type Variables = Readonly<Record<string, string>>;

let directory: string;
let httpPorts: number[];
let peerPorts: number[];
const running = new Map<number, ChildProcess>();
const output = new Map<number, string>();

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'flotilla-formation-'));
  const ports = await freePorts(6);
  [httpPorts, peerPorts] = [ports.slice(0, 3), ports.slice(3)];
});

afterEach(async () => {
  for (const at of running.keys()) await stop(at, 'SIGKILL');
  removeSync(directory);
});

async function start(at: number, variables: Variables, command = ['start']): Promise<void> {
  const env = {
    PATH: process.env['PATH'],
    FLOTILLA_CONFIG_DATA_DIR: join(directory, `data-${at}`),
    FLOTILLA_CONFIG_HTTP_PORT: `${httpPorts[at]}`,
    FLOTILLA_CONFIG_PEER_PORT: `${peerPorts[at]}`,
    FLOTILLA_CONFIG_DISK_RESERVE_BYTES: '1048576',
    ...variables,
  };
  const args = [await builtCommand(), 'broker', ...command, '--stop-with-stdin'];
  const child = spawn(process.execPath, args, { env });
  running.set(at, child);
  output.set(at, '');
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (bytes) => output.set(at, `${output.get(at)}${bytes}`));
  }
}

async function stop(at: number, signal: NodeJS.Signals): Promise<number | null> {
  const child = running.get(at)!;
  running.delete(at);
  if (child.kill(signal)) await once(child, 'exit');
  return child.exitCode;
}

async function wipe(at: number): Promise<void> {
  await stop(at, 'SIGKILL');
  removeSync(join(directory, `data-${at}`));
}

function isFormatted(at: number): boolean {
  return existsSync(join(directory, `data-${at}`, 'meta.properties'));
}

async function get(at: number, path: string): Promise<string> {
  const response = await fetch(`http://127.0.0.1:${httpPorts[at]}${path}`);
  return `${response.status} ${await response.text()}`;
}

function untilResponds(at: number, path: string, pattern: RegExp): Promise<void> {
  return eventually(async () => {
    expect(await get(at, path).catch(String), output.get(at)).toMatch(pattern);
  });
}

it('with FLOTILLA_VOTERS, two wiped brokers of three do not form a second cluster', async () => {
  const variablesOf = (at: number): Variables => ({
    FLOTILLA_VOTERS: peerPorts.map((port, i) => `${i + 1}@127.0.0.1:${port}`).join(),
    FLOTILLA_CLUSTER_ID: 'JlhB-wI36hBsy41J5lngLA',
    FLOTILLA_CONFIG_NODE_ID: `${at + 1}`,
  });
  for (const at of [0, 1, 2]) await start(at, variablesOf(at));
  await untilResponds(2, '/v1/cluster', /"brokersConnected": ?3/);
  for (const at of [0, 1]) await wipe(at);
  for (const at of [0, 1]) await start(at, variablesOf(at));
  for (const at of [0, 1]) await untilResponds(at, '/readyz', /^503 .*wiped or replaced/s);
  expect([0, 1].map(isFormatted)).toEqual([false, false]);
  expect(await get(0, '/livez')).toBe('200 ok\n');
  expect(await stop(0, 'SIGTERM')).toBe(0);
});

it('with FLOTILLA_SEEDS and TLS, a wiped broker rejoins only with a certificate for its host', async () => {
  using authority = new TestAuthority();
  const variablesOf = (name: string, hosts: string[]): Variables => {
    const { certificateFile, keyFile } = authority.issue(name, { hosts });
    return {
      FLOTILLA_SEEDS: peerPorts.map((port) => `127.0.0.1:${port}`).join(),
      // The Docker image sets this variable, but FLOTILLA_SEEDS takes precedence over it.
      FLOTILLA_VOTERS: '1@localhost:9090',
      FLOTILLA_CONFIG_PEER_SSL: 'required',
      FLOTILLA_CONFIG_SSL_CA_LOCATION: authority.caFile,
      FLOTILLA_CONFIG_SSL_CERTIFICATE_LOCATION: certificateFile,
      FLOTILLA_CONFIG_SSL_KEY_LOCATION: keyFile,
    };
  };
  const broker = variablesOf('broker', ['127.0.0.1']);
  for (const at of [0, 1, 2]) await start(at, broker);
  for (const at of [0, 1, 2]) await untilResponds(at, '/readyz/broker', /^200/);

  await wipe(0);
  await start(0, variablesOf('unlisted', ['web.example.org']));
  await untilResponds(0, '/readyz/broker', /^503 .*names neither a seed nor a broker/s);
  expect(isFormatted(0)).toBe(false);
  const env = { ...broker, FLOTILLA_CONFIG_DATA_DIR: join(directory, 'data-0') };
  const { stdout: findings } = await flotilla(['doctor', '--data', join(directory, 'data-0')], {
    env,
  });
  expect(String(findings)).toMatch(/data-directory .* ok /);
  expect(await flotilla(['broker', 'stop'], { env })).toMatchObject({ code: 0, stderr: '' });

  await start(0, broker);
  await untilResponds(0, '/readyz/broker', /^200/);
  expect(output.get(0)).toContain('for broker 4 of cluster');
  await untilResponds(1, '/v1/cluster', /"isHealthy": ?true/);

  // A broker that is already a cluster member can restart with `broker join`, even if the broker
  // given in `--join` is down.
  for (const at of [0, 1, 2]) await stop(at, 'SIGKILL');
  await start(0, broker, ['join', '--join', `ws://127.0.0.1:${httpPorts[1]}`]);
  await untilResponds(0, '/livez', /^200/);
});
