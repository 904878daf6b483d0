// Goal: a simulated thread that is busy delays its own next callback, and no other thread.
// Method: callbacks that are charged hours, beside which the time that they really take is nothing.
import { existsSync } from 'node:fs';
import { expect, test } from 'vitest';
import { Simulation } from '../../../src/sim/simulation.ts';
import { settledTurns } from '../../../src/sim/turns.ts';
import { settle } from '../../support/settle.ts';

const HOUR_MS = 3_600_000;

test.skipIf(!existsSync('/proc/thread-self/schedstat'))('each thread has its core', async () => {
  const { Core, Cores } = await import('../../../bench/threads/cores.ts');
  const cores = new Cores();
  cores.simulation = new Simulation({ seed: 1, settle: cores.timed(settledTurns(settle)) });
  const [main, other] = [new Core(cores), new Core(cores)];
  const begun: Record<string, number> = {};
  const work = (core: typeof main, name: string, hours: number) => (): void => {
    begun[name] = Math.round(core.clock.monotonic() / HOUR_MS);
    // What a promise sets off belongs to the callback.
    void Promise.resolve().then(() => core.charge(1000 * hours * HOUR_MS));
  };
  main.atEndOfTurn(work(main, 'end of the turn', 1));
  main.post(work(main, 'first', 2));
  main.post(work(main, 'second', 3));
  other.post(() => {
    other.charge(1000 * HOUR_MS);
    cores.after(0, () => main.post(work(main, 'next turn', 1)));
  });
  other.post(work(other, 'beside', 1));
  await cores.simulation.runFor(24 * HOUR_MS);
  expect(begun).toEqual({ first: 0, beside: 1, second: 2, 'end of the turn': 5, 'next turn': 6 });
  expect([main, other].map(({ busyMs }) => Math.round(busyMs / HOUR_MS))).toEqual([7, 2]);
});
