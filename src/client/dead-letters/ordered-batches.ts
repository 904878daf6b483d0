/**
 * Writes records when an operator retries or deletes dead letters. It sends produce requests
 * directly over a broker connection, and preserves the record order within each partition.
 */
import type { BrokerApi } from '../../api/broker-api.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import { BatchBuilder, type NewRecord } from '../../record/batch-builder.ts';
import { compressBatch } from '../codecs/batch-compression.ts';
import { CompressionCodecs } from '../codecs/compression-codecs.ts';
import { CompressionTypes } from '../kafkajs-enums.ts';
import { retryIfThrottled } from '../quota-retry.ts';
import type { Bytes } from '../types/bytes.ts';

const WRITE_TIMEOUT_MS = 30_000;
/** Half of the default batch size limit of topics. A larger record gets its own batch. */
const BATCH_BYTES_MAX = 512 * 1024;

/** Packs each partition's records into as few batches as the size limit allows. */
export class OrderedBatches {
  private readonly latest = new Map<string, BatchBuilder>();
  private readonly all: { readonly tp: TopicPartition; readonly builder: BatchBuilder }[] = [];

  add(tp: TopicPartition, record: NewRecord): void {
    const name = `${tp.topic}/${tp.partition}`;
    let builder = this.latest.get(name);
    if (builder === undefined || builder.sizeBytes + sizeOf(record) > BATCH_BYTES_MAX) {
      builder = new BatchBuilder();
      this.latest.set(name, builder);
      this.all.push({ tp, builder });
    }
    builder.append(record);
  }

  async write(broker: Pick<BrokerApi, 'produce'>): Promise<void> {
    for (const { tp, builder } of this.all) await writeBatch(broker, tp, builder);
  }
}

export async function writeBatch(
  broker: Pick<BrokerApi, 'produce'>,
  target: TopicPartition,
  builder: BatchBuilder,
): Promise<void> {
  const records = await packed(builder.finish());
  await retryIfThrottled(() =>
    broker.produce({ ...target, acks: -1, records, timeoutMs: WRITE_TIMEOUT_MS }),
  );
}

/**
 * Compresses the batch if it is large. A record that was originally produced with compression might
 * exceed the topic's size limit if it is written back uncompressed.
 */
async function packed(batch: Uint8Array): Promise<Uint8Array> {
  const { GZIP } = CompressionTypes;
  if (batch.length <= BATCH_BYTES_MAX || CompressionCodecs[GZIP] === undefined) return batch;
  return compressBatch(GZIP, batch, (bytes) => bytes as Bytes);
}

export function sizeOf({ key, value, headers = [] }: NewRecord): number {
  const fields = [key, value, ...headers.map((header) => header.value)];
  return fields.reduce((sum, field) => sum + (field?.length ?? 0), 0);
}
