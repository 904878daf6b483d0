import assert from 'node:assert/strict';
import { createHash, randomBytes } from 'node:crypto';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import { iterateRecords } from '../../../src/record/iterate-records.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import type { SimRandom } from '../../../src/sim/sim-random.ts';
import { fetchAt, type RetryingClient } from '../../support/retrying-client.ts';

/** These values make batches of 70 bytes, and of the default `message.max.bytes`. */
const VALUE_BYTES = { min: 2, max: 1_048_516 };

/** A partition with batches of every size. Its model has only a digest of each record. */
export class BulkLog {
  readonly topic: string;
  readonly batchSizes: number[] = [];
  private readonly digests: string[] = [];
  private readonly client: RetryingClient;

  constructor(client: RetryingClient, topic: string) {
    this.client = client;
    this.topic = topic;
  }

  get end(): number {
    return this.digests.length;
  }

  async write(bytes: number, random: SimRandom): Promise<void> {
    const { client, topic } = this;
    const sizes = [VALUE_BYTES.min, VALUE_BYTES.max];
    for (let left = bytes; left > 0;) {
      // Most batches are large, because each one waits for its acknowledgement.
      const exponent = random.integer(random.chance(0.25) ? 10 : 190, 210) / 10;
      const size = sizes.shift() ?? Math.floor(2 ** exponent);
      const value = randomBytes(Math.min(size, VALUE_BYTES.max));
      const builder = new BatchBuilder();
      builder.append({ key: null, value, timestampMs: Date.now() });
      const [records, ifEndOffset] = [builder.finish(), this.end];
      const request = { topic, partition: 0, acks: -1, timeoutMs: 30_000, ifEndOffset } as const;
      this.digests.push(digestOf(value));
      await client
        .use((one) => one.produce({ ...request, records }))
        .catch((error: unknown) => {
          // An earlier attempt has written the batch.
          if (!(error instanceof BrokerError) || error.logRange?.endOffset !== this.end)
            throw error;
        });
      this.batchSizes.push(records.length);
      left -= records.length;
    }
  }

  /** Asserts that `topic` has exactly the records from `start`. */
  async compare(start = 0, topic = this.topic): Promise<void> {
    const { client, digests, end } = this;
    const range = [await client.offset(topic, 'earliest'), await client.offset(topic, 'latest')];
    assert.deepEqual(range, [start, end], `${topic} has the offsets ${range.join(' to ')}`);
    for (let next = start; next < end;) {
      const { batches } = await client.use((one) => fetchAt(one, topic, next));
      for (const { offset, value } of batches.flatMap((batch) => [...iterateRecords(batch)])) {
        assert.deepEqual([offset, digestOf(value!)], [next, digests[next]], `${topic} at ${next}`);
        next += 1;
      }
    }
  }
}

function digestOf(value: Uint8Array): string {
  return createHash('sha1').update(value).digest('base64');
}
