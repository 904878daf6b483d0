// Goal: after any sequence of operations, the log matches the model. Method: random sequences
// interleaved with clean restarts, process crashes and power failures, compared with the history
// that LogRig keeps.
import * as fc from 'fast-check';
import { describe, it } from 'vitest';
import { SimDisk } from '../../../src/sim/sim-disk.ts';
import { LogRig, onSomePlatform } from '../../support/log-rig.ts';
import { newLogWorld, perform, type Step } from '../../support/log-steps.ts';

const share = fc.double({ min: 0, max: 1, noNaN: true });

const step: fc.Arbitrary<Step> = fc.oneof(
  {
    weight: 8,
    arbitrary: fc.record({
      kind: fc.constant('append' as const),
      batches: fc.integer({ min: 1, max: 5 }),
      records: fc.integer({ min: 1, max: 3 }),
      valueBytes: fc.integer({ min: 10, max: 400 }),
    }),
  },
  {
    weight: 2,
    arbitrary: fc.record({ kind: fc.constant('marker' as const), isConfiguration: fc.boolean() }),
  },
  {
    weight: 1,
    arbitrary: fc.record({
      kind: fc.constant('gap' as const),
      offsets: fc.integer({ min: 1, max: 9 }),
    }),
  },
  {
    weight: 2,
    arbitrary: fc.record({ kind: fc.constant('rewrite' as const), share, salt: fc.nat(100) }),
  },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('close-segment' as const) }) },
  { weight: 4, arbitrary: fc.record({ kind: fc.constant('wait' as const) }) },
  {
    weight: 4,
    arbitrary: fc.record({
      kind: fc.constant('turns' as const),
      count: fc.integer({ min: 1, max: 9 }),
    }),
  },
  { weight: 4, arbitrary: fc.record({ kind: fc.constant('truncate' as const), share }) },
  {
    weight: 1,
    arbitrary: fc.record({
      kind: fc.constant('retention' as const),
      bytes: fc.integer({ min: 0, max: 4000 }),
    }),
  },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('compact' as const), share }) },
  {
    weight: 1,
    arbitrary: fc.record({
      kind: fc.constant('reset' as const),
      distance: fc.integer({ min: 0, max: 20 }),
      ordinal: fc.integer({ min: 0, max: 3 }),
    }),
  },
  { weight: 4, arbitrary: fc.record({ kind: fc.constant('read' as const), share, upTo: share }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('checkpoint' as const) }) },
  {
    weight: 1,
    arbitrary: fc.record({
      kind: fc.constant('restart' as const),
      tailCacheBytes: fc.constantFrom(0, 500, 1 << 20),
    }),
  },
  {
    weight: 2,
    arbitrary: fc.record({
      kind: fc.constant('crash' as const),
      how: fc.constantFrom('process' as const, 'power' as const),
    }),
  },
);

describe('a log under random operations and crashes', () => {
  it('always matches a simple reference model', async () => {
    await fc.assert(
      fc.property(
        fc.array(step, { minLength: 5, maxLength: 40 }),
        fc.nat(1e6),
        async (steps, seed) => {
          const rig = await new LogRig(onSomePlatform(new SimDisk({ seed }), seed)).open({
            hasJournal: seed % 2 === 0,
          });
          const world = newLogWorld(rig);
          for (const one of steps) await perform(world, one);
        },
      ),
      { numRuns: Number(process.env['LOG_MODEL_RUNS'] ?? 60) },
    );
  });
});
