import {
  createConnection,
  createServer,
  type AddressInfo,
  type Server,
  type Socket,
} from 'node:net';
import { createServer as createTlsServer } from 'node:tls';
import { ConnectionGuard, guardServer, INTERNAL_ERROR } from '../platform/connection-guard.ts';
import type { Logger } from '../platform/logger.ts';
import {
  NetworkFault,
  type Address,
  type Connection,
  type Listener,
  type Network,
  type NetworkFaultKind,
} from '../platform/network.ts';
import { ReadTarget, readingTo } from './read-target.ts';
import type { ServerTls } from './server-tls.ts';
import {
  TcpConnection,
  type CertifiedIdentity,
  type TcpConnectionOptions,
} from './tcp-connection.ts';

export interface TcpNetworkOptions extends TcpConnectionOptions {
  readonly connectTimeoutMs: number;
  /**
   * The maximum number of open connections per listener. Any further connection is closed
   * immediately.
   */
  readonly connectionsMax: number;
  readonly logger?: Logger;
  /** TLS for incoming connections. Undefined means plain TCP. */
  readonly tls?: ServerTls;
  /** While this is true, TLS handshakes are broken off, which a client sees as a socket error. */
  readonly isRejecting?: () => boolean;
}

const DEFAULTS: TcpNetworkOptions = {
  frameBytesMax: 64 * 1024 * 1024,
  highMarkBytes: 8 * 1024 * 1024,
  lowMarkBytes: 1024 * 1024,
  connectTimeoutMs: 2000,
  connectionsMax: 1024,
};

export const SOCKET_OPTIONS = { noDelay: true, keepAlive: true, keepAliveInitialDelay: 10_000 };

/**
 * Sends and receives frames over TCP. Each frame has a uint32 length prefix. Incoming client
 * connections can use TLS.
 */
export class TcpNetwork implements Network {
  readonly options: TcpNetworkOptions;

  constructor(options: Partial<TcpNetworkOptions> = {}) {
    this.options = { ...DEFAULTS, ...options };
  }

  listen(address: Address, accept: (connection: Connection) => void): Promise<Listener> {
    return listenOn(this.createServer(accept), address, this.options);
  }

  private createServer(accept: (connection: Connection) => void): Server {
    const { tls, logger, isRejecting } = this.options;
    if (tls === undefined) {
      return createServer({ ...SOCKET_OPTIONS, pauseOnConnect: true }, (socket) => {
        // The connection has replaced `socket`, so the guard of the server could not close it.
        const connection = this.connectionOnAccepted(socket);
        const close = (): void => connection.close(INTERNAL_ERROR);
        new ConnectionGuard(logger, connection.remote.host, close).run(() => accept(connection));
      });
    }
    const server = createTlsServer({ ...SOCKET_OPTIONS, ...tls.options }, (socket) => {
      if (!socket.destroyed)
        accept(this.connectionOn(socket, { certifiedName: tls.userOf(socket) }));
    });
    tls.guard(server);
    server.on('connection', (socket: Socket) => {
      if (isRejecting?.()) socket.destroy();
    });
    return server;
  }

  /**
   * Wraps a socket that is already connected, such as one that a TLS server has accepted, in a
   * `Connection`.
   */
  connectionOn(socket: Socket, shown: CertifiedIdentity = {}): Connection {
    return new TcpConnection(socket, { ...this.options, ...shown });
  }

  private connectionOnAccepted(accepted: Socket): Connection {
    const reads = new ReadTarget();
    const socket = readingTo(reads, accepted);
    return socket === undefined
      ? this.connectionOn(accepted)
      : new TcpConnection(socket, this.options, reads);
  }

  connect(address: Address): Promise<Connection> {
    const { connectTimeoutMs } = this.options;
    return new Promise((resolve, reject) => {
      const reads = new ReadTarget();
      const { onread } = reads;
      const socket: Socket = createConnection({ ...SOCKET_OPTIONS, ...address, onread });
      const fail = (error: Error): void => {
        clearTimeout(deadline);
        socket.destroy();
        reject(faultOf(error, address));
      };
      const deadline = setTimeout(() => {
        fail(new Error(`no answer within ${connectTimeoutMs} ms`));
      }, connectTimeoutMs);
      socket.once('error', fail);
      socket.once('connect', () => {
        clearTimeout(deadline);
        const connection = new TcpConnection(socket, this.options, reads);
        socket.off('error', fail);
        resolve(connection);
      });
    });
  }
}

export async function listenOn(
  server: Server,
  address: Address,
  { connectionsMax, logger }: TcpNetworkOptions,
): Promise<Listener> {
  guardServer(server, logger);
  server.maxConnections = connectionsMax;
  server.on('drop', (dropped) => {
    logger?.warn('connection-limit-reached', { remote: dropped?.remoteAddress });
  });
  await started(server, address);
  // An accept can fail, for example when the process is out of file descriptors. Existing
  // connections are unaffected.
  server.on('error', (error) => logger?.warn('accept-failed', { reason: error.message }));
  const { address: host, port } = server.address() as AddressInfo;
  return { address: { host, port }, close: () => stopped(server) };
}

function started(server: Server, address: Address): Promise<void> {
  return new Promise((resolve, reject) => {
    const fail = (error: Error): void => reject(faultOf(error, address));
    server.once('error', fail);
    server.listen({ host: address.host, port: address.port }, () => {
      server.off('error', fail);
      resolve();
    });
  });
}

/** Accepts no new connections from now on. The accepted ones stay open. */
function stopped(server: Server): Promise<void> {
  server.close();
  return Promise.resolve();
}

const KINDS: Readonly<Record<string, NetworkFaultKind>> = {
  EADDRINUSE: 'address-in-use',
  ECONNREFUSED: 'refused',
  EACCES: 'not-permitted',
  EPERM: 'not-permitted',
};

export function faultOf(error: NodeJS.ErrnoException, { host, port }: Address): NetworkFault {
  const kind = KINDS[error.code ?? ''] ?? 'unreachable';
  if (kind === 'address-in-use') {
    return new NetworkFault(
      kind,
      `Another program is already listening on ${host}:${port}; set another kafka.port or peer.port.`,
    );
  }
  return new NetworkFault(kind, `${host}:${port}: ${error.message}`);
}
