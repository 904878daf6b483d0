/** Runs config/docker/compose.yaml with Docker Compose, against podman's Docker-compatible API. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { WebSocket } from 'ws';
import { TestAuthority } from '../../support/certificates.ts';
import { checkStranger } from '../../support/strangers.ts';
import { ROOT } from '../../tidy/sources.ts';
import { IMAGE } from './image.ts';
import { eventually, run, step } from './programs.ts';
import type { Sandbox } from './sandbox.ts';

const BROKERS = [1, 2, 3];

async function get(broker: number, path: string): Promise<string> {
  const signal = AbortSignal.timeout(5000);
  const response = await fetch(`http://127.0.0.1:${8080 + broker}${path}`, { signal });
  return `${response.status} ${await response.text()}`;
}

function untilResponds(brokers: readonly number[], path: string, pattern: RegExp): Promise<void> {
  return eventually(async () => {
    for (const broker of brokers) assert.match(await get(broker, path), pattern);
  });
}

export async function testCompose({ work, cgroup }: Sandbox): Promise<void> {
  const socket = 'unix:///run/podman.sock';
  spawn('podman', ['system', 'service', '--time', '0', socket], { stdio: 'ignore' }).unref();
  process.env['DOCKER_HOST'] = socket;
  const services = BROKERS.map((n) => [`broker-${n}`, { image: IMAGE, cgroup_parent: cgroup }]);
  const override = join(work, 'override.json');
  writeFileSync(override, JSON.stringify({ services: Object.fromEntries(services) }));
  const compose = (...args: readonly string[]): Promise<string> =>
    run('docker-compose', '--file', 'config/docker/compose.yaml', '--file', override, ...args);
  const up = () => compose('up', '--detach', '--no-build', '--pull', 'never');
  const flotilla = (...args: readonly string[]) =>
    run('podman', 'exec', 'flotilla-broker-3-1', 'flotilla', ...args);
  const loseVolumes = async (brokers: readonly number[]): Promise<void> => {
    await compose('rm', '--stop', '--force', ...brokers.map((n) => `broker-${n}`));
    await run('podman', 'volume', 'rm', ...brokers.map((n) => `flotilla_broker-${n}`));
    await up();
  };
  const [, program] = /```js\n(.*?)```/s.exec(readFileSync(join(ROOT, 'README.md'), 'utf8'))!;
  const checkRecord = async () =>
    assert.equal(await flotilla('consume', 'orders', '-e'), '{"item":"tea"}\n');
  await eventually(() => compose('ps'));

  await step('compose up', async () => {
    await up();
    await untilResponds(BROKERS, '/readyz', /^200/);
    await run('podman', 'healthcheck', 'run', 'flotilla-broker-1-1');
    assert.match(await flotilla('cluster', 'health'), /yes +3 of 3 connected/);
  });
  await step("the README's program and the console", async () => {
    await run('node', '--input-type=module', '--eval', program!);
    await checkRecord();
    const [script] = /console\/[\w.-]+\.js/.exec(await get(1, '/'))!;
    assert.match(await get(1, `/${script}`), /^200/);
    for (const origin of ['http://localhost:8081', 'http://localhost:5173']) {
      const page = new WebSocket('ws://localhost:8081', 'flotilla.v1', { origin });
      await once(page, 'open');
      page.terminate();
    }
  });
  await step('compose: lose one volume', async () => {
    await loseVolumes([1]);
    await untilResponds(BROKERS, '/readyz/broker', /^200/);
    await eventually(() => flotilla('cluster', 'health'));
    await checkRecord();
  });
  await step('compose: lose two volumes', async () => {
    await loseVolumes([1, 2]);
    await untilResponds([1, 2], '/readyz', /^503 .*exists, but .*cluster recover/s);
    await compose('down', '--volumes');
  });
  await step('a single container', async () => {
    const open = 'FLOTILLA_CONFIG_ALLOW_UNAUTHENTICATED=true';
    const flags = ['--detach', '--name', 'single', '--cgroup-parent', cgroup, '--env', open];
    await run('podman', 'run', ...flags, IMAGE);
    await eventually(() => run('podman', 'exec', 'single', 'flotilla', 'topic', 'list'));
    await run('podman', 'rm', '--force', '--volumes', 'single');
  });
  await step('a container with TLS and passwords', () => testSecured(work, cgroup));
}

async function testSecured(work: string, cgroup: string): Promise<void> {
  using authority = new TestAuthority();
  const ca = authority.ca.certificate;
  const { certificate, key } = authority.issue('broker', { hosts: ['localhost'] });
  const directory = join(work, 'secured');
  mkdirSync(directory);
  const settings = `http.listeners: SASL_SSL://0.0.0.0:8443,LOCAL://127.0.0.1:8080
listeners: SASL_SSL://0.0.0.0:9093
advertised.host: localhost
ssl.certificate.location: /secured/certificate
ssl.key.location: /secured/key
super.users: User:admin`;
  const files = { ca, certificate, key, password: 'pencil', 'broker.yaml': settings };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text);
  await run(
    'podman',
    ...['run', '--detach', '--name', 'secured', '--cgroup-parent', cgroup],
    ...['--publish', '127.0.0.1:8443:8443', '--publish', '127.0.0.1:9093:9093'],
    ...['--volume', `${directory}:/secured:ro`, IMAGE],
    ...['broker', 'start', '--config', '/secured/broker.yaml'],
  );
  await eventually(() => run('podman', 'healthcheck', 'run', 'secured'));
  const script = `flotilla user add admin < /secured/password
export FLOTILLA_CA=/secured/ca FLOTILLA_BROKERS=wss://localhost:8443
flotilla topic create orders --replication-factor 1 --user admin --password-file /secured/password`;
  await run('podman', 'exec', 'secured', 'sh', '-ec', script);
  await assert.rejects(
    run('podman', 'exec', 'secured', 'flotilla', 'consume', 'orders', '-e'),
    /User:ANONYMOUS may not/,
  );
  await checkStranger({
    command: 'dist/command/main.js',
    host: 'localhost',
    ca,
    urls: ['https://localhost:8443'],
    kafkaPorts: [9093],
    certificatePorts: [],
  });
}
