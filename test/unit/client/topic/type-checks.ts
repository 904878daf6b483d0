// Goal: a typed topic infers its types from zod and valibot schemas, and a wrong field does not
// compile. Method: `npm run check` compiles these functions, and fails if a line that expects an
// error has none. They are never called.
import * as v from 'valibot';
import { expectTypeOf } from 'vitest';
import { z } from 'zod';
import type { Kafka, Topic } from '../../../../src/client/index.ts';

const group = { groupId: 'billing' };
const zodOrder = z.object({ item: z.string(), price: z.string().transform(Number) });
const valibotOrder = v.object({
  item: v.string(),
  price: v.pipe(v.string(), v.transform(Number)),
});
type Sent = { item: string; price: string };
type Read = { item: string; price: number };

export async function withZod(kafka: Kafka): Promise<void> {
  const orders = kafka.topic('orders', { schema: zodOrder });
  expectTypeOf(orders).toEqualTypeOf<Topic<Read, Sent>>();
  await orders.send({ key: 'ann', value: { item: 'tea', price: '3' } });
  // @ts-expect-error A field is misspelled.
  await orders.send({ value: { iten: 'tea', price: '3' } });
  // @ts-expect-error `send` takes the schema's input.
  await orders.send([{ value: { item: 'tea', price: 3 } }]);
  // @ts-expect-error A field is missing.
  await orders.schedule({ value: { item: 'tea' } }, { delay: '1h' });
  for await (const { value } of orders.consume(group)) {
    expectTypeOf(value.price).toBeNumber();
    // @ts-expect-error There is no such field.
    void value.iten;
  }
}

export async function withValibot(kafka: Kafka): Promise<void> {
  const orders = kafka.topic('orders', { schema: valibotOrder });
  expectTypeOf(orders).toEqualTypeOf<Topic<Read, Sent>>();
  await orders.send({ key: 'ann', value: { item: 'tea', price: '3' } });
  // @ts-expect-error A field is misspelled.
  await orders.send({ value: { iten: 'tea', price: '3' } });
  // @ts-expect-error `send` takes the schema's input.
  await orders.send([{ value: { item: 'tea', price: 3 } }]);
  // @ts-expect-error A field is missing.
  await orders.schedule({ value: { item: 'tea' } }, { delay: '1h' });
  for await (const { value } of orders.consume(group)) {
    expectTypeOf(value.price).toBeNumber();
    // @ts-expect-error There is no such field.
    void value.iten;
  }
}

export async function allReaders(orders: Topic<Read, Sent>): Promise<void> {
  for await (const { key, value } of orders.read()) {
    expectTypeOf(key).toEqualTypeOf<string | null>();
    expectTypeOf(value).toEqualTypeOf<Read>();
  }
  expectTypeOf(orders.table().get('ann')).toEqualTypeOf<Read | undefined>();
  await orders.worker(group).run(({ value }) => expectTypeOf(value).toEqualTypeOf<Read>());
  // @ts-expect-error The topic has no tombstones.
  await orders.send({ key: 'ann', value: null });
  // @ts-expect-error `consume` needs a group.
  orders.consume({ fromBeginning: true });
}

export function declarations(kafka: Kafka): void {
  expectTypeOf(kafka.topic('orders')).toEqualTypeOf<Topic<unknown>>();
  expectTypeOf(kafka.topic<Read>('orders')).toEqualTypeOf<Topic<Read>>();
  expectTypeOf(kafka.topic<Read>('orders', { tombstones: true })).toEqualTypeOf<
    Topic<Read | null>
  >();
  const compacted = kafka.topic('orders', { schema: valibotOrder, tombstones: true });
  expectTypeOf(compacted).toEqualTypeOf<Topic<Read | null, Sent | null>>();
  expectTypeOf([...compacted.table().values()]).toEqualTypeOf<Read[]>();
  expectTypeOf(compacted.table().keys().toArray()).toEqualTypeOf<string[]>();
  expectTypeOf(compacted.table().values().take(1).toArray()).toEqualTypeOf<Read[]>();
  expectTypeOf(compacted.table().entries().toArray()).toEqualTypeOf<[string, Read][]>();

  const text = { encode: (value: string) => value, decode: String };
  expectTypeOf(kafka.topic('lines', { codec: text })).toEqualTypeOf<Topic<string>>();
  const anything = { encode: (value: unknown) => JSON.stringify(value), decode: (): unknown => 1 };
  const packed = kafka.topic('orders', { schema: zodOrder, codec: anything });
  expectTypeOf(packed).toEqualTypeOf<Topic<Read, Sent>>();
  // @ts-expect-error The codec cannot encode the schema's input.
  kafka.topic('orders', { schema: zodOrder, codec: text });
}

interface Invoice {
  at: Date;
  lines: { due?: Date | null; id: bigint }[];
  pair: [Date, number];
  next?: Invoice;
}

export async function withoutSchema(kafka: Kafka, invoice: Invoice): Promise<void> {
  const invoices = kafka.topic<Invoice>('invoices');
  await invoices.send({ value: invoice });
  for await (const { value } of invoices.read()) {
    expectTypeOf(value.at).toBeString();
    expectTypeOf(value.lines).toEqualTypeOf<{ due?: string | null; id: bigint }[]>();
    expectTypeOf(value.pair).toEqualTypeOf<[string, number]>();
    expectTypeOf(value.next!.at).toBeString();
    await invoices.send({ value });
  }
  const dates = kafka.topic<Date>('dates', { tombstones: true });
  expectTypeOf(dates.table().get('a')).toEqualTypeOf<string | undefined>();
  const codec = { encode: (at: Date) => at.toISOString(), decode: () => new Date() };
  expectTypeOf(kafka.topic<Date>('dates', { codec })).toEqualTypeOf<Topic<Date>>();
}
