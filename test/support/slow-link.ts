/**
 * A TCP proxy for one client, which slows down one direction until `restore`. It counts bytes, so it
 * works with any protocol and with TLS.
 */
import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { HOST } from './free-ports.ts';

const TICK_MS = 250;

export interface Slowdown {
  readonly direction: 'download' | 'upload';
  /** The bytes that pass at full speed first, over all connections. */
  readonly freeBytes: number;
  /** With 0, the server sees a paused process, which neither closes nor opens connections. */
  readonly bytesPerSecond: number;
}

export class SlowLink implements Disposable {
  /** True once the link has held back a byte. */
  hasSlowed = false;
  /** In the slow direction. */
  passedBytes = 0;
  /** The connections that the server ended before the client did. */
  closes = 0;
  private readonly server = createServer({ noDelay: true });
  private readonly sockets = new Set<Socket>();
  private readonly slowdown: Slowdown;
  private readonly ticker: NodeJS.Timeout;
  private allowedBytes: number;
  private waiting: (() => void)[] = [];

  private constructor(targetPort: number, slowdown: Slowdown) {
    this.slowdown = slowdown;
    this.allowedBytes = slowdown.freeBytes;
    const tickBytes = Math.ceil((slowdown.bytesPerSecond * TICK_MS) / 1000);
    this.ticker = setInterval(() => {
      if (this.allowedBytes === 0) this.allow(tickBytes);
    }, TICK_MS);
    this.server.on('connection', (client) => {
      this.track(client);
      this.unlessPaused(() => this.forward(client, targetPort));
    });
  }

  static async start(targetPort: number, slowdown: Slowdown): Promise<SlowLink> {
    const link = new SlowLink(targetPort, slowdown);
    await once(link.server.listen(0, HOST), 'listening');
    return link;
  }

  get port(): number {
    return (this.server.address() as AddressInfo).port;
  }

  restore(): void {
    this.allow(Infinity);
  }

  [Symbol.dispose](): void {
    clearInterval(this.ticker);
    this.server.close();
    for (const socket of this.sockets) socket.destroy();
  }

  private allow(bytes: number): void {
    this.allowedBytes = bytes;
    if (bytes > 0) for (const wake of this.waiting.splice(0)) wake();
  }

  private unlessPaused(action: () => void): void {
    if (this.allowedBytes === 0 && this.slowdown.bytesPerSecond === 0) this.waiting.push(action);
    else action();
  }

  private track(socket: Socket): void {
    this.sockets.add(socket);
    socket.on('error', () => undefined).on('close', () => this.sockets.delete(socket));
  }

  private forward(client: Socket, port: number): void {
    if (client.destroyed) return;
    const server = connect({ host: HOST, port, noDelay: true });
    this.track(server);
    let hasClientEnded = false;
    client.on('end', () => (hasClientEnded = true));
    client.on('close', () => {
      hasClientEnded = true;
      this.unlessPaused(() => server.destroy());
    });
    server.on('close', () => {
      if (!hasClientEnded) this.closes += 1;
      client.destroySoon();
    });
    const [from, to] = this.slowdown.direction === 'upload' ? [client, server] : [server, client];
    to.on('data', (chunk: Buffer) => {
      if (to === client) this.unlessPaused(() => from.write(chunk));
      else from.write(chunk);
    });
    from.on('data', (chunk: Buffer) => {
      const bytes = Math.min(chunk.length, this.allowedBytes);
      this.allowedBytes -= bytes;
      this.passedBytes += bytes;
      const hasRoom = to.write(chunk.subarray(0, bytes));
      if (bytes < chunk.length) {
        this.hasSlowed = true;
        from.pause().unshift(chunk.subarray(bytes));
        this.waiting.push(() => from.resume());
      } else if (!hasRoom) {
        from.pause();
        to.once('drain', () => from.resume());
      }
    });
  }
}
