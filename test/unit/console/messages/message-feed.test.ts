// Goal: the records page shows the result of its latest query, however late responses arrive.
// Method: an in-process broker, behind a connection that delays or fails chosen requests.
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest';
import type { FlotillaConnection } from '../../../../src/client/connection/node-connection.ts';
import { parseFilter } from '../../../../src/console/messages/filter/parse-filter.ts';
import type { Source } from '../../../../src/console/messages/reader/broker-fetch-interface.ts';
import { MessageFeed } from '../../../../src/console/messages/message-feed.ts';
import { BrokerError } from '../../../../src/model/errors.ts';
import { startCluster, type TestCluster } from '../../../../src/testing/index.ts';

let cluster: TestCluster;
let client: FlotillaConnection;

beforeAll(async () => {
  cluster = await startCluster({ brokers: 1, topics: { orders: 1 } });
  client = await cluster.client();
  await using producer = cluster.kafka().producer();
  await producer.connect();
  await producer.send({ topic: 'orders', messages: [{ value: 'tea' }, { value: 'cake' }] });
});
afterEach(() => void vi.restoreAllMocks());
afterAll(() => cluster[Symbol.asyncDispose]());

const search = (text: string, partitions = [0]) => ({
  search: { partitions, filter: parseFilter(text, 0) },
  position: { kind: 'end' } as const,
});

/**
 * Creates a `MessageFeed` whose first call to `method` is delayed until the promise from `before()`
 * resolves. If that promise rejects, the call fails.
 */
function feedWith(method: 'fetch' | 'listOffsets', before: () => Promise<void>): MessageFeed {
  let calls = 0;
  const delay = async (name: string): Promise<void> => {
    if (name === method && (calls += 1) === 1) await before();
  };
  const source: Source = {
    fetch: (request) => delay('fetch').then(() => client.fetch(request)),
    listOffsets: (request) => delay('listOffsets').then(() => client.listOffsets(request)),
    subscribe: (...args) => client.subscribe(...args),
  };
  return new MessageFeed('orders', () => Promise.resolve(source));
}

it.each(['listOffsets', 'fetch'] as const)(
  'a %s response that arrives late for an earlier search does not change the results of the current search',
  async (method) => {
    let respond: (() => void) | undefined;
    const feed = feedWith(method, () => new Promise((resolve) => (respond = resolve)));
    const replaced = feed.open(search('tea'));
    await expect.poll(() => respond).toBeDefined();
    await feed.open(search('tea', []));
    const shown = [feed.rows.value, feed.found.value, feed.activity.value];
    respond!();
    await replaced;
    expect([feed.rows.value, feed.found.value, feed.activity.value]).toEqual(shown);
  },
);

it('a search retries a fetch that timed out after 30 seconds', async () => {
  const now = performance.now.bind(performance);
  const feed = feedWith('fetch', () => {
    vi.spyOn(performance, 'now').mockImplementation(() => now() + 30_000);
    return Promise.reject(new BrokerError('REQUEST_TIMED_OUT'));
  });
  await feed.open(search('tea'));
  expect(feed.activity.value).toEqual({ kind: 'idle' });
  expect(feed.rows.value).toHaveLength(1);
});
