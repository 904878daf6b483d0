// Goal: rolling segments does not slow a bulk load, and the log still follows its retention.
// Method: a simulated broker takes batches of 1 MB as fast as it can. The time is compared with that
// for a topic with its own segment.bytes, which is never rolled early.
import { expect, test } from 'vitest';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { segmentBytesMax } from '../../../src/storage/retention.ts';
import { SETTINGS } from '../../support/log-entries.ts';
import { inWorld, pause } from '../../support/sim-broker.ts';

const MIB = 1024 * 1024;
const IN_FLIGHT = 16;

function load(
  count: number,
  syncMs: number,
  configs: Record<string, string>,
  { pauseMs = 0, freeBytes = Infinity } = {},
) {
  return inWorld({ brokers: 1, virtualMsMax: 600_000 }, async ({ cluster, simulation }) => {
    const broker = cluster.broker(1);
    simulation.disk(hostOf(1)).limitFreeBytes(freeBytes);
    await broker.createTopic({ name: 't', placed: [[1]], configs });
    const { log } = [...cluster.replicas(1)].find(({ options }) => options.name === 't/0')!;
    simulation.disk(hostOf(1)).syncDelayMs = syncMs;
    const builder = new BatchBuilder();
    const timestampMs = Math.floor(simulation.clock('cli').now());
    builder.append({ key: null, value: new Uint8Array(1_000_000), timestampMs });
    const batch = builder.finish();
    const startMs = simulation.now;
    let [left, peakBytes] = [count, 0];
    const write = async (): Promise<void> => {
      while (left > 0) {
        left -= 1;
        const records = batch.slice();
        await broker.produce({ topic: 't', partition: 0, acks: -1, timeoutMs: 30_000, records });
        peakBytes = Math.max(peakBytes, log.sizeBytes);
        if (pauseMs > 0) await pause(simulation, pauseMs);
      }
    };
    await Promise.all(Array.from({ length: IN_FLIGHT }, write));
    const tookMs = simulation.now - startMs;
    const segments = log.rewriter.closed.length + 1;
    await pause(simulation, 45_000);
    return { tookMs, segments, peakBytes, finalBytes: log.sizeBytes };
  });
}

const UNROLLED = { 'segment.bytes': String(1024 * MIB) };

test.each([0, 200])('a new partition loads at the rate of a disk with %i ms syncs', async (ms) => {
  const { tookMs, segments } = await load(60, ms, {});
  expect(tookMs).toBeLessThan(1.02 * (await load(60, ms, UNROLLED)).tookMs);
  expect(segments).toBe(1);
});

test.each([
  [0, 1.1],
  [200, 1.3],
])(
  'with %i ms syncs, a small retention.bytes limits the size and costs at most a factor of %d',
  async (syncMs, factor) => {
    const limit = 8 * MIB;
    const small = await load(60, syncMs, { 'retention.bytes': String(limit) });
    expect(small.tookMs).toBeLessThan(factor * (await load(60, syncMs, UNROLLED)).tookMs);
    const formula = 1.2 * limit + 4 * MIB;
    expect(small.finalBytes).toBeLessThan(formula);
    expect(small.finalBytes).toBeGreaterThanOrEqual(limit);
  },
);

test('a load of 16 MB/s exceeds a small retention.bytes by at most two seconds of writes', async () => {
  const limit = 8 * MIB;
  const { peakBytes } = await load(160, 0, { 'retention.bytes': String(limit) }, { pauseMs: 1000 });
  expect(peakBytes).toBeLessThan(1.2 * limit + 4 * MIB + 2 * IN_FLIGHT * MIB);
});

// A full disk has no room to copy part of a segment, so only whole ones can be deleted.
test.each([0, 200])('a small disk with %i ms syncs still gets small segments', async (ms) => {
  const { segments } = await load(60, ms, {}, { freeBytes: 128 * MIB });
  expect(segments).toBeGreaterThan(7);
});

test('a long bulk load leaves an older half that can be deleted without a copy', () => {
  const settings = { ...SETTINGS, segmentBytes: 1024 * MIB, followsRetention: true };
  const limitAt = (mib: number): number =>
    segmentBytesMax(settings, mib * MIB, { ageMs: 1000, openMs: 1000, rollMs: 5 }) / MIB;
  expect([10, 256, 1000, 5000].map(limitAt)).toEqual([128, 128, 500, 1024]);
});
