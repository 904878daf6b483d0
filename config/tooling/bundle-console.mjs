// The console as brokers serve it: src/console in a few files whose names contain a hash, so that browsers keep them for ever.
// What a page needs only now and then is a file of its own.
import { outputJsonSync, removeSync } from 'fs-extra/esm';
import { build } from 'esbuild';
import { readdirSync, renameSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { licensesOf } from './licenses.mjs';

export async function bundleConsole(dist) {
  const target = join(dist, `console.${process.pid}`);
  const { metafile } = await build({
    entryPoints: ['src/console/main.tsx', 'src/console/simulation-playback-page.tsx', 'src/console/icon.svg'],
    entryNames: '[name]-[hash]',
    // Chunks import each other by name, so short names make the console smaller.
    chunkNames: '[hash]',
    outdir: target,
    bundle: true,
    splitting: true,
    minify: true,
    metafile: true,
    platform: 'browser',
    format: 'esm',
    target: 'es2022',
    jsx: 'automatic',
    jsxImportSource: 'preact',
    loader: { '.svg': 'copy' },
    // Their terms are in LICENSES.
    legalComments: 'none',
    logLevel: 'warning',
  });
  // What the broker writes into the page (src/gateway/http/console-static-asset-cache.ts).
  const start = startOf(metafile);
  outputJsonSync(join(target, 'start.json'), start);
  // The first style sheet has those of all pages; esbuild also makes one for each, which nobody loads.
  for (const name of readdirSync(target)) {
    if (name.endsWith('.css') && name !== start.style) removeSync(join(target, name));
  }
  writeFileSync(join(target, 'LICENSES'), licensesOf(Object.keys(metafile.inputs)));
  // A broker that starts now finds the old files or the new ones.
  removeSync(join(dist, 'console'));
  renameSync(target, join(dist, 'console'));
}

function startOf({ outputs }) {
  const find = (source) =>
    Object.entries(outputs).find(([, { entryPoint }]) => entryPoint === `src/console/${source}`);
  const [script, { cssBundle, imports }] = find('main.tsx');
  const [icon] = Object.entries(outputs).find(([name]) => name.endsWith('.svg'));
  const modules = imports.filter(({ kind }) => kind === 'import-statement');
  return {
    script: basename(script),
    style: basename(cssBundle),
    icon: basename(icon),
    recording: basename(find('simulation-playback-page.tsx')[0]),
    modules: modules.map(({ path }) => basename(path)),
  };
}
