// Goal: subscribers whose reads are slow, or have no leader, make progress within a small budget
// for responses and do not hold up the others.
// Method: real sessions against a fake broker that delays fetches, with a manual clock.
import { expect, test } from 'vitest';
import type { FetchRequest } from '../../../src/api/broker-api.ts';
import { ResponseMemory } from '../../../src/gateway/memory/response-memory.ts';
import { FanOut } from '../../../src/gateway/reading/fan-out.ts';
import { Session } from '../../../src/gateway/ws/session.ts';
import { encodeRequest } from '../../../src/protocol/client-frame.ts';
import { sleep } from '../../support/worlds.ts';
import { recordingLogger } from './broker.ts';
import { DEMO, LogBroker } from './log-broker.ts';
import { ManualClock, RecordingConnection, settle } from './recording-connection.ts';
import { sessionModules } from './session-modules.ts';

const MIB = 2 ** 20;
const READERS = 30;

async function subscribe(connection: RecordingConnection, id: number, offset: number) {
  const request = { ...DEMO, offset, creditBytes: 1, creditRecords: 1 };
  connection.deliver(encodeRequest(id, { subscribe: request }));
  await settle();
}

class World {
  readonly clock = new ManualClock();
  readonly log = new LogBroker(this.clock);
  readonly memory = new ResponseMemory(this.clock, { bytesMax: MIB, reserveBytes: 2 * MIB });
  private readonly fanOut: FanOut;

  constructor(readMs: number) {
    const { api } = this.log;
    const fetch = (request: FetchRequest) =>
      sleep(this.clock, readMs).then(() => api.fetch(request));
    const broker = { fetch, describeTopics: api.describeTopics.bind(api) };
    this.fanOut = new FanOut(broker, this.clock, {}, this.memory);
    this.log.appendCopies(READERS, 40_000);
  }

  async connect(): Promise<RecordingConnection> {
    const modules = sessionModules(this.log.api, this.clock, recordingLogger());
    const connection = new RecordingConnection();
    new Session({ ...modules, fanOut: this.fanOut }, connection);
    connection.deliver(
      encodeRequest(1, { hello: { protocolVersionMin: 1, protocolVersionMax: 1 } }),
    );
    await settle();
    return connection;
  }

  /** Each reader asks for one batch, at an offset of its own. */
  async subscribeAll(): Promise<RecordingConnection[]> {
    const connections: RecordingConnection[] = [];
    for (let offset = 0; offset < READERS; offset += 1) {
      connections.push(await this.connect());
      await subscribe(connections[offset]!, 2, offset);
    }
    return connections;
  }

  async pass(ms: number): Promise<void> {
    for (let passed = 0; passed < ms; passed += 100) {
      this.clock.pass(100);
      await settle();
    }
  }
}

test('subscribers get their records although each read outlasts its reservation', async () => {
  const world = new World(1500);
  const connections = await world.subscribeAll();
  await world.pass(60_000);
  const served = connections.filter((one) => one.take().some((frame) => frame.subscribedRecords));
  expect(served).toHaveLength(READERS);
  expect(world.memory.usedBytes).toBe(0);
});

test('subscribe requests that wait for a leader reserve nothing', async () => {
  const world = new World(1500);
  world.log.fault = 'LEADER_NOT_AVAILABLE';
  const connections = await world.subscribeAll();
  await world.pass(500);
  expect([world.memory.usedBytes, world.memory.waitingReaders]).toEqual([0, 0]);
  world.log.fault = undefined;
  await world.pass(5000);
  const started = connections.filter((one) => one.take().some((frame) => frame.subscribe));
  expect(started).toHaveLength(READERS);
});

test.each([
  ['a backlog waits for a reservation', 0, 1],
  ['the end of the log needs none', READERS, 0],
])('if a subscription starts without reading records, %s', async (_, offset, waiting) => {
  const world = new World(100);
  const connection = await world.connect();
  world.log.fault = 'LEADER_NOT_AVAILABLE';
  await subscribe(connection, 2, offset);
  world.memory.change(3 * MIB);
  world.log.fault = undefined;
  await world.pass(2000);
  expect(connection.take().some((frame) => frame.subscribe)).toBe(true);
  expect(world.memory.waitingReaders).toBe(waiting);
});
