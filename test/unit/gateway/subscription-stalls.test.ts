// Goal: if a partition's leader stops responding, the broker notifies the subscribers that asked to
// be notified of stalls.
// Method: runs a real session against a fake broker, with a manual clock.
import { beforeEach, describe, expect, it } from 'vitest';
import { splitBatches } from '../../../src/client/connection/split-batches.ts';
import { Session } from '../../../src/gateway/ws/session.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import { encodeRequest, type ServerFrame } from '../../../src/protocol/client-frame.ts';
import { recordingLogger } from './broker.ts';
import { DEMO, LogBroker, offsetsOf } from './log-broker.ts';
import { ManualClock, RecordingConnection, settle } from './recording-connection.ts';
import { sessionModules } from './session-modules.ts';

const ID = 5;

let clock: ManualClock;
let connection: RecordingConnection;
let log: LogBroker;

beforeEach(async () => {
  clock = new ManualClock();
  connection = new RecordingConnection();
  log = new LogBroker(clock);
  new Session(sessionModules(log.api, clock, recordingLogger()), connection);
  const version = { protocolVersionMin: 1, protocolVersionMax: 1 };
  connection.deliver(encodeRequest(1, { hello: version }));
  await settle();
  connection.take();
});

async function subscribe(): Promise<void> {
  const credit = { creditBytes: 1 << 24, creditRecords: 1 << 24 };
  const wanted = { ...DEMO, ...credit, latest: {}, tellStalls: true };
  connection.deliver(encodeRequest(ID, { subscribe: wanted }));
  await settle();
  expect(connection.take()).toMatchObject([{ correlationId: ID, subscribe: {} }]);
}

/**
 * Advances the clock in steps of 100 ms, so that a subscription can retry between steps. Returns
 * the frames that the broker has sent.
 */
async function pass(ms: number): Promise<ServerFrame[]> {
  for (let passed = 0; passed < ms; passed += 100) {
    clock.pass(100);
    await settle();
  }
  return connection.take();
}

async function stall(fault: LogBroker['fault'] = 'LEADER_NOT_AVAILABLE'): Promise<void> {
  log.fault = fault;
  log.wake();
  await settle();
}

describe('a subscription without a leader', () => {
  it.each(['LEADER_NOT_AVAILABLE', 'REQUEST_TIMED_OUT', 'NETWORK_EXCEPTION'] as const)(
    'reports a stall after two seconds of %s errors, and resumes when fetches succeed again',
    async (fault) => {
      await subscribe();
      await stall(fault);
      expect(await pass(1800)).toEqual([]);
      const [told, ...more] = await pass(1300);
      expect(more).toEqual([]);
      expect(told).toMatchObject({
        correlationId: ID,
        subscriptionStalled: { error: { name: 'LEADER_NOT_AVAILABLE', retriable: true } },
      });
      expect(told!.subscriptionStalled!.stalledMs).toBeGreaterThanOrEqual(2000);
      log.fault = undefined;
      log.append();
      const [frame] = await pass(1100);
      expect(offsetsOf(splitBatches(frame!.subscribedRecords!.records!))).toEqual([0]);
    },
  );

  it('repeats the stall notification at doubling intervals, and reports the recovery even if there is no new record', async () => {
    await subscribe();
    await stall();
    const frames = await pass(200_000);
    const reportedStallsMs = frames.map(
      ({ subscriptionStalled }) => subscriptionStalled!.stalledMs,
    );
    for (let i = 1; i < reportedStallsMs.length; i += 1) {
      const pauseMs = Math.min(reportedStallsMs[i - 1]!, 32_000);
      expect(reportedStallsMs[i]! - reportedStallsMs[i - 1]!).toBeGreaterThanOrEqual(pauseMs);
      expect(reportedStallsMs[i]! - reportedStallsMs[i - 1]!).toBeLessThanOrEqual(pauseMs + 1100);
    }
    expect(reportedStallsMs.at(-1)).toBeGreaterThan(160_000);
    log.fault = undefined;
    expect(await pass(1100)).toMatchObject([{ correlationId: ID, subscribedRecords: {} }]);
    expect(await pass(20_000)).toEqual([]);
  });

  it('does not report repeated short stalls, even if they add up to a long time', async () => {
    await subscribe();
    for (let i = 0; i < 20; i += 1) {
      await stall();
      expect(await pass(1500)).toEqual([]);
      log.fault = undefined;
      await pass(1100);
    }
  });

  it('starts its stall timeout when the leader is lost, not when the pending fetch began', async () => {
    await subscribe();
    await pass(4900);
    await stall();
    expect(await pass(1800)).toEqual([]);
  });

  it("counts only the time beyond a poll's maximum wait as stall time when the poll times out", async () => {
    const originalApi = { ...log.api };
    log.api.fetch = async (request) => {
      if (request.waitMsMax === 0) return originalApi.fetch(request);
      await new Promise<void>((resolve) => clock.setTimer(7000, resolve));
      throw new BrokerError('REQUEST_TIMED_OUT');
    };
    await subscribe();
    expect(await pass(6900)).toEqual([]);
    expect(await pass(100)).toMatchObject([{ subscriptionStalled: { stalledMs: 2000 } }]);
  });

  it('resumes delivering records after one of its fetches hangs forever', async () => {
    await subscribe();
    const originalApi = { ...log.api };
    log.api.fetch = () => new Promise(() => undefined);
    log.append();
    expect(await pass(9000)).toMatchObject([{ subscribedRecords: {} }]);
    log.api.fetch = (request) => originalApi.fetch(request);
    log.append();
    const [told, frame] = await pass(2000);
    expect(told).toMatchObject({ subscriptionStalled: { stalledMs: 5000 } });
    expect(offsetsOf(splitBatches(frame!.subscribedRecords!.records!))).toEqual([1]);
  });
});
