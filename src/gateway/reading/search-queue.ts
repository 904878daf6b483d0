/**
 * Schedules searches: the reads of filtered readers that are behind the log end. A search decodes
 * much and sends little, so no send buffer slows it down. Searches therefore have their own slices,
 * which yield to new connections, and each partition fetches for only a few of them at a time.
 */
import type { FetchRequest } from '../../api/broker-api.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import type { Clock } from '../../platform/clock.ts';
import { DeliveryQueue } from '../../platform/delivery-queue.ts';

/** A filtered reader's first read is small, because it runs ahead of the searches. */
export const FIRST_READ_BYTES = 16 * 1024;
/** A result of the size of a long poll is delivered like one. Its reader may be a live one. */
const SMALL_RESULT_BYTES = 64 * 1024;
/** Searches wait while a partition has this much being fetched or waiting to be filtered. */
export const PARTITION_BYTES_MAX = 2 * 1024 * 1024;
/** What a fetch counts as at least, which limits the number of small ones. */
const FETCH_BYTES_MIN = 128 * 1024;
/** A fetch that takes this long probably waits for a leader or a disk. */
export const STALL_MS = 1000;
/** Searches get a slice after this many turns, even if connections keep arriving. */
const SKIPPED_TURNS_MAX = 64;
/** A partition starts this many reads before the next partition is served. */
const READS_PER_ROUND = 32;

/** Starts a fetch, and must not throw. */
type Read = () => void;
type Deliver = <T>(receivers: readonly T[], deliver: (receiver: T) => void, bytes: number) => void;

interface Partition {
  readonly name: string;
  /** Both are in arrival order. A subscription has at most one read in them. */
  readonly urgent: Set<Read>;
  readonly searches: Set<Read>;
  /** Reserved for the fetches in flight, and for small results. */
  fetchBytes: number;
  resultBytes: number;
  stalledFetches: number;
  isScheduled: boolean;
}

export class SearchQueue {
  private readonly clock: Clock;
  private readonly deliveries: DeliveryQueue;
  private readonly slices: DeliveryQueue;
  /** Only those with work. */
  private readonly partitions = new Map<string, Partition>();

  constructor(clock: Clock, deliveries: DeliveryQueue) {
    this.clock = clock;
    this.deliveries = deliveries;
    this.slices = new DeliveryQueue(clock, { skippedTurnsMax: SKIPPED_TURNS_MAX });
  }

  add(tp: TopicPartition, read: Read): void {
    const partition = this.open(tp);
    partition.searches.add(read);
    this.schedule(partition);
  }

  /**
   * For a reader that starts, or was at the log end until now. It waits only if such reads have
   * piled up results, which large batches can cause.
   */
  addUrgent(tp: TopicPartition, read: Read): void {
    const partition = this.partitions.get(nameOf(tp));
    if (partition && partition.resultBytes > 2 * PARTITION_BYTES_MAX) partition.urgent.add(read);
    else read();
  }

  /** Counts a fetch until its outcome has been delivered through the returned function. */
  track(request: FetchRequest): Deliver {
    const partition = this.open(request);
    const reserved = Math.max(request.bytesMax, FETCH_BYTES_MIN);
    partition.fetchBytes += reserved;
    let isStalled = false;
    const timer = this.clock.setTimer(STALL_MS, () => {
      isStalled = true;
      partition.stalledFetches += 1;
      this.schedule(partition);
    });
    return (receivers, deliver, bytes) => {
      timer.cancel();
      if (isStalled) partition.stalledFetches -= 1;
      const isSmall = bytes <= SMALL_RESULT_BYTES;
      if (!isSmall) {
        partition.fetchBytes -= reserved;
        partition.resultBytes += bytes;
      }
      const queue = isSmall ? this.deliveries : this.slices;
      const release = (): void => {
        if (isSmall) partition.fetchBytes -= reserved;
        else partition.resultBytes -= bytes;
        this.schedule(partition);
      };
      queue.add(partition.name, receivers, afterAll(receivers.length, deliver, release), bytes);
    };
  }

  private open(tp: TopicPartition): Partition {
    const name = nameOf(tp);
    const partition = this.partitions.getOrInsertComputed(name, () => ({
      name,
      urgent: new Set(),
      searches: new Set(),
      fetchBytes: 0,
      resultBytes: 0,
      stalledFetches: 0,
      isScheduled: false,
    }));
    return partition;
  }

  private schedule(partition: Partition): void {
    if (partition.isScheduled || isFull(partition)) return;
    const count = Math.min(partition.urgent.size + partition.searches.size, READS_PER_ROUND);
    if (count === 0) {
      if (partition.fetchBytes + partition.resultBytes === 0)
        this.partitions.delete(partition.name);
      return;
    }
    partition.isScheduled = true;
    const start = afterAll(count, startNext, () => {
      partition.isScheduled = false;
      this.schedule(partition);
    });
    this.slices.add(partition.name, Array<Partition>(count).fill(partition), start);
  }
}

/** Differs from the names of live deliveries, which would otherwise wait behind small results. */
function nameOf({ topic, partition }: TopicPartition): string {
  return `search ${partition} ${topic}`;
}

/** Nobody waits behind a stalled fetch, because that would hold up the reader's other partitions. */
function isFull({ fetchBytes, resultBytes, stalledFetches }: Partition): boolean {
  return resultBytes + (stalledFetches > 0 ? 0 : fetchBytes) >= PARTITION_BYTES_MAX;
}

function startNext(partition: Partition): void {
  if (isFull(partition)) return;
  const reads = partition.urgent.size > 0 ? partition.urgent : partition.searches;
  const [read] = reads;
  reads.delete(read!);
  read!();
}

/** Wraps `step`, so that `done` follows the last of its `count` calls. */
function afterAll<T>(count: number, step: (item: T) => void, done: () => void): (item: T) => void {
  let left = count;
  return (item) => {
    step(item);
    left -= 1;
    if (left === 0) done();
  };
}
