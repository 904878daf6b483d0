/**
 * Tracks the unsynced bytes that all replicas on a broker hold in memory, so that they can be
 * limited. If this broker's disk is slow, the other brokers keep committing new entries without it.
 * Without a limit, the unsynced entries would pile up until this broker ran out of memory.
 */
import type { Log } from '../storage/log.ts';

interface Writer {
  readonly log: Pick<Log, 'unsyncedBytes'>;
  /**
   * Why the replica has failed, if it has. The unsynced bytes of a failed replica are not counted,
   * because they are never written.
   */
  readonly faultReason: string | undefined;
}

export class UnsyncedBacklog {
  /** Leaders append nothing above this limit. */
  readonly bytesMax: number;
  /** The size measured at the last tick, plus the bytes appended since. */
  bytes = 0;

  constructor(bytesMax: number) {
    this.bytesMax = bytesMax;
  }

  add(batch: Uint8Array): void {
    this.bytes += batch.length;
  }

  measure(replicas: Iterable<Writer>): void {
    this.bytes = 0;
    for (const { log, faultReason } of replicas) {
      if (faultReason === undefined) this.bytes += log.unsyncedBytes;
    }
  }
}
