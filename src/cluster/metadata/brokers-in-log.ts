/**
 * Reads the whole metadata log at startup, including uncommitted entries, to find the cluster's
 * brokers.
 *
 * Waiting for those entries to be committed would deadlock. A commit requires a leader, and the
 * voters can elect one only after they have read each other's addresses from the log. An address
 * that was never committed does no harm, because only members of the Raft group can vote.
 */
import { MetadataImage } from '../../metadata/metadata-image.ts';
import { offset } from '../../model/ids.ts';
import type { Replica } from '../../partition/replica.ts';
import { iterateRecords } from '../../record/iterate-records.ts';

const READ_BYTES = 1 << 20;

export async function imageOfLog({ log }: Pick<Replica, 'log'>): Promise<MetadataImage> {
  for (;;) {
    const start = log.base.position.nextOffset;
    try {
      return await replay(log);
    } catch (error) {
      // The leader's snapshot can replace the log while it is being read.
      if (log.base.position.nextOffset === start) throw error;
    }
  }
}

async function replay(log: Replica['log']): Promise<MetadataImage> {
  const { baseState, base, lastPosition } = log;
  const image = baseState.length > 0 ? MetadataImage.fromSnapshot(baseState) : new MetadataImage();
  const end = lastPosition.nextOffset;
  for (let next: number = base.position.nextOffset; next < end;) {
    const batches = await log.readBatches(offset(next), end, READ_BYTES);
    if (batches.length === 0) break;
    for (const batch of batches) {
      for (const record of iterateRecords(batch)) {
        image.replay(record.value!, record.timestampMs);
        next = record.offset + 1;
      }
    }
  }
  return image;
}
