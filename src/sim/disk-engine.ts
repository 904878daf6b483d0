/**
 * Runs the operations of a simulated disk. It applies latencies and injected faults, and decides
 * how much of an in-flight operation survives a crash.
 */
import { invariant } from '../base/invariant.ts';
import { DiskFault } from '../platform/disk.ts';
import { DiskFaults, type DiskOperation } from './disk-faults.ts';
import { Lifetime, never } from './lifetime.ts';
import type { SimRandom } from './sim-random.ts';
import type { Timeline } from './timeline.ts';

/** Minimum and maximum latencies in microseconds. */
export interface DiskLatency {
  readonly read: readonly [number, number];
  readonly write: readonly [number, number];
  readonly sync: readonly [number, number];
  readonly other: readonly [number, number];
}

/** One sync in a hundred takes 20 times longer, to mimic the tail latency of real disks. */
const SYNC_TAIL = { chance: 0.01, factor: 20 };
const BYTES_PER_US = 200;

export const DISK_LATENCY: DiskLatency = {
  read: [20, 150],
  write: [15, 120],
  sync: [80, 600],
  other: [15, 100],
};

export interface Work<T> {
  readonly operation: DiskOperation;
  readonly path: string;
  readonly bytes?: number;
  /** True if the operation changes the disk. Only those are reported by `onOperation`. */
  readonly isChange: boolean;
  /** Applied atomically when the operation completes. May throw a DiskFault. */
  readonly effect: () => T;
  /**
   * Called if an injected fault makes the operation fail, to apply any changes that it still makes
   * to the disk. By default, a failed operation changes nothing.
   */
  readonly whenFailed?: () => void;
  /**
   * Applies the part of the operation that reaches the disk if the process is killed in the middle
   * of it. Defaults to `effect`. The simulator can also drop the interrupted operation entirely,
   * without calling this function.
   */
  readonly whenKilled?: () => void;
}

export interface OperationRecord {
  readonly operation: DiskOperation;
  readonly path: string;
  readonly bytes: number;
  readonly outcome: 'done' | 'failed';
}

export interface EngineOptions {
  readonly random: SimRandom;
  /**
   * The simulation timeline on which operations are scheduled. If it is omitted, every operation
   * takes effect synchronously.
   */
  readonly timeline?: Timeline | undefined;
  readonly latency: DiskLatency;
  readonly report: (record: OperationRecord) => void;
}

export class DiskEngine {
  readonly faults = new DiskFaults();
  /**
   * The current incarnation of the process that uses the disk, which ends at the next crash. Open
   * files belong to one incarnation.
   */
  lifetime = new Lifetime();
  /** Added to the random latency of each sync. */
  syncDelayUs = 0;
  /** The range of extra latency for every operation, to simulate a slow disk. */
  slowUs: readonly [number, number] | undefined;
  /** If set, the disk takes one write at a time, at this rate. */
  bytesPerSecondMax: number | undefined;
  private busyUntilUs = 0;
  private stalledUntilUs = 0;
  private readonly inFlight = new Set<Work<unknown>>();

  private readonly options: EngineOptions;

  constructor(options: EngineOptions) {
    this.options = options;
  }

  run<T>(work: Work<T>, lifetime: Lifetime = this.lifetime): Promise<T> {
    if (lifetime.isOver) return never();
    const fault = this.faults.take(work.operation, work.path);
    const { timeline } = this.options;
    return new Promise<T>((resolve, reject) => {
      const complete = (): void => {
        this.inFlight.delete(work);
        try {
          const result = this.finish(work, fault);
          // An `onOperation` listener may have crashed the node during this operation. `guard` then
          // drops the result, so that the crashed process does not continue.
          lifetime.guard(() => resolve(result))();
        } catch (error) {
          if (error instanceof DiskFault) lifetime.guard(() => reject(error))();
          else reject(error);
        }
      };
      if (timeline === undefined) return complete();
      if (fault === undefined) this.inFlight.add(work);
      // An operation that has started completes even if its process is suspended, but not if it was
      // killed.
      const completeIfAlive = (): void => {
        if (!lifetime.isOver) complete();
      };
      this.completeLater(
        timeline,
        completeIfAlive,
        this.queueUs(work, timeline) + this.latencyUs(work),
      );
    });
  }

  /**
   * Invalidates all open files. Each operation in flight takes effect fully, partly, or not at all.
   */
  kill(): void {
    this.lifetime.end();
    this.lifetime = new Lifetime();
    for (const work of this.inFlight) {
      if (this.options.random.chance(0.5)) this.leaveBehind(work);
    }
    this.inFlight.clear();
    this.busyUntilUs = 0;
    this.stalledUntilUs = 0;
  }

  stall(delayUs: number): void {
    const { timeline } = this.options;
    invariant(timeline !== undefined, 'only a disk with a clock can stall');
    this.stalledUntilUs = Math.max(this.stalledUntilUs, timeline.nowUs + delayUs);
  }

  private completeLater(timeline: Timeline, complete: () => void, delayUs: number): void {
    timeline.schedule(delayUs, () => {
      const stallUs = this.stalledUntilUs - timeline.nowUs;
      if (stallUs > 0) this.completeLater(timeline, complete, stallUs);
      else complete();
    });
  }

  private finish<T>(work: Work<T>, fault: DiskFault | undefined): T {
    let outcome: OperationRecord['outcome'] = 'failed';
    try {
      if (fault !== undefined) {
        work.whenFailed?.();
        throw fault;
      }
      const result = work.effect();
      outcome = 'done';
      return result;
    } finally {
      const { operation, path, bytes = 0, isChange } = work;
      if (isChange) this.options.report({ operation, path, bytes, outcome });
    }
  }

  private leaveBehind(work: Work<unknown>): void {
    try {
      (work.whenKilled ?? work.effect)();
    } catch (error) {
      if (!(error instanceof DiskFault)) throw error;
    }
  }

  private queueUs({ operation, bytes = 0 }: Work<unknown>, { nowUs }: Timeline): number {
    if (this.bytesPerSecondMax === undefined || operation !== 'write') return 0;
    const writeUs = Math.ceil((bytes * 1_000_000) / this.bytesPerSecondMax);
    this.busyUntilUs = Math.max(this.busyUntilUs, nowUs) + writeUs;
    return this.busyUntilUs - nowUs;
  }

  private latencyUs({ operation, bytes = 0 }: Work<unknown>): number {
    const { latency, random } = this.options;
    const isSync = operation === 'sync' || operation === 'syncDirectory';
    const kind = operation === 'read' || operation === 'write' ? operation : 'other';
    const drawn = random.integer(...latency[isSync ? 'sync' : kind]);
    const isTail = isSync && random.chance(SYNC_TAIL.chance);
    const slowUs = this.slowUs === undefined ? 0 : random.integer(...this.slowUs);
    const delayUs = slowUs + (isSync ? this.syncDelayUs : 0);
    return delayUs + drawn * (isTail ? SYNC_TAIL.factor : 1) + Math.ceil(bytes / BYTES_PER_US);
  }
}
