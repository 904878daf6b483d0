// Goal: a process that was paused for a long time checks that it still holds the directory lock
// before it changes any file.
// Method: the test simulates a pause by advancing the monotonic clock. It then starts a disk
// operation immediately, before any timer can run.
import { mkdirSync, mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { afterEach, beforeEach, expect, it, describe, vi } from 'vitest';
import { NodeDisk } from '../../../src/nodejs/node-disk.ts';
import type { DiskFile, DiskLock } from '../../../src/platform/disk.ts';

let root: string;
let disk: NodeDisk;
let file: DiskFile;
let lock: DiskLock;
let reasons: string[];

const CHANGES: Record<string, () => Promise<unknown>> = {
  write: () => file.write(3, [new Uint8Array(5)]),
  truncate: () => file.truncate(0),
  create: async () => (await disk.open(`${root}/new`, 'write-through')).close(),
  rename: () => disk.rename(`${root}/file`, `${root}/other`),
  remove: () => disk.remove(`${root}/file`),
  makeDirectory: () => disk.makeDirectory(`${root}/new`),
  removeDirectory: () => disk.removeDirectory(`${root}/empty`),
};

function contents(): string[] {
  return readdirSync(root).map((name) => `${name} ${statSync(`${root}/${name}`).size}`);
}

function pause(): void {
  const now = performance.now.bind(performance);
  vi.spyOn(performance, 'now').mockImplementation(() => now() + 60_000);
}

beforeEach(async () => {
  root = mkdtempSync(`${tmpdir()}/flotilla-lost-lock-`);
  mkdirSync(`${root}/empty`);
  reasons = [];
  disk = new NodeDisk();
  lock = await disk.lock(`${root}/lock`, (reason) => void reasons.push(reason));
  file = await disk.open(`${root}/file`, 'write-through');
  await file.write(0, [new Uint8Array(3)]);
});

afterEach(async () => {
  vi.restoreAllMocks();
  await file.close();
  await lock.release();
  rmSync(root, { recursive: true });
});

describe.skipIf(process.platform === 'win32').each(Object.entries(CHANGES))(
  'the disk operation "%s"',
  (_, change) => {
    it('does not start if another process took the directory lock while this one was paused', async () => {
      pause();
      rmSync(`${root}/lock`, { recursive: true });
      const before = contents();
      await expect(change()).rejects.toMatchObject({ kind: 'locked' });
      await expect(change()).rejects.toMatchObject({ kind: 'locked' });
      expect([reasons.length, contents()]).toEqual([1, before]);
    });

    it('succeeds after the process was paused, if no other process has taken the directory lock', async () => {
      pause();
      const before = contents();
      await change();
      expect(reasons).toEqual([]);
      expect(contents()).not.toEqual(before);
    });
  },
);
