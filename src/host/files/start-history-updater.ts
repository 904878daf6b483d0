/**
 * Helps other brokers detect that this broker was restored from an old copy of its data directory.
 * While the broker is writing data, it periodically increments a counter in the directory and sends
 * the value (a mark) to the other brokers. A copy taken before the latest increment has a lower
 * value (start-history.ts).
 */
import type { NodeId } from '../../model/ids.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import type { Logger } from '../../platform/logger.ts';
import type { PeerConnections } from '../peers/peer-connections.ts';
import type { StartHistory, StartMark } from './start-history.ts';

/**
 * How often a broker that is writing data increments a counter in its data directory and reports it
 * to the other brokers. A backup of the directory can be detected as outdated only if the counter
 * was incremented after the backup was taken.
 */
const MARK_MS = 10_000;

export class StartHistoryUpdater {
  private readonly starts: StartHistory;
  private readonly clock: Clock;
  private readonly logger: Logger;
  private timer: Timer | undefined;
  private hasWritten = false;

  constructor(
    starts: StartHistory,
    { clock, logger }: { readonly clock: Clock; readonly logger: Logger },
  ) {
    this.starts = starts;
    this.clock = clock;
    this.logger = logger;
  }

  /**
   * Call this after each durable write, so that the counter is incremented the next time that the
   * timer fires.
   */
  written(): void {
    this.hasWritten = true;
  }

  run(peers: PeerConnections): void {
    this.timer = this.clock.setTimer(MARK_MS, () => {
      this.run(peers);
      if (this.hasWritten && peers.hasOpenLink) void this.mark(peers);
    });
  }

  stop(): void {
    this.timer?.cancel();
  }

  /**
   * Stores a mark that another broker has sent, so that an older copy of that broker's data
   * directory can be detected later.
   */
  received(from: NodeId, mark: StartMark): void {
    const before = this.starts.seenOf(from);
    if (before === undefined) return;
    const seen = { formatId: before.formatId, ...mark };
    this.starts.remember(from, seen).catch((error: unknown) => this.notStored(error));
  }

  private async mark(peers: PeerConnections): Promise<void> {
    this.hasWritten = false;
    try {
      peers.broadcast({ kind: 'start-mark', mark: await this.starts.markTime() });
    } catch (error) {
      this.hasWritten = true;
      this.notStored(error);
    }
  }

  private notStored(error: unknown): void {
    this.logger.warn('mark-not-stored', { reason: String(error) });
  }
}
