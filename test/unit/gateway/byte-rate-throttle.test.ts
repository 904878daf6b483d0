// Goal: WebSocket requests stay within a byte rate quota, however many are in flight.
// Method: real sessions with a fake broker, a quota of 1,000 bytes per second and a manual clock.
import { beforeEach, expect, it } from 'vitest';
import { Session, type SessionModules } from '../../../src/gateway/ws/session.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import { encodeRequest, type Request } from '../../../src/protocol/client-frame.ts';
import { batchOf, brokerWith, fetchResult, RECEIPT, recordingLogger } from './broker.ts';
import { byteQuota } from './byte-quota.ts';
import { ManualClock, RecordingConnection, settle } from './recording-connection.ts';
import { sessionModules } from './session-modules.ts';

const BYTES = 10_000;
const REJECTED = { error: { name: 'THROTTLING_QUOTA_EXCEEDED', retriable: true } };
const produce = (bytes = BYTES): Request => ({ produce: { topic: 't', records: batchOf(bytes) } });

let clock: ManualClock;
let modules: SessionModules;
let executed: number;
let failure: BrokerError | undefined;

beforeEach(() => {
  clock = new ManualClock();
  executed = 0;
  failure = undefined;
  const execute = <T>(result: T): Promise<T> => {
    executed += 1;
    return failure ? Promise.reject(failure) : Promise.resolve(result);
  };
  const broker = brokerWith({
    produce: () => execute(RECEIPT),
    fetch: () => execute(fetchResult([batchOf(BYTES)])),
  });
  const limits = { budgetBytes: 200_000, bytesInFlightMax: 200_000 };
  const quotas = byteQuota('test', clock);
  modules = { ...sessionModules(broker, clock, recordingLogger(), limits), quotas };
});

async function connect(tellThrottle = false) {
  const connection = new RecordingConnection();
  const session = new Session(modules, connection);
  let id = 0;
  const ask = (request: Request, count = 1): void => {
    for (let at = 0; at < count; at += 1) connection.deliver(encodeRequest((id += 1), request));
  };
  ask({
    hello: { clientName: 'test', protocolVersionMin: 1, protocolVersionMax: 1, tellThrottle },
  });
  await settle();
  connection.take();
  return { connection, session, ask };
}

const debtMs = (): number =>
  modules.quotas!.throttleMs({ user: '', clientId: 'test' }, 'producer_byte_rate');

it.each([
  ['produce', 50, 1],
  ['produce', 1, 50],
  ['fetch', 50, 1],
  ['fetch', 1, 50],
])('%s keeps to the quota with %i in flight on %i connections', async (kind, requests, count) => {
  const request = kind === 'produce' ? produce() : { fetch: { topic: 't', bytesMax: BYTES } };
  const clients = await Promise.all(Array.from({ length: count }, () => connect()));
  for (const { ask } of clients) ask(request, requests);
  for (let second = 0; second < 3000; second += 5) {
    await settle();
    for (const { ask, connection } of clients) ask(request, connection.take().length);
    clock.pass(5000);
  }
  expect((executed * BYTES) / 3_000_000).toBeGreaterThan(0.9);
  expect((executed * BYTES) / 3_000_000).toBeLessThan(1.2);
});

it('rejected writes do not count as bytes in flight, so other requests pass', async () => {
  const { ask, connection } = await connect();
  ask(produce(), 100);
  ask({ describeCluster: {} });
  await settle();
  const responses = connection.take().map(({ response }) => response);
  expect(new Set(responses)).toEqual(new Set(['describeCluster', 'produce']));
});

it('a write is acknowledged at once, after a notice with the time to wait', async () => {
  const { ask, connection } = await connect(true);
  ask(produce(), 2);
  await settle();
  const [notice, ...responses] = connection.take();
  expect(notice).toMatchObject({
    correlationId: 0,
    throttle: { bytesPerSecond: 1000, waitMs: debtMs() },
  });
  expect(responses.toSorted((a, b) => a.correlationId - b.correlationId)).toMatchObject([
    { response: 'produce' },
    { error: { ...REJECTED.error, throttleMs: debtMs() } },
  ]);
});

it('a client that ignores the notices keeps to the quota', async () => {
  const { ask } = await connect(true);
  for (let second = 0; second < 300; second += 1) {
    ask(produce(1000), 5);
    await settle();
    clock.pass(1000);
  }
  expect(executed).toBeGreaterThan(270);
  expect(executed).toBeLessThan(330);
});

it('a client that opens a new connection for each write keeps to the quota', async () => {
  for (let second = 0; second < 300; second += 1) {
    const { ask, session } = await connect(true);
    ask(produce());
    await settle();
    session.stop();
    clock.pass(1000);
  }
  expect(executed).toBeLessThan(33);
});

it('a connection that has waited gets its turn, although another has used the quota', async () => {
  const [first, second] = [await connect(true), await connect(true)];
  first.ask(produce());
  second.ask(produce(50_000));
  expect(executed).toBe(1);
  clock.pass(debtMs());
  second.ask(produce(50_000));
  first.ask(produce());
  expect(executed).toBe(3);
});

it.each([
  [produce(), '(producer_byte_rate)'],
  [{ fetch: { topic: 't', bytesMax: BYTES } }, '(consumer_byte_rate)'],
])(
  'an older client gets a delayed rejection with the text that it looks for (%#)',
  async (request, text) => {
    const { ask, connection } = await connect();
    ask(request);
    await settle();
    ask(request);
    await settle();
    expect(connection.take()).toHaveLength(1);
    clock.pass(10_000);
    await settle();
    expect(connection.take()).toMatchObject([
      { error: { message: expect.stringContaining(text) } },
    ]);
  },
);

it.each([
  ['LEADER_NOT_AVAILABLE', false],
  ['REQUEST_TIMED_OUT', true],
] as const)('a write that fails with %s is charged: %s', async (name, isCharged) => {
  failure = new BrokerError(name);
  (await connect()).ask(produce());
  await settle();
  expect(debtMs() > 0).toBe(isCharged);
});

it('a draining session sends its rejections at once, and leaves no timer', async () => {
  const { ask, connection, session } = await connect();
  ask(produce(50_000), 2);
  await settle();
  session.drain(1000);
  await settle();
  expect(connection.take()).toMatchObject([
    { response: 'produce' },
    { response: 'draining' },
    REJECTED,
  ]);
  expect(connection.closes).toMatchObject([{ code: 1001 }]);
  expect(clock.pendingTimers).toBe(0);
});
