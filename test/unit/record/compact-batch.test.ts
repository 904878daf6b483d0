// Goal: compaction keeps the newest record of each key at its offset, and tombstones for as long as
// they are needed. Method: compare random records with a simple model, and cover cases in which
// other systems lost data.
import * as fc from 'fast-check';
import { expect, it, onTestFinished } from 'vitest';
import { removeBackgroundCodecs } from '../../../src/record/compression.ts';
import { installBackgroundCodecs } from '../../../src/nodejs/thread-pool-compression.ts';
import { installRecordCodecs } from '../../../src/nodejs/compression-codecs.ts';
import {
  attributesAt,
  baseOffsetAt,
  baseSequenceAt,
  baseTimestampAt,
  BATCH_HEADER_BYTES,
  crcIsTrue,
  lastOffsetDeltaAt,
  maxTimestampAt,
  producerIdAt,
  recordsCountAt,
  stampBatch,
  stampLogAppendTime,
} from '../../../src/record/batch-header.ts';
import type { NewRecord } from '../../../src/record/batch-builder.ts';
import { compactBatch, type CompactionRules } from '../../../src/record/compact-batch.ts';
import { iterateRecords } from '../../../src/record/iterate-records.ts';
import { anyRecord, batchOf, bytesOf, T, textOf } from './samples.ts';

installRecordCodecs();

const BASE = 1000;
const DAY_MS = 86_400_000;
const PRODUCER = { id: 7, epoch: 2, baseSequence: 30 };

/** `newest` maps each key to its latest offset. */
function rules(
  newest: Readonly<Record<string, number>>,
  others: Partial<CompactionRules> = {},
): CompactionRules {
  return {
    before: 10_000,
    newestOf: (bytes, start, end) => newest[textOf(bytes.subarray(start, end))!],
    hasPassed: (ms) => ms <= T + DAY_MS,
    newHorizonMs: T + 2 * DAY_MS,
    cleanEverywhere: 10_000,
    pause: () => Promise.resolve(),
    isRemembered: () => false,
    batchBytesMax: 1 << 20,
    ...others,
  };
}

function record(key: string | null, value: string | null, timestampMs = T): NewRecord {
  return {
    key: key === null ? null : bytesOf(key),
    value: value === null ? null : bytesOf(value),
    timestampMs,
  };
}

function batch(...records: readonly NewRecord[]): Uint8Array {
  const bytes = batchOf(records, { producer: PRODUCER });
  stampBatch(bytes, BASE, 3);
  return bytes;
}

function shown(bytes: Uint8Array | undefined): unknown[] {
  return [...iterateRecords(bytes!)].map(({ offset, key, value, timestampMs }) => [
    ...[offset, textOf(key), textOf(value), timestampMs - T],
  ]);
}

it('compaction retains only the newest record of each key, and leaves all fields of that record unchanged', async () => {
  await fc.assert(
    fc.property(
      fc.array(anyRecord, { minLength: 1, maxLength: 20 }),
      fc.array(fc.boolean(), { minLength: 20, maxLength: 20 }),
      fc.constantFrom(undefined, 1 as const, 2 as const, 3 as const),
      async (records, isOld, compression) => {
        const bytes = batchOf(records, compression === undefined ? {} : { compression });
        stampBatch(bytes, BASE, 3);
        const whole = [...iterateRecords(bytes)];
        const kept = whole.filter(({ key }, i) => key !== null && !isOld[i]);
        let at = -1;
        const newestOf = (): number => {
          at = whole.findIndex(({ key }, i) => i > at && key !== null);
          return isOld[at] ? 5000 : BASE + at;
        };
        const { bytes: left } = await compactBatch(bytes, rules({}, { newestOf }));
        if (kept.length === 0) {
          expect(left).toBeUndefined();
          return;
        }
        expect([...iterateRecords(left!)]).toEqual(kept);
        expect(crcIsTrue(left!)).toBe(true);
        expect(lastOffsetDeltaAt(left!)).toBe(records.length - 1);
        expect(maxTimestampAt(left!)).toBe(Math.max(...kept.map(({ timestampMs }) => timestampMs)));
      },
    ),
    { seed: 7 },
  );
});

it('compaction removes a superseded record only if it lies within the offset range being compacted', async () => {
  const bytes = batch(record('a', '1'), record('b', '2'));
  expect((await compactBatch(bytes, rules({ a: BASE }))).bytes).toBe(bytes);
  expect((await compactBatch(bytes, rules({ a: 5000, b: 5000 }, { before: BASE }))).bytes).toBe(
    bytes,
  );
  const { bytes: left } = await compactBatch(
    bytes,
    rules({ a: 5000, b: 5000 }, { before: BASE + 1 }),
  );
  expect(shown(left)).toEqual([[BASE + 1, 'b', '2', 0]]);
});

it('compaction keeps a tombstone until it has expired and no replica has an older record with its key', async () => {
  const bytes = batch(record('a', null, T + 5), record('b', '2', T + 9));
  expect(await compactBatch(bytes, rules({}, { cleanEverywhere: BASE + 1 }))).toEqual({
    bytes,
    awaitsHorizon: true,
  });
  const first = await compactBatch(bytes, rules({}));
  const horizonMs = T + 2 * DAY_MS;
  expect(first.horizonMs).toBe(horizonMs);
  expect([attributesAt(first.bytes!) & 0x40, baseTimestampAt(first.bytes!)]).toEqual([
    0x40,
    horizonMs,
  ]);
  expect(maxTimestampAt(first.bytes!)).toBe(T + 9);
  const whole = [
    [BASE, 'a', null, 5],
    [BASE + 1, 'b', '2', 9],
  ];
  expect(shown(first.bytes)).toEqual(whole);
  const later = { hasPassed: (ms: number) => ms <= horizonMs, cleanEverywhere: BASE };
  expect(
    (
      await compactBatch(
        first.bytes!,
        rules({}, { ...later, hasPassed: () => false, cleanEverywhere: 9000 }),
      )
    ).bytes,
  ).toBe(first.bytes);
  expect(await compactBatch(first.bytes!, rules({}, later))).toEqual({
    bytes: first.bytes,
    horizonMs,
  });
  const last = await compactBatch(first.bytes!, rules({}, { ...later, cleanEverywhere: BASE + 1 }));
  expect(shown(last.bytes)).toEqual([whole[1]]);
  expect(last.horizonMs).toBeUndefined();
});

it("compaction sets no delete horizon if tombstones are retained forever or the tombstone's timestamp is near Number.MAX_SAFE_INTEGER", async () => {
  const bytes = batch(record('a', null), record('b', '2'));
  const forEver = { newHorizonMs: T + Number.MAX_SAFE_INTEGER };
  expect(await compactBatch(bytes, rules({}, forEver))).toEqual({ bytes });
  const { bytes: left } = await compactBatch(bytes, rules({ b: 5000 }, forEver));
  expect(shown(left)).toEqual([[BASE, 'a', null, 0]]);
  const late = batch(record('a', null, Number.MAX_SAFE_INTEGER - 1));
  expect(await compactBatch(late, rules({}))).toEqual({ bytes: late });
});

it("compaction preserves the header of an emptied batch for as long as it is needed to detect a producer's retry", async () => {
  const bytes = batch(record('a', '1'), record('a', '2'));
  const isRemembered = (offset: number): boolean => offset === BASE;
  const { bytes: left } = await compactBatch(bytes, rules({ a: 5000 }, { isRemembered }));
  expect(left).toHaveLength(BATCH_HEADER_BYTES);
  const fields = [baseOffsetAt, lastOffsetDeltaAt, recordsCountAt, producerIdAt, baseSequenceAt];
  expect(fields.map((read) => read(left!))).toEqual([BASE, 1, 0, 7, 30]);
  expect(crcIsTrue(left!)).toBe(true);
  expect((await compactBatch(left!, rules({}, { isRemembered }))).bytes).toBe(left);
  expect((await compactBatch(left!, rules({}))).bytes).toBeUndefined();
});

it('compaction drops records without a key, which were written before the topic became compacted', async () => {
  const { bytes } = await compactBatch(batch(record(null, '1'), record('', '2')), rules({}));
  expect(shown(bytes)).toEqual([[BASE + 1, '', '2', 0]]);
});

it('compaction preserves the LogAppendTime timestamp that the leader set on a batch', async () => {
  const bytes = batch(record('a', '1', T), record('b', null, T));
  stampLogAppendTime(bytes, T + 77);
  const { bytes: left } = await compactBatch(bytes, rules({ a: 5000 }));
  expect(shown(left)).toEqual([[BASE + 1, 'b', null, 77]]);
});

it('compaction leaves a batch unchanged if it is unreadable or would exceed its size limit after the rewrite', async () => {
  const bytes = batch(record('a', '1'), record('b', null));
  const broken = bytes.slice();
  broken[22] = 1;
  expect(await compactBatch(broken, rules({ a: 5000 }))).toEqual({ bytes: broken });
  const long = 'a rather long value '.repeat(200);
  const packed = batchOf([record('a', '1'), record('b', long)], { compression: 1 });
  packed[22] = 4;
  expect((await compactBatch(packed, rules({ a: 5000 }, { batchBytesMax: 10 }))).bytes).toBe(
    packed,
  );
});

it('compaction yields to the event loop at least every 100 records of a large batch', async () => {
  const records = Array.from({ length: 1000 }, (_, n) => record(`k${n}`, 'value'));
  const steps = [0];
  const newestOf = (): undefined => void (steps[steps.length - 1]! += 1);
  const pause = async (): Promise<number> => steps.push(0);
  await compactBatch(batch(...records), rules({}, { newestOf, pause }));
  expect(Math.max(...steps)).toBe(100);
});

it('compaction retains the same records when gzip runs on a background thread', async () => {
  installBackgroundCodecs();
  onTestFinished(removeBackgroundCodecs);
  const records = Array.from({ length: 3000 }, (_, n) => record(`k${n}`, String(Math.sin(n))));
  const bytes = batchOf(records, { compression: 1 });
  stampBatch(bytes, BASE, 3);
  const left = await compactBatch(bytes, rules({ k0: 5000 }));
  expect(attributesAt(left.bytes!) & 7).toBe(1);
  expect(shown(left.bytes)).toEqual(shown(bytes).slice(1));
  const broken = bytes.slice().fill(0, 100, 200);
  expect(await compactBatch(broken, rules({ k0: 5000 }))).toEqual({ bytes: broken });
  const bomb = batchOf([record('a', 'x'.repeat(17 << 20))], { compression: 1 });
  expect((await compactBatch(bomb, rules({}))).isUnclean).toBe(true);
});
