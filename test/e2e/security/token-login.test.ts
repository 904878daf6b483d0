// Goal: a token authenticates a client only while it is valid, and only for what it grants. Method:
// real broker processes that read the test issuer's public key from a file.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { exportJWK, generateKeyPair, SignJWT } from 'jose';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { connect, Kafka } from '../../../src/client/index.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { flotilla } from '../../support/run-command.ts';
import { bothProtocols, urlForUsers } from '../cluster/both-protocols.ts';

const ISSUER = 'https://login.example.org';
const AUDIENCE = 'flotilla';
const TOKEN_LIFETIME_S = 600;

const directory = mkdtempSync(join(tmpdir(), 'flotilla-tokens-'));
let cluster: ClusterProcesses;
let url: string;
let key: Parameters<SignJWT['sign']>[0];

beforeAll(async () => {
  const pair = await generateKeyPair('ES256');
  key = pair.privateKey;
  const keys = join(directory, 'keys.json');
  writeFileSync(
    keys,
    JSON.stringify({ keys: [{ ...(await exportJWK(pair.publicKey)), kid: 'a' }] }),
  );
  cluster = await ClusterProcesses.start({
    brokers: 1,
    settings: {
      'super.users': 'User:shop',
      'sasl.enabled.mechanisms': 'OAUTHBEARER',
      'sasl.oauthbearer.jwks.endpoint.url': pathToFileURL(keys).href,
      'sasl.oauthbearer.expected.issuer': ISSUER,
      'sasl.oauthbearer.expected.audience': AUDIENCE,
      'sasl.oauthbearer.clock.skew.seconds': 0,
      'sasl.oauthbearer.grants.required': false,
    },
    settingsOf: bothProtocols,
  });
  await cluster.createTopic('orders');
  await cluster.createTopic('payments');
  url = urlForUsers(cluster.place(1));
});
afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
  rmSync(directory, { recursive: true });
});

function token(claims: object = {}, lifetimeS = TOKEN_LIFETIME_S): Promise<string> {
  const now = Math.floor(Date.now() / 1000);
  return new SignJWT({ ...claims })
    .setProtectedHeader({ alg: 'ES256', kid: 'a' })
    .setIssuer(ISSUER)
    .setAudience(AUDIENCE)
    .setSubject('shop')
    .setIssuedAt(now)
    .setExpirationTime(now + lifetimeS)
    .sign(key);
}

it('a connection survives token renewals, and closes when the last token expires', async () => {
  let asked = 0;
  const getToken = (): Promise<string> => {
    asked += 1;
    // The client renews the token after half of its lifetime. The other half is a margin for slow
    // machines.
    return asked < 3 ? token({}, 14) : Promise.reject(new Error('signed out'));
  };
  const connection = await connect(url, { getToken });
  expect(await connection.closed).toBe('the login has expired (4401)');
  expect(asked).toBeGreaterThan(2);
});

it('a web page with a token for one customer can read only the records of that customer', async () => {
  const flotilla_grants = [{ operations: ['read'], topic: 'orders', keyPrefix: 'customer-17/' }];
  const narrow = await token({ flotilla_grants });
  const producer = new Kafka({ brokers: [url], getToken: () => token() }).producer();
  await producer.connect();
  const keys = ['customer-17/1', 'customer-18/1', 'customer-170/1', 'customer-17/2'];
  await producer.send({ topic: 'orders', messages: keys.map((one) => ({ key: one, value: one })) });
  await producer.disconnect();
  const consumer = new Kafka({ brokers: [url], getToken: () => narrow }).consumer();
  await consumer.connect();
  await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
  const seen: string[] = [];
  await new Promise<void>((resolve) => {
    void consumer.run({
      eachMessage: async ({ message }) => {
        seen.push(String(message.value));
        if (seen.length === 2) resolve();
      },
    });
  });
  await consumer.disconnect();
  expect(seen).toEqual(['customer-17/1', 'customer-17/2']);
  const page = await connect(url, { getToken: () => narrow });
  await expect(page.deleteTopic('orders')).rejects.toThrow('does not grant delete');
  expect((await page.describeTopics()).map(({ name }) => name)).toEqual(['orders']);
  await page.close();
  const odd = await token({ flotilla_grants: [{ operations: ['read'], until: 'noon' }] });
  await expect(connect(url, { getToken: () => odd })).rejects.toThrow(
    '"until", which is not known',
  );
});

it('a token is accepted in an HTTP Authorization header and through the CLI option --token-file', async () => {
  const valid = await token();
  const topics = `${url.replace('ws:', 'http:')}/v1/topics`;
  const answer = await fetch(topics, { headers: { authorization: `Bearer ${valid}` } });
  expect([answer.status, await answer.text()]).toEqual([200, expect.stringContaining('payments')]);
  expect((await fetch(topics, { headers: { authorization: 'Bearer x' } })).status).toBe(401);
  const file = join(directory, 'token');
  writeFileSync(file, valid);
  const env = { FLOTILLA_BROKERS: url };
  const listed = await flotilla(['topic', 'list', '--token-file', file], { env });
  expect([listed.stderr, listed.stdout.toString()]).toEqual([
    '',
    expect.stringContaining('orders'),
  ]);
});
