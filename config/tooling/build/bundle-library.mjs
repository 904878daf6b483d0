// Bundles the library for Node. The code is CommonJS, because Jest loads neither ES modules nor `import()` by default.
// The ES module entry points only re-export it, so a process has one copy of each class however it loads them.
// This uses rolldown because esbuild cannot share chunks between CommonJS entry points.
import { transform } from 'esbuild';
import { outputFileSync, removeSync } from 'fs-extra/esm';
import { basename, join, resolve } from 'node:path';
import { rolldown } from 'rolldown';
import { bundledPackages, licensesOf } from './licenses.mjs';
import { AWS_CREDENTIALS, CODECS, DEPENDENCIES, isIn } from './manifest.mjs';

/** The name of each entry point, and its module without the file extension. */
export const NODE_ENTRIES = {
  client: 'client/index',
  light: 'client/light',
  core: 'client/core',
  kafkajs: 'client/kafkajs/index',
  'resumable-stream': 'resumable-stream/index',
  testing: 'testing/index',
};
/** `jose` is only published as an ES module, so the test cluster needs a bundled copy. */
const EXTERNAL = [...DEPENDENCIES, AWS_CREDENTIALS].filter((name) => name !== 'jose');
const OPTIONAL = '\0optional:';
/** The prefix of the chunks with generated code or libraries, which are minified and have no source map. */
const MINIFIED = 'min-';

/**
 * When esbuild writes an ES module, CommonJS code in it, such as ours and that of `ws`, can load
 * Node's built-in modules only through a global `require`.
 */
const GLOBAL_REQUIRE = `// Lets CommonJS code load Node's built-in modules from an application's ES module bundle.
const isMissing = !('require' in globalThis);
if (isMissing) {
  globalThis.require = (name) => {
    const builtIn = process.getBuiltinModule(name);
    if (builtIn === undefined) throw new Error(\`The bundle does not contain \${name}.\`);
    return builtIn;
  };
}

export function removeGlobalRequire() {
  if (isMissing) delete globalThis.require;
}
`;

/** Bundles every package that is not in `external`, and returns those packages. */
export async function bundleLibrary(dist, names = Object.keys(NODE_ENTRIES), external = EXTERNAL) {
  const target = join(dist, 'library');
  const input = Object.fromEntries(
    names.map((name) => [name, resolve(`src/${NODE_ENTRIES[name]}.ts`)]),
  );
  const bundle = await rolldown({
    input,
    // The client's lazy imports are meant for browsers. Here they are in the same chunk on purpose.
    checks: { ineffectiveDynamicImport: false, pluginTimings: false },
    platform: 'node',
    // Applications' bundlers parse this code, and not all of them know `using`.
    transform: { target: 'es2025' },
    external: (specifier) => isIn(external, specifier),
    plugins: [optionalCodecs],
  });
  const { output } = await bundle.generate({
    // The paths in the source maps are relative to this directory.
    dir: 'dist/library',
    format: 'cjs',
    strict: true,
    exports: 'named',
    entryFileNames: '[name].cjs',
    chunkFileNames: '[name]-[hash].cjs',
    dynamicImportInCjs: false,
    comments: false,
    minify: false,
    sourcemap: 'hidden',
    sourcemapExcludeSources: true,
    codeSplitting: { groups: chunkGroups(Object.values(input)) },
  });
  await bundle.close();
  removeSync(target);
  const chunks = output.filter(({ type }) => type === 'chunk');
  for (const chunk of chunks) await writeChunk(target, chunk);
  for (const chunk of chunks.filter(({ isEntry }) => isEntry)) writeWrapper(target, chunk);
  const packages = bundledPackages(chunks.flatMap(({ moduleIds }) => moduleIds));
  outputFileSync(join(target, 'LICENSES'), licensesOf(packages));
  return packages;
}

async function writeChunk(target, { name, fileName, code, map }) {
  const path = join(target, fileName);
  if (name.startsWith(MINIFIED)) {
    // Lines stay short because Node prints the line of an uncaught error.
    const options = { minify: true, format: 'cjs', lineLimit: 160 };
    outputFileSync(path, (await transform(code, options)).code);
  } else if (map) {
    outputFileSync(path, `${code}\n//# sourceMappingURL=${fileName}.map\n`);
    outputFileSync(`${path}.map`, map.toString());
  } else {
    outputFileSync(path, code);
  }
}

/** Each entry point has its own copy of `GLOBAL_REQUIRE`, because a module runs only once. */
function writeWrapper(target, { name, exports }) {
  outputFileSync(join(target, `${name}-require.mjs`), GLOBAL_REQUIRE);
  outputFileSync(
    join(target, `${name}.mjs`),
    `import { removeGlobalRequire } from './${name}-require.mjs';
import library from './${name}.cjs';

removeGlobalRequire();
export const { ${exports.join(', ')} } = library;
${name === 'client' ? 'export default library;\n' : ''}`,
  );
}

/**
 * Defines which modules go into which chunk. rolldown also adds the modules that a group's members
 * import to that group, so all of the client's hot paths end up in one chunk.
 */
function chunkGroups(entries) {
  const client = resolve('src/client');
  return [
    { name: `${MINIFIED}protobuf`, test: /protobuf-runtime\.js$/, priority: 2 },
    {
      name: (id) => `${MINIFIED}${basename(id, '.js')}`,
      test: /[\\/]protocol[\\/]generated[\\/]\w+\.js$/,
      priority: 1,
    },
    // `resumable-stream` shares only these modules with the client, and must not load the rest of it.
    { name: 'async', test: /(?:platform[\\/]timers|abort-signal-listeners)\.ts$/, priority: 1 },
    { name: 'options', test: /(?:model[\\/](?:option-checker|duration)|nearest-name)\.ts$/, priority: 1 },
    { name: 'shared-client', test: (id) => id.startsWith(client) && !entries.includes(id) },
  ];
}

/** An application's bundler fails on a missing package unless its `require` is directly inside a `try` block. */
const optionalCodecs = {
  name: 'optional-codecs',
  resolveId: {
    filter: { id: new RegExp(`^(?:${CODECS.join('|')})$`) },
    handler: (id, importer) =>
      importer.startsWith(OPTIONAL) ? { id, external: true } : `${OPTIONAL}${id}.cjs`,
  },
  load: {
    filter: { id: new RegExp(`^${OPTIONAL}`) },
    handler(id) {
      const name = id.slice(OPTIONAL.length, -'.cjs'.length);
      return `try { module.exports = require('${name}'); } catch (error) { throw error; }`;
    },
  },
};
