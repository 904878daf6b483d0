// Goal: `npm run bench` measures each contender once a round, and tells no ratio that was not measured. Method: rows of
// two systems that are never started.
import { describe, expect, it } from 'vitest';
import { renderChart } from '../../../bench/published/chart.ts';
import { putBetweenMarks } from '../../../bench/published/publish.ts';
import { renderTable } from '../../../bench/published/table.ts';
import { judge } from '../../../bench/published/verdict.ts';
import { CHAPTERS } from '../../../bench/rows/index.ts';
import { chooseRows, withoutMissing } from '../../../bench/run/choose.ts';
import { newDocument, type BenchDocument, type Run } from '../../../bench/run/document.ts';
import { estimateSeconds, firstPace, planSessions } from '../../../bench/run/plan.ts';
import { atLeast, atMost, type Row, type System } from '../../../bench/run/row.ts';

const never = (): Promise<never> => Promise.reject(new Error('no test starts it'));

function system(name: string, missing?: string): System {
  return { name, startSeconds: 5, missing: () => missing, start: never };
}

const [ours, theirs, absent] = [system('A'), system('B'), system('C', 'C is not installed.')];
const load = { name: 'load', extraSeconds: 1, run: never };

function row(name: string, peer = theirs, extra: Partial<Row> = {}): Row {
  const [a, b] = [
    { system: ours, load },
    { system: peer, load },
  ];
  return { name, title: name, figure: 'recordsPerSecond', ours: a, theirs: b, ...extra };
}

function run(round: number, contender: string, recordsPerSecond: number): Run {
  return { round, contender, startedAt: '', figures: { recordsPerSecond }, cpu: undefined };
}

function document(runs: readonly Run[]): BenchDocument {
  const options = { rows: ['x'], rounds: 3, secondsPerRun: 10, skipped: {} };
  return { ...newDocument(options), runs };
}

const THREE = document([
  run(1, 'A: load', 400),
  run(1, 'B: load', 100),
  run(2, 'A: load', 300),
  run(2, 'B: load', 100),
  run(3, 'A: load', 900),
  run(3, 'B: load', 150),
]);

describe('the plan', () => {
  const chapters = [[row('x'), row('y', theirs, { figure: 'p50Ms' })]];

  it('runs a contender of two rows once a round, and begins every second round with the other system', () => {
    const sessions = planSessions({ chapters, rounds: 2, isDone: () => false });
    expect(sessions.map((one) => [one.round, one.system.name, one.contenders.length])).toEqual([
      [1, 'A', 1],
      [1, 'B', 1],
      [2, 'B', 1],
      [2, 'A', 1],
    ]);
    const pace = { warmupMs: 4000, measureMs: 10_000 };
    expect(estimateSeconds(sessions, pace)).toBe(4 * (5 + 1 + 14));
    expect(firstPace({ ...ours, coldMs: 12_000 }, pace).warmupMs).toBe(14_000);
  });

  it('leaves out what an interrupted run has done', () => {
    const isDone = (round: number, name: string): boolean => round === 1 || name === 'B: load';
    const sessions = planSessions({ chapters, rounds: 2, isDone });
    expect(sessions.map((one) => one.system.name)).toEqual(['A']);
  });
});

describe('the choice', () => {
  it('refuses a row that there is not', () => {
    expect(() => chooseRows([[row('x')]], ['x', 'z'])).toThrow('There is no row "z".');
  });

  it('takes all rows that begin like a name with a star', () => {
    const chosen = chooseRows([[row('x-1'), row('y'), row('x-2')]], ['x*']);
    expect(chosen.flat().map(({ name }) => name)).toEqual(['x-1', 'x-2']);
  });

  it('skips the rows of a missing peer, and says so when nothing is left', () => {
    const possible = withoutMissing([[row('x')], [row('y', absent)]]);
    expect(possible.chapters.flat().map(({ name }) => name)).toEqual(['x']);
    expect(possible.skipped).toEqual({ C: 'C is not installed.' });
    expect(() => withoutMissing([[row('y', absent)]])).toThrow('C is not installed.');
  });

  it('fits all rows into the 75 minutes that a run may take by default', () => {
    const sessions = planSessions({ chapters: CHAPTERS, rounds: 3, isDone: () => false });
    const seconds = estimateSeconds(sessions, { warmupMs: 4000, measureMs: 10_000 });
    expect(seconds).toBeLessThan(75 * 60);
  });

  it('has a name for every row, and each only once', () => {
    const names = CHAPTERS.flat().map(({ name }) => name);
    expect(new Set(names).size).toBe(names.length);
  });
});

describe('the verdict', () => {
  it('takes ratios within a round, and their median', () => {
    const verdict = judge(row('x', theirs, { goal: atLeast(3.5) }), THREE);
    expect(verdict).toMatchObject({ ours: 400, theirs: 100, ratios: [4, 3, 6], ratio: 4 });
    expect(verdict).toMatchObject({ isReached: true, roundsReached: 2 });
    expect(judge(row('x', theirs, { goal: atMost(0.5) }), THREE)?.isReached).toBe(false);
  });

  it('counts no round that lacks one side, and has none without a ratio', () => {
    const half = document([run(1, 'A: load', 400), run(2, 'B: load', 100)]);
    expect(judge(row('x'), half)).toBeUndefined();
  });
});

describe('the picture', () => {
  it('shows headline rows only, and how many times better or worse', () => {
    const lower = { goal: atMost(1), isHeadline: true, title: 'a < b' } as const;
    const rows = [row('x', theirs, { isHeadline: true }), row('y', theirs, lower), row('z')];
    const picture = renderChart(rows, THREE);
    expect(picture).toContain('>4 × better than B</text>');
    expect(picture).toContain('>a &lt; b</text>');
    expect(picture).toContain('>4 × worse than B</text>');
    expect(picture.match(/<rect/g)).toHaveLength(2);
  });
});

describe('the table', () => {
  it('shows ratio, spread, goal and verdict', () => {
    const rows = [row('x', theirs, { goal: atLeast(3.5) }), row('y', absent, { goal: atMost(1) })];
    const skipped = { C: 'C is not installed.' };
    expect(renderTable(rows, { ...THREE, skipped })).toMatchInlineSnapshot(`
      "| load | Flotilla | compared with | ratio | rounds | goal | reached |
      | --- | --: | --: | --: | --: | --: | --- |
      | x | 400 records/s | B: 100 records/s | **4** | 3 to 6 | >= 3.5 | yes (2 of 3 rounds) |
      | y |  | C |  |  | <= 1 | skipped |"
    `);
  });

  it('takes the place of the one before, and of nothing else', () => {
    const page = 'a\n<!-- bench -->\nold\n<!-- end of bench -->\nb\n';
    const wanted = 'a\n<!-- bench -->\n\nnew\n\n<!-- end of bench -->\nb\n';
    expect(putBetweenMarks(page, 'new')).toBe(wanted);
    expect(putBetweenMarks(wanted, 'new')).toBe(wanted);
    expect(() => putBetweenMarks('a', 'new')).toThrow('lacks the marks');
  });
});
