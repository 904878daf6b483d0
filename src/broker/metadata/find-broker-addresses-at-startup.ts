/**
 * Finds the cluster's brokers at startup by reading the whole metadata log, including uncommitted
 * entries.
 *
 * Waiting for those entries to be committed would deadlock. A commit requires a leader, and the
 * voters can elect one only after they have read each other's addresses from the log. An address
 * that was never committed does no harm, because only members of the Raft group can vote.
 */
import type { BrokerRegistration } from '../../metadata/broker-and-topic-types.ts';
import { MetadataImage } from '../../metadata/image.ts';
import { offset } from '../../model/branded-id-and-offset-types.ts';
import type { Replica } from '../../partition/replica.ts';
import { iterateRecords } from '../../record/iterate-records.ts';

const READ_BYTES = 1 << 20;

/**
 * The result includes brokers that were removed from the cluster. They may still be members of the
 * metadata partition's Raft group, and their votes may be needed to remove them from that group.
 */
export async function brokersInLog({ log }: Pick<Replica, 'log'>): Promise<BrokerRegistration[]> {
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
  return [...image.brokers, ...image.removedBrokers];
}
