// Goal: the simulated disk behaves like the real one.
// Method: the same tests run against the real disk, against a simulated disk inside a simulation
// (with latencies), and against a simulated disk on its own.
import { removeSync } from 'fs-extra/esm';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { afterAll, describe } from 'vitest';
import { NodeDisk } from '../../src/nodejs/node-disk.ts';
import { SimDisk } from '../../src/sim/sim-disk.ts';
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
