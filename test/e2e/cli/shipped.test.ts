// Goal: the CLI ships as a few bundled files, which load their libraries from node_modules. Method:
// inspects the build that all tests use.
import { spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempDisposableSync,
  readdirSync,
  readFileSync,
  statSync,
  utimesSync,
} from 'node:fs';
import { isBuiltin } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { builtCommand, ROOT } from '../../support/built-command.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';

const command = await builtCommand();
const directory = dirname(command);
const sources = readdirSync(directory)
  .filter((name) => /\.m?js$/.test(name))
  .map((name) => readFileSync(join(directory, name), 'utf8'));

it('the bundled CLI is executable, and has its helper scripts next to it', () => {
  expect(statSync(command).mode & 0o111).toBe(0o111);
  expect(readdirSync(directory)).toEqual(
    expect.arrayContaining(['main.js', 'replica.js', 'tcp-sink.js']),
  );
});

it('no chunk imports from one that awaits the command, which would never finish loading', () => {
  const cycle = /(?:from|import) "\.\/(?:main|run-command-[^"]*)\.js"/;
  expect(sources.flatMap((text) => cycle.exec(text) ?? [])).toEqual([]);
});

const PRINT_IMPORTS = `data:text/javascript,
  process.getBuiltinModule('node:module').registerHooks({
    resolve: (name, context, next) => (console.error(name), next(name, context)),
  })`;

it.each([
  '--version',
  'topic list --help',
  'group list --help',
  'produce --help',
  'consume --help',
  'leaders --help',
])('flotilla %s loads none of the libraries that only brokers need', (words) => {
  const args = ['--import', PRINT_IMPORTS, command, ...words.split(' ')];
  const imported = spawnSync(process.execPath, args, { encoding: 'utf8' }).stderr.split('\n');
  expect(imported).toContain('commander');
  expect(imported.filter((name) => /^(zod|yaml|fs-extra|pino)\b/.test(name))).toEqual([]);
});

it('commands keep compiled code in the home directory, and work if they cannot', () => {
  using home = mkdtempDisposableSync(join(tmpdir(), 'flotilla-home-'));
  for (const HOME of [home.path, '/dev/null']) {
    expect(spawnSync(process.execPath, [command, '-V'], { env: { HOME } })).toMatchObject({
      status: 0,
      stderr: Buffer.of(),
    });
  }
  expect(readdirSync(join(home.path, '.cache/flotilla'))).toHaveLength(1);
});

it('commands drop their compiled code after 30 days, but not from a cache that the user names', () => {
  using home = mkdtempDisposableSync(join(tmpdir(), 'flotilla-home-'));
  const cache = join(home.path, '.cache/flotilla');
  const earlier = join(cache, 'earlier');
  mkdirSync(earlier, { recursive: true });
  const isKept = (days: number, env = {}): boolean => {
    const time = new Date(Date.now() - days * 86_400_000);
    utimesSync(cache, time, time);
    spawnSync(process.execPath, [command, '-V'], { env: { HOME: home.path, ...env } });
    return existsSync(earlier);
  };
  expect(isKept(29)).toBe(true);
  expect(isKept(31, { NODE_COMPILE_CACHE: cache })).toBe(true);
  expect(isKept(31)).toBe(false);
});

it('the bundled CLI contains no other package than fzstd', () => {
  const inputs = readdirSync(directory)
    .filter((name) => name.endsWith('.map'))
    .map((name) => JSON.parse(readFileSync(join(directory, name), 'utf8')) as { sources: string[] })
    .flatMap((map) => map.sources);
  expect(inputs).toContainEqual(expect.stringMatching(/\/src\/server\/start-broker\.ts$/));
  expect(inputs.filter((path) => !/^[./]*src\//.test(path))).toEqual([
    expect.stringContaining('/fzstd/'),
  ]);
});

it('the bundled CLI imports only packages that are installed with it', () => {
  const manifest = readFileSync(join(ROOT, 'package.json'), 'utf8');
  const installed = Object.keys((JSON.parse(manifest) as { dependencies: object }).dependencies);
  const asked = sources
    .flatMap((text) => [...text.matchAll(/(?:^|;)import\b[^"';()]*"([^."][^"]*)"(?=;)/gm)])
    .map(([, name]) => name!)
    .filter((name) => !isBuiltin(name));
  expect(asked).toEqual(
    expect.arrayContaining(['ws', 'protobufjs', 'fs-extra/esm', 'prom-client', 'pino']),
  );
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
