// Goal: clients never get an incorrect response and can keep working when a group coordinator
// moves, crashes, is isolated, or cannot write.
// Method: each test runs one scenario on simulated brokers in virtual time.
import { describe, expect, test } from 'vitest';
import type { BrokerApi } from '../../../src/api/broker-api.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import {
  commitOf,
  committedOffset,
  errorOf,
  joinAndSync,
  joinRequest,
  persistently,
  sync,
} from '../../support/group-member.ts';
import {
  GROUP,
  groupsPartition,
  groupsReplica,
  identityOf,
  siblingOf,
  TOPIC,
  withCoordinator,
} from '../../support/group-world.ts';
import { inWorld, pause, type World } from '../../support/sim-broker.ts';

/**
 * Delays the first rebalance, so that members that join at about the same time end up in the same
 * generation.
 */
const SLOW_START = { 'group.initial.rebalance.delay.ms': 300 };

describe('when the coordinator moves', () => {
  test('a group keeps its committed offset and can still rebalance after its coordinator is killed with requests in flight', async () => {
    await inWorld({ brokers: 3, settings: SLOW_START }, async (world) => {
      const { simulation, cluster } = world;
      const wait = (ms: number) => pause(simulation, ms);
      const coordinator = await withCoordinator(world);
      const [a, b] = cluster.ids.filter((id) => id !== coordinator).map((id) => cluster.broker(id));
      const first = await joinAndSync(a!, GROUP);
      await a!.group({ ...commitOf(GROUP, TOPIC, 41), ...identityOf(first) });
      // A second member joins, which starts a rebalance. The first member does not rejoin, so the
      // second member's join request stays pending.
      const waiting = errorOf(joinAndSync(b!, GROUP));
      const committing = errorOf(b!.group(commitOf('another', TOPIC, 3, 1)));
      await wait(3);
      cluster.kill(coordinator, 'power');
      expect(['NETWORK_EXCEPTION', 'NOT_COORDINATOR']).toContain(await waiting);
      await committing;

      expect(await persistently(() => committedOffset(a!, GROUP, TOPIC), wait)).toBe(41);
      // The new coordinator still accepts heartbeats for the last completed generation, until the
      // members rejoin.
      const heartbeat = { kind: 'heartbeat', groupId: GROUP, ...identityOf(first) } as const;
      await persistently(() => a!.group(heartbeat), wait);
      const rejoin = () => a!.group(joinRequest(GROUP, first.memberId));
      const [, second] = await Promise.all([
        persistently(rejoin, wait).then((joined) => sync(a!, GROUP, joined, () => ['x', 'y'])),
        persistently(() => joinAndSync(b!, GROUP, () => ['x', 'y']), wait),
      ]);
      expect(second.generationId).toBeGreaterThan(first.generationId);
    });
  });

  test('the members, the generation and the committed offsets of a group survive a leadership transfer', async () => {
    await inWorld({ brokers: 3 }, async (world) => {
      const { simulation, cluster } = world;
      const wait = (ms: number) => pause(simulation, ms);
      const coordinator = await withCoordinator(world);
      const member = await joinAndSync(cluster.broker(1), GROUP);
      await cluster.broker(1).group({ ...commitOf(GROUP, TOPIC, 9), ...identityOf(member) });
      for (const to of cluster.ids.filter((id) => id !== coordinator)) {
        await cluster.broker(1).transferLeadership(groupsPartition(), nodeId(to));
        for (const id of cluster.ids) {
          const broker = cluster.broker(id);
          const heartbeat = { kind: 'heartbeat', groupId: GROUP, ...identityOf(member) } as const;
          await persistently(() => broker.group(heartbeat), wait);
          expect(await persistently(() => committedOffset(broker, GROUP, TOPIC), wait)).toBe(9);
        }
        expect((await cluster.broker(1).findCoordinator(GROUP)).nodeId).toBe(to);
      }
    });
  });

  test('a group coordinator that is isolated from the other brokers does not respond with stale offsets or group state', async () => {
    await inWorld({ brokers: 3 }, async (world) => {
      const { simulation, cluster } = world;
      const wait = (ms: number) => pause(simulation, ms);
      const coordinator = await withCoordinator(world);
      const others = cluster.ids.filter((id) => id !== coordinator);
      const old = cluster.broker(coordinator);
      await old.group(commitOf(GROUP, TOPIC, 1));
      // Writes to the isolated coordinator might still succeed after the network heals. To keep
      // them from changing `GROUP`, the test sends them to a second group with the same
      // coordinator.
      const sibling = siblingOf(GROUP);
      for (const id of others) simulation.network.partition(hostOf(coordinator), hostOf(id));
      const answers: string[] = [];
      const asking = (async () => {
        const endMs = simulation.now + 6000;
        while (simulation.now < endMs) {
          const asked = [
            old.group({ kind: 'fetch-offsets', groupId: GROUP }),
            old.group({ kind: 'list' }),
            old.group({ kind: 'delete', groupIds: [sibling] }).then(({ groups }) => {
              if (groups[0]!.error === undefined) return 'deleted';
              throw new BrokerError(groups[0]!.error);
            }),
            old.group({ kind: 'describe', groupIds: [GROUP] }).then(({ groups }) => {
              if (groups[0]!.error === undefined) return 'described';
              throw new BrokerError(groups[0]!.error);
            }),
            old.group(commitOf(sibling, TOPIC, 2)),
          ];
          // Collect the outcomes without waiting for them. The test checks only those that arrive
          // while the old coordinator is still isolated.
          for (const one of asked) void errorOf(one).then((outcome) => answers.push(outcome));
          await wait(20);
        }
      })();
      await wait(3000);
      const there = cluster.broker(others[0]!);
      await persistently(() => there.group(commitOf(GROUP, TOPIC, 100)), wait);
      await asking;
      expect(answers.length).toBeGreaterThan(500);
      expect(answers.filter((outcome) => outcome === 'no error')).toEqual([]);
      expect(new Set(answers)).toContain('NOT_COORDINATOR');
      expect(await committedOffset(there, GROUP, TOPIC)).toBe(100);
      simulation.network.heal();
      await wait(3000);
      expect(await persistently(() => committedOffset(old, GROUP, TOPIC), wait)).toBe(100);
    });
  });

  test('the old coordinator does not acknowledge an offset commit whose log entry the new coordinator has overwritten', async () => {
    await inWorld({ brokers: 3 }, async (world) => {
      const { simulation, cluster } = world;
      const wait = (ms: number) => pause(simulation, ms);
      const coordinator = await withCoordinator(world);
      const others = cluster.ids.filter((id) => id !== coordinator);
      const old = cluster.broker(coordinator);
      const there = cluster.broker(others[0]!);
      await old.group(commitOf(GROUP, TOPIC, 1));
      for (const id of others) simulation.network.partition(hostOf(coordinator), hostOf(id));
      const sibling = siblingOf(GROUP);
      const lost = errorOf(old.group(commitOf(sibling, TOPIC, 2)));
      await persistently(() => there.group(commitOf(GROUP, TOPIC, 100)), wait);
      simulation.network.heal();
      expect(await lost).toBe('NOT_COORDINATOR');
      expect(await committedOffset(there, sibling, TOPIC)).toBeUndefined();
    });
  });

  test('the new coordinator replays its long log before it handles commits, so it recognizes the existing members', async () => {
    await inWorld({ brokers: 3 }, async (world) => {
      const { simulation, cluster } = world;
      await withCoordinator(world);
      for (let offset = 1; offset <= 100; offset += 1) {
        await cluster.broker(1).group(commitOf(GROUP, TOPIC, offset));
      }
      const member = identityOf(await joinAndSync(cluster.broker(1), GROUP));
      for (const id of cluster.ids) cluster.kill(id, 'power');
      await Promise.all(cluster.ids.map((id) => cluster.startBroker(id)));
      const commit = { ...commitOf(GROUP, TOPIC, 400), ...member };
      const poll = async (id: number): Promise<string> => {
        for (;;) {
          const answer = await errorOf(cluster.broker(id).own.group(commit));
          if (['no error', 'UNKNOWN_MEMBER_ID', 'ILLEGAL_GENERATION'].includes(answer))
            return answer;
          await pause(simulation, 0.2);
        }
      };
      expect(await Promise.race(cluster.ids.map(poll))).toBe('no error');
    });
  });

  test('a loading coordinator reports that it is loading, instead of wrongly reporting that a group has no committed offset', async () => {
    await inWorld({ brokers: 3 }, async (world) => {
      const { simulation, cluster } = world;
      const coordinator = await withCoordinator(world);
      await cluster.broker(1).group(commitOf(GROUP, TOPIC, 77));
      cluster.kill(coordinator);
      const seen = new Set<string>();
      const poll = async (id: number): Promise<void> => {
        for (;;) {
          const answer = await committedOffset(cluster.broker(id), GROUP, TOPIC).then(
            (offset) => `offset ${offset}`,
            (error: BrokerError) => error.errorName,
          );
          seen.add(answer);
          if (answer.startsWith('offset')) return;
          await pause(simulation, 0.2);
        }
      };
      await Promise.all(cluster.ids.filter((id) => id !== coordinator).map(poll));
      expect(seen).toContain('COORDINATOR_LOAD_IN_PROGRESS');
      expect([...seen].filter((answer) => answer.startsWith('offset'))).toEqual(['offset 77']);
    });
  });

  test('a loading coordinator accepts heartbeats, and rejects unknown members once it has loaded', async () => {
    await inWorld({ brokers: 3 }, async (world) => {
      const { simulation, cluster } = world;
      const coordinator = await withCoordinator(world);
      const others = cluster.ids.filter((id) => id !== coordinator).map((id) => cluster.broker(id));
      const member = identityOf(await joinAndSync(others[0]!, GROUP));
      const beat = (broker: BrokerApi, identity: typeof member) =>
        errorOf(broker.group({ kind: 'heartbeat', groupId: GROUP, ...identity }));
      cluster.kill(coordinator);
      const seen = new Set<string>();
      const endMs = simulation.now + 3000;
      const beating = others.map(async (broker) => {
        for (; simulation.now < endMs; await pause(simulation, 0.2))
          seen.add(await beat(broker, member));
      });
      await Promise.all(beating);
      expect(seen).toContain('no error');
      expect(seen).not.toContain('COORDINATOR_LOAD_IN_PROGRESS');
      expect(seen).not.toContain('UNKNOWN_MEMBER_ID');
      const unknownMember = { ...member, memberId: 'unknown-member' };
      expect(await beat(others[0]!, unknownMember)).toBe('UNKNOWN_MEMBER_ID');
    });
  });

  test('an offset commit sent directly to a coordinator that is still loading waits until loading completes instead of being rejected', async () => {
    await inWorld({ brokers: 3 }, async (world) => {
      const { simulation, cluster } = world;
      const coordinator = await withCoordinator(world);
      await cluster.broker(1).group(commitOf(GROUP, TOPIC, 77));
      cluster.kill(coordinator);
      const seen = new Set<string>();
      let isOver = false;
      let waitedMs = 0;
      const poll = async (id: number): Promise<void> => {
        while (!isOver) {
          const startMs = simulation.now;
          const commit = cluster.broker(id).own.group(commitOf(GROUP, TOPIC, 78));
          const answer = await errorOf(commit);
          waitedMs = Math.max(waitedMs, simulation.now - startMs);
          seen.add(answer);
          isOver ||= answer === 'no error';
          await pause(simulation, 0.2);
        }
      };
      await Promise.all(cluster.ids.filter((id) => id !== coordinator).map(poll));
      expect([...seen].sort()).toEqual(['NOT_COORDINATOR', 'no error']);
      // The commit waits only until the coordinator has loaded, which takes about as long as a few
      // fsyncs.
      expect(waitedMs).toBeLessThan(200);
    });
  });

  test('a request with waitsForCoordinator never fails with COORDINATOR_LOAD_IN_PROGRESS, whichever broker receives it', async () => {
    await inWorld({ brokers: 3 }, async (world) => {
      const { simulation, cluster } = world;
      const coordinator = await withCoordinator(world);
      await cluster.broker(1).group(commitOf(GROUP, TOPIC, 77));
      cluster.kill(coordinator);
      const seen = new Set<string>();
      const fetchOffsets = { kind: 'fetch-offsets', groupId: GROUP } as const;
      const poll = async (id: number): Promise<void> => {
        for (let answer = ''; answer !== 'no error'; await pause(simulation, 0.2)) {
          answer = await errorOf(
            cluster.broker(id).group(fetchOffsets, { waitsForCoordinator: true }),
          );
          seen.add(answer);
        }
      };
      await Promise.all(cluster.ids.filter((id) => id !== coordinator).map(poll));
      expect(seen).not.toContain('COORDINATOR_LOAD_IN_PROGRESS');
    });
  });

  test('listing or describing the groups of an unreachable coordinator returns an error, instead of reporting that the groups do not exist', async () => {
    await inWorld({ brokers: 3 }, async (world) => {
      const { simulation, cluster } = world;
      const coordinator = await withCoordinator(world);
      await cluster.broker(1).group(commitOf(GROUP, TOPIC, 1));
      const [asked, third] = cluster.ids.filter((id) => id !== coordinator);
      // Cut the coordinator off from only one broker. The third can still reach it, so it remains
      // the leader.
      simulation.network.partition(hostOf(coordinator), hostOf(asked!));
      await pause(simulation, 100);
      const broker = cluster.broker(asked!);
      await expect(broker.group({ kind: 'list' })).rejects.toThrow(
        /The groups of __consumer_offsets\/\d cannot be listed now/,
      );
      const { groups } = await broker.group({ kind: 'describe', groupIds: [GROUP] });
      expect(groups[0]!.error).toBe('COORDINATOR_NOT_AVAILABLE');
      const there = await cluster.broker(third!).group({ kind: 'describe', groupIds: [GROUP] });
      expect(there.groups[0]).toMatchObject({ state: 'Empty' });
    });
  });
});

describe('a coordinator whose writes cannot be committed', () => {
  /**
   * Stalls the disks of the coordinator's followers for `ms`. The followers still receive Raft
   * heartbeats, so the coordinator remains the leader.
   */
  function hangFollowers({ simulation, cluster }: World, coordinator: number, ms: number): void {
    for (const id of cluster.ids) {
      if (id !== coordinator) simulation.disk(hostOf(id)).stall(ms);
    }
  }

  test('keeps its members while offset commits time out, and applies those commits in order once replication resumes', async () => {
    const settings = { 'offsets.commit.timeout.ms': 300, 'group.min.session.timeout.ms': 500 };
    await inWorld({ brokers: 3, settings }, async (world) => {
      const { simulation, cluster } = world;
      const wait = (ms: number) => pause(simulation, ms);
      const coordinator = await withCoordinator(world);
      const broker = cluster.broker(coordinator);
      const member = await joinAndSync(broker, GROUP);
      const identity = identityOf(member);
      await broker.group({ ...commitOf(GROUP, TOPIC, 1), ...identity });
      const term = groupsReplica(world, coordinator).raft.currentTerm;
      hangFollowers(world, coordinator, 3000);
      const beats: string[] = [];
      const beating = (async () => {
        for (let count = 0; count < 30; count += 1) {
          beats.push(
            await errorOf(broker.group({ kind: 'heartbeat', groupId: GROUP, ...identity })),
          );
          await wait(100);
        }
      })();
      for (const offset of [2, 3]) {
        const startMs = simulation.now;
        const late = broker.group({ ...commitOf(GROUP, TOPIC, offset), ...identity });
        expect(await errorOf(late)).toBe('REQUEST_TIMED_OUT');
        expect(simulation.now - startMs).toBeLessThan(600);
      }
      expect(await committedOffset(broker, GROUP, TOPIC)).toBe(1);
      await beating;
      expect(new Set(beats)).toEqual(new Set(['no error']));
      await wait(1000);
      expect(groupsReplica(world, coordinator).raft.currentTerm).toBe(term);
      // The two offset commits that timed out were only waiting for the followers' disks, so they
      // have taken effect after all. This is why the client got a timeout and not a definite
      // failure.
      expect(await committedOffset(broker, GROUP, TOPIC)).toBe(3);
      await broker.group({ ...commitOf(GROUP, TOPIC, 4), ...identity });
      expect(await committedOffset(broker, GROUP, TOPIC)).toBe(4);
    });
  });

  test('accepts many concurrent offset commits, and holds those beyond the limit on uncommitted bytes', async () => {
    const limits = { host: { uncommittedBytesMax: 100_000 } };
    await inWorld({ brokers: 3, limits }, async (world) => {
      const { cluster } = world;
      const coordinator = await withCoordinator(world);
      const broker = cluster.broker(coordinator);
      hangFollowers(world, coordinator, 1000);
      const sent = Array.from({ length: 1000 }, (_, at) =>
        errorOf(broker.group(commitOf(GROUP, TOPIC, at + 1))),
      );
      const { groups } = await broker.group({ kind: 'describe', groupIds: [GROUP] });
      expect(groups).toMatchObject([{ groupId: GROUP, state: 'Empty' }]);
      expect(new Set(await Promise.all(sent))).toEqual(new Set(['no error']));
      expect(await committedOffset(broker, GROUP, TOPIC)).toBe(1000);
    });
  });
});
