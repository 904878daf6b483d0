// Goal: the broker limits the resources that a client's in-flight requests can use, so that they do
// not block other clients.
// Method: send requests to a WebSocket session whose fake broker responds only when the test allows
// it.
import { beforeEach, describe, expect, it } from 'vitest';
import type { BrokerApi, WriteOrigin } from '../../../src/api/broker-api.ts';
import type { SessionLimits } from '../../../src/gateway/ws/limits.ts';
import { Session } from '../../../src/gateway/ws/session.ts';
import { encodeRequest, type Request } from '../../../src/protocol/client-frame.ts';
import { batchOf, brokerWith, recordingLogger } from './broker.ts';
import { holdingBroker } from './holding-broker.ts';
import { ManualClock, RecordingConnection, settle } from './recording-connection.ts';
import { sessionModules } from './session-modules.ts';

const HELLO = { hello: { clientName: 'test', protocolVersionMin: 1, protocolVersionMax: 1 } };
const logger = recordingLogger();

let clock: ManualClock;
let connection: RecordingConnection;

async function startGreeted(
  methods: Partial<BrokerApi>,
  limits: Partial<SessionLimits>,
): Promise<void> {
  new Session(sessionModules(brokerWith(methods), clock, logger, limits), connection);
  ask(1, HELLO);
  await settle();
  connection.take();
}

function ask(correlationId: number, request: Request): void {
  connection.deliver(encodeRequest(correlationId, request));
}

function produce(size = 100, partition = 0): Request {
  return { produce: { topic: 'demo', partition, timeoutMs: 5, records: batchOf(size) } };
}

beforeEach(() => {
  clock = new ManualClock();
  connection = new RecordingConnection();
});

describe('the in-flight limits', () => {
  it('pause reading at the request limit, and queue the frames already received until earlier requests complete', async () => {
    const { methods, produced, letGo } = holdingBroker();
    await startGreeted(methods, { requestsInFlightMax: 3 });
    for (let id = 10; id < 20; id += 1) ask(id, produce(100, id));
    expect(connection.isPaused).toBe(true);
    expect(produced.map(({ partition }) => partition)).toEqual([10, 11, 12]);
    letGo[0]!();
    await settle();
    expect(produced.map(({ partition }) => partition)).toEqual([10, 11, 12, 13]);
    for (let i = 1; i < 10; i += 1) {
      letGo[i]!();
      await settle();
    }
    expect(produced.map(({ partition }) => partition)).toEqual([
      10, 11, 12, 13, 14, 15, 16, 17, 18, 19,
    ]);
    expect(connection.isPaused).toBe(false);
    expect(connection.take()).toHaveLength(10);
  });

  it('stop reading from a connection while the total size of its pending requests exceeds the byte limit', async () => {
    const { methods, letGo } = holdingBroker();
    await startGreeted(methods, { bytesInFlightMax: 2000 });
    ask(10, produce(1500));
    expect(connection.isPaused).toBe(false);
    ask(11, produce(1500));
    expect(connection.isPaused).toBe(true);
    letGo[0]!();
    await settle();
    expect(connection.isPaused).toBe(false);
  });

  it('pause all sessions of a gateway at the shared byte limit', async () => {
    const { methods, produced, letGo } = holdingBroker();
    const first = connection;
    const modules = sessionModules(brokerWith(methods), clock, logger, { budgetBytes: 1000 });
    new Session(modules, first);
    const second = new RecordingConnection();
    new Session(modules, second);
    for (const each of [first, second]) each.deliver(encodeRequest(1, HELLO));
    await settle();
    first.deliver(encodeRequest(2, produce(1000)));
    expect(first.isPaused).toBe(true);
    second.deliver(encodeRequest(2, produce(100)));
    expect(second.isPaused).toBe(true);
    expect(produced).toHaveLength(1);
    letGo[0]!();
    await settle();
    expect(first.isPaused).toBe(false);
    expect(second.isPaused).toBe(false);
    expect(produced).toHaveLength(2);
  });

  it('no longer apply to a produce request that has been pending for 1.5 s, so that other requests can proceed', async () => {
    const { methods, letGo } = holdingBroker();
    await startGreeted(methods, { bytesInFlightMax: 2000 });
    for (const id of [10, 11]) ask(id, produce(1000));
    ask(12, { describeCluster: {} });
    clock.pass(1499);
    await settle();
    expect(connection.take()).toEqual([]);
    clock.pass(1);
    await settle();
    expect(connection.take()).toMatchObject([{ correlationId: 12, response: 'describeCluster' }]);
    expect(connection.isPaused).toBe(false);
    for (const go of letGo) go();
    await settle();
    expect(connection.take()).toHaveLength(2);
    expect(clock.pendingTimers).toBe(0);
  });

  it('let other requests pass writes that wait for their append, until those hold four times the byte limit', async () => {
    const { methods, produced } = holdingBroker();
    await startGreeted(methods, { bytesInFlightMax: 2000 });
    const sendAndWait = async (id: number): Promise<void> => {
      ask(id, produce(2000));
      (produced[0]!.origin as WriteOrigin).waitingWrites = produced.length;
      for (let check = 0; check < 3; check += 1) clock.pass(1500);
      ask(100 + id, { describeCluster: {} });
      await settle();
    };
    for (let id = 10; id < 20; id += 1) await sendAndWait(id);
    expect(connection.take().map(({ correlationId }) => correlationId)).toEqual([110, 111, 112]);
    expect(produced).toHaveLength(4);
    expect(connection.isPaused).toBe(true);
  });

  it('keep part of the shared byte limit for sessions that have little in flight', async () => {
    const { methods, produced } = holdingBroker();
    const modules = sessionModules(brokerWith(methods), clock, logger, { budgetBytes: 400_000 });
    for (const [count, size] of [
      [100, 10_000],
      [2, 100],
    ] as const) {
      connection = new RecordingConnection();
      new Session(modules, connection);
      ask(1, HELLO);
      await settle();
      for (let id = 10; id < 10 + count; id += 1) ask(id, produce(size));
    }
    expect(produced.filter(({ records }) => records.length < 1000)).toHaveLength(2);
    expect(produced.length).toBeLessThan(40);
  });

  it('are enforced for produce requests to a slow partition as long as the partition keeps making progress', async () => {
    const { methods, letGo } = holdingBroker();
    await startGreeted(methods, { requestsInFlightMax: 3 });
    for (let id = 10; id < 20; id += 1) ask(id, produce());
    for (let answered = 0; answered < 5; answered += 1) {
      clock.pass(1499);
      expect(letGo).toHaveLength(answered + 3);
      letGo[answered]!();
      await settle();
    }
  });

  it('stop counting a stalled produce request, so that requests from other sessions are served', async () => {
    const { methods, letGo } = holdingBroker();
    const modules = sessionModules(brokerWith(methods), clock, logger, { budgetBytes: 1000 });
    const [stuck, other] = [new RecordingConnection(), new RecordingConnection()];
    for (const each of [stuck, other]) {
      new Session(modules, each);
      each.deliver(encodeRequest(1, HELLO));
      await settle();
      each.take();
    }
    stuck.deliver(encodeRequest(2, produce(1000)));
    other.deliver(encodeRequest(2, { describeCluster: {} }));
    stuck.close('the client is gone');
    await settle();
    expect(other.take()).toEqual([]);
    clock.pass(1500);
    await settle();
    expect(other.take()).toMatchObject([{ correlationId: 2, response: 'describeCluster' }]);
    letGo[0]!();
    await settle();
    modules.budget.take(999);
    expect(modules.budget.isExhausted).toBe(false);
    expect(clock.pendingTimers).toBe(0);
  });

  it('reject a fetch with a retriable THROTTLING_QUOTA_EXCEEDED error if too many fetches are already in flight', async () => {
    const { methods, fetched, letGo } = holdingBroker();
    await startGreeted(methods, { fetchesInFlightMax: 2 });
    for (const id of [10, 11, 12]) ask(id, { fetch: { topic: 'demo', bytesMax: 10 } });
    expect(fetched).toHaveLength(2);
    expect(connection.take()).toMatchObject([
      { correlationId: 12, error: { name: 'THROTTLING_QUOTA_EXCEEDED', retriable: true } },
    ]);
    letGo[0]!();
    await settle();
    ask(13, { fetch: { topic: 'demo', bytesMax: 10 } });
    expect(fetched).toHaveLength(3);
  });

  it('make concurrent fetches share a byte budget, but give every fetch at least a minimum number of bytes', async () => {
    const { methods, fetched } = holdingBroker();
    await startGreeted(methods, {
      fetchBytesInFlight: 1000,
      fetchBytesLeast: 50,
      fetchBytesMax: 600,
    });
    for (const id of [10, 11, 12]) ask(id, { fetch: { topic: 'demo', bytesMax: 5000 } });
    expect(fetched.map(({ bytesMax }) => bytesMax)).toEqual([600, 400, 50]);
  });
});
