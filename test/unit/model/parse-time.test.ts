import { expect, it } from 'vitest';
import { timeOf } from '../../../src/model/parse-time.ts';

it('a date or timestamp without a time zone is parsed as local time', () => {
  const local = new Date(2026, 11, 23).getTime();
  expect(timeOf('2026-12-23')).toBe(local);
  expect(timeOf('2026-12-23T00:00')).toBe(local);
  expect(timeOf('2026-12-23T00:00Z')).toBe(Date.UTC(2026, 11, 23));
});

it('a Unix timestamp is parsed correctly whether it is in seconds or in milliseconds', () => {
  expect(timeOf('1735000000')).toBe(1_735_000_000_000);
  expect(timeOf('1735000000000')).toBe(1_735_000_000_000);
  expect([timeOf('0'), timeOf('5000'), timeOf('soon')]).toEqual([0, 5000, undefined]);
});
