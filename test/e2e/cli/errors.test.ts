/**
 * Goal: every user error results in one sentence, a next step, exit code 1, and no stack trace.
 * Method: runs the CLI against a cluster of real processes and compares all of standard error.
 */
import { removeSync } from 'fs-extra/esm';
import { spawnSync } from 'node:child_process';
import { chmodSync, closeSync, mkdirSync, mkdtempSync, openSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { builtCommand } from '../../support/built-command.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { freePorts, HOST } from '../../support/free-ports.ts';
import { flotilla } from '../../support/run-command.ts';
import { brokersOf } from '../cluster/text-round-trip.ts';

describe('the CLI reports a one-sentence error for', () => {
  let cluster: ClusterProcesses;
  let directory: string;

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'flotilla-refusals-'));
    cluster = await ClusterProcesses.start();
    await cluster.createTopic('known', 3);
  });

  afterAll(async () => {
    removeSync(directory);
    await cluster.stop();
  });

  async function refused(...args: string[]): Promise<string> {
    const { code, stderr } = await flotilla(args, { input: 'a\n', env: brokersOf(cluster) });
    expect(code).toBe(1);
    expect(stderr).not.toContain('    at ');
    return stderr;
  }

  function configFile(name: string, text: string): string {
    const path = join(directory, `${name}.yaml`);
    writeFileSync(path, text);
    return path;
  }

  test('a `produce` command whose standard input is a directory', async () => {
    const input = openSync(directory, 'r');
    const { status, stderr } = spawnSync(
      process.execPath,
      [await builtCommand(), 'produce', 'known'],
      { stdio: [input, 'pipe', 'pipe'], env: { ...process.env, ...brokersOf(cluster) } },
    );
    closeSync(input);
    expect([status, String(stderr)]).toEqual([
      1,
      'Error: Standard input is a directory.\nNext: name a file in it, such as < data.txt\n',
    ]);
  });

  test('an internal topic that does not exist yet, which nobody can create by hand', async () => {
    expect(await refused('topic', 'reassign', '__transaction_state', '--to', '0:1,2,3')).toBe(
      'Error: There is no topic "__transaction_state" yet; the brokers create it for the first transactional producer.\nNext: list the topics with: npx flotilla topic list\n',
    );
  });

  test('an unknown topic or partition', async () => {
    const unknown =
      'Error: There is no topic "nowhere".\nNext: create it with: npx flotilla topic create nowhere\n';
    expect(await refused('produce', 'nowhere')).toBe(unknown);
    expect(await refused('consume', 'nowhere', '-e')).toBe(unknown);
    const misspelt =
      'Error: There is no topic "konwn"; the nearest name is known.\nNext: list the topics with: npx flotilla topic list\n';
    for (const command of ['produce', 'consume', 'topic describe', 'topic delete']) {
      expect(await refused(...command.split(' '), 'konwn')).toBe(misspelt);
    }
    expect(await refused('raft', 'describe', 'konwn/0')).toBe(misspelt);
    expect(await refused('partition', 'transfer-leadership', 'konwn', '-p', '0:1')).toBe(misspelt);
    expect(await refused('bench', 'produce', 'konwn')).toBe(misspelt);
    expect(await refused('raft', 'describe', 'known/7')).toContain('has no partition 7.');
    expect(await refused('consume', 'known', '-e', '-p', '7')).toBe(
      'Error: Topic "known" has no partition 7.\nNext: list its partitions with: npx flotilla topic describe known\n',
    );
  });

  test.each([
    { name: '..', fault: 'The topic name ".." is not allowed, because it refers to a directory.' },
    {
      name: 'a/b',
      fault: 'The topic name "a/b" may contain only ASCII letters, digits, ".", "_" and "-".',
    },
    { name: '', fault: 'The topic name "" is empty.' },
    { name: 'x'.repeat(250), fault: 'has 250 characters; the maximum is 249.' },
    { name: 'known', fault: 'The topic known already exists.' },
    {
      name: '__consumer_offsets',
      fault: 'The topic name __consumer_offsets is reserved for the broker.',
    },
  ])(
    'an attempt to create a topic with an invalid, reserved or existing name ("$name")',
    async ({ name, fault }) => {
      expect(await refused('topic', 'create', name)).toContain(fault);
    },
  );

  test('an attempt to create an existing topic with more partitions', async () => {
    expect(await refused('topic', 'create', 'known', '--partitions', '40')).toContain(
      'npx flotilla topic add-partitions known --to 40',
    );
  });

  test('numeric arguments that are out of range', async () => {
    expect(await refused('topic', 'create', 'huge', '--partitions', '100000')).toBe(
      'Error: A topic can have at most 1000 partitions (topic.partitions.max), not 100000.\n',
    );
    expect(await refused('topic', 'create', 'wide', '--replication-factor', '4')).toContain(
      'Error: The replication factor is 4, but there are 3 brokers;',
    );
    expect(await refused('consume', 'known', '-p', '-1')).toContain(
      'Error: "-1" is not a valid value for -p, --partition <n>: it must be a whole number, 0 or more.',
    );
    expect(await refused('consume', 'known', '-e', '-p', '0', '-o', '5')).toContain(
      'has offsets from 0 up to but not including 0; 5 is out of range.',
    );
  });

  test('a configuration with an unknown setting, and suggests the closest name', async () => {
    const broker = configFile('unknown-key', 'http.prot: 8081\n');
    expect(await refused('broker', 'start', '--config', broker)).toBe(
      `Error: http.prot (${broker}:1) is not a setting; the nearest name is http.port.\n`,
    );
    const topic = ['topic', 'create', 'other', '--config', 'retention.msx=1'];
    expect(await refused(...topic)).toContain(
      'Error: "retention.msx" is not a topic config; the nearest name is retention.ms.\n',
    );
  });

  test('a directory that is absent, not formatted, or in use', async () => {
    const absent = join(directory, 'absent');
    expect(
      await refused('broker', 'start', '--config', configFile('absent', `data.dir: ${absent}\n`)),
    ).toContain(`Error: There is no data directory ${absent}.`);
    const empty = join(directory, 'empty');
    mkdirSync(empty);
    expect(
      await refused('broker', 'start', '--config', configFile('empty', `data.dir: ${empty}\n`)),
    ).toBe(
      `Error: ${empty} is not formatted.\nNext: format it with: npx flotilla broker format --data ${empty} ...\n`,
    );
    expect(await refused('broker', 'stop', '--data', empty)).toContain('with --data or --config');
    const { configPath, dataPath } = cluster.place(1);
    expect(await refused('broker', 'start', '--config', configPath)).toContain(
      `Error: ${dataPath} is in use (process ${cluster.pidOf(1)} holds the lock`,
    );
    expect(await refused('dev', '--data', dataPath, '--http-port', '0')).toMatch(/^Error: /);
  });

  test('a directory that is not writable, or is not a directory', async () => {
    const readOnly = join(directory, 'read-only');
    mkdirSync(readOnly);
    chmodSync(readOnly, 0o555);
    // Root can write anywhere, so use a path that cannot be created at all.
    const unwritable = process.getuid?.() === 0 ? '/proc/flotilla' : join(readOnly, 'data');
    expect(await refused('dev', '--data', unwritable)).toMatch(
      /^Error: The data directory \S+ cannot be created or written to by this user \(\w+\)\.\nNext: .*--data DIRECTORY\n$/,
    );
    expect(await refused('dev', '--data', configFile('file', ''))).toMatch(
      /^Error: The data directory \S+ is not a directory\.\nNext: /,
    );
  });

  test('a port that another program is using', async () => {
    const [httpPort = 0, peerPort = 0] = await freePorts(2);
    const other = createServer();
    await new Promise<void>((resolve) => other.listen(httpPort, HOST, resolve));
    try {
      const data = join(directory, 'dev');
      const args = ['dev', '--data', data, '--http-port', String(httpPort)];
      expect(await refused(...args)).toMatch(
        /^Error: Port \d+ on 127\.0\.0\.1, for clients of broker 1, is in use by another program\.\nNext: /,
      );
      const formatted = join(directory, 'formatted');
      const voters = `1@${HOST}:${peerPort}:${cluster.clusterId}`;
      const ids = ['--cluster-id', cluster.clusterId, '--node-id', '1', '--voters', voters];
      await flotilla(['broker', 'format', ...ids, '--data', formatted]);
      const settings = `data.dir: ${formatted}\nhttp.port: ${httpPort}\npeer.port: ${peerPort}\n`;
      expect(await refused('broker', 'start', '--config', configFile('port', settings))).toBe(
        `Error: Another program is already listening on ${HOST}:${httpPort}; set another http.port.\n`,
      );
    } finally {
      other.close();
    }
  });

  test('a broker address that is the Kafka port', async () => {
    const [address = ''] = cluster.kafkaAddresses;
    expect(await refused('topic', 'list', '--broker', address)).toBe(
      `Error: ${address} is a port for Kafka clients; this command needs the port for WebSockets and HTTP.\nNext: use http.port of the broker (8081 with "flotilla dev"): --broker ws://HOST:PORT\n`,
    );
  });

  test('a port that "flotilla dev" would assign to two different listeners', async () => {
    const dev = ['dev', '--data', join(directory, 'twice')];
    expect(await refused(...dev, '--http-port', '21081', '--peer-port', '21082')).toBe(
      'Error: Port 21082 is assigned twice, for the peers of broker 1 and for clients of broker 2.\nNext: choose others with: npx flotilla dev --http-port PORT\n',
    );
  });

  test('an address where no broker is running', async () => {
    const [port] = await freePorts(1);
    expect(await refused('topic', 'list', '--broker', `ws://${HOST}:${port}`)).toBe(
      `Error: No broker is responding at ws://${HOST}:${port}.\nNext: check that the broker is running, and use its HTTP port (8081 with "flotilla dev").\n`,
    );
  });
});
