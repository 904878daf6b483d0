/** Bundles an entry point of the client for a web page. */
import { build, type Metafile } from 'esbuild';
import path from 'node:path';
import { gzipSync } from 'node:zlib';

export type BrowserEntry = 'browser' | 'light' | 'core';

const ENTRY_DIRECTORY = path.resolve(import.meta.dirname, '../../src/client');
const OPTIONS = {
  bundle: true,
  minify: true,
  platform: 'browser',
  target: 'es2022',
  write: false,
  metafile: true,
  logLevel: 'silent',
} as const;

/** The whole bundle, as a script that sets `globalName`. */
export async function scriptForBrowser(entry: BrowserEntry, globalName: string): Promise<string> {
  const entryPoints = [path.join(ENTRY_DIRECTORY, `${entry}.ts`)];
  const { outputFiles } = await build({ ...OPTIONS, entryPoints, format: 'iife', globalName });
  return outputFiles[0]!.text;
}

export interface Modules {
  readonly gzippedBytes: number;
  /** The source files in the bundles. */
  readonly inputs: readonly string[];
}

/**
 * Bundles the entry point, and returns the size and source files of the code that a page loads at
 * startup. Dynamically imported code is not counted, because bundlers put it into separate files.
 */
export async function modulesForBrowser(entry: BrowserEntry): Promise<Modules> {
  const entryPoints = [path.join(ENTRY_DIRECTORY, `${entry}.ts`)];
  const outdir = ENTRY_DIRECTORY;
  const options = { ...OPTIONS, entryPoints, outdir, format: 'esm', splitting: true } as const;
  const { outputFiles, metafile } = await build(options);
  const loaded = loadedAtStart(metafile, `/client/${entry}.ts`);
  const files = outputFiles.filter((file) => loaded.has(path.relative(process.cwd(), file.path)));
  return {
    gzippedBytes: files.reduce((sum, { text }) => sum + gzipSync(text, { level: 9 }).length, 0),
    inputs: [...loaded].flatMap((file) => Object.keys(metafile.outputs[file]!.inputs)),
  };
}

function loadedAtStart({ outputs }: Metafile, entryPoint: string): ReadonlySet<string> {
  const isStart = (file: string): boolean =>
    outputs[file]!.entryPoint?.endsWith(entryPoint) === true;
  const loaded = new Set(Object.keys(outputs).filter(isStart));
  for (const file of loaded) {
    for (const { path: imported, kind } of outputs[file]!.imports) {
      if (kind === 'import-statement') loaded.add(imported);
    }
  }
  return loaded;
}
