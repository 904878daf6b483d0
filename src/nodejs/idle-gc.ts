/**
 * Forces a garbage collection when the broker becomes idle after a burst of load. V8 collects
 * garbage only when an allocation needs space. Without this, an idle broker would keep the memory
 * of discarded batches, often more than 100 MB.
 */
import { garbageCollector } from './expose-v8-gc.ts';

export interface IdleGcModules {
  /** The bytes of batches and frames in memory, live or garbage. */
  readonly heldBytes: () => number;
  /** The size of the JavaScript heap. */
  readonly heapBytes: () => number;
  readonly collect: () => void;
}

const CHECK_MS = 10_000;
/**
 * The broker counts as idle after this many consecutive checks with stable memory usage. An idle
 * log keeps its entries in memory for 20 s. Three checks take 30 s, so those entries have been
 * released by then.
 */
const QUIET_CHECKS = 3;
/**
 * The broker counts as idle only if its memory usage changes by no more than this between two
 * checks. On a broker that is receiving records, it changes by more.
 */
const IDLE_CHANGE_BYTES_MAX = 1024 * 1024;
/**
 * A garbage collection pauses the whole broker, so one is triggered only if it can free at least
 * this many bytes.
 */
const RECLAIMABLE_BYTES_MIN = 16 * 1024 * 1024;
/**
 * No collection is forced if the heap is larger than this. A collection takes about 2 ms per MB of
 * heap, and after a pause of 600 ms the other brokers elect new leaders.
 */
const HEAP_BYTES_MAX = 100 * 1024 * 1024;

export class IdleGc {
  private readonly modules: IdleGcModules;
  private before = 0;
  private quietChecks = 0;
  /**
   * The memory that buffers still used after the last forced garbage collection. Any usage above
   * this is assumed to be garbage.
   */
  private usedBytes = 0;
  private hasCollected = false;

  constructor(modules: IdleGcModules) {
    this.modules = modules;
  }

  /**
   * Forces a garbage collection if the broker is idle and enough memory can be freed. Called
   * periodically.
   */
  check(): void {
    const heldBytes = this.modules.heldBytes();
    const isQuiet = Math.abs(heldBytes - this.before) < IDLE_CHANGE_BYTES_MAX;
    this.quietChecks = isQuiet ? this.quietChecks + 1 : 0;
    this.before = heldBytes;
    // Measure the result of a collection only at the next check, because V8 frees the memory later,
    // on another thread.
    this.usedBytes = this.hasCollected ? heldBytes : Math.min(this.usedBytes, heldBytes);
    this.hasCollected = false;
    if (this.quietChecks < QUIET_CHECKS || heldBytes - this.usedBytes < RECLAIMABLE_BYTES_MIN)
      return;
    if (this.modules.heapBytes() > HEAP_BYTES_MAX) return;
    this.modules.collect();
    this.hasCollected = true;
  }
}

/**
 * Starts a periodic check that frees unused memory whenever the broker is idle. The check runs
 * until the process exits.
 */
export function returnMemoryWhenIdle(): void {
  const memory = new IdleGc({
    heldBytes: () => process.memoryUsage().arrayBuffers,
    heapBytes: () => process.memoryUsage().heapUsed,
    collect: collectGarbage,
  });
  setInterval(() => memory.check(), CHECK_MS).unref();
}

export function collectGarbage(): void {
  garbageCollector()();
}
