// Goal: paging shows every record once, in timestamp order, from any position and in both
// directions. Method: random in-memory topics, checked against a simple sort.
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parseFilter } from '../../../../src/console/messages/filter/parse-filter.ts';
import type { Position } from '../../../../src/console/messages/parse-start-position.ts';
import { exportLines } from '../../../../src/console/messages/reader/export-json-lines.ts';
import {
  MessageWindow,
  WINDOW_ROWS_MAX,
} from '../../../../src/console/messages/reader/message-window.ts';
import { RecordQuery } from '../../../../src/console/messages/reader/record-query.ts';
import type { Row } from '../../../../src/console/messages/reader/read-record.ts';
import { parseJsonRecord } from '../../../../src/gateway/json-record.ts';
import { MemoryTopic } from './memory-topic.ts';

/** Generates a random list of batches, each with a partition and a record count. */
const batches = fc.array(
  fc.record({ partition: fc.nat(3), count: fc.integer({ min: 1, max: 9 }) }),
  { minLength: 1, maxLength: 60 },
);

/**
 * Builds a topic with four partitions from the given batches. Each record's timestamp is 10 ms
 * later than that of the previous record.
 */
function topicOf(all: readonly { partition: number; count: number }[]): MemoryTopic {
  const topic = new MemoryTopic();
  for (let partition = 0; partition < 4; partition += 1) topic.append(partition, []);
  let time = 1000;
  for (const { partition, count } of all) {
    const records = Array.from({ length: count }, () => {
      time += 10;
      return { value: `at ${time}`, timestampMs: time };
    });
    topic.append(partition, records);
  }
  return topic;
}

async function windowAt(
  { source, partitions }: Pick<MemoryTopic, 'source' | 'partitions'>,
  position: Position,
  filter = '',
) {
  const query = await RecordQuery.open(source, { partitions, filter: parseFilter(filter, 0) });
  return Object.assign(new MessageWindow({ query, at: await query.offsetsAt(position) }), {
    query,
  });
}

function timesOf(rows: readonly Row[]): number[] {
  return rows.map(({ timestampMs }) => timestampMs);
}

describe("the sliding window over a topic's records", () => {
  it('returns every record once and in order, in either direction', async () => {
    const turns = fc.array(
      fc.tuple(fc.constantFrom('older', 'newer'), fc.integer({ min: 1, max: 30 })),
    );
    const property = fc.property(batches, fc.nat(1000), turns, async (all, at, steps) => {
      const count = all.reduce((sum, batch) => sum + batch.count, 0);
      const timestampMs = 1010 + 10 * (at % count);
      const window = await windowAt(topicOf(all), { kind: 'time', timestampMs });
      for (const [direction, rows] of steps) await window.read(direction, rows);
      const [first = timestampMs] = timesOf(window.rows);
      expect(timesOf(window.rows)).toEqual(window.rows.map((_, i) => first + 10 * i));
      await window.read('older', count);
      await window.read('newer', count);
      expect(timesOf(window.rows)).toEqual(Array.from({ length: count }, (_, i) => 1010 + 10 * i));
      expect([window.isAtEnd('older'), window.isAtEnd('newer')]).toEqual([true, true]);
    });
    await fc.assert(property);
  });

  it('drops rows at one end as the user pages toward the other, and rereads them when the user pages back', async () => {
    const topic = topicOf(Array.from({ length: 400 }, (_, i) => ({ partition: i % 3, count: 9 })));
    const window = await windowAt(topic, { kind: 'end' });
    for (let read = 0; read < 3600; read += 300) await window.read('older', 300);
    expect(window.rows).toHaveLength(WINDOW_ROWS_MAX);
    expect(window.rows[0]!.timestampMs).toBe(1010);
    for (let read = 0; read < 3600; read += 300) await window.read('newer', 300);
    const last = 1000 + 10 * 3600;
    expect(timesOf(window.rows)).toEqual(
      Array.from({ length: WINDOW_ROWS_MAX }, (_, i) => last - 10 * (WINDOW_ROWS_MAX - 1 - i)),
    );
  });

  it('shows records that are written later, and keeps working when retention deletes older records', async () => {
    const topic = topicOf([{ partition: 0, count: 300 }]);
    const window = await windowAt(topic, { kind: 'end' });
    await window.read('older', 50);
    topic.deleteBefore(0, 200);
    await window.read('older', 1000);
    expect(window.rows.length).toBeGreaterThanOrEqual(100);
    expect(window.rows.length).toBeLessThanOrEqual(250);
    topic.append(1, [{ value: 'new', timestampMs: 9000 }]);
    await window.query.extend();
    expect(await window.read('newer', 10)).toBe(1);
  });

  it('searches all partitions together, can be stopped, and reports its progress', async () => {
    const topic = topicOf(Array.from({ length: 900 }, (_, i) => ({ partition: i % 3, count: 9 })));
    const window = await windowAt(topic, { kind: 'end' }, 'value = "at 1010"');
    const stop = new AbortController();
    let steps = 0;
    const onProgress = (): void => {
      steps += 1;
      if (steps === 2) stop.abort();
    };
    expect(await window.read('older', 10, { signal: stop.signal, onProgress })).toBe(0);
    const { scanned, left } = window.query.tally;
    expect(scanned).toBeGreaterThan(0);
    expect(left).toBeGreaterThan(0);
    expect(scanned + left).toBe(8100);
    expect(await window.read('older', 10)).toBe(1);
    expect(window.query.tally).toMatchObject({ scanned: 8100, left: 0 });
  });

  it('shows a damaged batch as one row and continues after it', async () => {
    const topic = topicOf([{ partition: 0, count: 5 }]);
    const { use } = topic.source;
    const damaged = {
      topic: 'demo',
      use: (async (call) =>
        use((broker) =>
          call({
            ...broker,
            fetch: async (request) => {
              const fetched = await broker.fetch(request);
              for (const batch of fetched.batches) batch[80]! ^= 1;
              return fetched;
            },
          }),
        )) as typeof use,
    };
    const window = await windowAt({ source: damaged, partitions: [0] }, { kind: 'end' });
    await window.read('older', 10);
    expect(window.rows).toEqual([
      expect.objectContaining({ offset: 0, fault: expect.any(String) }),
    ]);
    expect(window.query.tally).toMatchObject({ damaged: 1, matches: 0, left: 0 });
  });
});

describe('an export', () => {
  const optionsFor = ({ source, partitions }: MemoryTopic, filter = '') => ({
    source,
    search: { partitions, filter: parseFilter(filter, 0) },
    linesMax: 1e6,
    charactersMax: 1e9,
    signal: new AbortController().signal,
  });

  it('fails if a deletion overtakes it', async () => {
    const topic = topicOf(Array.from({ length: 3 }, () => ({ partition: 0, count: 100 })));
    topic.fetchBytesMax = 1;
    const onProgress = (): void => topic.deleteBefore(0, 200);
    await expect(exportLines({ ...optionsFor(topic), onProgress })).rejects.toMatchObject({
      errorName: 'OFFSET_OUT_OF_RANGE',
    });
  });

  it('contains the matching records that existed when the export began, in the input format of the produce command', async () => {
    const topic = topicOf([0, 0, 0, 1, 1, 1].map((partition) => ({ partition, count: 100 })));
    topic.fetchBytesMax = 1;
    const options = optionsFor(topic, 'offset >= 100');
    const onProgress = (): void => topic.append(0, [{ value: 'too late', timestampMs: 9000 }]);
    const { why, lines } = await exportLines({ ...options, onProgress });
    expect([why, lines.length]).toEqual(['complete', 400]);
    expect(lines[0]).toBe(
      '{"topic":"demo","partition":0,"offset":100,"timestampMs":2010,"key":null,"value":"at 2010","headers":[]}\n',
    );
    expect(parseJsonRecord(new TextEncoder().encode(lines[7]), 0).partition).toBe(0);
    expect(await exportLines({ ...options, linesMax: 10 })).toMatchObject({
      why: 'limit',
      lines: { length: 10 },
    });
    expect(await exportLines({ ...options, charactersMax: 10 })).toMatchObject({ why: 'limit' });
  });

  it('does not read the records before the time at which its search begins', async () => {
    const topic = topicOf(Array.from({ length: 50 }, () => ({ partition: 0, count: 10 })));
    topic.append(0, [{ value: 'new', timestampMs: 2e12 }]);
    const { lines, tally } = await exportLines(optionsFor(topic, 'time > 2030-01-01'));
    expect([lines.length, tally.scanned]).toEqual([1, 1]);
  });
});
