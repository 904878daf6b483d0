/**
 * Counts the elections that follow a leader's silence, to notice a broker that stalls at its limit.
 * One stall starts an election in every partition that the broker leads, so the rule counts the
 * intervals that have any.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { metricsOf } from '../../../bench/support/broker-metrics.ts';
import type { ClusterProcesses } from '../../support/cluster-processes.ts';

const METRIC = 'flotilla_raft_elections_total\\{reason="election-timeout"\\}';
const INTERVAL_MS = 5000;
/** Brokers with ample memory have none, unless the machine is busy. */
const USUAL_INTERVALS_MAX = 2;
/** Elections are expected for this long after a case has stopped or started a broker. */
const RESTART_MS = 15_000;

/** Takes the intervals with elections under the limit, and in a second run without one. */
export function hasTooManyElections(limited: number, unlimited = 0): boolean {
  return limited > USUAL_INTERVALS_MAX + 2 * unlimited;
}

export class Elections implements Disposable {
  intervals = 0;
  private count = 0;
  private atStarts = 0;
  private isOpening = false;
  private readonly cluster: ClusterProcesses;
  /** The last value of each process's counter. */
  private readonly counters = new Map<number | undefined, number>();
  private pids: string;
  private restartedMs = -Infinity;
  private readonly timer = setInterval(() => void this.sample(), INTERVAL_MS);

  constructor(cluster: ClusterProcesses) {
    this.cluster = cluster;
    this.pids = this.currentPids();
  }

  /**
   * Runs a step that opens thousands of replicas. Brokers do that at different speeds, whatever their
   * memory, and a partition whose first replica is late has an election among the other two.
   */
  async whileOpening<T>(step: () => Promise<T>): Promise<T> {
    await this.sample();
    this.isOpening = true;
    const result = await step();
    await this.sample();
    this.isOpening = false;
    return result;
  }

  async sample(): Promise<void> {
    const rises = await Promise.all(this.cluster.nodeIds.map((id) => this.riseOf(id)));
    const rise = rises.reduce((sum, one) => sum + one, 0);
    if (this.pids !== this.currentPids()) this.restartedMs = performance.now();
    this.pids = this.currentPids();
    if (this.isOpening || performance.now() - this.restartedMs < RESTART_MS) this.atStarts += rise;
    else if (rise > 0) {
      this.count += rise;
      this.intervals += 1;
    }
  }

  show(): string {
    const when = this.count === 0 ? '' : ` in ${this.intervals} intervals of ${INTERVAL_MS} ms`;
    const others = this.atStarts === 0 ? '' : `, and ${this.atStarts} while replicas started`;
    return `${this.count} elections${when}${others}`;
  }

  [Symbol.dispose](): void {
    clearInterval(this.timer);
  }

  private currentPids(): string {
    return this.cluster.nodeIds.map((id) => this.cluster.pidOf(id)).join();
  }

  /** A broker that is down, stalled or at its connection limit reports its elections later. */
  private async riseOf(nodeId: number): Promise<number> {
    const pid = this.cluster.pidOf(nodeId);
    const scrape = metricsOf(this.cluster, nodeId).catch(() => undefined);
    const metric = await Promise.race([scrape, sleep(INTERVAL_MS, undefined)]);
    const before = this.counters.get(pid) ?? 0;
    const now = Math.max(before, metric?.(METRIC, 0) ?? 0);
    this.counters.set(pid, now);
    return now - before;
  }
}
