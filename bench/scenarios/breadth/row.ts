/** What a row of the benchmark is, and the records that it works on. */
import { z } from 'zod';
import { mapConcurrently } from '../../../src/base/map-concurrently.ts';
import type { Stage } from './stage.ts';

export type Size = 'small' | 'large';
export type Timed = () => Promise<unknown>;

/** The number of operations at each size. Those on records have orders of that size. */
export interface Counts extends Partial<Record<Size, number>> {
  /** What is counted, if it is not records. */
  readonly unit?: string;
}

export interface Row extends Counts {
  readonly name: string;
  readonly yardstick?: string;
  /** Gives the row a new cluster for each round. */
  readonly cluster?: 'plain' | 'tls' | 'archive';
  /** Is not timed, and returns what is. That runs once in each round. */
  prepare(stage: Stage, input: Input): Promise<Timed>;
}

export interface Input {
  readonly count: number;
  readonly description: string;
  /** How many records a batched call takes. */
  readonly perCall: number;
  readonly order: (n: number) => Order;
}

export const MANY: Counts = { small: 100_000, large: 1000 };
export const SOME: Counts = { small: 20_000, large: 500 };
export const FEW: Counts = { small: 5000, large: 250 };

export const Order = z.object({
  id: z.string(),
  customer: z.string(),
  placedAt: z.number(),
  status: z.enum(['new', 'paid']),
  items: z.array(z.object({ sku: z.string(), count: z.number().int(), price: z.number() })),
});
export type Order = z.infer<typeof Order>;

export function inputOf(row: Row, size: Size): Input {
  const count = row[size]!;
  const [length, perCall, bytes] = size === 'small' ? [2, 500, '200 B'] : [500, 5, '23 kB'];
  const order = (n: number): Order => ({
    id: `order-${n}`,
    customer: `customer-${(n * 7919) % 50_000}`,
    placedAt: 1_798_000_000_000 + n * 37,
    status: n % 3 === 0 ? 'paid' : 'new',
    items: Array.from({ length }, (_, item) => ({
      sku: `sku-${(n * 31 + item * 977) % 99_991}`,
      count: 1 + ((n + item) % 4),
      price: ((n * 13 + item) % 9999) / 100,
    })),
  });
  const description = `${count.toLocaleString('en')} ${row.unit ?? `of ${bytes}`}`;
  return { count, description, perCall, order };
}

export function messageOf({ order }: Input, n: number): { key: string; value: string } {
  return { key: `key-${n}`, value: JSON.stringify(order(n)) };
}

export function range(length: number, first = 0): number[] {
  return Array.from({ length }, (_, n) => first + n);
}

/** Passes the numbers below `count` to `call`, in arrays of `perCall`, with `width` calls at a time. */
export function inCalls(
  { count, perCall }: Pick<Input, 'count' | 'perCall'>,
  width: number,
  call: (numbers: number[]) => Promise<unknown>,
): Promise<unknown> {
  return mapConcurrently(range(count / perCall), width, (at) => call(range(perCall, at * perCall)));
}

export function oneByOne(count: number, width: number, call: (n: number) => Promise<unknown>) {
  return mapConcurrently(range(count), width, call);
}

/** `done` resolves when `add` has counted `count` records. */
export function countdown(count: number) {
  const { promise: done, resolve, reject: fail } = Promise.withResolvers<void>();
  const add = (records = 1): void => {
    count -= records;
    if (count <= 0) resolve();
  };
  return { add, done, fail };
}
