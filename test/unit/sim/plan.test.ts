// Goal: the seeds that CI runs leave out no range of seeds, and no feature or scenario of a range.
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { drawPlan, sampleSeeds, showPlan } from '../../../src/sim/randomized-runs/plan.ts';
import { SimRandom } from '../../../src/sim/sim-random.ts';
import {
  GRAY_FAILURES,
  SCENARIOS,
} from '../../../src/sim/randomized-runs/scenarios/fault-scenario-interface.ts';
import { USUAL_KINDS } from '../../../src/sim/randomized-runs/faults.ts';
import { SUITES } from '../../suites/suites.ts';
import { ROOT } from '../../tidy/sources.ts';

it('a sample has a seed of every range that the plan distinguishes', () => {
  const source = readFileSync(`${ROOT}src/sim/randomized-runs/plan.ts`, 'utf8');
  const firsts = Array.from(source.matchAll(/^const FIRST_\w+ = ([\d_]+);/gm), ([, digits]) =>
    Number(digits!.replaceAll('_', '')),
  );
  expect(sampleSeeds(1)).toEqual([0, ...firsts].map((first) => first + 1));
});

it("CI's seeds include every feature and scenario", () => {
  const count = Number(SUITES['sim']!.ci![0]![1]);
  const words = sampleSeeds(count).flatMap((seed) =>
    showPlan(drawPlan(seed, new SimRandom(seed, 'swarm/plan'), USUAL_KINDS)).split(' '),
  );
  const wanted = [
    ...['members', 'disk-faults', 'table', 'compaction', 'transactions'],
    ...['consumer-groups', 'share-group', 'busy-brokers', 'long-outages'],
    ...['dead-link', 'dead-partition', ...SCENARIOS, ...GRAY_FAILURES],
  ];
  expect(wanted.filter((word) => !words.includes(word))).toEqual([]);
});
