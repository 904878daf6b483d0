// Goal: a fast client gets many slices from each read of the spill file, and others cost little.
// Method: a spill file on a simulated disk, whose reads are recorded, in virtual time.
import { randomBytes } from 'node:crypto';
import { expect, test, vi } from 'vitest';
import { SpillReadAhead } from '../../../src/gateway/memory/spill-read-ahead.ts';
import { SpillFile } from '../../../src/gateway/memory/spill-file.ts';
import { simulatedWorld, sleep } from '../../support/worlds.ts';

const SLICE_BYTES = 100;

async function rig() {
  const { simulation, clock, run } = simulatedWorld();
  const disk = simulation.disk('broker');
  await run(() => disk.makeDirectory('/data'));
  disk.failAll('remove', 'spill', 'io');
  const file = new SpillFile({ disk, clock, directory: '/data' });
  const readAhead = new SpillReadAhead(file, clock);
  const reads = vi.spyOn(file, 'read');
  const open = async (size: number) => {
    const sent = randomBytes(size);
    const extent = await run(() => file.write([sent], SLICE_BYTES));
    const slices: Uint8Array[] = [];
    const take = async (count: number, pauseMs = 0): Promise<void> => {
      for (let left = count; left > 0; left -= 1) {
        slices.push(await readAhead.read(extent, slices.length * SLICE_BYTES, () => false));
        if (pauseMs > 0) await sleep(clock, pauseMs);
      }
    };
    return { sent, slices, take };
  };
  /** The number of slices in each read since the last call. */
  const counts = () => reads.mock.calls.splice(0).map(([, , count]) => count);
  return { disk, open, counts, run, pass: (ms: number) => run(() => sleep(clock, ms)) };
}

test('the reads of a fast client grow, and no slice keeps more than its own bytes', async () => {
  const { open, counts, run } = await rig();
  const { sent, slices, take } = await open(4950);
  await run(() => take(50));
  expect(counts()).toEqual([1, 2, 4, 8, 16, 16, 3]);
  expect(Buffer.concat(slices)).toEqual(sent);
  expect(Math.max(...slices.slice(1).map(({ buffer }) => buffer.byteLength))).toBe(SLICE_BYTES);
});

test('what a client does not take soon is read again, and its reads seldom grow after that', async () => {
  const { open, counts, run } = await rig();
  const { sent, slices, take } = await open(5000);
  await run(() => take(15));
  await run(() => take(35, 30));
  expect(counts()).toEqual([1, 2, 4, 8, 16, ...Array(17).fill(1), 2, ...Array(16).fill(1)]);
  expect(Buffer.concat(slices)).toEqual(sent);
});

test('clients that stop share one limit, and give it back', async () => {
  const { open, counts, run, pass } = await rig();
  const clients: Awaited<ReturnType<typeof open>>[] = [];
  while (clients.length < 10) clients.push(await open(5000));
  for (const { take } of clients) await run(() => take(15));
  counts();
  await run(() => Promise.all(clients.map(({ take }) => take(1))));
  expect(counts()).toEqual([16, 16, 16, 16, 16, 16, 16, 16, 1, 1]);
  await pass(30);
  await run(() => clients[9]!.take(16));
  expect(counts()).toEqual([16]);
});

test('damage in any block of a read is found, and failed reads give the limit back', async () => {
  const { disk, open, counts, run } = await rig();
  for (let at = 0; at < 10; at += 1) {
    const { take } = await open(5000);
    disk.corrupt('/data/spill', at * 5000 + 1550 + at * 160);
    await run(() => take(15));
    await expect(run(() => take(1))).rejects.toThrow('wrong checksum');
    expect(counts()).toEqual([1, 2, 4, 8, 16]);
  }
});
