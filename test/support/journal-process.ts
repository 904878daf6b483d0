/** The logs and shared journal of one broker process, on a simulated disk. */
import assert from 'node:assert/strict';
import type { PartitionId } from '../../src/model/topic-partition.ts';
import type { SimDisk } from '../../src/sim/sim-disk.ts';
import { SimRandom } from '../../src/sim/sim-random.ts';
import { FlushScheduler } from '../../src/storage/disk/flush-scheduler.ts';
import { Journal } from '../../src/storage/journal/journal.ts';
import type { SpaceReserve } from '../../src/storage/disk/space-waiter.ts';
import { SegmentedLog } from '../../src/storage/segmented-log.ts';
import { GROUP, SETTINGS, SILENT, type EntryMaker } from './log-entries.ts';
import { LogRecorder } from './log-recorder.ts';
import { BOOTSTRAP } from './log-rig.ts';
import { testPool } from './slabs.ts';

export const JOURNAL = '/data/journal';
export const LOGS = 5;

/** The storage of one simulated broker process: a journal and the logs that share it. */
export class Process {
  readonly logs: SegmentedLog[] = [];
  readonly recorders: LogRecorder[] = [];
  private timers: { readonly dueMs: number; readonly fire: () => void }[] = [];
  private readonly flush = new FlushScheduler(2);
  private readonly clock = {
    now: () => 5000,
    monotonic: () => this.nowMs,
    setTimer: (ms: number, fire: () => void) => {
      this.timers.push({ dueMs: ms > 60_000 ? this.nowMs + ms : 0, fire });
      return { cancel: () => undefined };
    },
  };
  readonly disk: SimDisk;
  private readonly reserve: SpaceReserve | undefined;
  journal!: Journal;
  pool = testPool();

  constructor(disk: SimDisk, reserve?: SpaceReserve) {
    this.disk = disk;
    this.reserve = reserve;
  }

  async start({
    fileBytes = 1 << 20,
    count = LOGS,
    logger = SILENT,
    hasBounds = false,
  } = {}): Promise<this> {
    const { disk, clock, flush } = this;
    const random = new SimRandom(3, 'journal');
    this.journal = await Journal.open({
      disk,
      clock,
      flush,
      random,
      logger,
      directory: JOURNAL,
      fileBytes,
      hasBounds,
    });
    for (let n = 0; n < count; n += 1) await this.openNext();
    return this;
  }

  /** Opens the next log, for a replica of the given generation. */
  async openNext(generation = 0): Promise<void> {
    const { disk, clock, flush, journal, reserve } = this;
    const n = this.logs.length;
    const log = await SegmentedLog.open({
      disk,
      clock,
      flush,
      logger: SILENT,
      journal,
      pool: this.pool,
      bootstrap: BOOTSTRAP,
      directory: `/data/log-${n}`,
      id: idOf(n),
      settings: SETTINGS,
      ...(reserve && { reserve }),
      generation,
    });
    this.logs.push(log);
    this.recorders.push(new LogRecorder(log));
  }

  nowMs = 0;

  /** Advances the clock and fires the timers. Only those of over a minute wait for their time. */
  later(ms: number): void {
    this.nowMs += ms;
    const due = this.timers.filter(({ dueMs }) => dueMs <= this.nowMs);
    this.timers = this.timers.filter(({ dueMs }) => dueMs > this.nowMs);
    for (const { fire } of due) fire();
  }

  async appendToEach(makers: readonly EntryMaker[], { batches = 2 } = {}): Promise<void> {
    for (const [n, log] of this.logs.entries()) log.append(makers[n]!.batches(batches));
    await Promise.all(this.recorders.map((recorder) => recorder.synced()));
  }

  async stop(): Promise<void> {
    await Promise.all(this.logs.map((log) => log.close()));
    await this.journal.close();
    assert.equal(this.pool.references, 0);
  }
}

export function idOf(partition: number): PartitionId {
  return { ...GROUP, partition };
}

export async function filesIn(disk: SimDisk, directory: string): Promise<string[]> {
  return (await disk.list(directory)).map(({ name }) => name);
}

/**
 * Blocks writes to newly opened files whose paths contain this text, until the returned function is
 * called.
 */
export function holdWrites(disk: SimDisk, pathPart: string): () => void {
  let release = (): void => {};
  const released = new Promise<void>((resolve) => (release = resolve));
  const open = disk.open.bind(disk);
  disk.open = async (path, mode) => {
    const file = await open(path, mode);
    if (!path.includes(pathPart)) return file;
    const write = file.write.bind(file);
    file.write = (at, chunks) => released.then(() => write(at, chunks));
    return file;
  };
  return release;
}
