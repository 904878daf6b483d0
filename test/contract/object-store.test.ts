// Goal: all object stores satisfy the same contract, and the S3 client handles a misbehaving
// server.
// Method: runs the same test cases against the in-memory store and the directory store. The S3
// client is tested against a mock HTTP server on localhost.
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type RequestListener, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, describe, expect, onTestFinished, test } from 'vitest';
import { probeStore } from '../../src/features/archive/format/store-check.ts';
import { resolveBrokerConfig } from '../../src/config/broker-config.ts';
import { DirectoryStore } from '../../src/nodejs/object-stores/directory-store.ts';
import { credentialsFrom } from '../../src/nodejs/object-stores/s3-credentials.ts';
import { S3Store, type S3Options } from '../../src/nodejs/object-stores/s3-store.ts';
import { MemoryBucket } from '../support/memory-bucket.ts';
import { OBJECT_STORE_CASES } from './object-store.cases.ts';
import { s3Mock, type Quirks } from '../support/s3-mock.ts';
import { StoreMisconfigured, type ObjectStore } from '../../src/platform/object-store.ts';
import { openObjectStore } from '../../src/nodejs/object-stores/store-factory.ts';
import { withStore } from '../../src/cli/restore/archive-location-options.ts';
import { purgeTopic } from '../../src/features/archive/format/purge.ts';

const directory = mkdtempSync(join(tmpdir(), 'flotilla-store-'));
const bucket = new MemoryBucket();
afterAll(() => rmSync(directory, { recursive: true }));

describe.each([
  ['memory', () => bucket.store()],
  ['a directory', () => new DirectoryStore(join(directory, 'bucket'))],
])('an object store that keeps its objects in %s', (_, open) => {
  test.each(Object.entries(OBJECT_STORE_CASES))('passes the shared test case: %s', (_name, run) =>
    run(open, 25),
  );
});

describe('the S3 client', () => {
  async function storeAt(
    listener: RequestListener,
    timeoutMs = 30_000,
    more: Partial<S3Options> = {},
  ): Promise<S3Store> {
    const server = createServer(listener);
    await new Promise<void>((listening) => server.listen(0, '127.0.0.1', listening));
    const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const credentials = async () => ({ accessKeyId: 'KEYID', secretAccessKey: 'secret' });
    const store = new S3Store({
      bucket: 'b',
      prefix: '',
      endpoint,
      region: 'r',
      credentials,
      timeoutMs,
      ...more,
    });
    onTestFinished(() => {
      store.close();
      server.close().closeAllConnections();
    });
    return store;
  }

  test('times out on a body that never ends', async () => {
    const store = await storeAt((_, response) => response.write('part'), 200);
    await expect(store.get('a')).rejects.toThrow(/timed out/);
  });

  test('does not time out on a download that makes progress', async () => {
    // The download takes longer than the timeout, and each pause is a fiftieth of it.
    const trickle = (response: ServerResponse, left: number): void => {
      if (left === 0) response.end();
      else response.write('x', () => setTimeout(() => trickle(response, left - 1), 40));
    };
    const store = await storeAt((_, response) => trickle(response, 60), 2000);
    expect((await store.get('a'))?.bytes).toHaveLength(60);
  });

  test('uploads a large body whole, and reports a rejection that comes before its end', async () => {
    const chunks = [new Uint8Array(10), new Uint8Array(9_000_000), new Uint8Array(300_000)];
    const store = await storeAt((request, response) => {
      if (request.url!.endsWith('denied')) return void response.writeHead(403).end();
      let bytes = 0;
      request.on('data', (chunk: Buffer) => (bytes += chunk.length));
      request.on('end', () => response.writeHead(200, { etag: String(bytes) }).end());
    });
    await expect(store.put('denied', chunks)).rejects.toThrow(/403/);
    expect(await store.put('a', chunks)).toBe('9300010');
  });

  test('does not reuse the connection of a rejected write, which MinIO closes unannounced', async () => {
    const closing = new Set<unknown>();
    const mock = s3Mock();
    const store = await storeAt((request, response) => {
      const { socket } = request;
      if (closing.has(socket)) return void socket.destroy();
      response.on('finish', () => response.statusCode === 412 && closing.add(socket));
      mock(request, response);
    });
    await probeStore(store, 'cluster', 1);
    expect(closing.size).toBe(2);
  });

  test('passes the startup check on a server that throttles every other write', async () => {
    let puts = 0;
    const faultOf = (method: string) =>
      method === 'PUT' && ++puts % 2 === 0 ? ([429, ''] as const) : undefined;
    await probeStore(await storeAt(s3Mock({ faultOf })), 'cluster', 1);
    expect(puts).toBeGreaterThan(5);
  });

  test('updates objects on a server that takes an ETag only without its quotes', async () => {
    const objects = new Map<string, Uint8Array>();
    const server = s3Mock({ ifMatch: 'bare' }, objects);
    await probeStore(await storeAt(server), 'cluster', 1);
    expect(objects.size).toBe(0);
    // A broker that has restarted skips the startup check.
    const store = await storeAt(server);
    const ifMatch = (await store.put('head', [Uint8Array.of(1)]))!;
    expect(await store.put('head', [Uint8Array.of(2)], { ifMatch })).toBeDefined();
    expect(await store.put('head', [Uint8Array.of(3)], { ifMatch })).toBeUndefined();
  });

  const NO_DECRYPT =
    '<Code>AccessDenied</Code><Message>KEYID is not authorized to perform: kms:Decrypt</Message>';
  test.each<[Quirks, RegExp]>([
    [{ ifMatch: 'never' }, /rejects a conditional write whose condition holds/],
    [{ ifMatch: 'bare is ignored' }, /ignores conditional writes/],
    [{ listsNothing: true }, /does not list a new object/],
    [
      {
        faultOf: (method, key) =>
          method === 'GET' && key.includes('probe') ? [403, NO_DECRYPT] : undefined,
      },
      /\(AccessDenied: \*\*\* is not authorized to perform: kms:Decrypt\); allow the keys kms:Decrypt$/,
    ],
  ])(
    'fails the startup check on a server that could not hold an archive (%j)',
    async (quirks, reason) => {
      const check = probeStore(await storeAt(s3Mock(quirks)), 'cluster', 1);
      await expect(check).rejects.toThrow(reason);
      await expect(check).rejects.toBeInstanceOf(StoreMisconfigured);
    },
  );

  test.each([
    [{}, 'https://bucket.s3.us-east-1.amazonaws.com'],
    [{ AWS_DEFAULT_REGION: 'eu-west-1' }, 'https://bucket.s3.eu-west-1.amazonaws.com'],
    [
      { AWS_REGION: 'eu-west-2', AWS_DEFAULT_REGION: 'eu-west-1' },
      'https://bucket.s3.eu-west-2.amazonaws.com',
    ],
    [{ AWS_ENDPOINT_URL: 'https://all.test' }, 'https://all.test/bucket'],
    [
      { AWS_ENDPOINT_URL: 'https://all.test', AWS_ENDPOINT_URL_S3: 'https://s3.test/' },
      'https://s3.test/bucket',
    ],
    [{ AWS_ENDPOINT_URL: 'https://{bucket}.all.test' }, 'https://bucket.all.test'],
  ])('derives the address of the bucket from %j, without connecting', (environment, bucketUrl) => {
    expect(openObjectStore({ url: 's3://bucket' }, environment)).toMatchObject({ bucketUrl });
    const own = openObjectStore({ url: 's3://bucket', endpoint: 'https://own.test' }, environment);
    expect(own).toMatchObject({ bucketUrl: 'https://own.test/bucket' });
  });

  test('uses the proxy of NODE_USE_ENV_PROXY, if Node supports that variable', async () => {
    const originOf = async (name: string): Promise<string> =>
      new URL((await storeAt((_, response) => response.end(name))).bucketUrl).origin;
    const [endpoint, proxy] = [await originOf('direct'), await originOf('proxy')];
    const factory = new URL('../../src/nodejs/object-stores/store-factory.ts', import.meta.url);
    const script = `
        const { openObjectStore } = await import(${JSON.stringify(factory)});
        const store = openObjectStore({ url: 's3://bucket', endpoint: '${endpoint}' }, process.env);
        process.stdout.write((await store.get('a')).bytes);
        store.close();`;
    const keys = { AWS_ACCESS_KEY_ID: 'a', AWS_SECRET_ACCESS_KEY: 'b' };
    const env = { ...keys, AWS_EC2_METADATA_DISABLED: 'true', HTTP_PROXY: proxy };
    const read = async (more = {}): Promise<string> => {
      const args = ['--input-type=module', '-e', script];
      const options = { env: { ...env, ...more } };
      return (await promisify(execFile)(process.execPath, args, options)).stdout;
    };
    const isSupported = process.allowedNodeEnvironmentFlags.has('--use-env-proxy');
    expect(await read()).toBe('direct');
    expect(await read({ NODE_USE_ENV_PROXY: '1' })).toBe(isSupported ? 'proxy' : 'direct');
  });

  test('lets a purge finish on a server that fails every third request, but not without permission', async () => {
    let [requests, isDenied] = [0, false];
    const objects = new Map(Array.from({ length: 6 }, (_, n) => [`c/t/0/${n}`, new Uint8Array()]));
    const faultOf = () => {
      if (isDenied) return [403, '<Code>AccessDenied</Code>'] as const;
      return requests++ % 3 === 0 ? ([503, '<Code>SlowDown</Code>'] as const) : undefined;
    };
    const { origin: endpoint } = new URL((await storeAt(s3Mock({ faultOf }, objects))).bucketUrl);
    const credentialsFile = join(directory, 'keys');
    writeFileSync(credentialsFile, 'aws_access_key_id = a\naws_secret_access_key = b\n');
    const purge = async (store: ObjectStore): Promise<void> => {
      await purgeTopic(store, 'c', { topicId: 't', partitionCount: 1 });
      isDenied = true;
      await store.delete('other');
    };
    const location = { from: 's3://bucket', endpoint, credentialsFile };
    await expect(withStore(location, purge, { mayDelete: true })).rejects.toThrow(/status 403/);
    expect(objects.size).toBe(0);
  });

  test('meets a bucket policy that requires encryption headers, and otherwise names the setting', async () => {
    const policy: RequestListener = ({ headers }, response) => {
      const name = 'x-amz-server-side-encryption';
      const isAllowed =
        headers[name] === 'aws:kms' &&
        headers[`${name}-aws-kms-key-id`] === 'alias/k' &&
        headers.authorization!.includes(name);
      if (isAllowed) response.writeHead(200, { etag: 'e' }).end();
      else response.writeHead(403).end('<Error><Code>AccessDenied</Code></Error>');
    };
    await expect((await storeAt(policy)).put('a', [])).rejects.toThrow(/remote.storage.encryption/);
    const store = await storeAt(policy, undefined, { encryption: 'aws:kms', kmsKeyId: 'alias/k' });
    expect(await store.put('a', [])).toBe('e');
    const settings = { 'remote.storage.kms.key.id': 'alias/k' };
    expect(() => resolveBrokerConfig([{ origin: 'test', settings }])).toThrow(
      /requires remote.storage.encryption/,
    );
  });

  test("signs with the server's time after RequestTimeTooSkewed, and retries only once", async () => {
    let [requests, acceptedYear] = [0, '2001'];
    const store = await storeAt(({ headers }, response) => {
      requests += 1;
      response.setHeader('date', 'Fri, 01 Jun 2001 00:00:00 GMT');
      if (String(headers['x-amz-date']).startsWith(acceptedYear)) response.end('x');
      else response.writeHead(403).end('<Error><Code>RequestTimeTooSkewed</Code></Error>');
    });
    await store.get('a');
    await store.get('a');
    expect(requests).toBe(3);
    acceptedYear = '1999';
    await expect(store.get('a')).rejects.toThrow(/correct the clock/);
    expect(requests).toBe(5);
  });

  test('gives up on a server that always responds with 429', async () => {
    const store = await storeAt((_, response) =>
      response.writeHead(429, { 'retry-after': '0' }).end(),
    );
    await expect(store.get('a')).rejects.toThrow(/status 429/);
  });

  test('does not mistake a missing bucket for a missing object, and keeps the access key out of the error', async () => {
    const body = '<Error><Code>NoSuchBucket</Code><AWSAccessKeyId>KEYID</AWSAccessKeyId></Error>';
    const store = await storeAt((_, response) => response.writeHead(404).end(body));
    await expect(store.get('a')).rejects.toThrow(/^(?!.*KEYID).*NoSuchBucket/);
  });

  test('continues a listing past an empty page, and rejects a page whose XML is incomplete', async () => {
    const pages = [
      '<IsTruncated>true</IsTruncated><NextContinuationToken>t</NextContinuationToken></ListBucketResult>',
      '<IsTruncated>false</IsTruncated><Contents><Key>a&amp;b</Key></Contents></ListBucketResult>',
      '<IsTruncated>false</IsTruncated><Contents><Key>a</Key></Contents>',
    ];
    const store = await storeAt((_, response) => response.end(pages.shift()));
    expect(await store.list('')).toEqual(['a&b']);
    await expect(store.list('')).rejects.toThrow(/incomplete/);
  });

  test('reads its credentials from the default profile of a credentials file', async () => {
    const file = join(directory, 'credentials');
    writeFileSync(
      file,
      '[default]\naws_access_key_id = a\naws_secret_access_key=b\n[other]\naws_access_key_id = c\n',
    );
    expect(await credentialsFrom(file, {})()).toEqual({ accessKeyId: 'a', secretAccessKey: 'b' });
  });

  test.each([
    ['remote.storage.url', 's3://key:hunter2@bucket'],
    ['remote.storage.endpoint', 'https://key:hunter2@host'],
  ])(
    'rejects a URL setting (here %s) that contains a password, and keeps the password out of the error',
    (name, value) => {
      const resolve = () => resolveBrokerConfig([{ origin: 'test', settings: { [name]: value } }]);
      expect(resolve).toThrow(/^(?!.*hunter2).*is not an address/);
    },
  );
});
