// Goal: following docs/operate/three-hosts.md from scratch gives a cluster with TLS, users and permissions,
// which can be restored from a backup as described in docs/operate/backup.md. Method: runs their
// commands in shells. Each host is a directory with its own loopback address.
import { spawn, type ChildProcess } from 'node:child_process';
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { request } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { builtCommand, ROOT } from '../../support/built-command.ts';
import { freePorts } from '../../support/free-ports.ts';
import { eventually } from '../../support/eventually.ts';
import { checkStranger } from '../../support/strangers.ts';

const PORTS = ['8443', '8444', '9093', '9090'];
const root = mkdtempSync(join(tmpdir(), 'flotilla-three-hosts-'));
const brokers: ChildProcess[] = [];
let blocks: string[];
let ports: readonly number[];

beforeAll(async () => {
  ports = await freePorts(PORTS.length);
  const command = await builtCommand();
  const npx = `#!/bin/sh\nshift\nexec '${process.execPath}' '${command}' "$@"\n`;
  writeFileSync(join(root, 'npx'), npx, { mode: 0o755 });
  const page = readFileSync(join(ROOT, 'docs/operate/three-hosts.md'), 'utf8').replaceAll(
    '10.0.0.',
    '127.0.0.',
  );
  blocks = Array.from(page.matchAll(/```sh\n([^]*?)```/g), ([, block]) =>
    PORTS.reduce((text, port, at) => text.replaceAll(port, String(ports[at])), block!),
  );
});
afterAll(async () => {
  for (const broker of brokers) {
    if (broker.pid === undefined || broker.exitCode !== null || broker.signalCode !== null)
      continue;
    const closed = new Promise((resolve) => broker.once('close', resolve));
    process.kill(-broker.pid, 'SIGTERM');
    await closed;
  }
  rmSync(root, { recursive: true });
});

function paste(block: string, host: string): ChildProcess {
  const cwd = join(root, host);
  mkdirSync(cwd, { recursive: true });
  const env = { ...process.env, PATH: `${root}:${process.env.PATH}`, NODE_OPTIONS: '' };
  return spawn('bash', ['-ec', block], {
    cwd,
    env,
    detached: true,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
}

async function outputOf(block: string, host = 'host-1'): Promise<string> {
  const shell = paste(block, host);
  let output = '';
  for (const stream of [shell.stdout!, shell.stderr!]) {
    stream.on('data', (chunk: Buffer) => (output += chunk.toString()));
  }
  const code = await new Promise((resolve) => shell.once('close', resolve));
  return `${output}exit code ${String(code)}`;
}

/**
 * Reads the command `flotilla broker <name>` from docs/operate/backup.md, and replaces its
 * DIRECTORY placeholder with `data`.
 */
function commandForDirectory(name: string): string {
  const page = readFileSync(join(ROOT, 'docs/operate/backup.md'), 'utf8');
  const [, command] = new RegExp(`\`(npx flotilla broker ${name} --data) DIRECTORY\``).exec(page)!;
  return `${command} data`;
}

interface Output {
  text: string;
}

function startBroker(block: string, host: string): Output {
  const broker = paste(block, host);
  const output = { text: '' };
  for (const stream of [broker.stdout!, broker.stderr!]) {
    stream.on('data', (chunk: Buffer) => (output.text += chunk.toString()));
  }
  brokers.push(broker);
  return output;
}

async function areReady(outputs: readonly Output[]): Promise<void> {
  const isReady = ({ text }: Output): string =>
    text.includes('broker-ready') ? 'broker-ready' : text.slice(-2000);
  await eventually(() =>
    outputs.forEach((output) => expect(isReady(output)).toContain('broker-ready')),
  );
}

// macOS has no loopback addresses other than 127.0.0.1.
const itOnLinux = it.runIf(process.platform === 'linux');

itOnLinux(
  'the commands in the three-host guide set up a remotely reachable cluster from scratch',
  async () => {
    const [certificates, start, administer, use, ...others] = blocks;
    expect(others).toEqual([]);
    expect(await outputOf(certificates!)).toMatch(/exit code 0$/);
    const outputs: Output[] = [];
    for (const node of [1, 2, 3]) {
      const host = `host-${node}`;
      if (node > 1)
        cpSync(join(root, 'host-1/certificates'), join(root, host, 'certificates'), {
          recursive: true,
        });
      const block = start!.replace('HOST=127.0.0.1', `HOST=127.0.0.${node}`);
      outputs.push(startBroker(block, host));
    }
    await areReady(outputs);
    const administered = await outputOf(administer!);
    expect(administered).toContain('Created topic orders: 12 partitions, replication factor 3.');
    expect(administered).toMatch(/\nyes +3 of 3 connected +12 [^]*exit code 0$/);
    expect(await outputOf(use!)).toMatch(/^tea\n[^]*exit code 0$/m);

    // Scrape the metrics as Prometheus would, using the certificate files from the guide.
    const file = (name: string): Buffer => readFileSync(join(root, 'host-1/certificates', name));
    const asked = { host: '127.0.0.2', port: ports[1], path: '/metrics', ca: file('ca.pem') };
    const status = (certificate: object): Promise<number | undefined> =>
      new Promise((resolve, reject) => {
        const call = request({ ...asked, ...certificate }, (answer) =>
          resolve(answer.resume().statusCode),
        );
        call.on('error', reject).end();
      });
    expect(await status({ cert: file('prometheus.pem'), key: file('prometheus.key') })).toBe(200);

    for (const host of ['127.0.0.1', '127.0.0.2', '127.0.0.3']) {
      await checkStranger({
        command: await builtCommand(),
        host,
        ca: file('ca.pem').toString(),
        urls: [`https://${host}:${ports[0]}`],
        kafkaPorts: [ports[2]!],
        certificatePorts: [ports[1]!, ports[3]!],
      });
    }

    // Host 3 loses its disk. A new broker replaces it at the same address, and soon becomes ready.
    const lost = brokers[2]!;
    const closed = new Promise((resolve) => lost.once('close', resolve));
    process.kill(-lost.pid!, 'SIGKILL');
    await closed;
    rmSync(join(root, 'host-3/data'), { recursive: true });
    await areReady([startBroker(start!.replace('HOST=127.0.0.1', 'HOST=127.0.0.3'), 'host-3')]);
    const variables = administer!.split('\n').slice(0, 2).join('\n');
    await eventually(async () => {
      const health = await outputOf(`${variables}\nnpx flotilla cluster health`);
      expect(health).toMatch(/\nyes +3 of 3 connected[^]*exit code 0$/);
    }, 2000);
    const ready = { cert: file('admin.pem'), key: file('admin.key'), host: '127.0.0.3' };
    expect(await status({ ...ready, path: '/readyz' })).toBe(200);

    // Test a restore from backups. Stop the brokers one at a time, and replace each broker's data
    // directory with a copy. The copies are therefore taken at different times.
    const hosts = ['host-1', 'host-2', 'host-3'];
    const at = (host: string, name: string): string => join(root, host, name);
    const [stop, accept] = ['stop', 'from-backup'].map((name) => commandForDirectory(name));
    for (const host of hosts) {
      expect(await outputOf(stop!, host)).toMatch(/^Broker \d has stopped\.\nexit code 0$/);
      cpSync(at(host, 'data'), at(host, 'copy'), { recursive: true });
      rmSync(at(host, 'data'), { recursive: true });
      renameSync(at(host, 'copy'), at(host, 'data'));
    }
    for (const host of hosts) expect(await outputOf(accept!, host)).toMatch(/exit code 0$/);
    const restored = hosts.map((host) =>
      startBroker('npx flotilla broker start --config broker.yaml', host),
    );
    await areReady(restored);
    const [login] = use!.split('echo tea');
    const read = 'npx flotilla consume orders -e --user shop --password-file shop.txt';
    expect(await outputOf(`${login}${read}`)).toMatch(/^tea\n[^]*exit code 0$/m);
  },
);
