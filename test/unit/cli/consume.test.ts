// Goal: `consume` outputs every record once and in order from the requested position, despite
// errors. Method: readers against an in-memory broker with scripted failures.
import { afterEach, expect, test, vi } from 'vitest';
import { RangeReader } from '../../../src/cli/consume/range-reader.ts';
import { compileFormat } from '../../../src/cli/consume/output-formats.ts';
import { RecordOutput } from '../../../src/cli/consume/record-output.ts';
import { resolveRange } from '../../../src/cli/consume/resolve-offset-range.ts';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import { startCluster } from '../../../src/testing/index.ts';
import { contextOf } from '../../../src/client/client-context.ts';
import { nodePlatform } from '../../../src/client/node/node-platform.ts';
import { nodeOf } from '../../support/http-data.ts';
import { MemoryBroker } from './memory-broker.ts';
import { contextFor } from './memory-socket.ts';
import { eventually } from '../../support/eventually.ts';

const DEMO = { topic: 'demo', partition: 0 };

async function filled(count: number, perBatch = 7): Promise<MemoryBroker> {
  const broker = new MemoryBroker();
  const builder = new BatchBuilder();
  for (let i = 0; i < count; i += 1) {
    const value = new TextEncoder().encode(String(i));
    builder.append({ key: null, value, timestampMs: 1_700_000_000_000 });
    if (builder.count === perBatch || i === count - 1) {
      await broker.produce({ ...DEMO, acks: -1, records: builder.finish(), timeoutMs: 1000 });
    }
  }
  return broker;
}

interface Reading {
  readonly text: () => string;
  readonly output: RecordOutput;
  readonly notices: readonly string[];
  readonly stop: AbortController;
  readonly done: Promise<void>;
}

function readerOf(
  broker: MemoryBroker,
  { start, end }: { start: number; end?: number },
  output: RecordOutput,
  printNotice: (line: string) => void,
): RangeReader {
  const ranges = new Map([[0, { start, end: end ?? 0 }]]);
  const exitAtEnd = end !== undefined;
  return new RangeReader(contextFor(broker), {
    topic: 'demo',
    ranges,
    exitAtEnd,
    readUncommitted: false,
    output,
    printNotice,
  });
}

function read(
  broker: MemoryBroker,
  range: { start: number; end?: number },
  recordsMax = Number.POSITIVE_INFINITY,
): Reading {
  let text = '';
  const notices: string[] = [];
  const output = new RecordOutput({
    recordsMax,
    format: compileFormat('%o=%v\\n'),
    write: async (bytes) => {
      text += new TextDecoder().decode(bytes);
    },
  });
  const stop = new AbortController();
  const reader = readerOf(broker, range, output, (line) => void notices.push(line));
  return { text: () => text, output, notices, stop, done: reader.run(stop.signal) };
}

function expected(start: number, end: number): string {
  let text = '';
  for (let i = start; i < end; i += 1) text += `${i}=${i}\n`;
  return text;
}

afterEach(() => {
  vi.restoreAllMocks();
});

test('consuming from any start offset prints exactly the records from that offset onward, even if the offset is in the middle of a batch', async () => {
  const broker = await filled(50);
  for (let start = 0; start <= 50; start += 1) {
    const reading = read(broker, { start, end: 50 });
    await reading.done;
    expect(reading.text()).toBe(expected(start, 50));
  }
});

test('the reader stops in the middle of a batch when it reaches the end offset or the record limit', async () => {
  const broker = await filled(50);
  const toEnd = read(broker, { start: 0, end: 10 });
  await toEnd.done;
  expect(toEnd.text()).toBe(expected(0, 10));
  const counted = read(broker, { start: 3 }, 20);
  await counted.done;
  expect(counted.text()).toBe(expected(3, 23));
});

test('the consume command keeps printing new records until it is aborted', async () => {
  const broker = await filled(5);
  const reading = read(broker, { start: 0 });
  await eventually(() => expect(reading.text()).toBe(expected(0, 5)));
  const builder = new BatchBuilder();
  builder.append({ key: null, value: new TextEncoder().encode('5'), timestampMs: 1 });
  await broker.produce({ ...DEMO, acks: -1, records: builder.finish(), timeoutMs: 1000 });
  await eventually(() => expect(reading.text()).toBe(expected(0, 6)));
  reading.stop.abort();
  await reading.done;
  expect(reading.output.records).toBe(6);
});

test('transient errors cause no lost or duplicate records', async () => {
  const broker = await filled(50);
  broker.fetchErrors = [
    'NETWORK_EXCEPTION',
    'NOT_LEADER_OR_FOLLOWER',
    'LEADER_NOT_AVAILABLE',
    'REQUEST_TIMED_OUT',
  ];
  const reading = read(broker, { start: 0, end: 50 });
  await reading.done;
  expect(reading.text()).toBe(expected(0, 50));
});

test('the consume command prints one notice and skips ahead when retention has deleted all of its unread records, but fails if it has an end', async () => {
  const broker = await filled(7);
  broker.logStartOffset = 7;
  const toEnd = read(broker, { start: 3, end: 7 });
  await expect(toEnd.done).rejects.toThrow('OFFSET_OUT_OF_RANGE: The offsets 3 to 6');
  const following = read(broker, { start: 3 });
  await eventually(() => expect(following.notices).toHaveLength(1));
  const builder = new BatchBuilder();
  builder.append({ key: null, value: new TextEncoder().encode('7'), timestampMs: 1 });
  await broker.produce({ ...DEMO, acks: -1, records: builder.finish(), timeoutMs: 1000 });
  await eventually(() => expect(following.text()).toBe(expected(7, 8)));
  following.stop.abort();
  await following.done;
  const notice = expect.stringContaining('deleted the offsets 3 to 6; reading continues at 7');
  expect([toEnd.text(), toEnd.notices, following.notices]).toEqual(['', [], [notice]]);
});

test('the consume command follows a partition that is added to a topic with one', async () => {
  await using cluster = await startCluster({ brokers: 1, topics: { demo: 1 } });
  const write = async (): Promise<void> => undefined;
  const output = new RecordOutput({ recordsMax: 2, format: compileFormat('%o'), write });
  const done = new RangeReader(contextOf({ brokers: [cluster.url] }, nodePlatform), {
    topic: 'demo',
    ranges: new Map([[0, { start: 0, end: 0 }]]),
    exitAtEnd: false,
    readUncommitted: false,
    output,
    printNotice: () => undefined,
  }).run(new AbortController().signal);
  await cluster.kafka().topic('demo').send({ value: 0 });
  await eventually(() => expect(output.records).toBe(1));
  await nodeOf(cluster).broker.addPartitions('demo', 2);
  await cluster.kafka().topic('demo').send({ value: 1, partition: 1 });
  await cluster.advance('5s');
  await done;
  expect(output.records).toBe(2);
});

test('a permanent error stops the reader', async () => {
  const broker = await filled(5);
  broker.fetchErrors = ['INVALID_REQUEST'];
  await expect(read(broker, { start: 0, end: 5 }).done).rejects.toThrow('is inconsistent');
});

test('the reader stops fetching while its output is blocked', async () => {
  const broker = new MemoryBroker();
  const builder = new BatchBuilder();
  for (let i = 0; i < 100; i += 1) {
    builder.append({ key: null, value: new Uint8Array(100_000), timestampMs: 1 });
    await broker.produce({ ...DEMO, acks: -1, records: builder.finish(), timeoutMs: 1000 });
  }
  const fetch = vi.spyOn(broker, 'fetch');
  let unblock = (): void => undefined;
  const unblocked = new Promise<void>((resolve) => (unblock = resolve));
  const write = vi.fn(() => unblocked);
  const output = new RecordOutput({ recordsMax: Infinity, format: compileFormat('%o'), write });
  const reader = readerOf(broker, { start: 0, end: 100 }, output, () => undefined);
  const done = reader.run(new AbortController().signal);
  await eventually(() => expect(write).toHaveBeenCalled());
  await new Promise((resolve) => setTimeout(resolve, 50));
  expect(Math.max(...fetch.mock.calls.map(([request]) => request.offset))).toBeLessThan(30);
  unblock();
  await done;
  expect(output.records).toBe(100);
});

test.each([
  [{ kind: 'start' }, 0],
  [{ kind: 'end' }, 50],
  [{ kind: 'last', count: 10 }, 40],
  [{ kind: 'last', count: 1000 }, 0],
  [{ kind: 'offset', offset: 17 }, 17],
  [{ kind: 'offset', offset: 50 }, 50],
] as const)('the start option %j makes the reader start at offset %i', async (startAt, start) => {
  const broker = await filled(50);
  expect(await resolveRange(broker.api(), DEMO, startAt)).toEqual({ start, end: 50 });
});

test('an offset beyond the end is rejected with a clear error', async () => {
  const broker = await filled(5);
  await expect(resolveRange(broker.api(), DEMO, { kind: 'offset', offset: 6 })).rejects.toThrow(
    'demo/0 has offsets from 0 up to but not including 5; 6 is out of range.',
  );
});
