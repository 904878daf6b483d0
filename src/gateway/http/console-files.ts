/**
 * Loads the console's files, which `npm run build` writes to dist/console. They are read on the
 * first page request, and then cached in memory together with a gzipped copy. Without them, the
 * broker serves a plain front page.
 */
import { readdir, readFile } from 'node:fs/promises';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';

export interface ConsoleFile {
  readonly type: string;
  readonly plain: Uint8Array;
  readonly gzipped: Uint8Array;
}

export interface ConsoleFiles {
  /** The names of the files that the page loads at startup. */
  readonly start: ConsoleStart;
  readonly byName: ReadonlyMap<string, ConsoleFile>;
}

export interface ConsoleStart {
  readonly script: string;
  readonly style: string;
  readonly icon: string;
  /** The script of the page that `flotilla sim open` serves to replay a recorded simulation. */
  readonly recording: string;
  /** The modules that the console's main script (`script`) imports. The page preloads them. */
  readonly modules: readonly string[];
}

const START = 'start.json';
/**
 * The candidate paths of the console's directory. They are relative to the two places from which
 * this code can run: a bundle and src/gateway/http.
 */
const DIRECTORIES = ['../console/', '../../../dist/console/'];
const TYPES: Readonly<Record<string, string>> = {
  js: 'text/javascript; charset=utf-8',
  css: 'text/css; charset=utf-8',
  svg: 'image/svg+xml',
};

let files: Promise<ConsoleFiles | undefined> | undefined;

/** Returns the files of the web console, or undefined if the console has not been built. */
export function consoleFiles(): Promise<ConsoleFiles | undefined> {
  files ??= find();
  return files;
}

async function find(): Promise<ConsoleFiles | undefined> {
  for (const place of DIRECTORIES) {
    const found = await read(new URL(place, import.meta.url)).catch(() => undefined);
    if (found !== undefined) return found;
  }
  return undefined;
}

async function read(directory: URL): Promise<ConsoleFiles> {
  const start = JSON.parse(await readFile(new URL(START, directory), 'utf8')) as ConsoleStart;
  const byName = new Map<string, ConsoleFile>();
  for (const name of await readdir(directory)) {
    const type = TYPES[name.split('.').at(-1)!];
    if (type === undefined) continue;
    const plain = await readFile(new URL(name, directory));
    byName.set(name, { type, plain, gzipped: await promisify(gzip)(plain, { level: 9 }) });
  }
  return { start, byName };
}
