/**
 * Tells a slow link from a broker that does not respond. A response waits behind everything that was
 * sent before it in either direction, which can be megabytes in the buffers of kernels and proxies.
 *
 * A connection is backlogged if data keeps moving, but a probe gets no prompt response. The broker
 * answers a probe from memory, so only the data ahead of it can delay it.
 */
import type { Clock, Timer } from '../../platform/clock.ts';
import { startPauseTolerantTimer } from '../../platform/pause-tolerant-timer.ts';
import type { ServerFrame } from '../../protocol/client-frame.ts';

interface ProbedConnection {
  readonly handshakeMs: number;
  isSilent(): boolean;
  describeCluster(): Promise<unknown>;
}

/** The time for the response to a probe, in addition to two round trips. */
const PROBE_MS = 500;
/** On the slowest link, a message that is too small to be announced arrives within this time. */
const GAP_MS_MAX = 8000;
/** A notice means progress only while a request of this size is unanswered. */
const LARGE_BYTES_MIN = 32 * 1024;
/** The slowest link needs about this long for 8 MiB, the most that a fetch returns. */
const EXTENSION_MS_MAX = 20 * 60_000;

export class BacklogDetector {
  private readonly clock: Clock;
  private readonly connection: ProbedConnection;
  /** When data last moved. Infinity while an announced message is in transit. */
  private movedMs = -Infinity;
  private largeRequests = 0;
  /** Set until the response arrives. `isLate` resolves as soon as it is overdue. */
  private probe: { readonly sentMs: number; readonly isLate: Promise<boolean> } | undefined;

  constructor(clock: Clock, connection: ProbedConnection) {
    this.clock = clock;
    this.connection = connection;
  }

  received({ onTheWay, describeCluster }: ServerFrame): void {
    if (onTheWay?.bytes) this.movedMs = Infinity;
    else if (onTheWay ? this.largeRequests > 0 : !describeCluster || this.movedMs === Infinity) {
      this.movedMs = this.clock.monotonic();
    }
  }

  /** Starts a request's timeout, which starts again whenever it finds the connection backlogged. */
  setTimer(timeoutMs: number, expire: () => void, requestBytes = 0): Timer {
    const { clock } = this;
    const sentMs = clock.monotonic();
    const large = requestBytes < LARGE_BYTES_MIN ? 0 : 1;
    let isCanceled = false;
    const check = (): void => {
      const mayWait = clock.monotonic() - sentMs < timeoutMs + EXTENSION_MS_MAX;
      if (!mayWait || !this.hasMoved(sentMs)) return expire();
      void this.isBacklogged(sentMs).then((isBacklogged) => {
        if (isCanceled) return;
        if (isBacklogged) timer = clock.setTimer(timeoutMs, check);
        else expire();
      });
    };
    let timer = clock.setTimer(timeoutMs, check);
    this.largeRequests += large;
    return {
      cancel: () => {
        isCanceled = true;
        this.largeRequests -= large;
        timer.cancel();
      },
    };
  }

  /** Data must have moved after `sinceMs`, or by default after the probe was sent. */
  async isBacklogged(sinceMs?: number): Promise<boolean> {
    if (!this.hasMoved(-Infinity)) return false;
    const probe = (this.probe ??= { sentMs: this.clock.monotonic(), isLate: this.sendProbe() });
    return (await probe.isLate) && this.hasMoved(sinceMs ?? probe.sentMs);
  }

  private hasMoved(sinceMs: number): boolean {
    const earliestMs = Math.max(sinceMs, this.clock.monotonic() - GAP_MS_MAX);
    return this.movedMs > earliestMs && !this.connection.isSilent();
  }

  private sendProbe(): Promise<boolean> {
    const { clock, connection } = this;
    return new Promise((resolve) => {
      const waitMs = PROBE_MS + 2 * connection.handshakeMs;
      const timer = startPauseTolerantTimer(clock, waitMs, () => resolve(true));
      const ended = (): void => {
        timer.cancel();
        this.probe = undefined;
        resolve(false);
      };
      connection.describeCluster().then(ended, ended);
    });
  }
}
