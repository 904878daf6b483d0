// Goal: a data directory that was restored from an old backup is detected, and an up-to-date
// directory is never mistaken for such a backup.
//
// A broker records version markers ("marks") in its directory and sends them to the other brokers.
// An old backup can be detected because it lacks the newest marks.
import { describe, expect, test } from 'vitest';
import { StartHistory, type SeenStart } from '../../../../src/host/files/start-history.ts';
import { nodeId, uuid } from '../../../../src/model/ids.ts';
import type { DiskFault } from '../../../../src/platform/disk.ts';
import { SimDisk } from '../../../../src/sim/sim-disk.ts';
import { SimRandom } from '../../../../src/sim/sim-random.ts';
import { StorageRefused } from '../../../../src/storage/unusable-directory-error.ts';

const PEER = nodeId(2);
const SEEN: SeenStart = {
  formatId: uuid('AAAAAAAAAAAAAAAAAAAAAg'),
  start: 7,
  startId: uuid('AAAAAAAAAAAAAAAAAAAAAw'),
  mark: 3,
};

const random = new SimRandom(1, 'start-history');

async function newDisk(): Promise<SimDisk> {
  const disk = new SimDisk();
  await disk.makeDirectory('/data');
  await disk.syncDirectory('/');
  return disk;
}

function open(disk: SimDisk): Promise<StartHistory> {
  return StartHistory.open(disk, '/data', random);
}

describe('a data directory', () => {
  test('is not mistaken for an old backup of itself after a power failure', async () => {
    const disk = await newDisk();
    const told = [];
    for (let start = 1; start <= 3; start += 1) {
      const history = await open(disk);
      told.push(await history.now(), await history.markTime(), await history.markTime());
      disk.crash('power');
    }
    expect(told.map(({ start, mark }) => [start, mark])).toEqual([
      ...[0, 1, 2].map((mark) => [1, mark]),
      ...[0, 1, 2].map((mark) => [2, mark]),
      ...[0, 1, 2].map((mark) => [3, mark]),
    ]);
    const history = await open(disk);
    expect(told.filter((mark) => !history.knows(mark))).toEqual([]);
  });

  test('that was copied from another one does not contain the versions that the original recorded later', async () => {
    const disk = await newDisk();
    const history = await open(disk);
    const before = await history.markTime();
    const copy = await open(disk.clone('process'));
    const after = await history.markTime();
    const next = await (await open(disk)).now();
    const own = await copy.now();
    expect(own.start).toBe(next.start);
    expect([before, after, next].map((mark) => copy.knows(mark))).toEqual([true, false, false]);
  });

  test('limits the size of its broker start history, and still recognizes the first start after 300 restarts', async () => {
    const disk = await newDisk();
    const first = await (await open(disk)).now();
    for (let start = 2; start < 300; start += 1) await (await open(disk)).now();
    const history = await open(disk);
    expect(history.knows(first)).toBe(true);
    expect(disk.fileAt('/data/starts')!.size).toBeLessThan(12_000);
  });

  test('counts a broker start only once, even if recording it first fails several times on a full disk', async () => {
    const disk = await newDisk();
    const history = await open(disk);
    disk.isFull = true;
    for (let attempt = 0; attempt < 3; attempt += 1) {
      const fault = await history.now().catch((error: DiskFault) => error.kind);
      expect(fault).toBe('no-space');
    }
    disk.isFull = false;
    expect((await history.now()).start).toBe(1);
  });

  test('that was found to be an outdated copy is still flagged as outdated after a power failure', async () => {
    const disk = await newDisk();
    await (await open(disk)).markOutdated(PEER);
    disk.crash('power');
    expect((await open(disk)).outdatedFor).toBe(PEER);
  });
});

describe("the stored version of a peer's data directory", () => {
  test('still has its latest value after a power failure', async () => {
    const disk = await newDisk();
    const history = await open(disk);
    void history.remember(PEER, { ...SEEN, mark: 2 });
    await history.remember(PEER, SEEN);
    disk.crash('power');
    expect((await open(disk)).seenOf(PEER)).toEqual(SEEN);
  });

  test('stays in memory while the disk is full, and is saved once a later write succeeds', async () => {
    const disk = await newDisk();
    const history = await open(disk);
    const { start } = await history.now();
    disk.isFull = true;
    await history.remember(PEER, SEEN);
    expect(history.seenOf(PEER)).toEqual(SEEN);
    disk.isFull = false;
    await history.markTime();
    const next = await open(disk);
    expect([next.seenOf(PEER), (await next.now()).start]).toEqual([SEEN, start + 1]);
  });

  test('is not rewritten to disk if the peer reports the same values again', async () => {
    const disk = await newDisk();
    const history = await open(disk);
    await history.remember(PEER, SEEN);
    let operations = 0;
    disk.onOperation(() => (operations += 1));
    await history.remember(PEER, SEEN);
    expect(operations).toBe(0);
  });
});

test('the startup history file is rejected as damaged if any bit is flipped', async () => {
  const disk = await newDisk();
  const history = await open(disk);
  await history.now();
  await history.remember(PEER, SEEN);
  const size = disk.fileAt('/data/starts')!.size;
  for (let at = 0; at < size * 8; at += 1) {
    const copy = disk.clone('process');
    copy.corrupt('/data/starts', at >> 3, 1 << (at & 7));
    await expect(open(copy), `bit ${at}`).rejects.toThrow(StorageRefused);
  }
});
