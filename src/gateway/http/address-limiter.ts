/**
 * Applies the per-address limits to plain HTTP connections. WebSockets are limited separately
 * (ws/web-socket-gateway.ts).
 */
import type { Server } from 'node:http';
import type { Socket } from 'node:net';
import type { AddressLimits } from '../access/address-limits.ts';
import type { RejectionLog } from '../access/rejection-log.ts';

export class AddressLimiter {
  private readonly limits: AddressLimits;
  private readonly rejections: RejectionLog;
  private readonly counted = new WeakMap<Socket, () => void>();

  constructor(limits: AddressLimits, rejections: RejectionLog) {
    this.limits = limits;
    this.rejections = rejections;
  }

  /**
   * Applies the limits to the server's connections. A TLS connection is counted only after its
   * handshake; until then, a short timeout limits how long it stays open.
   */
  guard(server: Server, isEncrypted: boolean): void {
    server.on(isEncrypted ? 'secureConnection' : 'connection', (socket: Socket) => {
      // Do not count a socket twice. The server emits it again if its request asks for a protocol
      // upgrade that the broker ignores (other-upgrades.ts).
      if (this.counted.has(socket)) return;
      const remote = socket.remoteAddress ?? '';
      const reason = this.limits.refusalOf(remote);
      if (reason !== undefined) {
        this.rejections.tell('http connections of an address', { remote, reason });
        socket.destroy();
        return;
      }
      this.counted.set(socket, this.limits.enter(remote));
      socket.once('close', () => this.leave(socket));
    });
  }

  /** Called when a connection has ended or become a WebSocket. */
  leave(socket: Socket): void {
    this.counted.get(socket)?.();
    this.counted.delete(socket);
  }
}
