/** Helpers to produce and read text records over a connection. */
import type { ProduceReceipt } from '../../src/api/broker-api.ts';
import type { FlotillaConnection } from '../../src/client/connection/node-connection.ts';
import { BatchBuilder } from '../../src/record/batch-builder.ts';
import { iterateRecords } from '../../src/record/iterate-records.ts';

const TIMEOUT_MS = 5000;

export async function produceText(
  client: FlotillaConnection,
  topic: string,
  values: readonly string[],
  partition = 0,
): Promise<ProduceReceipt> {
  const builder = new BatchBuilder();
  const encoder = new TextEncoder();
  for (const value of values) {
    builder.append({ key: null, value: encoder.encode(value), timestampMs: Date.now() });
  }
  const records = builder.finish();
  return await client.produce({ topic, partition, acks: -1, records, timeoutMs: TIMEOUT_MS });
}

/** Reads all committed records, starting with the batch at offset `from`. */
export async function readText(
  client: FlotillaConnection,
  topic: string,
  partition = 0,
  from = 0,
): Promise<string[]> {
  const at = { topic, partition };
  const { offset: end = 0 } = await client.listOffsets({ ...at, at: { kind: 'latest' } });
  const values: string[] = [];
  const decoder = new TextDecoder();
  let offset = from;
  while (offset < end) {
    const range = { offset, bytesMin: 1, bytesMax: 1 << 20, waitMsMax: TIMEOUT_MS };
    const { batches } = await client.fetch({ ...at, ...range });
    for (const batch of batches) {
      for (const record of iterateRecords(batch)) {
        values.push(record.value === null ? '' : decoder.decode(record.value));
        offset = record.offset + 1;
      }
    }
  }
  return values;
}
