/**
 * The accounting test's clients that have nothing but a WebSocket. The simulator has no HTTP, so the
 * first frame of a connection carries its URL.
 */
import type { IncomingMessage } from 'node:http';
import { RejectionLog } from '../../../src/gateway/rejection-log.ts';
import type { ListenerContext } from '../../../src/gateway/ws/client-session.ts';
import { jsonSockets } from '../../../src/json-socket/json-sockets.ts';
import { SILENT_LOGGER } from '../../../src/platform/logger.ts';
import type { Connection } from '../../../src/platform/network.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import type { SimulatedBroker } from '../../../src/testing/simulated-broker.ts';
import type { Ending, Member, Shop } from './applications.ts';
import type { Order } from './ledger.ts';

const PORT = 8090;
const PATH = '/v1/topics/orders/records';
const LISTENER = {
  listener: 'HTTP',
  pathPrefix: '',
  allowedOrigins: [],
} as unknown as ListenerContext;

/** The gateways, one for each start of a broker, that accept JSON sockets. */
const listening = new WeakMap<object, Promise<unknown>>();

interface Frame {
  readonly id?: number;
  readonly key: string;
  readonly value: string;
  readonly partition: number;
  readonly offset: number;
  readonly ack: string;
  readonly error?: { readonly name: string };
}

interface Socket {
  send(frame: object): void;
  close(): void;
  readonly closed: Promise<void>;
}

function listen({ cluster, orders, failures }: Shop, broker: SimulatedBroker): Promise<unknown> {
  const simulation = cluster['simulation'];
  const { modules } = broker['gateway']!;
  const host = hostOf(broker.id);
  const accept = jsonSockets({
    ...modules,
    logger: {
      ...SILENT_LOGGER,
      warn: (_, { partition, from, to } = {}) =>
        orders.reportGap(Number(partition), Number(from), Number(to)),
      error: (_, fields) => failures.push(fields),
    },
    rejections: new RejectionLog(modules),
    streamsTopic: undefined,
    simulated: {
      random: simulation.random(host),
      later: (work) => modules.clock.setTimer(0, work),
    },
  });
  const upgrade = (connection: Connection, url: string): void => {
    const send = connection.send.bind(connection);
    connection.send = (chunks) => chunks.map((chunk) => send([chunk])).every(Boolean);
    const request = { url, headers: {}, socket: {} } as IncomingMessage;
    accept({ request, listener: LISTENER, connection, offers: [] });
  };
  return simulation.network.node(host).listen({ host, port: PORT }, (connection) =>
    connection.handle({
      frame: (url) => upgrade(connection, Buffer.from(url).toString()),
      closed: () => undefined,
    }),
  );
}

async function open(shop: Shop, url: string, receive: (frame: Frame) => void): Promise<Socket> {
  const { cluster } = shop;
  const running = cluster.brokers.filter(({ isRunning }) => isRunning) as SimulatedBroker[];
  const broker = running[cluster.random.integer(0, running.length - 1)]!;
  const gateway = broker['gateway']!;
  if (!listening.has(gateway)) listening.set(gateway, listen(shop, broker));
  await listening.get(gateway);
  const network = cluster['simulation'].network.node('client');
  const connection = await network.connect({ host: hostOf(broker.id), port: PORT });
  const closed = new Promise<void>((resolve) =>
    connection.handle({
      frame: (bytes) => {
        const frame = JSON.parse(Buffer.from(bytes).toString()) as Frame;
        if (!frame.error) receive(frame);
      },
      closed: () => resolve(),
    }),
  );
  connection.send([Buffer.from(url)]);
  const send = (frame: object): void => void connection.send([Buffer.from(JSON.stringify(frame))]);
  return { send, closed, close: () => connection.close('done') };
}

/** Writes the orders on a new socket. Those without a receipt may or may not be written. */
export async function writeJson(shop: Shop, key: string, orders: readonly Order[]): Promise<void> {
  let receipts = 0;
  const socket = await open(shop, PATH, ({ id, partition, offset }) => {
    shop.orders.acknowledged.set(id!, { key, partition, offset });
    if ((receipts += 1) === orders.length) socket?.close();
  }).catch(() => undefined);
  if (socket === undefined) return;
  for (const order of orders) socket.send({ id: order.id, key, value: order });
  await socket.closed;
}

/** Handles every record, and connects again whenever its socket ends. */
export class JsonMember implements Member {
  private readonly shop: Shop;
  private session: { hasCrashed: boolean; socket?: Socket } = { hasCrashed: false };
  private isEnded = false;

  constructor(shop: Shop) {
    this.shop = shop;
    void this.run();
  }

  get hasCrashed(): boolean {
    return this.session.hasCrashed;
  }

  /** A socket's records move as soon as it closes, so its handlers must stop with it. */
  async end(_how: Ending): Promise<void> {
    this.isEnded = true;
    this.session.hasCrashed = true;
    this.session.socket?.close();
    await this.shop.cluster.sleep('1s');
  }

  private async run(): Promise<void> {
    const { shop } = this;
    while (!this.isEnded) {
      const session: JsonMember['session'] = { hasCrashed: false };
      this.session = session;
      const url = `${PATH}?group=billing&window=4`;
      const socket = await open(shop, url, (frame) => void this.handle(session, frame)).catch(
        () => undefined,
      );
      if (socket) session.socket = socket;
      if (this.isEnded) socket?.close();
      await socket?.closed;
      session.hasCrashed = true;
      await shop.cluster.sleep(200);
    }
  }

  private async handle(session: JsonMember['session'], { key, value, ack }: Frame): Promise<void> {
    const { cluster, orders, handling } = this.shop;
    const { id, flaw } = JSON.parse(value) as Order;
    const other = handling.get(key);
    const isOrdered = flaw === undefined && !orders.moved.has(id);
    if (isOrdered && other && !other.hasCrashed) orders.overlaps.push(`${key}: ${id} overlaps`);
    if (isOrdered) handling.set(key, session);
    await cluster.sleep(cluster.random.integer(1, 200));
    if (handling.get(key) === session && isOrdered) handling.delete(key);
    if (session.hasCrashed) return;
    orders.effects.push({ key, id });
    session.socket!.send({ ack });
  }
}
