import { expect } from 'vitest';
import { fastTurns } from '../../src/sim/seed-runner/run-pending-microtasks.ts';
import { runSwarm } from '../../src/sim/randomized-runs/run-simulation.ts';

/**
 * Runs one seed of the cluster simulation. If a guarantee is violated, one line says which, when,
 * where, and how to reproduce it.
 */
export async function expectPromisesKept(seed: number): Promise<void> {
  const { outcome } = await runSwarm({ seed, settle: fastTurns() });
  if ('failure' in outcome) {
    expect.fail(`${outcome.failure}; again: npm run sim -- --seed ${seed} --trace`);
  }
  expect(outcome.summary.seeds).toBe(1);
}
