// Goal: without static keys, the S3 client signs with the keys of an IAM role, and refreshes them.
// Method: AWS's real provider against one mock on loopback, which acts as STS, as the container
// credentials endpoint and as S3. Instance metadata is disabled, and no AWS_ variable or file of
// the machine is used.
import { execFile } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { expect, onTestFinished, test, vi } from 'vitest';
import { openObjectStore } from '../../../src/nodejs/object-stores/store-factory.ts';
import { StoreMisconfigured } from '../../../src/platform/object-store.ts';
import { builtCommand, ROOT } from '../../support/built-command.ts';
import { flotilla } from '../../support/run-command.ts';
import { readJson } from '../../tidy/sources.ts';

const ROLES = ['web identity', 'container credentials'] as const;

async function startMock(role?: (typeof ROLES)[number]) {
  const mock = { issued: 0, status: 200, signatures: [] as string[] };
  const server = createServer((request, response) => {
    const { url, headers } = request;
    if (url!.startsWith('/bucket/')) {
      const keyId = /Credential=(\w+)/.exec(headers.authorization!)![1];
      mock.signatures.push(`${keyId} ${String(headers['x-amz-security-token'])}`);
      return void response.writeHead(404).end('<Error><Code>NoSuchKey</Code></Error>');
    }
    void text(request).then((body) => {
      const status = `${body} ${headers.authorization}`.includes('pod-token') ? mock.status : 403;
      const code = status === 403 ? 'AccessDenied' : 'ServiceUnavailable';
      const error = `<ErrorResponse><Error><Code>${code}</Code><Message>${code}</Message></Error></ErrorResponse>`;
      if (status !== 200) return response.writeHead(status).end(error);
      const n = (mock.issued += 1);
      // The first keys are about to expire, and the later ones last for an hour.
      const Expiration = new Date(Date.now() + (n === 1 ? 50_000 : 3_600_000)).toISOString();
      const keys = { AccessKeyId: `ROLE${n}`, SecretAccessKey: 'secret', Expiration };
      if (url === '/container') return response.end(JSON.stringify({ ...keys, Token: `t${n}` }));
      const fields = Object.entries({ ...keys, SessionToken: `t${n}` });
      const xml = fields.map(([name, value]) => `<${name}>${value}</${name}>`).join('');
      return response.end(
        `<AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>${xml}</Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>`,
      );
    });
  });
  await new Promise<void>((listening) => server.listen(0, '127.0.0.1', listening));
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const directory = mkdtempSync(join(tmpdir(), 'flotilla-iam-'));
  const token = join(directory, 'token');
  writeFileSync(token, 'pod-token');
  const variables = {
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_CONFIG_FILE: join(directory, 'none'),
    AWS_SHARED_CREDENTIALS_FILE: join(directory, 'none'),
    AWS_ENDPOINT_URL: endpoint,
    AWS_ENDPOINT_URL_STS: endpoint,
    ...(role === 'web identity' && {
      AWS_WEB_IDENTITY_TOKEN_FILE: token,
      AWS_ROLE_ARN: 'arn:aws:iam::123456789012:role/backup',
    }),
    ...(role === 'container credentials' && {
      AWS_CONTAINER_CREDENTIALS_FULL_URI: `${endpoint}/container`,
      AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE: token,
    }),
  };
  for (const name of Object.keys(process.env))
    if (name.startsWith('AWS_')) vi.stubEnv(name, undefined);
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    server.close().closeAllConnections();
    rmSync(directory, { recursive: true });
  });
  const open = (keys = {}) => {
    const store = openObjectStore({ url: 's3://bucket', endpoint }, { ...process.env, ...keys });
    onTestFinished(() => store.close());
    return store;
  };
  const check = ['archive', 'check', '--from', 's3://bucket', '--endpoint', endpoint];
  return { mock, open, directory, check };
}

test.each(ROLES)(
  'the keys of %s are refreshed before they expire, and then reused',
  async (role) => {
    const { mock, open } = await startMock(role);
    const store = open();
    const signature = () => store.get('a').then(() => mock.signatures.at(-1));
    expect(await signature()).toBe('ROLE1 t1');
    await expect.poll(signature).toBe('ROLE2 t2');
    expect([await signature(), mock.issued]).toEqual(['ROLE2 t2', 2]);
  },
);

test('static keys take precedence, and half of them is an error', async () => {
  const { mock, open } = await startMock('web identity');
  await open({ AWS_ACCESS_KEY_ID: 'STATIC', AWS_SECRET_ACCESS_KEY: 's' }).get('a');
  await expect(open({ AWS_ACCESS_KEY_ID: 'STATIC' }).get('a')).rejects.toThrow(/no keys for S3/);
  expect(mock).toMatchObject({ issued: 0, signatures: ['STATIC undefined'] });
});

test('an outage of STS is transient, but a denied role is a misconfiguration', async () => {
  const { mock, open } = await startMock('web identity');
  const store = open();
  mock.status = 503;
  await expect(store.get('a')).rejects.toThrow(/IAM role cannot be loaded/);
  await expect(store.get('a')).rejects.not.toBeInstanceOf(StoreMisconfigured);
  mock.status = 200;
  expect(await store.get('a')).toBeUndefined();
  mock.status = 403;
  await expect(open().get('a')).rejects.toBeInstanceOf(StoreMisconfigured);
});

test('keys that could not be refreshed fail with the reason once they have expired', async () => {
  const { mock, open } = await startMock('web identity');
  const warn = vi.spyOn(console, 'warn');
  onTestFinished(() => warn.mockRestore());
  const store = open();
  await store.get('a');
  mock.status = 503;
  vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 2 * 3_600_000 });
  onTestFinished(() => void vi.useRealTimers());
  await expect(store.get('a')).rejects.toThrow(/they have expired.*ServiceUnavailable/);
  expect(warn).not.toHaveBeenCalled();
});

test('having neither keys nor a role is a misconfiguration', async () => {
  const { open } = await startMock();
  await expect(open().get('a')).rejects.toBeInstanceOf(StoreMisconfigured);
  await expect(open().get('a')).rejects.toThrow(/no keys for S3.*attach an IAM role/);
});

test('the built command uses the role, and names the package if it is not installed', async () => {
  const { mock, directory, check } = await startMock('web identity');
  await flotilla(check);
  expect(mock.signatures[0]).toBe('ROLE1 t1');
  cpSync(join(dirname(await builtCommand()), '../..'), directory, { recursive: true });
  for (const name of Object.keys(
    (readJson('package.json') as { dependencies: object }).dependencies,
  )) {
    const link = join(directory, 'node_modules', name);
    mkdirSync(dirname(link), { recursive: true });
    symlinkSync(join(ROOT, 'node_modules', name), link);
  }
  const command = [join(directory, 'dist/command/main.js'), ...check];
  await expect(promisify(execFile)(process.execPath, command)).rejects.toThrow(
    /npm install @aws-sdk\/credential-provider-node\.\n/,
  );
});
