// Goal: a background commit may be held only if that cannot delay the next one.
// Method: a committer whose commits take given times, in virtual time.
import { expect, test } from 'vitest';
import { OffsetCommitter } from '../../../../src/client/consumer/offset-committer.ts';
import type { Positions } from '../../../../src/client/consumer/positions.ts';
import { simulatedWorld, sleep } from '../../../support/worlds.ts';

test('a commit may wait only if the last one took less than half of the pace', async () => {
  const { clock, run } = simulatedWorld();
  const durationsMs = [49, 50, 1, 1];
  const mayWaits: boolean[] = [];
  const positions = { toCommit: () => [{ topic: 't', partition: 0, offset: 1 }], committed() {} };
  const committer = new OffsetCommitter({
    clock,
    positions: positions as unknown as Positions,
    isAutomatic: true,
    intervalMs: undefined,
    threshold: undefined,
    paceMs: 100,
    commit: (_, mayWait) => sleep(clock, durationsMs[mayWaits.push(mayWait) - 1]!),
    hurry: () => undefined,
    failed: (error) => expect.unreachable(String(error)),
  });
  for (const _ of durationsMs) {
    committer.soon();
    await run(() => sleep(clock, 200));
  }
  expect(mayWaits).toEqual([false, true, false, true]);
});
