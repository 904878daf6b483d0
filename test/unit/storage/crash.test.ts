// Goal: after a crash at any point, the log recovers to a prefix that includes everything it had
// reported as durable.
// Method: run a script on a simulated disk. At every operation that changes the disk, copy the disk
// as a crash would leave it. The copies keep all, none or a random part of the unsynced changes.
// Then recover the log from each copy. Some recoveries are interrupted by a second crash.
import { describe, expect, it } from 'vitest';
import { offset, term } from '../../../src/model/ids.ts';
import { position } from '../../../src/model/log-position.ts';
import { SimDisk } from '../../../src/sim/sim-disk.ts';
import type { PowerCut } from '../../../src/sim/disk-tree.ts';
import { configurationOf } from '../../support/log-entries.ts';
import {
  checkRecovered,
  DIRECTORY,
  LogRig,
  openLog,
  SMALL,
  type Expectation,
} from '../../support/log-rig.ts';

interface Image {
  readonly disk: SimDisk;
  readonly expected: Expectation;
  readonly after: string;
}

const CUTS: readonly PowerCut[] = [
  { data: 'synced', entries: 'synced' },
  { data: 'synced', entries: 'made' },
  { data: 'written', entries: 'synced' },
  { data: 'written', entries: 'made' },
];
/**
 * `STORAGE_TESTS=deep` runs every check on every disk image. Otherwise the expensive checks are
 * sampled.
 */
const IS_DEEP = process.env['STORAGE_TESTS'] === 'deep';
const TORN_DRAWS = IS_DEEP ? 8 : 2;
const RECOVERY_CRASHES_EVERY = IS_DEEP ? 5 : 71;
/**
 * With the journal enabled, the test checks only every n-th disk image.
 *
 * By default, each disk operation produces seven images, one per simulated crash, always in the
 * same order. So n must not be a multiple of seven, or the test would always check the same kind of
 * crash. In general, n and the number of images per operation must have no common factor.
 */
const JOURNAL_IMAGES_EVERY = IS_DEEP ? 1 : 4;
const RECOVERY_REPEATED_EVERY = IS_DEEP ? 1 : 4;

async function crashEverywhere(
  script: (rig: LogRig) => Promise<void>,
  hasJournal: boolean,
): Promise<Image[]> {
  const rig = await new LogRig(new SimDisk({ seed: 7 })).open({ hasJournal });
  const images: Image[] = [];
  let step = 0;
  rig.disk.onOperation(({ operation, path }) => {
    step += 1;
    const expected = rig.expectation();
    const after = `operation ${step}, ${operation} ${path}`;
    images.push({ disk: rig.disk.clone('process'), expected, after: `${after}, process` });
    for (const cut of CUTS) {
      const disk = rig.disk.clone('power', cut);
      images.push({ disk, expected, after: `${after}, ${JSON.stringify(cut)}` });
    }
    for (let draw = 0; draw < TORN_DRAWS; draw += 1) {
      const seed = step * 10 + draw;
      images.push({
        disk: rig.disk.clone('power', { seed }),
        expected,
        after: `${after}, seed ${seed}`,
      });
    }
  });
  await script(rig);
  expect(rig.recorder.failures).toEqual([]);
  expect(images.length).toBeGreaterThan(20);
  return images;
}

/**
 * Recovers the image, and checks that whatever recovery reports as synced survives an immediate
 * power failure.
 */
async function checkImage(image: Image, isRepeated = true): Promise<void> {
  try {
    const log = await openLog(image.disk);
    const content = await checkRecovered(log, image.expected);
    if (!isRepeated) return;
    const again = await openLog(image.disk.clone('power', { data: 'synced', entries: 'synced' }));
    const same = { history: [content], durable: log.lastPosition, baseAtLeast: log.base.position };
    await checkRecovered(again, same);
    expect(again.lastPosition).toEqual(log.lastPosition);
  } catch (error) {
    throw new Error(`after ${image.after}: ${String(error)}`, { cause: error });
  }
}

/** Crashes a second time at every disk operation of the recovery. */
async function checkRecoveryCrashes(image: Image): Promise<void> {
  const inner: Image[] = [];
  image.disk.onOperation(({ operation, path }) => {
    const after = `${image.after}, then ${operation} ${path} of the recovery`;
    const { expected } = image;
    inner.push({ disk: image.disk.clone('process'), expected, after });
    inner.push({ disk: image.disk.clone('power', CUTS[0]), expected, after });
    inner.push({ disk: image.disk.clone('power'), expected, after });
  });
  await openLog(image.disk);
  for (const one of inner) await checkImage(one, false);
}

async function checkAll(script: (rig: LogRig) => Promise<void>): Promise<void> {
  await checkImages(await crashEverywhere(script, false));
  const withJournal = await crashEverywhere(script, true);
  await checkImages(withJournal.filter((_, i) => i % JOURNAL_IMAGES_EVERY === 0));
}

async function checkImages(images: readonly Image[]): Promise<void> {
  for (const [i, image] of images.entries()) {
    if (i % RECOVERY_CRASHES_EVERY === 0)
      await checkRecoveryCrashes({ ...image, disk: image.disk.clone('process') });
    await checkImage(image, i % RECOVERY_REPEATED_EVERY === 0);
  }
}

describe(
  'the log recovers from a crash at any disk operation',
  { timeout: IS_DEEP ? 3_600_000 : 60_000 },
  () => {
    it('while batches are appended and the log rolls to new segments', async () => {
      await checkAll(async (rig) => {
        rig.append([rig.maker.termStart(), ...rig.maker.batches(2)]);
        await rig.recorder.synced();
        rig.append([rig.maker.configuration(1, 2), ...rig.maker.batches(3, { valueBytes: 250 })]);
        rig.append(rig.maker.batches(2, { records: 3, valueBytes: 250 }));
        await rig.recorder.synced();
        rig.append(rig.maker.batches(3, { valueBytes: 700 }));
        await rig.recorder.synced();
      });
    });

    it('during a truncation in the middle of entries that were written together', async () => {
      await checkAll(async (rig) => {
        rig.append([rig.maker.termStart(), ...rig.maker.batches(6)]);
        await rig.recorder.synced();
        rig.truncate(position(3, 0));
        rig.append([rig.maker.termStart(), ...rig.maker.batches(2, { valueBytes: 60 })]);
        await rig.recorder.synced();
        rig.truncate(position(3, 1));
        await rig.recorder.synced();
        rig.append(rig.maker.batches(2));
        await rig.recorder.synced();
      });
    });

    it('while it is being truncated to a write boundary, to a segment boundary, or to empty', async () => {
      await checkAll(async (rig) => {
        for (let i = 0; i < 4; i += 1) {
          rig.append(rig.maker.batches(2, { valueBytes: 300 }));
          await rig.recorder.synced();
        }
        rig.truncate(position(6, 0));
        rig.append([rig.maker.termStart(), ...rig.maker.batches(1)]);
        await rig.recorder.synced();
        rig.truncate(position(2, 0));
        rig.append(rig.maker.batches(4, { valueBytes: 200 }));
        await rig.recorder.synced();
        rig.truncate(position(0, 0));
        rig.append(rig.maker.batches(2, { valueBytes: 100 }));
        await rig.recorder.synced();
      });
    });

    it('while it is being truncated across several segments, back to the middle of an older segment', async () => {
      await checkAll(async (rig) => {
        rig.append(rig.maker.batches(12, { valueBytes: 250 }));
        await rig.recorder.synced();
        rig.truncate(position(1, 0));
        rig.append([rig.maker.termStart(), ...rig.maker.batches(5, { valueBytes: 250 })]);
        await rig.recorder.synced();
      });
    });

    it('when the log is truncated while appends are still in flight', async () => {
      await checkAll(async (rig) => {
        rig.append(rig.maker.batches(4));
        await Promise.resolve();
        await Promise.resolve();
        rig.append(rig.maker.batches(4));
        rig.truncate(position(2, 0));
        rig.append(rig.maker.batches(1));
        rig.truncate(position(1, 0));
        rig.append(rig.maker.batches(3));
        await rig.recorder.synced();
      });
    });

    it('while the whole log is being replaced by a snapshot', async () => {
      await checkAll(async (rig) => {
        rig.append(rig.maker.batches(6, { valueBytes: 400 }));
        await rig.recorder.synced();
        const base = {
          position: position(40, 2),
          term: term(3),
          configuration: configurationOf(9),
        };
        rig.reset(base, offset(44), Uint8Array.of(1, 2, 3));
        await rig.recorder.until(() => rig.recorder.resets.length > 0);
        rig.append([rig.maker.termStart(), ...rig.maker.batches(2)]);
        await rig.recorder.synced();
      });
    });

    it('during a reset to an earlier position, without bringing back the old segments', async () => {
      await checkAll(async (rig) => {
        rig.append(rig.maker.batches(12, { valueBytes: 400 }));
        await rig.recorder.synced();
        const base = { position: position(5, 1), term: term(3), configuration: configurationOf(9) };
        rig.reset(base, offset(5), Uint8Array.of(1));
        await rig.recorder.until(() => rig.recorder.resets.length > 0);
        rig.append(rig.maker.batches(1));
        await rig.recorder.synced();
      });
    });

    it('when a segment has an outdated index file because it was truncated and then written again', async () => {
      const rig = await new LogRig(new SimDisk()).open();
      const appendOneByOne = async (): Promise<void> => {
        for (let i = 0; i < 5; i += 1) {
          rig.append(rig.maker.batches(1, { valueBytes: 400 }));
          await rig.recorder.synced();
        }
      };
      await appendOneByOne();
      // Sync the index files of the second segment (offsets 2 and 3), as the kernel would
      // eventually do. The old index then survives the power failure below.
      for (const ending of ['index', 'timeindex']) {
        const file = await rig.disk.open(`${DIRECTORY}/00000000000000000002.${ending}`, 'write');
        await file.sync();
        await file.close();
      }
      // The segment grows back to the same size, with entries of another term.
      rig.truncate(position(3, 0));
      await appendOneByOne();
      for (const cut of CUTS) {
        const disk = rig.disk.clone('power', cut);
        await checkImage({ disk, expected: rig.expectation(), after: JSON.stringify(cut) });
      }
    });

    it('while retention deletes old segments', async () => {
      await checkAll(async (rig) => {
        rig.append(rig.maker.batches(9, { valueBytes: 400 }));
        await rig.recorder.synced();
        rig.log.configure({ ...SMALL, retentionBytes: 1500 });
        await rig.log.enforceRetention(0, position(8, 0), () => rig.log.baseState);
        rig.append(rig.maker.batches(2, { valueBytes: 400 }));
        await rig.recorder.synced();
        rig.log.configure({ ...SMALL, retentionMs: 10 });
        await rig.log.enforceRetention(1e12, rig.log.lastPosition, () => rig.log.baseState);
        rig.append(rig.maker.batches(2));
        await rig.recorder.synced();
      });
    });

    it('while a trim deletes every segment', async () => {
      await checkAll(async (rig) => {
        const { log } = rig;
        rig.append(rig.maker.batches(9, { valueBytes: 400 }));
        await rig.recorder.synced();
        await log.deleteBefore(log.lastPosition.nextOffset, log.lastPosition, () => log.baseState);
        expect(log.sizeBytes).toBe(0);
        rig.append(rig.maker.batches(2));
        await rig.recorder.synced();
      });
    });

    it('while the log is being compacted to a snapshot', async () => {
      await checkAll(async (rig) => {
        rig.append([rig.maker.configuration(1, 2), ...rig.maker.batches(9, { valueBytes: 400 })]);
        await rig.recorder.synced();
        await rig.log.compactTo(rig.baseAt(position(5, 0)), Uint8Array.of(5));
        rig.append(rig.maker.batches(2));
        await rig.recorder.synced();
        await rig.log.compactTo(rig.baseAt(rig.log.lastPosition), Uint8Array.of(6));
        rig.append(rig.maker.batches(1));
        await rig.recorder.synced();
      });
    });

    it('during a clean shutdown and the following start', async () => {
      await checkAll(async (rig) => {
        rig.append(rig.maker.batches(5, { valueBytes: 400 }));
        await rig.log.close();
        await rig.reopen();
        rig.append(rig.maker.batches(2));
        await rig.recorder.synced();
        await rig.log.close();
        await rig.reopen();
      });
    });
  },
);
