/**
 * Fifty connections send batches that decompress to almost 16 MiB, with each codec in turn. That
 * must cause no election and no rejection, and must not hold up another client of the partition.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { BatchBuilder, type BatchBuilderOptions } from '../../../src/record/batch-builder.ts';
import { COMPRESSION_NAMES, type CompressionId } from '../../../src/record/compression.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { percentile, showMegabytes } from './figures.ts';
import { residentBytes } from './memory.ts';

export const CONNECTIONS = 50;
const FLOOD_MS = 10_000;
const P99_MS_MAX = 250;
const RESIDENT_BYTES_MAX = 1e9;
const TP = { topic: 'flood', partition: 0 };
export const REQUEST = { ...TP, acks: -1, timeoutMs: 300_000 } as const;
const CLIENT = fileURLToPath(new URL('compressed-flood-client.ts', import.meta.url));

export async function showCompressedFlood(tell: (line: string) => void): Promise<string> {
  const lines: string[] = [];
  for (const codec of [1, 2, 3, 4] as const) {
    lines.push(await flood(codec));
    tell(lines.at(-1)!);
  }
  return `${CONNECTIONS} connections caused no election; ${lines.join('; ')}`;
}

async function flood(codec: CompressionId): Promise<string> {
  await using cluster = await ClusterProcesses.start();
  await cluster.createTopic(TP.topic, 1, { 'cleanup.policy': 'compact' });
  await cluster.waitHealthy();
  const epochOf = async () => (await cluster.waitLed(TP.topic))[0]!.partitions[0]!.leaderEpoch;
  const epoch = await epochOf();
  const { url, nodeId } = cluster.place(await cluster.leaderOf(TP));
  const other = await cluster.client(nodeId);
  const child = spawn(process.execPath, [CLIENT, url, String(codec)], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  using _ = { [Symbol.dispose]: () => void child.kill('SIGKILL') };
  const lines = createInterface({ input: child.stdout });
  await Promise.race([once(lines, 'line'), once(child, 'exit')]);
  let written = 0;
  lines.on('line', () => (written += 1));
  // Send on a schedule, so that a stall counts once for each write that it delays.
  const writes: Promise<number>[] = [];
  let peakBytes = 0;
  for (const endMs = performance.now() + FLOOD_MS; performance.now() < endMs; await sleep(10)) {
    const sentMs = performance.now();
    writes.push(
      other.produce({ ...REQUEST, records: batchOf(1) }).then(() => performance.now() - sentMs),
    );
    peakBytes = Math.max(peakBytes, residentBytes(cluster.pidOf(nodeId)!));
  }
  const timesMs = await Promise.all(writes);
  const p99Ms = percentile(timesMs, 0.99);
  const hasElected = (await epochOf()) !== epoch;
  const hasFailed = child.exitCode !== null;
  child.kill('SIGKILL');
  await cluster.kill9All();
  const figures = `${COMPRESSION_NAMES[codec]}: ${written} batches in ${FLOOD_MS / 1000} s, the other client's p99 ${Math.round(p99Ms)} ms and maximum ${Math.round(Math.max(...timesMs))} ms, the leader's memory at most ${showMegabytes(peakBytes)}`;
  if (hasFailed) throw new Error(`a flooding write has failed (${figures})`);
  if (hasElected) throw new Error(`there was an election (${figures})`);
  if (written === 0 || p99Ms > P99_MS_MAX || peakBytes > RESIDENT_BYTES_MAX)
    throw new Error(figures);
  return figures;
}

/** Each record has about 1 KiB. */
export function batchOf(records: number, options: BatchBuilderOptions = {}): Uint8Array {
  const builder = new BatchBuilder(options);
  const encoder = new TextEncoder();
  for (let n = 0; n < records; n += 1) {
    const value = encoder.encode(''.padEnd(1030, 'a line of a log file\n'));
    builder.append({ key: encoder.encode(`${n % 10}`), value, timestampMs: Date.now() });
  }
  return builder.finish();
}
