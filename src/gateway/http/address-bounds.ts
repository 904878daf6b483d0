/** Keeps plain HTTP connections to the limits of an address. WebSockets have limits of their own (ws/gateway.ts). */
import type { Server } from 'node:http';
import type { Socket } from 'node:net';
import type { AddressLimits } from '../address-limits.ts';
import type { RefusalLog } from '../refusal-log.ts';

export class AddressBounds {
  private readonly limits: AddressLimits;
  private readonly refusals: RefusalLog;
  private readonly counted = new WeakMap<Socket, () => void>();

  constructor(limits: AddressLimits, refusals: RefusalLog) {
    this.limits = limits;
    this.refusals = refusals;
  }

  /** With TLS, those count that have begun it: the others have little time. */
  guard(server: Server, isEncrypted: boolean): void {
    server.on(isEncrypted ? 'secureConnection' : 'connection', (socket: Socket) => {
      // It is here again, with a request whose offer of an upgrade was ignored.
      if (this.counted.has(socket)) return;
      const remote = socket.remoteAddress ?? '';
      const reason = this.limits.refusalOf(remote);
      if (reason !== undefined) {
        this.refusals.tell('http connections of an address', { remote, reason });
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
