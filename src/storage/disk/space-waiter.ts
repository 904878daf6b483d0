/**
 * Waits for space on a full disk by retrying a disk operation (a "step") every second until it
 * succeeds or the caller gives up. The step must be safe to repeat, and must rewrite its bytes each
 * time, because the kernel drops pages whose sync failed.
 */
import { Condition } from '../../platform/timers.ts';
import type { Clock } from '../../platform/clock.ts';
import { DiskFault, type Disk } from '../../platform/disk.ts';
import type { Logger } from '../../platform/logger.ts';

const RETRY_MS = 1000;

export function isDiskFault(error: unknown): boolean {
  return error instanceof DiskFault;
}

export function isOutOfSpace(error: unknown): boolean {
  return error instanceof DiskFault && error.kind === 'no-space';
}

/**
 * Disk space that is set aside for priority operations. For example, an operation that frees space
 * must be able to run on a full disk. See reserved-space.ts.
 */
export interface PriorityReserve {
  /** While true, only priority operations may use the remaining space. */
  readonly isFull: boolean;
  readonly obstacle: string | undefined;
  refusal(path: string): DiskFault;
  canBorrow(bytes: number): Promise<boolean>;
  spend<T>(step: () => Promise<T>): Promise<T>;
  giveUp(): Promise<void>;
}

export interface SpaceReserve extends PriorityReserve {
  /**
   * The `Disk` for operations that free disk space. If such an operation fails because the disk is
   * full, the broker releases its reserved space and retries the operation once.
   */
  readonly priorityDisk: Disk;
}

interface SpaceWaiterModules {
  readonly clock: Clock;
  readonly logger: Logger;
  /** Called after each attempt that ran out of space. */
  readonly lacking?: () => void;
  /**
   * The disk space that is reserved for priority operations, such as those that free space. If this
   * is undefined, all writes compete for the remaining space.
   */
  readonly reserve?: PriorityReserve | undefined;
}

interface FindOptions {
  readonly isPriority?: boolean;
  /**
   * The number of bytes that the operation will write. On a full disk, it decides whether the
   * operation can use some of the reserved space. Ignored if `isPriority` is set.
   */
  readonly bytes?: number;
  readonly betweenAttempts?: () => Promise<void>;
}

export class SpaceWaiter {
  private readonly logger: Logger;
  /** The path of the file or directory being written. It is used in log and error messages. */
  private readonly path: string;
  private shortage: string | undefined;
  private isGivenUp = false;
  /**
   * Wakes the disk operations that are waiting for space. There can be several, such as an append
   * and a segment swap by compaction.
   */
  private readonly changed: Condition;
  private readonly onLacking: (() => void) | undefined;
  private readonly reserve: PriorityReserve | undefined;

  constructor(path: string, { clock, logger, lacking, reserve }: SpaceWaiterModules) {
    this.path = path;
    this.changed = new Condition(clock);
    this.logger = logger;
    this.onLacking = lacking;
    this.reserve = reserve;
  }

  /**
   * True if the remaining disk space is reserved for priority operations, so any other disk
   * operation would have to wait.
   */
  get isPriorityOnly(): boolean {
    return this.reserve?.isFull === true;
  }

  /** True if a disk operation has run out of space and is waiting. */
  get isLacking(): boolean {
    return this.shortage !== undefined;
  }

  /**
   * True if an ordinary write of this size can proceed. On a nearly full disk, the remaining space
   * is reserved for priority operations. An ordinary write is allowed to use some of that reserve,
   * as long as at least half of it stays free.
   */
  async canBorrow(bytes: number): Promise<boolean> {
    return this.reserve === undefined || this.reserve.canBorrow(bytes);
  }

  /**
   * A message that explains why disk operations have to wait for space, and what the operator can
   * do. Undefined if there is space.
   */
  get obstacle(): string | undefined {
    return this.reserve?.obstacle ?? this.shortage;
  }

  /**
   * Runs the disk operation `step`, and retries it for as long as the disk is full.
   * `betweenAttempts` runs before each retry. Rejects if `step` fails for another reason, or after
   * `giveUp` is called.
   *
   * When the disk is nearly full, the remaining space is reserved for priority operations. Other
   * operations then run only if writing `bytes` would leave at least half of that space free.
   */
  async find<T>(
    step: () => Promise<T>,
    { isPriority = false, bytes = 0, betweenAttempts }: FindOptions = {},
  ): Promise<T> {
    for (;;) {
      try {
        const result = await (isPriority ? this.spend(step) : this.tryFor(step, bytes));
        this.found();
        return result;
      } catch (error) {
        if (!isOutOfSpace(error) || this.isGivenUp) throw error;
        this.lacking(error as DiskFault);
      }
      await betweenAttempts?.();
      await this.changed.wait({ until: () => this.isGivenUp, timeoutMs: RETRY_MS });
    }
  }

  /**
   * Runs the disk operation `step`, or rejects immediately if another disk operation is waiting for
   * space.
   */
  async unlessLacking(step: () => Promise<void>): Promise<void> {
    if (this.isLacking)
      throw new DiskFault('no-space', this.path, 'a write is waiting for disk space');
    await step();
  }

  private spend<T>(step: () => Promise<T>): Promise<T> {
    return this.reserve === undefined ? step() : this.reserve.spend(step);
  }

  private async tryFor<T>(step: () => Promise<T>, bytes: number): Promise<T> {
    const { reserve } = this;
    if (reserve?.isFull === true && !(await reserve.canBorrow(bytes)))
      throw reserve.refusal(this.path);
    try {
      return await step();
    } catch (error) {
      if (isOutOfSpace(error)) await reserve?.giveUp();
      throw error;
    }
  }

  /**
   * Stops waiting for disk space. A waiting operation is retried one last time, and fails if the
   * disk is still full.
   */
  giveUp(): void {
    this.isGivenUp = true;
    this.changed.notifyAll();
  }

  private lacking({ message }: DiskFault): void {
    if (this.shortage === undefined)
      this.logger.warn('disk-full', { path: this.path, reason: message });
    this.shortage = `the disk of ${this.path} is full (${message}); free some space there, and the broker resumes automatically`;
    this.onLacking?.();
  }

  private found(): void {
    if (this.shortage !== undefined) this.logger.info('disk-has-room', { path: this.path });
    this.shortage = undefined;
  }
}
