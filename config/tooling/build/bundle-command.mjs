// Bundles the `flotilla` CLI into a few files. Without bundling, Node resolves, reads and compiles
// hundreds of files, which takes more than half of a broker's startup time. Dependencies stay
// outside, so that users can audit and patch them.
import { removeSync } from 'fs-extra/esm';
import { chmodSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { rolldown } from 'rolldown';
import { bundledPackages, licensesOf } from './licenses.mjs';
import { DEPENDENCIES, isIn, manifest } from './manifest.mjs';

/**
 * The CLI's entry point, and the scripts that it runs as child processes
 * (src/cli/bench/fork-child-script.ts).
 */
const ENTRIES = [
  'src/cli/main.ts',
  'src/cli/bench/tcp-sink.ts',
  'src/cli/bench/minimal-replicated-log/replica.ts',
];

/**
 * Each of these chunks has the modules that it names and all that they import, apart from what an
 * earlier chunk has. Most commands need them, and would otherwise load about 100 more tiny chunks.
 */
const SHARED_CHUNKS = {
  program: ['cli/command-registry', 'cli/shutdown-signals', 'cli/output/render-error'],
  connection: [
    'cli/connect/await-metadata',
    'cli/connect/broker-urls',
    'cli/connect/connect-to-cluster',
    'cli/option-value-parsers',
    'cli/output-options',
    'cli/partial-result',
  ],
  records: [
    'cli/batch-compression',
    'gateway/json-record',
    'record/batch-builder',
    'record/iterate-records',
  ],
  client: ['client/client-context', 'client/producer/encode-message'],
};

export async function bundleCommand(dist) {
  const target = join(dist, 'command');
  removeSync(target);
  const external = [...DEPENDENCIES, ...Object.keys(manifest.peerDependencies)];
  await using bundle = await rolldown({
    input: ENTRIES,
    checks: { ineffectiveDynamicImport: false, pluginTimings: false },
    platform: 'node',
    transform: { target: 'node26' },
    external: (specifier) => isIn(external, specifier),
    // A chunk that imported from main.js would wait for ever for its top-level `await`.
    preserveEntrySignatures: 'strict',
  });
  const groups = Object.entries(SHARED_CHUNKS).map(([name, modules]) => {
    const paths = modules.map((module) => resolve(`src/${module}.ts`));
    return { name, test: (id) => paths.includes(resolve(id)) };
  });
  const { output } = await bundle.write({
    dir: target,
    format: 'esm',
    comments: false,
    sourcemap: true,
    // The package ships `src/`.
    sourcemapExcludeSources: true,
    codeSplitting: { groups },
  });
  const inputs = output.flatMap(({ moduleIds = [] }) => moduleIds);
  writeFileSync(join(target, 'LICENSES'), licensesOf(bundledPackages(inputs)));
  chmodSync(join(target, 'main.js'), 0o755);
}
