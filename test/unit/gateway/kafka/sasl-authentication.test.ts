// Goal: a SASL listener serves a client only after the client has authenticated.
// Method: sends frames to a session that uses a fake SASL mechanism. In that mechanism, the client
// sends its user name to log in, or the word `more` to continue the exchange.
import { describe, expect, it } from 'vitest';
import type { Authentication } from '../../../../src/model/sasl-authentication-interfaces.ts';
import { BrokerError } from '../../../../src/model/errors.ts';
import type { ProduceReceipt } from '../../../../src/api/broker-api.ts';
import type { LocalBroker } from '../../../../src/cluster/local-broker.ts';
import { deferred } from '../../../../src/client/deferred.ts';
import { SERVED } from '../../../../src/gateway/kafka/handle-request.ts';
import { byAddress } from '../../../../src/gateway/kafka/advertised-brokers.ts';
import { LateRequests } from '../../../../src/gateway/kafka/late-requests.ts';
import type { KafkaLimits } from '../../../../src/gateway/kafka/limits.ts';
import { KafkaSessions } from '../../../../src/gateway/kafka/kafka-sessions.ts';
import { APIS } from '../../../../src/protocol/kafka/api-registry.ts';
import type { Clock } from '../../../../src/platform/clock.ts';
import { BatchBuilder } from '../../../../src/record/batch-builder.ts';
import { batchOf, RECEIPT, recordingLogger, silentMeter } from '../broker.ts';
import { ManualClock, RecordingConnection, settle } from '../recording-connection.ts';
import { localBroker, SessionWorld } from './session-world.ts';

const utf8 = (text: string): Uint8Array => new TextEncoder().encode(text);
const ASK_VERSIONS = { clientSoftwareName: 'test', clientSoftwareVersion: '1.0' };
const ASK_CLUSTER = { includeClusterAuthorizedOperations: false };

/**
 * A fake SASL authenticator, with which a client logs in by just sending its user name. If
 * `lastsMs` is set, each login expires after that time.
 */
function nameOnlyAuthentication(clock: () => Clock, lastsMs?: number): Authentication {
  return {
    mechanisms: () => ['NAME', 'OTHER'],
    begin: (mechanism, client) =>
      mechanism === 'KERBEROS'
        ? undefined
        : {
            answer: async (message) => {
              const name = new TextDecoder().decode(message);
              if (name === 'more') return { reply: utf8('go on') };
              if (name === 'nobody') {
                throw new BrokerError('SASL_AUTHENTICATION_FAILED', 'Nobody may not come in.');
              }
              if (name === 'early' || (name === 'soon' && clock().monotonic() < 3000))
                throw new BrokerError('NETWORK_EXCEPTION', 'Too early.');
              const expires = lastsMs === undefined ? {} : { expiresAtMs: clock().now() + lastsMs };
              const principal = { name, shownBy: 'password' as const, ...client, ...expires };
              return { reply: utf8(name === 'quiet' ? '' : `hello ${name}`), principal };
            },
          },
  };
}

interface WorldOptions {
  readonly limits?: Partial<KafkaLimits>;
  readonly lastsMs?: number;
  readonly broker?: LocalBroker;
  readonly onUserGone?: Authentication['onUserGone'];
}

function worldRequiringLogin(options: WorldOptions = {}): SessionWorld {
  const { onUserGone } = options;
  const names = nameOnlyAuthentication(() => world.clock, options.lastsMs);
  const authentication = { ...names, ...(onUserGone && { onUserGone }) };
  const world = new SessionWorld(options.broker ?? localBroker(), options.limits, authentication);
  return world;
}

async function login(world: SessionWorld, name: string, mechanism = 'NAME') {
  world.ask('SaslHandshake', 1, { mechanism });
  world.ask('SaslAuthenticate', 2, { authBytes: utf8(name) });
  await settle();
  return world.take<'SaslAuthenticate'>().at(-1)!.body;
}

/** Sends a raw SASL frame, which has no request header. */
async function say(world: SessionWorld, message: string): Promise<string[]> {
  world.connection.deliver(utf8(message));
  await settle();
  return world.connection.sent.splice(0).map((frame) => Buffer.from(frame).toString());
}

describe('an unauthenticated client', () => {
  it('can only request API versions and log in', async () => {
    for (const api of SERVED) {
      const world = worldRequiringLogin();
      const isForAll = ['ApiVersions', 'SaslHandshake', 'SaslAuthenticate'].includes(api);
      if (isForAll) continue;
      const { key } = APIS[api];
      world.connection.deliver(new Uint8Array([0, key, 0, 0, 0, 0, 0, 1, 0xff, 0xff]));
      await settle();
      expect(world.closeReason, api).toBe(`${api} before the client has logged in`);
      expect(world.connection.sent, api).toEqual([]);
    }
    const world = worldRequiringLogin();
    world.ask('ApiVersions', 3, ASK_VERSIONS);
    await settle();
    expect(world.take<'ApiVersions'>()[0]!.body.apiKeys).toHaveLength(SERVED.length);
    expect(world.isEnded).toBe(false);
  });

  it('cannot flood the log by reconnecting', () => {
    const [clock, logger] = [new ManualClock(), recordingLogger()];
    const sessions = new KafkaSessions(
      { autoCreatesTopics: false, drainMs: 0 },
      { broker: localBroker(), clock, logger, meter: silentMeter },
    );
    const authentication = nameOnlyAuthentication(() => clock);
    for (let i = 0; i < 10; i += 1) {
      const connection = new RecordingConnection();
      sessions.accept(connection, { nodeOf: byAddress('X'), listener: 'X', authentication });
      connection.deliver(new Uint8Array([0, APIS.Metadata.key, 0, 0, 0, 0, 0, 1, 0xff, 0xff]));
      expect(connection.closes).toHaveLength(1);
    }
    expect(logger.warnings.map(({ fields }) => fields)).toMatchObject([
      { reason: 'Metadata before the client has logged in' },
    ]);
  });

  it('is disconnected after the login timeout, whatever it sends', async () => {
    const world = worldRequiringLogin({ limits: { loginMsMax: 5000 } });
    world.clock.pass(3000);
    world.ask('ApiVersions', 3, ASK_VERSIONS);
    await settle();
    world.clock.pass(2000);
    expect(world.closeReason).toBe('no login within 5000 ms');
    expect(world.clock.pendingTimers).toBe(0);
  });

  it('is disconnected if it sends too many bytes before logging in', async () => {
    const world = worldRequiringLogin({ limits: { unauthenticatedBytesMax: 1000 } });
    expect(world.connection.frameBytesMax).toBe(64 * 1024);
    world.ask('SaslHandshake', 1, { mechanism: 'NAME' });
    for (let round = 0; round < 100 && !world.isEnded; round += 1) {
      world.ask('SaslAuthenticate', 2, { authBytes: utf8('more') });
      await settle();
    }
    expect(world.closeReason).toBe('the client has sent 1000 bytes and not logged in');
  });
});

describe('a login', () => {
  it('runs as many SaslAuthenticate exchanges as the mechanism needs, after which the broker accepts all request types', async () => {
    const world = worldRequiringLogin();
    world.ask('SaslHandshake', 1, { mechanism: 'NAME' });
    world.ask('SaslAuthenticate', 0, { authBytes: utf8('more') });
    await settle();
    const [handshake, first] = world.take<'SaslHandshake' | 'SaslAuthenticate'>();
    expect(handshake!.body).toEqual({ errorCode: 0, mechanisms: ['NAME', 'OTHER'] });
    expect(first!.body).toMatchObject({ errorCode: 0, authBytes: Buffer.from('go on') });
    world.ask('SaslAuthenticate', 0, { authBytes: utf8('ada') });
    await settle();
    const [second] = world.take<'SaslAuthenticate'>();
    expect(second!.body).toMatchObject({ errorCode: 0, authBytes: Buffer.from('hello ada') });
    expect(world.connection.frameBytesMax).toBeGreaterThan(1e6);
    world.ask('DescribeCluster', 0, ASK_CLUSTER);
    await settle();
    expect(world.take()).toHaveLength(1);
    expect(world.isEnded).toBe(false);
  });

  it('uses raw SASL frames after a version 0 SaslHandshake request', async () => {
    const world = worldRequiringLogin();
    world.ask('SaslHandshake', 0, { mechanism: 'NAME' });
    await settle();
    world.take();
    expect(await say(world, 'more')).toEqual(['go on']);
    expect(await say(world, 'ada')).toEqual(['hello ada']);
    world.ask('DescribeCluster', 0, ASK_CLUSTER);
    await settle();
    expect(world.take()).toHaveLength(1);
  });

  it('gets an empty raw frame if the mechanism has no reply, as PLAIN and OAUTHBEARER', async () => {
    const world = worldRequiringLogin();
    world.ask('SaslHandshake', 0, { mechanism: 'NAME' });
    await settle();
    world.take();
    expect(await say(world, 'quiet')).toEqual(['']);
  });

  it('that fails gets an error with the reason, and the connection is closed', async () => {
    const world = worldRequiringLogin();
    expect(await login(world, 'nobody')).toMatchObject({
      errorCode: 58,
      errorMessage: 'Nobody may not come in.',
    });
    expect(world.closeReason).toBe('Nobody may not come in.');
    const bare = worldRequiringLogin();
    bare.ask('SaslHandshake', 0, { mechanism: 'NAME' });
    await settle();
    bare.take();
    expect(await say(bare, 'nobody')).toEqual([]);
    expect(bare.closeReason).toBe('Nobody may not come in.');
  });

  it('that the broker cannot verify yet closes the connection without a response', async () => {
    const world = worldRequiringLogin();
    world.ask('SaslHandshake', 1, { mechanism: 'NAME' });
    world.ask('SaslAuthenticate', 2, { authBytes: utf8('early') });
    await settle();
    world.clock.pass(8000);
    await settle();
    expect(world.take()).toHaveLength(1);
    expect(world.closeReason).toBe('Too early.');
  });

  it('with an unsupported mechanism gets the list of supported mechanisms, and the connection is closed', async () => {
    const world = worldRequiringLogin();
    world.ask('SaslHandshake', 1, { mechanism: 'KERBEROS' });
    await settle();
    const { body } = world.take<'SaslHandshake'>()[0]!;
    expect(body).toEqual({ errorCode: 33, mechanisms: ['NAME', 'OTHER'] });
    expect(world.isEnded).toBe(true);
  });

  it('is no longer valid once its user is deleted', async () => {
    const watched = new Map<string, () => void>();
    const onUserGone: Authentication['onUserGone'] = ({ name }, gone) => {
      watched.set(name, gone);
      return () => void watched.delete(name);
    };
    const [world, other] = [
      worldRequiringLogin({ onUserGone }),
      worldRequiringLogin({ onUserGone }),
    ];
    await login(world, 'ada');
    await login(other, 'bob');
    watched.get('ada')!();
    expect(world.closeReason).toBe('the user was removed');
    expect([other.isEnded, [...watched.keys()]]).toEqual([false, ['bob']]);
  });

  it('is rejected unless a SaslHandshake request comes first', async () => {
    const world = worldRequiringLogin();
    world.ask('SaslAuthenticate', 2, { authBytes: utf8('ada') });
    await settle();
    expect(world.take<'SaslAuthenticate'>()[0]!.body.errorCode).toBe(34);
    expect(world.isEnded).toBe(true);
  });

  it('attempt on a listener without authentication gets an error response, and the connection stays open', async () => {
    const world = new SessionWorld(localBroker());
    world.ask('SaslHandshake', 1, { mechanism: 'NAME' });
    await settle();
    expect(world.take<'SaslHandshake'>()[0]!.body).toEqual({ errorCode: 34, mechanisms: [] });
    expect(world.isEnded).toBe(false);
  });
});

describe('a login that expires', () => {
  it('has its lifetime reported to the client, and the first request after the expiry closes the connection', async () => {
    const world = worldRequiringLogin({ lastsMs: 60_000 });
    expect((await login(world, 'ada')).sessionLifetimeMs).toBe(60_000);
    world.clock.pass(59_999);
    world.ask('DescribeCluster', 0, ASK_CLUSTER);
    await settle();
    expect(world.take()).toHaveLength(1);
    world.clock.pass(1);
    world.ask('DescribeCluster', 0, ASK_CLUSTER);
    expect(world.closeReason).toMatch(/after the login has expired/);
    expect(world.logger.warnings).toEqual([]);
  });

  it('still lets the client receive the responses to writes that it sent before the expiry', async () => {
    const receipt = deferred<ProduceReceipt>();
    const broker = localBroker({}, { produce: () => receipt.promise });
    const world = worldRequiringLogin({ lastsMs: 60_000, broker });
    await login(world, 'ada');
    const records = batchOf(100);
    const topicData = [{ name: 't', partitionData: [{ index: 0, records }] }];
    const write = () => world.ask('Produce', 7, { acks: -1, timeoutMs: 1000, topicData });
    const first = write();
    world.clock.pass(60_000);
    write();
    expect(world.isEnded).toBe(false);
    receipt.resolve(RECEIPT);
    await settle();
    expect(world.take().map(({ id }) => id)).toEqual([first]);
    expect(world.closeReason).toMatch(/after the login has expired/);
  });

  it('can be renewed while the connection is in use', async () => {
    const world = worldRequiringLogin({ lastsMs: 60_000 });
    await login(world, 'ada');
    for (let hour = 0; hour < 3; hour += 1) {
      world.clock.pass(55_000);
      expect((await login(world, 'ada')).sessionLifetimeMs).toBe(60_000);
      world.ask('DescribeCluster', 0, ASK_CLUSTER);
      await settle();
      expect(world.take()).toHaveLength(1);
    }
  });

  it('cannot be renewed with another user or mechanism', async () => {
    const world = worldRequiringLogin({ lastsMs: 60_000 });
    await login(world, 'ada');
    expect((await login(world, 'eve')).errorCode).toBe(58);
    expect(world.isEnded).toBe(true);
    const other = worldRequiringLogin({ lastsMs: 60_000 });
    await login(other, 'ada');
    other.ask('SaslHandshake', 1, { mechanism: 'OTHER' });
    await settle();
    expect(other.take<'SaslHandshake'>()[0]!.body.errorCode).toBe(34);
    expect(other.isEnded).toBe(true);
  });
});

describe('after a transactional producer has written on a newer connection', () => {
  /** Logs in with the request versions of kafkajs, and returns a function that writes as producer 7. */
  async function connect(user: string, lateRequests: LateRequests) {
    const authentication = nameOnlyAuthentication(() => world.clock);
    const world: SessionWorld = new SessionWorld(localBroker(), { lateRequests }, authentication);
    world.ask('SaslHandshake', 1, { mechanism: 'NAME' });
    world.ask('SaslAuthenticate', 1, { authBytes: utf8(user) });
    await settle();
    return async (): Promise<'open' | 'closed'> => {
      const producer = { id: 7, epoch: 0, baseSequence: 0 };
      const builder = new BatchBuilder({ kind: 'transactional', producer });
      builder.append({ key: null, value: utf8('payment'), timestampMs: 1 });
      const partitionData = [{ index: 0, records: builder.finish() }];
      const topicData = [{ name: 'orders', partitionData }];
      world.ask('Produce', 7, { transactionalId: 'pay', acks: -1, timeoutMs: 5000, topicData });
      await settle();
      return world.closeReason === undefined ? 'open' : 'closed';
    };
  }

  it.each([
    ['ann', 'closed'],
    ['eve', 'open'],
  ])(
    'the broker closes the old connection on its next write, unless the users differ (new user: %s, old connection: %s)',
    async (user, state) => {
      const lateRequests = new LateRequests();
      const writeOnOlder = await connect('ann', lateRequests);
      const writeOnNewer = await connect(user, lateRequests);
      await writeOnNewer();
      expect(await writeOnOlder()).toBe(state);
    },
  );
});

describe.each([
  ['kafkajs, which never repeats a login', 1],
  ['any other client', 2],
])('%s', (_, version) => {
  async function after(seconds: number, name: string): Promise<SessionWorld> {
    const world = worldRequiringLogin();
    world.ask('SaslHandshake', 1, { mechanism: 'NAME' });
    world.ask('SaslAuthenticate', version, { authBytes: utf8(name) });
    await settle();
    for (let second = 0; second < seconds; second += 1) {
      world.clock.pass(1000);
      await settle();
    }
    return world;
  }

  it('waits until the login can be checked', async () => {
    const world = await after(3, 'soon');
    expect(world.take().map(({ body }) => body)).toMatchObject([{}, { errorCode: 0 }]);
  });

  it('waits for eight seconds at most', async () => {
    expect((await after(7, 'early')).isEnded).toBe(false);
    expect((await after(8, 'early')).isEnded).toBe(true);
  });

  it.each(['ann', 'more'])('has a second to send "%s" to a stopping broker', async (message) => {
    const world = await after(0, 'more');
    // Over a WebSocket, both the HTTP listener and the Kafka sessions ask for the drain.
    world.session.drain();
    world.session.drain();
    world.ask('SaslAuthenticate', 1, { authBytes: utf8(message) });
    await settle();
    expect(world.take()).toHaveLength(3);
    world.clock.pass(1000);
    expect(world.isEnded).toBe(true);
  });
});
