/**
 * Balances the load of brokers by moving one replica at a time. Rack constraints can forbid a
 * direct move from a busy broker A to an idle broker C. In that case, A gives a replica to broker
 * B, and B gives a different replica to C.
 */
export interface EvenOutOptions<Broker> {
  /** The brokers between which replicas may be moved. */
  readonly brokers: readonly Broker[];
  readonly loadOf: (broker: Broker) => number;
  /** Whether `to` may take the place of `from` in `partition`. */
  readonly mayReplace: (partition: readonly Broker[], from: Broker, to: Broker) => boolean;
  /**
   * Called after each replica move, in which the broker `to` has replaced the broker `from`, so
   * that the caller can update the broker loads.
   */
  readonly replaced: (step: Step<Broker>) => void;
}

interface Step<Broker> {
  readonly partition: Broker[];
  readonly from: Broker;
  readonly to: Broker;
}

/**
 * Modifies `partitions` until no two brokers differ by more than one replica, or no further move is
 * allowed.
 */
export function evenOut<Broker>(partitions: Broker[][], options: EvenOutOptions<Broker>): void {
  const search = new Search(partitions, options);
  for (;;) {
    const path = search.next();
    if (path === undefined) return;
    for (const step of path) search.replace(step);
  }
}

class Search<Broker> {
  private readonly options: EvenOutOptions<Broker>;
  private readonly held = new Map<Broker, Set<Broker[]>>();
  /**
   * `stuck` holds the brokers from which no replica could be moved. `barred` maps each broker to
   * the other brokers that could not accept any of its replicas.
   *
   * Both cache failed attempts, because retrying them before every move would be too slow. Later
   * moves can make these entries outdated.
   */
  private readonly stuck = new Set<Broker>();
  private readonly barred = new Map<Broker, Set<Broker>>();

  constructor(partitions: readonly Broker[][], options: EvenOutOptions<Broker>) {
    this.options = options;
    for (const broker of options.brokers) this.held.set(broker, new Set());
    for (const partition of partitions) {
      for (const broker of partition) this.held.get(broker)?.add(partition);
    }
  }

  /**
   * Finds the next replica move that improves the balance. It tries the most loaded brokers first
   * as the source, and the least loaded first as the target. If a direct move is not allowed, the
   * result is a chain of moves through other brokers.
   */
  next(): readonly Step<Broker>[] | undefined {
    const hasSkipped = this.barred.size > 0;
    const path = this.search();
    if (path !== undefined || !hasSkipped) return path;
    this.stuck.clear();
    this.barred.clear();
    return this.search();
  }

  private search(): readonly Step<Broker>[] | undefined {
    const { brokers, loadOf } = this.options;
    const byLoad = brokers.toSorted((a, b) => loadOf(a) - loadOf(b));
    for (const giver of byLoad.toReversed()) {
      if (!this.improvesBalance(giver, byLoad[0]!)) return undefined;
      if (this.stuck.has(giver)) continue;
      const path = this.direct(giver, byLoad) ?? this.detour(giver, byLoad);
      if (path !== undefined) return path;
    }
    return undefined;
  }

  replace(step: Step<Broker>): void {
    const { partition, from, to } = step;
    partition[partition.indexOf(from)] = to;
    this.held.get(from)!.delete(partition);
    this.held.get(to)!.add(partition);
    this.options.replaced(step);
  }

  private direct(from: Broker, byLoad: readonly Broker[]): readonly Step<Broker>[] | undefined {
    const held = this.held.get(from)!;
    const barred = this.barred.get(from) ?? new Set();
    for (const to of byLoad) {
      if (!this.improvesBalance(from, to)) return undefined;
      if (barred.has(to)) continue;
      const passed: Broker[][] = [];
      for (const partition of held) {
        if (!this.isAllowed(partition, from, to)) {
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

  /**
   * Searches breadth-first for a chain of moves, such as `giver` moving a replica to B and B moving
   * another replica to C. The chain must end at a broker whose load is at least 2 lower than the
   * load of `giver`. If there is no such chain, every visited broker is added to `stuck`, so that
   * later searches do not start from it.
   */
  private detour(giver: Broker, byLoad: readonly Broker[]): readonly Step<Broker>[] | undefined {
    const reached = new Map<Broker, readonly Step<Broker>[]>([[giver, []]]);
    for (const [from, before] of reached) {
      for (const partition of this.held.get(from)!) {
        if (reached.size === byLoad.length) break;
        // Move each partition at most once in a chain of moves, because a second move could
        // invalidate the first.
        if (before.some((step) => step.partition === partition)) continue;
        for (const to of byLoad) {
          if (reached.has(to) || !this.isAllowed(partition, from, to)) continue;
          const path = [...before, { partition, from, to }];
          if (this.improvesBalance(giver, to)) return path;
          reached.set(to, path);
        }
      }
    }
    for (const broker of reached.keys()) this.stuck.add(broker);
    return undefined;
  }

  private improvesBalance(giver: Broker, eligibleBroker: Broker): boolean {
    return this.options.loadOf(giver) - this.options.loadOf(eligibleBroker) > 1;
  }

  private isAllowed(partition: readonly Broker[], from: Broker, to: Broker): boolean {
    return !partition.includes(to) && this.options.mayReplace(partition, from, to);
  }
}
