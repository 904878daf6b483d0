/** Real S3 servers on loopback, with static keys and without telemetry. */
import { AwsV4Signer } from 'aws4fetch';
import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePorts, HOST } from './free-ports.ts';

export const INSTALL_MINIO =
  'micromamba create -p ./minio -c conda-forge minio-server, then set MINIO=./minio/bin/minio';
export const SECRET_KEY = 'a-secret-for-tests';
export const INSTALL_SEAWEEDFS =
  'micromamba create -p ./seaweedfs -c conda-forge seaweedfs, then set WEED=./seaweedfs/bin/weed';

export interface S3Server extends AsyncDisposable {
  readonly url: string;
  readonly endpoint: string;
  readonly credentialsFile: string;
}

/** Returns undefined if MinIO is not installed. */
export async function startMinio(directory: string): Promise<S3Server | undefined> {
  const program = process.env['MINIO'] ?? 'minio';
  if (spawnSync(program, ['--version']).status !== 0) return undefined;
  const [port, consolePort] = await freePorts(2);
  const data = join(directory, 'minio');
  mkdirSync(data);
  const addresses = ['--address', `${HOST}:${port}`, '--console-address', `${HOST}:${consolePort}`];
  const child = spawn(
    program,
    ['server', data, ...addresses, '--certs-dir', join(directory, 'certs')],
    {
      stdio: 'ignore',
      env: {
        PATH: process.env['PATH'],
        HOME: directory,
        MINIO_ROOT_USER: 'test',
        MINIO_ROOT_PASSWORD: SECRET_KEY,
        MINIO_UPDATE: 'off',
        MINIO_BROWSER: 'off',
      },
    },
  );
  return withBucket(child, port!, directory);
}

/** Returns undefined if SeaweedFS is not installed. */
export async function startSeaweedFs(directory: string): Promise<S3Server | undefined> {
  const program = process.env['WEED'] ?? 'weed';
  if (spawnSync(program, ['version']).status !== 0) return undefined;
  const [data, config] = [join(directory, 'seaweedfs'), join(directory, 'seaweedfs.json')];
  mkdirSync(data);
  const credentials = [{ accessKey: 'test', secretKey: SECRET_KEY }];
  const actions = ['Admin', 'Read', 'Write', 'List'];
  writeFileSync(config, JSON.stringify({ identities: [{ name: 'test', credentials, actions }] }));
  const names = ['s3', 'master', 'volume', 'filer'].flatMap((one) => [
    `${one}.port`,
    `${one}.port.grpc`,
  ]);
  const ports = await freePorts(names.length);
  const options = {
    ...Object.fromEntries(names.map((name, at) => [name, ports[at]])),
    dir: data,
    ip: HOST,
    'ip.bind': HOST,
    s3: true,
    's3.config': config,
    's3.port.iceberg': 0,
    'master.telemetry': false,
    'master.volumeSizeLimitMB': 1024,
    'volume.max': 32,
  };
  const flags = Object.entries(options).map(([name, value]) => `-${name}=${value}`);
  const env = { PATH: process.env['PATH'], HOME: directory, AWS_EC2_METADATA_DISABLED: 'true' };
  const child = spawn(program, ['server', ...flags], { stdio: 'ignore', cwd: directory, env });
  return withBucket(child, ports[0]!, directory);
}

async function withBucket(child: ChildProcess, port: number, directory: string): Promise<S3Server> {
  const credentialsFile = join(directory, 'credentials');
  writeFileSync(
    credentialsFile,
    `aws_access_key_id = test\naws_secret_access_key = ${SECRET_KEY}\n`,
  );
  const ended = once(child, 'exit');
  const stop = async (): Promise<void> => {
    child.kill('SIGKILL');
    await ended;
  };
  const endpoint = `http://${HOST}:${port}`;
  for (let attempt = 0; attempt < 300 && child.exitCode === null; attempt += 1) {
    const keys = { accessKeyId: 'test', secretAccessKey: SECRET_KEY };
    const signer = new AwsV4Signer({
      ...keys,
      method: 'PUT',
      url: `${endpoint}/flotilla`,
      service: 's3',
      region: 'us-east-1',
    });
    const { url, headers } = await signer.sign();
    const response = await fetch(url, { method: 'PUT', headers }).catch(() => undefined);
    if (response?.ok)
      return { url: 's3://flotilla', endpoint, credentialsFile, [Symbol.asyncDispose]: stop };
    await sleep(200);
  }
  await stop();
  throw new Error('The S3 server did not start.');
}
