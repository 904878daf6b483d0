/**
 * The files and directories of a simulated disk. Each has a durable state and a list of unsynced
 * changes. Programs see all changes, but a power cut can lose the unsynced ones:
 *
 * - An unsynced write can lose any of its sectors. It can also extend the file with zeros and store
 * no data.
 * - If an unsynced truncation is lost, all later writes to that file are lost too, because a real
 * file system journals truncations.
 * - If the creation, rename or deletion of a file is lost, all later renames or deletions of that
 * file are lost too. So a file never ends up with two names. Other files are not affected.
 */
import { GrowableBytes } from './growable-bytes.ts';
import type { SimRandom } from './sim-random.ts';

export const SECTOR_BYTES = 512;

export interface PowerCut {
  /**
   * What happens to unsynced bytes. With 'synced', all of them are lost. With 'written', all of
   * them survive. With 'torn' (the default), a random subset of the sectors survives.
   */
  readonly data?: 'synced' | 'written' | 'torn';
  /**
   * What happens to unsynced directory entries. With 'synced', all of them are lost. With 'made',
   * all of them survive. With 'mixed' (the default), a random subset survives.
   */
  readonly entries?: 'synced' | 'made' | 'mixed';
  /**
   * The size of the units in which an unsynced write survives or is lost. The default is a 512-byte
   * sector. Use 4096 to simulate a file system that writes whole pages.
   */
  readonly sectorBytes?: 512 | 4096;
}

type FileChange =
  | { readonly kind: 'write'; readonly id: number; readonly at: number; readonly bytes: Uint8Array }
  | { readonly kind: 'resize'; readonly id: number; readonly size: number };

/**
 * Summarizes the synced content of a file, so that a caller can tell later whether it has changed.
 * `rewrites` counts how often synced data was overwritten or truncated. Appends change only `size`.
 */
export interface DurableImage {
  readonly size: number;
  readonly rewrites: number;
}

export class FileNode {
  readonly kind = 'file';
  private content = new GrowableBytes();
  private durable = new GrowableBytes();
  private unsynced: FileChange[] = [];
  private lastChangeId = 0;
  /**
   * Each time that synced data is overwritten or truncated, the position of the first affected byte
   * is added to this list.
   */
  private readonly durableRewrites: number[] = [];
  /**
   * The previous content of each sector, from before its latest synced write. To simulate a disk
   * that loses a synced write, the simulator puts this content back.
   */
  private readonly stale: Map<number, Uint8Array> | undefined;

  constructor(options: { readonly keepsStaleSectors?: boolean } = {}) {
    this.stale = options.keepsStaleSectors === true ? new Map() : undefined;
  }

  get size(): number {
    return this.content.length;
  }

  get durableSize(): number {
    return this.durable.length;
  }

  read(position: number, length: number): Uint8Array {
    return this.content.read(position, length);
  }

  get durableImage(): DurableImage {
    return { size: this.durable.length, rewrites: this.durableRewrites.length };
  }

  /**
   * Returns the lowest file position at which synced data was overwritten or truncated since an
   * earlier point in time. Returns Infinity if the file was only appended to.
   *
   * `rewrites` is the value that `durableImage.rewrites` had at that earlier time.
   */
  changedSince(rewrites: number): number {
    return Math.min(Number.POSITIVE_INFINITY, ...this.durableRewrites.slice(rewrites));
  }

  readDurable(position: number, length: number): Uint8Array {
    return this.durable.read(position, length);
  }

  /** Takes ownership of `bytes`. */
  write(at: number, bytes: Uint8Array): void {
    this.content.write(at, bytes);
    this.lastChangeId += 1;
    this.unsynced.push({ kind: 'write', id: this.lastChangeId, at, bytes });
  }

  resize(size: number): void {
    this.content.resize(size);
    this.lastChangeId += 1;
    this.unsynced.push({ kind: 'resize', id: this.lastChangeId, size });
  }

  /**
   * Returns the id of the latest change, to be passed to `sync`. A sync covers only the changes
   * made before it began, not those made while it was running.
   */
  syncMark(): number {
    return this.lastChangeId;
  }

  sync(mark: number): void {
    this.keepStale(mark);
    for (const change of this.unsynced) {
      if (change.id > mark) continue;
      const from = change.kind === 'write' ? change.at : change.size;
      if (from < this.durable.length) this.durableRewrites.push(from);
      applyChange(this.durable, change);
    }
    this.unsynced = this.unsynced.filter((change) => change.id > mark);
  }

  /**
   * Simulates a failed sync on ext4, which marks the unwritten pages as clean. Their bytes stay
   * readable until power is lost, but no later sync writes them to disk.
   */
  failSync(mark: number): void {
    this.unsynced = this.unsynced.filter((change) => change.id > mark || change.kind === 'resize');
  }

  powerCut({ data, sectorBytes }: Required<PowerCut>, random: SimRandom): void {
    for (const change of data === 'synced' ? [] : this.unsynced) {
      if (data === 'written') applyChange(this.durable, change);
      else if (change.kind === 'write') tearWrite(this.durable, change, { sectorBytes, random });
      else if (random.chance(0.5)) applyChange(this.durable, change);
      else break;
    }
    this.unsynced = [];
    this.content = this.durable.clone();
    this.durableRewrites.push(0);
  }

  flipBits(position: number, mask: number): void {
    this.content.flipBits(position, mask);
    this.durable.flipBits(position, mask);
  }

  /**
   * Simulates disk corruption by overwriting durable bytes. The file never grows as a result. Where
   * an unsynced write covers the same range, readers still see the bytes of that write.
   */
  damage(at: number, bytes: Uint8Array): void {
    const within = bytes.subarray(0, Math.max(0, this.durable.length - at));
    this.durable.write(at, within);
    this.content.write(at, within);
    for (const change of this.unsynced) applyChange(this.content, change);
  }

  /** Returns the sector's previous content, which the most recent synced write replaced. */
  staleSector(sector: number): Uint8Array | undefined {
    return this.stale?.get(sector);
  }

  private keepStale(mark: number): void {
    if (this.stale === undefined) return;
    const touched = new Set<number>();
    for (const change of this.unsynced) {
      if (change.kind !== 'write' || change.id > mark) continue;
      const end = change.at + change.bytes.length;
      const first = Math.floor(change.at / SECTOR_BYTES);
      for (let sector = first; sector * SECTOR_BYTES < end; sector += 1) touched.add(sector);
    }
    for (const sector of touched) {
      const before = new Uint8Array(SECTOR_BYTES);
      before.set(this.durable.read(sector * SECTOR_BYTES, SECTOR_BYTES));
      this.stale.set(sector, before);
    }
  }

  clone(): FileNode {
    const copy = new FileNode();
    copy.content = this.content.clone();
    copy.durable = this.durable.clone();
    copy.unsynced = [...this.unsynced];
    copy.lastChangeId = this.lastChangeId;
    return copy;
  }
}

function applyChange(image: GrowableBytes, change: FileChange): void {
  if (change.kind === 'write') image.write(change.at, change.bytes);
  else image.resize(change.size);
}

/**
 * Simulates a torn write. It first picks one of several outcomes, such as "everything is written"
 * or "only a prefix is written". Deciding at random for each sector would not be enough, because
 * that would almost never produce those outcomes.
 */
function tearWrite(
  image: GrowableBytes,
  write: FileChange & { kind: 'write' },
  { sectorBytes, random }: { readonly sectorBytes: number; readonly random: SimRandom },
): void {
  const { at, bytes } = write;
  const end = at + bytes.length;
  const shape = (['lost', 'whole', 'length-only', 'prefix', 'scattered'] as const)[
    random.integer(0, 4)
  ]!;
  if (shape === 'lost') return;
  if (shape === 'whole') return image.write(at, bytes);
  if (shape === 'length-only') return image.growTo(end);
  const prefixEnd = random.integer(at, end);
  for (let start = at; start < end;) {
    const sectorEnd = Math.min(end, (Math.floor(start / sectorBytes) + 1) * sectorBytes);
    const isKept = shape === 'prefix' ? sectorEnd <= prefixEnd : random.chance(0.5);
    if (isKept) image.write(start, bytes.subarray(start - at, sectorEnd - at));
    start = sectorEnd;
  }
}

export type TreeNode = FileNode | DirectoryNode;

/**
 * One change to a directory. `name` is the new name of `node`, and is undefined if the node was
 * removed. `was` is its previous name, and is undefined if the node was added.
 */
interface EntryChange {
  readonly node: TreeNode;
  readonly name: string | undefined;
  readonly was: string | undefined;
}

export class DirectoryNode {
  readonly kind = 'directory';
  private entries = new Map<string, TreeNode>();
  private durable = new Map<string, TreeNode>();
  private unsynced: EntryChange[] = [];
  /**
   * The cached result of `durableFiles`. The cache is valid as long as its `of` field is the same
   * object as `this.durable`. This works because `this.durable` is replaced with a new map on every
   * change.
   */
  private files:
    | { readonly of: unknown; readonly byName: ReadonlyMap<string, FileNode> }
    | undefined;

  get size(): number {
    return this.entries.size;
  }

  get(name: string): TreeNode | undefined {
    return this.entries.get(name);
  }

  /** The entries that a power cut at this moment would leave, in no particular order. */
  get durableEntries(): ReadonlyMap<string, TreeNode> {
    return this.durable;
  }

  /**
   * The files that would survive a power cut. Returns the same map instance until another change to
   * the directory becomes durable.
   */
  get durableFiles(): ReadonlyMap<string, FileNode> {
    if (this.files?.of !== this.durable) {
      const byName = new Map<string, FileNode>();
      for (const [name, node] of this.durable) if (node.kind === 'file') byName.set(name, node);
      this.files = { of: this.durable, byName };
    }
    return this.files.byName;
  }

  /**
   * Lists the entries sorted by name, so that the result does not depend on the order of insertion.
   */
  list(): [string, TreeNode][] {
    return [...this.entries].sort(([a], [b]) => (a < b ? -1 : 1));
  }

  add(name: string, node: TreeNode): void {
    this.change({ node, name, was: undefined });
  }

  rename(was: string, name: string): void {
    const node = this.entries.get(was);
    if (node !== undefined && was !== name) this.change({ node, name, was });
  }

  remove(was: string): void {
    const node = this.entries.get(was);
    if (node !== undefined) this.change({ node, name: undefined, was });
  }

  sync(): void {
    if (this.unsynced.length === 0) return;
    this.durable = new Map(this.entries);
    this.unsynced = [];
  }

  powerCut(cut: Required<PowerCut>, random: SimRandom): void {
    const lost = new Set<TreeNode>();
    this.durable = new Map(this.durable);
    for (const change of this.unsynced) {
      const isDrawn = cut.entries === 'made' || (cut.entries === 'mixed' && random.chance(0.5));
      if (isDrawn && !lost.has(change.node)) applyEntry(this.durable, change);
      else lost.add(change.node);
    }
    this.unsynced = [];
    this.entries = new Map(this.durable);
    for (const [, node] of this.list()) {
      if (node.kind === 'file') node.powerCut(cut, random);
      else node.powerCut(cut, random);
    }
  }

  /**
   * Returns a deep copy. The same file or subdirectory can appear in both `entries` and `durable`,
   * so `copies` remembers which ones have already been copied.
   */
  clone(copies = new Map<TreeNode, TreeNode>()): DirectoryNode {
    const copyOf = (node: TreeNode): TreeNode => {
      const copy = copies.getOrInsertComputed(node, () => node.clone(copies));
      return copy;
    };
    const copy = new DirectoryNode();
    for (const [name, node] of this.entries) copy.entries.set(name, copyOf(node));
    for (const [name, node] of this.durable) copy.durable.set(name, copyOf(node));
    copy.unsynced = this.unsynced.map((change) => ({ ...change, node: copyOf(change.node) }));
    return copy;
  }

  private change(change: EntryChange): void {
    applyEntry(this.entries, change);
    this.unsynced.push(change);
  }
}

function applyEntry(entries: Map<string, TreeNode>, { node, name, was }: EntryChange): void {
  if (was !== undefined) entries.delete(was);
  if (name !== undefined) entries.set(name, node);
}
