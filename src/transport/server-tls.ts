/**
 * The TLS support that all of a broker's servers share. It makes a server use the latest
 * certificate, and maps client certificates to user names.
 */
import type { X509Certificate } from 'node:crypto';
import type { Socket } from 'node:net';
import type { Server, TlsOptions, TLSSocket } from 'node:tls';
import { ANONYMOUS } from '../model/principal.ts';
import { handshakeFault, type Caller } from '../model/tls-errors.ts';
import type { PemFileWatcher } from './pem-file-watcher.ts';

export interface ServerTlsOptions {
  readonly caller: Caller;
  readonly clientAuth: 'none' | 'requested' | 'required';
  /**
   * Maps a distinguished name, such as `CN=alice,O=Example`, to a user. If it returns undefined,
   * the client is rejected.
   */
  readonly userOf?: (distinguishedName: string) => string | undefined;
  /**
   * Formats the certificate's subject as the distinguished name that is passed to `userOf`.
   * Defaults to OpenSSL's format.
   */
  readonly nameOf?: (certificate: X509Certificate) => string;
  /**
   * An optional check of the client's certificate, which runs after the standard TLS verification.
   * Returns the reason for rejecting the certificate, or undefined to accept it.
   */
  readonly examine?: (certificate: X509Certificate) => string | undefined;
  /** The handshake timeout. Default: 10 s. */
  readonly handshakeMsMax?: number;
  /**
   * Reports a rejected connection. Note that any unauthenticated client can trigger this
   * repeatedly.
   */
  readonly refused: (remote: string | undefined, reason: string) => void;
}

const HANDSHAKE_MS_MAX = 10_000;
/** The length is limited because user names are stored in the metadata and sent between brokers. */
const USER_CHARACTERS_MAX = 1000;

/** Adds Node's undocumented reference to the underlying socket. */
type Wrapped = TLSSocket & { readonly _parent?: Socket };

export class ServerTls {
  private readonly files: PemFileWatcher;
  private readonly policy: ServerTlsOptions;
  private readonly users = new WeakMap<Socket, string>();

  constructor(files: PemFileWatcher, policy: ServerTlsOptions) {
    this.files = files;
    this.policy = policy;
  }

  /** The options for creating the server. */
  get options(): TlsOptions {
    const { clientAuth, handshakeMsMax = HANDSHAKE_MS_MAX } = this.policy;
    return {
      ...this.files.material,
      minVersion: 'TLSv1.2',
      handshakeTimeout: handshakeMsMax,
      requestCert: clientAuth !== 'none',
      // If client certificates are `required`, the TLS layer rejects a client without one and tells
      // it why. If they are only `requested`, the handshake completes and `refusalOf` decides
      // whether to reject the client.
      rejectUnauthorized: clientAuth === 'required',
    };
  }

  /**
   * Makes the server check client certificates, and use its own new certificate after a renewal.
   * Call this before the server accepts connections.
   */
  guard(server: Server): void {
    evictPendingHandshakes(server);
    server.once(
      'close',
      this.files.onRenewed(() => server.setSecureContext(this.options)),
    );
    server.on('tlsClientError', (error: NodeJS.ErrnoException, socket) => {
      // On a handshake timeout, Node only reports the error and would leave the connection open
      // forever.
      if (error.code === 'ERR_TLS_HANDSHAKE_TIMEOUT') socket.destroy();
      const code = String(socket.authorizationError ?? error.code);
      const reason = handshakeFault(code, this.policy.caller);
      if (reason !== undefined) this.policy.refused(remoteOf(socket), reason);
    });
    // Prepend the certificate check, so that it runs before the server's own event listener starts
    // reading from the socket.
    server.prependListener('secureConnection', (socket) => {
      const refusal = this.refusalOf(socket);
      if (refusal === undefined) return;
      this.policy.refused(socket.remoteAddress, refusal);
      socket.destroy();
    });
  }

  /**
   * The user that the client's certificate names, or `ANONYMOUS` if a certificate was requested and
   * none was presented.
   */
  userOf(socket: Socket): string | undefined {
    return this.users.get(socket);
  }

  private refusalOf(socket: TLSSocket): string | undefined {
    const { clientAuth, caller, userOf, examine, nameOf = distinguishedName } = this.policy;
    if (clientAuth === 'none') return undefined;
    const certificate = socket.getPeerX509Certificate();
    if (certificate === undefined) {
      if (clientAuth === 'required') return `A ${caller} showed no certificate.`;
      // Record the client as the user ANONYMOUS, so that it cannot gain permissions by omitting its
      // certificate. A connection with no user at all looks like one from a listener without
      // authentication, which the authorizer might trust.
      if (userOf !== undefined) this.users.set(socket, ANONYMOUS);
      return undefined;
    }
    if (!socket.authorized) {
      const code = String(socket.authorizationError);
      return (
        handshakeFault(code, caller) ?? `The certificate of a ${caller} is not valid: ${code}.`
      );
    }
    const fault = examine?.(certificate);
    if (fault !== undefined || userOf === undefined) return fault;
    const name = nameOf(certificate);
    const user = userOf(name);
    if (user === undefined) return `No rule of ssl.principal.mapping.rules matches ${name}.`;
    if (user.length > USER_CHARACTERS_MAX) {
      return `The certificate of a ${caller} names a user of ${user.length} characters; the maximum is ${USER_CHARACTERS_MAX}.`;
    }
    this.users.set(socket, user);
    return undefined;
  }
}

/**
 * When the server reaches its connection limit, closes the oldest connection that has not finished
 * its TLS handshake. Otherwise, a flood of unfinished handshakes could lock out other clients until
 * those handshakes time out.
 */
function evictPendingHandshakes(server: Server): void {
  const connected = new Set<Socket>();
  const waiting = new Set<Socket>();
  const forget = (socket: Socket): void => {
    connected.delete(socket);
    waiting.delete(socket);
  };
  server.on('connection', (socket: Socket) => {
    connected.add(socket);
    waiting.add(socket);
    socket.once('close', () => forget(socket));
    const [oldest = socket] = waiting;
    if (connected.size < (server.maxConnections ?? Infinity) || oldest === socket) return;
    forget(oldest);
    oldest.destroy();
  });
  server.prependListener('secureConnection', (socket: Wrapped) => {
    if (socket._parent !== undefined) waiting.delete(socket._parent);
  });
}

/**
 * Formats the certificate's subject as a distinguished name, such as `CN=alice,O=Example`. Node
 * lists the components one per line and in the opposite order, so they are reversed here.
 *
 * The result usually matches Kafka's format. principal-name.ts implements Kafka's
 * own rules.
 */
function distinguishedName({ subject }: X509Certificate): string {
  return (subject ?? '')
    .split('\n')
    .filter((part) => part !== '')
    .toReversed()
    .join(',');
}

/**
 * Returns the client's address. A TLS socket that has failed no longer has an address, so fall back
 * to the underlying TCP socket.
 */
function remoteOf(socket: Wrapped): string | undefined {
  return socket.remoteAddress ?? socket._parent?.remoteAddress;
}
