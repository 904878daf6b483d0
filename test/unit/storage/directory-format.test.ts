import { expect, it } from 'vitest';
import { nodeId, uuid } from '../../../src/model/ids.ts';
import { SimDisk } from '../../../src/sim/sim-disk.ts';
import { Simulation } from '../../../src/sim/simulation.ts';
import { DirectoryFormat } from '../../../src/storage/directory-format.ts';
import {
  FORMAT_VERSION,
  formatDirectory,
  readMetaProperties,
  type MetaProperties,
} from '../../../src/storage/meta-properties.ts';
import { SILENT } from '../../support/log-entries.ts';
import { settle } from '../../support/settle.ts';

const META: MetaProperties = {
  formatVersion: 1,
  clusterId: uuid('AAAAAAAAAAAAAAAAAAAAAA'),
  nodeId: nodeId(1),
  directoryId: uuid('AAAAAAAAAAAAAAAAAAAAAQ'),
  formatId: uuid('AAAAAAAAAAAAAAAAAAAAAg'),
  voters: [],
  metadataLevel: 2,
};

function openFormat(
  disk: SimDisk,
  simulation = new Simulation({ seed: 1, settle }),
): Promise<DirectoryFormat> {
  return DirectoryFormat.open('/data', { disk, clock: simulation.clock('a'), logger: SILENT });
}

it('raising the format version updates meta.properties before it runs the callbacks that wait for the new version', async () => {
  const disk = new SimDisk();
  await formatDirectory(disk, '/data', META);
  const format = await openFormat(disk);
  let calls = 0;
  format.whenExact(() => (calls += 1));
  expect([format.isExact, calls]).toEqual([false, 0]);
  format.raise(FORMAT_VERSION);
  await format.close();
  expect([format.isExact, calls]).toEqual([true, 1]);
  expect(await readMetaProperties(disk, '/data')).toEqual({
    ...META,
    formatVersion: FORMAT_VERSION,
  });
  const next = await openFormat(disk);
  next.whenExact(() => (calls += 1));
  expect([next.isExact, calls]).toEqual([true, 2]);
});

it('raising the format version of the data directory is retried if the version file could not be written', async () => {
  const simulation = new Simulation({ seed: 1, settle });
  const disk = new SimDisk();
  await formatDirectory(disk, '/data', META);
  disk.failNext('rename', 'meta.properties', 'io');
  const format = await openFormat(disk, simulation);
  const isRaised = new Promise<void>((resolve) => format.whenExact(resolve));
  format.raise(FORMAT_VERSION);
  await simulation.run(isRaised);
  expect((await readMetaProperties(disk, '/data')).formatVersion).toBe(FORMAT_VERSION);
});

it('concurrent upgrades of the format version store the highest version, and run the preparation step only once', async () => {
  const disk = new SimDisk();
  await formatDirectory(disk, '/data', META);
  const format = await openFormat(disk);
  let prepared = 0;
  format.prepare(async () => void (prepared += 1));
  format.raise(2);
  format.raise(3);
  format.raise(2);
  await settle();
  expect((await readMetaProperties(disk, '/data')).formatVersion).toBe(3);
  expect(prepared).toBe(1);
  await format.close();
});
