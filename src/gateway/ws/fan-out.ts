/**
 * Runs the fetches for all subscriptions of a listener. Subscriptions at the same offset share one
 * fetch.
 *
 * The result is delivered to a limited number of subscribers at a time (a "slice"), and the event
 * loop runs other work between slices. Otherwise, pushing one record to thousands of subscribers
 * could delay the producer's response, or block Raft messages long enough to cause an election.
 */
import type { BrokerApi, FetchRequest, FetchResult } from '../../api/broker-api.ts';
import type { Clock } from '../../platform/clock.ts';
import { fetchInTime, fetchKey } from '../shared-fetches.ts';
import { PushFrames } from './push-frames.ts';
import { sizeOf } from './execute-request.ts';

/**
 * Receives the outcome of a fetch. Exactly one of the two methods is called for each fetch. Neither
 * method may throw.
 */
export interface FetchReceiver {
  fetched(result: FetchResult): void;
  failed(error: unknown): void;
}

/**
 * How many small messages are pushed to subscribers before yielding to the event loop. Writing that
 * many to their sockets takes about 2 ms.
 */
export const SLICE_PUSHES = 128;
/**
 * Large pushes take longer to send, because the kernel has to copy their bytes. So every 16 KiB in
 * a push counts as one additional push toward `SLICE_PUSHES`.
 */
const PUSH_BYTES = 16 * 1024;
/**
 * The time limit for one slice of deliveries, after which the event loop runs other work. It
 * matters when subscribers filter by key, which can mean decompressing a batch for each of them.
 */
const SLICE_MS = 4;

/** A fetch that has completed, and the receivers that still wait for its outcome. */
interface Delivery {
  readonly receivers: readonly FetchReceiver[];
  readonly deliver: (receiver: FetchReceiver) => void;
  readonly pushesEach: number;
  next: number;
}

/** What a session needs to read for its subscriptions. */
export type Fetcher = Pick<FanOut, 'fetch' | 'frames'>;

export class FanOut {
  readonly frames = new PushFrames();
  private readonly broker: Pick<BrokerApi, 'fetch'>;
  private readonly clock: Clock;
  private readonly inFlight = new Map<string, FetchReceiver[]>();
  /**
   * Caches the most recently requested fetch. Consecutive subscribers usually request the same one,
   * so this avoids building its key for each of them.
   */
  private latest: { request: FetchRequest; receivers: FetchReceiver[] } | undefined;
  /**
   * The fetch results that are waiting to be pushed to subscribers, with one queue per partition.
   * The queues are served round-robin. Within a queue, one result is pushed to all of its
   * subscribers before the next is started. Each subscription has only one fetch at a time, so the
   * limit on subscriptions also limits the size of this map.
   */
  private readonly deliveries = new Map<string, Delivery[]>();
  private slicePushes = 0;
  private sliceMs = 0;
  private deliveredAtMs = 0;
  private isYielding = false;

  constructor(broker: Pick<BrokerApi, 'fetch'>, clock: Clock) {
    this.broker = broker;
    this.clock = clock;
  }

  /**
   * Fetches records for `receiver`, or joins an identical fetch that is already in flight.
   * Permissions are checked in subscription-reads.ts, not here.
   */
  fetch(request: FetchRequest, receiver: FetchReceiver): void {
    if (this.latest === undefined || !isSameFetch(this.latest.request, request)) {
      const key = fetchKey(request);
      this.latest = { request, receivers: this.inFlight.get(key) ?? this.start(key, request) };
    }
    this.latest.receivers.push(receiver);
  }

  private start(key: string, request: FetchRequest): FetchReceiver[] {
    const receivers: FetchReceiver[] = [];
    this.inFlight.set(key, receivers);
    const complete = (deliver: Delivery['deliver'], bytes: number): void => {
      this.inFlight.delete(key);
      if (this.latest?.receivers === receivers) this.latest = undefined;
      // If only one subscriber is waiting for this fetch, deliver the result immediately. The queue
      // exists to keep many deliveries from blocking the event loop. One delivery costs less than
      // the fetch did, so queuing it would only slow down that subscriber.
      if (receivers.length === 1) return deliver(receivers[0]!);
      const partition = `${request.partition} ${request.topic}`;
      const queue = this.deliveries.get(partition) ?? [];
      queue.push({ receivers, deliver, pushesEach: 1 + bytes / PUSH_BYTES, next: 0 });
      this.deliveries.set(partition, queue);
      if (this.isYielding) return;
      // Deliveries run in time slices, and yield to the event loop when a slice is used up. If the
      // last delivery was at least `SLICE_MS` ago, start a fresh slice. That way, a lightly loaded
      // broker never uses up a slice and never has to yield.
      if (this.clock.monotonic() - this.deliveredAtMs >= SLICE_MS) this.startSlice();
      else this.continueSlice();
    };
    fetchInTime(this.broker, this.clock, request).then(
      (result) => complete((receiver) => receiver.fetched(result), sizeOf(result.batches)),
      (error: unknown) => complete((receiver) => receiver.failed(error), 0),
    );
    return receivers;
  }

  private readonly startSlice = (): void => {
    this.isYielding = false;
    this.slicePushes = 0;
    this.sliceMs = 0;
    this.continueSlice();
  };

  private continueSlice(): void {
    const startedAtMs = this.clock.monotonic() - this.sliceMs;
    for (const [partition, queue] of this.deliveries) {
      if (this.isSliceOver) break;
      const delivery = queue[0]!;
      const { receivers, deliver, pushesEach } = delivery;
      while (delivery.next < receivers.length && !this.isSliceOver) {
        deliver(receivers[delivery.next]!);
        delivery.next += 1;
        this.slicePushes += pushesEach;
        this.deliveredAtMs = this.clock.monotonic();
        this.sliceMs = this.deliveredAtMs - startedAtMs;
      }
      if (delivery.next === receivers.length) queue.shift();
      // Move the partition to the end of the map, so that partitions take turns. Otherwise its
      // subscribers would delay those of other partitions.
      this.deliveries.delete(partition);
      if (queue.length > 0) this.deliveries.set(partition, queue);
    }
    this.isYielding = this.deliveries.size > 0;
    if (this.isYielding) this.clock.setTimer(0, this.startSlice);
  }

  private get isSliceOver(): boolean {
    return this.slicePushes >= SLICE_PUSHES || this.sliceMs >= SLICE_MS;
  }
}

/** True if two requests can share one fetch. It compares the same fields that `fetchKey` uses. */
function isSameFetch(a: FetchRequest, b: FetchRequest): boolean {
  return (
    a.offset === b.offset &&
    a.partition === b.partition &&
    a.topicId === b.topicId &&
    a.topic === b.topic &&
    a.lastFetchedEpoch === b.lastFetchedEpoch &&
    a.bytesMax === b.bytesMax &&
    a.waitMsMax === b.waitMsMax &&
    a.readUncommitted === b.readUncommitted &&
    a.takesMarkers === b.takesMarkers
  );
}
