// Goal: following docs/operate/security.md from scratch sets up TLS, two users and a token. Method: runs
// its commands in shells in an empty directory, with free ports substituted.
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
import { afterAll, beforeAll, expect, it } from 'vitest';
import { builtCommand, ROOT } from '../../support/built-command.ts';
import { freePorts } from '../../support/free-ports.ts';
import { eventually } from '../../support/eventually.ts';

const PORTS = ['8443', '8444', '9093', '9090'];
const directory = mkdtempSync(join(tmpdir(), 'flotilla-security-'));
let blocks: string[];
let broker: ChildProcess;
let brokerOutput = '';

beforeAll(async () => {
  const ports = await freePorts(PORTS.length);
  const page = readFileSync(join(ROOT, 'docs/operate/security.md'), 'utf8');
  const command = await builtCommand();
  mkdirSync(join(directory, 'docs/examples'), { recursive: true });
  copyFileSync(join(ROOT, 'docs/examples/token.mjs'), join(directory, 'docs/examples/token.mjs'));
  symlinkSync(join(ROOT, 'node_modules'), join(directory, 'node_modules'));
  writeFileSync(
    join(directory, 'npx'),
    `#!/bin/sh\nshift\nexec '${process.execPath}' '${command}' "$@"\n`,
    { mode: 0o755 },
  );
  blocks = Array.from(page.matchAll(/```sh\n([^]*?)```/g), ([, block]) =>
    PORTS.reduce((text, port, at) => text.replaceAll(port, `${ports[at]}`), block!),
  );
});
afterAll(async () => {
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
    env: { ...process.env, PATH: path, NODE_OPTIONS: '' },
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

it('the commands in the security guide set up users and tokens on a new broker', async () => {
  const [start, administer, use, ...others] = blocks;
  expect(others).toEqual([]);
  broker = paste(start!, true);
  for (const stream of [broker.stdout!, broker.stderr!]) {
    stream.on('data', (chunk: Buffer) => (brokerOutput += chunk.toString()));
  }
  await eventually(() => expect(brokerOutput).toContain('broker-ready'));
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
});
