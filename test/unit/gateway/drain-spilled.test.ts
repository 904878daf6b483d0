// Goal: a connection that drains still gets the responses in the spill file, and a client that does
// not read them cannot keep it open.
// Method: a fake connection that takes nothing until its response has moved to a simulated disk.
import { describe, expect, it, vi } from 'vitest';
import type { BrokerApi } from '../../../src/api/broker-api.ts';
import { Relay } from '../../../src/gateway/kafka/relay.ts';
import { ResponseMemory } from '../../../src/gateway/response-memory.ts';
import { FanOut } from '../../../src/gateway/ws/fan-out.ts';
import { SESSION_LIMITS } from '../../../src/gateway/ws/limits.ts';
import { Session } from '../../../src/gateway/ws/session.ts';
import { Tunnel } from '../../../src/host/peers/tunnel.ts';
import { ConnectionGuard } from '../../../src/platform/connection-guard.ts';
import { SILENT_LOGGER } from '../../../src/platform/logger.ts';
import { encodeRequest } from '../../../src/protocol/client-frame.ts';
import { SpillFile } from '../../../src/storage/disk/spill-file.ts';
import { simulatedWorld, sleep } from '../../support/worlds.ts';
import { batchOf, brokerWith } from './broker.ts';
import { localBroker, SessionWorld } from './kafka/session-world.ts';
import { ManualClock, RecordingConnection, settle } from './recording-connection.ts';
import { sessionModules } from './session-modules.ts';

interface Served {
  readonly connection: RecordingConnection;
  readonly clock: ManualClock;
  readonly ask: () => void;
  readonly drain: () => void;
  readonly session?: Session;
}

const produce = vi.fn<BrokerApi['produce']>();

const PROTOCOLS: Record<string, (memory: ResponseMemory) => Served> = {
  Kafka(memory) {
    const world = new SessionWorld(localBroker(), { memory });
    const { connection, clock, session } = world;
    const ask = () => void world.ask('ApiVersions', 0, {});
    return { connection, clock, ask, drain: () => session.drain() };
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
    return { connection, clock, ask, drain: () => session.drain(5000), session };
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
    return { connection, clock, ask: () => far.deliver(Buffer.alloc(100)), drain };
  },
};

async function draining(serve: (memory: ResponseMemory) => Served) {
  const { simulation, clock, run } = simulatedWorld();
  const disk = simulation.disk('broker');
  await run(() => disk.makeDirectory('/data'));
  const file = new SpillFile({ disk, clock, directory: '/data' });
  const limits = { bytesMax: 8, reserveBytes: 0, sliceBytes: 16 };
  const memory = new ResponseMemory(clock, limits, { file, logger: SILENT_LOGGER });
  const served = serve(memory);
  const parts = { sentBytes: 0, frameBytes: Infinity };
  const sendPart = (part: Uint8Array, _at: number, frameBytes: number): void => {
    parts.sentBytes += part.length;
    parts.frameBytes = frameBytes;
  };
  Object.assign(served.connection, { bufferedBytes: 1, sendPart });
  const pass = async (ms: number): Promise<void> => {
    await settle();
    await run(() => sleep(clock, ms));
    served.clock.pass(ms);
  };
  served.ask();
  await pass(100);
  expect([memory.usedBytes, parts.sentBytes]).toEqual([0, 0]);
  served.drain();
  return { ...served, parts, pass };
}

describe.each(Object.entries(PROTOCOLS))(
  'a %s connection with a response in the file',
  (_, serve) => {
    it('closes after that response', async () => {
      const { connection, parts, pass } = await draining(serve);
      connection.bufferedBytes = 0;
      connection.write();
      await pass(200);
      expect(parts.sentBytes).toBe(parts.frameBytes);
      expect(connection.closes).not.toEqual([]);
    });

    it('closes after a second if the client does not read', async () => {
      const { connection, pass } = await draining(serve);
      await pass(900);
      expect(connection.closes).toEqual([]);
      await pass(100);
      expect(connection.closes).not.toEqual([]);
    });
  },
);

it('a write that arrives meanwhile is not appended, because it might get no response', async () => {
  const { connection, pass } = await draining(PROTOCOLS['WebSocket']!);
  const write = { topic: 'demo', partition: 0, timeoutMs: 5, records: batchOf(100) };
  connection.deliver(encodeRequest(2, { produce: write }));
  await pass(100);
  expect(produce).not.toHaveBeenCalled();
  expect(connection.closes).toEqual([]);
});

it('its fetches end meanwhile, so that they acquire no records, and a stop does not wait', async () => {
  const { connection, session } = await draining(PROTOCOLS['WebSocket']!);
  expect([session!.lifetime.aborted, connection.closes]).toEqual([true, []]);
  session!.stop();
  expect(connection.closes).toEqual([{ code: 1001, reason: 'the broker is stopping' }]);
});
