/**
 * Rebalances leaders after a failover. The preferred leader of a partition is its first replica in
 * the metadata. Any other leader transfers leadership to the preferred leader, provided that the
 * preferred leader has been connected and caught up since the previous check. Each broker only
 * decides for the partitions that it leads. Only a few partitions move at a time, so that clients
 * hardly notice.
 *
 * The metadata partition is never rebalanced: moving a single partition does not spread the load,
 * and could make a concurrent topic creation fail.
 */
import type { NodeId, Term } from '../../model/ids.ts';
import type { PartitionId } from '../../model/topic-partition.ts';
import type { Replica } from '../../partition/replica.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import type { Logger } from '../../platform/logger.ts';
import type { FollowerView } from '../../raft/describe.ts';
import { BackoffByKey } from './backoff-by-key.ts';

export interface LeaderBalancerOptions {
  readonly self: NodeId;
  /** The `leader.imbalance.check.interval.seconds` setting, in milliseconds. */
  readonly checkIntervalMs: number;
}

export interface LeaderBalancerModules {
  readonly clock: Clock;
  readonly logger: Logger;
  /** All local replicas. */
  readonly replicas: () => Iterable<BalancedReplica>;
  readonly isConnected: (broker: NodeId) => boolean;
  /**
   * Asks a broker whether it can lead partitions. It cannot if its replica of the metadata
   * partition has failed. Transferring leadership to such a broker is pointless, because it would
   * immediately give the leadership up.
   */
  readonly canLead: (broker: NodeId) => Promise<boolean>;
  /**
   * True if this broker should lead nothing for now, even partitions that were transferred to it
   * explicitly.
   */
  readonly isDraining: () => boolean;
  /**
   * Returns the partition's preferred leader. Returns undefined if there is none, or if rebalancing
   * is off (auto.leader.rebalance.enable).
   */
  readonly preferredLeader: (id: PartitionId) => NodeId | undefined;
}

export type BalancedReplica = Pick<
  Replica,
  'isServing' | 'options' | 'raft' | 'transferLeadership'
>;

interface Move {
  readonly replica: BalancedReplica;
  readonly to: NodeId;
}

/** The maximum number of concurrent leadership transfers from this broker. */
const AT_ONCE = 5;
const BETWEEN_ROUNDS_MS = 250;
/** For how long one slow sync rules out a follower. */
const SLOW_DISK_MS = 60_000;

export class LeaderBalancer {
  /**
   * The brokers that were not able to lead partitions when this broker last checked with them
   * (`canLead`).
   */
  readonly unable = new Set<NodeId>();
  private readonly options: LeaderBalancerOptions;
  private readonly modules: LeaderBalancerModules;
  /**
   * The partitions whose preferred leader was connected and caught up at the previous check, each
   * mapped to that broker. An entry is removed if the broker reconnects.
   */
  private possible = new Map<BalancedReplica, NodeId>();
  /**
   * The partitions for which an operator chose this broker as the leader. Each is mapped to the
   * Raft term of that leadership. Rebalancing skips the partition until the term changes, unless
   * this broker is being drained.
   */
  private readonly kept = new WeakMap<BalancedReplica, Term>();
  /**
   * For each partition, the backoff before the next leadership transfer. The backoff applies even
   * after a successful transfer, because the preferred leader might lose leadership again
   * immediately.
   */
  private readonly pauses = new BackoffByKey<BalancedReplica>();
  private readonly brokerPauses = new BackoffByKey<NodeId>();
  /** For each partition, the end offset of its preferred leader's last slow sync. */
  private readonly slowSyncs = new WeakMap<BalancedReplica, { offset: number; seenMs: number }>();
  private timer: Timer | undefined;
  private stopped = false;

  constructor(options: LeaderBalancerOptions, modules: LeaderBalancerModules) {
    this.options = options;
    this.modules = modules;
  }

  start(): void {
    this.after(this.options.checkIntervalMs, () => {
      void this.withEligibleTargets(this.check()).then((moves) => this.moveSome(moves));
    });
  }

  stop(): void {
    this.stopped = true;
    this.timer?.cancel();
  }

  /**
   * Called when a broker connects. Cancels the planned leadership transfers to that broker, because
   * a transfer requires its target to have been up since the previous check.
   */
  peerOpened(peer: NodeId): void {
    for (const [replica, to] of this.possible) if (to === peer) this.possible.delete(replica);
  }

  /**
   * Suspends leader rebalancing for the partition until this broker loses leadership or restarts.
   * Call this when an operator has made this broker the leader. Otherwise, rebalancing would undo
   * the operator's choice within seconds.
   */
  keep(replica: BalancedReplica): void {
    this.kept.set(replica, replica.raft.currentTerm);
  }

  private after(delayMs: number, then: () => void): void {
    if (!this.stopped) this.timer = this.modules.clock.setTimer(delayMs, then);
  }

  /**
   * Returns the leadership transfers that are possible now and were also possible at the previous
   * check.
   */
  private check(): readonly Move[] {
    const { replicas, preferredLeader } = this.modules;
    const before = this.possible;
    this.possible = new Map();
    const steady: Move[] = [];
    for (const replica of replicas()) {
      if (!replica.isServing) continue;
      const to = preferredLeader(replica.options.id);
      if (to === undefined || to === this.options.self) continue;
      const move = { replica, to };
      if (!this.isPossible(move)) continue;
      this.possible.set(replica, to);
      if (before.get(replica) === to) steady.push(move);
    }
    return steady;
  }

  private async withEligibleTargets(moves: readonly Move[]): Promise<readonly Move[]> {
    const targets = [...new Set(moves.map(({ to }) => to))];
    const areEligible = await Promise.all(targets.map((to) => this.modules.canLead(to)));
    for (const [at, to] of targets.entries()) {
      if (areEligible[at] === true) this.unable.delete(to);
      else this.unable.add(to);
    }
    return moves.filter(({ to }) => !this.unable.has(to));
  }

  private isPossible({ replica, to }: Move): boolean {
    if (!replica.isServing || !this.modules.isConnected(to)) return false;
    const isKept = this.kept.get(replica) === replica.raft.currentTerm;
    if (isKept && !this.modules.isDraining()) return false;
    // Require a caught-up target, because producers are blocked during a transfer until the new
    // leader has the whole log.
    const { electionTicksMin } = replica.options.raft;
    const follower = replica.raft.followers().find(({ nodeId }) => nodeId === to);
    return (
      follower !== undefined &&
      follower.ticksSinceContact <= electionTicksMin &&
      !this.hasSlowDisk(replica, follower) &&
      follower.ticksSinceCaughtUp <= electionTicksMin
    );
  }

  /**
   * A slow follower of a quiet partition is caught up most of the time, but a transfer to it would
   * time out. Only a write shows that it has recovered, so an idle partition tries again later.
   */
  private hasSlowDisk(replica: BalancedReplica, { isSlow, match }: FollowerView): boolean {
    if (!isSlow) return false;
    const nowMs = this.modules.clock.monotonic();
    const known = this.slowSyncs.get(replica);
    if (known?.offset === match.nextOffset) return nowMs - known.seenMs < SLOW_DISK_MS;
    this.slowSyncs.set(replica, { offset: match.nextOffset, seenMs: nowMs });
    return true;
  }

  /**
   * Performs the leadership transfers in `moves`, a few at a time, and then schedules the next
   * check.
   */
  private async moveSome(moves: readonly Move[]): Promise<void> {
    const nowMs = this.modules.clock.monotonic();
    const ready = moves.filter((move) => this.isReady(move, nowMs));
    if (ready.length === 0) return this.start();
    const round = ready.slice(0, AT_ONCE);
    const haveMoved = await Promise.all(round.map((move) => this.move(move)));
    for (const to of new Set(round.map((move) => move.to))) {
      const outcomes = haveMoved.filter((_, at) => round[at]!.to === to);
      // Back off from a broker if several transfers to it were tried and all of them failed.
      // Further attempts would only block the producers of more partitions.
      if (outcomes.length > 1 && !outcomes.includes(true)) this.brokerPauses.start(to, nowMs);
    }
    this.after(BETWEEN_ROUNDS_MS, () => void this.moveSome(ready.slice(AT_ONCE)));
  }

  private isReady(move: Move, nowMs: number): boolean {
    const { replica, to } = move;
    if (this.pauses.has(replica, nowMs) || this.brokerPauses.has(to, nowMs)) return false;
    // Verify the transfer again, because the situation may have changed since it was planned.
    if (this.modules.preferredLeader(replica.options.id) !== to) return false;
    return this.possible.get(replica) === to && this.isPossible(move);
  }

  private async move({ replica, to }: Move): Promise<boolean> {
    const { clock, logger } = this.modules;
    const partition = replica.options.name;
    this.pauses.start(replica, clock.monotonic());
    try {
      await replica.transferLeadership(to);
      logger.info('leadership-returned', { partition, to });
      return true;
    } catch (error) {
      logger.warn('leadership-not-returned', { partition, to, reason: String(error) });
      return false;
    }
  }
}
