/**
 * Knows where logs begin and how far they are committed. Metrics need this without waiting. For partitions with a
 * replica here, the answer is at most a heartbeat behind the leader. For others it is what their leader said some
 * seconds ago, and each question causes a new request to the leader.
 */
import {
  partitionKey,
  showTopicPartition,
  type TopicPartition,
} from '../../model/topic-partition.ts';
import type { Host } from '../../host/host.ts';
import type { MetadataImage } from '../../metadata/image.ts';
import type { Clock } from '../../platform/clock.ts';

/** The first record that is left, or the high watermark. */
export type LogEnd = 'earliest' | 'latest';

export interface LogEndsModules {
  readonly clock: Clock;
  readonly host: Host;
  readonly metadata: { readonly image: MetadataImage };
  /** Asks the leader, wherever it is. */
  readonly offsetAt: (tp: TopicPartition, end: LogEnd) => Promise<number | undefined>;
}

interface Remembered {
  readonly tp: TopicPartition;
  readonly end: LogEnd;
  offset: number | undefined;
  wantedAtMs: number;
}

const REFRESH_MS = 5000;
/** An end that nobody wanted for this long is forgotten, and leaders are no longer asked for it. */
const FORGET_MS = 60_000;
const REMEMBERED_MAX = 2000;
const ASKED_AT_ONCE = 16;

export class LogEnds {
  private readonly modules: LogEndsModules;
  private readonly remembered = new Map<string, Remembered>();
  private refreshing: Promise<void> | undefined;
  private refreshedAtMs = -Infinity;

  constructor(modules: LogEndsModules) {
    this.modules = modules;
  }

  /** Undefined if no replica here knows it. */
  known(tp: TopicPartition, end: LogEnd): number | undefined {
    const { metadata, host } = this.modules;
    const topic = metadata.image.topic(tp.topic);
    if (topic?.partitions[tp.partition] === undefined) return undefined;
    const { topicId } = topic;
    const replica = host.replica(partitionKey({ topicId, partition: tp.partition }));
    if (replica === undefined || replica.faultReason !== undefined) return undefined;
    return end === 'latest' ? replica.highWatermark : replica.log.logStartOffset;
  }

  /** Undefined if not known, or not known yet. */
  get(tp: TopicPartition, end: LogEnd): number | undefined {
    const here = this.known(tp, end);
    if (here !== undefined) return here;
    const { metadata, clock } = this.modules;
    if (metadata.image.topic(tp.topic)?.partitions[tp.partition] === undefined) return undefined;
    const nowMs = clock.monotonic();
    const name = `${end} ${showTopicPartition(tp)}`;
    let known = this.remembered.get(name);
    if (known === undefined && this.remembered.size < REMEMBERED_MAX) {
      known = { tp, end, offset: undefined, wantedAtMs: nowMs };
      this.remembered.set(name, known);
    }
    if (known === undefined) return undefined;
    known.wantedAtMs = nowMs;
    this.refreshIfDue(nowMs);
    return known.offset;
  }

  private refreshIfDue(nowMs: number): void {
    if (this.refreshing !== undefined || nowMs - this.refreshedAtMs < REFRESH_MS) return;
    this.refreshedAtMs = nowMs;
    // Runs after the scrape, so that one request covers everything that the scrape wanted.
    this.refreshing = Promise.resolve()
      .then(() => this.refresh(nowMs))
      .finally(() => {
        this.refreshing = undefined;
      });
  }

  private async refresh(nowMs: number): Promise<void> {
    for (const [name, { wantedAtMs }] of this.remembered) {
      if (nowMs - wantedAtMs > FORGET_MS) this.remembered.delete(name);
    }
    const all = [...this.remembered.values()];
    for (let at = 0; at < all.length; at += ASKED_AT_ONCE) {
      await Promise.all(all.slice(at, at + ASKED_AT_ONCE).map((one) => this.ask(one)));
    }
  }

  private async ask(one: Remembered): Promise<void> {
    try {
      one.offset = await this.modules.offsetAt(one.tp, one.end);
    } catch {
      // An old figure would look as if the group kept up.
      one.offset = undefined;
    }
  }
}
