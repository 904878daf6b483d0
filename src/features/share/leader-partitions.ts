/**
 * Manages the share partitions that this broker leads, and tracks the workers (share group members)
 * that have acquired records from them.
 */
import { BrokerError } from '../../model/errors.ts';
import type { NodeId } from '../../model/ids.ts';
import { showTopicPartition } from '../../model/topic-partition.ts';
import type { Replica } from '../../partition/replica.ts';
import { Condition, sleep } from '../../platform/timers.ts';
import type { Timer } from '../../platform/clock.ts';
import { readableStart } from '../../partition/remote-log.ts';
import type { Detachment } from './state/delivery-tracker.ts';
import { FetchBudget } from './state/fetch-budget.ts';
import type {
  AcknowledgeResponse,
  FetchedPartition,
  PartitionProgress,
  RedeliverRequest,
  SharedPartition,
} from '../../api/share/requests.ts';
import { checkedAcknowledgements } from './state/validate-requests.ts';
import { FetchedRecords } from './acquire-records.ts';
import { measured } from './live-progress.ts';
import {
  problemOf,
  type Acquired,
  type ShareLeader,
  type WorkerAcknowledge,
  type WorkerFetch,
  type WorkerId,
} from './leader-requests.ts';
import {
  holdsNothing,
  SharePartition,
  stillLoading,
  type SharePartitionModules,
  type Fetcher,
} from './share-partition.ts';
import { FetchRotation } from './fetch-rotation.ts';
import { VisitedPartitions } from './visited-partitions.ts';

export interface LedSharesModules extends SharePartitionModules {
  /** Returns the local replica of the partition. Throws a BrokerError on failure. */
  readonly replicaOf: (tp: SharedPartition) => Replica;
  readonly fetchBytesMax: number;
  readonly fetched: (batches: readonly Uint8Array[]) => void;
}

interface Holder {
  readonly memberId: string;
  readonly broker: NodeId;
  readonly stamp: number;
  turn: number;
  readonly visited: VisitedPartitions;
  /** The partitions from which this worker might have acquired records. */
  readonly partitions: Set<SharePartition>;
  /** The callbacks that wake this worker's waiting fetches when the worker is removed. */
  readonly waiters: Set<() => void>;
  /**
   * The serial numbers of this worker's in-flight requests to acquire records. Canceling a request
   * removes its number.
   */
  readonly running: Set<number>;
  /**
   * The time after which this worker's entry may be removed if it holds no records. Fetches and
   * lock renewals extend it.
   */
  usedUntilMs: number;
}

const PARTITIONS_MAX = 50_000;
const HOLDERS_MAX = 100_000;
const SWEEP_MS = 5000;
const IDLE_MS_MAX = 60_000;
/**
 * How long a fetch waits for the coordinator to store its record locks. This is well below the
 * timeout of the broker that forwarded the fetch.
 */
const STORE_LOCKS_MS_MAX = 500;
/** How long a redelivery waits for the partition to open and to have room. */
const REDELIVER_WAIT_MS = 3000;
const NOTHING = { batches: [], acquired: [] };

export class LeaderPartitions implements ShareLeader {
  private readonly modules: LedSharesModules;
  private readonly partitions = new Map<string, SharePartition>();
  private readonly holders = new Map<string, Holder>();
  private readonly rotation: FetchRotation;
  private sweeper: Timer | undefined;
  private hasStopped = false;

  constructor(modules: LedSharesModules) {
    this.modules = modules;
    this.rotation = new FetchRotation(modules.clock);
  }

  get open(): Iterable<SharePartition> {
    return [...this.partitions.values()].filter(({ isCurrent }) => isCurrent);
  }

  async acquire(fetch: WorkerFetch): Promise<Acquired> {
    const { request, serial, takesLast, suspects } = fetch;
    const { groupId, partitions: wanted = [] } = request;
    const config = this.modules.configOf(groupId);
    const holder = this.holderOf(fetch, request);
    const { fetchNumber, lockMs = config.recordLockDurationMs } = request;
    const lease = { holder, serial, fetchNumber, lockMs, isKept: request.keepsLocks };
    const budget = new FetchBudget({
      recordsMax: request.recordsMax,
      takesWholeBatches: request.takesWholeBatches ?? false,
      attemptsMax: config.deliveryCountLimit,
      takesLast,
      suspects,
      aheadMax: request.aheadMax,
      bytesMax: Math.min(request.bytesMax, this.modules.fetchBytesMax),
    });
    const fetcher = fetcherOf(holder, fetch);
    const isWanted = (): boolean => holder.running.has(serial);
    let partitions: FetchedPartition[] = [];
    const sources = new Map<FetchedPartition, SharePartition>();
    holder.running.add(serial);
    const visited = holder.visited.of(wanted, this.modules.clock.monotonic());
    const indexes = undrained(visited);
    const first = this.rotation.first(
      groupId,
      indexes.map((index) => wanted[index]!),
      holder,
    );
    for (
      let at = 0;
      at < indexes.length && !budget.isFull && budget.fits(1) && isWanted();
      at += 1
    ) {
      const index = indexes[(first + at) % indexes.length]!;
      const tp = wanted[index]!;
      const collected = new FetchedRecords();
      let partition: SharePartition | undefined;
      try {
        partition = this.partitionOf(groupId, tp);
        if (partition.refusal !== undefined) throw partition.refusal;
        partition.visit(fetcher);
        visited[index] = partition;
        if (!partition.hasRecordsFor(fetcher)) continue;
        holder.partitions.add(partition);
        await partition.acquire({ budget, lease, isWanted }, collected);
      } catch (error) {
        const problem = problemOf(error);
        if (collected.acquired.length === 0) partitions.push({ ...tp, ...NOTHING, error: problem });
      }
      if (collected.acquired.length === 0) continue;
      const { batches, acquired } = collected.finish();
      const marked = budget.isLast
        ? acquired.map((one) => ({ ...one, isSuspect: true }))
        : acquired;
      partitions.push({ ...tp, batches, acquired: marked });
      sources.set(partitions.at(-1)!, partition!);
      if (collected.leavesLargeBatch) this.rotation.stay(groupId, tp);
    }
    // Wait until the record locks are persisted. Otherwise, after a failover, the new leader could
    // redeliver records that the member is still processing.
    //
    // Skip the wait if the member prefetches (`aheadMax`). Only fast members prefetch, and they
    // finish their records before a failover could complete.
    if (request.keepsLocks && !request.aheadMax) partitions = await onceStored(partitions, sources);
    const isDelivered = holder.running.delete(serial);
    for (const { batches } of partitions) this.modules.fetched(batches);
    const response = {
      kind: 'fetch',
      lockMs: lease.lockMs,
      partitions: isDelivered ? partitions : [],
    } as const;
    return { response, isLast: isDelivered && budget.isLast };
  }

  async ready(fetch: WorkerFetch): Promise<void> {
    const { groupId, partitions: wanted = [], waitMsMax } = fetch.request;
    const { clock } = this.modules;
    const holder = this.holderOf(fetch, fetch.request);
    const fetcher = fetcherOf(holder, fetch);
    const visited = holder.visited.of(wanted, clock.monotonic());
    for (const index of undrained(visited)) {
      const partition = this.partitionOf(groupId, wanted[index]!);
      partition.visit(fetcher);
      visited[index] = partition;
    }
    const partitions = visited as SharePartition[];
    for (const partition of partitions) partition.takeBackLost(fetch.request);
    // If records already seem to be available, still wait 1 ms. The caller has just failed to
    // acquire records and will try again. If that kept failing, returning immediately would cause a
    // busy loop that blocks the event loop.
    if (partitions.some((one) => !one.isDrained && one.hasRecordsFor(fetcher)))
      return sleep(clock, 1);
    const changed = new Condition(clock);
    const woken = changed.wait({ timeoutMs: waitMsMax });
    // `wake` calls `stop` synchronously, to remove this worker from the wait queue (`FetchWaitQueue`)
    // right away. The queue wakes only a few workers at a time. If this worker stayed in the queue,
    // it could be woken twice while another worker keeps waiting.
    const stop = (): void => {
      for (const unwatch of watches) unwatch();
      holder.waiters.delete(wake);
    };
    const wake = (): void => {
      stop();
      changed.notifyAll();
    };
    const watches = partitions.map((one) => one.watch(fetcher, wake));
    holder.waiters.add(wake);
    if (!(await woken)) stop();
  }

  async acknowledge(request: WorkerAcknowledge): Promise<AcknowledgeResponse> {
    const { groupId, memberId, from } = request;
    const outcomes = request.partitions.map(async ({ acknowledgements, ...tp }) => {
      const { topic, partition } = tp;
      try {
        const checked = checkedAcknowledgements(acknowledgements);
        const known = this.partitions.get(keyOf(groupId, this.leaderOf(tp)));
        if (checked.length === 0) return { topic, partition };
        if (from !== undefined && request.lockMs !== undefined) {
          const opened = this.opened(groupId, tp);
          const holder = this.holderOf(from, { memberId, waitMsMax: 0 });
          holder.partitions.add(opened);
          await opened.acknowledge(memberId, checked, { holder, lockMs: request.lockMs });
        } else if (known?.isCurrent === true) await known.acknowledge(memberId, checked);
        else throw holdsNothing(tp);
        return { topic, partition };
      } catch (error) {
        return { topic, partition, error: problemOf(error) };
      }
    });
    const lockMs = this.modules.configOf(groupId).recordLockDurationMs;
    return { kind: 'acknowledge', lockMs, partitions: await Promise.all(outcomes) };
  }

  async release({ broker, worker }: WorkerId, serial?: number): Promise<void> {
    const key = `${broker}:${worker}`;
    const holder = this.holders.get(key);
    if (holder === undefined) return;
    if (serial === undefined) return this.end(key, holder);
    holder.running.delete(serial);
    for (const partition of holder.partitions) partition.takeBack(holder, serial);
  }

  async redeliver({ groupId, topic, partition, offsets }: RedeliverRequest): Promise<void> {
    const tp = { topic, partition };
    const deadlineMs = this.modules.clock.monotonic() + REDELIVER_WAIT_MS;
    // After an offset reset, the first attempt only finds out that its state is stale.
    for (let attempt = 0; attempt < 2; attempt += 1) {
      if (this.hasStopped) break;
      if (await this.partitionOf(groupId, tp).redeliver(offsets, deadlineMs)) return;
    }
    throw stillLoading(tp);
  }

  async measure(
    groupId: string,
    stored: readonly PartitionProgress[],
  ): Promise<PartitionProgress[]> {
    return stored.map((progress) => {
      let replica: Replica;
      try {
        replica = this.leaderOf(progress);
        // A record in the `archiving` state still has to be written to the dead-letter topic, for
        // example because the previous leader did not finish the write. Opening the share partition
        // resumes these writes. Open it now, or they would be delayed until a member's next fetch.
        const hasLetters = progress.records?.some(({ state }) => state === 'archiving');
        // Opening it also reports the records that retention has removed while no member fetched.
        const hasLosses = (progress.startOffset ?? Infinity) < readableStart(replica);
        if (hasLetters || hasLosses) this.partitionOf(groupId, progress);
      } catch (error) {
        return { ...progress, obstacle: problemOf(error).message };
      }
      const known = this.partitions.get(keyOf(groupId, replica));
      const nowMs = this.modules.clock.monotonic();
      const open = known?.isCurrent ? known : undefined;
      const result = measured(progress, { replica, nowMs, open });
      // Only now, so that the live records in the result still match the stored progress.
      open?.dropRemoved();
      return result;
    });
  }

  /**
   * Releases the records of all members that are connected through a lost broker, as decided by
   * `isLost`. Such a broker cannot report that its members have disconnected, so they are all
   * assumed to be gone. It may not have passed on their last fetch responses, so stored locks are
   * treated as after a leader change.
   */
  releaseThrough(isLost: (broker: NodeId) => boolean): void {
    for (const [key, holder] of this.holders)
      if (isLost(holder.broker)) this.end(key, holder, 'failover');
  }

  stop(): void {
    this.hasStopped = true;
    this.sweeper?.cancel();
    for (const partition of this.partitions.values()) partition.close();
    this.partitions.clear();
    this.releaseThrough(() => true);
  }

  private end(key: string, holder: Holder, cause?: Detachment): void {
    this.holders.delete(key);
    holder.running.clear();
    for (const partition of holder.partitions) partition.release(holder, cause);
    for (const wake of holder.waiters) wake();
  }

  /**
   * Returns the share partition, or throws if it is still loading. A new leader must read the
   * stored locks before it knows which records a member holds.
   */
  private opened(groupId: string, tp: SharedPartition): SharePartition {
    const partition = this.partitionOf(groupId, tp);
    if (partition.delivery !== undefined) return partition;
    if (partition.refusal !== undefined) throw holdsNothing(tp);
    throw stillLoading(tp);
  }

  private holderOf(
    { broker, worker }: WorkerId,
    request: { readonly memberId: string; readonly waitMsMax: number },
  ): Holder {
    if (this.hasStopped)
      throw new BrokerError('NOT_LEADER_OR_FOLLOWER', 'This broker is stopping.');
    const key = `${broker}:${worker}`;
    let holder = this.holders.get(key);
    if (holder === undefined) {
      if (this.holders.size >= HOLDERS_MAX) throw tooMany(`${HOLDERS_MAX} members`);
      holder = {
        memberId: request.memberId,
        broker,
        stamp: this.modules.nextStamp(),
        turn: worker,
        visited: new VisitedPartitions(),
        partitions: new Set(),
        waiters: new Set(),
        running: new Set(),
        usedUntilMs: 0,
      };
      this.holders.set(key, holder);
      this.sweepLater();
    }
    const usedUntilMs = this.modules.clock.monotonic() + request.waitMsMax + IDLE_MS_MAX;
    holder.usedUntilMs = Math.max(holder.usedUntilMs, usedUntilMs);
    return holder;
  }

  private leaderOf(tp: SharedPartition): Replica {
    const replica = this.modules.replicaOf(tp);
    replica.refuseUnlessReadable();
    return replica;
  }

  private partitionOf(groupId: string, tp: SharedPartition): SharePartition {
    const replica = this.leaderOf(tp);
    const key = keyOf(groupId, replica);
    const known = this.partitions.get(key);
    if (known?.isCurrent === true) return known;
    this.sweepLater();
    known?.close();
    if (known === undefined && this.partitions.size >= PARTITIONS_MAX) {
      throw tooMany(`${PARTITIONS_MAX} partitions, and cannot add ${showTopicPartition(tp)}`);
    }
    const place = { groupId, topic: tp.topic, ...replica.options.id };
    const partition = new SharePartition(place, replica, this.modules);
    this.partitions.set(key, partition);
    return partition;
  }

  private sweepLater(): void {
    this.sweeper ??= this.modules.clock.setTimer(SWEEP_MS, () => {
      this.sweeper = undefined;
      this.sweep(this.modules.clock.monotonic());
      if (this.partitions.size + this.holders.size > 0) this.sweepLater();
    });
  }

  private sweep(nowMs: number): void {
    for (const [key, partition] of this.partitions) {
      const isIdle = partition.isAtRest && nowMs - partition.usedAtMs > IDLE_MS_MAX;
      if (partition.isCurrent && !isIdle) partition.confirm();
      else {
        partition.close();
        this.partitions.delete(key);
      }
    }
    for (const [key, holder] of this.holders) {
      for (const one of holder.partitions) if (!one.isCurrent) holder.partitions.delete(one);
      if (nowMs > holder.usedUntilMs && !holdsAny(holder)) this.end(key, holder);
    }
  }
}

/**
 * Waits until the coordinator has stored the locks on the fetched records, so that the next leader
 * does not deliver those records to another member. If a partition's locks are not stored in time,
 * its records are still returned, unless this broker no longer leads that partition.
 */
async function onceStored(
  fetched: readonly FetchedPartition[],
  sources: ReadonlyMap<FetchedPartition, SharePartition>,
): Promise<FetchedPartition[]> {
  const isSafe = await Promise.all(
    fetched.map(async (one) => {
      const source = sources.get(one);
      return source === undefined || (await source.stored(STORE_LOCKS_MS_MAX)) || source.isCurrent;
    }),
  );
  return fetched.filter((_, at) => isSafe[at]);
}

/** The indexes of the partitions that a fetch has to visit. */
function undrained(visited: readonly (SharePartition | undefined)[]): number[] {
  const indexes: number[] = [];
  for (let at = 0; at < visited.length; at += 1) if (!visited[at]?.isDrained) indexes.push(at);
  return indexes;
}

function fetcherOf({ stamp }: Holder, { takesLast, suspects, request }: WorkerFetch): Fetcher {
  return { stamp, takesLast, suspects, prefersCommitted: request.prefersCommitted ?? false };
}

function holdsAny(holder: Holder): boolean {
  return [...holder.partitions].some(({ delivery }) =>
    [...(delivery?.unfinished.values() ?? [])].some(({ lease }) => lease?.holder === holder),
  );
}

function keyOf(groupId: string, { key }: Replica): string {
  return `${key} ${groupId}`;
}

function tooMany(what: string): BrokerError {
  return new BrokerError(
    'THROTTLING_QUOTA_EXCEEDED',
    `This broker serves share groups with ${what}.`,
  );
}
