/**
 * Reusable memory for the batches that a broker's logs keep. V8 frees a long-lived buffer only in a
 * full collection, which marks the whole heap for every 64 MB of them. Logs therefore copy batches
 * into slabs, and the buffers in which they arrived die young.
 *
 * A reused slab must never be seen through an old view. These rules ensure that:
 *
 * - Only this file touches a slab. An owner holds `PooledBytes`, which is not a `Uint8Array`.
 * - A reader gets a copy. Reading after `release` throws, and never returns other bytes.
 * - Only `Lease.borrow` returns a view, for a disk write. The slab is then not reused until the
 *   lease is released, whatever the owner does.
 *
 * A forgotten release costs memory only. Once the pool is full, new batches stay outside it.
 */
import { invariant } from '../../base/invariant.ts';
import { copyIfSmallView } from '../../base/bytes.ts';

export interface SlabPoolOptions {
  /** Larger batches are not pooled. */
  readonly slabBytes: number;
  /** The limit for all slabs. Each counts in full, even if it is nearly empty. */
  readonly bytesMax: number;
  /** For tests: overwrites released memory at once, so that a stale view fails a checksum. */
  readonly overwritesReleased?: boolean | undefined;
}

/** Bytes with a single owner, who ends the ownership with `release` or `unpool`. */
export interface PooledBytes {
  readonly length: number;
  /** Returns bytes outside the pool. Callers may share them, so they must not be modified. */
  copy(): Uint8Array;
  release(): void;
  /** Moves the bytes out of the pool. Unlike after `release`, they can still be read. */
  unpool(): void;
}

/** A slab with less than this share in use is emptied, so that slow partitions do not pin it. */
const SPARSE_SHARE = 1 / 4;
const OVERWRITTEN = 0xdb;
const RESOLVED = Promise.resolve();

class Slab {
  /** Allocations stay listed after they have left, until the slab is reused. */
  allocations: Allocation[] = [];
  end = 0;
  ownedBytes = 0;
  /** The number of allocations and leases. */
  references = 0;
  readonly memory: Uint8Array;
  private readonly emptied: (slab: Slab) => void;

  constructor(bytes: number, emptied: (slab: Slab) => void) {
    this.memory = new Uint8Array(bytes);
    this.emptied = emptied;
  }

  get spaceBytes(): number {
    return this.memory.length - this.end;
  }

  get isSparse(): boolean {
    return this.ownedBytes > 0 && this.ownedBytes < this.memory.length * SPARSE_SHARE;
  }

  get owners(): Allocation[] {
    return this.allocations.filter(({ slab }) => slab === this);
  }

  add(allocation: Allocation): void {
    this.memory.set(allocation.view(), this.end);
    allocation.leaveSlab();
    allocation.slab = this;
    allocation.start = this.end;
    this.allocations.push(allocation);
    this.end += allocation.length;
    this.ownedBytes += allocation.length;
    this.references += 1;
  }

  dereference(): void {
    this.references -= 1;
    if (this.references > 0) return;
    this.allocations = [];
    this.end = 0;
    this.emptied(this);
  }
}

class Allocation implements PooledBytes {
  readonly length: number;
  slab: Slab | undefined = undefined;
  start = 0;
  /** The same bytes outside the pool. While they are also in a slab, see `RecentCopies`. */
  outside: Uint8Array | undefined;
  private readonly copies: RecentCopies;

  constructor(bytes: Uint8Array, copies: RecentCopies) {
    this.length = bytes.length;
    this.outside = bytes;
    this.copies = copies;
  }

  copy(): Uint8Array {
    return this.outside ?? this.share(new Uint8Array(this.view()));
  }

  release(): void {
    this.outside = undefined;
    this.leaveSlab();
  }

  unpool(): void {
    if (this.slab === undefined) return;
    this.outside = new Uint8Array(this.view());
    this.leaveSlab();
  }

  view(): Uint8Array {
    const bytes = this.slab?.memory.subarray(this.start, this.start + this.length) ?? this.outside;
    invariant(bytes !== undefined, 'pooled bytes are not read after their release');
    return bytes;
  }

  share(copy: Uint8Array): Uint8Array {
    this.outside = copy;
    this.copies.add(this);
    return copy;
  }

  leaveSlab(): void {
    const { slab } = this;
    if (slab === undefined) return;
    this.slab = undefined;
    slab.ownedBytes -= this.length;
    slab.dereference();
  }
}

/**
 * Keeps a copy until the pending promise callbacks have run. The followers of a new batch then get
 * the buffer in which it arrived, and readers that wake together share one copy.
 */
class RecentCopies {
  private allocations: Allocation[] = [];

  add(allocation: Allocation): void {
    if (this.allocations.push(allocation) === 1) void RESOLVED.then(this.drop);
  }

  private readonly drop = (): void => {
    for (const one of this.allocations) if (one.slab !== undefined) one.outside = undefined;
    this.allocations = [];
  };
}

/** Like `copy` on each of them, but allocates one buffer for all. */
export function copyAll(all: readonly PooledBytes[]): Uint8Array[] {
  const allocations = all as readonly Allocation[];
  let bytes = 0;
  for (const { outside, length } of allocations) if (outside === undefined) bytes += length;
  if (bytes === 0 || all.length === 1) return all.map((one) => one.copy());
  const buffer = new Uint8Array(bytes);
  let end = 0;
  return allocations.map((one) => {
    if (one.outside !== undefined) return one.outside;
    buffer.set(one.view(), end);
    return one.share(buffer.subarray(end, (end += one.length)));
  });
}

/** Keeps slabs from being reused while the operating system reads them. */
export class Lease {
  private slabs: Slab[] = [];

  /** The view is valid until `release`. */
  borrow(bytes: PooledBytes): Uint8Array {
    const allocation = bytes as Allocation;
    const { slab } = allocation;
    if (slab !== undefined && slab !== this.slabs.at(-1)) {
      slab.references += 1;
      this.slabs.push(slab);
    }
    return allocation.view();
  }

  release(): void {
    for (const slab of this.slabs) slab.dereference();
    this.slabs = [];
  }
}

export type SlabUsage = Pick<SlabPool, 'bytes' | 'usedBytes'>;

export class SlabPool {
  private readonly options: SlabPoolOptions;
  private readonly copies = new RecentCopies();
  private readonly used = new Set<Slab>();
  private readonly free: Slab[] = [];
  /** The used slab that takes new bytes. */
  private current: Slab | undefined;
  /** How many free slabs have not been needed since the last `releaseIdle`. */
  private idleCount = 0;

  constructor(options: SlabPoolOptions) {
    this.options = options;
  }

  get bytes(): number {
    return (this.used.size + this.free.length) * this.options.slabBytes;
  }

  /** The part of `bytes` that is in slabs with an owner or a lease. */
  get usedBytes(): number {
    return this.used.size * this.options.slabBytes;
  }

  /** The number of owners and leases. It is 0 once all logs and the journal are closed. */
  get references(): number {
    return [...this.used].reduce((sum, slab) => sum + slab.references, 0);
  }

  /** Readers may be given `bytes` itself, so it must not be modified afterwards. */
  store(bytes: Uint8Array): PooledBytes {
    const slab = this.slabFor(bytes.length);
    if (slab === undefined) return new Allocation(copyIfSmallView(bytes), this.copies);
    const allocation = new Allocation(bytes, this.copies);
    slab.add(allocation);
    this.copies.add(allocation);
    return allocation;
  }

  /** Called periodically. Gives up the slabs that were not needed since the last call. */
  releaseIdle(): void {
    this.free.splice(0, this.idleCount);
    for (const slab of this.used) {
      if (slab !== this.current && slab.isSparse) for (const one of slab.owners) one.unpool();
    }
    this.idleCount = this.free.length;
  }

  private slabFor(length: number): Slab | undefined {
    const { slabBytes, bytesMax } = this.options;
    if (this.current !== undefined && length <= this.current.spaceBytes) return this.current;
    const isFull = this.free.length === 0 && this.bytes + slabBytes > bytesMax;
    if (isFull || length > slabBytes) return undefined;
    const slab = this.free.pop() ?? new Slab(slabBytes, this.emptied);
    this.idleCount = Math.min(this.idleCount, this.free.length);
    if (this.free.length === 0) this.compactInto(slab, length);
    this.used.add(slab);
    this.current = slab;
    return slab;
  }

  /** Empties the oldest sparse slab, so that the pool need not grow when `target` is full. */
  private compactInto(target: Slab, reservedBytes: number): void {
    for (const slab of this.used) {
      if (!slab.isSparse || slab.ownedBytes + reservedBytes > target.spaceBytes) continue;
      for (const one of slab.owners) target.add(one);
      return;
    }
  }

  private readonly emptied = (slab: Slab): void => {
    if (this.options.overwritesReleased === true) slab.memory.fill(OVERWRITTEN);
    if (slab === this.current) this.current = undefined;
    this.used.delete(slab);
    this.free.push(slab);
  };
}
