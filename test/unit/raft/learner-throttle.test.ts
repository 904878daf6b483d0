// Goal: replication to a learner stays within its throttle, and the learner still catches up while
// new entries are being written. Voters are never throttled.
// Method: the test tells the leader how many bytes it is allowed to send (the allowance), and
// checks how much the learner receives.
import { describe, expect, it } from 'vitest';
import { nodeId } from '../../../src/model/ids.ts';
import { showPosition } from '../../../src/model/log-position.ts';
import { RaftWorld, replicaOf } from '../../support/raft-world.ts';

/**
 * Creates a group with voters 1, 2 and 3. Server 1 is the leader and has ten entries of ten bytes
 * each. Server 4 is a learner whose replication is throttled to zero bytes.
 */
function copying(): RaftWorld {
  const voters = [1, 2, 3].map(replicaOf);
  const world = new RaftWorld({ servers: 4, configuration: { voters, learners: [] } });
  world.elect(1);
  for (let i = 0; i < 10; i += 1) world.propose(1, 1, '0123456789');
  world.stabilize();
  const { raft } = world.server(1);
  raft!.step({ kind: 'membership-proposed', membership: { voters, learners: [replicaOf(4)] } });
  allow(world, 0);
  settle(world);
  return world;
}

function allow(world: RaftWorld, bytes: number | undefined): void {
  world.step(1, { kind: 'copy-allowed', to: nodeId(4), bytes });
}

function settle(world: RaftWorld): void {
  for (let i = 0; i < 3; i += 1) {
    world.heartbeat(1);
    world.stabilize();
  }
}

const endOf = (world: RaftWorld, id: number): string => showPosition(world.raft(id).lastPosition);

describe('a learner whose replication is throttled to a byte allowance', () => {
  it('is sent only as many bytes as the allowance permits, and catches up once the throttle is removed', () => {
    const world = copying();
    expect(endOf(world, 4)).toBe('(0,0)');
    // Allow 64 bytes for the leader's initial no-op entry, which is sent first, plus 30 bytes for
    // records.
    allow(world, 64 + 30);
    settle(world);
    const after = world.raft(4).lastPosition.nextOffset;
    expect(after).toBeGreaterThan(0);
    expect(after).toBeLessThanOrEqual(4);
    allow(world, undefined);
    settle(world);
    expect(endOf(world, 4)).toBe(endOf(world, 1));
    expect(
      world
        .raft(1)
        .followers()
        .find((one) => one.nodeId === 4)!.copiedBytes,
    ).toBeGreaterThan(100);
  });

  it('can exceed its allowance by one entry, and then gets nothing until the allowance is positive again', () => {
    const world = copying();
    allow(world, 64);
    settle(world);
    allow(world, 1);
    settle(world);
    const { allowance } = world
      .raft(1)
      .followers()
      .find((one) => one.nodeId === 4)!;
    expect(allowance).toBeLessThan(0);
    const before = endOf(world, 4);
    allow(world, 1);
    settle(world);
    expect(endOf(world, 4)).toBe(before);
  });

  it('catches up while new entries are being appended faster than the throttle rate', () => {
    const world = copying();
    for (let i = 0; i < 30; i += 1) {
      allow(world, 10);
      world.propose(1, 1, 'x'.repeat(500));
      settle(world);
    }
    expect(endOf(world, 4)).toBe(endOf(world, 1));
  });

  it('is no longer throttled once it is a voter', () => {
    const world = copying();
    allow(world, 1000);
    settle(world);
    const voters = [1, 2, 3, 4].map(replicaOf);
    world.step(1, { kind: 'membership-proposed', membership: { voters, learners: [] } });
    settle(world);
    for (let i = 0; i < 5; i += 1) world.propose(1, 1, 'x'.repeat(5000));
    settle(world);
    expect(endOf(world, 4)).toBe(endOf(world, 1));
  });
});
