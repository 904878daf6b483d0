/** Measures the disk alone, with the pace and the record size of the latency load. */
import { closeSync, fdatasyncSync, openSync, rmSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { latencyFigures, type NodeFigures } from './plan.ts';

const RECORD = Buffer.alloc(1024, 1);

/**
 * As in a broker, one write and sync covers all records that are due, and a record's latency runs
 * from the time it was due. A stall therefore counts once for each record that it delays.
 */
export async function timeBareWrites(directory: string, measureMs: number): Promise<NodeFigures> {
  const path = join(directory, 'bare-writes');
  const file = openSync(path, 'w');
  const latenciesMs: number[] = [];
  const startMs = performance.now();
  try {
    while (latenciesMs.length < measureMs) {
      const due = Math.floor(performance.now() - startMs) - latenciesMs.length;
      if (due === 0) {
        await sleep(1);
        continue;
      }
      writeSync(file, Buffer.concat(Array.from({ length: due }, () => RECORD)));
      fdatasyncSync(file);
      const syncedMs = performance.now() - startMs;
      for (let at = 0; at < due; at += 1) latenciesMs.push(syncedMs - latenciesMs.length - 1);
    }
  } finally {
    closeSync(file);
    rmSync(path);
  }
  return latencyFigures(latenciesMs);
}
