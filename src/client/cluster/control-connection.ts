/**
 * Gives a consumer's small requests, such as heartbeats and commits, their own connection once their
 * responses wait behind records. Records that are on their way cannot be recalled, so they keep the
 * first connection, and the requests that are waiting there are sent again.
 *
 * The connection is a `Cluster`, so it fails over by itself. While it is down, requests use the
 * first one.
 */
import type { Timer } from '../../platform/clock.ts';
import type { Cluster } from './cluster.ts';

export interface ControlRequest<T> {
  readonly send: (via: Cluster) => Promise<T>;
  /**
   * Replaces `send` for a request that is waiting on the first connection, if it is not safe to
   * send it twice. Its result replaces the `original` one.
   */
  readonly repeat?: ((via: Cluster, original: Promise<T>) => Promise<T>) | undefined;
  /** How long the broker may hold the request. */
  readonly waitMs?: number | undefined;
}

/** How often a late request checks for a backlog. The first check waits two round trips longer. */
const CHECK_MS = 300;
const BACKOFF_MS = 10_000;

export class ControlConnection {
  private readonly main: Cluster;
  private own: Cluster | undefined;
  /** Moves each request that is waiting on the first connection. */
  private readonly waiting = new Set<(via: Cluster) => void>();
  private backoffUntilMs = -Infinity;

  constructor(main: Cluster) {
    this.main = main;
  }

  /** The cluster that takes the next request. */
  get cluster(): Cluster {
    const { own, main } = this;
    return own?.isConnected() && own.clusterId === main.clusterId ? own : main;
  }

  run<T>({ send, repeat = send, waitMs = 0 }: ControlRequest<T>): Promise<T> {
    const { cluster, main, waiting } = this;
    const original = send(cluster);
    if (cluster !== main || !main.options.hasControlConnection) return original;
    const { clock } = main.options.platform;
    return new Promise((resolve) => {
      let timer: Timer;
      const checkAfter = (delayMs: number): void => {
        timer = clock.setTimer(delayMs, () => {
          void this.openIfBacklogged().then(() => waiting.has(move) && checkAfter(CHECK_MS));
        });
      };
      const end = (result: () => Promise<T>): void => {
        timer.cancel();
        if (waiting.delete(move)) resolve(result());
      };
      const move = (via: Cluster): void => end(() => repeat(via, original));
      const answered = (): void => end(() => original);
      waiting.add(move);
      checkAfter(waitMs + CHECK_MS + 2 * (main.currentConnection()?.handshakeMs ?? 0));
      original.then(answered, answered);
    });
  }

  async close(): Promise<void> {
    const { own } = this;
    this.own = undefined;
    await own?.disconnect();
  }

  private async openIfBacklogged(): Promise<void> {
    const { main } = this;
    const connection = main.currentConnection();
    if (!(await connection?.backlog?.isBacklogged())) return;
    const nowMs = main.options.platform.clock.monotonic();
    if (connection !== main.currentConnection() || this.cluster !== main) return;
    if (nowMs < this.backoffUntilMs) return;
    this.backoffUntilMs = nowMs + BACKOFF_MS;
    // An earlier one has failed to connect, or is waiting for its next attempt.
    void this.close();
    const own = (this.own = main.second(connection!));
    own.onConnection({
      connected: () => {
        if (this.cluster === own) for (const move of [...this.waiting]) move(own);
      },
      refused: () => undefined,
    });
    own.connect().catch(() => undefined);
  }
}
