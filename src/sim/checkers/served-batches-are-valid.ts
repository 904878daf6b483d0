/**
 * Checks that every batch that a client gets is a complete v2 batch with a valid CRC, whatever
 * happened to the disk that it came from. NoPhantomRead checks that its records belong to this
 * partition.
 */
import { batchSizeAt, crcIsTrue, MAGIC_V2, magicAt } from '../../record/batch-header.ts';
import { Checker } from './checker-base-class.ts';

export class ServedBatchesAreValid extends Checker {
  served(partition: string, batches: readonly Uint8Array[]): void {
    this.countCheck(batches.length);
    for (const batch of batches) {
      const isIntact = magicAt(batch) === MAGIC_V2 && batchSizeAt(batch) === batch.length;
      if (!isIntact || !crcIsTrue(batch)) {
        this.broken(`${partition}: a batch of ${batch.length} bytes was served that is damaged`);
      }
    }
  }
}
