/** Adds the waiting keys of a consumer's partitions to its `status()`. */
import type { WaitingKeys } from '../../model/commit-note.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import type { StatusFeed } from '../cluster/status-feed.ts';

const CHECK_MS = 1000;
/** While the number of keys stays the same, the other figures are reported this often. */
const REFRESH_MS = 10_000;

interface Source {
  readonly tp: TopicPartition;
  waitingKeys(): WaitingKeys | undefined;
}

export class WaitingKeysReport {
  private readonly clock: Clock;
  private readonly feed: Pick<StatusFeed, 'setWaitingKeys'>;
  private readonly sources = new Set<Source>();
  private timer: Timer | undefined;
  private shown = { keys: 0, atMs: 0 };

  constructor(clock: Clock, feed: WaitingKeysReport['feed']) {
    this.clock = clock;
    this.feed = feed;
  }

  /** Call this when a key begins to wait. */
  add(source: Source): void {
    this.sources.add(source);
    this.timer ??= this.clock.setTimer(CHECK_MS, () => this.check());
  }

  remove(source: Source): void {
    if (this.sources.delete(source) && this.sources.size === 0) this.check();
  }

  private check(): void {
    this.timer?.cancel();
    this.timer = undefined;
    const partitions = [...this.sources].flatMap((source) => {
      const waiting = source.waitingKeys();
      if (waiting === undefined) this.sources.delete(source);
      else this.add(source);
      return waiting ? { topic: source.tp.topic, partition: source.tp.partition, ...waiting } : [];
    });
    const keys = partitions.reduce((sum, one) => sum + one.keys, 0);
    const atMs = this.clock.monotonic();
    if (keys === this.shown.keys && (keys === 0 || atMs - this.shown.atMs < REFRESH_MS)) return;
    this.shown = { keys, atMs };
    this.feed.setWaitingKeys(keys === 0 ? undefined : partitions);
  }
}
