// Goal: the key index finds exactly the readers of a key, and the key cache changes no result.
// Method: random keys and patterns; filtered reads of an in-memory log with and without the cache.
import fc from 'fast-check';
import { expect, it } from 'vitest';
import type { FetchRequest, FetchResult } from '../../../src/api/broker-api.ts';
import { accessOf, ALLOW_ALL } from '../../../src/broker/access-control/authorizer-types.ts';
import { ConnectionReaders } from '../../../src/gateway/key-filters/connection-readers.ts';
import { KeyIndex } from '../../../src/gateway/key-filters/key-index.ts';
import { FanOut } from '../../../src/gateway/ws/fan-out.ts';
import { SubscriptionReads } from '../../../src/gateway/ws/subscription-reads.ts';
import type { BrokerError } from '../../../src/model/errors.ts';
import { term } from '../../../src/model/ids.ts';
import { anonymous } from '../../../src/model/principal.ts';
import { leaderEpochAt } from '../../../src/record/batch-header.ts';
import { keysIn } from '../../../src/record/key-filter.ts';
import { keyedBatchOf } from '../../support/sim-broker.ts';
import { DEMO, endOf, LogBroker, offsetsOf } from './log-broker.ts';
import { ManualClock, settle } from './recording-connection.ts';

const KEY = fc.string({ unit: fc.constantFrom('a', 'b'), maxLength: 3 });
const PATTERN = fc.record({ text: KEY, isExact: fc.boolean() });
const PRINCIPAL = anonymous({ host: 'client', door: 'http', listener: 'HTTP' });

function open(fanOut: FanOut, key: string) {
  const readers = new ConnectionReaders(
    fanOut,
    accessOf(ALLOW_ALL, () => PRINCIPAL),
  );
  const filter = { bytes: Buffer.from(key), isExact: true };
  const reads = new SubscriptionReads(fanOut, readers, { tp: DEMO, filter, mayCommit: false });
  const fetch = (request: Partial<FetchRequest>) =>
    new Promise<FetchResult>((fetched, failed) =>
      reads.fetch(
        { ...DEMO, offset: 0, bytesMin: 0, bytesMax: 300, waitMsMax: 0, ...request },
        { fetched, failed },
      ),
    );
  return { fetch, close: () => reads.close() };
}

/** Returns the offsets of the key up to the log end, or the error. */
async function read(fanOut: FanOut, log: LogBroker, key: string, from: Partial<FetchRequest>) {
  const reader = open(fanOut, key);
  const offsets: number[] = [];
  try {
    for (let at = from; ;) {
      const { batches } = await reader.fetch({ ...at, topicId: log.topicId });
      const last = batches.at(-1);
      if (last === undefined) return offsets;
      offsets.push(...offsetsOf(batches, at.offset));
      at = { offset: endOf(last), lastFetchedEpoch: term(leaderEpochAt(last)) };
    }
  } catch (error) {
    const { errorName, logRange } = error as BrokerError;
    return { errorName, logRange, offsets };
  } finally {
    reader.close();
  }
}

function setUp(cacheBytes?: number) {
  const clock = Object.assign(new ManualClock(), { nextTurn: settle });
  const log = new LogBroker(clock);
  return { clock, log, fanOut: new FanOut(log.api, clock, cacheBytes) };
}

it('the index finds the readers with a matching pattern, and none that were deleted', () => {
  const reader = fc.record({ wanted: fc.array(PATTERN, { maxLength: 3 }), stays: fc.boolean() });
  fc.assert(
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
    written: KEY,
    key: KEY,
    at: fc.nat(),
    resumes: fc.boolean(),
  });
  await fc.assert(
    fc.asyncProperty(
      fc.array(step, { maxLength: 60, size: 'max' }),
      fc.constantFrom(2000, 1e6),
      async (steps, bytesMax) => {
        const { clock, log, fanOut } = setUp(bytesMax);
        const plain = new FanOut(log.api, clock, 0);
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
