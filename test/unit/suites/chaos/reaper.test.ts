// Goal: the processes and files of a chaos test run are cleaned up, even if the run is killed.
// Method: real child processes, tagged with the run's environment variable. The cleanup of mounts
// and network namespaces needs root, so it is not tested here.
import { removeSync } from 'fs-extra/esm';
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { pidsOf, reap } from '../../../suites/chaos/reaper.ts';
import { eventually } from '../../../support/eventually.ts';

let directory: string;
const children: ChildProcess[] = [];

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'flotilla-chaos-'));
  writeFileSync(join(directory, 'file'), 'x');
});
afterEach(() => {
  for (const child of children.splice(0)) child.kill('SIGKILL');
  removeSync(directory);
});

function start(mark: string, args: readonly string[] = ['-e', 'setInterval(() => {}, 1000)']) {
  const env = { ...process.env, FLOTILLA_CHAOS_RUN: mark };
  const child = spawn(process.execPath, args, { env, stdio: ['ignore', 'pipe', 'inherit'] });
  children.push(child);
  return child;
}

const isAlive = (child: ChildProcess): boolean => child.exitCode === null && !child.signalCode;

describe('the cleanup process of a chaos test', () => {
  it('kills only the processes of the run, including a suspended one, and removes its files', async () => {
    const ours = [start(directory), start(directory)];
    const unrelatedProcess = start(`${directory}-of-another`);
    ours[0]!.kill('SIGSTOP');
    await eventually(() => expect(new Set(pidsOf(directory))).toEqual(new Set(ours.map(pid))));
    await reap(directory);
    await eventually(() => expect(ours.map(isAlive)).toEqual([false, false]));
    expect(isAlive(unrelatedProcess)).toBe(true);
    expect(existsSync(directory)).toBe(false);
  });

  it('kills the child processes and removes the files even when the test run is killed with SIGKILL', async () => {
    const reaper = new URL('../../../suites/chaos/reaper.ts', import.meta.url).href;
    const run = `
      const { markChildren, startReaper } = await import(${JSON.stringify(reaper)});
      const { spawn } = await import('node:child_process');
      startReaper(${JSON.stringify(directory)});
      markChildren(${JSON.stringify(directory)});
      spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)'], { stdio: 'ignore' });
      console.log('started');
      setInterval(() => {}, 1000);`;
    const child = start('', ['--input-type=module', '-e', run]);
    await once(child.stdout, 'data');
    await eventually(() => expect(pidsOf(directory)).toHaveLength(1));
    child.kill('SIGKILL');
    await eventually(() => expect(existsSync(directory)).toBe(false));
    expect(pidsOf(directory)).toEqual([]);
  });
});

function pid(child: ChildProcess): number {
  return child.pid!;
}
