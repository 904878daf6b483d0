/**
 * Supervises the brokers. An unexpected exit is reported as a problem, unless the broker's disk has
 * a fault. Either way the broker is restarted, as an operator would do.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { SimRandom } from '../../../src/sim/sim-random.ts';
import type { ClusterProcesses } from '../../support/cluster-processes.ts';

const STOP_MS_MAX = 30_000;
const LOOK_MS_MAX = 1500;
const HEALTH_POLL_MS = 50;

export class Fleet {
  /** Problems that no injected fault explains, one sentence each. */
  readonly problems: string[] = [];
  private readonly cluster: ClusterProcesses;
  private readonly mayEnd = new Set<number>();
  private isOver = false;

  constructor(cluster: ClusterProcesses) {
    this.cluster = cluster;
  }

  get nodeIds(): readonly number[] {
    return this.cluster.nodeIds;
  }

  /** Must be called whenever a broker exits. */
  ended(nodeId: number, how: string): void {
    if (this.isOver || this.mayEnd.has(nodeId)) return;
    this.problems.push(`broker ${nodeId} exited unexpectedly: ${how}`);
    this.start(nodeId);
  }

  start(nodeId: number, env?: Readonly<Record<string, string>>): void {
    if (this.cluster.isRunning(nodeId)) return;
    this.mayEnd.delete(nodeId);
    this.cluster.startBroker(nodeId, env);
  }

  async kill(nodeId: number): Promise<void> {
    this.mayEnd.add(nodeId);
    if (this.cluster.isRunning(nodeId)) await this.cluster.kill9(nodeId);
  }

  /** Stops a broker gracefully. If that takes too long, kills it and reports a problem. */
  async stop(nodeId: number): Promise<void> {
    this.mayEnd.add(nodeId);
    if (!this.cluster.isRunning(nodeId)) return;
    const force = setTimeout(() => {
      this.problems.push(`broker ${nodeId} did not stop within ${STOP_MS_MAX} ms of SIGTERM`);
      this.cluster.signal(nodeId, 'SIGKILL');
    }, STOP_MS_MAX);
    await this.cluster.stopBroker(nodeId);
    clearTimeout(force);
  }

  /**
   * Marks an exit of this broker as expected, so that it is not reported as a problem. This lasts
   * until the broker is started again.
   */
  allowEnd(nodeId: number): void {
    this.mayEnd.add(nodeId);
  }

  pause(nodeId: number): void {
    this.cluster.signal(nodeId, 'SIGSTOP');
  }

  resume(nodeId: number): void {
    this.cluster.signal(nodeId, 'SIGCONT');
  }

  pidOf(nodeId: number): number | undefined {
    return this.cluster.pidOf(nodeId);
  }

  /** Picks a current leader half of the time, if one is known, and otherwise any broker. */
  async pickVictim(random: SimRandom, topics: readonly string[]): Promise<number> {
    const any = this.nodeIds[random.integer(0, this.nodeIds.length - 1)]!;
    const at = random.integer(0, 1_000_000);
    if (!random.chance(0.5)) return any;
    const look = this.cluster.ask(async (client) => {
      const [topic] = await client.describeTopics([topics[at % topics.length]!]);
      const partitions = topic?.partitions ?? [];
      return partitions[at % partitions.length]?.leader;
    });
    const leader = await Promise.race([look.catch(() => undefined), sleep(LOOK_MS_MAX)]);
    return typeof leader === 'number' ? leader : any;
  }

  /**
   * Waits up to `ms` for all brokers to report that the cluster is healthy. Returns undefined if
   * they do, and otherwise a description of the problem.
   */
  async whyUnhealthy(ms: number): Promise<string | undefined> {
    const deadlineMs = performance.now() + ms;
    for (;;) {
      const reason = await this.reasonNow();
      if (reason === undefined || performance.now() > deadlineMs) return reason;
      await sleep(HEALTH_POLL_MS);
    }
  }

  /** From now on, broker exits are expected. */
  finish(): void {
    this.isOver = true;
  }

  private async reasonNow(): Promise<string | undefined> {
    for (const nodeId of this.nodeIds) {
      const look = this.cluster.ask((client) => client.clusterHealth(), nodeId);
      const health = await Promise.race([look.catch(() => undefined), sleep(LOOK_MS_MAX)]);
      if (health === undefined) return `broker ${nodeId} does not respond`;
      if (!health.isHealthy) return `broker ${nodeId} reports: ${health.reasons.join(' ')}`;
    }
    return undefined;
  }
}
