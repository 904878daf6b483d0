// Goal: a stream stays until it ends, and its records then leave the disk by themselves, even if an
// older stream lives on. No broker ever brings an ended stream back. Method: simulated brokers with
// default retention, whose clocks skip whole days.
import { expect, test } from 'vitest';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { TIERED, withArchive } from '../../support/archive-world.ts';
import { MemoryBucket } from '../../support/memory-bucket.ts';
import { pause, readAll, type World } from '../../support/sim-broker.ts';
import {
  appendText,
  bytesOf,
  readText,
  reasonOf,
  TEXT,
  withStreams,
} from '../../support/stream-world.ts';

const DAY_MS = 86_400_000;
const options = { virtualMsMax: 3_600_000, settings: { 'log.cleaner.backoff.ms': 1000 } };
const stream = (name: string, text: string) => ({ name, contentType: TEXT, body: bytesOf(text) });

async function passDays({ simulation }: World, days: number): Promise<void> {
  for (let day = 0; day < days; day += 1) {
    simulation.skip(DAY_MS);
    await pause(simulation, 4000);
  }
}

const valuesIn = ({ cluster }: World): Promise<string[]> =>
  readAll(cluster.nodes[0]!.broker, 'streams');

test('a stream that gets an append every day keeps all of them, beside streams that end', () =>
  withStreams({ ...options, brokers: 3 }, async (world) => {
    await world.on(1).create(stream('document', '>'));
    let expected = '>';
    for (let day = 0; day < 20; day += 1) {
      // Concurrent writes share a batch, which compaction then has to rewrite.
      await Promise.all([
        world.on(1).create({ ...stream(`expiring/${day}`, 'expiring'), ttlSeconds: 60 }),
        world.on(1).create(stream('reused', 'deleted')),
        appendText(world.on(1), 'document', `${day},`),
      ]);
      await world.on(2).delete('reused');
      expected += `${day},`;
      await passDays(world, 1);
    }
    await world.on(3).create(stream('reused', 'again'));
    await passDays(world, 20);
    expect((await valuesIn(world)).join('|')).toBe(
      ['>', ...expected.slice(1).split(/(?<=,)/), 'again'].join('|'),
    );
    await world.cluster.stopBroker(3);
    await world.cluster.startBroker(3);
    for (const id of world.cluster.ids) {
      expect(await readText(world.on(id), 'document', '-1', 1)).toBe(expected);
      expect(await readText(world.on(id), 'reused')).toBe('again');
      expect((await world.on(id).list({})).total).toBe(2);
    }
  }));

test("consumers of the topic have seven days to read an ended stream's records", () =>
  withStreams(options, async (world) => {
    await world.on(1).create(stream('chat', 'secret'));
    await world.on(1).delete('chat');
    await passDays(world, 6);
    expect(await valuesIn(world)).toContain('secret');
    await passDays(world, 2);
    expect(await valuesIn(world)).not.toContain('secret');
  }));

test('a broker that was cut off until the record of a deletion was removed forgets the stream', () =>
  withStreams(
    { ...options, brokers: 4, settings: { ...options.settings, 'default.replication.factor': 3 } },
    async (world) => {
      const { cluster, simulation, on } = world;
      await on(1).create(stream('kept', 'a'));
      await on(1).create(stream('ended', 'b'));
      const [topic] = await cluster.broker(1).describeTopics(['streams']);
      const replicas: readonly number[] = topic!.partitions[0]!.replicas;
      const outsider = cluster.ids.find((id) => !replicas.includes(id))!;
      const inside = replicas[0]!;
      expect(await readText(on(outsider), 'ended')).toBe('b');
      for (const id of replicas) simulation.network.partition(hostOf(outsider), hostOf(id));
      await world.sleep(5000);
      await on(inside).delete('ended');
      await appendText(on(inside), 'kept', 'c');
      await passDays(world, 14);
      expect(await readAll(cluster.broker(inside), 'streams')).toEqual(['a', 'c']);
      for (const id of replicas) simulation.network.heal(hostOf(outsider), hostOf(id));
      await world.sleep(20_000);
      expect(await reasonOf(on(outsider).head('ended'))).toBe('not-found');
      expect(await readText(on(outsider), 'kept')).toBe('ac');
    },
  ));

test('a backup drops ended streams, and restores the others', async () => {
  const bucket = new MemoryBucket();
  const archived = { bucket, settings: { 'streams.num.partitions': 1 } };
  const clusterId = await withArchive(archived, async (world) => {
    const { streams } = world.cluster.node(1);
    await streams.create(stream('kept', 'a'));
    await streams.create(stream('ended', 'x'.repeat(5000)));
    await streams.delete('ended');
    await appendText(streams, 'kept', 'b');
    await world.caughtUp('streams');
    await passDays(world, 12);
    await appendText(streams, 'kept', 'c');
    await world.caughtUp('streams');
    const values = (await world.archived('streams')).flatMap(([, , value]) => value ?? []);
    expect(values).toEqual(['a', 'b', 'c']);
    return (await world.broker.describeCluster()).clusterId;
  });
  await withArchive({ ...archived, seed: 2 }, async (world) => {
    await world.restore({}, world.useGateway, clusterId);
    const { streams } = world.cluster.node(1);
    expect(await readText(streams, 'kept')).toBe('abc');
    expect(await reasonOf(streams.head('ended'))).toBe('not-found');
  });
});

test('a streams topic that becomes tiered has no record in the archive whose deletion is gone', () =>
  withArchive({ settings: { 'streams.num.partitions': 1 } }, async (world) => {
    const { streams } = world.cluster.node(1);
    await streams.create(stream('ended', 'secret'));
    await streams.create(stream('kept', 'x'.repeat(5000)));
    await streams.delete('ended');
    await world.caughtUp('streams');
    await passDays(world, 12);
    expect(await valuesIn(world)).toHaveLength(1);
    await world.broker.alterTopicConfig('streams', TIERED);
    await world.until('it is tiered', async () => (await world.head('streams')).isTiered);
    expect((await world.archived('streams')).map(([, key]) => key)).toEqual(['kept']);
  }));
