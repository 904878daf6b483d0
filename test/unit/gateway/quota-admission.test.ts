// Goal: WebSocket requests stay within a byte rate quota, however many are in flight.
// Method: real sessions with a fake broker, a quota of 1,000 bytes per second and a manual clock.
import { beforeEach, expect, it } from 'vitest';
import { Session, type SessionModules } from '../../../src/gateway/ws/session.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import { encodeRequest, type Request } from '../../../src/protocol/client-frame.ts';
import { stampProducer } from '../../../src/record/batch-header.ts';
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

async function connect() {
  const connection = new RecordingConnection();
  const session = new Session(modules, connection);
  let id = 0;
  const ask = (request: Request, count = 1): void => {
    for (let at = 0; at < count; at += 1) connection.deliver(encodeRequest((id += 1), request));
  };
  ask({ hello: { clientName: 'test', protocolVersionMin: 1, protocolVersionMax: 1 } });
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
  const clients = await Promise.all(Array.from({ length: count }, connect));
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
  expect(connection.take()).toMatchObject([{ response: 'describeCluster' }]);
  expect(executed).toBe(2);
});

it('a write does not overtake one whose rejection has not been sent', async () => {
  const [first, second] = [await connect(), await connect()];
  first.ask(produce(12_000));
  first.ask(produce(100_000));
  second.ask(produce(100));
  first.session.stop();
  clock.pass(5000);
  expect(debtMs()).toBeLessThan(10_000);
  second.ask(produce(100));
  clock.pass(5000);
  await settle();
  expect(second.connection.take()).toMatchObject([REJECTED, REJECTED]);
  second.ask(produce(100));
  expect(executed).toBe(2);
});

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
  expect(connection.take().slice(1)).toMatchObject([{ response: 'produce' }, REJECTED]);
  expect(connection.closes).toMatchObject([{ code: 1001 }]);
  expect(clock.pendingTimers).toBe(0);
});

it.each([
  ['is rejected if it was already on its way', 1, 0, 1],
  ['is executed if it has a new epoch', 1, 1, 2],
  ['is executed if the rejected one does not come back', 10_000, 0, 2],
])('the batch after a rejected one %s', async (_, laterMs, epoch, expected) => {
  const batch = (baseSequence: number, epoch: number): Request => {
    const records = batchOf(100);
    stampProducer(records, { id: 7, epoch, baseSequence });
    return { produce: { topic: 't', records } };
  };
  const { ask, connection } = await connect();
  ask(produce(11_000));
  ask(batch(0, 0));
  clock.pass(100);
  await settle();
  expect(connection.take()).toMatchObject([REJECTED]);
  clock.pass(laterMs);
  ask(batch(1, epoch));
  await settle();
  expect(executed).toBe(expected);
  ask(batch(0, epoch));
  expect(executed).toBeGreaterThanOrEqual(2);
});
