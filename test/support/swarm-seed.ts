import { expect } from 'vitest';
import { fastTurns } from '../../src/sim/seed-runner/run-pending-microtasks.ts';
import { runSwarm } from '../../src/sim/randomized-runs/run-simulation.ts';

/**
 * Runs the cluster simulation with one seed, and fails the test if a guarantee is violated. The
 * failure message describes the violation and includes the command that reproduces it.
 */
export async function expectPromisesKept(seed: number): Promise<void> {
  const { outcome } = await runSwarm({ seed, settle: fastTurns() });
  if ('failure' in outcome) {
    expect.fail(`${outcome.failure}; again: npm run sim -- --seed ${seed} --trace`);
  }
  expect(outcome.summary.seeds).toBe(1);
}
