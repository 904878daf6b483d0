import { expect, test } from 'vitest';
import { IncrementalMembership } from '../../../../src/client/consumer/consumer-protocol/incremental-membership.ts';

test('a member that has left no longer waits for the heartbeat in flight', () => {
  const member = new IncrementalMembership({
    groupId: 'billing',
    memberId: 'one',
    clientId: 'test',
    sessionTimeoutMs: 30_000,
    rebalanceTimeoutMs: 60_000,
    heartbeatIntervalMs: 3000,
    retriesMax: 5,
    backOffMs: () => 100,
    topics: () => ['orders'],
  });
  expect(member.step({ kind: 'start' }, 0)).toMatchObject([{ kind: 'heartbeat', request: 1 }]);
  expect(member.isAwaited(1)).toBe(true);
  expect(member.step({ kind: 'leave' }, 1)).toMatchObject([{ kind: 'leave' }]);
  expect(member.isAwaited(1)).toBe(false);
});
