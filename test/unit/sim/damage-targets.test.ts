// Goal: any corruption that the randomized simulation can inject is either detected or harmless.
// Recovery must never mistake corrupted durable data for a torn write.
// Method: writes a real log and a real Raft term-and-vote file to a simulated disk, and corrupts
// one byte at a time.
import { describe, expect, test } from 'vitest';
import { nodeId, term } from '../../../src/model/ids.ts';
import { ORIGIN, position, type Position } from '../../../src/model/log-position.ts';
import { partitionKey } from '../../../src/model/topic-partition.ts';
import { SimDisk } from '../../../src/sim/sim-disk.ts';
import {
  damageTargets,
  type DamageTarget,
} from '../../../src/sim/randomized-runs/damage-targets.ts';
import { FlushScheduler } from '../../../src/storage/disk/flush-scheduler.ts';
import { openHardStateStore } from '../../../src/storage/hard-state-store.ts';
import { LogDamage } from '../../../src/storage/log.ts';
import { SegmentedLog } from '../../../src/storage/segmented-log.ts';
import { StorageRefused } from '../../../src/storage/unusable-directory-error.ts';
import { configurationOf, EntryMaker, GROUP, SILENT } from '../../support/log-entries.ts';
import { FAKE_CLOCK, SMALL } from '../../support/log-rig.ts';
import { settle } from '../../support/settle.ts';

const GROUPS_WRITTEN = 9;
/** The size on disk of one appended batch. Four batches fill a 1,200-byte segment. */
const GROUP_BYTES = 300;
const HARD_STATE = '/data/hard-state';

async function newDisk(): Promise<SimDisk> {
  const disk = new SimDisk();
  await disk.makeDirectory('/data');
  await disk.syncDirectory('/');
  return disk;
}

function open(disk: SimDisk): Promise<SegmentedLog> {
  return SegmentedLog.open({
    disk,
    clock: FAKE_CLOCK,
    directory: '/data/log-3',
    id: GROUP,
    bootstrap: configurationOf(1, 2, 3),
    settings: SMALL,
    flush: new FlushScheduler(1),
    logger: SILENT,
  });
}

/**
 * Returns a disk with a log of several segments. Each write to the log contains one batch with one
 * record.
 */
async function diskWithLog(): Promise<SimDisk> {
  const disk = await newDisk();
  const log = await open(disk);
  await disk.syncDirectory('/data');
  const maker = new EntryMaker();
  for (let n = 0; n < GROUPS_WRITTEN; n += 1) {
    log.append(maker.batches(1, { valueBytes: 150 }));
    await settle();
  }
  expect(log.syncedPosition).toEqual(position(GROUPS_WRITTEN, 0));
  return disk;
}

function segmentsOf(disk: SimDisk, commitIndex: Position): DamageTarget[] {
  const targets = damageTargets(disk, [{ id: GROUP, topic: 'log', commitIndex }]);
  return targets.filter(({ path }) => path.endsWith('.log'));
}

const bytesIn = (targets: readonly DamageTarget[]): number =>
  targets.reduce((sum, { end }) => sum + end, 0);

describe('simulated disk corruption in a log', () => {
  test('a flipped bit in any range that the simulator is allowed to corrupt is detected when the log is reopened and read', async () => {
    const disk = await diskWithLog();
    const targets = segmentsOf(disk, position(GROUPS_WRITTEN, 0));
    expect(targets.length).toBeGreaterThan(1);
    for (const { path, end } of targets) {
      for (let at = 0; at < end; at += 7) {
        const copy = disk.clone('power', { data: 'synced', entries: 'synced' });
        copy.corrupt(path, at, 1 << (at % 8));
        await expect(openAndRead(copy), `${path} ${at}`).rejects.toThrow(LogDamage);
      }
    }
  });

  async function openAndRead(disk: SimDisk): Promise<void> {
    const log = await open(disk);
    expect(log.lastPosition).toEqual(position(GROUPS_WRITTEN, 0));
    await log.readEntries(ORIGIN, log.lastPosition);
  }

  test('never affects the last two writes', async () => {
    const disk = await diskWithLog();
    const all = segmentsOf(disk, position(GROUPS_WRITTEN, 0));
    expect(all.map(({ path, end, node }) => [path, end, node.durableSize])).toEqual([
      ['/data/log-3/00000000000000000000.log', 4 * GROUP_BYTES, 4 * GROUP_BYTES],
      ['/data/log-3/00000000000000000004.log', 3 * GROUP_BYTES, 4 * GROUP_BYTES],
    ]);
    expect(disk.fileAt('/data/log-3/00000000000000000008.log')!.durableSize).toBe(GROUP_BYTES);
  });

  test('a write is eligible for simulated corruption only if a later write is committed', async () => {
    const disk = await diskWithLog();
    const whole = bytesIn(segmentsOf(disk, position(GROUPS_WRITTEN, 0)));
    const half = bytesIn(segmentsOf(disk, position(5, 0)));
    expect(half).toBeGreaterThan(0);
    expect(half).toBeLessThan(whole);
    expect(bytesIn(segmentsOf(disk, position(1, 0)))).toBe(0);
  });
});

describe('in the file that stores Raft terms and votes', () => {
  test('corrupting one byte either makes the file fail to open or leaves the stored term unchanged', async () => {
    const disk = await newDisk();
    const options = { path: HARD_STATE, logger: SILENT };
    const store = await openHardStateStore({ ...options, disk, create: true });
    const key = partitionKey(GROUP);
    for (let n = 1; n <= 6; n += 1) {
      await store.write(key, { currentTerm: term(n), votedFor: nodeId(n % 3) });
      const [target] = damageTargets(disk, []);
      expect(target!.path).toBe(HARD_STATE);
      for (const at of placesIn(target!)) {
        const copy = disk.clone('power', { data: 'synced', entries: 'synced' });
        copy.corrupt(HARD_STATE, at, 1 << (at % 8));
        const read = await openHardStateStore({ ...options, disk: copy }).catch(
          (error: unknown) => {
            expect(error).toBeInstanceOf(StorageRefused);
          },
        );
        expect(read?.read(key)?.currentTerm ?? n, `vote ${n}, byte ${at}`).toBe(n);
      }
    }
  });

  /**
   * Returns the byte positions to corrupt. To save time, most zero bytes are skipped, because they
   * are mainly padding between pages.
   */
  function placesIn({ node, end }: DamageTarget): number[] {
    const places = Array.from({ length: end }, (_, at) => at);
    const bytes = node.readDurable(0, end);
    return places.filter((at) => bytes[at] !== 0 || at % 512 === 0);
  }
});
