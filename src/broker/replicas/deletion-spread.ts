/**
 * Deletes records on replicas that were away when the records were deleted. A leader says it with each AppendEntries
 * (partition/replicated-deletion.ts). But a leader may have been away itself, and older versions do not listen to that. So every
 * broker that knows of a deletion, leader or not, tells each replica, until the log there starts as late. The later
 * start of two replicas is right. Retention is not announced, because each replica does it by its own clock.
 */
import type { Host } from '../../host/host.ts';
import type { MetadataImage } from '../../metadata/image.ts';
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
  readonly host: Host;
  readonly image: () => MetadataImage;
  /** On the replica of another broker, which may have committed less so far; gives where its log starts then. */
  readonly deleteThere: (
    peer: NodeId,
    tp: TopicPartition & { readonly topicId: Uuid },
    before: Offset,
  ) => Promise<Offset>;
}

const LOOK_MS = 1000;

interface KnownStart {
  /** The directory of the replica. A later replica on the same broker may have the records again. */
  readonly directoryId: Uuid;
  readonly logStart: Offset;
}

export class DeletionSpread {
  private readonly modules: DeletionSpreadModules;
  /** For each broker, where the logs of its replicas start, as it has said since it connected. */
  private readonly known = new Map<NodeId, Map<PartitionKey, KnownStart>>();
  private timer: Timer | undefined;

  constructor(modules: DeletionSpreadModules) {
    this.modules = modules;
  }

  /** Until `stop`: replicas open, and deletions come, at any time. */
  start(): void {
    this.timer = this.modules.clock.setTimer(LOOK_MS, () => {
      this.start();
      for (const peer of this.known.keys()) this.tell(peer);
    });
  }

  stop(): void {
    this.timer?.cancel();
  }

  /** The peer may have been away, so nothing is known about it. */
  peerOpened(peer: NodeId): void {
    this.known.set(peer, new Map());
    this.tell(peer);
  }

  private tell(peer: NodeId): void {
    const { host } = this.modules;
    if (!host.peers.isConnected(peer)) return;
    for (const replica of host.allReplicas()) {
      const before = replica.producers?.deletedBefore;
      if (before !== undefined) void this.tellOf(replica, before, peer);
    }
  }

  private async tellOf(replica: Replica, before: Offset, peer: NodeId): Promise<void> {
    const { logger, image, deleteThere } = this.modules;
    const known = this.known.get(peer)!;
    const { key } = replica;
    const { topicId, partition } = replica.options.id;
    const topic = image().topicById(topicId);
    const there = topic?.partitions[partition]?.find(({ nodeId }) => nodeId === peer);
    if (topic === undefined || there === undefined) return;
    const { directoryId } = there;
    const told = known.get(key);
    if (told?.directoryId === directoryId && told.logStart >= before) return;
    // One request at a time. Its outcome replaces this entry.
    known.set(key, { directoryId, logStart: before });
    const tp = { topic: topic.name, partition, topicId };
    try {
      known.set(key, { directoryId, logStart: await deleteThere(peer, tp, before) });
    } catch (error) {
      known.delete(key);
      const about = { peer, partition: showTopicPartition(tp) };
      // Nobody waits for this, and the next look tries again. But an error that is not a refusal is a bug, so it is
      // logged as a warning.
      if (!(error instanceof BrokerError)) logger.warn('deletion-not-told', { ...about, error });
      else logger.debug('deletion-not-told', { ...about, reason: error.message });
    }
  }
}
