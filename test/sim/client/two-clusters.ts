/**
 * Two simulated clusters with the same topics, broker IDs and advertised addresses. The test decides
 * where each address leads from the clients' network.
 */
import type { Kafka } from '../../../src/client/kafka.ts';
import type { KafkaConfig } from '../../../src/client/types.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import type { Authentication } from '../../../src/model/sasl-authentication-interfaces.ts';
import { SILENT_LOGGER } from '../../../src/platform/logger.ts';
import type { Address, Connection, Network } from '../../../src/platform/network.ts';
import { hostOf, SimCluster } from '../../../src/sim/sim-cluster.ts';
import type { Simulation } from '../../../src/sim/simulation.ts';
import { WEB_SOCKET_PORT } from '../../../src/sim/simulated-client-listeners.ts';
import { Session } from '../../../src/gateway/ws/session.ts';
import { batchOf, inWorld, pause, readAll, type World } from '../../support/sim-broker.ts';
import { clientIn } from '../../support/sim-clients.ts';
import { sessionModules } from '../../unit/gateway/session-modules.ts';

export const SIDES = ['ours', 'theirs'] as const;
export type Side = (typeof SIDES)[number];
export const IDS = [1, 2, 3];
export const TOPIC = 'orders';
export const TUNNEL = 'ws://machine:18081';
const PARTITIONS = [0, 1, 2];
const LOGIN_PORT = 8443;
const NOWHERE = { host: hostOf(1), port: 1 };
const THEIRS = 'their-';

/** With `token`, the listener requires that token. */
interface Place {
  readonly side: Side;
  readonly id: number;
  readonly token?: string;
}

export interface App {
  readonly kafka: Kafka;
  /** The URL of each connection attempt. */
  readonly dialed: string[];
  readonly warnings: string[];
  /** Everything that it has sent to each cluster, as text. */
  readonly sent: Record<Side, string>;
}

const OPTIONS = {
  brokers: IDS.length,
  machineOf: () => 'machine',
  hasGateways: true,
  settings: {
    'offsets.topic.num.partitions': 1,
    // Fewer heartbeats make the minutes cheap.
    'raft.tick.ms': 100,
    'raft.heartbeat.ms': 300,
    'raft.election.timeout.min.ms': 1000,
    'raft.election.timeout.max.ms': 2000,
  },
};

export class TwoClusters {
  readonly simulation: Simulation;
  readonly clusters: Record<Side, SimCluster>;
  /** The number of connections that have reached each cluster from the other's clients. */
  readonly strays = { ours: 0, theirs: 0 };
  private readonly places = new Map<string, Address>();
  private readonly sockets = new Map<Connection, string>();
  private listeners = 0;
  private apps = 0;

  private constructor({ simulation, cluster }: World) {
    this.simulation = simulation;
    const theirs = new SimCluster(withOwnHosts(simulation), OPTIONS);
    this.clusters = { ours: cluster, theirs };
  }

  /** At first, the advertised addresses lead to our brokers, and `TUNNEL` to our first. */
  static async run(script: (world: TwoClusters) => Promise<void>, seed = 1): Promise<void> {
    // Clients cannot load modules in virtual time.
    await import('../../../src/client/consumer/lazy-features.ts');
    await import('../../../src/client/share/index.ts');
    await inWorld({ ...OPTIONS, seed, virtualMsMax: 3_600_000 }, async (parts) => {
      const world = new TwoClusters(parts);
      await world.clusters.theirs.start();
      while (world.clusters.theirs.nodes.some((node) => node.readiness().length > 0))
        await world.pause(20);
      for (const side of SIDES) {
        const broker = world.clusters[side].broker(1);
        const partitionCount = PARTITIONS.length;
        await broker.createTopic({ name: TOPIC, partitionCount, replicationFactor: 3 });
        await world.pause(500);
        for (const partition of PARTITIONS) {
          const records = batchOf(`${side} first`);
          await broker.produce({ topic: TOPIC, partition, records, acks: -1, timeoutMs: 5000 });
        }
      }
      await world.pointAll('ours');
      await world.point(TUNNEL, { side: 'ours', id: 1 });
      await script(world);
    });
  }

  pause(ms: number): Promise<void> {
    return pause(this.simulation, ms);
  }

  /** The address that both clusters advertise for this broker. */
  urlOf(id: number): string {
    const { host, httpPort } = this.clusters.ours.endpointOf(id);
    return `ws://${host}:${httpPort}`;
  }

  /** Affects only new connections. Without a place, they are refused. */
  async point(url: string, place?: Place): Promise<void> {
    if (place === undefined) return void this.places.delete(url);
    const host = (place.side === 'theirs' ? THEIRS : '') + hostOf(place.id);
    const port = place.token ? await this.listenForToken(host, place) : WEB_SOCKET_PORT;
    this.places.set(url, { host, port });
  }

  async pointAll(side: Side, login?: { token: string }): Promise<void> {
    for (const id of IDS) await this.point(this.urlOf(id), { side, id, ...login });
  }

  /** Closes the open connections to this address. */
  cut(url: string): void {
    for (const [socket, to] of this.sockets) {
      if (to !== url) continue;
      socket.close('cut');
      this.sockets.delete(socket);
    }
  }

  async drop(url: string): Promise<void> {
    await this.point(url);
    this.cut(url);
  }

  app(
    config: Partial<KafkaConfig>,
    { side = 'ours', isBrowser = false }: { side?: Side; isBrowser?: boolean } = {},
  ): App {
    const [dialed, warnings] = [[], []] as [string[], string[]];
    const sent = { ours: '', theirs: '' };
    const host = `app-${(this.apps += 1)}`;
    const network = this.simulation.network.node(host);
    const createSocket = async (url: string): Promise<Connection> => {
      dialed.push(url);
      const address = this.places.get(url) ?? NOWHERE;
      const socket = await network.connect(address);
      const reached = address.host.startsWith(THEIRS) ? 'theirs' : 'ours';
      if (reached !== side) this.strays[reached] += 1;
      this.sockets.set(socket, url);
      const send = socket.send.bind(socket);
      socket.send = (chunks) => {
        sent[reached] += Buffer.concat(chunks).toString('latin1');
        return send(chunks);
      };
      return socket;
    };
    const logCreator: KafkaConfig['logCreator'] = () => (entry) =>
      void warnings.push(JSON.stringify(entry.log));
    const kafka = clientIn(
      { simulation: this.simulation, cluster: this.clusters[side] },
      { host, isBrowser, config: { createSocket, logLevel: 2, logCreator, ...config } },
    );
    return { kafka, dialed, warnings, sent };
  }

  /** The values in `TOPIC` that clients have written. */
  async stored(side: Side): Promise<string[]> {
    const broker = this.clusters[side].broker(2);
    const all = await Promise.all(PARTITIONS.map((at) => readAll(broker, TOPIC, at, 1)));
    return all.flat();
  }

  private async listenForToken(host: string, { side, id, token }: Place): Promise<number> {
    const port = LOGIN_PORT + (this.listeners += 1);
    const broker = this.clusters[side].broker(id);
    const modules = {
      ...sessionModules(broker, this.simulation.clock(host), SILENT_LOGGER),
      authentication: acceptOnly(token!),
    };
    const network = this.simulation.network.node(host);
    await network.listen({ host, port }, (socket) => void new Session(modules, socket));
    return port;
  }
}

function acceptOnly(token: string): Authentication {
  const answer = async (message: Uint8Array) => {
    if (!Buffer.from(message).includes(token)) throw new BrokerError('SASL_AUTHENTICATION_FAILED');
    const origin = { host: 'app', door: 'http', listener: 'HTTP' } as const;
    const principal = { name: 'shop', shownBy: 'token', ...origin } as const;
    return { reply: new Uint8Array(), principal };
  };
  return { mechanisms: () => ['OAUTHBEARER'], begin: () => ({ answer }) };
}

/** A view of the simulation in which every host name stands for another node. */
function withOwnHosts(simulation: Simulation): Simulation {
  const { network } = simulation;
  const own = ({ host, port }: Address): Address => ({ host: THEIRS + host, port });
  const node = (name: string): Network => {
    const real = network.node(THEIRS + name);
    return { ...real, connect: (address) => real.connect(own(address)) };
  };
  return {
    clock: (name: string) => simulation.clock(THEIRS + name),
    disk: (name: string) => simulation.disk(THEIRS + name),
    random: (name: string) => simulation.random(THEIRS + name),
    trace: (line: string) => simulation.trace(THEIRS + line),
    network: { node, forward: (from: Address, to: Address) => network.forward(own(from), own(to)) },
  } as unknown as Simulation;
}
