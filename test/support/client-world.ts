/** Three simulated brokers with gateways, for tests of `flotilla/client` under faults. */
import type { Kafka } from '../../src/client/kafka.ts';
import { hostOf } from '../../src/sim/sim-cluster.ts';
import { openSessionGateway, type SessionGateway } from '../../src/sim/web-socket-gateway.ts';
import { traceLogger } from '../../src/sim/observers.ts';
import { GATEWAY_PORT } from './resuming-reader.ts';
import { inWorld, pause, type World } from './sim-broker.ts';
import { clientIn } from './sim-clients.ts';

export const TOPIC = 'orders';

export class ClientWorld implements World {
  readonly simulation: World['simulation'];
  readonly cluster: World['cluster'];
  private readonly gateways = new Map<number, SessionGateway>();

  private constructor({ simulation, cluster }: World) {
    this.simulation = simulation;
    this.cluster = cluster;
  }

  /** Runs the script once `TOPIC` exists. */
  static async run<T>(
    { seed = 1, partitions = 1, virtualMsMax = 3_600_000, settings: more = {} },
    script: (world: ClientWorld) => Promise<T>,
  ): Promise<T> {
    // Clients cannot load modules in virtual time.
    await import('../../src/client/consumer/lazy-features.ts');
    await import('../../src/client/login/authenticator.ts');
    await import('../../src/client/share/index.ts');
    const settings = { 'offsets.topic.num.partitions': 1, 'http.port': GATEWAY_PORT, ...more };
    return inWorld({ brokers: 3, seed, settings, virtualMsMax }, async (parts) => {
      const world = new ClientWorld(parts);
      for (const id of world.cluster.ids) await world.openGateway(id);
      const topic = { name: TOPIC, partitionCount: partitions, replicationFactor: 3 };
      await world.cluster.broker(1).createTopic(topic);
      await world.pause(1000);
      return script(world);
    });
  }

  get now(): number {
    return this.simulation.now;
  }

  kafka(options?: Parameters<typeof clientIn>[1]): Kafka {
    return clientIn(this, options);
  }

  /** A client that knows only broker `id` until it has connected. */
  kafkaOn(id: number, options: Parameters<typeof clientIn>[1] = {}): Kafka {
    const urls = [id, ...this.cluster.ids.filter((other) => other !== id)].map(
      (each) => `ws://${hostOf(each)}:${GATEWAY_PORT}`,
    );
    const firstMs = this.now;
    const brokers = (): string[] => (this.now - firstMs < 500 ? urls.slice(0, 1) : urls);
    return clientIn(this, { ...options, config: { brokers, ...options.config } });
  }

  pause(ms: number): Promise<void> {
    return pause(this.simulation, ms);
  }

  async until(isTrue: () => boolean, msMax = 60_000): Promise<void> {
    const endMs = this.now + msMax;
    while (!isTrue()) {
      if (this.now > endMs) throw new Error(`The condition was not met within ${msMax} ms.`);
      await this.pause(10);
    }
  }

  /** Returns the virtual time that `work` takes to resolve or reject. */
  async time(work: Promise<unknown>): Promise<number> {
    const startedMs = this.now;
    await work.catch(() => undefined);
    return this.now - startedMs;
  }

  freeze(id: number): void {
    this.simulation.suspendNode(hostOf(id));
  }

  thaw(id: number): void {
    this.simulation.resumeNode(hostOf(id));
  }

  /** Cuts the links between a client and all brokers, without closing any connection. */
  cutOff(host: string): void {
    for (const id of this.cluster.ids) this.simulation.network.partition(host, hostOf(id));
  }

  async start(id: number): Promise<void> {
    await this.cluster.startBroker(id);
    await this.openGateway(id);
  }

  async stop(id: number): Promise<void> {
    await this.gateways.get(id)!.drain(200);
    await this.cluster.stopBroker(id);
    this.simulation.killNode(hostOf(id));
  }

  private async openGateway(id: number): Promise<void> {
    const { simulation, cluster } = this;
    const host = hostOf(id);
    const modules = {
      broker: cluster.broker(id),
      metadataCaughtUp: () => cluster.broker(id).own.metadataCaughtUp(),
      quotas: cluster.node(id).quotas,
      clock: simulation.clock(host),
      logger: traceLogger(() => undefined, {}),
      network: simulation.network.node(host),
    };
    this.gateways.set(id, await openSessionGateway(modules, { host, port: GATEWAY_PORT }));
  }
}
