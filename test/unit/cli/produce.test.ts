// Goal: lines are written once and in order, however the broker responds. Method: a full `produce`
// run against an in-memory broker with scripted rejections and lost responses.
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { afterEach, expect, test, vi } from 'vitest';
import { SeededRandom } from '../../../src/base/seeded-random.ts';
import { ClusterClient, type Connection } from '../../../src/cli/connect/cluster-client.ts';
import { runProduce, type ProduceOptions } from '../../../src/cli/produce/run.ts';
import { systemClock } from '../../../src/client/system-clock.ts';
import type { KafkaConfig } from '../../../src/client/types/config.ts';
import type { Clock } from '../../../src/platform/clock.ts';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import { partitionForKey } from '../../../src/record/murmur2.ts';
import { MemoryBroker, type Step } from './memory-broker.ts';
import { kafkaOf } from './memory-socket.ts';
import { eventually } from '../../support/eventually.ts';
import { loneRecordBatchBytes, valueBytesMax } from '../../../src/cli/produce/read-input.ts';

const DEFAULTS: ProduceOptions = { acks: -1, batchBytes: 500, lingerMs: 0 };

interface Result {
  readonly exitCode: number;
  readonly said: string;
}

async function produce(
  broker: MemoryBroker,
  input: string | readonly string[],
  options: Partial<ProduceOptions> = {},
  from: 'pipe' | 'file' = 'pipe',
): Promise<Result> {
  const open = () => chunks(typeof input === 'string' ? [input] : input);
  const stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const exitCode = await runProduce({
    ...reaching(broker),
    topic: 'demo',
    options: { ...DEFAULTS, ...options },
    input: open(),
    previewFile: from === 'file' ? open : undefined,
    interrupted: new AbortController().signal,
  });
  return { exitCode, said: stderr.mock.calls.map(([text]) => String(text)).join('') };
}

function reaching(broker: MemoryBroker) {
  const client = new ClusterClient(['ws://memory'], async () => connectionTo(broker));
  return { client, kafka: async () => kafkaOf(broker) };
}

function connectionTo(broker: MemoryBroker): Connection {
  const never = new Promise<string>(() => undefined);
  return Object.assign(broker.api(), {
    url: 'ws://memory',
    closed: never,
    close: async () => undefined,
  });
}

/**
 * Returns a config whose sockets never finish closing. This simulates a hung broker, which does not
 * respond to the close handshake.
 */
function neverClosing(config: KafkaConfig): KafkaConfig {
  const createSocket: KafkaConfig['createSocket'] = async (...asked) =>
    Object.assign(await config.createSocket!(...asked), { close: () => undefined });
  return { ...config, createSocket };
}

async function* chunks(parts: readonly string[]): AsyncGenerator<Uint8Array> {
  for (const part of parts) yield new TextEncoder().encode(part);
}

function numbered(count: number): string[] {
  return Array.from({ length: count }, (_, i) => `record ${i}`);
}

const asInput = (lines: readonly string[]) => lines.map((line) => `${line}\n`).join('');

afterEach(() => {
  vi.restoreAllMocks();
});

test('every input line is written as a record in order, and the summary shows the record count, size and offsets', async () => {
  const broker = new MemoryBroker();
  const lines = numbered(1000);
  const { exitCode, said } = await produce(broker, asInput(lines));
  expect(broker.values()).toEqual(lines);
  expect(broker.requests.length).toBeGreaterThan(10);
  expect(broker.inFlightMost).toBe(2);
  expect(exitCode).toBe(0);
  expect(said).toMatch(
    /^1,000 records, 9\.9 kB in .*synced on a majority; demo\/0: offsets 0 to 999\n$/,
  );
});

test('empty lines are written, with one warning that names the first', async () => {
  const { exitCode, said } = await produce(new MemoryBroker(), '{}\n\n{}\n\n');
  expect(exitCode).toBe(0);
  expect(said.match(/Line \d is empty/g)).toEqual(['Line 2 is empty']);
  expect(said).toContain('4 records');
});

test.each([
  ['a\rb\r', true],
  ['a\rb\n', false],
  ['a\r', false],
])('input %j gets the warning about lone carriage returns: %s', async (input, warns) => {
  const { said } = await produce(new MemoryBroker(), input);
  expect(said.includes('carriage returns but no line feeds')).toBe(warns);
});

test('empty input produces no records', async () => {
  const broker = new MemoryBroker();
  const { exitCode, said } = await produce(broker, '');
  expect(broker.requests).toEqual([]);
  expect(exitCode).toBe(0);
  expect(said).toMatch(/^0 records/);
});

test('a batch whose response is lost is written once', async () => {
  const broker = new MemoryBroker({ steps: [{ kind: 'write-and-lose-answer' }] });
  const lines = numbered(300);
  const { said } = await produce(broker, asInput(lines));
  expect(broker.values()).toEqual(lines);
  expect(said).toContain('offsets 0 to 299');
});

test('with acks=1, a batch whose response is lost is written only once', async () => {
  const broker = new MemoryBroker({ steps: [{ kind: 'write-and-lose-answer' }] });
  const lines = numbered(300);
  const { said } = await produce(broker, asInput(lines), { acks: 1 });
  expect(broker.values()).toEqual(lines);
  expect(said).toContain('offsets 0 to 299');
});

test('with acks=1, the produce command continues after the leader loses acknowledged records', async () => {
  const broker = new MemoryBroker({
    steps: [{ kind: 'write' }, { kind: 'write-and-forget' }, { kind: 'lose-request' }],
  });
  const lines = numbered(300);
  const { exitCode } = await produce(broker, asInput(lines), { acks: 1 });
  const written = broker.values();
  expect(written.length).toBeLessThan(300);
  expect(written).toEqual(lines.filter((line) => written.includes(line)));
  expect(written.at(-1)).toBe('record 299');
  expect(exitCode).toBe(0);
});

test('a batch whose request was lost is resent before later batches', async () => {
  const broker = new MemoryBroker({ steps: [{ kind: 'write' }, { kind: 'lose-request' }] });
  const lines = numbered(300);
  await produce(broker, asInput(lines));
  expect(broker.values()).toEqual(lines);
});

test('the produce command retries after retriable errors, and writes the records in their original order', async () => {
  const refusals: Step[] = [
    { kind: 'refuse', error: 'NOT_LEADER_OR_FOLLOWER' },
    { kind: 'write' },
    { kind: 'refuse', error: 'LEADER_NOT_AVAILABLE' },
    { kind: 'refuse', error: 'NOT_ENOUGH_REPLICAS' },
  ];
  const broker = new MemoryBroker({ steps: refusals });
  const lines = numbered(300);
  const { exitCode } = await produce(broker, asInput(lines));
  expect(broker.values()).toEqual(lines);
  expect(exitCode).toBe(0);
});

test('a batch that was queued for a long time still gets all its retries', async () => {
  const broker = new MemoryBroker({
    steps: [
      { kind: 'write' },
      { kind: 'write' },
      { kind: 'refuse', error: 'LEADER_NOT_AVAILABLE' },
    ],
  });
  const write = broker.produce.bind(broker);
  let waitedMs = 0;
  vi.spyOn(broker, 'produce').mockImplementation((request) => {
    if (broker.requests.length === 1) waitedMs = 10 * 60_000;
    return write(request);
  });
  const clock = { ...systemClock, monotonic: () => systemClock.monotonic() + waitedMs };
  vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const lines = numbered(300);
  const exitCode = await runProduce({
    ...reaching(broker),
    kafka: async () => ({ ...kafkaOf(broker), clock }),
    topic: 'demo',
    options: DEFAULTS,
    input: chunks([asInput(lines)]),
    interrupted: new AbortController().signal,
  });
  expect(broker.values()).toEqual(lines);
  expect(exitCode).toBe(0);
});

test('flotilla produce writes each of 500 identical lines exactly once, even if one response and one request are lost', async () => {
  const broker = new MemoryBroker({
    steps: [{ kind: 'write' }, { kind: 'write-and-lose-answer' }, { kind: 'lose-request' }],
  });
  await produce(broker, '\n'.repeat(500));
  expect(broker.values()).toHaveLength(500);
});

test('a permanently rejected batch is reported with its line numbers, and the command continues', async () => {
  const broker = new MemoryBroker({ steps: [{ kind: 'refuse', error: 'INVALID_RECORD' }] });
  const { exitCode, said } = await produce(
    broker,
    numbered(200).map((line) => `${line}\n`),
  );
  expect(exitCode).toBe(1);
  expect(said).toMatch(/rejected: A record does not meet/);
  expect(broker.values().at(-1)).toBe('record 199');
});

test('the command stops after a batch with an unknown outcome, and does not write later batches', async () => {
  const broker = new MemoryBroker({
    steps: [{ kind: 'write-and-lose-answer' }, { kind: 'refuse', error: 'INVALID_RECORD' }],
  });
  const run = produce(broker, asInput(numbered(5)), { batchBytes: 2000 });
  await expect(run).rejects.toThrow(
    '5 records for demo/0 (lines 1 to 5) could not be delivered; they may or may not have been written (A record does not meet the requirements of the topic)',
  );
});

test('an oversized line is reported with its line number and size, and the command continues', async () => {
  const broker = new MemoryBroker();
  const { exitCode, said } = await produce(broker, `a\n${'x'.repeat(2000)}\nb`);
  expect(broker.values()).toEqual(['a', 'b']);
  expect(exitCode).toBe(1);
  const limit = valueBytesMax(undefined, 2000);
  expect(said).toContain(`Line 2: MESSAGE_TOO_LARGE: it has 2000 bytes; the limit is ${limit}.`);
  expect(said).toContain('1 not written');
});

test('an oversized line gets the command that raises the limit, once for each size that is needed', async () => {
  const input = [2e6, 2e6, 9e6, 3e6, 7e7].map((bytes) => `${'x'.repeat(bytes)}\n`);
  const { said } = await produce(new MemoryBroker(), input);
  expect(said.split('\n').filter((line) => line.includes('max.message.bytes'))).toEqual([
    expect.stringMatching(
      /raise the topic's .*: npx flotilla topic config demo --set max.message.bytes=2MiB$/,
    ),
    expect.stringMatching(/frame.max.bytes .* --set max.message.bytes=9MiB$/),
    expect.stringContaining('must be below 64 MiB'),
  ]);
});

test('--stop-on-error stops at the first error, and earlier lines are delivered', async () => {
  const broker = new MemoryBroker();
  const input = ['a\n', `${'x'.repeat(2000)}\n`, 'b\n', 'c\n'];
  const { exitCode } = await produce(broker, input, { stopOnError: true });
  expect(broker.values()).toEqual(['a']);
  expect(exitCode).toBe(1);
});

test('the longest allowed line produces a batch of exactly the maximum size', async () => {
  const broker = new MemoryBroker();
  const line = 'x'.repeat(valueBytesMax(undefined, 2000));
  await produce(broker, line);
  expect(broker.values()).toEqual([line]);
  expect(broker.requests.at(0)?.records).toHaveLength(2000);
});

test('loneRecordBatchBytes returns the exact encoded size of a batch with one record', () => {
  for (const key of [null, new Uint8Array(0), new Uint8Array(63), new Uint8Array(64)]) {
    for (const size of [0, 1, 63, 64, 100, 8000, 8191, 8192, 200_000]) {
      const builder = new BatchBuilder();
      builder.append({ key, value: new Uint8Array(size), timestampMs: 1_700_000_000_000 });
      expect(loneRecordBatchBytes(key?.length, size)).toBe(builder.finish().length);
    }
  }
});

test('with JSON input, each line specifies the value, key and partition of a record, and invalid lines are reported', async () => {
  const broker = new MemoryBroker({ partitionCount: 3 });
  const lines = [
    '{"value":"a","partition":2}',
    '',
    'a',
    '{"value":"b","partition":3}',
    '{"value":"c","key":"abc"}\r',
  ];
  const { exitCode, said } = await produce(broker, lines.join('\n'), { format: 'json' });
  expect([0, 1, 2].map((partition) => broker.values(partition))).toEqual([['c'], [], ['a']]);
  expect(exitCode).toBe(1);
  expect(said).toContain('Line 3: it is not JSON (');
  expect(said).toContain('Line 4: it names partition 3, but the last partition is 2;');
  expect(said).toMatch(/^2 records, 2 B .*; 2 not written$/m);
  await expect(produce(broker, '', { format: 'json', key: 'k' })).rejects.toThrow(
    'cannot be combined',
  );
});

/** A line as `consume --json` and the console write it. */
const exported = (offset: number, fields: object = {}): string =>
  `${JSON.stringify({ topic: 'old', partition: 0, offset, key: `k${offset}`, value: `${offset}`, ...fields })}\n`;

const MISFITS = [
  ['partition', { partition: 5 }, {}, '--repartition'],
  ['size', { value: 'x'.repeat(5000) }, {}, '--set max.message.bytes=1MiB'],
  [
    'missing key',
    { key: null },
    { 'cleanup.policy': 'compact' },
    "jq -c 'select(.key // .keyBase64)'",
  ],
  ['age', { timestampMs: 5 }, { 'message.timestamp.before.max.ms': '60000' }, 'before.max.ms='],
  ['time', { timestampMs: 1e14 }, { 'message.timestamp.after.max.ms': '60000' }, 'after.max.ms='],
] as const;

test.each(MISFITS)(
  'nothing of an export is written if the %s of its last record does not fit the topic',
  async (_what, fields, configs, advice) => {
    for (const from of ['file', 'pipe'] as const) {
      const broker = new MemoryBroker();
      const described = { 'max.message.bytes': '2000', ...configs };
      vi.spyOn(broker, 'describeTopicConfig').mockResolvedValue(
        Object.entries(described).map(([name, value]) => ({ name, value })),
      );
      const lines = [exported(0), exported(1), exported(2, fields).trimEnd()];
      await expect(produce(broker, lines, { format: 'json' }, from)).rejects.toMatchObject({
        message: expect.stringMatching(/^Line 3 .* Nothing was sent\.$/) as string,
        next: expect.stringContaining(advice) as string,
      });
      expect(broker.values()).toEqual([]);
    }
  },
);

test.each([
  '{"key":"k","value":"v", "partition" : 0.5e1}',
  '{"key":"k","value":"v","p\\u0061rtition":5}',
  '{"key":"k","value":{"partition":0},"partition":0,"partition":5}',
  '{"value":{"key":"k"}}',
  '{"value":"v","headers":[{"key":"k"}]}',
  '{"key":"k","value":"v","key" : null}',
])('the check of an import finds the misfit in %s, but none inside a value', async (misfit) => {
  const broker = new MemoryBroker();
  vi.spyOn(broker, 'describeTopicConfig').mockResolvedValue([
    { name: 'cleanup.policy', value: 'compact' },
  ]);
  const lines = ['{"value":{"partition":9,"key":null},"key":"k"}\n', misfit];
  await expect(produce(broker, lines, { format: 'json' }, 'file')).rejects.toThrow(
    /^Line 2 does not fit/,
  );
  expect(broker.values()).toEqual([]);
});

test.each(['file', 'pipe'] as const)(
  'with --repartition, an export of six partitions fits into two, by key (from a %s)',
  async (from) => {
    const broker = new MemoryBroker({ partitionCount: 2 });
    const offsets = Array.from({ length: 30 }, (_, offset) => offset);
    const lines = offsets.map((offset) => exported(offset, { partition: offset % 6 }));
    const { exitCode } = await produce(broker, lines, { format: 'json', repartition: true }, from);
    expect(exitCode).toBe(0);
    for (const partition of [0, 1]) {
      const own = offsets.filter((at) => partitionForKey(Buffer.from(`k${at}`), 2) === partition);
      expect(broker.values(partition)).toEqual(own.map(String));
    }
  },
);

test('an export that fits only after compression is written', async () => {
  const broker = new MemoryBroker();
  const line = exported(0, { value: 'x'.repeat(5000) });
  const { said } = await produce(broker, line, { format: 'json', compression: 'gzip' }, 'file');
  expect(said).toContain('1 record, ');
});

test('the records of an export are written although its pipe stays open', async () => {
  const broker = new MemoryBroker();
  async function* following(): AsyncGenerator<Uint8Array> {
    yield Buffer.from(exported(0));
    await expect.poll(() => broker.values()).toEqual(['0']);
    yield Buffer.from(exported(1));
  }
  vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  await runProduce({
    ...reaching(broker),
    topic: 'demo',
    options: { ...DEFAULTS, format: 'json' },
    input: following(),
    interrupted: new AbortController().signal,
  });
  expect(broker.values()).toEqual(['0', '1']);
});

test('Ctrl-C does not drop the records of a pipe that were held back for the check', async () => {
  const broker = new MemoryBroker();
  const stop = new AbortController();
  async function* following(): AsyncGenerator<Uint8Array> {
    yield Buffer.from(exported(0));
    yield Buffer.from(exported(1) + exported(2).slice(0, 20));
    stop.abort();
    await new Promise(() => undefined);
  }
  vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const exitCode = await runProduce({
    ...reaching(broker),
    topic: 'demo',
    options: { ...DEFAULTS, format: 'json' },
    input: following(),
    interrupted: stop.signal,
  }).catch(() => undefined);
  expect(broker.values()).toEqual(['0', '1']);
  expect(exitCode).toBe(130);
});

test('a JSON record that exceeds the batch size limit is accepted if it fits after compression', async () => {
  const broker = new MemoryBroker();
  const random = new SeededRandom(1);
  const noise = Buffer.from(Array.from({ length: 5000 }, () => random.uint32() & 0xff));
  const valueBase64 = noise.toString('base64');
  const input = `{"value":"${'x'.repeat(5000)}"}\n${JSON.stringify({ valueBase64 })}`;
  const plain = await produce(broker, input, { format: 'json' });
  expect(plain.said).toMatch(/Line 1: MESSAGE_TOO_LARGE: it has 50\d\d bytes.*2000/);
  const packed = await produce(broker, input, { format: 'json', compression: 'gzip' });
  expect(packed.said).toMatch(/Line 2: rejected: MESSAGE_TOO_LARGE: .* after compression/);
  expect(packed.said).toContain('1 record, ');
  for (const { said } of [plain, packed]) expect(said).toContain('--set max.message.bytes=1MiB');
});

test('an error that affects every line is printed for the first few lines only, and the summary shows the total', async () => {
  const { said } = await produce(new MemoryBroker(), 'no JSON\n'.repeat(5000), { format: 'json' });
  expect(said.split('\n').length).toBeLessThan(30);
  expect(said).toContain('from now on, they are only counted');
  expect(said).toContain('5,000 not written');
});

test('input chunks can be garbage collected once their records are delivered, so memory use does not grow with the size of the input', async () => {
  setFlagsFromString('--expose_gc');
  const collect = runInNewContext('gc') as () => void;
  const read: WeakRef<Uint8Array>[] = [];
  let alive = Number.NaN;
  async function* long(): AsyncGenerator<Uint8Array> {
    for (let i = 0; i < 200; i += 1) {
      const chunk = new TextEncoder().encode(`${'x'.repeat(1000)}\n`.repeat(10));
      read.push(new WeakRef(chunk));
      yield chunk;
    }
    // Wait for the next event loop turn, because a WeakRef keeps its target alive until the end of
    // the turn in which it was created.
    await new Promise((resolve) => setImmediate(resolve));
    collect();
    alive = read.filter((one) => one.deref() !== undefined).length;
  }
  vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const broker = new MemoryBroker();
  await runProduce({
    ...reaching(broker),
    topic: 'demo',
    options: DEFAULTS,
    input: long(),
    interrupted: new AbortController().signal,
  });
  expect(broker.values()).toHaveLength(2000);
  expect(alive).toBeLessThan(20);
});

test('records without a key go to all partitions, in order within each', async () => {
  const broker = new MemoryBroker({ partitionCount: 3 });
  const lines = numbered(1000);
  await produce(broker, asInput(lines));
  const perPartition = [0, 1, 2].map((partition) => broker.values(partition));
  for (const values of perPartition) {
    expect(values.length).toBeGreaterThan(100);
    const numbers = values.map((value) => Number(value.split(' ')[1]));
    expect(numbers).toEqual([...numbers].sort((a, b) => a - b));
  }
  expect(perPartition.flat().sort()).toEqual([...lines].sort());
});

test('the key determines the partition, unless -p is given', async () => {
  const keyed = new MemoryBroker({ partitionCount: 3 });
  await produce(keyed, asInput(numbered(300)), { key: 'abc' });
  expect(keyed.values(479_470_107 % 3)).toHaveLength(300);
  const fixed = new MemoryBroker({ partitionCount: 3 });
  await produce(fixed, 'a\n', { key: 'abc', partition: 2 });
  expect(fixed.values(2)).toEqual(['a']);
});

test('with acks=0 no record is reported as acknowledged', async () => {
  const { said } = await produce(new MemoryBroker(), 'a\n', { acks: 0 });
  expect(said).toMatch(/^1 record, .*sent without acknowledgement\n$/);
});

test('with acks=0 a rejected or unsent batch does not count as sent', async () => {
  const broker = new MemoryBroker({ steps: [{ kind: 'refuse', error: 'INVALID_RECORD' }] });
  const refused = await produce(broker, 'a\n', { acks: 0 });
  expect(refused.said).toMatch(/^Line 1: rejected: .*\n0 records, .*; 1 not written\n$/);
  expect(refused.exitCode).toBe(1);
  const random = new SeededRandom(1);
  const noise = Buffer.from(Array.from({ length: 5000 }, () => random.uint32() & 0xff));
  const input = JSON.stringify({ valueBase64: noise.toString('base64') });
  const large = { acks: 0, format: 'json', compression: 'gzip' } as const;
  const tooLarge = await produce(new MemoryBroker(), input, large);
  expect(tooLarge.said).toMatch(/Line 1: rejected: MESSAGE_TOO_LARGE/);
  expect(tooLarge.exitCode).toBe(1);
});

test('an unknown topic or partition gives a clear error', async () => {
  const broker = new MemoryBroker();
  await expect(produce(broker, '', { partition: 1 })).rejects.toThrow(
    'Topic "demo" has no partition 1; list its partitions with: npx flotilla topic describe demo',
  );
});

test('the command stops if the producer cannot connect', async () => {
  const broker = new MemoryBroker();
  const hurried: Clock = {
    ...systemClock,
    setTimer: (delayMs, callback) => systemClock.setTimer(delayMs / 100, callback),
  };
  const createSocket = () => Promise.reject(new Error('too many connections'));
  const run = runProduce({
    ...reaching(broker),
    kafka: async () => ({ ...kafkaOf(broker), createSocket, clock: hurried }),
    topic: 'demo',
    options: DEFAULTS,
    input: chunks(['a']),
    interrupted: new AbortController().signal,
  });
  await expect(run).rejects.toMatchObject({
    name: 'CliError',
    message: expect.stringContaining('too many connections') as string,
  });
});

test('the command stops reading input when its buffer is full, and reports the number of unacknowledged records if it is then interrupted', async () => {
  const broker = new MemoryBroker();
  let read = 0;
  async function* endless(): AsyncGenerator<Uint8Array> {
    for (; read < 400; read += 1)
      yield new TextEncoder().encode(`${'y'.repeat(1000)}\n`.repeat(100));
  }
  const release = vi
    .spyOn(broker, 'produce')
    .mockImplementation(() => new Promise(() => undefined));
  vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const stop = new AbortController();
  const run = runProduce({
    ...reaching(broker),
    kafka: async () => neverClosing(kafkaOf(broker)),
    topic: 'demo',
    options: DEFAULTS,
    input: endless(),
    interrupted: stop.signal,
  });
  await eventually(() => expect(release).toHaveBeenCalled());
  await eventually(() => expect(read).toBeGreaterThan(150));
  await new Promise((resolve) => setTimeout(resolve, 50));
  // The command may read at most 16 MiB plus one more chunk. `read` counts chunks of 100 KB.
  expect(read).toBeLessThan(175);
  stop.abort();
  await expect(run).rejects.toMatchObject({
    message: expect.stringMatching(/^1\d,\d00 records were not acknowledged/) as string,
    exitCode: 130,
  });
});

test.each([
  ['an array', '\n[\n{"value":"a"},\n{"value":"b"}\n]\n'],
  ['an indented object', '{\n  "value": "a"\n}\n'],
])(
  'JSON input that is not one object per line (here %s) causes a single error, and nothing is sent',
  async (_what, input) => {
    await expect(produce(new MemoryBroker(), input, { format: 'json' })).rejects.toThrow(
      'one JSON object on each line',
    );
  },
);

test('a line without the key separator is rejected, and the other lines are written', async () => {
  const broker = new MemoryBroker();
  const { exitCode, said } = await produce(broker, 'a:1\nb\n:2\nc:\n', { keySeparator: ':' });
  expect(broker.values()).toEqual(['1', '2', '']);
  expect(said).toMatch(/line 2\b.*it has no key separator/i);
  expect(exitCode).toBe(1);
});

test('a line that is too large only with its headers is rejected alone', async () => {
  const broker = new MemoryBroker();
  const header = [{ key: 'trace', value: new Uint8Array(1200) }];
  const { exitCode, said } = await produce(broker, `a\n${'x'.repeat(1200)}\nb\n`, { header });
  expect(broker.values()).toEqual(['a', 'b']);
  expect(said).toMatch(/line 2\b/i);
  expect(exitCode).toBe(1);
});
