/**
 * Consumes one partition of the topic that stores durable streams, and applies its records to an
 * in-memory table. The table has one row with the state of each stream in that partition.
 */
import type { FetchResult, ListedOffset } from '../../api/broker-api.ts';
import { messageOf } from '../../base/error-message.ts';
import { STREAM_END_RETENTION_MS } from '../../metadata/durable-stream-topics.ts';
import { BrokerError } from '../../model/errors.ts';
import type { Uuid } from '../../model/ids.ts';
import { showTopicPartition } from '../../model/topic-partition.ts';
import { Backoff, Condition } from '../../platform/timers.ts';
import { baseOffsetAt } from '../../record/batch-header.ts';
import { LocalReplicaReader } from '../../cluster/replicas/local-replica-reader.ts';
import type { StreamModules } from './context.ts';
import type { StreamRow } from './stream-state-transitions.ts';
import { StreamTable, type StreamWatcher } from './stream-table.ts';
import { isExpired } from './write-rules.ts';

interface StreamPartitionId {
  readonly topic: string;
  readonly topicId: Uuid;
  readonly partition: number;
}

/**
 * The size limit of one fetch. It is fairly small, because the broker serves no requests while it
 * applies the fetched records.
 */
const FETCH_BYTES = 256 * 1024;
const POLL_MS = 5000;
/**
 * How long to pause between fetches while no request is waiting for the table. Batches accumulate
 * during the pause, and can then be read from the local replica in one fetch. That is much cheaper
 * than fetching each batch from the leader as it arrives.
 */
const UNUSED_PAUSE_MS = 250;
const CATCH_UP_MS_MAX = 5000;
/**
 * This broker's table of streams counts as stale after this long without a response from the
 * partition leader.
 */
const STALE_MS = 20_000;
const BACKOFF = { initialMs: 20, maxMs: 1000 };

export class StreamPartition {
  readonly id: StreamPartitionId;
  readonly modules: StreamModules;
  readonly table = new StreamTable();
  /**
   * True once this broker's table of streams has caught up with the partition leader for the first
   * time.
   */
  isLoaded = false;
  isStopped = false;
  private readonly reads: LocalReplicaReader;
  private readonly progress: Condition;
  private readonly leaderChange: Condition;
  /** Notified when a request starts to wait for new records. */
  private readonly demand: Condition;
  private readonly isNearlyFull: () => boolean;
  /**
   * The `reject` functions of the requests in flight to the partition leader. They are called if
   * the leader changes, because the old leader might never respond.
   */
  private readonly interrupts = new Set<(error: BrokerError) => void>();
  /** False until the checkpoint has been restored and `follow` has started. */
  private isFollowing = false;
  /** The table that is being built to replace `table`. */
  private replay: StreamTable | undefined;
  private replayStartedMs = -Infinity;
  private leaderEpoch = 0;
  private lastResponseMs = 0;
  private runningQuery: Promise<unknown> = Promise.resolve();
  private nextQuery: Promise<ListedOffset> | undefined;

  constructor(id: StreamPartitionId, modules: StreamModules, isNearlyFull: () => boolean) {
    this.id = id;
    this.modules = modules;
    this.reads = new LocalReplicaReader(modules.broker(), modules.clock);
    this.progress = new Condition(modules.clock);
    this.leaderChange = new Condition(modules.clock);
    this.demand = new Condition(modules.clock);
    this.isNearlyFull = isNearlyFull;
  }

  get name(): string {
    return showTopicPartition(this.id);
  }

  /** True if this broker has lost contact with the leader, so the table may lack recent records. */
  get isStale(): boolean {
    return this.modules.clock.monotonic() - this.lastResponseMs > STALE_MS;
  }

  /** The topic's `retention.ms`, or -1 for no limit. */
  get retentionMs(): number {
    return this.modules.settings.retention(this.id.topicId)?.retentionMs ?? -1;
  }

  isExpired(row: StreamRow): boolean {
    const { ageOf } = this.modules.clusterTime;
    return isExpired(row, { retentionMs: this.retentionMs, ageOf });
  }

  /** Fetches batches below the high watermark, from the local replica if it has them. */
  fetch(offset: number, bytesMax: number, waitMsMax = 0): Promise<FetchResult> {
    const request = { ...this.id, offset, bytesMin: 1, bytesMax, waitMsMax, readUncommitted: true };
    return this.untilLeaderChanges(this.reads.fetch(request));
  }

  /**
   * Asks the partition leader for the latest offset, and waits until the table has reached it. The
   * table then has every record that was committed before this call. Resolves with that leader's
   * epoch.
   */
  async catchUp(): Promise<number> {
    // Do not reuse a ListOffsets query that is already in flight, because it may miss a recent
    // commit. Wait for the next query instead. All waiting callers share that query.
    this.nextQuery ??= this.runningQuery.then(() => {
      this.nextQuery = undefined;
      const request = { ...this.id, at: { kind: 'latest' } } as const;
      const query = this.untilLeaderChanges(this.modules.broker().listOffsets(request));
      this.runningQuery = query.catch(() => undefined);
      return query;
    });
    const { offset, leaderEpoch } = await this.nextQuery;
    await this.reach(offset!);
    this.isLoaded = true;
    this.lastResponseMs = this.modules.clock.monotonic();
    return leaderEpoch;
  }

  /** Waits until the table has all records below the offset. */
  async reach(offset: number): Promise<void> {
    const until = (): boolean => this.isStopped || this.table.nextOffset >= offset;
    const reached = this.progress.wait({ until, timeoutMs: CATCH_UP_MS_MAX });
    if (!until()) this.demand.notifyAll();
    if ((await reached) && !this.isStopped) return;
    const message = `This broker has not caught up with ${this.name} yet.`;
    throw new BrokerError('LEADER_NOT_AVAILABLE', message);
  }

  /**
   * Calls `watcher` whenever the stream changes, and returns a function that unregisters it. While
   * any stream has a watcher, this broker fetches the partition continuously instead of pausing
   * between fetches.
   */
  watch(name: string, watcher: StreamWatcher): () => void {
    const unwatch = this.table.watch(name, watcher);
    this.demand.notifyAll();
    return unwatch;
  }

  /**
   * Applies a batch to the table as soon as this broker has committed it as the leader. The broker
   * can then prepare its next batch without waiting to fetch this one back from the log.
   */
  applyCommitted(batch: Uint8Array): void {
    // Skip the batch if the table has not been restored from its checkpoint yet. Otherwise, the
    // restore would move the table back to an earlier offset, and live readers would get the same
    // records twice.
    if (!this.isFollowing || baseOffsetAt(batch) !== this.table.nextOffset) return;
    this.table.apply([batch]);
    this.progress.notifyAll();
  }

  /** Abandons the request when a new leader is elected, because the old one may never respond. */
  untilLeaderChanges<T>(request: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      this.interrupts.add(reject);
      void request.then(resolve, reject).then(() => this.interrupts.delete(reject));
    });
  }

  leaderElected(leaderEpoch: number): void {
    if (leaderEpoch <= this.leaderEpoch) return;
    this.leaderEpoch = leaderEpoch;
    this.interrupt(`The leader of ${this.name} has changed.`);
  }

  stop(): void {
    this.isStopped = true;
    this.interrupt(`This broker no longer serves ${this.name}.`);
    this.progress.notifyAll();
    this.demand.notifyAll();
    this.table.notifyAll();
  }

  private interrupt(message: string): void {
    for (const reject of this.interrupts) reject(new BrokerError('REQUEST_TIMED_OUT', message));
    this.interrupts.clear();
    this.leaderChange.notifyAll();
  }

  /**
   * Keeps fetching records from the table's next offset and applying them, until the partition is
   * stopped.
   */
  async follow(): Promise<void> {
    const { clock, logger } = this.modules;
    const backoff = new Backoff(BACKOFF);
    this.isFollowing = true;
    while (!this.isStopped) {
      this.progress.notifyAll();
      const { leaderEpoch } = this;
      const table = this.replay ?? this.table;
      const from = table.nextOffset;
      try {
        const { batches, highWatermark } = await this.fetch(from, FETCH_BYTES, POLL_MS);
        this.apply(batches);
        if (this.replay === undefined) this.lastResponseMs = clock.monotonic();
        backoff.reset();
        if (batches.length > 0 && this.table.nextOffset >= highWatermark)
          await this.pauseWhileUnused();
      } catch (error) {
        if (!(error instanceof BrokerError)) {
          logger.error('stream-table-failed', { partition: this.name, reason: messageOf(error) });
        } else if (error.errorName === 'OFFSET_OUT_OF_RANGE' && error.logRange !== undefined) {
          if (table.nextOffset === from) table.reset(error.logRange.startOffset);
          continue;
        }
        const until = (): boolean => this.isStopped || this.leaderEpoch !== leaderEpoch;
        await this.leaderChange.wait({ until, timeoutMs: backoff.next() });
      }
    }
  }

  /**
   * Compaction removes the record that ends a stream, so a table that skips a gap could keep that
   * stream for good. Only a recent replay from the log's start may skip gaps. Any other table is
   * replaced by such a replay, and requests wait for it.
   */
  private apply(batches: readonly Uint8Array[]): void {
    const { table, replay } = this;
    const nowMs = this.modules.clusterTime.latestDate();
    const isRecent = nowMs - this.replayStartedMs < STREAM_END_RETENTION_MS;
    if (!isRecent && (replay ?? table).hasGapIn(batches)) {
      this.replay = new StreamTable();
      this.replayStartedMs = nowMs;
      return;
    }
    (replay ?? table).apply(batches);
    // The table must not move back, or live readers would get records twice.
    if (replay === undefined || replay.nextOffset < table.nextOffset) return;
    table.replace(replay);
    this.replay = undefined;
  }

  /**
   * Pauses fetching for a short time if no request needs the table. There is no pause when the
   * number of streams is close to `streams.max`, because enforcing that limit needs an up-to-date
   * table.
   */
  private async pauseWhileUnused(): Promise<void> {
    this.progress.notifyAll();
    if (this.isNearlyFull()) return;
    const until = (): boolean =>
      this.isStopped || this.progress.waiterCount > 0 || this.table.hasWatchers;
    await this.demand.wait({ until, timeoutMs: UNUSED_PAUSE_MS });
  }
}
