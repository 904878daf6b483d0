/** Fills a topic with batches of about 1 MB, as a bulk import leaves them. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka } from '../../../src/client/index.ts';
import { BrokerError, ERRORS } from '../../../src/model/errors.ts';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import type { ClusterProcesses } from '../../support/cluster-processes.ts';

export const BATCH_BYTES = 1_000_000;
export const VALUE_BYTES = 100_000;
const IN_FLIGHT = 8;
const RETRY_MS = 100;

export interface Backlog {
  readonly topic: string;
  readonly partitions: number;
  readonly batchesEach: number;
  readonly valueBytes?: number;
  readonly configs?: Readonly<Record<string, string>>;
}

export const BACKLOG: Backlog = { topic: 'backlog', partitions: 300, batchesEach: 1 };

export function recordsOf({ partitions, batchesEach, valueBytes = VALUE_BYTES }: Backlog): number {
  return (partitions * batchesEach * BATCH_BYTES) / valueBytes;
}

export function largeBatch(valueBytes = VALUE_BYTES): Uint8Array {
  const builder = new BatchBuilder();
  for (let n = 0; n < BATCH_BYTES / valueBytes; n += 1) {
    builder.append({ key: null, value: Buffer.alloc(valueBytes, 120), timestampMs: Date.now() });
  }
  return builder.finish();
}

export async function fill(cluster: ClusterProcesses, backlog: Backlog): Promise<void> {
  const { topic, partitions, batchesEach, configs } = backlog;
  await cluster.createTopic(topic, partitions, configs);
  const records = largeBatch(backlog.valueBytes);
  const client = await cluster.client();
  let next = 0;
  const write = async (): Promise<void> => {
    while (next < partitions * batchesEach) {
      const partition = next++ % partitions;
      const request = { topic, partition, acks: -1, timeoutMs: 120_000, records } as const;
      // This client does not retry, and a busy machine changes leaders. Nothing was written then.
      const attempt = (): Promise<unknown> =>
        client.produce(request).catch((error: unknown) => {
          if (!(error instanceof BrokerError) || ERRORS[error.errorName].written !== 'no')
            throw error;
          if (!error.retriable) throw error;
          return sleep(RETRY_MS).then(attempt);
        });
      await attempt();
    }
  };
  await Promise.all(Array.from({ length: IN_FLIGHT }, write));
  await client.close();
}

/** Checks that one reader gets every record once and in order. */
export class ReadCheck {
  private readonly next = new Map<number, number>();
  count = 0;

  has(partition: number, offset: number): boolean {
    return offset < (this.next.get(partition) ?? 0);
  }

  record(partition: number, offset: number): void {
    assert.equal(offset, this.next.get(partition) ?? 0, `the offset in partition ${partition}`);
    this.next.set(partition, offset + 1);
    this.count += 1;
  }
}

/** Reads a whole topic with `flotilla/client`, and returns its number of records. */
export async function countRecords(urls: readonly string[], topic: string): Promise<number> {
  const kafka = new Kafka({ brokers: [...urls], logLevel: 0 });
  const check = new ReadCheck();
  for await (const one of kafka.read(topic, { since: 'beginning', until: 'now' })) {
    check.record(one.partition, Number(one.offset));
  }
  await kafka.close();
  return check.count;
}
