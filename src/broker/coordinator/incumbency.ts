/**
 * When the replica of a coordinator's partition is in office, for groups and for transactions.
 *
 *   follower --leads, term-start committed--> loading --all of its log applied--> in office --role, append lost--> ...
 *
 * Reads confirm leadership first and wait until what was committed by then is applied: a deposed leader answers none.
 */
import { BrokerError, type ErrorName } from '../../model/errors.ts';
import type { Term } from '../../model/ids.ts';
import type { Replica } from '../../partition/replica.ts';
import type { Clock } from '../../platform/clock.ts';

/** One term of a coordinator. */
interface Office {
  readonly term: Term;
  end(): void;
}

export interface IncumbencyModules<Own extends Office> {
  readonly clock: Clock;
  /** Undefined if there is no replica here, or not yet. */
  readonly replica: () => Replica | undefined;
  /** The state machine has applied the whole log. The office calls `ended` if it cannot continue. */
  readonly open: (replica: Replica, ended: () => void) => Own;
  readonly opened?: (office: Own) => void;
  readonly left?: () => void;
}

export class Incumbency<Own extends Office> {
  private readonly modules: IncumbencyModules<Own>;
  private own: Own | undefined;
  private loadingTerm: Term | undefined;
  /** Callers that wait until this replica is in office or no longer leads. */
  private readonly waiting = new Set<() => void>();

  constructor(modules: IncumbencyModules<Own>) {
    this.modules = modules;
  }

  get office(): Own | undefined {
    return this.own;
  }

  /** Call this when the replica begins to serve as leader, or loses or changes its office. */
  changed(): void {
    const replica = this.replicaInOffice();
    const term = replica?.raft.currentTerm;
    if (this.own !== undefined && this.own.term !== term) this.leave();
    if (this.modules.replica()?.isLeader !== true) this.wakeWaiting();
    if (replica === undefined || this.own !== undefined || this.loadingTerm === term) return;
    void this.load(replica, replica.raft.currentTerm);
  }

  /** Throws NOT_COORDINATOR, or COORDINATOR_LOAD_IN_PROGRESS. */
  inOffice(): Own {
    const { currentOffice } = this;
    if (currentOffice !== undefined) return currentOffice;
    if (this.isLoading) throw new BrokerError('COORDINATOR_LOAD_IN_PROGRESS');
    throw new BrokerError('NOT_COORDINATOR');
  }

  /** True if this replica leads but is not in office yet. */
  get isLoading(): boolean {
    return this.currentOffice === undefined && this.modules.replica()?.isLeader === true;
  }

  /** Resolves when loading has ended, or after `msMax`. */
  async loaded(msMax: number): Promise<void> {
    if (!this.isLoading) return;
    await new Promise<void>((resolve) => {
      const wake = (): void => {
        timer.cancel();
        this.waiting.delete(wake);
        resolve();
      };
      const timer = this.modules.clock.setTimer(msMax, wake);
      this.waiting.add(wake);
    });
  }

  /**
   * Call this before a read. When it resolves, the state machine has everything that any coordinator acknowledged before the
   * call.
   */
  async confirmedInOffice(): Promise<Own> {
    this.inOffice();
    const replica = this.modules.replica()!;
    try {
      await replica.appliedUpTo(await replica.confirmLeadership());
    } catch (error) {
      throw asCoordinatorError(error);
    }
    return this.inOffice();
  }

  private get currentOffice(): Own | undefined {
    const { own } = this;
    return own?.term === this.replicaInOffice()?.raft.currentTerm ? own : undefined;
  }

  private async load(replica: Replica, term: Term): Promise<void> {
    this.loadingTerm = term;
    try {
      // Wait for the term-start and everything before it. After an earlier office in the same term, also wait for its
      // appends.
      await replica.appliedUpTo(replica.raft.lastPosition);
    } catch {
      // The replica has failed or is stopping, so nothing is left to load.
      return;
    } finally {
      if (this.loadingTerm === term) this.loadingTerm = undefined;
    }
    const isInOffice = this.replicaInOffice() === replica && replica.raft.currentTerm === term;
    if (isInOffice && this.own === undefined) this.takeOffice(replica);
    else this.changed();
  }

  private takeOffice(replica: Replica): void {
    const office = this.modules.open(replica, () => {
      if (this.own === office) this.leave();
      this.changed();
    });
    this.own = office;
    this.modules.opened?.(office);
    this.wakeWaiting();
  }

  private wakeWaiting(): void {
    for (const wake of [...this.waiting]) wake();
  }

  private leave(): void {
    this.own?.end();
    this.own = undefined;
    this.modules.left?.();
  }

  private replicaInOffice(): Replica | undefined {
    const replica = this.modules.replica();
    return replica?.isServing === true ? replica : undefined;
  }
}

const COORDINATOR_WORDS: Partial<Record<ErrorName, ErrorName>> = {
  NOT_LEADER_OR_FOLLOWER: 'NOT_COORDINATOR',
  KAFKA_STORAGE_ERROR: 'NOT_COORDINATOR',
  LEADER_NOT_AVAILABLE: 'COORDINATOR_NOT_AVAILABLE',
};

/** Translates an error of the partition into one that clients of a coordinator understand. */
export function asCoordinatorError(error: unknown): unknown {
  if (!(error instanceof BrokerError)) return error;
  const name = COORDINATOR_WORDS[error.errorName];
  return name === undefined ? error : new BrokerError(name, error.message);
}
