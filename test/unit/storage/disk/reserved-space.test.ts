// Goal: when the disk is full, only operations that free space are allowed to write. Normal writes
// resume once enough space is free.
//
// Method: use a simulated disk whose free space the test controls.
import { beforeEach, describe, expect, it } from 'vitest';
import { DiskFault } from '../../../../src/platform/disk.ts';
import { SimDisk } from '../../../../src/sim/sim-disk.ts';
import { replaceFile } from '../../../../src/storage/disk/checksummed-binary-file.ts';
import { RESERVE, ReservedSpace } from '../../../../src/storage/disk/reserved-space.ts';
import { SILENT } from '../../../support/log-entries.ts';
import { settle } from '../../../support/settle.ts';

const BYTES = 10_000;
const PATH = `/data/${RESERVE}`;
const BALLAST = '/data/ballast';

describe('the reserved disk space', () => {
  let disk: SimDisk;
  let timers: (() => void)[];

  beforeEach(async () => {
    disk = new SimDisk();
    timers = [];
    await disk.makeDirectory('/data');
  });

  function open(bytes = BYTES): Promise<ReservedSpace> {
    const setTimer = (_ms: number, fire: () => void) => {
      timers.push(fire);
      return { cancel: () => void timers.splice(timers.indexOf(fire), 1) };
    };
    const clock = { now: () => 0, monotonic: () => 0, setTimer };
    return ReservedSpace.open({ disk, clock, logger: SILENT, directory: '/data', bytes });
  }

  async function seconds(count: number): Promise<void> {
    for (let second = 0; second < count; second += 1) {
      for (const fire of timers.splice(0)) fire();
      await settle();
    }
  }

  async function writeBallast(bytes: number): Promise<void> {
    const file = await disk.open(BALLAST, 'write');
    await file.write(await file.size(), [new Uint8Array(bytes)]);
    await file.close();
  }

  function sizeNow(): number | undefined {
    return disk.fileAt(PATH)?.size;
  }

  it('is allocated gradually after startup, in a file that occupies real disk blocks', async () => {
    await open(3 << 20);
    expect(sizeNow()).toBeUndefined();
    await seconds(1);
    expect(sizeNow()).toBe(1 << 20);
    await seconds(5);
    expect(sizeNow()).toBe(3 << 20);
    expect(timers).toEqual([]);
    const bytes = disk.fileAt(PATH)!.read(0, 1 << 16);
    expect(new Set(bytes).size).toBe(256);
  });

  it('is released so that a priority write can succeed on a full disk', async () => {
    const reserve = await open();
    await seconds(1);
    disk.isFull = true;
    await replaceFile(reserve.priorityDisk, '/data', 'log-start', new Uint8Array(5000));
    expect(disk.fileAt('/data/log-start')?.size).toBe(5000);
    expect(sizeNow()).toBe(1);
    expect(reserve.obstacle).toMatch(/disk of \/data is full; delete topics/);
    const more = replaceFile(reserve.priorityDisk, '/data', 'other', new Uint8Array(BYTES));
    await expect(more).rejects.toMatchObject({ kind: 'no-space' });
  });

  it('is enough for two concurrent priority writes to succeed on a full disk', async () => {
    const reserve = await open();
    await seconds(1);
    disk.isFull = true;
    const priorityDisk = ['a', 'b'].map((name) =>
      replaceFile(reserve.priorityDisk, '/data', name, new Uint8Array(3000)),
    );
    await Promise.all(priorityDisk);
  });

  it('stays released after the disk fills up, until the free space is at least twice the reserved size', async () => {
    await writeBallast(2 * BYTES);
    const reserve = await open();
    await seconds(1);
    let timesFull = 0;
    reserve.onFull(() => (timesFull += 1));
    disk.isFull = true;
    await Promise.all([reserve.giveUp(), reserve.giveUp()]);
    await seconds(3);
    expect([reserve.isFull, sizeNow()]).toEqual([true, 1]);
    await disk.remove(BALLAST);
    await seconds(1);
    expect([reserve.isFull, sizeNow()]).toEqual([false, BYTES]);
    expect(timesFull).toBe(1);
  });

  it('is not allocated if it would use up the remaining space of a nearly full disk', async () => {
    await writeBallast(BYTES + 5000);
    disk.isFull = true;
    await disk.remove(BALLAST);
    const reserve = await open();
    await seconds(3);
    expect([reserve.isFull, sizeNow()]).toEqual([false, undefined]);
  });

  it('stays released after a restart on a full disk, and is reserved again once there is free space', async () => {
    await (await open()).close();
    const first = await open();
    await seconds(1);
    disk.isFull = true;
    await first.giveUp();
    await first.close();
    const second = await open();
    expect(second.isFull).toBe(true);
    disk.isFull = false;
    await seconds(1);
    expect(second.isFull).toBe(false);
  });

  it('does not report a full disk if a power failure has left the reserve file empty', async () => {
    await open();
    await seconds(1);
    const after = disk.clone('power', { data: 'synced', entries: 'made' });
    expect(after.fileAt(PATH)?.size).toBe(0);
    disk = after;
    expect((await open()).isFull).toBe(false);
  });

  it('is not recreated while writes still fail, even if the operating system reports free space', async () => {
    const reserve = await open();
    await seconds(1);
    await reserve.giveUp();
    disk.failAll('write', RESERVE, 'no-space');
    await seconds(3);
    expect([reserve.isFull, sizeNow()]).toEqual([true, 1]);
  });

  it('is not reclaimed if another request to release it arrives during the attempt to reclaim it', async () => {
    const reserve = await open();
    await reserve.giveUp();
    const looked = seconds(1);
    await reserve.giveUp();
    await looked;
    expect([reserve.isFull, sizeNow()]).toEqual([true, 1]);
  });

  it('is resized when its setting changes, and removed when the setting is 0', async () => {
    await (await open()).close();
    await open();
    await seconds(1);
    await open(BYTES / 2);
    expect(sizeNow()).toBe(BYTES / 2);
    const none = await open(0);
    expect(sizeNow()).toBeUndefined();
    disk.isFull = true;
    const refused = replaceFile(none.priorityDisk, '/data', 'log-start', new Uint8Array(1));
    await expect(refused).rejects.toBeInstanceOf(DiskFault);
    expect(none.isFull).toBe(false);
  });
});
