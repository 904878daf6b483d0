// Goal: the seed determines what a chaos run does, every kind of fault occurs, and the command line
// is parsed correctly.
import { describe, expect, it } from 'vitest';
import { FAULT_NAMES, faultOf, type FaultName } from '../../../suites/chaos/faults/catalogue.ts';
import { parseOptions } from '../../../suites/chaos/options.ts';
import { schedule, type Step } from '../../../suites/chaos/schedule.ts';
import { Tools } from '../../../suites/chaos/tools.ts';

const PACE = { holdMs: [1, 9], quietMs: [2, 3] } as const;

function steps(seed: number, names: readonly FaultName[], count: number): Step[] {
  const plan = schedule(seed, names, PACE);
  return Array.from({ length: count }, () => plan.next().value);
}

describe('the fault schedule of a chaos test', () => {
  it('is the same for the same seed, and differs for a different seed', () => {
    expect(steps(7, FAULT_NAMES, 100)).toEqual(steps(7, FAULT_NAMES, 100));
    expect(steps(7, FAULT_NAMES, 100)).not.toEqual(steps(8, FAULT_NAMES, 100));
  });

  it('uses every kind of fault once before it repeats any', () => {
    const rounds = steps(1, FAULT_NAMES, 3 * FAULT_NAMES.length);
    for (const round of [0, 1, 2]) {
      const names = rounds.slice(round * FAULT_NAMES.length, (round + 1) * FAULT_NAMES.length);
      expect(names.map(({ fault }) => fault).sort()).toEqual([...FAULT_NAMES].sort());
    }
    expect(rounds.map(({ number }) => number)).toEqual(rounds.map((_, at) => at + 1));
  });

  it('keeps fault timings within the configured ranges, and lets only network faults overlap with others', () => {
    const some = steps(3, FAULT_NAMES, 500);
    expect(some.filter(({ around }) => around !== undefined).length).toBeGreaterThan(20);
    for (const { fault, around, holdMs, quietMs } of some) {
      expect([holdMs >= 1 && holdMs <= 9, quietMs >= 2 && quietMs <= 3]).toEqual([true, true]);
      if (around === undefined) continue;
      expect([faultOf(around).goesWithOthers, faultOf(fault).goesWithOthers ?? false]).toEqual([
        true,
        false,
      ]);
    }
  });

  it('uses only the faults that it is given', () => {
    const names = new Set(
      steps(1, ['kill', 'pause'], 50).flatMap((one) => [one.fault, one.around]),
    );
    expect(names).toEqual(new Set(['kill', 'pause', undefined]));
  });
});

describe('a missing tool', () => {
  it('is reported as the reason why the chaos test skips a fault that needs the tool', () => {
    const tools = Tools.of(['root', 'ip']);
    expect(tools.whyNot(['root', 'ip'])).toBeUndefined();
    expect(tools.whyNot(['root', 'ip', 'nft', 'nsenter'])).toBe('no nft, no nsenter here');
    expect(Tools.of(['nft']).whyNot(['root', 'nft', 'ip'])).toBe('not root');
  });
});

describe('the command line of the chaos test', () => {
  it('sets the seed, the duration and the kinds of fault', () => {
    expect(parseOptions([], 5)).toMatchObject({ seed: 5, faults: FAULT_NAMES, forMs: 300_000 });
    const args = ['--minutes', '0.5', '--seed', '17', '--faults', 'kill,pause'];
    expect(parseOptions(args, 5)).toMatchObject({
      seed: 17,
      forMs: 30_000,
      faults: ['kill', 'pause'],
    });
    expect(parseOptions(['--smoke'], 5)).toMatchObject({ seed: 5, forMs: 45_000 });
    expect(parseOptions(['--smoke', '--minutes', '2'], 5)).toMatchObject({ forMs: 120_000 });
  });

  it.each([
    [['--minutes', 'x'], '--minutes requires'],
    [['--minutes', '0'], '--minutes requires'],
    [['--seed'], '--seed requires'],
    [['--faults', 'kill,flood'], 'There is no fault "flood"'],
    [['--loud'], 'Unknown argument "--loud"'],
  ])('is rejected with an explanation if it has the invalid arguments %j', (args, sentence) => {
    expect(parseOptions(args, 5)).toContain(sentence);
  });
});
