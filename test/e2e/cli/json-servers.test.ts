// Goal: with --json, a command that runs a server prints only JSON, even in a terminal. Method:
// runs the built CLI until it is ready, stops it, and parses its standard output.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { builtCommand } from '../../support/built-command.ts';
import { freePorts, HOST } from '../../support/free-ports.ts';
import { freeDevPort } from './dev-process.ts';

const AS_TERMINAL = '--import=data:text/javascript,process.stdout.isTTY=true';

async function outputOf(line: string, env = {}): Promise<string> {
  const cwd = mkdtempSync(join(tmpdir(), 'flotilla-json-'));
  const args = [AS_TERMINAL, await builtCommand(), ...line.split(' '), '--json'];
  const child = spawn(process.execPath, args, {
    cwd,
    env: { ...process.env, ...env },
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  onTestFinished(() => {
    child.kill('SIGKILL');
    rmSync(cwd, { recursive: true, force: true, maxRetries: 10 });
  });
  let text = '';
  child.stdout.on('data', (chunk) => (text += String(chunk))).once('data', () => child.kill());
  await once(child, 'close');
  return text;
}

it('dev prints its brokers, and keeps their logs off standard output', async () => {
  const port = await freeDevPort();
  const text = await outputOf(`dev --brokers 1 --http-port ${port} --verbose`);
  expect(JSON.parse(text)).toMatchObject({ brokers: [{ nodeId: 1, url: `ws://${HOST}:${port}` }] });
});

it('broker start logs JSON lines', async () => {
  const [peer, http, kafka] = await freePorts(3);
  const text = await outputOf(
    `broker start --data data --cluster-id AAAAAAAAAAAAAAAAAAAAAw --voters 1@${HOST}:${peer}`,
    {
      FLOTILLA_CONFIG_NODE_ID: '1',
      FLOTILLA_CONFIG_PEER_PORT: String(peer),
      FLOTILLA_CONFIG_HTTP_PORT: String(http),
      FLOTILLA_CONFIG_LISTENERS: `PLAINTEXT://${HOST}:${kafka}`,
    },
  );
  for (const line of text.trim().split('\n')) expect(JSON.parse(line)).toHaveProperty('level');
});
