// Goal: `--rate` accepts common units, and the displayed rate is computed from the bytes copied
// between two polls.
import { describe, expect, it } from 'vitest';
import {
  parseRate,
  RateMeter,
  type CopiedMove,
} from '../../../src/cli/reassignments/replication-throttle.ts';

describe('--rate', () => {
  it.each([
    ['50MB', 50_000_000],
    ['50 MB/s', 50_000_000],
    ['1.5gb', 1_500_000_000],
    ['500kB', 500_000],
    ['1MiB', 1_048_576],
    ['none', 0],
  ])('is converted to bytes per second (%s is %i)', (text, rate) =>
    expect(parseRate(text)).toBe(rate),
  );

  it.each(['50', '0MB', '0.5kB', '-1MB', 'fast', '', '1e3MB', '5MB MB'])(
    'rejects an invalid value, such as %j',
    (text) => {
      expect(() => parseRate(text)).toThrow(
        'It must be a size such as 500kB, 50MB or 1GB, or none.',
      );
    },
  );
});

it('the transfer rate of a partition move is unknown on the first poll and after a leader change', async () => {
  const meter = new RateMeter();
  const pollMoves = (copiedBytes: number) =>
    meter.rateOf({ topic: 'demo', partition: 0, copiedBytes } as CopiedMove);
  expect(pollMoves(1000)).toBeUndefined();
  await new Promise((resolve) => setTimeout(resolve, 5));
  expect(pollMoves(2000)).toBeGreaterThan(0);
  expect(pollMoves(500)).toBeUndefined();
});
