/**
 * A process in another container or on another machine cannot be looked up by its pid. So each
 * process that holds or wants a lock touches its own file every second, as a heartbeat that the
 * others can see.
 */
import { existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { isGone, isLongBefore, lastTouch, touch } from './file-age.ts';

const BEAT_MS = 1000;
/** A process that misses this many heartbeats is considered dead. */
const ROUNDS = 5;
/**
 * A lock file that has not been touched for this long is considered abandoned, so there is no need
 * to watch it for heartbeats.
 */
export const SILENT_MS = 10_000;

export interface Watched {
  readonly path: string;
  /**
   * True if the file's owner might be on this machine: it has the same boot id as this process, or
   * neither has a boot id.
   *
   * Such a file counts as abandoned only if it is old by both the wall clock and the machine's
   * uptime. The wall clock alone is not reliable, because it can jump.
   */
  readonly isSameMachine: boolean;
}

export interface HeartbeatTimes {
  readonly beatMs?: number | undefined;
  readonly silentMs?: number | undefined;
}

/**
 * Called when this process finds that its lock file has been removed.
 *
 * `wasStopped` is true if this process has just resumed from a suspension so long that other
 * processes considered it dead. Another process might hold the lock by then, so the callback is
 * called synchronously, before this process writes anything else.
 */
export type WhenGone = (wasStopped: boolean) => Promise<void>;

export class LockHeartbeat {
  private readonly path: string;
  private readonly beatMs: number;
  private readonly silentMs: number;
  private readonly whenGone: WhenGone;
  private readonly timer: NodeJS.Timeout;
  private lastMs = performance.now();
  private isBusy = false;
  private hasEnded = false;

  constructor(
    path: string,
    whenGone: WhenGone,
    { beatMs = BEAT_MS, silentMs = SILENT_MS }: HeartbeatTimes = {},
  ) {
    this.path = path;
    this.whenGone = whenGone;
    this.beatMs = beatMs;
    this.silentMs = silentMs;
    this.timer = setInterval(() => this.beat(), beatMs).unref();
  }

  end(): void {
    this.hasEnded = true;
    clearInterval(this.timer);
  }

  /**
   * Sends a heartbeat immediately if this process has been suspended. Another process may have
   * taken the lock in the meantime, and the heartbeat detects that. Waiting for the heartbeat timer
   * is not enough, because other timers and callbacks may run before it.
   */
  catchUp(): void {
    if (!this.hasEnded && this.wasStopped(performance.now())) this.beat();
  }

  /** Sends a heartbeat. Returns false if the file is gone. */
  async give(): Promise<boolean> {
    try {
      await touch(this.path);
      return true;
    } catch (error) {
      // Only a missing file makes this return false. Any other error is a disk problem and is
      // ignored here, because other writes will run into it as well.
      return !isGone(error);
    }
  }

  /**
   * Returns the first of these lock files whose owner is still sending heartbeats. Any change to a
   * file's timestamp counts as a heartbeat, even a backward one, because clocks can jump.
   *
   * The timeout is measured in this process's own heartbeats, and not in seconds. A slow disk or a
   * sleeping machine delays all heartbeats alike, so it does not make a live owner look dead.
   */
  async findLiving(files: readonly Watched[]): Promise<string | undefined> {
    const paths = await this.withoutSilent(files);
    const before = await Promise.all(paths.map(touchedAtMs));
    for (let round = 0; round < ROUNDS && paths.length > 0; round += 1) {
      await sleep(this.beatMs);
      await this.give();
      const now = await Promise.all(paths.map(touchedAtMs));
      const living = now.findIndex((ms, at) => ms !== undefined && ms !== before[at]);
      if (living >= 0) return paths[living];
      if (now.every((ms) => ms === undefined)) return undefined;
    }
    return undefined;
  }

  private async withoutSilent(files: readonly Watched[]): Promise<readonly string[]> {
    if (files.length === 0) return [];
    await this.give();
    const now = await lastTouch(this.path);
    const left: string[] = [];
    for (const { path, isSameMachine } of files) {
      const last = await lastTouch(path);
      if (last === undefined) continue;
      const limits = { ms: this.silentMs, isSameMachine };
      if (now === undefined || !isLongBefore(last, now, limits)) left.push(path);
    }
    return left;
  }

  private wasStopped(nowMs: number): boolean {
    return nowMs - this.lastMs > (ROUNDS - 1) * this.beatMs;
  }

  private beat(): void {
    const nowMs = performance.now();
    const wasStopped = this.wasStopped(nowMs);
    this.lastMs = nowMs;
    if (wasStopped && !existsSync(this.path)) {
      void this.whenGone(true);
      return;
    }
    if (this.isBusy) return;
    this.isBusy = true;
    void this.touchOrReport().finally(() => (this.isBusy = false));
  }

  private async touchOrReport(): Promise<void> {
    if ((await this.give()) || this.hasEnded) return;
    await this.whenGone(false);
  }
}

async function touchedAtMs(path: string): Promise<number | undefined> {
  return (await lastTouch(path))?.mtimeMs;
}
