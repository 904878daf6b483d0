/**
 * Runs random operations on a log and injects one disk fault per run.
 *
 * If the disk is temporarily full, the log must wait and then continue. If a disk operation fails,
 * the log must stop reporting entries as durable, and must never return wrong data. A failed
 * operation can leave a partial write, or cached pages that never reach the disk.
 *
 * Once the disk is healthy again, everything that was reported as durable must survive any crash.
 * Faults are also injected during startup.
 */
import assert from 'node:assert/strict';
import { isAtOrBefore, isBefore } from '../../../src/model/log-position.ts';
import { DiskFault, type DiskFaultKind } from '../../../src/platform/disk.ts';
import type { DiskOperation } from '../../../src/sim/disk-faults.ts';
import { SimDisk } from '../../../src/sim/sim-disk.ts';
import { SimRandom } from '../../../src/sim/sim-random.ts';
import { LogDamage } from '../../../src/storage/log.ts';
import {
  checkRecovered,
  withJoinedGaps,
  LogRig,
  openLog,
  turnsOfTimers,
  type Expectation,
  onSomePlatform,
} from '../../support/log-rig.ts';
import { execute, newLogWorld, perform, type LogWorld } from '../../support/log-steps.ts';
import { Violation, type Figures } from './statistics.ts';
import { afterHardCut, imagesOf } from './images.ts';
import { drawStep, messageOf, recoverAgain } from './log-scenario.ts';

const STEPS_BEFORE_MAX = 15;
const STEPS_AFTER_MAX = 25;
const NTH_MAX = 4;
const FAULTS_AT_START = 3;
const FULL_TURNS_MAX = 30;

const OPERATIONS: readonly DiskOperation[] = [
  ...(['write', 'write', 'sync', 'sync', 'truncate', 'truncate', 'rename', 'remove'] as const),
  ...(['syncDirectory', 'open', 'read', 'size', 'list'] as const),
];
const KINDS: readonly DiskFaultKind[] = ['io', 'no-space'];

export async function liveWithFault(seed: number, figures: Figures): Promise<void> {
  const random = new SimRandom(seed, 'fault-life');
  const rig = await new LogRig(onSomePlatform(new SimDisk({ seed }), seed)).open({
    hasJournal: seed % 2 === 0,
  });
  const world = newLogWorld(rig);
  for (let left = random.integer(0, STEPS_BEFORE_MAX); left > 0; left -= 1) {
    await perform(world, drawStep(random));
  }
  const fault = orderFault(rig.disk, random);
  try {
    const outcome = await liveOn(world, random);
    figures.count('faults', `${fault}: ${outcome}`);
    await checkServed(rig);
    await checkLeft(rig, seed, figures);
  } catch (error) {
    throw new Violation(`faults seed ${seed}, ${fault}: ${messageOf(error)}`, { cause: error });
  }
}

function orderFault(disk: SimDisk, random: SimRandom): string {
  if (random.chance(0.15)) {
    disk.isFull = true;
    void turnsOfTimers(random.integer(1, FULL_TURNS_MAX)).then(() => (disk.isFull = false));
    return 'full disk';
  }
  const operation = pickOne(OPERATIONS, random);
  const kind = operation === 'write' || operation === 'sync' ? pickOne(KINDS, random) : 'io';
  // Direct most truncation faults at segment files. Segments are truncated far less often than the
  // log's small files, so they would otherwise rarely get a fault.
  const isOfSegment = operation === 'truncate' && random.chance(0.7);
  const elsewhere = random.chance(0.3) ? '/data/journal' : '/data/log';
  disk.failNext(operation, isOfSegment ? '.log' : elsewhere, kind, random.integer(1, NTH_MAX));
  return `${operation} ${kind}`;
}

function pickOne<T>(items: readonly T[], random: SimRandom): T {
  return items[random.integer(0, items.length - 1)]!;
}

type Outcome = 'the log failed' | 'only told' | 'did not start';

/**
 * Runs random steps until the log fails, or until the step limit is reached. If the log has failed,
 * checks that a further append is never reported as durable.
 */
async function liveOn(world: LogWorld, random: SimRandom): Promise<Outcome> {
  const { rig } = world;
  for (let left = STEPS_AFTER_MAX; left > 0; left -= 1) {
    const step = drawStep(random);
    if (step.kind === 'crash') continue;
    try {
      await execute(world, step);
    } catch (error) {
      // A `DiskFault` is always expected. A `LogDamage` error is expected in two cases. First, the
      // log has already failed, which can leave a truncation half done. Second, the error reports
      // the injected fault as an unreadable sector.
      const isExpected =
        error instanceof LogDamage &&
        (rig.recorder.failures.length > 0 || error.message.includes('simulated'));
      if (!(error instanceof DiskFault) && !isExpected) throw error;
      if (step.kind === 'restart') return 'did not start';
    }
    if (rig.recorder.failures.length > 0) {
      await checkSilent(rig);
      return 'the log failed';
    }
  }
  return 'only told';
}

async function checkSilent(rig: LogRig): Promise<void> {
  const { recorder, log } = rig;
  const reported = recorder.persistedCalls.length;
  const { syncedPosition } = log;
  log.append(rig.maker.backTo(log.lastPosition, rig.maker.term).batches(1));
  for (let turn = 0; turn < 50; turn += 1) await Promise.resolve();
  assert.equal(recorder.persistedCalls.length, reported, 'a failed log reports nothing more');
  assert.deepEqual(log.syncedPosition, syncedPosition);
  assert.equal(recorder.failures.length, 1, 'a log fails once');
}

/** Every read must return correct data or fail. */
async function checkServed(rig: LogRig): Promise<void> {
  const { log } = rig;
  const { base, syncedPosition } = log;
  if (isBefore(syncedPosition, base.position)) return;
  try {
    const entries = await log.readEntries(base.position, syncedPosition);
    const wanted = rig.now.entries.filter(({ end }) => isAtOrBefore(end, syncedPosition));
    assert.deepEqual(
      withJoinedGaps(entries),
      withJoinedGaps(wanted),
      'what is served is what was appended',
    );
  } catch (error) {
    if (!(error instanceof DiskFault || error instanceof LogDamage)) throw error;
  }
}

async function checkLeft(rig: LogRig, seed: number, figures: Figures): Promise<void> {
  const expected = rig.expectation();
  rig.disk.clearFaults();
  rig.disk.isFull = false;
  for (const { kind, disk } of imagesOf(rig.disk, seed)) {
    figures.image(kind);
    await checkStartFaults(disk, expected, figures);
    const log = await openLog(disk);
    figures.recoveries += 1;
    await checkRecovered(log, expected);
    await recoverAgain(log, disk, { expected }, figures);
  }
}

/**
 * Injects I/O errors while the log is being opened. If opening fails, the error must be a
 * `DiskFault`, not a report of corruption. Once the disk works again, the log must recover
 * correctly.
 */
async function checkStartFaults(
  image: SimDisk,
  expected: Expectation,
  figures: Figures,
): Promise<void> {
  const random = new SimRandom(figures.images, 'start-faults');
  for (let n = 0; n < FAULTS_AT_START; n += 1) {
    const disk = image.clone('process');
    const operation = pickOne(OPERATIONS, random);
    disk.failNext(operation, '/data', 'io', random.integer(1, NTH_MAX));
    let isRefused = false;
    try {
      await openLog(disk);
    } catch (error) {
      assert.ok(error instanceof DiskFault, `a fault at a start is called ${String(error)}`);
      isRefused = true;
    }
    figures.count('faults at a start', `${operation}: ${isRefused ? 'refused' : 'started'}`);
    disk.clearFaults();
    for (const after of [disk.clone('process'), afterHardCut(disk)]) {
      figures.recoveries += 1;
      await checkRecovered(await openLog(after), expected);
    }
  }
}
