// Goal: an unexpected error in the code of one connection ends that connection, never the broker.
// Method: make one dependency throw, at each place where the event loop enters a connection's code.
// An error that escaped would be thrown into the test, or be reported by Vitest as unhandled.
import { once } from 'node:events';
import { connect } from 'node:net';
import { describe, expect, it, vi } from 'vitest';
import { systemClock } from '../../../src/client/system-clock.ts';
import { FrameBudget } from '../../../src/gateway/memory/frame-budget.ts';
import { startHttpGateway, type HttpGatewayOptions } from '../../../src/gateway/http/server.ts';
import { KafkaSessions } from '../../../src/gateway/kafka/kafka-sessions.ts';
import { KafkaWebSocketClients } from '../../../src/gateway/kafka/kafka-web-socket-clients.ts';
import { SESSION_LIMITS } from '../../../src/gateway/ws/limits.ts';
import { Session } from '../../../src/gateway/ws/session.ts';
import { Tunnel } from '../../../src/host/peers/tunnel.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { encodeRequest, SUBPROTOCOL } from '../../../src/protocol/client-frame.ts';
import { KAFKA_SUBPROTOCOL } from '../../../src/protocol/kafka/web-socket-constants.ts';
import { TcpNetwork } from '../../../src/transport/tcp-network.ts';
import { rawRequest } from '../../support/http-data.ts';
import { brokerWith, recordingLogger, silentMeter, type LogLine } from './broker.ts';
import { localBroker, SessionWorld } from './kafka/session-world.ts';
import { ManualClock, RecordingConnection, settle } from './recording-connection.ts';
import { sessionModules } from './session-modules.ts';

const BUG = new TypeError('a bug');
const HELLO = encodeRequest(1, { hello: { protocolVersionMin: 1, protocolVersionMax: 1 } });

function throwBug(): never {
  throw BUG;
}

function expectLogged({ errors }: { readonly errors: readonly LogLine[] }): void {
  expect(errors).toMatchObject([{ event: 'connection-failed', fields: { error: BUG } }]);
}

describe('a WebSocket session', () => {
  function start(meter = {}) {
    const [clock, logger] = [new ManualClock(), recordingLogger()];
    const connection = new RecordingConnection();
    const modules = sessionModules(brokerWith(), clock, logger);
    const session = new Session({ ...modules, meter: { ...modules.meter, ...meter } }, connection);
    return { clock, logger, connection, session };
  }

  it('is closed with 1011 if receiving a frame throws', () => {
    const { connection, logger, session } = start({ received: throwBug });
    connection.deliver(HELLO);
    expect(connection.closes).toMatchObject([{ code: 1011 }]);
    expect(connection.closes[0]!.reason).not.toContain(BUG.message);
    expect(session.lifetime.aborted).toBe(true);
    expectLogged(logger);
  });

  it('is closed with 1011 if sending a response throws', async () => {
    const { connection, logger } = start();
    connection.send = throwBug;
    connection.deliver(HELLO);
    await settle();
    expect(connection.closes).toMatchObject([{ code: 1011 }]);
    expectLogged(logger);
  });

  it('logs an error that one of its timers throws', () => {
    const { clock, connection, logger } = start();
    connection.close = throwBug;
    clock.pass(SESSION_LIMITS.helloMsMax);
    expectLogged(logger);
  });
});

describe('a Kafka session', () => {
  const versions = { clientSoftwareName: 'test', clientSoftwareVersion: '1' };

  it('ends if receiving a request throws', () => {
    const world = new SessionWorld(localBroker());
    world.budget.take = throwBug;
    world.ask('ApiVersions', 3, versions);
    expect([world.isEnded, world.connection.closes.length]).toEqual([true, 1]);
    expectLogged(world.logger);
  });

  it('ends if sending a response throws', async () => {
    const world = new SessionWorld(localBroker());
    world.connection.send = throwBug;
    world.ask('ApiVersions', 3, versions);
    await settle();
    expect([world.isEnded, world.connection.closes.length]).toEqual([true, 1]);
    expectLogged(world.logger);
  });

  it('ends even if its cleanup throws, so that a shutdown does not wait for it', () => {
    const world = new SessionWorld(localBroker());
    world.budget.cancel = throwBug;
    world.session.stop();
    expect([world.isEnded, world.connection.closes.length]).toEqual([true, 1]);
    expectLogged(world.logger);
  });
});

it('a relayed connection and its tunnel are closed if forwarding a message throws', () => {
  const [clock, logger] = [new ManualClock(), recordingLogger()];
  const ended = vi.fn<() => void>();
  const tunnel = new Tunnel({ host: 'client', port: 1 }, { opened() {}, draining() {}, ended });
  tunnel.send = throwBug;
  const clients = new KafkaWebSocketClients({
    self: nodeId(1),
    clock,
    frameBudget: new FrameBudget(1e6, { clock: new ManualClock() }),
    sessions: new KafkaSessions(
      { autoCreatesTopics: false, drainMs: 0 },
      { broker: localBroker(), clock, logger, meter: silentMeter },
    ),
    others: {
      isKnown: () => true,
      isConnected: () => true,
      tunnels: { open: () => ({ tunnel, opened: Promise.resolve() }), onTunnel() {} },
    },
  });
  const connection = new RecordingConnection();
  clients.accept(connection, 2);
  connection.deliver(Uint8Array.of(1));
  expect(connection.closes[0]).toMatchObject({ code: 1011 });
  expect(ended).toHaveBeenCalledOnce();
  expectLogged(logger);
});

describe('the HTTP listener closes the connection and keeps serving', () => {
  const get = (path: string, headers = ''): string =>
    `GET ${path} HTTP/1.1\r\nHost: localhost\r\n${headers}\r\n`;
  const upgrade = (protocol: string): string =>
    get(
      '/',
      'Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n' +
        `Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\nSec-WebSocket-Protocol: ${protocol}\r\n`,
    );
  const cases: [string, string, Partial<HttpGatewayOptions>][] = [
    [
      'a WebSocket session cannot start',
      upgrade(KAFKA_SUBPROTOCOL),
      { kafka: { accept: throwBug, refusalOf: () => undefined } },
    ],
    [
      'the checks of an upgrade throw',
      upgrade(SUBPROTOCOL).replace('\r\n\r\n', '\r\nOrigin: https://example.org\r\n\r\n'),
      {
        allowedOrigins: new Proxy<string[]>([], {
          get: vi.fn<typeof Reflect.get>(Reflect.get).mockImplementationOnce(throwBug),
        }),
      },
    ],
    [
      'the metrics cannot be written',
      get('/metrics'),
      { metricsText: () => Promise.resolve(7 as unknown as string) },
    ],
    [
      'finishing a request for records throws',
      get('/v1/topics/missing/records'),
      // Counters start at 0 when the gateway starts, which must succeed.
      {
        meter: { ...silentMeter, counter: () => ({ add: (by) => void (by === 0 || throwBug()) }) },
      },
    ],
  ];

  it.each(cases)('if %s', async (_, request, options) => {
    const logger = recordingLogger();
    const gateway = await startHttpGateway({
      listeners: [{ host: '127.0.0.1', port: 0 }],
      broker: brokerWith(),
      readiness: () => [],
      metricsText: () => Promise.resolve(''),
      clock: systemClock,
      logger,
      meter: silentMeter,
      ...options,
    });
    try {
      const url = `http://127.0.0.1:${gateway.address.port}`;
      using client = await rawRequest(url, request);
      await expect.poll(() => logger.errors.at(-1)?.event).toBe('connection-failed');
      await expect.poll(() => client.socket.closed).toBe(true);
      expect((await fetch(`${url}/livez`)).status).toBe(200);
    } finally {
      await gateway.close();
    }
  });
});

it('a TCP listener closes a connection that cannot be accepted', async () => {
  const logger = recordingLogger();
  const listener = await new TcpNetwork({ logger }).listen(
    { host: '127.0.0.1', port: 0 },
    throwBug,
  );
  await once(connect(listener.address).resume(), 'close');
  await listener.close();
  expectLogged(logger);
});
