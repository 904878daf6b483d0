/**
 * Triggers minor garbage collections to free record batches early.
 *
 * V8 runs a minor collection only when its young generation is full. Large batches rarely fill the
 * young generation, because their bytes are stored outside the heap. Instead, V8 runs a major
 * collection, which marks the whole heap, after about every 50 MB of batches. A minor collection is
 * much cheaper, so this module triggers one before a major collection would start.
 */
import { getHeapStatistics } from 'node:v8';
import { garbageCollector, watchMarking } from './expose-v8-gc.ts';

export interface MinorGcTriggerModules {
  /**
   * Returns the off-heap memory in use, in bytes. This includes batches and frames that are waiting
   * to be garbage collected.
   */
  readonly heldBytes: () => number;
  /** True while V8 is incrementally marking the whole heap. */
  readonly isMarking: () => boolean;
  readonly collectYoung: () => void;
}

/**
 * A minor collection is triggered each time the memory used by record batches has grown by this
 * many bytes.
 *
 * If a batch survives two minor collections, V8 moves it to the old generation, where only a major
 * collection can free it. To avoid that, this value must be larger than a log's cached and
 * in-flight data.
 */
const COLLECT_BYTES = 16 * 1024 * 1024;
/** The check interval adapts so that about this many bytes are allocated between two checks. */
const CHECK_BYTES = COLLECT_BYTES / 8;
const CHECK_MS_MIN = 5;
const CHECK_MS_MAX = 500;

export class MinorGcTrigger {
  private readonly modules: MinorGcTriggerModules;
  private before = 0;
  /**
   * The lowest memory usage seen since the last collection. A single reading right after the
   * collection would be too high, because V8 frees the memory later, on another thread.
   */
  private least = 0;
  private waitMs = CHECK_MS_MAX;

  constructor(modules: MinorGcTriggerModules) {
    this.modules = modules;
  }

  /**
   * Triggers a minor collection if one is due. Returns the delay in milliseconds until the next
   * check, which grows while little is allocated so that an idle broker rarely wakes up.
   */
  check(): number {
    const heldBytes = this.modules.heldBytes();
    const cameBytes = heldBytes - this.before;
    this.before = heldBytes;
    this.least = Math.min(this.least, heldBytes);
    // Do not trigger a minor collection while a major collection is in its marking phase. V8
    // would then finish the marking in a single pause. It would also free the hidden classes
    // of short-lived objects, and discard all optimized code that depends on those classes.
    if (heldBytes - this.least >= COLLECT_BYTES && !this.modules.isMarking()) {
      this.modules.collectYoung();
      this.least = heldBytes;
    }
    if (cameBytes >= 0) {
      const fitsMs = (this.waitMs * CHECK_BYTES) / Math.max(cameBytes, 1);
      this.waitMs = Math.max(Math.min(fitsMs, 2 * this.waitMs, CHECK_MS_MAX), CHECK_MS_MIN);
    }
    return Math.round(this.waitMs);
  }
}

/** Starts triggering minor collections periodically, for the lifetime of this thread. */
export function startMinorGc(): void {
  const batches = new MinorGcTrigger({
    heldBytes: () => getHeapStatistics().external_memory,
    isMarking: watchMarking(),
    collectYoung: () => garbageCollector()({ type: 'minor' }),
  });
  const check = (): void => void setTimeout(check, batches.check()).unref();
  check();
}
