/**
 * Runs random operations on a log. At every disk write, including during recovery, the test takes a
 * copy of the disk as a crash would leave it. It then recovers the log from the copy, and checks
 * that:
 *
 * - The recovered log is a prefix of a version that the log had in memory.
 * - It contains everything that was reported as durable.
 * - A second power failure does not change its content.
 * - Its indexes are the same whether or not the index files survived.
 */
import assert from 'node:assert/strict';
import { isAtOrBefore, isSamePosition, showPosition } from '../../../src/model/log-position.ts';
import { SimDisk } from '../../../src/sim/sim-disk.ts';
import { SimRandom } from '../../../src/sim/sim-random.ts';
import { recoverDirectory } from '../../../src/storage/recovery/recover-partition-log.ts';
import { agesFromMs } from '../../../src/storage/retention.ts';
import { readIndexFiles } from '../../../src/storage/segments/index-files.ts';
import { encodePartitionIdentity } from '../../../src/storage/segments/segment-block-header.ts';
import type { SegmentedLog } from '../../../src/storage/segmented-log.ts';
import { GROUP, SILENT } from '../../support/log-entries.ts';
import {
  BOOTSTRAP,
  checkRecovered,
  DIRECTORY,
  INDEX_INTERVAL_BYTES,
  LogRig,
  openLog,
  turnsOfTimers,
  type Expectation,
  onSomePlatform,
} from '../../support/log-rig.ts';
import { newLogWorld, perform, type LogWorld, type Step } from '../../support/log-steps.ts';
import { Violation, type Figures } from './statistics.ts';
import { afterHardCut, imagesOf, type Image } from './images.ts';

const STEPS_MIN = 10;
const STEPS_MAX = 40;
/**
 * One in this many crash images is recovered only once. For the other images, the test cuts the
 * power after the recovery and recovers the log a second time.
 */
const ONCE_EVERY = 4;
/**
 * These two checks are expensive, so they run on only some of the crash images. One image in 97 is
 * crashed again during its recovery, and one in 10 has its index files verified.
 */
const CRASHED_AGAIN_EVERY = 97;
const INDEXES_EVERY = 10;

interface TakenImage extends Image {
  /**
   * The sequence number of this crash image (a copy of the disk as a crash would leave it) within
   * the run.
   */
  readonly number: number;
  readonly after: string;
  readonly expected: Expectation;
  readonly states: LogWorld['states'];
  readonly checkpoints: LogWorld['checkpoints'];
}

export async function liveLog(seed: number, figures: Figures): Promise<void> {
  const random = new SimRandom(seed, 'log-life');
  const taken: TakenImage[] = [];
  let world: LogWorld | undefined;
  let operations = 0;
  let number = 0;
  const rig = new LogRig(onSomePlatform(new SimDisk({ seed }), seed), (disk) => {
    disk.onOperation(({ operation, path }) => {
      // After a crash, the old log keeps running on the abandoned disk. Ignore it.
      if (disk !== rig.disk || world === undefined) return;
      operations += 1;
      const after = `log seed ${seed}, operation ${operations}: ${operation} ${path}`;
      const { states, checkpoints } = world;
      const expected = rig.expectation();
      for (const image of imagesOf(disk, seed * 1000 + operations)) {
        number += 1;
        taken.push({ ...image, number, after, expected, states, checkpoints });
      }
    });
  });
  await rig.open({ hasJournal: seed % 2 === 0 });
  world = newLogWorld(rig);
  // In every third run, give all appended records the same size. After a truncation, stale entries
  // on disk can then line up exactly with the new ones, which makes them harder for recovery to
  // tell apart.
  const equalBytes = seed % 3 === 0 ? random.integer(10, 400) : undefined;
  let roomAgain = Promise.resolve();
  for (let left = random.integer(STEPS_MIN, STEPS_MAX); left > 0; left -= 1) {
    if (figures.isEnough) return;
    const drawn = drawStep(random);
    const isEqual = drawn.kind === 'append' && equalBytes !== undefined;
    const step = isEqual ? { ...drawn, records: 1, valueBytes: equalBytes } : drawn;
    if (!MAY_BE_FULL.has(step.kind)) await roomAgain;
    else if (random.chance(0.1)) roomAgain = fill(rig.disk, random);
    await perform(world, step);
    for (const image of taken.splice(0)) await checkImage(image, figures);
  }
}

/**
 * The steps that are allowed to run while the disk is full, because they either wait for space or
 * need none. A full disk would make the other steps fail or be skipped, so the test runs them only
 * when there is space.
 */
const MAY_BE_FULL: ReadonlySet<Step['kind']> = new Set([
  ...(['append', 'marker', 'gap', 'wait', 'turns', 'truncate', 'reset', 'read'] as const),
]);
const FULL_TURNS_MAX = 5;

/** Makes the disk full for a short, random time. Resolves when the disk has free space again. */
async function fill(disk: SimDisk, random: SimRandom): Promise<void> {
  disk.isFull = true;
  await turnsOfTimers(random.integer(1, FULL_TURNS_MAX));
  disk.isFull = false;
}

/**
 * Picks a random operation to perform on the log. Appends are short and frequent, so that writes,
 * segment boundaries and truncations occur in many combinations.
 */
export function drawStep(random: SimRandom): Step {
  const share = (): number => random.integer(0, 1000) / 1000;
  const drawn = random.integer(1, 36);
  if (drawn <= 8) {
    const [batches, records] = [random.integer(1, 5), random.integer(1, 3)];
    // Some writes span several pages.
    const valueBytesMax = random.chance(0.35) ? 6000 : 400;
    return { kind: 'append', batches, records, valueBytes: random.integer(10, valueBytesMax) };
  }
  if (drawn <= 10) return { kind: 'marker', isConfiguration: random.chance(0.5) };
  if (drawn <= 14) return { kind: 'wait' };
  if (drawn <= 18) return { kind: 'turns', count: random.integer(1, 9) };
  if (drawn <= 22) return { kind: 'truncate', share: share() };
  if (drawn <= 24) return { kind: 'retention', bytes: random.integer(0, 4000) };
  if (drawn === 25) return { kind: 'compact', share: share() };
  if (drawn === 26) {
    return { kind: 'reset', distance: random.integer(0, 20), ordinal: random.integer(0, 3) };
  }
  if (drawn <= 28) return { kind: 'read', share: share(), upTo: share() };
  if (drawn === 29) return { kind: 'checkpoint' };
  if (drawn <= 31) return { kind: 'restart', tailCacheBytes: random.chance(0.5) ? 0 : 1 << 20 };
  if (drawn === 34) return { kind: 'gap', offsets: random.integer(1, 9) };
  if (drawn >= 35) return { kind: 'rewrite', share: share() / 2, salt: random.integer(0, 100) };
  return { kind: 'crash', how: random.chance(0.5) ? 'process' : 'power' };
}

async function checkImage(image: TakenImage, figures: Figures): Promise<void> {
  figures.image(image.kind);
  const { number } = image;
  try {
    if (number % INDEXES_EVERY === 0) await checkIndexes(image.disk, figures);
    if (number % CRASHED_AGAIN_EVERY === 0) await crashAgain(image, figures);
    const log = await recover(image.disk, image, figures);
    if (number % ONCE_EVERY !== 0) await recoverAgain(log, image.disk, image, figures);
  } catch (error) {
    throw new Violation(`${image.after}, ${image.kind}: ${messageOf(error)}`, { cause: error });
  }
}

export type ImageExpectation = Pick<TakenImage, 'expected' | 'states' | 'checkpoints'>;

async function recover(
  disk: SimDisk,
  { expected, states, checkpoints }: ImageExpectation,
  figures: Figures,
): Promise<SegmentedLog> {
  figures.recoveries += 1;
  const log = await openLog(disk);
  await checkRecovered(log, expected);
  const { base, baseState, checkpoint } = log;
  const state = states.findLast(({ at }) => isAtOrBefore(at, base.position))!.state;
  assert.deepEqual(baseState, state, `not the state of ${showPosition(base.position)}`);
  const isKnown = checkpoints.some((one) => textOf(one) === textOf(checkpoint));
  assert.ok(isKnown, 'the checkpoint is one that was stored');
  return log;
}

/**
 * Checks that what recovery reported as synced survives another power failure, and that a second
 * recovery changes nothing.
 */
export async function recoverAgain(
  log: SegmentedLog,
  disk: SimDisk,
  image: Pick<TakenImage, 'expected'>,
  figures: Figures,
): Promise<void> {
  figures.recoveries += 1;
  figures.count('also', 'recovered twice');
  const { base, lastPosition } = log;
  const entries = await log.readEntries(base.position, lastPosition);
  const same: Expectation = {
    history: [{ base, entries }],
    durable: lastPosition,
    baseAtLeast: image.expected.baseAtLeast,
  };
  const again = await openLog(afterHardCut(disk));
  await checkRecovered(again, same);
  assert.ok(isSamePosition(again.lastPosition, lastPosition), 'a second recovery is the same');
}

/**
 * Tests crashes during recovery. Recovers `image`, takes new crash images at every disk operation
 * of that recovery, and checks that each new image also recovers.
 */
async function crashAgain(image: TakenImage, figures: Figures): Promise<void> {
  const disk = image.disk.clone('process');
  const inner: Image[] = [];
  let operations = 0;
  const stop = disk.onOperation(() => {
    operations += 1;
    inner.push(...imagesOf(disk, operations));
  });
  await openLog(disk);
  stop();
  for (const one of inner) {
    figures.image('in a recovery');
    await recover(one.disk, image, figures);
  }
}

/** Checks that the index files agree with the indexes rebuilt from the segments. */
async function checkIndexes(disk: SimDisk, figures: Figures): Promise<void> {
  figures.count('also', 'indexes rebuilt');
  const bare = disk.clone('process');
  const names = (await filesIn(bare)).filter((name) => /\.(?:time)?index$/.test(name));
  for (const name of names) await bare.remove(`${DIRECTORY}/${name}`);
  const options = {
    logger: SILENT,
    directory: DIRECTORY,
    identity: encodePartitionIdentity(GROUP),
    bootstrap: BOOTSTRAP,
    indexIntervalBytes: INDEX_INTERVAL_BYTES,
  };
  const indexed = await recoverDirectory({ ...options, disk: disk.clone('process') });
  const rebuilt = await recoverDirectory({ ...options, disk: bare });
  for (const [at, segment] of indexed.segments.entries()) {
    // Recovery reads no index entries of a closed segment. If they are torn, the first read
    // rebuilds them.
    segment.index ??= await readIndexFiles(disk.clone('process'), options, segment.name).then(
      ({ index }) => index,
      () => rebuilt.segments[at]?.index,
    );
    segment.isIndexed = false;
  }
  // Thinning both indexes resets their count of recent entries, which is not stored.
  for (const { index } of [...indexed.segments, ...rebuilt.segments]) index?.thin();
  // An index file stores only the later of a segment's timestamp and its write time.
  for (const one of [...indexed.segments, ...rebuilt.segments]) one.writtenMs = agesFromMs(one);
  // A rebuilt segment dates from the leader's write of its first batch, and not from this replica's.
  for (const [at, one] of indexed.segments.entries())
    one.createdMs = Math.min(one.createdMs, rebuilt.segments[at]?.createdMs ?? Infinity);
  assert.deepEqual(rebuilt.segments, indexed.segments);
  assert.deepEqual(rebuilt.outline.runs, indexed.outline.runs);
  assert.deepEqual(rebuilt.outline.configurations, indexed.outline.configurations);
}

async function filesIn(disk: SimDisk): Promise<string[]> {
  const entries = await disk.list(DIRECTORY).catch(() => []);
  return entries.map(({ name }) => name);
}

function textOf(bytes: Uint8Array | undefined): string | undefined {
  return bytes && new TextDecoder().decode(bytes);
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message.split('\n')[0]! : String(error);
}
