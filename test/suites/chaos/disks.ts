/** One disk per broker, which can fill up, hang, or lose power. Requires root. */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, rmSync, statfsSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { LoopDisk } from '../../support/loop-disk.ts';

const STOPPED_MS_MAX = 10_000;
const POLL_MS = 5;

export class Disks {
  /**
   * `images` counts the simulated power failures. `losses` counts the ones in which an unsynced
   * file was lost.
   */
  images = 0;
  losses = 0;
  private readonly disks = new Map<number, LoopDisk>();

  constructor(directory: string, nodeIds: readonly number[]) {
    for (const nodeId of nodeIds) this.disks.set(nodeId, new LoopDisk({ root: directory }));
  }

  rootOf(nodeId: number): string {
    return this.at(nodeId).mountPoint;
  }

  /**
   * Fills the broker's disk until about `bytesLeft` bytes are free. Less may be usable if the file
   * system reserves some space for itself.
   */
  fill(nodeId: number, bytesLeft: number): void {
    const { bfree, bsize } = statfsSync(this.rootOf(nodeId));
    const bytes = Math.max(bsize, bfree * bsize - bytesLeft);
    const args = ['-l', String(bytes), this.ballastOf(nodeId)];
    const { status, stderr } = spawnSync('fallocate', args, { encoding: 'utf8' });
    // Running out of space is expected here.
    if (status !== 0 && !stderr.includes('No space left')) throw new Error(stderr);
  }

  /**
   * Frees the space that `fill` took. The deletion is synced, because a later power failure could
   * otherwise bring the ballast file back. The broker's own syncs may not commit it, since they
   * mostly follow writes to preallocated files.
   */
  free(nodeId: number): void {
    rmSync(this.ballastOf(nodeId), { force: true });
    execFileSync('sync', [this.rootOf(nodeId)]);
  }

  /**
   * Blocks all writes for `ms`. A separate process thaws the disk, because this one might itself be
   * blocked on it.
   */
  freeze(nodeId: number, ms: number): void {
    const root = this.rootOf(nodeId);
    const thaw = `sleep ${ms / 1000}; fsfreeze -u "${root}"`;
    spawn('sh', ['-c', thaw], { detached: true, stdio: 'ignore' }).unref();
    execFileSync('fsfreeze', ['-f', root]);
  }

  writeCanary(nodeId: number): void {
    this.at(nodeId).writeCanary();
  }

  /** Copies what the disk would hold after a power failure. The broker must be suspended. */
  copy(nodeId: number): void {
    this.at(nodeId).copy();
  }

  /**
   * Simulates a power failure by replacing the broker's disk with the image that `copy` made. The
   * broker must have been killed first.
   */
  useCopy(nodeId: number): void {
    const disk = this.at(nodeId);
    disk.useCopy();
    this.images += 1;
    if (!disk.hasCanary) this.losses += 1;
  }

  private ballastOf(nodeId: number): string {
    return join(this.rootOf(nodeId), 'ballast');
  }

  private at(nodeId: number): LoopDisk {
    return this.disks.get(nodeId)!;
  }
}

/** Waits until every thread has stopped. A thread in a system call finishes that call first. */
export async function untilStopped(pid: number): Promise<void> {
  const deadlineMs = performance.now() + STOPPED_MS_MAX;
  while (!isStopped(pid)) {
    if (performance.now() > deadlineMs) throw new Error(`Process ${pid} did not pause.`);
    await sleep(POLL_MS);
  }
}

function isStopped(pid: number): boolean {
  const states = readdirSync(`/proc/${pid}/task`).map((thread) => {
    const stat = readFileSync(`/proc/${pid}/task/${thread}/stat`, 'utf8');
    return stat.slice(stat.lastIndexOf(')') + 2, stat.lastIndexOf(')') + 3);
  });
  return states.every((state) => state === 'T' || state === 't');
}
