// Goal: following docs/operate/security.md from scratch sets up TLS, two users and a token. Method: runs
// its commands in shells in an empty directory, with free ports substituted. Strangers must then get
// nothing on any port.
import { spawn, type ChildProcess } from 'node:child_process';
import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { importJWK, SignJWT, type JWK } from 'jose';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { builtCommand, ROOT } from '../../support/built-command.ts';
import { freePorts } from '../../support/free-ports.ts';
import { eventually } from '../../support/eventually.ts';
import { checkStranger, type SecuredBroker } from '../../support/strangers.ts';

const PORTS = ['8443', '8444', '9093', '9090', '8080'];
let directory: string;
let command: string;
let ports: readonly number[];
let page: string;
let blocks: string[];
let broker: ChildProcess;

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'flotilla-security-'));
  ports = await freePorts(PORTS.length);
  page = readFileSync(join(ROOT, 'docs/operate/security.md'), 'utf8').replaceAll(
    new RegExp(PORTS.join('|'), 'g'),
    (port) => `${ports[PORTS.indexOf(port)]}`,
  );
  command = await builtCommand();
  mkdirSync(join(directory, 'docs/examples'), { recursive: true });
  copyFileSync(join(ROOT, 'docs/examples/token.mjs'), join(directory, 'docs/examples/token.mjs'));
  symlinkSync(join(ROOT, 'node_modules'), join(directory, 'node_modules'));
  writeFileSync(
    join(directory, 'npx'),
    `#!/bin/sh\nshift\nexec '${process.execPath}' '${command}' "$@"\n`,
    { mode: 0o755 },
  );
  blocks = Array.from(page.matchAll(/```sh\n([^]*?)```/g), ([, block]) => block!);
});
afterEach(async () => {
  if (broker?.pid !== undefined && broker.exitCode === null) {
    // Wait for 'close' rather than 'exit'. It fires only after the shell and every process that it
    // started have closed their output.
    const closed = new Promise((resolve) => broker.once('close', resolve));
    process.kill(-broker.pid, 'SIGTERM');
    await closed;
  }
  rmSync(directory, { recursive: true });
});

/**
 * Runs a code block from the guide in a new shell, as if a user had pasted it into a new terminal.
 * Returns the shell process.
 */
function paste(block: string, isInBackground = false): ChildProcess {
  const path = `${directory}:${process.env.PATH}`;
  return spawn('bash', ['-ec', block], {
    cwd: directory,
    env: { ...process.env, PATH: path, NODE_OPTIONS: '', FLOTILLA_CONFIG_PEER_PORT: `${ports[3]}` },
    detached: isInBackground,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
}

async function outputOf(block: string): Promise<string> {
  const shell = paste(block);
  let output = '';
  for (const stream of [shell.stdout!, shell.stderr!]) {
    stream.on('data', (chunk: Buffer) => (output += chunk.toString()));
  }
  const code = await new Promise((resolve) => shell.once('close', resolve));
  return `${output}exit code ${String(code)}`;
}

async function startBroker(block: string): Promise<void> {
  let output = '';
  broker = paste(block, true);
  for (const stream of [broker.stdout!, broker.stderr!]) {
    stream.on('data', (chunk: Buffer) => (output += chunk.toString()));
  }
  await eventually(() => expect(output).toContain('broker-ready'));
}

function secured(): SecuredBroker {
  return {
    command,
    host: 'localhost',
    ca: readFileSync(join(directory, 'certificates/ca.pem'), 'utf8'),
    urls: [`https://localhost:${ports[0]}`],
    kafkaPorts: [ports[2]!],
    certificatePorts: [ports[1]!, ports[3]!],
  };
}

/** A valid token of bob, who may read `orders`. */
async function tokenWith(claims: Record<string, unknown>): Promise<string> {
  const key = JSON.parse(readFileSync(join(directory, 'issuer.key'), 'utf8')) as JWK;
  return new SignJWT({ ...claims, sub: 'bob', iss: 'https://login.example.org', aud: 'flotilla' })
    .setProtectedHeader({ alg: 'ES256', kid: key.kid! })
    .setExpirationTime('10 minutes')
    .sign(await importJWK(key, 'ES256'));
}

it('the commands in the security guide set up users and tokens on a new broker', async () => {
  const [start, administer, use, ...others] = blocks;
  expect(others).toEqual([]);
  await startBroker(start!);
  expect(await outputOf(administer!)).toBe(
    [
      'Added the user alice.',
      'Added the user bob.',
      'Created topic orders: 1 partition, replication factor 1. Keeps records forever.',
      'Added: User:alice write topic orders',
      'Added: User:bob read topic orders',
      'exit code 0',
    ].join('\n'),
  );
  const used = await outputOf(use!);
  expect(used).toContain('tea\ncake\n');
  expect(used).toMatch(/exit code 0$/);
  await checkStranger(secured());
  for (const claims of [{}, { flotilla_grants: [] }])
    await checkStranger(secured(), await tokenWith(claims));
});

it('the paragraph for passwords only leaves no port open after the first user', async () => {
  const [paragraph] = /^If passwords are the only way.*/m.exec(page)!;
  const spans = Array.from(paragraph.matchAll(/`(.*?)`/g), ([, span]) => span!);
  let start = blocks[0]!.replaceAll(/^sasl\..*\n/gm, '');
  for (const setting of spans.filter((span) => span.includes(': ')))
    start = start.replace(new RegExp(`^${setting.split(':')[0]}:.*`, 'm'), setting);
  await startBroker(start);
  const add = `echo pencil | tee admin.txt | ${spans.find((span) => span.startsWith('npx'))}`;
  expect(await outputOf(add)).toBe('Added the user admin.\nexit code 0');
  expect(await outputOf(add)).toContain('User:ANONYMOUS may not');
  const login = `--broker wss://localhost:${ports[0]} --user admin --password-file admin.txt`;
  expect(
    await outputOf(`FLOTILLA_CA=certificates/ca.pem npx flotilla topic create orders ${login}`),
  ).toMatch(/exit code 0$/);
  await checkStranger({
    ...secured(),
    urls: [...secured().urls, `http://127.0.0.1:${ports[4]}`],
    certificatePorts: [ports[3]!],
  });
});
