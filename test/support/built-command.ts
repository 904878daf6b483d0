/**
 * Compiles the `flotilla` CLI for tests that start real processes. Running the CLI from its
 * TypeScript sources would take longer than the tests themselves.
 *
 * Tests never run `dist/` directly, because a new build could overwrite it while a broker is
 * running. Each test build has its own directory, which is named after a hash of the sources and
 * never changes.
 */
import { copySync, removeSync } from 'fs-extra/esm';
import { createHash } from 'node:crypto';
import { cpSync, existsSync, readdirSync, renameSync, statSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const BUILDS = join(ROOT, 'node_modules/.cache/flotilla-tests');
/**
 * A build is deleted once it has not been used for this long. No test runs long enough to still
 * need it.
 */
const BUILD_KEPT_MS = 60 * 60 * 1000;

let built: Promise<string> | undefined;

/** Compiles the CLI if necessary, and returns the path of its entry point, main.js. */
export function builtCommand(): Promise<string> {
  built ??= build();
  return built;
}

async function build(): Promise<string> {
  const directory = join(BUILDS, nameOfSources());
  const main = join(directory, 'dist/command/main.js');
  if (!existsSync(main)) await buildInto(directory);
  utimesSync(directory, new Date(), new Date());
  removeOldBuilds();
  return main;
}

/** Two test files may build concurrently. The first to finish renames its build into place. */
async function buildInto(directory: string): Promise<void> {
  const own = `${directory}.${process.pid}`;
  const dist = join(own, 'dist');
  if (!copyBuilt(dist)) await compile(dist);
  // The built CLI needs package.json for its version number, and so that Node loads it as an ES
  // module.
  cpSync(join(ROOT, 'package.json'), join(own, 'package.json'));
  try {
    renameSync(own, directory);
  } catch (error) {
    if (!existsSync(directory)) throw error;
    removeSync(own);
  }
}

/** Reuses dist/ if it is up to date, as after `npm ci`. Compiling again would take ten seconds. */
function copyBuilt(dist: string): boolean {
  const from = join(ROOT, 'dist');
  const builtMs = builtAt(from);
  const sources = ['src', 'config/tooling', 'package.json'];
  if (builtMs === undefined || sources.some((path) => changedAt(path) > builtMs)) return false;
  copySync(from, dist);
  // Keep the copy only if no other build changed dist/ while it was being copied.
  if (builtAt(from) === builtMs && builtAt(dist) !== undefined) return true;
  removeSync(dist);
  return false;
}

/** When `npm run build` wrote its last file, or undefined while it is still running. */
function builtAt(dist: string): number | undefined {
  return statSync(join(dist, 'console/LICENSES'), { throwIfNoEntry: false })?.mtimeMs;
}

/** The latest modification time of any file or folder under a project path. */
function changedAt(path: string): number {
  const start = statSync(join(ROOT, path));
  if (!start.isDirectory()) return start.mtimeMs;
  const below = readdirSync(join(ROOT, path), { recursive: true }).map(String);
  return Math.max(start.mtimeMs, ...below.map((name) => statSync(join(ROOT, path, name)).mtimeMs));
}

async function compile(dist: string): Promise<void> {
  // Import the bundler lazily, because most test runs reuse an existing build and do not need it.
  const { bundleAll } = await import('../../config/tooling/build/bundle-all.mjs');
  await bundleAll(dist);
}

function nameOfSources(): string {
  const hash = createHash('sha256');
  for (const name of readdirSync(join(ROOT, 'src'), { recursive: true }).map(String).sort()) {
    const { mtimeMs, size } = statSync(join(ROOT, 'src', name));
    hash.update(`${name} ${mtimeMs} ${size}\n`);
  }
  hash.update(`${changedAt('config/tooling')} ${changedAt('package.json')}`);
  return hash.digest('hex').slice(0, 16);
}

function removeOldBuilds(): void {
  for (const name of readdirSync(BUILDS)) {
    const path = join(BUILDS, name);
    const { mtimeMs } = statSync(path, { throwIfNoEntry: false }) ?? { mtimeMs: Date.now() };
    if (Date.now() - mtimeMs > BUILD_KEPT_MS) removeSync(path);
  }
}
