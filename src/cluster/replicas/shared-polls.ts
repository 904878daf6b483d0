/**
 * Lets long polls that wait at the end of the same partitions share one wait, one timer and one
 * read. Only records are shared. After a timeout, an error or a limit of its own, a member reads
 * alone, so it gets the response that it would have got without sharing.
 *
 * The caller checks each member's permissions, before it joins and after it has its records.
 */
import type { FetchResult } from '../../api/broker-api.ts';
import { endFor, sizeOf } from '../../partition/reader.ts';
import type { Replica } from '../../partition/replica.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import { DeliveryQueue } from '../../platform/delivery-queue.ts';
import type { PartitionRead, ReadLimits, ReadOutcome, ReadRequest } from '../local-broker.ts';
import { abortCallbacksOf } from './abort-callbacks.ts';

/** Throws for a partition that this broker cannot serve. */
export type ReplicaOf = (read: PartitionRead) => Replica;
type Read = (request: ReadRequest, replicaOf: ReplicaOf) => Promise<readonly ReadOutcome[]>;

/** A poll of more partitions is not shared, because joining checks each of them. */
export const SHARED_PARTITIONS_MAX = 32;
/** Sharing starts once a partition has this many waiters. With fewer, it saves nothing. */
export const WAITERS_MIN = 4;
/** The limit for the shared polls that start with one partition. It keeps the search short. */
const POLLS_MAX = 16;
/**
 * The limit for one shared read, which no client's memory budget covers. A member that is still
 * behind afterwards fetches the rest alone.
 */
const READ_BYTES_MAX = 256 * 1024;
/** Each member that gets records sends a response. Too many at once would delay Raft messages. */
export const MEMBERS_PER_TURN = 1024;
/** How long a shared read waits. The members that are left then continue alone. */
const WAIT_MS_MAX = 300_000;

/** One client's part in a shared poll. */
export class Member {
  /** The results in the order of the partitions, or undefined if the client must read alone. */
  readonly results: Promise<readonly FetchResult[] | undefined>;
  readonly limits: ReadLimits;
  readonly deadlineMs: number;
  readonly poll: SharedPoll;
  /** Ends the wait without results. */
  readonly leave = (): void => this.settle(undefined);
  private resolve: ((results: readonly FetchResult[] | undefined) => void) | undefined;

  constructor(poll: SharedPoll, limits: ReadLimits) {
    this.poll = poll;
    this.limits = limits;
    this.deadlineMs = poll.clock.monotonic() + limits.waitMsMax;
    this.results = new Promise((resolve) => (this.resolve = resolve));
    abortCallbacksOf(limits.signal).push(this.leave);
  }

  /** The rest of the client's wait time. */
  get leftMs(): number {
    return Math.max(this.deadlineMs - this.poll.clock.monotonic(), 0);
  }

  /** Passes on the poll's records if the client's memory budget and quota allow them. */
  deliver(): void {
    if (this.resolve === undefined) return;
    const { results, bytes } = this.poll;
    const fits = results !== undefined && (this.limits.room?.take(bytes) ?? bytes) >= bytes;
    if (!fits) this.limits.room?.keep(0);
    this.settle(fits ? results : undefined);
  }

  private settle(results: readonly FetchResult[] | undefined): void {
    if (this.resolve === undefined) return;
    this.resolve(results);
    this.resolve = undefined;
    const callbacks = abortCallbacksOf(this.limits.signal);
    callbacks.splice(callbacks.indexOf(this.leave), 1);
    this.poll.remove(this);
  }
}

class SharedPoll {
  readonly clock: Clock;
  /** All members have the same wait time, so they are in the order of their deadlines. */
  readonly members = new Set<Member>();
  readonly abandoned = new AbortController();
  results: readonly FetchResult[] | undefined;
  bytes = 0;
  private readonly reads: readonly PartitionRead[];
  private readonly bytesMax: number;
  private readonly waitMsMax: number;
  private timer: Timer | undefined;
  private isOpen = true;

  constructor(reads: readonly PartitionRead[], limits: ReadLimits, clock: Clock) {
    this.reads = reads;
    this.bytesMax = limits.bytesMax;
    this.waitMsMax = limits.waitMsMax;
    this.clock = clock;
  }

  accepts(reads: readonly PartitionRead[], { bytesMax, waitMsMax }: ReadLimits): boolean {
    if (!this.isOpen || bytesMax !== this.bytesMax || waitMsMax !== this.waitMsMax) return false;
    return (
      reads.length === this.reads.length && reads.every((one, at) => isSame(one, this.reads[at]!))
    );
  }

  add(limits: ReadLimits): Member {
    const member = new Member(this, limits);
    this.members.add(member);
    this.timer ??= this.clock.setTimer(limits.waitMsMax, () => this.expire());
    return member;
  }

  remove(member: Member): void {
    this.members.delete(member);
    if (this.members.size > 0 || !this.isOpen) return;
    this.close([]);
    this.abandoned.abort('no member is left');
  }

  close(outcomes: readonly ReadOutcome[]): void {
    this.isOpen = false;
    this.timer?.cancel();
    if (!outcomes.every((outcome) => 'batches' in outcome)) return;
    for (const { batches } of outcomes) this.bytes += sizeOf(batches);
    if (this.bytes > 0) this.results = outcomes;
  }

  private expire(): void {
    for (const member of this.members) {
      const { leftMs } = member;
      if (leftMs > 0) {
        this.timer = this.clock.setTimer(leftMs, () => this.expire());
        return;
      }
      member.leave();
    }
  }
}

export class SharedPolls {
  private readonly clock: Clock;
  private readonly read: Read;
  /** The polls in progress, by their first partition. */
  private readonly polls = new WeakMap<Replica, SharedPoll[]>();
  private readonly deliveries: DeliveryQueue;

  constructor(clock: Clock, read: Read) {
    this.clock = clock;
    this.read = read;
    this.deliveries = new DeliveryQueue(clock, { pushesMax: MEMBERS_PER_TURN });
  }

  /** Returns undefined if the poll must run alone. */
  join(
    reads: readonly PartitionRead[],
    limits: ReadLimits,
    replicaOf: ReplicaOf,
  ): Member | undefined {
    if (limits.bytesMin !== 1 || limits.waitMsMax <= 0 || limits.signal.aborted) return undefined;
    const replica = firstIfAllAtEnd(reads, replicaOf);
    if (replica === undefined) return undefined;
    const polls = this.polls.get(replica) ?? [];
    for (const poll of polls) if (poll.accepts(reads, limits)) return poll.add(limits);
    if (replica.waiters.size < WAITERS_MIN || polls.length === POLLS_MAX) return undefined;
    // A poll that cannot register as a waiter would never wake up.
    if (reads.some((read) => replicaOf(read).waiters.isFull)) return undefined;
    const poll = new SharedPoll(reads, limits, this.clock);
    polls.push(poll);
    this.polls.set(replica, polls);
    const end = (outcomes: readonly ReadOutcome[]): void => {
      polls.splice(polls.indexOf(poll), 1);
      poll.close(outcomes);
      this.deliveries.add('polls', [...poll.members], (member) => member.deliver());
    };
    const request: ReadRequest = {
      partitions: reads,
      first: 0,
      bytesMin: 1,
      bytesMax: Math.min(limits.bytesMax, READ_BYTES_MAX),
      waitMsMax: WAIT_MS_MAX,
      signal: poll.abandoned.signal,
    };
    // If the read throws, each member repeats it alone, and reports the error to its own client.
    this.read(request, replicaOf).then(end, () => end([]));
    return poll.add(limits);
  }
}

/**
 * Returns the replica of the first partition if no partition has records for the reader yet. That
 * is what makes joining safe: whatever a poll in progress returns was committed after this check.
 */
function firstIfAllAtEnd(
  reads: readonly PartitionRead[],
  replicaOf: ReplicaOf,
): Replica | undefined {
  if (reads.length > SHARED_PARTITIONS_MAX) return undefined;
  let first: Replica | undefined;
  try {
    for (const read of reads) {
      const replica = replicaOf(read);
      const isAtEnd = read.offset >= endFor(replica, read) && read.offset <= replica.logEndOffset;
      if (!replica.isServing || !isAtEnd) return undefined;
      first ??= replica;
    }
  } catch {
    // The client's own read reports the error.
    return undefined;
  }
  return first;
}

function isSame(a: PartitionRead, b: PartitionRead): boolean {
  return (
    a.offset === b.offset &&
    a.partition === b.partition &&
    a.topic === b.topic &&
    a.topicId === b.topicId &&
    a.bytesMax === b.bytesMax &&
    a.readUncommitted === b.readUncommitted &&
    a.takesMarkers === b.takesMarkers &&
    a.currentLeaderEpoch === b.currentLeaderEpoch &&
    a.lastFetchedEpoch === b.lastFetchedEpoch
  );
}
