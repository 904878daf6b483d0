/**
 * Fifty connections send batches that decompress to almost 16 MiB, with each codec in turn. That
 * must cause no election and no rejection, and must not hold up another client of the partition.
 */
import { Encoder } from '@toondepauw/node-zstd';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '../../../src/client/connection/node-connection.ts';
import { installRecordCodecs } from '../../../src/nodejs/compression-codecs.ts';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import { decompressZstd } from '../../../src/record/codecs/zstd.ts';
import {
  COMPRESSION_NAMES,
  installCodec,
  type CompressionId,
} from '../../../src/record/compression.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { percentile, showMegabytes } from './figures.ts';
import { residentBytes } from './memory.ts';

const CONNECTIONS = 50;
const IN_FLIGHT = 5;
const FLOOD_MS = 10_000;
const P99_MS_MAX = 250;
const RESIDENT_BYTES_MAX = 1e9;
const TP = { topic: 'flood', partition: 0 };

export async function showCompressedFlood(tell: (line: string) => void): Promise<string> {
  installRecordCodecs();
  // Node 20 cannot write zstd.
  const compress = (bytes: Uint8Array) => new Encoder(3).encodeSync(Buffer.from(bytes));
  installCodec(4, { compress, decompress: decompressZstd });
  const lines: string[] = [];
  for (const codec of [1, 2, 3, 4] as const) {
    lines.push(await flood(codec));
    tell(lines.at(-1)!);
  }
  return `${CONNECTIONS} connections caused no election; ${lines.join('; ')}`;
}

async function flood(codec: CompressionId): Promise<string> {
  const large = batchOf(16_000, { compression: codec });
  await using cluster = await ClusterProcesses.start();
  await cluster.createTopic(TP.topic, 1, { 'cleanup.policy': 'compact' });
  await cluster.waitHealthy();
  const epochOf = async () => (await cluster.waitLed(TP.topic))[0]!.partitions[0]!.leaderEpoch;
  const epoch = await epochOf();
  const { url, nodeId } = cluster.place(await cluster.leaderOf(TP));
  const other = await cluster.client(nodeId);
  const clients = await Promise.all(Array.from({ length: CONNECTIONS }, () => connect(url)));
  const request = { ...TP, acks: -1, timeoutMs: 300_000 } as const;
  const run = { isOver: false, written: 0, errors: [] as unknown[] };
  const send = async (client: typeof other): Promise<void> => {
    for (; !run.isOver; run.written += 1) await client.produce({ ...request, records: large });
  };
  for (const client of clients) {
    for (let n = 0; n < IN_FLIGHT; n += 1) {
      send(client).catch((error: unknown) => run.isOver || run.errors.push(error));
    }
  }
  // Send on a schedule, so that a stall counts once for each write that it delays.
  const writes: Promise<number>[] = [];
  let peakBytes = 0;
  for (const endMs = performance.now() + FLOOD_MS; performance.now() < endMs; await sleep(10)) {
    const sentMs = performance.now();
    writes.push(
      other.produce({ ...request, records: batchOf(1) }).then(() => performance.now() - sentMs),
    );
    peakBytes = Math.max(peakBytes, residentBytes(cluster.pidOf(nodeId)!));
  }
  const { written } = run;
  const p99Ms = percentile(await Promise.all(writes), 0.99);
  const hasElected = (await epochOf()) !== epoch;
  run.isOver = true;
  await cluster.kill9All();
  const figures = `${COMPRESSION_NAMES[codec]}: ${written} batches of ${showMegabytes(large.length)} in ${FLOOD_MS / 1000} s, the other client's p99 ${Math.round(p99Ms)} ms, the leader's memory at most ${showMegabytes(peakBytes)}`;
  if (run.errors.length > 0) throw new Error(`${String(run.errors[0])} (${figures})`);
  if (hasElected) throw new Error(`there was an election (${figures})`);
  if (written === 0 || p99Ms > P99_MS_MAX || peakBytes > RESIDENT_BYTES_MAX)
    throw new Error(figures);
  return figures;
}

/** Each record has about 1 KiB. */
function batchOf(records: number, options = {}): Uint8Array {
  const builder = new BatchBuilder(options);
  const encoder = new TextEncoder();
  for (let n = 0; n < records; n += 1) {
    const value = encoder.encode(''.padEnd(1030, 'a line of a log file\n'));
    builder.append({ key: encoder.encode(`${n % 10}`), value, timestampMs: Date.now() });
  }
  return builder.finish();
}
