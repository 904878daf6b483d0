// Goal: the locks of a closed connection are released, even if the path to the leader is busy.
// Method: one session, a leader that rejects releases for some time, and a manual clock.
import { expect, it } from 'vitest';
import type { ShareLeader } from '../../../../src/features/share/leader-requests.ts';
import { ShareFetchSession } from '../../../../src/features/share/share-fetch-session.ts';
import { BrokerError, type ErrorName } from '../../../../src/model/errors.ts';
import { nodeId } from '../../../../src/model/ids.ts';
import { ManualClock } from '../../gateway/recording-connection.ts';

const STEP_MS = 200;

it.each<[ErrorName, number, number]>([
  ['THROTTLING_QUOTA_EXCEEDED', 60_000, 1],
  ['THROTTLING_QUOTA_EXCEEDED', 400_000, 0],
  ['LEADER_NOT_AVAILABLE', 1000, 1],
  // The leader releases the locks itself when it loses the connection to this broker.
  ['LEADER_NOT_AVAILABLE', 60_000, 0],
])('a release that gets %s for %i ms arrives %i times', async (errorName, forMs, expected) => {
  const clock = new ManualClock();
  let releases = 0;
  const release = async (): Promise<void> => {
    if (clock.monotonic() < forMs) throw new BrokerError(errorName);
    releases += 1;
  };
  const session = new ShareFetchSession(
    { broker: nodeId(1), worker: 1 },
    { clock, leaderAt: () => ({ release }) as unknown as ShareLeader, leadersOf: () => new Map() },
  );
  session.renewsAt(nodeId(2));
  await session.end();
  while (clock.monotonic() < forMs + 10_000) {
    clock.pass(STEP_MS);
    await Promise.resolve();
  }
  expect(releases).toBe(expected);
});
