import type { BrokerNode } from '../broker/broker-node.ts';
import { hostOf, type SimCluster } from '../sim/sim-cluster.ts';
import type { PowerCut } from '../sim/disk-tree.ts';
import { traceLogger } from '../sim/observers.ts';
import { openSessionGateway, type SessionGateway } from '../sim/web-socket-gateway.ts';
import type { Simulation } from '../sim/simulation.ts';
import type { Slot } from './fault-injection-interfaces.ts';
import { TestingError } from './api-misuse-error.ts';

export const GATEWAY_PORT = 8080;
const DRAIN_MS = 200;

/**
 * Controls one simulated broker and its gateway across restarts. Each start creates a new broker
 * instance.
 */
export class SimulatedBroker implements Slot {
  readonly id: number;
  readonly url: string;
  private readonly simulation: Simulation;
  private readonly cluster: SimCluster;
  private state: 'down' | 'starting' | 'running' | 'stopping' = 'down';
  private gateway: SessionGateway | undefined;
  /** Called when the current broker instance ends. It wakes any pending `start` or `stop` call. */
  private endIncarnation: () => void = () => undefined;

  constructor(
    id: number,
    { simulation, cluster }: { simulation: Simulation; cluster: SimCluster },
  ) {
    this.id = id;
    this.url = `ws://${hostOf(id)}:${GATEWAY_PORT}`;
    this.simulation = simulation;
    this.cluster = cluster;
  }

  get isRunning(): boolean {
    return this.state === 'running';
  }

  get node(): BrokerNode | undefined {
    return this.isRunning ? this.cluster.node(this.id) : undefined;
  }

  get syncDelayMs(): number {
    return this.simulation.disk(hostOf(this.id)).syncDelayMs;
  }

  set syncDelayMs(ms: number) {
    this.simulation.disk(hostOf(this.id)).syncDelayMs = ms;
  }

  async start(): Promise<void> {
    if (this.state !== 'down') {
      throw new TestingError(
        `Broker ${this.id} is ${this.isRunning ? 'already running' : this.state}; call kill(${this.id}) or stop(${this.id}) before restart(${this.id}).`,
      );
    }
    this.state = 'starting';
    let isOver = false;
    const over = new Promise<void>((resolve) => {
      this.endIncarnation = () => {
        isOver = true;
        resolve();
      };
    });
    try {
      await Promise.race([this.open(), over]);
    } catch (error) {
      if (!isOver) await this.kill();
      throw error;
    }
    if (isOver) {
      throw new TestingError(
        `Broker ${this.id} was killed while it started; await its start before kill(${this.id}).`,
      );
    }
    this.state = 'running';
  }

  kill(): Promise<void> {
    return this.end('process', {});
  }

  crash(cut: PowerCut): Promise<void> {
    return this.end('power', cut);
  }

  async stop(): Promise<void> {
    if (this.state !== 'running') {
      throw new TestingError(`Broker ${this.id} is ${this.state}; await that first.`);
    }
    this.state = 'stopping';
    const over = new Promise<'over'>((resolve) => (this.endIncarnation = () => resolve('over')));
    const stopped = async (): Promise<void> => {
      await this.gateway?.drain(DRAIN_MS);
      await this.cluster.stopBroker(this.id);
    };
    if ((await Promise.race([stopped(), over])) !== 'over') await this.end('process', {});
  }

  private end(kind: 'process' | 'power', cut: PowerCut): Promise<void> {
    if (this.state === 'down') {
      const text = `Broker ${this.id} is already down; restart(${this.id}) starts it again.`;
      return Promise.reject(new TestingError(text));
    }
    this.state = 'down';
    this.gateway = undefined;
    this.cluster.kill(this.id, kind, cut);
    this.endIncarnation();
    return Promise.resolve();
  }

  private async open(): Promise<void> {
    const { simulation, cluster, id } = this;
    const name = hostOf(id);
    await cluster.startBroker(id);
    const modules = {
      broker: cluster.node(id).broker,
      quotas: cluster.node(id).quotas,
      clock: simulation.clock(name),
      logger: traceLogger((line) => simulation.trace(line), { node: id }),
      network: simulation.network.node(name),
    };
    this.gateway = await openSessionGateway(modules, { host: name, port: GATEWAY_PORT });
  }
}
