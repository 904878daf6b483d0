import { setTimeout as sleep } from 'node:timers/promises';
import type { FlotillaConnection } from '../../../src/client/connection/node-connection.ts';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { oneRecord } from '../../e2e/cluster/one-record.ts';
import { percentile, showCount, showMegabytes, showSeconds } from './figures.ts';
import { residentBytes } from './memory.ts';

const KEYS = Number(process.env['TABLE_KEYS'] ?? 10_000_000);
const VALUE_BYTES = 100;
const RECORDS_EACH = 1000;
const IN_FLIGHT = 4;
const RECORDS_PER_SECOND = 1000;
const QUIET_MS = 60_000;
const PASS_MS_MAX = 3_600_000;
const TABLE = 'table';
const OTHER = 'other';
const TO = { partition: 0, acks: -1, timeoutMs: 30_000 } as const;

/**
 * Compacts a large partition in which each key was written twice. Measures how long compaction
 * takes, how much memory it uses, and how it affects the produce latency of another topic.
 * TABLE_KEYS sets the number of keys.
 */
export async function showLargeTable(tell: (line: string) => void): Promise<string> {
  const settings = { 'log.cleaner.backoff.ms': 500 };
  await using cluster = await ClusterProcesses.start({ brokers: 1, waitMsMax: 60_000, settings });
  // The dirty ratio can never exceed 1, so this setting holds off compaction until the test lowers
  // it.
  const waits = { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '1' };
  await cluster.createTopic(TABLE, 1, { ...waits, 'segment.bytes': String(256 << 20) });
  await cluster.createTopic(OTHER);
  const client = await cluster.client(1);
  for (const round of [1, 2]) {
    await fill(client, round);
    tell(`${showCount(round * KEYS)} records`);
  }
  const producer = new SteadyProducer(client);
  await sleep(QUIET_MS);
  const before = producer.takeTimes();
  const memoryBefore = residentBytes(cluster.pidOf(1)!);
  const startedMs = performance.now();
  await client.alterTopicConfig(TABLE, { 'min.cleanable.dirty.ratio': '0', 'segment.ms': '1000' });
  let memory = memoryBefore;
  let passes = 0;
  let endedMs = startedMs;
  while (performance.now() - endedMs < 10_000 || passes === 0) {
    if (performance.now() - startedMs > PASS_MS_MAX)
      throw new Error('no compaction pass has finished');
    await sleep(100);
    memory = Math.max(memory, residentBytes(cluster.pidOf(1)!));
    const found = cluster.logOf(1).match(/log-compacted/g)?.length ?? 0;
    if (found > passes) {
      endedMs = performance.now();
      tell(`pass ${found} after ${showSeconds(endedMs - startedMs)}`);
    }
    passes = found;
  }
  const during = producer.takeTimes();
  await producer.stop();
  await client.close();
  const [p99Before, p99During] = [percentile(before, 0.99), percentile(during, 0.99)];
  return [
    `${showCount(KEYS)} keys of ${VALUE_BYTES} B, each written twice:`,
    `${passes} passes in ${showSeconds(endedMs - startedMs)}, with ${showMegabytes(memory - memoryBefore)} of memory at most.`,
    `For a producer at ${RECORDS_PER_SECOND} records/s, p99 latency is ${p99Before.toFixed(1)} ms before compaction and ${p99During.toFixed(1)} ms during it (${(p99During / p99Before).toFixed(2)} times as long)`,
  ].join(' ');
}

async function fill(client: FlotillaConnection, round: number): Promise<void> {
  const encoder = new TextEncoder();
  const value = new Uint8Array(VALUE_BYTES).fill(96 + round);
  let next = 0;
  const loop = async (): Promise<void> => {
    while (next < KEYS) {
      const builder = new BatchBuilder();
      for (let i = 0; i < RECORDS_EACH; i += 1, next += 1) {
        const key = encoder.encode(`key-${String(next).padStart(9, '0')}`);
        builder.append({ key, value, timestampMs: Date.now() });
      }
      await client.produce({ ...TO, topic: TABLE, records: builder.finish() });
    }
  };
  await Promise.all(Array.from({ length: IN_FLIGHT }, loop));
}

/** Produces records at a fixed rate, without waiting for earlier responses. */
class SteadyProducer {
  private times: number[] = [];
  private sent = 0;
  private readonly underWay = new Set<Promise<void>>();
  private readonly startedMs = performance.now();
  private readonly timer: NodeJS.Timeout;
  private readonly client: FlotillaConnection;

  constructor(client: FlotillaConnection) {
    this.client = client;
    this.timer = setInterval(() => {
      const due = ((performance.now() - this.startedMs) / 1000) * RECORDS_PER_SECOND;
      for (; this.sent < due; this.sent += 1) this.follow(this.send());
    }, 1);
  }

  takeTimes(): number[] {
    return this.times.splice(0);
  }

  async stop(): Promise<void> {
    clearInterval(this.timer);
    await Promise.all(this.underWay);
  }

  private follow(sending: Promise<void>): void {
    this.underWay.add(sending);
    void sending.finally(() => this.underWay.delete(sending));
  }

  private async send(): Promise<void> {
    const startedMs = performance.now();
    const records = oneRecord(new Uint8Array(VALUE_BYTES));
    await this.client.produce({ ...TO, topic: OTHER, records });
    this.times.push(performance.now() - startedMs);
  }
}
