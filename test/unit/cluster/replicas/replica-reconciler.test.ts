// Goal: a broker has exactly the replicas that the metadata assigns to it, however fast the
// metadata changes.
// Method: a simulated host. The test changes the wanted replicas.
import { describe, expect, test } from 'vitest';
import { ReplicaReconciler } from '../../../../src/cluster/replicas/replica-reconciler.ts';
import type { PartitionSpec, MultiRaftHost } from '../../../../src/host/multi-raft-host.ts';
import { nodeId, type Uuid } from '../../../../src/model/ids.ts';
import { replicaOfGeneration } from '../../../../src/model/replica-generation.ts';
import { partitionKey, type PartitionKey } from '../../../../src/model/topic-partition.ts';
import type { SimDisk } from '../../../../src/sim/sim-disk.ts';
import { DATA, specOf, startHost } from '../../../support/host-rig.ts';
import { SILENT } from '../../../support/log-entries.ts';
import { hostOf } from '../../../support/peer-rig.ts';
import { simulatedWorld, sleep } from '../../../support/worlds.ts';

interface Rig {
  readonly host: MultiRaftHost;
  readonly disk: SimDisk;
  readonly assignment: ReplicaReconciler;
  readonly want: (...specs: PartitionSpec[]) => void;
  /**
   * Topics that still exist in the metadata although their partitions have moved off this broker.
   */
  readonly living: Set<Uuid>;
  /** Sets the log start offset of the metadata log, which ends at offset 10. */
  readonly metadataStartsAt: (offset: number) => void;
  /** Restarts the broker with no partitions assigned to it yet. */
  readonly restart: () => Promise<void>;
  /** Resolves when all pending work is done. */
  readonly settled: () => Promise<void>;
  readonly names: () => Promise<string[]>;
}

async function play(script: (rig: Rig) => Promise<void>): Promise<void> {
  const { simulation, clock } = simulatedWorld();
  const work = async (): Promise<void> => {
    let host = await startHost(simulation, 1);
    let wanted = new Map<PartitionKey, PartitionSpec>();
    const living = new Set<Uuid>();
    let start = 0;
    const assign = (): ReplicaReconciler =>
      new ReplicaReconciler(
        host,
        { clock, logger: SILENT },
        {
          wanted: () => wanted,
          metadata: () => ({ start, end: 10 }),
          takeMentionEnds: () => () => 10,
          hasTopic: (id) => living.has(id),
        },
      );
    let assignment = assign();
    const stop = async (): Promise<void> => {
      await assignment.stop();
      await host.stop();
    };
    const disk = simulation.disk(hostOf(1));
    await script({
      get host() {
        return host;
      },
      get assignment() {
        return assignment;
      },
      disk,
      living,
      want: (...specs) => {
        wanted = new Map(specs.map((spec) => [partitionKey(spec.id), spec]));
        assignment.update();
      },
      metadataStartsAt: (offset) => {
        start = offset;
      },
      restart: async () => {
        await stop();
        wanted = new Map();
        host = await startHost(simulation, 1);
        assignment = assign();
      },
      settled: () => sleep(clock, 1000),
      names: async () =>
        (await disk.list(DATA)).map(({ name }) => name).filter((name) => /-\d+/.test(name)),
    });
    await stop();
  };
  await simulation.run(work());
}

function keyOf(spec: PartitionSpec): PartitionKey {
  return partitionKey(spec.id);
}

/** A new replica of the partition on the same broker, after the first one was removed. */
function successorOf(spec: PartitionSpec, generation: number): PartitionSpec {
  const self = { nodeId: nodeId(1), directoryId: replicaOfGeneration(generation) };
  return { ...spec, self, configuration: { voters: [], learners: [] } };
}

function markOf({ id }: PartitionSpec, ending: string): string {
  return `${id.topicId}-${id.partition}.${ending}`;
}

describe("a broker's replicas", () => {
  test('are opened when they are assigned to it, and closed and deleted when they no longer are', async () => {
    await play(async ({ host, want, settled, names }) => {
      const [a, b] = [specOf('a', 0), specOf('b', 1)];
      want(a, b);
      await settled();
      expect(await names()).toEqual(['a-0', 'b-1']);
      expect(host.replica(keyOf(a))?.isLeader).toBe(true);
      want(b);
      await settled();
      expect(await names()).toEqual(['b-1']);
      expect(host.replica(keyOf(a))).toBeUndefined();
      expect(host.leadership.get(keyOf(a))).toBeUndefined();
    });
  });

  test('are not recreated for a deleted topic when the broker replays older metadata that still contains the topic', async () => {
    await play(async ({ host, want, settled, names, metadataStartsAt }) => {
      const [a, b] = [specOf('a', 0), specOf('b', 1)];
      want(a);
      await settled();
      want(b);
      await settled();
      // Simulate a replay of older metadata, in which the deleted topic `a` still exists. The
      // broker must not recreate that replica. Its stored Raft vote is gone, so it would start from
      // scratch and become leader again.
      metadataStartsAt(9);
      want(a, b);
      await settled();
      expect(host.replica(keyOf(a))).toBeUndefined();
      expect(await names()).toEqual(['b-1']);
      metadataStartsAt(10);
      want(b);
      await settled();
      want(a, b);
      await settled();
      expect(host.replica(keyOf(a))?.isLeader).toBe(true);
    });
  });

  test('keep their Raft term and vote when they are moved away and later moved back, but start with an empty log', async () => {
    await play(async ({ host, want, living, settled, names }) => {
      const first = specOf('a', 0);
      const second = successorOf(first, 7);
      living.add(first.id.topicId);
      want(first);
      await settled();
      const { currentTerm } = host.replica(keyOf(first))!.raft;
      expect(currentTerm).toBeGreaterThan(0);
      want();
      await settled();
      expect(await names()).toEqual([markOf(first, '0.left')]);
      want(first);
      await settled();
      expect(host.replica(keyOf(first))).toBeUndefined();
      want(second);
      await settled();
      expect(await names()).toEqual([markOf(first, '7.here'), 'a-0']);
      const { raft } = host.replica(keyOf(second))!;
      expect(raft.self).toEqual(second.self);
      expect(raft.currentTerm).toBe(currentTerm);
      expect(raft.lastPosition).toEqual({ nextOffset: 0, ordinal: 0 });
    });
  });

  test('keep their files when a metadata replay after a restart briefly shows an outdated replica assignment', async () => {
    await play(async (rig) => {
      const { want, living, settled, names, restart } = rig;
      const first = specOf('a', 0);
      const second = successorOf(first, 7);
      living.add(first.id.topicId);
      want(second);
      await settled();
      const files = await names();
      await restart();
      want(first);
      await settled();
      expect(rig.host.replica(keyOf(first))).toBeUndefined();
      want(second);
      await settled();
      expect(rig.host.replica(keyOf(second))?.raft.self).toEqual(second.self);
      expect(await names()).toEqual(files);
    });
  });

  test('leave no files behind if they are moved away and their topic is then deleted', async () => {
    await play(async ({ assignment, want, living, settled, names }) => {
      const spec = specOf('a', 0);
      living.add(spec.id.topicId);
      want(spec);
      await settled();
      want();
      await settled();
      living.clear();
      want();
      await settled();
      expect(await names()).toHaveLength(1);
      assignment.caughtUp();
      await settled();
      expect(await names()).toEqual([]);
    });
  });

  test('match the latest assignment after many rapid assignment changes', async () => {
    await play(async ({ host, want, settled, names }) => {
      const specs = Array.from({ length: 40 }, (_, n) => specOf('many', n));
      want(...specs);
      want(...specs.slice(0, 10));
      await settled();
      want();
      want(...specs.slice(5, 25));
      await settled();
      expect(await names()).toHaveLength(20);
      for (const [n, spec] of specs.entries()) {
        expect(host.replica(keyOf(spec)) !== undefined).toBe(n >= 5 && n < 25);
      }
    });
  });

  test('are opened for a new topic while a large deleted topic is still being removed', async () => {
    await play(async ({ host, want, settled, names }) => {
      want(...Array.from({ length: 200 }, (_, n) => specOf('many', n)));
      await settled();
      expect(await names()).toHaveLength(200);
      const next = specOf('next', 0);
      want(next);
      while (host.replica(keyOf(next)) === undefined) await names();
      expect((await names()).length).toBeGreaterThan(100);
      await settled();
      expect(await names()).toEqual(['next-0']);
    });
  });

  test('are replaced when their topic is recreated under the same name', async () => {
    await play(async ({ host, disk, want, settled, names }) => {
      const old = specOf('orders', 0);
      const made = { ...specOf('another', 0), topic: 'orders' };
      want(old);
      await settled();
      want(made);
      await settled();
      expect(await names()).toEqual(['orders-0']);
      const names0 = (await disk.list(`${DATA}/orders-0`)).map(({ name }) => name);
      expect(names0).toContain('partition.metadata');
      expect(host.replica(keyOf(old))).toBeUndefined();
      expect(host.replica(keyOf(made))?.isLeader).toBe(true);
    });
  });

  test('are removed after a restart if their topic was deleted and recreated with the same name', async () => {
    await play(async (rig) => {
      const old = specOf('orders', 0);
      const made = { ...specOf('another', 0), topic: 'orders' };
      rig.want(old);
      await rig.settled();
      await rig.restart();
      rig.assignment.caughtUp();
      rig.want(made);
      await rig.settled();
      expect(rig.host.replica(keyOf(made))?.isLeader).toBe(true);
      expect(await rig.names()).toEqual(['orders-0']);
    });
  });

  test('that cannot be opened are reported as failed with the reason, and the others are opened', async () => {
    await play(async ({ host, disk, want, settled }) => {
      const [bad, good] = [specOf('bad', 0), specOf('good', 0)];
      disk.failAll('open', 'bad-0', 'not-permitted');
      want(bad, good);
      await settled();
      expect(host.replica(keyOf(bad))).toBeUndefined();
      expect(host.failures.ofOpening(keyOf(bad))).toMatch(/not-permitted/);
      expect(host.replica(keyOf(good))?.isLeader).toBe(true);
      expect(host.failures.count).toBe(1);
      want(good);
      await settled();
      expect(host.failures.count).toBe(0);
    });
  });

  test('are not reopened when their settings change', async () => {
    await play(async ({ host, want, settled }) => {
      const spec = specOf('a', 0);
      want(spec);
      await settled();
      const replica = host.replica(keyOf(spec));
      want({ ...spec, settings: { ...spec.settings, segmentBytes: 5000 } });
      await settled();
      expect(host.replica(keyOf(spec))).toBe(replica);
    });
  });

  test('no longer change once replica reconciliation is stopped', async () => {
    await play(async ({ host, assignment, want, settled }) => {
      const spec = specOf('a', 0);
      want(spec);
      await settled();
      await assignment.stop();
      want();
      await settled();
      expect(host.replica(keyOf(spec))).toBeDefined();
    });
  });

  test('are removed on a later attempt if deleting their files fails', async () => {
    await play(async ({ disk, want, living, settled, names }) => {
      const [a, b] = [specOf('a', 0), specOf('b', 1)];
      living.add(b.id.topicId);
      want(a, b);
      await settled();
      for (const name of ['a-0', 'b-1']) disk.failNext('rename', name, 'too-many-files');
      want();
      await settled();
      expect(await names()).toEqual(expect.arrayContaining(['a-0', 'b-1']));
      for (let second = 0; second < 6; second += 1) await settled();
      expect(await names()).toEqual([markOf(b, '0.left')]);
    });
  });

  test('that failed to open because the disk was full are opened once there is space', async () => {
    await play(async ({ host, disk, want, settled, names }) => {
      const [a, b] = [specOf('a', 0), specOf('b', 1)];
      disk.isFull = true;
      want(a, b);
      await settled();
      expect(host.failures.ofOpening(keyOf(a))).toMatch(/full/);
      want(b);
      await settled();
      disk.isFull = false;
      for (let second = 0; second < 6; second += 1) await settled();
      expect(host.replica(keyOf(b))?.isLeader).toBe(true);
      expect(host.failures.ofOpening(keyOf(b))).toBeUndefined();
      expect(await names()).toEqual(['b-1']);
    });
  });
});
