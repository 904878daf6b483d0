// Goal: the CLI ships as a few bundled files, with the licenses of the bundled packages. Method:
// inspects the build that all tests use.
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { builtCommand, ROOT } from '../support/built-command.ts';
import { ClusterProcesses } from '../support/cluster-processes.ts';

const command = await builtCommand();
const directory = dirname(command);
const sources = readdirSync(directory)
  .filter((name) => /\.m?js$/.test(name))
  // Remove the line continuations that esbuild inserts into long string literals.
  .map((name) => readFileSync(join(directory, name), 'utf8').replaceAll('\\\n', ''));

it('the bundled CLI is executable, and has its helper scripts next to it', () => {
  expect(statSync(command).mode & 0o111).toBe(0o111);
  expect(readdirSync(directory)).toEqual(
    expect.arrayContaining(['main.js', 'replica.mjs', 'tcp-sink.mjs']),
  );
});

it('the bundled CLI ships with the licenses of the packages that it contains', () => {
  const titles = ['LICENSES', '../library/LICENSES'].flatMap((name) =>
    readFileSync(join(directory, name), 'utf8').split('\n'),
  );
  expect(titles).toEqual(
    expect.arrayContaining(['commander', 'graceful-fs', 'prom-client', 'ws', 'yaml', 'zod']),
  );
});

it('the bundled CLI imports only packages that are installed with it', () => {
  const manifest = readFileSync(join(ROOT, 'package.json'), 'utf8');
  const installed = Object.keys((JSON.parse(manifest) as { dependencies: object }).dependencies);
  const asked = sources
    .flatMap((text) => [...text.matchAll(/(?:^|;)import\b[^"';()]*"([^."][^"]*)"(?=;)/gm)])
    .map(([, name]) => name!)
    .filter((name) => !isBuiltin(name));
  expect(asked).toContain('pino');
  for (const name of asked) {
    expect(
      installed.some((one) => name === one || name.startsWith(`${one}/`)),
      name,
    ).toBe(true);
  }
});

it.runIf(process.platform === 'linux')(
  'the bundled CLI starts a broker with 32 libuv pool threads, unless UV_THREADPOOL_SIZE is set',
  async () => {
    await using cluster = await ClusterProcesses.format({ brokers: 1 });
    const threadsWith = async (size: string): Promise<number> => {
      cluster.startBroker(1, { UV_THREADPOOL_SIZE: size });
      await cluster.waitReady();
      const threads = readdirSync(`/proc/${cluster.pidOf(1)}/task`).length;
      await cluster.kill9(1);
      return threads;
    };
    expect(await threadsWith('')).toBeGreaterThan(32);
    expect(await threadsWith('2')).toBeLessThan(32);
  },
);
