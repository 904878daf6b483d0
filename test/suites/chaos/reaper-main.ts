/**
 * The process that cleans up after a chaos run (reaper.ts). It has its own entry point so that it
 * starts quickly, without loading the broker.
 */
import { once } from 'node:events';
import { reap } from './reaper.ts';

process.stdin.resume();
await once(process.stdin, 'close');
await reap(process.argv[2]!);
