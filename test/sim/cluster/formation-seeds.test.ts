// Goal: brokers never form two separate clusters, despite slow DNS updates, crashes and wiped
// disks. The cluster always recovers from the loss of one disk.
// Method: randomized simulation runs. To choose the seeds, set FORMATION_SEEDS, for example to
// 1..1000.
import { expect, it } from 'vitest';
import { runFormation } from '../../support/formation-scenario.ts';

const [first, last] = (process.env['FORMATION_SEEDS'] ?? '1..6').split('..').map(Number);
const seeds = Array.from({ length: (last ?? first!) - first! + 1 }, (_, at) => first! + at);

it.each(seeds)(
  'brokers form exactly one cluster, and it recovers from faults (seed %i)',
  async (seed) => {
    await expect(runFormation(seed)).resolves.toMatch(/healed|lost-majority/);
  },
);
