// Tests the parsing of the times and offsets that a console user can type to jump to a position in
// a topic.
import { describe, expect, it } from 'vitest';
import { parsePosition } from '../../../../src/console/messages/parse-start-position.ts';
import { parseTime } from '../../../../src/model/time.ts';

const NOW = new Date(2026, 2, 4, 12, 0).getTime();
const local = (day: number, hours: number, minutes = 0, seconds = 0): number =>
  new Date(2026, 2, day, hours, minutes, seconds).getTime();

describe('parsing a time', () => {
  it.each([
    ['2 h ago', NOW - 7_200_000],
    ['90min', NOW - 5_400_000],
    ['1 day ago', NOW - 86_400_000],
    ['1.5 hours ago', NOW - 5_400_000],
    ['11:03', local(4, 11, 3)],
    ['14:03', local(3, 14, 3)],
    ['14:03:20', local(3, 14, 3, 20)],
    ['yesterday 08:00', local(3, 8)],
    ['2026-03-01 08:30', local(1, 8, 30)],
    ['2026-03-01T08:30:00Z', Date.parse('2026-03-01T08:30:00Z')],
    ['@1700000000000', 1_700_000_000_000],
    ['now', NOW],
    ['2 months ago', undefined],
    ['25:00', undefined],
    ['soon', undefined],
  ])('gives the expected timestamp for "%s", or none if the text is invalid', (text, wanted) => {
    expect(parseTime(text, NOW)).toBe(wanted);
  });
});

describe('parsing a position in a topic', () => {
  it.each([
    ['start', { kind: 'start' }],
    ['Newest', { kind: 'end' }],
    ['1500', { kind: 'offset', offset: 1500 }],
    ['1700000000000', { kind: 'time', timestampMs: 1_700_000_000_000 }],
    ['2 h ago', { kind: 'time', timestampMs: NOW - 7_200_000 }],
    ['11:03', { kind: 'time', timestampMs: local(4, 11, 3) }],
    ['', undefined],
    ['-5', undefined],
  ])('gives the expected position for "%s", or none if the text is invalid', (text, wanted) => {
    expect(parsePosition(text, NOW)).toEqual(wanted);
  });
});
