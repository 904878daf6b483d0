import { expect, it } from 'vitest';
import { parseTime } from '../../../src/model/time.ts';

const timeOf = (text: string) => parseTime(text, Date.UTC(2026, 0, 31));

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

it.each(['2026-02-30', '2026-02-30T08:00Z', '2026-13-01', '1735000000000000', '1M', '-5m'])(
  '%s is not a time',
  (text) => expect(timeOf(text)).toBeUndefined(),
);

it('a time before 1970 is 0, because ListOffsets gives negative times another meaning', () => {
  expect([timeOf('1969-12-31T23:59:59.999Z'), timeOf('36500d')]).toEqual([0, 0]);
});
