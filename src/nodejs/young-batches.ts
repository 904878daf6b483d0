/**
 * Frees batches while they are young. V8 collects its new objects when their space is full, but the bytes of a batch lie
 * outside of that space. So with large batches it hardly fills, and Node 24 marks the whole heap instead, for about every
 * 60 MB of them. A look through the new objects costs a small part of that, and this asks for one in time.
 */
import { getHeapStatistics } from 'node:v8';
import { garbageCollector, watchMarking } from './garbage-collector.ts';

export interface YoungBatchesModules {
  /** Batches and frames in memory, in use or not. */
  readonly heldBytes: () => number;
  /** V8 has begun to collect the whole heap, in small steps. */
  readonly isMarking: () => boolean;
  readonly collectYoung: () => void;
}

/** More than a log keeps and has in flight, because what survives two collections is old. */
const COLLECT_BYTES = 16 * 1024 * 1024;
/** So much should come between two looks. */
const LOOK_BYTES = COLLECT_BYTES / 8;
const LOOK_MS_MIN = 5;
const LOOK_MS_MAX = 500;

export class YoungBatches {
  private readonly modules: YoungBatchesModules;
  private before = 0;
  /** The least that was held since the last collection. V8 frees the memory on another thread, some time after it. */
  private least = 0;
  private waitMs = LOOK_MS_MAX;

  constructor(modules: YoungBatchesModules) {
    this.modules = modules;
  }

  /** Returns the milliseconds until the next look: an idle broker should sleep. */
  look(): number {
    const heldBytes = this.modules.heldBytes();
    const cameBytes = heldBytes - this.before;
    this.before = heldBytes;
    this.least = Math.min(this.least, heldBytes);
    // Node 24 would do the rest of the marking in one pause. It would also miss the shapes of short-lived objects, such as
    // cursors, and throw away all compiled code that uses them.
    if (heldBytes - this.least >= COLLECT_BYTES && !this.modules.isMarking()) {
      this.modules.collectYoung();
      this.least = heldBytes;
    }
    if (cameBytes >= 0) {
      const fitsMs = (this.waitMs * LOOK_BYTES) / Math.max(cameBytes, 1);
      this.waitMs = Math.max(Math.min(fitsMs, 2 * this.waitMs, LOOK_MS_MAX), LOOK_MS_MIN);
    }
    return Math.round(this.waitMs);
  }
}

/** For as long as this thread lives. */
export function freeBatchesYoung(): void {
  const batches = new YoungBatches({
    heldBytes: () => getHeapStatistics().external_memory,
    isMarking: watchMarking(),
    collectYoung: () => garbageCollector()({ type: 'minor' }),
  });
  const look = (): void => void setTimeout(look, batches.look()).unref();
  look();
}
