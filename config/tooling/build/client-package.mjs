// The package `flotilla-client` has the client's entry points and their declarations. To stay small, it
// bundles the parts of protobufjs and fzstd that it uses.
import { copySync, outputFileSync, outputJsonSync } from 'fs-extra/esm';
import { readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { bundleLibrary, NODE_ENTRIES } from './bundle-library.mjs';
import { declarationsFrom } from './write-types.mjs';
import { AWS_CREDENTIALS, manifest } from './manifest.mjs';

const README = `# flotilla-client

The client of Flotilla for Node.js and browsers, without the broker. Its API is that of kafkajs.

\`\`\`js
import { Kafka } from 'flotilla-client';

const producer = new Kafka({ brokers: ['ws://127.0.0.1:8081'] }).producer();
await producer.connect();
await producer.send({ topic: 'demo', messages: [{ value: 'hello' }] });
await producer.disconnect();
\`\`\`

The package \`flotilla\` contains the broker, the test cluster and the manual.

## Bundled libraries

This package contains parts of these libraries, which \`npm ls\` does not show. Their licenses are in \`dist/library/LICENSES\`.

`;

export async function writeClientPackage(dist, directory) {
  const clientManifest = manifestOfClient();
  const targets = targetsOf(clientManifest.exports).map((path) =>
    join(dist, relative('dist', path)),
  );
  const files = [
    ...modulesFrom(targets.filter((path) => path.endsWith('.js'))),
    ...declarationsFrom(targets.filter((path) => /\.d\.m?ts$/.test(path))).keys(),
    ...['types/package.json', 'browser/LICENSES', 'proto'].map((path) => join(dist, path)),
  ];
  for (const file of files) copySync(file, join(directory, 'dist', relative(dist, file)));
  const bundled = await bundleLibrary(
    join(directory, 'dist'),
    Object.keys(NODE_ENTRIES).filter((name) => name !== 'testing'),
    Object.keys(clientManifest.dependencies),
  );
  const list = bundled.map(({ id }) => `- \`${id}\`\n`).join('');
  copySync('LICENSE', join(directory, 'LICENSE'));
  outputFileSync(join(directory, 'README.md'), README + list);
  outputJsonSync(join(directory, 'package.json'), clientManifest, { spaces: 2 });
}

function manifestOfClient() {
  const { version, keywords, license, type, sideEffects, engines, exports, dependencies } = manifest;
  return {
    name: 'flotilla-client',
    version,
    description: 'The kafkajs-compatible client of Flotilla, for Node.js and browsers.',
    keywords,
    license,
    type,
    sideEffects,
    engines,
    main: manifest.main,
    types: manifest.types,
    typesVersions: { '*': rename(manifest.typesVersions['*']) },
    exports: rename(exports),
    dependencies: { ws: dependencies.ws },
    peerDependencies: withoutAws(manifest.peerDependencies),
    peerDependenciesMeta: withoutAws(manifest.peerDependenciesMeta),
  };
}

function withoutAws(peers) {
  return Object.fromEntries(Object.entries(peers).filter(([name]) => name !== AWS_CREDENTIALS));
}

/** `flotilla/client/light` becomes `flotilla-client/light`. The test cluster is left out. */
function rename(subpaths) {
  return Object.fromEntries(
    Object.entries(subpaths)
      .filter(([path]) => !/(?:testing|client)$/.test(path))
      .map(([path, target]) => [path.replace('client/', ''), target]),
  );
}

function targetsOf(exports) {
  return typeof exports === 'string' ? [exports] : Object.values(exports).flatMap(targetsOf);
}

/** Returns `roots` and every browser module that they load. */
function modulesFrom(roots) {
  const files = new Set(roots);
  for (const file of files) {
    const loads = /\b(?:from|import)\s*\(?\s*['"](\.\/[^'"]+\.js)['"]/g;
    // esbuild may break a long line inside a string.
    const text = readFileSync(file, 'utf8').replaceAll('\\\n', '');
    for (const [, path] of text.matchAll(loads)) files.add(join(dirname(file), path));
  }
  return files;
}
