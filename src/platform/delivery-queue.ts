/**
 * Delivers to a limited number of readers at a time (a "slice"), and lets the event loop run other
 * work between slices. Otherwise, pushing one record to thousands of subscribers could delay the
 * producer's response, or block Raft messages long enough to cause an election.
 */
import type { Clock } from './clock.ts';
import { Turns } from './turns.ts';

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

interface Delivery {
  readonly count: number;
  readonly deliver: (index: number) => void;
  readonly bytes: number;
  next: number;
}

export class DeliveryQueue {
  /** The size of the fetch results that wait here. */
  bytes = 0;
  private readonly clock: Clock;
  private readonly turns: Turns;
  private readonly pushesMax: number;
  private readonly skippedTurnsMax: number;
  /**
   * The queues are served round-robin. Within a queue, one delivery reaches all of its receivers
   * before the next is started. A reader waits for one delivery of each kind at a time, so the
   * limit on subscriptions also limits these queues.
   */
  private readonly queues = new Map<string, Delivery[]>();
  private slicePushes = 0;
  private sliceMs = 0;
  private deliveredAtMs = 0;
  /** True during a slice, and while the next one is scheduled. */
  private isBusy = false;

  /** With `skippedTurnsMax`, slices yield to new connections. Live deliveries must not. */
  constructor(clock: Clock, { pushesMax = SLICE_PUSHES, skippedTurnsMax = 0 } = {}) {
    this.turns = new Turns(clock);
    this.pushesMax = pushesMax;
    this.skippedTurnsMax = skippedTurnsMax;
    this.clock = clock;
  }

  /** Calls `deliver`, which must not throw, for each receiver. `name` is usually a partition. */
  add<T>(name: string, receivers: readonly T[], deliver: (receiver: T) => void, bytes = 0): void {
    if (receivers.length === 0) return;
    const queue = this.queues.get(name) ?? [];
    queue.push({
      count: receivers.length,
      deliver: (index) => deliver(receivers[index]!),
      bytes,
      next: 0,
    });
    this.queues.set(name, queue);
    this.bytes += bytes;
    if (this.isBusy) return;
    // If the last delivery was at least `SLICE_MS` ago, start a fresh slice. That way, a lightly
    // loaded broker never uses up a slice and never has to yield.
    if (this.clock.monotonic() - this.deliveredAtMs >= SLICE_MS) this.startSlice();
    else this.continueSlice();
  }

  private readonly startSlice = (): void => {
    this.slicePushes = 0;
    this.sliceMs = 0;
    this.continueSlice();
  };

  private continueSlice(): void {
    const { clock, queues } = this;
    this.isBusy = true;
    const startedAtMs = clock.monotonic() - this.sliceMs;
    for (const [name, queue] of queues) {
      if (this.isSliceOver) break;
      const delivery = queue[0]!;
      while (delivery.next < delivery.count && !this.isSliceOver) {
        delivery.deliver(delivery.next);
        delivery.next += 1;
        this.slicePushes += 1 + delivery.bytes / PUSH_BYTES;
        this.deliveredAtMs = clock.monotonic();
        this.sliceMs = this.deliveredAtMs - startedAtMs;
      }
      if (delivery.next === delivery.count) this.bytes -= queue.shift()!.bytes;
      // Move the queue to the end of the map, so that partitions take turns. Otherwise its
      // subscribers would delay those of other partitions.
      queues.delete(name);
      if (queue.length > 0) queues.set(name, queue);
    }
    this.isBusy = queues.size > 0;
    if (!this.isBusy) return;
    if (clock.nextTurn) void this.turns.next(this.skippedTurnsMax).then(this.startSlice);
    else clock.setTimer(0, this.startSlice);
  }

  private get isSliceOver(): boolean {
    return this.slicePushes >= this.pushesMax || this.sliceMs >= SLICE_MS;
  }
}
