/**
 * Queues the `send()` calls for one topic while the topic's partitions are unknown or the
 * producer's buffer is full. The calls proceed in the order in which they were made. Each call
 * reserves buffer space before it waits for the partitions, so an outage cannot exhaust memory.
 */
import type { Clock } from '../../platform/clock.ts';
import { type Deferred, deferred } from '../deferred.ts';
import { unlessAborted } from '../retry.ts';
import type { PartitionMetadata } from '../types/producer.ts';
import type { PendingSend } from './pending-send.ts';
import type { SendBuffer } from './send-buffer.ts';

export interface Queued {
  readonly bytes: number;
  /** The deadline for getting buffer space, on the monotonic clock. */
  readonly bufferDeadlineMs: number;
}

export interface SendQueueOptions<Sending extends Queued> {
  readonly clock: Clock;
  readonly buffer: SendBuffer;
  /** Fetches the partitions from the brokers, with retries. */
  readonly findPartitions: () => Promise<PartitionMetadata[]>;
  /** Settles like `work`, or rejects at the send's delivery deadline. */
  readonly inTime: <T>(sending: Sending, work: Promise<T>) => Promise<T>;
  /**
   * Dispatches a queued send, or throws. The returned `PendingSend` tracks the outcome of the send,
   * and takes over the buffer space that was reserved for the send.
   */
  readonly dispatch: (sending: Sending, partitions: PartitionMetadata[]) => Promise<PendingSend>;
  /** Called when the queue becomes empty. */
  readonly emptied: () => void;
}

interface Waiting<Sending> {
  readonly sending: Sending;
  readonly signal: AbortSignal | undefined;
  /** Resolves when the send has buffer space and the partitions are known. */
  readonly ready: Promise<PartitionMetadata[]>;
  readonly outcome: Deferred<PendingSend>;
}

/**
 * Sends that are made within this time of each other share one metadata request, and fail together
 * if the topic is unknown.
 */
const SHARED_MS = 200;

export class TopicSendQueue<Sending extends Queued> {
  private readonly options: SendQueueOptions<Sending>;
  private readonly waiting = new Set<Waiting<Sending>>();
  private isSending = false;
  private requested: Promise<PartitionMetadata[]> | undefined;
  private askedMs = 0;

  constructor(options: SendQueueOptions<Sending>) {
    this.options = options;
  }

  add(sending: Sending, signal: AbortSignal | undefined): Promise<PendingSend> {
    const outcome = deferred<PendingSend>();
    const one = { sending, signal, ready: this.prepare(sending, signal), outcome };
    this.waiting.add(one);
    // Reject right away instead of in queue order, so that a failed send does not hold on to its
    // records or buffer space.
    one.ready.catch((error: unknown) => {
      this.waiting.delete(one);
      outcome.reject(error);
    });
    if (!this.isSending) void this.sendAll();
    return outcome.promise;
  }

  /** Resolves when all currently waiting sends have been dispatched or have failed. */
  async left(): Promise<void> {
    await Promise.allSettled([...this.waiting].map(({ outcome }) => outcome.promise));
  }

  private async prepare(
    sending: Sending,
    signal: AbortSignal | undefined,
  ): Promise<PartitionMetadata[]> {
    const { bytes, bufferDeadlineMs } = sending;
    const { buffer, inTime } = this.options;
    if (!buffer.tryReserve(bytes)) await buffer.reserve(bytes, bufferDeadlineMs, signal);
    try {
      return await inTime(sending, unlessAborted(this.ask(), signal));
    } catch (error) {
      buffer.release(bytes);
      throw error;
    }
  }

  private ask(): Promise<PartitionMetadata[]> {
    const nowMs = this.options.clock.monotonic();
    if (this.requested === undefined || nowMs - this.askedMs > SHARED_MS) {
      this.askedMs = nowMs;
      this.requested = this.options.findPartitions();
      this.requested.catch(() => undefined);
    }
    return this.requested;
  }

  private async sendAll(): Promise<void> {
    this.isSending = true;
    // The loop also visits sends that are added while it runs.
    for (const one of this.waiting) {
      const partitions = await one.ready.catch(() => undefined);
      if (partitions !== undefined) await this.send(one, partitions);
      this.waiting.delete(one);
    }
    this.isSending = false;
    this.options.emptied();
  }

  private async send(one: Waiting<Sending>, partitions: PartitionMetadata[]): Promise<void> {
    const { sending, signal, outcome } = one;
    try {
      signal?.throwIfAborted();
      outcome.resolve(await this.options.dispatch(sending, partitions));
    } catch (error) {
      this.options.buffer.release(sending.bytes);
      outcome.reject(error);
    }
  }
}
