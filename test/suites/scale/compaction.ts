/** Checks that compaction works after an upgrade. */
import type { BrokerApi } from '../../../src/api/broker-api.ts';
import { partitionSizes } from '../../../src/broker/admin-operations/describe-topic-sizes.ts';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import { iterateRecords } from '../../../src/record/iterate-records.ts';
import type { ClusterProcesses } from '../../support/cluster-processes.ts';

const TABLE = 'table';
const KEYS = 20;
const ROUNDS = 100;
const DELETED = 'key 0';

/**
 * Writes a compacted topic and checks that compaction removes a deleted key but keeps the other
 * keys. Returns a summary of how many records remain.
 */
export async function compactTable(cluster: ClusterProcesses): Promise<string> {
  const configs = {
    'cleanup.policy': 'compact',
    'segment.bytes': '4096',
    'delete.retention.ms': '0',
  };
  await cluster.ask((broker) =>
    broker.createTopic({ name: TABLE, partitionCount: 1, replicationFactor: 3, configs }),
  );
  for (let round = 1; round <= ROUNDS; round += 1) {
    const isLast = round === ROUNDS;
    await write(cluster, (key) => (isLast && key === DELETED ? null : `value ${round}`));
  }
  // Write filler records to roll the segment that holds the tombstone, so that it can be compacted.
  for (let round = 0; round < 5; round += 1) await write(cluster, () => 'x'.repeat(1000), 1);
  let left: readonly string[] = [];
  await cluster.until('a deleted key is gone from a compacted topic', async () => {
    left = await cluster.ask(readKeys);
    return !left.includes(DELETED);
  });
  const { sizes } = await cluster.ask((broker) => partitionSizes(broker, TABLE));
  if (sizes[0]?.compaction?.lastPassMs === undefined) throw new Error(JSON.stringify(sizes));
  if (new Set(left).size !== KEYS) throw new Error(`keys were lost: ${left.join(', ')}`);
  return `${left.length} of the ${sizes[0].endOffset} records in a compacted topic remain`;
}

async function write(
  cluster: ClusterProcesses,
  valueOf: (key: string) => string | null,
  firstKey = 0,
): Promise<void> {
  const encoder = new TextEncoder();
  const builder = new BatchBuilder();
  for (let n = firstKey; n <= KEYS; n += 1) {
    const key = `key ${n}`;
    const value = valueOf(key);
    const bytes = value === null ? null : encoder.encode(value);
    builder.append({ key: encoder.encode(key), value: bytes, timestampMs: Date.now() });
  }
  const request = { topic: TABLE, partition: 0, acks: -1, timeoutMs: 10_000 } as const;
  const records = builder.finish();
  await cluster.ask((broker) => broker.produce({ ...request, records }));
}

async function readKeys(broker: BrokerApi): Promise<readonly string[]> {
  const limits = { bytesMin: 0, bytesMax: 1 << 20, waitMsMax: 0 };
  const keys: string[] = [];
  for (let offset = 0; ;) {
    const request = { topic: TABLE, partition: 0, offset, ...limits };
    const { batches, highWatermark } = await broker.fetch(request);
    const records = batches.flatMap((batch) => [...iterateRecords(batch)]);
    for (const record of records) {
      if (record.offset >= offset) keys.push(new TextDecoder().decode(record.key ?? undefined));
    }
    const last = records.at(-1)?.offset ?? highWatermark;
    if (last + 1 >= highWatermark) return keys;
    offset = last + 1;
  }
}
