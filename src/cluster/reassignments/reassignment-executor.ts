/**
 * Makes a partition's Raft membership match its target in the metadata. New replicas join as
 * learners, copy the log and become voters, and unwanted replicas leave. The leader checks
 * periodically and keeps no state of its own, so a new leader simply continues. Once the membership
 * matches, the leader reports that to the controller.
 */
import { messageOf } from '../../base/error-message.ts';
import { isFenced } from '../../metadata/fenced-brokers.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import type { ReachedTarget } from '../../metadata/membership-requests.ts';
import type { PartitionMove } from '../../metadata/entities.ts';
import type { CopyRate } from '../../model/replication-throttle-rate.ts';
import type { Membership, ReplicaId } from '../../model/log-entry.ts';
import { partitionKey, type PartitionId } from '../../model/topic-partition.ts';
import type { MultiRaftHost } from '../../host/multi-raft-host.ts';
import { nextMembership } from '../../partition/next-membership-change.ts';
import type { Replica } from '../../partition/replica.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import type { Logger } from '../../platform/logger.ts';
import { isSameReplica } from '../../raft/quorum.ts';
import { ReplicationThrottle, type Copy } from './replication-throttle.ts';

export interface ReassignmentExecutorModules {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly host: MultiRaftHost;
  readonly image: () => MetadataImage;
  /**
   * Resolves when this broker's metadata contains everything that was committed before the call.
   */
  readonly caughtUp: () => Promise<void>;
  /** The copy rate limit for partition moves that do not specify their own. */
  readonly defaultRate: () => CopyRate;
  /** Reports to the controller that these partitions have reached their targets. */
  readonly complete: (reached: readonly ReachedTarget[]) => Promise<void>;
}

/** The check interval while any partition is moving. */
const CHECK_INTERVAL_MS = 100;
/**
 * The maximum number of partitions that one leader copies at once. The others wait, so that running
 * copies finish quickly.
 */
const COPIED_AT_ONCE = 10;
/**
 * How long a new learner has to respond to the leader. Until then, its partition counts toward
 * `COPIED_AT_ONCE`, as if the learner were already copying the log.
 */
const NEW_LEARNER_GRACE_MS = 5000;

export class ReassignmentExecutor {
  private readonly modules: ReassignmentExecutorModules;
  private readonly pace: ReplicationThrottle;
  private timer: Timer | undefined;
  /** When this broker last proposed a membership change for each partition. */
  private readonly steppedAtMs = new WeakMap<Replica, number>();
  private isReporting = false;
  private stopped = false;

  constructor(modules: ReassignmentExecutorModules) {
    this.modules = modules;
    this.pace = new ReplicationThrottle(modules.clock);
    modules.host.leadership.onChange(({ id }) => {
      const move = modules.image().move(id.topicId, id.partition);
      const replica = move && modules.host.replica(partitionKey(id));
      if (replica?.isLeader === true) this.pace.begin({ replica, rate: this.rateOf(move!) });
    });
  }

  private rateOf({ rate }: PartitionMove): CopyRate {
    return rate ?? this.modules.defaultRate();
  }

  /**
   * Call this after each metadata change. It only schedules a check, because a starting broker
   * replays thousands of changes in a row.
   */
  update(): void {
    if (this.timer !== undefined || this.stopped) return;
    this.timer = this.modules.clock.setTimer(CHECK_INTERVAL_MS, () => {
      void this.checkAndAct().finally(() => {
        this.timer = undefined;
        if (this.moves().next().done !== true) this.update();
      });
    });
  }

  stop(): void {
    this.stopped = true;
    this.timer?.cancel();
    this.pace.stop();
  }

  private *moves(): Generator<{ id: PartitionId; move: PartitionMove }, void, undefined> {
    for (const { topicId, moved } of this.modules.image().topics) {
      for (const [partition, { move }] of moved ?? []) {
        if (move !== undefined) yield { id: { topicId, partition }, move };
      }
    }
  }

  /**
   * Catches up with the metadata before advancing any reassignment. Stale metadata may still
   * contain a reassignment that has been canceled, and a membership change made for it would never
   * be undone.
   */
  private async checkAndAct(): Promise<void> {
    if (!this.check({ mayAct: false })) return;
    const isUpToDate = await this.modules.caughtUp().then(
      () => true,
      () => false,
    );
    if (isUpToDate && !this.stopped) this.check({ mayAct: true });
  }

  /**
   * Checks the moves of the partitions that this broker leads, and advances them if `mayAct` is
   * set. Returns true if any move needs an action.
   */
  private check({ mayAct }: { readonly mayAct: boolean }): boolean {
    let isDue = false;
    const reached: ReachedTarget[] = [];
    const copies: Copy[] = [];
    let copying = 0;
    for (const { id, move } of this.moves()) {
      const replica = this.modules.host.replica(partitionKey(id));
      if (replica?.isServing !== true) continue;
      const target = targetVoters(replica, move, this.modules.image());
      if (hasTargetVoters(replica, target)) reached.push(reachedTarget(id, move));
      else {
        if (copying < COPIED_AT_ONCE) {
          const next = nextStep(replica, target);
          isDue ||= next !== undefined;
          if (next !== undefined && mayAct) {
            replica.step({ kind: 'membership-proposed', membership: next });
            this.steppedAtMs.set(replica, this.modules.clock.monotonic());
          }
          if (this.isCopying(replica)) copying += 1;
        }
        copies.push({ replica, rate: this.rateOf(move) });
      }
    }
    this.pace.update(copies);
    if (reached.length > 0) void this.report(reached);
    return isDue;
  }

  /**
   * True if the partition counts toward the limit on concurrent copies. A copy to a broker that is
   * dead or out of disk space does not count, so that it does not block the other moves.
   */
  private isCopying(replica: Replica): boolean {
    const { raft, options } = replica;
    if (raft.configuration.learners.length === 0) return false;
    const sinceMs = this.modules.clock.monotonic() - (this.steppedAtMs.get(replica) ?? -Infinity);
    if (sinceMs < NEW_LEARNER_GRACE_MS) return true;
    const { electionTicksMax } = options.raft;
    return raft
      .followers()
      .some((one) => !one.isVoter && !one.lacksRoom && one.ticksSinceContact <= electionTicksMax);
  }

  private async report(reached: readonly ReachedTarget[]): Promise<void> {
    if (this.isReporting) return;
    this.isReporting = true;
    try {
      await this.modules.complete(reached);
    } catch (error) {
      // No retry is needed here, because the next periodic check reports the finished moves to the
      // controller again.
      const reason = messageOf(error);
      this.modules.logger.warn('move-not-reported', { reason });
    } finally {
      this.isReporting = false;
    }
  }
}

/**
 * A fenced broker stays in the replica list until it is replaced, and can never catch up. A move
 * does not wait for it, unless the move would also remove a voter.
 */
function targetVoters(
  { raft }: Replica,
  { target }: PartitionMove,
  image: MetadataImage,
): readonly ReplicaId[] {
  const unfenced = target.filter(({ nodeId }) => !isFenced(image, nodeId));
  const stays = (voter: ReplicaId): boolean => unfenced.some((one) => isSameReplica(one, voter));
  return raft.configuration.voters.every(stays) ? unfenced : target;
}

/**
 * Returns the next Raft membership on the way to the move's target replicas, or undefined while
 * that change is blocked.
 */
function nextStep({ raft }: Replica, target: readonly ReplicaId[]): Membership | undefined {
  const { voters, learners } = raft.configuration;
  const keepsUp = (learner: ReplicaId): boolean => {
    const others = learners.filter((one) => one !== learner);
    const promoted = { voters: [...voters, learner], learners: others };
    return raft.membershipBlocker(promoted) === undefined;
  };
  const membership = nextMembership(raft.configuration, target, keepsUp);
  if (membership === undefined) return undefined;
  return raft.membershipBlocker(membership) === undefined ? membership : undefined;
}

function hasTargetVoters({ raft }: Replica, target: readonly ReplicaId[]): boolean {
  return raft.membershipBlocker({ voters: target, learners: [] }) === 'unchanged';
}

function reachedTarget({ topicId, partition }: PartitionId, move: PartitionMove): ReachedTarget {
  return {
    topicId,
    partition,
    round: move.round,
    replicas: move.target.map(({ nodeId }) => nodeId),
  };
}
