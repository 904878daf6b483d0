import { remove } from 'fs-extra/esm';
import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll } from 'vitest';
import { NodeClock } from '../../src/nodejs/node-clock.ts';
import { NodeDisk } from '../../src/nodejs/node-disk.ts';
import type { Disk } from '../../src/platform/disk.ts';
import { SimDisk } from '../../src/sim/sim-disk.ts';
import { FlushScheduler } from '../../src/storage/disk/flush-scheduler.ts';
import { MemoryLog } from '../support/memory-log.ts';
import { SegmentedLog } from '../../src/storage/segmented-log.ts';
import { configurationOf, GROUP, SETTINGS, SILENT } from '../support/log-entries.ts';
import { logCases, type LogFixture } from './log.cases.ts';
import { gapCases } from './log-gaps.cases.ts';

const root = await mkdtemp(join(tmpdir(), 'flotilla-log-'));
let directories = 0;
afterAll(() => remove(root));

function segmented(disk: Disk, parent: string, tailCacheBytes: number): LogFixture {
  const flush = new FlushScheduler(2);
  const open = (directory: string): Promise<SegmentedLog> =>
    SegmentedLog.open({
      disk,
      clock: new NodeClock(),
      directory,
      id: GROUP,
      bootstrap: configurationOf(1, 2, 3),
      settings: { ...SETTINGS, segmentBytes: 1024 },
      flush,
      logger: SILENT,
      tailCacheBytes,
      indexIntervalBytes: 200,
    });
  const places = new WeakMap<object, string>();
  const remember = async (directory: string): Promise<SegmentedLog> => {
    const log = await open(directory);
    places.set(log, directory);
    return log;
  };
  return {
    open: () => {
      directories += 1;
      return remember(`${parent}/log-${directories}`);
    },
    reopen: async (log) => {
      await log.close();
      return remember(places.get(log)!);
    },
  };
}

function cases(name: string, fixture: LogFixture): void {
  logCases(name, fixture);
  gapCases(name, fixture);
}

cases('MemoryLog', {
  open: async () => new MemoryLog({ bootstrap: configurationOf(1, 2, 3) }),
});
cases('SegmentedLog on the real disk', segmented(new NodeDisk(), root, 1 << 20));
cases('SegmentedLog on the real disk, nothing in memory', segmented(new NodeDisk(), root, 0));
cases('SegmentedLog on the simulated disk', segmented(new SimDisk(), '', 1 << 20));
cases('SegmentedLog on the simulated disk, nothing in memory', segmented(new SimDisk(), '', 0));
cases('SegmentedLog on the simulated disk, little in memory', segmented(new SimDisk(), '', 700));
