import { crc32c } from '../base/crc32c.ts';
import { invariant } from '../base/invariant.ts';
import type { Clock } from '../platform/clock.ts';
import {
  DiskFault,
  type DirectoryEntry,
  type Disk,
  type DiskFaultKind,
  type DiskFile,
  type DiskLock,
  type OpenMode,
} from '../platform/disk.ts';
import { retryWhileInUse } from '../platform/file-in-use.ts';
import { DISK_LATENCY, DiskEngine, type DiskLatency, type OperationRecord } from './disk-engine.ts';
import type { DiskOperation } from './disk-faults.ts';
import { DiskCapacity } from './disk-capacity.ts';
import { DirectoryNode, FileNode, type PowerCut, type TreeNode } from './disk-tree.ts';
import { never } from './lifetime.ts';
import { SimFile } from './sim-file.ts';
import { SimRandom } from './sim-random.ts';
import type { Timeline } from './timeline.ts';
import { checkRename, FileInUse } from './file-in-use.ts';

export interface SimDiskOptions {
  /**
   * The random seed that determines the disk's latencies and which unsynced data survives a crash.
   */
  readonly seed?: number;
  readonly name?: string;
  /**
   * The latency of disk operations. With `none`, which is the default if there is no `timeline`,
   * every operation takes effect synchronously.
   */
  readonly latency?: DiskLatency | 'none';
  readonly timeline?: Timeline;
}

/**
 * An in-memory disk that loses unsynced data in a crash, as real disks do (see
 * disk-tree.ts). It can be used on its own, or in a Simulation, which adds
 * latency.
 *
 * After a crash, operations on files that were open never complete. So crash the disk only while no
 * code is using it, such as between two simulation events. To see the effect of a crash without
 * disturbing running code, use `clone`.
 */
export class SimDisk implements Disk {
  /**
   * If true, files created from now on remember the previous content of each sector
   * (FileNode.staleSector), so that the loss of a synced write can be simulated.
   */
  keepsStaleSectors = false;
  /**
   * If set, the disk simulates Windows, which rejects some renames and deletions while a file is
   * open (file-in-use.ts). If `retryClock` is given, a rejected operation is
   * retried, as NodeDisk does on Windows. Otherwise it fails immediately.
   */
  windows: { readonly retryClock?: Pick<Clock, 'setTimer'> } | undefined;
  private root = new DirectoryNode();
  private syncs = 0;
  private readonly locks = new Set<string>();
  /** Maps each open file to its node in the in-memory file tree. */
  private readonly openFiles = new Map<SimFile, TreeNode>();
  private readonly listeners = new Set<(record: OperationRecord) => void>();
  private readonly random: SimRandom;
  /**
   * Generates the seeds for `clone`. It is separate from `random`, so that cloning the disk to
   * inspect its state after a crash does not change the rest of the simulation run.
   */
  private readonly cloneSeeds: SimRandom;
  private readonly engine: DiskEngine;
  private readonly capacity = new DiskCapacity();

  constructor(options: SimDiskOptions = {}) {
    this.random = new SimRandom(options.seed ?? 0, `disk/${options.name ?? ''}`);
    this.cloneSeeds = new SimRandom(options.seed ?? 0, `disk-clones/${options.name ?? ''}`);
    const latency = options.latency ?? (options.timeline === undefined ? 'none' : DISK_LATENCY);
    this.engine = new DiskEngine({
      random: this.random,
      timeline: latency === 'none' ? undefined : options.timeline,
      latency: latency === 'none' ? DISK_LATENCY : latency,
      report: (record) => {
        if (record.operation === 'sync' || record.operation === 'syncDirectory') this.syncs += 1;
        for (const listener of this.listeners) listener(record);
      },
    });
  }

  /**
   * True while the disk has no free space. Operations that need space then fail with `no-space`.
   * Setting this to true sets the free space to zero, although removing or truncating files frees
   * space again. Setting it to false makes the space unlimited.
   */
  get isFull(): boolean {
    return this.capacity.free === 0;
  }

  set isFull(isFull: boolean) {
    this.capacity.free = isFull ? 0 : Number.POSITIVE_INFINITY;
  }

  /** From now on, only this many more bytes fit on the disk. */
  limitFreeBytes(bytes: number): void {
    this.capacity.free = bytes;
  }

  makeDirectory(path: string): Promise<void> {
    return this.change('makeDirectory', path, () => {
      let directory = this.root;
      for (const part of partsOf(path)) {
        const node = directory.get(part) ?? this.addTo(directory, part, new DirectoryNode(), path);
        if (node.kind !== 'directory') throw new DiskFault('io', path, `${path}: a file is there`);
        directory = node;
      }
    });
  }

  list(path: string): Promise<DirectoryEntry[]> {
    const effect = (): DirectoryEntry[] =>
      this.directoryAt(path)
        .list()
        .map(([name, node]) => ({ name, kind: node.kind }));
    return this.engine.run({ operation: 'list', path, isChange: false, effect });
  }

  open(path: string, mode: OpenMode): Promise<DiskFile> {
    const isChange = mode !== 'read' && this.find(path) === undefined;
    const effect = (): DiskFile => {
      const [directory, name] = this.parentOf(path);
      let node = directory.get(name);
      if (node === undefined && mode === 'read') throw notFound(path);
      node ??= this.addTo(directory, name, new FileNode(this), path);
      if (node.kind !== 'file') throw new DiskFault('io', path, `${path} is a directory`);
      const file: SimFile = new SimFile({
        engine: this.engine,
        node,
        path,
        isWritable: mode !== 'read',
        isWriteThrough: mode === 'write-through',
        random: this.random,
        capacity: this.capacity,
        closed: () => this.openFiles.delete(file),
      });
      this.openFiles.set(file, node);
      return file;
    };
    return this.engine.run({ operation: 'open', path, isChange, effect });
  }

  rename(from: string, to: string): Promise<void> {
    return this.changeName('rename', from, () => {
      const [directory, was] = this.parentOf(from);
      const [target, name] = this.parentOf(to);
      invariant(directory === target, 'a rename stays in its directory');
      const node = directory.get(was);
      if (node === undefined) throw notFound(from);
      const replaced = directory.get(name);
      if (replaced !== undefined && (replaced.kind !== node.kind || isFilledDirectory(replaced))) {
        throw new DiskFault('io', to, `${to} cannot be replaced`);
      }
      if (this.windows !== undefined) {
        checkRename({ path: from, node }, { path: to, node: replaced }, this.openNodes());
      }
      if (replaced !== undefined && replaced !== node) this.giveBack(replaced);
      directory.rename(was, name);
    });
  }

  remove(path: string): Promise<void> {
    return this.changeName('remove', path, () => {
      const [directory, name] = this.parentOf(path);
      const node = directory.get(name);
      if (node === undefined) throw notFound(path);
      if (node.kind !== 'file') throw new DiskFault('io', path, `${path} is a directory`);
      if (this.windows !== undefined && this.openNodes().has(node)) throw new FileInUse(path);
      this.giveBack(node);
      directory.remove(name);
    });
  }

  removeDirectory(path: string): Promise<void> {
    return this.change('removeDirectory', path, () => {
      if (isFilledDirectory(this.directoryAt(path))) {
        throw new DiskFault('io', path, `${path} is not empty`);
      }
      const [directory, name] = this.parentOf(path);
      this.capacity.giveName();
      directory.remove(name);
    });
  }

  syncDirectory(path: string): Promise<void> {
    return this.change('syncDirectory', path, () => this.directoryAt(path).sync());
  }

  freeBytes(): Promise<number | undefined> {
    return Promise.resolve(this.capacity.free);
  }

  lock(path: string): Promise<DiskLock> {
    const effect = (): DiskLock => {
      const [directory, name] = this.parentOf(path);
      if (directory.get(name) === undefined) {
        this.addTo(directory, name, new DirectoryNode(), path);
      }
      if (this.locks.has(path)) throw new DiskFault('locked', path, `${path} is locked`);
      this.locks.add(path);
      const { lifetime } = this.engine;
      return {
        release: () => {
          if (!lifetime.isOver) this.locks.delete(path);
          return Promise.resolve();
        },
      };
    };
    return this.engine.run({ operation: 'lock', path, isChange: false, effect });
  }

  /**
   * The listener is called after each operation that changes the disk, including failed ones,
   * before the caller is notified.
   */
  onOperation(listener: (record: OperationRecord) => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  /**
   * Simulates a crash. After a `process` crash, the page cache survives. For a `power` failure,
   * `cut` determines what survives (see PowerCut).
   */
  crash(kind: 'process' | 'power', cut: PowerCut = {}): void {
    this.engine.kill();
    this.syncs += 1;
    this.locks.clear();
    this.openFiles.clear();
    if (kind === 'power') {
      const bytesBefore = bytesIn(this.root);
      this.root.powerCut({ data: 'torn', entries: 'mixed', sectorBytes: 512, ...cut }, this.random);
      // Data lost in the power failure no longer takes up space.
      this.capacity.give(Math.max(0, bytesBefore - bytesIn(this.root)));
    }
  }

  /**
   * Returns an independent disk that holds what a crash at this moment would leave. Different seeds
   * tear writes differently.
   */
  clone(kind: 'process' | 'power', options: PowerCut & { readonly seed?: number } = {}): SimDisk {
    const { seed = this.cloneSeeds.uint32(), ...cut } = options;
    const copy = new SimDisk({ seed, name: 'clone' });
    copy.root = this.root.clone();
    copy.windows = this.windows;
    copy.crash(kind, cut);
    return copy;
  }

  /**
   * Makes the next `operation` on a path that contains `pathPart` fail. If `nth` is 3, for example,
   * the third matching operation fails instead.
   */
  failNext(operation: DiskOperation, pathPart: string, kind: DiskFaultKind, nth = 1): void {
    invariant(nth >= 1, 'the next one is number 1');
    this.engine.faults.add({ operation, pathPart, kind, passes: nth - 1, isLasting: false });
  }

  /** Makes every matching operation fail until `clearFaults` is called. */
  failAll(operation: DiskOperation, pathPart: string, kind: DiskFaultKind): void {
    this.engine.faults.add({ operation, pathPart, kind, passes: 0, isLasting: true });
  }

  clearFaults(): void {
    this.engine.faults.clear();
    this.engine.slowUs = undefined;
  }

  /**
   * The extra time that each sync takes. It only works if the disk has a simulated clock (the
   * `timeline` option).
   */
  get syncDelayMs(): number {
    return this.engine.syncDelayUs / 1000;
  }

  set syncDelayMs(ms: number) {
    this.engine.syncDelayUs = Math.ceil(ms * 1000);
  }

  /** Limits the rate of writes, which then wait for each other. Undefined lifts the limit. */
  limitWrites(bytesPerSecond: number | undefined): void {
    this.engine.bytesPerSecondMax = bytesPerSecond;
  }

  /**
   * Slows every operation down by a random time in this range (ms). Undefined ends the slowdown.
   */
  slowDown(range: readonly [number, number] | undefined): void {
    this.engine.slowUs = range && [Math.ceil(range[0] * 1000), Math.ceil(range[1] * 1000)];
  }

  /**
   * Holds back completion callbacks until `resume` is called. The disk operations themselves keep
   * running.
   */
  suspend(): void {
    this.engine.lifetime.suspend();
  }

  /** Ends a suspension. Returns the completion callbacks that were held back during it. */
  resume(): readonly (() => void)[] {
    return this.engine.lifetime.resume();
  }

  /** No operation completes for this long. Stalled operations then continue normally. */
  stall(ms: number): void {
    this.engine.stall(Math.ceil(ms * 1000));
  }

  /**
   * Flips bits of one byte, as a bad sector does. Readers see the change immediately, and it
   * survives any crash.
   */
  corrupt(path: string, position: number, mask = 1): void {
    const node = this.fileAt(path);
    invariant(node !== undefined, 'what is corrupted is a file');
    node.flipBits(position, mask);
  }

  /**
   * Simulates a disk failure that loses a whole directory. Call it only after a power cut, while no
   * process is using the disk.
   */
  loseDirectory(path: string): void {
    const [parent, name] = this.parentOf(path);
    parent.remove(name);
    parent.sync();
    this.syncs += 1;
  }

  /** Changes whenever `syncedFiles` may have changed. */
  get syncedVersion(): number {
    return this.syncs;
  }

  /**
   * The files of a directory as a power cut at this moment would leave them, assuming that
   * everything unsynced is lost.
   */
  syncedFiles(path: string): ReadonlyMap<string, FileNode> {
    let node: TreeNode | undefined = this.root;
    for (const part of partsOf(path)) {
      node = node?.kind === 'directory' ? node.durableEntries.get(part) : undefined;
    }
    return node?.kind === 'directory' ? node.durableFiles : NO_FILES;
  }

  /** Returns the file's current state as a running program sees it, including unsynced writes. */
  fileAt(path: string): FileNode | undefined {
    const node = this.find(path);
    return node?.kind === 'file' ? node : undefined;
  }

  /**
   * Describes the disk for test failure messages, with one line per file: its path, its length, and
   * how many of its bytes are durable.
   */
  describe(): string[] {
    return describeTree(this.root, '');
  }

  /**
   * Returns a string that is equal for two disks with the same visible directories and file
   * contents.
   */
  fingerprint(): string {
    return fingerprintOf(this.root, '');
  }

  private change(operation: DiskOperation, path: string, effect: () => void): Promise<void> {
    return this.engine.run({ operation, path, isChange: true, effect });
  }

  private changeName(operation: DiskOperation, path: string, effect: () => void): Promise<void> {
    const clock = this.windows?.retryClock;
    if (clock === undefined) return this.change(operation, path, effect);
    const { lifetime } = this.engine;
    return retryWhileInUse(
      clock,
      (error) => error instanceof FileInUse,
      () => (lifetime.isOver ? never() : this.change(operation, path, effect)),
    );
  }

  private openNodes(): Set<TreeNode> {
    return new Set(this.openFiles.values());
  }

  private addTo<T extends TreeNode>(
    directory: DirectoryNode,
    name: string,
    node: T,
    path: string,
  ): T {
    if (!this.capacity.takeName()) {
      throw new DiskFault('no-space', path, 'the simulated disk is full');
    }
    directory.add(name, node);
    return node;
  }

  /**
   * Frees the disk space of a deleted or replaced file immediately, even if the file is still open.
   */
  private giveBack(node: TreeNode): void {
    this.capacity.giveName();
    if (node.kind === 'file') this.capacity.give(node.size);
  }

  private find(path: string): TreeNode | undefined {
    let node: TreeNode | undefined = this.root;
    for (const part of partsOf(path)) {
      node = node?.kind === 'directory' ? node.get(part) : undefined;
    }
    return node;
  }

  private directoryAt(path: string): DirectoryNode {
    const node = this.find(path);
    if (node?.kind !== 'directory') throw notFound(path);
    return node;
  }

  private parentOf(path: string): [DirectoryNode, string] {
    const parts = partsOf(path);
    const name = parts.pop();
    invariant(name !== undefined, 'the root directory has no parent');
    return [this.directoryAt(`/${parts.join('/')}`), name];
  }
}

const NO_FILES: ReadonlyMap<string, FileNode> = new Map();

function partsOf(path: string): string[] {
  invariant(path.startsWith('/'), 'a path is absolute');
  const parts = path.split('/').filter((part) => part !== '');
  invariant(!parts.includes('.') && !parts.includes('..'), 'a path has no "." and no ".."');
  return parts;
}

function notFound(path: string): DiskFault {
  return new DiskFault('not-found', path, `${path} does not exist`);
}

function isFilledDirectory(node: TreeNode): boolean {
  return node.kind === 'directory' && node.size > 0;
}

function bytesIn(node: TreeNode): number {
  if (node.kind === 'file') return node.size;
  return node.list().reduce((sum, [, child]) => sum + bytesIn(child), 0);
}

function describeTree(directory: DirectoryNode, path: string): string[] {
  return directory.list().flatMap(([name, node]) => {
    const own = `${path}/${name}`;
    if (node.kind === 'directory') return [`${own}/`, ...describeTree(node, own)];
    return [`${own} ${node.size} bytes, ${node.durableSize} durable`];
  });
}

function fingerprintOf(directory: DirectoryNode, path: string): string {
  let text = '';
  for (const [name, node] of directory.list()) {
    const own = `${path}/${name}`;
    if (node.kind === 'directory') text += `${own}/\n${fingerprintOf(node, own)}`;
    else text += `${own} ${node.size} ${crc32c(node.read(0, node.size))}\n`;
  }
  return text;
}
