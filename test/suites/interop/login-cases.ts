/** Each client logs in with each mechanism over TLS, with the right secret and with a wrong one. */
import { exportJWK, generateKeyPair, SignJWT } from 'jose';
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { changeUsers } from '../../../src/broker/admin-operation-registry.ts';
import { SASL_MECHANISMS, type SaslMechanism } from '../../../src/model/sasl-mechanism.ts';
import { SCRAM_MECHANISMS } from '../../../src/model/scram-user-credentials.ts';
import { credentialOf } from '../../../src/security/scram-password-hashing.ts';
import { TestAuthority } from '../../support/certificates.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { freePorts, HOST } from '../../support/free-ports.ts';
import { type Arguments, type InteropClient, Unsupported } from './client.ts';
import { type Results, said } from './results.ts';

const TOPIC = 'orders';
const USER = 'ada';
const PASSWORD = 'a secret, with=signs "quoted"';
const ISSUER = 'https://login.example.org';
const AUDIENCE = 'flotilla';
const SHOWN_CHARACTERS = 160;

type Login = Arguments<'logIn'>;

export async function runLoginCases(
  clients: readonly InteropClient[],
  results: Results,
): Promise<void> {
  using authority = new TestAuthority();
  const tokenFor = await issueTokens(authority.directory);
  const [kafkaPort, webPort] = await freePorts(2);
  await using cluster = await startCluster(authority, { kafkaPort: kafkaPort!, webPort: webPort! });
  await addUser(cluster);
  const place = {
    kafka: `${HOST}:${kafkaPort}`,
    webSocket: `wss://${HOST}:${webPort}`,
    caFile: authority.caFile,
  };
  const loginsWith = async (mechanism: SaslMechanism): Promise<readonly [Login, Login]> => {
    const login = { ...place, mechanism, user: USER };
    const isToken = mechanism === 'OAUTHBEARER';
    const [right, wrong] = isToken
      ? [await tokenFor(AUDIENCE), await tokenFor('another')]
      : [PASSWORD, 'guess'];
    return [
      { ...login, secret: right },
      { ...login, secret: wrong },
    ];
  };
  const logIn = async (client: InteropClient): Promise<void> => {
    for (const mechanism of SASL_MECHANISMS) {
      await results.try(`${client.name} logs in with ${mechanism}`, async () => {
        const [right, wrong] = await loginsWith(mechanism);
        const refusal = await refusalOf(client, wrong);
        // Retry the valid login, because it can time out on a busy machine. The clients use a
        // timeout of only a few seconds, so that the login with the wrong secret fails quickly.
        await cluster.until(`${client.name} lists the topic`, async () =>
          (await client.call('logIn', right)).includes(TOPIC),
        );
        return refusal;
      });
    }
  };
  // Test the clients concurrently, because some of them keep retrying a wrong secret for many
  // seconds.
  await Promise.all(clients.map(logIn));
}

async function refusalOf(client: InteropClient, login: Login): Promise<string> {
  const outcome = await client.call('logIn', login).catch((error: unknown) => error as Error);
  if (outcome instanceof Unsupported) throw outcome;
  assert.ok(outcome instanceof Error, 'a wrong secret is rejected');
  return said(outcome).replaceAll(/\s+/g, ' ').slice(0, SHOWN_CHARACTERS);
}

async function startCluster(
  authority: TestAuthority,
  { kafkaPort, webPort }: { readonly kafkaPort: number; readonly webPort: number },
): Promise<ClusterProcesses> {
  const broker = authority.issue('broker');
  return await ClusterProcesses.start({
    brokers: 1,
    settings: {
      'ssl.certificate.location': broker.certificateFile,
      'ssl.key.location': broker.keyFile,
      'super.users': `User:${USER}`,
      'sasl.enabled.mechanisms': SASL_MECHANISMS.join(','),
      'sasl.oauthbearer.jwks.endpoint.url': pathToFileURL(keysIn(authority.directory)).href,
      'sasl.oauthbearer.expected.issuer': ISSUER,
      'sasl.oauthbearer.expected.audience': AUDIENCE,
    },
    settingsOf: ({ httpPort }) => ({
      'kafka.host': null,
      'kafka.port': null,
      'http.host': null,
      'http.port': null,
      'anonymous.access': 'all',
      listeners: `SASL_SSL://${HOST}:${kafkaPort}`,
      'http.listeners': `LOCAL://${HOST}:${httpPort},SASL_SSL://${HOST}:${webPort}`,
    }),
  });
}

async function addUser(cluster: ClusterProcesses): Promise<void> {
  await cluster.createTopic(TOPIC, 1);
  const connection = await cluster.client();
  const set = SCRAM_MECHANISMS.map(async (mechanism) => {
    return { user: USER, mechanism, credential: await credentialOf(mechanism, PASSWORD) };
  });
  await connection.ask(changeUsers, { set: await Promise.all(set), removed: [] });
}

const keysIn = (directory: string): string => join(directory, 'keys.json');

/**
 * Generates a key pair and writes the public key to a JWKS file. Returns a function that issues a
 * signed JWT for a given audience.
 */
async function issueTokens(directory: string): Promise<(audience: string) => Promise<string>> {
  const { publicKey, privateKey } = await generateKeyPair('RS256');
  const key = { ...(await exportJWK(publicKey)), kid: 'one' };
  writeFileSync(keysIn(directory), JSON.stringify({ keys: [key] }));
  return (audience) =>
    new SignJWT({ sub: USER, flotilla_grants: [{ operations: ['all'] }] })
      .setProtectedHeader({ alg: 'RS256', kid: 'one' })
      .setIssuer(ISSUER)
      .setAudience(audience)
      .setIssuedAt()
      .setExpirationTime('10m')
      .sign(privateKey);
}
