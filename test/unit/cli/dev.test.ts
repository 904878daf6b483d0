// Goal: the files of `flotilla dev` persist across runs, and every startup problem gives a clear
// error. Method: real files, ports and sockets in a temporary directory.
import { ensureDirSync, removeSync } from 'fs-extra/esm';
import {
  chownSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { resolveBrokerUrls } from '../../../src/cli/connect/broker-urls.ts';
import { BrokerProcess } from '../../../src/cli/broker/broker-process.ts';
import { CliError } from '../../../src/cli/cli-error.ts';
import {
  makeCluster,
  readCluster,
  writeCluster,
  type DevCluster,
} from '../../../src/cli/dev/broker-list-file.ts';
import {
  sendControlRequest,
  controlPath,
  serveControl,
} from '../../../src/cli/dev/control-socket.ts';
import { DevBrokers } from '../../../src/cli/dev/dev-brokers.ts';
import { makeDataDirectory, nodeOf, shortPath } from '../../../src/cli/dev/layout.ts';
import { ProgressTimeout } from '../../../src/cli/dev/progress-timeout.ts';
import { assertPortsFree } from '../../../src/cli/assert-ports-free.ts';
import { runDev } from '../../../src/cli/dev/run-local-cluster.ts';
import {
  readRunningDev,
  removeRunningDev,
  writeRunningDev,
} from '../../../src/cli/dev/discovery-file.ts';
import { parseBrokerConfig } from '../../../src/config/broker-config.ts';
import { mayConnect } from '../../../src/gateway/access/allowed-origins.ts';
import { writeBrokerConfig } from '../../../src/cli/dev/broker-settings.ts';

let directory: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'flotilla-cli-'));
});

afterEach(() => {
  removeSync(directory);
});

test('the broker ids and peer ports of a dev cluster are saved and read back unchanged', () => {
  expect(readCluster(directory)).toBeUndefined();
  const cluster = makeCluster(3, 9081);
  expect(cluster.brokers.map((broker) => broker.peerPort)).toEqual([9081, 9082, 9083]);
  expect(new Set(cluster.brokers.map((broker) => broker.directoryId)).size).toBe(3);
  writeCluster(directory, cluster);
  expect(readCluster(directory)).toEqual(cluster);
});

test('dev brokers accept browser connections from localhost origins on any port, and reject all other origins', () => {
  const layout = { directory, httpPort: 8081, kafkaPort: 9092 };
  const node = nodeOf(layout, makeCluster(1, 9081).brokers[0]!);
  mkdirSync(dirname(node.configPath), { recursive: true });
  writeBrokerConfig(node, 1, '');
  const { allowedOrigins } = parseBrokerConfig(readFileSync(node.configPath, 'utf8'), 'dev');
  const policy = { allowedOrigins, host: '127.0.0.1' };
  const may = (origin: string) => mayConnect(policy, origin, 'localhost:8081');
  for (const origin of ['http://localhost:5173', 'https://localhost:3000', 'http://127.0.0.1:80']) {
    expect(may(origin)).toBe(true);
  }
  for (const origin of ['http://evil.example', 'http://localhost.evil.example:5173', 'null']) {
    expect(may(origin)).toBe(false);
  }
});

test.each(['', '{', '[]', '{"formatVersion":2}', '{"formatVersion":1,"clusterId":"a"}'])(
  'a damaged cluster file (%j) is rejected with a clear error',
  (text) => {
    writeFileSync(join(directory, 'cluster.json'), text);
    expect(() => readCluster(directory)).toThrow('is damaged or was written by another version');
  },
);

test('a running dev cluster is found only while its process is alive', () => {
  const brokers = [{ nodeId: 1, url: 'ws://127.0.0.1:8081' }];
  writeRunningDev(directory, { pid: process.pid, controlPath: '/x', brokers });
  expect(readRunningDev(directory)?.brokers).toEqual(brokers);
  // Simulate a dead process by using a pid that is too large to exist.
  writeRunningDev(directory, { pid: 2 ** 30, controlPath: '/x', brokers });
  expect(readRunningDev(directory)).toBeUndefined();
  removeRunningDev(directory);
  expect(readRunningDev(directory)).toBeUndefined();
});

test.each([
  'ws://collector.example.org:8081',
  'ws://127.0.0.1:1@collector.example.org:8081',
  'ws://127.0.0.1.example.org:8081',
])(
  'dev.json is ignored if it lists a broker URL that could make the CLI send credentials to another machine (%s)',
  (url) => {
    const brokers = [{ nodeId: 1, url: 'ws://127.0.0.1:8081' }];
    const running = { pid: process.pid, controlPath: '/x' };
    writeRunningDev(directory, { ...running, brokers: [...brokers, { nodeId: 2, url }] });
    expect(readRunningDev(directory)).toBeUndefined();
  },
);

test.runIf(process.getuid?.() === 0)('a dev.json owned by another user is ignored', () => {
  const brokers = [{ nodeId: 1, url: 'ws://127.0.0.1:8081' }];
  writeRunningDev(directory, { pid: process.pid, controlPath: '/x', brokers });
  chownSync(join(directory, 'dev.json'), 65_534, 65_534);
  expect(readRunningDev(directory)).toBeUndefined();
});

test('the error for a port that is in use says what the port is needed for', async () => {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as { port: number };
  const wanted = [{ port, use: 'clients of broker 1', remedy: 'choose another.' }];
  await expect(assertPortsFree('127.0.0.1', wanted)).rejects.toThrow(
    `Port ${port} on 127.0.0.1, for clients of broker 1, is in use by another program.`,
  );
  await new Promise((resolve) => server.close(resolve));
  await assertPortsFree('127.0.0.1', wanted);
});

test('a data directory that cannot be created gives a clear error', () => {
  const file = join(directory, 'file');
  writeFileSync(file, '');
  expect(() => makeDataDirectory(file)).toThrow('is not a directory');
  expect(() => makeDataDirectory(join(file, 'below'))).toThrow('is not a directory');
  makeDataDirectory(join(directory, 'a', 'b'));
  makeDataDirectory(join(directory, 'a', 'b'));
});

test('a log path is shown as relative only if it is inside the working directory', () => {
  expect(shortPath('/work/.flotilla/broker-1/broker.log', '/work')).toBe(
    '.flotilla/broker-1/broker.log',
  );
  expect(shortPath('/tmp/data/broker-1/broker.log', '/work')).toBe('/tmp/data/broker-1/broker.log');
});

test('the control socket of a dev cluster returns the result of a broker restart request, or its error', async () => {
  const path = controlPath(directory);
  const control = await serveControl(path, async (nodeId) => {
    if (nodeId === 9) throw new CliError('There is no broker 9.', 'choose another.');
    return `Broker ${nodeId} runs again.`;
  });
  try {
    expect(await sendControlRequest(path, { command: 'restart', nodeId: 2 })).toBe(
      'Broker 2 runs again.',
    );
    const refused = sendControlRequest(path, { command: 'restart', nodeId: 9 });
    await expect(refused).rejects.toMatchObject({
      message: 'There is no broker 9.',
      next: 'choose another.',
    });
  } finally {
    control.close();
  }
  await expect(sendControlRequest(path, { command: 'restart', nodeId: 1 })).rejects.toThrow(
    'The running "flotilla dev" does not respond.',
  );
});

test('the control socket of a dev cluster is placed in the temporary directory if its usual path would be too long', () => {
  const deep = join(directory, 'x'.repeat(100));
  mkdirSync(deep);
  expect(controlPath(deep).startsWith(tmpdir())).toBe(true);
  expect(controlPath(deep).length).toBeLessThan(100);
});

test.runIf(process.platform === 'linux')(
  'a data directory under /proc is rejected with an error that says it cannot be created',
  () => {
    expect(() => makeDataDirectory('/proc/flotilla')).toThrow('cannot be created or written to');
  },
);

test('out-of-range ports are rejected before anything is started', async () => {
  const options = { data: directory, httpPort: 65_535 };
  await expect(
    runDev({ ...options, format: 'text' }, new AbortController().signal),
  ).rejects.toThrow(
    'Port 66535, for the peers of broker 1, is above 65535, the highest possible port.',
  );
});

test.skipIf(process.platform === 'win32')(
  'a lock whose pid may have been reused comes with the advice to remove it',
  async () => {
    mkdirSync(join(directory, 'dev.lock'));
    writeFileSync(join(directory, `dev.lock/${process.ppid}.unknown.1`), '');
    const options = { data: directory, httpPort: 65_535, format: 'text' } as const;
    await expect(runDev(options, new AbortController().signal)).rejects.toMatchObject({
      message: expect.stringContaining(`Process ${process.ppid} seems to be using`),
      next: expect.stringMatching(/remove the directory .*dev\.lock/),
    });
  },
);

test('a dev broker whose data directory was deleted is not started again, because it would have lost the records that it acknowledged', async () => {
  const cluster: DevCluster = { ...makeCluster(3, 9081), isFormed: true };
  const told: string[] = [];
  const brokers = new DevBrokers({
    layout: { directory, httpPort: 8081, kafkaPort: 9092 },
    cluster,
    isVerbose: false,
    logOutput: process.stdout,
    printNotice: (line) => told.push(line),
    dataOption: '',
  });
  for (const { configPath } of brokers.nodes) ensureDirSync(dirname(configPath));
  await brokers.start();
  expect(told).toHaveLength(3);
  expect(told[2]).toContain(
    `Broker 3 was not started: ${join(directory, 'broker-3/data')} is gone`,
  );
  const { signal } = new AbortController();
  await expect(brokers.untilReady(signal)).rejects.toThrow('Too few brokers started: 0 of 3');
  await expect(brokers.restart(2)).rejects.toThrow('would forget what it has acknowledged');
  await brokers.stop();
});

test('without --config, a restart keeps the edits to the settings of that broker', async () => {
  using _ = vi.spyOn(BrokerProcess.prototype, 'start').mockResolvedValue(true);
  const brokers = new DevBrokers({
    layout: { directory, httpPort: 8081, kafkaPort: 9092 },
    cluster: makeCluster(1, 9081),
    isVerbose: false,
    logOutput: process.stdout,
    printNotice: () => undefined,
    dataOption: '',
  });
  const { configPath, dataPath } = brokers.nodes[0]!;
  ensureDirSync(dataPath);
  writeFileSync(join(dataPath, 'meta.properties'), '');
  writeFileSync(configPath, 'log.level: debug\n');
  await brokers.restart(1);
  expect(readFileSync(configPath, 'utf8')).toBe('log.level: debug\n');
  await brokers.stop();
});

test('the startup of a dev cluster does not time out as long as the number of partitions with a leader keeps increasing', () => {
  const timeout = new ProgressTimeout(30, 0);
  for (let partitions = 1; partitions < 10; partitions += 1) {
    expect(timeout.hasExpired(partitions * 20)).toBe(false);
    expect(timeout.recordProgress(partitions, partitions * 20)).toBe(true);
  }
  expect(timeout.recordProgress(9, 200)).toBe(false);
  expect([timeout.hasExpired(210), timeout.hasExpired(211)]).toEqual([false, true]);
});

test('FLOTILLA_BROKERS is validated like --broker', () => {
  vi.stubEnv('FLOTILLA_BROKERS', '127.0.0.1:1,http://b:2');
  expect(resolveBrokerUrls({}).urls).toEqual(['ws://127.0.0.1:1', 'ws://b:2']);
  vi.stubEnv('FLOTILLA_BROKERS', '::::');
  expect(() => resolveBrokerUrls({})).toThrow('FLOTILLA_BROKERS is "::::", which does not look');
  vi.unstubAllEnvs();
});

test.each([
  ['num.partitions: 2\nnum.partition: 3\n', /num\.partition \(.*dev\.yaml:2\)/],
  ['num.partitions: many\n', /num\.partitions \(.*dev\.yaml:1\)/],
  ['http.host: localhost\nnode.id: 7\n', /dev\.yaml sets node\.id, http\.host, but/],
])('an invalid --config file (%j) is rejected before anything is created', async (text, error) => {
  const [config, data] = [join(directory, 'dev.yaml'), join(directory, 'data')];
  writeFileSync(config, text);
  // With this port, no broker could start even if the file were accepted.
  const options = { data, config, httpPort: 65_535 };
  await expect(
    runDev({ ...options, format: 'text' }, new AbortController().signal),
  ).rejects.toThrow(error);
  expect(existsSync(data)).toBe(false);
});

test.each([[[]], [[{ name: 'demo' }]]])(
  'a demo topic that is deleted during the start is not created again (%j)',
  async (atFirst) => {
    const brokers = new DevBrokers({
      layout: { directory, httpPort: 8081, kafkaPort: 9092 },
      cluster: makeCluster(1, 9081),
      isVerbose: false,
      logOutput: process.stdout,
      printNotice: () => undefined,
      dataOption: '',
    });
    const lists = [atFirst, []];
    let created = 0;
    const broker = {
      describeTopics: async () => lists.shift(),
      createTopic: async () => (created += 1),
    };
    vi.spyOn(brokers.client, 'use').mockImplementation((call) => call(broker as never));
    await brokers['tryTopics']();
    expect(await brokers['tryTopics']()).toEqual([]);
    expect(created).toBe(1 - atFirst.length);
  },
);
