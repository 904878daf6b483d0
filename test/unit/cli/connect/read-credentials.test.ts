// Goal: the CLI reads its credentials from files and environment variables, and logs in with them.
// Method: temporary files, stubbed environment variables, and a real gateway that accepts the
// test's tokens.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { ClusterClient } from '../../../../src/cli/connect/cluster-client.ts';
import { ConnectionFactory, staleLoginIn } from '../../../../src/cli/connect/connection-factory.ts';
import { loginsOf } from '../../../../src/cli/connect/read-credentials.ts';
import { systemClock } from '../../../../src/client/system-clock.ts';
import { startHttpGateway } from '../../../../src/gateway/http/server.ts';
import type { Users } from '../../../../src/model/scram-user-credentials.ts';
import { createAuthentication } from '../../../../src/security/sasl-authenticator.ts';
import { credentialOf } from '../../../../src/security/scram-password-hashing.ts';
import { authenticationOf } from '../../../support/known-clients.ts';
import { brokerWith, recordingLogger, silentMeter } from '../../gateway/broker.ts';

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(path.join(tmpdir(), 'flotilla-login-'));
  for (const name of ['USER', 'PASSWORD', 'TOKEN']) vi.stubEnv(`FLOTILLA_${name}`, '');
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(directory, { recursive: true });
});

function fileWith(text: string | Buffer): string {
  const file = path.join(directory, 'secret');
  writeFileSync(file, text);
  return file;
}

it('the CLI reads the password from a file or the environment, and tries both SCRAM-SHA-512 and SCRAM-SHA-256', async () => {
  const passwordFile = fileWith(' pass word\r\n');
  const logins = await loginsOf({ user: 'alice', passwordFile });
  expect(logins).toEqual(
    ['scram-sha-512', 'scram-sha-256'].map((mechanism) => ({
      sasl: { mechanism, username: 'alice', password: ' pass word' },
    })),
  );
  vi.stubEnv('FLOTILLA_USER', 'bob');
  vi.stubEnv('FLOTILLA_PASSWORD', 'secret');
  expect((await loginsOf({}))[0]).toMatchObject({ sasl: { username: 'bob', password: 'secret' } });
});

it('the CLI rereads the token file for each login', async () => {
  const tokenFile = fileWith('one\n');
  const [login] = await loginsOf({ tokenFile });
  expect(await login!.getToken!()).toBe('one');
  fileWith('two');
  expect(await login!.getToken!()).toBe('two');
  vi.stubEnv('FLOTILLA_TOKEN', 'three');
  expect(await (await loginsOf({}))[0]!.getToken!()).toBe('three');
});

it('the CLI reports missing or conflicting login options', async () => {
  const file = fileWith('');
  await expect(loginsOf({ user: 'a' })).rejects.toThrow('no password for the user a');
  await expect(loginsOf({ passwordFile: file })).rejects.toThrow('A password needs a user');
  await expect(loginsOf({ user: 'a', passwordFile: file })).rejects.toThrow('is empty');
  await expect(loginsOf({ user: 'a', tokenFile: file })).rejects.toThrow(
    'already identifies the user',
  );
  expect(await loginsOf({})).toEqual([{}]);
});

it('the CLI reports an error if it cannot read a credentials file', async () => {
  const absent = path.join(directory, 'absent');
  const sentence = `${absent} cannot be read (ENOENT).`;
  await expect(loginsOf({ user: 'a', passwordFile: absent })).rejects.toThrow(sentence);
  await expect(loginsOf({ tokenFile: absent })).rejects.toThrow(sentence);
});

it("the CLI connects with a valid token, and reports the broker's error message when the login fails", async () => {
  const gateway = await startHttpGateway({
    listeners: [{ host: '127.0.0.1', port: 0, protocol: 'SASL_PLAINTEXT' }],
    broker: brokerWith({ describeTopics: () => Promise.resolve([]) }),
    authentication: authenticationOf({ tokens: { good: { user: 'alice' } } }, systemClock),
    readiness: () => [],
    metricsText: () => Promise.resolve(''),
    clock: systemClock,
    logger: recordingLogger(),
    meter: silentMeter,
  });
  const ask = async (
    flags: ConstructorParameters<typeof ConnectionFactory>[0],
  ): Promise<unknown> => {
    const urls = [`ws://127.0.0.1:${gateway.address.port}`];
    const client = new ClusterClient(urls, new ConnectionFactory(flags).connect);
    try {
      return await client.use((broker) => broker.describeTopics());
    } finally {
      await client.close();
    }
  };
  expect(await ask({ tokenFile: fileWith('good') })).toEqual([]);
  await expect(ask({ tokenFile: fileWith('bad') })).rejects.toThrow('Nobody knows this client.');
  await expect(ask({})).rejects.toThrow('This listener requires a login');
  await expect(ask({ user: 'alice', passwordFile: fileWith('x') })).rejects.toThrow(
    'does not offer',
  );
  await gateway.close();
});

it.each(['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const)(
  'the CLI logs in with %s at a broker with stale metadata, once that has the password',
  async (known) => {
    const credential = await credentialOf(known, 'secret');
    let hasPassword = false;
    const users: Users = {
      find: ({ mechanism }) => (hasPassword && mechanism === known ? credential : undefined),
      sample: () => undefined,
      secret: new Uint8Array(32),
      onRemoved: () => () => undefined,
      caughtUp: () => Promise.resolve(),
      staleReason: () => 'Broker 1 is cut off',
    };
    const settings = { mechanisms: ['SCRAM-SHA-512', 'SCRAM-SHA-256'], loginMsMax: 0 } as const;
    const gateway = await startHttpGateway({
      listeners: [{ host: '127.0.0.1', port: 0, protocol: 'SASL_PLAINTEXT' }],
      broker: brokerWith({}),
      authentication: createAuthentication(settings, { users, clock: systemClock }),
      readiness: () => [],
      metricsText: () => Promise.resolve(''),
      clock: systemClock,
      logger: recordingLogger(),
      meter: silentMeter,
    });
    const urls = [`ws://127.0.0.1:${gateway.address.port}`];
    const factory = new ConnectionFactory({ user: 'ann', passwordFile: fileWith('secret') });
    const refusal = await factory.connect(urls).catch((error: unknown) => error);
    hasPassword = true;
    await (await factory.connect(urls)).close();
    expect(await factory.login()).toMatchObject({ sasl: { mechanism: known.toLowerCase() } });
    expect(staleLoginIn(refusal)).toBe(
      'The user name or the password is wrong. Broker 1 is cut off.',
    );
    await gateway.close();
  },
);

it('whitespace around a token is ignored', async () => {
  const [login] = await loginsOf({ tokenFile: fileWith('token \r\n\r\n') });
  expect(await login!.getToken!()).toBe('token');
});

it('a password file that is not UTF-8 is refused', async () => {
  const passwordFile = fileWith(Buffer.from('Grün', 'latin1'));
  await expect(loginsOf({ user: 'ada', passwordFile })).rejects.toThrow('is not UTF-8');
});

it('a password keeps its spaces, with one warning, and loses all line ends', async () => {
  using stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const flags = { user: 'ada', passwordFile: fileWith('pencil \r\n\r\n') };
  await loginsOf(flags);
  expect((await loginsOf(flags))[0]).toMatchObject({ sasl: { password: 'pencil ' } });
  expect(stderr.mock.calls).toEqual([[expect.stringContaining('whitespace')]]);
});
