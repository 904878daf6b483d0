// Goal: no key, header or JSON value changes between any writer and any reader, or its writer
// refuses it with the cause. Method: generated records and a real cluster. What the readers must get
// is computed here, without the client's codec.
import * as fc from 'fast-check';
import { deepStrictEqual } from 'node:assert';
import { expect, it } from 'vitest';
import type { Kafka, Topic, TopicRecord } from '../../../src/client/index.ts';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';
import { eventually } from '../../support/eventually.ts';
import { eventsOf, httpUrlOf } from '../../support/http-data.ts';
import { jsonClient } from '../../support/json-socket.ts';
import { flotilla } from '../../support/run-command.ts';

const ALL = { until: 'now' } as const;
const TOPICS = { written: 1, forwarded: 1, imported: 1, retried: 1, rows: 3 };

const unit = fc.oneof(
  fc.constantFrom('\ufffd', '\ufeff', '\0', '\n', '"', '\\', '+', '%', 'ÿ', '\u2028'),
  fc.string({ unit: 'binary', maxLength: 1 }),
);
const text = fc.oneof(fc.string({ unit, maxLength: 4 }), fc.constantFrom('__proto__', 'toJSON'));
const bytes = fc.oneof(
  fc.uint8Array({ maxLength: 8 }).map((all) => Buffer.from(all)),
  text.map((one) => Buffer.from(one)),
  // The text that a reader gets for a binary key is a possible key too.
  fc.constant(Buffer.from('\ufffdÿ')),
);
const largeInteger = fc
  .tuple(fc.bigInt({ min: 2n ** 53n, max: 2n ** 80n }), fc.constantFrom(1n, -1n))
  .map(([size, sign]) => size * sign);
const { json } = fc.letrec((tie) => ({
  json: fc.oneof(
    { maxDepth: 3 },
    fc.constantFrom(true, 2 ** 60, 2n ** 60n, 1152921504606847000n, '\ud800'),
    // JSON.stringify writes -0 as 0, which is equal to it.
    fc.double({ noNaN: true, noDefaultInfinity: true }).map((number) => number + 0),
    largeInteger,
    text,
    fc.array(fc.option(tie('json')), { maxLength: 3 }),
    fc.dictionary(text, fc.option(tie('json')), { maxKeys: 3, noNullPrototype: true }),
  ),
}));
const header = fc.oneof(bytes, fc.array(bytes, { minLength: 2, maxLength: 2 }));
const message = fc.record(
  {
    key: bytes,
    value: json,
    headers: fc.dictionary(text, header, { maxKeys: 3, noNullPrototype: true }),
  },
  { noNullPrototype: true },
);
type Message = typeof message extends fc.Arbitrary<infer T> ? T : never;
type Fields = Record<string, unknown>;

/** A large integer has plain digits, and a double of that size has an exponent. */
function print(value: unknown): string {
  if (typeof value === 'bigint') return String(value);
  if (typeof value === 'number' && Math.abs(value) >= 2 ** 53) return value.toExponential();
  if (Array.isArray(value)) return `[${value.map(print).join()}]`;
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  const fields = Object.entries(value).map(([name, one]) => `${print(name)}:${print(one)}`);
  return `{${fields.join()}}`;
}

function lineOf({ key, value, headers }: Message): string {
  const list = Object.entries(headers).flatMap(([name, all]) =>
    [all].flat().map((one) => ({ key: name, valueBase64: one.toString('base64') })),
  );
  const given = typeof value === 'object' ? print(value) : print(print(value));
  return `{"keyBase64":"${key.toString('base64')}","headers":${print(list)},"value":${given}}`;
}

/** One line for each record, sorted, because the writers run at the same time. */
function summary(records: readonly { key: unknown; value: unknown; headers: object }[]): string[] {
  const hex = (one: unknown): string => (one as Buffer).toString('hex');
  const pairs = (headers: object) =>
    Object.entries(headers).map(([name, all]) => print([name, [all].flat().map(hex)]));
  return records
    .map(
      ({ key, value, headers }) =>
        `${hex(key)} ${String(value)} ${pairs(headers).toSorted().join()}`,
    )
    .toSorted();
}

function summaryOfLines(lines: readonly string[]): string[] {
  const bytesOf = (fields: Fields, name: string): Buffer =>
    name in fields
      ? Buffer.from(fields[name] as string)
      : Buffer.from(fields[`${name}Base64`] as string, 'base64');
  const records = lines.filter(Boolean).map((line) => {
    const fields = JSON.parse(line) as Fields & { headers: (Fields & { key: string })[] };
    const headers = Object.create(null) as Record<string, Buffer[]>;
    for (const one of fields.headers) (headers[one.key] ??= []).push(bytesOf(one, 'value'));
    return { key: bytesOf(fields, 'key'), value: bytesOf(fields, 'value'), headers };
  });
  return summary(records);
}

function expected(messages: readonly Message[]): string[] {
  return summary(messages.map((one) => ({ ...one, value: print(one.value) })));
}

async function collect<T>(records: AsyncIterable<T>): Promise<T[]> {
  const all = [];
  for await (const record of records) all.push(record);
  return all;
}

class Routes {
  readonly cluster: TestCluster;
  readonly kafka: Kafka;

  constructor(cluster: TestCluster) {
    this.cluster = cluster;
    this.kafka = cluster.kafka({ logLevel: 0 });
  }

  url(topic: string, query = ''): string {
    return `${httpUrlOf(this.cluster)}/v1/topics/${topic}/records${query}`;
  }

  async command(args: string[], input = ''): Promise<string> {
    const env = { FLOTILLA_BROKERS: this.cluster.url };
    const { code, stdout, stderr } = await flotilla(args, { env, input });
    expect(code, stderr).toBe(0);
    return stdout.toString();
  }

  /** Returns how many writers have written the messages. */
  async write(topic: string, messages: Message[]): Promise<number> {
    const typed = this.kafka.topic(topic);
    const lines = messages.map(lineOf);
    await using producer = this.kafka.producer({ transactionalId: 'writer' });
    await using plain = this.kafka.producer();
    await Promise.all([producer.connect(), plain.connect()]);
    const transaction = await producer.transaction();
    using socket = await jsonClient(this.url(topic).replace('http:', 'ws:'));
    lines.forEach(socket.send);
    const headers = { 'content-type': 'application/x-ndjson' };
    const writers = await Promise.all([
      typed.send(messages),
      typed.schedule(messages, { delay: 0 }),
      typed.send(messages, { transaction }).then(() => transaction.commit()),
      plain.send({ topic, messages: messages.map((one) => ({ ...one, value: print(one.value) })) }),
      fetch(this.url(topic), { method: 'POST', headers, body: lines.join('\n') }),
      eventually(() => expect(socket.frames).toHaveLength(lines.length)),
      this.command(['produce', topic, '--json'], lines.join('\n')),
    ]);
    return writers.length;
  }

  async lines(topic: string, filter = ''): Promise<Record<string, string[]>> {
    const url = this.url(topic, `?since=beginning&until=now${filter}`);
    const stream = await fetch(url, { headers: { accept: 'text/event-stream' } });
    const events = (await collect(eventsOf(stream))).filter(({ event }) => event === 'message');
    using socket = await jsonClient(url.replace('http:', 'ws:'));
    await socket.closed;
    return {
      http: (await (await fetch(url)).text()).split('\n'),
      sse: events.map(({ data }) => data),
      socket: socket.frames.map((frame) => JSON.stringify(frame)),
    };
  }

  async expectStored(topic: string, messages: readonly Message[]): Promise<void> {
    const wanted = expected(messages);
    const read = async () => summary(await collect(this.kafka.read(topic, ALL)));
    await eventually(async () => expect(await read()).toHaveLength(wanted.length));
    expect(await read()).toEqual(wanted);
    for (const [reader, lines] of Object.entries(await this.lines(topic))) {
      expect(summaryOfLines(lines), reader).toEqual(wanted);
    }
  }
}

type Read = Pick<TopicRecord<unknown>, 'offset' | 'key' | 'value' | 'headers'>;

/** Each record fails once, and a consumer's then fails for good. */
async function expectAfterRetries(kafka: Kafka, topic: Topic<unknown>, first: Read[]) {
  const [retried, worked]: Read[][] = [[], []];
  const consumer = topic.consumer({ groupId: 'g', concurrency: 99, retryLater: { delays: [1] } });
  const worker = topic.worker({ groupId: 'q', retryDelay: () => 0 });
  await Promise.all([
    consumer.run((record) => {
      if (record.attempt > 1) retried!.push(record);
      throw new Error('Declined.');
    }),
    worker.run((job) => (job.attempt > 1 ? worked!.push(job) : job.retry())),
  ]);
  await using admin = kafka.admin();
  await admin.connect();
  const listed = (withRecords: boolean) => admin.listDeadLetters({ groupId: 'g', withRecords });
  await eventually(async () => expect(await listed(false)).toHaveLength(first.length));
  await eventually(() => expect(worked).toHaveLength(first.length));
  await Promise.all([consumer.stop(), worker.stop()]);
  const byOffset = (all: Read[]) =>
    new Map(all.map(({ offset, key, value, headers }) => [offset, [key, value, { ...headers }]]));
  deepStrictEqual(byOffset(retried!), byOffset(first));
  deepStrictEqual(byOffset(worked!), byOffset(first));
  return (await listed(true)).map(({ record }) => ({ ...record!, headers: {} }));
}

async function expectUsableKeys(routes: Routes, messages: Message[]): Promise<void> {
  const rows = routes.kafka.topic('rows', { tombstones: true });
  await rows.send(messages);
  await using table = rows.table();
  await table.ready;
  const last = new Map(messages.map(({ key, value }) => [key.toString('base64'), value]));
  const keys = [...table.keys()];
  expect(keys.map((key) => print(table.get(key))).toSorted()).toEqual(
    [...last.values()].map(print).toSorted(),
  );
  for (const key of keys) {
    const found = await collect(rows.read({ ...ALL, key }));
    expect(new Set(found.map((record) => record.key))).toEqual(new Set([key]));
  }

  const { key } = messages.find((one) => !Buffer.from(String(one.key)).equals(one.key))!;
  const base64 = key.toString('base64');
  const filtered = await routes.lines('rows', `&keyBase64=${encodeURIComponent(base64)}`);
  const printed = await routes.command(['consume', 'rows', '-e', '--json', '--key-base64', base64]);
  for (const lines of [...Object.values(filtered), printed.split('\n')]) {
    expect(summaryOfLines(lines)).toEqual(expected(messages.filter((one) => one.key.equals(key))));
  }

  await rows.schedule({ key, value: 1 }, { delay: '1h' });
  const pending = await fetch(routes.url('rows').replace(/records$/, 'scheduled'));
  expect(await pending.json()).toMatchObject({ records: [{ keyBase64: base64 }] });
  const listed = await routes.command(['scheduled', 'list', 'rows', '--json']);
  expect(JSON.parse(listed)).toMatchObject([{ keyBase64: base64 }]);

  await using producer = routes.kafka.producer();
  await producer.connect();
  const tombstones = keys.map((one) => ({ key: one, value: null }));
  await producer.send({ topic: 'rows', messages: tombstones.splice(0, keys.length / 2) });
  await rows.send(tombstones);
  await table.sync();
  expect(table.size).toBe(0);
  const partitions = new Map<string | null, number>();
  for await (const record of rows.read(ALL)) {
    expect(partitions.get(record.key) ?? record.partition).toBe(record.partition);
    partitions.set(record.key, record.partition);
  }
}

async function expectRefusals(routes: Routes, valid: Message): Promise<void> {
  const typed = routes.kafka.topic('written');
  for (const [change, cause] of [
    [{ key: 'a\ud800' }, /surrogate/],
    [{ headers: { '\ud800': 'a' } }, /surrogate/],
    [{ headers: { a: '\ud800' } }, /surrogate/],
    [{ value: [valid.value, Infinity] }, /field 1: .*Infinity/],
    [{ value: [valid.value, 5n] }, /field 1: .*bigint/],
    [{ value: [valid.value, 10n ** 400n] }, /field 1: .*bigint/],
  ] as const) {
    await expect(typed.send({ ...valid, ...change })).rejects.toThrow(cause);
    await expect(typed.schedule({ ...valid, ...change }, { delay: 0 })).rejects.toThrow(cause);
  }
  for (const change of [{ key: '\ud800' }, { headers: { '\ud800': 'a' } }]) {
    const body = JSON.stringify({ value: 'a', ...change });
    const headers = { 'content-type': 'application/x-ndjson' };
    const response = await fetch(routes.url('written'), { method: 'POST', headers, body });
    expect(await response.text()).toMatch(/INVALID_RECORD.*ud800/);
  }
}

it('keys, headers and JSON values arrive unchanged on every route, or are refused', async () => {
  const batches = fc.array(message, { minLength: 40, maxLength: 40 });
  const property = fc.property(batches, async (messages) => {
    await using cluster = await startCluster({ brokers: 1, topics: TOPICS });
    const routes = new Routes(cluster);
    const { kafka } = routes;
    await expectRefusals(routes, messages[0]!);
    const length = await routes.write('written', messages);
    const written = Array.from({ length }, () => messages).flat();
    await routes.expectStored('written', written);

    const read = await collect(kafka.topic('written').read(ALL));
    const byText = (all: { value: unknown }[]) =>
      new Map(all.map((x) => [print(x.value), x.value]));
    deepStrictEqual(byText(read), byText(messages));
    const forwarded = read.map(({ key, value, headers }) => ({ key, value, headers }));
    await kafka.topic('forwarded').send(forwarded);
    await routes.expectStored('forwarded', written);

    const exported = await routes.command(['consume', 'forwarded', '-e', '--json']);
    await routes.command(['produce', 'imported', '--json'], exported);
    await routes.expectStored('imported', written);

    await expectUsableKeys(routes, messages);
    await kafka.topic('retried').send(messages);
    const first = await collect(kafka.topic('retried').read(ALL));
    const letters = await expectAfterRetries(kafka, kafka.topic('retried'), first);
    expect(summary(letters)).toEqual(expected(messages.map((one) => ({ ...one, headers: {} }))));
  });
  // Each run starts a cluster and five commands, so shrinking would take minutes.
  await fc.assert(property, { numRuns: 1, endOnFailure: true });
});
