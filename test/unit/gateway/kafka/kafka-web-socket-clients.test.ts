// Goal: a Kafka client on a WebSocket is routed to the broker that it asks for. If that broker is
// unreachable, the broker that accepted the connection serves the client. A client that disconnects
// or stops reading does not tie up resources.
// Method: fake connections and a manual clock.
import { FrameBudget } from '../../../../src/gateway/memory/frame-budget.ts';
import { expect, test } from 'vitest';
import { ByteWriter } from '../../../../src/base/byte-writer.ts';
import { frameHeader } from '../../../../src/base/frame-assembler.ts';
import { listenerMemory } from '../../../../src/gateway/memory/listener-memory.ts';
import { KafkaSessions } from '../../../../src/gateway/kafka/kafka-sessions.ts';
import {
  KafkaWebSocketClients,
  type WebSocketClient,
} from '../../../../src/gateway/kafka/kafka-web-socket-clients.ts';
import type { PassedClient } from '../../../../src/host/peers/handshake-frame-codec.ts';
import { Tunnel } from '../../../../src/host/peers/tunnel.ts';
import type { AcceptTunnel } from '../../../../src/host/peers/tunnels.ts';
import { nodeId } from '../../../../src/model/ids.ts';
import { decodeResponse, encodeRequest } from '../../../../src/protocol/kafka/frames.ts';
import type { Address } from '../../../../src/platform/network.ts';
import { recordingLogger, silentMeter } from '../broker.ts';
import { ManualClock, RecordingConnection, settle } from '../recording-connection.ts';
import { FULL_CONNECTIVITY, localBroker } from './session-world.ts';

const STALL_MS = 1000;

/** Broker 1 in a cluster of three, where broker 3 is unreachable. */
class World {
  readonly clock = new ManualClock();
  readonly connected = new Set([1, 2]);
  readonly connectivity = { ...FULL_CONNECTIVITY };
  readonly opened: { broker: number; client: Address; tunnel: Tunnel }[] = [];
  /**
   * A fake connection to the other broker. Tests attach it to the tunnel that forwards a client's
   * traffic to that broker.
   */
  readonly far = new RecordingConnection();
  /** The memory used by the responses to all Kafka clients. */
  readonly memory = listenerMemory(this.clock);
  arrive: AcceptTunnel = () => {
    throw new Error('nobody takes tunnels');
  };
  readonly clients: KafkaWebSocketClients;

  constructor() {
    const { clock } = this;
    const sessions = new KafkaSessions(
      {
        autoCreatesTopics: false,
        limits: { stallMsMax: STALL_MS, frameBytesMax: 1000 },
        drainMs: 100,
        memory: this.memory,
      },
      {
        broker: localBroker(
          {},
          { describeTopics: async () => [], connectivity: () => this.connectivity },
        ),
        clock,
        logger: recordingLogger(),
        meter: silentMeter,
      },
    );
    this.clients = new KafkaWebSocketClients({
      self: nodeId(1),
      sessions,
      clock,
      frameBudget: new FrameBudget(1e6, { clock: new ManualClock() }),
      others: {
        isKnown: (broker) => broker <= 3,
        isConnected: (broker) => this.connected.has(broker),
        tunnels: {
          open: (broker, client) => this.open(broker, client),
          onTunnel: (accept) => (this.arrive = accept),
        },
      },
    });
  }

  accept(
    wanted?: number,
    login?: PassedClient['login'],
  ): { connection: RecordingConnection; client: WebSocketClient } {
    const connection = new RecordingConnection();
    return { connection, client: this.clients.accept(connection, wanted, login) };
  }

  private open(broker: number, client: Address) {
    const quiet = { opened: () => undefined, draining: () => undefined, ended: () => undefined };
    const tunnel = new Tunnel(client, quiet);
    this.opened.push({ broker, client, tunnel });
    return { tunnel, opened: Promise.resolve() };
  }

  /** A tunnel to broker 2 that has completed its handshake. */
  async passedOn(): Promise<{
    connection: RecordingConnection;
    client: WebSocketClient;
    tunnel: Tunnel;
  }> {
    const { connection, client } = this.accept(2);
    const { tunnel } = this.opened.at(-1)!;
    tunnel.attach(this.far);
    await settle();
    return { connection, client, tunnel };
  }
}

function framed(name: 'ApiVersions' | 'Metadata'): Buffer {
  const call = { name, version: name === 'Metadata' ? 9 : 3, correlationId: 7, clientId: 'test' };
  return Buffer.concat(encodeRequest(call, {}));
}

test.each([
  ['asks for this broker', 1],
  ['does not ask for a specific broker', undefined],
])(
  'a broker serves a client without proxying the connection if the client %s',
  async (_, wanted) => {
    const world = new World();
    const { connection } = world.accept(wanted);
    const request = framed('Metadata');
    connection.deliver(request.subarray(0, 5));
    connection.deliver(request.subarray(5));
    await settle();
    const answer = Buffer.concat(connection.sent);
    const { body } = decodeResponse('Metadata', 9, answer.subarray(4));
    expect(body.brokers).toEqual([
      expect.objectContaining({ nodeId: 1, host: 'broker-1.flotilla.invalid', port: 9092 }),
    ]);
    expect(world.opened).toEqual([]);
  },
);

test("a broker proxies a client's connection to the requested broker, and passes on the client's address", async () => {
  const world = new World();
  const { connection, tunnel } = await world.passedOn();
  expect(world.opened).toEqual([{ broker: 2, client: connection.remote, tunnel }]);
  connection.deliver(Buffer.from('piece'));
  expect(Buffer.from(world.far.sent[0]!)).toEqual(Buffer.from('\0piece'));
  world.far.deliver(Buffer.from('\0answer'));
  expect(String(connection.sent[0])).toBe('answer');
});

test('a broker does not stand in for one that may be running behind a broken link', async () => {
  const world = new World();
  const { connection } = world.accept(3);
  expect(world.clients.refusalOf(3)).toBeUndefined();
  world.connectivity.isPartial = () => true;
  expect([1, 2, 3].map((broker) => world.clients.refusalOf(broker))).toEqual([
    undefined,
    undefined,
    expect.stringContaining('cannot reach broker 3'),
  ]);
  world.clock.pass(250);
  await settle();
  expect(connection.closes).toMatchObject([{ code: 1001 }]);
});

test('a client must log in if its listener requires it, even when its connection is relayed to another broker', async () => {
  const world = new World();
  const login = { listener: 'WEB', isEncrypted: true };
  const here = world.accept(undefined, login).connection;
  // kafkajs tries to end a transaction only once, so it needs a stand-in that accepts its login.
  const standIn = world.accept(3, login).connection;
  world.accept(2, login);
  const { client } = world.opened[0]!;
  expect(client).toEqual({ ...here.remote, login });
  const passedOn = new RecordingConnection();
  const quiet = { opened: () => undefined, draining: () => undefined, ended: () => undefined };
  const tunnel = new Tunnel(client, quiet);
  world.arrive(tunnel);
  tunnel.attach(passedOn);
  await settle();
  here.deliver(framed('Metadata'));
  standIn.deliver(framed('Metadata'));
  passedOn.deliver(Buffer.concat([Buffer.of(0), framed('Metadata')]));
  await settle();
  for (const { closes } of [here, standIn]) {
    expect(closes).toMatchObject([{ code: 1008, reason: expect.stringContaining('logged in') }]);
  }
  // The broker sent only one frame through the tunnel. Its type is 1, which closes the tunnel.
  expect(passedOn.sent.map(([kind]) => kind)).toEqual([1]);
});

test('nothing is read from a client until the tunnel to its broker is open', async () => {
  const world = new World();
  const { connection } = world.accept(2);
  expect(connection.isPaused).toBe(true);
  world.opened[0]!.tunnel.attach(world.far);
  await settle();
  expect(connection.isPaused).toBe(false);
});

test('when one side of a relayed connection stops reading, the relay pauses the other side until the backlog drains', async () => {
  const world = new World();
  const { connection } = await world.passedOn();
  world.far.hasRoom = false;
  connection.deliver(Buffer.of(1));
  expect(connection.isPaused).toBe(true);
  world.far.drain();
  expect(connection.isPaused).toBe(false);
  connection.hasRoom = false;
  world.far.deliver(Buffer.of(0, 1));
  expect(world.far.isPaused).toBe(true);
  connection.drain();
  expect(world.far.isPaused).toBe(false);
  world.clock.pass(10 * STALL_MS);
  expect(connection.closes).toEqual([]);
});

test('a client that stops reading is disconnected, and the connection that forwards its requests is closed too', async () => {
  const world = new World();
  const { connection } = await world.passedOn();
  connection.hasRoom = false;
  world.far.deliver(Buffer.of(0, 1));
  world.clock.pass(STALL_MS);
  expect(connection.closes[0]).toEqual({
    code: 1013,
    reason: `slow reader: too little data read for ${STALL_MS} ms`,
  });
  expect(world.far.closes).toHaveLength(1);
});

test('a client that is relayed to another broker is disconnected only if its read rate falls below a minimum', async () => {
  const world = new World();
  const { connection } = await world.passedOn();
  connection.hasRoom = false;
  connection.takenBytes = 0;
  world.far.deliver(Buffer.of(0, 1));
  for (let round = 0; round < 3; round += 1) {
    connection.takenBytes += 64 * 1024;
    world.clock.pass(STALL_MS);
  }
  expect(connection.closes).toEqual([]);
  connection.takenBytes += 1000;
  world.clock.pass(STALL_MS);
  expect(connection.closes[0]?.code).toBe(1013);
});

test("a client relayed to another broker receives that broker's close code and reason, or code 1013 if the tunnel fails", async () => {
  const world = new World();
  const told = await world.passedOn();
  const close = Buffer.concat([Buffer.of(1, 1009 >> 8, 1009 & 255), shortText('too large')]);
  world.far.deliver(close);
  expect(told.connection.closes[0]).toEqual({ code: 1009, reason: 'too large' });
  const lost = await world.passedOn();
  lost.tunnel.disconnected(world.far, 'the peer reset the connection');
  expect(lost.connection.closes[0]).toEqual({
    code: 1013,
    reason: 'the peer reset the connection',
  });
});

test('the connection that relays a client to another broker is closed when the client disconnects', async () => {
  const world = new World();
  const { connection } = await world.passedOn();
  connection.close('gone');
  expect(world.far.closes).toEqual([{ code: undefined, reason: 'gone' }]);
});

test("when a broker that relays a client's connection shuts down, it asks the target broker to drain that connection", async () => {
  const world = new World();
  const { connection, client } = await world.passedOn();
  client.drain();
  expect(world.far.sent.map((frame) => [...frame])).toEqual([[2]]);
  expect(connection.closes).toEqual([]);
  client.stop();
  expect(connection.closes[0]).toEqual({ code: 1001, reason: 'the broker is stopping' });
});

test('if the broker that a client requests is unreachable, the local broker serves the client until the requested broker is reachable again', async () => {
  const world = new World();
  const { connection } = world.accept(3);
  connection.deliver(framed('ApiVersions'));
  await settle();
  expect(connection.sent).toHaveLength(1);
  world.clock.pass(60_000);
  world.connected.add(3);
  expect(connection.closes).toEqual([]);
  world.clock.pass(1000);
  expect(connection.closes).toEqual([{ code: 1001, reason: 'broker 3 can be reached again' }]);
});

test('disconnecting a client whose target broker is unreachable leaves no timer running', () => {
  const world = new World();
  const { connection } = world.accept(3);
  connection.deliver(Buffer.concat([frameHeader(1), Buffer.of(0)]));
  expect(connection.closes[0]).toEqual({ code: 1002, reason: 'a request without a header' });
  expect(world.clock.pendingTimers).toBe(0);
});

test('a client that asks for a broker id that is not in the cluster is disconnected with a close reason that names the id', () => {
  const { connection } = new World().accept(9);
  expect(connection.closes).toEqual([
    { code: 1008, reason: 'There is no broker 9 in this cluster.' },
  ]);
});

test('a broker responds to a Kafka request that another broker proxied to it', async () => {
  const world = new World();
  const quiet = { opened: () => undefined, draining: () => undefined, ended: () => undefined };
  const tunnel = new Tunnel({ host: '198.51.100.7', port: 5 }, quiet);
  const tunneled = world.arrive(tunnel);
  tunnel.attach(world.far);
  world.far.deliver(Buffer.concat([Buffer.of(0), framed('ApiVersions')]));
  await settle();
  const [answer] = world.far.sent;
  expect([answer![0], Buffer.from(answer!).readInt32BE(5)]).toEqual([0, 7]);
  tunneled.drain();
  expect(world.far.closes).toHaveLength(1);
});

test('the memory reserved for a response to a relayed client is released once the response has been sent', async () => {
  const world = new World();
  const quiet = { opened: () => undefined, draining: () => undefined, ended: () => undefined };
  const tunnel = new Tunnel({ host: '198.51.100.7', port: 5 }, quiet);
  world.arrive(tunnel);
  tunnel.attach(world.far);
  world.far.bufferedBytes = 32 * 1024 + 500;
  world.far.deliver(Buffer.concat([Buffer.of(0), framed('ApiVersions')]));
  await settle();
  expect(world.memory.responses.usedBytes).toBe(500);
  world.far.bufferedBytes = 0;
  world.far.write();
  expect(world.memory.responses.usedBytes).toBe(0);
});

/** Encodes a string as ByteWriter does. */
function shortText(text: string): Buffer {
  return Buffer.from(new ByteWriter().string(text).finish());
}
