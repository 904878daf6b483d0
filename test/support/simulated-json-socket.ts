/**
 * JSON sockets to simulated brokers. The simulator has no HTTP, so the first frame of a connection
 * carries its URL.
 */
import type { IncomingMessage } from 'node:http';
import { RejectionLog } from '../../src/gateway/access/rejection-log.ts';
import type { ListenerContext } from '../../src/gateway/ws/client-session.ts';
import { jsonSockets } from '../../src/json-socket/json-sockets.ts';
import { type Logger, SILENT_LOGGER } from '../../src/platform/logger.ts';
import type { Connection } from '../../src/platform/network.ts';
import { hostOf } from '../../src/sim/sim-cluster.ts';
import type { SimulatedBroker } from '../../src/testing/simulated-broker.ts';
import type { SimulatedCluster } from '../../src/testing/simulated-cluster.ts';
import type { JsonFrame } from './json-socket.ts';

const PORT = 8090;
const LISTENER = {
  listener: 'HTTP',
  pathPrefix: '',
  allowedOrigins: [],
} as unknown as ListenerContext;

/** The gateways, one for each start of a broker, that accept JSON sockets. */
const listening = new WeakMap<object, Promise<unknown>>();

export interface SimulatedSocket {
  send(frame: object): void;
  close(): void;
  readonly closed: Promise<void>;
}

export interface SimulatedSocketOptions {
  /** A random running broker by default. */
  readonly broker?: number | undefined;
  /** The first socket of a broker sets the logger for all of them. */
  readonly logger?: Partial<Logger>;
  readonly receive: (frame: JsonFrame) => void;
}

export async function openSimulated(
  cluster: SimulatedCluster,
  url: string,
  { broker: id, logger = {}, receive }: SimulatedSocketOptions,
): Promise<SimulatedSocket> {
  const running = (cluster.brokers as SimulatedBroker[]).filter(
    (one) => one.isRunning && one.id === (id ?? one.id),
  );
  const broker = running[cluster.random.integer(0, running.length - 1)]!;
  const gateway = broker['gateway']!;
  if (!listening.has(gateway)) listening.set(gateway, listen(cluster, broker, logger));
  await listening.get(gateway);
  const network = cluster['simulation'].network.node('client');
  const connection = await network.connect({ host: hostOf(broker.id), port: PORT });
  const closed = new Promise<void>((resolve) =>
    connection.handle({
      frame: (bytes) => {
        const lines = Buffer.from(bytes).toString().trimEnd().split('\n');
        for (const line of lines) receive(JSON.parse(line) as JsonFrame);
      },
      closed: () => resolve(),
    }),
  );
  connection.send([Buffer.from(url)]);
  const send = (frame: object): void => void connection.send([Buffer.from(JSON.stringify(frame))]);
  return { send, closed, close: () => connection.close('done') };
}

function listen(
  cluster: SimulatedCluster,
  broker: SimulatedBroker,
  logger: Partial<Logger>,
): Promise<unknown> {
  const simulation = cluster['simulation'];
  const { modules } = broker['gateway']!;
  const host = hostOf(broker.id);
  const accept = jsonSockets({
    ...modules,
    logger: { ...SILENT_LOGGER, ...logger },
    rejections: new RejectionLog(modules),
    streamsTopic: undefined,
    simulated: {
      random: simulation.random(host),
      later: (work) => modules.clock.setTimer(0, work),
    },
  });
  const upgrade = (connection: Connection, url: string): void => {
    const request = { url, headers: {}, socket: {} } as IncomingMessage;
    accept({ request, listener: LISTENER, connection, offers: [], respond: () => undefined });
  };
  return simulation.network.node(host).listen({ host, port: PORT }, (connection) =>
    connection.handle({
      frame: (url) => upgrade(connection, Buffer.from(url).toString()),
      closed: () => undefined,
    }),
  );
}
