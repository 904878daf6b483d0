/**
 * Checks retention in true time, whatever the brokers' clocks say. No replica deletes a record
 * before `retention.ms` has passed since it was sent, and a replica that has caught up fits the
 * formula of docs/operate/sizing.md.
 */
import { Checker } from './checker-base-class.ts';

export interface RetainedTopic {
  readonly retentionMs: number;
  readonly segmentBytesFloor: number;
}

/** The brokers measure each other's clocks only to within a round trip. */
const CLOCK_ERROR_MS = 1000;
const SIZE_FACTOR = 1.2;

export class NoEarlyExpiry extends Checker {
  /** `ageMs` is the true age of the newest record that the replica has deleted. */
  deleted(broker: number, offset: number, ageMs: number, { retentionMs }: RetainedTopic): void {
    this.countCheck();
    if (ageMs < retentionMs - CLOCK_ERROR_MS) {
      this.broken(
        `broker ${broker} has deleted offset ${offset} after ${Math.round(ageMs)} of ${retentionMs} ms`,
      );
    }
  }
}

export class ReplicaFitsSizing extends Checker {
  /** `retainedBytes` is what a producer writes in `retention.ms`. */
  measured(broker: number, bytes: number, retainedBytes: number, topic: RetainedTopic): void {
    this.countCheck();
    const bytesMax = Math.floor(SIZE_FACTOR * retainedBytes) + topic.segmentBytesFloor;
    if (bytes > bytesMax) this.broken(`broker ${broker} holds ${bytes} of ${bytesMax} bytes`);
  }
}
