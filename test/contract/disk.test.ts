// Goal: the simulated Disk behaves like the real one. Method: run one suite against the real disk,
// the simulated disk with latencies, and the standalone simulated disk.
import { removeSync } from 'fs-extra/esm';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { afterAll, describe } from 'vitest';
import { NodeDisk } from '../../src/nodejs/disk.ts';
import { SimDisk } from '../../src/sim/disk.ts';
import { simulatedWorld } from '../support/worlds.ts';
import { diskCases } from './disk.cases.ts';

const directories: string[] = [];

afterAll(() => {
  for (const directory of directories) removeSync(directory);
});

describe('NodeDisk', () => {
  diskCases(async () => {
    const directory = mkdtempSync(`${tmpdir()}/flotilla-disk-`);
    directories.push(directory);
    return { disk: new NodeDisk(), directory, run: (work) => work() };
  });
});

describe('SimDisk in a simulation', () => {
  diskCases(async () => {
    const { simulation, run } = simulatedWorld();
    const disk = simulation.disk('n1');
    await run(() => disk.makeDirectory('/data'));
    return { disk, directory: '/data', run };
  });
});

describe('standalone SimDisk', () => {
  diskCases(async () => {
    const disk = new SimDisk();
    await disk.makeDirectory('/data');
    return { disk, directory: '/data', run: (work) => work() };
  });
});
