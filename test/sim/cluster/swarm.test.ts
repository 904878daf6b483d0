// Goal: as long as a majority of the disks stay intact, the cluster keeps all its guarantees to
// clients during faults, and is healthy soon after the last fault.
// Method: randomized simulations of complete brokers (src/sim/randomized-runs). A few seeds run by
// default, and SIM_SEEDS=A..B selects others. `npm run sim -- --seed N --trace` replays a seed. One
// seed runs twice, to check that the simulation is deterministic.
import { describe, expect, test } from 'vitest';
import { runSwarm } from '../../../src/sim/randomized-runs/run-simulation.ts';
import { fastTurns, settle } from '../../../src/sim/seed-runner/run-pending-microtasks.ts';
import { expectPromisesKept } from '../../support/swarm-seed.ts';

const [FIRST, LAST] = (process.env['SIM_SEEDS'] ?? '17..18').split('..').map(Number);

describe('a randomized simulation of a cluster', () => {
  const count = (LAST ?? FIRST!) - FIRST! + 1;
  const seeds = Array.from({ length: count }, (_, at) => FIRST! + at);
  test.each(seeds)('violates no guarantee with seed %i', { timeout: 300_000 }, expectPromisesKept);
});

// Regression seeds. Each one has revealed the kind of bug that its scenario is designed to find.
test.each([
  ['stale-config', 900_000],
  ['racks', 900_006],
  ['bad-blocks', 900_041],
  ['delayed-requests', 900_014],
])('the fault scenario %s violates no guarantee with seed %i', (_, seed) =>
  expectPromisesKept(seed),
);

test('a seed produces the same simulation trace regardless of how events are spread over turns of the event loop', async () => {
  const runs = [
    await runSwarm({ seed: 16, settle }),
    await runSwarm({ seed: 16, settle: fastTurns() }),
  ];
  expect(new Set(runs.map(({ traceHash }) => traceHash)).size).toBe(1);
  expect(runs[0]!.traceLines.length).toBeGreaterThan(100);
});
