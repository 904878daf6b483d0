// Goal: a simulated crash can leave the disk in any state that a real crash can, but never in an
// impossible state.
// Method: the same crash is simulated with many seeds. Every resulting disk state must be valid,
// and each possible outcome must occur at least once.
import { describe, expect, it } from 'vitest';
import type { Disk, DiskFile } from '../../../src/platform/disk.ts';
import { SimDisk } from '../../../src/sim/sim-disk.ts';
import { Simulation } from '../../../src/sim/simulation.ts';
import { settle } from '../../support/settle.ts';

const SEEDS = Array.from({ length: 200 }, (_, seed) => seed);

async function makeDisk(
  options: { readonly keepsStaleSectors?: boolean } = {},
): Promise<{ disk: SimDisk; file: DiskFile }> {
  const disk = new SimDisk({ seed: 7 });
  disk.keepsStaleSectors = options.keepsStaleSectors === true;
  await disk.makeDirectory('/data');
  const file = await disk.open('/data/log', 'write');
  await disk.syncDirectory('/');
  await disk.syncDirectory('/data');
  return { disk, file };
}

async function bytesOf(disk: Disk, path = '/data/log'): Promise<Uint8Array> {
  const file = await disk.open(path, 'read');
  return file.read(0, 1 << 20);
}

async function namesIn(disk: Disk, path = '/data'): Promise<string> {
  return (await disk.list(path)).map(({ name }) => name).join(' ');
}

function filled(length: number, value: number): Uint8Array {
  return new Uint8Array(length).fill(value);
}

describe('after a process crash', () => {
  it('everything that was written is present, but not yet durable', async () => {
    const { disk, file } = await makeDisk();
    await file.write(0, [filled(1000, 1)]);
    disk.crash('process');
    expect((await bytesOf(disk)).length).toBe(1000);
    disk.crash('power', { data: 'synced' });
    expect((await bytesOf(disk)).length).toBe(0);
  });

  it('a file lock is released', async () => {
    const { disk } = await makeDisk();
    await disk.lock('/data/lock');
    disk.crash('process');
    await disk.lock('/data/lock');
    await expect(disk.lock('/data/lock')).rejects.toThrow('locked');
  });

  it('a write that was still in flight may be applied fully, partly, or not at all', async () => {
    const lengths = new Set<number>();
    for (const seed of SEEDS) {
      const simulation = new Simulation({ seed, settle });
      const disk = simulation.disk('n1');
      const file = await simulation.run(disk.open('/log', 'write'));
      void file.write(0, [filled(100, 1)]);
      simulation.killNode('n1');
      lengths.add((await bytesOf(disk.clone('process'), '/log')).length);
    }
    expect(lengths.has(0)).toBe(true);
    expect(lengths.size).toBeGreaterThan(20);
  });
});

describe('after a power cut', () => {
  it('data in a file that was opened in write-through mode survives without an explicit sync', async () => {
    const { disk } = await makeDisk();
    const file = await disk.open('/data/log', 'write-through');
    await file.write(0, [filled(2000, 1)]);
    disk.crash('power', { data: 'synced' });
    expect(await bytesOf(disk)).toEqual(filled(2000, 1));
  });

  it('synced data is intact, even if a later unsynced write is lost or torn', async () => {
    const { disk, file } = await makeDisk();
    await file.write(0, [filled(2000, 1)]);
    await file.sync();
    await file.write(2000, [filled(3000, 2)]);
    for (const seed of SEEDS) {
      const image = await bytesOf(disk.clone('power', { seed }));
      expect(image.subarray(0, 2000).every((byte) => byte === 1)).toBe(true);
      expect(image.length).toBeLessThanOrEqual(5000);
      expect(image.subarray(2000).every((byte) => byte === 2 || byte === 0)).toBe(true);
    }
  });

  it('an unsynced write can be complete, lost, truncated, torn at sector boundaries, or visible only in the file size', async () => {
    const { disk, file } = await makeDisk();
    await file.write(100, [filled(3000, 2)]);
    const seen = new Set<string>();
    for (const seed of SEEDS) {
      const image = (await bytesOf(disk.clone('power', { seed }))).subarray(100);
      const isKept = [...image].map((byte) => byte === 2);
      const edges = isKept.flatMap((kept, i) => (i > 0 && kept !== isKept[i - 1] ? [i + 100] : []));
      expect(edges.every((edge) => edge % 512 === 0)).toBe(true);
      if (image.length === 0) seen.add('lost');
      else if (!isKept.includes(true)) seen.add('length only');
      else if (!isKept.includes(false)) seen.add(image.length === 3000 ? 'whole' : 'prefix');
      else seen.add('torn');
    }
    expect([...seen].sort()).toEqual(['length only', 'lost', 'prefix', 'torn', 'whole']);
  });

  it('a new file whose directory was not synced may be gone', async () => {
    const { disk } = await makeDisk();
    for (const name of ['a', 'b']) {
      const file = await disk.open(`/data/${name}`, 'write');
      await file.write(0, [filled(10, 1)]);
      await file.sync();
    }
    const seen = new Set<string>();
    for (const seed of SEEDS) seen.add(await namesIn(disk.clone('power', { seed })));
    expect([...seen].sort()).toEqual(['a b log', 'a log', 'b log', 'log']);
    expect(await namesIn(disk.clone('power', { entries: 'synced' }))).toBe('log');
    expect(await namesIn(disk.clone('power', { entries: 'made' }))).toBe('a b log');
  });

  it('a rename is atomic, and the file has exactly one name', async () => {
    const { disk, file } = await makeDisk();
    await file.write(0, [filled(1, 1)]);
    await file.sync();
    const next = await disk.open('/data/log.tmp', 'write');
    await next.write(0, [filled(2, 2)]);
    await next.sync();
    await disk.rename('/data/log.tmp', '/data/log');
    const seen = new Set<string>();
    for (const seed of SEEDS) {
      const image = disk.clone('power', { seed });
      seen.add(`${await namesIn(image)}: ${(await bytesOf(image)).join(',')}`);
    }
    expect([...seen].sort()).toEqual(['log log.tmp: 1', 'log: 1', 'log: 2,2']);
    await disk.syncDirectory('/data');
    expect((await bytesOf(disk.clone('power', { data: 'synced', entries: 'synced' }))).length).toBe(
      2,
    );
  });

  it('a file never has two names, however often it was renamed', async () => {
    const { disk } = await makeDisk();
    await disk.rename('/data/log', '/data/b');
    await disk.rename('/data/b', '/data/c');
    const seen = new Set<string>();
    for (const seed of SEEDS) seen.add(await namesIn(disk.clone('power', { seed })));
    expect([...seen].sort()).toEqual(['b', 'c', 'log']);
  });

  it('a removed file may reappear', async () => {
    const { disk } = await makeDisk();
    await disk.remove('/data/log');
    const seen = new Set<string>();
    for (const seed of SEEDS) seen.add(await namesIn(disk.clone('power', { seed })));
    expect([...seen].sort()).toEqual(['', 'log']);
  });

  it('a truncation may be undone, along with everything that was written after it', async () => {
    const { disk, file } = await makeDisk();
    await file.write(0, [filled(2048, 1)]);
    await file.sync();
    await file.truncate(512);
    await file.write(512, [filled(512, 2)]);
    const seen = new Set<string>();
    for (const seed of SEEDS) {
      const image = await bytesOf(disk.clone('power', { seed }));
      seen.add(`${image.length}:${image[512] ?? '-'}`);
    }
    expect([...seen].sort()).toEqual(['1024:0', '1024:2', '2048:1', '512:-']);
  });

  it('data that was written before a sync began survives, but data written during the sync may be lost', async () => {
    const simulation = new Simulation({ seed: 4, settle });
    const disk = simulation.disk('n1');
    const file = await simulation.run(disk.open('/log', 'write'));
    await simulation.run(disk.syncDirectory('/'));
    await simulation.run(file.write(0, [filled(10, 1)]));
    const syncing = file.sync();
    const writing = file.write(10, [filled(10, 2)]);
    await simulation.run(Promise.all([syncing, writing]));
    expect((await bytesOf(disk.clone('power', { data: 'synced' }), '/log')).length).toBe(10);
  });
});

describe('a failed sync', () => {
  it('leaves the bytes readable, and no later sync makes them durable', async () => {
    const { disk, file } = await makeDisk();
    await file.write(0, [filled(600, 1)]);
    disk.failNext('sync', 'log', 'io');
    await expect(file.sync()).rejects.toMatchObject({ kind: 'io' });
    await file.write(600, [filled(10, 2)]);
    await file.sync();
    expect((await bytesOf(disk))[0]).toBe(1);
    for (const seed of SEEDS.slice(0, 20)) {
      const image = await bytesOf(disk.clone('power', { seed }));
      expect([...image]).toEqual([...filled(600, 0), ...filled(10, 2)]);
    }
  });
});

describe('injected faults', () => {
  it('affect only the nth matching operation on a matching path', async () => {
    const { disk, file } = await makeDisk();
    disk.failNext('write', '/data/log', 'no-space', 2);
    await file.write(0, [filled(4, 1)]);
    await expect(file.write(4, [filled(4, 1)])).rejects.toMatchObject({ kind: 'no-space' });
    await file.write(4, [filled(4, 1)]);
    disk.failNext('open', '/elsewhere', 'too-many-files');
    await disk.open('/data/other', 'write');
  });

  it('can leave part of a failed write in the file', async () => {
    const lengths = new Set<number>();
    for (const seed of SEEDS) {
      const disk = new SimDisk({ seed });
      const file = await disk.open('/log', 'write');
      disk.failNext('write', '/log', 'io');
      await expect(file.write(0, [filled(100, 1)])).rejects.toMatchObject({ kind: 'io' });
      lengths.add(await file.size());
    }
    expect(lengths.size).toBeGreaterThan(20);
  });

  it('that are set with failAll make the operation fail repeatedly until clearFaults is called', async () => {
    const { disk, file } = await makeDisk();
    disk.failAll('truncate', '', 'io');
    await expect(file.truncate(1)).rejects.toMatchObject({ kind: 'io' });
    await expect(file.truncate(1)).rejects.toMatchObject({ kind: 'io' });
    disk.clearFaults();
    await file.truncate(1);
  });

  it('a full disk rejects new files and writes that extend a file, but allows overwrites', async () => {
    const { disk, file } = await makeDisk();
    await file.write(0, [filled(10, 1)]);
    disk.isFull = true;
    await file.write(0, [filled(10, 2)]);
    await expect(file.write(5, [filled(10, 3)])).rejects.toMatchObject({ kind: 'no-space' });
    expect(await file.size()).toBe(10);
    await expect(disk.open('/data/new', 'write')).rejects.toMatchObject({ kind: 'no-space' });
    disk.isFull = false;
    await file.write(10, [filled(10, 3)]);
  });

  it('a full disk has space again after files are removed or truncated', async () => {
    const { disk, file } = await makeDisk();
    await file.write(0, [filled(1000, 1)]);
    disk.isFull = true;
    await file.truncate(400);
    const other = await disk.open('/data/new', 'write');
    await expect(other.write(0, [filled(600, 2)])).rejects.toMatchObject({ kind: 'no-space' });
    await file.close();
    await disk.remove('/data/log');
    await other.write(0, [filled(600, 2)]);
    expect(disk.isFull).toBe(false);
  });

  it('a corrupted byte is read as corrupted, even after a crash', async () => {
    const { disk, file } = await makeDisk();
    await file.write(0, [filled(10, 0)]);
    await file.sync();
    disk.corrupt('/data/log', 3, 0x80);
    expect((await file.read(3, 1))[0]).toBe(0x80);
    expect((await bytesOf(disk.clone('power')))[3]).toBe(0x80);
  });

  it('an unsynced write hides corrupted bytes only until a power failure discards that write', async () => {
    const { disk, file } = await makeDisk();
    await file.write(0, [filled(10, 1)]);
    await file.sync();
    await file.write(4, [filled(2, 2)]);
    disk.fileAt('/data/log')!.damage(3, filled(100, 9));
    expect(await bytesOf(disk)).toEqual(Uint8Array.of(1, 1, 1, 9, 2, 2, 9, 9, 9, 9));
    const cut = disk.clone('power', { data: 'synced' });
    expect(await bytesOf(cut)).toEqual(Uint8Array.of(1, 1, 1, 9, 9, 9, 9, 9, 9, 9));
  });

  it('a disk with keepsStaleSectors remembers the previous contents of each overwritten sector', async () => {
    const { disk, file } = await makeDisk({ keepsStaleSectors: true });
    await file.write(0, [filled(700, 1)]);
    await file.sync();
    await file.write(600, [filled(200, 2)]);
    await file.write(700, [filled(200, 3)]);
    await file.sync();
    const node = disk.fileAt('/data/log')!;
    expect(node.staleSector(0)).toEqual(new Uint8Array(512));
    const second = new Uint8Array(512);
    second.fill(1, 0, 700 - 512);
    expect(node.staleSector(1)).toEqual(second);
    expect(node.staleSector(2)).toBeUndefined();
  });

  it('a stalled disk completes nothing until the stall ends', async () => {
    const simulation = new Simulation({ seed: 1, settle });
    const disk = simulation.disk('n1');
    const file = await simulation.run(disk.open('/log', 'write'));
    disk.stall(5000);
    let isDone = false;
    void file.sync().then(() => (isDone = true));
    await simulation.runFor(4999);
    expect(isDone).toBe(false);
    await simulation.runFor(100);
    expect(isDone).toBe(true);
  });
});

describe('a clone of a simulated disk', () => {
  it('taken after each operation shows what a power cut at that point would leave on disk', async () => {
    const disk = new SimDisk();
    const images: SimDisk[] = [];
    disk.onOperation(() => images.push(disk.clone('power', { data: 'synced', entries: 'synced' })));
    const file = await disk.open('/log', 'write');
    await disk.syncDirectory('/');
    await file.write(0, [filled(10, 1)]);
    await file.sync();
    const described = images.map((image) => image.describe().join());
    expect(described).toEqual([
      '',
      '/log 0 bytes, 0 durable',
      '/log 0 bytes, 0 durable',
      '/log 10 bytes, 10 durable',
    ]);
  });

  it('has no effect on the original disk, or on what that disk loses in a later power cut', async () => {
    const run = async (clones: number): Promise<string[]> => {
      const disk = new SimDisk({ seed: 9 });
      const file = await disk.open('/log', 'write');
      await disk.syncDirectory('/');
      await file.write(0, [filled(5000, 1)]);
      for (let i = 0; i < clones; i += 1) disk.clone('power');
      disk.crash('power');
      return disk.describe();
    };
    expect(await run(5)).toEqual(await run(0));
  });

  it('tears writes the same way for the same seed, and differently for another', async () => {
    const { disk, file } = await makeDisk();
    await file.write(0, [filled(20_000, 1)]);
    const image = async (seed: number): Promise<string> =>
      (await bytesOf(disk.clone('power', { seed }))).join('');
    expect(await image(1)).toBe(await image(1));
    expect(new Set(await Promise.all(SEEDS.slice(0, 20).map(image))).size).toBeGreaterThan(5);
  });
});

describe('bytes passed to a write', () => {
  it('must not be modified before the write completes, or the write fails', async () => {
    const simulation = new Simulation({ seed: 1, settle });
    const file = await simulation.run(simulation.disk('n1').open('/log', 'write'));
    const bytes = filled(10, 1);
    const writing = file.write(0, [bytes]);
    bytes[0] = 2;
    await expect(simulation.run(writing)).rejects.toThrow('do not change');
  });
});
