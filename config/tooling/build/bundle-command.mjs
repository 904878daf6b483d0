// Bundles the `flotilla` CLI into a few files. Without bundling, Node resolves, reads and compiles
// hundreds of files, which takes more than half of a broker's startup time. The bundle contains
// only our own code.
import { removeSync } from 'fs-extra/esm';
import { build } from 'esbuild';
import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * The CLI's entry point, and the scripts that it runs as child processes
 * (src/cli/bench/fork-child-script.ts).
 */
const ENTRIES = [
  'src/cli/main.ts',
  'src/cli/bench/tcp-sink.ts',
  'src/cli/bench/minimal-replicated-log/replica.ts',
];
const OPTIONS = { bundle: true, platform: 'node', target: 'node20', logLevel: 'warning' };

export async function bundleCommand(dist) {
  const target = join(dist, 'command');
  removeSync(target);
  await build({
    ...OPTIONS,
    entryPoints: ENTRIES,
    entryNames: '[name]',
    chunkNames: '[name]-[hash]',
    outdir: target,
    outExtension: { '.js': '.mjs' },
    splitting: true,
    format: 'esm',
    packages: 'external',
    sourcemap: true,
    // The package ships `src/`.
    sourcesContent: false,
  });
  await bundleLauncher(target);
}

/**
 * Builds main.js, whose path is part of the released package. It must be CommonJS (see
 * src/cli/launcher.ts), so its directory gets a package.json that declares it as such.
 */
async function bundleLauncher(target) {
  const outfile = join(target, 'main.js');
  const loadMainLater = ({ onResolve }) =>
    onResolve({ filter: /^\.\/main\.ts$/ }, () => ({ path: './main.mjs', external: true }));
  await build({
    ...OPTIONS,
    entryPoints: ['src/cli/launcher.ts'],
    outfile,
    format: 'cjs',
    plugins: [{ name: 'main', setup: loadMainLater }],
  });
  chmodSync(outfile, 0o755);
  writeFileSync(join(target, 'package.json'), '{ "type": "commonjs" }\n');
}
