// Goal: no files remain of partitions that the cluster has deleted or moved, and nothing else is
// ever deleted.
// Method: simulated brokers. One is killed during a deletion, or is down while partitions are
// removed. Then its disk is inspected.
import { describe, expect, test } from 'vitest';
import { listMoves, movePartitions } from '../../../src/broker/admin-operation-registry.ts';
import { METADATA_PARTITION } from '../../../src/cluster/metadata/metadata-partition.ts';
import { acceptBackup } from '../../../src/host/files/from-backup.ts';
import type { PartitionSpec } from '../../../src/host/multi-raft-host.ts';
import { uuid } from '../../../src/model/ids.ts';
import { partitionKey } from '../../../src/model/topic-partition.ts';
import { DATA_DIRECTORY, hostOf } from '../../../src/sim/sim-cluster.ts';
import { copyDirectory, removeDirectory } from '../../support/directory-copy.ts';
import { batchOf, inWorld, pause, type World } from '../../support/sim-broker.ts';
import { readWholeFile } from '../../../src/storage/disk/checksummed-binary-file.ts';
import { decodeHardStateFile } from '../../../src/storage/hard-state-file.ts';

const TOPIC = 'orders';
const METADATA_KEY = partitionKey(METADATA_PARTITION);
const ALL_THREE = [1, 2, 3];

/** Lists the files that broker 3 still has for the topic. */
async function left({ simulation }: World): Promise<string[]> {
  const names = (await simulation.disk(hostOf(3)).list(DATA_DIRECTORY)).map(({ name }) => name);
  return names.filter((name) => /^orders|^.{22}-\d+\./.test(name));
}

async function create(world: World, partitions: number): Promise<void> {
  const placed = Array.from({ length: partitions }, () => ALL_THREE);
  await world.cluster.broker(1).createTopic({ name: TOPIC, placed });
  while ((await left(world)).length < partitions) await pause(world.simulation, 10);
}

async function write({ cluster }: World): Promise<void> {
  const records = batchOf('a record');
  const request = { topic: TOPIC, partition: 0, acks: -1 as const, timeoutMs: 5000, records };
  await cluster.broker(1).produce(request);
}

/**
 * Makes metadata changes until brokers 1 and 2 have replaced all existing metadata records with a
 * snapshot.
 */
async function compactMetadata({ cluster, simulation }: World): Promise<void> {
  const raft = (id: number) => cluster.replica(id, METADATA_KEY)!.raft;
  const end = raft(1).commitIndex.nextOffset;
  await cluster.broker(1).createTopic({ name: 'another', placed: [[1]] });
  for (let n = 0; [1, 2].some((id) => raft(id).base.position.nextOffset < end); n += 1) {
    await cluster.broker(1).alterTopicConfig('another', { 'retention.ms': String(1e12 + n) });
    await pause(simulation, 100);
  }
}

const limits = { host: { snapshotEveryBytes: 4000 } };

describe('the files of a deleted topic', () => {
  test('are removed even if the broker is killed while it deletes them', async () => {
    await inWorld({ brokers: 3 }, async (world) => {
      await create(world, 40);
      await world.cluster.broker(1).deleteTopic(TOPIC);
      while ((await left(world)).length === 40) await pause(world.simulation, 1);
      world.cluster.kill(3);
      expect((await left(world)).length).toBeGreaterThan(16);
      await world.cluster.startBroker(3);
      await pause(world.simulation, 10_000);
      expect(await left(world)).toEqual([]);
    });
  });

  test('are removed even if the broker was down and the metadata no longer mentions the topic', async () => {
    await inWorld({ brokers: 3, limits }, async (world) => {
      await create(world, 3);
      await write(world);
      world.cluster.kill(3);
      await world.cluster.broker(1).deleteTopic(TOPIC);
      await compactMetadata(world);
      // Create a new topic with the same name before broker 3 restarts.
      await world.cluster.broker(1).createTopic({ name: TOPIC, placed: [ALL_THREE] });
      await world.cluster.startBroker(3);
      await pause(world.simulation, 10_000);
      expect(await left(world)).toEqual(['orders-0']);
    });
  });

  test('are removed even if partition.metadata was corrupted while the replica was open', async () => {
    await inWorld({ brokers: 3 }, async (world) => {
      await create(world, 1);
      await write(world);
      await pause(world.simulation, 200);
      const path = `${DATA_DIRECTORY}/orders-0/partition.metadata`;
      const file = await world.simulation.disk(hostOf(3)).open(path, 'write');
      await file.write(0, [new Uint8Array(40)]);
      await file.close();
      await world.cluster.broker(1).deleteTopic(TOPIC);
      await pause(world.simulation, 1000);
      expect(await left(world)).toEqual([]);
    });
  });

  test('are removed even if the disk failed while their directory was being created', async () => {
    await inWorld({ brokers: 3, limits }, async (world) => {
      world.simulation.disk(hostOf(3)).failAll('write', 'orders-0/partition.metadata', 'io');
      await world.cluster.broker(1).createTopic({ name: TOPIC, placed: [[1, 2, 3]] });
      await pause(world.simulation, 200);
      expect(await left(world)).toEqual(['orders-0']);
      await world.cluster.broker(1).deleteTopic(TOPIC);
      await pause(world.simulation, 1000);
      expect(await left(world)).toEqual([]);
    });
  });

  test('are still listed for deletion if the topic is recreated and its new replica fails to open', async () => {
    await inWorld({ brokers: 3, limits }, async (world) => {
      await create(world, 1);
      const [old] = world.cluster.replicas(3).filter(({ key }) => key !== METADATA_KEY);
      await world.cluster.stopBroker(3);
      await world.cluster.startBroker(3);
      const host = world.cluster.node(3).replicas;
      // Before it has replayed its metadata, the broker has opened no partition.
      expect(host.replica(old!.key)).toBeUndefined();
      const id = { topicId: uuid('AAAAAAAAAAAAAAAAAAAABA'), partition: 0 };
      host.failures.notOpened(partitionKey(id), { reason: 'the disk is full', isLost: false });
      const successor = { id, topic: TOPIC } as PartitionSpec;
      const found = await host.replicasLeft(new Map([[partitionKey(id), successor]]), () => 0);
      expect(found.map((one) => one.id)).toEqual([old!.options.id]);
    });
  });
});

test('the files of a partition that moved away are removed even if the broker was down', async () => {
  await inWorld({ brokers: 4, limits }, async (world) => {
    const { cluster, simulation } = world;
    await create(world, 1);
    await write(world);
    cluster.kill(3);
    const admin = cluster.broker(1);
    const moves = [{ topic: TOPIC, partition: 0, replicas: [1, 2, 4] }];
    await admin.ask(movePartitions, { moves, reason: 'test' });
    while ((await admin.ask(listMoves, {})).length > 0) await pause(simulation, 100);
    await compactMetadata(world);
    await cluster.startBroker(3);
    await pause(simulation, 10_000);
    expect(await left(world)).toEqual([expect.stringMatching(/-0\.0\.left$/)]);
  });
});

describe('the cleanup of orphaned files', () => {
  test('keeps the files of a topic that is missing from the metadata because other brokers were restored from old backups', async () => {
    await inWorld({ brokers: 3 }, async (world) => {
      const { cluster, simulation } = world;
      const places = ALL_THREE.map((id) => ({ disk: simulation.disk(hostOf(id)), path: '/data' }));
      for (const id of [1, 2]) {
        await cluster.stopBroker(id);
        const place = places[id - 1]!;
        await copyDirectory(place, { ...place, path: '/copy' });
        await cluster.startBroker(id);
        await pause(simulation, 5000);
      }
      await create(world, 1);
      await write(world);
      await pause(simulation, 15_000);
      for (const id of ALL_THREE) await cluster.stopBroker(id);
      for (const place of places.slice(0, 2)) {
        await removeDirectory(place);
        await copyDirectory({ ...place, path: '/copy' }, place);
      }
      for (const { disk, path } of places) await acceptBackup(disk, path);
      // Brokers 1 and 2 form a majority. Their backups were taken before the topic was created, so
      // only broker 3 knows about the topic.
      for (const id of [1, 2]) await cluster.startBroker(id);
      await pause(simulation, 5000);
      for (let start = 0; start < 2; start += 1) {
        await cluster.startBroker(3);
        await pause(simulation, 10_000);
        expect(cluster.node(3).readiness()).toEqual([]);
        const [topic] = await cluster.broker(3).describeTopics([TOPIC]);
        expect(topic?.error?.name).toBe('UNKNOWN_TOPIC_OR_PARTITION');
        expect(await left(world)).toEqual(['orders-0']);
        await cluster.stopBroker(3);
      }
    });
  });

  test('does not delete directories that an operator has copied into the data directory', async () => {
    await inWorld({ brokers: 4 }, async (world) => {
      const { cluster, simulation } = world;
      await cluster.broker(1).createTopic({ name: TOPIC, placed: [[1, 2, 4]] });
      await pause(simulation, 1000);
      await write(world);
      await cluster.stopBroker(1);
      await cluster.stopBroker(3);
      const source = { disk: simulation.disk(hostOf(1)), path: '/data/orders-0' };
      const names = ['orders-0', 'orders-0.bak', 'orders-0.deleted', 'orders-2026'];
      for (const name of names) {
        await copyDirectory(source, { disk: simulation.disk(hostOf(3)), path: `/data/${name}` });
      }
      for (const id of [1, 3]) await cluster.startBroker(id);
      await pause(simulation, 10_000);
      expect(await left(world)).toEqual(names);
    });
  });
});

test('the tombstones of deleted partitions are dropped although the broker has restarted', async () => {
  await inWorld({ brokers: 3, limits }, async (world) => {
    const { cluster, simulation } = world;
    const path = `${DATA_DIRECTORY}/hard-state`;
    const rows = async () =>
      decodeHardStateFile((await readWholeFile(simulation.disk(hostOf(2)), path))!, path).states
        .size;
    await create(world, 5);
    await cluster.broker(1).deleteTopic(TOPIC);
    await pause(simulation, 1000);
    await cluster.stopBroker(2);
    await cluster.startBroker(2);
    await pause(simulation, 5000);
    expect(await rows()).toBe(6);
    await compactMetadata(world);
    await pause(simulation, 1000);
    await cluster.broker(1).deleteTopic('another');
    await pause(simulation, 1000);
    expect(await rows()).toBe(1);
  });
});

test('a start drops the tombstones of topics that the metadata log no longer mentions', async () => {
  await inWorld({ brokers: 3, limits }, async (world) => {
    const { cluster, simulation } = world;
    const path = `${DATA_DIRECTORY}/hard-state`;
    await create(world, 5);
    await cluster.broker(1).deleteTopic(TOPIC);
    await pause(simulation, 1000);
    await cluster.stopBroker(3);
    await compactMetadata(world);
    await cluster.broker(1).deleteTopic('another');
    await cluster.startBroker(3);
    await pause(simulation, 5000);
    await cluster.stopBroker(3);
    await cluster.startBroker(3);
    await pause(simulation, 5000);
    const file = await readWholeFile(simulation.disk(hostOf(3)), path);
    expect([...decodeHardStateFile(file!, path).states.keys()]).toEqual([METADATA_KEY]);
  });
});
