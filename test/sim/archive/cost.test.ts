// Goal: the cost of a slow partition follows its data, not its age. Method: three simulated brokers
// archive one record per round for as many rounds as a week has, and the bucket counts the requests.
import { expect, test } from 'vitest';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import { TIERED, withArchive, type ArchiveWorld } from '../../support/archive-world.ts';

const ROUND_MS = 200;
const ROUNDS_PER_DAY = 288;
const ROUNDS = 7 * ROUNDS_PER_DAY;
const DAY_MS = 86_400_000;
const MIB = 1024 * 1024;

function withWeek(
  { brokers, mergeBytes }: { readonly brokers: number; readonly mergeBytes: number },
  script: (world: ArchiveWorld) => Promise<void>,
) {
  const simulatedDayMs = ROUNDS_PER_DAY * ROUND_MS;
  const options = {
    brokers,
    settings: { 'remote.upload.interval.ms': ROUND_MS, 'remote.delete.delay.ms': simulatedDayMs },
    archiveLimits: {
      objectBytes: 16 * MIB,
      blockBytes: 2 * MIB,
      mergeBytes,
      pageObjects: 256,
      sweepIntervalMs: simulatedDayMs,
      dropIntervalMsMax: simulatedDayMs / 24,
    },
  };
  return withArchive(options, async (world) => {
    const configs = { 'local.retention.bytes': '-1', 'retention.ms': `${8 * DAY_MS}` };
    await world.create('orders', { ...TIERED, ...configs, 'segment.bytes': '16384' });
    const request = { topic: 'orders', partition: 0, acks: -1, timeoutMs: 2000 } as const;
    const firstMs = Math.floor(world.nowMs) - 7 * DAY_MS;
    for (let round = 0; round < ROUNDS; round += 1) {
      const builder = new BatchBuilder();
      const timestampMs = firstMs + (round * DAY_MS) / ROUNDS_PER_DAY;
      builder.append({ key: null, value: new Uint8Array(100), timestampMs });
      await Promise.all([
        world.broker.produce({ ...request, records: builder.finish() }),
        world.sleep(ROUND_MS),
      ]);
    }
    await script(world);
  });
}

/** Reads the whole partition from the archive, with 30 ms per request. */
async function readWeek(world: ArchiveWorld) {
  const { bucket, simulation } = world;
  await world.broker.alterTopicConfig('orders', { 'local.retention.bytes': '1024' });
  await world.until('segments are dropped', () => world.localStart('orders') > ROUNDS - 100);
  bucket.latencyMs = 30;
  let gets = 0;
  bucket.faultOf = (method, key) => void (gets += Number(method === 'get' && /\/0\/\d/.test(key)));
  const startedMs = simulation.now;
  expect(await world.read('orders')).toHaveLength(ROUNDS);
  return { gets, ms: simulation.now - startedMs };
}

// Without merging and reading ahead, the heads took 196 kB per round, and the read 3,967 GETs and 119 s.
test(
  'a week of a slow partition has small heads, and takes few requests to read',
  { timeout: 200_000 },
  () =>
    withWeek({ brokers: 3, mergeBytes: 2 * MIB }, async (world) => {
      const { headBytes, requests } = world.bucket;
      expect(headBytes / ROUNDS).toBeLessThan(10_000);
      // One PUT per round is the catalog.
      expect(requests.put / ROUNDS).toBeLessThan(3.3);
      const { gets, ms } = await readWeek(world);
      expect(gets).toBeLessThan(40);
      expect(ms).toBeLessThan(1000);
    }),
);

test(
  'a week of objects that an older version did not merge is read in parallel',
  { timeout: 200_000 },
  () =>
    withWeek({ brokers: 1, mergeBytes: 0 }, async (world) => {
      const { gets, ms } = await readWeek(world);
      expect(gets).toBeLessThanOrEqual(ROUNDS);
      expect(ms).toBeLessThan(11_000);
    }),
);
