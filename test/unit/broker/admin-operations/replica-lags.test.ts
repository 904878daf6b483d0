// Goal: a leader reports a follower's lag only if it knows how much of the log that follower has.
// Method: a plain object stands in for the leader.
import { expect, it } from 'vitest';
import { lagsOf } from '../../../../src/broker/admin-operations/list-lagging-replicas.ts';
import { idOf } from '../../../support/peer-rig.ts';

it('a leader omits a follower from its lag report if that follower has not responded in the current term', () => {
  const follower = (nodeId: number, match: number, ticksSinceContact: number) => ({
    nodeId,
    ticksSinceContact,
    match: { nextOffset: match, ordinal: 0 },
  });
  const followers = [follower(2, 81, 1), follower(3, 0, Infinity)];
  const leader = {
    isLeader: true,
    logEndOffset: 100,
    options: { id: { topicId: idOf('D', 1), partition: 0 } },
    raft: { followers: () => followers },
  };
  expect(lagsOf([leader as never], () => 'orders')).toEqual({ orders: { 0: { 2: 19 } } });
});
