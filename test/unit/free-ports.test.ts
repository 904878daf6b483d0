/**
 * Goal: concurrent tests never get the same port.
 *
 * Method: each caller claims many ports, so that a purely random allocator would almost certainly
 * hand out some port twice.
 */
import { execFile } from 'node:child_process';
import { createServer, type AddressInfo } from 'node:net';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { claim, freePorts, freePortStep, HOST } from '../support/free-ports.ts';

/** If two callers each picked this many ports at random, about six ports would collide. */
const COUNT = 200;

async function portsOfAnotherProcess(): Promise<number[]> {
  const module = JSON.stringify(new URL('../support/free-ports.ts', import.meta.url).href);
  const code = `const { freePorts } = await import(${module}); console.log(JSON.stringify(await freePorts(${COUNT})));`;
  const args = ['--input-type=module', '--eval', code];
  const { stdout } = await promisify(execFile)(process.execPath, args);
  return JSON.parse(stdout) as number[];
}

test('a port that this process has claimed is not given out again, even before anything listens on it', async () => {
  const mine = await freePorts(COUNT);
  const later = [...(await freePorts(COUNT)), ...(await portsOfAnotherProcess())];
  expect(later).toHaveLength(2 * COUNT);
  expect(later.filter((port) => mine.includes(port))).toEqual([]);
});

test('the test port allocator does not claim a port on which another program is listening', async () => {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, HOST, resolve));
  const isClaimed = await claim((server.address() as AddressInfo).port);
  server.close();
  expect(isClaimed).toBe(false);
});

test('the search for a --port-step value skips a step that would give two brokers the same port', async () => {
  let first: number;
  do [first] = (await freePorts(1)) as [number];
  while (!(await claim(first + 1)));
  expect(await freePortStep([first, first + 1], 2)).toBeGreaterThan(1);
});
