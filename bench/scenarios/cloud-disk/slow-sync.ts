import { execFileSync } from 'node:child_process';
import { join } from 'node:path';

/** Compiles slow-sync.c into the directory, and returns the command that runs a broker with it. */
export function slowSyncWrapper(directory: string, syncMs: number): string[] {
  if (syncMs === 0) return [];
  const source = join(import.meta.dirname, 'slow-sync.c');
  const library = join(directory, 'slow-sync.so');
  const delay = `-DSYNC_MICROS=${Math.round(syncMs * 1000)}`;
  execFileSync('cc', ['-shared', '-fPIC', '-O2', delay, '-o', library, source, '-ldl']);
  return ['env', `LD_PRELOAD=${library}`];
}
