/**
 * Replaces local replicas whose log is damaged or lost. Such a replica no longer knows what it
 * acknowledged, so it must never vote again. The broker asks the controller for a successor: an
 * empty replica with a new id, which copies the log from the leader and becomes a voter once it has
 * caught up (reassignment-executor.ts).
 */
import { messageOf } from '../../base/error-message.ts';
import type { MultiRaftHost } from '../../host/multi-raft-host.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import { REASON_LENGTH_MAX } from '../../metadata/reassign-partitions.ts';
import type { NodeId } from '../../model/ids.ts';
import {
  partitionKey,
  showTopicPartition,
  type PartitionKey,
  type TopicPartition,
} from '../../model/topic-partition.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import type { Logger } from '../../platform/logger.ts';
import type { PartitionDescription } from '../../api/broker-api.ts';
import { canSpare } from '../reassignments/can-remove-replica.ts';

export interface ReplicaReplacerModules {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly host: MultiRaftHost;
  readonly image: () => MetadataImage;
  /**
   * Asks the partition leader for the state of the replicas. The leader first confirms that it is
   * still the leader. Rejects if the partition has no leader.
   */
  readonly describe: (tp: TopicPartition) => Promise<PartitionDescription>;
  readonly renew: (tp: TopicPartition, reason: string) => Promise<void>;
}

const CHECK_INTERVAL_MS = 5000;
/**
 * The minimum time between replacements of one replica, so that a disk that keeps damaging logs
 * does not cause endless copying.
 */
const RENEW_INTERVAL_MS_MIN = 10 * 60_000;

export class ReplicaReplacer {
  private readonly modules: ReplicaReplacerModules;
  private readonly renewedAtMs = new Map<PartitionKey, number>();
  private timer: Timer | undefined;

  constructor(modules: ReplicaReplacerModules) {
    this.modules = modules;
  }

  start(): void {
    this.timer = this.modules.clock.setTimer(CHECK_INTERVAL_MS, () => {
      this.start();
      this.check();
    });
  }

  stop(): void {
    this.timer?.cancel();
  }

  private check(): void {
    const { host, image } = this.modules;
    const lost = host.failures.lostLogs;
    if (lost.size === 0 || image().level === 0) return;
    for (const { name: topic, topicId, partitions } of image().topics) {
      for (const partition of partitions.keys()) {
        const key = partitionKey({ topicId, partition });
        const fault = lost.get(key);
        if (fault !== undefined && this.mayRenew(key))
          void this.renew({ topic, partition }, key, fault);
      }
    }
  }

  /**
   * Whether it is worth requesting a replacement for this broker's replica now. Another broker must
   * lead the partition, which shows that the other replicas form a majority. Requests for the same
   * partition are also at least `RENEW_INTERVAL_MS_MIN` apart.
   */
  private mayRenew(key: PartitionKey): boolean {
    const { clock, host, self } = this.modules;
    const leader = host.leadership.get(key)?.leader;
    if (leader === undefined || leader === self) return false;
    const renewedMs = this.renewedAtMs.get(key);
    return renewedMs === undefined || clock.monotonic() - renewedMs >= RENEW_INTERVAL_MS_MIN;
  }

  private async renew(tp: TopicPartition, key: PartitionKey, fault: string): Promise<void> {
    const { clock, logger, self, describe, renew } = this.modules;
    this.renewedAtMs.set(key, clock.monotonic());
    const partition = showTopicPartition(tp);
    try {
      // First check that the partition can do without this replica. Replacing it deletes its files,
      // and if the read error was transient, they may still hold records that are needed.
      if (!canSpare(self, await describe(tp))) {
        this.renewedAtMs.delete(key);
        return;
      }
      logger.warn('replica-renewed', { partition, reason: fault });
      await renew(tp, `broker ${self} is copying it again: ${fault}`.slice(0, REASON_LENGTH_MAX));
    } catch (error) {
      this.renewedAtMs.delete(key);
      const reason = messageOf(error);
      logger.warn('replica-not-renewed', { partition, reason });
    }
  }
}
