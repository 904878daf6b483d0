/**
 * Confines an unexpected error to the client connection whose code threw it. The error is logged,
 * that connection is closed, and the broker keeps running.
 *
 * Wrap every callback that enters a connection's code from the event loop: socket events, timers,
 * and promises that nobody awaits. Do not wrap the links between brokers or the broker's own tasks.
 * An error there can leave shared state half changed, so it must stop the replica or the process.
 */
import type { Clock } from './clock.ts';
import type { Logger } from './logger.ts';
import type { ConnectionHandlers } from './network.ts';

/** The close reason. The error's own message is for the log, not for the client. */
export const INTERNAL_ERROR = 'an internal error occurred; see the log of the broker';

type Handlers = ConnectionHandlers & { pieces?(pieces: readonly Uint8Array[]): void };

export class ConnectionGuard {
  private readonly logger: Logger | undefined;
  private readonly remote: string | undefined;
  private readonly close: () => void;
  private hasFailed = false;

  constructor(logger: Logger | undefined, remote: string | undefined, close: () => void) {
    this.logger = logger;
    this.remote = remote;
    this.close = close;
  }

  /** Only the first error is logged, because later ones usually follow from it. */
  readonly fail = (error: unknown): void => {
    if (this.hasFailed) return;
    this.hasFailed = true;
    this.log(error);
    try {
      this.close();
    } catch (closeError) {
      this.log(closeError);
    }
  };

  run(action: () => void): void {
    try {
      action();
    } catch (error) {
      this.fail(error);
    }
  }

  wrap<Args extends unknown[]>(callback: (...args: Args) => void): (...args: Args) => void {
    return (...args) => this.run(() => callback(...args));
  }

  /** Returns a clock whose timers are guarded. */
  clock(clock: Clock): Clock {
    return {
      now: () => clock.now(),
      monotonic: () => clock.monotonic(),
      checkJump: () => clock.checkJump?.(),
      setTimer: (delayMs, fire) => clock.setTimer(delayMs, () => this.run(fire)),
    };
  }

  handlers(handlers: Handlers): Handlers {
    const guarded: Handlers = {
      frame: (frame) => this.run(() => handlers.frame(frame)),
      closed: (reason) => this.run(() => handlers.closed(reason)),
      refused: (why) => this.run(() => handlers.refused?.(why)),
      drained: () => this.run(() => handlers.drained?.()),
      written: () => this.run(() => handlers.written?.()),
      alive: () => this.run(() => handlers.alive?.()),
    };
    // A WebSocket delivers fragments only if this handler exists.
    if (handlers.pieces) guarded.pieces = (pieces) => this.run(() => handlers.pieces!(pieces));
    return guarded;
  }

  private log(error: unknown): void {
    this.logger?.error('connection-failed', { remote: this.remote, error });
  }
}

interface Socket {
  readonly remoteAddress?: string | undefined;
  destroy(): unknown;
}

export function socketGuard(socket: Socket, logger: Logger | undefined): ConnectionGuard {
  return new ConnectionGuard(logger, socket.remoteAddress, () => void socket.destroy());
}

/** The events of Node's TCP, TLS and HTTP servers that concern one connection, and its socket. */
const SOCKET_OF: Readonly<Record<string, (args: unknown[]) => unknown>> = {
  connection: ([socket]) => socket,
  secureConnection: ([socket]) => socket,
  tlsClientError: ([, socket]) => socket,
  clientError: ([, socket]) => socket,
  upgrade: ([, socket]) => socket,
  request: ([request]) => (request as { socket: unknown }).socket,
};

/**
 * Guards all listeners of a Node server's per-connection events, including listeners that are added
 * later. If one throws, the remaining listeners are skipped and the socket is destroyed.
 */
export function guardServer(
  server: { emit(event: string, ...args: unknown[]): boolean },
  logger: Logger | undefined,
): void {
  const emit = server.emit.bind(server);
  server.emit = (event, ...args) => {
    try {
      return emit(event, ...args);
    } catch (error) {
      const socket = SOCKET_OF[event]?.(args) as Socket | undefined;
      if (socket === undefined) throw error;
      socketGuard(socket, logger).fail(error);
      return true;
    }
  };
}
