// Goal: a live tail shows new records, counts its matches, and survives a leader change.
// Method: real in-process brokers.
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { FlotillaConnection } from '../../../../src/client/connection/node-connection.ts';
import { parseFilter } from '../../../../src/console/messages/filter/parse-filter.ts';
import { LiveTail } from '../../../../src/console/messages/reader/live-tail.ts';
import { RecordQuery } from '../../../../src/console/messages/reader/record-query.ts';
import { retryingSource } from '../../../../src/console/messages/reader/retry-broker-reads.ts';
import { startCluster, type TestCluster } from '../../../../src/testing/index.ts';
import { produceText } from '../../../support/text-records.ts';

let cluster: TestCluster;
let client: FlotillaConnection;

beforeAll(async () => {
  cluster = await startCluster({ topics: { orders: 2, gone: 1 } });
  client = await cluster.client();
});

afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});

interface Tailing {
  readonly done: Promise<void>;
  readonly stop: AbortController;
  /**
   * Collects updates from the live tail until `isEnough` returns true for everything received so
   * far.
   */
  until(isEnough: (all: { values: string[]; skipped: number }) => boolean): Promise<void>;
}

async function follow(
  topic: string,
  options: { filter?: string; rowsMax?: number } = {},
): Promise<Tailing> {
  const { filter = '', rowsMax = 1000 } = options;
  const stop = new AbortController();
  const use = retryingSource(() => Promise.resolve(client), stop.signal);
  const partitions = topic === 'orders' ? [0, 1] : [0];
  const query = await RecordQuery.open(
    { topic, use },
    { filter: parseFilter(filter, 0), partitions },
  );
  const tail = new LiveTail({ query, from: await query.offsetsAt({ kind: 'start' }), rowsMax });
  const values: string[] = [];
  return {
    done: tail.run(stop.signal),
    stop,
    until: async (isEnough) => {
      for (;;) {
        values.push(...tail.take().map(({ value }) => new TextDecoder().decode(value!.bytes)));
        if (isEnough({ values, skipped: query.tally.matches - values.length })) return;
        await new Promise((resolve) => setTimeout(resolve, 10));
      }
    },
  };
}

describe('a live tail', () => {
  it('delivers new records from all partitions across a leader change', async () => {
    const tailing = await follow('orders');
    await produceText(client, 'orders', ['a', 'b'], 0);
    await produceText(client, 'orders', ['c'], 1);
    await tailing.until(({ values }) => values.length === 3);
    const leader = await cluster.leaderOf('orders');
    const [other] = cluster.brokers.filter(({ id }) => id !== leader);
    await client.transferLeadership({ topic: 'orders', partition: 0 }, other!.id as never);
    await produceText(client, 'orders', ['d'], 0);
    await tailing.until(({ values }) => values.toSorted().join('') === 'abcd');
    tailing.stop.abort();
    await tailing.done;
  });

  it('delivers the newest records that match its filter, and reports how many it skipped because of the row limit', async () => {
    const values = Array.from({ length: 500 }, (_, i) => `n${i}`);
    await produceText(client, 'orders', values, 1);
    const few = await follow('orders', { rowsMax: 10, filter: 'n' });
    await few.until(
      (all) => all.values.length + all.skipped === 500 && all.values.includes('n499'),
    );
    few.stop.abort();
    await few.done;
    const filtered = await follow('orders', { filter: 'value = n7' });
    await filtered.until((all) => all.values.join() === 'n7' && all.skipped === 0);
    filtered.stop.abort();
    await filtered.done;
  });

  it('reports that the topic was deleted', async () => {
    await produceText(client, 'gone', ['x']);
    const tailing = await follow('gone');
    const failed = expect(tailing.done).rejects.toMatchObject({
      errorName: 'UNKNOWN_TOPIC_OR_PARTITION',
    });
    await tailing.until((all) => all.values.length === 1);
    await client.deleteTopic('gone');
    await failed;
  });
});
