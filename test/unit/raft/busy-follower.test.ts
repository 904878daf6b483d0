// Goal: the leader skips a heartbeat to a follower that is already receiving entries, except when
// the heartbeat is needed, for example for a ReadIndex request.
// Method: three servers, with the test controlling the delivery of each message.
import { expect, test } from 'vitest';
import type { RaftOptions } from '../../../src/raft/options.ts';
import { RaftWorld } from '../../support/raft-world.ts';

/** Server 1 leads, and has committed `batches` batches one at a time since its last heartbeat. */
function worldAfter(batches: number, raft: Partial<RaftOptions> = {}): RaftWorld {
  const world = new RaftWorld({ servers: 3, raft: { sendsCommitsEagerly: false, ...raft } });
  world.elect(1);
  world.heartbeat(1);
  world.stabilize();
  for (let count = 0; count < batches; count += 1) {
    world.propose(1);
    world.stabilize();
  }
  return world;
}

function heartbeatsOf(world: RaftWorld): number {
  world.heartbeat(1);
  return world.pool.length;
}

test('the leader skips one heartbeat to a follower that has just received entries, and sends the commit index in the next one', () => {
  const world = worldAfter(2);
  expect(heartbeatsOf(world)).toBe(0);
  expect(world.raft(2).commitIndex).not.toEqual(world.raft(1).commitIndex);
  expect(heartbeatsOf(world)).toBe(2);
  world.stabilize();
  expect(world.raft(2).commitIndex).toEqual(world.raft(1).commitIndex);
});

test.each([
  ['only one batch was sent', 1, {}],
  ['commits are sent to followers eagerly', 2, { sendsCommitsEagerly: true }],
  ['the election timeout is short', 2, { electionTicksMin: 19 }],
])(
  'the leader does not skip the next heartbeat after sending entries to a follower if %s',
  (_, batches, options) => {
    expect(heartbeatsOf(worldAfter(batches, options))).toBe(2);
  },
);

test('if one follower has acknowledged the latest entries and the other has not, the leader sends a heartbeat only to the one that has not', () => {
  const world = worldAfter(2);
  for (let count = 0; count < 4; count += 1) world.step(1, { kind: 'tick', isHeartbeatDue: false });
  world.propose(1);
  world.stabilize(({ to }) => to !== 3);
  world.take();
  world.heartbeat(1);
  expect(world.pool.map(({ to }) => to)).toEqual([3]);
});

test('the leader skips no heartbeats while a ReadIndex request is pending', () => {
  const world = worldAfter(2);
  world.step(1, { kind: 'read-requested', id: 1 });
  world.take();
  expect(heartbeatsOf(world)).toBe(2);
});
