// Goal: the benchmarks use a minimal replicated log as their baseline. For a fair comparison, it
// must deliver exactly the data that was sent and reject corrupt data.
//
// Method: split random frames into random chunks, then do a short run with real processes. Speed is
// not tested.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { majorityCount } from '../../../src/cli/bench/minimal-replicated-log/cumulative-acks.ts';
import {
  FrameSplitter,
  makeFrame,
} from '../../../src/cli/bench/minimal-replicated-log/frame-splitter.ts';
import { measureCeil } from '../../../src/cli/bench/minimal-replicated-log/measure-throughput.ts';
import { NodeClock } from '../../../src/nodejs/node-clock.ts';

test('frames are reassembled however the stream is split into chunks', async () => {
  const payloads = fc.array(fc.uint8Array({ maxLength: 40 }), { minLength: 1, maxLength: 20 });
  const cuts = fc.array(fc.integer({ min: 1, max: 50 }), { minLength: 1 });
  await fc.assert(
    fc.property(payloads, cuts, (all, sizes) => {
      const frames = all.map((payload) => makeFrame(payload));
      const stream = Buffer.concat(frames);
      const ends = frames.map((_, i) => Buffer.concat(frames.slice(0, i + 1)).length);
      const splitter = new FrameSplitter();
      const out: Buffer[] = [];
      let count = 0;
      for (let at = 0, i = 0; at < stream.length; i += 1) {
        const size = sizes.at(i % sizes.length) ?? 1;
        const run = splitter.push(stream.subarray(at, at + size));
        at = Math.min(stream.length, at + size);
        if (run !== undefined) {
          out.push(...run.chunks);
          count += run.frames;
          expect(Buffer.concat(run.chunks).length).toBe(run.bytes);
        }
        // Each frame is returned as soon as its last byte has arrived, and no earlier.
        expect(count).toBe(ends.filter((end) => end <= at).length);
      }
      expect(Buffer.concat(out).equals(stream)).toBe(true);
    }),
  );
});

test('a frame with a flipped bit in its payload fails the checksum', () => {
  const frame = makeFrame(Buffer.from('some payload'));
  frame.writeUInt8(frame.readUInt8(12) ^ 1, 12);
  expect(() => new FrameSplitter().push(frame)).toThrow('checksum');
});

test('a batch counts as committed once a majority of the replicas has it', () => {
  expect(majorityCount([5])).toBe(5);
  expect(majorityCount([9, 3, 7])).toBe(7);
  expect(majorityCount([0, 0, 7])).toBe(0);
  expect(majorityCount([4, 3, 2, 1])).toBe(2);
});

test.each([
  { leg: 'tcp', durability: 'fsync', replicas: 3 },
  { leg: 'ws', durability: 'page-cache', replicas: 3 },
  { leg: 'tcp', durability: 'page-cache', replicas: 1 },
] as const)(
  'the baseline replication benchmark gets an acknowledgment for every batch ($replicas replicas, transport $leg)',
  async (shape) => {
    const load = { inFlight: 4, batches: 50 };
    const report = await measureCeil({ ...shape, batchBytes: 70_000 }, load, new NodeClock());
    expect(report).toMatchObject({ ...shape, batchBytes: 70_000, inFlight: 4, batches: 50 });
    expect(report.latencyMs.p50).toBeGreaterThan(0);
  },
);
