// Goal: a directory lock works between processes in different pid namespaces, and a process notices
// when it has lost the lock.
// Method: the test process simulates several namespaces. Real namespaces are tested too, if the
// system allows it.
import { removeSync } from 'fs-extra/esm';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, it } from 'vitest';
import { lockByAnnouncement } from '../../../src/nodejs/directory-lock.ts';
import { NodeDisk } from '../../../src/nodejs/node-disk.ts';
import { isLongBefore, touch, type Touch } from '../../../src/nodejs/file-age.ts';
import { linuxProcesses, type Processes } from '../../../src/nodejs/process-start-time.ts';

const root = mkdtempSync(`${tmpdir()}/flotilla-lock-`);
const HEARTBEAT_MS = 20;

afterAll(() => removeSync(root));

function processesIn(namespace: number, boot = '12345678'): Processes {
  return {
    startOf: (pid) => Promise.resolve(pid === process.pid ? `${boot}-77` : undefined),
    isStartInName: true,
    namespace: () => Promise.resolve(`${namespace}`),
  };
}

function lockFrom(path: string, processes: Processes) {
  return lockByAnnouncement(path, processes, { beatMs: HEARTBEAT_MS });
}

it('the data directory lock cannot be acquired while its holder is alive in another container or on another machine', async () => {
  const path = `${root}/lives`;
  const lock = await lockFrom(path, processesIn(1));
  const refused = { kind: 'locked', message: expect.stringContaining('in another container') };
  await expect(lockFrom(path, processesIn(2))).rejects.toMatchObject(refused);
  await expect(lockFrom(path, processesIn(1, '87654321'))).rejects.toMatchObject(refused);
  await lock.release();
  await (await lockFrom(path, processesIn(2))).release();
  expect(readdirSync(path)).toEqual([]);
});

it('the data directory lock can be acquired despite lock files that dead processes left behind', async () => {
  const path = `${root}/dead`;
  mkdirSync(path);
  // The lock files of three dead processes. The first two had the same pid in different containers,
  // which were killed. The third ran before a power failure.
  const dead = ['1.12345678-5.14026532175', '1.12345678-9.14026532176', '7.00000000-5.10000000002'];
  for (const name of dead) writeFileSync(`${path}/${name}`, '');
  const lock = await lockFrom(path, processesIn(2));
  expect(readdirSync(path)).toEqual([
    `${process.pid}.12345678-77.${readdirSync(path)[0]!.split('.')[2]}`,
  ]);
  await lock.release();
});

it("the data directory lock can be acquired immediately when its holder's last heartbeat is old", async () => {
  const path = `${root}/silent`;
  mkdirSync(path);
  const names = ['1.12345678-5.14026532175', '7.00000000-5.10000000002'];
  for (const name of names) {
    writeFileSync(`${path}/${name}`, '');
    await touch(`${path}/${name}`);
  }
  await sleep(200);
  // Treat a lock holder as dead after only 100 ms without a heartbeat. The default would make the
  // test too slow.
  const times = { silentMs: 100, beatMs: 1e9 };
  const lock = await lockByAnnouncement(path, processesIn(2), times);
  expect(readdirSync(path)).toHaveLength(1);
  await lock.release();
});

describe('the heartbeat of a lock holder', () => {
  const at = (mtimeMs: number, ctimeMs: number, atimeMs: number): Touch => ({
    mtimeMs,
    ctimeMs,
    atimeMs,
  });
  const now = at(1e12, 1e12, 50_000);
  const limits = { ms: 10_000, isSameMachine: true };
  const elsewhere = { ms: 10_000, isSameMachine: false };

  it.each([
    ['was written long ago', at(1e12 - 20_000, 1e12 - 20_000, 30_000), limits],
    ['was written before a reboot', at(1e12 - 20_000, 1e12 - 20_000, 9e9), elsewhere],
  ])('has expired if it %s and is older than the time limit', (_, last, known) => {
    expect(isLongBefore(last, now, known)).toBe(true);
  });

  it.each([
    ['the clock has since been set forward', at(1e12 - 1e9, 1e12 - 1e9, 49_500), limits],
    ['the clock has since been set back', at(1e12 + 1e9, 1e12 + 1e9, 30_000), limits],
    [
      'the file has not been touched since it was created',
      at(1e12 - 2e4, 1e12 - 2e4, 1e12),
      limits,
    ],
    ['the clock of the other machine is behind', at(1e12 - 1e9, 1e12 - 500, 30_000), elsewhere],
    ['the clock of the file system is behind', at(1e12 - 500, 1e12 - 1e9, 30_000), elsewhere],
  ])('is not considered expired if the lock file looks old only because %s', (_, last, known) => {
    expect(isLongBefore(last, now, known)).toBe(false);
  });
});

it('at most one of two processes gets the data directory lock if both try to acquire it at the same time', async () => {
  const path = `${root}/both`;
  const tries = await Promise.allSettled([1, 2].map((one) => lockFrom(path, processesIn(one))));
  const got = tries.filter(({ status }) => status === 'fulfilled');
  expect(got.length).toBeLessThanOrEqual(1);
});

it('the lock holder recreates its deleted lock file, unless another process has taken the lock in the meantime', async () => {
  const path = `${root}/lost`;
  const reasons: string[] = [];
  const lost = (reason: string): void => void reasons.push(reason);
  // Use the default interval for the lock's heartbeat. With the short `HEARTBEAT_MS`, a delay on a busy
  // machine could make the holder think that its process had been suspended.
  const lock = await lockByAnnouncement(path, processesIn(1), { lost });
  const [own] = readdirSync(path);
  removeSync(path);
  await expect.poll(() => existsSync(path) && readdirSync(path)).toEqual([own]);
  expect(reasons).toEqual([]);
  writeFileSync(`${path}/1.12345678-5.1`, '');
  removeSync(`${path}/${own}`);
  await expect
    .poll(() => reasons)
    .toEqual([expect.stringContaining(`another process has taken the lock ${path}`)]);
  await lock.release();
  expect(readdirSync(path)).toEqual(['1.12345678-5.1']);
});

it.runIf(process.platform === 'linux')(
  'the name of the lock file starts with the pid and the process start time, in the format that older versions parse',
  async () => {
    const path = `${root}/named`;
    const lock = await new NodeDisk().lock(path);
    const start = await linuxProcesses.startOf(process.pid);
    expect(readdirSync(path)[0]).toMatch(new RegExp(`^${process.pid}\\.${start}\\.\\d+$`));
    await lock.release();
  },
);

const hasNamespaces =
  spawnSync('unshare', ['--pid', '--fork', '--mount-proc', 'true']).status === 0;

it.runIf(hasNamespaces)(
  'a process can take the lock from a suspended holder in another pid namespace (needs root and unshare)',
  async () => {
    const path = `${root}/real`;
    const script = `
      import { NodeDisk } from '${new URL('../../../src/nodejs/node-disk.ts', import.meta.url).href}';
      setInterval(() => {}, 1000);
      await new NodeDisk().lock(process.argv[1], () => console.log('lost'));
      console.log('got it');`;
    const node = [process.execPath, '--input-type=module', '-e', script, path];
    const child = spawn('unshare', ['--pid', '--fork', '--kill-child', '--mount-proc', ...node], {
      stdio: ['ignore', 'pipe', 'inherit'],
      cwd: fileURLToPath(new URL('../../..', import.meta.url)),
    });
    const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
    expect(await lines.next()).toMatchObject({ value: 'got it' });
    const disk = new NodeDisk();
    await expect(disk.lock(path)).rejects.toThrow('in another container');

    const inside = Number(readFileSync(`/proc/${child.pid}/task/${child.pid}/children`, 'utf8'));
    process.kill(inside, 'SIGSTOP');
    const lock = await disk.lock(path);
    process.kill(inside, 'SIGCONT');
    expect(await lines.next()).toMatchObject({ value: 'lost' });
    await lock.release();
    child.kill('SIGKILL');
    await once(child, 'exit');
  },
);
