/**
 * The real and the simulated environment for contract tests. Each case is written once, as plain
 * async code. `run` awaits it in the real environment, and advances virtual time until it finishes
 * in the simulated one.
 */
import { NodeClock } from '../../src/nodejs/node-clock.ts';
import type { Clock } from '../../src/platform/clock.ts';
import { Simulation } from '../../src/sim/simulation.ts';
import { settle } from './settle.ts';

export interface World {
  readonly clock: Clock;
  readonly run: <T>(work: () => Promise<T>) => Promise<T>;
}

export function realWorld(): World {
  return { clock: new NodeClock(), run: (work) => work() };
}

export interface SimulatedWorld extends World {
  readonly simulation: Simulation;
}

export function simulatedWorld(seed = 1): SimulatedWorld {
  const simulation = new Simulation({ seed, settle });
  return {
    simulation,
    clock: simulation.clock('case'),
    run: (work) => simulation.run(work()),
  };
}

export function sleep(clock: Clock, ms: number): Promise<void> {
  return new Promise((resolve) => {
    clock.setTimer(ms, resolve);
  });
}

/** Polls until the condition holds. */
export async function until(clock: Clock, isTrue: () => boolean, msMax = 5000): Promise<void> {
  const deadline = clock.monotonic() + msMax;
  while (!isTrue()) {
    if (clock.monotonic() > deadline)
      throw new Error(`not true within ${msMax} ms: ${String(isTrue)}`);
    await sleep(clock, 1);
  }
}
