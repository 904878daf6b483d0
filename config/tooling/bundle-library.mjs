// Bundles the library for Node. The code is CommonJS, because Jest loads neither ES modules nor `import()` by default.
// The ES module entry points only re-export it, so a process has one copy of each class however it loads them.
// This uses rolldown because esbuild cannot share chunks between CommonJS entry points.
import { transform } from 'esbuild';
import { removeSync } from 'fs-extra/esm';
import { readdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { rolldown } from 'rolldown';
import { licensesOf } from './licenses.mjs';
import { AWS_CREDENTIALS, CODECS, INSTALLED, isIn } from './manifest.mjs';

/** The name of each entry point, and its module without the file extension. */
export const NODE_ENTRIES = {
  client: 'client/index',
  light: 'client/light',
  core: 'client/core',
  kafkajs: 'client/kafkajs/index',
  'resumable-stream': 'resumable-stream/index',
  testing: 'testing/index',
};
/** `jose` is only published as an ES module, so CommonJS needs a bundled copy. */
const EXTERNAL = [...INSTALLED, AWS_CREDENTIALS].filter((name) => name !== 'jose');
/** The chunk with the client's own code. It stays readable, because applications step through it. */
const CLIENT_CHUNK = 'shared-client';
const SHARED_PACKAGES = ['prom-client', 're2js', 'yaml', 'zod'];
const OPTIONAL = '\0optional:';

/** Returns the modules that the command should load from here, as `{ source, fileName, exports }`. */
export async function bundleLibrary(dist) {
  const target = join(dist, 'library');
  const entries = Object.fromEntries(
    Object.entries(NODE_ENTRIES).map(([name, path]) => [name, join(dist, `${path}.js`)]),
  );
  const shared = sharedModules(dist);
  const bundle = await rolldown({
    input: { ...entries, ...shared },
    // The client's lazy imports are meant for browsers. Here they are in the same chunk on purpose.
    checks: { ineffectiveDynamicImport: false, pluginTimings: false },
    platform: 'node',
    external: (specifier) => isIn(EXTERNAL, specifier),
    plugins: [optionalCodecs, englishOnly, minify],
  });
  removeSync(target);
  const { output } = await bundle.write({
    dir: target,
    format: 'cjs',
    strict: true,
    exports: 'named',
    entryFileNames: '[name].cjs',
    chunkFileNames: '[name]-[hash].cjs',
    dynamicImportInCjs: false,
    comments: false,
    // By default, rolldown would reformat the output of the `minify` plugin.
    minify: false,
    codeSplitting: { groups: chunkGroups(dist, Object.values(entries)) },
  });
  await bundle.close();
  for (const { name, exports } of output.filter((one) => one.isEntry && one.name in entries)) {
    const wrapper = `import library from './${name}.cjs';\n\nexport const { ${exports.join(', ')} } = library;\n`;
    writeFileSync(join(target, `${name}.mjs`), wrapper);
  }
  writeFileSync(join(target, 'LICENSES'), licensesOf(output.flatMap(({ moduleIds }) => moduleIds)));
  return output
    .filter(({ isEntry, name }) => isEntry && name in shared)
    .map(({ name, fileName, exports }) => ({ source: shared[name], fileName, exports }));
}

/** Large modules that both the library and the command need. Shipping them once saves over 2 MB. */
function sharedModules(dist) {
  const shared = { 'min-protobuf': join(dist, 'protocol/protobuf-runtime.js') };
  for (const name of SHARED_PACKAGES) shared[`min-${name}`] = name;
  for (const name of readdirSync('src/protocol').filter((file) => file.endsWith('.proto'))) {
    const proto = basename(name, '.proto');
    shared[`min-${proto}`] = join(dist, `protocol/generated/${proto}.js`);
  }
  return shared;
}

/**
 * Defines which modules go into which chunk. rolldown also adds the modules that a group's members
 * import to that group, so all of the client's hot paths end up in one chunk.
 */
function chunkGroups(dist, entries) {
  const client = join(dist, 'client');
  return [
    ...SHARED_PACKAGES.map((name) => ({
      name: `min-${name}`,
      test: new RegExp(`node_modules[\\\\/]${name}[\\\\/]`),
      priority: 2,
    })),
    { name: 'min-protobuf', test: /protobuf-runtime\.js$/, priority: 2 },
    {
      name: (id) => `min-${basename(id, '.js')}`,
      test: /[\\/]protocol[\\/]generated[\\/]\w+\.js$/,
      priority: 1,
    },
    // `resumable-stream` shares only these modules with the client, and must not load the rest of it.
    { name: 'async', test: /(?:sleep-timeout-backoff|abort-signal-listeners)\.js$/, priority: 1 },
    { name: 'options', test: /(?:model[\\/](?:options|duration)|nearest-name)\.js$/, priority: 1 },
    { name: CLIENT_CHUNK, test: (id) => id.startsWith(client) && !entries.includes(id) },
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

/** Half of zod is translations of its error messages, which we never select. */
const englishOnly = {
  name: 'english-only',
  load: {
    filter: { id: /zod[\\/]v4[\\/]locales[\\/]index\.js$/ },
    handler: () => "export { default as en } from './en.js';",
  },
};

/** Names are kept for stack traces, except in the `min-` chunks, which contain libraries and generated code. */
const minify = {
  name: 'minify',
  async renderChunk(code, { name }) {
    if (name === CLIENT_CHUNK || (name in NODE_ENTRIES && name !== 'testing')) return null;
    const options = name.startsWith('min-') ? { minify: true } : { minifyWhitespace: true };
    return (await transform(code, { ...options, format: 'cjs', lineLimit: 160 })).code;
  },
};
