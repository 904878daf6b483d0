// Goal: a connection that the broker ends still gets the responses in the spill file, and a client
// that does not read them cannot keep it open.
// Method: a fake connection that takes nothing until its response has moved to a simulated disk.
import { describe, expect, it, vi } from 'vitest';
import type { BrokerApi } from '../../../src/api/broker-api.ts';
import { Relay } from '../../../src/gateway/kafka/relay.ts';
import { ResponseMemory } from '../../../src/gateway/memory/response-memory.ts';
import { CLOSE } from '../../../src/protocol/websocket-close-codes.ts';
import { FanOut } from '../../../src/gateway/reading/fan-out.ts';
import { SESSION_LIMITS } from '../../../src/gateway/ws/limits.ts';
import { Session } from '../../../src/gateway/ws/session.ts';
import { Tunnel } from '../../../src/host/peers/tunnel.ts';
import { JsonSocket } from '../../../src/json-socket/json-socket.ts';
import { SharedMemory } from '../../../src/json-socket/shared-memory.ts';
import { ConnectionGuard } from '../../../src/platform/connection-guard.ts';
import { SILENT_LOGGER } from '../../../src/platform/logger.ts';
import type { Connection } from '../../../src/platform/network.ts';
import { encodeRequest } from '../../../src/protocol/client-frame.ts';
import { SpillFile } from '../../../src/gateway/memory/spill-file.ts';
import { simulatedWorld, sleep } from '../../support/worlds.ts';
import { batchOf, brokerWith } from './broker.ts';
import { localBroker, SessionWorld } from './kafka/session-world.ts';
import { ManualClock, RecordingConnection, settle } from './recording-connection.ts';
import { sessionModules } from './session-modules.ts';

interface Served {
  readonly connection: RecordingConnection;
  readonly clock: ManualClock;
  readonly ask: () => void;
  /** The ways in which the broker ends the session. */
  readonly ends: Readonly<Record<string, () => void>>;
  readonly session?: Session;
  readonly world?: SessionWorld;
}

const produce = vi.fn<BrokerApi['produce']>();

const PROTOCOLS: Record<string, (memory: ResponseMemory) => Served> = {
  Kafka(memory) {
    const world = new SessionWorld(localBroker(), { memory });
    const { connection, clock, session } = world;
    const ask = () => void world.ask('ApiVersions', 0, {});
    const ends = {
      drain: () => session.drain(),
      stop: () => session.stop(),
      'malformed request': () => connection.deliver(Buffer.alloc(1)),
    };
    return { connection, clock, ask, ends, world };
  },
  WebSocket(memory) {
    const [connection, clock, broker] = [
      new RecordingConnection(),
      new ManualClock(),
      brokerWith({ produce }),
    ];
    const fanOut = new FanOut(broker, clock, {}, memory);
    const modules = { ...sessionModules(broker, clock, SILENT_LOGGER), fanOut };
    const session = new Session(modules, connection);
    const hello = { clientName: 'test', protocolVersionMin: 1, protocolVersionMax: 1 };
    const ask = () => connection.deliver(encodeRequest(1, { hello }));
    const ends = {
      drain: () => session.drain(5000),
      stop: () => session.stop(),
      'malformed request': () => connection.deliver(Buffer.alloc(1)),
    };
    return { connection, clock, ask, ends, session };
  },
  JSON(memory) {
    const [connection, clock] = [new RecordingConnection(), new ManualClock()];
    const broker = brokerWith({ describeTopics: () => new Promise(() => undefined) });
    const modules = {
      ...sessionModules(broker, clock, SILENT_LOGGER),
      fanOut: new FanOut(broker, clock, {}, memory),
      memory: new SharedMemory(1e6, clock),
    };
    const request = { url: '/v1/topics/demo/records', headers: {}, socket: {} };
    const upgrade = { request, listener: {}, connection, offers: [], respond() {} };
    const socket = new JsonSocket(modules as never, upgrade as never);
    const ask = () => socket.send([JSON.stringify({ value: 'x'.repeat(100) })]);
    return { connection, clock, ask, ends: { stop: () => socket.stop() } };
  },
  relayed(memory) {
    const [connection, far] = [new RecordingConnection(), new RecordingConnection()];
    const clock = new ManualClock();
    const tunnel = new Tunnel(connection.remote, { opened() {}, draining() {}, ended() {} });
    const guard = new ConnectionGuard(undefined, 'client', () => expect.fail('the relay threw'));
    const options = { clock, memory, limits: SESSION_LIMITS, opened: Promise.resolve(), guard };
    const relay = new Relay(connection, tunnel, options);
    tunnel.attach(far);
    const drain = (): void => {
      relay.drain();
      tunnel.disconnected(far, 'the other broker has drained');
    };
    const ends = { drain, stop: () => relay.stop() };
    return { connection, clock, ask: () => far.deliver(Buffer.alloc(100)), ends };
  },
};

async function ending(protocol: string, end: string, transport: Partial<Connection> = {}) {
  const { simulation, clock, run } = simulatedWorld();
  const disk = simulation.disk('broker');
  await run(() => disk.makeDirectory('/data'));
  const file = new SpillFile({ disk, clock, directory: '/data' });
  const limits = { bytesMax: 8, reserveBytes: 0, sliceBytes: 16 };
  const memory = new ResponseMemory(clock, limits, { file, logger: SILENT_LOGGER });
  const served = PROTOCOLS[protocol]!(memory);
  const parts = { sentBytes: 0, frameBytes: Infinity };
  const sendPart = (part: Uint8Array, _at: number, frameBytes: number): void => {
    parts.sentBytes += part.length;
    parts.frameBytes = frameBytes;
  };
  Object.assign(served.connection, { bufferedBytes: 1, sendPart }, transport);
  const pass = async (ms: number): Promise<void> => {
    await settle();
    await run(() => sleep(clock, ms));
    served.clock.pass(ms);
  };
  served.ask();
  await pass(100);
  expect([memory.usedBytes, parts.sentBytes]).toEqual([0, 0]);
  const free = vi.spyOn(file, 'free');
  served.ends[end]!();
  return { ...served, free, parts, pass };
}

const ENDS = Object.entries(PROTOCOLS).flatMap(([protocol, serve]) =>
  Object.keys(serve(new ResponseMemory(new ManualClock(), { bytesMax: 8 })).ends).map(
    (end) => [protocol, end] as const,
  ),
);

describe.each(ENDS)('a %s connection with a response in the file, after a %s', (protocol, end) => {
  it('closes after that response', async () => {
    const { connection, parts, pass } = await ending(protocol, end);
    connection.bufferedBytes = 0;
    connection.write();
    await pass(200);
    expect(parts.sentBytes).toBe(parts.frameBytes);
    expect(connection.closes).not.toEqual([]);
  });

  it('closes after a second if the client does not read', async () => {
    const { connection, free, pass } = await ending(protocol, end);
    await pass(900);
    expect([connection.closes, connection.isPaused]).toEqual([[], false]);
    await pass(100);
    expect(connection.closes).not.toEqual([]);
    expect(free).toHaveBeenCalledOnce();
  });

  it('frees the file at once if the client leaves', async () => {
    const { connection, free } = await ending(protocol, end);
    expect(free).not.toHaveBeenCalled();
    connection.close('the client has left');
    expect(free).toHaveBeenCalledOnce();
  });
});

it('a write that arrives meanwhile is not appended, because it might get no response', async () => {
  const { connection, pass } = await ending('WebSocket', 'drain');
  const write = { topic: 'demo', partition: 0, timeoutMs: 5, records: batchOf(100) };
  connection.deliver(encodeRequest(2, { produce: write }));
  await pass(100);
  expect(produce).not.toHaveBeenCalled();
  expect(connection.closes).toEqual([]);
});

it('its fetches end meanwhile, so that they acquire no records', async () => {
  const { connection, session } = await ending('WebSocket', 'drain');
  expect([session!.lifetime.aborted, connection.closes]).toEqual([true, []]);
});

it('the first reason to close is the one that the client gets', async () => {
  const { connection, ends, pass } = await ending('WebSocket', 'malformed request');
  ends['stop']!();
  await pass(1000);
  expect(connection.closes).toMatchObject([{ code: CLOSE.protocolError }]);
});

it('a Kafka session starts no request meanwhile, and a shutdown waits for it', async () => {
  const { ask, connection, pass, world } = await ending('Kafka', 'stop');
  ask();
  await pass(100);
  expect(world!.isEnded).toBe(false);
  connection.bufferedBytes = 0;
  connection.write();
  await pass(200);
  expect([world!.isEnded, connection.sent]).toEqual([true, []]);
});

it('a JSON socket sends its error after the response', async () => {
  const { connection, pass } = await ending('JSON', 'stop');
  expect(connection.sent).toEqual([]);
  connection.bufferedBytes = 0;
  connection.write();
  await pass(200);
  expect(connection.sent.map((frame) => Buffer.from(frame).toString())).toEqual([
    expect.stringContaining('stopping'),
  ]);
});

it('the transport discards its input meanwhile, so that a bad frame cannot end the wait', async () => {
  const discardInput = vi.fn<() => void>();
  await ending('Kafka', 'drain', { discardInput });
  expect(discardInput).toHaveBeenCalledOnce();
});
