// Goal: the session handles a malformed frame by sending a typed error, sending a valid response,
// or closing the connection with a code and a reason. It never throws, hangs or ignores the frame.
//
// Method: valid frames are truncated or corrupted at every byte position, and each variant is sent
// to a new session. Random bytes are sent as well.
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { BrokerApi } from '../../../src/api/broker-api.ts';
import { definitionOf } from '../../../src/broker/admin-operations/define-admin-operation.ts';
import { Session } from '../../../src/gateway/ws/session.ts';
import { ERRORS } from '../../../src/model/errors.ts';
import { offset, term } from '../../../src/model/ids.ts';
import { encodeRequest, type Request } from '../../../src/protocol/client-frame.ts';
import { batchOf, brokerWith, fetchResult, RECEIPT, recordingLogger, TOPIC_ID } from './broker.ts';
import { ManualClock, RecordingConnection, settle } from './recording-connection.ts';
import { sessionModules } from './session-modules.ts';

const REQUESTS: Record<string, Request> = {
  produce: { produce: { topic: 'demo', partition: 1, timeoutMs: 30_000, records: batchOf(70, 7) } },
  fetch: {
    fetch: { topic: 'demo', offset: 2 ** 40, bytesMin: 1, bytesMax: 1 << 20, lastFetchedEpoch: 3 },
  },
  listOffsets: { listOffsets: { topic: 'demo', timestampMs: 1_700_000_000_000 } },
  createTopic: {
    createTopic: { name: 'a', partitionCount: 3, configs: { 'retention.ms': '1', b: '' } },
  },
  alterTopicConfig: { alterTopicConfig: { name: 'a', set: { c: 'd' }, reset: ['e', 'f'] } },
  describeTopics: { describeTopics: { names: ['a', 'b'] } },
  transferLeadership: { transferLeadership: { topic: 'demo', partition: 1, to: 2 } },
  clusterHealth: { clusterHealth: {} },
  administer: { administer: Uint8Array.of(10, 2, 8, 1) },
  subscribe: {
    subscribe: { topic: 'demo', offset: 9, lastEpoch: 3, creditBytes: 1 << 20, creditRecords: 500 },
  },
  addCredit: { addCredit: { subscription: 5, bytes: 1 << 20, records: 1 << 10 } },
  unsubscribe: { unsubscribe: { subscription: 5 } },
};

const METHODS: Partial<BrokerApi> = {
  produce: () => Promise.resolve(RECEIPT),
  fetch: () => Promise.resolve(fetchResult()),
  listOffsets: () =>
    Promise.resolve({ offset: offset(9), timestampMs: undefined, leaderEpoch: term(3) }),
  describeTopics: () => Promise.resolve([{ name: 'demo', topicId: TOPIC_ID, partitions: [] }]),
  alterTopicConfig: () => Promise.resolve(),
  transferLeadership: () => Promise.resolve(),
  ask: (operation) => Promise.resolve(definitionOf(operation).answer.fromWire({ changed: {} })),
};

interface Outcome {
  readonly connection: RecordingConnection;
  readonly logged: number;
}

function open(): { connection: RecordingConnection; logger: ReturnType<typeof recordingLogger> } {
  const connection = new RecordingConnection();
  const logger = recordingLogger();
  new Session(sessionModules(brokerWith(METHODS), new ManualClock(), logger), connection);
  connection.deliver(encodeRequest(1, { hello: { protocolVersionMin: 1, protocolVersionMax: 1 } }));
  return { connection, logger };
}

/** Sends each frame to a new session. */
async function outcomes(frames: readonly Uint8Array[]): Promise<Outcome[]> {
  const sessions = frames.map(() => open());
  await settle();
  for (const [i, { connection }] of sessions.entries()) {
    connection.take();
    connection.deliver(frames[i]!);
  }
  await settle();
  return sessions.map(({ connection, logger }) => ({ connection, logged: logger.errors.length }));
}

function expectHandledCleanly({ connection, logged }: Outcome): void {
  const answers = connection.take();
  expect(answers.length + connection.closes.length).toBe(1);
  expect(logged).toBe(0);
  for (const { error } of answers) if (error) expect(Object.keys(ERRORS)).toContain(error.name);
  for (const { code, reason } of connection.closes) {
    expect(code).toBe(1002);
    expect(reason.length).toBeGreaterThan(5);
  }
}

describe.each(Object.entries(REQUESTS))('a valid request frame (%s)', (_name, request) => {
  const frame = Buffer.concat(encodeRequest(77, request));

  it('results in a response or a disconnect if it is truncated at any byte', async () => {
    const cuts = Array.from({ length: frame.length }, (_, length) => frame.subarray(0, length));
    for (const outcome of await outcomes(cuts)) expectHandledCleanly(outcome);
  });

  it('results in either a response or a protocol-error disconnect when one of its bytes is corrupted', async () => {
    for (let at = 0; at < Math.min(frame.length, 60); at += 1) {
      const flips = Array.from({ length: 8 }, (_, bit) => frame[at]! ^ (1 << bit));
      const changed = [...flips, 0, 0x7f, 0x80, 0xff].map((value) => {
        const copy = Buffer.from(frame);
        copy[at] = value;
        return copy;
      });
      for (const outcome of await outcomes(changed)) expectHandledCleanly(outcome);
    }
  });
});

describe('hostile frames', () => {
  it('that consist of random bytes either get a response or cause a disconnect', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 200 }), async (bytes) => {
        for (const outcome of await outcomes([bytes])) expectHandledCleanly(outcome);
      }),
      { numRuns: 200 },
    );
  });

  it('with protobuf groups nested 5,000 deep are rejected without recursing into them', async () => {
    // The bytes 0xa3 0x01 are the protobuf tag that starts a group (field number 20, wire type 3).
    const nested = Uint8Array.from({ length: 10_000 }, (_, i) => (i % 2 === 0 ? 0xa3 : 0x01));
    const frame = Buffer.concat([Uint8Array.of(8, 5), nested]);
    const [outcome] = await outcomes([frame]);
    expect(outcome!.connection.closes).toMatchObject([{ code: 1002 }]);
  });

  // This test also catches a parser that takes quadratic time, because such a parser would make it
  // time out.
  it('that repeat a field millions of times are rejected without using much memory', async () => {
    const frame = Buffer.alloc(8 * 1024 * 1024, Uint8Array.of((2 << 3) | 2, 0));
    frame.set([8, 5]);
    const before = process.memoryUsage().heapUsed;
    const [outcome] = await outcomes([frame]);
    expect(process.memoryUsage().heapUsed - before).toBeLessThan(32 * 1024 * 1024);
    expect(outcome!.connection.take()).toMatchObject([{ error: { name: 'INVALID_REQUEST' } }]);
  });

  it('with the config key __proto__ do not modify any prototype', async () => {
    const set = Object.fromEntries([['__proto__', 'x']]);
    const [outcome] = await outcomes([
      Buffer.concat(
        encodeRequest(5, { alterTopicConfig: { name: 'a', set, reset: ['__proto__'] } }),
      ),
    ]);
    expect(outcome!.connection.take()).toMatchObject([{ response: 'alterTopicConfig' }]);
    expect(({} as Record<string, unknown>)['x']).toBeUndefined();
  });
});
