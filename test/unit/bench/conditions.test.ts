// Goal: the comparison of builds reports real losses, and nothing that chance explains.
import { expect, it } from 'vitest';
import { ACCEPTED, findAccepted } from '../../../bench/scenarios/conditions/accepted.ts';
import { CELLS } from '../../../bench/scenarios/conditions/cells.ts';
import { FIGURES, type Figures, judge } from '../../../bench/scenarios/conditions/figures.ts';
import { readTable } from '../../../bench/scenarios/conditions/table.ts';

const ZERO = Object.fromEntries(FIGURES.map((figure) => [figure, 0])) as Figures;

it.each([
  ['steady; healthy', 'siblingMs', { siblingMs: 3 }, { siblingMs: 60 }, 'same'],
  ['steady; healthy', 'siblingMs', { siblingMs: 70 }, { siblingMs: 900 }, 'worse'],
  ['steady; healthy', 'siblingMs', { siblingMs: 900 }, { siblingMs: 70 }, 'better'],
  ['steady; leader killed', 'siblingMs', { siblingMs: 70 }, { siblingMs: 900 }, 'same'],
  ['steady; healthy', 'failed', { failed: 1 }, { failed: 2 }, 'worse'],
  ['steady; healthy', 'loadMs', { failed: 19 }, { failed: 1, loadMs: 900 }, 'moot'],
  ['steady; leader killed', 'copies', { copies: 1 }, { copies: 1 }, 'violated'],
  ['rdkafka steady; syncs of 200 ms', 'reordered', {}, { reordered: 1 }, 'violated'],
  ['rdkafka steady; leader killed', 'copies', {}, { copies: 5 }, 'same'],
  ['rdkafka steady; leader killed', 'missing', {}, { missing: 1 }, 'violated'],
] as const)('in "%s", %s from %j to %j is %s', (name, figure, old, now, verdict) => {
  const cell = CELLS.find((one) => one.name === name)!;
  expect(judge(cell, figure, { ...ZERO, ...old }, { ...ZERO, ...now })).toBe(verdict);
});

it('the table has only existing cells, and one for every load', () => {
  const listed = [...readTable().keys()].map((name) => CELLS.find((cell) => cell.name === name));
  expect(listed).not.toContain(undefined);
  const loads = new Set(listed.map((cell) => cell!.load));
  expect(CELLS.filter(({ load }) => !loads.has(load))).toEqual([]);
});

it.each(ACCEPTED)('$figure of $cell is accepted only up to its bound, against $against', (cost) => {
  const { against, cell, figure, max } = cost;
  expect(CELLS.map(({ name }) => name)).toContain(cell);
  expect(findAccepted(against, cell, figure, max)).toBe(cost);
  expect(findAccepted(against, cell, figure, max + 1)).toBeUndefined();
  expect(findAccepted('0.1.0', cell, figure, max)).toBeUndefined();
  expect(findAccepted(against, 'another cell', figure, max)).toBeUndefined();
  expect(findAccepted(against, cell, 'missing', max)).toBeUndefined();
});
