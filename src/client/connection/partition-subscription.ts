/**
 * The client side of a subscription. The broker pushes the committed records of one partition as
 * long as the client has granted flow-control credit.
 *
 * A subscription ends when the client calls `close`, or when the broker rejects it, in which case
 * `started` rejects. It can also be ended by the broker or by a lost connection, and then `onEnded`
 * is called. It does not restart automatically. To continue, subscribe again with the next offset
 * and the last leader epoch.
 */
import type { Continuity } from '../../model/offset-gaps.ts';
import type { BrokerError } from '../../model/errors.ts';
import type { Offset, Term, Uuid } from '../../model/ids.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';

export interface SubscribeOptions extends TopicPartition {
  /** `offset` is the first record to read. */
  readonly start: { readonly offset: number } | 'earliest' | 'latest';
  /**
   * The leader epoch of the last record that the client received (the `partitionLeaderEpoch` of its
   * batch). Applies only if `start` is an offset.
   */
  readonly lastEpoch?: Term;
  /**
   * When starting at an offset: the topic id that `started` reported, so that a re-created topic is
   * detected.
   */
  readonly topicId?: Uuid;
  /** The broker omits records whose key lacks this prefix. */
  readonly keyPrefix?: Uint8Array;
  /** The key must equal `keyPrefix`. */
  readonly isExactKey?: boolean;
  /**
   * For a reader without a group: the broker shows that it is alive at this interval, and reports
   * the topic's partition count to one such subscription.
   */
  readonly keepAliveMs?: number;
  readonly onPartitionCount?: (count: number) => void;
  /** Includes the records of open and aborted transactions. */
  readonly readUncommitted?: boolean;
  /**
   * The initial flow-control credit: how many bytes and records the broker is allowed to send
   * before `addCredit` is called.
   *
   * The broker sends the next batch as long as both credits are above 0. It subtracts the whole
   * batch, including any records before the requested offset. So a credit can become negative.
   */
  readonly creditBytes: number;
  readonly creditRecords: number;
  /**
   * Receives whole batches, in order, as views of one frame. The first batch may begin before the
   * requested offset. The last batch may be only a header, which covers a range of offsets that has
   * no records for this reader.
   */
  onRecords(batches: readonly Uint8Array[], info: RecordsInfo): void;
  /**
   * Called when the broker has had no response from the partition's leader for `stalledMs`. The
   * client might be able to reach the leader through another broker.
   *
   * The broker keeps trying, and this callback is called repeatedly while the stall lasts. When the
   * stall ends, `onRecords` is called, possibly with no records.
   */
  onStalled?(error: BrokerError, stalledMs: number): void;
  /**
   * Called once when the broker or a lost connection ends a subscription that had started
   * successfully. It is not called after `close`. `nextOffset` is the first offset that was not
   * received.
   */
  onEnded(error: BrokerError, nextOffset: Offset): void;
}

export interface RecordsInfo {
  readonly highWatermark: Offset;
  /**
   * The partition's last stable offset. Set only while an open transaction keeps it below the high
   * watermark.
   */
  readonly lastStableOffset?: Offset;
  readonly logStartOffset: Offset;
  readonly leaderEpoch: Term;
  /** Whether these records directly follow the previous ones, or there was a gap or truncation. */
  readonly continuity: Continuity;
}

export interface SubscriptionStart {
  /** The offset of the next record to be delivered. */
  readonly startOffset: Offset;
  readonly topicId: Uuid;
  /**
   * Says whether `startOffset` follows on directly from the requested offset and epoch, or whether
   * the log has a gap or was truncated.
   */
  readonly continuity: Continuity;
  readonly highWatermark: Offset;
  /**
   * The partition's last stable offset. Set only while an open transaction keeps it below the high
   * watermark.
   */
  readonly lastStableOffset?: Offset;
  readonly logStartOffset: Offset;
  readonly leaderEpoch: Term;
}

export interface Subscription {
  /**
   * Resolves before the first `onRecords`. Rejects with a BrokerError if the broker rejects the
   * subscription.
   */
  readonly started: Promise<SubscriptionStart>;
  /**
   * Grants the broker more flow-control credit, so that it can send more. Call this with the bytes
   * and records that the application has processed. Does nothing if the subscription has ended.
   */
  addCredit(bytes: number, records: number): void;
  /**
   * `onRecords` is not called after this. Resolves when the broker has released the subscription.
   * Never rejects.
   */
  close(): Promise<void>;
}
