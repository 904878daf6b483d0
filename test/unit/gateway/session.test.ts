// Goal: the WebSocket session preserves order, enforces its limits and handles each client error.
// Method: frames sent through a recording connection, with the broker's responses held back and
// released by the test.
import { beforeEach, describe, expect, it } from 'vitest';
import type { BrokerApi, FetchRequest } from '../../../src/api/broker-api.ts';
import { SESSION_LIMITS, type SessionLimits } from '../../../src/gateway/ws/limits.ts';
import { Session } from '../../../src/gateway/ws/session.ts';
import { encodeRequest, type Request } from '../../../src/protocol/client-frame.ts';
import { flotilla } from '../../../src/protocol/generated/flotilla.js';
import { batchOf, brokerWith, CLUSTER_ID, fetchResult, recordingLogger } from './broker.ts';
import { holdingBroker } from './holding-broker.ts';
import { ManualClock, RecordingConnection, settle } from './recording-connection.ts';
import { sessionModules } from './session-modules.ts';

let clock: ManualClock;
let connection: RecordingConnection;
let logger: ReturnType<typeof recordingLogger>;

function start(
  methods: Partial<BrokerApi> = {},
  limits: Partial<SessionLimits> = {},
  budget = 1e9,
): Session {
  return new Session(
    sessionModules(brokerWith(methods), clock, logger, { ...limits, budgetBytes: budget }),
    connection,
  );
}

const HELLO = { hello: { clientName: 'test', protocolVersionMin: 1, protocolVersionMax: 1 } };

async function startGreeted(...args: Parameters<typeof start>): Promise<Session> {
  const session = start(...args);
  ask(1, HELLO);
  await settle();
  expect(connection.take()).toMatchObject([{ correlationId: 1, response: 'hello' }]);
  return session;
}

function startGreetedAgain(...args: Parameters<typeof start>): Promise<Session> {
  connection = new RecordingConnection();
  return startGreeted(...args);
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
  logger = recordingLogger();
});

describe('the hello message that opens a session', () => {
  it("gets a response with the protocol and server versions, the cluster and node ids, and the broker's limits", async () => {
    start();
    ask(5, HELLO);
    await settle();
    const [frame] = connection.take();
    expect(frame).toMatchObject({
      correlationId: 5,
      hello: { protocolVersion: 1, serverVersion: '1.2.3', clusterId: CLUSTER_ID, nodeId: 1 },
    });
    expect(frame!.hello!.limits).toMatchObject({
      frameBytesMax: SESSION_LIMITS.frameBytesMax,
      requestsInFlightMax: SESSION_LIMITS.requestsInFlightMax,
      waitMsMax: SESSION_LIMITS.waitMsMax,
    });
  });

  it('must be the first frame, or the connection is closed with WebSocket code 1002', () => {
    start();
    ask(1, { describeCluster: {} });
    expect(connection.closes).toEqual([{ code: 1002, reason: 'the first frame must be a hello' }]);
  });

  it('causes the broker to close the connection with WebSocket code 1002 if the client sends it twice', async () => {
    await startGreeted();
    ask(2, HELLO);
    expect(connection.closes).toEqual([{ code: 1002, reason: 'a second hello' }]);
  });

  it('must arrive within 5 s, or the connection is closed', async () => {
    start();
    clock.pass(4999);
    expect(connection.closes).toEqual([]);
    clock.pass(1);
    expect(connection.closes).toEqual([{ code: 1008, reason: 'no hello within 5000 ms' }]);

    connection = new RecordingConnection();
    await startGreeted();
    clock.pass(1_000_000);
    expect(connection.closes).toEqual([]);
    expect(clock.pendingTimers).toBe(0);
  });

  it('gets UNSUPPORTED_VERSION if the broker supports none of its protocol versions, and the client may then send another hello', async () => {
    start();
    ask(1, { hello: { protocolVersionMin: 2, protocolVersionMax: 7 } });
    await settle();
    expect(connection.take()).toMatchObject([
      { correlationId: 1, error: { name: 'UNSUPPORTED_VERSION', code: 35, retriable: false } },
    ]);
    ask(2, HELLO);
    await settle();
    expect(connection.take()).toMatchObject([{ correlationId: 2, response: 'hello' }]);
  });
});

describe('requests', () => {
  it('reach the broker in arrival order, before the next frame is read', async () => {
    const { methods, produced } = holdingBroker();
    await startGreeted(methods);
    for (let i = 0; i < 50; i += 1) {
      ask(100 + i, produce(100, i));
      expect(produced.at(-1)).toMatchObject({ partition: i, acks: -1, topic: 'demo' });
    }
  });

  it('are answered as soon as they are ready, with their correlation ids', async () => {
    const { methods, letGo } = holdingBroker();
    await startGreeted(methods);
    ask(10, produce());
    ask(11, produce());
    ask(12, { describeCluster: {} });
    await settle();
    letGo[1]!();
    await settle();
    letGo[0]!();
    await settle();
    expect(
      connection.take().map(({ correlationId, response }) => [correlationId, response]),
    ).toEqual([
      [12, 'describeCluster'],
      [11, 'produce'],
      [10, 'produce'],
    ]);
  });

  it('that reuse the correlation id of a request still in flight cause the connection to close', async () => {
    const { methods, letGo } = holdingBroker();
    await startGreeted(methods);
    ask(10, produce());
    letGo[0]!();
    await settle();
    ask(10, produce());
    expect(connection.closes).toEqual([]);
    ask(10, produce());
    expect(connection.closes).toEqual([
      { code: 1002, reason: 'correlation id 10 is already in use' },
    ]);
  });

  it('without a correlation id close the connection, since no response is possible', async () => {
    await startGreeted();
    ask(0, { describeCluster: {} });
    expect(connection.closes).toMatchObject([{ code: 1002 }]);
  });

  it('fail with INVALID_REQUEST unless the frame holds exactly one request, and with UNSUPPORTED_VERSION if the request type is unknown', async () => {
    await startGreeted();
    connection.deliver(flotilla.v1.ClientFrame.encode({ correlationId: 5 }).finish());
    ask(6, { describeCluster: {}, clusterHealth: {} });
    // A request of an unknown type: Protobuf field 40, whose tag is encoded as 0xc2 0x02.
    connection.deliver(Uint8Array.of(8, 7, 0xc2, 0x02, 0));
    expect(connection.take()).toMatchObject([
      { correlationId: 5, error: { name: 'INVALID_REQUEST' } },
      { correlationId: 6, error: { name: 'INVALID_REQUEST' } },
      { correlationId: 7, error: { name: 'UNSUPPORTED_VERSION' } },
    ]);
  });

  it('with a malformed body get INVALID_REQUEST, and the connection stays open', async () => {
    await startGreeted();
    // A produce request (protobuf field 5) with a truncated topic name (field 1). The name's
    // declared length is 100 bytes, but only 1 byte follows.
    connection.deliver(Uint8Array.of(8, 9, (5 << 3) | 2, 3, (1 << 3) | 2, 100, 65));
    expect(connection.take()).toMatchObject([
      { correlationId: 9, error: { name: 'INVALID_REQUEST' } },
    ]);
    ask(10, { describeCluster: {} });
    await settle();
    expect(connection.take()).toMatchObject([{ correlationId: 10, response: 'describeCluster' }]);
  });

  it("that cause an unexpected exception are logged, and get an error response that hides the exception's message", async () => {
    await startGreeted({ clusterHealth: () => Promise.reject(new TypeError('secret')) });
    ask(2, { clusterHealth: {} });
    await settle();
    const [frame] = connection.take();
    expect(frame!.error).toMatchObject({ name: 'UNKNOWN_SERVER_ERROR', code: -1 });
    expect(frame!.error!.message).not.toContain('secret');
    expect(logger.errors).toMatchObject([{ event: 'request-failed' }]);
  });

  it('whose result cannot be encoded receive an UNKNOWN_SERVER_ERROR response', async () => {
    await startGreeted({ describeTopicConfig: () => Promise.resolve([null as never]) });
    ask(2, { describeTopicConfig: { name: 'demo' } });
    await settle();
    expect(connection.take()).toMatchObject([{ error: { name: 'UNKNOWN_SERVER_ERROR' } }]);
    await startGreetedAgain({ clusterHealth: () => Promise.resolve({ reasons: [5] } as never) });
    ask(2, { clusterHealth: {} });
    await settle();
    expect(connection.take()).toMatchObject([{ correlationId: 2 }]);
  });

  it('are rejected if they exceed 1 MiB, not counting their record batches', async () => {
    const { methods, produced } = holdingBroker();
    await startGreeted(methods);
    ask(2, { describeTopics: { names: [`a${'b'.repeat(1024 * 1024)}`] } });
    ask(3, { produce: { topic: 'b'.repeat(1024 * 1024), records: batchOf(100) } });
    expect(connection.take()).toMatchObject([
      { correlationId: 2, error: { name: 'MESSAGE_TOO_LARGE' } },
      { correlationId: 3, error: { name: 'MESSAGE_TOO_LARGE' } },
    ]);
    ask(4, produce(5 * 1024 * 1024));
    expect(produced).toHaveLength(1);
  });

  it('that list 500,000 topic names are rejected with INVALID_REQUEST without being executed', async () => {
    let calls = 0;
    await startGreeted({
      describeTopics: () => {
        calls += 1;
        return Promise.resolve([]);
      },
    });
    ask(2, { describeTopics: { names: Array<string>(500_000).fill('') } });
    await settle();
    expect(connection.take()).toMatchObject([
      { correlationId: 2, error: { name: 'INVALID_REQUEST' } },
    ]);
    expect(calls).toBe(0);
  });

  it('are rejected if they contain unknown enum values', async () => {
    await startGreeted();
    ask(2, { produce: { topic: 'demo', acks: 9 as never, records: batchOf(100) } });
    await settle();
    expect(connection.take()).toMatchObject([{ error: { name: 'INVALID_REQUIRED_ACKS' } }]);
  });

  it("have their timeouts capped at the broker's limits", async () => {
    const { methods, produced, fetched } = holdingBroker();
    await startGreeted(methods);
    ask(2, { produce: { topic: 'demo', timeoutMs: 0xffff_ffff, records: batchOf(100) } });
    ask(3, {
      fetch: {
        topic: 'demo',
        waitMsMax: 0xffff_ffff,
        bytesMax: 0xffff_ffff,
        bytesMin: 0xffff_ffff,
      },
    });
    ask(4, { produce: { topic: 'demo', records: batchOf(100) } });
    expect(produced.map(({ timeoutMs }) => timeoutMs)).toEqual([
      SESSION_LIMITS.produceTimeoutMsMax,
      30_000,
    ]);
    expect(fetched[0]).toMatchObject({
      waitMsMax: SESSION_LIMITS.waitMsMax,
      bytesMax: SESSION_LIMITS.fetchBytesMax,
      bytesMin: SESSION_LIMITS.fetchBytesMax,
    });
  });
});

describe('a slow reader', () => {
  it('has its incoming requests paused while the send buffer is full, and then receives its responses in order', async () => {
    const { methods, letGo } = holdingBroker();
    await startGreeted(methods);
    for (const id of [10, 11, 12]) ask(id, produce());
    connection.hasRoom = false;
    connection.bufferedBytes = 9 * 1024 * 1024;
    for (const go of letGo) {
      go();
      await settle();
    }
    expect(connection.isPaused).toBe(true);
    expect(connection.take().map(({ correlationId }) => correlationId)).toEqual([10]);
    connection.drain();
    expect(connection.take().map(({ correlationId }) => correlationId)).toEqual([11, 12]);
    expect(connection.isPaused).toBe(false);
    expect(clock.pendingTimers).toBe(0);
  });

  it('gets a notice every second while the session has paused reading, and none afterward', async () => {
    const { methods, letGo } = holdingBroker();
    start(methods);
    ask(1, { hello: { ...HELLO.hello, tellOnTheWay: true } });
    await settle();
    for (let id = 10; !connection.isPaused; id += 1) ask(id, produce());
    connection.take();
    const noticesInOneSecond = (): number => {
      clock.pass(500);
      clock.pass(500);
      return connection.take().filter(({ onTheWay }) => onTheWay).length;
    };
    expect(noticesInOneSecond()).toBeGreaterThan(0);
    for (const go of letGo) go();
    await settle();
    noticesInOneSecond();
    expect(noticesInOneSecond()).toBe(0);
  });

  it.each([true, false])(
    'gets advance notice of a large response only if it asked for that in its handshake (asked: %s)',
    async (tellOnTheWay) => {
      const fetch = ({ bytesMax }: FetchRequest) =>
        Promise.resolve(fetchResult([batchOf(bytesMax)]));
      const session = start({ fetch });
      ask(1, { hello: { ...HELLO.hello, tellOnTheWay } });
      await settle();
      connection.take();
      ask(10, { fetch: { topic: 'demo', bytesMax: 100_000 } });
      ask(11, { fetch: { topic: 'demo', bytesMax: 10_000 } });
      await settle();
      session.busy();
      clock.pass(500);
      const told = connection
        .take()
        .map(({ correlationId, onTheWay }) => onTheWay?.bytes ?? correlationId);
      expect(told).toEqual(tellOnTheWay ? [expect.any(Number), 10, 11, 0] : [10, 11]);
      if (tellOnTheWay) expect(told[0]).toBeGreaterThan(100_000);
    },
  );

  it('is disconnected with WebSocket code 1013 after 30 s without reading', async () => {
    const { methods, letGo } = holdingBroker();
    await startGreeted(methods);
    ask(10, produce());
    connection.hasRoom = false;
    letGo[0]!();
    await settle();
    clock.pass(29_999);
    expect(connection.closes).toEqual([]);
    clock.pass(1);
    expect(connection.closes).toMatchObject([{ code: 1013 }]);
    expect(clock.pendingTimers).toBe(0);
  });

  it('is disconnected with WebSocket code 1013 when too much unread data is buffered for it', async () => {
    const { methods, letGo } = holdingBroker();
    await startGreeted(methods, { unsentBytesMax: 1000 });
    ask(10, { fetch: { topic: 'demo', bytesMax: 10 } });
    connection.bufferedBytes = 1001;
    letGo[0]!();
    await settle();
    expect(connection.closes).toMatchObject([{ code: 1013 }]);
  });
});

describe('ending a session', () => {
  it('during a broker shutdown closes the WebSocket with code 1001 and sends no further responses', async () => {
    const { methods, letGo } = holdingBroker();
    const session = await startGreeted(methods);
    ask(10, produce());
    session.stop();
    session.stop();
    expect(connection.closes).toEqual([{ code: 1001, reason: 'the broker is stopping' }]);
    letGo[0]!();
    await settle();
    expect(connection.take()).toEqual([]);
  });

  it('by closing its connection leaves no timers running, and later frames get no response', async () => {
    const session = start();
    session.closed('gone');
    ask(1, HELLO);
    await settle();
    expect(connection.take()).toEqual([]);
    expect(clock.pendingTimers).toBe(0);
  });
});
