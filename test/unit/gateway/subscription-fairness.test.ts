// Tests that every subscription on a connection receives records even if reads are slow, and that
// the connection's send buffer stays small. The tests use a manual clock. They slow reads down by
// delaying the log's responses, or by leaving many partitions without a leader.
import { expect, it } from 'vitest';
import { SESSION_LIMITS } from '../../../src/gateway/ws/limits.ts';
import { Session } from '../../../src/gateway/ws/session.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import { encodeRequest } from '../../../src/protocol/client-frame.ts';
import { recordingLogger } from './broker.ts';
import { LogBroker } from './log-broker.ts';
import { ManualClock, RecordingConnection, settle } from './recording-connection.ts';
import { sessionModules } from './session-modules.ts';

const STEP_MS = 50;
const IDS = Array.from({ length: 12 }, (_, i) => 11 + i);

/** Tracks the data that was sent but not read yet. */
class SlowConnection extends RecordingConnection {
  override send(chunks: readonly Uint8Array[]): boolean {
    for (const { length } of chunks) this.bufferedBytes += length;
    return super.send(chunks);
  }

  read(bytes: number): void {
    this.bufferedBytes = Math.max(this.bufferedBytes - bytes, 0);
    this.write();
  }
}

/** A remote log that responds after `answerMs`. */
function distantLog(clock: ManualClock, answerMs: number): LogBroker {
  const log = new LogBroker(clock);
  log.appendCopies(100, 200_000);
  const near = { ...log.api };
  log.api.fetch = async (request) => {
    await new Promise<void>((resolve) => clock.setTimer(answerMs, resolve));
    return near.fetch(request);
  };
  return log;
}

it.each([
  { answerMs: 150, clientRate: 1e9 },
  { answerMs: 150, clientRate: 1e6 },
  { answerMs: 1000, clientRate: 1e6 },
])(
  'all subscriptions get records when a read takes $answerMs ms and the client reads $clientRate bytes/s',
  async ({ answerMs, clientRate }) => {
    const clock = new ManualClock();
    const connection = new SlowConnection();
    const { api } = distantLog(clock, answerMs);
    new Session(sessionModules(api, clock, recordingLogger()), connection);
    connection.deliver(
      encodeRequest(1, { hello: { protocolVersionMin: 1, protocolVersionMax: 1 } }),
    );
    await settle();
    for (const id of IDS) {
      // Readers at the same offset would share their reads, so each gets its own partition.
      const wanted = { topic: 'demo', partition: id, earliest: {} };
      const credit = { creditBytes: 1 << 30, creditRecords: 1 << 30 };
      connection.deliver(encodeRequest(id, { subscribe: { ...wanted, ...credit } }));
    }
    const pushes = new Map(IDS.map((id) => [id, 0]));
    for (let ms = 0; ms < 20_000; ms += STEP_MS) {
      await settle();
      expect(connection.bufferedBytes).toBeLessThan(3 * SESSION_LIMITS.pushBytesMax);
      for (const { correlationId: id, subscribedRecords } of connection.take()) {
        if (subscribedRecords) pushes.set(id, pushes.get(id)! + 1);
      }
      connection.read((clientRate * STEP_MS) / 1000);
      clock.pass(STEP_MS);
    }
    expect(Math.min(...pushes.values())).toBeGreaterThan(0);
  },
);

/** How long a broker waits for a leader election. */
const ELECTION_MS = 1200;

/** The topic `gone` loses its leader when `lose` is called. Other topics keep theirs. */
function halfALog(clock: ManualClock): { readonly log: LogBroker; readonly lose: () => void } {
  const log = new LogBroker(clock);
  const led = { ...log.api };
  let isLost = false;
  log.api.fetch = async (request) => {
    const isLed = (): boolean => !isLost || request.topic !== 'gone';
    const result = isLed() ? await led.fetch(request) : undefined;
    if (result !== undefined && isLed()) return result;
    await new Promise<void>((resolve) => clock.setTimer(ELECTION_MS, resolve));
    throw new BrokerError('LEADER_NOT_AVAILABLE');
  };
  log.api.describeTopics = async (names) => {
    const [topic] = await led.describeTopics(names);
    const isLed = !isLost || names?.[0] !== 'gone';
    const [partition] = topic!.partitions;
    const leader = isLed ? partition!.leader : undefined;
    const partitions = Array.from({ length: 400 }, () => ({ ...partition!, leader }));
    return [{ ...topic!, partitions }];
  };
  const lose = (): void => {
    isLost = true;
    log.wake();
  };
  return { log, lose };
}

it.each(['before', 'after'])(
  "a client's healthy subscriptions are not delayed by 300 leaderless partitions (the leaders are lost %s the client subscribes)",
  async (when) => {
    const clock = new ManualClock();
    const connection = new RecordingConnection();
    const { log, lose } = halfALog(clock);
    new Session(sessionModules(log.api, clock, recordingLogger()), connection);
    const version = { protocolVersionMin: 1, protocolVersionMax: 1 };
    connection.deliver(encodeRequest(1, { hello: version }));
    const subscribe = (id: number, topic: string): void => {
      const credit = { creditBytes: 1 << 30, creditRecords: 1 << 30 };
      const wanted = { topic, partition: id, offset: log.end, ...credit };
      connection.deliver(encodeRequest(id, { subscribe: wanted }));
    };
    await settle();
    subscribe(2, 'demo');
    if (when === 'before') lose();
    for (let id = 100; id < 400; id += 1) subscribe(id, 'gone');
    await settle();
    if (when === 'after') lose();
    for (let ms = 0; ms < 10_000; ms += STEP_MS) {
      clock.pass(STEP_MS);
      await settle();
    }
    connection.take();
    log.append();
    subscribe(3, 'demo');
    await settle();
    expect(connection.take()).toMatchObject([
      { correlationId: 2, response: 'subscribedRecords' },
      { correlationId: 3, response: 'subscribe' },
    ]);
  },
);
