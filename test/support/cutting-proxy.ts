/** A TCP proxy in front of one port that can cut connections on demand. */
import { connect, createServer, type Server, type Socket } from 'node:net';
import type { AddressInfo } from 'node:net';
import { resetSocket } from '../../src/transport/socket-reset.ts';
import { HOST } from './free-ports.ts';

interface Pair {
  readonly client: Socket;
  readonly server: Socket;
  /** True once the server has sent data on this connection. Only such connections can be cut. */
  isAlive: boolean;
}

export class CuttingProxy implements AsyncDisposable {
  readonly port: number;
  private readonly server: Server;
  private readonly pairs = new Set<Pair>();

  private constructor(server: Server, target: number) {
    this.server = server;
    this.port = (server.address() as AddressInfo).port;
    server.on('connection', (client) => this.accept(client, target));
  }

  static async start(target: number): Promise<CuttingProxy> {
    const server = createServer();
    await new Promise<void>((resolve) => server.listen(0, HOST, resolve));
    return new CuttingProxy(server, target);
  }

  get url(): string {
    return `ws://${HOST}:${this.port}`;
  }

  private isFrozen = false;

  /** Whether the server has responded on any connection. */
  hasServed = false;

  /** The number of connections on which the server has responded. */
  get alive(): number {
    return [...this.pairs].filter((pair) => pair.isAlive).length;
  }

  /** Cuts the live connection with this index. Both ends get a reset. */
  cut(index: number): boolean {
    const pair = [...this.pairs].filter((one) => one.isAlive)[index];
    if (pair === undefined) return false;
    this.end(pair);
    return true;
  }

  /**
   * Drops all traffic in both directions without closing any connection, like an unplugged router.
   */
  freeze(): void {
    this.isFrozen = true;
    for (const { client, server } of this.pairs) {
      client.unpipe(server).resume();
      server.unpipe(client).resume();
    }
  }

  /** Forwards new connections again. Those that were frozen stay silent. */
  thaw(): void {
    this.isFrozen = false;
  }

  /** Silently drops what the server sends on the current connections. New ones work. */
  dropResponses(): void {
    for (const { client, server } of this.pairs) server.unpipe(client).resume();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const pair of this.pairs) this.end(pair);
    if (this.server.listening) await new Promise((resolve) => this.server.close(resolve));
  }

  private accept(client: Socket, target: number): void {
    const server = connect({ host: HOST, port: target });
    const pair: Pair = { client, server, isAlive: false };
    this.pairs.add(pair);
    server.once('data', () => (this.hasServed = pair.isAlive = true));
    if (!this.isFrozen) {
      client.pipe(server);
      server.pipe(client);
    }
    for (const socket of [client, server]) {
      socket.setNoDelay(true);
      socket.on('error', () => this.end(pair));
      socket.on('close', () => this.end(pair));
    }
  }

  private end(pair: Pair): void {
    if (!this.pairs.delete(pair)) return;
    resetSocket(pair.client);
    resetSocket(pair.server);
  }
}
