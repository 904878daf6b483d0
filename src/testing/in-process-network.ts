/**
 * The network between the brokers of one process. Links can be cut. As under TCP, bytes sent over a cut link wait, and
 * arrive when the link is healed, unless the connection was closed in the meantime. Attempts to connect over a cut link
 * or to a broker that is down wait too, so brokers find each other as soon as they can.
 */
import {
  NetworkFault,
  type Address,
  type Connection,
  type Listener,
  type Network,
} from '../platform/network.ts';
import { never, type Lifetime } from '../sim/lifetime.ts';
import { InProcessConnection } from '../gateway/in-process-connection.ts';

const HOST = '127.0.0.1';
/**
 * Automatically assigned ports are above this number. Listeners that request a specific port use
 * lower numbers.
 */
const FIRST_FREE_PORT = 40_000;

interface Endpoint {
  readonly node: number;
  readonly incarnation: Lifetime;
  /** The listener's callback for incoming connections. Undefined once the listener is closed. */
  accept: ((connection: Connection) => void) | undefined;
}

interface Caller {
  readonly node: number;
  readonly incarnation: Lifetime;
}

export class InProcessNetwork {
  private readonly endpoints = new Map<number, Endpoint>();
  private readonly connections = new Set<InProcessConnection>();
  private readonly cuts = new Set<string>();
  private readonly waiting = new Set<() => void>();
  private lastPort = FIRST_FREE_PORT;

  /**
   * Returns the `Network` for broker `node`. It is valid for one run of that broker
   * (`incarnation`), which ends when the broker stops or is killed.
   */
  of(node: number, incarnation: Lifetime): Network {
    return {
      listen: (address, accept) => this.listen({ node, incarnation }, address.port, accept),
      connect: (address) => this.connect({ node, incarnation }, address.port),
    };
  }

  /** Cuts the link from broker `from` to broker `to`. The opposite direction is not affected. */
  cut(from: number, to: number): void {
    this.cuts.add(linkName(from, to));
  }

  isCut(from: number, to: number): boolean {
    return this.cuts.has(linkName(from, to));
  }

  heal(): void {
    this.cuts.clear();
    for (const connection of this.connections) connection.wake();
    this.tryWaiting();
  }

  /**
   * Closes the listeners and connections of a killed broker, as the kernel does when a process
   * dies.
   */
  kill(node: number): void {
    for (const endpoint of this.endpoints.values())
      if (endpoint.incarnation.isOver) endpoint.accept = undefined;
    for (const connection of this.connections) if (connection.node === node) connection.die();
    this.tryWaiting();
  }

  private async listen(
    { node, incarnation }: Caller,
    wanted: number,
    accept: (connection: Connection) => void,
  ): Promise<Listener> {
    if (incarnation.isOver) return never();
    const port = wanted === 0 ? this.nextPort() : wanted;
    if (this.endpoints.get(port)?.accept !== undefined) {
      throw new NetworkFault('address-in-use', `${HOST}:${port} is in use.`);
    }
    const endpoint: Endpoint = { node, incarnation, accept };
    this.endpoints.set(port, endpoint);
    this.tryWaiting();
    return {
      address: { host: HOST, port },
      close: () => {
        endpoint.accept = undefined;
        return Promise.resolve();
      },
    };
  }

  private connect(caller: Caller, port: number): Promise<Connection> {
    return new Promise((resolve, reject) => {
      const attempt = (): void => {
        if (caller.incarnation.isOver) return void this.waiting.delete(attempt);
        const endpoint = this.endpoints.get(port);
        if (endpoint === undefined || this.mustWait(caller, endpoint)) {
          return void this.waiting.add(attempt);
        }
        this.waiting.delete(attempt);
        if (endpoint.accept === undefined) {
          return reject(new NetworkFault('refused', `Nothing is listening at ${HOST}:${port}.`));
        }
        const [near, far] = this.join(caller, endpoint, { host: HOST, port });
        resolve(near);
        endpoint.accept(far);
      };
      // Connect in a later turn of the event loop, as a real socket does.
      setImmediate(attempt);
    });
  }

  private mustWait({ node }: Caller, endpoint: Endpoint): boolean {
    const isDown = endpoint.accept === undefined && endpoint.incarnation.isOver;
    return isDown || this.isCut(node, endpoint.node) || this.isCut(endpoint.node, node);
  }

  private tryWaiting(): void {
    for (const attempt of this.waiting) setImmediate(attempt);
  }

  private join(
    caller: Caller,
    endpoint: Endpoint,
    at: Address,
  ): [InProcessConnection, InProcessConnection] {
    const near = this.makeEnd(caller, at, endpoint.node);
    const far = this.makeEnd(endpoint, { host: HOST, port: this.nextPort() }, caller.node);
    near.join(far);
    far.join(near);
    return [near, far];
  }

  private makeEnd({ node }: Caller, remote: Address, from: number): InProcessConnection {
    const connection: InProcessConnection = new InProcessConnection({
      node,
      remote,
      isCut: () => this.isCut(from, node),
      gone: () => this.connections.delete(connection),
    });
    this.connections.add(connection);
    return connection;
  }

  private nextPort(): number {
    this.lastPort += 1;
    return this.lastPort;
  }
}

function linkName(from: number, to: number): string {
  return `${from}>${to}`;
}
