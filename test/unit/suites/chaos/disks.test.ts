// Goal: a disk fault that the chaos harness has ended stays ended. Method: a real file system on a
// loop device, which requires root.
import { removeSync } from 'fs-extra/esm';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { Disks } from '../../../suites/chaos/disks.ts';
import { Tools } from '../../../suites/chaos/tools.ts';

const MIB = 1 << 20;
const cannotMount = Tools.look().whyNot(['root', 'mount', 'fallocate']) !== undefined;

it.skipIf(cannotMount)(
  'a disk whose space was freed is not full again after a power failure',
  () => {
    const directory = mkdtempSync(join(tmpdir(), 'flotilla-disks-'));
    const disks = new Disks(directory, [1]);
    const root = disks.rootOf(1);
    onTestFinished(() => {
      execFileSync('umount', [root]);
      removeSync(directory);
    });
    const freeBytes = () => {
      const { bavail, bsize } = statfsSync(root);
      return bavail * bsize;
    };

    disks.fill(1, 0);
    execFileSync('sync', ['--file-system', root]);
    expect(freeBytes()).toBeLessThan(MIB);

    disks.free(1);
    disks.copy(1);
    disks.useCopy(1);
    expect(freeBytes()).toBeGreaterThan(500 * MIB);
  },
);
