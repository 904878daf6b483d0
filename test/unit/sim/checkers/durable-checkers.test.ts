// Goal: checkers that read a disk's synced bytes see exactly the data that would survive a power
// failure.
// Method: real logs run on simulated disks. After every change, the test compares an incremental
// parse of the disk with a full parse.
import { describe, expect, test } from 'vitest';
import { offset } from '../../../../src/model/ids.ts';
import { isAtOrBefore, ORIGIN, position } from '../../../../src/model/log-position.ts';
import { iterateRecords, type RecordView } from '../../../../src/record/iterate-records.ts';
import { ByteEqualLogs } from '../../../../src/sim/checkers/byte-equal-logs.ts';
import { GuaranteeViolation, Tally } from '../../../../src/sim/checkers/checker-base-class.ts';
import { DurableBeforeAck } from '../../../../src/sim/checkers/durable-before-ack.ts';
import { DurableBeforeCommit } from '../../../../src/sim/checkers/durable-before-commit.ts';
import { LogMatching } from '../../../../src/sim/checkers/log-matching.ts';
import { SyncedDisks, type WatchedPartition } from '../../../../src/sim/checkers/synced-disks.ts';
import type { SyncedEntry } from '../../../../src/sim/checkers/synced-entry.ts';
import { SyncedLog } from '../../../../src/sim/checkers/synced-log.ts';
import { SimDisk } from '../../../../src/sim/sim-disk.ts';
import { SimRandom } from '../../../../src/sim/sim-random.ts';
import { FlushScheduler } from '../../../../src/storage/disk/flush-scheduler.ts';
import { SegmentedLog } from '../../../../src/storage/segmented-log.ts';
import { configurationOf, EntryMaker, GROUP, SILENT } from '../../../support/log-entries.ts';
import { DIRECTORY, FAKE_CLOCK, LogRig, SMALL } from '../../../support/log-rig.ts';
import { keepSome } from '../../../support/log-steps.ts';
import { settle } from '../../../support/settle.ts';

const tally = (): Tally => new Tally('it');

describe('the synced part of a log on a simulated disk', () => {
  const read = (disk: SimDisk): SyncedLog =>
    new SyncedLog({ disk, directory: DIRECTORY, id: GROUP });

  const show = (entries: readonly SyncedEntry[]): string[] =>
    entries.map(({ batch, ...names }) => `${JSON.stringify(names)} ${batch?.length}`);

  test.each(Array.from({ length: 12 }, (_, i) => i + 1))(
    'yields the same entries whether it is read incrementally or from scratch (seed %i)',
    async (seed) => {
      const random = new SimRandom(seed, 'synced-log');
      const rig = await new LogRig(new SimDisk({ seed })).open();
      const followed = read(rig.disk);
      let most = 0;
      for (let step = 0; step < 60; step += 1) {
        await change(rig, random);
        const entries = followed.entries();
        expect(show(entries)).toEqual(show(read(rig.disk).entries()));
        const { durable, history } = rig.expectation();
        const owed = history.at(-1)!.entries.filter(({ end }) => isAtOrBefore(end, durable));
        expect(owed.filter(({ end, term }) => !followed.holds(end, term))).toEqual([]);
        expect(owed.filter(({ end, term }) => followed.holds(end, term + 1))).toEqual([]);
        most = Math.max(most, entries.length);
      }
      expect(most).toBeGreaterThan(5);
    },
  );

  async function change(rig: LogRig, random: SimRandom): Promise<void> {
    const kind = random.integer(0, 10);
    if (kind < 5) rig.append(rig.maker.batches(random.integer(1, 4), { valueBytes: 150 }));
    else if (kind === 5) rig.append([rig.maker.termStart()]);
    else if (kind === 10) {
      await rig.recorder.synced();
      const range = rig.log.rewriter.next(rig.log.base.position, rig.log.lastPosition);
      if (range !== undefined) await rig.rewrite(range, keepSome(random.integer(0, 9)));
    } else if (kind === 6) {
      const { boundaries } = rig;
      rig.truncate(boundaries[random.integer(0, boundaries.length - 1)]!);
    } else if (kind === 7) {
      await rig.log.deleteBefore(
        offset(rig.log.lastPosition.nextOffset),
        rig.log.syncedPosition,
        () => new Uint8Array(0),
      );
    } else if (kind === 8) {
      rig.disk.crash('power');
      await rig.reopen();
    } else {
      rig.reset(
        rig.baseAt(rig.log.lastPosition),
        rig.log.lastPosition.nextOffset,
        new Uint8Array(0),
      );
    }
    await settle();
  }

  test('includes an entry that was corrupted after its sync, but not an entry whose sync failed', async () => {
    const rig = await new LogRig(new SimDisk()).open();
    rig.append(rig.maker.batches(1));
    await settle();
    const followed = read(rig.disk);
    expect(followed.entries()).toHaveLength(1);
    rig.disk.corrupt(`${DIRECTORY}/00000000000000000000.log`, 100);
    expect(followed.entries()).toHaveLength(1);
    rig.disk.failNext('sync', DIRECTORY, 'io');
    rig.append(rig.maker.batches(1));
    await settle();
    expect(followed.entries()).toHaveLength(1);
    expect(followed.batchAt(0)).toBeInstanceOf(Uint8Array);
    expect(followed.batchAt(1)).toBeUndefined();
  });
});

describe('durability on a majority', () => {
  const partition: WatchedPartition = { key: 'g', id: GROUP, topic: 'log' };
  const configuration = configurationOf(1, 2, 3);

  /**
   * Creates three disks with the same log of three batches. On the last `unsynced` disks, the sync
   * of the third batch fails.
   */
  async function threeDisks(unsynced: number, isCorrupted = (_broker: number): boolean => false) {
    const disks = await Promise.all([1, 2, 3].map((id) => diskWithLog(id > 3 - unsynced)));
    const matching = new LogMatching(tally());
    return {
      disks,
      synced: new SyncedDisks({
        diskOf: (id) => disks[id - 1]!,
        data: '/data',
        matching,
        isCorrupted,
      }),
    };
  }

  function recordAt(log: SyncedLog, at: number): RecordView {
    const batch = log.batchAt(at);
    if (!(batch instanceof Uint8Array)) throw new Error(`there is no batch at ${at}`);
    return [...iterateRecords(batch)][0]!;
  }

  async function diskWithLog(losesSync: boolean, label = ''): Promise<SimDisk> {
    const disk = new SimDisk();
    await disk.makeDirectory('/data');
    await disk.syncDirectory('/');
    const maker = new EntryMaker(ORIGIN, 1, label);
    const log = await SegmentedLog.open({
      disk,
      clock: FAKE_CLOCK,
      directory: '/data/log-3',
      id: GROUP,
      bootstrap: configuration,
      settings: SMALL,
      flush: new FlushScheduler(1),
      logger: SILENT,
    });
    log.append([maker.termStart(), ...maker.batches(2)]);
    await settle();
    if (losesSync) disk.failNext('sync', '/data/log-3', 'io');
    log.append(maker.batches(1));
    await settle();
    return disk;
  }

  const third = { position: position(3, 0), term: 1 };

  test('the DurableBeforeCommit checker fails if a committed entry is on only one disk', async () => {
    const { synced } = await threeDisks(1);
    new DurableBeforeCommit(tally(), synced).committed(partition, { configuration }, third);
    const { synced: fewer } = await threeDisks(2);
    const checker = new DurableBeforeCommit(tally(), fewer);
    checker.committed(partition, { configuration }, { position: position(2, 0), term: 1 });
    expect(() => checker.committed(partition, { configuration }, third)).toThrow(/only \[1\] have/);
    const otherTerm = { ...third, term: 2 };
    expect(() => checker.committed(partition, { configuration }, otherTerm)).toThrow(
      GuaranteeViolation,
    );
  });

  test('the DurableBeforeAck checker fails if an acknowledged record is on only one disk, or if the disks have a different value at its offset', async () => {
    const { synced, disks } = await threeDisks(2);
    const batch = new SyncedLog({ disk: disks[0]!, directory: '/data/log-3', id: GROUP });
    const valueAt = (at: number): string =>
      new TextDecoder().decode(recordAt(batch, at).value ?? undefined);
    const checker = new DurableBeforeAck(tally(), {
      disks: synced,
      brokers: [1, 2, 3],
      replicas: 3,
    });
    checker.acknowledged(partition, 0, [valueAt(0), valueAt(1)]);
    expect(() => checker.acknowledged(partition, 2, [valueAt(2)])).toThrow(/acknowledged 2/);
    expect(() => checker.acknowledged(partition, 1, [valueAt(0)])).toThrow(/only \[\] have/);
  });

  test('the checker assumes that a deliberately corrupted disk has the record, but still requires a majority of disks', async () => {
    const { synced } = await threeDisks(2, (broker) => broker === 3);
    const all = new Set([synced.isCorrupted(1, partition), synced.isCorrupted(3, partition)]);
    expect(all).toEqual(new Set([false, true]));
    new DurableBeforeCommit(tally(), synced).committed(partition, { configuration }, third);
    const { synced: nowhere } = await threeDisks(3, (broker) => broker === 3);
    const checker = new DurableBeforeCommit(tally(), nowhere);
    expect(() => checker.committed(partition, { configuration }, third)).toThrow(/only \[3\] have/);
    const options = { disks: nowhere, brokers: [1, 2, 3], replicas: 3 };
    const acks = new DurableBeforeAck(tally(), options);
    expect(() => acks.acknowledged(partition, 2, ['x'])).toThrow(/only \[3\] have/);
    const equal = new ByteEqualLogs(tally(), synced);
    equal.compare(partition, [1, 3], { from: position(0, 0), to: position(3, 0) });
    expect(() =>
      equal.compare(partition, [1, 2], { from: position(0, 0), to: position(3, 0) }),
    ).toThrow(/of 2 is synced up to \(2,0\)/);
  });

  test('the ByteEqualLogs checker fails if the logs of two replicas differ, or if a log is too short or invalid', async () => {
    const range = { from: position(0, 0), to: position(2, 0) };
    const { synced } = await threeDisks(1);
    const checker = new ByteEqualLogs(tally(), synced);
    checker.compare(partition, [1, 2, 3], range);
    const toThird = { ...range, to: position(3, 0) };
    expect(checker.missing(partition, [1, 2], toThird)).toBeUndefined();
    expect(() => checker.compare(partition, [1, 2, 3], toThird)).toThrow(
      /of 3 is synced up to \(2,0\)/,
    );
    const { synced: damaged, disks } = await threeDisks(0);
    // Corrupt the second batch on broker 2, so that its log is valid only up to the end of the
    // first batch.
    disks[1]!.corrupt('/data/log-3/00000000000000000000.log', 80 + 100 + 61 + 15);
    const other = new ByteEqualLogs(tally(), damaged);
    expect(() => other.compare(partition, [1, 2, 3], range)).toThrow(
      /of 2 is synced up to \(1,0\)/,
    );
    const two = [await diskWithLog(false), await diskWithLog(false, 'other ')];
    const logs = two.map((disk) => new SyncedLog({ disk, directory: '/data/log-3', id: GROUP }));
    const unequal = { isCorrupted: () => false, logOf: (id: number) => logs[id - 1]! };
    const differing = new ByteEqualLogs(tally(), unequal as unknown as SyncedDisks);
    expect(() => differing.compare(partition, [1, 2], range)).toThrow(
      /at \(1,0\) differs on 1 and 2/,
    );
  });
});
