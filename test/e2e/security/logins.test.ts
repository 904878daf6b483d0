// Goal: a client with a valid password or token gets its user's permissions, and all others are
// rejected. Method: one broker process whose listeners require a login, unmodified kafkajs, and
// users created with the CLI.
import { exportJWK, generateKeyPair, SignJWT } from 'jose';
import { type Admin, Kafka, type KafkaConfig, logLevel, type SASLOptions } from 'kafkajs';
import { pbkdf2Sync } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { TestAuthority } from '../../support/certificates.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { freePorts, HOST } from '../../support/free-ports.ts';
import { KafkaClient } from '../../support/kafka-client.ts';
import { flotilla } from '../../support/run-command.ts';

const WRONG = 'The user name or the password is wrong.';
const ISSUER = 'https://login.example.org';
const LOGIN_MS = 60_000;
const authority = new TestAuthority();
let cluster: ClusterProcesses;
let issuerKeys: Awaited<ReturnType<typeof generateKeyPair>>;
let ports: { readonly open: number; readonly encrypted: number };

beforeAll(async () => {
  const broker = authority.issue('broker');
  issuerKeys = await generateKeyPair('ES256');
  const keysFile = join(authority.directory, 'keys.json');
  const key = { ...(await exportJWK(issuerKeys.publicKey)), kid: 'one' };
  writeFileSync(keysFile, JSON.stringify({ keys: [key] }));
  const [open, encrypted] = (await freePorts(2)) as [number, number];
  ports = { open, encrypted };
  cluster = await ClusterProcesses.start({
    brokers: 1,
    settings: {
      'ssl.certificate.location': broker.certificateFile,
      'ssl.key.location': broker.keyFile,
      'super.users': 'User:ada',
      'sasl.enabled.mechanisms': 'SCRAM-SHA-512,SCRAM-SHA-256,PLAIN,OAUTHBEARER',
      'sasl.oauthbearer.jwks.endpoint.url': pathToFileURL(keysFile).href,
      'sasl.oauthbearer.expected.issuer': ISSUER,
      'sasl.oauthbearer.expected.audience': 'flotilla',
      'connections.max.reauth.ms': LOGIN_MS,
    },
    settingsOf: ({ kafkaPort }) => ({
      'kafka.host': null,
      'kafka.port': null,
      'anonymous.access': 'all',
      listeners: `LOCAL://${HOST}:${kafkaPort},SASL_PLAINTEXT://${HOST}:${open},SASL_SSL://${HOST}:${encrypted}`,
    }),
  });
  await cluster.createTopic('orders', 1);
  for (const name of ['ada', 'eve']) await setPassword(name, `${name}'s secret`);
});

afterAll(async () => {
  await cluster?.stop();
  authority[Symbol.dispose]();
});

async function setPassword(name: string, password: string): Promise<void> {
  const env = { FLOTILLA_BROKERS: cluster.urls.join(',') };
  const { code, stderr } = await flotilla(['user', 'add', name], { env, input: `${password}\n` });
  expect([code, stderr]).toEqual([0, '']);
}

async function withAdmin<T>(
  sasl: SASLOptions,
  work: (admin: Admin) => Promise<T>,
  { isEncrypted = false, ...options }: Partial<KafkaConfig> & { isEncrypted?: boolean } = {},
): Promise<T> {
  const ssl = isEncrypted ? { ca: authority.ca.certificate } : false;
  const brokers = [`${HOST}:${isEncrypted ? ports.encrypted : ports.open}`];
  const kafka = new Kafka({ ...options, brokers, ssl, sasl, logLevel: logLevel.NOTHING });
  const admin = kafka.admin({ retry: { retries: 0 } });
  await admin.connect();
  try {
    return await work(admin);
  } finally {
    await admin.disconnect();
  }
}

const OVER_TLS = { isEncrypted: true };
const topics = (admin: Admin) => admin.listTopics();

describe.each(['scram-sha-256', 'scram-sha-512'] as const)('the SASL mechanism %s', (mechanism) => {
  const as = (username: string, password = `${username}'s secret`) => {
    return { mechanism, username, password };
  };

  it('authenticates users, each with their own permissions', async () => {
    expect(await withAdmin(as('ada'), topics)).toEqual(['orders']);
    expect(await withAdmin(as('ada'), topics, OVER_TLS)).toEqual(['orders']);
    expect(await withAdmin(as('eve'), topics)).toEqual([]);
  });

  it('rejects wrong passwords and unknown users in the same way', async () => {
    await expect(withAdmin(as('ada', 'guess'), topics)).rejects.toThrow(WRONG);
    await expect(withAdmin(as('nobody'), topics)).rejects.toThrow(WRONG);
  });
});

it('permissions granted with the CLI apply immediately', async () => {
  const env = { FLOTILLA_BROKERS: cluster.urls.join(',') };
  const eve = { mechanism: 'scram-sha-256', username: 'eve', password: "eve's secret" } as const;
  await withAdmin(eve, async (admin) => {
    const change = async (command: string): Promise<string[]> => {
      const words = `acl ${command} User:eve read topic orders`.split(' ');
      expect((await flotilla(words, { env })).code).toBe(0);
      return admin.listTopics();
    };
    expect(await change('add')).toEqual(['orders']);
    expect(await change('remove')).toEqual([]);
  });
});

describe('SASL/PLAIN', () => {
  const ada = (password: string) => ({ mechanism: 'plain' as const, username: 'ada', password });

  it('authenticates users over TLS only', async () => {
    expect(await withAdmin(ada("ada's secret"), topics, OVER_TLS)).toEqual(['orders']);
    await expect(withAdmin(ada('guess'), topics, OVER_TLS)).rejects.toThrow(WRONG);
    await expect(withAdmin(ada("ada's secret"), topics)).rejects.toThrow(
      'The broker does not support the requested SASL mechanism',
    );
  });
});

describe('SASL/OAUTHBEARER', () => {
  const withToken = (audience: string): SASLOptions => ({
    mechanism: 'oauthbearer',
    oauthBearerProvider: async () => {
      const token = new SignJWT({ sub: 'ada', flotilla_grants: [{ operations: ['all'] }] })
        .setProtectedHeader({ alg: 'ES256', kid: 'one' })
        .setIssuer(ISSUER)
        .setAudience(audience)
        .setExpirationTime('1m');
      return { value: await token.sign(issuerKeys.privateKey) };
    },
  });

  it('authenticates users with a token for this cluster', async () => {
    expect(await withAdmin(withToken('flotilla'), topics, OVER_TLS)).toEqual(['orders']);
    await expect(withAdmin(withToken('other'), topics, OVER_TLS)).rejects.toThrow(
      'The audience (aud) of the token does not match',
    );
  });
});

it('a client re-authenticates on an active connection', async () => {
  const ada = { mechanism: 'scram-sha-256' as const, username: 'ada', password: "ada's secret" };
  // With a threshold as long as the session lifetime, the client re-authenticates before every
  // request.
  const reauthenticationThreshold = LOGIN_MS;
  const work = async (admin: Admin) => {
    for (let i = 0; i < 10; i += 1) expect(await admin.listTopics()).toEqual(['orders']);
  };
  await withAdmin(ada, work, { reauthenticationThreshold });
});

it('a user created with a Kafka tool can log in', async () => {
  const salt = Buffer.from('1xkn2jd8a0f9e3z7q5w4');
  const saltedPassword = pbkdf2Sync('pencil', salt, 8192, 32, 'sha256');
  await using tool = await KafkaClient.connect(cluster.kafkaAddresses[0]!);
  const upsertion = { name: 'bob', mechanism: 1, iterations: 8192, salt, saltedPassword };
  const { results } = await tool.ask('AlterUserScramCredentials', 0, {
    deletions: [],
    upsertions: [upsertion],
  });
  expect(results).toMatchObject([{ user: 'bob', errorCode: 0 }]);
  const bob = { mechanism: 'scram-sha-256', username: 'bob', password: 'pencil' } as const;
  expect(await withAdmin(bob, topics)).toEqual([]);
});

it('changing a password does not break existing connections', async () => {
  const eve = (password: string) => ({
    mechanism: 'scram-sha-512' as const,
    username: 'eve',
    password,
  });
  await withAdmin(eve("eve's secret"), async (admin) => {
    await setPassword('eve', 'another one');
    expect(await admin.listTopics()).toEqual([]);
    await expect(withAdmin(eve("eve's secret"), topics)).rejects.toThrow(WRONG);
    expect(await withAdmin(eve('another one'), topics)).toEqual([]);
  });
});

it('an unauthenticated client cannot connect and list the topics', async () => {
  const kafka = new Kafka({ brokers: [`${HOST}:${ports.open}`], logLevel: logLevel.NOTHING });
  const admin = kafka.admin({ retry: { retries: 0 } });
  await expect(admin.connect().then(topics.bind(undefined, admin))).rejects.toThrow();
  await admin.disconnect();
});
