// Bundles the client for browsers: ES modules for bundlers and import maps, and one script for a <script> tag.
// The `browser` field of src/protocol/package.json replaces the generated protobuf code with compact tables.
import { build } from 'esbuild';
import { removeSync } from 'fs-extra/esm';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { bundledPackages, licensesOf } from './licenses.mjs';

/** The name of each entry point, and its module without the file extension. */
export const BROWSER_ENTRIES = {
  client: 'client/browser',
  light: 'client/light',
  core: 'client/core',
  kafkajs: 'client/kafkajs/browser',
  'resumable-stream': 'resumable-stream/index',
};
const OPTIONS = { bundle: true, platform: 'browser', target: 'es2022', logLevel: 'warning' };

export async function bundleBrowser(dist) {
  const outdir = join(dist, 'browser');
  removeSync(outdir);
  const { metafile } = await build({
    ...OPTIONS,
    entryPoints: Object.entries(BROWSER_ENTRIES).map(([out, path]) => ({
      in: `src/${path}.ts`,
      out,
    })),
    outdir,
    format: 'esm',
    splitting: true,
    minifyWhitespace: true,
    lineLimit: 160,
    metafile: true,
  });
  const packages = bundledPackages(Object.keys(metafile.inputs));
  writeFileSync(join(outdir, 'LICENSES'), licensesOf(packages));
  await build({
    ...OPTIONS,
    entryPoints: [`src/${BROWSER_ENTRIES.client}.ts`],
    outfile: join(outdir, 'flotilla.min.js'),
    format: 'iife',
    globalName: 'Flotilla',
    minify: true,
  });
}
