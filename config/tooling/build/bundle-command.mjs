// Bundles the `flotilla` CLI into a few files. Without bundling, Node resolves, reads and compiles
// hundreds of files, which takes more than half of a broker's startup time. Dependencies stay
// outside, so that users can audit and patch them.
import { removeSync } from 'fs-extra/esm';
import { build } from 'esbuild';
import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { bundledPackages, licensesOf } from './licenses.mjs';
import { DEPENDENCIES, manifest } from './manifest.mjs';

/**
 * The CLI's entry point, and the scripts that it runs as child processes
 * (src/cli/bench/fork-child-script.ts).
 */
const ENTRIES = [
  'src/cli/main.ts',
  'src/cli/bench/tcp-sink.ts',
  'src/cli/bench/minimal-replicated-log/replica.ts',
];

export async function bundleCommand(dist) {
  const target = join(dist, 'command');
  removeSync(target);
  const { metafile } = await build({
    entryPoints: ENTRIES,
    entryNames: '[name]',
    chunkNames: '[name]-[hash]',
    outdir: target,
    bundle: true,
    splitting: true,
    platform: 'node',
    target: 'node26',
    format: 'esm',
    external: [...DEPENDENCIES, ...Object.keys(manifest.peerDependencies)],
    sourcemap: true,
    // The package ships `src/`.
    sourcesContent: false,
    metafile: true,
    logLevel: 'warning',
  });
  writeFileSync(join(target, 'LICENSES'), licensesOf(bundledPackages(Object.keys(metafile.inputs))));
  chmodSync(join(target, 'main.js'), 0o755);
}
