/**
 * Three simulated brokers with default settings, and clients for them. Whatever a seed would
 * otherwise decide is fixed, such as who leads and which broker a client tries first. A change that
 * only shifts the random numbers then measures the same.
 */
import { changeQuotas } from '../../../src/broker/admin-operations/change-quotas.ts';
import { Kafka } from '../../../src/client/node/kafka.ts';
import { SETTINGS } from '../../../src/config/settings.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { GROUPS_TOPIC, METADATA_TOPIC } from '../../../src/model/topic-partition.ts';
import type { Connection } from '../../../src/platform/network.ts';
import type { Link } from '../../../src/sim/link.ts';
import { hostOf, SimCluster } from '../../../src/sim/sim-cluster.ts';
import type { SimConnection } from '../../../src/sim/sim-connection.ts';
import type { SimDisk } from '../../../src/sim/sim-disk.ts';
import {
  type Gateways,
  openGateways,
  WEB_SOCKET_PORT,
} from '../../../src/sim/simulated-client-listeners.ts';
import { traceLogger } from '../../../src/sim/observers.ts';
import type { Simulation } from '../../../src/sim/simulation.ts';

export const BROKERS = [1, 2, 3] as const;
/** Clients try broker 2 first, so their writes to partition 0 are forwarded to broker 1. */
const URLS = [2, 3, 1].map((id) => `ws://${hostOf(id)}:${WEB_SOCKET_PORT}`);
const POLL_MS = 10;
const TRANSFER_MS_MAX = 30_000;

/** The name of a client's machine, and its client ID. */
export type ClientName = 'load' | 'other';

export class Testbed {
  readonly simulation: Simulation;
  readonly cluster: SimCluster;
  /** How many connections the machine `load` has opened. */
  connections = 0;
  /** If set, clients log in, and `getToken` takes this long. */
  tokenMs: number | undefined;
  private readonly gateways = new Map<number, Gateways>();

  constructor(simulation: Simulation) {
    this.simulation = simulation;
    this.cluster = new SimCluster(simulation, { brokers: BROKERS.length });
  }

  get disks(): SimDisk[] {
    return BROKERS.map((id) => this.simulation.disk(hostOf(id)));
  }

  get peerLinks(): Link[] {
    return BROKERS.flatMap((from) =>
      BROKERS.filter((to) => to !== from).map((to) =>
        this.simulation.network.link(hostOf(from), hostOf(to)),
      ),
    );
  }

  /** Both ends of every connection between brokers. */
  get peerEnds(): SimConnection[] {
    return BROKERS.flatMap((from) =>
      BROKERS.flatMap((to) => this.simulation.network.endsOf(hostOf(from), hostOf(to))),
    );
  }

  /** The links of the machine `load`, to the brokers and back. */
  get clientLinks(): [up: Link[], down: Link[]] {
    const { network } = this.simulation;
    return [
      BROKERS.map((id) => network.link('load', hostOf(id))),
      BROKERS.map((id) => network.link(hostOf(id), 'load')),
    ];
  }

  async start(): Promise<void> {
    const { cluster } = this;
    await cluster.start();
    for (const id of cluster.ids) await this.listen(id);
    await this.until(async () => {
      const { brokers } = await cluster.broker(1).describeCluster();
      return brokers.length === cluster.ids.length;
    });
    // The first group request creates the coordinators' topic.
    const admin = this.kafka('other').admin();
    await admin.connect();
    await admin.fetchOffsets({ groupId: 'g' });
    await admin.disconnect();
    await this.assignLeaders(METADATA_TOPIC, 1);
    await this.assignLeaders(GROUPS_TOPIC, SETTINGS['offsets.topic.num.partitions'].default);
  }

  async createTopic(name: string, partitionCount: number, configs = {}): Promise<void> {
    const topic = { name, partitionCount, replicationFactor: BROKERS.length, configs };
    await this.cluster.broker(1).createTopic(topic);
    await this.assignLeaders(name, partitionCount);
  }

  /** Tries until it works, because a transfer times out if its target is far behind. */
  async transfer(topic: string, partition: number, to: number): Promise<void> {
    const attempt = () =>
      this.cluster.broker(to).transferLeadership({ topic, partition }, nodeId(to));
    if (!(await this.until(() => attempt().then(() => true), TRANSFER_MS_MAX))) await attempt();
  }

  /** Waits until the broker has as many of the topic's records as broker 1. */
  async untilCaughtUp(topic: string, id: number): Promise<void> {
    const recordsOn = (broker: number): number =>
      [...this.cluster.node(broker).replicas.allReplicas()]
        .filter(({ options }) => options.name.startsWith(`${topic}/`))
        .reduce((sum, { raft }) => sum + raft.durable.nextOffset, 0);
    await this.until(() => recordsOn(id) === recordsOn(1));
  }

  /** Adds a broker that has no replica yet. */
  async join(id: number): Promise<void> {
    await this.cluster.join(id);
    await this.listen(id);
    await this.until(() => this.cluster.node(id).readiness().length === 0);
  }

  async restart(id: number): Promise<void> {
    await this.cluster.startBroker(id);
    await this.listen(id);
  }

  async stop(id: number): Promise<void> {
    await this.gateways.get(id)!.close();
    await this.cluster.stopBroker(id);
    this.cluster.kill(id);
  }

  async limitLoad(bytesPerSecond: number): Promise<void> {
    const limits = { producer_byte_rate: bytesPerSecond, consumer_byte_rate: bytesPerSecond };
    await this.cluster.broker(1).ask(changeQuotas, [{ clientId: 'load', limits }]);
  }

  kafka(name: ClientName): Kafka {
    const random = this.simulation.random(name);
    return new Kafka({
      brokers: URLS,
      clientId: name,
      logLevel: 0,
      ...(this.tokenMs && { getToken: () => this.sleep(this.tokenMs!).then(() => 'token') }),
      clock: this.simulation.clock(name),
      // The highest integer keeps the brokers in their listed order.
      random: {
        integer: (_, high) => high,
        uint32: () => random.uint32(),
        bytes: (length) => random.bytes(length),
      },
      createSocket: (url) =>
        this.connect(name, new URL(url).hostname, WEB_SOCKET_PORT).catch((error: unknown) => {
          throw new BrokerError('NETWORK_EXCEPTION', `Cannot connect to ${url}: ${String(error)}.`);
        }),
    });
  }

  connect(name: ClientName, host: string, port: number): Promise<Connection> {
    if (name === 'load') this.connections += 1;
    return this.simulation.network.node(name).connect({ host, port });
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.simulation.after(ms, resolve));
  }

  /** Returns false if the condition is not met in time. One that throws is not met. */
  async until(isMet: () => boolean | Promise<boolean>, msMax = Infinity): Promise<boolean> {
    const endMs = this.simulation.now + msMax;
    const ask = async (): Promise<boolean> => isMet();
    while (!(await ask().catch(() => false))) {
      if (this.simulation.now >= endMs) return false;
      await this.sleep(POLL_MS);
    }
    return true;
  }

  /** The listeners are opened here, because those of `hasGateways` have no quotas in 0.7.0. */
  private async listen(id: number): Promise<void> {
    const { simulation, cluster } = this;
    const name = hostOf(id);
    const { broker, quotas } = cluster.node(id);
    const [clock, network] = [simulation.clock(name), simulation.network.node(name)];
    const logger = traceLogger((line) => simulation.trace(line), { node: id });
    this.gateways.set(id, await openGateways(name, { broker, quotas, clock, network, logger }));
  }

  /** Broker 1 leads partition 0, broker 2 partition 1, and so on. */
  private async assignLeaders(topic: string, count: number): Promise<void> {
    for (let partition = 0; partition < count; partition += 1) {
      await this.transfer(topic, partition, BROKERS[partition % BROKERS.length]!);
    }
  }
}
