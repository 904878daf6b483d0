/**
 * Simulates `kill -9` for a broker that runs inside the test process. Each run of a broker gets its
 * own `Incarnation`, which wraps its clock and disk. After `end` is called, timers never fire, disk
 * operations never complete, and the files are closed. The broker's code never runs again, so it is
 * garbage collected.
 */
import { NodeClock } from '../nodejs/node-clock.ts';
import { sleep } from '../platform/timers.ts';
import type { Clock, Timer } from '../platform/clock.ts';
import type { DirectoryEntry, Disk, DiskFile, DiskLock, OpenMode } from '../platform/disk.ts';
import { Lifetime, never } from '../sim/lifetime.ts';

const NO_TIMER: Timer = { cancel: () => undefined };

export interface IncarnationOptions {
  readonly clock?: Clock;
  readonly syncDelayMs?: () => number;
}

export class Incarnation {
  readonly lifetime = new Lifetime();
  readonly clock: Clock;
  /** Resolves when this incarnation ends. The broker's own promises never settle after that. */
  readonly over: Promise<void>;
  private readonly timers = new Set<Timer>();
  private readonly files = new Set<DiskFile>();
  private readonly inFlight = new Set<Promise<unknown>>();
  private readonly syncDelayMs: () => number;
  private readonly ending = Promise.withResolvers<void>();

  /**
   * `syncDelayMs` is called before each sync or write-through write, and returns the delay to add.
   */
  constructor({ clock: real = new NodeClock(), syncDelayMs = () => 0 }: IncarnationOptions = {}) {
    this.over = this.ending.promise;
    this.syncDelayMs = syncDelayMs;
    this.clock = {
      now: () => real.now(),
      monotonic: () => real.monotonic(),
      setTimer: (delayMs, fire) => this.setTimer(real, delayMs, fire),
    };
  }

  get isOver(): boolean {
    return this.lifetime.isOver;
  }

  /**
   * The broker stops running as soon as this is called. The promise resolves when all its files are
   * closed.
   */
  async end(): Promise<void> {
    this.lifetime.end();
    this.ending.resolve();
    for (const timer of this.timers) timer.cancel();
    this.timers.clear();
    await Promise.allSettled(this.inFlight);
    await Promise.allSettled([...this.files].map((file) => file.close()));
    this.files.clear();
  }

  disk(disk: Disk): Disk {
    return {
      makeDirectory: (path) => this.run<void>(() => disk.makeDirectory(path)),
      list: (path) => this.run<DirectoryEntry[]>(() => disk.list(path)),
      open: (path, mode) => this.run(async () => this.file(await disk.open(path, mode), mode)),
      rename: (from, to) => this.run<void>(() => disk.rename(from, to)),
      remove: (path) => this.run<void>(() => disk.remove(path)),
      removeDirectory: (path) => this.run<void>(() => disk.removeDirectory(path)),
      syncDirectory: (path) => this.sync(() => disk.syncDirectory(path)),
      freeBytes: (path) => this.run<number | undefined>(() => disk.freeBytes(path)),
      lock: (path) => this.run<DiskLock>(() => disk.lock(path)),
    };
  }

  private file(file: DiskFile, mode: OpenMode): DiskFile {
    this.files.add(file);
    return {
      size: () => this.run(() => file.size()),
      read: (position, length) => this.run(() => file.read(position, length)),
      write: (position, chunks) =>
        mode === 'write-through'
          ? this.sync(() => file.write(position, chunks))
          : this.run(() => file.write(position, chunks)),
      sync: () => this.sync(() => file.sync()),
      truncate: (size) => this.run(() => file.truncate(size)),
      close: () =>
        this.run(async () => {
          await file.close();
          this.files.delete(file);
        }),
    };
  }

  /**
   * Runs a sync after the injected delay. The delay comes first, so a power failure during it loses
   * the unsynced data.
   */
  private async sync(operation: () => Promise<void>): Promise<void> {
    const delayMs = this.syncDelayMs();
    if (delayMs > 0) await sleep(this.clock, delayMs);
    await this.run(operation);
  }

  /**
   * Runs a disk operation. If the broker is killed in the meantime, the operation still completes,
   * as it would in a real kernel, but the returned promise never settles.
   */
  private run<T>(operation: () => Promise<T>): Promise<T> {
    if (this.isOver) return never();
    const running = operation();
    this.inFlight.add(running);
    return new Promise<T>((resolve, reject) => {
      const settled = (settle: () => void): void => {
        this.inFlight.delete(running);
        if (!this.isOver) settle();
      };
      running.then(
        (result) => settled(() => resolve(result)),
        (error: unknown) => settled(() => reject(error)),
      );
    });
  }

  private setTimer(real: Clock, delayMs: number, fire: () => void): Timer {
    if (this.isOver) return NO_TIMER;
    const timer = real.setTimer(delayMs, () => {
      this.timers.delete(timer);
      fire();
    });
    this.timers.add(timer);
    return {
      cancel: () => {
        timer.cancel();
        this.timers.delete(timer);
      },
    };
  }
}
