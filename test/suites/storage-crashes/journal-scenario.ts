/**
 * Randomized crash tests for several logs that share one journal (write-ahead log). The journal
 * files are small, so they are reused often. In most runs all records have the same size, so a
 * stale entry in a reused file lies exactly where recovery expects a new one.
 *
 * After each simulated crash, the logs must contain every entry that was reported as durable, and
 * no entry whose truncation was durable. The same must hold after a second power failure. If a
 * journal file is missing, recovery must either fail or lose no data.
 */
import assert from 'node:assert/strict';
import type { LogEntry } from '../../../src/model/log-entry.ts';
import { isAtOrBefore, isBefore, ORIGIN, showPosition } from '../../../src/model/log-position.ts';
import type { DiskOperation } from '../../../src/sim/disk-faults.ts';
import { SimDisk } from '../../../src/sim/sim-disk.ts';
import { SimRandom } from '../../../src/sim/sim-random.ts';
import { replaceFile } from '../../../src/storage/disk/checksummed-binary-file.ts';
import {
  encodeBounds,
  JOURNAL_FILES,
  NO_WRITES,
} from '../../../src/storage/journal/bounds-file.ts';
import type { SegmentedLog } from '../../../src/storage/segmented-log.ts';
import { StorageRefused } from '../../../src/storage/unusable-directory-error.ts';
import { EntryMaker } from '../../support/log-entries.ts';
import { filesIn, JOURNAL, Process } from '../../support/journal-process.ts';
import { settle } from '../../support/settle.ts';
import { Violation, type Figures } from './statistics.ts';
import { afterHardCut } from './images.ts';
import { messageOf } from './log-scenario.ts';
import { onSomePlatform } from '../../support/log-rig.ts';

const ROUNDS = 60;
/**
 * The test simulates no crashes during this many initial rounds, because hardly any journal file
 * has been reused by then.
 */
const ROUNDS_BEFORE_IMAGES = 10;
const LOGS_MAX = 5;

/** What one log must and must not contain. */
interface Expected {
  readonly durable: readonly LogEntry[];
  readonly gone: ReadonlySet<LogEntry>;
}

class Model {
  readonly maker = new EntryMaker();
  entries: readonly LogEntry[] = [];
  /** Entries whose truncation was reported as durable. */
  gone: ReadonlySet<LogEntry> = new Set();

  expect(log: SegmentedLog | undefined): Expected {
    const synced = log?.syncedPosition ?? ORIGIN;
    return {
      durable: this.entries.filter(({ end }) => isAtOrBefore(end, synced)),
      gone: this.gone,
    };
  }
}

interface Image {
  readonly kind: string;
  readonly disk: SimDisk;
  readonly after: string;
  readonly expected: readonly Expected[];
}

export async function liveJournal(seed: number, figures: Figures): Promise<void> {
  const random = new SimRandom(seed, 'journal-life');
  const disk = onSomePlatform(new SimDisk({ seed }), seed);
  await disk.makeDirectory('/data');
  await disk.syncDirectory('/');
  await replaceFile(disk, '/data', JOURNAL_FILES, encodeBounds(NO_WRITES));
  const count = random.integer(2, LOGS_MAX);
  const fileBytes = random.integer(1500, 6000);
  const running = await new Process(disk).start({ count, fileBytes, hasBounds: true });
  const models = Array.from({ length: count }, () => new Model());
  const images: Image[] = [];
  let round = 0;
  disk.onOperation(({ operation, path }) => {
    if (round < ROUNDS_BEFORE_IMAGES || !isOfInterest(operation, path, random)) return;
    const expected = models.map((model, n) => model.expect(running.logs[n]));
    const after = `journal seed ${seed}, round ${round}: ${operation} ${path}`;
    const sectorBytes = random.chance(0.7) ? 512 : 4096;
    const [kind, image] = random.chance(0.2)
      ? ['killed process', disk.clone('process')]
      : [`torn at ${sectorBytes} B`, disk.clone('power', { sectorBytes, seed: images.length })];
    images.push({ kind, disk: image, after, expected });
  });
  const equalBytes = random.chance(0.8) ? random.integer(10, 300) : undefined;
  for (; round < ROUNDS; round += 1) {
    const valueBytes = equalBytes ?? random.integer(10, 300);
    await liveRound(running, models, { random, valueBytes });
    for (const image of images.splice(0)) {
      if (figures.isEnough) return;
      const size = equalBytes === undefined ? 'of all sizes' : 'of equal size';
      if (image.kind.startsWith('torn')) figures.count('torn writes', size);
      await checkImage(image, { random, count, figures });
    }
  }
}

/**
 * Decides whether to simulate a crash at this disk operation. The test does so for every operation
 * on the journal except `open`, and for a random 5% of all other operations.
 */
function isOfInterest(operation: DiskOperation, path: string, random: SimRandom): boolean {
  return (path.startsWith(JOURNAL) && operation !== 'open') || random.chance(0.05);
}

async function liveRound(
  running: Process,
  models: readonly Model[],
  { random, valueBytes }: { readonly random: SimRandom; readonly valueBytes: number },
): Promise<void> {
  const { logs, recorders } = running;
  for (const [n, log] of logs.entries()) {
    if (random.chance(0.2)) continue;
    const model = models[n]!;
    const entries = model.maker.batches(1, { valueBytes });
    model.entries = [...model.entries, ...entries];
    log.append(entries);
  }
  await Promise.all(recorders.map((recorder) => recorder.synced()));
  if (random.chance(0.1)) running.later([1000, 10_000, 3_600_000][random.integer(0, 2)]!);
  if (random.chance(0.1)) await settle();
  const n = random.integer(0, logs.length - 1);
  if (random.chance(0.05)) await cut(logs[n]!, models[n]!, random);
}

async function cut(log: SegmentedLog, model: Model, random: SimRandom): Promise<void> {
  const { entries } = model;
  if (entries.length === 0) return;
  const first = random.integer(Math.max(1, entries.length - 6), entries.length);
  const cutOff = entries.slice(first);
  if (cutOff.length === 0) return;
  model.entries = entries.slice(0, first);
  const to = model.entries.at(-1)!.end;
  log.truncate(to);
  model.maker.backTo(to);
  // The checkpoint is written only to wait for the truncation. Its promise resolves after the
  // truncation has been executed.
  await log.storeCheckpoint(new Uint8Array(1));
  model.gone = new Set([...model.gone, ...cutOff]);
}

interface Look {
  readonly random: SimRandom;
  readonly count: number;
  readonly figures: Figures;
}

async function checkImage(image: Image, { random, count, figures }: Look): Promise<void> {
  figures.image(image.kind);
  const start = (disk: SimDisk): Promise<Process> => {
    figures.recoveries += 1;
    return new Process(disk).start({ count, hasBounds: true });
  };
  try {
    if (random.chance(0.1)) await checkWithoutFile(image, { random, count, figures });
    const next = await start(image.disk);
    await checkLogs(next, image.expected);
    if (random.chance(0.2)) return;
    figures.count('also', 'recovered twice');
    const again = await start(afterHardCut(image.disk));
    const ends = (one: Process): string[] =>
      one.logs.map(({ lastPosition }) => showPosition(lastPosition));
    assert.deepEqual(ends(again), ends(next), 'a second recovery is the same');
  } catch (error) {
    throw new Violation(`${image.after}, ${image.kind}: ${messageOf(error)}`, { cause: error });
  }
}

async function checkWithoutFile(image: Image, { random, count, figures }: Look): Promise<void> {
  const disk = image.disk.clone('process');
  const names = (await filesIn(disk, JOURNAL)).filter((name) => /^\d/.test(name));
  if (names.length === 0) return;
  await disk.remove(`${JOURNAL}/${names[random.integer(0, names.length - 1)]!}`);
  try {
    const next = await new Process(disk).start({ count, hasBounds: true });
    await checkLogs(next, image.expected);
    figures.count('a file is missing', 'was not needed');
  } catch (error) {
    if (!(error instanceof StorageRefused)) throw error;
    figures.count('a file is missing', 'detected');
  }
}

async function checkLogs({ logs }: Process, expected: readonly Expected[]): Promise<void> {
  for (const [n, log] of logs.entries()) {
    const { durable, gone } = expected[n]!;
    const end = durable.at(-1)?.end ?? ORIGIN;
    const shown = `log ${n} ends at ${showPosition(log.lastPosition)}`;
    assert.ok(!isBefore(log.lastPosition, end), `${shown}, but ${showPosition(end)} was durable`);
    const found = await log.readEntries(ORIGIN, log.lastPosition);
    assert.deepEqual(found.slice(0, durable.length), durable, `${shown} with other entries`);
    const names = new Set(Array.from(gone, nameOf));
    assert.ok(!found.some((entry) => names.has(nameOf(entry))), `${shown} with what was cut`);
  }
}

function nameOf({ prev, term }: LogEntry): string {
  return `${showPosition(prev)}^${term}`;
}
