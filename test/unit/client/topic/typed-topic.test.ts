// Goal: a typed topic writes only what its readers can decode, reports every invalid record, and
// releases everything when it is closed. Method: the real client against a simulated broker.
import * as v from 'valibot';
import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import type { ClientContext } from '../../../../src/client/client-context.ts';
import { FlotillaInvalidRecord, type Topic } from '../../../../src/client/index.ts';
import type { Kafka } from '../../../../src/client/kafka.ts';
import type { BytesLike } from '../../../../src/client/types.ts';
import { simulate } from '../../../../src/testing/index.ts';
import type { SimulatedCluster } from '../../../../src/testing/simulated-cluster.ts';

const Order = z.object({ item: z.string() });
const ALL = { until: 'now' } as const;

function withKafka(test: (kafka: Kafka, cluster: SimulatedCluster) => Promise<void>) {
  return simulate({ brokers: 1, seed: 1, topics: { orders: 1 } }, (cluster) =>
    test(cluster.kafka(), cluster),
  );
}

async function sendRaw(kafka: Kafka, ...records: [key: string, value: BytesLike | null][]) {
  await using producer = kafka.producer();
  await producer.connect();
  await producer.send({
    topic: 'orders',
    messages: records.map(([key, value]) => ({ key, value })),
  });
}

async function valuesOf<Value>(records: AsyncIterable<{ value: Value }>): Promise<Value[]> {
  const values = [];
  for await (const { value } of records) values.push(value);
  return values;
}

async function stored(kafka: Kafka, topic = 'orders'): Promise<(string | null)[]> {
  return (await valuesOf(kafka.read(topic, ALL))).map((value) => value && String(value));
}

/** A client that counts its sockets. */
function counted(cluster: SimulatedCluster) {
  const { platform } = (cluster.kafka() as unknown as { context: ClientContext }).context;
  const sockets = { opened: 0, open: new Set<object>() };
  const kafka = cluster.kafka({
    createSocket: async (url, signal) => {
      const socket = await platform.createSocket(url, signal);
      const close = socket.close.bind(socket);
      sockets.opened += 1;
      sockets.open.add(socket);
      socket.close = (reason) => (sockets.open.delete(socket), close(reason));
      return socket;
    },
  });
  return { kafka, sockets };
}

describe('values', () => {
  it('are plain JSON on the wire, and come back with their key and position', () =>
    withKafka(async (kafka) => {
      await using orders = kafka.topic('orders', { schema: Order });
      await orders.send([{ value: { item: 'tea' } }]);
      const message = { key: 'änn', value: { item: '\ufffd' }, headers: { a: 'b' }, timestamp: 7 };
      expect(await orders.send(message)).toEqual({ partition: 0, offset: '1' });
      expect(await stored(kafka)).toEqual(['{"item":"tea"}', '{"item":"\ufffd"}']);
      const { value: record } = await orders.read({ since: { 0: 1 } }).next();
      const where = { topic: 'orders', partition: 0, offset: '1' };
      const headers = { a: Buffer.from('b') };
      expect(record).toEqual({ ...message, ...where, headers, timestamp: '7' });
    }));

  it.each([
    ['zod', z.object({ items: z.array(z.object({ price: z.number() })) })],
    ['valibot', v.object({ items: v.array(v.object({ price: v.number() })) })],
    ['async valibot', v.objectAsync({ items: v.array(v.object({ price: v.number() })) })],
  ])('that fail a %s schema are rejected with their field, before connecting', (_, schema) =>
    withKafka(async (_kafka, cluster) => {
      const { kafka, sockets } = counted(cluster);
      await using orders = kafka.topic('orders', { schema });
      const sending = orders.send([
        { value: { items: [] } },
        { value: { items: [{ price: '' as never }] } },
      ]);
      await expect(sending).rejects.toBeInstanceOf(FlotillaInvalidRecord);
      await expect(sending).rejects.toMatchObject({ topic: 'orders', field: 'items.0.price' });
      expect(sockets.opened).toBe(0);

      await sendRaw(kafka, ['a', '{"items":[]}'], ['b', '{"items":[{}]}']);
      await expect(valuesOf(orders.read(ALL))).rejects.toMatchObject({
        message: expect.stringContaining('offset 1 of orders/0, field items.0.price'),
        partition: 0,
        offset: '1',
        field: 'items.0.price',
      });
    }),
  );

  it('are transformed once, by the reader', () =>
    withKafka(async (kafka) => {
      const schema = z.object({ tags: z.string().transform((text) => text.split(',')) });
      await using orders = kafka.topic('orders', { schema });
      await orders.send({ value: { tags: 'a,b' } });
      expect(await valuesOf(orders.read(ALL))).toEqual([{ tags: ['a', 'b'] }]);
    }));

  it('are rejected if they pass the schema only before they are encoded', () =>
    withKafka(async (kafka) => {
      const value = { at: new Date(5) };
      await using strict = kafka.topic('orders', { schema: z.object({ at: z.date() }) });
      await expect(strict.send({ value })).rejects.toMatchObject({ field: 'at' });
      await using coerced = kafka.topic('orders', { schema: z.object({ at: z.coerce.date() }) });
      await coerced.send({ value });
      expect(await valuesOf(coerced.read(ALL))).toEqual([value]);
    }));

  it('are rejected if JSON cannot represent them', () =>
    withKafka(async (kafka) => {
      await using orders = kafka.topic('orders');
      const circular = { a: {} };
      circular.a = circular;
      const cases: [unknown, string | undefined][] = [
        [undefined, undefined],
        [Promise.resolve({}), undefined],
        [Buffer.from('a'), undefined],
        [{ a: { b: 1n } }, 'a.b'],
        [{ a: [1, undefined] }, 'a.1'],
        [{ a: Number.NaN }, 'a'],
        [{ a: new Set([1]) }, 'a'],
        [{ a: () => 1 }, 'a'],
        [{ a: Symbol('a') }, 'a'],
        [circular, 'a'],
        [new Date(Number.NaN), undefined],
        [{ toJSON: () => null }, undefined],
        [{ a: new Date(Number.NaN) }, 'a'],
        [{ a: { toJSON: () => ({ b: Number.NaN }) } }, 'a.b'],
        [{ a: [{ toJSON: () => undefined }] }, 'a.0'],
      ];
      for (const [value, field] of cases) {
        const name = 'FlotillaInvalidRecord';
        await expect(orders.send({ value })).rejects.toMatchObject({ name, field });
      }
      expect(await stored(kafka)).toEqual([]);
      const shared = { c: null };
      const values = [{ a: undefined, b: [shared, shared] }, 0, false, ''];
      const converted = { a: { toJSON: () => null }, b: { toJSON: () => undefined } };
      await orders.send([...values, converted].map((value) => ({ value })));
      expect(await valuesOf(orders.read(ALL))).toEqual([...values, { a: null }]);
    }));

  it.each([
    ['text that is not JSON', 'soup'],
    ['an empty value', ''],
    ['invalid UTF-8', Uint8Array.of(0x22, 0xff, 0x22)],
    ['the JSON text null', 'null'],
    ['a tombstone', null],
  ])('cannot be read from %s', (_, bytes) =>
    withKafka(async (kafka) => {
      await sendRaw(kafka, ['a', bytes]);
      const error = { name: 'FlotillaInvalidRecord', offset: '0' };
      await expect(valuesOf(kafka.topic('orders').read(ALL))).rejects.toMatchObject(error);
    }),
  );

  it('are null only in tombstones, which need the option and a key', () =>
    withKafka(async (kafka) => {
      const tombstone = { key: 'a', value: null };
      await expect(kafka.topic('orders').send(tombstone)).rejects.toThrow('tombstones: true');
      await using orders = kafka.topic('orders', { schema: Order, tombstones: true });
      await expect(orders.send({ value: null })).rejects.toThrow('needs a key');
      await orders.send(tombstone);
      expect(await stored(kafka)).toEqual([null]);
      expect(await valuesOf(orders.read(ALL))).toEqual([null]);
      await sendRaw(kafka, ['a', 'null']);
      await expect(valuesOf(orders.read(ALL))).rejects.toMatchObject({ offset: '1' });
    }));

  it('pass through an asynchronous codec, whose error becomes the cause', () =>
    withKafka(async (kafka) => {
      const codec = {
        encode: async (value: bigint) => String(value),
        decode: async (bytes: Uint8Array) => BigInt(String(bytes)),
      };
      await using orders = kafka.topic('orders', { codec, schema: z.bigint() });
      await orders.send({ value: 2n ** 70n });
      expect(await valuesOf(orders.read(ALL))).toEqual([2n ** 70n]);
      await sendRaw(kafka, ['a', 'soup']);
      const error = { offset: '1', cause: expect.any(SyntaxError) };
      await expect(valuesOf(orders.read(ALL))).rejects.toMatchObject(error);
    }));
});

describe('send', () => {
  it('opens one connection for concurrent first calls, and keeps them in order', () =>
    withKafka(async (_, cluster) => {
      const { kafka, sockets } = counted(cluster);
      await using orders = kafka.topic('orders');
      const message = { value: { n: 0 } };
      const sends = [1, 2, 3].map((n) => orders.send(Object.assign(message, { value: { n } })));
      expect((await Promise.all(sends)).map(({ offset }) => offset)).toEqual(['0', '1', '2']);
      expect(sockets.opened).toBe(1);
      expect(await valuesOf(orders.read(ALL))).toEqual([{ n: 1 }, { n: 2 }, { n: 3 }]);
    }));

  it.each([undefined, z.number()])('copies the bytes of a codec that reuses its buffer', (schema) =>
    withKafka(async (kafka) => {
      const buffer = new Uint8Array(1);
      const codec = {
        encode: (value: number) => buffer.fill(value),
        decode: (bytes: Uint8Array) => bytes[0],
      };
      await using orders = kafka.topic('orders', { codec, schema });
      await Promise.all([1, 2].map((value) => orders.send({ value })));
      await orders.send([{ value: 3 }, { value: 4 }]);
      expect(await valuesOf(orders.read(ALL))).toEqual([1, 2, 3, 4]);
    }),
  );

  it('copies the key and the headers while it connects', () =>
    withKafka(async (kafka) => {
      await using orders = kafka.topic('orders');
      const bytes = Buffer.from('a');
      const headers = Object.assign(Object.create(null) as object, { one: bytes, list: [bytes] });
      const sent = orders.send({ key: bytes, value: 1, headers });
      bytes.write('b');
      headers.list.pop();
      await sent;
      const { value: record } = await orders.read(ALL).next();
      const seen = [record.key, record.headers.one, record.headers.list].map(String);
      expect(seen).toEqual(['a', 'a', 'a']);
    }));

  it('keeps the order if validators finish out of order or fail', () =>
    withKafka(async (kafka, cluster) => {
      const isValid = (ms: number) => cluster.sleep(Math.abs(ms)).then(() => ms > 0);
      const validate = (ms: unknown) =>
        ms === 0
          ? { value: ms }
          : isValid(ms as number).then((is) => (is ? { value: ms } : { issues: [] }));
      const schema = { '~standard': { version: 1 as const, validate } };
      await using orders = kafka.topic('orders', { schema });
      await orders.send({ value: 0 });
      const sends = [900, -1, 0, 50].map((value) => orders.send({ value }).catch(() => undefined));
      await cluster.sleep(100);
      await Promise.all([...sends, orders.send({ value: 0 })]);
      expect(await stored(kafka)).toEqual(['0', '900', '0', '50', '0']);
    }));

  it('shows its caller in the stack trace of a failure', () =>
    withKafka(async (kafka) => {
      await using orders = kafka.topic('orders');
      async function placeOrder(): Promise<void> {
        await orders.send({ value: 'x'.repeat(2_000_000) });
      }
      // The first call waits for the connection.
      for (let call = 0; call < 2; call += 1) {
        const stack = await placeOrder().catch((error: Error) => error.stack);
        expect(stack).toContain('placeOrder');
      }
    }));

  it('connects again after a failed attempt', () =>
    withKafka(async (kafka, cluster) => {
      await using orders = kafka.topic('orders');
      await cluster.kill(1);
      const failed = await Promise.allSettled([1, 2].map((value) => orders.send({ value })));
      expect(failed.map(({ status }) => status)).toEqual(['rejected', 'rejected']);
      await cluster.restart(1);
      await orders.send({ value: 3 });
      expect(await stored(kafka)).toEqual(['3']);
    }));

  it('writes nothing if it is aborted while it connects', () =>
    withKafka(async (_, cluster) => {
      const kafka = cluster.kafka({ retry: { retries: 50 } });
      await using orders = kafka.topic('orders');
      await cluster.kill(1);
      const stop = new AbortController();
      const aborted = orders.send({ value: 1 }, { signal: stop.signal });
      const other = orders.send({ value: 2 });
      await cluster.sleep(100);
      stop.abort(new Error('Enough.'));
      await expect(aborted).rejects.toThrow('Enough.');
      await cluster.restart(1);
      await other;
      expect(await stored(kafka)).toEqual(['2']);
    }));
});

it('schedule validates and encodes its messages, and cancelScheduled removes them', () =>
  withKafka(async (kafka, cluster) => {
    await using orders = kafka.topic('orders', { schema: Order });
    const later = { delay: '5s' } as const;
    await expect(orders.schedule({ value: {} as never }, later)).rejects.toThrow('field item');
    const { ids } = await orders.schedule([{ id: 'a', value: { item: 'cake' } }], later);
    await orders.schedule({ value: { item: 'tea' } }, later);
    expect(await orders.cancelScheduled(ids)).toEqual({ cancelled: ['a'] });
    expect(await stored(kafka)).toEqual([]);
    await cluster.sleep('10s');
    expect(await stored(kafka)).toEqual(['{"item":"tea"}']);
  }));

it('schedule and cancelScheduled copy their arguments while they connect', () =>
  withKafka(async (kafka) => {
    await using first = kafka.topic('orders');
    await using second = kafka.topic('orders');
    const { platform } = (kafka as unknown as { context: ClientContext }).context;
    const at = new Date(platform.clock.now() + 3_600_000);
    const scheduled = first.schedule({ value: 1 }, { at });
    at.setTime(Number.NaN);
    const { ids } = await scheduled;
    const cancelled = second.cancelScheduled(ids);
    const id = ids.pop();
    expect(await cancelled).toEqual({ cancelled: [id] });
  }));

it('a table applies tombstones, and throws for a key only while its latest value is invalid', () =>
  withKafka(async (kafka) => {
    const tea = '{"item":"tea"}';
    await sendRaw(kafka, ['a', 'soup'], ['a', tea], ['b', tea], ['b', null], ['c', '{}']);
    await using orders = kafka.topic('orders', { schema: Order });
    const table = orders.table();
    await table.ready;
    expect([table.get('a'), table.has('b'), table.has('c')]).toEqual([
      { item: 'tea' },
      false,
      true,
    ]);
    expect(() => table.get('c')).toThrow('offset 4 of orders/0, field item');
    expect(() => [...table.values()]).toThrow(FlotillaInvalidRecord);

    const changes = table.changes();
    await orders.send({ key: 'c', value: { item: 'cake' } });
    expect((await changes.next()).value).toEqual({ key: 'c', value: { item: 'cake' } });
    expect(Object.fromEntries(table)).toEqual({ a: { item: 'tea' }, c: { item: 'cake' } });
    await sendRaw(kafka, ['a', '1']);
    await expect(changes.next()).rejects.toMatchObject({ offset: '6' });
  }));

describe('a worker', () => {
  it('gets decoded jobs, retries failed ones, and rejects invalid ones', () =>
    withKafka(async (kafka, cluster) => {
      await sendRaw(kafka, ['a', '{"item":1}'], ['b', '{"item":"tea"}']);
      await using orders = kafka.topic('orders', { schema: Order });
      const worker = orders.worker({ groupId: 'cooks' });
      const seen: string[] = [];
      await worker.run(({ key, value, attempt, signal }) => {
        seen.push(`${key} ${value.item} ${attempt} ${signal.aborted}`);
        if (attempt === 1) throw new Error('Not yet.');
      });
      await cluster.sleep('10s');
      expect(seen).toEqual(['b tea 1 false', 'b tea 2 false']);
      await using letters = kafka.read('dlq.cooks');
      const { value: letter } = await letters.next();
      expect(String(letter.value)).toBe('{"item":1}');
      expect(String(letter.headers['__dlq.errors.message'])).toContain('field item');
    }));

  it('keeps running if stop rejects its options', () =>
    withKafka(async (kafka) => {
      await using orders = kafka.topic('orders');
      const worker = orders.worker({ groupId: 'cooks' });
      await worker.run(String);
      await expect(worker.stop({ graceMs: 'soon' as never })).rejects.toThrow('graceMs');
      await expect(worker.run(String)).rejects.toThrow('already running');
    }));

  it('rejects run and closed if it cannot subscribe', () =>
    withKafka(async (kafka) => {
      const worker = kafka.topic('gone').worker({ groupId: 'g', allowAutoTopicCreation: false });
      const error = { type: 'UNKNOWN_TOPIC_OR_PARTITION' };
      await expect(worker.run(() => undefined)).rejects.toMatchObject(error);
      await expect(worker.closed).rejects.toMatchObject(error);
    }));
});

describe('a codec or validator that fails', () => {
  const outage = new TypeError('Failed to fetch');
  const group = { groupId: 'cooks', fromBeginning: true };

  /** Fails the first time that it sees the value `b`. */
  function failingOnce(fail: () => unknown = () => Promise.reject(outage)) {
    let calls = 0;
    const decode = (value: unknown) =>
      String(value) === 'b' && (calls += 1) === 1 ? fail() : String(value);
    return { encode: String, decode };
  }

  const throwing = (error: Error) => () => {
    throw error;
  };
  const flagged = (retriable: boolean) => Object.assign(new Error('No.'), { retriable });

  it.each([
    ['throws', true, throwing(outage)],
    ['throws with retriable: true', false, throwing(flagged(true))],
    ['rejects', false, () => Promise.reject(outage)],
    ['rejects with retriable: false', true, () => Promise.reject(flagged(false))],
  ])('and %s makes the value invalid: %s', (_, isInvalid, fail) =>
    withKafka(async (kafka) => {
      await sendRaw(kafka, ['b', 'b']);
      const schema = { '~standard': { version: 1, validate: fail as () => never } } as const;
      const name = isInvalid ? 'FlotillaInvalidRecord' : 'KafkaJSError';
      const error = { name, retriable: !isInvalid, cause: expect.any(Error) };
      for (const options of [
        { codec: { encode: fail as () => never, decode: fail } },
        { codec: { encode: String, decode: String }, schema },
      ]) {
        await using orders = kafka.topic('orders', options);
        await expect(orders.send({ value: 'b' })).rejects.toMatchObject(error);
        await expect(valuesOf(orders.read(ALL))).rejects.toMatchObject(error);
      }
    }),
  );

  it('temporarily ends the loop at that record, and writes no dead letter', () =>
    withKafka(async (kafka) => {
      await sendRaw(kafka, ['a', 'a'], ['b', 'b'], ['c', 'c']);
      await using orders = kafka.topic('orders', { codec: failingOnce() });
      const loop = orders.consume({ ...group, deadLetters: true });
      await loop.next();
      await expect(loop.next()).rejects.toMatchObject({
        message: expect.stringContaining('offset 1 of orders/0'),
        cause: outage,
      });
      const next = await orders.consume({ ...group, deadLetters: true }).next();
      expect(next.value).toMatchObject({ offset: '1', value: 'b' });
      expect(await stored(kafka, 'cooks.parked')).toEqual([]);
      expect(await stored(kafka, 'cooks.retry.0ms')).toEqual([]);
    }));

  it('temporarily costs a job one attempt', () =>
    withKafka(async (kafka, cluster) => {
      await sendRaw(kafka, ['b', 'b']);
      await using orders = kafka.topic('orders', { codec: failingOnce() });
      const attempts: number[] = [];
      await orders.worker(group).run(({ attempt }) => attempts.push(attempt));
      await cluster.sleep('10s');
      expect(attempts).toEqual([2]);
    }));

  it('temporarily is retried by a table, until the retries run out', () =>
    withKafka(async (kafka) => {
      await sendRaw(kafka, ['b', 'b']);
      await using table = kafka.topic('orders', { codec: failingOnce() }).table();
      await table.ready;
      expect(table.get('b')).toBe('b');
      const codec = { encode: String, decode: () => Promise.reject(outage) };
      await expect(kafka.topic('orders', { codec }).table().ready).rejects.toThrow(outage.message);
    }));
});

describe('close', () => {
  /** Starts one of everything, and returns promises that resolve when they have ended. */
  function startAll(orders: Topic<unknown>): Promise<unknown>[] {
    const worker = orders.worker({ groupId: 'cooks' });
    return [
      valuesOf(orders.consume({ groupId: 'billing' })),
      valuesOf(orders.read()),
      valuesOf(orders.table().changes()),
      worker.run(() => undefined),
      worker.closed,
    ];
  }

  it.each([0, 1, 2, 3, 5, 8, 20, 10_000])('releases everything %i ms after it was started', (ms) =>
    withKafka(async (_, cluster) => {
      const { kafka, sockets } = counted(cluster);
      const orders = kafka.topic('orders');
      const ended = Promise.all(startAll(orders));
      if (ms > 0) await cluster.sleep(ms);
      const sent = orders.send({ value: 1 });
      await orders.close();
      await Promise.all([ended, sent]);
      await cluster.sleep('10s');
      expect(sockets.open.size).toBe(0);

      await expect(orders.send({ value: 2 })).rejects.toThrow('is closed');
      await expect(orders.consume({ groupId: 'g' }).next()).rejects.toThrow('is closed');
      await expect(orders.read().next()).rejects.toThrow('is closed');
      await expect(orders.worker({ groupId: 'g' }).run(String)).rejects.toThrow('is closed');
      expect(() => orders.table()).toThrow('is closed');
      expect(await stored(kafka)).toEqual(['1']);
    }),
  );

  it('makes a later run fail, and with it the closed promise of the worker', () =>
    withKafka(async (kafka) => {
      const orders = kafka.topic('orders');
      const worker = orders.worker({ groupId: 'cooks' });
      await orders.close();
      await expect(worker.run(String)).rejects.toThrow('is closed');
      await expect(Promise.race([worker.closed, Promise.resolve()])).rejects.toThrow('is closed');
    }));

  it('lets a running job send', () =>
    withKafka(async (kafka, cluster) => {
      const orders = kafka.topic('orders');
      await orders.send({ value: 1 });
      let closing: Promise<void> | undefined;
      await orders.worker({ groupId: 'cooks' }).run(async () => {
        closing = orders.close();
        await cluster.sleep('1s');
        await orders.send({ value: 2 });
      });
      await cluster.until(() => closing !== undefined);
      await closing;
      expect(await stored(kafka)).toEqual(['1', '2']);
    }));

  it('fails a send that cannot connect within the request timeout', () =>
    withKafka(async (_, cluster) => {
      const orders = cluster.kafka({ retry: { retries: 1000 } }).topic('orders');
      await cluster.kill(1);
      const failed = expect(orders.send({ value: 1 })).rejects.toThrow('was closed');
      await Promise.all([orders.close(), failed]);
    }));
});

it('every call rejects unknown and malformed options', () =>
  withKafka(async (kafka) => {
    const orders = kafka.topic('orders');
    const value = 1;
    const calls: [string, () => unknown][] = [
      ['no option "shema"', () => kafka.topic('a', { shema: Order } as never)],
      ['{ schema }', () => kafka.topic('a', Order as never)],
      ['Standard Schema', () => kafka.topic('a', { schema: { type: 'object' } as never })],
      ['encode and decode', () => kafka.topic('a', { codec: JSON as never })],
      ['no option "linger"', () => kafka.topic('a', { producer: { linger: 5 } as never })],
      ['no option "item"', () => orders.send({ item: 'tea' } as never)],
      ['needs an object', () => orders.send('tea' as never)],
      ['no option "delay"', () => orders.send({ value }, { delay: '1h' } as never)],
      ['no option "delay"', () => orders.send({ value, delay: '1h' } as never)],
      ['no option "after"', () => orders.schedule({ value }, { after: '1h' } as never)],
      ['no option "groupID"', () => orders.consume({ groupID: 'g' } as never)],
      ['no option "retrys"', () => orders.consume({ groupId: 'g', retry: { retrys: 1 } as never })],
      ['needs a groupId', () => orders.consume({} as never)],
      ['true or false', () => orders.consume({ groupId: 'g', fromBeginning: 'false' as never })],
      [
        'AbortSignal',
        () => orders.consume({ groupId: 'g', signal: new AbortController() as never }),
      ],
      ['no option "groupId"', () => orders.read({ groupId: 'g' } as never)],
      ['no option "since"', () => orders.table({ since: '1h' } as never)],
      ['no option "retries"', () => orders.worker({ groupId: 'g', retries: 1 } as never)],
    ];
    for (const [text, call] of calls) {
      await expect((async () => call())()).rejects.toMatchObject({
        name: 'KafkaJSNonRetriableError',
        message: expect.stringContaining(text),
      });
    }
  }));

describe('a mistake in a call', () => {
  it.each([
    [{ retries: 3 }, 'did you mean retry: { retries }?'],
    [{ parkIn: 'dead' }, 'did you mean retryLater: { parkIn }?'],
    [{ retryLater: ['1s'] }, "{ delays: ['1s'"],
    [{ retryLater: '1s' }, "{ delays: ['1s'"],
  ])('such as the option %j gets the right form', (options, advice) =>
    withKafka(async (kafka) => {
      const orders = kafka.topic('orders');
      expect(() => orders.consumer({ groupId: 'g', ...(options as object) })).toThrow(advice);
    }),
  );

  it('such as a number for retry gets one warning', () =>
    withKafka(async (_, cluster) => {
      const logs: string[] = [];
      const logCreator = () => (entry: { log: { message: string } }) =>
        void logs.push(entry.log.message);
      const orders = cluster.kafka({ logLevel: 2, logCreator }).topic('orders');
      for (const retry of [0, 1]) orders.consumer({ groupId: 'g', retry: retry as never });
      expect(logs).toEqual([expect.stringContaining('retry: { retries: 3 }')]);
    }));

  it('such as one string of brokers is named', () =>
    withKafka(async (_, cluster) => {
      const kafka = cluster.kafka({ brokers: 'ws://broker-1,ws://broker-2' as never });
      await expect(kafka.topic('orders').send({ value: 1 })).rejects.toThrow('must be an array');
    }));

  it.each(['consumer', 'consume', 'worker'] as const)('such as a handler for %s throws', (call) =>
    withKafka(async (kafka) => {
      const orders = kafka.topic('orders');
      const create = () => Reflect.apply(orders[call], orders, [{ groupId: 'g' }, String]);
      expect(create).toThrow('(options).run(handler)');
    }),
  );
});
