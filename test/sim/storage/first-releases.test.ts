// Goal: a killed cluster of the first two releases migrates whole, and refuses to mix with them.
// Method: simulated brokers start on the directories that three real brokers left after kill -9.
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { recordsOf } from '../../../src/client/dead-letters/scan-partition-records.ts';
import { encodeHello } from '../../../src/host/peers/handshake-frame-codec.ts';
import { BASE_LEVEL } from '../../../src/metadata/metadata-feature-level.ts';
import { installRecordCodecs } from '../../../src/nodejs/compression-codecs.ts';
import { SimCluster } from '../../../src/sim/sim-cluster.ts';
import { Simulation } from '../../../src/sim/simulation.ts';
import { BASE_FORMAT } from '../../../src/storage/directory-format.ts';
import { readMetaProperties } from '../../../src/storage/meta-properties.ts';
import { hostOf } from '../../support/peer-rig.ts';
import { restoreTree, type Tree } from '../../support/release-directory.ts';
import { settle } from '../../support/settle.ts';
import { pause, readAll, type World } from '../../support/sim-broker.ts';

installRecordCodecs();

/** What kafkajs read from the release itself. */
interface Stored {
  readonly directories: readonly Tree[];
  readonly topics: Record<string, { partitions: Record<string, { sha256: string }> }>;
  readonly groups: Record<string, Record<string, string>>;
}

function withStored(commit: string, script: (world: World, stored: Stored) => Promise<void>) {
  const file = new URL(`../../golden/storage/cluster-${commit}.json.gz`, import.meta.url);
  const stored = JSON.parse(gunzipSync(readFileSync(file)).toString()) as Stored;
  const simulation = new Simulation({ seed: 1, settle });
  const cluster = new SimCluster(simulation, { brokers: 3 });
  const run = async (): Promise<void> => {
    for (const id of cluster.ids) {
      await restoreTree(simulation.disk(hostOf(id)), stored.directories[id - 1]!);
      await cluster.relocate(id);
    }
    await script({ simulation, cluster }, stored);
  };
  return simulation.run(run(), 300_000);
}

const metaOf = ({ simulation }: World, id: number) =>
  readMetaProperties(simulation.disk(hostOf(id)), '/data');

async function start({ simulation, cluster }: World, ids: readonly number[]): Promise<void> {
  await Promise.all(ids.map((id) => cluster.startBroker(id)));
  do await pause(simulation, 1000);
  while (cluster.nodes.some((node) => node.readiness().length > 0));
}

async function digestOf({ cluster }: World, topic: string, partition: number): Promise<string> {
  const hash = createHash('sha256');
  const text = (bytes: Uint8Array | null) => bytes && Buffer.from(bytes).toString();
  for await (const record of recordsOf(cluster.broker(1), { topic, partition }, {})) {
    const { offset, key, value, timestampMs } = record;
    const headers = record.headers.map((header) => [header.key, text(header.value)]);
    hash.update(JSON.stringify([`${offset}`, text(key), text(value), headers, `${timestampMs}`]));
  }
  return hash.digest('hex');
}

async function expectData(world: World, { topics, groups }: Stored): Promise<void> {
  const broker = world.cluster.broker(1);
  for (const [topic, { partitions }] of Object.entries(topics)) {
    for (const [partition, { sha256 }] of Object.entries(partitions))
      expect(await digestOf(world, topic, Number(partition)), topic).toBe(sha256);
  }
  expect(await readAll(broker, 'after-the-stop')).toHaveLength(20);
  for (const [groupId, offsets] of Object.entries(groups)) {
    const response = await broker.group<'fetch-offsets'>({ kind: 'fetch-offsets', groupId });
    const found = response.offsets.map((one) => [`${one.topic}/${one.partition}`, `${one.offset}`]);
    const committed = Object.entries(offsets).filter(([, offset]) => offset !== '-1');
    expect(Object.fromEntries(found)).toEqual(Object.fromEntries(committed));
  }
}

test.each(['ac51eae', '3c4b02e'])(
  'a cluster of %s migrates, and survives a power failure',
  (commit) =>
    withStored(commit, async (world, stored) => {
      const { cluster } = world;
      await start(world, cluster.ids);
      await expectData(world, stored);
      expect(cluster.node(1).memberParts.metadata.image.level).toBe(BASE_LEVEL);
      for (const id of cluster.ids) cluster.kill(id, 'power');
      expect((await metaOf(world, 1)).formatVersion).toBe(BASE_FORMAT);
      await start(world, cluster.ids);
      await expectData(world, stored);
    }),
);

test('a broker does not migrate its directory while an old broker runs', () =>
  withStored('ac51eae', async (world) => {
    const { nodeId, clusterId, directoryId, formatId } = await metaOf(world, 2);
    const hello = { nodeId, clusterId, directoryId, formatId, isUpTo013: true } as const;
    const registered = { host: '127.0.0.1', port: 29_082 };
    await world.simulation.network.node(registered.host).listen(registered, (connection) =>
      connection.handle({
        frame: () => connection.send([encodeHello({ kind: 'hello', hello })]),
        closed: () => undefined,
      }),
    );
    await expect(world.cluster.startBroker(1)).rejects.toMatchObject({
      name: 'StorageRefused',
      message: expect.stringMatching(/^Broker 2 runs a release before 0\.13\.0.*Stop all brokers/),
    });
    expect((await metaOf(world, 1)).formatVersion).toBe(1);
  }));
