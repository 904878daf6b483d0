/** Connects the production client to simulated brokers. */
import { AsyncLocalStorage } from 'node:async_hooks';
import type { BrokerApi } from '../../src/api/broker-api.ts';
import { BrokerSpread } from '../../src/client/cluster/broker-spread.ts';
import { LeaderRoutes } from '../../src/client/cluster/leader-routes.ts';
import { Kafka } from '../../src/client/kafka.ts';
import type { KafkaConfig } from '../../src/client/types/config.ts';
import type { Clock } from '../../src/platform/clock.ts';
import type { Address, Connection } from '../../src/platform/network.ts';
import type { ResponseMemory } from '../../src/gateway/memory/response-memory.ts';
import { FanOut } from '../../src/gateway/reading/fan-out.ts';
import { hostOf } from '../../src/sim/sim-cluster.ts';
import { recordingLogger } from '../unit/gateway/broker.ts';
import { sessionModules } from '../unit/gateway/session-modules.ts';
import { GATEWAY_PORT, openGateway } from './resuming-reader.ts';
import type { World } from './sim-broker.ts';

/**
 * Starts the client gateway of the simulated broker `id`. Call this each time that broker starts.
 * To intercept the gateway's calls to the broker, pass a wrapper as `broker`.
 */
export async function openGatewayOf(
  { simulation, cluster }: World,
  id: number,
  broker: BrokerApi = cluster.broker(id),
  memory?: ResponseMemory,
): Promise<void> {
  const clock = simulation.clock(hostOf(id));
  const modules = sessionModules(broker, clock, recordingLogger());
  const fanOut = new FanOut(broker, clock, {}, memory);
  await openGateway(simulation.network.node(hostOf(id)), { ...modules, fanOut });
}

interface ClientOptions {
  /** The client's simulated node, which `simulation.killNode` can kill. */
  readonly host?: string;
  /** Collects the client's connections. */
  readonly sockets?: { add(socket: Connection): unknown };
  /** Replaces the node's clock. Unlike `config.clock`, it turns nothing off. */
  readonly clock?: Clock;
  /** As in a browser, the client does not connect to leaders, and its sockets hide partial frames. */
  readonly isBrowser?: boolean;
  /** As on a real machine, the client allows for pauses of its process. */
  readonly canSleep?: boolean;
  /** Called for each connection attempt. By default, it goes to the URL's host and `GATEWAY_PORT`. */
  readonly addressOf?: (url: URL) => Address;
  readonly config?: Partial<KafkaConfig>;
}

function hidePartialFrames(socket: Connection): Connection {
  const handle = socket.handle.bind(socket);
  socket.handle = (handlers) => handle({ ...handlers, alive: () => undefined });
  return Object.assign(socket, { showsOnlyFrames: true });
}

export function clientIn(
  { simulation, cluster }: World,
  {
    host = 'client',
    clock = simulation.clock(host),
    sockets,
    isBrowser = false,
    canSleep = false,
    addressOf = ({ hostname }) => ({ host: hostname, port: GATEWAY_PORT }),
    config,
  }: ClientOptions = {},
): Kafka {
  const network = simulation.network.node(host);
  const createSocket = async (url: string): Promise<Connection> => {
    const socket = await network.connect(addressOf(new URL(url)));
    sockets?.add(socket);
    return isBrowser ? hidePartialFrames(socket) : socket;
  };
  return new Kafka(
    {
      brokers: cluster.ids.map((id) => `ws://${hostOf(id)}:${GATEWAY_PORT}`),
      logLevel: 0,
      ...config,
    },
    {
      clock,
      canSleep,
      random: simulation.random(host),
      createSocket,
      LeaderRoutes: isBrowser ? undefined : LeaderRoutes,
      BrokerSpread: isBrowser ? undefined : BrokerSpread,
      atEndOfTurn: isBrowser ? undefined : (work) => clock.setTimer(0, work),
      captureContext: isBrowser ? undefined : () => AsyncLocalStorage.snapshot(),
      ownTransactions: isBrowser ? undefined : new AsyncLocalStorage(),
      logCreator: () => () => undefined,
      toBytes: (bytes) => Buffer.from(bytes),
    },
  );
}

/** A client of a cluster with `hasGateways`, which lists the advertised addresses of `listed`. */
export function clientOfMachines(
  world: World,
  host: string,
  listed: readonly number[],
  options: ClientOptions = {},
) {
  const { simulation, cluster } = world;
  const urls = listed
    .map((id) => cluster.endpointOf(id))
    .map((endpoint) => `ws://${endpoint.host}:${endpoint.httpPort}`);
  const config = { brokers: urls, ...options.config };
  let attempts = 0;
  const addressOf = ({ hostname, port }: URL): Address => {
    attempts += 1;
    return { host: hostname, port: Number(port) };
  };
  return {
    kafka: clientIn(world, { ...options, host, addressOf, config }),
    /** The brokers that it is connected to. */
    brokers: (): number[] =>
      simulation.network
        .endsOf(host)
        .map(({ remote }) => cluster.ids.find((id) => hostOf(id) === remote.host)!),
    attempts: (): number => attempts,
  };
}
