/** Reads the contents of a topic's partitions, for transaction checks. */
import type { BrokerApi } from '../../src/api/broker-api.ts';
import type { TopicPartition } from '../../src/model/topic-partition.ts';
import { installRecordCodecs } from '../../src/nodejs/compression-codecs.ts';
import { iterateRecords } from '../../src/record/iterate-records.ts';
import { endOffsetOf } from '../../src/storage/reading/find-timestamp.ts';
import type { ClusterProcesses } from './cluster-processes.ts';

export interface Held {
  readonly key: Buffer;
  readonly value: Buffer;
}

export interface Contents {
  readonly records: readonly Held[];
  /** The last stable offset. */
  readonly stable: number;
  /** The high watermark. */
  readonly end: number;
}

const LIMITS = { bytesMin: 0, bytesMax: 1 << 20, waitMsMax: 0 };

/** Reads the contents of each partition of the topic. */
export function contentsOf(
  cluster: ClusterProcesses,
  topic: string,
  { readUncommitted = false } = {},
): Promise<Contents[]> {
  installRecordCodecs();
  return cluster.until(`${topic} is read`, () =>
    cluster.ask(async (broker) => {
      const [described] = await broker.describeTopics([topic]);
      if (described!.error !== undefined) return undefined;
      const reads = described!.partitions.map(({ partition }) =>
        read(broker, { topic, partition, readUncommitted }),
      );
      return await Promise.all(reads);
    }),
  );
}

/**
 * Reads the topic's contents once it has no open transaction. The wait is needed because
 * transaction markers are written only after the commit has been acknowledged.
 */
export function settledContentsOf(cluster: ClusterProcesses, topic: string): Promise<Contents[]> {
  return cluster.until(`no transaction is open in ${topic}`, async () => {
    const partitions = await contentsOf(cluster, topic);
    return partitions.every(({ stable, end }) => stable === end) && partitions;
  });
}

export function valuesOf({ records }: Contents): string[] {
  return records.map(({ value }) => String(value));
}

async function read(
  broker: BrokerApi,
  wanted: TopicPartition & { readonly readUncommitted: boolean },
): Promise<Contents> {
  const records: Held[] = [];
  for (let offset = 0; ;) {
    const fetched = await broker.fetch({ ...wanted, offset, ...LIMITS });
    for (const batch of fetched.batches) {
      for (const { key, value } of iterateRecords(batch)) {
        records.push({ key: Buffer.from(key ?? []), value: Buffer.from(value ?? []) });
      }
      offset = endOffsetOf(batch);
    }
    const { highWatermark: end, lastStableOffset: stable = end } = fetched;
    if (offset >= (wanted.readUncommitted ? end : stable)) return { records, stable, end };
  }
}
