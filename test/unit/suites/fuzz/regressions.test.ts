// Goal: bugs that the fuzzer has found stay fixed. Method: run every input in test/suites/fuzz/regressions
// against its target.
import { beforeAll, describe, expect, it } from 'vitest';
import { verdictOf } from '../../../suites/fuzz/fuzz.ts';
import { readRegressions } from '../../../suites/fuzz/regression-files.ts';
import { TARGETS } from '../../../suites/fuzz/targets/all.ts';

const regressions = readRegressions();

beforeAll(async () => {
  // Generate each target's seeds first, because some targets do their setup in `seeds()`, such as
  // installing compression codecs.
  for (const target of TARGETS) await target.seeds();
});

it('at least five saved fuzzer regression inputs exist, so the regression test cannot pass by checking nothing', () => {
  expect(regressions.length).toBeGreaterThanOrEqual(5);
});

describe.each(regressions)('$name', ({ kept: { target: name, why, input } }) => {
  it(`either accepts or cleanly rejects a saved regression input (${why})`, async () => {
    const target = TARGETS.find((one) => one.name === name);
    expect(target, `a target called ${name}`).toBeDefined();
    expect((await verdictOf(target!, input)).feature.length).toBeGreaterThan(0);
  });
});

describe.each(TARGETS)('the fuzz target $name', (target) => {
  it('accepts all of its seed inputs', async () => {
    const seeds = await target.seeds();
    expect(seeds.length).toBeGreaterThan(0);
    for (const { bytes } of seeds) {
      expect(await verdictOf(target, bytes.slice())).toMatchObject({ isAccepted: true });
    }
  });
});
