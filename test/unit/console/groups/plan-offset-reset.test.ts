import { describe, expect, it } from 'vitest';
import {
  chosenFrom,
  effectOf,
  planMoves,
  seekCommand,
} from '../../../../src/console/groups/plan-offset-reset.ts';
import type { PartitionRow } from '../../../../src/console/groups/response-types.ts';

function row(offset: number | null, [logStartOffset, highWatermark]: readonly [number, number]) {
  const unknown = { committedAtMs: null, lag: null, trend: null, unreadSinceMs: null };
  const place = { topic: 'orders', partition: 0, offset, logStartOffset, highWatermark };
  return { ...unknown, ...place, memberId: null, lags: [] } as PartitionRow;
}

describe('the preview of an offset reset', () => {
  const at = 1_770_000_000_000;
  it('refuses an offset that has been deleted', () => {
    const { refusal } = planMoves([row(8, [5, 20])], { kind: 'offset', count: 1 });
    expect(refusal).toContain('1 is out of range');
  });

  it.each([
    [{ kind: 'start' } as const, 5, 'rereads 3', 'start'],
    [{ kind: 'end' } as const, 20, 'skips 12', 'end'],
    [{ kind: 'last', count: 2 } as const, 18, 'skips 10', '-2'],
    [{ kind: 'offset', count: 8 } as const, 8, 'stays', '8'],
    [{ kind: 'offset', count: 5 } as const, 5, 'rereads 3', '5'],
    [
      { kind: 'time', timestampMs: at, found: new Map([['orders/0', 6]]) } as const,
      ...([6, 'rereads 2', '@2026-02-02T02:40:00.000Z'] as const),
    ],
    [
      { kind: 'time', timestampMs: at, found: new Map([['orders/0', null]]) } as const,
      ...([20, 'skips 12', '@2026-02-02T02:40:00.000Z'] as const),
    ],
  ])(
    'shows the new offset, the number of records skipped or reread, and the CLI command for a reset to %o',
    (to, place, effect, word) => {
      const [move] = planMoves([row(8, [5, 20])], to).moves;
      expect(move).toEqual({ topic: 'orders', partition: 0, from: 8, to: place });
      expect(effectOf(move!)).toBe(effect);
      expect(seekCommand('my app', to)).toBe(
        `npx flotilla group seek 'my app' --to ${word} --execute`,
      );
    },
  );

  it('includes no partitions if the selected partition or topic no longer exists', () => {
    const partitions = [0, 1].map((partition) => ({ ...row(8, [5, 20]), partition }));
    const chosen = (partition: string, topic = 'orders') =>
      chosenFrom({ groupId: 'g', partitions }, { topic, partition }).map((one) => one.partition);
    expect(chosen('')).toEqual([0, 1]);
    expect(chosen('1')).toEqual([1]);
    expect(chosen('2')).toEqual([]);
    expect(chosen('', 'gone')).toEqual([]);
  });

  it("includes the group's retry topics only if one is selected", () => {
    const names = ['orders', 'g.retry.1h', 'other.retry.1h'];
    const partitions = names.map((topic) => ({ ...row(8, [5, 20]), topic }));
    const chosen = (topic: string) =>
      chosenFrom({ groupId: 'g', partitions }, { topic, partition: '' }).map((one) => one.topic);
    expect(chosen('')).toEqual(['orders', 'other.retry.1h']);
    expect(chosen('g.retry.1h')).toEqual(['g.retry.1h']);
  });

  it('skips a partition if the offset to reset it to cannot be determined', () => {
    const unknown = { ...row(8, [0, 9]), highWatermark: null };
    expect(planMoves([unknown], { kind: 'start' }).moves).toEqual([]);
    const noTime = { kind: 'time', timestampMs: at, found: new Map() } as const;
    expect(planMoves([row(8, [0, 9])], noTime).moves).toEqual([]);
  });

  it('shows "starts here" as the effect for a partition that has no committed offset yet', () => {
    const [move] = planMoves([row(null, [0, 9])], { kind: 'end' }).moves;
    expect(effectOf(move!)).toBe('starts here');
  });
});

it('an offset beyond the end is refused, except in a shorter partition without a commit', () => {
  const to = { kind: 'offset', count: 15 } as const;
  const [long, short, unread] = [row(8, [0, 20]), row(8, [0, 9]), row(null, [0, 9])];
  for (const rows of [[long, short], [unread]])
    expect(planMoves(rows, to)).toEqual({
      moves: [],
      refusal: expect.stringContaining('15 is out of range'),
    });
  expect(planMoves([long, unread], to).moves.map((move) => move.to)).toEqual([15, 9]);
});
