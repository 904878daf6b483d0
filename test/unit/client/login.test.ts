// How the client logs in: what it sends, when it renews a login, and what it reports when the
// broker rejects it. Method: a real gateway that knows the test's tokens, and the RFC's example for
// SCRAM.
import { afterEach, expect, it, vi } from 'vitest';
import { connect, connectAny } from '../../../src/client/connection/node-connection.ts';
import { Kafka } from '../../../src/client/index.ts';
import { scram } from '../../../src/client/login/scram.ts';
import { systemClock } from '../../../src/client/system-clock.ts';
import { startHttpGateway, type HttpGatewayOptions } from '../../../src/gateway/http/server.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import { authenticationOf } from '../../support/known-clients.ts';
import { brokerWith, CLUSTER_ID, recordingLogger, silentMeter } from '../gateway/broker.ts';
import { ManualClock, settle } from '../gateway/recording-connection.ts';
import { eventually } from '../../support/eventually.ts';

const ends: (() => unknown)[] = [];
afterEach(async () => {
  for (const end of ends.splice(0).reverse()) await end();
});

const LIFETIME_MS = 60_000;
const RENEWED_BEFORE_MS = 10_000;
const TOKENS = {
  good: { user: 'alice' },
  short: { user: 'alice', lifetimeMs: LIFETIME_MS },
};

async function start(options: Partial<HttpGatewayOptions> = {}): Promise<string> {
  const gateway = await startHttpGateway({
    listeners: [{ host: '127.0.0.1', port: 0, protocol: 'SASL_PLAINTEXT' }],
    broker: brokerWith({ describeTopics: () => Promise.resolve([]) }),
    authentication: authenticationOf({ tokens: TOKENS }, systemClock),
    readiness: () => [],
    metricsText: () => Promise.resolve(''),
    clock: systemClock,
    logger: recordingLogger(),
    meter: silentMeter,
    ...options,
  });
  ends.push(() => gateway.close());
  return `ws://127.0.0.1:${gateway.address.port}`;
}

async function failureOf(promise: Promise<unknown>): Promise<Error> {
  return promise.then(
    () => new Error('it did not fail'),
    (error: Error) => error,
  );
}

it('the client calls getToken for each connection, and calls it again to renew the login before the token expires', async () => {
  const clock = new ManualClock();
  const url = await start({ clock, authentication: authenticationOf({ tokens: TOKENS }, clock) });
  const given = ['short', 'short', 'good'].values();
  const getToken = vi.fn(() => given.next().value ?? 'bad');
  const connection = await connect(url, { getToken, clock });
  ends.push(() => connection.close());
  expect(connection.hello.clusterId).toBe(CLUSTER_ID);
  for (const asked of [2, 3]) {
    clock.pass(LIFETIME_MS - RENEWED_BEFORE_MS);
    await eventually(() => expect(getToken).toHaveBeenCalledTimes(asked));
    // Send a request in order to wait for the renewal. Its response arrives after the response to
    // the new login.
    expect(await connection.describeTopics()).toEqual([]);
    await settle();
  }
  clock.pass(LIFETIME_MS);
  expect(await connection.describeTopics()).toEqual([]);
  expect(getToken).toHaveBeenCalledTimes(3);
});

it('the client retries a failed token renewal until the login expires, and then reports the expiry as the reason for the disconnect', async () => {
  const clock = new ManualClock();
  const url = await start({ clock, authentication: authenticationOf({ tokens: TOKENS }, clock) });
  const getToken = vi.fn((): string => {
    if (getToken.mock.calls.length > 1) throw new Error('signed out');
    return 'short';
  });
  const connection = await connect(url, { getToken, clock });
  clock.pass(LIFETIME_MS - RENEWED_BEFORE_MS);
  await settle();
  clock.pass(RENEWED_BEFORE_MS / 2);
  await settle();
  expect(getToken).toHaveBeenCalledTimes(3);
  clock.pass(RENEWED_BEFORE_MS / 2);
  expect(await connection.closed).toBe('the login has expired (4401)');
});

it('the client does not try another broker after a login is rejected', async () => {
  const urls = [await start(), await start()];
  const error = await failureOf(connectAny(urls, { getToken: () => 'bad' }));
  expect(error).toMatchObject({
    errorName: 'SASL_AUTHENTICATION_FAILED',
    message: 'Nobody knows this client.',
  });
});

it('the client sends no password if the broker does not offer its SASL mechanism', async () => {
  const sasl = { mechanism: 'plain', username: 'alice', password: 'secret' } as const;
  const error = await failureOf(connect(await start(), { sasl }));
  expect(error.message).toBe('This listener does not offer PLAIN, but OAUTHBEARER, TWO-STEPS.');
  const open = await start({ listeners: [{ host: '127.0.0.1', port: 0 }] });
  expect((await failureOf(connect(open, { sasl }))).message).toContain('does not support SASL');
  const connection = await connect(open, { getToken: () => 'good' });
  await connection.close();
});

it('the client rejects a broker that reports a successful SCRAM login without proving that it knows the password', async () => {
  const { host, door, listener } = {
    host: '127.0.0.1',
    door: 'http',
    listener: 'HTTP',
  } as const;
  const principal = { name: 'alice', shownBy: 'password', host, door, listener } as const;
  const url = await start({
    authentication: {
      mechanisms: () => ['SCRAM-SHA-256'],
      begin: () => ({
        answer: async (message) => {
          const [, nonce = ''] = /r=(.+)$/.exec(Buffer.from(message).toString()) ?? [];
          const challenge = `r=${nonce}more,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096`;
          return { reply: Buffer.from(challenge), principal };
        },
      }),
    },
  });
  const sasl = { mechanism: 'scram-sha-256', username: 'alice', password: 'secret' } as const;
  const error = await failureOf(connect(url, { sasl }).then((one) => one.close()));
  expect(error).toMatchObject({ errorName: 'SASL_AUTHENTICATION_FAILED' });
});

it('the client reports a rejected login immediately, with the same error as kafkajs', async () => {
  const brokers = [await start()];
  const wrong = { mechanism: 'oauthbearer', oauthBearerProvider: async () => ({ value: 'bad' }) };
  for (const config of [{}, { sasl: wrong as never }, { sasl: { mechanism: 'aws' } as never }]) {
    const error = await failureOf(new Kafka({ brokers, ...config }).admin().connect());
    expect(error).toMatchObject({ name: 'KafkaJSSASLAuthenticationError', retriable: false });
  }
  const sasl = { ...wrong, oauthBearerProvider: async () => ({ value: 'good' }) } as never;
  const admin = new Kafka({ brokers, sasl }).admin();
  await admin.connect();
  expect(await admin.listTopics()).toEqual([]);
  await admin.disconnect();
});

it("the client's SCRAM messages match the example in RFC 7677", async () => {
  const text = (bytes: unknown): string => Buffer.from(bytes as Uint8Array).toString();
  const say = (message: string): Uint8Array => new TextEncoder().encode(message);
  const messages = scram('SHA-256', 'user', 'pencil', 'rOprNGfwEbeRWgbNEkqO');
  expect(text((await messages.next(say(''))).value)).toBe('n,,n=user,r=rOprNGfwEbeRWgbNEkqO');
  const nonce = 'rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0';
  const last = await messages.next(say(`r=${nonce},s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096`));
  expect(text(last.value)).toBe(`c=biws,r=${nonce},p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=`);
  const end = await messages.next(say('v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4='));
  expect(end.done).toBe(true);
});

it.each([
  ['r=other,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096', 'v='],
  ['r=nonce!,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=1', 'v='],
  ['r=nonce!,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=999999999', 'v='],
  ['r=nonce!,s=%,i=4096', 'v='],
  ['', 'v='],
  ['r=nonce!,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096', 'v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4='],
])(
  'the client fails a SCRAM login if the broker sends an invalid challenge or signature (here the challenge is "%s" and the final message is "%s")',
  async (challenge, verdict) => {
    const messages = scram('SHA-256', 'user', 'pencil', 'nonce');
    await messages.next(Buffer.from(''));
    const error = await failureOf(
      messages.next(Buffer.from(challenge)).then(() => messages.next(Buffer.from(verdict))),
    );
    expect(error).toBeInstanceOf(BrokerError);
  },
);
