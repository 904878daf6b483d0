// Goal: readers get what the schema makes of the value that was sent. Method: generated zod and
// valibot schemas with defaults, transforms and unions, applied by the format of a typed topic.
import * as fc from 'fast-check';
import * as v from 'valibot';
import { expect, it } from 'vitest';
import { z } from 'zod';
import type { ClientContext } from '../../../../src/client/client-context.ts';
import type { FlotillaInvalidRecord } from '../../../../src/client/topic/errors.ts';
import { valueAt } from '../../../../src/client/topic/fields.ts';
import type { StandardSchema, TopicCodec } from '../../../../src/client/topic/types.ts';
import { ValueFormat } from '../../../../src/client/topic/value-format.ts';
import type { KafkaMessage } from '../../../../src/client/types/consumer.ts';

type Row = Record<string, number | undefined>;

function topicWith(schema: StandardSchema, codec?: TopicCodec) {
  const platform = { toBytes: (bytes: Uint8Array) => Buffer.from(bytes) };
  const format = new ValueFormat('t', { schema, codec }, {
    platform,
  } as unknown as ClientContext);
  const send = async (value: unknown) => Buffer.from((await format.encode(value, true))!);
  const read = async (value: Buffer) =>
    (await format.decode(0, { key: null, value } as unknown as KafkaMessage)).value;
  return { send, read };
}

const NAMES = ['v', 'a', 'b'];
const name = fc.constantFrom(...NAMES);
const small = fc.integer({ min: 0, max: 3 });
/** Each field is absent, required, optional or has a default. */
const shape = fc.dictionary(name, fc.oneof(fc.constantFrom('required', 'optional'), small));
const step = fc.record({ version: name, current: small, target: name, isInSet: fc.boolean() });
const plan = fc.record({
  shapes: fc.array(shape, { minLength: 1, maxLength: 2 }),
  before: fc.option(step),
  after: fc.array(step, { maxLength: 2 }),
  place: fc.constantFrom('root', 'field', 'array'),
});
type Plan = typeof plan extends fc.Arbitrary<infer T> ? T : never;
type Step = Plan['after'][number];

/** Converts `target` unless `version` says that the row is current. A Set hides that from JSON. */
const upgrade =
  ({ version, current, target, isInSet }: Step) =>
  (given: unknown): Row => {
    const row = given as Row;
    if (row[version] === current) return isInSet ? ({ ...row, set: new Set([0]) } as never) : row;
    const change = isInSet ? { set: new Set([1]) } : { [target]: (row[target] ?? 1) * 100 };
    return { ...row, ...change, [version]: current } as Row;
  };
const mapValues = <T>(fields: Plan['shapes'][number], map: (kind: string | number) => T) =>
  Object.fromEntries(Object.entries(fields).map(([key, kind]) => [key, map(kind)]));

function zodOf({ shapes, before, after, place }: Plan): StandardSchema {
  const field = (kind: string | number) =>
    typeof kind === 'number'
      ? z.number().default(kind)
      : kind === 'optional'
        ? z.number().optional()
        : z.number();
  let row: z.ZodType = z.union(shapes.map((fields) => z.object(mapValues(fields, field))));
  if (before) row = z.preprocess(upgrade(before), row);
  for (const one of after) row = row.transform(upgrade(one));
  return { root: row, field: z.object({ row }), array: z.array(row) }[place];
}

function valibotOf({ shapes, before, after, place }: Plan): StandardSchema {
  const field = (kind: string | number) =>
    kind === 'required'
      ? v.number()
      : v.optional(v.number(), kind === 'optional' ? undefined : Number(kind));
  let row: v.GenericSchema = v.union(shapes.map((fields) => v.object(mapValues(fields, field))));
  if (before) row = v.pipe(v.unknown(), v.transform(upgrade(before)), row as never);
  for (const one of after) row = v.pipe(row, v.transform(upgrade(one)));
  return { root: row, field: v.object({ row }), array: v.array(row) }[place];
}

it.each([
  ['zod', zodOf],
  ['valibot', valibotOf],
])(
  'what is read equals the result of a generated %s schema for what was sent',
  async (_, schemaOf) => {
    const rows = fc.array(fc.dictionary(name, small, { noNullPrototype: true }), {
      minLength: 1,
      maxLength: 4,
    });
    let withDefaults = 0;
    const property = fc.property(plan, rows, async (chosen, all) => {
      const schema = schemaOf(chosen);
      const { send, read } = topicWith(schema);
      for (const row of all) {
        const value = { root: row, field: { row }, array: [row, ...all] }[chosen.place];
        const result = await schema['~standard'].validate(value);
        if (result.issues) continue;
        const stored = await send(value).catch((error: Error) => {
          expect(error.message).toContain('The schema drops this field');
        });
        if (stored === undefined) continue;
        if (String(stored) !== JSON.stringify(value)) withDefaults += 1;
        expect(await read(stored)).toEqual(result.value);
      }
    });
    await fc.assert(property, { numRuns: 1000 });
    expect(withDefaults).toBeGreaterThan(100);
  },
);

let count = 0;
const id = z.string().default(() => `id-${(count += 1)}`);

it('a default ID is stored beside a version that must not be', async () => {
  const schema = z
    .object({ id, v: z.number().default(1), amount: z.number() })
    .transform((x) => (x.v === 2 ? x : { ...x, v: 2, amount: x.amount * 100 }));
  const { send, read } = topicWith(schema);
  const stored = await send({ amount: 5 });
  expect(JSON.parse(String(stored))).toEqual({ amount: 5, id: expect.any(String) });
  expect(await read(stored)).toMatchObject({ amount: 500, v: 2 });
});

it('a default ID is stored although a transform gives another field a new value on each run', async () => {
  const schema = z
    .object({ id, n: z.number() })
    .transform((x) => ({ ...x, n: x.n + (count += 1) }));
  expect(String(await topicWith(schema).send({ n: 1 }))).toMatch(/^\{"n":1,"id":"id-\d+"\}$/);
});

const now = z.number().default(() => Date.now());
const UNSTABLE = /field at: .*another value on every read/;
const LOSSY: TopicCodec = {
  encode: (value) => JSON.stringify(value),
  decode: (bytes) =>
    JSON.parse(String(bytes), (_, one) => (typeof one === 'number' ? Math.round(one) : one)),
};

it.each<[string, z.ZodType, TopicCodec?]>([
  ['a transformed ID', id.transform((text) => `order-${text}`)],
  ['a transformed time', now.transform((ms) => new Date(ms))],
  ['an ID that a lossy codec cannot store', id, LOSSY],
  ['a time that a lossy codec cannot store', now, LOSSY],
])('%s is rejected each time, unless the value has it', async (_, at, codec) => {
  const { send } = topicWith(z.object({ at, amount: z.number() }), codec);
  for (let n = 0; n < 3; n += 1) await expect(send({ amount: 5.25 })).rejects.toThrow(UNSTABLE);
  const given = { at: at.safeParse(1).success ? 1 : 'a', amount: 5.25 };
  expect(String(await send(given))).toBe(JSON.stringify(given));
});

it('the rejection of a renamed default asks for the field that it comes from', async () => {
  const schema = z
    .object({ event_id: id, n: z.number() })
    .transform(({ event_id, n }) => ({ eventId: event_id, n }));
  const { send } = topicWith(schema);
  await expect(send({ n: 1 })).rejects.toThrow(
    /field eventId: .*Send the field that it comes from/,
  );
  expect(String(await send({ n: 1, event_id: 'a' }))).toBe('{"n":1,"event_id":"a"}');
});

it('a time that a transform derives from the value is accepted', async () => {
  const schema = z.object({ ms: z.number() }).transform(({ ms }) => ({ ms, at: new Date(ms) }));
  const value = { ms: Date.now() };
  expect(String(await topicWith(schema).send(value))).toBe(JSON.stringify(value));
});

class Money {
  readonly #cents: number;
  constructor(cents: number) {
    this.#cents = cents;
  }
  get cents(): number {
    return this.#cents;
  }
}

it.each<[string, (cents: number) => unknown]>([
  ['private fields', (cents) => new Money(cents)],
  ['a function', (cents) => ({ get: () => cents })],
  ['an ArrayBuffer', (cents) => new ArrayBuffer(cents)],
])('beside an object with %s, a default ID is stored and a version is not', async (_, wrap) => {
  const { send } = topicWith(
    versioned.extend({ id }).transform((x) => ({ id: x.id, v: 2, price: wrap(centsOf(x)) })),
  );
  for (let n = 0; n < 3; n += 1) {
    expect(String(await send({ amount: 5 }))).toMatch(/^\{"amount":5,"id":"id-\d+"\}$/);
  }
});

it.each([
  [2024, 2025],
  [20_240_601, 20_250_601],
  ['2024-06-01', '2025-06-01'],
])(
  'beside private fields, default times are stored and the version %s is not',
  async (old, now) => {
    const times = { seconds: 1_735_689_600, text: '2025-01-01T00:00:00Z' };
    const schema = z
      .object({
        v: z.literal([old, now]).default(old),
        seconds: z.number().default(times.seconds),
        text: z.string().default(times.text),
        amount: z.number(),
      })
      .transform((x) => ({ ...x, v: now, price: new Money(x.amount * (x.v === now ? 1 : 100)) }));
    const { send, read } = topicWith(schema);
    for (let n = 0; n < 2; n += 1) {
      const stored = await send({ amount: 5 });
      expect(await read(stored)).toHaveProperty('price.cents', 500);
      expect(JSON.parse(String(stored))).toEqual({ amount: 5, ...times });
    }
  },
);

it('a random transform beside a constant default costs further runs only at first', async () => {
  let runs = 0;
  const { send } = topicWith(
    versioned.extend({ id }).transform((x) => ({ ...x, amount: x.amount + ++runs })),
  );
  await send({ amount: 5 });
  runs = 0;
  expect(String(await send({ amount: 6 }))).toMatch(/^\{"amount":6,"id":"id-\d+"\}$/);
  expect(runs).toBe(2);
});

it('a null is stored as null, whatever the schema makes of it', async () => {
  const reading = z
    .number()
    .nullable()
    .transform((degrees) => degrees ?? 0);
  expect(String(await topicWith(z.array(reading)).send([21, null, 23]))).toBe('[21,null,23]');
  const { send } = topicWith(v.object({ id: v.nullish(v.string(), 'none') }));
  expect(String(await send({ id: null }))).toBe('{"id":null}');
});

it('a null that each reader would replace with its own ID is rejected', async () => {
  const { send } = topicWith(v.object({ at: v.nullish(v.string(), () => `id-${++count}`) }));
  expect(String(await send({}))).toMatch(/^\{"at":"id-\d+"\}$/);
  await expect(send({ at: null })).rejects.toThrow(UNSTABLE);
});

const LEAVES = {
  any: z.unknown().optional(),
  constant: z.unknown().default(7),
  random: z.unknown().default(() => `id-${++count}`),
  object: z.unknown().default(() => ({ a: 1 })),
  fallback: z
    .unknown()
    .optional()
    .transform((given) => given ?? 0),
  truthy: z
    .unknown()
    .optional()
    .transform((given) => given || 'none'),
  caught: z.number().catch(-1),
  text: z.coerce.string(),
  date: z.coerce.date().catch(new Date(0)),
};
/** Applications write steps that change their argument, too. */
const STEPS = {
  none: (row: Row) => row,
  rename: ({ a, ...rest }: Row) => ({ ...rest, b: a }),
  overwriteInPlace: (row: Row) => Object.assign(row, { a: 1 }),
  nestInPlace: (row: Row) => Object.assign(row, { a: {} }),
  deleteInPlace: (row: Row) => (delete row['b'], row),
};
const keyOf = <T extends object>(all: T) => fc.constantFrom(...(Object.keys(all) as (keyof T)[]));
const leafValue = fc.oneof(fc.constantFrom(null, 0, '', false, '5'), fc.jsonValue({ maxDepth: 1 }));

/** A schema, and the values that have its shape. */
type Typed = readonly [z.ZodType, fc.Arbitrary<unknown>];

function typed(depth: number): fc.Arbitrary<Typed> {
  const leaf = keyOf(LEAVES).map((kind): Typed => [LEAVES[kind], leafValue]);
  const inner = depth === 0 ? leaf : fc.oneof(leaf, typed(depth - 1));
  const list = fc.tuple(inner, fc.boolean()).map(([[schema, values], reverses]): Typed => [
    z
      .array(schema)
      .transform((all) => (reverses ? all.toReversed() : all))
      .optional(),
    fc.array(values, { maxLength: 3 }),
  ]);
  const row = fc
    .tuple(inner, inner, leaf, keyOf(STEPS), keyOf(STEPS))
    .map(([a, b, c, before, after]): Typed => [
      z
        .preprocess(STEPS[before], z.looseObject({ a: a[0], b: b[0], c: c[0] }))
        .transform((output) => STEPS[after](output as Row))
        .optional(),
      fc.record({ a: a[1], b: b[1], c: c[1], extra: leafValue }, { requiredKeys: [] }),
    ]);
  return fc.oneof(list, row, row);
}

/** Returns `stored` without the fields of objects that `given` lacks. */
function withoutAdded(stored: unknown, given: unknown): unknown {
  if (!(stored instanceof Object && given instanceof Object)) return stored;
  const inner = (value: unknown, key: PropertyKey) => withoutAdded(value, Reflect.get(given, key));
  if (Array.isArray(stored)) return stored.map(inner);
  const kept = Object.entries(stored).filter(([key]) => Object.hasOwn(given, key));
  return Object.fromEntries(kept.map(([key, value]) => [key, inner(value, key)]));
}

it('send only adds absent fields, and changes no value that the caller gave', async () => {
  const cases = typed(2).chain(([schema, values]) =>
    fc.tuple(
      fc.constant(() => topicWith(schema)),
      fc.array(values, { minLength: 3, maxLength: 3 }),
    ),
  );
  let filled = 0;
  const property = fc.property(cases, async ([topic, values]) => {
    const { send } = topic();
    for (const value of values) {
      let given = JSON.stringify(value);
      const attempt = (): Promise<string> =>
        send(value).then(String, (error: FlotillaInvalidRecord) => {
          expect(error.name).toBe('FlotillaInvalidRecord');
          if (!error.message.includes('The schema drops this field')) return given;
          const path = error.field!.split('.');
          delete (valueAt(value, path.slice(0, -1)) as Row | undefined)?.[path.at(-1)!];
          // The path is ambiguous if a generated name has a dot.
          if (JSON.stringify(value) === given) return given;
          given = JSON.stringify(value);
          return attempt();
        });
      const stored = await attempt();
      expect(JSON.stringify(value)).toBe(given);
      expect(JSON.stringify(withoutAdded(JSON.parse(stored), JSON.parse(given)))).toBe(given);
      if (stored !== given) filled += 1;
    }
  });
  await fc.assert(property, { numRuns: 1000 });
  expect(filled).toBeGreaterThan(100);
});

const versioned = z.object({ v: z.number().default(1), amount: z.number() });
const centsOf = (x: z.output<typeof versioned>): number => x.amount * (x.v === 2 ? 1 : 100);

it('a default ID is stored beside two versions that must not be', async () => {
  const price = versioned.transform((x) => ({ v: 2, amount: centsOf(x) }));
  const { send } = topicWith(z.object({ net: price, tax: price, id }));
  const value = { net: { amount: 5 }, tax: { amount: 1 } };
  expect(JSON.parse(String(await send(value)))).toEqual({ ...value, id: expect.any(String) });
});

it('a default ID does not hide what a version does to a field that depends on both', async () => {
  const schema = z
    .object({ id, v: z.number().default(1) })
    .transform((x) => ({ ...x, v: 2, path: `v${x.v}/${x.id}` }));
  expect(String(await topicWith(schema).send({}))).toMatch(/^\{"id":"id-\d+"\}$/);
});

it('a schema that changes its input in place is applied only once', async () => {
  const toCents = (x: unknown) => Object.assign(x as Row, { amount: (x as Row)['amount']! * 100 });
  const { send } = topicWith(z.preprocess(toCents, z.object({ id, amount: z.number() })));
  for (let n = 0; n < 2; n += 1) {
    expect(String(await send({ amount: 5 }))).toMatch(/^\{"amount":5,"id":"id-\d+"\}$/);
  }
});

it('a clock that ticks between any two runs neither hides an upgrade nor costs the ID', async () => {
  let [runs, tickAt] = [0, 0];
  const schema = versioned
    .extend({ id })
    .transform((x) => ({ ...x, v: 2, amount: centsOf(x) + Number((runs += 1) > tickAt) }));
  const { send } = topicWith(schema);
  for (; tickAt < 30; tickAt += 1) {
    runs = 0;
    expect(String(await send({ amount: 5 }))).toMatch(/^\{"amount":5,"id":"id-\d+"\}$/);
  }
});

it('an upgrade is seen in the getter of a private field', async () => {
  class Price {
    readonly currency = 'EUR';
    readonly #cents: number;
    constructor(cents: number) {
      this.#cents = cents;
    }
    get cents(): number {
      return this.#cents;
    }
  }
  const { send } = topicWith(versioned.transform((x) => ({ v: 2, price: new Price(centsOf(x)) })));
  expect(String(await send({ amount: 5 }))).toBe('{"amount":5}');
});

it('bytes are compared without making a field of each', async () => {
  class Bytes extends Uint8Array {
    override [Symbol.iterator](): never {
      throw new Error('A megabyte would take a second.');
    }
  }
  const schema = versioned
    .extend({ id })
    .transform((x) => ({ id: x.id, v: 2, bytes: new Bytes([0, centsOf(x)]) }));
  const stored = await topicWith(schema).send({ amount: 1 });
  expect(String(stored)).toMatch(/^\{"amount":1,"id":"id-\d+"\}$/);
});

it('a field that differs on each run does not hide an upgrade, nor cost a default time', async () => {
  const schema = versioned
    .extend({ at: z.number().default(() => 1_735_689_600_000) })
    .transform((x) => ({ ...x, v: 2, amount: centsOf(x) + (count += 1) }));
  expect(String(await topicWith(schema).send({ amount: 5 }))).toBe(
    '{"amount":5,"at":1735689600000}',
  );
});

it('a constant default is left out if the codec decodes less than it encodes', async () => {
  const { send } = topicWith(versioned, LOSSY);
  expect(String(await send({ amount: 5 }))).toBe('{"amount":5,"v":1}');
  expect(String(await send({ amount: 5.25 }))).toBe('{"amount":5.25}');
});

it.each([0, 1])('a codec that converts a date stores defaults (nonce step: %i)', async (by) => {
  let nonce = 0;
  const { send } = topicWith(z.object({ id, at: z.string() }), {
    encode: (value) => JSON.stringify([(nonce += by), value]),
    decode: (bytes) => JSON.parse(String(bytes))[1],
  });
  expect(String(await send({ at: new Date(0) }))).toContain('.000Z","id":"id-');
});

const { rawJSON } = JSON as { rawJSON?: (text: string) => unknown };

it.runIf(rawJSON).each(['1.10', '0.12345678901234567890123', '12345678901234567891'])(
  'the raw JSON %s keeps its digits beside a default',
  async (text) => {
    const { send } = topicWith(z.object({ id, raw: z.unknown() }));
    expect(String(await send({ raw: [rawJSON!(text)] }))).toContain(`{"raw":[${text}],"id":"id-`);
  },
);

it('appends the defaults of a zod object without validating its other fields again', async () => {
  let runs = 0;
  const { send } = topicWith(
    z.object({
      a: z
        .number()
        .optional()
        .refine(() => (runs += 1)),
      b: z.string().default('"'),
      c: z.boolean().default(false),
    }),
  );
  expect(String(await send({}))).toBe('{"b":"\\"","c":false}');
  runs = 0;
  expect(String(await send({ a: 1 }))).toBe('{"a":1,"b":"\\"","c":false}');
  expect(runs).toBe(1);
});

it('stores no default that its own field or a check of the object would treat differently', async () => {
  const next = ['ok', 'too long', 'OK'];
  const field = topicWith(
    z.object({
      a: z
        .string()
        .max(2)
        .toLowerCase()
        .default(() => next[0]!),
    }),
  );
  expect(String(await field.send({}))).toBe('{"a":"ok"}');
  while (next.shift() && next.length > 0) expect(String(await field.send({}))).toBe('{}');

  let fallback = 1;
  const whole = z.object({ a: z.number().default(() => fallback) });
  const { send, read } = topicWith(whole.overwrite(({ a }) => ({ a: a * a })));
  expect(await read(await send({}))).toEqual({ a: 1 });
  fallback = 2;
  expect(await read(await send({}))).toEqual({ a: 4 });
});
