// Goal: a produced batch is either valid and accepted whole, or rejected with Kafka's error.
// Method: a valid batch with one field changed (and the checksum recomputed), every bit flip, and
// every truncation.
import * as fc from 'fast-check';
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { BrokerError, type ErrorName } from '../../../src/model/errors.ts';
import { installRecordCodecs } from '../../../src/nodejs/compression-codecs.ts';
import {
  BATCH_HEADER_BYTES,
  maxTimestampAt,
  crcIsTrue,
  readBatchHeader,
  replaceRecords,
  stampCrc,
  stampMaxTimestamp,
} from '../../../src/record/batch-header.ts';
import {
  validateIncomingBatch,
  type BatchLimits,
} from '../../../src/record/validate-produced-batch.ts';
import { flipBit, goldenBytes } from '../../support/golden-bytes.ts';
import { anyRecords, batchOf, bytesOf, simpleBatch, T } from './samples.ts';

const LIMITS: BatchLimits = { bytesMax: 1_048_588, nowMs: T };

installRecordCodecs();

function errorOf(batch: Uint8Array, limits = LIMITS): ErrorName | undefined {
  try {
    validateIncomingBatch(batch, limits);
    return undefined;
  } catch (error) {
    if (error instanceof BrokerError) return error.errorName;
    throw error;
  }
}

/** A batch of three records, modified by `change`, with a valid checksum. */
function changed(change: (view: DataView) => void): Uint8Array {
  const batch = simpleBatch(3);
  change(new DataView(batch.buffer, batch.byteOffset, batch.length));
  stampCrc(batch);
  return batch;
}

describe('a batch for a compacted topic', () => {
  const KEYED: BatchLimits = { ...LIMITS, needsKeys: true };
  const record = (key: string | null, bytes = 1) => {
    const keyBytes = key === null ? null : new TextEncoder().encode(key);
    return { key: keyBytes, value: new Uint8Array(bytes), timestampMs: T };
  };

  it.each([{}, { compression: 1 } as const])(
    'is rejected with INVALID_RECORD if any record has no key (batch options: %j)',
    (options) => {
      const keyed = batchOf([record('a'), record('')], options);
      expect(errorOf(keyed, KEYED)).toBeUndefined();
      const some = batchOf([record('a'), record(null), record('b'), record(null)], options);
      expect(errorOf(some)).toBeUndefined();
      expect(() => validateIncomingBatch(some, KEYED)).toThrow(
        expect.objectContaining({
          errorName: 'INVALID_RECORD',
          message:
            'Record 1 of the batch has no key, which each record of a compacted topic needs.',
          faultyRecords: [1, 3],
        }),
      );
    },
  );

  it('is rejected with a list of the first hundred records without a key', () => {
    const records = Array.from({ length: 1000 }, () => record(null));
    const named = Array.from({ length: 100 }, (_, at) => at);
    expect(() => validateIncomingBatch(batchOf(records), KEYED)).toThrow(
      expect.objectContaining({ faultyRecords: named }),
    );
  });

  it("is rejected if checking its keys would exceed the broker's decompression limit", () => {
    const tooLarge = batchOf([record('a', 17 * 1024 * 1024)], { compression: 1 });
    expect(errorOf(tooLarge, KEYED)).toBe('MESSAGE_TOO_LARGE');
    const large = batchOf([record('a', 3 * 1024 * 1024)], { compression: 1 });
    expect(errorOf(large, KEYED)).toBeUndefined();
  });
});

describe('a valid batch', () => {
  it('is accepted, and its header returned', async () => {
    const batch = simpleBatch(3);
    expect(validateIncomingBatch(batch, LIMITS)).toEqual(readBatchHeader(batch));
    await fc.assert(
      fc.property(anyRecords, (records) => {
        expect(errorOf(batchOf(records))).toBeUndefined();
      }),
    );
  });

  it('is accepted with producer epoch 0 and sequence 0 but no producer id, as kafkajs sends it', () => {
    expect(errorOf(goldenBytes('kafkajs-defaults'))).toBeUndefined();
  });

  it('is accepted whatever base offset and leader epoch the producer has set', () => {
    const batch = simpleBatch(1);
    batch.fill(0xff, 0, 8);
    batch.fill(0xff, 12, 16);
    expect(errorOf(batch)).toBeUndefined();
  });

  it('has its max timestamp corrected to match its records', () => {
    const batch = changed((view) => view.setBigInt64(35, BigInt(T + 999)));
    expect(validateIncomingBatch(batch, LIMITS).maxTimestamp).toBe(T + 2);
    expect(maxTimestampAt(batch)).toBe(T + 2);
    expect(crcIsTrue(batch)).toBe(true);
  });

  it('gets its missing max timestamp filled in when it is compressed (older sarama versions send such batches)', () => {
    const records = [3, 9, 5].map((ms) => {
      return { key: null, value: new Uint8Array(1000), timestampMs: T + ms };
    });
    const batch = batchOf(records, { compression: 1 });
    stampMaxTimestamp(batch, -1);
    expect(validateIncomingBatch(batch, LIMITS).maxTimestamp).toBe(T + 9);
    expect(crcIsTrue(batch)).toBe(true);
  });

  it("is accepted without a check of its records if its decompressed size exceeds the broker's read limit", () => {
    const value = new Uint8Array(17 * 1024 * 1024);
    const batch = batchOf([{ key: null, value, timestampMs: T }], { compression: 1 });
    expect(batch.length).toBeLessThan(20_000);
    expect(validateIncomingBatch(batch, LIMITS).maxTimestamp).toBe(T);
  });

  it('may have no timestamp at all', () => {
    const limits = { ...LIMITS, timestampBeforeMaxMs: 1 };
    expect(errorOf(batchOf([{ key: null, value: null, timestampMs: -1 }]), limits)).toBeUndefined();
  });
});

describe('a batch is rejected', () => {
  const cases: [string, ErrorName, Uint8Array][] = [
    ['with magic 1', 'UNSUPPORTED_FOR_MESSAGE_FORMAT', changed((view) => view.setInt8(16, 1))],
    ['with magic 3', 'UNSUPPORTED_FOR_MESSAGE_FORMAT', changed((view) => view.setInt8(16, 3))],
    ['with a length of -1', 'CORRUPT_MESSAGE', changed((view) => view.setInt32(8, -1))],
    ['with a length of 2^31-1', 'INVALID_RECORD', changed((view) => view.setInt32(8, 0x7fff_ffff))],
    ['with a record count of 0', 'INVALID_RECORD', changed((view) => view.setInt32(57, 0))],
    ['with a record count of -1', 'INVALID_RECORD', changed((view) => view.setInt32(57, -1))],
    [
      'with a record count higher than its number of records',
      'INVALID_RECORD',
      changed((view) => view.setInt32(57, 4)),
    ],
    ['with a last offset delta of -1', 'INVALID_RECORD', changed((view) => view.setInt32(23, -1))],
    ['with a last offset delta of 9', 'INVALID_RECORD', changed((view) => view.setInt32(23, 9))],
    [
      'with a record count and last offset delta that are too high',
      'INVALID_RECORD',
      changed((view) => {
        view.setInt32(23, 3);
        view.setInt32(57, 4);
      }),
    ],
    [
      'with a record count and last offset delta that are too low',
      'INVALID_RECORD',
      changed((view) => {
        view.setInt32(23, 1);
        view.setInt32(57, 2);
      }),
    ],
    [
      'with offset deltas that are not consecutive',
      'INVALID_RECORD',
      changed((view) => view.setInt8(64, 2)),
    ],
    [
      'with a record length that is too large',
      'INVALID_RECORD',
      changed((view) => view.setInt8(61, 100)),
    ],
    ['that is a control batch', 'INVALID_RECORD', changed((view) => view.setInt16(21, 0x20))],
    ['that is a Raft control batch', 'INVALID_RECORD', goldenBytes('marker-term-start')],
    ['with unknown attributes', 'INVALID_RECORD', changed((view) => view.setInt16(21, 0x40))],
    ['with unknown compression', 'INVALID_RECORD', changed((view) => view.setInt16(21, 5))],
    ['with LogAppendTime', 'INVALID_TIMESTAMP', changed((view) => view.setInt16(21, 8))],
    [
      'that is transactional but has no producer id',
      'INVALID_RECORD',
      changed((view) => view.setInt16(21, 0x10)),
    ],
    ['with a producer id below -1', 'INVALID_RECORD', changed((view) => view.setBigInt64(43, -2n))],
    [
      'with a producer id but no sequence',
      'INVALID_RECORD',
      changed((view) => {
        view.setBigInt64(43, 5n);
        view.setInt16(51, 0);
      }),
    ],
    [
      'with a producer id but no epoch',
      'INVALID_RECORD',
      changed((view) => {
        view.setBigInt64(43, 5n);
        view.setInt32(53, 0);
      }),
    ],
    [
      'with a timestamp above the safe integer range',
      'INVALID_TIMESTAMP',
      changed((view) => view.setBigInt64(27, 2n ** 60n)),
    ],
    [
      'with a timestamp below -1',
      'INVALID_TIMESTAMP',
      changed((view) => view.setBigInt64(27, -2n)),
    ],
  ];

  it.each(cases)(
    'with the matching error code if it is invalid (case: %s, error: %s)',
    (_, expected, batch) => {
      expect(errorOf(batch)).toBe(expected);
    },
  );

  /**
   * Builds a batch that is marked as gzip-compressed and has `records` as its payload. Its header
   * declares three records, unless `change` edits the header.
   */
  function compressed(records: Uint8Array, change?: (view: DataView) => void): Uint8Array {
    return replaceRecords(changed(change ?? (() => undefined)), records, 1);
  }

  it('when its compressed records cannot be decompressed, or their number differs from the count in its header', () => {
    const records = gzipSync(simpleBatch(3).subarray(BATCH_HEADER_BYTES));
    const count = (records: number) => (view: DataView) => {
      view.setInt32(23, records - 1);
      view.setInt32(57, records);
    };
    expect(errorOf(compressed(records))).toBeUndefined();
    expect(errorOf(compressed(records, count(4)))).toBe('INVALID_RECORD');
    expect(errorOf(compressed(records, count(2)))).toBe('INVALID_RECORD');
    expect(errorOf(compressed(records.subarray(0, -9)))).toBe('INVALID_RECORD');
    expect(errorOf(compressed(bytesOf('this is no gzip')))).toBe('INVALID_RECORD');
    expect(errorOf(compressed(new Uint8Array(0)))).toBe('INVALID_RECORD');
  });

  it('when its size, including the header, exceeds max.message.bytes', () => {
    const batch = simpleBatch(3);
    expect(errorOf(batch, { ...LIMITS, bytesMax: batch.length })).toBeUndefined();
    expect(errorOf(batch, { ...LIMITS, bytesMax: batch.length - 1 })).toBe('MESSAGE_TOO_LARGE');
  });

  it('when a second batch follows it in the same buffer', () => {
    const one = simpleBatch(1);
    const two = new Uint8Array(one.length * 2);
    two.set(one);
    two.set(one, one.length);
    expect(errorOf(two)).toBe('INVALID_RECORD');
  });

  it('when any of its records is too old or too new', () => {
    const spread = batchOf(
      [0, -5000, 7000].map((age) => ({ key: null, value: null, timestampMs: T + age })),
    );
    const allow = (before: number, after: number) =>
      errorOf(spread, { ...LIMITS, timestampBeforeMaxMs: before, timestampAfterMaxMs: after });
    expect(allow(5000, 7000)).toBeUndefined();
    expect(allow(4999, 7000)).toBe('INVALID_TIMESTAMP');
    expect(allow(5000, 6999)).toBe('INVALID_TIMESTAMP');
  });

  it('when it is truncated anywhere', () => {
    const batch = goldenBytes('nulls-and-headers');
    for (let length = 0; length < batch.length; length += 1) {
      expect(errorOf(batch.slice(0, length))).toBe('INVALID_RECORD');
    }
  });

  it('if any single bit is flipped, except in the base offset or leader epoch', () => {
    const batch = goldenBytes('nulls-and-headers');
    for (let bit = 0; bit < batch.length * 8; bit += 1) {
      const byte = bit >> 3;
      flipBit(batch, bit);
      const isIgnored = byte < 8 || (byte >= 12 && byte < 16);
      expect(errorOf(batch) === undefined).toBe(isIgnored);
      flipBit(batch, bit);
    }
  });

  it('with INVALID_RECORD or INVALID_TIMESTAMP if random bytes make its records invalid', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ minLength: 21, maxLength: 21 }), (garbage) => {
        const batch = simpleBatch(3);
        batch.set(garbage, batch.length - garbage.length);
        stampCrc(batch);
        const error = errorOf(batch);
        expect([undefined, 'INVALID_RECORD', 'INVALID_TIMESTAMP']).toContain(error);
      }),
    );
  });

  it('when it is plain text, such as an HTTP request', () => {
    expect(errorOf(bytesOf('GET / HTTP/1.1\r\n'))).toBe('INVALID_RECORD');
    expect(errorOf(bytesOf('GET / HTTP/1.1\r\nHost: example.org\r\n\r\n'.repeat(3)))).toBe(
      'UNSUPPORTED_FOR_MESSAGE_FORMAT',
    );
  });
});
