/**
 * Tracks whether this broker is the active group or transaction coordinator for one partition.
 *
 * When the broker becomes the partition's leader, it first commits an entry in the new term and
 * applies the whole log. It is then the active coordinator until it loses leadership or an append
 * fails.
 *
 * Before a read, the coordinator confirms that it is still the leader, and waits until all
 * committed entries are applied. So a deposed leader never serves a read.
 */
import { BrokerError } from '../../model/errors.ts';
import type { Term } from '../../model/ids.ts';
import type { Replica } from '../../partition/replica.ts';
import { Condition } from '../../platform/timers.ts';
import type { Clock } from '../../platform/clock.ts';
import { asCoordinatorError } from './errors.ts';

/** The active coordinator of one term. */
interface ActiveCoordinator {
  readonly term: Term;
  close(): void;
}

export interface CoordinatorLeadershipModules<Coordinator extends ActiveCoordinator> {
  readonly clock: Clock;
  /**
   * Returns the local replica of the coordinator partition. Undefined if this broker has none, or
   * has not opened it yet.
   */
  readonly replica: () => Replica | undefined;
  /**
   * Creates the active coordinator once the state machine has applied the whole log. The
   * coordinator calls `onFailure` if it cannot continue.
   */
  readonly createCoordinator: (replica: Replica, onFailure: () => void) => Coordinator;
  readonly onActivated?: (activeCoordinator: Coordinator) => void;
  readonly onResigned?: () => void;
}

export class CoordinatorLeadership<Coordinator extends ActiveCoordinator> {
  private readonly modules: CoordinatorLeadershipModules<Coordinator>;
  private coordinator: Coordinator | undefined;
  private loadingTerm: Term | undefined;
  /** Notified when the coordinator becomes active, or this replica loses leadership. */
  private readonly loadEnded: Condition;

  constructor(modules: CoordinatorLeadershipModules<Coordinator>) {
    this.modules = modules;
    this.loadEnded = new Condition(modules.clock);
  }

  get activeCoordinator(): Coordinator | undefined {
    return this.coordinator;
  }

  /** Call this when the replica starts serving as leader, loses leadership or enters a new term. */
  changed(): void {
    const replica = this.servingReplica();
    const term = replica?.raft.currentTerm;
    if (this.coordinator !== undefined && this.coordinator.term !== term) this.resign();
    if (this.modules.replica()?.isLeader !== true) this.loadEnded.notifyAll();
    if (replica === undefined || this.coordinator !== undefined || this.loadingTerm === term)
      return;
    void this.load(replica, replica.raft.currentTerm);
  }

  /**
   * Returns the active coordinator. Throws COORDINATOR_LOAD_IN_PROGRESS if it is still loading, or
   * NOT_COORDINATOR if this replica is not the leader.
   */
  requireActive(): Coordinator {
    const { currentCoordinator } = this;
    if (currentCoordinator !== undefined) return currentCoordinator;
    if (this.isLoading) throw new BrokerError('COORDINATOR_LOAD_IN_PROGRESS');
    throw new BrokerError('NOT_COORDINATOR');
  }

  /** True if this replica is the leader but its coordinator is not active yet. */
  get isLoading(): boolean {
    return this.currentCoordinator === undefined && this.modules.replica()?.isLeader === true;
  }

  /** Resolves when loading has ended, or after `timeoutMs`. */
  async waitForLoad(timeoutMs: number): Promise<void> {
    if (this.isLoading) await this.loadEnded.wait({ timeoutMs });
  }

  /**
   * Call this before a read. It confirms that this replica is still the leader. It then waits until
   * the state machine has applied every write that this or an earlier coordinator acknowledged
   * before the call.
   */
  async confirmActive(): Promise<Coordinator> {
    this.requireActive();
    const replica = this.modules.replica()!;
    try {
      await replica.appliedUpTo(await replica.confirmLeadership());
    } catch (error) {
      throw asCoordinatorError(error);
    }
    return this.requireActive();
  }

  private get currentCoordinator(): Coordinator | undefined {
    const { coordinator } = this;
    return coordinator?.term === this.servingReplica()?.raft.currentTerm ? coordinator : undefined;
  }

  private async load(replica: Replica, term: Term): Promise<void> {
    this.loadingTerm = term;
    try {
      // Wait until the whole log is applied, not just the first entry of this term. This replica
      // might already have been the coordinator in this term, and resigned because an append
      // failed. The entries that it appended before it resigned must be applied too.
      await replica.appliedUpTo(replica.raft.lastPosition);
    } catch {
      // The replica has failed or is stopping, so nothing is left to load.
      return;
    } finally {
      if (this.loadingTerm === term) this.loadingTerm = undefined;
    }
    const isActive = this.servingReplica() === replica && replica.raft.currentTerm === term;
    if (isActive && this.coordinator === undefined) this.activate(replica);
    else this.changed();
  }

  private activate(replica: Replica): void {
    const activeCoordinator = this.modules.createCoordinator(replica, () => {
      if (this.coordinator === activeCoordinator) this.resign();
      this.changed();
    });
    this.coordinator = activeCoordinator;
    this.modules.onActivated?.(activeCoordinator);
    this.loadEnded.notifyAll();
  }

  private resign(): void {
    this.coordinator?.close();
    this.coordinator = undefined;
    this.modules.onResigned?.();
  }

  private servingReplica(): Replica | undefined {
    const replica = this.modules.replica();
    return replica?.isServing === true ? replica : undefined;
  }
}
