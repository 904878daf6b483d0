/**
 * Explores all states of a model. Each state is encoded as a few numbers (sites.ts, histories.ts),
 * and is stored with the step that led to it.
 *
 * Three reductions keep the search small:
 * - States that differ only in server names are explored once (canonical.ts).
 * - A state is skipped if another state subsumes it, meaning that the other state differs only by
 * having more messages in flight (visited-states.ts).
 * - If a server can respond to a message without changing its own state, it responds immediately.
 * This is safe because an extra message never prevents a step.
 *
 * Depth-first search lets more states be skipped early. Breadth-first search finds a shortest
 * counterexample.
 */
import { InvariantViolation } from '../../../src/base/invariant.ts';
import { RaftNode } from '../../../src/raft/raft-node.ts';
import { packBudget, spend, type Bounds } from './bounds.ts';
import { Canonical } from './canonical.ts';
import { Covered } from './visited-states.ts';
import { Histories } from './histories.ts';
import { receiverOf } from './server-states.ts';
import { Records } from './records.ts';
import { describeStep } from './report.ts';
import { Sites, type Step } from './sites.ts';

export interface SearchOptions {
  readonly order?: 'depth-first' | 'breadth-first';
  readonly statesMax?: number;
  readonly secondsMax?: number;
  /** The Raft implementation to check. Defaults to the production one. */
  readonly core?: typeof RaftNode;
  /**
   * If true, symmetry is the only reduction that the search uses. Comparing the result with a
   * normal search verifies that the other reductions lose no states.
   */
  readonly isPlain?: boolean;
}

export interface SearchResult {
  readonly isComplete: boolean;
  /** The number of states explored. */
  readonly states: number;
  /** How many of those states remain distinct if messages in flight are ignored. */
  readonly kernels: number;
  readonly transitions: number;
  /**
   * The most steps that the search took from the initial state to reach any state. Breadth-first
   * search reaches each state in the fewest possible steps.
   */
  readonly depth: number;
  /** States that were found but not yet explored. */
  readonly frontier: number;
  readonly seconds: number;
  /** The number of distinct single-server states. */
  readonly serverStates: number;
  /**
   * The number of obsolete responses that were delivered only to verify that they have no effect.
   * The search relies on this when it drops obsolete responses.
   */
  readonly voidTried: number;
  /** The violation, with the steps that lead to it. */
  readonly violation: { readonly message: string; readonly way: readonly string[] } | undefined;
}

export function search(bounds: Bounds, options: SearchOptions = {}): SearchResult {
  return new Search(bounds, options).run();
}

class Search {
  private readonly bounds: Bounds;
  private readonly options: Required<SearchOptions>;
  private readonly sites: Sites;
  private readonly histories: Histories;
  private readonly canonical: Canonical;
  private readonly covered: Covered;
  /**
   * One row of numbers for each state that the search has found. A row starts with the state
   * itself: one number per server (sites.ts), the history variables, and the remaining event
   * budget. The rest records how the state was reached: its depth, its parent row, the server that
   * took the step, and the index of that step.
   */
  private readonly records: Records;
  /**
   * The states that are waiting to be explored, as indexes into `records`. The queue starts at
   * `head`.
   */
  private readonly pending: number[] = [];
  private head = 0;
  /**
   * The states in `pending` that will be skipped, because a state that was found later subsumes
   * them.
   */
  private readonly idle = new Set<number>();
  private readonly startedAtMs = performance.now();
  private transitions = 0;
  private depth = 0;

  constructor(bounds: Bounds, options: SearchOptions) {
    this.bounds = bounds;
    this.options = { ...DEFAULTS, ...options };
    const { core, isPlain } = this.options;
    this.sites = new Sites(bounds, core, isPlain);
    this.histories = new Histories(this.sites.locals, bounds);
    this.canonical = new Canonical(bounds, this.sites, this.histories);
    this.covered = new Covered(this.sites, isPlain);
    this.records = new Records(bounds.servers + 6);
  }

  run(): SearchResult {
    const ids = Array.from({ length: this.bounds.servers }, (_, i) => i + 1);
    const start = ids.map((id) => this.sites.start(id));
    this.add(start, this.histories.start(), packBudget(this.bounds.budget), [0, -1, 0, 0]);
    let violation: SearchResult['violation'];
    for (let turn = 0; violation === undefined && this.frontier > 0; turn += 1) {
      if (this.isOver(turn)) break;
      const at = this.takeNext();
      if (!this.idle.delete(at)) violation = this.follow(at);
    }
    return this.result(violation);
  }

  private get frontier(): number {
    return this.pending.length - this.head;
  }

  private get seconds(): number {
    return (performance.now() - this.startedAtMs) / 1000;
  }

  private isOver(turn: number): boolean {
    const { statesMax, secondsMax } = this.options;
    return this.records.count >= statesMax || (turn % 64 === 0 && this.seconds > secondsMax);
  }

  private takeNext(): number {
    if (this.options.order === 'depth-first') return this.pending.pop()!;
    this.head += 1;
    return this.pending[this.head - 1]!;
  }

  private follow(at: number): SearchResult['violation'] {
    const { servers } = this.bounds;
    const record = this.records.read(at);
    const sites = record.slice(0, servers);
    const [history, budget, depth] = record.slice(servers) as [number, number, number];
    this.depth = Math.max(this.depth, depth);
    for (let server = 0; server < servers; server += 1) {
      for (const [place, step] of this.sites.stepsOf(sites[server]!).choices.entries()) {
        const left = spend(budget, step.spending);
        if (left === undefined) continue;
        this.transitions += 1;
        try {
          if (step.violation !== undefined) throw new InvariantViolation(step.violation);
          const next = this.after(sites, server, step);
          const after = this.histories.after(history, step.event);
          const locals = next.map((site) => this.sites.localOf(site));
          this.histories.check(after, locals);
          this.add(next, after, left, [depth + 1, at, server, place]);
        } catch (error) {
          if (!(error instanceof InvariantViolation)) throw error;
          const way = [...this.wayTo(at), this.describe(sites[server]!, server, place)];
          return { message: error.message, way };
        }
      }
    }
    return undefined;
  }

  private after(sites: readonly number[], server: number, step: Step): number[] {
    const next = [...sites];
    next[server] = step.next;
    this.deliver(step.sent, next);
    for (let isNew = true; isNew;) {
      isNew = next.some((site) => this.deliver(this.sites.stepsOf(site).replies, next));
    }
    return next;
  }

  /**
   * Adds each packet to its receiver's inbox. Returns true if at least one packet was not already
   * there.
   */
  private deliver(packets: readonly number[], sites: number[]): boolean {
    let isNew = false;
    for (const packet of packets) {
      const to = receiverOf(packet) - 1;
      const before = sites[to]!;
      sites[to] = this.sites.send(before, packet);
      isNew ||= sites[to] !== before;
    }
    return isNew;
  }

  private add(
    sites: readonly number[],
    history: number,
    budget: number,
    way: readonly [depth: number, parent: number, server: number, place: number],
  ): void {
    const record = this.records.count;
    const below = this.covered.add(this.canonical.formOf(sites, history), budget, record);
    if (below === undefined) return;
    this.records.push([...sites, history, budget, ...way]);
    this.pending.push(record);
    const isShortest = this.options.order === 'breadth-first';
    for (const other of below) {
      // The new state can take every step that the state `other` can, so there is no need to
      // explore `other`. However, a breadth-first search must find the shortest counterexample, so
      // it skips `other` only if both states are at the same depth.
      if (!isShortest || this.depthOf(other) === way[0]) this.idle.add(other);
    }
  }

  private depthOf(record: number): number {
    return this.records.read(record)[this.bounds.servers + 2]!;
  }

  private wayTo(at: number): string[] {
    const lines: string[] = [];
    for (let record = this.records.read(at); ;) {
      const [parent, server, place] = record.slice(-3) as [number, number, number];
      if (parent < 0) return lines.reverse();
      record = this.records.read(parent);
      lines.push(this.describe(record[server]!, server, place));
    }
  }

  private describe(site: number, server: number, place: number): string {
    const { key } = this.sites.stepsOf(site).choices[place]!;
    return describeStep(this.sites.locals, this.sites.localOf(site), server + 1, key);
  }

  /**
   * The search skips responses that it considers obsolete. This method verifies that delivering
   * them really has no effect. Call it only after the search has completed.
   */
  private checkVoid(): Pick<SearchResult, 'voidTried' | 'violation'> {
    try {
      return { voidTried: this.sites.locals.checkVoid(), violation: undefined };
    } catch (error) {
      if (!(error instanceof InvariantViolation)) throw error;
      return { voidTried: 0, violation: { message: error.message, way: [] } };
    }
  }

  private result(violation: SearchResult['violation']): SearchResult {
    const isComplete = violation === undefined && this.frontier === 0;
    return {
      isComplete,
      states: this.records.count,
      kernels: this.covered.kernels.size,
      transitions: this.transitions,
      depth: violation?.way.length ?? this.depth,
      frontier: this.frontier,
      serverStates: this.sites.locals.count,
      seconds: this.seconds,
      ...(isComplete ? this.checkVoid() : { voidTried: 0, violation }),
    };
  }
}

const DEFAULTS = {
  order: 'depth-first',
  statesMax: Infinity,
  secondsMax: Infinity,
  core: RaftNode,
  isPlain: false,
} as const;
