/** The program that `build.ts` bundles: runs the cells that its arguments name, and prints their figures. */
import zlib from 'node:zlib';
import { installNativeCrc32c } from '../../../src/base/crc32c.ts';
import { fastTurns } from '../../../src/sim/seed-runner/run-pending-microtasks.ts';
import { Simulation } from '../../../src/sim/simulation.ts';
import { runCell } from './cell.ts';
import { CELLS } from './cells.ts';

const VIRTUAL_MS_MAX = 90 * 60_000;

const [seed, ...names] = process.argv.slice(2);
installNativeCrc32c(zlib);
for (const { name, load, condition } of CELLS.filter((cell) => names.includes(cell.name))) {
  const simulation = new Simulation({ seed: Number(seed), settle: fastTurns() });
  const result = await simulation.run(runCell(simulation, load, condition), VIRTUAL_MS_MAX).then(
    (figures) =>
      Object.fromEntries(Object.entries(figures).map(([key, n]) => [key, Math.round(n)])),
    (error: unknown) => String(error),
  );
  console.log(JSON.stringify([name, result]));
}
