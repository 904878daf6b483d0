// Goal: operations that fail for lack of a file descriptor are retried, and no others. Method: a
// simulated disk with faults, and timers that fire as soon as there is nothing else to do.
import { expect, test } from 'vitest';
import { SimDisk } from '../../../../src/sim/sim-disk.ts';
import { DescriptorRetryDisk } from '../../../../src/storage/disk/descriptor-retry-disk.ts';
import { SILENT } from '../../../support/log-entries.ts';
import { FAKE_CLOCK, turnsOfTimers } from '../../../support/log-rig.ts';

function rig(): { readonly under: SimDisk; readonly disk: DescriptorRetryDisk } {
  const under = new SimDisk();
  return { under, disk: new DescriptorRetryDisk(under, { clock: FAKE_CLOCK, logger: SILENT }) };
}

test('opening a file is retried while the process is out of file descriptors, and succeeds as soon as one is available', async () => {
  const { under, disk } = rig();
  under.failAll('open', '/file', 'too-many-files');
  const opened = disk.open('/file', 'write');
  await turnsOfTimers(5);
  expect(disk.obstacle).toContain('no file can be opened');
  under.clearFaults();
  await (await opened).close();
  expect(disk.obstacle).toBeUndefined();
});

test('opening a file fails immediately, without a retry, if the error is not a shortage of file descriptors', async () => {
  const { under, disk } = rig();
  under.failNext('open', '/file', 'not-permitted');
  await expect(disk.open('/file', 'write')).rejects.toThrow('not-permitted');
});

test('a disk operation that fails for lack of file descriptors is no longer retried once the broker is stopping', async () => {
  const { under, disk } = rig();
  under.failAll('syncDirectory', '/', 'too-many-files');
  const synced = disk.syncDirectory('/');
  const told = expect(synced).rejects.toThrow('too-many-files');
  await turnsOfTimers(2);
  disk.giveUp();
  await told;
});
