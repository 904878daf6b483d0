// Goal: when the records of several durable streams are interleaved in one log, each stream's
// state, offset index and read positions are correct.
// Method: random logs are built in memory and compared with a simple model. The stored format is
// checked against handwritten bytes.
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { SpanPlanner } from '../../../../src/features/streams/span-planner.ts';
import { SpanReader } from '../../../../src/features/streams/span-reader.ts';
import {
  checkName,
  joinData,
  resolvePosition,
  storedData,
} from '../../../../src/features/streams/client-input-validation.ts';
import {
  encodeStreamRecord,
  NO_DATA,
  type StreamChange,
} from '../../../../src/record/stream-record.ts';
import {
  encodeRow,
  isEncodedRow,
  nextRow,
  positionAt,
  ROW_PRODUCERS_MAX,
  type StreamRow,
} from '../../../../src/features/streams/stream-state-transitions.ts';
import { loadCheckpoint } from '../../../../src/features/streams/checkpoint-writer.ts';
import { StreamTable } from '../../../../src/features/streams/stream-table.ts';
import { isExpired } from '../../../../src/features/streams/write-rules.ts';
import { BatchBuilder } from '../../../../src/record/batch-builder.ts';
import { stampBatch } from '../../../../src/record/batch-header.ts';
import { endOffsetOf } from '../../../../src/storage/reading/find-timestamp.ts';

const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);
const textOf = (bytes: Uint8Array): string => new TextDecoder().decode(bytes);

/** Writes records as the leader does, and remembers the data of each stream. */
class MemoryLog {
  readonly batches: Uint8Array[] = [];
  readonly rows = new Map<string, StreamRow | undefined>();
  readonly data = new Map<string, { offset: number; text: string }[]>();
  fetches = 0;
  private readonly builder = new BatchBuilder();
  private readonly spans: SpanPlanner;
  private offset = 0;

  constructor(spanGapBytes: number, spansPerSkip: number) {
    this.spans = new SpanPlanner({ spanGapBytes, spansPerSkip });
  }

  add(name: string, requested: StreamChange, text = ''): void {
    const row = requested.op === 'create' ? undefined : this.rows.get(name);
    const links = row && text !== '' ? this.spans.linksFor(name, row) : undefined;
    const { offset } = this;
    const change = { ...requested, ...links };
    const record = { name, change, data: bytesOf(text), offset, timestampMs: 1000 + offset };
    const sizeBefore = this.builder.sizeBytes;
    this.builder.append(encodeStreamRecord(record));
    this.spans.added(this.builder.sizeBytes - sizeBefore, text === '' ? undefined : name);
    this.rows.set(name, nextRow(row, record));
    if (change.op === 'create') this.data.set(name, []);
    if (text !== '') this.data.get(name)!.push({ offset, text });
    this.offset += 1;
  }

  endBatch(): void {
    const baseOffset = this.offset - this.builder.count;
    if (baseOffset === this.offset) return;
    this.batches.push(this.builder.finish());
    stampBatch(this.batches.at(-1)!, baseOffset, 1);
  }

  reader(): SpanReader {
    return new SpanReader(async (offset, bytesMax) => {
      this.fetches += 1;
      let left = bytesMax;
      return this.batches
        .filter((batch) => endOffsetOf(batch) > offset)
        .filter((batch, at) => (left -= batch.length) >= 0 || at === 0);
    });
  }
}

const step = fc.record({
  name: fc.constantFrom('a', 'b', 'ab', 'ü/1'),
  op: fc.constantFrom(...(['touch', 'delete', ...Array(18).fill('append')] as 'append'[])),
  textLength: fc.integer({ min: 0, max: 80 }),
  producer: fc.option(fc.constantFrom('p', 'q'), { nil: undefined }),
  endsBatch: fc.boolean(),
});

const randomLog = fc
  .tuple(
    fc.array(step, { maxLength: 80, size: 'max' }),
    fc.nat(400),
    fc.integer({ min: 1, max: 5 }),
  )
  .map(([steps, spanGapBytes, spansPerSkip]) => {
    const log = new MemoryLog(spanGapBytes, spansPerSkip);
    for (const [seq, { name, op, textLength, producer: id, endsBatch }] of steps.entries()) {
      const text = textLength === 0 ? '' : `${seq}`.padEnd(textLength, '.');
      if (log.rows.get(name) === undefined) log.add(name, { op: 'create', ttlSeconds: seq }, text);
      else if (op !== 'append') log.add(name, { op });
      else log.add(name, { op, producer: id && { id, epoch: 0, seq }, streamSeq: `${seq}` }, text);
      if (endsBatch) log.endBatch();
    }
    log.endBatch();
    return log;
  });

function tableOf(batches: readonly Uint8Array[]): StreamTable {
  const table = new StreamTable();
  table.apply(batches);
  return table;
}

function createdRow(change: Partial<StreamChange> = {}): StreamRow {
  const record = { name: 'a', data: NO_DATA, offset: 5, timestampMs: 1000 };
  return nextRow(undefined, { ...record, change: { op: 'create', ...change } })!;
}

describe('reading a stream whose records are interleaved with those of other streams', () => {
  test("a read from any position returns all of the stream's data from that position on, and nothing else", () =>
    fc.assert(
      fc.property(
        randomLog,
        fc.nat(),
        fc.integer({ min: 1, max: 500 }),
        async (log, skip, bytesMax) => {
          const reader = log.reader();
          for (const [name, row] of log.rows) {
            if (row === undefined) continue;
            let from = row.createOffset + (skip % (row.endOffset - row.createOffset + 1));
            const expected = log.data.get(name)!.filter(({ offset }) => offset >= from);
            const texts: string[] = [];
            while (from < row.endOffset) {
              const { values, nextOffset } = await reader.read(bytesOf(name), row, from, bytesMax);
              expect(nextOffset).toBeGreaterThan(from);
              texts.push(...values.map(textOf));
              from = nextOffset;
            }
            expect(texts).toEqual(expected.map(({ text }) => text));
          }
        },
      ),
    ));

  test('takes fewer than 100 fetches for the first page, even if the stream spans 1,000 offset ranges', async () => {
    const log = new MemoryLog(0, 32);
    log.add('a', { op: 'create' });
    for (let count = 0; count < 1000; count += 1) {
      log.add('other', { op: 'create' });
      log.add('a', { op: 'append' }, 'x');
      log.endBatch();
    }
    const { values } = await log.reader().read(bytesOf('a'), log.rows.get('a')!, 0, 1 << 20);
    expect(values).toHaveLength(32);
    expect(log.fetches).toBeLessThan(100);
  });
});

describe('the stream table (one row of state per stream)', () => {
  test('can be rebuilt from the log, and then has the same rows as before', () =>
    fc.assert(
      fc.property(randomLog, (log) => {
        const table = tableOf(log.batches);
        for (const [name, row] of log.rows) expect(table.get(name)).toEqual(row);
        expect([...table.rows.values()].every(isEncodedRow)).toBe(true);
        expect(table.sizeBytes).toBe([...table.rows].flat().join('').length);
      }),
    ));

  test("is restored correctly from a checkpoint whose rows already include some changes made after the checkpoint's offset", () =>
    fc.assert(
      fc.property(
        randomLog,
        fc.nat(),
        fc.iterator(fc.nat(), { minLength: Infinity }),
        (log, at, ahead) => {
          const { batches } = log;
          const checkpoint = at % (batches.length + 1);
          const restored = new StreamTable();
          restored.nextOffset = tableOf(batches.slice(0, checkpoint)).nextOffset;
          for (const name of log.rows.keys()) {
            const end = checkpoint + ((ahead.next().value as number) % 20);
            restored.set(name, tableOf(batches.slice(0, end)).rows.get(name));
          }
          restored.apply(batches);
          expect(restored.rows).toEqual(tableOf(batches).rows);
        },
      ),
    ));

  test('is built from records in the stored format, and ignores unknown or malformed records', () => {
    const builder = new BatchBuilder();
    const add = (header: string, value: string | null = null): void =>
      builder.append({
        key: bytesOf('chat/1'),
        value: value === null ? null : bytesOf(value),
        headers: [{ key: 'stream', value: bytesOf(header) }],
        timestampMs: 1000 + builder.count,
      });
    add('{"op":"create","contentType":"text/plain","ttlSeconds":60,"later":1}', 'a');
    add('{"op":"fork"}');
    add('not JSON');
    add(
      '{"op":"append","close":true,"producer":{"id":"p","epoch":2,"seq":0},"streamSeq":"s","previousSpan":[0,1],"previousSkip":0}',
      'b',
    );
    expect(tableOf([builder.finish()]).rows.get('chat/1')).toBe(
      '1000\n1003\n0\n3\n4\n3\n2\n3\nby-producer\n60\n\ntext/plain\ns\np\n2\n0',
    );
  });
});

describe('the producers of a stream', () => {
  const entriesOf = ({ rows, producers }: StreamTable) =>
    new Map([...rows, ...producers.checkpointEntries()]);

  /** Each step is a batch, which either ends the stream or has requests of 40 producers. */
  function logOf(steps: readonly (number | 'delete' | 'close')[]): Uint8Array[] {
    const log = new MemoryLog(1000, 4);
    for (const [seq, one] of steps.entries()) {
      if (log.rows.get('a') === undefined) log.add('a', { op: 'create' });
      if (one === 'delete' || log.rows.get('a')!.closed !== '') log.add('a', { op: 'delete' });
      else if (one === 'close') log.add('a', { op: 'append', close: true });
      else {
        for (let at = one; at < one + 40; at += 1) {
          log.add('a', { op: 'append', producer: { id: `p/${at}`, epoch: 0, seq } }, 'x');
        }
      }
      log.endBatch();
    }
    return log.batches;
  }

  test('are restored from a checkpoint whose records were written at different times', async () => {
    const anyStep = fc.oneof(
      { arbitrary: fc.constantFrom(0, 40, 80, 120, 160), weight: 8 },
      { arbitrary: fc.constantFrom('delete' as const, 'close' as const), weight: 1 },
    );
    const steps = fc.array(anyStep, { minLength: 6, maxLength: 14 });
    const property = fc.property(
      steps,
      fc.nat(),
      fc.iterator(fc.nat(3), { minLength: Infinity }),
      (all, at, ahead) => {
        const table = new StreamTable();
        const batches = logOf(all);
        const states = batches.map((batch) => (table.apply([batch]), entriesOf(table)));
        const later = states.slice(at % states.length);
        const stored = new Map<string, string>();
        for (const key of new Set(later.flatMap((state) => [...state.keys()]))) {
          const value = later[(ahead.next().value as number) % later.length]!.get(key);
          if (value !== undefined) stored.set(key, value);
        }
        const restored = new StreamTable();
        const nextOffset = endOffsetOf(batches[at % states.length]!);
        loadCheckpoint(restored, { nextOffset, trimmedBefore: 0 }, stored);
        restored.apply(batches);
        expect(entriesOf(restored)).toEqual(entriesOf(table));
        expect(restored.sizeBytes).toBe(table.sizeBytes);
      },
    );
    await fc.assert(property, { numRuns: 40 });
  });

  test('are read from the log if an earlier version stored only the latest 100', () => {
    const batches = logOf(['delete', 0, 40, 80, 120]);
    const table = tableOf(batches);
    const row = table.get('a')!;
    const ids = Array.from({ length: ROW_PRODUCERS_MAX + 1 }, (_, at) => `p/${60 + at}`);
    const stored = encodeRow({ ...row, producers: ids.map((id) => table.producerOf(row, id)!) });
    const restored = new StreamTable();
    loadCheckpoint(restored, table, new Map([['a', stored]]));
    expect(restored.nextOffset).toBe(row.createOffset);
    restored.apply(batches);
    expect(entriesOf(restored)).toEqual(entriesOf(table));
  });
});

describe('the state of a stream', () => {
  test('expires by its age, whatever the wall clock shows', () => {
    for (const row of [createdRow({ ttlSeconds: 60 }), createdRow({ expiresAtMs: 60_000 })]) {
      expect(isExpired(row, { retentionMs: 60_000, ageOf: () => 10_000 })).toBe(false);
      expect(isExpired(row, { retentionMs: -1, ageOf: () => 10_000_000 })).toBe(true);
    }
  });
});

describe('parsing of stream requests', () => {
  const offset = fc.integer({ min: 0, max: 10 ** 15 - 1 });

  test('stream positions sort in the same order as their log offsets, and resolve back to those offsets', () =>
    fc.assert(
      fc.property(offset, offset, (a, b) => {
        const row = { ...createdRow(), createOffset: 0, endOffset: Math.max(a, b) };
        expect(positionAt(row, a) < positionAt(row, b)).toBe(a < b);
        expect(resolvePosition(row, positionAt(row, a))).toBe(a);
      }),
    ));

  test.each([
    ['0000000000000999_0000000000000050', 'gone'],
    ['0000000000001000_0000000000000040', 'gone'],
    ['1000_5', 'invalid'],
    ['', 'invalid'],
  ])(
    'a malformed or outdated stream position ("%s") is rejected with the matching reason (%s)',
    (position, reason) => {
      expect(() => resolvePosition(createdRow(), position)).toThrow(
        expect.objectContaining({ failure: { reason } }),
      );
    },
  );

  test.each(['', '/a', 'a/', 'a//b', '.', 'a/../b', 'a\n', '\ud800', 'é'.repeat(257)])(
    'an invalid stream name (%j) is rejected',
    (name) => expect(() => checkName(name)).toThrow('A stream name must have'),
  );

  test('appended JSON values are read back as one array, with each appended array flattened into its elements', () =>
    fc.assert(
      fc.property(fc.array(fc.json()), fc.constantFrom('', ' \n'), (bodies, space) => {
        const type = 'Application/JSON; charset=utf-8';
        const stored = bodies.map((body) => storedData(type, bytesOf(space + body + space)));
        const joined = joinData(
          type,
          stored.filter(({ length }) => length > 0),
        );
        expect(JSON.parse(textOf(joined))).toEqual(bodies.flatMap((body) => JSON.parse(body)));
      }),
    ));
});
