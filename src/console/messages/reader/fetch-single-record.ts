import { BrokerError } from '../../../model/errors.ts';
import { recordsIn, type ReadRecord } from './read-record.ts';
import { isOutOfRange, type TopicSource } from './broker-fetch-interface.ts';

/** Fetches one complete record. */
export async function readMessage(
  { topic, use }: TopicSource,
  partition: number,
  offset: number,
): Promise<ReadRecord> {
  const position = { topic, partition, offset };
  try {
    // A fetch always returns the first batch regardless of its size, so `bytesMax: 1` fetches
    // exactly one batch.
    const { batches } = await use((broker) =>
      broker.fetch({ ...position, bytesMin: 0, bytesMax: 1, waitMsMax: 0 }),
    );
    for (const batch of batches) {
      const records = await recordsIn(batch, { topic, partition });
      const found = records.find(
        (record) => record.offset === offset || record.fault !== undefined,
      );
      if (found !== undefined) return found;
    }
  } catch (error) {
    if (!isOutOfRange(error)) throw error;
  }
  throw new BrokerError(
    'OFFSET_OUT_OF_RANGE',
    `There is no record at offset ${offset} of partition ${partition}. Retention or compaction may have removed it, or its transaction has not committed.`,
  );
}
