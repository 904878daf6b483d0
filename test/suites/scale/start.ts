import { removeSync } from 'fs-extra/esm';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connectAny } from '../../../src/client/connection/node-connection.ts';
import { DevProcess } from '../../e2e/cli/dev-process.ts';
import { oneRecord } from '../../e2e/cluster/one-record.ts';
import { showTimes } from './figures.ts';

const RUNS = 5;
const POLL_MS = 5;

/**
 * Measures how long `flotilla dev` takes to become ready, to acknowledge its first record, and to
 * exit after Ctrl-C. Each run starts it on a new data directory, and then again on the same
 * directory.
 */
export async function showStart(): Promise<string> {
  const times = { ready: [], acknowledged: [], readyAgain: [], acknowledgedAgain: [], stop: [] };
  const timesMs: Record<keyof typeof times, number[]> = times;
  for (let run = 0; run < RUNS; run += 1) {
    const directory = mkdtempSync(join(tmpdir(), 'flotilla-start-'));
    try {
      const first = await startOnce(join(directory, 'data'));
      timesMs.ready.push(first.readyMs);
      timesMs.acknowledged.push(first.acknowledgedMs);
      const again = await startOnce(join(directory, 'data'));
      timesMs.readyAgain.push(again.readyMs);
      timesMs.acknowledgedAgain.push(again.acknowledgedMs);
      timesMs.stop.push(first.stopMs, again.stopMs);
    } finally {
      removeSync(directory);
    }
  }
  return [
    `start to ready: ${showTimes(timesMs.ready)};`,
    `start to the first acknowledged record: ${showTimes(timesMs.acknowledged)};`,
    `with an existing data directory: ${showTimes(timesMs.readyAgain)}, and ${showTimes(timesMs.acknowledgedAgain)};`,
    `Ctrl-C until all processes are gone: ${showTimes(timesMs.stop)}`,
  ].join(' ');
}

async function startOnce(
  directory: string,
): Promise<{ readyMs: number; acknowledgedMs: number; stopMs: number }> {
  const dev = await DevProcess.start(directory);
  const acknowledged = acknowledgeOne(dev);
  await dev.banner;
  const readyMs = performance.now() - dev.startedAtMs;
  const acknowledgedMs = (await acknowledged) - dev.startedAtMs;
  return { readyMs, acknowledgedMs, stopMs: await dev.end('SIGINT') };
}

/**
 * Keeps trying to produce one record while the cluster is starting. Returns the time at which the
 * record was acknowledged.
 */
async function acknowledgeOne(dev: DevProcess): Promise<number> {
  const records = oneRecord(new Uint8Array(100));
  for (;;) {
    try {
      const client = await connectAny(dev.urls);
      try {
        const request = { topic: 'demo', partition: 0, acks: -1, timeoutMs: 5000 } as const;
        await client.produce({ ...request, records });
        return performance.now();
      } finally {
        void client.close();
      }
    } catch {
      await sleep(POLL_MS);
    }
  }
}
