import { expect, it } from 'vitest';
import { nodeId, uuid } from '../../../src/model/ids.ts';
import { SimDisk } from '../../../src/sim/sim-disk.ts';
import { Simulation } from '../../../src/sim/simulation.ts';
import { BASE_FORMAT, DirectoryFormat } from '../../../src/storage/directory-format.ts';
import {
  FORMAT_VERSION,
  formatDirectory,
  readMetaProperties,
  type MetaProperties,
} from '../../../src/storage/meta-properties.ts';
import { SILENT } from '../../support/log-entries.ts';
import { pause } from '../../support/sim-broker.ts';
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

it.each([
  [1, BASE_FORMAT],
  [FORMAT_VERSION, FORMAT_VERSION],
])('the migration leaves a directory of format %i at format %i', async (before, after) => {
  const disk = new SimDisk();
  await formatDirectory(disk, '/data', { ...META, formatVersion: before });
  await (await openFormat(disk)).migrate();
  expect(await readMetaProperties(disk, '/data')).toEqual({ ...META, formatVersion: after });
});

it('raising the format version of the data directory is retried if the version file could not be written', async () => {
  const simulation = new Simulation({ seed: 1, settle });
  const disk = new SimDisk();
  await formatDirectory(disk, '/data', META);
  disk.failNext('rename', 'meta.properties', 'io');
  const format = await openFormat(disk, simulation);
  format.raise(FORMAT_VERSION);
  await simulation.run(pause(simulation, 6000));
  expect((await readMetaProperties(disk, '/data')).formatVersion).toBe(FORMAT_VERSION);
});

it('concurrent upgrades of the format version store the highest version', async () => {
  const disk = new SimDisk();
  await formatDirectory(disk, '/data', META);
  const format = await openFormat(disk);
  format.raise(2);
  format.raise(3);
  format.raise(2);
  await settle();
  expect((await readMetaProperties(disk, '/data')).formatVersion).toBe(3);
  await format.close();
});
