// Goal: requests wait, in order, while a coordinator's disk is behind.
// Method: one simulated broker with a small limit on unsynced bytes, and a disk that stalls.
import { expect, test, vi } from 'vitest';
import { BrokerError } from '../../../src/model/errors.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { commitOf, errorOf } from '../../support/group-member.ts';
import { A, GROUP, GROUPS, onStage, type Stage } from '../../support/transaction-stage.ts';

const SMALL = { brokers: 1, limits: { host: { uncommittedBytesMax: 12_000 } } };

/** Starts 100 requests, 1 ms apart, while the disk stalls. Returns their distinct outcomes. */
async function duringStall(
  stage: Stage,
  stallMs: number,
  request: (number: number) => Promise<unknown>,
): Promise<string[]> {
  await stage.offset();
  const disk = stage.simulation.disk(hostOf(1));
  disk.syncDelayMs = stallMs;
  const outcomes: Promise<string>[] = [];
  for (let number = 0; number < 100; number += 1) {
    outcomes.push(errorOf(request(number)));
    await stage.pause(1);
  }
  disk.syncDelayMs = 0;
  return [...new Set(await Promise.all(outcomes))];
}

/** Makes the coordinator's log look full, until the returned function is called. */
async function fillLog(stage: Stage): Promise<() => void> {
  const { uncommitted } = await stage.replica(GROUPS, 1);
  const full = vi.spyOn(uncommitted, 'refuseBeyondBound').mockImplementation(() => {
    throw new BrokerError('THROTTLING_QUOTA_EXCEEDED');
  });
  return () => full.mockRestore();
}

test('offset commits wait for the disk, and the last one wins', () =>
  onStage(SMALL, async (stage) => {
    const commit = (offset: number) => stage.broker.group(commitOf(GROUP, A.topic, offset));
    expect(await duringStall(stage, 1000, commit)).toEqual(['no error']);
    expect(await stage.offset()).toBe(99);
  }));

test('transaction requests wait for the disk', () =>
  onStage(SMALL, async (stage) => {
    const init = (number: number) =>
      stage.broker.transaction({ kind: 'init', transactionalId: `id-${number}`, timeoutMs: 1000 });
    expect(await duringStall(stage, 1000, init)).toEqual(['no error']);
  }));

test('a commit that waits until its timeout fails unwritten, and names the disk', () =>
  onStage(SMALL, async (stage) => {
    let last: Promise<unknown> | undefined;
    const commit = (offset: number) =>
      (last = stage.broker.group(commitOf(GROUP, A.topic, offset)));
    await duringStall(stage, 8000, commit);
    await expect(last).rejects.toThrow(/waited \d+ ms for the leader's disk/);
    await stage.pause(20_000);
    expect(await stage.offset()).toBeLessThan(99);
  }));

test('a commit that waits does not bring back the offset of a topic that is deleted meanwhile', () =>
  onStage({ brokers: 1 }, async (stage) => {
    await stage.offset();
    const makeRoom = await fillLog(stage);
    const outcome = errorOf(stage.broker.group(commitOf(GROUP, A.topic, 7)));
    await stage.broker.deleteTopic(A.topic);
    await stage.pause(100);
    makeRoom();
    expect(await outcome).toBe('COORDINATOR_NOT_AVAILABLE');
    await stage.broker.createTopic({ name: A.topic, replicationFactor: 1 });
    expect(await stage.offset()).toBeUndefined();
  }));

test('a description that waits until its timeout reports the error, and not a missing group', () =>
  onStage({ brokers: 1 }, async (stage) => {
    await stage.insist(() => stage.broker.group(commitOf(GROUP, A.topic, 1)));
    await fillLog(stage);
    const { groups } = await stage.broker.group({ kind: 'describe', groupIds: [GROUP] });
    expect(groups).toMatchObject([{ groupId: GROUP, error: 'THROTTLING_QUOTA_EXCEEDED' }]);
  }));
