/**
 * The file system as Flotilla uses it. Paths are absolute, with "/" between parts. What was written is durable only
 * after `sync` of the file *and*, for a new or renamed file, `syncDirectory` of its directory. A failed sync is never
 * retried, because the kernel marks the lost pages as clean. After a failed sync, stop using the file.
 */
export interface Disk {
  /**
   * Creates a directory and any missing parents, like `mkdir -p`. A new directory is durable only
   * after `syncDirectory` has been called on its parent.
   */
  makeDirectory(path: string): Promise<void>;
  /**
   * Returns the entries sorted, with names rather than paths. A missing directory is a DiskFault of
   * kind not-found.
   */
  list(path: string): Promise<DirectoryEntry[]>;
  /**
   * Opening for writing creates the file if it is missing. A new file is durable after
   * `syncDirectory`.
   */
  open(path: string, mode: OpenMode): Promise<DiskFile>;
  /**
   * Renames a file or directory atomically, and replaces the target if it exists.
   *
   * On Windows, an open file blocks the rename if it is the target or is inside the directory being
   * renamed. The call fails if that file stays open for several seconds.
   */
  rename(from: string, to: string): Promise<void>;
  /**
   * Deletes a file. Handles that are open continue to work, but on Windows the deletion waits for
   * them to be closed, and fails after several seconds.
   */
  remove(path: string): Promise<void>;
  /**
   * Deletes an empty directory. Rejects with a DiskFault of kind `io` if the directory is not
   * empty.
   */
  removeDirectory(path: string): Promise<void>;
  syncDirectory(path: string): Promise<void>;
  /**
   * The space available to this process on the file system of `path`. Undefined if the system does
   * not report it.
   */
  freeBytes(path: string): Promise<number | undefined>;
  /**
   * Takes an exclusive lock that is held until it is released or the process exits. Rejects with a
   * DiskFault of kind locked if it is already held. `path` is a directory used only by the lock,
   * and remains after the release.
   */
  lock(path: string): Promise<DiskLock>;
}

/** `write-through`: each write is durable when it resolves. That costs less than a write and a sync. */
export type OpenMode = 'read' | 'write' | 'write-through';

export interface DirectoryEntry {
  readonly name: string;
  readonly kind: 'file' | 'directory' | 'other';
}

export interface DiskFile {
  size(): Promise<number>;
  /** At most `length` bytes; fewer only at the end of the file. The result belongs to the caller. */
  read(position: number, length: number): Promise<Uint8Array>;
  /** Writes all chunks, in order, from `position` on; it is all written when the promise resolves. The chunks must not change until then. */
  write(position: number, chunks: readonly Uint8Array[]): Promise<void>;
  /** Makes the file's data durable, with fdatasync. */
  sync(): Promise<void>;
  truncate(size: number): Promise<void>;
  /**
   * Waits for pending operations and closes the file. It is safe to call this twice. Any other
   * operation on a closed file fails with a DiskFault of kind `io`.
   */
  close(): Promise<void>;
}

export interface DiskLock {
  release(): Promise<void>;
}

export type DiskFaultKind =
  | 'not-found'
  | 'no-space'
  | 'not-permitted'
  | 'too-many-files'
  | 'locked'
  | 'io';

export class DiskFault extends Error {
  override readonly name = 'DiskFault';

  readonly kind: DiskFaultKind;
  readonly path: string;
  /** With `locked`: the pid of the holder, if it may be another program that has reused it. */
  declare doubtfulPid?: number;

  constructor(kind: DiskFaultKind, path: string, message: string) {
    super(message);
    this.kind = kind;
    this.path = path;
  }
}
