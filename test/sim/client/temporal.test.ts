// Goal: the client takes Temporal values wherever it takes a time or a duration, and names the
// option if one has no fixed meaning. Method: a real client, simulated brokers.
import { expect, it } from 'vitest';
import { simulate } from '../../../src/testing/index.ts';

const HOUR = Temporal.Duration.from({ hours: 1 });

it('takes instants and durations', () =>
  simulate({ topics: { orders: 1 } }, async (cluster) => {
    const orders = cluster.kafka().topic<string>('orders');
    const read = async (options: Parameters<typeof orders.read>[0]) =>
      (await Array.fromAsync(orders.read({ until: 'now', ...options }))).map(({ value }) => value);
    await orders.send({ value: 'now' });
    const [first] = await Array.fromAsync(orders.read({ until: 'now' }));
    const now = Temporal.Instant.fromEpochMilliseconds(Number(first!.timestamp));
    const early = now.subtract({ hours: 3 }).toZonedDateTimeISO('Asia/Tokyo');
    await orders.send({ value: 'early', timestamp: early });
    await orders.schedule({ value: 'at' }, { at: now.add({ hours: 2 }) });
    await orders.schedule({ value: 'delay' }, { delay: HOUR });
    expect(await read({ until: now.subtract(HOUR) })).toEqual(['early']);

    await cluster.advance('90m');
    await cluster.sleep('5s');
    expect(await read({ since: HOUR })).toEqual(['delay']);
    await cluster.advance(HOUR);
    await cluster.sleep('5s');
    expect(await read({ since: now.add({ minutes: 100 }) })).toEqual(['at']);

    const date = Temporal.PlainDate.from('2027-01-01') as never;
    await expect(orders.send({ value: '', timestamp: date })).rejects.toThrow('timestamp');
    await expect(orders.schedule({ value: '' }, { at: date })).rejects.toThrow(/\bat\b/);
    const delay = Temporal.Duration.from({ months: 1 });
    await expect(orders.schedule({ value: '' }, { delay })).rejects.toThrow('delay');
  }));
