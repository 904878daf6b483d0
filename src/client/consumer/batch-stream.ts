/**
 * Implements `for await (const batch of consumer.stream())`.
 *
 * The stream opens when the loop requests its first batch. It ends when the loop exits, when the
 * consumer stops, or when the consumer crashes and does not restart. If the abort signal fires, the
 * loop can finish its current batch before the stream ends.
 *
 * Stopping the consumer does not wait for the loop. The loop's own body might be stopping the
 * consumer, and waiting would then deadlock. The member keeps its partitions until the body ends.
 */
import { deferred, type Deferred } from '../deferred.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import type { EachBatchPayload, StreamBatch } from '../types/consumer.ts';
import type { KafkaBatch } from './kafka-batch.ts';
import type { PartitionWorker } from './partition-worker.ts';

export interface StreamSource {
  /** Starts passing batches to `handle`. */
  start(handle: (payload: EachBatchPayload, worker: PartitionWorker) => Promise<void>): void;
  /** Stops the consumer, which in turn calls `end` on the stream. */
  stop(): Promise<void>;
  /** Completes a stop that was waiting for the loop's body. Returns undefined if there is none. */
  bodyEnded(): Promise<void> | undefined;
  /**
   * Commits the offsets that have been processed. Rejects if the worker's partition has been
   * revoked.
   */
  commitResolved(worker: PartitionWorker): Promise<void>;
}

interface Offer {
  readonly batch: KafkaBatch;
  readonly worker: PartitionWorker;
  /**
   * Resolved once the batch has been handled. The partition's `worker` waits for this before it
   * continues.
   */
  readonly done: Deferred<void>;
  /** True if `isStale` has told the loop to stop, so it may have skipped part of the batch. */
  isAbandoned?: boolean;
}

type Result = IteratorResult<StreamBatch, undefined>;

const OVER: Result = { done: true, value: undefined };

function resolve({ worker, batch, isAbandoned }: Offer): void {
  if (!isAbandoned) worker.resolve(batch.endOffset);
}

export class BatchStream implements AsyncIterableIterator<StreamBatch> {
  /**
   * Resolves when the application's loop has finished the last batch that it took, even if the
   * stream has already ended.
   */
  looping: Deferred<void> | undefined;
  private readonly source: StreamSource;
  private readonly signal: AbortSignal | undefined;
  private readonly abort = (): void => this.aborted();
  /**
   * The batches that partition workers are waiting to hand to the application's loop. There is one
   * for each partition that is consumed concurrently.
   */
  private readonly offers = new Set<Offer>();
  private currentOffer: Offer | undefined;
  private waiting: Deferred<Result> | undefined;
  private state: 'new' | 'open' | 'ending' | 'over' = 'new';
  private failure: Error | undefined;
  private isIterated = false;

  constructor(source: StreamSource, signal: AbortSignal | undefined) {
    this.source = source;
    this.signal = signal;
  }

  /** True while the body of a `for await` loop has a batch. */
  get isInBody(): boolean {
    return this.isIterated && this.currentOffer !== undefined;
  }

  /** Requesting the next batch marks the previous one as processed. */
  async next(): Promise<Result> {
    if (this.waiting) throw new KafkaJSNonRetriableError('Request one batch at a time.');
    if (this.state === 'new') this.open();
    this.looping?.resolve();
    const stopped = this.source.bodyEnded();
    if (stopped) await stopped;
    const { currentOffer } = this;
    this.currentOffer = undefined;
    if (currentOffer) resolve(currentOffer);
    currentOffer?.done.resolve();
    if (this.state === 'ending') await this.source.stop();
    const { failure } = this;
    this.failure = undefined;
    if (failure) throw failure;
    if (this.state === 'over') return OVER;
    for (const offer of this.offers) {
      if (!offer.worker.isStale) return this.take(offer);
      this.offers.delete(offer);
      offer.done.resolve();
    }
    this.waiting = deferred();
    return this.waiting.promise;
  }

  /**
   * Called when the application's loop exits early. Its last batch is not marked as processed, so
   * that batch is delivered again to the next consumer of the partition.
   */
  async return(): Promise<Result> {
    this.looping?.resolve();
    this.isIterated = false;
    const stopped = this.source.bodyEnded();
    if (stopped) await stopped;
    if (this.state === 'new') this.end();
    else if (this.state !== 'over') await this.source.stop();
    return OVER;
  }

  /**
   * Ends the application's `for await` loop. If `failure` is given, the loop throws it. Call this
   * only after the consumer has stopped delivering batches for all partitions.
   */
  end(failure?: Error): void {
    if (this.state === 'over') return;
    this.state = 'over';
    this.signal?.removeEventListener('abort', this.abort);
    for (const { done } of this.offers) done.resolve();
    this.offers.clear();
    this.currentOffer?.done.resolve();
    this.currentOffer = undefined;
    const { waiting } = this;
    this.waiting = undefined;
    if (failure === undefined) waiting?.resolve(OVER);
    else if (waiting) waiting.reject(failure);
    else this.failure = failure;
  }

  [Symbol.asyncIterator](): this {
    this.isIterated = true;
    return this;
  }

  private open(): void {
    if (this.signal?.aborted) return this.end();
    this.state = 'open';
    this.signal?.addEventListener('abort', this.abort, { once: true });
    this.source.start((payload, worker) => this.offer(payload.batch as KafkaBatch, worker));
  }

  private async offer(batch: KafkaBatch, worker: PartitionWorker): Promise<void> {
    const offer: Offer = { batch, worker, done: deferred() };
    this.offers.add(offer);
    // If the batch becomes stale before the `for await` loop receives it, drop it. Otherwise, a
    // rebalance would have to wait for the loop to process the batch.
    worker.onStale(() => {
      if (this.offers.delete(offer)) offer.done.resolve();
    });
    const { waiting } = this;
    this.waiting = undefined;
    waiting?.resolve(this.take(offer));
    await offer.done.promise;
  }

  private take(offer: Offer): Result {
    this.offers.delete(offer);
    this.currentOffer = offer;
    this.looping = deferred();
    const commit = async (): Promise<void> => {
      if (this.currentOffer === offer) resolve(offer);
      await this.source.commitResolved(offer.worker);
    };
    const isStale = (): boolean => (offer.isAbandoned ||= offer.worker.isStale);
    return { done: false, value: Object.assign(offer.batch, { commit, isStale }) };
  }

  private aborted(): void {
    this.state = 'ending';
    if (this.waiting) void this.source.stop();
  }
}
