// Goal: a deleted topic comes back whole while its applications run and brokers fail.
// Method: a few seeds of the random scenario. `npm run suite -- archive --deletions 1..200` runs more.
import { test } from 'vitest';
import { runDeletionScenario } from '../../support/deletion-scenario.ts';

test.each([2, 3])('an operator deletes and restores a topic in use, with seed %i', async (seed) => {
  await runDeletionScenario(seed);
});
