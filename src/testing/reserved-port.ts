import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import type { Address } from '../platform/network.ts';
import { resetSocket } from '../transport/socket-reset.ts';

/**
 * The port of one broker. It stays open between a kill and a restart, because another program could take it otherwise.
 * While the broker is down, new connections are reset.
 */
export class ReservedPort {
  readonly address: Address;
  private readonly server: Server;
  private readonly sockets = new Set<Socket>();
  private take: ((socket: Socket) => void) | undefined;

  private constructor(server: Server) {
    const { address, port } = server.address() as AddressInfo;
    this.address = { host: address, port };
    this.server = server;
    server.on('connection', (socket) => this.accept(socket));
    // Ignore errors such as running out of file descriptors for a new connection. Other connections
    // keep working.
    server.on('error', () => undefined);
  }

  static open(host: string): Promise<ReservedPort> {
    // HTTP needs half-open connections to respond to a client that has closed its side.
    const server = createServer({ allowHalfOpen: true, noDelay: true });
    return new Promise((resolve, reject) => {
      server.once('error', reject);
      server.listen({ host, port: 0 }, () => {
        server.off('error', reject);
        resolve(new ReservedPort(server));
      });
    });
  }

  /** Passes all connections to `take` from now on. */
  attach(take: (socket: Socket) => void): void {
    this.take = take;
  }

  /** Stops accepting connections. Any new connection is closed with a TCP reset. */
  detach(): void {
    this.take = undefined;
  }

  /** Cuts all connections at once, like kill -9. */
  cut(): void {
    this.detach();
    for (const socket of this.sockets) resetSocket(socket);
  }

  async close(): Promise<void> {
    const closed = new Promise<void>((resolve) => this.server.close(() => resolve()));
    this.cut();
    await closed;
  }

  private accept(socket: Socket): void {
    if (this.take === undefined) return resetSocket(socket);
    this.sockets.add(socket);
    socket.once('close', () => this.sockets.delete(socket));
    this.take(socket);
  }
}
