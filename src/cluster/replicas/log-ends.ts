/**
 * Provides log start offsets and high watermarks for metrics, which cannot wait for a request to
 * the leader.
 *
 * If this broker has a replica of the partition, the offsets come from that replica and are at most
 * one heartbeat old. Otherwise they come from a cache, which lookups refresh in the background
 * every few seconds.
 */
import {
  partitionKey,
  showTopicPartition,
  type TopicPartition,
} from '../../model/topic-partition.ts';
import type { MultiRaftHost } from '../../host/multi-raft-host.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import type { Clock } from '../../platform/clock.ts';
import { readableStart } from '../../partition/remote-log.ts';

/** Selects an offset: `earliest` is the log start offset, and `latest` is the high watermark. */
export type LogEnd = 'earliest' | 'latest';

export interface LogEndsModules {
  readonly clock: Clock;
  readonly host: MultiRaftHost;
  readonly metadata: { readonly image: MetadataImage };
  /** Queries the partition leader, which may be another broker. */
  readonly offsetAt: (tp: TopicPartition, end: LogEnd) => Promise<number | undefined>;
}

interface Remembered {
  readonly tp: TopicPartition;
  readonly end: LogEnd;
  offset: number | undefined;
  wantedAtMs: number;
}

const REFRESH_MS = 5000;
/**
 * An offset that has not been requested for this long is dropped from the cache, and no longer
 * refreshed.
 */
const FORGET_MS = 60_000;
const REMEMBERED_MAX = 2000;
const CONCURRENT_REQUESTS_MAX = 16;

export class LogEnds {
  private readonly modules: LogEndsModules;
  private readonly remembered = new Map<string, Remembered>();
  private refreshing: Promise<void> | undefined;
  private refreshedAtMs = -Infinity;

  constructor(modules: LogEndsModules) {
    this.modules = modules;
  }

  /**
   * Reads the log start offset or high watermark from the local replica. Returns undefined if there
   * is no healthy local replica, or if it does not know the offset.
   */
  known(tp: TopicPartition, end: LogEnd): number | undefined {
    const { metadata, host } = this.modules;
    const topic = metadata.image.topic(tp.topic);
    if (topic?.partitions[tp.partition] === undefined) return undefined;
    const { topicId } = topic;
    const replica = host.replica(partitionKey({ topicId, partition: tp.partition }));
    if (replica === undefined || replica.faultReason !== undefined) return undefined;
    if (end === 'latest') return replica.highWatermark;
    // Only the leader of a tiered partition knows its log start offset, which may be in the
    // archive.
    return replica.isLeader || replica.remoteLog === undefined ? readableStart(replica) : undefined;
  }

  /**
   * Returns the partition's log start offset or high watermark, as selected by `end`. Returns
   * undefined if the partition does not exist or the offset is not known yet.
   */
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
    // Refresh after the current metrics scrape has finished, so that one refresh covers all offsets
    // that the scrape requested.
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
    for (let at = 0; at < all.length; at += CONCURRENT_REQUESTS_MAX) {
      await Promise.all(all.slice(at, at + CONCURRENT_REQUESTS_MAX).map((one) => this.ask(one)));
    }
  }

  private async ask(one: Remembered): Promise<void> {
    try {
      one.offset = await this.modules.offsetAt(one.tp, one.end);
    } catch {
      // Discard the cached offset, because a stale value would make a consumer group appear to be
      // caught up.
      one.offset = undefined;
    }
  }
}
