// Goal: every read of a record gives the same, exact value, or the send or the read is rejected with
// the working form. Method: the real client against a simulated broker, with zod and valibot.
import * as v from 'valibot';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { z } from 'zod';
import type { Topic } from '../../../../src/client/index.ts';
import type { Kafka } from '../../../../src/client/kafka.ts';
import { simulate } from '../../../../src/testing/index.ts';

function withKafka(test: (kafka: Kafka, logs: string[]) => Promise<void>) {
  return simulate({ brokers: 1, seed: 1, topics: { orders: 1 } }, (cluster) => {
    const logs: string[] = [];
    const logCreator = () => (entry: { log: { message: string } }) => logs.push(entry.log.message);
    return test(cluster.kafka({ logLevel: 2, logCreator }), logs);
  });
}

async function read<Value>(topic: Pick<Topic<Value>, 'read'>): Promise<Value[]> {
  const values = [];
  for await (const { value } of topic.read({ until: 'now' })) values.push(value);
  return values;
}

function textOf(kafka: Kafka): Topic<string> {
  return kafka.topic('orders', { codec: { encode: (text: string) => text, decode: String } });
}

let count = 0;
const nextId = (): string => `id-${(count += 1)}`;

describe('defaults', () => {
  it.each([
    ['zod', z.object({ items: z.array(z.object({ id: z.string().default(nextId) })) })],
    ['valibot', v.object({ items: v.array(v.object({ id: v.optional(v.string(), nextId) })) })],
    [
      'async zod',
      z
        .object({ items: z.array(z.object({ id: z.string().default(nextId) })) })
        .refine(async () => true),
    ],
  ])('of %s are stored', (_, schema) =>
    withKafka(async (kafka) => {
      const orders = kafka.topic('orders', { schema });
      const value = { items: [{}, { id: 'mine' }, {}] };
      await Promise.all([orders.send({ value }), orders.send({ value })]);
      await orders.send({ value });
      const values = await read(orders);
      expect(await read(orders)).toEqual(values);
      expect(new Set(values.flatMap(({ items }) => items.map(({ id }) => id))).size).toBe(7);
      expect(await read(kafka.topic('orders'))).toEqual(values);
      expect(value.items[0]).toEqual({});
    }),
  );

  it('are stored although a transform adds a field with the same name elsewhere', () =>
    withKafka(async (kafka) => {
      const schema = z.object({
        customer: z.object({ name: z.string() }).transform((one) => ({ ...one, id: one.name })),
        order: z.object({ id: z.string().default(nextId) }),
      });
      const orders = kafka.topic('orders', { schema });
      await orders.send({ value: { customer: { name: 'Ann' }, order: {} } });
      const { order } = (await read(orders))[0]!;
      expect(await read(kafka.topic('orders'))).toEqual([{ customer: { name: 'Ann' }, order }]);
    }));

  it('are left out if an asynchronous codec rejects them', () =>
    withKafka(async (kafka) => {
      const schema = z.object({ n: z.number(), tags: z.array(z.string()).default([]) });
      const codec = {
        encode: (value: object) =>
          'tags' in value
            ? Promise.reject(new Error('Unknown field.'))
            : Promise.resolve(JSON.stringify(value)),
        decode: (bytes: unknown) => JSON.parse(String(bytes)) as { n: number },
      };
      const orders = kafka.topic('orders', { schema, codec });
      await orders.send({ value: { n: 1 } });
      expect(await read(orders)).toEqual([{ n: 1, tags: [] }]);
    }));

  it('are stored even if two runs of the schema would give the same', () =>
    withKafka(async (kafka) => {
      let nowMs = 5;
      const schema = z.object({ at: z.coerce.date().default(() => new Date(nowMs)) });
      const orders = kafka.topic('orders', { schema });
      await orders.send({ value: {} });
      nowMs = 9;
      expect(await read(orders)).toEqual([{ at: new Date(5) }]);
    }));

  it('are told apart from the results of transforms, which are not stored', () =>
    withKafka(async (kafka, logs) => {
      const cents = z
        .number()
        .default(5)
        .transform((euros) => euros * 100);
      const schema = z
        .strictObject({ id: z.string().default(() => 'x'), tip: cents, ms: z.number() })
        .transform((order) => ({ ...order, at: new Date(order.ms) }));
      const orders = kafka.topic('orders', { schema });
      await orders.send({ value: { ms: 7 } });
      expect(await read(textOf(kafka))).toEqual(['{"ms":7,"id":"x"}']);
      expect(await read(orders)).toEqual([{ id: 'x', tip: 500, ms: 7, at: new Date(7) }]);
      expect(logs).toEqual([]);
    }));

  it('that cannot be stored are rejected', () =>
    withKafka(async (kafka) => {
      const dated = z.object({ at: z.date().default(() => new Date(5)) });
      const sent = kafka.topic('orders', { schema: dated }).send({ value: {} });
      await expect(sent).rejects.toThrow(/field at.*z\.coerce\.date\(\)/);
      const schema = z.object({}).transform(() => ({ id: nextId() }));
      const random = kafka.topic('orders', { schema }).send({ value: {} });
      await expect(random).rejects.toThrow(/field id.*another value on every read/);
    }));
});

describe('what JSON cannot carry', () => {
  it.each([
    [z.date(), new Date(5), 'z.coerce.date()'],
    [v.date(), new Date(5), 'z.coerce.date()'],
    [z.bigint(), 5n, 'z.coerce.bigint()'],
    [z.unknown(), 5n, 'z.coerce.bigint()'],
    [z.coerce.number(), 5n, 'z.coerce.bigint()'],
  ])('is rejected with the working form (%#)', (schema, value, form) =>
    withKafka(async (kafka) => {
      const orders: Topic<unknown> = kafka.topic('orders', { schema });
      await expect(orders.send({ value })).rejects.toThrow(form);
    }),
  );

  it('includes no bigint that the schema converts back', () =>
    withKafka(async (kafka) => {
      const orders = kafka.topic('orders', { schema: z.object({ id: z.coerce.bigint() }) });
      await orders.send({ value: { id: 2n ** 70n + 1n } });
      expect(await read(orders)).toEqual([{ id: 2n ** 70n + 1n }]);
    }));
});

describe("another language's 64-bit integers", () => {
  // The second is also how JavaScript writes 2 ** 60, and so is `nanos`.
  const ids = [9007199254740993n, 1152921504606847000n, -9007199254740993n, 5n];
  const write = (kafka: Kafka) =>
    textOf(kafka).send(
      ids.map((id) => ({ value: `{"id":${id},"s":"\\"${id}","nanos":1798532820968000000}` })),
    );

  it('are exact as bigints, and do not disturb a schema that strips them', () =>
    withKafka(async (kafka) => {
      await write(kafka);
      const rest = z.object({ s: z.string(), nanos: z.number() });
      const others = ids.map((id) => ({ s: `"${id}`, nanos: 1798532820968 * 1e6 }));
      expect(await read(kafka.topic('orders', { schema: rest }))).toEqual(others);
      const schema = rest.extend({ id: z.coerce.bigint() });
      const exact = others.map((one, at) => ({ ...one, id: ids[at] }));
      expect(await read(kafka.topic('orders', { schema }))).toEqual(exact);
    }));

  it('are invalid as numbers, and bigints without a schema', () =>
    withKafka(async (kafka) => {
      await write(kafka);
      const orders = kafka.topic('orders', { schema: z.object({ id: z.number() }) });
      await expect(read(orders)).rejects.toThrow(/offset 0 .*field id.*z\.coerce\.bigint\(\)/);
      expect(await read(kafka.topic('orders'))).toEqual(
        ids.map((id) => ({ id: id === 5n ? 5 : id, s: `"${id}`, nanos: 1798532820968000000n })),
      );
    }));

  it.each([
    ['no schema', undefined],
    ['a loose schema', z.looseObject({})],
    ['a schema with a default', z.looseObject({ tag: z.string().default('a') })],
  ])('are sent on as they were, with %s', (name, schema) =>
    withKafka(async (kafka) => {
      const text = `{"all":[${[...ids, 2n ** 60n, 10n ** 305n + 1n].join()}]}`;
      await textOf(kafka).send({ value: text });
      const orders: Topic<unknown> = kafka.topic('orders', { schema });
      const { all } = (await read(orders))[0] as { all: unknown };
      await orders.send({ value: { all } });
      const sent = name.endsWith('default') ? text.replace('}', ',"tag":"a"}') : text;
      expect(await read(textOf(kafka))).toEqual([text, sent]);
    }),
  );
});

describe('a number', () => {
  it.each([
    ['{"a":[1e400]}', 'a.0'],
    ['-1.5E+400', undefined],
    [`{"a":${'9'.repeat(400)}}`, 'a'],
  ])('that overflows makes the record invalid (%#)', (value, field) =>
    withKafka(async (kafka) => {
      await textOf(kafka).send({ value });
      for (const schema of [undefined, z.unknown()]) {
        const error = { name: 'FlotillaInvalidRecord', offset: '0', field };
        await expect(read(kafka.topic('orders', { schema }))).rejects.toMatchObject(error);
      }
    }),
  );

  it('with a fraction or an exponent is the nearest double, and any double stays one', () =>
    withKafka(async (kafka) => {
      await textOf(kafka).send({
        value: '[12345678901234.567891,9007199254740993.0,1e18,"1e400"]',
      });
      await kafka.topic('orders').send({ value: [2 ** 60, -0, new Date(0)] });
      expect(await read(kafka.topic('orders'))).toEqual([
        [12345678901234.568, 2 ** 53, 1e18, '1e400'],
        [2 ** 60, 0, '1970-01-01T00:00:00.000Z'],
      ]);
    }));
});

it('a text key is read as it was sent, even if it looks like an escaped one', () =>
  withKafka(async (kafka) => {
    const keys = ['a\ufffd', '\ufffd', '\ufffda', '\ufffd€', '\ufffdÿ', '\ufffdï¿½Ã¿', '\ufeffa'];
    await kafka.topic('orders').send(keys.map((key) => ({ key, value: 1 })));
    await using table = kafka.topic('orders').table();
    await table.ready;
    expect([...table.keys()]).toEqual(keys);
    expect(keys.filter((key) => !table.has(key))).toEqual([]);
  }));

it('a record becomes a dead letter although its error has a lone surrogate', () =>
  withKafka(async (kafka) => {
    await kafka.topic('orders').send({ value: 1 });
    const loop = kafka.topic('orders', {
      schema: z.number().refine((n) => n > 1, '\ud83d'),
    });
    await loop.send({ value: 2 });
    const { value: record } = await loop.consume({ groupId: 'g', deadLetters: true }).next();
    expect(record.value).toBe(2);
    await using admin = kafka.admin();
    await admin.connect();
    expect(await admin.listDeadLetters({ groupId: 'g' })).toHaveLength(1);
  }));

describe('a zod schema', () => {
  // Vitest fails the run if a promise is abandoned and rejects.
  it('runs once for each value, so that an outage is only a temporary failure', () =>
    withKafka(async (kafka) => {
      let [calls, isDown] = [0, false];
      const isKnown = async (name: string): Promise<boolean> => {
        calls += 1;
        if (isDown) throw new Error('Down.');
        return name === 'ann';
      };
      const schema = z.object({ customer: z.string().refine(isKnown, 'Unknown.') });
      const orders = kafka.topic('orders', { schema });
      await orders.send({ value: { customer: 'ann' } });
      expect(calls).toBe(1);
      const unknown = { field: 'customer', message: expect.stringContaining('Unknown.') };
      await expect(orders.send({ value: { customer: 'bo' } })).rejects.toMatchObject(unknown);
      isDown = true;
      await expect(read(orders)).rejects.toMatchObject({ retriable: true });
    }));

  it('whose transform throws makes the record invalid', () =>
    withKafka(async (kafka) => {
      await textOf(kafka).send({ value: '{"url":"not a url"}' });
      const schema = z.object({ url: z.string().transform((text) => new URL(text)) });
      const error = { name: 'FlotillaInvalidRecord', offset: '0' };
      await expect(read(kafka.topic('orders', { schema }))).rejects.toMatchObject(error);
    }));
});

describe('a send in a transaction', () => {
  const slow = z.number().refine(async (n) => {
    for (let turn = 0; turn < 100 - n; turn += 1) await Promise.resolve();
    return n >= 0;
  });

  it('is committed in order although it is not awaited, and is gone after an abort', () =>
    withKafka(async (kafka) => {
      const orders = kafka.topic('orders', { schema: slow });
      const producer = kafka.producer({ transactionalId: 't' });
      await producer.connect();
      const aborted = await producer.transaction();
      await orders.send({ value: 9 }, { transaction: aborted });
      await aborted.abort();
      await producer.transaction((transaction) => {
        for (const value of [1, 50, 99]) void orders.send({ value }, { transaction });
      });
      expect(await read(orders)).toEqual([1, 50, 99]);
      await expect(orders.send({ value: 1 }, { transaction: aborted })).rejects.toThrow('ended');
      const transaction = producer as never;
      await expect(orders.send({ value: 1 }, { transaction })).rejects.toThrow('has begun');
    }));

  it('causes no unhandled rejection if it is not awaited and fails', () =>
    withKafka(async (kafka) => {
      const orders = kafka.topic('orders', { schema: slow });
      const producer = kafka.producer({ transactionalId: 't' });
      await producer.connect();
      const unhandled = vi.fn<() => void>();
      process.on('unhandledRejection', unhandled);
      onTestFinished(() => void process.off('unhandledRejection', unhandled));
      const transaction = await producer.transaction();
      for (const value of [1, -1]) void orders.send({ value }, { transaction });
      await transaction.abort();
      expect(await read(orders)).toEqual([]);
      expect(unhandled).not.toHaveBeenCalled();
    }));

  it('prevents the commit if its value is invalid', () =>
    withKafka(async (kafka) => {
      const orders = kafka.topic('orders', { schema: slow });
      const producer = kafka.producer({ transactionalId: 't' });
      await producer.connect();
      const committed = producer.transaction((transaction) => {
        for (const value of [1, -1]) orders.send({ value }, { transaction }).catch(String);
      });
      await expect(committed).rejects.toThrow('Invalid value');
      expect(await read(orders)).toEqual([]);
    }));
});
