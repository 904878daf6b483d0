import type { StateLimit } from '../../../model/state-limit.ts';

/**
 * The settings of a group coordinator. If Kafka has an equivalent config, the field's comment names
 * it.
 */
export interface GroupSettings {
  /** group.min.session.timeout.ms. Kafka's default is 6,000. */
  readonly sessionTimeoutMinMs: number;
  /** group.max.session.timeout.ms. Kafka's default is 1,800,000. */
  readonly sessionTimeoutMaxMs: number;
  /**
   * group.initial.rebalance.delay.ms: how long an empty group waits for more members after the
   * first one joins. Kafka's default is 3,000.
   */
  readonly initialRebalanceDelayMs: number;
  /** group.max.size: the maximum number of members per group. */
  readonly groupSizeMax: number;
  /** offset.metadata.max.bytes, at most 32,767. Kafka's default is 4,096. */
  readonly offsetMetadataBytesMax: number;
  /** offsets.retention.minutes, in milliseconds. Infinite unless it is set. */
  readonly offsetsRetentionMs: number;
  /** offsets.retention.check.interval.ms. Kafka's default is 600,000. */
  readonly offsetsRetentionCheckMs: number;
  /** coordinator.groups.max: the maximum number of groups per coordinator, in any state. */
  readonly groupsMax: number;
  /** The maximum size of one member's protocols, including their subscriptions. */
  readonly memberBytesMax: number;
  /** The maximum number of joins and syncs per coordinator that may wait for other members. */
  readonly waitingMax: number;
  /**
   * The maximum size of the records that one coordinator call writes. They must fit in one batch of
   * __consumer_offsets.
   */
  readonly batchBytesMax: number;
  /**
   * The maximum total size of one coordinator's group and offset records. The limit exists because
   * all of these records must fit in one snapshot.
   */
  readonly stateBytesMax: number;
  /** The brokers' limit on the memory of all replicated state. */
  readonly stateLimit?: StateLimit;
}
