/** A topic that simulated brokers compact on their own schedule. */
import { partitionKey } from '../../src/model/topic-partition.ts';
import type { Replica } from '../../src/partition/replica.ts';
import { BatchBuilder } from '../../src/record/batch-builder.ts';
import { iterateRecords } from '../../src/record/iterate-records.ts';
import { endOffsetOf } from '../../src/storage/reading/find-timestamp.ts';
import type { World } from './sim-broker.ts';

export const TOPIC = 'table';
export const SETTINGS = { 'log.cleaner.backoff.ms': 1000 };
export const MINUTE_MS = 60_000;
export const HOUR_MS = 60 * MINUTE_MS;

type Values = Readonly<Record<string, string | null>>;

export async function begin(
  { cluster }: World,
  brokers: readonly number[],
  configs: Readonly<Record<string, string>> = {},
): Promise<(id: number) => Replica> {
  const { topicId } = await cluster.broker(1).createTopic({
    name: TOPIC,
    placed: [brokers],
    configs: { 'cleanup.policy': 'compact', 'segment.bytes': '4096', ...configs },
  });
  return (id) => cluster.replica(id, partitionKey({ topicId, partition: 0 }))!;
}

/** Writes one batch. */
export async function write({ cluster }: World, values: Values, timestampMs = 1000): Promise<void> {
  const encoder = new TextEncoder();
  const builder = new BatchBuilder();
  for (const [key, value] of Object.entries(values)) {
    builder.append({
      key: encoder.encode(key),
      value: value === null ? null : encoder.encode(value),
      timestampMs,
    });
  }
  const request = { topic: TOPIC, partition: 0, acks: -1, timeoutMs: 5000 } as const;
  await cluster.broker(1).produce({ ...request, records: builder.finish() });
}

/** The records that a consumer would see. */
export async function recordsOf({
  log,
  highWatermark,
}: Replica): Promise<[string, string | null][]> {
  const decoder = new TextDecoder();
  const records: [string, string | null][] = [];
  for (let at = log.logStartOffset; at < highWatermark;) {
    const batches = await log.readBatches(at, highWatermark, 1 << 20);
    if (batches.length === 0) break;
    for (const { key, value } of batches.flatMap((batch) => [...iterateRecords(batch)])) {
      records.push([
        decoder.decode(key ?? undefined),
        value === null ? null : decoder.decode(value),
      ]);
    }
    at = endOffsetOf(batches.at(-1)!);
  }
  return records;
}
