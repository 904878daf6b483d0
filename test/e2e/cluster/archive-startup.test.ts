// Goal: a broker fails to start if its newly configured archive is misconfigured, but not if the
// object store is temporarily unavailable. Once the broker has used the archive, a failing bucket
// does not prevent a restart.
// Method: a real broker in this process, and a scripted S3 server on loopback.
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { formatBroker } from '../../../src/cli/broker/format-data-directory.ts';
import { newId } from '../../../src/cli/generate-kafka-uuid.ts';
import { resolveBrokerConfig } from '../../../src/config/broker-config.ts';
import { NodeDisk } from '../../../src/nodejs/node-disk.ts';
import { startBroker } from '../../../src/server/start-broker.ts';
import { isUnused } from '../../../src/storage/meta-properties.ts';
import { freePorts, HOST } from '../../support/free-ports.ts';
import { s3Mock } from '../../support/s3-mock.ts';

async function formattedBroker() {
  const directory = mkdtempSync(join(tmpdir(), 'flotilla-archive-startup-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const [data, [port]] = [join(directory, 'data'), await freePorts(1)];
  const voters = [{ nodeId: 1, host: HOST, port: port!, directoryId: newId() }];
  await formatBroker(data, { clusterId: newId(), nodeId: 1, voters });
  const startAndStop = async (archive: Record<string, string>): Promise<void> => {
    const ports = { 'peer.port': port!, 'http.port': 0, 'kafka.port': 0 };
    const settings = {
      'data.dir': data,
      'log.level': 'error',
      'disk.reserve.bytes': 0,
      ...ports,
      ...archive,
    };
    const config = resolveBrokerConfig([{ origin: 'test', settings }]);
    await (await startBroker(config, (reason) => expect.fail(reason))).stop();
  };
  return { directory, data, startAndStop };
}

async function settingsForServer(directory: string, listener: RequestListener) {
  const server = createServer(listener);
  await new Promise<void>((listening) => server.listen(0, HOST, listening));
  onTestFinished(() => server.close().closeAllConnections());
  const credentials = join(directory, 'credentials');
  writeFileSync(credentials, 'aws_access_key_id = id\naws_secret_access_key = secret\n');
  return {
    'remote.storage.url': 's3://bucket',
    'remote.storage.endpoint': `http://${HOST}:${(server.address() as AddressInfo).port}`,
    'remote.storage.credentials.location': credentials,
  };
}

function failWith(status: number, code: string): RequestListener {
  return (_, response) => response.writeHead(status).end(`<Error><Code>${code}</Code></Error>`);
}

test.each([
  ['the bucket does not exist', failWith(404, 'NoSuchBucket'), /create the bucket/],
  [
    'the credentials are wrong',
    failWith(403, 'SignatureDoesNotMatch'),
    /check the secret access key/,
  ],
  [
    'the server ignores the preconditions of conditional writes',
    s3Mock({ ifMatch: 'always' }),
    /ignores conditional writes/,
  ],
])(
  'a broker refuses to start if its newly configured remote storage is unusable (for example, %s)',
  async (_, listener, message) => {
    const { directory, data, startAndStop } = await formattedBroker();
    await expect(startAndStop(await settingsForServer(directory, listener))).rejects.toThrow(
      message,
    );
    expect(await isUnused(new NodeDisk(), data)).toBe(true);
  },
);

test('a broker refuses to start if remote.storage.url points to the archive of another cluster', async () => {
  const { directory, startAndStop } = await formattedBroker();
  const folder = join(directory, 'other-cluster');
  mkdirSync(folder);
  writeFileSync(join(folder, 'owner'), 'a token');
  await expect(startAndStop({ 'remote.storage.url': pathToFileURL(folder).href })).rejects.toThrow(
    /the archive of another cluster/,
  );
  expect(readdirSync(folder)).toEqual(['owner']);
});

test('a broker starts even if the server of its newly configured remote storage is unavailable', async () => {
  const { directory, startAndStop } = await formattedBroker();
  await startAndStop(await settingsForServer(directory, failWith(503, 'SlowDown')));
});

test('a broker can still restart when the remote storage that it has already used becomes unusable', async () => {
  const { directory, startAndStop } = await formattedBroker();
  const bucket = join(directory, 'bucket');
  const settings = { 'remote.storage.url': pathToFileURL(bucket).href };
  await startAndStop(settings);
  rmSync(bucket, { recursive: true, force: true, maxRetries: 5 });
  writeFileSync(bucket, 'not a directory');
  await startAndStop(settings);
  await expect(
    startAndStop({ 'remote.storage.url': `${settings['remote.storage.url']}/new` }),
  ).rejects.toThrow(/cannot be used/);
});
