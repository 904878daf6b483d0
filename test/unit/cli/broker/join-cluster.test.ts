// Goal: brokers that join a cluster at the same time all succeed, and each gets a different node
// id.
// Method: calls `joinCluster` against a test cluster. To simulate a broker that lost the race for
// an id, a test formats its data directory with an id that is already taken.
import { removeSync } from 'fs-extra/esm';
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { listBrokers } from '../../../../src/broker/admin-operation-registry.ts';
import { joinCluster } from '../../../../src/cli/broker/join-cluster.ts';
import { defaultRack } from '../../../../src/cli/local-brokers/data-directories.ts';
import { resolveBrokerConfig } from '../../../../src/config/broker-config.ts';
import { METADATA_LEVEL } from '../../../../src/metadata/metadata-feature-level.ts';
import { nodeId, uuid } from '../../../../src/model/ids.ts';
import { NodeDisk } from '../../../../src/nodejs/node-disk.ts';
import {
  formatDirectory,
  FORMAT_VERSION,
  readMetaProperties,
} from '../../../../src/storage/meta-properties.ts';
import { startCluster, type TestCluster } from '../../../../src/testing/index.ts';

const root = mkdtempSync(join(tmpdir(), 'flotilla-join-'));
const disk = new NodeDisk();
let cluster: TestCluster;

beforeAll(async () => {
  cluster = await startCluster({ brokers: 1 });
});
afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
  removeSync(root);
});

/**
 * Joins a broker with the data directory `name` to the cluster, and returns the broker's node id.
 */
async function joined(name: string, id?: number): Promise<number> {
  const settings = { 'data.dir': join(root, name) };
  const config = resolveBrokerConfig([{ origin: 'test', settings }]);
  await joinCluster(config, { urls: cluster.urls, nodeId: id });
  return (await readMetaProperties(disk, config.dataDir)).nodeId;
}

/**
 * Formats the data directory `name` with node id `id`, but does not register the broker. This
 * simulates a broker that chose the id just before another broker registered it.
 */
async function formatFor(name: string, id: number): Promise<void> {
  await formatDirectory(disk, join(root, name), {
    formatVersion: FORMAT_VERSION,
    clusterId: uuid(cluster.clusterId),
    nodeId: nodeId(id),
    directoryId: uuid('AAAAAAAAAAAAAAAAAAAABA'),
    formatId: uuid('AAAAAAAAAAAAAAAAAAAADA'),
    voters: [],
    metadataLevel: METADATA_LEVEL,
  });
}

it('brokers that join concurrently are each assigned a distinct, permanent node id', async () => {
  const names = ['a', 'b', 'c'];
  const ids = await Promise.all(names.map((name) => joined(name)));
  expect(new Set(ids)).toEqual(new Set([2, 3, 4]));
  expect(await Promise.all(names.map((name) => joined(name)))).toEqual(ids);
  const client = await cluster.client();
  const { brokers } = await client.ask(listBrokers, {});
  expect(brokers.map((one) => one.nodeId)).toEqual([1, 2, 3, 4]);
});

it('a new broker whose node id is already taken joins the cluster with the next free id', async () => {
  const taken = await joined('first');
  await formatFor('late', taken);
  expect(await joined('late')).toBe(taken + 1);
});

it('joining does not reformat a data directory that a broker has already used', async () => {
  const taken = await joined('second');
  await formatFor('used', taken);
  writeFileSync(join(root, 'used', 'starts'), '');
  await expect(joined('used')).rejects.toThrow('a wiped disk must not vote again');
  expect((await readMetaProperties(disk, join(root, 'used'))).nodeId).toBe(taken);
});

it('joining does not fall back to another node id if a specific id was requested', async () => {
  const taken = await joined('third');
  await formatFor('named', taken);
  await expect(joined('named', taken)).rejects.toThrow(`Node id ${taken} is taken`);
});

it("rerunning the join command registers the broker's rack if the rack was saved to disk after the first run", async () => {
  const id = await joined('racked');
  mkdirSync(join(root, 'racked', 'brokers'));
  await defaultRack(join(root, 'racked'), 'host-a');
  await joined('racked');
  const { brokers } = await (await cluster.client()).ask(listBrokers, {});
  expect(brokers.find((one) => one.nodeId === id)?.rack).toBe('host-a');
});
