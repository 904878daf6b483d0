// Bundles the web console (src/console) into the few files that brokers serve. The file names
// contain a content hash, so browsers can cache them indefinitely. Code that a page needs only
// occasionally goes into separate files.
import { outputJsonSync, removeSync } from 'fs-extra/esm';
import { build } from 'esbuild';
import { readdirSync, renameSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { bundledPackages, licensesOf } from './licenses.mjs';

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
    // Omit the license comments of bundled packages. Their licenses go into the LICENSES file.
    legalComments: 'none',
    logLevel: 'warning',
  });
  // start.json lists the files that the broker references in the console's HTML page
  // (src/gateway/http/console-files.ts).
  const start = startOf(metafile);
  outputJsonSync(join(target, 'start.json'), start);
  // The main style sheet contains the styles of all pages. esbuild also emits a style sheet for
  // each page. Those are never loaded, so remove them.
  for (const name of readdirSync(target)) {
    if (name.endsWith('.css') && name !== start.style) removeSync(join(target, name));
  }
  const packages = bundledPackages(Object.keys(metafile.inputs));
  writeFileSync(join(target, 'LICENSES'), licensesOf(packages));
  // Replace the whole directory, so that it never holds a mix of old and new files.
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
