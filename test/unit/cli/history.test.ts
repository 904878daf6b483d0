// Goal: `--at` accepts common time formats, and the output says which broker led at that time or
// why none did.
import { expect, test } from 'vitest';
import type { PartitionHistory } from '../../../src/api/views/history.ts';
import { parseTimeOption } from '../../../src/cli/option-value-parsers.ts';
import { parseTime } from '../../../src/model/time.ts';
import { renderHistory } from '../../../src/cli/history/render-partition-events.ts';

const LEADERSHIP = {
  nodeId: 1,
  term: 4,
  fromMs: 0,
  untilMs: 5000,
  reason: 'Broker 1 was stopped.',
};

function historyAt(atMs: number, leadership?: typeof LEADERSHIP): PartitionHistory {
  return {
    topic: 'orders',
    partition: 3,
    at: { atMs, leadership },
    leaderships: [LEADERSHIP],
    events: [{ nodeId: 1, atMs: 0, kind: 'role-changed' }],
    notAsked: [{ nodeId: 2, reason: 'It is away.' }],
  };
}

test('the history output shows which broker led a partition at a given time, when and why its leadership ended, and any unreachable brokers', () => {
  expect(renderHistory(historyAt(1000, LEADERSHIP))).toBe(
    'Broker 1 led orders/3 at 1970-01-01T00:00:01.000Z, in term 4. That lasted from 1970-01-01T00:00:00.000Z to ' +
      '1970-01-01T00:00:05.000Z. Broker 1 was stopped.\n\nThe history of broker 2 is missing: It is away.\n',
  );
  expect(renderHistory(historyAt(7000))).toContain(
    'orders/3 had no leader at 1970-01-01T00:00:07.000Z. Broker 1 had led until 1970-01-01T00:00:05.000Z. Broker 1 was stopped.',
  );
});

test('a time argument without a date, such as 14:03, is parsed as the most recent occurrence of that time', () => {
  const now = new Date(2026, 0, 31, 14, 30).getTime();
  expect(parseTime('14:03', now)).toBe(new Date(2026, 0, 31, 14, 3).getTime());
  expect(parseTime('14:30:01', now)).toBe(new Date(2026, 0, 30, 14, 30, 1).getTime());
  expect(parseTime('2026-01-31T08:00:00Z', now)).toBe(Date.UTC(2026, 0, 31, 8));
  expect(parseTime('1700000000000', now)).toBe(1_700_000_000_000);
  for (const wrong of ['24:00', '14:60', 'noon', '', '9007199254740991']) {
    expect(() => parseTimeOption(wrong)).toThrow('It must be a time such as 14:03');
  }
});
