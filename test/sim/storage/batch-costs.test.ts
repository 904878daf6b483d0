// Goal: the cost of producing a batch does not regress, whether a topic has few partitions or many.
// Method: produces 8,000 batches per second to simulated brokers, and counts operations such as
// messages and disk writes. The counts are the same on every machine. The limits allow for the
// spread among seeds, because any change of timing acts as a new seed. If an optimization reduces a
// count, lower its limit below.
import { expect, test } from 'vitest';
import { countBatchCosts } from '../../support/batch-costs.ts';

test.each([
  [1, { messages: 0.55, pumps: 1.1, diskWrites: 0.4, promises: 27 }],
  [100, { messages: 4.2, pumps: 8.3, diskWrites: 0.8, promises: 44 }],
])(
  'with %i partitions, the average cost of producing a batch does not exceed these limits: %j',
  async (partitionCount, bounds) => {
    const costs = await countBatchCosts({ partitionCount, batchesPerMs: 8, durationMs: 300 });
    for (const [what, bound] of Object.entries(bounds)) {
      expect.soft(costs[what as keyof typeof bounds], what).toBeLessThanOrEqual(bound);
      expect.soft(costs[what as keyof typeof bounds], what).toBeGreaterThan(bound / 2);
    }
  },
);
