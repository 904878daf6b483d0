/**
 * Provides the log start offsets and high watermarks from which lag is computed.
 *
 * If this broker has an in-sync replica of the partition, the offsets come from that replica and are
 * at most one heartbeat old. Otherwise they are fetched from the leader, with one request at a time
 * per broker. An offset that cannot be fetched is unknown, because an old one would make a group
 * appear to be caught up.
 */
import type { NodeId } from '../../model/ids.ts';
import {
  partitionKey,
  type PartitionKey,
  type TopicPartition,
} from '../../model/topic-partition.ts';
import { readableStart } from '../../partition/remote-log.ts';
import type { Replica } from '../../partition/replica.ts';
import type { Timer } from '../../platform/clock.ts';
import { sleep, withTimeout } from '../../platform/timers.ts';
import { readJson, textIn, type BrokerQuery } from '../broker-query.ts';
import type { ClusterContext } from '../context.ts';

/** Selects an offset: `earliest` is the log start offset, and `latest` is the high watermark. */
export type LogEnd = 'earliest' | 'latest';

export type LogEndsModules = Pick<
  ClusterContext,
  'self' | 'clock' | 'config' | 'host' | 'metadata' | 'askBroker'
>;

interface Entry {
  readonly key: PartitionKey;
  readonly end: LogEnd;
  offset: number | undefined;
  markersFrom?: number | undefined;
  updatedAtMs: number;
  watchedAtMs: number;
  hasFailed: boolean;
  loading: Promise<void> | undefined;
}

type Found = Pick<Entry, 'offset' | 'markersFrom'>;
type Offsets = readonly (Found | null)[];

interface Batch {
  readonly entries: Entry[];
  readonly response: Promise<Offsets>;
}

const REFRESH_MS = 5000;
/** Groups that are measured at about the same time share one lookup. */
const REUSE_MS = 100;
const AGE_MS_MAX = 3 * REFRESH_MS;
/** Longer than any usual scrape interval. */
const WATCH_MS = 6 * 60_000;
const RESPONSE_MS_MAX = 2000;
const LOAD_MS_MAX = 2000;
const ENTRIES_MAX = 100_000;
const BATCH_ENTRIES_MAX = 2000;

/** Responds with null for a partition that the broker does not lead. */
export const logEndsQuery: BrokerQuery<
  readonly (readonly [PartitionKey, LogEnd])[],
  Offsets,
  Pick<ClusterContext, 'host'>
> = {
  asked: {
    toWire: (wanted) => ({ logEnds: JSON.stringify(wanted) }),
    fromWire: ({ logEnds }) =>
      logEnds
        ? readJson(logEnds, (all) => Array.isArray(all) && all.every(Array.isArray))
        : undefined,
  },
  own: textIn('logEnds', Array.isArray),
  waitMsMax: RESPONSE_MS_MAX,
  answer: async ({ host }, wanted) =>
    wanted.map(([key, end]) => {
      const replica = host.replica(key);
      return replica?.isLeader
        ? { offset: offsetIn(replica, end), markersFrom: markersFrom(replica) }
        : null;
    }),
};

export class LogEnds {
  private readonly modules: LogEndsModules;
  private readonly entries = new Map<string, Entry>();
  /** The last request for each leader. It takes more entries until the one before it has ended. */
  private readonly batches = new Map<NodeId, Batch>();
  private readonly lifetime = new AbortController();
  private timer: Timer | undefined;

  constructor(modules: LogEndsModules) {
    this.modules = modules;
  }

  stop(): void {
    this.lifetime.abort();
    this.timer?.cancel();
  }

  /** Returns undefined if the offset is unknown. Sends no request, so call `load` first. */
  get(tp: TopicPartition, end: LogEnd): number | undefined {
    return this.offsetOf(this.find(tp, end));
  }

  /** Like `get`, for metrics, which cannot wait. Keeps the offset current for the next scrape. */
  watch(tp: TopicPartition, end: LogEnd): number | undefined {
    const found = this.find(tp, end);
    if (typeof found !== 'object') return found;
    if (found.watchedAtMs === -Infinity) void this.refresh(found);
    found.watchedAtMs = this.modules.clock.monotonic();
    return this.offsetOf(found);
  }

  /** The leader's `markersFrom` when its high watermark was `end`, or `end` if that is unknown. */
  remoteMarkersFrom(tp: TopicPartition, end: number): number {
    const found = this.find(tp, 'latest');
    return typeof found === 'object' && found.offset === end ? (found.markersFrom ?? end) : end;
  }

  /** Waits briefly until these offsets are current. Returns undefined if they already are. */
  load(wanted: Iterable<readonly [TopicPartition, LogEnd]>): Promise<unknown> | undefined {
    const { clock } = this.modules;
    const loading = new Set<Promise<void>>();
    for (const [tp, end] of wanted) {
      const found = this.find(tp, end);
      if (typeof found !== 'object' || clock.monotonic() - found.updatedAtMs < REUSE_MS) continue;
      loading.add(this.refresh(found));
    }
    if (loading.size === 0) return undefined;
    return withTimeout(clock, LOAD_MS_MAX, Promise.all(loading), () => undefined);
  }

  /** Returns the offset of an in-sync local replica, or else the entry for the leader's offset. */
  private find({ topic, partition }: TopicPartition, end: LogEnd): number | Entry | undefined {
    const { self, metadata, host, clock } = this.modules;
    const known = metadata.image.topic(topic);
    if (known?.partitions[partition] === undefined) return undefined;
    const key = partitionKey({ topicId: known.topicId, partition });
    const replica = host.replica(key);
    const local = replica && offsetIn(replica, end);
    const hasLeader = replica?.raft.leader !== undefined;
    if (local !== undefined && hasLeader) {
      if (replica.isLeader || host.leadership.get(key)?.inSync.includes(self)) return local;
    }
    const name = `${end} ${key}`;
    if (!this.entries.has(name) && this.entries.size < ENTRIES_MAX) {
      this.entries.set(name, {
        key,
        end,
        // A scrape during an election uses the local offset, because a gap would reset the alerts.
        offset: local,
        updatedAtMs: clock.monotonic() - REFRESH_MS,
        watchedAtMs: -Infinity,
        hasFailed: false,
        loading: undefined,
      });
      this.schedule();
    }
    return this.entries.get(name);
  }

  private offsetOf(found: number | Entry | undefined): number | undefined {
    if (typeof found !== 'object') return found;
    return this.modules.clock.monotonic() - found.updatedAtMs > AGE_MS_MAX
      ? undefined
      : found.offset;
  }

  private schedule(): void {
    const { clock } = this.modules;
    if (this.lifetime.signal.aborted) return;
    this.timer ??= clock.setTimer(REFRESH_MS, () => {
      this.timer = undefined;
      const nowMs = clock.monotonic();
      for (const [name, entry] of this.entries) {
        if (nowMs - entry.watchedAtMs <= WATCH_MS) void this.refresh(entry);
        else if (!entry.loading && nowMs - entry.updatedAtMs > AGE_MS_MAX)
          this.entries.delete(name);
      }
      if (this.entries.size > 0) this.schedule();
    });
  }

  private refresh(entry: Entry): Promise<void> {
    return (entry.loading ??= this.update(entry));
  }

  private async update(entry: Entry): Promise<void> {
    const { clock, config } = this.modules;
    let found = await this.askLeader(entry);
    // Outlast an election, but do not wait again for a partition that stays down.
    if (found === undefined && !entry.hasFailed) {
      found = await sleep(clock, config.raftElectionTimeoutMaxMs, this.lifetime.signal).then(
        () => this.askLeader(entry),
        () => undefined,
      );
    }
    entry.offset = found?.offset;
    entry.markersFrom = found?.markersFrom;
    entry.hasFailed = found === undefined;
    entry.updatedAtMs = clock.monotonic();
    entry.loading = undefined;
  }

  private async askLeader(entry: Entry): Promise<Found | undefined> {
    const leader = this.modules.host.leadership.get(entry.key)?.leader;
    if (leader === undefined) return undefined;
    let batch = this.batches.get(leader);
    // Sending a batch empties it.
    if (!batch?.entries.length || batch.entries.length >= BATCH_ENTRIES_MAX) {
      const entries: Entry[] = [];
      const send = () => this.send(leader, entries.splice(0));
      batch = { entries, response: Promise.resolve(batch?.response).then(send) };
      this.batches.set(leader, batch);
    }
    const at = batch.entries.push(entry) - 1;
    return (await batch.response)[at] ?? undefined;
  }

  /** Never rejects. */
  private send(leader: NodeId, entries: readonly Entry[]): Promise<Offsets> {
    const wanted = entries.map(({ key, end }) => [key, end] as const);
    return this.modules.askBroker(leader, logEndsQuery, wanted).catch(() => []);
  }
}

function offsetIn(replica: Replica, end: LogEnd): number | undefined {
  if (replica.faultReason !== undefined) return undefined;
  if (end === 'latest') return replica.highWatermark;
  // Only the leader of a tiered partition knows its log start offset, which may be in the archive.
  return replica.isLeader || replica.remoteLog === undefined ? readableStart(replica) : undefined;
}

const markers = new WeakMap<Replica, { end: number; from: number }>();

/**
 * Returns an offset from which the committed log contains only transaction markers, or the high
 * watermark if the log does not end with a marker. Only each producer's last marker is tracked,
 * so there can be more markers directly before the returned offset.
 */
export function markersFrom(replica: Replica): number {
  const end = replica.highWatermark;
  const known = markers.get(replica);
  if (known?.end === end) return known.from;
  const last = replica.producers?.transactions.markers.values() ?? [];
  const offsets = new Set<number>(Array.from(last, ({ offset }) => offset));
  let from: number = end;
  while (offsets.has(from - 1)) from -= 1;
  markers.set(replica, { end, from });
  return from;
}
