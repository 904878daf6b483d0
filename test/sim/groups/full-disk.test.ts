// Goal: a coordinator survives a full disk. It stays active, serves requests that need no space,
// and recovers by itself.
// Method: simulated brokers whose disks are full. The broker's log shows when a coordinator shuts
// down.
import { describe, expect, test } from 'vitest';
import {
  commitOf,
  committedOffset,
  errorOf,
  joinAndSync,
  joinRequest,
  persistently,
} from '../../support/group-member.ts';
import { GROUP, identityOf, TOPIC, withCoordinator } from '../../support/group-world.ts';
import { batchOf, inWorld, pause, type World } from '../../support/sim-broker.ts';

/**
 * How long to wait after startup for the broker to create the file that reserves emergency disk
 * space.
 */
const SETTLED_MS = 12_000;

/** Fills the disk, and waits until the broker has noticed. */
async function fillUp({ simulation, cluster }: World): Promise<void> {
  simulation.disk('broker-1').isFull = true;
  const request = { topic: TOPIC, partition: 0, acks: -1, timeoutMs: 3000 } as const;
  const records = batchOf('x'.repeat(900_000));
  await errorOf(cluster.broker(1).produce({ ...request, records }));
  await pause(simulation, 3000);
}

/**
 * Starts a single broker, waits until it has reserved its emergency disk space, and runs the
 * script. Returns how many times a group coordinator shut down.
 */
async function endedIn(script: (world: World) => Promise<void>): Promise<number> {
  const lines: string[] = [];
  const onLogLine = (line: string): void => void lines.push(line);
  await inWorld({ brokers: 1, onLogLine, virtualMsMax: 300_000 }, async (world) => {
    await withCoordinator(world);
    await pause(world.simulation, SETTLED_MS);
    await script(world);
  });
  return lines.filter((line) => line.includes('group-coordinator-ended')).length;
}

describe('a coordinator on a full disk stays active', () => {
  test('and rejects only the requests that require a write to the log', async () => {
    const ended = await endedIn(async (world) => {
      const { simulation, cluster } = world;
      const broker = cluster.broker(1);
      const member = await joinAndSync(broker, GROUP);
      const identity = { groupId: GROUP, ...identityOf(member) };
      const commit = (offset: number) =>
        errorOf(broker.group({ ...commitOf(GROUP, TOPIC, offset), ...identity }));
      expect(await commit(1)).toBe('no error');
      await fillUp(world);
      const outcomes = new Set<string>();
      for (let n = 0; n < 100; n += 1) {
        outcomes.add(`commit: ${await commit(2)}`);
        const beat = errorOf(broker.group({ kind: 'heartbeat', ...identity }));
        outcomes.add(`heartbeat: ${await beat}`);
        await pause(simulation, 200);
      }
      const expected = ['commit: COORDINATOR_NOT_AVAILABLE', 'heartbeat: no error'];
      expect([...outcomes]).toEqual(expected);
      const { groups } = await broker.group({ kind: 'describe', groupIds: [GROUP] });
      const { memberId } = member;
      expect(groups[0]).toMatchObject({ state: 'Stable', members: [{ memberId }] });
      expect(await committedOffset(broker, GROUP, TOPIC)).toBe(1);
      simulation.disk('broker-1').isFull = false;
      await pause(simulation, 5000);
      expect(await commit(3)).toBe('no error');
    });
    expect(ended).toBe(0);
  });

  test('and keeps a member in the group while its JoinGroup requests fail for lack of disk space', async () => {
    const ended = await endedIn(async (world) => {
      const { simulation, cluster } = world;
      const broker = cluster.broker(1);
      const { memberId, generationId } = await joinAndSync(broker, GROUP);
      await fillUp(world);
      // Without a heartbeat, filling the disk and the wait at the end could add up to a session timeout.
      await broker.group({ kind: 'heartbeat', groupId: GROUP, memberId, generationId });
      const join = () => broker.group(joinRequest(GROUP, memberId));
      for (let n = 0; n < 60; n += 1) {
        expect(await errorOf(join())).toBe('COORDINATOR_NOT_AVAILABLE');
        await pause(simulation, 1000);
      }
      simulation.disk('broker-1').isFull = false;
      await pause(simulation, 5000);
      expect(await join()).toMatchObject({ memberId, generationId: generationId + 1 });
    });
    expect(ended).toBe(0);
  });

  test('when a topic is deleted and later recreated, and does not lose committed offsets', async () => {
    const ended = await endedIn(async (world) => {
      const { simulation, cluster } = world;
      const broker = cluster.broker(1);
      const small = { name: 'small', partitionCount: 1, replicationFactor: 1 };
      await broker.createTopic(small);
      await broker.group(commitOf(GROUP, 'small', 7));
      await broker.group(commitOf(GROUP, TOPIC, 8));
      await fillUp(world);
      await broker.deleteTopic('small');
      await pause(simulation, 3000);
      expect(await errorOf(broker.group(commitOf(GROUP, TOPIC, 9)))).toBe(
        'COORDINATOR_NOT_AVAILABLE',
      );
      simulation.disk('broker-1').isFull = false;
      const wait = (ms: number) => pause(simulation, ms);
      await persistently(() => broker.createTopic(small), wait);
      await persistently(() => broker.group(commitOf(GROUP, 'small', 1)), wait);
      await wait(1000);
      expect(await committedOffset(broker, GROUP, 'small')).toBe(1);
      expect(await committedOffset(broker, GROUP, TOPIC)).toBe(8);
    });
    expect(ended).toBe(0);
  });
});
