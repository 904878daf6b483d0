/**
 * Overfills a key cache, and prints the memory that stopping it frees, as a share of its limit.
 * The arguments are the number of partitions, of batches in each, and of records in a batch.
 */
import { KeyCache } from '../../../src/gateway/key-filters/key-cache.ts';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import { stampBatch } from '../../../src/record/batch-header.ts';
import { TOPIC_ID } from './broker.ts';
import { ManualClock } from './recording-connection.ts';

const BYTES_MAX = 4 * 1024 * 1024;
const [partitions = 0, batches = 0, records = 0] = process.argv.slice(2).map(Number);
const cache = new KeyCache({ describeTopics: async () => [] }, new ManualClock(), {
  bytesMax: BYTES_MAX,
});

function fill(): void {
  const patterns = [{ bytes: Buffer.from('customer-1/'), isExact: false }];
  const sizes = { bytesMin: 0, bytesMax: 1, waitMsMax: 0 };
  const samples = Array.from({ length: 100 }, (_, n) => {
    const builder = new BatchBuilder();
    for (let record = 0; record < records; record += 1) {
      const key = Buffer.from(`customer-${n * records + record}/order-1234567`);
      builder.append({ key, value: null, timestampMs: 0 });
    }
    return builder.finish();
  });
  for (let n = 0; n < batches; n += samples.length) {
    const fetched = samples.slice(0, batches - n);
    for (const [at, batch] of fetched.entries()) stampBatch(batch, (n + at) * records, 1);
    for (let partition = 0; partition < partitions; partition += 1) {
      const request = { topic: 'orders', topicId: TOPIC_ID, partition, offset: n * records };
      cache.add({ ...request, ...sizes }, fetched, { patterns, isNew: false });
    }
  }
}

function usedBytes(): number {
  for (let n = 0; n < 3; n += 1) gc!();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

fill();
usedBytes();
const full = usedBytes();
cache.stop();
console.log(String((full - usedBytes()) / BYTES_MAX));
