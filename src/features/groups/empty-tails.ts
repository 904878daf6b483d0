/**
 * Reports a lag of 0 for a group that has only transaction markers and aborted records left to
 * read. Most clients commit the offset after the last record that they received. Markers and
 * aborted records after that record still take up offsets, so the group would otherwise appear to
 * lag forever.
 */
import type { MultiRaftHost } from '../../host/multi-raft-host.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import {
  partitionKey,
  TRANSACTIONS_TOPIC,
  type TopicPartition,
} from '../../model/topic-partition.ts';
import type { Clock } from '../../platform/clock.ts';
import type { BrokerApi } from '../../api/broker-api.ts';
import { markersFrom, type LogEnds } from '../../cluster/replicas/log-ends.ts';

export interface EmptyTailsModules {
  readonly clock: Clock;
  readonly logs: Pick<LogEnds, 'remoteMarkersFrom'>;
  readonly host: MultiRaftHost;
  readonly metadata: { readonly image: MetadataImage };
  /** Queries the partition leader, which may be another broker. */
  readonly listOffsets: BrokerApi['listOffsets'];
}

/**
 * Tracks how far the log after a group's committed offset is known to contain only transaction
 * markers and aborted records.
 */
interface Tail {
  /** The offset up to which this part of the log is known to contain no readable records. */
  emptyTo: number;
  /**
   * When to ask the partition leader again for the next readable record. It is Infinity once the
   * leader has found one, because the lag is then real.
   */
  dueMs: number;
}

/**
 * How long a group's committed offset must stay unchanged before this broker asks the partition
 * leader whether any readable record follows that offset.
 */
const IDLE_MS = 1000;
const REFRESH_MS = 5000;
const TAILS_MAX = 10_000;
const IN_FLIGHT_MAX = 64;

export class EmptyTails {
  private readonly modules: EmptyTailsModules;
  private readonly tails = new Map<string, Tail>();
  private inFlight = 0;

  constructor(modules: EmptyTailsModules) {
    this.modules = modules;
  }

  /**
   * Returns the lag from `from` to `end`, or 0 if that range is known to contain no readable
   * records. Never waits.
   */
  lag(tp: TopicPartition, from: number, end: number): number {
    if (from >= end) return 0;
    const { metadata, host } = this.modules;
    const topicId = metadata.image.topic(tp.topic)?.topicId;
    if (topicId === undefined || metadata.image.topic(TRANSACTIONS_TOPIC) === undefined) {
      return end - from;
    }
    const key = partitionKey({ topicId, partition: tp.partition });
    const replica = host.replica(key);
    if (replica !== undefined && replica.highWatermark === end) {
      if (replica.producers?.transactions.isEmpty === true) return end - from;
      if (from >= markersFrom(replica)) return 0;
    } else if (from >= this.modules.logs.remoteMarkersFrom(tp, end)) return 0;
    return this.isEmptyAtLeader(`${key} ${from}`, tp, { from, end }) ? 0 : end - from;
  }

  private isEmptyAtLeader(
    name: string,
    tp: TopicPartition,
    { from, end }: { readonly from: number; readonly end: number },
  ): boolean {
    const nowMs = this.modules.clock.monotonic();
    const tail = this.tails.get(name) ?? { emptyTo: from, dueMs: nowMs + IDLE_MS };
    this.tails.delete(name);
    this.tails.set(name, tail);
    if (this.tails.size > TAILS_MAX) this.tails.delete(this.tails.keys().next().value!);
    if (tail.emptyTo >= end) return true;
    if (tail.dueMs <= nowMs && this.inFlight < IN_FLIGHT_MAX) {
      tail.dueMs = nowMs + REFRESH_MS;
      void this.queryLeader(tp, tail);
    }
    return false;
  }

  private async queryLeader({ topic, partition }: TopicPartition, tail: Tail): Promise<void> {
    const { listOffsets } = this.modules;
    const request = { topic, partition, readCommitted: true };
    this.inFlight += 1;
    try {
      const stable = await listOffsets({ ...request, at: { kind: 'latest' } });
      const next = await listOffsets({ ...request, at: { kind: 'record', from: tail.emptyTo } });
      tail.emptyTo = Math.max(tail.emptyTo, next.offset ?? stable.offset ?? 0);
      if (next.timestampMs !== undefined) tail.dueMs = Infinity;
    } catch {
      // Ignore the error. Until the leader responds, the remaining offsets are counted as lag.
    } finally {
      this.inFlight -= 1;
    }
  }
}
