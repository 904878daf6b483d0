// The order in which a client tries its brokers.
import { expect, it } from 'vitest';
import { BrokerList } from '../../../../src/client/cluster/broker-list.ts';
import { SimRandom } from '../../../../src/sim/sim-random.ts';
import { nodeId, uuid } from '../../../../src/model/ids.ts';

/** Keeps the order of the addresses. */
const OPTIONS = { isSecure: false, random: { integer: (_low: number, high: number) => high } };
const CLUSTER = {
  clusterId: uuid('AAAAAAAAAAAAAAAAAAAAAQ'),
  nodeId: nodeId(0),
  controller: undefined,
};
const OTHER_ID = uuid('AAAAAAAAAAAAAAAAAAAAAg');
const list = (): BrokerList => new BrokerList(['ws://a', 'ws://b', 'ws://c'], OPTIONS);

it('the configured brokers are tried in every order', async () => {
  const random = new SimRandom(1, 'client');
  const brokers = new BrokerList(['ws://a', 'ws://b', 'ws://c'], { isSecure: false, random });
  const orders = new Set<string>();
  for (let i = 0; i < 100; i += 1) orders.add(String(await brokers.urls(0)));
  expect(orders.size).toBe(6);
});

it('brokers that the client has switched away from are tried last, ending with the most recent one', async () => {
  const brokers = list();
  brokers.left('ws://a', 0);
  brokers.left('ws://b', 1000);
  for (let i = 0; i < 3; i += 1) {
    expect(await brokers.urls(2000)).toEqual(['ws://c', 'ws://a', 'ws://b']);
  }
  brokers.left('ws://a', 3000);
  expect(await brokers.urls(4000)).toEqual(['ws://c', 'ws://b', 'ws://a']);
});

it('discovered brokers are tried after the configured ones, using the URL scheme and path of the broker that reported them', async () => {
  const brokers = new BrokerList(['wss://a/kafka'], OPTIONS);
  const [one, two, three] = [8081, 443, 0].map((httpPort, at) => {
    const place = { host: at === 0 ? '::1' : 'b', httpPort, peerPort: 9090 };
    return { ...place, nodeId: nodeId(at), isConnected: true };
  });
  brokers.connected(CLUSTER.clusterId);
  brokers.learn(
    { ...CLUSTER, brokers: [one!, two!, three!], pathPrefix: '/kafka' },
    'wss://a/kafka',
  );
  const learned = ['wss://[::1]:8081/kafka', 'wss://b:443/kafka'];
  expect(await brokers.urls(0)).toEqual(['wss://a/kafka', ...learned]);
  brokers.learn({ ...CLUSTER, brokers: [two!] }, 'ws://a');
  expect(await brokers.urls(0)).toEqual(['wss://a/kafka', 'ws://b:443']);
});

it('after the client switches away from a broker, that broker stays at the end of the address list for one minute', async () => {
  const brokers = list();
  brokers.left('ws://a', 0);
  brokers.left('ws://b', 1000);
  expect(await brokers.urls(60_000)).toEqual(['ws://a', 'ws://c', 'ws://b']);
  expect(await brokers.urls(61_000)).toEqual(['ws://a', 'ws://b', 'ws://c']);
});

it('the client does not reconnect to a broker that the configured `brokers` callback no longer returns', async () => {
  const brokers = new BrokerList(async () => ['ws://b'], OPTIONS);
  brokers.left('ws://a', 0);
  expect(await brokers.urls(1)).toEqual(['ws://b']);
});

it('the client uses previously discovered brokers if the function given as its `brokers` option fails', async () => {
  const brokers = new BrokerList(() => Promise.reject(new TypeError('fetch failed')), OPTIONS);
  await expect(brokers.urls(0)).rejects.toMatchObject({
    name: 'KafkaJSConnectionError',
    retriable: true,
    message: expect.stringContaining('fetch failed') as string,
  });
  const place = { host: 'b', httpPort: 8081, peerPort: 9090 };
  brokers.connected(CLUSTER.clusterId);
  brokers.learn(
    { ...CLUSTER, brokers: [{ ...place, nodeId: nodeId(1), isConnected: true }] },
    'ws://a',
  );
  expect(await brokers.urls(0)).toEqual(['ws://b:8081']);
});

it('forgets the addresses of a cluster that it has left, and ignores a late description of it', async () => {
  const brokers = new BrokerList(['ws://a'], OPTIONS);
  const place = { host: 'b', httpPort: 8081, peerPort: 9090, nodeId: nodeId(0), isConnected: true };
  const learn = () => brokers.learn({ ...CLUSTER, brokers: [place] }, 'ws://a');
  brokers.connected(CLUSTER.clusterId);
  learn();
  expect(await brokers.urls(0)).toEqual(['ws://a', 'ws://b:8081']);
  brokers.connected(OTHER_ID);
  learn();
  expect(await brokers.urls(0)).toEqual(['ws://a']);
});

it('offers what another client discovered only after a failure, and never beside a function', async () => {
  const last = { ...CLUSTER, urls: ['ws://discovered'], isBehindProxy: false };
  const options = { ...OPTIONS, shared: { last } };
  const listed = new BrokerList(['ws://a'], options);
  const computed = new BrokerList(() => ['ws://a'], options);
  expect(await listed.urls(0)).toEqual(['ws://a']);
  listed.widen();
  computed.widen();
  expect(await listed.urls(0)).toEqual(['ws://a', 'ws://discovered']);
  expect(await computed.urls(0)).toEqual(['ws://a']);
});
