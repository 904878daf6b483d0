/**
 * An object store in a directory, for brokers on one machine. An object is written to a temporary
 * file and then renamed. Conditional writes hold a lock that works across processes.
 */
import { createHash, randomUUID } from 'node:crypto';
import { mkdir, open, readdir, readFile, rename, rm, rmdir, stat } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { messageOf } from '../../base/error-message.ts';
import { sleep, withTimeout } from '../../platform/timers.ts';
import { DiskFault, type DiskLock } from '../../platform/disk.ts';
import {
  ObjectStoreError,
  StoreMisconfigured,
  type ByteRange,
  type ObjectStore,
  type PutCondition,
  type StoredObject,
} from '../../platform/object-store.ts';
import { NodeClock } from '../node-clock.ts';
import { NodeDisk } from '../node-disk.ts';

const TIMEOUT_MS = 60_000;
const PAGE_KEYS = 1000;
/**
 * The names of the temporary directory and the lock. They start with a dot, because object listings
 * skip such names.
 */
const TEMPORARY = '.tmp';
/** The directory may also hold a user's own files. */
const TEMPORARY_NAME = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/;
const LOCK = '.lock';
/** A temporary file older than this is assumed to be left over from a crash, and is deleted. */
const ABANDONED_MS = 3_600_000;
const MISCONFIGURED_CODES: ReadonlySet<unknown> = new Set(['EACCES', 'EPERM', 'EROFS', 'ENOTDIR']);

export class DirectoryStore implements ObjectStore {
  readonly url: string;
  private readonly root: string;
  private readonly disk = new NodeDisk();
  private readonly clock = new NodeClock();
  private queue: Promise<unknown> = Promise.resolve();
  private isPrepared = false;
  private isClosed = false;

  constructor(root: string) {
    this.root = resolve(root);
    this.url = pathToFileURL(this.root).href;
  }

  get(key: string, range?: ByteRange): Promise<StoredObject | undefined> {
    return this.enqueue(() => this.read(key, range));
  }

  put(
    key: string,
    chunks: readonly Uint8Array[],
    condition?: PutCondition,
  ): Promise<string | undefined> {
    return this.enqueue(async () => {
      await this.prepare();
      const temporary = join(this.root, TEMPORARY, randomUUID());
      let lock: DiskLock | undefined;
      try {
        await writeSynced(temporary, chunks);
        if (condition !== undefined) {
          lock = await this.lock();
          const expected = condition === 'if-absent' ? undefined : condition.ifMatch;
          if ((await this.read(key))?.etag !== expected) return undefined;
        }
        await this.install(temporary, join(this.root, key));
        return etagOf(chunks);
      } finally {
        await lock?.release();
        await rm(temporary, { force: true });
      }
    });
  }

  list(prefix: string, after = ''): Promise<readonly string[]> {
    return this.enqueue(async () => {
      const keys: string[] = [];
      await this.collect(prefix, after, keys);
      return keys;
    });
  }

  delete(key: string): Promise<void> {
    return this.enqueue(async () => {
      await rm(join(this.root, key), { force: true });
      // Removes the directories that became empty. The first one that is not empty ends the loop.
      for (let folder = dirname(key); folder !== '.'; folder = dirname(folder)) {
        if ((await rmdir(join(this.root, folder)).catch(() => 'kept')) === 'kept') break;
      }
    });
  }

  close(): void {
    this.isClosed = true;
  }

  /**
   * Runs one operation at a time, so that the other threads of Node's pool stay available for log
   * syncs.
   */
  private enqueue<T>(operation: () => Promise<T>): Promise<T> {
    let hasTimedOut = false;
    const done = this.queue.then(() => {
      if (this.isClosed || hasTimedOut) throw new Error('the store is closed');
      return operation();
    });
    this.queue = done.catch(() => undefined);
    return withTimeout(this.clock, TIMEOUT_MS, done, () => {
      hasTimedOut = true;
      throw new Error(`a file operation timed out after ${TIMEOUT_MS} ms`);
    }).catch((error: unknown) => {
      const isPermanent = MISCONFIGURED_CODES.has((error as NodeJS.ErrnoException).code);
      throw new (isPermanent ? StoreMisconfigured : ObjectStoreError)(messageOf(error));
    });
  }

  private async prepare(): Promise<void> {
    const folder = join(this.root, TEMPORARY);
    // Only the owner may access the directory, because the archive contains password hashes.
    await mkdir(folder, { recursive: true, mode: 0o700 });
    if (this.isPrepared) return;
    this.isPrepared = true;
    for (const name of await readdir(folder)) {
      if (!TEMPORARY_NAME.test(name)) continue;
      const file = await stat(join(folder, name)).catch(unlessMissing);
      if (file?.isFile() === true && Date.now() - file.mtimeMs > ABANDONED_MS) {
        await rm(join(folder, name), { force: true });
      }
    }
  }

  private async read(key: string, range?: ByteRange): Promise<StoredObject | undefined> {
    const path = join(this.root, key);
    if (range === undefined) {
      const bytes = await readFile(path).catch(unlessMissing);
      if (bytes === undefined) return undefined;
      const plain = new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length);
      return { bytes: plain, etag: etagOf([bytes]) };
    }
    const file = await open(path, 'r').catch(unlessMissing);
    if (file === undefined) return undefined;
    try {
      const bytes = new Uint8Array(range.length);
      const { bytesRead } = await file.read(bytes, 0, range.length, range.start);
      return { bytes: bytes.subarray(0, bytesRead), etag: '' };
    } finally {
      await file.close();
    }
  }

  private async install(temporary: string, path: string): Promise<void> {
    const created = await mkdir(dirname(path), { recursive: true, mode: 0o700 });
    await rename(temporary, path);
    const topmost = dirname(created ?? path);
    for (let folder = dirname(path); ; folder = dirname(folder)) {
      await this.disk.syncDirectory(folder);
      if (folder.length <= topmost.length) return;
    }
  }

  private async lock(): Promise<DiskLock> {
    const deadlineMs = this.clock.monotonic() + TIMEOUT_MS;
    for (;;) {
      try {
        return await this.disk.lock(join(this.root, LOCK));
      } catch (error) {
        const isHeld = error instanceof DiskFault && error.kind === 'locked';
        if (!isHeld || this.isClosed || this.clock.monotonic() > deadlineMs) throw error;
      }
      await sleep(this.clock, 2 + Math.random() * 30);
    }
  }

  private async collect(folder: string, after: string, keys: string[]): Promise<void> {
    const path = join(this.root, folder);
    const entries = (await readdir(path, { withFileTypes: true }).catch(unlessMissing)) ?? [];
    const children = entries
      .filter(({ name }) => !name.startsWith('.'))
      .map((entry) => `${folder}${entry.name}${entry.isDirectory() ? '/' : ''}`);
    for (const child of children.toSorted()) {
      if (keys.length >= PAGE_KEYS) return;
      if (!child.endsWith('/')) {
        if (child > after) keys.push(child);
      } else if (child > after || after.startsWith(child)) await this.collect(child, after, keys);
    }
  }
}

async function writeSynced(path: string, chunks: readonly Uint8Array[]): Promise<void> {
  const file = await open(path, 'wx', 0o600);
  try {
    // Join the chunks and write them in one call, because an object can consist of thousands of
    // chunks.
    await file.appendFile(Buffer.concat(chunks));
    await file.sync();
  } finally {
    await file.close();
  }
}

function etagOf(chunks: readonly Uint8Array[]): string {
  const hash = createHash('sha256');
  for (const chunk of chunks) hash.update(chunk);
  return hash.digest('hex');
}

function unlessMissing(error: unknown): undefined {
  if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
  throw error;
}
