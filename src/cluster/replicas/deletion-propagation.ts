/**
 * Makes sure that a DeleteRecords request also reaches the replicas that were offline at the time.
 *
 * The leader includes the deletion in every AppendEntries (partition/replicated-deletion.ts),
 * but that is not enough. The current leader might have missed the deletion itself, and older
 * versions ignore the field. So every broker that knows of a deletion keeps notifying the other
 * replicas until they have applied it. The highest log start offset wins.
 *
 * Deletions by retention are not propagated, because each replica applies retention itself.
 */
import type { MultiRaftHost } from '../../host/multi-raft-host.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import { BrokerError } from '../../model/errors.ts';
import type { NodeId, Offset, Uuid } from '../../model/ids.ts';
import {
  showTopicPartition,
  type PartitionKey,
  type TopicPartition,
} from '../../model/topic-partition.ts';
import type { Replica } from '../../partition/replica.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import type { Logger } from '../../platform/logger.ts';

export interface DeletionSpreadModules {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly host: MultiRaftHost;
  readonly image: () => MetadataImage;
  /**
   * Asks another broker to delete its replica's records below the offset `before`. Returns that
   * replica's new log start offset. The result can be lower than `before`, because a replica
   * deletes only records that it knows to be committed.
   */
  readonly deleteThere: (
    peer: NodeId,
    tp: TopicPartition & { readonly topicId: Uuid },
    before: Offset,
  ) => Promise<Offset>;
}

const CHECK_INTERVAL_MS = 1000;

interface KnownStart {
  /**
   * The directory id of the replica that reported `logStart`. The report is ignored if the
   * replica's directory id changes, because a re-created replica might have received the deleted
   * records again.
   */
  readonly directoryId: Uuid;
  readonly logStart: Offset;
}

export class DeletionPropagation {
  private readonly modules: DeletionSpreadModules;
  /** For each broker, the log start offsets that it has reported since it connected. */
  private readonly known = new Map<NodeId, Map<PartitionKey, KnownStart>>();
  private timer: Timer | undefined;

  constructor(modules: DeletionSpreadModules) {
    this.modules = modules;
  }

  /**
   * Periodically notifies the peers of deletions that they have not applied yet, until `stop` is
   * called. A single check is not enough, because replicas can open and deletions can arrive at any
   * time.
   */
  start(): void {
    this.timer = this.modules.clock.setTimer(CHECK_INTERVAL_MS, () => {
      this.start();
      for (const peer of this.known.keys()) this.notify(peer);
    });
  }

  stop(): void {
    this.timer?.cancel();
  }

  /**
   * Called when a connection to the peer opens. The peer may have been down, so forget the log
   * start offsets that it has reported.
   */
  peerOpened(peer: NodeId): void {
    this.known.set(peer, new Map());
    this.notify(peer);
  }

  private notify(peer: NodeId): void {
    const { host } = this.modules;
    if (!host.peers.isConnected(peer)) return;
    for (const replica of host.allReplicas()) {
      const before = replica.producers?.deletedBefore;
      if (before !== undefined) void this.notifyOf(replica, before, peer);
    }
  }

  private async notifyOf(replica: Replica, before: Offset, peer: NodeId): Promise<void> {
    const { logger, image, deleteThere } = this.modules;
    const known = this.known.get(peer)!;
    const { key } = replica;
    const { topicId, partition } = replica.options.id;
    const topic = image().topicById(topicId);
    const there = topic?.partitions[partition]?.find(({ nodeId }) => nodeId === peer);
    if (topic === undefined || there === undefined) return;
    const { directoryId } = there;
    const reported = known.get(key);
    if (reported?.directoryId === directoryId && reported.logStart >= before) return;
    // Record the requested offset in advance, so that no second request is sent while this one is
    // in flight. The response replaces this entry.
    known.set(key, { directoryId, logStart: before });
    const tp = { topic: topic.name, partition, topicId };
    try {
      known.set(key, { directoryId, logStart: await deleteThere(peer, tp, before) });
    } catch (error) {
      known.delete(key);
      const about = { peer, partition: showTopicPartition(tp) };
      // Only log the error, because no caller is waiting and the next check will retry the request.
      // An error that is not a BrokerError indicates a bug, so it is logged as a warning.
      if (!(error instanceof BrokerError)) logger.warn('deletion-not-told', { ...about, error });
      else logger.debug('deletion-not-told', { ...about, reason: error.message });
    }
  }
}
