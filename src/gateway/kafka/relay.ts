/**
 * Relays a client's connection through this broker to another broker that the client asked for.
 * Bytes pass unchanged in both directions. If one side stops reading, the relay pauses the other
 * side, without affecting other clients. A client that stops reading for too long is disconnected.
 */
import type { Clock } from '../../platform/clock.ts';
import type { ConnectionGuard } from '../../platform/connection-guard.ts';
import type { Tunnel } from '../../host/peers/tunnel.ts';
import { CLOSE } from '../websocket-close-codes.ts';
import type { SessionConnection } from '../session-connection-type.ts';
import { SlowReaderDetector } from '../slow-reader-detector.ts';

export interface RelayOptions {
  readonly stallMsMax: number;
  /** Closes the client's connection, which in turn closes the tunnel. */
  readonly guard: ConnectionGuard;
  /**
   * Resolves when the tunnel to the other broker is open. Rejects if that broker is unreachable.
   */
  readonly opened: Promise<void>;
}

/** Joins two connections. When one closes, so does the other. */
export class Relay {
  private readonly client: SessionConnection;
  private readonly tunnel: Tunnel;
  private readonly stallMsMax: number;
  private readonly stall: SlowReaderDetector;

  constructor(
    client: SessionConnection,
    tunnel: Tunnel,
    { clock, stallMsMax, opened, guard }: RelayOptions & { readonly clock: Clock },
  ) {
    this.client = client;
    this.tunnel = tunnel;
    this.stall = new SlowReaderDetector(guard.clock(clock), {
      // This number must grow as long as the client keeps reading. If the connection has no
      // `takenBytes` counter, use the negative of its send buffer size. That works because the
      // relay adds nothing to the buffer while the client is behind. For example, when the buffer
      // shrinks from 900 to 400 bytes, the number grows from -900 to -400.
      takenBytes: () => client.takenBytes ?? -client.bufferedBytes,
      giveUp: (reason) => this.end(reason, CLOSE.tryAgainLater),
    });
    this.stallMsMax = stallMsMax;
    this.join(guard);
    client.pause();
    opened.then(
      guard.wrap(() => client.resume()),
      // Ignore the error. The tunnel has closed, and its close handler has already closed the
      // client's connection.
      () => undefined,
    );
  }

  /**
   * Asks the target broker to finish the client's in-flight requests and then close the relayed
   * connection.
   */
  drain(): void {
    this.tunnel.drain();
  }

  stop(): void {
    this.end('the broker is stopping', CLOSE.goingAway);
  }

  private join(guard: ConnectionGuard): void {
    const { client, tunnel } = this;
    client.handle(
      guard.handlers({
        frame: (message) => {
          if (!tunnel.send([message])) client.pause();
        },
        drained: () => {
          this.stall.stop();
          tunnel.resume();
        },
        closed: (reason) => {
          this.stall.stop();
          tunnel.close(reason);
        },
      }),
    );
    tunnel.handle(
      guard.handlers({
        frame: (bytes) => {
          if (client.send([bytes])) return;
          tunnel.pause();
          this.stall.start(this.stallMsMax);
        },
        drained: () => client.resume(),
        closed: (reason) => this.end(reason, tunnel.closeCode ?? CLOSE.tryAgainLater),
      }),
    );
  }

  private end(reason: string, code: number): void {
    this.stall.stop();
    this.client.close(reason, code);
    this.tunnel.close(reason, code);
  }
}
