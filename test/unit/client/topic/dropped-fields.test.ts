// Goal: a typed write stores no field that the schema hides from its readers, and transforms that
// rename or combine fields still work. Method: the real client against a simulated broker.
import * as v from 'valibot';
import { expect, it } from 'vitest';
import { z } from 'zod';
import type { Topic } from '../../../../src/client/index.ts';
import type { Kafka } from '../../../../src/client/kafka.ts';
import type { StandardSchema, TopicCodec } from '../../../../src/client/topic/types.ts';
import { simulate } from '../../../../src/testing/index.ts';

function withKafka(test: (kafka: Kafka) => Promise<void>) {
  return simulate({ brokers: 1, seed: 1, topics: { users: 1 } }, (cluster) =>
    test(cluster.kafka()),
  );
}

function users(kafka: Kafka, schema: StandardSchema, codec?: TopicCodec): Topic<unknown> {
  return kafka.topic('users', { schema, codec });
}

async function stored(kafka: Kafka): Promise<unknown[]> {
  const values = [];
  for await (const { value } of kafka.topic('users').read({ until: 'now' })) values.push(value);
  return values;
}

type Row = Record<string, unknown>;
let runs = 0;
const User = z.object({ id: z.number() });
const user = { id: 1 };
const row = { id: 1, hash: 'secret' };
const renamed = z.object({ user: User }).transform((x) => ({ customer: x.user }));

it('send, schedule and a transaction name the field and both ways out, and write nothing', () =>
  withKafka(async (kafka) => {
    const topic = users(kafka, User);
    const error = {
      name: 'FlotillaInvalidRecord',
      field: 'hash',
      message: expect.stringMatching(
        /field hash: .*Remove it, or add it to the schema or use a loose/,
      ),
    };
    await expect(topic.send([{ value: user }, { value: row }])).rejects.toMatchObject(error);
    await expect(topic.schedule({ value: row }, { delay: 0 })).rejects.toMatchObject(error);
    await using producer = kafka.producer({ transactionalId: 'signup' });
    await producer.connect();
    const transaction = await producer.transaction();
    await expect(topic.send({ value: row }, { transaction })).rejects.toMatchObject(error);
    await transaction.abort();
    expect(await stored(kafka)).toEqual([]);
  }));

it.each<[string, StandardSchema, valid: unknown, invalid: unknown, field: string]>([
  ['valibot', v.object({ id: v.number() }), user, row, 'hash'],
  ['an asynchronous schema', User.refine(async () => true), user, row, 'hash'],
  [
    'an array',
    z.object({ all: z.array(User) }),
    { all: [user] },
    { all: [user, row] },
    'all.1.hash',
  ],
  ['a record', z.record(z.string(), User), { a: user }, { a: user, b: row }, 'b.hash'],
  ['a tuple', v.tuple([v.number()]), [1], [1, 'secret'], '1'],
  ['null', User, user, { id: 1, hash: null }, 'hash'],
  ['an inherited name', User, user, { id: 1, constructor: 'secret' }, 'constructor'],
  ['toJSON', User, { row, toJSON: () => user }, { toJSON: () => row }, 'hash'],
  ['a renamed object', renamed, { user }, { user: row }, 'user.hash'],
  ['an object that becomes a string', User.transform(({ id }) => `#${id}`), user, row, 'hash'],
  ['a random output', User.transform((x) => ({ id: x.id + ++runs })), user, row, 'hash'],
  ['a loose object', User.loose().transform(({ id }) => ({ id })), user, row, 'hash'],
  [
    'a filtered array',
    z.array(User).transform((all) => all.filter(({ id }) => id > 1)),
    [user],
    [user, row],
    '1.hash',
  ],
  [
    'a step that changes its input',
    z.preprocess((x) => (delete (x as Row)['hash'], x), User.loose()),
    user,
    row,
    'hash',
  ],
  [
    'a union whose other option renames it',
    z.union([
      z.object({ id: z.literal(2), hash: z.string() }).transform((x) => ({ etag: x.hash })),
      User,
    ]),
    { id: 2, hash: 'public' },
    row,
    'hash',
  ],
])('a dropped field is found with %s', (_, schema, valid, invalid, field) =>
  withKafka(async (kafka) => {
    const topic = users(kafka, schema);
    for (let round = 0; round < 2; round += 1) {
      await topic.send({ value: valid });
      await expect(topic.send({ value: invalid })).rejects.toMatchObject({ field });
    }
    expect(JSON.stringify(await stored(kafka))).not.toContain('secret');
  }),
);

const Name = z.object({ first: z.string(), last: z.string().optional() });

it.each<[string, StandardSchema, unknown]>([
  ['keeps unknown fields', User.loose(), row],
  ['renames an object', renamed, { user }],
  ['combines fields', Name.transform((x) => x.first + (x.last ?? '')), { first: 'A', last: '' }],
  ['requires a version', User.extend({ v: z.literal(1) }).transform((x) => x.id), { id: 1, v: 1 }],
  ['renames before it validates', z.preprocess((x) => ({ id: (x as Row)['n'] }), User), { n: 1 }],
  ['reads a flag', z.unknown().transform((x) => (x as Row)['on'] === true), { on: false }],
  [
    'makes a Map',
    z.record(z.string(), User).transform((all) => new Map(Object.entries(all))),
    { a: user, b: user },
  ],
  [
    'renames asynchronously',
    z.unknown().transform(async (x) => ({ text: `${(x as { id: number }).id}` })),
    user,
  ],
])('a schema that %s stores the value as it was given', (_, schema, value) =>
  withKafka(async (kafka) => {
    await users(kafka, schema).send([{ value }, { value }]);
    expect(await stored(kafka)).toEqual([value, value]);
  }),
);

it('a field that is undefined, or that the codec adds or leaves out, is not rejected', () =>
  withKafka(async (kafka) => {
    await users(kafka, User).send({ value: { id: 1, hash: undefined } });
    const decode = (bytes: Uint8Array) => ({ ...JSON.parse(String(bytes)), $type: 'User' });
    const picking = { encode: (value: unknown) => JSON.stringify(value, ['id']), decode };
    await users(kafka, User, picking).send({ value: row });
    const whole = { encode: (value: unknown) => JSON.stringify(value), decode };
    const sent = users(kafka, User, whole).send({ value: row });
    await expect(sent).rejects.toMatchObject({ field: 'hash' });
    expect(await stored(kafka)).toEqual([user, user]);
  }));

it('a field is found although the caller deletes it while the schema runs', () =>
  withKafka(async (kafka) => {
    const value: Row = { ...row };
    const sent = users(
      kafka,
      User.refine(async () => true),
    ).send({ value });
    delete value['hash'];
    await expect(sent).rejects.toMatchObject({ field: 'hash' });
  }));

it('an outage of the schema does not let a field through later', () =>
  withKafka(async (kafka) => {
    let callsLeft = 0;
    const isUp = async () => (callsLeft -= 1) >= 0 || Promise.reject(new Error('Down.'));
    const topic = users(kafka, User.refine(isUp));
    for (const calls of [1, 2]) {
      callsLeft = calls;
      await expect(topic.send({ value: row })).rejects.toMatchObject({ retriable: true });
    }
    callsLeft = Infinity;
    await expect(topic.send({ value: row })).rejects.toMatchObject({ field: 'hash' });
  }));

it('a schema that renames fields runs once for each later value', () =>
  withKafka(async (kafka) => {
    const topic = users(
      kafka,
      renamed.refine(() => (runs += 1)),
    );
    await topic.send({ value: { user } });
    runs = 0;
    await topic.send([{ value: { user: { id: 2 } } }, { value: { user: { id: 3 } } }]);
    expect(runs).toBe(2);
  }));

it('a transform may keep the fields that it reads in private ones', () =>
  withKafka(async (kafka) => {
    class Order {
      readonly #details: unknown;
      constructor(details: unknown) {
        this.#details = details;
      }
      details(): unknown {
        return this.#details;
      }
    }
    const Declared = z.object({ id: z.unknown() }).transform((fields) => new Order(fields));
    const Any = z.record(z.string(), z.unknown()).transform((fields) => [new Order(fields)]);
    await users(kafka, Declared).send({ value: user });
    await users(kafka, Any).send({ value: { name: 'ada' } });
    await expect(users(kafka, Declared).send({ value: row })).rejects.toMatchObject({
      field: 'hash',
    });
    expect(await stored(kafka)).toEqual([user, { name: 'ada' }]);
  }));
