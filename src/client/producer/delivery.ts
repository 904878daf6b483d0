/** What the record sender knows about records that have no outcome yet. */
import type { ProduceReceipt } from '../../api/broker-api.ts';
import type { RecordMetadata } from '../types/producer.ts';
import type { Space } from './send-buffer.ts';

export interface Delivery extends Space {
  readonly topic: string;
  /** Resolves when every record has an outcome, and never rejects. */
  end(): Promise<void>;
}

export interface DeliveryOwner {
  began(delivery: Delivery): void;
  ended(delivery: Delivery): void;
}

/**
 * The result for the record at `index` of a batch. With acks=0 the offsets are unknown, so they are
 * omitted, as in kafkajs.
 */
export function metadataOf(
  topicName: string,
  partition: number,
  receipt: ProduceReceipt | undefined,
  index: number,
): RecordMetadata {
  if (receipt === undefined || receipt.waitedFor === 'sent') {
    return { topicName, partition, errorCode: 0 };
  }
  return {
    topicName,
    partition,
    errorCode: 0,
    baseOffset: `${receipt.baseOffset + index}`,
    logAppendTime: `${receipt.logAppendTimeMs}`,
    logStartOffset: `${receipt.logStartOffset}`,
  };
}
