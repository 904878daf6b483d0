// Goal: a search's count, its list and its export are those of a plain scan, and the status claims
// no more than is known. Method: random in-memory topics and queries. Each generated term brings
// its own predicate, so the expected result does not depend on the console's parser or matcher.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { parseFilter } from '../../../../src/console/messages/filter/parse-filter.ts';
import { MessageFeed } from '../../../../src/console/messages/message-feed.ts';
import type { Position } from '../../../../src/console/messages/parse-start-position.ts';
import { exportLines } from '../../../../src/console/messages/reader/export-json-lines.ts';
import type { Search } from '../../../../src/console/messages/reader/record-query.ts';
import { summaryOf } from '../../../../src/console/messages/search-summary.ts';
import { MemoryTopic } from './memory-topic.ts';

const FIRST_MS = 1.8e12;
const NAMES = ['Müller', 'Meier', 'Ng'];
const AMOUNTS = [5, 999, 1000, 1000.5, 20_000, null, 'n/a'];

interface Plain {
  readonly partition: number;
  readonly offset: number;
  readonly timestampMs: number;
  readonly name: string;
  readonly amount: unknown;
}

type Term = readonly [text: string, holds: (record: Plain) => boolean];

const plainTerm = fc.oneof(
  fc.constantFrom(...NAMES).map((name): Term => [name.toUpperCase(), (one) => one.name === name]),
  fc
    .constantFrom(...NAMES)
    .map((name): Term => [`value.name == ${name}`, (one) => one.name === name]),
  fc
    .constantFrom(5, 1000)
    .map((min): Term => [
      `value.amount > ${min}`,
      ({ amount }) => typeof amount === 'number' && amount > min,
    ]),
  fc.nat(3).map((at): Term => [`partition:${at}`, (one) => one.partition === at]),
  fc.nat(300).map((at): Term => [`offset >= ${at}`, (one) => one.offset >= at]),
  fc.nat(300).map((at): Term => [`offset < ${at}`, (one) => one.offset < at]),
  fc
    .nat(2000)
    .map((ms): Term => [`time > ${FIRST_MS + ms}`, (one) => one.timestampMs > FIRST_MS + ms]),
);
const term = fc
  .tuple(plainTerm, fc.nat(3))
  .map(([[text, holds], dice]): Term =>
    dice > 0 ? [text, holds] : [`-${text}`, (one) => !holds(one)],
  );
const queries = fc.array(fc.array(term, { minLength: 1, maxLength: 2 }), {
  minLength: 1,
  maxLength: 2,
});
const positions = fc.oneof(
  fc.constantFrom<Position>({ kind: 'start' }, { kind: 'end' }),
  fc.nat(300).map((offset): Position => ({ kind: 'offset', offset })),
  fc.nat(2000).map((ms): Position => ({ kind: 'time', timestampMs: FIRST_MS + ms })),
);
/** `skewMs` puts the timestamps of a partition out of order. */
const batches = fc.array(
  fc.record({ partition: fc.nat(3), count: fc.integer({ min: 1, max: 250 }), skewMs: fc.nat(500) }),
  { maxLength: 20, size: 'max' },
);

function topicOf(all: readonly { partition: number; count: number; skewMs?: number }[]) {
  const topic = new MemoryTopic();
  const records: Plain[] = [];
  for (let partition = 0; partition < 4; partition += 1) topic.append(partition, []);
  for (const { partition, count, skewMs = 0 } of all) {
    const first = topic.offsets[partition]!.endOffset;
    const added = Array.from({ length: count }, (_, at) => ({
      partition,
      offset: first + at,
      timestampMs: FIRST_MS + records.length + at - skewMs,
      name: NAMES[(records.length + at) % NAMES.length]!,
      amount: AMOUNTS[(records.length + at) % AMOUNTS.length],
    }));
    records.push(...added);
    const written = added.map(({ offset, timestampMs, name, amount }) => {
      const json = JSON.stringify({ name, amount });
      return { timestampMs, value: offset % 2 ? json : json.replace('ü', String.raw`\u00fc`) };
    });
    topic.append(partition, written);
  }
  const feed = new MessageFeed('demo', () => Promise.resolve(topic.api));
  const status = (search: Search) => summaryOf(search, feed.found.value!, feed.rows.value.length);
  const searchFor = (text: string) => ({ filter: parseFilter(text, 0), partitions: [0, 1, 2, 3] });
  return { topic, records, feed, status, searchFor };
}

const idOf = ({ partition, offset }: Pick<Plain, 'partition' | 'offset'>) =>
  `${partition}:${offset}`;
const END = { kind: 'end' } as const;

it('the count, the list and the export of a search equal a plain scan, from any position', async () => {
  const small = fc.record({ deleted: fc.nat(100), fetchBytesMax: fc.constantFrom(1, 9000, 1e6) });
  const property = fc.property(
    batches,
    queries,
    positions,
    small,
    async (all, query, position, how) => {
      const { topic, records, feed, status, searchFor } = topicOf(all);
      topic.fetchBytesMax = how.fetchBytesMax;
      topic.deleteBefore(0, Math.min(how.deleted, topic.offsets[0]!.endOffset));
      const wanted = records
        .filter((one) => one.partition > 0 || one.offset >= how.deleted)
        .filter((one) => query.some((terms) => terms.every(([, holds]) => holds(one))))
        .map(idOf)
        .toSorted();
      const search = searchFor(
        query.map((terms) => terms.map(([text]) => text).join(' and ')).join(' or '),
      );

      await feed.open({ search, position });
      const claim = new RegExp(`^${wanted.length.toLocaleString('en')} match.* is complete`);
      expect(status(search)).toMatch(claim);

      const listed = new Set(feed.rows.value.map(idOf));
      for (const direction of ['older', 'newer'] as const) {
        while (feed.found.value!.hasMore[direction]) {
          await feed.more(direction);
          const ids = feed.rows.value.map(idOf);
          expect(new Set(ids).size).toBe(ids.length);
          for (const id of ids) listed.add(id);
        }
      }
      expect([...listed].toSorted()).toEqual(wanted);
      expect(status(search)).toMatch(claim);

      const limits = { linesMax: 1e6, charactersMax: 1e9, signal: new AbortController().signal };
      const { why, lines } = await exportLines({ source: topic.source, search, ...limits });
      expect(why).toBe('complete');
      expect(lines.map((line) => idOf(JSON.parse(line) as Plain)).toSorted()).toEqual(wanted);
    },
  );
  await fc.assert(property, { seed: 20_270_109, numRuns: 60 });
});

it('a search that was stopped says "at least", and Count all completes it', async () => {
  const { topic, feed, status, searchFor } = topicOf(
    Array.from({ length: 30 }, () => ({ partition: 0, count: 100 })),
  );
  topic.fetchBytesMax = 1;
  const search = searchFor('Meier');
  const stopWatching = feed.activity.subscribe(({ kind }) => kind === 'counting' && feed.stop());
  await feed.open({ search, position: END });
  stopWatching();
  expect(status(search)).toMatch(
    /^At least \d+ matches .* not searched yet\. The list shows 100\.$/,
  );
  await feed.countAll();
  expect(status(search)).toMatch(/^1,000 matches in 3,000 records; the search is complete/);
});

it('a search is not complete without a partition, or once there are newer records', async () => {
  const { topic, feed, status, searchFor } = topicOf([{ partition: 0, count: 9 }]);
  const search = searchFor('Meier');
  await feed.open({ search, position: END });
  expect(status({ ...search, missing: 'No leader.' })).toBe('At least 3 matches in 9 records.');
  topic.append(1, [{ value: 'Meier', timestampMs: FIRST_MS }]);
  feed.follow(topic.offsets);
  expect(status(search)).toBe('3 matches in 9 records. Newer records have not been searched.');
  await feed.more('newer');
  expect(status(search)).toBe('4 matches in 10 records; the search is complete.');
});

it('the list and the count follow a deletion', async () => {
  const { topic, feed, status, searchFor } = topicOf([{ partition: 0, count: 900 }]);
  const search = searchFor('Meier');
  await feed.open({ search, position: END });
  topic.deleteBefore(0, 870);
  feed.follow(topic.offsets);
  expect(feed.rows.value).toHaveLength(10);
  await expect.poll(() => status(search)).toBe('10 matches in 30 records; the search is complete.');
});
