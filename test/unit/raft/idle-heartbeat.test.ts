// Goal: an accepted idle heartbeat is equivalent to an empty AppendEntries, and a rejected one has
// no effect. Method: three servers whose idle heartbeats are delivered by hand.
import { describe, expect, test } from 'vitest';
import { nodeId, term } from '../../../src/model/ids.ts';
import { position } from '../../../src/model/log-position.ts';
import type { Effect } from '../../../src/raft/effects.ts';
import { RaftWorld } from '../../support/raft-world.ts';

type IdleHeartbeat = Extract<Effect, { kind: 'send-beat' }>;

/** Server 1 leads, and all servers know that one batch is committed. */
function quietWorld(): RaftWorld {
  const world = new RaftWorld({ servers: 3, raft: { usesIdleHeartbeats: true } });
  world.elect(1);
  world.stabilize();
  world.propose(1);
  world.stabilize();
  world.tick(1);
  world.stabilize();
  world.server(1).effects.length = 0;
  return world;
}

function beatsOf(world: RaftWorld): IdleHeartbeat[] {
  const beats = world.server(1).effects.filter((effect) => effect.kind === 'send-beat');
  world.server(1).effects.length = 0;
  return beats;
}

/** Delivers the idle heartbeats and their responses, as the host does. */
function carry(world: RaftWorld, beats: readonly IdleHeartbeat[]): boolean[] {
  return beats.map(({ to, term: ofTerm, commitIndex }) => {
    const hasAgreed = world.raft(to).handleIdleHeartbeat(nodeId(1), ofTerm, commitIndex);
    world.raft(1).idleHeartbeatAcked(to, ofTerm, hasAgreed);
    return hasAgreed;
  });
}

describe('an idle Raft group', () => {
  test('sends idle heartbeats instead of AppendEntries, which prevents both an election and a leader step-down', () => {
    const world = quietWorld();
    for (let round = 0; round < 40; round += 1) {
      world.tickAll(5);
      world.heartbeat(1);
      expect(new Set(carry(world, beatsOf(world)))).toEqual(new Set([true]));
    }
    expect(world.take()).toEqual([]);
    expect([1, 2, 3].map((id) => world.raft(id).role)).toEqual(['leader', 'follower', 'follower']);
    expect(
      world
        .raft(1)
        .followers()
        .map((follower) => follower.ticksSinceContact),
    ).toEqual([0, 0]);
  });

  test('stops sending idle heartbeats when an entry is proposed, and sends them again after the entry is replicated', () => {
    const world = quietWorld();
    world.propose(1);
    world.heartbeat(1);
    expect(beatsOf(world)).toEqual([]);
    world.stabilize();
    world.tick(1);
    world.stabilize();
    world.heartbeat(1);
    expect(beatsOf(world)).toHaveLength(2);
  });

  test('has its leader step down when its idle heartbeats go unanswered', () => {
    const world = quietWorld();
    for (let tick = 0; tick < 61; tick += 1) world.tick(1);
    expect(world.raft(1).role).toBe('follower');
  });
});

describe('an idle heartbeat, which replaces an empty AppendEntries while a Raft group is idle,', () => {
  const commit = position(1, 0);

  test('is rejected if its term, sender or commit index does not match what the follower knows', () => {
    const world = quietWorld();
    const follower = world.raft(2);
    expect(follower.handleIdleHeartbeat(nodeId(1), term(1), commit)).toBe(true);
    expect(follower.handleIdleHeartbeat(nodeId(1), term(2), commit)).toBe(false);
    expect(follower.handleIdleHeartbeat(nodeId(3), term(1), commit)).toBe(false);
    expect(follower.handleIdleHeartbeat(nodeId(1), term(1), position(2, 0))).toBe(false);
  });

  test('is rejected by a restarted follower until that follower has received an AppendEntries from the leader', () => {
    const world = quietWorld();
    world.crash(2);
    world.restart(2);
    world.heartbeat(1);
    expect(carry(world, beatsOf(world))).toEqual([false, true]);
    world.heartbeat(1);
    expect(beatsOf(world).map(({ to }) => to)).toEqual([3]);
    world.stabilize();
    world.tick(1);
    world.stabilize();
    expect(world.raft(2).commitIndex).toEqual(commit);
    world.heartbeat(1);
    expect(carry(world, beatsOf(world))).toEqual([true, true]);
  });

  test('does not count toward CheckQuorum if it is acknowledged with an earlier term', () => {
    const world = quietWorld();
    for (let tick = 0; tick < 59; tick += 1) world.tick(1);
    for (const id of [2, 3]) world.raft(1).idleHeartbeatAcked(nodeId(id), term(0), true);
    for (let tick = 0; tick < 2; tick += 1) world.tick(1);
    expect(world.raft(1).role).toBe('follower');
  });
});
