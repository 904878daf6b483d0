// Goal: a server that was quiesced has the same timers as one that received every tick and
// heartbeat. Method: two simulated groups go through the same idle period, one ticked and the other
// quiesced.
import { expect, test } from 'vitest';
import { nodeId } from '../../../src/model/ids.ts';
import { RaftWorld } from '../../support/raft-world.ts';

const HEARTBEAT_TICKS = 5;

/** Server 1 leads, everything is committed, and all idle heartbeats were accepted. */
function quietWorld(): RaftWorld {
  const world = new RaftWorld({ servers: 3, raft: { usesIdleHeartbeats: true } });
  world.elect(1);
  world.stabilize();
  world.propose(1);
  world.stabilize();
  world.tick(1);
  world.stabilize();
  beat(world);
  return world;
}

function beat(world: RaftWorld): void {
  world.heartbeat(1);
  const { currentTerm, commitIndex } = world.raft(1);
  for (const id of [2, 3]) {
    const hasAgreed = world.raft(id).handleIdleHeartbeat(nodeId(1), currentTerm, commitIndex);
    world.raft(1).idleHeartbeatAcked(nodeId(id), currentTerm, hasAgreed);
  }
}

function timersOf(world: RaftWorld) {
  const ofLeader = world.raft(1).followers();
  return [2, 3].map((id, at) => ({
    elapsed: world.raft(id).election().ticksElapsed,
    heard: ofLeader[at]!.ticksSinceContact,
    caughtUp: ofLeader[at]!.ticksSinceCaughtUp,
  }));
}

test.each([0, 1, 4, 14])(
  "an idle server's timers are correct after it catches up on skipped ticks (ticks since the last heartbeat: %s)",
  (silence) => {
    const ticked = quietWorld();
    const catchUpTimers = quietWorld();
    expect([1, 2, 3].map((id) => catchUpTimers.raft(id).isIdle)).toEqual([true, true, true]);
    const beats = 20;
    for (let round = 0; round < beats; round += 1) {
      for (let tick = 1; tick < HEARTBEAT_TICKS; tick += 1) ticked.tickAll(1);
      for (const id of [2, 3]) ticked.tick(id);
      beat(ticked);
    }
    ticked.tickAll(silence);
    for (const id of [1, 2, 3]) {
      catchUpTimers.raft(id).catchUpTimers(beats * HEARTBEAT_TICKS + silence, () => silence);
    }
    expect(timersOf(catchUpTimers)).toEqual(timersOf(ticked));
  },
);

test('a leader with a newly proposed entry is not idle', () => {
  const world = quietWorld();
  world.propose(1);
  expect(world.raft(1).isIdle).toBe(false);
});
