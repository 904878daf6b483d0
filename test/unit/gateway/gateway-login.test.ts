// Goal: HTTP and WebSocket clients can log in with a header or a cookie, and unauthenticated
// clients are rejected.
// Method: sends requests to a real listener that accepts a fixed set of test tokens.
import { once } from 'node:events';
import { request as httpRequest, type IncomingHttpHeaders, type IncomingMessage } from 'node:http';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { WebSocket } from 'ws';
import { systemClock } from '../../../src/client/system-clock.ts';
import { startHttpGateway, type HttpGateway } from '../../../src/gateway/http/server.ts';
import { challengesOf } from '../../../src/gateway/access/authenticate-http-request.ts';
import type { KafkaOverWebSocket } from '../../../src/gateway/ws/web-socket-gateway.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import type { Principal } from '../../../src/model/principal.ts';
import { decodeServerFrame, encodeRequest } from '../../../src/protocol/client-frame.ts';
import { authenticationOf } from '../../support/known-clients.ts';
import { brokerWith, recordingLogger, silentMeter } from './broker.ts';

const TOKENS = { good: { user: 'alice', lifetimeMs: 3_600_000 }, weak: { user: 'bob' } };
const ALLOWED_ORIGIN = 'https://app.example.org';

let gateway: HttpGateway;
/** If true, logins fail as they do while a starting broker has not loaded its users yet. */
let isStarting: boolean;
/** The `login` argument of each call to the fake Kafka-over-WebSocket handler. */
let kafkaLogins: unknown[];

beforeEach(async () => {
  kafkaLogins = [];
  isStarting = false;
  const known = authenticationOf({ tokens: TOKENS, passwords: { carol: 'secret' } }, systemClock);
  const answer = () => Promise.reject(new BrokerError('LEADER_NOT_AVAILABLE'));
  const kafka: KafkaOverWebSocket = {
    refusalOf: () => undefined,
    accept: (connection, _broker, login) => {
      kafkaLogins.push(login);
      connection.handle({ frame: () => undefined, closed: () => undefined });
      connection.close('seen');
      return { drain: () => undefined, stop: () => undefined };
    },
  };
  gateway = await startHttpGateway({
    listeners: [{ host: '127.0.0.1', port: 0, name: 'WEB', protocol: 'SASL_PLAINTEXT' }],
    broker: brokerWith({ describeTopics: () => Promise.resolve([]) }),
    authorizer: {
      check: ({ name }: Principal) => {
        if (name !== 'alice') throw new BrokerError('CLUSTER_AUTHORIZATION_FAILED');
      },
      allows: ({ name }: Principal) => name === 'alice',
    },
    authentication: {
      mechanisms: (client) => known.mechanisms(client),
      begin: (...login) => (isStarting ? { answer } : known.begin(...login)),
    },
    kafka,
    readiness: () => ['The partition secrets/0 has no leader.'],
    metricsText: () => Promise.resolve('up 1\n'),
    clock: systemClock,
    logger: recordingLogger(),
    meter: silentMeter,
    allowedOrigins: [ALLOWED_ORIGIN, '*'],
  });
});
afterEach(() => gateway.close());

interface Answer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

function ask(path: string, headers: Record<string, string> = {}, method = 'GET'): Promise<Answer> {
  const { port } = gateway.address;
  return new Promise((resolve, reject) => {
    const request = httpRequest({ host: '127.0.0.1', port, path, method, headers }, (response) => {
      let body = '';
      response.on('data', (chunk) => (body += String(chunk)));
      response.on('end', () =>
        resolve({ status: response.statusCode!, headers: response.headers, body }),
      );
    });
    request.on('error', reject).end();
  });
}

/** Resolves with the connection's user, or with the reason for the rejection. */
function connect(
  headers: Record<string, string>,
  protocol = 'flotilla.v1',
  token?: string,
): Promise<string> {
  const socket = new WebSocket(`ws://127.0.0.1:${gateway.address.port}`, protocol, { headers });
  return new Promise((resolve) => {
    socket.on('unexpected-response', (_request, response) => resolve(`${response.statusCode}`));
    socket.on('error', () => undefined);
    socket.on('open', () => {
      const versions = { protocolVersionMin: 1, protocolVersionMax: 1 };
      const hello = token === undefined ? versions : { ...versions, token };
      for (const chunk of encodeRequest(1, { hello })) socket.send(chunk);
    });
    socket.on('close', (code) => resolve(`closed ${code}`));
    socket.on('message', (frame: Buffer) => {
      const { hello, error } = decodeServerFrame(frame);
      resolve(hello?.login?.user ?? error?.name ?? 'nobody');
      socket.close();
    });
  });
}

it('an unauthenticated client can call the health check endpoints, but gets HTTP 401 for metrics and the REST API', async () => {
  expect(await ask('/livez')).toMatchObject({ status: 200, body: 'ok\n' });
  const { status, body } = await ask('/readyz');
  expect([status, body]).toEqual([503, expect.not.stringContaining('secrets')]);
  for (const path of ['/metrics', '/v1/cluster', '/v1/topics', '/v1/groups/g']) {
    const refused = await ask(path);
    expect(refused).toMatchObject({ status: 401, headers: { 'www-authenticate': 'Bearer' } });
  }
});

it("a token in the Authorization header is accepted, and its user's permissions apply", async () => {
  const good = { authorization: 'Bearer good' };
  expect(await ask('/metrics', good)).toMatchObject({ status: 200, body: 'up 1\n' });
  expect(await ask('/metrics', { authorization: 'Bearer weak' })).toMatchObject({ status: 403 });
  expect(await connect(good)).toBe('alice');
  for (const authorization of ['Bearer bad', 'Bearer', 'Basic', 'Digest x', 'bearer a\u00e9']) {
    expect(await ask('/v1/topics', { authorization })).toMatchObject({ status: 401 });
    expect(await connect({ authorization })).toBe('401');
  }
  // Password authentication is rejected because this listener does not use TLS.
  const password = { authorization: `Basic ${Buffer.from('carol:secret').toString('base64')}` };
  expect(await ask('/v1/topics', password)).toMatchObject({ status: 401 });
});

it('a login that a starting broker cannot verify yet fails with HTTP 503 instead of an authentication error', async () => {
  isStarting = true;
  const good = { authorization: 'Bearer good' };
  expect(await ask('/v1/topics', good)).toMatchObject({ status: 503 });
  expect(await connect(good)).toBe('503');
});

it('a login cookie authenticates requests from the origin that logged in, but not from other origins', async () => {
  const origin = ALLOWED_ORIGIN;
  const answer = await ask('/v1/login', { authorization: 'Bearer good', origin }, 'POST');
  expect(answer).toMatchObject({
    status: 200,
    headers: {
      'access-control-allow-origin': ALLOWED_ORIGIN,
      'access-control-allow-credentials': 'true',
    },
  });
  expect(JSON.parse(answer.body)).toMatchObject({ user: 'alice' });
  const [set = ''] = answer.headers['set-cookie'] ?? [];
  expect(set).toMatch(
    /^__Host-flotilla=good; Path=\/; Max-Age=3\d{3}; Secure; HttpOnly; SameSite=Strict$/,
  );
  const cookie = `theme=dark; ${set.split(';')[0]}`;
  expect(await connect({ cookie, origin })).toBe('alice');
  expect(await ask('/v1/topics', { cookie })).toMatchObject({ status: 200 });
  const old = { cookie: '__Host-flotilla=old', origin };
  expect(await connect(old)).toBe('SASL_AUTHENTICATION_FAILED');
  expect(await connect(old, 'flotilla.v1', 'good')).toBe('alice');
  expect(await ask('/v1/topics', old)).toMatchObject({ status: 401 });
  // The allowed origins include `*`, so a page from any origin can connect. But its cookie is
  // ignored, so the client stays unauthenticated.
  const foreign = 'https://foreign.example';
  expect(await connect({ cookie, origin: foreign })).toBe('SASL_AUTHENTICATION_FAILED');
  expect(await ask('/v1/topics', { cookie, origin: foreign })).toMatchObject({ status: 401 });
  const gone = await ask('/v1/login', { origin }, 'DELETE');
  expect(gone.headers['set-cookie']).toEqual([expect.stringContaining('Max-Age=0')]);
});

it('no login cookie is set for a page from another origin, or without a valid token', async () => {
  const authorization = 'Bearer good';
  const foreign = { authorization, origin: 'https://foreign.example' };
  for (const method of ['OPTIONS', 'POST', 'DELETE']) {
    const { status, headers } = await ask('/v1/login', foreign, method);
    expect([status, headers['set-cookie'], headers['access-control-allow-origin']]).toEqual([
      403,
      undefined,
      undefined,
    ]);
  }
  const preflight = await ask('/v1/login', { origin: ALLOWED_ORIGIN }, 'OPTIONS');
  expect(preflight.headers).toMatchObject({ 'access-control-allow-headers': 'authorization' });
  for (const [headers, status] of [
    [{}, 400],
    [{ authorization: 'Bearer bad' }, 401],
    [{ authorization: `Bearer ${'x'.repeat(4000)}` }, 400],
  ] as const) {
    const answer = await ask('/v1/login', headers, 'POST');
    expect([answer.status, answer.headers['set-cookie']]).toEqual([status, undefined]);
  }
  expect(await ask('/v1/login')).toMatchObject({ status: 405, headers: { allow: 'POST, DELETE' } });
});

it('a WebSocket client that uses the "kafka" subprotocol authenticates through the Kafka protocol, and its Authorization header is ignored', async () => {
  expect(await connect({ authorization: 'Bearer bad' }, 'kafka')).toBe('closed 1000');
  expect(kafkaLogins).toEqual([{ listener: 'WEB', isEncrypted: false }]);
});

it('an unauthenticated client that sends an oversized WebSocket message is disconnected', async () => {
  const socket = new WebSocket(`ws://127.0.0.1:${gateway.address.port}`, 'flotilla.v1');
  const closed = new Promise((resolve) => socket.on('close', resolve));
  socket.on('open', () => {
    // Send the fragments of one message without ever sending the final fragment.
    for (let i = 0; i < 10; i += 1) socket.send(Buffer.alloc(50_000), { fin: false });
  });
  expect(await closed).toBe(1009);
});

it('the response to a failed login lists the supported authentication schemes, for both HTTP requests and WebSockets', async () => {
  const known = authenticationOf({}, systemClock);
  const policy = { listener: 'WEB', host: '127.0.0.1', allowedOrigins: [], authentication: known };
  const challenges = (isEncrypted: boolean, headers = {}): string[] => {
    const request = { headers, socket: {} } as IncomingMessage;
    return challengesOf(request, { ...policy, isEncrypted });
  };
  const basic = 'Basic realm="flotilla", charset="UTF-8"';
  expect(challenges(true)).toEqual(['Bearer', basic]);
  expect(challenges(false)).toEqual(['Bearer']);
  // A browser, which is recognized by its Accept-Language header, is not offered Basic
  // authentication. That would make it show its own password prompt.
  expect(challenges(true, { 'accept-language': 'de' })).toEqual(['Bearer']);

  const headers = { authorization: 'Bearer bad' };
  const socket = new WebSocket(`ws://127.0.0.1:${gateway.address.port}`, 'flotilla.v1', {
    headers,
  });
  socket.on('error', () => undefined);
  const [, response] = (await once(socket, 'unexpected-response')) as [unknown, IncomingMessage];
  expect(response.headers['www-authenticate']).toBe('Bearer');
  response.resume();
});
