/**
 * Relays a client's connection through this broker to another broker that the client asked for.
 * Bytes pass unchanged in both directions. If one side stops reading, the relay pauses the other
 * side, without affecting other clients. A client that stops reading for too long is disconnected.
 */
import type { Clock } from '../../platform/clock.ts';
import type { ConnectionGuard } from '../../platform/connection-guard.ts';
import type { Tunnel } from '../../host/peers/tunnel.ts';
import { CLOSE } from '../../protocol/websocket-close-codes.ts';
import type { SessionConnection } from '../session-connection-type.ts';
import type { ResponseMemory } from '../memory/response-memory.ts';
import { type SendQueueLimits, SendQueue } from '../memory/send-queue.ts';

const PUSH_BYTES_MAX = 1024 * 1024;

export interface RelayOptions {
  readonly clock: Clock;
  readonly memory: ResponseMemory;
  readonly limits: Omit<SendQueueLimits, 'pushBytesMax'>;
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
  private readonly sendQueue: SendQueue;

  constructor(
    client: SessionConnection,
    tunnel: Tunnel,
    { clock, memory, limits, opened, guard }: RelayOptions,
  ) {
    this.client = client;
    this.tunnel = tunnel;
    this.sendQueue = new SendQueue(
      client,
      { clock: guard.clock(clock), memory },
      { ...limits, pushBytesMax: PUSH_BYTES_MAX },
      { giveUp: (reason) => this.end(reason, CLOSE.tryAgainLater), flowed: () => this.flowed() },
    );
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
    const { client, tunnel, sendQueue } = this;
    client.handle(
      guard.handlers({
        frame: (message) => {
          if (!tunnel.send([message])) client.pause();
        },
        written: () => this.flowed(),
        drained: () => {
          sendQueue.drained();
          this.flowed();
        },
        closed: (reason) => {
          sendQueue.stop();
          tunnel.close(reason);
        },
      }),
    );
    tunnel.handle(
      guard.handlers({
        frame: (bytes) => {
          sendQueue.send([bytes]);
          if (sendQueue.hasCapacityWith(0)) return;
          tunnel.pause();
          sendQueue.awaitCapacity();
        },
        drained: () => client.resume(),
        closed: (reason) => this.end(reason, tunnel.closeCode ?? CLOSE.tryAgainLater),
      }),
    );
  }

  private flowed(): void {
    this.sendQueue.written();
    if (this.sendQueue.hasCapacityWith(0)) this.tunnel.resume();
  }

  private end(reason: string, code: number): void {
    this.sendQueue.close(() => this.client.close(reason, code));
    this.tunnel.close(reason, code);
  }
}
