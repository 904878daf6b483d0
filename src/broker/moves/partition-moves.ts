/**
 * The leader of a partition brings its members to what the metadata says: new replicas join as learners, copy the log,
 * become voters, and those that are not wanted leave. It looks again and again and keeps no state of its own, so
 * whoever leads next goes on. Once the members are as wanted, it reports that to the metadata.
 */
import type { MetadataImage } from '../../metadata/image.ts';
import type { ReachedTarget } from '../../metadata/membership-requests.ts';
import type { CopyRate, PartitionMove } from '../../metadata/entities.ts';
import type { Membership, ReplicaId } from '../../model/log-entry.ts';
import { partitionKey, type PartitionId } from '../../model/topic-partition.ts';
import type { Host } from '../../host/host.ts';
import { nextMembership } from '../../partition/next-membership.ts';
import type { Replica } from '../../partition/replica.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import type { Logger } from '../../platform/logger.ts';
import { CopyPace, type Copy } from './copy-pace.ts';

export interface PartitionMovesModules {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly host: Host;
  readonly image: () => MetadataImage;
  /** Resolves when the image has all that was committed before the call. */
  readonly caughtUp: () => Promise<void>;
  /** For moves that have none of their own. */
  readonly defaultRate: () => CopyRate;
  /** Tells the leader of the metadata partition that these partitions have arrived. */
  readonly complete: (reached: readonly ReachedTarget[]) => Promise<void>;
}

/** While something moves. */
const LOOK_MS = 100;
/** The most partitions that one leader copies at once. The others wait, so that copies that have begun end soon. */
const COPIED_AT_ONCE = 10;
/** A new learner counts as one that copies for so long, though nobody has heard it yet. */
const BEGINNING_MS = 5000;

export class PartitionMoves {
  private readonly modules: PartitionMovesModules;
  private readonly pace: CopyPace;
  private timer: Timer | undefined;
  /** When this broker took the latest step of a partition. */
  private readonly steppedAtMs = new WeakMap<Replica, number>();
  private isReporting = false;
  private stopped = false;

  constructor(modules: PartitionMovesModules) {
    this.modules = modules;
    this.pace = new CopyPace(modules.clock);
    modules.host.leadership.onNews(({ id }) => {
      const move = modules.image().move(id.topicId, id.partition);
      const replica = move && modules.host.replica(partitionKey(id));
      if (replica?.isLeader === true) this.pace.begin({ replica, rate: this.rateOf(move!) });
    });
  }

  private rateOf({ rate }: PartitionMove): CopyRate {
    return rate ?? this.modules.defaultRate();
  }

  /** After each change of the metadata. A broker that starts replays thousands in a row, so none of them costs a look. */
  update(): void {
    if (this.timer !== undefined || this.stopped) return;
    this.timer = this.modules.clock.setTimer(LOOK_MS, () => {
      void this.lookAndAct().finally(() => {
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
   * This broker may just replay old metadata, or not hear the latest. A step towards a target that was given up since would
   * never be taken back.
   */
  private async lookAndAct(): Promise<void> {
    if (!this.look({ mayAct: false })) return;
    const isUpToDate = await this.modules.caughtUp().then(
      () => true,
      () => false,
    );
    if (isUpToDate && !this.stopped) this.look({ mayAct: true });
  }

  /** Returns true if there is something to do. */
  private look({ mayAct }: { readonly mayAct: boolean }): boolean {
    let isDue = false;
    const reached: ReachedTarget[] = [];
    const copies: Copy[] = [];
    let copying = 0;
    for (const { id, move } of this.moves()) {
      const replica = this.modules.host.replica(partitionKey(id));
      if (replica?.isServing !== true) continue;
      if (hasArrived(replica, move)) reached.push(reachedTarget(id, move));
      else {
        if (copying < COPIED_AT_ONCE) {
          const next = nextStep(replica, move);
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

  /** What waits for a broker that is dead, or that has no room, must not hold up the others. */
  private isCopying(replica: Replica): boolean {
    const { raft, options } = replica;
    if (raft.configuration.learners.length === 0) return false;
    const sinceMs = this.modules.clock.monotonic() - (this.steppedAtMs.get(replica) ?? -Infinity);
    if (sinceMs < BEGINNING_MS) return true;
    const { electionTicksMax } = options.raft;
    return raft
      .followers()
      .some((one) => !one.isVoter && !one.lacksRoom && one.ticksSinceHeard <= electionTicksMax);
  }

  private async report(reached: readonly ReachedTarget[]): Promise<void> {
    if (this.isReporting) return;
    this.isReporting = true;
    try {
      await this.modules.complete(reached);
    } catch (error) {
      // The next look reports it again.
      const reason = error instanceof Error ? error.message : String(error);
      this.modules.logger.warn('move-not-reported', { reason });
    } finally {
      this.isReporting = false;
    }
  }
}

/** Undefined while there is an obstacle. */
function nextStep({ raft }: Replica, { target }: PartitionMove): Membership | undefined {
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

function hasArrived({ raft }: Replica, { target }: PartitionMove): boolean {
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
