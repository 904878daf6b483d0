/**
 * Evens out the replicas or the preferred leaders of one topic by the rule of broker-loads.ts, one
 * move at a time. A direct move from a busy broker A to an idle broker C may be impossible, because
 * of racks, or because they share no partition. In that case, A gives one to broker B, and B gives
 * a different one to C.
 */
import type { NodeId } from '../model/ids.ts';
import type { Scope, Spread, TopicLoads } from './broker-loads.ts';

/** The replicas of a partition, preferred leader first. */
type Partition = NodeId[];
export type MayMove = (partition: Partition, from: NodeId, to: NodeId) => boolean;

/** Changes `partitions`, but never puts one into fewer racks or machines. True if a replica moved. */
export function evenOutReplicas(
  partitions: readonly Partition[],
  loads: TopicLoads,
  scope: Scope,
  mayMove: MayMove = () => true,
): boolean {
  return new Search(partitions, {
    brokers: loads.brokers.ids,
    spread: loads.replicas,
    scope,
    holdersOf: (partition) => partition,
    mayMove: (partition, from, to) => {
      if (partition.includes(to) || !mayMove(partition, from, to)) return false;
      const others = partition.filter((id) => id !== from);
      return loads.compareCrowding(to, from, others) <= 0;
    },
    move: (partition, from, to) => loads.replace(partition, from, to),
  }).run();
}

/** Only reorders the replicas of `partitions`, so nothing is copied. True if a leader changed. */
export function evenOutLeaders(
  partitions: readonly Partition[],
  loads: TopicLoads,
  scope: Scope,
  mayLead: (broker: NodeId) => boolean = () => true,
): boolean {
  const used = new Set(partitions.flat());
  return new Search(partitions, {
    brokers: loads.brokers.ids.filter((id) => used.has(id)),
    spread: loads.leaders,
    scope,
    holdersOf: (partition) => partition.slice(0, 1),
    mayMove: (partition, _from, to) => partition.includes(to) && mayLead(to),
    move: (partition, _from, to) => loads.setLeader(partition, to),
  }).run();
}

interface SearchOptions {
  readonly brokers: readonly NodeId[];
  readonly spread: Spread;
  readonly scope: Scope;
  readonly holdersOf: (partition: Partition) => readonly NodeId[];
  readonly mayMove: MayMove;
  readonly move: (partition: Partition, from: NodeId, to: NodeId) => void;
}

interface Step {
  readonly partition: Partition;
  readonly from: NodeId;
  readonly to: NodeId;
}

class Search {
  private readonly options: SearchOptions;
  private readonly sources: NodeId[];
  private readonly targets: NodeId[];
  private readonly held = new Map<NodeId, Set<Partition>>();
  /**
   * `stuck` holds the brokers from which nothing could be moved. `barred` maps each broker to the
   * other brokers that could not accept anything from it.
   *
   * Both cache failed attempts, because retrying them before every move would be too slow. Later
   * moves can make these entries outdated.
   */
  private readonly stuck = new Set<NodeId>();
  private readonly barred = new Map<NodeId, Set<NodeId>>();

  constructor(partitions: readonly Partition[], options: SearchOptions) {
    this.options = options;
    this.targets = [...options.brokers];
    for (const partition of partitions) {
      for (const id of options.holdersOf(partition)) this.heldBy(id).add(partition);
    }
    this.sources = options.brokers.filter((id) => this.held.has(id));
  }

  run(): boolean {
    let hasMoved = false;
    for (let path = this.next(); path !== undefined; path = this.next(hasMoved)) {
      hasMoved = true;
      for (const { partition, from, to } of path) {
        this.options.move(partition, from, to);
        this.heldBy(from).delete(partition);
        if (!this.sources.includes(to)) this.sources.push(to);
        this.heldBy(to).add(partition);
      }
    }
    return hasMoved;
  }

  /** Tries the most loaded brokers first as the source, and the least loaded first as the target. */
  private next(mayBeOutdated = false): readonly Step[] | undefined {
    const { spread } = this.options;
    this.sources.sort(spread.compareSources);
    this.targets.sort(spread.compareTargets);
    for (const from of this.sources) {
      if (this.stuck.has(from) || !this.targets.some((to) => this.improves(from, to))) continue;
      const path = this.direct(from) ?? this.detour(from);
      if (path !== undefined) return path;
    }
    if (!mayBeOutdated) return undefined;
    this.stuck.clear();
    this.barred.clear();
    return this.next();
  }

  private direct(from: NodeId): readonly Step[] | undefined {
    const held = this.heldBy(from);
    const barred = this.barred.get(from) ?? new Set();
    for (const to of this.targets) {
      if (barred.has(to) || !this.improves(from, to)) continue;
      const passed: Partition[] = [];
      for (const partition of held) {
        if (!this.options.mayMove(partition, from, to)) {
          passed.push(partition);
          continue;
        }
        // Move the skipped partitions to the back, or every later step would scan them again.
        for (const one of passed) held.delete(one);
        for (const one of passed) held.add(one);
        return [{ partition, from, to }];
      }
      this.barred.set(from, barred.add(to));
    }
    return undefined;
  }

  /** Searches breadth-first for a chain of moves that has the effect of a direct move. */
  private detour(source: NodeId): readonly Step[] | undefined {
    const reached = new Map<NodeId, readonly Step[]>([[source, []]]);
    for (const [from, before] of reached) {
      for (const partition of this.heldBy(from)) {
        if (reached.size === this.targets.length) break;
        // A second move of the same partition could invalidate the first.
        if (before.some((step) => step.partition === partition)) continue;
        for (const to of this.targets) {
          if (reached.has(to) || !this.options.mayMove(partition, from, to)) continue;
          const path = [...before, { partition, from, to }];
          if (this.improves(source, to)) return path;
          reached.set(to, path);
          for (const id of this.siblingsOf(to)) if (!reached.has(id)) reached.set(id, path);
        }
      }
    }
    // No chain leaves these brokers, so they need no search unless it could end among them.
    const ids = [...reached.keys()];
    for (const from of ids) if (!ids.some((to) => this.improves(from, to))) this.stuck.add(from);
    return undefined;
  }

  /**
   * A chain may enter a machine at one broker and leave it at a busier one. Each machine must keep
   * its share of a topic, so often nothing else can even out the brokers of a machine.
   */
  private siblingsOf(to: NodeId): NodeId[] {
    const { spread, scope } = this.options;
    return this.sources.filter((id) => spread.isBusierSibling(id, to, scope));
  }

  private improves(from: NodeId, to: NodeId): boolean {
    return this.options.spread.improves(from, to, this.options.scope);
  }

  private heldBy(id: NodeId): Set<Partition> {
    const held = this.held.getOrInsertComputed(id, () => new Set());
    return held;
  }
}
