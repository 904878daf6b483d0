/**
 * Makes the loads of brokers even by replacing one replica after the other. Where racks forbid the direct way from the busiest
 * broker to an idle one, others in between take one and give one.
 */
export interface EvenOutOptions<Broker> {
  /** The brokers that may give and take replicas. */
  readonly brokers: readonly Broker[];
  readonly loadOf: (broker: Broker) => number;
  /** Whether `to` may take the place of `from` in `partition`. */
  readonly mayReplace: (partition: readonly Broker[], from: Broker, to: Broker) => boolean;
  /** Keeps count of the loads. `to` is where `from` was. */
  readonly replaced: (step: Step<Broker>) => void;
}

interface Step<Broker> {
  readonly partition: Broker[];
  readonly from: Broker;
  readonly to: Broker;
}

/** Changes `partitions`, until no two brokers differ by more than one replica, or no replica may move any more. */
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
   * Those that could give nothing when it was last tried, and to whom the others could not. It may have changed since, but to
   * try it for each step takes too long.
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

  /** From the busiest broker that can give something to the idlest that may take it. */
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
      if (!this.isRelief(giver, byLoad[0]!)) return undefined;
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
      if (!this.isRelief(from, to)) return undefined;
      if (barred.has(to)) continue;
      const passed: Broker[][] = [];
      for (const partition of held) {
        if (!this.isAllowed(partition, from, to)) {
          passed.push(partition);
          continue;
        }
        // Those at the front would be in the way of each further step.
        for (const one of passed) held.delete(one);
        for (const one of passed) held.add(one);
        return [{ partition, from, to }];
      }
      this.barred.set(from, barred.add(to));
    }
    return undefined;
  }

  /** Breadth-first over "may hand a replica to". Whoever is reached in vain needs no search of its own. */
  private detour(giver: Broker, byLoad: readonly Broker[]): readonly Step<Broker>[] | undefined {
    const reached = new Map<Broker, readonly Step<Broker>[]>([[giver, []]]);
    for (const [from, before] of reached) {
      for (const partition of this.held.get(from)!) {
        if (reached.size === byLoad.length) break;
        // A second change of one partition could undo what allowed the first.
        if (before.some((step) => step.partition === partition)) continue;
        for (const to of byLoad) {
          if (reached.has(to) || !this.isAllowed(partition, from, to)) continue;
          const path = [...before, { partition, from, to }];
          if (this.isRelief(giver, to)) return path;
          reached.set(to, path);
        }
      }
    }
    for (const broker of reached.keys()) this.stuck.add(broker);
    return undefined;
  }

  private isRelief(giver: Broker, eligibleBroker: Broker): boolean {
    return this.options.loadOf(giver) - this.options.loadOf(eligibleBroker) > 1;
  }

  private isAllowed(partition: readonly Broker[], from: Broker, to: Broker): boolean {
    return !partition.includes(to) && this.options.mayReplace(partition, from, to);
  }
}
