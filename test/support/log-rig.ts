/**
 * A SegmentedLog on a simulated disk, with a model for checking crash recovery.
 *
 * The model records every state that the log has had in memory, and the position up to which the
 * log was reported as durable. After a crash, the recovered log must be a prefix of one of those
 * states, and must reach at least that position.
 */
import assert from 'node:assert/strict';
import { cutEntries, joinGaps, partOf } from '../../src/model/compaction-gap-entry.ts';
import type { Offset } from '../../src/model/ids.ts';
import type { LogBase, LogEntry } from '../../src/model/log-entry.ts';
import {
  comparePositions,
  earlier,
  isAtOrBefore,
  isBefore,
  isSamePosition,
  ORIGIN,
  position,
  showPosition,
  type Position,
} from '../../src/model/log-position.ts';
import type { PartitionId } from '../../src/model/topic-partition.ts';
import type { Clock } from '../../src/platform/clock.ts';
import type { Disk } from '../../src/platform/disk.ts';
import type { Logger } from '../../src/platform/logger.ts';
import type { SimDisk } from '../../src/sim/sim-disk.ts';
import { SimRandom } from '../../src/sim/sim-random.ts';
import { FlushScheduler } from '../../src/storage/disk/flush-scheduler.ts';
import { Journal } from '../../src/storage/journal/journal.ts';
import type { LogSettings, LogRange } from '../../src/storage/log.ts';
import { newLogStart } from '../../src/storage/log-files.ts';
import { CacheBudget } from '../../src/storage/reading/cache-budget.ts';
import { SegmentedLog } from '../../src/storage/segmented-log.ts';
import { configurationOf, EntryMaker, GROUP, SETTINGS, SILENT } from './log-entries.ts';
import { LogRecorder } from './log-recorder.ts';
import { testPool } from './slabs.ts';

export const DIRECTORY = '/data/log';
export const BOOTSTRAP = configurationOf(1, 2, 3);

/** Small segments and index intervals, so that every code path is exercised. */
export const SMALL: LogSettings = { ...SETTINGS, segmentBytes: 1200 };

export const INDEX_INTERVAL_BYTES = 200;

/**
 * A clock whose timers ignore their delay and fire on the next turn of the event loop. Code that is
 * waiting for disk space therefore retries without a pause.
 */
export const FAKE_CLOCK = {
  now: () => 5_000,
  monotonic: () => 0,
  setTimer: (_delayMs: number, fire: () => void) => {
    const timer = setImmediate(fire);
    return { cancel: () => clearImmediate(timer) };
  },
};

/** Every third seed runs under Windows' rules for open files. */
export function onSomePlatform(disk: SimDisk, seed: number): SimDisk {
  if (seed % 3 === 0) disk.windows = { retryClock: FAKE_CLOCK };
  return disk;
}

/** Yields to the event loop `count` times, so that the timers of `FAKE_CLOCK` can fire. */
export async function turnsOfTimers(count: number): Promise<void> {
  for (let turn = 0; turn < count; turn += 1) await new Promise((resolve) => setImmediate(resolve));
}

const JOURNAL = '/data/journal';
/** Small, so that journal files are created and deleted often. */
const JOURNAL_FILE_BYTES = 1500;
/**
 * A clock whose timers never fire. With this clock, entries move from the journal (the shared
 * write-ahead log) to the log's own files only when a new journal file starts.
 */
const JOURNAL_CLOCK = { ...FAKE_CLOCK, setTimer: () => ({ cancel: () => undefined }) };

/**
 * Returns the compacted form of a batch, or undefined to remove the batch. Unlike a `BatchFilter`,
 * it must be synchronous, because the test also uses it to compute the expected log contents.
 */
export type KeptAtOnce = (batch: Uint8Array) => Uint8Array | undefined;

export interface OpenOptions {
  readonly id?: PartitionId;
  readonly settings?: LogSettings;
  readonly tailCacheBytes?: number;
  readonly indexCache?: CacheBudget;
  readonly logger?: Logger;
  readonly clock?: Clock;
  readonly hasStateMachine?: boolean;
}

/** Opens the log with a journal if the disk has one, as a broker would. */
export async function openLog(disk: Disk, options: OpenOptions = {}): Promise<SegmentedLog> {
  const flush = new FlushScheduler(2);
  const journal = (await hasDirectory(disk, JOURNAL)) ? await openJournal(disk, flush) : undefined;
  const pool = testPool();
  const log = await SegmentedLog.open({
    pool,
    ...(journal === undefined ? {} : { journal }),
    disk,
    clock: options.clock ?? FAKE_CLOCK,
    hasStateMachine: options.hasStateMachine ?? false,
    directory: DIRECTORY,
    id: options.id ?? GROUP,
    bootstrap: BOOTSTRAP,
    settings: options.settings ?? SMALL,
    flush,
    logger: options.logger ?? SILENT,
    tailCacheBytes: options.tailCacheBytes ?? 600,
    indexIntervalBytes: INDEX_INTERVAL_BYTES,
    // Room for two indexes, so that most reads of closed segments have to load one.
    indexCache: options.indexCache ?? new CacheBudget(1500),
  });
  const close = log.close.bind(log);
  log.close = async (how) => {
    await close(how);
    await journal?.close();
    assert.equal(pool.references, 0);
  };
  return log;
}

async function hasDirectory(disk: Disk, path: string): Promise<boolean> {
  return (await disk.list('/data')).some(({ name }) => `/data/${name}` === path);
}

async function openJournal(disk: Disk, flush: FlushScheduler): Promise<Journal> {
  return await Journal.open({
    disk,
    flush,
    logger: SILENT,
    clock: JOURNAL_CLOCK,
    random: new SimRandom(1, 'journal'),
    directory: JOURNAL,
    fileBytes: JOURNAL_FILE_BYTES,
  });
}

export interface LogContent {
  readonly base: LogBase;
  readonly entries: readonly LogEntry[];
}

/** What the disk must contain at a given moment. */
export interface Expectation {
  /** Every version of the log since the last reported reset. */
  readonly history: readonly LogContent[];
  /**
   * The position up to which the log has reported its entries as durable. A truncation moves this
   * position back.
   */
  readonly durable: Position;
  /**
   * The latest start position that the log has reported. The log on disk must start at or after
   * this position.
   */
  readonly baseAtLeast: Position;
}

export class LogRig {
  disk: SimDisk;
  maker: EntryMaker;
  log!: SegmentedLog;
  recorder!: LogRecorder;
  private readonly id: PartitionId;
  private readonly onDisk: (disk: SimDisk) => void;
  private content: LogContent = { base: newLogStart(BOOTSTRAP).base, entries: [] };
  private history: LogContent[] = [this.content];
  /** The position of the log's latest truncation, which might not have reached the disk yet. */
  private latestCut: Position | undefined;
  private durable: Position = ORIGIN;
  private baseAtLeast: Position = ORIGIN;

  /**
   * `onDisk` lets a test set up each simulated disk before the log uses it. It is called for the
   * initial disk, and for each post-crash disk passed to `moveTo`.
   */
  constructor(disk: SimDisk, onDisk: (disk: SimDisk) => void = () => {}, id = GROUP) {
    this.disk = disk;
    this.onDisk = onDisk;
    this.id = id;
    this.maker = this.makerAt(ORIGIN, 1);
  }

  /** Switches to `disk`, a copy of the disk as a crash would have left it. Call `reopen` next. */
  moveTo(disk: SimDisk): void {
    this.disk = disk;
    this.onDisk(disk);
  }

  get now(): LogContent {
    return this.content;
  }

  get boundaries(): Position[] {
    return [this.content.base.position, ...this.content.entries.map((entry) => entry.end)];
  }

  /**
   * Valid start and end positions for a read or a truncation: every entry boundary, plus the middle
   * of each range that compaction removed (a gap).
   */
  get places(): Position[] {
    const inside = this.content.entries.flatMap(({ kind, prev, end }) => {
      const middle = Math.floor((prev.nextOffset + end.nextOffset) / 2);
      return kind === 'gap' && middle > prev.nextOffset ? [position(middle, 0)] : [];
    });
    return [...this.boundaries, ...inside].sort(comparePositions);
  }

  /** Opens a new log. With `hasJournal`, small writes go to a write-ahead journal first. */
  async open({ hasJournal = false } = {}): Promise<this> {
    await this.disk.makeDirectory('/data');
    if (hasJournal) await this.disk.makeDirectory(JOURNAL);
    await this.disk.syncDirectory('/data');
    await this.disk.syncDirectory('/');
    this.onDisk(this.disk);
    await this.reopen();
    return this;
  }

  /** Reopens the log after a close or a crash, and resets the model to the recovered content. */
  async reopen(options: OpenOptions = {}): Promise<void> {
    const expected = this.expectation();
    this.log = await openLog(this.disk, { id: this.id, ...options });
    const content = await checkRecovered(this.log, expected);
    this.watch(this.log);
    this.content = content;
    this.forgetHistory();
    this.durable = this.log.lastPosition;
    const lastTerm = content.entries.at(-1)?.term ?? content.base.term;
    this.maker = this.makerAt(this.log.lastPosition, Math.max(1, lastTerm));
  }

  private watch(log: SegmentedLog): void {
    // After a crash, the old log keeps running on the abandoned disk. Its reports are ignored.
    const { disk } = this;
    const current = (): boolean => this.recorder === recorder && this.disk === disk;
    const recorder = new LogRecorder(log, {
      persisted: (position) => {
        if (!current()) return;
        this.durable = position;
        if (this.latestCut !== undefined && isAtOrBefore(position, this.latestCut)) return;
        // Once the whole current log is synced, including any truncation, a crash cannot bring back
        // an earlier version of the log. So forget the earlier versions.
        if (isSamePosition(position, this.log.lastPosition)) this.forgetHistory();
      },
      reset: (base) => {
        if (!current()) return;
        this.forgetHistory();
        this.durable = base.position;
        this.baseAtLeast = base.position;
      },
      baseMoved: (base) => {
        if (!current()) return;
        this.remember(droppedBelow(this.content, base));
        this.baseAtLeast = base.position;
      },
    });
    this.recorder = recorder;
  }

  append(entries: readonly LogEntry[]): void {
    this.remember({ ...this.content, entries: [...this.content.entries, ...entries] });
    this.log.append(entries);
  }

  truncate(to: Position): void {
    const entries = [...this.content.entries];
    cutEntries(entries, to);
    this.remember({ ...this.content, entries });
    this.durable = earlier(this.durable, to);
    this.latestCut = to;
    this.log.truncate(to);
    this.maker.backTo(to);
  }

  /**
   * Rewrites the closed segments in `range`. The log must be fully synced. A crash can interrupt
   * the rewrite after any segment, so each partly rewritten log is added to the model as a valid
   * version.
   */
  async rewrite(range: LogRange, keptOf: KeptAtOnce): Promise<void> {
    const { rewriter } = this.log;
    const before = this.content;
    const upTo = (to: Position): LogContent => rewritten(before, { ...range, to }, keptOf);
    // Add every state that a crash during the rewrite could leave on disk to the model.
    //
    // That includes states from before a recent truncation. Suppose that the log's tail was
    // truncated in memory, but not yet on disk. The rewrite does not wait for that truncation. So
    // after a crash, the disk could have both the rewritten segments and the old tail.
    const head = before.entries.filter(({ end }) => isAtOrBefore(end, range.to));
    const uncut = this.history.filter(
      (state) => !isPrefixOf(state, before) && isPrefixOf({ ...before, entries: head }, state),
    );
    for (const { to } of rewriter.closed) {
      if (!isBefore(range.from, to) || !isAtOrBefore(to, range.to)) continue;
      for (const state of [...uncut, before]) {
        this.history.push(rewritten(state, { ...range, to }, keptOf));
      }
    }
    const end = await rewriter.rewrite(range, keptOf);
    if (end !== undefined) this.remember(upTo(end));
  }

  reset(base: LogBase, logStartOffset: Offset, state: Uint8Array): void {
    this.remember({ base, entries: [] });
    this.durable = ORIGIN;
    this.baseAtLeast = ORIGIN;
    this.log.reset(base, logStartOffset, state);
    this.maker = this.makerAt(base.position, base.term + 1);
  }

  /**
   * Returns the base (position, term and Raft configuration) that the log would have if all entries
   * up to `at` were dropped.
   */
  baseAt(at: Position): LogBase {
    const before = this.content.entries.filter((entry) => isAtOrBefore(entry.end, at));
    const placed = before.findLast((entry) => entry.kind === 'configuration');
    return {
      position: at,
      term: before.at(-1)?.term ?? this.content.base.term,
      configuration:
        placed?.kind === 'configuration' ? placed.configuration : this.content.base.configuration,
    };
  }

  expectation(): Expectation {
    return {
      history: [...this.history],
      durable: this.durable,
      baseAtLeast: this.baseAtLeast,
    };
  }

  /**
   * Creates a generator of log entries. If this log does not belong to the default test partition
   * (`GROUP`), its record values start with "other". That lets a test tell the records of two
   * partitions apart.
   */
  private makerAt(at: Position, term: number): EntryMaker {
    return new EntryMaker(at, term, this.id === GROUP ? '' : 'other ');
  }

  private forgetHistory(): void {
    this.history = [this.content];
    this.latestCut = undefined;
  }

  private remember(content: LogContent): void {
    this.content = content;
    this.history.push(content);
  }
}

function droppedBelow(content: LogContent, base: LogBase): LogContent {
  return { base, entries: entriesBehind(content.entries, base.position) };
}

function entriesBehind(entries: readonly LogEntry[], at: Position): LogEntry[] {
  return entries.flatMap((entry) => partOf(entry, at, entry.end) ?? []);
}

function rewritten(content: LogContent, { from, to }: LogRange, keptOf: KeptAtOnce): LogContent {
  const copied: LogEntry[] = [];
  const isInside = ({ prev, end }: LogEntry): boolean =>
    isAtOrBefore(from, prev) && isAtOrBefore(end, to);
  for (const entry of content.entries.filter(isInside)) {
    const { kind, prev, end, term } = entry;
    const bytes = kind === 'batch' ? keptOf(entry.bytes) : undefined;
    if (kind !== 'batch') joinGaps(copied, entry);
    else
      joinGaps(
        copied,
        bytes === undefined ? { kind: 'gap', prev, end, term } : { ...entry, bytes },
      );
  }
  const before = content.entries.filter(({ end }) => isAtOrBefore(end, from));
  const behind = content.entries.filter(({ prev }) => isAtOrBefore(to, prev));
  return { ...content, entries: [...before, ...copied, ...behind] };
}

/**
 * Reads a recovered log and compares it with the model. The log must be a prefix of one of its
 * earlier states, and must reach the position that was reported as durable.
 */
export async function checkRecovered(
  log: SegmentedLog,
  expected: Expectation,
): Promise<LogContent> {
  const { base } = log;
  const entries = await log.readEntries(base.position, log.lastPosition);
  const content = { base, entries };
  const isKnown = expected.history.some((state) => isPrefixOf(content, state));
  const shown = `${showPosition(base.position)} to ${showPosition(log.lastPosition)}`;
  assert.ok(isKnown, `recovered ${shown}, which the log never was a prefix of`);
  const isWhole = isAtOrBefore(expected.durable, log.lastPosition);
  assert.ok(isWhole, `recovered ${shown}, but ${showPosition(expected.durable)} was durable`);
  const isBaseKept = isAtOrBefore(expected.baseAtLeast, base.position);
  assert.ok(isBaseKept, `base went back to ${shown}`);
  assert.deepEqual(log.syncedPosition, log.lastPosition);
  assert.deepEqual(log.recovered.lastPosition, log.lastPosition);
  checkRuns(log, content);
  return content;
}

function isPrefixOf(content: LogContent, state: LogContent): boolean {
  const { base, entries } = content;
  const at = base.position;
  if (isBefore(at, state.base.position)) return false;
  const behind = entriesBehind(state.entries, at);
  const isBoundary = isSamePosition(
    at,
    behind[0]?.prev ?? state.entries.at(-1)?.end ?? state.base.position,
  );
  if (!isBoundary) return false;
  const end = entries.at(-1)?.end ?? at;
  const prefix = behind.filter(({ prev }) => isBefore(prev, end));
  const last = prefix.at(-1);
  // The log may have stored this gap as several, and lost the later ones.
  if (last?.kind === 'gap' && isBefore(end, last.end)) prefix[prefix.length - 1] = { ...last, end };
  const [found, wanted] = [withJoinedGaps(entries), withJoinedGaps(prefix)];
  return found.length === wanted.length && found.every((one, i) => isSameEntry(one, wanted[i]!));
}

/** Adjacent gaps mean the same as one gap, and the log may store them either way. */
export function withJoinedGaps(entries: readonly LogEntry[]): LogEntry[] {
  const joined: LogEntry[] = [];
  for (const entry of entries) joinGaps(joined, entry);
  return joined;
}

function isSameEntry(a: LogEntry, b: LogEntry): boolean {
  if (a.kind !== b.kind || a.term !== b.term || !isSamePosition(a.end, b.end)) return false;
  if (a.kind !== 'batch' || b.kind !== 'batch') return true;
  return Buffer.compare(a.bytes, b.bytes) === 0;
}

function checkRuns(log: SegmentedLog, { base, entries }: LogContent): void {
  const runs: { term: number; from: Position; to: Position }[] = [];
  for (const entry of entries) {
    const last = runs.at(-1);
    if (last?.term === entry.term) last.to = entry.end;
    else runs.push({ term: entry.term, from: entry.prev, to: entry.end });
  }
  assert.deepEqual(log.recovered.runs, runs);
  assert.deepEqual(log.recovered.base, base);
  const configurations = entries.flatMap((entry) =>
    entry.kind === 'configuration'
      ? [{ position: entry.end, configuration: entry.configuration }]
      : [],
  );
  assert.deepEqual(log.recovered.configurations, configurations);
}
