/**
 * A month of 1,000 partitions with mixed rates and retentions, whose bytes and files must stay within
 * the formula of docs/operate/sizing.md. The logs and the retention task are the real ones. Time
 * advances in steps of ten minutes, and the disk keeps only the sizes of segment files.
 */
import assert from 'node:assert/strict';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { Retention } from '../../../src/cluster/replicas/retention.ts';
import { term } from '../../../src/model/ids.ts';
import { position, type Position } from '../../../src/model/log-position.ts';
import type { Replica } from '../../../src/partition/replica.ts';
import type { Clock } from '../../../src/platform/clock.ts';
import { DiskFault, type Disk, type DiskFile } from '../../../src/platform/disk.ts';
import { SILENT_LOGGER } from '../../../src/platform/logger.ts';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import { stampBatch } from '../../../src/record/batch-header.ts';
import { SimRandom } from '../../../src/sim/sim-random.ts';
import { FlushScheduler } from '../../../src/storage/disk/flush-scheduler.ts';
import type { LogSettings } from '../../../src/storage/log.ts';
import { SegmentedLog } from '../../../src/storage/segmented-log.ts';
import { configurationOf, GROUP } from '../../support/log-entries.ts';
import { showCount } from './figures.ts';

const MIB = 1024 * 1024;
const GIB = 1024 * MIB;
const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const STEP_MS = 600_000;
const PARTITIONS = 1000;
const BATCH_BYTES_MAX = MIB;
/** Where a batch header has its highest timestamp. */
const MAX_TIMESTAMP_AT = 35;
const LIMITS = [
  ...[4, 24, 72, 168, 336].map((hours) => ({ retentionMs: hours * HOUR_MS, retentionBytes: -1 })),
  ...[1, 64, 1024].map((mib) => ({ retentionMs: 7 * DAY_MS, retentionBytes: mib * MIB })),
  { retentionMs: -1, retentionBytes: 256 * MIB },
];
/** The rate at a time, as a multiple of the partition's usual one. */
const PATTERNS: readonly ((ms: number) => number)[] = [
  () => 1,
  (ms) => 1 + Math.sin((2 * Math.PI * ms) / DAY_MS),
  (ms) => (ms % DAY_MS < HOUR_MS ? 24 : 0),
  (ms) => (ms < 10 * DAY_MS ? 2 : 0.02),
];

/** Keeps the names and sizes of the files, by directory. Nothing can be read back. */
class SizeDisk implements Disk {
  readonly directories = new Map<string, Map<string, { bytes: number }>>();

  private place(path: string) {
    const at = path.lastIndexOf('/');
    return [this.directories.get(path.slice(0, at))!, path.slice(at + 1)] as const;
  }

  async makeDirectory(path: string): Promise<void> {
    this.directories.set(path, new Map());
  }

  async list(path: string) {
    const names = this.directories.get(path)?.keys() ?? [];
    return Array.from(names, (name) => ({ name, kind: 'file' as const }));
  }

  async open(path: string): Promise<DiskFile> {
    const [files, name] = this.place(path);
    const file = files.get(name) ?? { bytes: 0 };
    files.set(name, file);
    return {
      size: async () => file.bytes,
      read: () => Promise.reject(new Error(`${path} was read`)),
      write: async (at, chunks) => {
        const end = chunks.reduce((sum, { length }) => sum + length, at);
        file.bytes = Math.max(file.bytes, end);
      },
      truncate: async (bytes) => void (file.bytes = bytes),
      sync: async () => undefined,
      close: async () => undefined,
    };
  }

  async rename(from: string, to: string): Promise<void> {
    const [files, name] = this.place(from);
    files.set(this.place(to)[1], files.get(name)!);
    files.delete(name);
  }

  async remove(path: string): Promise<void> {
    const [files, name] = this.place(path);
    if (!files.delete(name)) throw new DiskFault('not-found', path, 'there is no such file');
  }

  readonly removeDirectory = async (): Promise<void> => undefined;
  readonly syncDirectory = async (): Promise<void> => undefined;
  readonly freeBytes = async (): Promise<undefined> => undefined;
  readonly lock = async () => ({ release: async () => undefined });
}

/** Its one timer is that of the retention task. */
class StepClock implements Clock {
  ms = 0;
  fire: (() => void) | undefined;
  readonly now = (): number => this.ms;
  readonly monotonic = (): number => this.ms;

  setTimer(_delayMs: number, fire: () => void) {
    this.fire = fire;
    return { cancel: () => undefined };
  }
}

class Partition {
  readonly log: SegmentedLog;
  readonly settings: LogSettings;
  /** The bytes that were written in each step that `retention.ms` still covers. */
  private readonly recent: number[] = [];
  private recentBytes = 0;
  private readonly rateAt: (ms: number) => number;
  private readonly batch: Uint8Array;
  private owedBytes = 0;
  /** The most that the limits have allowed so far. */
  allowedMax = 0;

  constructor(log: SegmentedLog, settings: LogSettings, bytesPerStep: number, pattern: number) {
    this.log = log;
    this.settings = settings;
    this.rateAt = (ms) => bytesPerStep * PATTERNS[pattern]!(ms);
    const builder = new BatchBuilder();
    const value = new Uint8Array(Math.min(Math.ceil(8 * bytesPerStep), BATCH_BYTES_MAX));
    builder.append({ key: null, value, timestampMs: 0 });
    this.batch = builder.finish();
  }

  get allowedBytes(): number {
    const { retentionBytes } = this.settings;
    return Math.min(this.recentBytes, retentionBytes < 0 ? Infinity : retentionBytes);
  }

  /** Reuses one batch, which is safe because each append is written before the next. */
  async write(nowMs: number): Promise<void> {
    const { log, batch, recent, settings } = this;
    let bytes = 0;
    for (this.owedBytes += this.rateAt(nowMs); this.owedBytes >= batch.length;) {
      const prev = log.lastPosition;
      stampBatch(batch, prev.nextOffset, term(1));
      new DataView(batch.buffer, batch.byteOffset).setBigInt64(MAX_TIMESTAMP_AT, BigInt(nowMs));
      const end = position(prev.nextOffset + 1, 0);
      log.append([{ kind: 'batch', prev, end, term: term(1), bytes: batch }]);
      while (log.unsyncedBytes > 0) await Promise.resolve();
      this.owedBytes -= batch.length;
      bytes += batch.length;
    }
    recent.push(bytes);
    this.recentBytes += bytes;
    const isOver = settings.retentionMs >= 0 && recent.length > 1 + settings.retentionMs / STEP_MS;
    if (isOver) this.recentBytes -= recent.shift()!;
    this.allowedMax = Math.max(this.allowedMax, this.allowedBytes);
  }

  get commitIndex(): Position {
    return this.log.syncedPosition;
  }

  readonly options = { name: 'month' };
  readonly producers: Pick<NonNullable<Replica['producers']>, 'enforceRetention'> = {
    enforceRetention: (nowMs, committed, skippedSince) =>
      this.log.enforceRetention(nowMs, committed, () => new Uint8Array(), skippedSince),
  };
}

export async function showRetentionMonth(): Promise<string> {
  const [disk, clock, random] = [new SizeDisk(), new StepClock(), new SimRandom(1, 'month')];
  const shared = { disk, clock, logger: SILENT_LOGGER, flush: new FlushScheduler(2), id: GROUP };
  const partitions = new Map<string, Partition>();
  for (let n = 0; n < PARTITIONS; n += 1) {
    const defaults = { segmentBytes: GIB, segmentMs: 7 * DAY_MS, followsRetention: true };
    const settings = { ...defaults, ...LIMITS[n % LIMITS.length]! };
    const directory = `/data/${n}`;
    await disk.makeDirectory(directory);
    const bootstrap = configurationOf(1);
    const log = await SegmentedLog.open({ ...shared, directory, bootstrap, settings });
    // From 10 kB to 1 GB per day.
    const bytesPerStep = (10 ** (4 + random.integer(0, 500) / 100) * STEP_MS) / DAY_MS;
    partitions.set(directory, new Partition(log, settings, bytesPerStep, n % PATTERNS.length));
  }
  new Retention(300_000, {
    clock,
    logger: { ...SILENT_LOGGER, warn: (event) => assert.fail(event) },
    replicas: () => partitions.values() as Iterable<unknown> as Iterable<Replica>,
    clusterTime: {
      ready: async () => undefined,
      ageOf: (dateMs) => clock.ms - dateMs,
      hasSkipped: false,
      hasBeenAway: false,
      lacksWitnesses: false,
    },
    metadataCaughtUp: async () => undefined,
    settingsOf: (replica) => (replica as unknown as Partition).settings,
  }).start();

  const worst = { bytes: 0, segments: 0, totalFiles: 0, totalBytes: 0 };
  for (clock.ms = STEP_MS; clock.ms <= 30 * DAY_MS; clock.ms += STEP_MS) {
    for (const partition of partitions.values()) await partition.write(clock.ms);
    const fire = clock.fire!;
    clock.fire = undefined;
    fire();
    do await nextTurn();
    while ((clock.fire as unknown) === undefined);
    if (clock.ms % HOUR_MS !== 0) continue;
    let [totalFiles, totalBytes] = [0, 0];
    for (const [directory, { allowedMax, log }] of partitions) {
      const files = [...disk.directories.get(directory)!];
      const bytes = files.reduce((sum, [, file]) => sum + file.bytes, 0);
      const segments = files.filter(([name]) => name.endsWith('.log')).length;
      const bytesMax = 1.2 * allowedMax + 4 * MIB;
      const segmentsMax = Math.min(6 + log.sizeBytes / (2 * MIB), 80 + log.sizeBytes / GIB);
      assert.ok(bytes <= bytesMax, `${directory} has ${bytes} of ${bytesMax} bytes`);
      assert.ok(segments <= segmentsMax, `${directory} has ${segments} of ${segmentsMax} segments`);
      assert.ok(log.sizeBytes >= partitions.get(directory)!.allowedBytes, `${directory} is short`);
      worst.bytes = Math.max(worst.bytes, bytes / bytesMax);
      worst.segments = Math.max(worst.segments, segments);
      totalFiles += files.length;
      totalBytes += bytes;
    }
    worst.totalFiles = Math.max(worst.totalFiles, totalFiles);
    worst.totalBytes = Math.max(worst.totalBytes, totalBytes);
  }
  return (
    `at most ${(worst.totalBytes / GIB).toFixed(0)} GiB in ${showCount(worst.totalFiles)} files; ` +
    `the worst partition had ${(100 * worst.bytes).toFixed(0)} % of the formula's bytes, and ${worst.segments} segments`
  );
}
