/**
 * A process in another container or on another machine cannot be looked up by its pid. So whoever holds a lock, or wants
 * it, touches a file of its own every second, and others can see whether it does.
 */
import { existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { isGone, isLongBefore, lastTouch, touch } from './last-touch.ts';

const BEAT_MS = 1000;
/** Whoever is late by so many signs counts as dead. */
const ROUNDS = 5;
/** Nobody touches a file that is as old as that, so it need not be watched. */
export const SILENT_MS = 10_000;

export interface Watched {
  readonly path: string;
  /** Whether its owner can be a process of this machine. If that has restarted since, it cannot. */
  readonly isSameMachine: boolean;
}

export interface SignTimes {
  readonly beatMs?: number | undefined;
  readonly silentMs?: number | undefined;
}

/**
 * What happens when somebody has removed the file. `wasStopped`: this process did not run for so long that others took it
 * for dead. Then it is called before anything else can be written.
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
    { beatMs = BEAT_MS, silentMs = SILENT_MS }: SignTimes = {},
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

  /** After a pause, other timers and callbacks may run before the next sign is due. This gives it now. */
  catchUp(): void {
    if (!this.hasEnded && this.wasStopped(performance.now())) this.beat();
  }

  /** Gives false when the file is gone. */
  async give(): Promise<boolean> {
    try {
      await touch(this.path);
      return true;
    } catch (error) {
      // Any other fault is one of the disk, which whoever writes to it will meet too.
      return !isGone(error);
    }
  }

  /**
   * Gives the first of these files whose owner gives signs. Clocks may jump, so any change is one. Time is counted in
   * signs that this process gives meanwhile: a slow disk or a machine that sleeps makes all of them late.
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
    void this.giveOrTell().finally(() => (this.isBusy = false));
  }

  private async giveOrTell(): Promise<void> {
    if ((await this.give()) || this.hasEnded) return;
    await this.whenGone(false);
  }
}

async function touchedAtMs(path: string): Promise<number | undefined> {
  return (await lastTouch(path))?.mtimeMs;
}
