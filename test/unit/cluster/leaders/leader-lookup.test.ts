// Goal: a request that waits for a leader resumes as soon as the leader is known, in arrival order,
// and never waits indefinitely.
import { describe, expect, test } from 'vitest';
import { LeaderLookup } from '../../../../src/cluster/leaders/leader-lookup.ts';
import { LeadershipTable } from '../../../../src/host/leadership-table.ts';
import type { BrokerError } from '../../../../src/model/errors.ts';
import { nodeId, term, uuid } from '../../../../src/model/ids.ts';
import { simulatedWorld, sleep } from '../../../support/worlds.ts';

const GROUP = { topicId: uuid('AAAAAAAAAAAAAAAAAAAAAQ'), partition: 0 };
const OTHER = { ...GROUP, partition: 1 };

function rig() {
  const world = simulatedWorld();
  const table = new LeadershipTable();
  const lookup = new LeaderLookup(table, world.clock);
  const learn = (leader: number | undefined, atTerm = 1, id = GROUP): void => {
    const row = { id, term: term(atTerm), inSync: [] };
    table.learn({ ...row, leader: leader === undefined ? undefined : nodeId(leader) });
  };
  const find = (waitMs: number, id = GROUP): Promise<string> =>
    lookup.find(id, waitMs, 'orders/0').then(
      (leader) => `leader ${leader}`,
      (error: BrokerError) => error.errorName,
    );
  return { ...world, lookup, learn, find };
}

describe('looking up a partition leader', () => {
  test('returns a known leader immediately', async () => {
    const { learn, find, lookup, run } = rig();
    learn(2);
    expect(lookup.known(GROUP)).toBe(2);
    expect(await run(() => find(0))).toBe('leader 2');
  });

  test('resumes all waiting requests in arrival order when the leader becomes known', async () => {
    const { learn, find, run } = rig();
    const order: number[] = [];
    const waiting = [0, 1, 2, 3].map((n) => find(1000).then(() => order.push(n)));
    learn(undefined, 2);
    expect(order).toEqual([]);
    learn(3, 3);
    await run(() => Promise.all(waiting));
    expect(order).toEqual([0, 1, 2, 3]);
  });

  test('keeps waiting when the leader of a different partition becomes known', async () => {
    const { learn, find, run } = rig();
    const waiting = find(100);
    learn(3, 1, OTHER);
    expect(await run(() => waiting)).toBe('LEADER_NOT_AVAILABLE');
  });

  test('fails with LEADER_NOT_AVAILABLE if no leader is found before the timeout', async () => {
    const { learn, lookup, run, clock } = rig();
    const waiting = lookup.find(GROUP, 1200, 'orders/0');
    const refused = expect(run(() => waiting)).rejects.toMatchObject({
      errorName: 'LEADER_NOT_AVAILABLE',
      message: 'orders/0 has no leader at the moment; try again in a second.',
    });
    await refused;
    learn(1);
    await run(() => sleep(clock, 10));
  });

  test('lets at most 10,000 requests wait for a leader, and rejects further requests with THROTTLING_QUOTA_EXCEEDED', async () => {
    const { learn, find, run } = rig();
    const waiting = Array.from({ length: 10_000 }, () => find(1000));
    expect(await run(() => find(1000))).toBe('THROTTLING_QUOTA_EXCEEDED');
    learn(1);
    expect(new Set(await run(() => Promise.all(waiting)))).toEqual(new Set(['leader 1']));
    const late = find(1000, OTHER);
    learn(2, 1, OTHER);
    expect(await run(() => late)).toBe('leader 2');
  });
});
