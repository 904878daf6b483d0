/**
 * Connects a client to another broker, for which its requests are meant. Bytes pass unchanged in both directions. If
 * one side does not read, only the other side waits, and not for ever.
 */
import type { Clock, Timer } from '../../platform/clock.ts';
import type { Tunnel } from '../../host/tunnel.ts';
import { CLOSE } from '../close-codes.ts';
import { PROGRESS_BYTES_MIN } from '../outbox.ts';
import type { SessionConnection } from '../session-connection.ts';

export interface RelayOptions {
  readonly stallMsMax: number;
  /** `opened` rejects when there is no way to the broker. */
  readonly opened: Promise<void>;
}

/** Two connections that end together. */
export class Relay {
  private readonly client: SessionConnection;
  private readonly tunnel: Tunnel;
  private readonly clock: Clock;
  private readonly stallMsMax: number;
  private stall: Timer | undefined;

  constructor(
    client: SessionConnection,
    tunnel: Tunnel,
    { clock, stallMsMax, opened }: RelayOptions & { readonly clock: Clock },
  ) {
    this.client = client;
    this.tunnel = tunnel;
    this.clock = clock;
    this.stallMsMax = stallMsMax;
    this.join();
    client.pause();
    opened.then(
      () => client.resume(),
      // The tunnel has ended, which the client was told.
      () => undefined,
    );
  }

  /** The other broker answers the requests in flight and then ends the tunnel. */
  drain(): void {
    this.tunnel.drain();
  }

  stop(): void {
    this.end('the broker is stopping', CLOSE.goingAway);
  }

  private join(): void {
    const { client, tunnel } = this;
    client.handle({
      frame: (message) => {
        if (!tunnel.send([message])) client.pause();
      },
      drained: () => {
        this.stopStallWatch();
        tunnel.resume();
      },
      closed: (reason) => {
        this.stopStallWatch();
        tunnel.close(reason);
      },
    });
    tunnel.handle({
      frame: (bytes) => {
        if (client.send([bytes])) return;
        tunnel.pause();
        this.watchStall();
      },
      drained: () => client.resume(),
      closed: (reason) => this.end(reason, tunnel.closeCode ?? CLOSE.tryAgainLater),
    });
  }

  /** As in an outbox, a client that reads slowly is not given up. */
  private watchStall(): void {
    if (this.stall !== undefined) return;
    const before = this.takenBytes;
    this.stall = this.clock.setTimer(this.stallMsMax, () => {
      this.stall = undefined;
      if (this.takenBytes - before >= PROGRESS_BYTES_MIN) return this.watchStall();
      this.end(`slow reader: too little data read for ${this.stallMsMax} ms`, CLOSE.tryAgainLater);
    });
  }

  /** Only differences count. While the tunnel is paused, the buffer shrinks by what the client takes. */
  private get takenBytes(): number {
    return this.client.takenBytes ?? -this.client.bufferedBytes;
  }

  private stopStallWatch(): void {
    this.stall?.cancel();
    this.stall = undefined;
  }

  private end(reason: string, code: number): void {
    this.stopStallWatch();
    this.client.close(reason, code);
    this.tunnel.close(reason, code);
  }
}
