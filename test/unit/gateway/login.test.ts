// Goal: a WebSocket session restricts a client until it has logged in, and closes the connection
// when the login expires.
// Method: the tests send frames through a mock connection and advance the clock manually.
import { beforeEach, describe, expect, it } from 'vitest';
import type { Principal } from '../../../src/model/principal.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import { Session, type SessionModules } from '../../../src/gateway/ws/session.ts';
import { encodeRequest, type Request } from '../../../src/protocol/client-frame.ts';
import { authenticationOf, TWO_STEPS } from '../../support/known-clients.ts';
import { brokerWith, CLUSTER_ID, recordingLogger } from './broker.ts';
import { ManualClock, RecordingConnection, settle } from './recording-connection.ts';
import { sessionModules } from './session-modules.ts';

const TOKENS = {
  forever: { user: 'alice' },
  short: { user: 'alice', lifetimeMs: 60_000 },
  long: { user: 'alice', lifetimeMs: 600_000 },
  other: { user: 'bob' },
};
const VERSIONS = { protocolVersionMin: 1, protocolVersionMax: 1 };

let clock: ManualClock;
let connection: RecordingConnection;
/** The requests that reached the broker, with their users. */
let asked: string[];

beforeEach(() => {
  clock = new ManualClock();
  connection = new RecordingConnection();
  asked = [];
});

function start(modules: Partial<SessionModules> = {}): void {
  const broker = brokerWith({ describeTopics: () => Promise.resolve([]) });
  const authorizer = {
    check: ({ name }: Principal, operation: string) => {
      asked.push(`${name} ${operation}`);
      if (name === 'bob') throw new BrokerError('CLUSTER_AUTHORIZATION_FAILED');
    },
    allows: () => true,
  };
  const session = {
    ...sessionModules(broker, clock, recordingLogger()),
    authorizer,
    authentication: authenticationOf({ tokens: TOKENS }, clock),
    ...modules,
  };
  new Session(session, connection);
}

async function ask(correlationId: number, request: Request) {
  connection.deliver(encodeRequest(correlationId, request));
  await settle();
  return connection.take();
}

const hello = (more: object = {}): Request => ({ hello: { ...VERSIONS, ...more } });
const HEALTH: Request = { clusterHealth: {} };
const authenticate = (mechanism: string, text: string): Request => ({
  authenticate: { mechanism, data: new TextEncoder().encode(text) },
});
const bearer = (token: string) =>
  authenticate('OAUTHBEARER', `n,,\u0001auth=Bearer ${token}\u0001\u0001`);

describe('a listener that requires a login', () => {
  it('accepts a token in the hello message, and reports its lifetime', async () => {
    start();
    const [answer] = await ask(1, hello({ token: 'short' }));
    expect(answer).toMatchObject({
      hello: { clusterId: CLUSTER_ID, nodeId: 1, login: { user: 'alice', lifetimeMs: 60_000 } },
    });
    await ask(2, HEALTH);
    expect(asked).toEqual(['alice describe']);
    clock.pass(59_999);
    expect(connection.closes).toEqual([]);
    clock.pass(1);
    expect(connection.closes).toEqual([{ code: 4401, reason: 'the login has expired' }]);
  });

  it('rejects a hello message with no credentials or an invalid token, and explains why', async () => {
    for (const [more, sentence] of [
      [{}, 'This listener requires a login (OAUTHBEARER, TWO-STEPS).'],
      [{ token: 'wrong' }, 'Nobody knows this client.'],
      [{ token: 'a b' }, 'The token contains invalid characters.'],
    ] as const) {
      connection = new RecordingConnection();
      start();
      const answers = await ask(1, hello(more));
      expect(answers).toMatchObject([
        { error: { name: 'SASL_AUTHENTICATION_FAILED', message: sentence } },
      ]);
      expect(connection.closes).toMatchObject([{ code: 1008 }]);
    }
  });

  it('tells an unauthenticated client only how to log in, and rejects its other requests', async () => {
    start();
    const [answer] = await ask(1, hello({ willAuthenticate: true }));
    expect(answer!.hello).toMatchObject({ mechanisms: ['OAUTHBEARER', TWO_STEPS] });
    expect(answer!.hello).not.toMatchObject({ nodeId: 1 });
    expect([answer!.hello!.clusterId, answer!.hello!.serverVersion]).toEqual(['', '']);
    const requests = [HEALTH, { describeCluster: {} }, { describeTopics: { all: true } }];
    for (const [at, request] of requests.entries()) {
      const answers = await ask(at + 2, request);
      expect(answers).toMatchObject([{ error: { name: 'ILLEGAL_SASL_STATE' } }]);
    }
    expect(asked).toEqual([]);
  });

  it('supports SASL mechanisms that need several round trips', async () => {
    start();
    await ask(1, hello({ willAuthenticate: true }));
    const [challenge] = await ask(2, authenticate(TWO_STEPS, 'forever'));
    expect(Buffer.from(challenge!.authenticate!.data!).toString()).toBe('sure?');
    expect(challenge!.authenticate!.hello).toBeNull();
    const [done] = await ask(3, authenticate('', 'yes'));
    expect(done).toMatchObject({
      authenticate: { hello: { clusterId: CLUSTER_ID, login: { user: 'alice' } } },
    });
    await ask(4, HEALTH);
    expect(asked).toEqual(['alice describe']);
  });

  it('closes the connections of a deleted user', async () => {
    const watched = new Map<string, () => void>();
    const onUserGone = ({ name }: Principal, gone: () => void) => {
      watched.set(name, gone);
      return () => void watched.delete(name);
    };
    start({ authentication: { ...authenticationOf({ tokens: TOKENS }, clock), onUserGone } });
    await ask(1, hello({ token: 'forever' }));
    watched.get('alice')!();
    expect(connection.closes).toEqual([{ code: 4401, reason: 'the user was removed' }]);
    expect(watched.size).toBe(0);
  });

  it('delays requests that follow the hello message until the token in that message has been checked', async () => {
    start();
    connection.deliver(encodeRequest(1, hello({ token: 'forever' })));
    connection.deliver(encodeRequest(2, { describeTopics: { all: true } }));
    await settle();
    expect(connection.take()).toMatchObject([
      { response: 'hello' },
      { response: 'describeTopics' },
    ]);
  });

  it('lets a client re-authenticate with a new token, but only as the same user', async () => {
    start();
    await ask(1, hello({ token: 'short' }));
    clock.pass(50_000);
    expect(await ask(2, bearer('long'))).toMatchObject([
      { authenticate: { hello: { login: { lifetimeMs: 600_000 } } } },
    ]);
    clock.pass(60_000);
    expect(await ask(3, bearer('other'))).toMatchObject([
      {
        error: {
          name: 'SASL_AUTHENTICATION_FAILED',
          message: expect.stringContaining('cannot change its user'),
        },
      },
    ]);
    expect(await ask(4, bearer('wrong'))).toMatchObject([
      { error: { name: 'SASL_AUTHENTICATION_FAILED' } },
    ]);
    await ask(5, HEALTH);
    expect(asked).toEqual(['alice describe']);
    expect(connection.closes).toEqual([]);
    clock.pass(540_000);
    expect(connection.closes).toMatchObject([{ code: 4401 }]);
  });

  it('limits how long an unauthenticated client may stay connected and how many bytes it may send', async () => {
    start();
    await ask(1, hello({ willAuthenticate: true }));
    clock.pass(5000);
    expect(connection.closes).toEqual([{ code: 1008, reason: 'no login within 5000 ms' }]);
    connection = new RecordingConnection();
    start();
    await ask(1, hello({ willAuthenticate: true }));
    for (let id = 2; id < 5; id += 1) await ask(id, authenticate(TWO_STEPS, 'x'.repeat(50_000)));
    expect(connection.closes).toMatchObject([{ code: 1008 }]);
  });

  it('accepts the principal that was authenticated by the HTTP upgrade request', async () => {
    const client = { host: '', door: 'http', listener: 'WEB' } as const;
    const principal = { ...client, name: 'carol', shownBy: 'token', expiresAtMs: 1000 } as const;
    start({ principal });
    expect(await ask(1, hello())).toMatchObject([{ hello: { login: { user: 'carol' } } }]);
    await ask(2, HEALTH);
    expect(asked).toEqual(['carol describe']);
    clock.pass(1000);
    expect(connection.closes).toMatchObject([{ code: 4401 }]);
  });

  it('prefers the credentials in the hello message over a cookie', async () => {
    const client = { host: '', door: 'http', listener: 'WEB' } as const;
    const principal = { ...client, name: 'carol', shownBy: 'token', expiresAtMs: 1000 } as const;
    start({ principal });
    connection.deliver(encodeRequest(1, hello({ token: 'forever' })));
    connection.deliver(encodeRequest(2, HEALTH));
    await settle();
    expect(connection.take()[0]).toMatchObject({ hello: { login: { user: 'alice' } } });
    clock.pass(1000);
    expect([asked, connection.closes]).toEqual([['alice describe'], []]);

    connection = new RecordingConnection();
    start({ principal });
    expect(await ask(1, hello({ token: 'wrong' }))).toMatchObject([{ response: 'error' }]);
    expect(connection.closes).toMatchObject([{ code: 1008 }]);

    connection = new RecordingConnection();
    start({ principal });
    await ask(1, hello({ willAuthenticate: true }));
    expect(await ask(2, HEALTH)).toMatchObject([{ error: { name: 'ILLEGAL_SASL_STATE' } }]);
    const [answer] = await ask(3, bearer('forever'));
    expect(answer).toMatchObject({ authenticate: { hello: { login: { user: 'alice' } } } });
  });
});

describe('a listener without authentication', () => {
  it('ignores a token, and rejects a SASL exchange', async () => {
    start({ authentication: undefined });
    const [answer] = await ask(1, hello({ token: 'forever' }));
    expect(answer).toMatchObject({ hello: { clusterId: CLUSTER_ID, mechanisms: [], login: null } });
    expect(await ask(2, bearer('forever'))).toMatchObject([
      { error: { name: 'ILLEGAL_SASL_STATE' } },
    ]);
    await ask(3, HEALTH);
    expect(asked).toEqual(['ANONYMOUS describe']);
  });
});
