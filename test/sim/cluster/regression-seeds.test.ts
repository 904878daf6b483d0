// Goal: Flotilla bugs that the randomized cluster simulation once found stay fixed.
// Method: for each such bug, rerun the simulation with the seed that exposed it (seeds.txt).
import { readFileSync } from 'node:fs';
import { describe, test } from 'vitest';
import { expectPromisesKept } from '../../support/swarm-seed.ts';

const KEPT = readFileSync(new URL('seeds.txt', import.meta.url), 'utf8')
  .split('\n')
  .filter((line) => /^\d+ \w+ product: (?!as )/.test(line))
  .map((line) => Number.parseInt(line, 10));

describe('a randomized simulation of a cluster', () => {
  test.each([...new Set(KEPT)])(
    'violates no guarantee with the regression seed %i',
    { timeout: 300_000 },
    expectPromisesKept,
  );
});
