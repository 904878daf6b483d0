#!/usr/bin/env node
/**
 * The entry point of the installed command. It sets the size of libuv's thread pool, which libuv
 * reads only once, at the first asynchronous file operation. Loading an ES module would already
 * perform such an operation, so this file is built as CommonJS (config/tooling/build/bundle-command.mjs).
 */
import { poolSizeToSet } from '../nodejs/thread-pool.ts';

/** Node's exit code for a top-level await that never settles. */
const UNSETTLED = 13;

const poolSize = process.argv[2] === 'broker' ? poolSizeToSet(process) : undefined;
if (poolSize !== undefined) process.env['UV_THREADPOOL_SIZE'] = String(poolSize);

// Source maps are off by default, because they cost a broker 10 MB and slow its start.
if (process.env['FLOTILLA_DEBUG'] === '1') process.setSourceMapsEnabled(true);

// Every command ends by calling process.exit. If the event loop runs empty instead, the command is
// stuck on a promise that will never settle.
process.once('beforeExit', () => (process.exitCode = UNSETTLED));
void import('./main.ts');
