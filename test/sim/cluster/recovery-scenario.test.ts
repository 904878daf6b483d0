// Goal: with every feature in use, mistakes can be undone, and lost disks cost only what was not
// archived. Method: a few seeds of the random scenario.
// `npm run suite -- archive --recovery 1..500` runs more.
import { expect, test } from 'vitest';
import { runInterruptedRecovery } from '../../support/interrupted-recovery-scenario.ts';
import { runRecoveryScenario } from '../../support/recovery-scenario.ts';
import { runWrongGuessScenario } from '../../support/wrong-guess-scenario.ts';

test.each([5, 7, 8])('the cluster matches the model after the actions of seed %i', async (seed) => {
  expect(await runRecoveryScenario(seed)).not.toBe('');
});

// `npm run suite -- archive --wrong-guesses 1..300` runs more. In seed 298, a handshake between two
// survivors outlasts both of their recoveries.
test.each([1, 3, 4, 298])(
  'an operator who follows the advice loses nothing, with seed %i',
  async (seed) => {
    expect(await runWrongGuessScenario(seed)).not.toBe('');
  },
);

// `npm run suite -- archive --interruptions 1..300` runs more. In seed 36, a partition restarts empty
// in a second recovery, and its term has to pass that of the first.
test.each([1, 2, 3, 36])(
  'no interruption, restart or repeated command loses what a survivor held, with seed %i',
  async (seed) => {
    expect(await runInterruptedRecovery(seed)).not.toBe('');
  },
);
