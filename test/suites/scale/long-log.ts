import type { FlotillaConnection } from '../../../src/client/connection/node-connection.ts';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { oneRecord } from '../../e2e/cluster/one-record.ts';
import { showCount, showMegabytes, showSeconds } from './figures.ts';
import { residentBytes } from './memory.ts';

const RECORDS = 10_000_000;
const RECORD_BYTES = 1024;
const RECORDS_EACH = 1000;
const IN_FLIGHT = 4;
const SAMPLES = 10;
const WAIT_MS_MAX = 120_000;
const TO = { topic: 'long', partition: 0, acks: -1, timeoutMs: 30_000 } as const;

/**
 * Writes ten million records to one partition and measures the broker's memory use as the log
 * grows. Then measures how long the broker takes to accept a write after a clean restart and after
 * a crash.
 */
export async function showLongLog(tell: (line: string) => void): Promise<string> {
  await using cluster = await ClusterProcesses.start({ brokers: 1, waitMsMax: WAIT_MS_MAX });
  await cluster.createTopic(TO.topic);
  const memory: number[] = [];
  for (let part = 1; part <= SAMPLES; part += 1) {
    const client = await cluster.client(1);
    await fill(client, RECORDS / SAMPLES);
    await client.close();
    memory.push(residentBytes(cluster.pidOf(1)!));
    tell(`${showCount((RECORDS * part) / SAMPLES)} records, ${showMegabytes(memory.at(-1)!)}`);
  }
  await cluster.stopBroker(1);
  const cleanMs = await untilWritten(cluster);
  const client = await cluster.client(1);
  // Start a long series of writes, so that the broker is killed while it is still writing.
  const writing = fill(client, RECORDS).catch(() => undefined);
  await fill(client, RECORDS / SAMPLES);
  await cluster.kill9(1);
  await writing;
  const killedMs = await untilWritten(cluster);
  return [
    `one partition with ${showCount(RECORDS)} records, ${showMegabytes(RECORDS * RECORD_BYTES)}: memory ${showMegabytes(memory[0]!)} after a tenth and ${showMegabytes(memory.at(-1)!)} after all;`,
    `time from broker start to the next acknowledged record: ${showSeconds(cleanMs)} after a clean shutdown, and ${showSeconds(killedMs)} after a kill -9 during writes`,
  ].join(' ');
}

async function fill(client: FlotillaConnection, count: number): Promise<void> {
  const value = new Uint8Array(RECORD_BYTES).fill(120);
  const builder = new BatchBuilder();
  for (let i = 0; i < RECORDS_EACH; i += 1) {
    builder.append({ key: null, value, timestampMs: Date.now() });
  }
  const records = builder.finish();
  let left = count / RECORDS_EACH;
  const loop = async (): Promise<void> => {
    while (left > 0) {
      left -= 1;
      await client.produce({ ...TO, records });
    }
  };
  await Promise.all(Array.from({ length: IN_FLIGHT }, loop));
}

/** Starts the broker, and returns the number of milliseconds until it acknowledges a record. */
async function untilWritten(cluster: ClusterProcesses): Promise<number> {
  const startedAtMs = performance.now();
  cluster.startBroker(1);
  await cluster.until('a record is acknowledged', () =>
    cluster.ask((client) => client.produce({ ...TO, records: oneRecord(new Uint8Array(100)) }), 1),
  );
  return performance.now() - startedAtMs;
}
