/**
 * Frees the batches of a load that is over. V8 collects garbage only when something new needs the room, so an idle broker
 * would keep all that its logs let go of last, often more than 100 MB.
 */
import { garbageCollector } from './garbage-collector.ts';

export interface MemoryReturnModules {
  /** Batches and frames in memory, in use or not. */
  readonly heldBytes: () => number;
  /** All objects of the heap. */
  readonly heapBytes: () => number;
  readonly collect: () => void;
}

const LOOK_MS = 10_000;
/** Logs that take no entries keep theirs in memory for up to 20 s. */
const QUIET_LOOKS = 3;
/** A broker that takes records changes by more than this between two looks. */
const STILL_BYTES = 1024 * 1024;
/** Everything waits for a collection, so it has to be worth it ... */
const WORTH_BYTES = 16 * 1024 * 1024;
/** ... and short. It takes about 2 ms for each MB of the heap, and after 600 ms other brokers elect new leaders. */
const HEAP_BYTES_MAX = 100 * 1024 * 1024;

export class MemoryReturn {
  private readonly modules: MemoryReturnModules;
  private before = 0;
  private quietLooks = 0;
  /** What the last collection left. */
  private usedBytes = 0;
  private hasCollected = false;

  constructor(modules: MemoryReturnModules) {
    this.modules = modules;
  }

  /** Called at intervals. */
  look(): void {
    const heldBytes = this.modules.heldBytes();
    const isQuiet = Math.abs(heldBytes - this.before) < STILL_BYTES;
    this.quietLooks = isQuiet ? this.quietLooks + 1 : 0;
    this.before = heldBytes;
    // V8 frees the memory on another thread, some time after the collection.
    this.usedBytes = this.hasCollected ? heldBytes : Math.min(this.usedBytes, heldBytes);
    this.hasCollected = false;
    if (this.quietLooks < QUIET_LOOKS || heldBytes - this.usedBytes < WORTH_BYTES) return;
    if (this.modules.heapBytes() > HEAP_BYTES_MAX) return;
    this.modules.collect();
    this.hasCollected = true;
  }
}

/** Returns unused memory to the system, for as long as the process lives. */
export function returnMemoryWhenIdle(): void {
  const memory = new MemoryReturn({
    heldBytes: () => process.memoryUsage().arrayBuffers,
    heapBytes: () => process.memoryUsage().heapUsed,
    collect: collectGarbage,
  });
  setInterval(() => memory.look(), LOOK_MS).unref();
}

export function collectGarbage(): void {
  garbageCollector()();
}
