/**
 * Tests the npm packages `flotilla` and `flotilla-client`. It packs them, installs them in empty
 * projects, and uses them with tools such as Jest and Vite, which it downloads from the npm
 * registry.
 *
 * Usage: `npm run suite -- packages [NAME...]`.
 */
import { removeSync } from 'fs-extra/esm';
import { execFileSync } from 'node:child_process';
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { packageVersion } from '../../../src/nodejs/package-version.ts';
import { startCluster } from '../../../src/testing/index.ts';
import { ROOT } from '../../support/built-command.ts';
import { readmeProgram } from './examples.ts';
import { checkFrozenFunction, checkHotReload, checkWorker } from './frameworks.ts';
import { checkNest } from './nest.ts';
import { checkNextPage, checkStaticPage } from './pages.ts';
import { Project, type Timing } from './project.ts';
import { bytesMaxOf } from '../../support/size-limits.ts';
import { bytesBelow } from './sizes.ts';
import { checkTypes } from './types.ts';

interface Check {
  readonly installs: readonly string[];
  /**
   * The folder under `projects/` whose files are copied into the test project. Defaults to the name
   * of the check.
   */
  readonly template?: string;
  readonly run: (project: Project) => Promise<unknown>;
}

const scratch = mkdtempSync(join(tmpdir(), 'flotilla-packages-'));
const version = packageVersion();
const FULL = join(scratch, `flotilla-${version}.tgz`);
const CLIENT = join(scratch, `flotilla-client-${version}.tgz`);
const NEXT = ['next@16.5.3', 'react@19.3.1', 'react-dom@19.3.1'];
const ESBUILD = 'esbuild@0.28.2';
const AUDITED = ['ws', 'protobufjs', 'fs-extra', 'prom-client', 'pino'];

const CHECKS: Readonly<Record<string, Check>> = {
  full: { installs: [FULL], run: checkFull },
  client: {
    installs: [CLIENT],
    async run(project) {
      checkSize(join(project.directory, 'node_modules'), bytesMaxOf('clientPackage'));
      await checkReadme(project, 'flotilla-client');
    },
  },
  pnpm: {
    installs: ['pnpm@12.31.0'],
    async run({ directory, env }) {
      const project = new Project(`${directory}/app`, 'pnpm', env);
      await project.run('pnpm', 'add', FULL, CLIENT);
      await project.run('pnpm', 'install', '--frozen-lockfile');
      await checkCommand(project);
      await checkReadme(project, 'flotilla/client');
      await checkReadme(project, 'flotilla-client');
    },
  },
  publint: {
    installs: ['publint@0.3.25'],
    async run(project) {
      for (const file of [FULL, CLIENT])
        assert.match(await project.run('publint', 'run', '--strict', file), /All good/);
    },
  },
  nest: {
    installs: [
      `kafkajs@file:${CLIENT}`,
      ...['common', 'core', 'microservices'].map((name) => `@nestjs/${name}@12.9.0`),
      'typescript@7.1.2',
      '@types/node@26.6.13',
    ],
    run: checkNest,
  },
  alias: { installs: ['kafkajs@2.2.4', 'kafkajs-async-retry@1.0.0'], run: checkAlias },
  jest: {
    installs: [FULL, 'jest@30.5.2', 'kafkajs@2.2.4', 'snappy@7.4.4'],
    run: (project) => project.run('jest'),
  },
  vitest: { installs: [FULL, 'vitest@5.1.2'], run: (project) => project.run('vitest', 'run') },
  types: { installs: [FULL, CLIENT, 'typescript@7.1.2', '@types/node@26.6.13'], run: checkTypes },
  script: { installs: [FULL], run: ({ directory }) => checkStaticPage(directory) },
  vite: {
    installs: [CLIENT, 'vite@8.4.6'],
    async run(project) {
      await project.run('vite', 'build');
      await checkStaticPage(join(project.directory, 'dist'));
    },
  },
  'next-dev': { installs: [CLIENT, ...NEXT], run: checkHotReload },
  function: { installs: [CLIENT, ESBUILD], run: checkFrozenFunction },
  workerd: { installs: [CLIENT, ESBUILD, 'workerd@1.20270101.1'], run: checkWorker },
  next: {
    installs: [CLIENT, ...NEXT],
    async run(project) {
      await project.run('next', 'build');
      await checkNextPage(project);
    },
  },
  bun: runtime('bun@1.5.0', 'bun'),
  deno: runtime('deno@2.9.10', 'deno', 'run', '--allow-all'),
  // This installs the last commit, without uncommitted changes.
  git: { installs: [`git+${pathToFileURL(ROOT).href.replace(/\/$/, '')}`], run: checkFull },
};

function runtime(tool: string, program: string, ...args: string[]): Check {
  return {
    installs: [FULL, CLIENT, tool],
    template: 'node',
    run: async (project) => assert.equal(await project.run(program, ...args, 'main.mjs'), 'ok\n'),
  };
}

async function checkFull(project: Project): Promise<void> {
  await checkCommand(project);
  await checkManifest(project, 'flotilla');
  await checkReadme(project, 'flotilla/client');
  const sbom = await project.run('npm', 'sbom', '--sbom-format', 'cyclonedx');
  const { components } = JSON.parse(sbom) as { components: { name: string }[] };
  const missing = AUDITED.filter((one) => !components.some(({ name }) => name === one));
  assert.deepEqual(missing, []);
}

/** Replaces kafkajs with the guide's commands, beside a package that has it as a peer dependency. */
async function checkAlias(project: Project): Promise<void> {
  const guide = readFileSync(join(ROOT, 'docs/guides/nestjs.md'), 'utf8');
  const commands = /```sh\n([^`]+)```/.exec(guide)![1]!.replace(/file:\S+/, 'file:"$1"');
  await project.run('bash', '-ec', commands, 'bash', CLIENT);
  await project.run('npm', 'ci', '--no-audit');
  await project.run('node', '-e', "require('kafkajs-async-retry')");
  await checkManifest(project, 'kafkajs');
  await checkReadme(project, 'kafkajs');
}

/** Some frameworks read the version from there. */
async function checkManifest(project: Project, name: string): Promise<void> {
  const script = `require('${name}/package.json').version`;
  assert.equal(await project.run('node', '-p', script), `${version}\n`);
}

/** Runs the README's program against a cluster of this checkout. */
async function checkReadme(project: Project, entryPoint: string): Promise<void> {
  await using cluster = await startCluster({ topics: { demo: 3 } });
  project.write('hello.mjs', readmeProgram(cluster.urls, entryPoint));
  assert.match(await project.run('node', 'hello.mjs'), /ann ordered tea/);
}

async function checkCommand(project: Project): Promise<void> {
  assert.equal(await project.run('flotilla', '--version'), `${version}\n`);
  // `--help` loads every command, so it fails if any command has a missing dependency.
  assert.match(await project.run('flotilla', '--help'), /\bbench\b/);
}

function checkSize(directory: string, bytesMax: number): void {
  const bytes = bytesBelow(directory);
  console.log(`  ${megabytes(bytes)} of at most ${megabytes(bytesMax)}`);
  assert.ok(bytes <= bytesMax, 'The package is too large.');
}

function megabytes(bytes: number): string {
  return `${(bytes / 1e6).toFixed(2)} MB`;
}

function describeInstall({ directory }: Project, { seconds, cpuSeconds }: Timing): string {
  const size = megabytes(bytesBelow(join(directory, 'node_modules')));
  return `installed ${size} in ${seconds.toFixed(1)} s, using ${cpuSeconds.toFixed(1)} s of CPU`;
}

async function passes(name: string, { installs, template = name, run }: Check): Promise<boolean> {
  const project = new Project(join(scratch, name), template);
  try {
    console.log(`${name}: ${describeInstall(project, await project.install(...installs))}`);
    await run(project);
    console.log(`${name}: passed`);
    return true;
  } catch (error) {
    console.log(`${name}: FAILED\n${(error as Error).message}`);
    return false;
  } finally {
    removeSync(project.directory);
  }
}

try {
  const names = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(CHECKS);
  const unknown = names.find((name) => !Object.hasOwn(CHECKS, name));
  assert.ok(!unknown, `Unknown check "${unknown}"; choose from ${Object.keys(CHECKS).join(', ')}.`);
  const options = { cwd: ROOT, stdio: 'inherit' } as const;
  execFileSync('npm', ['pack', '--loglevel=error', '--pack-destination', scratch], options);
  execFileSync(process.execPath, ['config/tooling/pack-client.mjs', scratch], options);
  for (const name of names) if (!(await passes(name, CHECKS[name]!))) process.exitCode = 1;
} finally {
  removeSync(scratch);
}
