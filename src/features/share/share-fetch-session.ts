/**
 * Fetches records for one share group member on one connection, from partitions that can have
 * different leaders.
 *
 * The member must not get more records than it asked for. So the fetch first long-polls all leaders
 * at once, without locking any records. It then acquires records from one leader at a time.
 */
import { BrokerError } from '../../model/errors.ts';
import type { NodeId } from '../../model/ids.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import { Condition, sleep } from '../../platform/timers.ts';
import type { Clock } from '../../platform/clock.ts';
import type {
  AcknowledgeRequest,
  FetchedPartition,
  FetchRequest,
  FetchResponse,
  SharedPartition,
} from '../../api/share/requests.ts';
import { choiceFor } from './fetch-rotation.ts';
import {
  areSamePartitions,
  problemOf,
  type ShareLeader,
  type WorkerFetch,
  type WorkerId,
} from './leader-requests.ts';

export interface ShareFetchSessionModules {
  readonly clock: Clock;
  readonly leaderAt: (broker: NodeId) => ShareLeader;
  /**
   * Returns the partitions of the topics, grouped by leader. Unknown topics and partitions without
   * a leader are omitted.
   */
  readonly leadersOf: (
    topics: readonly string[],
  ) => ReadonlyMap<NodeId, readonly SharedPartition[]>;
}

interface HeldSuspect extends TopicPartition {
  readonly offset: number;
  /** The attempts that the record had used before this one. */
  readonly attempts: number;
  /** True on the last attempt. A member gets only one such record at a time. */
  readonly isLast: boolean;
  /** When the lock expires, unless it is renewed. */
  readonly untilMs: number;
}

/** How often a fetch rechecks the member's topics, their partitions and the partition leaders. */
const RECHECK_MS = 1000;
/**
 * The timeout of a long poll at a partition leader. Each new poll makes the leader do work for
 * every partition, so a long timeout reduces its load. A poll returns early when records are
 * available or the leader's partitions change.
 */
const WAIT_AT_LEADER_MS = 10_000;
const AFTER_ERROR_MS = 200;
const RELEASE_TRIES = 10;
/** How long a release waits for room among the forwarded requests. It is the client's default lock. */
const RELEASE_BUSY_MS_MAX = 300_000;

export class ShareFetchSession {
  readonly id: WorkerId;
  private readonly modules: ShareFetchSessionModules;
  /**
   * The partition leaders that this worker has asked for records. The worker might still hold
   * record locks at any of them.
   */
  private readonly requested = new Set<NodeId>();
  /**
   * The leaders to which this worker has an outstanding long poll. A long poll keeps waiting for
   * records even after the fetch that started it has returned.
   */
  private readonly awaited = new Map<NodeId, { readonly partitions: readonly SharedPartition[] }>();
  private readonly changed: Condition;
  private serial = 0;
  /** The suspects (features/share/state/suspect-limit.ts) that the member has acquired and not acknowledged. */
  private suspects: HeldSuspect[] = [];
  /** The most records that the member has asked for at once. */
  private capacity = 0;
  /**
   * Identifies the most recent request to acquire records. If the client disconnects and reports
   * that it ignored its last fetch response, `end` releases that request's records without counting
   * a delivery attempt.
   */
  private latest: { readonly leader: NodeId; readonly serial: number } | undefined;
  private keepsLocks = false;
  private hasEnded = false;

  constructor(id: WorkerId, modules: ShareFetchSessionModules) {
    this.id = id;
    this.modules = modules;
    this.changed = new Condition(modules.clock);
  }

  /**
   * Fetches from `request.partitions`, which this broker must lead. If a partition has an error,
   * the fetch returns without waiting for records.
   */
  async fetchHere(request: FetchRequest): Promise<readonly FetchedPartition[]> {
    const { clock, leaderAt } = this.modules;
    const { broker } = this.id;
    const deadlineMs = clock.monotonic() + request.waitMsMax;
    while (!this.hasEnded) {
      const found = await this.acquire(broker, request);
      const waitMsMax = Math.min(deadlineMs - clock.monotonic(), RECHECK_MS);
      if (found.length > 0 || waitMsMax <= 0 || this.hasEnded) return found;
      // Ignore errors here: the next acquisition reports which partition failed.
      await leaderAt(broker)
        .ready(this.fetchOf({ ...request, waitMsMax }))
        .catch(() => sleep(clock, 1));
    }
    return [];
  }

  /**
   * Fetches from all partitions of `topics`. Partition errors are returned only if the long poll
   * ends without any records.
   */
  async fetchAnywhere(
    requested: FetchRequest,
    topics: readonly string[],
  ): Promise<readonly FetchedPartition[]> {
    const { clock, leadersOf } = this.modules;
    const request = { ...requested, topics: undefined, firstLostFetch: undefined };
    this.capacity = Math.max(this.capacity, request.recordsMax);
    if (requested.firstLostFetch !== undefined) this.reportLostFetches(requested, topics);
    const deadlineMs = clock.monotonic() + request.waitMsMax;
    this.latest = undefined;
    const errors = new Map<NodeId, readonly FetchedPartition[]>();
    while (!this.hasEnded) {
      const leaders = [...leadersOf(topics)];
      const isDue = ([leader, partitions]: (typeof leaders)[number]): boolean =>
        !areSamePartitions(partitions, this.awaited.get(leader)?.partitions);
      const due = leaders.filter(isDue);
      const next = due[choiceFor(this.id.worker + this.serial, due.length)];
      if (next !== undefined) {
        const [leader, partitions] = next;
        const found = await this.acquire(leader, { ...request, partitions });
        const records = found.filter(({ error }) => error === undefined);
        if (records.length > 0) return records;
        errors.set(leader, found);
        this.await(leader, { ...request, partitions }, found.length > 0);
        if (due.length > 1 && clock.monotonic() < deadlineMs + RECHECK_MS) continue;
      }
      const leftMs = deadlineMs - clock.monotonic();
      if (leftMs <= 0) break;
      if (!leaders.some(isDue)) {
        await this.changed.wait({ timeoutMs: Math.min(leftMs, RECHECK_MS) });
      }
    }
    return [...errors.values()].flat();
  }

  /**
   * Records that the member has renewed its record locks on `leader`. When `end` is called, it asks
   * every leader in `requested` to release the member's locks.
   *
   * A fetch has usually added the leader already. It can be missing if the member fetched the
   * records over another connection.
   */
  renewsAt(leader: NodeId): void {
    this.keepsLocks = true;
    this.requested.add(leader);
  }

  acknowledges({ partitions }: AcknowledgeRequest): void {
    const isOver = (held: HeldSuspect): boolean =>
      partitions.some(
        ({ topic, partition, acknowledgements }) =>
          topic === held.topic &&
          partition === held.partition &&
          acknowledgements.some(
            (one) =>
              !one.types.includes('renew') &&
              one.firstOffset <= held.offset &&
              held.offset <= one.lastOffset,
          ),
      );
    if (!this.suspects.some(isOver)) return;
    this.suspects = this.suspects.filter((held) => !isOver(held));
    // The member's long polls have been skipping the suspects for which it had no room. Restart the
    // polls so that they can find them.
    this.awaited.clear();
    this.changed.notifyAll();
  }

  /**
   * Stops fetching for this member because its connection has stopped responding.
   *
   * If the member fetched with `keepsLocks`, its records stay locked until the locks expire. The
   * member might still be processing them, in a job that blocks its event loop.
   */
  async fallSilent(): Promise<void> {
    if (this.keepsLocks) this.requested.clear();
    await this.end();
  }

  /**
   * Ends the worker and releases the records that it has acquired. Resolves once every reachable
   * leader has released them.
   */
  async end(ignoresLastFetch = false): Promise<void> {
    this.hasEnded = true;
    this.changed.notifyAll();
    // If the client never used the response to its last fetch, release those records first, without
    // counting a delivery attempt. The second call releases all remaining records, and counts an
    // attempt for each. The leader handles the two calls in order.
    if (ignoresLastFetch && this.latest) void this.release(this.latest.leader, this.latest.serial);
    await Promise.all(Array.from(this.requested, (leader) => this.release(leader)));
  }

  private async acquire(
    leader: NodeId,
    request: FetchRequest,
  ): Promise<readonly FetchedPartition[]> {
    const { leaderAt } = this.modules;
    this.serial += 1;
    const fetch = this.fetchOf(request);
    this.requested.add(leader);
    this.keepsLocks ||= request.keepsLocks === true;
    this.latest = { leader, serial: fetch.serial };
    try {
      const { response, isLast } = await leaderAt(leader).acquire(fetch);
      // Kafka clients have no limit on suspects, because they renew their locks and fetch from each
      // leader separately. Their requests are the ones without `lockMs`.
      if (request.lockMs !== undefined) this.rememberSuspects(response, isLast);
      if (!this.hasEnded) return response.partitions;
      void this.release(leader, fetch.serial);
      return [];
    } catch (error) {
      if (!isBusy(error)) void this.release(leader, fetch.serial);
      const problem = { error: problemOf(error), batches: [], acquired: [] };
      return (request.partitions ?? []).map((tp) => ({ ...tp, ...problem }));
    }
  }

  private rememberSuspects({ partitions, lockMs }: FetchResponse, isLast: boolean): void {
    const untilMs = this.modules.clock.monotonic() + lockMs;
    for (const { topic, partition, acquired } of partitions) {
      for (const { firstOffset, lastOffset, attempt, wasAbandoned } of acquired) {
        if (!wasAbandoned && !isLast) continue;
        for (let offset = firstOffset; offset <= lastOffset; offset += 1) {
          this.suspects.push({ topic, partition, offset, attempts: attempt - 1, isLast, untilMs });
        }
      }
    }
  }

  /**
   * Passes `firstLostFetch` to every leader, because any of them may have served the lost fetches.
   * If this fails, their records lose an attempt when the locks expire.
   */
  private reportLostFetches(request: FetchRequest, topics: readonly string[]): void {
    const { leaderAt, leadersOf } = this.modules;
    for (const [leader, partitions] of leadersOf(topics)) {
      const report = this.fetchOf({ ...request, topics: undefined, partitions, waitMsMax: 1 });
      leaderAt(leader)
        .ready(report)
        .catch(() => undefined);
    }
  }

  /**
   * Starts a long poll for records at the leader. If the last request failed, waits for a backoff
   * instead of polling.
   */
  private await(leader: NodeId, request: FetchRequest, hasFailed: boolean): void {
    if (this.hasEnded) return;
    const { clock, leaderAt } = this.modules;
    const pause = (): Promise<void> => sleep(clock, AFTER_ERROR_MS);
    const fetch = this.fetchOf({ ...request, waitMsMax: WAIT_AT_LEADER_MS });
    const waited = hasFailed ? pause() : leaderAt(leader).ready(fetch).catch(pause);
    const wait = { partitions: request.partitions ?? [] };
    this.awaited.set(leader, wait);
    void waited.finally(() => {
      if (this.awaited.get(leader) === wait) this.awaited.delete(leader);
      this.changed.notifyAll();
    });
  }

  /**
   * Asks a partition leader to release this member's record locks. The promise resolves after the
   * first attempt. If that attempt fails, retries continue in the background.
   *
   * The leader releases the locks automatically if it loses its connection to this broker. It does
   * not if this broker is merely too busy to forward the request, so that uses up no try.
   */
  private async release(
    leader: NodeId,
    serial?: number,
    tries = RELEASE_TRIES,
    sinceMs = this.modules.clock.monotonic(),
  ): Promise<void> {
    const { clock, leaderAt } = this.modules;
    try {
      await leaderAt(leader).release(this.id, serial);
    } catch (error) {
      const mayWait = isBusy(error) && clock.monotonic() - sinceMs < RELEASE_BUSY_MS_MAX;
      const left = mayWait ? tries : tries - 1;
      if (left > 0)
        clock.setTimer(AFTER_ERROR_MS, () => void this.release(leader, serial, left, sinceMs));
    }
  }

  private fetchOf(request: FetchRequest): WorkerFetch {
    const nowMs = this.modules.clock.monotonic();
    this.suspects = this.suspects.filter(({ untilMs }) => untilMs > nowMs);
    const takesLast = !this.suspects.some(({ isLast }) => isLast);
    const held = this.suspects.map(({ attempts }) => attempts);
    const suspects = { capacity: this.capacity, held };
    return { ...this.id, serial: this.serial, takesLast, suspects, request };
  }
}

/** True if a call was not executed, because too many others are waiting. */
function isBusy(error: unknown): boolean {
  return error instanceof BrokerError && error.errorName === 'THROTTLING_QUOTA_EXCEEDED';
}
