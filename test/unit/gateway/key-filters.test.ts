// Goal: the key index finds exactly the readers of a key, and the key cache changes no result.
// Method: random keys and patterns; filtered reads of an in-memory log with and without the cache.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { FetchRequest } from '../../../src/api/broker-api.ts';
import { KeyIndex } from '../../../src/gateway/key-filters/key-index.ts';
import { FanOut } from '../../../src/gateway/reading/fan-out.ts';
import { term } from '../../../src/model/ids.ts';
import { keysIn } from '../../../src/record/key-filter.ts';
import { keyedBatchOf } from '../../support/sim-broker.ts';
import { open, read, setUp } from './filtered-reads.ts';
import { endOf } from './log-broker.ts';
import { settle } from './recording-connection.ts';

const KEY = fc.string({ unit: fc.constantFrom('a', 'b'), maxLength: 3 });
const PATTERN = fc.record({ text: KEY, isExact: fc.boolean() });

it('the index finds the readers with a matching pattern, and none that were deleted', async () => {
  const reader = fc.record({ wanted: fc.array(PATTERN, { maxLength: 3 }), stays: fc.boolean() });
  await fc.assert(
    fc.property(fc.array(reader), fc.option(KEY), (readers, key) => {
      const index = new KeyIndex<object>();
      const patternsOf = ({ wanted }: (typeof readers)[number]) =>
        wanted.map(({ text, isExact }) => ({ bytes: Buffer.from(text), isExact }));
      for (const one of readers) index.add(one, patternsOf(one));
      for (const one of readers) if (!one.stays) index.delete(one, patternsOf(one));
      const found: object[] = [];
      index.match(keysIn(keyedBatchOf([key, 'value']))!, (some) => found.push(...some));
      for (const one of readers) {
        const isMatch = one.wanted.some(({ text, isExact }) =>
          isExact ? key === text : key?.startsWith(text),
        );
        expect(found.includes(one)).toBe(one.stays && isMatch);
      }
    }),
  );
});

it('a read gives the same with and without the cache, through elections, trims and truncations', async () => {
  const step = fc.record({
    kind: fc.constantFrom(
      'append',
      'append',
      'append',
      'append',
      'append',
      'elect',
      'trim',
      'truncate',
    ),
    written: KEY.map((key) => `long-key/${key}`),
    key: PATTERN.map(({ text, isExact }) => `long-key/${text}${isExact ? '' : '*'}`),
    at: fc.nat(),
    resumes: fc.boolean(),
  });
  await fc.assert(
    fc.property(
      fc.array(step, { maxLength: 60, size: 'max' }),
      fc.constantFrom(4000, 8000, 1e6),
      fc.constantFrom(undefined, { keys: 6, spans: 2, fingerprintBits: 2 }),
      async (steps, bytesMax, limits) => {
        const { clock, log, fanOut } = setUp({ bytesMax, limits });
        const plain = new FanOut(log.api, clock, { bytesMax: 0 });
        const positions: Partial<FetchRequest>[] = [{}];
        for (const { kind, written, key, at, resumes } of steps) {
          const offset = at % (log.end + 1);
          if (kind === 'append') {
            log.append(1 + (at % 3), 10, written);
            positions.push({ offset: log.end, lastFetchedEpoch: term(log.epoch) });
          }
          if (kind === 'trim') log.dropBefore(offset >> 1);
          if (kind === 'truncate') log.truncate(offset);
          if (kind === 'truncate' || kind === 'elect') log.epoch += 1;
          const from = resumes ? positions[at % positions.length]! : { offset: offset >> 1 };
          expect(await read(fanOut, log, key, from)).toEqual(await read(plain, log, key, from));
          expect(fanOut.filters.cache.bytes).toBeLessThanOrEqual(bytesMax);
        }
      },
    ),
    // Shrinking such a history takes a minute.
    { endOnFailure: true },
  );
});

it('the cache drops a partition that nobody has read for an hour', async () => {
  const { clock, log, fanOut } = setUp();
  log.append(1, 10, 'a');
  await read(fanOut, log, 'a', {});
  for (const isKept of [true, false]) {
    clock.pass(1_800_000);
    await settle();
    expect(fanOut.filters.cache.bytes > 0).toBe(isKept);
  }
  expect(clock.pendingTimers).toBe(0);
});

it('a poll whose matches exceed its size does not move past the rest', async () => {
  const { log, fanOut } = setUp();
  const reader = open(fanOut, 'a');
  await reader.fetch({});
  const poll = reader.fetch({ waitMsMax: 5000 });
  for (const key of ['a', 'a', 'b']) log.append(1, 200, key);
  expect((await poll).batches.map(endOf)).toEqual([1]);
});

it('the cache claims nothing about the offsets between two reads', async () => {
  const { log, fanOut } = setUp();
  log.append(1, 10, 'a');
  await read(fanOut, log, 'a', {});
  for (const key of ['b', 'a']) log.append(1, 10, key);
  await read(fanOut, log, 'a', { offset: 2 });
  expect(await read(fanOut, log, 'b', {})).toEqual([1]);
});
