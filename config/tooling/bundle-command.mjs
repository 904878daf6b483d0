// Bundles the `flotilla` CLI into a few files. Without bundling, Node resolves, reads and compiles
// 675 files, which takes more than half of a broker's startup time. Packages that are not in
// `dependencies` are bundled too.
import { removeSync } from 'fs-extra/esm';
import { build } from 'esbuild';
import { chmodSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { licensesOf } from './licenses.mjs';
import { AWS_CREDENTIALS, CODECS, INSTALLED } from './manifest.mjs';

/** `ws` consists of many files, so it is bundled here even though it is installed for the library. */
const EXTERNAL = [...INSTALLED, ...CODECS, AWS_CREDENTIALS].filter((name) => name !== 'ws');

/**
 * The CLI's entry point, and the scripts that it runs as child processes
 * (src/cli/bench/fork-child-script.ts).
 */
const ENTRIES = ['cli/main.js', 'cli/bench/tcp-sink.js', 'cli/bench/minimal-replicated-log/replica.js'];

/** `shared` is the result of `bundleLibrary`. */
export async function bundleCommand(dist, shared) {
  const target = join(dist, 'command');
  removeSync(target);
  const { metafile } = await build({
    entryPoints: ENTRIES.map((entry) => join(dist, entry)),
    entryNames: '[name]',
    chunkNames: '[name]-[hash]',
    outdir: target,
    outExtension: { '.js': '.mjs' },
    bundle: true,
    splitting: true,
    platform: 'node',
    format: 'esm',
    target: 'node20',
    logLevel: 'warning',
    external: EXTERNAL,
    plugins: [loadFromLibrary(shared)],
    metafile: true,
    // Names are kept for stack traces. Lines stay short because Node prints the line of an uncaught error.
    minifyWhitespace: true,
    lineLimit: 160,
    legalComments: 'none',
    // Define `require`, which the bundled CommonJS packages use to load Node's built-in modules.
    banner: {
      js: "import { createRequire as requireOf } from 'node:module'; const require = requireOf(import.meta.url);",
    },
  });
  await bundleLauncher(dist, target);
  writeFileSync(join(target, 'LICENSES'), licensesOf(Object.keys(metafile.inputs)));
}

/**
 * Builds main.js, whose path is part of the released package. It must be CommonJS (see
 * src/cli/launcher.ts), so its directory gets a package.json that declares it as such.
 */
async function bundleLauncher(dist, target) {
  const outfile = join(target, 'main.js');
  const loadMainLater = ({ onResolve }) =>
    onResolve({ filter: /^\.\/main\.js$/ }, () => ({ path: './main.mjs', external: true }));
  await build({
    entryPoints: [join(dist, 'cli/launcher.js')],
    outfile,
    bundle: true,
    platform: 'node',
    format: 'cjs',
    target: 'node20',
    logLevel: 'warning',
    plugins: [{ name: 'main', setup: loadMainLater }],
  });
  chmodSync(outfile, 0o755);
  writeFileSync(join(target, 'package.json'), '{ "type": "commonjs" }\n');
}

function loadFromLibrary(shared) {
  const bySource = new Map(shared.map((module) => [module.source, module]));
  const setup = ({ onResolve, onLoad }) => {
    onResolve({ filter: /^\.\.\/library\// }, ({ path }) => ({ path, external: true }));
    onResolve(
      { filter: /^[\w-]+$|\/generated\/|\/protobuf-runtime\.js$/ },
      ({ path, resolveDir }) => {
        const module = bySource.get(path) ?? bySource.get(resolve(resolveDir, path));
        return module && { path: module.fileName, namespace: 'library', pluginData: module };
      },
    );
    onLoad({ filter: /./, namespace: 'library' }, ({ path, pluginData }) => {
      const names = pluginData.exports.filter((name) => name !== 'default');
      const load = `require('../library/${path}')`;
      // A CommonJS package has only a default export.
      if (names.length === 0) return { contents: `module.exports = ${load}.default;` };
      // Constants are faster to read than the getters of a CommonJS module.
      const constants = names.map((name) => `${name}: _${name}`).join();
      const exported = names.map((name) => `_${name} as ${name}`).join();
      return { contents: `const {${constants}} = ${load}; export {${exported}};` };
    });
  };
  return { name: 'library', setup };
}
