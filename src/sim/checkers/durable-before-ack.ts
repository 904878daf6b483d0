/**
 * Checks that a batch is synced on a majority of the replicas by the time the client receives its
 * acks=all acknowledgement. This is the client-side counterpart of the DurableBeforeCommit checker.
 * No other checker catches a broker that responds before the batch is committed.
 *
 * A replica may have synced the batch and later lost it to retention or disk damage. In those two
 * cases the replica still counts toward the majority.
 */
import { baseOffsetAt, crcAt } from '../../record/batch-header.ts';
import { iterateRecords } from '../../record/iterate-records.ts';
import { Checker, type Tally } from './checker-base-class.ts';
import type { SyncedDisks, WatchedPartition } from './synced-disks.ts';

export class DurableBeforeAck extends Checker {
  private readonly disks: SyncedDisks;
  private readonly brokers: readonly number[];
  private readonly replicas: number;
  private readonly decoder = new TextDecoder();
  /**
   * Caches each batch's decoded record values by partition and base offset, so that a batch is not
   * decoded again for every replica.
   */
  private readonly decoded = new Map<string, { readonly crc: number; readonly values: string[] }>();

  constructor(
    tally: Tally,
    options: {
      readonly disks: SyncedDisks;
      readonly brokers: readonly number[];
      readonly replicas: number;
    },
  ) {
    super(tally);
    this.disks = options.disks;
    this.brokers = options.brokers;
    this.replicas = options.replicas;
  }

  acknowledged(partition: WatchedPartition, baseOffset: number, values: readonly string[]): void {
    this.countCheck(values.length);
    for (const [at, value] of values.entries()) {
      const offset = baseOffset + at;
      const holders = this.brokers.filter((id) => this.holds(id, partition, offset, value));
      if (holders.length * 2 > this.replicas) continue;
      this.broken(
        `${partition.topic}/${partition.id.partition} acknowledged ${offset}, which only ` +
          `[${holders.join(', ')}] have synced`,
      );
    }
  }

  private holds(
    broker: number,
    partition: WatchedPartition,
    offset: number,
    value: string,
  ): boolean {
    if (this.disks.isCorrupted(broker, partition)) return true;
    const batch = this.disks.logOf(broker, partition).batchAt(offset);
    if (batch === undefined || batch === 'dropped') return batch === 'dropped';
    return this.valueAt(partition, batch, offset) === value;
  }

  private valueAt(
    partition: WatchedPartition,
    batch: Uint8Array,
    offset: number,
  ): string | undefined {
    const baseOffset = baseOffsetAt(batch);
    const key = `${partition.key} ${baseOffset}`;
    let known = this.decoded.get(key);
    if (known === undefined || known.crc !== crcAt(batch)) {
      const values = [...iterateRecords(batch)].map((record) =>
        this.decoder.decode(record.value ?? undefined),
      );
      known = { crc: crcAt(batch), values };
      this.decoded.set(key, known);
    }
    return known.values[offset - baseOffset];
  }
}
