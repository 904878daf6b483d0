import { describe, expect, it } from 'vitest';
import {
  chosenFrom,
  effectOf,
  seekCommand,
} from '../../../../src/console/groups/plan-offset-reset.ts';
import { planOffsets, type SeekTarget } from '../../../../src/api/group/seek-plan.ts';
import type { ListOffsetsRequest } from '../../../../src/api/broker-api.ts';
import type { PartitionRow } from '../../../../src/console/groups/response-types.ts';

function row(offset: number | null, [logStartOffset, highWatermark]: readonly [number, number]) {
  const unknown = { committedAtMs: null, lag: null, trend: null, unreadSinceMs: null };
  const place = { topic: 'orders', partition: 0, offset, logStartOffset, highWatermark };
  return { ...unknown, ...place, memberId: null, lags: [] } as PartitionRow;
}

const at = 1_770_000_000_000;

/** Row N is partition N. Its record at offset 6 has the time `at`, and no record is newer. */
function plan(rows: readonly PartitionRow[], to: SeekTarget, allowsGaps = false) {
  const listOffsets = async ({ partition, at: wanted }: ListOffsetsRequest) => {
    const { logStartOffset, highWatermark } = rows[partition]!;
    if (highWatermark === null) throw new Error('It has no leader.');
    if (wanted.kind !== 'timestamp')
      return { offset: wanted.kind === 'earliest' ? logStartOffset! : highWatermark };
    if (wanted.timestampMs > at) return {};
    return wanted.timestampMs === at ? { offset: 6 } : { offset: 5, isPartial: true };
  };
  const origins = rows.map(({ topic, offset }, partition) => {
    return { topic, partition, from: offset ?? undefined };
  });
  return planOffsets({ listOffsets } as Parameters<typeof planOffsets>[0], origins, to, allowsGaps);
}

describe('the preview of an offset reset', () => {
  it.each<SeekTarget>([
    { kind: 'offset', offset: 1 },
    { kind: 'time', timestampMs: at - 1 },
  ])('refuses %o, from which records were deleted, unless gaps are allowed', async (to) => {
    const rows = [row(8, [5, 20])];
    await expect(plan(rows, to)).rejects.toMatchObject({ errorName: 'OFFSET_OUT_OF_RANGE' });
    expect((await plan(rows, to, true)).steps).toMatchObject([{ to: 5 }]);
  });

  it.each<[SeekTarget, number, string, string]>([
    [{ kind: 'start' }, 5, 'rereads 3', 'start'],
    [{ kind: 'end' }, 20, 'skips 12', 'end'],
    [{ kind: 'last', count: 2 }, 18, 'skips 10', '-2'],
    [{ kind: 'offset', offset: 8 }, 8, 'stays', '8'],
    [{ kind: 'offset', offset: 5 }, 5, 'rereads 3', '5'],
    [{ kind: 'time', timestampMs: at }, 6, 'rereads 2', '@2026-02-02T02:40:00.000Z'],
    [{ kind: 'time', timestampMs: at + 1 }, 20, 'skips 12', '@2026-02-02T02:40:00.001Z'],
  ])(
    'shows the new offset, the number of records skipped or reread, and the CLI command for a reset to %o',
    async (to, place, effect, word) => {
      const [move] = (await plan([row(8, [5, 20])], to)).steps;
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

  it('plans nothing if one partition cannot be looked up', async () => {
    const rows = [row(8, [0, 9]), { ...row(8, [0, 9]), highWatermark: null }];
    await expect(plan(rows, { kind: 'start' })).rejects.toThrow('no leader');
  });

  it('shows "starts here" as the effect for a partition that has no committed offset yet', async () => {
    const [move] = (await plan([row(null, [0, 9])], { kind: 'end' })).steps;
    expect(effectOf(move!)).toBe('starts here');
  });
});

it('an offset beyond the end is refused, except in a shorter partition without a commit', async () => {
  const to = { kind: 'offset', offset: 15 } as const;
  const [long, short, unread] = [row(8, [0, 20]), row(8, [0, 9]), row(null, [0, 9])];
  for (const rows of [[long, short], [unread]])
    expect(await plan(rows, to)).toEqual({
      steps: [],
      refusal: expect.stringContaining('15 is out of range'),
    });
  expect((await plan([long, unread], to)).steps.map((move) => move.to)).toEqual([15, 9]);
});
