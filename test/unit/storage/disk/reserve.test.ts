// Goal: on a full disk there is room for what frees some, and only for that; once there is enough, everybody has it again.
// Method: a reserve on a simulated disk, whose free room the test decides on.
import { beforeEach, describe, expect, it } from 'vitest';
import { DiskFault } from '../../../../src/platform/disk.ts';
import { SimDisk } from '../../../../src/sim/disk.ts';
import { replaceFile } from '../../../../src/storage/disk/framed-file.ts';
import { RESERVE, Reserve } from '../../../../src/storage/disk/reserve.ts';
import { SILENT } from '../../../support/log-entries.ts';
import { settle } from '../../../support/settle.ts';

const BYTES = 10_000;
const PATH = `/data/${RESERVE}`;
const BALLAST = '/data/ballast';

describe('a reserve', () => {
  let disk: SimDisk;
  let timers: (() => void)[];

  beforeEach(async () => {
    disk = new SimDisk();
    timers = [];
    await disk.makeDirectory('/data');
  });

  function open(bytes = BYTES): Promise<Reserve> {
    const setTimer = (_ms: number, fire: () => void) => {
      timers.push(fire);
      return { cancel: () => void timers.splice(timers.indexOf(fire), 1) };
    };
    const clock = { now: () => 0, monotonic: () => 0, setTimer };
    return Reserve.open({ disk, clock, logger: SILENT, directory: '/data', bytes });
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

  it('is made after the start, bit by bit, and takes real blocks', async () => {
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

  it('is given up for a remedy that finds no room, whatever step of it that is', async () => {
    const reserve = await open();
    await seconds(1);
    disk.isFull = true;
    await replaceFile(reserve.remedies, '/data', 'log-start', new Uint8Array(5000));
    expect(disk.fileAt('/data/log-start')?.size).toBe(5000);
    expect(sizeNow()).toBe(1);
    expect(reserve.obstacle).toMatch(/disk of \/data is full; delete topics/);
    const more = replaceFile(reserve.remedies, '/data', 'other', new Uint8Array(BYTES));
    await expect(more).rejects.toMatchObject({ kind: 'no-space' });
  });

  it('is there for two remedies at the same moment', async () => {
    const reserve = await open();
    await seconds(1);
    disk.isFull = true;
    const remedies = ['a', 'b'].map((name) =>
      replaceFile(reserve.remedies, '/data', name, new Uint8Array(3000)),
    );
    await Promise.all(remedies);
  });

  it('is made again when twice as much is free, and not before', async () => {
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

  it('does not take the last room of a disk that it finds nearly full', async () => {
    await writeBallast(BYTES + 5000);
    disk.isFull = true;
    await disk.remove(BALLAST);
    const reserve = await open();
    await seconds(3);
    expect([reserve.isFull, sizeNow()]).toEqual([false, undefined]);
  });

  it('says to the next process that the disk was full', async () => {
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

  it('that a power cut left empty says nothing', async () => {
    await open();
    await seconds(1);
    const after = disk.clone('power', { data: 'synced', entries: 'made' });
    expect(after.fileAt(PATH)?.size).toBe(0);
    disk = after;
    expect((await open()).isFull).toBe(false);
  });

  it('stays full when the system says that there is room, and there is none', async () => {
    const reserve = await open();
    await seconds(1);
    await reserve.giveUp();
    disk.failAll('write', RESERVE, 'no-space');
    await seconds(3);
    expect([reserve.isFull, sizeNow()]).toEqual([true, 1]);
  });

  it('gives up what a remedy needs while it is made again', async () => {
    const reserve = await open();
    await reserve.giveUp();
    const looked = seconds(1);
    await reserve.giveUp();
    await looked;
    expect([reserve.isFull, sizeNow()]).toEqual([true, 1]);
  });

  it('of another size is made so, and with 0 there is none', async () => {
    await (await open()).close();
    await open();
    await seconds(1);
    await open(BYTES / 2);
    expect(sizeNow()).toBe(BYTES / 2);
    const none = await open(0);
    expect(sizeNow()).toBeUndefined();
    disk.isFull = true;
    const refused = replaceFile(none.remedies, '/data', 'log-start', new Uint8Array(1));
    await expect(refused).rejects.toBeInstanceOf(DiskFault);
    expect(none.isFull).toBe(false);
  });
});
