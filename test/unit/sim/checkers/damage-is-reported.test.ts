// Goal: the simulation checker fails if a broker with a corrupted Raft hard state file starts
// anyway, or reports the wrong error.
// Method: the test corrupts a simulated disk, and passes various startup errors to the checker.
import { describe, expect, test } from 'vitest';
import { DiskFault } from '../../../../src/platform/disk.ts';
import { Tally } from '../../../../src/sim/checkers/checker-base-class.ts';
import { DamageIsReported } from '../../../../src/sim/checkers/damage-is-reported.ts';
import { SimDisk } from '../../../../src/sim/sim-disk.ts';
import { DamagedBroker } from '../../../../src/sim/randomized-runs/damaged-broker.ts';
import { StorageRefused } from '../../../../src/storage/unusable-directory-error.ts';

const VOTES = '/data/hard-state';
const REFUSED = new StorageRefused('/data/hard-state is damaged');

async function corruptedAt(at: number): Promise<{ damaged: DamagedBroker; disk: SimDisk }> {
  const disk = new SimDisk();
  await disk.makeDirectory('/data');
  const file = await disk.open(VOTES, 'write');
  await file.write(0, [new Uint8Array(10_000)]);
  await file.sync();
  await file.close();
  const damaged = new DamagedBroker(2, disk, new DamageIsReported(new Tally('DamageIsReported')));
  const node = disk.fileAt(VOTES)!;
  const bytes = Uint8Array.of(1);
  node.damage(at, bytes);
  damaged.hit({ path: VOTES, node, at, bytes });
  damaged.starting();
  return { damaged, disk };
}

describe('a corrupted Raft vote file', () => {
  test('fails the simulation check if the broker starts anyway, or stops without reporting the corruption', async () => {
    const { damaged } = await corruptedAt(8200);
    expect(() => damaged.started()).toThrow(/broker 2 starts, and \/data\/hard-state is damaged/);
    expect(() => damaged.notStarted(new Error('the disk is damaged'))).toThrow(/does not call/);
    expect(() => damaged.notStarted(new StorageRefused('it is missing'))).toThrow(/does not call/);
    expect(() => damaged.notStarted(new DiskFault('io', VOTES, 'it is damaged'))).toThrow(
      /not call/,
    );
    damaged.notStarted(REFUSED);
    damaged.notStarted(new DiskFault('io', VOTES, 'read: simulated io'));
  });

  test('can go unreported if the corruption is in unused bytes or the file has been replaced', async () => {
    const between = await corruptedAt(5000);
    between.damaged.started();
    const { damaged, disk } = await corruptedAt(8200);
    const file = await disk.open(`${VOTES}.new`, 'write');
    await file.close();
    await disk.rename(`${VOTES}.new`, VOTES);
    damaged.starting();
    damaged.started();
  });
});

test('only the partitions whose files were damaged count as corrupted, and only on the damaged broker', async () => {
  const { damaged, disk } = await corruptedAt(5000);
  const hit = { path: '/data/orders-1/log-start', node: disk.fileAt(VOTES)!, at: 0 };
  damaged.hit({ ...hit, bytes: Uint8Array.of(1) });
  expect(damaged.corrupts(2, 'orders', 1)).toBe(true);
  expect(damaged.corrupts(1, 'orders', 1)).toBe(false);
  expect(damaged.corrupts(2, 'orders', 0)).toBe(false);
});
