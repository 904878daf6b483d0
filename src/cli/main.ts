#!/usr/bin/env node
/** The entry point of the command. It loads the rest last, because an older Node cannot parse that. */
import { unsupportedNode } from '../nodejs/node-version.ts';
import { poolSizeToSet } from '../nodejs/thread-pool.ts';

const unsupported = unsupportedNode(process.versions);
if (unsupported !== undefined) {
  console.error(unsupported);
  process.exit(1);
}

// libuv reads this once, at the first asynchronous file operation.
const poolSize = process.argv[2] === 'broker' ? poolSizeToSet(process) : undefined;
if (poolSize !== undefined) process.env['UV_THREADPOOL_SIZE'] = String(poolSize);

// Source maps are off by default, because they cost a broker 10 MB and slow its start.
if (process.env['FLOTILLA_DEBUG'] === '1') process.setSourceMapsEnabled(true);

// Node's default place is in the temporary directory, where another user could plant code. A broker
// starts too rarely to gain from the cache, except as a child of `flotilla dev`.
if (process.env['HOME'] && process.argv[2] !== 'broker') {
  const cache = (process.env['NODE_COMPILE_CACHE'] ??= ownCache(process.env['HOME']));
  process.getBuiltinModule('node:module').enableCompileCache(cache);
}

/** Node never removes the code of earlier versions, so the cache starts over after 30 days. */
function ownCache(home: string): string {
  const { rmSync, statSync } = process.getBuiltinModule('node:fs');
  const cache = `${home}/.cache/flotilla`;
  try {
    // Node writes only to a subdirectory, so this time does not move with each new file.
    if (Date.now() - statSync(cache).mtimeMs > 30 * 86_400_000) rmSync(cache, { recursive: true });
  } catch {
    // The cache does not exist yet, or is read-only.
  }
  return cache;
}

await import('./run-command.ts');
