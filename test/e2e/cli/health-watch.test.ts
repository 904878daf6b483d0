// Goal: `cluster health --watch` survives the loss of the broker that it queries, and reports the
// changes. Method: real processes.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { builtCommand } from '../../support/built-command.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';

let cluster: ClusterProcesses;

beforeAll(async () => {
  cluster = await ClusterProcesses.start();
  await cluster.waitHealthy();
});
afterAll(() => cluster?.stop());

test('"cluster health --watch" reports when a broker goes down and when it comes back', async () => {
  const url = cluster.place(1).url;
  const command = [await builtCommand(), 'cluster', 'health', '--watch', '--broker', url];
  const child = spawn(process.execPath, command, { stdio: ['ignore', 'pipe', 'inherit'] });
  let printed = '';
  child.stdout.on('data', (text: Buffer) => (printed += text.toString()));
  const says = (text: string, from = 0) =>
    cluster.until(`the watch says "${text}"`, () => Promise.resolve(printed.includes(text, from)));
  await says('  healthy\n');
  await cluster.stopBroker(1);
  await says('new   Broker 1 cannot be reached.');
  const { length } = printed;
  await cluster.restart(1);
  await says('over  Broker 1 cannot be reached.', length);
  await says('  healthy\n', length);
  child.kill('SIGINT');
  const [code] = (await once(child, 'exit')) as [number | null];
  expect(code).toBe(0);
  expect(printed).toMatch(
    /^(?:\d{4}-\d\d-\d\dT\S+Z {2}(?:healthy|unhealthy|new {3}.*|over {2}.*)\n)+$/,
  );
});
