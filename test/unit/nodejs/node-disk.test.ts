// Goal: cover behavior that only a real file system has. Method: a temporary directory, /dev/full,
// and other processes.
import { removeSync } from 'fs-extra/esm';
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import {
  constants,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  readlinkSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, it } from 'vitest';
import { lockByAnnouncement, lockByOpenFile } from '../../../src/nodejs/directory-lock.ts';
import { lockHolder, processesOf } from '../../../src/nodejs/lock-holder.ts';
import { stopBroker } from '../../../src/cli/broker/stop-broker.ts';
import { diskFaultOf } from '../../../src/nodejs/disk-fault.ts';
import { NodeDisk } from '../../../src/nodejs/node-disk.ts';
import { dropBytes } from '../../../src/nodejs/node-file.ts';
import { unixProcesses, type RunPs } from '../../../src/nodejs/process-start-time.ts';
import { NodeClock } from '../../../src/nodejs/node-clock.ts';
import { until } from '../../support/worlds.ts';

const root = mkdtempSync(`${tmpdir()}/flotilla-node-`);
const disk = new NodeDisk();
const clock = new NodeClock();

afterAll(() => removeSync(root));

describe('NodeFile', () => {
  it.runIf(process.platform === 'linux')(
    'reports a full disk with a distinct out-of-space error',
    async () => {
      const file = await disk.open('/dev/full', 'write');
      await expect(file.write(0, [Uint8Array.of(1)])).rejects.toMatchObject({
        name: 'DiskFault',
        kind: 'no-space',
        path: '/dev/full',
      });
      await file.close();
    },
  );

  it('resumes a short write at the byte where it stopped', () => {
    const chunks = [Uint8Array.of(1, 2), Uint8Array.of(3), Uint8Array.of(4, 5, 6)];
    for (let count = 0; count <= 6; count += 1) {
      const rest = dropBytes(chunks, count);
      expect(rest.flatMap((chunk) => [...chunk])).toEqual([1, 2, 3, 4, 5, 6].slice(count));
      expect(rest.every((chunk) => chunk.length > 0)).toBe(true);
    }
  });

  it('does not keep a large buffer alive after a short read', async () => {
    writeFileSync(`${root}/short`, 'abc');
    const file = await disk.open(`${root}/short`, 'read');
    const read = await file.read(0, 1 << 20);
    expect(Buffer.from(read).toString()).toBe('abc');
    expect(read.buffer.byteLength).toBe(3);
    await file.close();
  });

  it('can write and read at a position beyond 4 GiB', async () => {
    const file = await disk.open(`${root}/sparse`, 'write');
    await file.write(5_000_000_000, [Uint8Array.of(7)]);
    expect(await file.size()).toBe(5_000_000_001);
    expect([...(await file.read(4_999_999_999, 9))]).toEqual([0, 7]);
    await file.close();
  });
});

describe('NodeDisk', () => {
  it.runIf(process.platform === 'linux')(
    'opens write-through files with O_DSYNC, so that the operating system syncs each write',
    async () => {
      const path = `${root}/through`;
      const file = await disk.open(path, 'write-through');
      const descriptor = readdirSync('/proc/self/fd').find((name) => {
        return (
          existsSync(`/proc/self/fd/${name}`) && readlinkSync(`/proc/self/fd/${name}`) === path
        );
      });
      const [, flags] = /^flags:\s*(\d+)/m.exec(
        readFileSync(`/proc/self/fdinfo/${descriptor}`, 'utf8'),
      )!;
      expect(Number.parseInt(flags!, 8) & constants.O_DSYNC).toBe(constants.O_DSYNC);
      await file.close();
    },
  );

  it('reports the type "other" for an entry that is neither a file nor a directory', async () => {
    mkdirSync(`${root}/links`);
    symlinkSync('/dev/null', `${root}/links/link`);
    expect(await disk.list(`${root}/links`)).toEqual([{ name: 'link', kind: 'other' }]);
  });

  it.each([
    ['ENOENT', 'not-found'],
    ['ENOSPC', 'no-space'],
    ['EDQUOT', 'no-space'],
    ['EFBIG', 'no-space'],
    ['EACCES', 'not-permitted'],
    ['EROFS', 'not-permitted'],
    ['EMFILE', 'too-many-files'],
    ['EIO', 'io'],
    ['ESOMETHING', 'io'],
  ])('maps the system error code %s to the disk error kind %s', (code, kind) => {
    const fault = diskFaultOf(Object.assign(new Error('said the system'), { code }), '/a');
    expect([fault.kind, fault.path, fault.message]).toEqual([kind, '/a', 'said the system']);
  });
});

/** Starts a process that tries to take the lock, prints the result, and keeps running. */
async function locker(path: string): Promise<{ child: ChildProcess; said: string }> {
  const script = `
    import { NodeDisk } from '${new URL('../../../src/nodejs/node-disk.ts', import.meta.url).href}';
    setInterval(() => {}, 1000);
    new NodeDisk('${process.platform}').lock(process.argv[1]).then(() => console.log('got it'), (e) => console.log(e.kind));`;
  const child = spawn(process.execPath, ['--input-type=module', '-e', script, path], {
    stdio: ['ignore', 'pipe', 'inherit'],
    cwd: fileURLToPath(new URL('../../..', import.meta.url)),
  });
  const [line] = (await once(child.stdout, 'data')) as [Buffer];
  return { child, said: line.toString().trim() };
}

describe('a lock between processes', () => {
  it('stays held while the owning process is suspended, and is released when that process is killed', async () => {
    const path = `${root}/lock-a`;
    const { child, said } = await locker(path);
    expect(said).toBe('got it');
    child.kill('SIGSTOP');
    await expect(disk.lock(path)).rejects.toMatchObject({ kind: 'locked' });
    await expect(disk.lock(path)).rejects.toThrow(`process ${child.pid} holds the lock ${path}`);
    child.kill('SIGKILL');
    await once(child, 'exit');
    const lock = await disk.lock(path);
    const second = await locker(path);
    expect(second.said).toBe('locked');
    second.child.kill('SIGKILL');
    await lock.release();
    expect(readdirSync(path)).toEqual([]);
  });

  it.runIf(process.platform !== 'win32')(
    'records the pid of its holder, which stopBroker uses to terminate that process',
    async () => {
      const directory = `${root}/stopped`;
      const path = `${directory}/lock`;
      mkdirSync(path, { recursive: true });
      expect(await stopBroker(directory)).toBe(false);
      const child = spawn('sleep', ['30']);
      const processes = processesOf();
      const start = (await processes.startOf(child.pid!))!;
      const [named, written] = processes.isStartInName ? [start, ''] : ['unknown', start];
      writeFileSync(`${path}/${child.pid}.${named}.1`, written);
      expect(await lockHolder(path)).toEqual({ pid: child.pid, isCertain: true });
      const end = once(child, 'exit');
      expect(await stopBroker(directory)).toBe(true);
      expect(await end).toEqual([null, 'SIGTERM']);
      expect(await lockHolder(path)).toBeUndefined();
      writeFileSync(`${path}/${process.pid}.unknown.1`, '');
      await expect(stopBroker(directory)).rejects.toThrow('not certain');
    },
  );

  it("can be acquired when the dead holder's pid has been reused by another process", async () => {
    const path = `${root}/lock-b`;
    mkdirSync(path);
    // Create two stale lock files and an unrelated file. The first lock file has this process's pid
    // but a different start time, as if the pid had been reused. The second has a pid that does not
    // exist.
    const start = '12345678-1';
    const [named, written] = processesOf().isStartInName ? [start, ''] : ['unknown', start];
    writeFileSync(`${path}/${process.pid}.${named}.1`, written);
    writeFileSync(`${path}/999999999.${named}.1`, written);
    writeFileSync(`${path}/README`, '');
    const lock = await disk.lock(path);
    expect(readdirSync(path).length).toBe(2);
    await lock.release();
    expect(readdirSync(path)).toEqual(['README']);
  });

  it("is denied if a process with the holder's pid is alive and the holder's start time is unknown", async () => {
    const path = `${root}/lock-c`;
    mkdirSync(path);
    writeFileSync(`${path}/${process.pid}.unknown.1`, '');
    await expect(disk.lock(path)).rejects.toMatchObject({ kind: 'locked' });
  });

  it.runIf(process.platform === 'linux')(
    'can be acquired when the process that held it is a zombie',
    async () => {
      const path = `${root}/lock-d`;
      mkdirSync(path);
      // The shell execs into a program that never waits for its child, so the child stays a zombie.
      const parent = spawn('sh', ['-c', 'sleep 30 & echo $!; exec sleep 30'], {
        stdio: ['ignore', 'pipe', 'inherit'],
      });
      const [line] = (await once(parent.stdout, 'data')) as [Buffer];
      const pid = Number(line.toString());
      writeFileSync(`${path}/${pid}.unknown.1`, '');
      await expect(disk.lock(path)).rejects.toMatchObject({ kind: 'locked' });
      // Wait until the shell has replaced itself with `sleep`. If the child were killed earlier,
      // the shell would reap it and there would be no zombie.
      await until(clock, () => readFileSync(`/proc/${parent.pid}/comm`, 'utf8') === 'sleep\n');
      process.kill(pid, 'SIGKILL');
      await until(clock, () => readFileSync(`/proc/${pid}/stat`, 'utf8').includes(') Z '));
      await (await disk.lock(path)).release();
      parent.kill('SIGKILL');
    },
  );
});

describe('a lock on systems where only "ps" reports process start times', () => {
  /**
   * A fake `ps` that prints a fixed start time in the caller's time zone and locale, as the real
   * one does on macOS.
   */
  const psIn =
    (environment: NodeJS.ProcessEnv): RunPs =>
    (_, env) => {
      const { TZ = 'Asia/Tokyo', LC_ALL = 'ja_JP' } = { ...environment, ...env };
      const options = { dateStyle: 'full', timeStyle: 'medium', timeZone: TZ } as const;
      const language = LC_ALL === 'C' ? 'en' : LC_ALL.replace('_', '-');
      return Promise.resolve(new Date(1e12).toLocaleString(language, options));
    };
  const inTokyo = unixProcesses(psIn({}));
  const inParis = unixProcesses(psIn({ TZ: 'Europe/Paris', LC_ALL: 'fr_FR' }));

  it('is denied to a second process even if it uses a different time zone and locale than the holder', async () => {
    const path = `${root}/lock-e`;
    const lock = await lockByAnnouncement(path, inTokyo);
    const refused = lockByAnnouncement(path, inParis);
    await expect(refused).rejects.toThrow(`process ${process.pid} holds the lock ${path}`);
    await lock.release();
    await (await lockByAnnouncement(path, inParis)).release();
  });

  it('cannot be acquired while an older Flotilla version holds it', async () => {
    const path = `${root}/lock-f`;
    mkdirSync(path);
    const older = `${process.pid}.Sun_Sep_9_10_46_40_2001.1`;
    writeFileSync(`${path}/${older}`, '');
    await expect(lockByAnnouncement(path, inParis)).rejects.toMatchObject({ kind: 'locked' });
    removeSync(`${path}/${older}`);
    const lock = await lockByAnnouncement(path, inParis);
    expect(readdirSync(path)).toEqual([expect.stringMatching(/^\d+\.unknown\.\d+$/)]);
    await lock.release();
  });

  it("is free when a later process has reused the holder's pid", async () => {
    const path = `${root}/lock-g`;
    mkdirSync(path);
    writeFileSync(`${path}/${process.pid}.unknown.1`, 'Sunday_September_9_2001_at_1_46_41_AM');
    await (await lockByAnnouncement(path, inParis)).release();
    expect(readdirSync(path)).toEqual([]);
  });

  it.runIf(existsSync('/bin/ps'))('calls the real ps with arguments that it accepts', async () => {
    const start = await unixProcesses().startOf(process.pid);
    expect(start).toMatch(/^[A-Z][a-z]{2}_[A-Z][a-z]{2}_\d+_\d\d_\d\d_\d\d_\d{4}$/);
  });
});

describe('on Windows', () => {
  const windows = new NodeDisk('win32');

  it('a renamed file is synced but its directory is not, because syncing a directory would fail with EPERM', async () => {
    await windows.syncDirectory(`${root}/not-there`);
    writeFileSync(`${root}/draft`, 'abc');
    await windows.rename(`${root}/draft`, `${root}/final`);
    expect(readFileSync(`${root}/final`, 'utf8')).toBe('abc');
    mkdirSync(`${root}/before`);
    await windows.rename(`${root}/before`, `${root}/after`);
  });

  it('the lock is an exclusively opened file', async () => {
    const open = new Set<string>();
    const openFile = (path: string, flags: number): Promise<{ close(): Promise<void> }> => {
      expect(flags & 0x1000_0000).not.toBe(0);
      if (open.has(path))
        return Promise.reject(Object.assign(new Error('busy'), { code: 'EBUSY' }));
      open.add(path);
      return Promise.resolve({ close: () => Promise.resolve(void open.delete(path)) });
    };
    const path = `${root}/lock-h`;
    const lock = await lockByOpenFile(path, openFile);
    await expect(lockByOpenFile(path, openFile)).rejects.toMatchObject({ kind: 'locked' });
    await lock.release();
    await lock.release();
    await (await lockByOpenFile(path, openFile)).release();
    const fails = (): Promise<never> =>
      Promise.reject(Object.assign(new Error('no'), { code: 'EACCES' }));
    await expect(lockByOpenFile(path, fails)).rejects.toMatchObject({ kind: 'not-permitted' });
  });
});
