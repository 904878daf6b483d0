/** Runs the programs of docs/guides/frameworks.md on their platforms, against a test cluster. */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { startCluster } from '../../../src/testing/index.ts';
import type { TestCluster } from '../../../src/testing/test-cluster.ts';
import { CuttingProxy } from '../../support/cutting-proxy.ts';
import { freePorts } from '../../support/free-ports.ts';
import { programOf } from './examples.ts';
import type { Project } from './project.ts';

const GUIDE = 'docs/guides/frameworks.md';
const HOST = '127.0.0.1';
const WAIT_MS_MAX = 180_000;
/** Longer than the client takes to call it a pause. */
const FREEZE_MS = 12_000;

/** Passes each line of its input to the handler, and prints the result. */
const RUNTIME = `
const { handler } = require('./function.cjs');
require('node:readline').createInterface({ input: process.stdin }).on('line', (id) => {
  handler({ id: Number(id) }).then(() => console.log('stored', id), (error) => console.log(error));
});
`;

const workerdConfig = (port: number): string => `
using Workerd = import "/workerd/workerd.capnp";
const config :Workerd.Config = (
  services = [
    (name = "main", worker = (
      modules = [(name = "worker", esModule = embed "bundle.mjs")],
      compatibilityDate = "2025-01-01",
      globalOutbound = "loopback",
    )),
    (name = "loopback", network = (allow = ["127.0.0.0/8"])),
  ],
  sockets = [(name = "http", address = "${HOST}:${port}", http = (), service = "main")],
);
`;

class Server implements AsyncDisposable {
  output = '';
  readonly child: ChildProcess;

  constructor({ directory: cwd, env }: Project, program: string, ...args: string[]) {
    // Its own process group, because `next` starts a process that it does not always end.
    this.child = spawn(program, args, { cwd, env, detached: true });
    for (const stream of [this.child.stdout!, this.child.stderr!]) {
      stream.on('data', (text) => (this.output += text));
    }
  }

  async until(isTrue: () => unknown): Promise<void> {
    const deadlineMs = Date.now() + WAIT_MS_MAX;
    while (!(await isTrue())) {
      assert.ok(Date.now() < deadlineMs && this.child.exitCode === null, this.output);
      await sleep(100);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.child.exitCode !== null) return;
    process.kill(-this.child.pid!, 'SIGKILL');
    await once(this.child, 'exit');
  }
}

function program(name: string, urls: readonly string[]): string {
  return programOf(GUIDE, name, urls).replace('flotilla/client', 'flotilla-client');
}

function post(port: number, path: string, value: object): Promise<Response> {
  return fetch(`http://${HOST}:${port}${path}`, { method: 'POST', body: JSON.stringify(value) });
}

async function storedIds(cluster: TestCluster): Promise<unknown[]> {
  const ids = [];
  const records = cluster.kafka().topic<{ id: number }>('orders').read({ until: 'now' });
  for await (const { value } of records) ids.push(value.id);
  return ids;
}

export async function checkHotReload(project: Project): Promise<void> {
  await using cluster = await startCluster({ brokers: 1, topics: { orders: 1 } });
  for (const name of ['lib/kafka.js', 'lib/kitchen.js', 'app/orders/route.js']) {
    project.write(name, program(name, cluster.urls));
  }
  const [port] = (await freePorts(1)) as [number];
  await using next = new Server(project, 'next', 'dev', '--hostname', HOST, '--port', `${port}`);
  const order = async (item: string) =>
    (await post(port, '/orders', { item }).catch(() => undefined))?.ok;
  await next.until(async () => (await order('tea')) && next.output.includes('Cooking tea'));
  for (const version of [1, 2, 3]) {
    const edited = program('lib/kitchen.js', cluster.urls).replace('Cooking', `Version ${version}`);
    project.write('lib/kitchen.js', edited);
    await next.until(
      async () => (await order('tea')) && next.output.includes(`Version ${version}`),
    );
  }
  assert.ok(await order('cake'));
  await next.until(() => next.output.includes('cake'));
  assert.deepEqual(next.output.match(/^.* cake$/gm), ['Version 3 cake']);
  const admin = cluster.kafka().admin();
  await admin.connect();
  assert.equal((await admin.describeGroups(['kitchen'])).groups[0]!.members.length, 1);
  await admin.disconnect();
}

export async function checkFrozenFunction(project: Project): Promise<void> {
  await using cluster = await startCluster({ brokers: 1, topics: { orders: 1 } });
  await using proxy = await CuttingProxy.start(Number(new URL(cluster.url).port));
  // A timeout that the freeze outlasts.
  const timeout = ".topic('orders', { producer: { deliveryTimeoutMs: 10_000 } })";
  project.write(
    'function.mjs',
    program('function.mjs', [proxy.url]).replace(".topic('orders')", timeout),
  );
  await project.run(
    'esbuild',
    'function.mjs',
    '--bundle',
    '--platform=node',
    '--outfile=function.cjs',
    ...['snappy', 'lz4-napi'].map((name) => `--external:${name}`),
  );
  project.write('runtime.cjs', RUNTIME);
  await using runtime = new Server(project, process.execPath, 'runtime.cjs');
  const call = (id: number) => runtime.child.stdin!.write(`${id}\n`);
  call(0);
  await runtime.until(() => runtime.output.includes('stored 0'));
  // The function is frozen while it waits for a response, which is then lost with its connection.
  proxy.dropResponses();
  call(1);
  await runtime.until(async () => (await storedIds(cluster)).length === 2);
  runtime.child.kill('SIGSTOP');
  await sleep(FREEZE_MS);
  runtime.child.kill('SIGCONT');
  call(2);
  await runtime.until(() => runtime.output.includes('stored 2'));
  assert.match(runtime.output, /stored 1/);
  assert.deepEqual(await storedIds(cluster), [0, 1, 2]);
  runtime.child.stdin!.end();
  assert.deepEqual(await once(runtime.child, 'exit'), [0, null]);
}

export async function checkWorker(project: Project): Promise<void> {
  await using cluster = await startCluster({ brokers: 1, topics: { orders: 1 } });
  const serve = async (source: string, use: (port: number, workerd: Server) => Promise<void>) => {
    const [port] = (await freePorts(1)) as [number];
    project.write('worker.mjs', source);
    project.write('config.capnp', workerdConfig(port));
    const target = ['--format=esm', '--conditions=workerd,worker', '--outfile=bundle.mjs'];
    await project.run('esbuild', 'worker.mjs', '--bundle', ...target);
    await using workerd = new Server(project, 'workerd', 'serve', '--verbose', 'config.capnp');
    await workerd.until(() =>
      post(port, '/', { id: 0 }).then(
        ({ ok }) => ok,
        () => false,
      ),
    );
    await use(port, workerd);
  };
  const source = program('worker.mjs', cluster.urls);
  await serve(source, async (port) => {
    for (let id = 1; id < 10; id += 1) assert.ok((await post(port, '/', { id })).ok);
  });
  assert.deepEqual(await storedIds(cluster), [0, 1, 2, 3, 4, 5, 6, 7, 8, 9]);
  const shared = source.replace('const kafka = new', 'const kafka = globalThis.kafka ??= new');
  await serve(shared.replace('await kafka.close();', ''), async (port, workerd) => {
    assert.equal((await post(port, '/', { id: 1 })).status, 500);
    await workerd.until(() => workerd.output.includes('create a Kafka object in each request'));
  });
}
