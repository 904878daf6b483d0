// Goal: setting a log aside leaves a complete copy, and no open file.
import { expect, test, vi, type MockInstance } from 'vitest';
import { SetAsideLogs } from '../../../../src/host/files/set-aside-logs.ts';
import { ORIGIN } from '../../../../src/model/log-position.ts';
import { SimDisk } from '../../../../src/sim/sim-disk.ts';
import { GROUP, SILENT } from '../../../support/log-entries.ts';
import { BOOTSTRAP, FAKE_CLOCK, LogRig, SMALL } from '../../../support/log-rig.ts';

test('no file of the copy stays open after a log is set aside', async () => {
  const rig = await new LogRig(new SimDisk()).open();
  rig.append([rig.maker.termStart(), ...rig.maker.batches(20)]);
  await rig.recorder.synced();
  const disk = new SimDisk();
  await disk.makeDirectory('/data');
  const open = disk.open.bind(disk);
  const closes: MockInstance[] = [];
  disk.open = async (path, mode) => {
    const file = await open(path, mode);
    closes.push(vi.spyOn(file, 'close'));
    return file;
  };
  const logs = new SetAsideLogs('/data', { disk, clock: FAKE_CLOCK, logger: SILENT });
  const spec = { id: GROUP, topic: 'orders', configuration: BOOTSTRAP, settings: SMALL };
  await logs.add(spec, rig.log, ORIGIN, rig.maker.term);
  expect(disk.describe().join()).toContain('set-aside/1/orders-3/partition.metadata');
  expect(closes.length).toBeGreaterThan(0);
  for (const close of closes) expect(close).toHaveBeenCalled();
});
