// Smoke tests for the two npm packages, flotilla and flotilla-client. For a full test that installs
// them and uses them with real tools, run `npm run suite -- packages`.
import { build } from 'esbuild';
import { copySync, removeSync } from 'fs-extra/esm';
import { execFile } from 'node:child_process';
import { readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, expect, it } from 'vitest';
import { writeClientPackage } from '../../../config/tooling/build/client-package.mjs';
import { CLIENT_VERSION } from '../../../src/client/version.ts';
import { startCluster } from '../../../src/testing/index.ts';
import { readmeProgram } from '../../suites/packages/examples.ts';
import { bytesBelow } from '../../suites/packages/sizes.ts';
import { bytesMaxOf } from '../../support/size-limits.ts';
import { builtCommand, ROOT } from '../../support/built-command.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { projectDirectory } from '../../support/project-directory.ts';
import { readJson } from '../../tidy/sources.ts';

const manifest = readJson('package.json') as { version: string };
const built = join(dirname(await builtCommand()), '../..');
const project = await projectDirectory();
const modules = join(project, 'node_modules');
await writeClientPackage(join(built, 'dist'), join(modules, 'flotilla-client'));
copySync(join(ROOT, 'node_modules/ws'), join(modules, 'ws'));
copySync(join(ROOT, 'test/suites/packages/projects/node'), project);

afterAll(() => removeSync(project));

it('require() and import return the same class objects, even if Node cannot require ES modules', async () => {
  const args = ['--no-experimental-require-module', 'main.mjs'];
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: project });
  expect(stdout).toBe('ok\n');
});

it('the example in the tracing guide prints a send span and a process span with the same trace id', async () => {
  await using cluster = await startCluster({ brokers: 1, topics: { traced: 1 } });
  const [, code] = /```js\n([^]*?)```/.exec(
    readFileSync(join(ROOT, 'docs/guides/tracing.md'), 'utf8'),
  )!;
  writeFileSync(join(project, 'trace.mjs'), code!.replace('ws://127.0.0.1:8081', cluster.url));
  symlinkSync(join(ROOT, 'node_modules/@opentelemetry'), join(modules, '@opentelemetry'));
  const { stdout } = await promisify(execFile)(process.execPath, ['trace.mjs'], { cwd: project });
  expect(stdout).toMatch(/^([\da-f]{32}) send traced\n\1 process traced\n$/);
});

it('the CommonJS build contains no import(), because Jest rejects it', () => {
  const library = join(built, 'dist/library');
  const files = readdirSync(library).filter((name) => name.endsWith('.cjs'));
  expect(files).toContain('testing.cjs');
  const hasImport = (name: string): boolean =>
    /\bimport\(["'`]/.test(readFileSync(join(library, name), 'utf8'));
  expect(files.filter(hasImport)).toEqual([]);
});

it('flotilla/resumable-stream does not load the Kafka client', async () => {
  const library = join(built, 'dist/library');
  const loadedBy = async (entry: string): Promise<string> => {
    const script = `require('./${entry}.cjs'); console.log(Object.keys(require.cache).join('\\n'))`;
    return (await promisify(execFile)(process.execPath, ['-e', script], { cwd: library })).stdout;
  };
  expect(await loadedBy('client')).toContain('shared-client');
  expect(await loadedBy('resumable-stream')).not.toContain('shared-client');
});

it('the CommonJS build of the test cluster serves the OpenAPI file of the package', async () => {
  const script = `require('./testing.cjs').startCluster({ brokers: 1 }).then(async (cluster) => {
    const response = await fetch(cluster.url.replace('ws:', 'http:') + '/openapi.json');
    console.log(await response.text() === require('node:fs').readFileSync('../openapi.json', 'utf8'));
    await cluster[Symbol.asyncDispose]();
  })`;
  const cwd = join(built, 'dist/library');
  const { stdout } = await promisify(execFile)(process.execPath, ['-e', script], { cwd });
  expect(stdout).toBe('true\n');
});

function installedVersion(name: string): string {
  return (readJson(`node_modules/${name}/package.json`) as { version: string }).version;
}

it('the client package lists the libraries that it bundles, with their versions', () => {
  const readme = readFileSync(join(modules, 'flotilla-client', 'README.md'), 'utf8');
  for (const name of ['fzstd', 'protobufjs'])
    expect(readme).toContain(`- \`${name}@${installedVersion(name)}\``);
});

it('the library of the full package bundles only fzstd and jose', () => {
  const licenses = readFileSync(join(built, 'dist/library/LICENSES'), 'utf8');
  expect(licenses.match(/^\S+@\d\S*$/gm)).toEqual(
    ['fzstd', 'jose'].map((name) => `${name}@${installedVersion(name)}`),
  );
});

it.each(['flotilla/client', 'flotilla-client'])(
  'with --enable-source-maps, a stack trace from %s names the line in src/',
  async (name) => {
    const script = `const { Kafka } = require('${name}');
      try { new Kafka({ brokers: [] }).producer({ lingerMs: 'x' }) } catch (error) { console.log(error.stack) }`;
    const args = ['--enable-source-maps', '-e', script];
    const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: project });
    const [, file, line] = /\/(src\/client\/\S+\.ts):(\d+):/.exec(stdout) ?? [];
    expect(file, stdout).toBeDefined();
    expect(readFileSync(join(ROOT, file!), 'utf8').split('\n')[Number(line) - 1]).toMatch(
      /new \w+Error|throw /,
    );
  },
);

it.each(['flotilla/client', 'flotilla-client'])(
  'the program in the README runs as an ES module bundle of %s',
  async (name) => {
    await using cluster = await startCluster({ topics: { demo: 3 } });
    const { outputFiles } = await build({
      stdin: { contents: readmeProgram(cluster.urls, name), resolveDir: project },
      bundle: true,
      platform: 'node',
      format: 'esm',
      // The full package is linked to this checkout, where the optional native codecs are installed.
      external: ['snappy', 'lz4-napi'],
      write: false,
    });
    const bundle = join(project, 'bundle.mjs');
    writeFileSync(bundle, `${outputFiles[0]!.text}\nconsole.log('require' in globalThis);`);
    const { stdout } = await promisify(execFile)(process.execPath, [bundle]);
    expect(stdout).toBe('Offset 0: ann ordered tea\nfalse\n');
  },
);

it('the client package and its dependencies stay within their size limit', () => {
  const bytes = bytesBelow(join(modules, 'flotilla-client')) + bytesBelow(join(modules, 'ws'));
  console.log(`The size of clientPackage is ${bytes} bytes.`);
  expect(bytes).toBeLessThan(bytesMaxOf('clientPackage'));
});

it('the client, the startup log and /v1/brokers all report the version in package.json', async () => {
  expect(CLIENT_VERSION).toBe(manifest.version);
  await using cluster = await ClusterProcesses.format({ brokers: 1 });
  cluster.startAll();
  await cluster.waitReady();
  expect(cluster.logOf(1)).toContain(`"version":"${manifest.version}"`);
  const response = await fetch(new URL('/v1/brokers', cluster.urls[0]!.replace(/^ws/, 'http')));
  expect(await response.json()).toMatchObject({ brokers: [{ version: manifest.version }] });
});
