/**
 * Mutual TLS between brokers. Each side presents a certificate from a trusted CA. The connecting
 * broker checks that the certificate names the host that it dialed, like any TLS client. The
 * accepting broker has no expected host name to compare, so it checks that the certificate belongs
 * to a broker (verify-broker-certificate.ts).
 *
 * While a cluster migrates to TLS (`peer.ssl: accept`), brokers try TLS first and fall back to
 * plaintext.
 */
import { createServer, isIP, type Server, type Socket } from 'node:net';
import { connect as connectTls, createServer as createTlsServer, type TLSSocket } from 'node:tls';
import { certificateFault, type TlsError } from '../model/tls-errors.ts';
import type { Logger } from '../platform/logger.ts';
import { NetworkFault, type Address, type Connection, type Network } from '../platform/network.ts';
import { isFor } from './verify-broker-certificate.ts';
import type { ServerTls } from './server-tls.ts';
import { faultOf, listenOn, SOCKET_OPTIONS, type TcpNetwork } from './tcp-network.ts';
import type { PemFileWatcher } from './pem-file-watcher.ts';

export interface PeerNetworkModules {
  /**
   * The plaintext TCP network. It is also used to wrap TLS sockets in connections that send and
   * receive frames.
   */
  readonly plain: TcpNetwork;
  readonly tls: ServerTls;
  readonly files: PemFileWatcher;
  readonly logger: Logger;
  /**
   * True if the setting `peer.ssl.names` lists the names that identify brokers. In that case, the
   * TLS layer (`tls`) has already checked the name in the peer's certificate.
   */
  readonly hasNames: boolean;
  /**
   * Called when an incoming connection is rejected. Any remote host can cause rejections, so the
   * callback should rate-limit its logging.
   */
  readonly refused: (remote: string | undefined, reason: string) => void;
}

const FIRST_BYTE_MS_MAX = 10_000;
const TLS_HANDSHAKE = 0x16;

export class PeerNetwork implements Network {
  private readonly mode: 'accept' | 'required';
  private readonly modules: PeerNetworkModules;
  /**
   * For each peer address, why the last TLS attempt failed. It is used to avoid logging the same
   * warning again.
   */
  private readonly withoutTls = new Map<string, string>();

  constructor(mode: 'accept' | 'required', modules: PeerNetworkModules) {
    this.mode = mode;
    this.modules = modules;
  }

  async listen(address: Address, accept: (connection: Connection) => void) {
    const { plain, tls } = this.modules;
    const tlsServer = createTlsServer(tls.options, (socket) => {
      if (!socket.destroyed) accept(plain.connectionOn(socket, { isFor: this.hostsOf(socket) }));
    });
    tls.guard(tlsServer);
    const server = createServer(SOCKET_OPTIONS, (socket) =>
      this.detectTls(socket, tlsServer, () => accept(plain.connectionOn(socket))),
    );
    server.once('close', () => tlsServer.emit('close'));
    return listenOn(server, address, plain.options);
  }

  async connect(address: Address): Promise<Connection> {
    const at = `${address.host}:${address.port}`;
    try {
      const connection = await this.connectWithTls(address);
      this.withoutTls.delete(at);
      return connection;
    } catch (error) {
      const { kind, message } = error as NetworkFault;
      if (this.mode === 'required' || kind !== 'not-secured') throw error;
      // Do not repeat the same warning for the same peer. This broker opens a separate connection
      // for every client that it relays to the peer, so the warnings could flood the log.
      if (this.withoutTls.get(at) !== message) {
        this.modules.logger.warn('peer-without-tls', { peer: at, reason: message });
      }
      this.withoutTls.set(at, message);
      return this.modules.plain.connect(address);
    }
  }

  /**
   * Returns a function that checks whether the connecting broker's certificate is valid for a given
   * host. Returns undefined if that check is unnecessary: either the certificate was already
   * checked against `peer.ssl.names`, or no certificate is required.
   */
  private hostsOf(socket: TLSSocket): Connection['isFor'] {
    const { hasNames } = this.modules;
    const certificate = socket.getPeerX509Certificate();
    if (hasNames || this.mode === 'accept' || certificate === undefined) return undefined;
    return (host) => isFor(certificate, host);
  }

  /**
   * Distinguishes TLS from a plaintext handshake by the first byte, which is 22 for TLS and 0 for a
   * frame's length prefix.
   */
  private detectTls(socket: Socket, tlsServer: Server, acceptPlain: () => void): void {
    const hangUp = (): void => void socket.destroy();
    socket.on('error', hangUp);
    socket.setTimeout(FIRST_BYTE_MS_MAX, hangUp);
    socket.once('data', (piece) => {
      socket.setTimeout(0);
      socket.off('timeout', hangUp);
      socket.pause();
      socket.unshift(piece);
      if (piece[0] === TLS_HANDSHAKE) tlsServer.emit('connection', socket);
      else if (this.mode === 'accept') acceptPlain();
      else {
        const reason = 'A broker connected without TLS, but peer.ssl is required here.';
        this.modules.refused(socket.remoteAddress, reason);
        hangUp();
      }
    });
  }

  private connectWithTls(address: Address): Promise<Connection> {
    const { plain, files } = this.modules;
    const { connectTimeoutMs } = plain.options;
    const { host, port } = address;
    return new Promise((resolve, reject) => {
      const socket = connectTls({
        ...SOCKET_OPTIONS,
        ...files.material,
        host,
        port,
        minVersion: 'TLSv1.2',
        ...(isIP(host) === 0 ? { servername: host } : {}),
      });
      let progress: Progress = 'calling';
      const fail = (fault: NetworkFault): void => {
        clearTimeout(deadline);
        socket.destroy();
        reject(fault);
      };
      const failed = (error: Error): void => fail(faultOfTls(error, address, progress));
      const closed = (): void => failed(new Error('the connection is lost'));
      const deadline = setTimeout(() => {
        fail(faultOf(new Error(`no answer within ${connectTimeoutMs} ms`), address));
      }, connectTimeoutMs);
      socket.once('error', failed);
      socket.once('close', closed);
      socket.once('connect', () => (progress = 'reached'));
      socket.once('secureConnect', () => (progress = 'known'));
      onAccepted(socket, () => {
        clearTimeout(deadline);
        const connection = plain.connectionOn(socket);
        socket.off('error', failed);
        socket.off('close', closed);
        resolve(connection);
      });
    });
  }
}

/**
 * How far a connection attempt has progressed. `reached` means that the TCP connection is open.
 * `known` means that this broker has verified the peer's certificate and is waiting for the peer to
 * accept this broker's certificate.
 */
type Progress = 'calling' | 'reached' | 'known';

/**
 * Calls `accepted` once the server has accepted the client certificate. With TLS 1.3, the client's
 * handshake completes before the server checks the certificate. This therefore waits for the
 * session ticket, which the server sends only after the check.
 */
function onAccepted(socket: TLSSocket, accepted: () => void): void {
  let isOpen = false;
  let hasTicket = false;
  const look = (): void => {
    if (!isOpen || !(hasTicket || socket.getProtocol() === 'TLSv1.2')) return;
    socket.removeAllListeners('session');
    // Call `accepted` in the next turn of the event loop. Node might still be reading the TLS
    // session ticket, and anything written to the socket during that read would be lost.
    setImmediate(() => {
      if (!socket.destroyed) accepted();
    });
  };
  socket.once('secureConnect', () => {
    isOpen = true;
    look();
  });
  socket.on('session', () => {
    hasTicket = true;
    look();
  });
}

function faultOfTls(error: Error & TlsError, address: Address, progress: Progress): NetworkFault {
  if (progress === 'calling') return faultOf(error, address);
  const at = `${address.host}:${address.port}`;
  const certificate = certificateFault(error);
  if (certificate !== undefined) {
    return new NetworkFault(
      'not-secured',
      `The certificate of the broker at ${at} ${certificate}.`,
    );
  }
  const sentence =
    progress === 'known'
      ? `The broker at ${at} does not accept the certificate of this one; its log says why.`
      : `The broker at ${at} does not answer with TLS; set peer.ssl there too.`;
  return new NetworkFault('not-secured', sentence);
}
