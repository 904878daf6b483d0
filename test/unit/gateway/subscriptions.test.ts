// Goal: subscriptions start at the right offset, respect credit, report gaps and truncations, and
// handle errors. Method: frames sent through a recording connection, an in-memory log that the test
// changes, and a manual clock.
import { beforeEach, describe, expect, it } from 'vitest';
import { SESSION_LIMITS } from '../../../src/gateway/ws/limits.ts';
import { Session } from '../../../src/gateway/ws/session.ts';
import {
  encodeRequest,
  type Request,
  type ServerFrame,
} from '../../../src/protocol/client-frame.ts';
import { splitBatches } from '../../../src/client/connection/split-batches.ts';
import { recordingLogger, TOPIC_ID } from './broker.ts';
import { DEMO, LogBroker, offsetsOf } from './log-broker.ts';
import { ManualClock, RecordingConnection, settle } from './recording-connection.ts';
import { sessionModules } from './session-modules.ts';

let clock: ManualClock;
let connection: RecordingConnection;
let log: LogBroker;

const HELLO = { hello: { protocolVersionMin: 1, protocolVersionMax: 1 } };
const AMPLE_CREDIT = { creditBytes: 1 << 24, creditRecords: 1 << 24 };

async function open(limits: Parameters<typeof sessionModules>[3] = {}): Promise<Session> {
  const session = new Session(
    sessionModules(log.api, clock, recordingLogger(), limits),
    connection,
  );
  ask(1, HELLO);
  await settle();
  connection.take();
  return session;
}

function ask(correlationId: number, request: Request): void {
  connection.deliver(encodeRequest(correlationId, request));
}

type Subscribe = NonNullable<Request['subscribe']>;

/** Subscribes, and returns all frames that arrive until the session is idle. */
async function subscribe(id: number, wanted: Subscribe): Promise<ServerFrame[]> {
  ask(id, { subscribe: { ...DEMO, ...AMPLE_CREDIT, ...wanted } });
  return take();
}

async function take(): Promise<ServerFrame[]> {
  // The gateway yields to the event loop between groups of pushes, so run several iterations to
  // collect all of them.
  for (let slice = 0; slice < 20; slice += 1) {
    await settle();
    clock.pass(0);
  }
  return connection.take();
}

function offsets(frames: readonly ServerFrame[], from = 0): number[] {
  return frames.flatMap(({ subscribedRecords }) =>
    offsetsOf(splitBatches(subscribedRecords?.records ?? new Uint8Array()), from),
  );
}

beforeEach(() => {
  clock = new ManualClock();
  connection = new RecordingConnection();
  log = new LogBroker(clock);
});

describe('a new subscription', () => {
  beforeEach(async () => {
    for (let i = 0; i < 10; i += 1) log.append();
    await open();
  });

  it('can start at the earliest record, and continues with appended records', async () => {
    log.dropBefore(3);
    const frames = await subscribe(5, { earliest: {} });
    expect(frames[0]).toMatchObject({
      correlationId: 5,
      subscribe: {
        startOffset: 3,
        continuity: 0,
        highWatermark: 10,
        logStartOffset: 3,
        leaderEpoch: 1,
      },
    });
    expect(offsets(frames)).toEqual([3, 4, 5, 6, 7, 8, 9]);
    log.append();
    expect(offsets(await take())).toEqual([10]);
  });

  it('that starts at the latest offset receives only the records that are appended afterward', async () => {
    expect(await subscribe(5, { latest: {} })).toMatchObject([{ subscribe: { startOffset: 10 } }]);
    log.append(3);
    expect(offsets(await take())).toEqual([10, 11, 12]);
  });

  it("starts at the requested offset, and reports no gap if that offset and the client's last leader epoch match the log", async () => {
    const frames = await subscribe(5, { offset: 6, lastEpoch: 1 });
    expect(frames[0]).toMatchObject({ subscribe: { startOffset: 6, continuity: 0 } });
    expect(offsets(frames)).toEqual([6, 7, 8, 9]);
    expect((await subscribe(6, { offset: 10 }))[0]).toMatchObject({
      subscribe: { startOffset: 10 },
    });
  });

  it('starts at the log start if retention deleted the requested offset, and reports the gap', async () => {
    log.dropBefore(4);
    const frames = await subscribe(5, { offset: 1, lastEpoch: 1 });
    expect(frames[0]).toMatchObject({
      subscribe: { startOffset: 4, continuity: 1, gapFrom: 1, gapTo: 4 },
    });
    expect(offsets(frames)).toEqual([4, 5, 6, 7, 8, 9]);
  });

  it('starts at a requested offset that a deposed leader has deleted but the current leader still has', async () => {
    const originalApi = { ...log.api };
    log.start = 4;
    // Simulate a deposed leader whose log starts at offset 4. When the subscription calls
    // `listOffsets`, the broker discovers the current leader, whose log still starts at offset 0.
    log.api.listOffsets = (request) => {
      log.start = 0;
      return originalApi.listOffsets(request);
    };
    const frames = await subscribe(5, { offset: 1, lastEpoch: 1 });
    expect(frames[0]).toMatchObject({ subscribe: { startOffset: 1, continuity: 0 } });
    expect(offsets(frames, 1)).toHaveLength(9);
  });

  it('starts at the truncation point, and reports the truncation, if the log was truncated below the requested offset', async () => {
    log.truncate(6);
    log.epoch = 2;
    log.append();
    const frames = await subscribe(5, { offset: 9, lastEpoch: 1 });
    expect(frames[0]).toMatchObject({ subscribe: { startOffset: 6, continuity: 2, gapFrom: 6 } });
    expect(offsets(frames)).toEqual([6]);
  });

  it('starts from the beginning if its offset belongs to an earlier topic with the same name', async () => {
    log.remake('CCCCCCCCCCCCCCCCCCCCCA');
    log.append();
    const frames = await subscribe(5, { offset: 9, lastEpoch: 4 });
    expect(frames[0]).toMatchObject({ subscribe: { startOffset: 0, continuity: 2, gapFrom: 0 } });
    expect(offsets(frames)).toEqual([0]);
  });

  it('starts at offset 0 if the topic was recreated, even if the requested offset and leader epoch exist in the new topic', async () => {
    const topicId = 'CCCCCCCCCCCCCCCCCCCCCA';
    const frames = await subscribe(5, { offset: 9, lastEpoch: 1, topicId });
    expect(frames[0]).toMatchObject({
      subscribe: { startOffset: 0, continuity: 2, gapFrom: 0, topicId: TOPIC_ID },
    });
    expect(offsets(frames)).toHaveLength(10);
    const same = await subscribe(6, { offset: 9, lastEpoch: 1, topicId: TOPIC_ID });
    expect(same[0]).toMatchObject({ subscribe: { startOffset: 9, continuity: 0 } });
  });

  it('is rejected for a missing or invalid offset, an unknown topic, a leaderless partition or too much flow control credit', async () => {
    const refusals: [Subscribe, string][] = [
      [{ offset: 11 }, 'OFFSET_OUT_OF_RANGE'],
      [{}, 'INVALID_REQUEST'],
      [{ offset: -1 }, 'INVALID_REQUEST'],
      [{ offset: 1, creditBytes: 2 ** 31 }, 'INVALID_REQUEST'],
    ];
    for (const [wanted, name] of refusals) {
      expect(await subscribe(5, wanted)).toMatchObject([{ correlationId: 5, error: { name } }]);
    }
    log.fault = 'LEADER_NOT_AVAILABLE';
    expect(await subscribe(5, { latest: {} })).toMatchObject([
      { error: { name: 'LEADER_NOT_AVAILABLE', retriable: true } },
    ]);
    log.fault = undefined;
    log.hasTopic = false;
    expect(await subscribe(5, { offset: 0 })).toMatchObject([
      { error: { name: 'UNKNOWN_TOPIC_OR_PARTITION' } },
    ]);
  });

  it("is rejected at the connection's subscription limit, until other subscriptions have ended", async () => {
    connection = new RecordingConnection();
    await open({ subscriptionsMax: 2 });
    await subscribe(5, { latest: {} });
    await subscribe(6, { latest: {} });
    expect(await subscribe(7, { latest: {} })).toMatchObject([
      { error: { name: 'THROTTLING_QUOTA_EXCEEDED' } },
    ]);
    ask(8, { unsubscribe: { subscription: 5 } });
    expect(await take()).toMatchObject([{ correlationId: 8, unsubscribe: {} }]);
    expect(await subscribe(9, { latest: {} })).toMatchObject([{ subscribe: {} }]);
  });
});

describe('flow-control credit', () => {
  beforeEach(() => open());

  it('a grant of bytes takes one read, including the batch that overdraws it', async () => {
    log.appendCopies(10, 50_000);
    expect(offsets(await subscribe(5, { earliest: {}, creditBytes: 50_000 }))).toEqual([0]);
    const { length } = log.fetched;
    ask(6, { addCredit: { subscription: 5, bytes: 120_000 } });
    expect(offsets(await take())).toEqual([1, 2, 3]);
    expect(log.fetched).toHaveLength(length + 1);
  });

  it('a subscription that has used up its record credit pauses at a batch boundary, and fetches nothing while it is paused', async () => {
    for (let i = 0; i < 10; i += 1) log.append(4);
    const frames = await subscribe(5, { earliest: {}, creditRecords: 6 });
    expect(offsets(frames)).toEqual([0, 1, 2, 3, 4, 5, 6, 7]);
    const { length } = log.fetched;
    log.append();
    clock.pass(60_000);
    expect(await take()).toEqual([]);
    expect(log.fetched).toHaveLength(length);
    expect(log.isWaitedFor).toBe(false);
    // The subscription got 8 records on a credit of 6, so adding 2 only brings its credit back to
    // zero.
    ask(6, { addCredit: { subscription: 5, records: 2 } });
    expect(await take()).toEqual([]);
    ask(6, { addCredit: { subscription: 5, records: 1 } });
    expect(offsets(await take())).toEqual([8, 9, 10, 11]);
  });

  it('limits both the bytes that a subscription reads from the log and the bytes that it sends', async () => {
    for (let i = 0; i < 100; i += 1) log.append(1, 1000);
    const frames = await subscribe(5, { earliest: {}, creditBytes: 2500 });
    expect(offsets(frames)).toEqual([0, 1, 2]);
    expect(log.fetched.every((fetch) => fetch.bytesMax <= 16 * 1024)).toBe(true);
    ask(6, { addCredit: { subscription: 5, bytes: 4500 } });
    expect(offsets(await take())).toEqual([3, 4, 5, 6]);
  });

  it('of zero lets a subscription start, but no records are sent until credit is added', async () => {
    log.append();
    const nothing = { creditBytes: 0, creditRecords: 0 };
    expect(await subscribe(5, { earliest: {}, ...nothing })).toMatchObject([{ subscribe: {} }]);
    ask(6, { addCredit: { subscription: 5, bytes: 1, records: 1 } });
    expect(offsets(await take())).toEqual([0]);
  });

  it("a request that adds credit to an unknown subscription gets an error with that request's correlation id", async () => {
    ask(6, { addCredit: { subscription: 5, bytes: 1, records: 1 } });
    expect(await take()).toMatchObject([{ correlationId: 6, error: { name: 'INVALID_REQUEST' } }]);
    ask(7, { unsubscribe: { subscription: 5 } });
    expect(await take()).toMatchObject([{ correlationId: 7, error: { name: 'INVALID_REQUEST' } }]);
    expect(connection.closes).toEqual([]);
  });

  it('a subscription ends with INVALID_REQUEST if its credit counter overflows, but the connection stays open', async () => {
    await subscribe(5, { latest: {} });
    ask(6, { addCredit: { subscription: 5, bytes: 2 ** 31 - 1 } });
    expect(await take()).toMatchObject([
      {
        correlationId: 5,
        subscriptionEnded: { error: { name: 'INVALID_REQUEST' }, nextOffset: 0 },
      },
      { correlationId: 6, error: { name: 'INVALID_REQUEST' } },
    ]);
    // The client might send more requests before it learns that the subscription has ended. These
    // requests must not cause errors.
    ask(7, { addCredit: { subscription: 5, bytes: 1 } });
    expect(await take()).toEqual([]);
    ask(8, { unsubscribe: { subscription: 5 } });
    expect(await take()).toMatchObject([{ correlationId: 8, unsubscribe: {} }]);
    log.append();
    expect(await take()).toEqual([]);
  });
});

describe('the id of a subscription', () => {
  it('can be reused as a request id only after that subscription has ended', async () => {
    await open();
    await subscribe(5, { latest: {} });
    ask(6, { unsubscribe: { subscription: 5 } });
    await take();
    expect(await subscribe(5, { latest: {} })).toMatchObject([{ correlationId: 5, subscribe: {} }]);
    ask(5, { clusterHealth: {} });
    expect(connection.closes).toMatchObject([{ code: 1002 }]);
  });

  it('can be used to cancel a subscription that is still starting', async () => {
    await open();
    ask(5, { subscribe: { ...DEMO, ...AMPLE_CREDIT, latest: {} } });
    ask(6, { unsubscribe: { subscription: 5 } });
    const frames = await take();
    expect(frames).toContainEqual(
      expect.objectContaining({ correlationId: 6, response: 'unsubscribe' }),
    );
    expect(frames).toContainEqual(expect.objectContaining({ correlationId: 5, response: 'error' }));
    log.append();
    expect(await take()).toEqual([]);
  });
});

describe('a running subscription', () => {
  beforeEach(() => open());

  it('continues through a leader change without an error if the client has not requested stall notifications', async () => {
    await subscribe(5, { latest: {} });
    for (const fault of [
      'NOT_LEADER_OR_FOLLOWER',
      'LEADER_NOT_AVAILABLE',
      'REQUEST_TIMED_OUT',
    ] as const) {
      log.fault = fault;
      log.wake();
      await settle();
      for (let i = 0; i < 20; i += 1) {
        clock.pass(1000);
        await settle();
      }
      log.fault = undefined;
      log.epoch += 1;
      log.append();
      clock.pass(1000);
      expect(await take()).toHaveLength(1);
    }
  });

  it('retries with increasing backoff while there is no leader', async () => {
    await subscribe(5, { latest: {} });
    log.fault = 'LEADER_NOT_AVAILABLE';
    log.wake();
    const { length } = log.fetched;
    for (let i = 0; i < 100; i += 1) {
      clock.pass(100);
      await settle();
    }
    const asked = log.fetched.length - length;
    expect(asked).toBeGreaterThan(8);
    expect(asked).toBeLessThan(20);
  });

  it('notifies a reader of the records that retention deleted while the reader had no flow-control credit', async () => {
    for (let i = 0; i < 10; i += 1) log.append();
    await subscribe(5, { earliest: {}, creditRecords: 2 });
    log.dropBefore(6);
    ask(6, { addCredit: { subscription: 5, records: 100 } });
    const frames = await take();
    expect(frames[0]).toMatchObject({
      subscribedRecords: { continuity: 1, gapFrom: 2, gapTo: 6, logStartOffset: 6 },
    });
    expect(offsets(frames)).toEqual([6, 7, 8, 9]);
    for (const frame of frames.slice(1)) {
      expect(frame).toMatchObject({ subscribedRecords: { continuity: 0 } });
    }
  });

  it('reports an offset gap left by deleted records immediately, even if no record follows the gap', async () => {
    for (let i = 0; i < 10; i += 1) log.append();
    await subscribe(5, { earliest: {}, creditRecords: 2 });
    log.dropBefore(10);
    ask(6, { addCredit: { subscription: 5, records: 100 } });
    const frames = await take();
    expect(frames).toMatchObject([{ subscribedRecords: { continuity: 1, gapFrom: 2, gapTo: 10 } }]);
    log.append();
    expect(offsets(await take())).toEqual([10]);
  });

  it('notifies the client when the log is truncated below the offset that it has reached', async () => {
    for (let i = 0; i < 10; i += 1) log.append();
    await subscribe(5, { earliest: {} });
    log.truncate(7);
    log.epoch = 2;
    log.append();
    await settle();
    clock.pass(1000);
    const frames = await take();
    expect(frames[0]).toMatchObject({ subscribedRecords: { continuity: 2, gapFrom: 7 } });
    expect(offsets(frames)).toEqual([7]);
  });

  it('ends with UNKNOWN_TOPIC_OR_PARTITION and reports its next offset when the topic is deleted', async () => {
    log.append();
    await subscribe(5, { earliest: {} });
    log.hasTopic = false;
    log.wake();
    expect(await take()).toMatchObject([
      {
        correlationId: 5,
        subscriptionEnded: { error: { name: 'UNKNOWN_TOPIC_OR_PARTITION' }, nextOffset: 1 },
      },
    ]);
  });

  it('ends when the topic is recreated with the same name', async () => {
    await subscribe(5, { latest: {} });
    log.fault = 'NOT_LEADER_OR_FOLLOWER';
    log.topicId = 'CCCCCCCCCCCCCCCCCCCCCA' as typeof log.topicId;
    log.wake();
    expect(await take()).toMatchObject([
      { subscriptionEnded: { error: { name: 'UNKNOWN_TOPIC_OR_PARTITION' } } },
    ]);
  });

  it('leaves no timer, long poll or fetch behind when its connection closes', async () => {
    log.append();
    await subscribe(5, { earliest: {} });
    log.fault = 'LEADER_NOT_AVAILABLE';
    log.wake();
    await settle();
    connection.close('gone');
    const { length } = log.fetched;
    log.fault = undefined;
    for (let i = 0; i < 10; i += 1) {
      clock.pass(10_000);
      await settle();
    }
    expect(log.fetched).toHaveLength(length);
    expect(clock.pendingTimers).toBe(0);
  });
});

describe('many subscriptions', () => {
  it('take turns when they are behind, so that each reads once before any reads twice', async () => {
    await open({ pushBytesMax: 256 * 1024 });
    log.appendCopies(20, 200_000);
    for (const id of [11, 12, 13])
      ask(id, { subscribe: { ...DEMO, ...AMPLE_CREDIT, earliest: {} } });
    const pushes = (await take()).filter((frame) => frame.subscribedRecords);
    const order = pushes.slice(0, 30).map((frame) => frame.correlationId);
    for (let i = 0; i + 3 <= order.length; i += 3) {
      expect(new Set(order.slice(i, i + 3)).size).toBe(3);
    }
  });

  it('share one long poll when they are at the end of the same log', async () => {
    await open();
    for (let id = 10; id < 110; id += 1) await subscribe(id, { latest: {} });
    const { length } = log.fetched;
    log.append();
    const frames = await take();
    expect(frames).toHaveLength(100);
    expect(log.fetched.length - length).toBeLessThan(3);
  });

  it('on one connection wait for space in the send buffer before they push new records', async () => {
    await open();
    for (let id = 10; id < 60; id += 1) await subscribe(id, { latest: {} });
    connection.bufferedBytes = 2 << 20;
    log.append(1, 60_000);
    expect(await take()).toEqual([]);
    connection.bufferedBytes = 0;
    connection.write();
    expect(offsets(await take())).toEqual(Array.from({ length: 50 }, () => 0));
  });

  it("pause their log reads while the connection's send buffer is full, without blocking other requests", async () => {
    await open();
    log.appendCopies(100, 100_000);
    connection.bufferedBytes = 2 << 20;
    expect(await subscribe(5, { earliest: {} })).toEqual([]);
    expect(log.fetched).toHaveLength(0);
    ask(6, { describeCluster: {} });
    expect(await take()).toMatchObject([{ correlationId: 6, response: 'describeCluster' }]);
    connection.bufferedBytes = 0;
    connection.write();
    expect(offsets(await take())).toHaveLength(100);
  });

  it('a client that unsubscribes while its send buffer is full is not later disconnected as a slow reader', async () => {
    await open();
    connection.bufferedBytes = 2 << 20;
    ask(5, { subscribe: { ...DEMO, ...AMPLE_CREDIT, latest: {} } });
    ask(6, { unsubscribe: { subscription: 5 } });
    await settle();
    connection.bufferedBytes = 0;
    connection.write();
    clock.pass(10 * SESSION_LIMITS.stallMsMax);
    expect(connection.closes).toEqual([]);
  });

  it('cause their client to be disconnected as a slow reader (WebSocket code 1013) if the send buffer stays full for too long', async () => {
    await open();
    connection.bufferedBytes = 2 << 20;
    await subscribe(5, { latest: {} });
    clock.pass(4 * SESSION_LIMITS.stallMsMax - 1);
    expect(connection.closes).toEqual([]);
    clock.pass(1);
    expect(connection.closes).toEqual([
      { code: 1013, reason: 'slow reader: too little data read for 120000 ms' },
    ]);
  });
});
