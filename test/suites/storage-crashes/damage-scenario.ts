/**
 * Corrupts stored logs, votes and metadata, and then checks recovery. Recovery must either return
 * all durable data intact, or report the damage without truncating anything. It must never serve
 * wrong data.
 *
 * There is one exception. Recovery learns from the log's block headers how far the log was synced,
 * and is allowed to truncate damage beyond that position as a torn write. If the corruption hits
 * one of those headers, the test works out that position from the undamaged parts of the log.
 */
import assert from 'node:assert/strict';
import { nodeId, term } from '../../../src/model/ids.ts';
import type { LogBase, LogEntry } from '../../../src/model/log-entry.ts';
import {
  isAtOrBefore,
  isSamePosition,
  later,
  type Position,
} from '../../../src/model/log-position.ts';
import { SimDisk } from '../../../src/sim/sim-disk.ts';
import { SimRandom } from '../../../src/sim/sim-random.ts';
import type { PartitionId } from '../../../src/model/topic-partition.ts';
import { openRun, walkRuns } from '../../../src/storage/segments/read-segment-blocks.ts';
import { openHardStateStore } from '../../../src/storage/hard-state-store.ts';
import { LogDamage } from '../../../src/storage/log.ts';
import { formatDirectory, readMetaProperties } from '../../../src/storage/meta-properties.ts';
import {
  encodePartitionIdentity,
  SEAL_BYTES,
} from '../../../src/storage/segments/segment-block-header.ts';
import { StorageRefused } from '../../../src/storage/unusable-directory-error.ts';
import { GROUP, OTHER_GROUP, SILENT } from '../../support/log-entries.ts';
import {
  checkRecovered,
  DIRECTORY,
  LogRig,
  openLog,
  type LogContent,
} from '../../support/log-rig.ts';
import { newLogWorld, perform } from '../../support/log-steps.ts';
import { damageFile, readFile, type Damaged } from './damages.ts';
import { Violation, type Figures } from './statistics.ts';
import { HARD_STATE_PATH, isSame, keyOf } from './hard-state-scenario.ts';
import { drawStep, messageOf } from './log-scenario.ts';
import { DATA, META } from './meta-scenario.ts';

const STEPS = 20;
const DAMAGES_OF_A_LOG = 60;
const DAMAGES_OF_A_FILE = 20;
const VOTES = 30;

export async function liveDamage(seed: number, figures: Figures): Promise<void> {
  const random = new SimRandom(seed, 'damage-life');
  await damageLog(seed, random, figures);
  await damageVotes(seed, random, figures);
  await damageMeta(seed, random, figures);
}

async function damageLog(seed: number, random: SimRandom, figures: Figures): Promise<void> {
  const older: SimDisk[] = [];
  const resting = await logAtRest(seed, GROUP, older);
  const { rig } = resting;
  const foreign = (await logAtRest(seed, OTHER_GROUP)).rig.disk;
  const names = (await rig.disk.list(DIRECTORY)).map(({ name }) => name);
  const logs = names.filter((name) => name.endsWith('.log'));
  if (logs.length === 0) return;
  for (let n = 0; n < DAMAGES_OF_A_LOG; n += 1) {
    const among = random.chance(0.6) ? logs : names;
    const name = among[random.integer(0, among.length - 1)]!;
    const path = `${DIRECTORY}/${name}`;
    const sources = [rig.disk, foreign, ...older];
    const damaged = await damageFile(rig.disk, path, { random, sources, foreign });
    if (damaged === undefined) continue;
    figures.image(damaged.kind);
    try {
      const outcome = await outcomeOfLog(resting, damaged, figures);
      figures.count('damage', `${endingOf(name)}, ${damaged.kind}: ${outcome}`);
    } catch (error) {
      const where = `${name} ${damaged.kind} at ${damaged.from}`;
      throw new Violation(`damage seed ${seed}, ${where}: ${messageOf(error)}`, { cause: error });
    }
  }
}

interface LogAtRest {
  readonly rig: LogRig;
  /**
   * The content of the log after each step. Recovery is allowed to return an earlier version,
   * because it cannot always detect that the last write was lost.
   */
  readonly pasts: readonly LogContent[];
}

/**
 * Builds a random log and waits until all its writes are synced. The seed determines the layout of
 * the log. Passing the same seed with a different partition `id` changes the record values but not
 * the layout.
 */
async function logAtRest(seed: number, id: PartitionId, older: SimDisk[] = []): Promise<LogAtRest> {
  const random = new SimRandom(seed, 'log-at-rest');
  const rig = await new LogRig(new SimDisk({ seed }), () => {}, id).open({
    hasJournal: seed % 2 === 0,
  });
  const world = newLogWorld(rig);
  const pasts: LogContent[] = [];
  for (let left = STEPS; left > 0; left -= 1) {
    const step = drawStep(random);
    if (step.kind === 'reset' || step.kind === 'crash') continue;
    await perform(world, step);
    pasts.push(rig.now);
    if (random.chance(0.3)) older.push(rig.disk.clone('process'));
  }
  await rig.recorder.synced();
  await rig.log.storeCheckpoint(new Uint8Array(40).fill(7));
  if (random.chance(0.5)) await rig.log.close();
  return { rig, pasts };
}

function endingOf(name: string): string {
  return /^\d{20}(\..*)$/.exec(name)?.[1] ?? name;
}

async function outcomeOfLog(
  { rig, pasts }: LogAtRest,
  damaged: Damaged,
  figures: Figures,
): Promise<string> {
  const { disk } = damaged;
  const mark = await markWithout(rig, damaged);
  const before = await segmentsOf(disk, rig.log.base);
  figures.recoveries += 1;
  try {
    const log = await openLog(disk, { tailCacheBytes: 0 });
    const expected = { ...rig.expectation(), history: [rig.now, ...pasts], durable: mark };
    const { entries } = await checkRecovered(log, expected);
    const isDurable = ({ end }: LogEntry): boolean => isAtOrBefore(end, mark);
    const wanted = rig.now.entries.filter(({ prev }) => isAtOrBefore(log.base.position, prev));
    assert.deepEqual(entries.filter(isDurable), wanted.filter(isDurable), 'what was durable');
    return isSamePosition(log.lastPosition, rig.log.lastPosition) ? 'no harm' : 'taken for torn';
  } catch (error) {
    if (!(error instanceof LogDamage)) throw error;
    assert.deepEqual(
      await segmentsOf(disk, rig.log.base),
      before,
      'what is damaged is not changed',
    );
    return 'detected';
  }
}

/**
 * Returns the name and contents of each segment file. Segments that lie entirely before the start
 * of the log (`base`) are left out, because recovery is allowed to delete them.
 */
async function segmentsOf(disk: SimDisk, base: LogBase): Promise<[string, Uint8Array][]> {
  const names = (await disk.list(DIRECTORY)).map(({ name }) => name);
  const all = names.filter((name) => name.endsWith('.log'));
  const isBelow = (next = ''): boolean => Number.parseInt(next, 10) <= base.position.nextOffset;
  const logs = all.filter((_name, i) => !isBelow(all[i + 1]));
  return Promise.all(
    logs.map(async (name): Promise<[string, Uint8Array]> => [
      name,
      await readFile(disk, `${DIRECTORY}/${name}`),
    ]),
  );
}

/**
 * Returns how far recovery can prove that the log was synced, after the bytes `[from, to)` of one
 * file were damaged. Recovery can use an intact block header (`seal`), a later segment, or the
 * clean shutdown marker as proof.
 */
async function markWithout(rig: LogRig, { path, from, to, kind }: Damaged): Promise<Position> {
  const names = (await rig.disk.list(DIRECTORY)).map(({ name }) => name);
  const isStopped = names.includes('clean-stop') && !path.endsWith('clean-stop');
  if (isStopped || !path.endsWith('.log')) return rig.log.lastPosition;
  const last = names.findLast((name) => name.endsWith('.log'));
  if (path !== `${DIRECTORY}/${last}`) return rig.log.lastPosition;
  let mark: Position = rig.log.base.position;
  const file = await rig.disk.open(path, 'read');
  const source = { file, fileBytes: await file.size(), identity: encodePartitionIdentity(GROUP) };
  // A `newest-*` marker file normally proves that the first write to the segment it names was
  // synced. Ignore the marker if the damage is a stale or misdirected sector, because the wrong
  // data in such a sector can look valid.
  const isOld = kind === 'stale sector' || kind === 'misdirected sector';
  const isNamed = !isOld && names.includes(`newest-${last!.slice(0, -'.log'.length)}`);
  await walkRuns(source, 0, (run) => {
    const { seal, filePosition } = run;
    // Determine what is known to be durable at the start of the segment. All earlier segments are
    // durable. If a `newest-*` marker file names this segment, the segment's first block of entries
    // is durable too.
    if (filePosition === 0) mark = later(mark, isNamed ? openRun(run).at(-1)!.end : seal.prev);
    const isTouched = filePosition < to && from < filePosition + SEAL_BYTES;
    if (!isTouched) mark = later(mark, seal.synced);
    return true;
  });
  return isAtOrBefore(mark, rig.log.lastPosition) ? mark : rig.log.lastPosition;
}

async function damageVotes(seed: number, random: SimRandom, figures: Figures): Promise<void> {
  const disk = new SimDisk({ seed });
  await disk.makeDirectory('/data');
  const options = { path: HARD_STATE_PATH, logger: SILENT };
  const store = await openHardStateStore({ ...options, disk, create: true });
  const older: SimDisk[] = [disk.clone('process')];
  for (let n = 1; n <= VOTES; n += 1) {
    const vote = { currentTerm: term(n), votedFor: nodeId(random.integer(1, 5)) };
    await store.write(keyOf(n % 5), vote);
    if (n % 7 === 0) older.push(disk.clone('process'));
  }
  for (let n = 0; n < DAMAGES_OF_A_FILE; n += 1) {
    const damaged = await damageFile(disk, HARD_STATE_PATH, { random, sources: older });
    if (damaged === undefined) continue;
    figures.image(damaged.kind);
    figures.recoveries += 1;
    try {
      const read = await openHardStateStore({ ...options, disk: damaged.disk });
      for (let id = 0; id < 5; id += 1) {
        const key = keyOf(id);
        assert.ok(isSame(read.read(key), store.read(key)), `${key} has another vote`);
      }
      figures.count('damage', `hard-state, ${damaged.kind}: no harm`);
    } catch (error) {
      if (!(error instanceof StorageRefused)) {
        const where = `${damaged.kind} at ${damaged.from}`;
        throw new Violation(`damage seed ${seed}, hard-state ${where}: ${messageOf(error)}`, {
          cause: error,
        });
      }
      figures.count('damage', `hard-state, ${damaged.kind}: detected`);
    }
  }
}

async function damageMeta(seed: number, random: SimRandom, figures: Figures): Promise<void> {
  const disk = new SimDisk({ seed });
  await formatDirectory(disk, DATA, META);
  const path = `${DATA}/meta.properties`;
  for (let n = 0; n < DAMAGES_OF_A_FILE / 2; n += 1) {
    const damaged = await damageFile(disk, path, { random, sources: [disk] });
    if (damaged === undefined) continue;
    figures.image(damaged.kind);
    figures.recoveries += 1;
    try {
      const read = await readMetaProperties(damaged.disk, DATA);
      assert.deepEqual(read, META);
      figures.count('damage', `meta.properties, ${damaged.kind}: no harm`);
    } catch (error) {
      if (!(error instanceof StorageRefused)) {
        throw new Violation(`damage seed ${seed}, meta: ${messageOf(error)}`, { cause: error });
      }
      figures.count('damage', `meta.properties, ${damaged.kind}: detected`);
    }
  }
}
