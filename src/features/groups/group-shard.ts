/**
 * The group coordinator for one partition of `__consumer_offsets`. The code calls such a partition
 * a shard. Every replica replays the log to keep the state of the groups in memory, but only the
 * leader acts as their coordinator.
 */
import type { Uuid } from '../../model/ids.ts';
import { partitionKey, type PartitionId } from '../../model/topic-partition.ts';
import { GroupImage } from './state/group-image.ts';
import type { PartitionAge } from './state/coordinator-step.ts';
import type { MultiRaftHost } from '../../host/multi-raft-host.ts';
import type { Replica } from '../../partition/replica.ts';
import { Condition } from '../../platform/timers.ts';
import type { Clock } from '../../platform/clock.ts';
import { messageOf } from '../../base/error-message.ts';
import { retryInBackground } from '../../platform/background-retry.ts';
import type { Logger } from '../../platform/logger.ts';
import type { Random } from '../../platform/random.ts';
import { CoordinatorLeadership } from '../../cluster/coordinator/coordinator-leadership.ts';
import type { CoordinatorShard } from '../../cluster/coordinator/coordinator-runtime.ts';
import {
  ActiveGroupCoordinator,
  type GroupObserver,
  type ActiveGroupCoordinatorOptions,
} from './active-group-coordinator.ts';

export interface GroupShardModules {
  readonly clock: Clock;
  readonly random: Random;
  readonly host: MultiRaftHost;
  readonly logger: Logger;
  readonly observer: GroupObserver;
  /** Resolves when this broker has all metadata that was committed before the call. */
  readonly metadataCaughtUp: () => Promise<void>;
  readonly topicId: (name: string) => Uuid | undefined;
  readonly addedAtMs: PartitionAge;
  readonly skippedSince?: (dateMs: number) => number;
}

const CATCH_UP_RETRY_MS = 1000;

export class GroupShard implements CoordinatorShard {
  readonly id: PartitionId;
  /** Lag monitors follow the commits. */
  readonly hasLogReaders = true;
  readonly leadership: CoordinatorLeadership<ActiveGroupCoordinator>;
  private readonly options: ActiveGroupCoordinatorOptions;
  private readonly modules: GroupShardModules;
  private committed = new GroupImage();
  /**
   * A new coordinator first catches up with the metadata log. This set collects the names of the
   * topics whose deletion it sees during that time. Their offsets are kept until the catch-up ends,
   * because a topic might have been recreated with the same name (see `cleanUpDeletedTopics`).
   */
  private deferredDeletions: Set<string> | undefined;
  private catchingUp: AbortController | undefined;
  /**
   * Wakes the callers of `waitUntil` when a batch is applied or this replica stops being the active
   * coordinator.
   */
  private readonly changed: Condition;

  constructor(id: PartitionId, options: ActiveGroupCoordinatorOptions, modules: GroupShardModules) {
    this.id = id;
    this.options = options;
    this.modules = modules;
    this.changed = new Condition(modules.clock);
    this.leadership = new CoordinatorLeadership({
      clock: modules.clock,
      replica: () => modules.host.replica(partitionKey(id)),
      createCoordinator: (replica, onFailure) => this.createCoordinator(replica, onFailure),
      onActivated: (activeCoordinator) => {
        this.deferredDeletions = new Set();
        void this.cleanUpDeletedTopics(activeCoordinator, this.deferredDeletions);
      },
      onResigned: () => {
        this.deferredDeletions = undefined;
        this.catchingUp?.abort();
        this.changed.notifyAll();
      },
    });
  }

  /**
   * The committed group state that this replica has applied. Restoring a snapshot replaces the
   * object, so never keep a reference to it.
   */
  get image(): GroupImage {
    return this.committed;
  }

  /** Includes the coordinator's decisions that are not committed yet. */
  memoryBytes(kind: 'groups' | 'share-groups'): number {
    const { ahead = this.committed, groupCount = 0 } = this.activeCoordinator?.state ?? {};
    return kind === 'groups' ? ahead.memoryBytes(groupCount) : ahead.shares.memoryBytes;
  }

  apply(batch: Uint8Array): void {
    this.committed.apply(batch, this.activeCoordinator?.state.ahead);
    this.activeCoordinator?.applied(batch);
    this.changed.notifyAll();
  }

  snapshot(): Uint8Array {
    return this.committed.snapshot();
  }

  restore(state: Uint8Array): void {
    this.committed = GroupImage.fromSnapshot(state);
  }

  activeChanged(): void {
    this.leadership.changed();
  }

  /** Resolves when `isReached` returns true, when the coordinator resigns, or on a timeout. */
  async waitUntil(isReached: () => boolean, timeoutMs: number): Promise<void> {
    const until = (): boolean => this.activeCoordinator === undefined || isReached();
    await this.changed.wait({ until, timeoutMs });
  }

  /**
   * The running group coordinator. Undefined unless this replica is the partition's leader and has
   * finished loading the groups.
   */
  get activeCoordinator(): ActiveGroupCoordinator | undefined {
    return this.leadership.activeCoordinator;
  }

  /**
   * Removes the committed offsets of deleted topics. Call this right after the metadata change that
   * deleted them, before the next metadata change is applied.
   */
  topicsDeleted(names: readonly string[]): void {
    for (const name of names) {
      if (this.deferredDeletions === undefined) this.activeCoordinator?.topicDeleted(name);
      else this.deferredDeletions.add(name);
    }
  }

  private createCoordinator(replica: Replica, onFailure: () => void): ActiveGroupCoordinator {
    const { clock, random, observer, addedAtMs, skippedSince, logger } = this.modules;
    const partition = replica.options.name;
    logger.info('group-coordinator-ready', { partition, groups: this.committed.groupIds.size });
    return new ActiveGroupCoordinator(replica, this.committed, this.options, {
      clock,
      random,
      observer,
      addedAtMs,
      skippedSince,
      onFailure: (reason) => {
        logger.warn('group-coordinator-ended', { partition, reason });
        onFailure();
      },
    });
  }

  /**
   * Removes the committed offsets of deleted topics. Otherwise, if a topic were recreated, a group
   * would start reading it at an old offset.
   *
   * This method first waits for the broker's metadata to catch up. Until then, a topic that is
   * missing from the metadata might be new rather than deleted.
   *
   * Later topic deletions are applied as soon as they arrive. That cannot remove the offsets of a
   * recreated topic, because the coordinator accepts no offsets for a topic until it knows about
   * that topic.
   */
  private async cleanUpDeletedTopics(
    activeCoordinator: ActiveGroupCoordinator,
    candidates: Set<string>,
  ): Promise<void> {
    const { clock, logger, metadataCaughtUp, topicId } = this.modules;
    this.catchingUp = new AbortController();
    await retryInBackground(
      {
        clock,
        signal: this.catchingUp.signal,
        delayMs: (attempt) => (attempt === 0 ? 0 : CATCH_UP_RETRY_MS),
        warn: (error) => logger.warn('deleted-topics-not-checked', { reason: messageOf(error) }),
      },
      async () => (await metadataCaughtUp(), true),
    );
    if (this.activeCoordinator !== activeCoordinator) return;
    this.deferredDeletions = undefined;
    activeCoordinator.metadataCaughtUp();
    for (const { topic } of this.committed.allOffsets()) candidates.add(topic);
    for (const { topic } of this.committed.pending.all()) candidates.add(topic);
    for (const name of candidates)
      if (topicId(name) === undefined) activeCoordinator.topicDeleted(name);
    // Share groups track their topics by id. Compare the ids, so that a topic that was recreated
    // under the same name also counts as deleted.
    const { shares } = this.committed;
    const deleted = [...shares.groupIds].flatMap((groupId) =>
      [...shares.all('topic', groupId)].filter(([id, { name }]) => topicId(name) !== id),
    );
    for (const name of new Set(deleted.map(([, topic]) => topic.name)))
      activeCoordinator.sharedTopicDeleted(name);
  }
}
