// Goal: every caller that waits on a replica is notified of the outcome. Method: a single-voter
// replica whose syncs the test controls.
import { describe, expect, test } from 'vitest';
import { leadershipOf } from '../../../src/host/leadership-table.ts';
import type { BrokerError } from '../../../src/model/errors.ts';
import { nodeId, term } from '../../../src/model/ids.ts';
import { configurationOf } from '../../support/log-entries.ts';
import { singleReplica } from '../../support/single-replica.ts';

async function nameOf(work: Promise<unknown>): Promise<string> {
  return work.then(
    () => 'done',
    (error: BrokerError) => error.errorName ?? String(error),
  );
}

const JOURNAL = {
  apply: () => undefined,
  snapshot: () => new Uint8Array(),
  restore: () => undefined,
};

describe('a caller of a replica', () => {
  test('is notified that its batch is committed only after the batch is synced to disk', async () => {
    const rig = await singleReplica();
    const deadlineMs = rig.clock.monotonic() + 1000;
    let outcome = 'none yet';
    void nameOf(rig.append(1, { deadlineMs, replicasMin: 1 })).then((name) => (outcome = name));
    await rig.simulation.runFor(0);
    expect(outcome).toBe('none yet');
    await rig.sync();
    expect(outcome).toBe('done');
  });

  test('that is waiting for a record to be committed or applied gets an error if the replica fails', async () => {
    const rig = await singleReplica({ stateMachine: JOURNAL });
    const deadlineMs = rig.clock.monotonic() + 1000;
    const acknowledged = nameOf(rig.append(1, { deadlineMs, replicasMin: 1 }));
    const applied = nameOf(rig.replica.appliedUpTo(rig.replica.raft.lastPosition));
    rig.replica.fail('a test');
    expect(await acknowledged).toBe('REQUEST_TIMED_OUT');
    expect(await applied).toBe('KAFKA_STORAGE_ERROR');
    const { lastPosition } = rig.replica.raft;
    expect(await nameOf(rig.replica.appliedUpTo(lastPosition))).toBe('KAFKA_STORAGE_ERROR');
  });

  test('that waits for a log position to be applied is not notified until the state machine has applied it', async () => {
    const rig = await singleReplica({ stateMachine: JOURNAL });
    void rig.append(1);
    const { lastPosition } = rig.replica.raft;
    let isApplied = false;
    void rig.replica.appliedUpTo(lastPosition).then(() => (isApplied = true));
    await rig.simulation.runFor(0);
    expect(isApplied).toBe(false);
    await rig.sync();
    expect(isApplied).toBe(true);
  });

  test("gets an error if its append would exceed the replica's limit on uncommitted bytes", async () => {
    const rig = await singleReplica();
    const append = (): void => void rig.append(100);
    expect(() => {
      for (;;) append();
    }).toThrow(/bytes that are not committed yet/);
    const { nextOffset } = rig.replica.raft.lastPosition;
    expect(nextOffset % 100).toBe(0);
    await rig.sync();
    append();
    expect(rig.replica.raft.lastPosition.nextOffset).toBe(nextOffset + 100);
  });
});

test('a write counts as synced even if the term has changed before its sync completes', async () => {
  const rig = await singleReplica();
  const { raft } = rig.replica;
  rig.append(1).catch(() => undefined);
  await rig.simulation.runFor(0);
  const { lastPosition, currentTerm } = raft;
  const result = { kind: 'success', matchIndex: lastPosition } as const;
  const later = term(currentTerm + 1);
  const message = { kind: 'append-entries-response', term: later, readContext: 0, result } as const;
  rig.replica.step({ kind: 'received', from: nodeId(2), message });
  expect(raft.currentTerm).toBe(later);
  expect(raft.durable).not.toEqual(lastPosition);
  await rig.sync();
  expect(raft.durable).toEqual(lastPosition);
});

test('a snapshot stores the Raft membership as of the snapshot position, not a later membership change that could still be truncated', async () => {
  const rig = await singleReplica({ stateMachine: JOURNAL, snapshotEveryBytes: 1 });
  const bootstrap = configurationOf(1);
  const membership = { voters: bootstrap.voters, learners: configurationOf(2).voters };
  void rig.append(1);
  await rig.simulation.runFor(0);
  rig.log.sync();
  rig.replica.step({ kind: 'membership-proposed', membership });
  await rig.simulation.runFor(0);
  expect(rig.replica.raft.configuration).toEqual(membership);
  expect(rig.log.base.position.nextOffset).toBe(1);
  expect(rig.log.base.configuration).toEqual(bootstrap);
});

test('a fully caught-up learner is not in sync and does not count toward min.insync.replicas', async () => {
  const rig = await singleReplica();
  const { voters } = configurationOf(1);
  const membership = { voters, learners: configurationOf(2).voters };
  rig.replica.step({ kind: 'membership-proposed', membership });
  await rig.sync();
  const { lastPosition: matchIndex, currentTerm: term } = rig.replica.raft;
  const result = { kind: 'success', matchIndex } as const;
  const message = { kind: 'append-entries-response', term, readContext: 0, result } as const;
  rig.replica.step({ kind: 'received', from: nodeId(2), message });
  expect(rig.replica.raft.followers()).toMatchObject([{ nodeId: 2, match: matchIndex }]);
  expect(rig.replica.inSyncReplicas()).toEqual([1]);
  expect(rig.replica.replicasSyncedAt(matchIndex)).toBe(1);
});

// If the follower dropped out again before the heartbeat, no announcement would correct that peer.
test('a peer that connects between heartbeats gets the in-sync replicas that the others have', async () => {
  const rig = await singleReplica();
  const withLearner = { ...configurationOf(1), learners: configurationOf(2).voters };
  for (const membership of [withLearner, configurationOf(1, 2)]) {
    rig.replica.step({ kind: 'membership-proposed', membership });
    await rig.sync();
    const { lastPosition: matchIndex, currentTerm: term } = rig.replica.raft;
    const result = { kind: 'success', matchIndex } as const;
    const message = { kind: 'append-entries-response', term, readContext: 0, result } as const;
    rig.replica.step({ kind: 'received', from: nodeId(2), message });
  }
  expect(rig.replica.inSyncReplicas()).toEqual([1, 2]);
  expect(leadershipOf(rig.replica).inSync).toEqual([1]);
  rig.replica.tick(true);
  expect(leadershipOf(rig.replica).inSync).toEqual([1, 2]);
});
