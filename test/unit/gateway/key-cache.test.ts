// Goal: a filtered read fetches little more than its own records, within the cache's memory.
// Method: reads of an in-memory log, and a count of the records that were fetched for them.
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { FetchRequest } from '../../../src/api/broker-api.ts';
import { FanOut } from '../../../src/gateway/reading/fan-out.ts';
import { recordsCountAt } from '../../../src/record/batch-header.ts';
import { open, read, setUp } from './filtered-reads.ts';
import { endOf } from './log-broker.ts';
import { settle } from './recording-connection.ts';

const RECORDS = 100_000;
const CUSTOMERS = 25_000;
const READ = { bytesMax: 64 * 1024 };
const keyAt = (offset: number): string =>
  `customer-${10_000 + (offset % CUSTOMERS)}/order${1e6 + offset}`;
const KEYS = Array.from({ length: RECORDS }, (_, offset) => keyAt(offset));
/** The size of a cache that has room for the keys, and for nothing else. */
const KEY_BYTES = RECORDS * (keyAt(0).length + 2);
const customer = (n: number): string => `customer-${10_000 + n * 211}/*`;

function offsetsWith(keys: readonly string[], pattern: string): number[] {
  const prefix = pattern.endsWith('*') ? pattern.slice(0, -1) : undefined;
  const offsets: number[] = [];
  keys.forEach((key, offset) => {
    if (prefix === undefined ? key === pattern : key.startsWith(prefix)) offsets.push(offset);
  });
  return offsets;
}

function shop(bytesMax?: number) {
  const { clock, log } = setUp();
  while (log.end < RECORDS) log.append(10, 1, keyAt);
  const counts = { fetched: 0, searched: 0 };
  const fetch = async (request: FetchRequest) => {
    const result = await log.api.fetch(request);
    for (const batch of result.batches) counts.fetched += recordsCountAt(batch);
    return result;
  };
  const searched = { add: (records: number) => void (counts.searched += records) };
  const broker = { fetch, describeTopics: log.api.describeTopics.bind(log.api) };
  const fanOut = new FanOut(broker, clock, { bytesMax, searched });
  /** Checks the records of concurrent page loads, and returns how often they fetched the log. */
  const load = async (...patterns: string[]): Promise<number> => {
    const before = counts.fetched;
    // The sizes differ, so that the readers do not simply share equal fetches.
    const reads = patterns.map((one, at) =>
      read(fanOut, log, one, { bytesMax: READ.bytesMax + at }, 1),
    );
    expect(await Promise.all(reads)).toEqual(patterns.map((one) => offsetsWith(KEYS, one)));
    expect(fanOut.filters.cache.bytes).toBeLessThanOrEqual(bytesMax ?? Infinity);
    return (counts.fetched - before) / RECORDS;
  };
  return { log, fanOut, counts, load };
}

it('five bytes per record are enough for later loads, also of one key under the prefix', async () => {
  // The open block needs room for its keys.
  const { load, counts } = shop(5 * RECORDS + 300_000);
  expect(await load(customer(0))).toBe(1);
  expect(await load(customer(1))).toBeLessThan(0.01);
  expect(await load(keyAt(7))).toBeLessThan(0.01);
  expect(counts.searched).toBe(RECORDS);
});

it('a load pays only for the part of the log that does not fit', async () => {
  const { load } = shop(2 * RECORDS + 300_000);
  await load(customer(0));
  for (const n of [1, 2, 3]) {
    const passes = await load(customer(n));
    expect(passes).toBeGreaterThan(0.1);
    expect(passes).toBeLessThan(0.6);
  }
});

it.each([
  ['easily', undefined, 0],
  ['barely', KEY_BYTES + 100_000, 2],
])('if the keys fit %s, every kind of pattern is served', async (_, bytesMax, passesMax) => {
  const { load, counts } = shop(bytesMax);
  const patterns = (offset: number): string[] => [
    keyAt(offset),
    ...Array.from({ length: 16 }, (__, n) => `${keyAt(offset).slice(0, 27 - n)}*`),
  ];
  for (const pattern of patterns(5)) await load(pattern);
  expect(counts.searched).toBeLessThanOrEqual((1 + passesMax) * RECORDS);
  for (const pattern of patterns(60_000)) expect(await load(pattern)).toBeLessThan(0.02);
});

it('rare patterns do not take the memory of the common one', async () => {
  const { load } = shop(5 * RECORDS + 400_000);
  for (const n of [0, 1, 2]) await load(customer(n));
  for (const rare of ['customer-12345*', 'other.*', 'other:*']) await load(rare);
  expect(await load(customer(3))).toBeLessThan(0.01);
});

it('offsets that nobody reads do not take the memory of patterns in use', async () => {
  const { log, fanOut, counts, load } = shop(7 * RECORDS);
  await load(keyAt(0));
  const loadRecent = async (): Promise<number> => {
    const before = counts.searched;
    for (let length = 26; length > 16; length -= 1) {
      for (const pattern of [keyAt(length), `${keyAt(1).slice(0, length)}*`])
        await read(fanOut, log, pattern, { ...READ, offset: 0.83 * RECORDS });
    }
    return counts.searched - before;
  };
  for (let round = 0; round < 2; round += 1) await loadRecent();
  expect(await loadRecent()).toBe(0);
});

it('partitions that are shorter than a block get fingerprints too', async () => {
  const { log, fanOut, counts } = shop(1_000_000);
  log.truncate(7000);
  for (const n of [0, 1]) {
    for (let partition = 0; partition < 10; partition += 1)
      await read(fanOut, log, customer(n), { ...READ, partition });
  }
  expect(counts.searched).toBe(70_000);
});

it('readers that start together share one pass, whatever their patterns', async () => {
  const patterns = Array.from({ length: 60 }, (_, n) => (n % 3 ? customer(n) : keyAt(n * 1000)));
  expect(await shop().load(...patterns)).toBeLessThan(1.3);
});

it.each(['stops reading', 'closes'])('a reader that %s holds up no shared pass', async (what) => {
  const { log, fanOut } = shop();
  const [first, second, third] = ['a', 'b', 'c'].map((key) => open(fanOut, key));
  const request = { ...READ, topicId: log.topicId };
  const { batches } = await first!.fetch(request);
  for (const reader of [second!, third!]) await reader.fetch({ ...request, offset: RECORDS });
  const next = { ...request, offset: endOf(batches.at(-1)!) };
  for (const reader of [first!, second!]) reader.fetch(next).catch(() => undefined);
  const waiting = third!.fetch(next);
  if (what === 'closes') for (const reader of [first!, second!]) reader.close();
  expect(endOf((await waiting).batches.at(-1)!)).toBeGreaterThan(2.5 * next.offset);
});

it('every reader of a shared pass learns of its error', async () => {
  const { log, fanOut } = shop();
  const readers = ['a', 'b', 'c'].map((key) => open(fanOut, key));
  for (const reader of readers) await reader.fetch(READ);
  log.fault = 'LEADER_NOT_AVAILABLE';
  const errors: unknown[] = [];
  for (const reader of readers) reader.fetch(READ).catch((error: unknown) => errors.push(error));
  for (let turn = 0; turn < 20; turn += 1) await settle();
  expect(errors).toMatchObject(readers.map(() => ({ errorName: log.fault })));
});

it('a batch with too many keys to cache is still searched', async () => {
  const { log, fanOut } = setUp();
  for (const records of [1, 8000, 1]) log.append(records, 0, (n) => `${n}/`.padEnd(200));
  for (const n of [1, 8000, 8001]) expect(await read(fanOut, log, `${n}/*`, {})).toEqual([n]);
  expect(fanOut.filters.cache.bytes).toBeLessThan(10_000);
});

it('concurrent readers get exactly their records from small blocks', () => {
  const text = fc.string({ unit: fc.constantFrom('a', 'é', '/', '-'), maxLength: 4 });
  const key = text.map((end) => `a-long-start-of-a-key${end}`);
  const pattern = fc.tuple(key, fc.constantFrom('', '*')).map((parts) => parts.join(''));
  const readers = fc.array(fc.tuple(pattern, fc.nat(100)), { minLength: 1, maxLength: 4 });
  const keyCache = fc.record({
    bytesMax: fc.integer({ min: 4000, max: 16_000 }),
    limits: fc.record({
      keys: fc.constantFrom(8, 70),
      spans: fc.constantFrom(2, 5, 64),
      fingerprintBits: fc.constantFrom(2, 24),
    }),
  });
  const keys = fc.array(key, { minLength: 300, maxLength: 300 });
  return fc.assert(
    fc.property(keys, fc.array(readers), keyCache, async (written, rounds, options) => {
      const { log, fanOut } = setUp(options);
      for (let n = 0; n < 150; n += 1) log.append(1 + (n % 3), 1, (offset) => written[offset]!);
      for (const round of rounds) {
        const reads = round.map(([one, offset]) =>
          read(fanOut, log, one, { offset, bytesMax: 2000 }),
        );
        expect(await Promise.all(reads)).toEqual(
          round.map(([one, from]) => offsetsWith(written, one).filter((offset) => offset >= from)),
        );
      }
    }),
    { endOnFailure: true },
  );
});

it.each([
  ['long logs', 4, 4000, 100],
  ['single records', 4, 100_000, 1],
  ['many short logs', 3000, 2, 1],
])('the measured memory stays within the limit with %s', async (_, ...sizes) => {
  const flags = ['--expose-gc', '--single-threaded-gc'];
  const args = [...flags, 'test/unit/gateway/key-cache-memory.ts', ...sizes.map(String)];
  const share = Number((await promisify(execFile)(process.execPath, args)).stdout);
  expect(share).toBeGreaterThan(0.4);
  expect(share).toBeLessThanOrEqual(1);
});
