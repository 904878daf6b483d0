// Goal: a killed test broker does nothing more. No timer fires, no disk operation starts or
// completes, and no file stays open.
// Method: ends an `Incarnation` (one run of a broker) on a simulated disk, where the test controls
// when a sync completes.
import { expect, it } from 'vitest';
import { NodeClock } from '../../../src/nodejs/node-clock.ts';
import type { Disk, DiskFile } from '../../../src/platform/disk.ts';
import { SimDisk } from '../../../src/sim/sim-disk.ts';
import { Incarnation } from '../../../src/testing/incarnation.ts';
import { settle } from '../../support/settle.ts';

/** A disk whose syncs complete when `release` is called, and which counts the files that are open. */
function slowDisk(): { disk: Disk; open: Set<DiskFile>; release: () => void } {
  const disk = new SimDisk();
  const open = new Set<DiskFile>();
  let release = (): void => undefined;
  const gate = new Promise<void>((resolve) => (release = resolve));
  const openFile = async (path: string, mode: 'read' | 'write'): Promise<DiskFile> => {
    const file = await disk.open(path, mode);
    const slow: DiskFile = {
      size: () => file.size(),
      read: (position, length) => file.read(position, length),
      write: (position, chunks) => file.write(position, chunks),
      sync: async () => {
        await gate;
        await file.sync();
      },
      truncate: (size) => file.truncate(size),
      close: async () => {
        open.delete(slow);
        await file.close();
      },
    };
    open.add(slow);
    return slow;
  };
  return {
    open,
    release,
    disk: new Proxy(disk, {
      get: (target, name) =>
        name === 'open' ? openFile : Reflect.get(target, name, target).bind(target),
    }),
  };
}

it("a test broker's timers do not fire after the broker is killed", async () => {
  const incarnation = new Incarnation();
  const fired: string[] = [];
  await new Promise<void>((resolve) => {
    incarnation.clock.setTimer(1, () => {
      fired.push('first');
      resolve();
    });
  });
  incarnation.clock.setTimer(0, () => fired.push('cancelled')).cancel();
  incarnation.clock.setTimer(0, () => fired.push('too late'));
  await incarnation.end();
  incarnation.clock.setTimer(0, () => fired.push('after the end')).cancel();
  // Wait for a real timer that is due after all the timers above, so that they have had time to
  // fire.
  await new Promise<void>((resolve) => {
    new NodeClock().setTimer(1, resolve);
  });
  expect(fired).toEqual(['first']);
});

it("when a test broker is killed, a sync in flight never resolves, and the broker's files are closed", async () => {
  const { disk, open, release } = slowDisk();
  const incarnation = new Incarnation();
  const view = incarnation.disk(disk);
  const file = await view.open('/log', 'write');
  await file.write(0, [new Uint8Array([1, 2, 3])]);
  const heard: string[] = [];
  void file.sync().then(() => heard.push('synced'));
  const ended = incarnation.end();
  expect(open.size).toBe(1);
  release();
  await ended;
  await settle();
  expect(heard).toEqual([]);
  expect(open.size).toBe(0);
  expect(await (await disk.open('/log', 'read')).read(0, 10)).toEqual(new Uint8Array([1, 2, 3]));
});

it('a broker that a test has killed cannot start any more disk operations', async () => {
  const disk = new SimDisk();
  const incarnation = new Incarnation();
  const view = incarnation.disk(disk);
  const file = await view.open('/log', 'write');
  await incarnation.end();
  const heard: string[] = [];
  void file.write(0, [new Uint8Array(4)]).then(() => heard.push('written'));
  void view.open('/other', 'write').then(() => heard.push('opened'));
  await settle();
  expect(heard).toEqual([]);
  expect((await disk.list('/')).map(({ name }) => name)).toEqual(['log']);
  expect(await (await disk.open('/log', 'read')).size()).toBe(0);
});

it('killing a broker while it is opening a file does not leave the file open', async () => {
  const { disk, open } = slowDisk();
  const incarnation = new Incarnation();
  void incarnation.disk(disk).open('/log', 'write');
  await incarnation.end();
  expect(open.size).toBe(0);
});
