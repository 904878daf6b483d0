// Goal: the spill file returns what was written or fails, stays within its limits, and leaves nothing.
// Method: a simulated disk in virtual time.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { type Extent, SpillFile } from '../../../src/gateway/memory/spill-file.ts';
import { simulatedWorld, sleep } from '../../support/worlds.ts';

const MIB = 2 ** 20;
const BLOCK_BYTES = 100;

async function rig(bytesMax?: number) {
  const { simulation, clock, run } = simulatedWorld();
  const disk = simulation.disk('broker');
  await run(() => disk.makeDirectory('/data'));
  const file = new SpillFile({ disk, clock, directory: '/data', bytesMax });
  const write = (bytes: number, fill = 1) =>
    file.write([new Uint8Array(bytes).fill(fill)], BLOCK_BYTES);
  return { disk, file, write, run, pass: (ms: number) => run(() => sleep(clock, ms)) };
}

async function readAll(file: SpillFile, extent: Extent): Promise<Buffer> {
  const blocks = extent.checksums.map((_, at) => file.read(extent, at * BLOCK_BYTES));
  return Buffer.concat(await Promise.all(blocks));
}

test('in any order of writes, frees and pauses, each extent keeps its bytes and the file empties', async () => {
  const step = fc.oneof(
    fc.record({
      write: fc.array(fc.uint8Array({ minLength: 1, maxLength: 250 }), { minLength: 1 }),
    }),
    fc.record({ free: fc.nat() }),
    fc.record({ pauseMs: fc.nat(1500) }),
  );
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 40 }), async (steps) => {
      const { file, run, pass } = await rig();
      const live: [Extent, Buffer][] = [];
      for (const one of steps) {
        if ('write' in one) {
          const extent = await run(() => file.write(one.write, BLOCK_BYTES));
          live.push([extent, Buffer.concat(one.write)]);
        } else if ('pauseMs' in one) await pass(one.pauseMs);
        else if (live.length > 0) file.free(live.splice(one.free % live.length, 1)[0]![0]);
      }
      for (const [extent, bytes] of live) {
        expect(await run(() => readAll(file, extent))).toEqual(bytes);
        file.free(extent);
      }
      await pass(2000);
      expect(file.bytes).toBe(0);
    }),
    { numRuns: 50 },
  );
});

test('it reuses freed ranges, and rejects the byte beyond its limit', async () => {
  const { file, write, run, pass } = await rig(1000);
  const [first, last] = await run(() => Promise.all([write(600), write(400)]));
  await expect(run(() => write(1))).rejects.toMatchObject({ kind: 'no-space' });
  file.free(first);
  await run(() => write(300));
  expect(file.bytes).toBe(1000);
  file.free(last);
  await pass(1500);
  expect(file.bytes).toBe(300);
});

test('it leaves a nearly full disk to the logs, and reports when the disk fills up later', async () => {
  const { disk, file, write, run, pass } = await rig();
  const reasons: string[] = [];
  file.onExcess = ({ message }) => void reasons.push(message);
  disk.limitFreeBytes(68 * MIB);
  await expect(run(() => write(MIB + 1))).rejects.toThrow('no room on the disk');
  await run(() => write(MIB / 2));
  await pass(3000);
  expect(reasons).toEqual([]);
  disk.limitFreeBytes(50 * MIB);
  await pass(1500);
  expect(reasons[0]).toContain('no room on the disk');
});

test('it has no name while it is in use, so that a crash leaves nothing', async () => {
  const { disk, write, run, pass } = await rig();
  await run(() => write(1000));
  await pass(100);
  expect(await disk.clone('process').list('/data')).toEqual([]);
});

test('a block that has changed on the disk is not returned', async () => {
  const { disk, file, write, run } = await rig();
  disk.failAll('remove', 'spill', 'io');
  const extent = await run(() => write(300));
  disk.corrupt('/data/spill', 150);
  expect(await run(() => file.read(extent, 0))).toHaveLength(BLOCK_BYTES);
  await expect(run(() => file.read(extent, 100))).rejects.toThrow('wrong checksum');
});

test('a read of several blocks fails if the file ends between two of them', async () => {
  const { disk, file, write, run } = await rig();
  disk.failAll('remove', 'spill', 'io');
  const extent = await run(() => write(300));
  await run(async () => (await disk.open('/data/spill', 'write')).truncate(200));
  await expect(run(() => file.read(extent, 0, 3))).rejects.toThrow('wrong checksum');
});

test('after a write has hung, others fail at once until it ends', async () => {
  const { disk, file, write, run, pass } = await rig();
  const kept = await run(() => write(100, 7));
  disk.stall(10_000);
  await expect(run(() => write(100))).rejects.toThrow('took over 2000 ms');
  await expect(write(100)).rejects.toThrow('took over 2000 ms');
  await pass(10_000);
  await run(() => write(100));
  expect([file.bytes, await run(() => readAll(file, kept))]).toEqual([200, Buffer.alloc(100, 7)]);
});

test('a read that hangs fails, and so do the queued reads and the writes until it ends', async () => {
  const { disk, file, write, run, pass } = await rig();
  const extent = await run(() => write(1000, 7));
  disk.stall(30_000);
  const reads = extent.checksums.map((_, at) => file.read(extent, at * BLOCK_BYTES));
  const reasons: string[] = [];
  for (const read of reads) read.catch(({ message }: Error) => reasons.push(message));
  await pass(9000);
  expect(reasons).toEqual([]);
  await pass(2000);
  expect(reasons).toEqual(reads.map(() => expect.stringContaining('took over 10000 ms')));
  await expect(write(100)).rejects.toThrow('took over 10000 ms');
  await pass(20_000);
  expect(await run(() => readAll(file, extent))).toEqual(Buffer.alloc(1000, 7));
});

test('a file that could not be opened is tried again', async () => {
  const { disk, write, run } = await rig();
  disk.failNext('open', 'spill', 'too-many-files');
  await expect(run(() => write(100))).rejects.toMatchObject({ kind: 'too-many-files' });
  expect(await run(() => write(100))).toMatchObject({ bytes: 100 });
});
