import type { Timeline } from './timeline.ts';

interface Transfer {
  remainingBytes: number;
  readonly transmitted: () => void;
}

/** Absorbs the rounding errors of dividing the rate. */
const EPSILON_BYTES = 1e-3;

/**
 * The capacity of a bottleneck. As under TCP, the connections that have something to send get equal
 * shares, so a frame waits for the earlier frames of its own connection, but not for those of
 * others.
 */
export class Bandwidth {
  readonly bytesPerSecond: number;
  private readonly timeline: Timeline;
  private readonly queues = new Map<object, Transfer[]>();
  private settledAtUs = 0;
  /** Identifies the newest wake-up, because a timeline cannot cancel the earlier ones. */
  private wakeUps = 0;

  constructor(timeline: Timeline, bytesPerSecond: number) {
    this.timeline = timeline;
    this.bytesPerSecond = bytesPerSecond;
  }

  /** Calls `transmitted` once the last byte has passed. */
  transmit(connection: object, bytes: number, transmitted: () => void): void {
    const transfer = { remainingBytes: bytes, transmitted };
    const queue = this.queues.get(connection);
    if (queue !== undefined) return void queue.push(transfer);
    this.settle();
    this.queues.set(connection, [transfer]);
    this.wakeAtNextEnd();
  }

  /** Drops what the connection has not transmitted. */
  cancel(connection: object): void {
    if (!this.queues.has(connection)) return;
    this.settle();
    this.queues.delete(connection);
    this.wakeAtNextEnd();
  }

  private get shareBytesPerUs(): number {
    return this.bytesPerSecond / 1_000_000 / this.queues.size;
  }

  /** Accounts for the time since the last call. Call it before the shares change. */
  private settle(): void {
    const bytes = (this.timeline.nowUs - this.settledAtUs) * this.shareBytesPerUs;
    this.settledAtUs = this.timeline.nowUs;
    for (const [head] of this.queues.values()) head!.remainingBytes -= bytes;
  }

  private wakeAtNextEnd(): void {
    const wakeUp = (this.wakeUps += 1);
    if (this.queues.size === 0) return;
    let bytes = Infinity;
    for (const [head] of this.queues.values()) bytes = Math.min(bytes, head!.remainingBytes);
    this.timeline.schedule(Math.ceil(Math.max(0, bytes) / this.shareBytesPerUs), () => {
      if (wakeUp === this.wakeUps) this.finishTransfers();
    });
  }

  private finishTransfers(): void {
    this.settle();
    for (const [connection, queue] of this.queues) {
      if (queue[0]!.remainingBytes > EPSILON_BYTES) continue;
      queue.shift()!.transmitted();
      if (queue.length === 0) this.queues.delete(connection);
    }
    this.wakeAtNextEnd();
  }
}
