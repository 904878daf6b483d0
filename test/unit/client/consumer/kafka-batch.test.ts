// Tests how a record batch is presented to the application. The tests use both valid batches and
// batches with one corrupted byte.
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { KafkaBatch } from '../../../../src/client/consumer/kafka-batch.ts';
import { installCodecs } from '../../../../src/client/node/load-compression-codecs.ts';
import { BatchBuilder, type NewRecord } from '../../../../src/record/batch-builder.ts';
import { replaceRecords, stampBatch } from '../../../../src/record/batch-header.ts';
import { endOf } from './scripted-partition.ts';

const text = (value: string): Uint8Array => new TextEncoder().encode(value);
const toBytes = (bytes: Uint8Array): Buffer =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);

function batchOf(records: Partial<NewRecord>[], baseOffset = 10): Uint8Array {
  const builder = new BatchBuilder();
  for (const record of records)
    builder.append({ key: null, value: null, timestampMs: 5, ...record });
  const batch = builder.finish();
  stampBatch(batch, baseOffset, 3);
  return batch;
}

function kafkaBatch(bytes: Uint8Array, from = 0): KafkaBatch {
  const batches = [{ bytes, from, end: endOf(bytes) }];
  return new KafkaBatch(
    { topic: 't', partition: 1 },
    { log: 0, batches, highWatermark: 20 },
    toBytes,
  );
}

describe('a batch', () => {
  it("gives each message its own batch's leader epoch", () => {
    const batches = [3, 5].map((epoch, at) => {
      const bytes = batchOf([{}]);
      stampBatch(bytes, at, epoch);
      return { bytes, from: at, end: at + 1 };
    });
    const taken = { log: 0, batches, highWatermark: 2 };
    const cursor = new KafkaBatch({ topic: 't', partition: 1 }, taken, toBytes).cursor();
    expect(batches.map(() => (cursor.next(), cursor.leaderEpoch))).toEqual([3, 5]);
  });

  it('exposes its messages in the same format as kafkajs', () => {
    const headers = [
      { key: 'a', value: text('1') },
      { key: 'b', value: null },
      { key: 'a', value: text('2') },
      { key: '__proto__', value: text('x') },
    ];
    const { messages } = kafkaBatch(
      batchOf([{ key: text('k'), value: text('v'), headers }, { timestampMs: 7 }]),
    );
    expect(messages[1]).toEqual({
      key: null,
      value: null,
      timestamp: '7',
      magicByte: 2,
      attributes: 0,
      offset: '11',
      headers: {},
    });
    expect([String(messages[0]!.key), String(messages[0]!.value)]).toEqual(['k', 'v']);
    const { a, b } = messages[0]!.headers;
    expect([(a as Buffer[]).map(String), b]).toEqual([['1', '2'], null]);
    expect(Object.entries(messages[0]!.headers).at(-1)).toEqual(['__proto__', Buffer.from('x')]);
  });

  it('finds the leader epoch of a record without scanning the stored batches', () => {
    let lookups = 0;
    const batches = Array.from({ length: 1000 }, (_, epoch) => {
      const bytes = batchOf([{}, {}]);
      stampBatch(bytes, 2 * epoch, epoch);
      return {
        bytes,
        from: 2 * epoch,
        get end() {
          lookups += 1;
          return endOf(bytes);
        },
      };
    });
    const taken = { log: 0, batches, highWatermark: 2000 };
    const batch = new KafkaBatch({ topic: 't', partition: 1 }, taken, toBytes);
    const epochs = [0, 1, 2, 3, 1000, 1001, 2000, 5000].map((at) => batch.leaderEpochBefore(at));
    expect(epochs).toEqual([0, 0, 0, 1, 499, 500, 999, 999]);
    expect(lookups).toBeLessThan(100);
  });

  it('starts at the requested offset, and reports its lag', () => {
    const batch = kafkaBatch(batchOf([{}, {}, {}, {}]), 12);
    expect(batch.messages.map(({ offset }) => offset)).toEqual(['12', '13']);
    expect([batch.firstOffset(), batch.lastOffset()]).toEqual(['12', '13']);
    expect([batch.offsetLag(), batch.offsetLagLow(), batch.highWatermark]).toEqual([
      '6',
      '7',
      '20',
    ]);
    expect(batch.isEmpty()).toBe(false);
    expect(batch.leaderEpochBefore(13)).toBe(3);
  });

  it('is empty if it has no records at or after the requested offset', () => {
    const batch = kafkaBatch(batchOf([{}]), 11);
    expect([batch.isEmpty(), batch.firstOffset(), batch.offsetLagLow()]).toEqual([true, null, '0']);
  });

  it('is rejected if a byte was corrupted in transit', () => {
    const bytes = batchOf([{ value: text('v') }]);
    bytes[bytes.length - 2]! ^= 1;
    expect(() => kafkaBatch(bytes).messages).toThrow(
      /Cannot read a record batch: its checksum is wrong/,
    );
    expect.soft(errorOf(bytes)).toMatchObject({ type: 'CORRUPT_MESSAGE', retriable: false });
  });

  it('can be read after it is decompressed, and fails with CORRUPT_MESSAGE if its compression codec is unknown', async () => {
    const plain = batchOf([{ value: text('v'.repeat(500)) }]);
    installCodecs();
    const packed = kafkaBatch(replaceRecords(plain, gzipSync(plain.subarray(61)), 1));
    expect(packed.isCompressed).toBe(true);
    await packed.decompress();
    expect(packed.messages.map(({ value }) => String(value))).toEqual(['v'.repeat(500)]);
    const unknown = kafkaBatch(replaceRecords(plain, plain.subarray(61), 5));
    await expect(unknown.decompress()).rejects.toThrow(
      /\/\d+, and the next one begins at offset \d/,
    );
    await expect(unknown.decompress()).rejects.toMatchObject({ type: 'CORRUPT_MESSAGE' });
  });
});

function errorOf(bytes: Uint8Array): unknown {
  try {
    return kafkaBatch(bytes).messages;
  } catch (error) {
    return error;
  }
}
