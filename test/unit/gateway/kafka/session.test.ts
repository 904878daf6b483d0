// Goal: a session preserves request order, enforces its limits and, like Kafka, disconnects a
// client that it cannot respond to. Method: frames sent to a session, with a fake broker and a
// manual clock.
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { ReadOutcome, ReadRequest } from '../../../../src/cluster/local-broker.ts';
import type { ProduceReceipt } from '../../../../src/api/broker-api.ts';
import { deferred, type Deferred } from '../../../../src/client/deferred.ts';
import { SERVED } from '../../../../src/gateway/kafka/handle-request.ts';
import * as handlers from '../../../../src/gateway/kafka/api-handler-registry.ts';
import { BrokerError } from '../../../../src/model/errors.ts';
import { API_NAMES, APIS } from '../../../../src/protocol/kafka/api-registry.ts';
import { batchOf, fetchResult, RECEIPT } from '../broker.ts';
import { settle } from '../recording-connection.ts';
import { localBroker, SessionWorld } from './session-world.ts';

const produceBody = (acks: number, topic = 't') => ({
  acks,
  timeoutMs: 1000,
  topicData: [{ name: topic, partitionData: [{ index: 0, records: batchOf(100) }] }],
});
const fetchBody = {
  maxWaitMs: 1000,
  minBytes: 1,
  isolationLevel: 0,
  topics: [{ topic: 't', partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1e6 }] }],
};
const ASK_VERSIONS = { clientSoftwareName: 'test', clientSoftwareVersion: '1.0' };

describe('API versions', () => {
  it("every advertised API has a handler, and every handler's API is advertised", () => {
    expect(Object.keys(handlers).toSorted()).toEqual(SERVED.toSorted());
  });

  it('ApiVersions lists the advertised APIs', async () => {
    const world = new SessionWorld(localBroker());
    world.ask('ApiVersions', 3, ASK_VERSIONS);
    await settle();
    const [answer] = world.take<'ApiVersions'>();
    expect(answer!.body.errorCode).toBe(0);
    expect(answer!.body.apiKeys).toHaveLength(SERVED.length);
    expect(answer!.body.apiKeys[0]).toEqual({ apiKey: 0, minVersion: 0, maxVersion: 13 });
  });

  it('an ApiVersions request in an unknown version gets a version 0 response', async () => {
    const world = new SessionWorld(localBroker());
    const header = Buffer.from([0, 18, 0, 99, 0, 0, 0, 7, 0xff, 0xff]);
    world.connection.deliver(header);
    await settle();
    expect(Buffer.from(world.connection.sent[0]!).toString('hex')).toBe(
      // Correlation id 7, error 35 (UNSUPPORTED_VERSION), and one API: ApiVersions (key 18),
      // versions 0 to 4.
      '00000007002300000001001200000004',
    );
    expect(world.isEnded).toBe(false);
  });

  it('an ApiVersions request with an invalid client software name is rejected', async () => {
    const world = new SessionWorld(localBroker());
    world.ask('ApiVersions', 3, { ...ASK_VERSIONS, clientSoftwareName: '-no' });
    await settle();
    expect(world.take<'ApiVersions'>()[0]!.body.errorCode).toBe(42);
  });
});

describe('on a Kafka client connection', () => {
  it('requests are handled concurrently, and the responses are sent in request order', async () => {
    const receipts: Deferred<ProduceReceipt>[] = [];
    const world = new SessionWorld(
      localBroker(
        {},
        {
          produce: () => {
            receipts.push(deferred());
            return receipts.at(-1)!.promise;
          },
        },
      ),
    );
    const ids = [1, 2, 3].map(() => world.ask('Produce', 7, produceBody(-1)));
    expect(receipts).toHaveLength(3);
    receipts[2]!.resolve(RECEIPT);
    receipts[1]!.resolve(RECEIPT);
    await settle();
    expect(world.take()).toEqual([]);
    receipts[0]!.resolve(RECEIPT);
    await settle();
    expect(world.take().map(({ id }) => id)).toEqual(ids);
  });

  it('a Produce request with acks=0 gets no response, and later requests still get theirs', async () => {
    const world = new SessionWorld(localBroker({}, { produce: () => Promise.resolve(RECEIPT) }));
    world.ask('Produce', 7, produceBody(0));
    const second = world.ask('Produce', 7, produceBody(1));
    await settle();
    expect(world.take().map(({ id }) => id)).toEqual([second]);
  });

  it('a failed Produce request with acks=0 closes the connection, because there is no response to carry the error', async () => {
    const world = new SessionWorld(localBroker());
    world.ask('Produce', 7, produceBody(0));
    await settle();
    expect(world.closeReason).toMatch(/acks=0 failed/);
  });

  it('the broker stops reading requests while too many are in flight, and resumes once it has sent a response', async () => {
    const receipts: Deferred<ProduceReceipt>[] = [];
    const produce = () => {
      receipts.push(deferred());
      return receipts.at(-1)!.promise;
    };
    const world = new SessionWorld(localBroker({}, { produce }), { requestsInFlightMax: 2 });
    world.ask('Produce', 7, produceBody(-1));
    expect(world.connection.isPaused).toBe(false);
    world.ask('Produce', 7, produceBody(-1));
    expect(world.connection.isPaused).toBe(true);
    // This response has to wait for the first one.
    receipts[1]!.resolve(RECEIPT);
    await settle();
    expect(world.connection.isPaused).toBe(true);
    receipts[0]!.resolve(RECEIPT);
    await settle();
    expect(world.connection.isPaused).toBe(false);
  });

  it("a single Fetch response holds at most ten seconds' worth of the client's byte rate quota", async () => {
    const wanted: number[] = [];
    const read = async ({ bytesMax, room }: ReadRequest): Promise<ReadOutcome[]> => {
      wanted.push(room!.take(bytesMax));
      return [fetchResult([batchOf(600)])];
    };
    const world = new SessionWorld(localBroker({ read }), { hasByteQuota: true });
    world.ask('Fetch', 12, { ...fetchBody, maxBytes: 1e6 });
    await settle();
    expect(wanted).toEqual([10_000]);
  });

  it('a Fetch gets a lower byte limit while earlier Fetch responses are waiting behind a slow request', async () => {
    const wanted: number[] = [];
    const read = async ({ bytesMax, room }: ReadRequest): Promise<ReadOutcome[]> => {
      wanted.push(room!.take(bytesMax));
      return [fetchResult([batchOf(600)])];
    };
    const coordinator = deferred<never>();
    const broker = localBroker({ read }, { findCoordinator: () => coordinator.promise });
    const limits = { fetchBytesInFlight: 1000, fetchBytesLeast: 10 };
    const world = new SessionWorld(broker, limits);
    const ask = async (): Promise<void> => {
      world.ask('Fetch', 12, { ...fetchBody, maxBytes: 1e6 });
      await settle();
    };
    world.ask('FindCoordinator', 3, { key: 'g', keyType: 0 });
    await ask();
    await ask();
    await ask();
    expect(wanted[0]).toBe(1000);
    expect(wanted[1]).toBeLessThan(400);
    expect(wanted[2]).toBe(10);
    coordinator.reject(new BrokerError('COORDINATOR_NOT_AVAILABLE'));
    await settle();
    await ask();
    expect(wanted[3]).toBe(1000);
  });

  it('the broker retries an InitProducerId request until a controller is available', async () => {
    const errors = [new BrokerError('LEADER_NOT_AVAILABLE'), new BrokerError('NETWORK_EXCEPTION')];
    const initProducerId = async () => {
      const error = errors.shift();
      if (error !== undefined) throw error;
      return { producerId: 7, producerEpoch: 0 };
    };
    const world = new SessionWorld(localBroker({}, { initProducerId }));
    world.ask('InitProducerId', 4, { transactionalId: null, transactionTimeoutMs: 1000 });
    for (let turn = 0; turn < 5; turn += 1) {
      await settle();
      world.clock.pass(20);
    }
    await settle();
    const [answer] = world.take<'InitProducerId'>();
    expect(answer!.body).toMatchObject({ errorCode: 0, producerId: 7 });
  });

  it('the broker stops reading requests while all clients together have too many bytes in flight', async () => {
    const receipt = deferred<ProduceReceipt>();
    const world = new SessionWorld(localBroker({}, { produce: () => receipt.promise }), {
      budgetBytes: 10,
    });
    world.ask('Produce', 7, produceBody(-1));
    expect(world.connection.isPaused).toBe(true);
    receipt.resolve(RECEIPT);
    await settle();
    expect(world.connection.isPaused).toBe(false);
  });

  it('the broker stops reading requests while the client does not read its responses', async () => {
    const world = new SessionWorld(localBroker(), { stallMsMax: 30_000 });
    world.connection.hasRoom = false;
    world.ask('ApiVersions', 0, ASK_VERSIONS);
    await settle();
    expect(world.connection.isPaused).toBe(true);
    world.connection.drain();
    expect(world.connection.isPaused).toBe(false);
    world.connection.hasRoom = false;
    world.ask('ApiVersions', 0, ASK_VERSIONS);
    await settle();
    world.clock.pass(30_000);
    expect(world.closeReason).toMatch(/slow reader/);
  });

  it('an unexpected exception in a request handler is logged and closes the connection', async () => {
    const broken = () => Promise.reject(new TypeError('a fault of ours'));
    const world = new SessionWorld(localBroker({}, { describeCluster: broken }));
    world.ask('DescribeCluster', 0, { includeClusterAuthorizedOperations: false });
    await settle();
    expect(world.closeReason).toBe('a fault of ours');
    expect(world.logger.errors.map(({ event }) => event)).toEqual(['kafka-request-failed']);
  });
});

describe('a client', () => {
  it('that sends nothing is disconnected', () => {
    const world = new SessionWorld(localBroker());
    world.clock.pass(10_000);
    expect(world.closeReason).toMatch(/no request within 10000 ms/);
    expect(world.isEnded).toBe(true);
  });

  it('whose first request is still arriving stays, and is disconnected if it gives up', () => {
    const world = new SessionWorld(localBroker());
    const connection = Object.assign(world.connection, { isReceivingFrame: true });
    world.clock.pass(10_000);
    world.clock.pass(600_000);
    expect(world.closeReason).toBeUndefined();
    connection.isReceivingFrame = false;
    world.clock.pass(600_000);
    expect(world.closeReason).toMatch(/idle for 600000 ms/);
  });

  it('that stays idle is disconnected, but not while it waits for a response', async () => {
    const outcome = deferred<ReadOutcome[]>();
    const world = new SessionWorld(localBroker({ read: () => outcome.promise }));
    world.ask('Fetch', 12, fetchBody);
    world.clock.pass(700_000);
    world.clock.pass(700_000);
    expect(world.closeReason).toBeUndefined();
    outcome.resolve([fetchResult()]);
    await settle();
    world.clock.pass(600_000);
    expect(world.closeReason).toMatch(/idle for 600000 ms/);
    expect(world.clock.pendingTimers).toBe(0);
  });

  it('that disconnects has its long polls canceled', async () => {
    let signal: AbortSignal | undefined;
    const read = (request: { readonly signal: AbortSignal }) => {
      ({ signal } = request);
      return new Promise<never>(() => undefined);
    };
    const world = new SessionWorld(localBroker({ read }));
    world.ask('Fetch', 12, fetchBody);
    world.connection.close('gone');
    expect(signal?.aborted).toBe(true);
    expect(world.isEnded).toBe(true);
  });

  it('gets its pending responses when the broker stops, and is then disconnected', async () => {
    const receipt = deferred<ProduceReceipt>();
    const world = new SessionWorld(localBroker({}, { produce: () => receipt.promise }));
    world.ask('Produce', 7, produceBody(-1));
    world.session.drain();
    expect(world.isEnded).toBe(false);
    receipt.resolve(RECEIPT);
    await settle();
    expect(world.take()).toHaveLength(1);
    expect(world.closeReason).toBe('the broker is stopping');
  });
});

it('a graceful shutdown loses no response that is queued behind a long poll', async () => {
  const read = ({ signal }: ReadRequest) =>
    new Promise<ReadOutcome[]>((resolve) => {
      signal.addEventListener('abort', () => resolve([fetchResult()]));
    });
  const world = new SessionWorld(localBroker({ read }, { produce: async () => RECEIPT }));
  const ids = [world.ask('Fetch', 12, fetchBody), world.ask('Produce', 7, produceBody(-1))];
  await settle();
  expect(world.take()).toEqual([]);
  world.session.drain();
  await settle();
  expect(world.take().map(({ id }) => id)).toEqual(ids);
  expect(world.closeReason).toBe('the broker is stopping');
});

describe('malformed or oversized frames', () => {
  const closed = async (frame: Uint8Array): Promise<string | undefined> => {
    const world = new SessionWorld(localBroker(), { requestBytesMax: 1000 });
    world.connection.deliver(frame);
    await settle();
    return world.closeReason;
  };

  it("include UpdateFeatures, for which the reason names Flotilla's command", async () => {
    const frame = Buffer.from([0, 57, 0, 0, 0, 0, 0, 1, 0, 0]);
    expect(await closed(frame)).toMatch(/UpdateFeatures.*cluster upgrade --finalize/);
  });

  it('make the broker close the connection', async () => {
    expect(await closed(new Uint8Array(0))).toMatch(/without a header/);
    expect(await closed(Buffer.from('GET / HTTP/1.1\r\n'))).toMatch(/not supported/);
    expect(await closed(Buffer.from([0, 3, 0, 1, 0, 0, 0, 1, 0, 0]))).toMatch(/./);
    expect(await closed(new Uint8Array(1001))).toMatch(/version 0, which is not supported/);
    expect(await closed(Buffer.alloc(1001, 1))).toMatch(/the maximum is 1000/);
  });

  it("are logged with the client's address and the frame size, because the protocol has no error response for them", async () => {
    const world = new SessionWorld(localBroker(), { frameBytesMax: 1000 });
    world.ask('ApiVersions', 3, ASK_VERSIONS);
    world.ask('Produce', 7, produceBody(-1));
    const large = { ...produceBody(-1), topicData: Array(20).fill(produceBody(-1).topicData[0]) };
    world.ask('Produce', 7, large);
    await settle();
    expect(world.isEnded).toBe(true);
    const [refusal, ...others] = world.logger.warnings;
    expect(others).toEqual([]);
    expect(refusal).toMatchObject({
      event: 'kafka-request-refused',
      fields: {
        client: 'client:1',
        software: 'test',
        reason: expect.stringMatching(/^a Produce request has \d+ bytes; the maximum is 1000$/),
      },
    });
  });

  it('never cause an internal error or leak timers or memory budget, whatever bytes they contain', async () => {
    await fc.assert(
      fc.property(
        fc.constantFrom(...API_NAMES),
        fc.uint8Array({ maxLength: 200 }),
        fc.nat(20),
        async (name, tail, version) => {
          const world = new SessionWorld(localBroker());
          const { max } = APIS[name].announced;
          const head = Buffer.from([0, APIS[name].key, 0, version % (max + 1), 0, 0, 0, 1, 0, 0]);
          world.connection.deliver(Buffer.concat([head, tail]));
          await settle();
          expect(world.logger.errors).toEqual([]);
          world.connection.close('done');
          expect(world.clock.pendingTimers).toBe(0);
          expect(world.budget.isExhausted).toBe(false);
        },
      ),
      { numRuns: 2000 },
    );
  });
});
