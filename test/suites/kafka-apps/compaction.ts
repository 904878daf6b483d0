/** Forces compaction of an application's topics, and reports how many records remain in each. */
import type { FlotillaConnection } from '../../../src/client/connection/node-connection.ts';
import { recordsCountAt } from '../../../src/record/batch-header.ts';
import { iterateRecords } from '../../../src/record/iterate-records.ts';
import { endOffsetOf } from '../../../src/storage/reading/find-timestamp.ts';
import type { ClusterProcesses } from '../../support/cluster-processes.ts';

/** A broker setting that makes the log cleaner check for logs to compact every 200 ms. */
export const COMPACTS_OFTEN = { 'log.cleaner.backoff.ms': 200 };
const SOON = { 'segment.ms': '1000', 'min.cleanable.dirty.ratio': '0' };

interface Left {
  readonly written: number;
  readonly records: number;
  readonly keys: number;
}

/**
 * Triggers compaction of the topics. Resolves with a summary once each topic has shrunk to one
 * record per key.
 */
export async function compact(cluster: ClusterProcesses, ...topics: string[]): Promise<string> {
  const told = topics.map(async (topic) => {
    await cluster.ask((client) => client.alterTopicConfig(topic, SOON));
    const { written, records } = await cluster.until(`${topic} is compacted`, async () => {
      const left = await cluster.ask((client) => countIn(client, topic));
      return left.records < left.written && left.records === left.keys && left;
    });
    return `${topic} keeps ${records} of ${written} records`;
  });
  return (await Promise.all(told)).join(', ');
}

async function countIn(client: FlotillaConnection, topic: string): Promise<Left> {
  const [described] = await client.describeTopics([topic]);
  let [written, records] = [0, 0];
  const keys = new Set<string>();
  for (const { partition } of described!.partitions) {
    for (let offset = 0, end = 1; offset < end;) {
      const request = { topic, partition, offset, bytesMin: 0, bytesMax: 1 << 20, waitMsMax: 0 };
      const { batches, highWatermark } = await client.fetch(request);
      for (const batch of batches) {
        records += recordsCountAt(batch);
        for (const { key } of iterateRecords(batch)) keys.add(`${partition} ${String(key)}`);
        offset = endOffsetOf(batch);
      }
      end = highWatermark;
    }
    written += await endOf(client, { topic, partition });
  }
  return { written, records, keys: keys.size };
}

async function endOf(
  client: FlotillaConnection,
  tp: { readonly topic: string; readonly partition: number },
): Promise<number> {
  return (await client.listOffsets({ ...tp, at: { kind: 'latest' } })).offset ?? 0;
}
