/** The accounting test's clients that have nothing but a WebSocket. */
import type { JsonFrame } from '../json-socket.ts';
import { openSimulated, type SimulatedSocket } from '../simulated-json-socket.ts';
import type { Ending, Member, Shop } from './applications.ts';
import type { Order } from './ledger.ts';

const PATH = '/v1/topics/orders/records';

type Frame = Required<JsonFrame> & { id: number; key: string; value: string };

function open(
  shop: Shop,
  url: string,
  receive: (frame: Frame) => void,
): Promise<SimulatedSocket | undefined> {
  return openSimulated(shop.cluster, url, {
    logger: {
      warn: (_, { partition, from, to } = {}) =>
        shop.orders.reportGap(Number(partition), Number(from), Number(to)),
      error: (_, fields) => shop.failures.push(fields),
    },
    receive: (frame) => {
      if (!frame.error) receive(frame as Frame);
    },
  }).catch(() => undefined);
}

/** Writes the orders on a new socket. Those without a receipt may or may not be written. */
export async function writeJson(shop: Shop, key: string, orders: readonly Order[]): Promise<void> {
  let receipts = 0;
  const socket = await open(shop, PATH, ({ id, partition, offset }) => {
    shop.orders.acknowledged.set(id, { key, partition, offset });
    if ((receipts += 1) === orders.length) socket?.close();
  });
  if (socket === undefined) return;
  for (const order of orders) socket.send({ id: order.id, key, value: order });
  await socket.closed;
}

/** Follows `jobs` from now on, and resumes at its last position whenever its socket ends. */
export class JsonReader {
  private readonly shop: Shop;
  private readonly seen: string[] = [];
  private since = 'now';

  constructor(shop: Shop) {
    this.shop = shop;
    void this.run();
  }

  get hasStarted(): boolean {
    return this.since !== 'now';
  }

  problems(): string[] {
    const { seen } = this;
    const { acknowledged, deleted } = this.shop.jobs;
    const missed = [...acknowledged]
      .flatMap(([id, { partition, offset }]) => (deleted.has(id) ? [] : `${partition}/${offset}`))
      .filter((at) => !seen.includes(at));
    const repeated = seen.filter((at, index) => seen.indexOf(at) < index);
    return [...missed.map((at) => `missed ${at}`), ...repeated.map((at) => `repeated ${at}`)];
  }

  private async run(): Promise<void> {
    const { cluster } = this.shop;
    for (;;) {
      let isOpen = true;
      const url = `/v1/topics/jobs/records?positions=true&since=${this.since}`;
      const socket = await open(this.shop, url, ({ position, partition, offset, value }) => {
        if (!isOpen) return;
        this.since = position;
        if (value !== undefined) this.seen.push(`${partition}/${offset}`);
      });
      await Promise.race([socket?.closed, cluster.sleep(cluster.random.integer(1, 30_000))]);
      isOpen = false;
      socket?.close();
      await cluster.sleep(cluster.random.integer(1, 3000));
    }
  }
}

/**
 * Connects again whenever its socket ends. It rejects flawed orders until the fix. A slow member
 * handles one record at a time, and some of them for longer than a default rebalance waits.
 */
export class JsonMember implements Member {
  private readonly shop: Shop;
  private session: { hasCrashed: boolean; socket?: SimulatedSocket } = { hasCrashed: false };
  private readonly isSlow: boolean;
  private isEnded = false;

  constructor(shop: Shop) {
    this.shop = shop;
    this.isSlow = shop.cluster.random.integer(0, 1) === 0;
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
      const deadLetters = shop.options.deadLetters === true;
      const url = `${PATH}?group=billing&window=4&ackTimeout=2m&deadLetters=${deadLetters}`;
      let previous: Promise<void> = Promise.resolve();
      const socket = await open(shop, url, (frame) => {
        const handle = (): Promise<void> => this.handle(session, frame);
        previous = this.isSlow ? previous.then(handle) : handle();
      });
      if (socket) session.socket = socket;
      if (this.isEnded) socket?.close();
      await socket?.closed;
      session.hasCrashed = true;
      await shop.cluster.sleep(200);
    }
  }

  private async handle(session: JsonMember['session'], { key, value, ack }: Frame): Promise<void> {
    const { cluster, orders, handling, isFixed } = this.shop;
    if (session.hasCrashed) return;
    const { id, flaw } = JSON.parse(value) as Order;
    const other = handling.get(key);
    const isOrdered = flaw === undefined && !orders.moved.has(id);
    if (isOrdered && other && !other.hasCrashed) orders.overlaps.push(`${key}: ${id} overlaps`);
    if (isOrdered) handling.set(key, session);
    const isSlow = this.isSlow && !this.shop.isSettling;
    const isLong = isSlow && cluster.random.integer(0, 19) === 0;
    await cluster.sleep(isLong ? '70s' : cluster.random.integer(1, isSlow ? 2000 : 200));
    if (handling.get(key) === session && isOrdered) handling.delete(key);
    if (session.hasCrashed) return;
    if (flaw && !isFixed) return session.socket!.send({ reject: ack, reason: 'Declined.' });
    orders.effects.push({ key, id });
    session.socket!.send({ ack });
  }
}
