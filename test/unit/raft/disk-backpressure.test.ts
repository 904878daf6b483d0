// Goal: a full disk blocks only writes. The leader keeps its leadership, still confirms reads, and
// does not keep resending entries to a follower whose disk is full.
// Method: simulated Raft groups of three servers, some with full disks.
import { describe, expect, test } from 'vitest';
import { nodeId } from '../../../src/model/ids.ts';
import { showPosition } from '../../../src/model/log-position.ts';
import { logFrom } from '../../support/raft-logs.ts';
import { RaftWorld } from '../../support/raft-world.ts';

/** Server 1 leads, and one batch is committed. */
function servingWorld({ usesIdleHeartbeats = false } = {}): RaftWorld {
  const world = new RaftWorld({ servers: 3, raft: { usesIdleHeartbeats } });
  world.elect(1);
  world.propose(1);
  world.tickAll(5);
  return world;
}

/** Lets time pass. Returns how many messages with entries were sent to server `to`. */
function sentWhile(world: RaftWorld, to: number, ticks: number): number {
  let count = 0;
  for (let i = 0; i < ticks; i += 1) {
    world.ticks += 1;
    for (const id of world.servers.keys())
      world.step(id, { kind: 'tick', isHeartbeatDue: world.ticks % 5 === 0 });
    count += world.pool.filter(
      ({ to: receiver, message }) =>
        receiver === to && message.kind === 'append-entries' && message.entries.length > 0,
    ).length;
    world.stabilize();
  }
  return count;
}

function confirmedReads(world: RaftWorld): number[] {
  return world
    .server(1)
    .effects.flatMap((effect) => (effect.kind === 'read-confirmed' ? effect.ids : []));
}

test("while every replica's disk is full, the leader stays in its term and confirms reads, even with an uncommitted write", () => {
  const world = servingWorld();
  for (const id of [1, 2, 3]) world.fill(id);
  world.propose(1);
  for (let id = 1; id <= 10; id += 1) {
    world.tickAll(60);
    world.step(1, { kind: 'read-requested', id });
    world.stabilize();
  }
  expect(confirmedReads(world)).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9, 10]);
  expect(world.raft(1)).toMatchObject({ role: 'leader', currentTerm: 1 });
  expect(showPosition(world.raft(1).commitIndex)).toBe('(1,0)');
  for (const id of [1, 2, 3]) world.free(id);
  world.tickAll(80);
  expect([1, 2, 3].map((id) => showPosition(world.raft(id).commitIndex))).toEqual(
    Array(3).fill('(2,0)'),
  );
});

describe('a follower whose disk is full', () => {
  test('acknowledges no new entries until space is freed, and then catches up', () => {
    const world = servingWorld();
    world.fill(2);
    for (let n = 0; n < 5; n += 1) world.propose(1);
    expect(sentWhile(world, 2, 400)).toBe(5);
    expect(showPosition(world.raft(2).lastPosition)).toBe('(1,0)');
    expect(showPosition(world.raft(1).followers()[0]!.match)).toBe('(1,0)');
    expect(showPosition(world.raft(1).commitIndex)).toBe('(6,0)');
    world.free(2);
    world.tickAll(80);
    expect(showPosition(world.raft(2).commitIndex)).toBe('(6,0)');
  });

  test('still truncates its conflicting entries, and is not repeatedly sent entries that it cannot store', () => {
    const world = new RaftWorld({ servers: 3 });
    const { base } = world.server(1).disk.stored;
    world.boot(1, { term: 3, log: logFrom(base, 's1 1 s3 3 3') });
    world.boot(2, { term: 2, log: logFrom(base, 's1 1 s2 2 2 2 2 2 2') });
    world.boot(3, { term: 3, log: logFrom(base, 's1 1 s3 3 3') });
    world.fill(2);
    world.elect(1);
    expect(sentWhile(world, 2, 400)).toBeLessThan(3);
    expect(showPosition(world.raft(2).lastPosition)).toBe('(1,1)');
    expect(world.raft(2).leader).toBe(1);
    world.free(2);
    world.tickAll(80);
    expect(showPosition(world.raft(2).commitIndex)).toBe(showPosition(world.raft(1).commitIndex));
  });

  test('rejects a single idle heartbeat each time the disk becomes full or has free space again', () => {
    const world = servingWorld({ usesIdleHeartbeats: true });
    const beat = (): boolean => {
      const { currentTerm, commitIndex } = world.raft(1);
      const hasAgreed = world.raft(2).handleIdleHeartbeat(nodeId(1), currentTerm, commitIndex);
      world.raft(1).idleHeartbeatAcked(nodeId(2), currentTerm, hasAgreed);
      world.heartbeat(1);
      world.stabilize();
      return hasAgreed;
    };
    expect([beat(), beat()]).toEqual([true, true]);
    world.fill(2);
    expect([beat(), beat(), beat()]).toEqual([false, true, true]);
    world.free(2);
    expect([beat(), beat(), beat()]).toEqual([false, true, true]);
  });

  test('is known by the leader to have freed space, even if an outdated disk-full response arrives afterward', () => {
    const world = servingWorld({ usesIdleHeartbeats: true });
    const lacksRoom = () => [...world.raft(1).followers()].some((one) => one.lacksRoom);
    const askAgain = (): void => {
      world.raft(1).idleHeartbeatAcked(nodeId(2), world.raft(1).currentTerm, false);
      world.heartbeat(1);
    };
    world.fill(2);
    askAgain();
    world.stabilize();
    askAgain();
    const late = world.takePackets(({ to }) => to === 2);
    for (const packet of late) world.deliver(packet);
    const outdated = world.takePackets(({ to }) => to === 1);
    world.free(2);
    askAgain();
    world.stabilize();
    for (const packet of outdated) world.deliver(packet);
    expect([lacksRoom(), world.raft(1).isIdle]).toEqual([true, false]);
    for (let round = 0; round < 40; round += 1) {
      for (const id of [2, 3])
        world.raft(1).idleHeartbeatAcked(nodeId(id), world.raft(1).currentTerm, true);
      world.tick(1, 5);
      world.stabilize();
    }
    expect(lacksRoom()).toBe(false);
  });
});

describe('a leader whose disk is full', () => {
  test('transfers leadership to a server that can accept writes', () => {
    const world = servingWorld();
    world.fill(1);
    world.propose(1);
    world.tickAll(70);
    expect(world.leader).not.toBe(1);
    expect(world.raft(world.leader!).isServing()).toBe(true);
    expect(showPosition(world.raft(world.leader!).commitIndex)).toBe('(2,2)');
  });

  test('tries to transfer leadership to each of the other servers in turn', () => {
    const world = servingWorld();
    world.fill(1);
    const asked = new Set<number>();
    for (let tick = 0; tick < 400; tick += 1) {
      world.step(1, { kind: 'tick', isHeartbeatDue: tick % 5 === 0 });
      const lost = world.takePackets(({ message }) => message.kind === 'timeout-now');
      for (const { to } of lost) asked.add(to);
      world.stabilize();
    }
    expect(asked).toEqual(new Set([2, 3]));
    expect(world.raft(1).role).toBe('leader');
  });

  test('does not transfer leadership to followers whose disks are stalled', () => {
    const world = servingWorld();
    for (const id of [2, 3]) world.hold(id);
    world.fill(1);
    world.tickAll(400);
    expect(world.raft(1)).toMatchObject({ role: 'leader', currentTerm: 1 });
    world.release(2);
    world.tickAll(40);
    expect(world.raft(1).role).toBe('leader');
    world.release(3);
    world.tickAll(40);
    expect(world.leader).not.toBe(1);
  });

  test('does not transfer leadership, even on request, if a majority of the servers have full disks', () => {
    const world = servingWorld();
    world.fill(1);
    world.fill(2);
    world.tickAll(400);
    for (const to of [2, 3]) world.step(1, { kind: 'transfer-requested', to: nodeId(to) });
    world.tickAll(70);
    expect(world.raft(1)).toMatchObject({ role: 'leader', currentTerm: 1 });
    const ended = world.server(1).effects.filter(({ kind }) => kind === 'transfer-ended');
    expect(ended).toMatchObject([{ outcome: 'refused' }, { outcome: 'refused' }]);
  });
});
