/**
 * Reconciles the local replicas with the metadata: opens new replicas, removes those of deleted
 * topics and of partitions that moved away, and applies changed settings. It makes one change at a
 * time, always based on the latest metadata.
 */
import { messageOf } from '../../base/error-message.ts';
import { partitionKey, type PartitionId, type PartitionKey } from '../../model/topic-partition.ts';
import type { Uuid } from '../../model/ids.ts';
import type { ReplicaId } from '../../model/log-entry.ts';
import type { PartitionSpec, MultiRaftHost } from '../../host/multi-raft-host.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import type { Logger } from '../../platform/logger.ts';
import { isOutOfSpace } from '../../storage/disk/space-waiter.ts';
import { METADATA_PARTITION } from '../metadata/metadata-partition.ts';

/**
 * How many replicas are opened or closed concurrently. Each replica opens files, and a broker with
 * thousands of partitions must not run out of file descriptors at startup.
 */
const AT_ONCE = 16;

const RETRY_MS = 5000;

interface Opened {
  readonly id: PartitionId;
  readonly topic: string;
  readonly self?: ReplicaId;
  /**
   * True if a retry is needed, because opening the log failed on a full disk, or because removing
   * the log failed.
   */
  isToRepeat: boolean;
}

export interface ReplicaReconcilerModules {
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * The offset range of this broker's metadata log that can be replayed, from the start of the log to
 * the end of its committed records.
 */
export interface MetadataSpan {
  readonly start: number;
  readonly end: number;
}

export class ReplicaReconciler {
  private readonly host: MultiRaftHost;
  private readonly clock: Clock;
  private readonly logger: Logger;
  /** The replicas that this broker should have now, in a stable order. */
  private readonly wanted: () => ReadonlyMap<PartitionKey, PartitionSpec>;
  private readonly metadata: () => MetadataSpan;
  private readonly takeMentionEnds: () => (topicId: Uuid) => number;
  private readonly hasTopic: (topicId: Uuid) => boolean;
  private isCurrent = false;
  private hasTakenLeftovers = false;
  private readonly opened = new Map<PartitionKey, Opened>();
  private running: Promise<void> | undefined;
  private isStale = false;
  private retry: Timer | undefined;
  private stopped = false;

  constructor(
    host: MultiRaftHost,
    { clock, logger }: ReplicaReconcilerModules,
    image: {
      readonly wanted: () => ReadonlyMap<PartitionKey, PartitionSpec>;
      readonly metadata: () => MetadataSpan;
      readonly takeMentionEnds: () => (topicId: Uuid) => number;
      /** True if the topic is in the current metadata. */
      readonly hasTopic: (topicId: Uuid) => boolean;
    },
  ) {
    this.host = host;
    this.clock = clock;
    this.logger = logger;
    this.wanted = image.wanted;
    this.metadata = image.metadata;
    this.takeMentionEnds = image.takeMentionEnds;
    this.hasTopic = image.hasTopic;
  }

  /**
   * Call this when the local metadata has caught up. From then on, a topic that is missing from the
   * metadata counts as deleted.
   */
  caughtUp(): void {
    this.isCurrent = true;
    this.update();
  }

  /**
   * Starts reconciling the replicas with the metadata in the background, and returns immediately.
   */
  update(): void {
    this.isStale = true;
    if (this.running !== undefined || this.stopped) return;
    this.running = this.run().finally(() => {
      this.running = undefined;
      if (this.isStale) this.update();
    });
  }

  async stop(): Promise<void> {
    this.stopped = true;
    this.retry?.cancel();
    await this.running;
  }

  private async run(): Promise<void> {
    while (this.isStale && !this.stopped) {
      // Metadata records are applied in bursts. Yield, so that the metadata is read after a burst
      // and not in the middle of one.
      await Promise.resolve();
      this.isStale = false;
      if (this.isCurrent && !this.hasTakenLeftovers) await this.takeLeftovers();
      const wanted = this.wanted();
      const { conflicting, others } = this.unwanted(wanted);
      for (const some of groupsOf(conflicting)) await this.closeAll(some);
      // Remove the state that deleted partitions left behind. Errors can be ignored, because at
      // worst the tombstone of a deleted partition stays on disk for longer. A failure of the store
      // for Raft terms and votes is reported by the store itself.
      await this.host
        .forgetDeleted(this.metadata(), ({ topicId }) => this.isCurrent && !this.hasTopic(topicId))
        .catch(() => undefined);
      const specs = [...wanted]
        .filter(([key, spec]) => !this.configure(key, spec))
        .map(([, spec]) => spec);
      for (const some of groupsOf(specs)) await Promise.all(some.map((spec) => this.open(spec)));
      for (const some of groupsOf(others)) {
        await this.closeAll(some);
        // Stop removing replicas for now if the metadata has changed again. A deleted topic may
        // have had thousands of partitions, and a new topic should not have to wait until all of
        // them are removed.
        if (this.isStale && !this.stopped) break;
      }
    }
  }

  /**
   * Finds replicas that are still on disk from before the restart, but are no longer assigned to
   * this broker. They are added to `opened`, so that the reconciler removes them like any other
   * unassigned replica. This runs once per broker start.
   */
  private async takeLeftovers(): Promise<void> {
    try {
      const wanted = this.wanted();
      for (const replica of await this.host.replicasLeft(wanted, this.takeMentionEnds())) {
        const key = partitionKey(replica.id);
        // The metadata partition never appears in `wanted`, so it would look like a leftover
        // replica. Skip it, so that it is not removed.
        if (this.opened.has(key) || replica.id.topicId === METADATA_PARTITION.topicId) continue;
        this.opened.set(key, { ...replica, isToRepeat: false });
      }
      this.hasTakenLeftovers = true;
    } catch (error) {
      this.logger.warn('leftovers-not-found', { reason: String(error) });
      this.tryAgainLater();
    }
  }

  /**
   * Returns the open replicas that this broker should no longer have. The `conflicting` ones must
   * be removed first, because a new replica of the same partition, or of a new topic with the same
   * name, needs their directory.
   */
  private unwanted(wanted: ReadonlyMap<PartitionKey, PartitionSpec>): {
    readonly conflicting: readonly Opened[];
    readonly others: readonly Opened[];
  } {
    const unwanted = [...this.opened].flatMap(([key, opened]) => {
      const spec = wanted.get(key);
      const isSame = spec !== undefined && spec.self?.directoryId === opened.self?.directoryId;
      return isSame ? [] : [opened];
    });
    if (unwanted.length === 0) return { conflicting: [], others: [] };
    const names = new Set(Array.from(wanted.values(), directoryOf));
    return {
      conflicting: unwanted.filter((opened) => names.has(directoryOf(opened))),
      others: unwanted.filter((opened) => !names.has(directoryOf(opened))),
    };
  }

  private async closeAll(some: readonly Opened[]): Promise<void> {
    await Promise.all(some.map((opened) => this.close(opened)));
  }

  /**
   * Applies the current settings to an open replica. Returns false if the replica is not open yet,
   * or if its last open or removal has to be retried.
   */
  private configure(key: PartitionKey, { settings }: PartitionSpec): boolean {
    if (this.opened.get(key)?.isToRepeat !== false) return false;
    this.host.configure(key, settings);
    return true;
  }

  private async open(spec: PartitionSpec): Promise<void> {
    const key = partitionKey(spec.id);
    const { id, topic, self } = spec;
    const opened: Opened = { id, topic, ...(self && { self }), isToRepeat: false };
    this.opened.set(key, opened);
    try {
      await this.host.addReplica(spec);
    } catch (error) {
      opened.isToRepeat = isOutOfSpace(error);
      if (!opened.isToRepeat) return this.host.reopening.notOpened(spec, error);
      this.tryAgainLater();
      const reason = messageOf(error);
      this.logger.error('replica-not-opened', {
        partition: `${spec.topic}/${spec.id.partition}`,
        reason,
      });
      this.host.failures.notOpened(key, { reason, isLost: false });
    }
  }

  private tryAgainLater(): void {
    if (this.stopped) return;
    this.retry?.cancel();
    this.retry = this.clock.setTimer(RETRY_MS, () => this.update());
  }

  /**
   * Removes a replica because its topic was deleted, or because the partition moved to other
   * brokers.
   */
  private async close(opened: Opened): Promise<void> {
    this.opened.delete(partitionKey(opened.id));
    const isDeleted = !this.hasTopic(opened.id.topicId);
    const partition = `${opened.topic}/${opened.id.partition}`;
    try {
      if (isDeleted) await this.host.removeReplica(opened, this.metadata().end);
      else await this.host.leaveReplica(opened);
      this.logger.info(isDeleted ? 'partition-deleted' : 'replica-left', { partition });
    } catch (error) {
      // Retry the removal later, unless the partition has been assigned to this broker again by
      // then.
      this.opened.set(partitionKey(opened.id), { ...opened, isToRepeat: true });
      this.tryAgainLater();
      this.logger.error('partition-not-deleted', {
        partition,
        reason: messageOf(error),
      });
    }
  }
}

/** Returns the default name of a partition's directory. See host/files/partition-directories.ts. */
function directoryOf({ topic, id }: Pick<Opened, 'topic' | 'id'>): string {
  return `${topic}-${id.partition}`;
}

function* groupsOf<T>(all: readonly T[]): Generator<readonly T[], void, undefined> {
  for (let at = 0; at < all.length; at += AT_ONCE) yield all.slice(at, at + AT_ONCE);
}
