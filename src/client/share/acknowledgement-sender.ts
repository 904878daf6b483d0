/**
 * Sends the outcomes of a worker's acquired records to the brokers. Acknowledgements that are added
 * while requests are in flight go into the next request. Each one is retried until it is stored or
 * its lock is known to be lost.
 */
import { BrokerError, ERRORS } from '../../model/errors.ts';
import type { Timer } from '../../platform/clock.ts';
import type {
  AcknowledgeType,
  Acknowledgement,
  Problem,
  SharedPartition,
} from '../../api/share/requests.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { typeOf } from '../consumer/kafka-error-name.ts';
import { isRetriable } from '../retry.ts';
import { askShare } from './send-request.ts';
import { lockMsOf, type MemberContext, pauseMs } from './context.ts';

export interface Disposition {
  readonly type: AcknowledgeType;
  readonly afterMs?: number | undefined;
  readonly reason?: string | undefined;
  readonly isUnstarted?: boolean;
  readonly isPostponed?: boolean;
}

export interface Entry {
  readonly partition: SharedPartition;
  readonly offset: number;
  readonly disposition: Disposition;
  /**
   * If set, the broker does not apply this acknowledgement to a record that was delivered by a
   * fetch with a higher sequence number. It skips the record if `isUnstarted` is set, and otherwise
   * returns INVALID_RECORD_STATE.
   *
   * Suppose that the worker releases a record from fetch 5, and the release is delayed. Meanwhile,
   * fetch 6 delivers the record again. With `upToFetch` set to 5, the late release does not affect
   * the new delivery.
   */
  readonly upToFetch: number | undefined;
  /** For a renewal, its job. Each attempt reads this anew, so that a retry shortens no lock. */
  readonly renewed?: { readonly extendedUntilMs: number | undefined } | undefined;
  /** When the lock expires, on the monotonic clock. */
  readonly untilMs: number;
  readonly done: (isStored: boolean) => void;
}

/**
 * Several requests may be in flight, so that a partition without a leader does not hold up the
 * others.
 */
const IN_FLIGHT_MAX = 3;
/**
 * The maximum number of acknowledgements per request. It keeps a request below the broker's size
 * limit even if every failure reason has the maximum length.
 */
const ENTRIES_MAX = 500;
/** One failover can reject hundreds of acknowledgements, so only one in this time is logged. */
const LOG_EVERY_MS = 1000;
/** A partition that has no leader for longer than this is not just electing one. */
const FAILOVER_MS = 10_000;
const NO_LEADER: ReadonlySet<string> = new Set(['LEADER_NOT_AVAILABLE', 'NOT_LEADER_OR_FOLLOWER']);

export class AcknowledgementSender {
  private readonly context: MemberContext;
  private readonly onBacklogReduced: () => void;
  private readonly open = new Set<Entry>();
  /** The pending acknowledgements whose partition had no leader at the last attempt, and since when. */
  private readonly leaderless = new Map<Entry, number>();
  private readonly timers = new Set<Timer>();
  private queue: Entry[] = [];
  private inFlight = 0;
  private quietUntilMs = -Infinity;
  private isDue = false;
  private isClosed = false;

  /**
   * `onBacklogReduced` tells the worker that it might be able to fetch again. It is called when a
   * partition turns out to have no leader, because that partition's acknowledgements then stop
   * counting toward `backlog`.
   */
  constructor(context: MemberContext, onBacklogReduced: () => void) {
    this.context = context;
    this.onBacklogReduced = onBacklogReduced;
  }

  /** The number of acknowledgements that have neither succeeded nor failed yet. */
  get size(): number {
    return this.open.size;
  }

  /**
   * The number of pending acknowledgements, excluding those whose partition has no leader. The
   * worker stops fetching while this number is too high. A partition without a leader is excluded
   * so that it does not stop the worker from fetching from the other partitions.
   */
  get backlog(): number {
    return this.open.size - this.leaderless.size;
  }

  /** True if an acknowledgement is pending, other than for a partition that seems to stay offline. */
  get expectsResponse(): boolean {
    if (this.backlog > 0) return true;
    const nowMs = this.context.platform.clock.monotonic();
    return [...this.leaderless.values()].some((sinceMs) => nowMs - sinceMs < FAILOVER_MS);
  }

  add(entry: Entry): void {
    if (this.isClosed) return entry.done(false);
    this.open.add(entry);
    this.queue.push(entry);
    if (this.isDue) return;
    this.isDue = true;
    // Flush in a microtask, so that the acknowledgements of handlers that finish at the same time
    // go into one request.
    void Promise.resolve().then(() => {
      this.isDue = false;
      this.flush();
    });
  }

  /**
   * Fails all pending acknowledgements. Call this when the worker no longer holds its record locks.
   */
  close(): void {
    this.isClosed = true;
    this.queue = [];
    for (const timer of this.timers) timer.cancel();
    this.finish([...this.open], false);
  }

  /** Does not wait for the requests in flight, whose responses a blocked event loop cannot read. */
  sendAll(): void {
    this.flush(Infinity);
  }

  private flush(inFlightMax = IN_FLIGHT_MAX): void {
    while (this.inFlight < inFlightMax && this.queue.length > 0) {
      this.inFlight += 1;
      void this.send(this.takeByPartition(), 0).then(() => {
        this.inFlight -= 1;
        this.flush();
      });
    }
  }

  /**
   * Takes the acknowledgements for the next request from the queue, grouped by partition. A worker
   * may receive a record twice after a leader change, but a request cannot list an offset twice, so
   * duplicates stay queued.
   */
  private takeByPartition(): Entry[][] {
    const groups = new Map<string, Map<number, Entry>>();
    for (const entry of this.queue.splice(0, ENTRIES_MAX)) {
      const key = keyOf(entry.partition);
      const group = groups.get(key) ?? new Map<number, Entry>();
      groups.set(key, group);
      if (group.has(entry.offset)) this.queue.push(entry);
      else group.set(entry.offset, entry);
    }
    return [...groups.values()].map((one) => [...one.values()].sort((a, b) => a.offset - b.offset));
  }

  /**
   * Sends the acknowledgements, grouped by partition, in one ShareAcknowledge request. The returned
   * promise never rejects.
   */
  private async send(groups: readonly Entry[][], failures: number): Promise<void> {
    const { cluster, groupId, memberId } = this.context;
    const partitions = groups.map((entries) => ({
      ...entries[0]!.partition,
      acknowledgements: rangesOf(entries),
    }));
    const request = {
      kind: 'acknowledge',
      groupId,
      memberId,
      partitions,
      lockMs: this.lockMsFor(groups),
    } as const;
    let problems: readonly (Rejection | undefined)[];
    const send = async (via: Cluster) => {
      const connection = via.currentConnection() ?? (await via.connection());
      if (this.isClosed) return undefined;
      const response = await via.send('ShareAcknowledge', connection, (broker) =>
        askShare<'acknowledge'>(broker, request),
      );
      return { via, connection, response };
    };
    let original: ReturnType<typeof send> | undefined;
    const repeat = (via: Cluster, first: typeof original) => {
      original = first;
      return send(via);
    };
    try {
      const answered = await cluster.control.run({ send, repeat });
      if (answered === undefined) return;
      const { via, connection, response } = answered;
      problems = groups.map((_, at) => rejectionOf(response.partitions[at]!.error));
      for (const [at, entries] of groups.entries()) {
        if (connection !== via.currentConnection()) break;
        this.reportRenewal(via, entries[0]!, response.partitions[at]!.error);
      }
    } catch (error) {
      const rejection = { name: typeOf(error), message: String(error), passes: isRetriable(error) };
      problems = groups.map(() => rejection);
    }
    for (const [at, entries] of groups.entries()) {
      const problem = problems[at];
      const end = (rejection?: Rejection): void => this.answered(entries, rejection, failures);
      // The broker rejects the second copy of a result that it has stored, so the first one decides.
      // Later requests do not wait for its response.
      const isRenewal = entries[0]!.disposition.type === 'renew';
      if (original && !isRenewal && problem?.name === 'INVALID_RECORD_STATE') {
        void original.then(
          (first) => end(rejectionOf(first?.response.partitions[at]!.error)),
          () => end(problem),
        );
      } else end(problem);
    }
  }

  private lockMsFor(groups: readonly Entry[][]): number {
    let untilMs = -Infinity;
    for (const entries of groups) {
      for (const { renewed } of entries)
        untilMs = Math.max(untilMs, renewed?.extendedUntilMs ?? untilMs);
    }
    return lockMsOf(this.context, untilMs - this.context.platform.clock.monotonic());
  }

  /**
   * Tells `cluster` whether a lock renewal succeeded. Renewals go through the broker that the
   * client is connected to. If that broker repeatedly fails to reach the partition leader,
   * `cluster` switches to another broker before the locks expire.
   */
  private reportRenewal(cluster: Cluster, entry: Entry, problem: Problem | undefined): void {
    if (entry.disposition.type !== 'renew') return;
    const { platform } = cluster.options;
    const about = keyOf(entry.partition);
    // If the renewal failed, report the outage as starting now, not when the request was sent.
    // Otherwise, an ordinary leader failover could look like a long outage, and the client would
    // switch brokers needlessly.
    const startedMs = platform.clock.monotonic();
    if (problem === undefined || !ERRORS[problem.name].retriable) cluster.pushed(about);
    else cluster.refused(new BrokerError(problem.name, problem), { startedMs, about });
  }

  private answered(entries: Entry[], rejection: Rejection | undefined, failures: number): void {
    if (this.isClosed) return;
    if (rejection === undefined) return this.finish(entries, true);
    const { platform, logger } = this.context;
    if (NO_LEADER.has(rejection.name)) {
      const nowMs = platform.clock.monotonic();
      for (const entry of entries) this.leaderless.set(entry, this.leaderless.get(entry) ?? nowMs);
      this.onBacklogReduced();
    } else for (const entry of entries) this.leaderless.delete(entry);
    if (rejection.name === 'INVALID_RECORD_STATE') {
      if (entries.length === 1) return this.rejected(entries[0]!, rejection, failures);
      // The broker rejects all acknowledgements for a partition if the lock on any one of the
      // records was lost. Split the list in half and retry each half to isolate that record.
      // Otherwise, the other records would stay locked until their locks expire.
      const half = entries.length >> 1;
      void this.send([entries.slice(0, half)], failures);
      void this.send([entries.slice(half)], failures);
    } else if (
      !rejection.passes ||
      entries.every((one) => one.untilMs < platform.clock.monotonic())
    ) {
      const { topic, partition } = entries[0]!.partition;
      logger.warn(`Could not acknowledge records: ${rejection.message}`, { topic, partition });
      this.finish(entries, false);
    } else {
      const timer = platform.clock.setTimer(pauseMs(failures + 1), () => {
        this.timers.delete(timer);
        void this.send([entries], failures + 1);
      });
      this.timers.add(timer);
    }
  }

  /** A lost renewal is logged when its job is aborted, and an unstarted job has nothing to repeat. */
  private rejected(entry: Entry, { message }: Rejection, failures: number): void {
    const { platform, logger } = this.context;
    const { type, isUnstarted } = entry.disposition;
    const nowMs = platform.clock.monotonic();
    if (type !== 'renew' && type !== 'gap' && !isUnstarted && nowMs >= this.quietUntilMs) {
      this.quietUntilMs = nowMs + LOG_EVERY_MS;
      const { topic, partition } = entry.partition;
      const unless = failures > 0 ? ', unless an earlier request has stored it' : '';
      logger.warn(
        `The result of a job was rejected, so the job may run again${unless}. ${message} If no broker has failed, a blocked event loop has probably let the lock expire: raise handlerTimeout, set concurrency to 1, or compute in a worker thread`,
        { topic, partition, offset: String(entry.offset) },
      );
    }
    this.finish([entry], false);
  }

  private finish(entries: readonly Entry[], isStored: boolean): void {
    for (const entry of entries) {
      this.leaderless.delete(entry);
      if (this.open.delete(entry)) entry.done(isStored);
    }
  }
}

interface Rejection {
  readonly name: string;
  readonly message: string;
  readonly passes: boolean;
}

function rejectionOf(problem: Problem | undefined): Rejection | undefined {
  return problem && { ...problem, passes: ERRORS[problem.name].retriable };
}

export function keyOf({ topic, topicId, partition }: SharedPartition): string {
  return `${topicId ?? topic}/${partition}`;
}

/** Merges consecutive offsets with the same acknowledgement into ranges. */
function rangesOf(entries: readonly Entry[]): Acknowledgement[] {
  const ranges: {
    firstOffset: number;
    lastOffset: number;
    disposition: Disposition;
    upToFetch: number | undefined;
  }[] = [];
  for (const { offset, disposition, upToFetch } of entries) {
    const last = ranges.at(-1);
    const isAlike = last?.disposition === disposition && last.upToFetch === upToFetch;
    if (isAlike && last.lastOffset === offset - 1) last.lastOffset = offset;
    else ranges.push({ firstOffset: offset, lastOffset: offset, disposition, upToFetch });
  }
  return ranges.map(({ disposition: { type, ...details }, ...range }) => {
    return { ...range, types: [type], ...details };
  });
}
