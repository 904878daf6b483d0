/**
 * Measures the brokers and clients of any checkout in this checkout's simulated world. An earlier
 * release can then be put under conditions that its own simulator lacks.
 */
import { build, type Plugin } from 'esbuild';
import { ensureDirSync } from 'fs-extra/esm';
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { closeSync, existsSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ROOT } from '../../../test/support/built-command.ts';
import type { Result } from './figures.ts';

const CACHE = join(ROOT, 'node_modules/.cache/conditions');
const SOURCE = join(ROOT, 'src');
/** The rest of `sim/` is the world. These files assemble a broker, so they belong to its release. */
const ASSEMBLY =
  /^sim[/\\](?:sim-cluster|simulated-client-listeners|web-socket-gateway|observers)\.ts$/;
/** The world takes these from this checkout, because a release may lack a function that it calls. */
const HELPERS = /^base[/\\]bytes\.ts$/;
/** Every release gets this checkout's checksum, which is fast and has the same results. */
const CHECKSUM = /^base[/\\]crc32c\.ts$/;

const isWorld = (file: string): boolean => /^sim[/\\]/.test(file) && !ASSEMBLY.test(file);

/** Results are kept until the bundled code changes, because virtual time has no noise. */
export async function measure(
  checkout: string,
  names: readonly string[],
  seed: number,
): Promise<Map<string, Result>> {
  const program = await bundle(checkout);
  const file = `${program}.${seed}.${process.versions.node}.jsonl`;
  const read = (): Map<string, Result> => {
    const lines = existsSync(file) ? readFileSync(file, 'utf8').match(/.+/g) : undefined;
    return new Map(lines?.map((line) => JSON.parse(line) as [string, Result]));
  };
  const known = read();
  const unknown = names.filter((name) => !known.has(name));
  if (unknown.length === 0) return known;
  console.error(`measures ${unknown.length} cells of ${checkout}`);
  const args = ['--max-semi-space-size=32', program, String(seed), ...unknown];
  const output = openSync(file, 'a');
  try {
    execFileSync(process.execPath, args, { stdio: ['ignore', output, 'inherit'] });
  } finally {
    closeSync(output);
  }
  return read();
}

async function bundle(checkout: string): Promise<string> {
  const { outputFiles } = await build({
    entryPoints: [fileURLToPath(new URL('measure.ts', import.meta.url))],
    bundle: true,
    write: false,
    platform: 'node',
    format: 'esm',
    target: 'node26',
    packages: 'external',
    logLevel: 'warning',
    plugins: [productFrom(join(resolve(checkout), 'src'))],
  });
  const { contents } = outputFiles[0]!;
  const program = join(
    CACHE,
    `${createHash('sha256').update(contents).digest('hex').slice(0, 12)}.mjs`,
  );
  ensureDirSync(CACHE);
  if (!existsSync(program)) writeFileSync(program, contents);
  return program;
}

function productFrom(source: string): Plugin {
  return {
    name: 'product',
    setup: (bundler) =>
      bundler.onResolve({ filter: /^\./ }, ({ path, resolveDir, importer }) => {
        const target = resolve(resolveDir, path);
        const file = [source, SOURCE]
          .map((root) => relative(root, target))
          .find((name) => !name.startsWith('..'));
        if (file === undefined) return undefined;
        const isOwn =
          isWorld(file) ||
          CHECKSUM.test(file) ||
          (HELPERS.test(file) && isWorld(relative(SOURCE, importer)));
        return { path: join(isOwn ? SOURCE : source, file) };
      }),
  };
}
