/** Subscribers that all read the same records of one partition, from the first to the last. */
import type { FlotillaConnection } from '../../../src/client/connection/node-connection.ts';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import {
  baseOffsetAt,
  lastOffsetDeltaAt,
  recordsCountAt,
} from '../../../src/record/batch-header.ts';

export const TP = { topic: 'feed', partition: 0 };
export const RECORDS = 8000;
export const RECORD_BYTES = 1000;
const BATCH_RECORDS = 16;
/**
 * The initial flow-control credit of each subscription. The subscriber replenishes it as records
 * arrive.
 */
const CREDIT = { creditBytes: 1 << 20, creditRecords: 10_000 };

export async function fill(client: FlotillaConnection): Promise<void> {
  const value = new Uint8Array(RECORD_BYTES).fill(120);
  for (let base = 0; base < RECORDS; base += BATCH_RECORDS) {
    const builder = new BatchBuilder();
    for (let i = 0; i < BATCH_RECORDS; i += 1) {
      builder.append({ key: null, value, timestampMs: Date.now() });
    }
    await client.produce({ ...TP, acks: -1, timeoutMs: 10_000, records: builder.finish() });
  }
}

/**
 * Reads the whole partition with all clients at once. Returns the time in ms until the slowest
 * client has finished.
 */
export async function readAll(clients: readonly FlotillaConnection[]): Promise<number> {
  const startedAtMs = performance.now();
  await Promise.all(clients.map(readOne));
  return performance.now() - startedAtMs;
}

async function readOne(client: FlotillaConnection): Promise<void> {
  let next = 0;
  let isDone = (): void => {};
  const done = new Promise<void>((resolve) => (isDone = resolve));
  const subscription = client.subscribe({
    ...TP,
    start: 'earliest',
    ...CREDIT,
    onRecords: (batches) => {
      next = follow(batches, next);
      subscription.addCredit(bytesOf(batches), recordsOf(batches));
      if (next >= RECORDS) isDone();
    },
    onEnded: (error) => {
      throw error;
    },
  });
  await done;
  await subscription.close();
}

export function follow(batches: readonly Uint8Array[], from: number): number {
  let next = from;
  for (const batch of batches) {
    if (baseOffsetAt(batch) !== next)
      throw new Error(`expected offset ${next}, but got ${baseOffsetAt(batch)}`);
    next += lastOffsetDeltaAt(batch) + 1;
  }
  return next;
}

function bytesOf(batches: readonly Uint8Array[]): number {
  return batches.reduce((sum, batch) => sum + batch.length, 0);
}

function recordsOf(batches: readonly Uint8Array[]): number {
  return batches.reduce((sum, batch) => sum + recordsCountAt(batch), 0);
}
