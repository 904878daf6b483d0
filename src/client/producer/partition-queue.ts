/**
 * One producer's queue for one partition. Records are sent in batches, in order. After a failure,
 * the queue waits for all outstanding responses (state `settling`). It then resends the failed
 * batches in order (state `working`), before any new batch.
 *
 * A batch with a sequence number (KIP-98) is safe to resend unchanged, so up to `maxInFlight`
 * batches can be in flight. Without sequence numbers, only one batch is in flight, because a retry
 * could otherwise land after the next batch.
 *
 * Suppose that batch A fails permanently after batch B has been sent. That leaves a gap in the
 * sequence, so the broker cannot have accepted B. The queue bumps its epoch, restarts at sequence 0
 * (KIP-360) and resends B. The new epoch also fences delayed requests.
 *
 * However, if the outcome of A is unknown, the broker might have written both A and B. If the
 * outcome of B is unknown too, B fails, because resending it could write duplicates.
 *
 * A batch that is rejected because of a record is split until that record is found. Once a slice of
 * a call has failed, the call's later slices are taken out of their batches, so it writes a prefix.
 *
 * In a transaction, only the coordinator can bump the epoch, so a gap fails all later batches.
 *
 * At its delivery deadline, a batch fails for its senders at once and is never sent again. If it is
 * in flight, it stays in `sent` until the response shows whether it left a gap. A batch that
 * the connection still holds back for a quota is withdrawn, so its outcome is known.
 */
import { invariant } from '../../base/invariant.ts';
import type { ProduceReceipt, ProducerIdentity } from '../../api/broker-api.ts';
import { showTopicPartition } from '../../model/topic-partition.ts';
import { sleep } from '../../platform/timers.ts';
import type { Timer } from '../../platform/clock.ts';
import type { NewRecord } from '../../record/batch-builder.ts';
import { iterateRecords, type RecordView } from '../../record/iterate-records.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { CompressionTypes } from '../kafkajs-enums.ts';
import { FlotillaOutcomeUnknown, KafkaJSNumberOfRetriesExceeded } from '../errors.ts';
import type { FlotillaConnection } from '../connection/open-connection.ts';
import { JitteredBackoff, isRetriable, type RetrySettings } from '../retry.ts';
import type { ClientPlatform } from '../platform-interface.ts';
import { BatchPacer } from './batch-pacer.ts';
import { BatchQueue } from './batch-queue.ts';
import type { ProducerBatch, SendOptions } from './producer-batch.ts';
import type { BatchSlice, Outcome, SliceOwner } from './batch-result.ts';
import { Sequencer } from './sequencer.ts';
import type { BufferPool } from './buffer-pool.ts';
import type { DeliveryOwner } from './delivery.ts';
import type { SingleSend } from './single-sends.ts';
import type { SendScheduler } from './send-scheduler.ts';
import type { RecordMetadata } from '../types/producer.ts';
import { batchWith, cutAtKeyless, halvesOf, recordsOf } from './split-batch.ts';
import { typeOf } from '../consumer/kafka-error-name.ts';
import * as classify from './classify-error.ts';

/**
 * Receives events about a partition's batches, for callers that need more detail than each record's
 * outcome.
 */
export interface PartitionQueueObserver {
  /** Called when the batch stops accepting records and is about to be sent. */
  left(partition: number, batch: ProducerBatch): void;
  /** Called when an attempt fails. The batch may still be retried. */
  failed(error: Error): void;
  /**
   * Called when a batch has been written or has permanently failed, just before the senders of its
   * records are notified. After this call, the batch's buffer may be reused for another batch.
   */
  settled(settled: SettledBatch): void;
}

export interface SettledBatch {
  readonly partition: number;
  readonly batch: ProducerBatch;
  readonly outcome: Outcome;
  /** The time since the batch was last sent. */
  readonly tookMs: number;
}

export interface PartitionQueueOptions {
  readonly cluster: Cluster;
  readonly retry: RetrySettings & { readonly retries: number };
  readonly lingerMs: number;
  readonly batchBytes: number;
  readonly deliveryTimeoutMs: number;
  readonly deadlineMs: number;
  /**
   * If set, a batch may wait in the queue indefinitely, and its timeout starts only when it leaves
   * the queue. It is then checked only between attempts, and restarts while a quota delays it.
   */
  readonly hasNoQueueTimeout?: boolean;
  /**
   * The maximum number of batches in flight. It must be between 1 and 5, because a broker remembers
   * only the last five batches of a producer.
   */
  readonly maxInFlight: number;
  readonly identify: (spentId: number | undefined) => Promise<ProducerIdentity>;
  readonly compress: (type: CompressionTypes, batch: Uint8Array) => Promise<Uint8Array>;
  readonly decompress: (batch: Uint8Array) => Promise<Uint8Array>;
  /** Refreshes the topic's metadata, and creates the topic if automatic creation is allowed. */
  readonly refreshTopic: (topic: string) => Promise<unknown>;
  /** If set, an invalid record fails only its own call, instead of its batch. */
  readonly isolatesInvalidRecords?: boolean;
  /** Lets the topic use another connection than that of `cluster`. See `TopicConnections`. */
  readonly connections?:
    | {
        readonly clusterOf: (topic: string, pinned?: Cluster) => Cluster;
        readonly holds: (topic: string) => boolean;
      }
    | undefined;
  /** The bytes that are queued or in flight in the topic's send buffer. */
  readonly bufferedBytes?: (topic: string) => number;
  readonly observer?: PartitionQueueObserver;
  readonly spares?: BufferPool;
  readonly scheduler: SendScheduler;
}

/**
 * The retry limit for errors that do not go away with time: an unknown topic, or a sequence number
 * that is rejected on every attempt.
 */
const PERSISTENT_ERROR_RETRIES_MAX = 5;
/**
 * Under a quota, batches are often sent just before their deadline. They get this much more time,
 * so that a written batch is not reported as failed.
 */
const OVERDUE_MS = 2000;
/**
 * Finding an invalid record by splitting takes round trips. After this many in a row, probably all
 * are invalid, as with a wrong clock. Batches then fail whole until one is written or none is left.
 */
const INVALID_IN_A_ROW_MAX = 32;
/**
 * Invalid records can arrive faster than splitting finds them. Once a backlog has had one, a batch
 * that has used this share of its delivery timeout fails whole, so that later ones do not expire.
 */
const SPLIT_TIMEOUT_SHARE = 1 / 4;

/** How long the broker may wait for the replicas, unless the send has a `timeout`. */
const TIMEOUT_MS = 30_000;
const TIMEOUT_MS_MAX = 90_000;
/** The slowest replication that a burst allows for. This is 1 Mbit/s. */
const BURST_BYTES_PER_SECOND = 125_000;
/** How often a held batch is checked. A browser's socket does not report that it has drained. */
const HOLD_MS = 2;

export class PartitionQueue {
  readonly topic: string;
  readonly partition: number;
  private readonly options: PartitionQueueOptions;
  private readonly queue: BatchQueue;
  private readonly sequencer: Sequencer;
  private readonly pacer: BatchPacer;
  /**
   * The batches that have left the queue, in sending order. Each is in flight, has failed, or is
   * waiting for a connection, a producer id or compression.
   */
  private readonly sent: ProducerBatch[] = [];
  private readonly lifetime = new AbortController();
  private state: 'sending' | 'settling' | 'working' | 'closed' = 'sending';
  private awaitingResponse = 0;
  /**
   * The connection that the in-flight batches were sent on. Until their responses arrive, new
   * batches must use the same connection, or they could reach the broker out of order.
   */
  private connection: FlotillaConnection | undefined;
  private backoff: JitteredBackoff;
  private lastSentMs = 0;
  private linger: Timer | undefined;
  private expiry: Timer | undefined;
  /** The last failure since a batch was written. */
  private lastError: Error | undefined;
  /**
   * True while the leader may not know this producer. It then accepts a batch that arrives for the
   * second time, even if an earlier one has not reached it. So only the earliest batch is resent.
   */
  private mayBeUnknown = false;
  /** The offset of the last batch that was written. */
  private lastOffset = -1;
  /** How long the last batch took, if several sends shared it. */
  private sharedRoundTripMs: number | undefined;
  /**
   * False after the first batch without a sequence number. A change of route could duplicate such a
   * batch, or overtake it if it has acks=0.
   */
  private mayGoDirect = true;
  /** The cluster that takes this partition's batches. */
  private via: Cluster;
  /** Until then a batch with acks=0 may wait in its broker, and another connection could overtake it. */
  private pinnedUntilMs = -Infinity;
  private invalidInARow = 0;
  /** True if splitting has found an invalid record since the queue was last empty. */
  private hasFoundInvalid = false;

  constructor(topic: string, partition: number, options: PartitionQueueOptions) {
    this.topic = topic;
    this.partition = partition;
    this.options = options;
    this.via = options.cluster;
    const { clock } = options.cluster.options.platform;
    this.queue = new BatchQueue(partition, {
      ...options,
      clock,
      inFlight: () => this.sent.length,
      isBusy: () => this.via.inFlight.isBusy,
    });
    this.sequencer = new Sequencer(options.identify);
    this.pacer = new BatchPacer(options.maxInFlight);
    this.backoff = this.newBackoff();
  }

  get isEmpty(): boolean {
    return this.state === 'sending' && this.sent.length === 0 && this.queue.head === undefined;
  }

  add(records: readonly NewRecord[], options: SendOptions, owner: SliceOwner): void {
    invariant(this.state !== 'closed', 'a closed queue accepts no records');
    this.mayGoDirect &&= options.isIdempotent;
    this.queue.add(records, options, owner);
    this.options.scheduler.request(this);
  }

  addSingle(record: NewRecord, send: SingleSend, owner: DeliveryOwner): Promise<RecordMetadata[]> {
    invariant(this.state !== 'closed', 'a closed queue accepts no records');
    this.mayGoDirect &&= send.options.isIdempotent;
    this.options.scheduler.request(this);
    return this.queue.addSingle(record, send, owner);
  }

  private get onBug(): ClientPlatform['onBug'] {
    return this.options.cluster.options.platform.onBug;
  }

  /** Sends the queued records without waiting for more. */
  flush(): void {
    this.queue.flush();
    this.sendReadyBatches();
  }

  /** Fails everything that is queued or in flight. */
  close(error: Error): void {
    this.state = 'closed';
    this.linger?.cancel();
    this.expiry?.cancel();
    this.lifetime.abort(error);
    this.withdrawHeld();
    for (const batch of [...this.sent.splice(0), ...this.queue.takeAll()]) {
      const isOpen = batch.hasUnknownOutcome || batch.isAwaitingResponse;
      this.settle(batch, { kind: 'failed', error: isOpen ? outcomeUnknown(error) : error });
    }
  }

  /** Keeps a timer running while any batch is waiting for its outcome. */
  private watchDeadline(): void {
    const { cluster, deadlineMs, hasNoQueueTimeout } = this.options;
    if (hasNoQueueTimeout === true || deadlineMs === Infinity || this.state === 'closed') return;
    const oldest = this.sent.find(({ isSettled }) => !isSettled) ?? this.queue.head;
    if (oldest === undefined) {
      this.expiry?.cancel();
      this.expiry = undefined;
      return;
    }
    const { clock } = cluster.options.platform;
    this.expiry ??= clock.setTimer(
      Math.max(Math.ceil(oldest.timedFrom + deadlineMs - clock.monotonic()), 0),
      () => {
        this.expiry = undefined;
        this.expireUpTo(clock.monotonic() - deadlineMs);
        this.watchDeadline();
      },
    );
  }

  private expireUpTo(startedMs: number): void {
    const { queue, options } = this;
    const isDue = ({ isSettled, timedFrom }: ProducerBatch) => !isSettled && timedFrom <= startedMs;
    const writes = this.connection?.writes;
    const quotaError = writes?.isHolding ? classify.overQuota() : undefined;
    // Withdraw the later batches too, because their sequence numbers would follow a gap.
    if (this.sent.some(isDue)) this.withdrawHeld();
    for (const batch of this.sent.filter(isDue)) {
      if (!writes?.hasQuota || !batch.isAwaitingResponse || batch.isOverdue) continue;
      batch.isOverdue = true;
      batch.timedFrom += OVERDUE_MS;
    }
    const due = this.sent.filter(isDue);
    while (queue.head !== undefined && queue.head.timedFrom <= startedMs) due.push(queue.shift()!);
    for (const batch of due) {
      const cause =
        batch.error ??
        this.lastError ??
        (batch.isAwaitingResponse ? undefined : quotaError) ??
        classify.timedOut(options.deadlineMs);
      const isOpen = batch.hasUnknownOutcome || batch.isAwaitingResponse;
      const reportsUnknownOutcome = cause === this.lastError && classify.isOutcomeUnknown(cause);
      const last = isOpen && !reportsUnknownOutcome ? outcomeUnknown(cause) : cause;
      const error = classify.expired(last, Math.max(batch.failedAttempts - 1, 0));
      if (!batch.isAwaitingResponse) batch.refuse(error);
      this.settle(batch, { kind: 'failed', error });
    }
  }

  /** Takes back the batches that the connection has not sent. Each then fails as throttled. */
  private withdrawHeld(): void {
    for (const batch of this.sent) {
      if (this.connection?.writes.withdraw(batch.bytes, this.topic))
        batch.isAwaitingResponse = false;
    }
  }

  sendReadyBatches(): void {
    const { scheduler, connections } = this.options;
    this.watchDeadline();
    while (this.state === 'sending' && this.canSendHead()) {
      this.chooseCluster();
      if (connections?.holds(this.topic)) {
        this.cancelLinger();
        return this.armLinger(HOLD_MS);
      }
      const connection = this.route();
      if (this.awaitingResponse > 0 && connection !== this.connection) return;
      const { sharedRoundTripMs: tookMs } = this;
      const mayHold = tookMs !== undefined && this.queue.mayHeadGrow && !this.isPaced;
      if (mayHold && scheduler.holds(this, tookMs)) return;
      const batch = this.queue.shift()!;
      this.cancelLinger();
      this.sent.push(batch);
      this.restartTimeout(batch);
      this.options.observer?.left(this.partition, batch);
      const { compression, isIdempotent } = batch.options;
      const isReady = compression === 0 && (this.sequencer.isReady || !isIdempotent);
      if (connection === undefined || !isReady || this.failureBefore(batch)) {
        return void this.retryFailed().catch(this.onBug);
      }
      if (batch.singleSends > 1) scheduler.sentShared(batch);
      this.transmit(batch, connection);
    }
  }

  private restartTimeout(batch: ProducerBatch): void {
    const { hasNoQueueTimeout, cluster } = this.options;
    if (hasNoQueueTimeout === true) batch.timedFrom = cluster.options.platform.clock.monotonic();
  }

  private chooseCluster(): void {
    const { connections, cluster } = this.options;
    if (connections === undefined) return;
    const isPinned =
      !this.mayGoDirect && cluster.options.platform.clock.monotonic() < this.pinnedUntilMs;
    this.via = connections.clusterOf(this.topic, isPinned ? this.via : undefined);
  }

  private route(): FlotillaConnection | undefined {
    return this.mayGoDirect ? this.via.connectionFor(this) : this.via.currentConnection();
  }

  private canSendHead(): boolean {
    const { head } = this.queue;
    if (head === undefined) return false;
    const { length } = this.sent;
    const isIdle = length === 0;
    const hasTurn =
      isIdle ||
      (head.options.isIdempotent &&
        this.sent[0]!.options.isIdempotent &&
        length < this.options.maxInFlight &&
        this.connection?.writes.isHolding !== true);
    if (!hasTurn) return false;
    const waitMs = this.queue.waitMs(isIdle ? 0 : this.paceMs())!;
    if (waitMs > 0 && waitMs < Infinity) this.armLinger(waitMs);
    return waitMs === 0;
  }

  /** True if a small batch follows the one in flight after an interval. */
  private get isPaced(): boolean {
    return this.awaitingResponse > 0 && this.paceMs() < Infinity;
  }

  private paceMs(): number {
    if (this.connection?.writes.hasQuota) return Infinity;
    const nowMs = this.options.cluster.options.platform.clock.monotonic();
    const intervalMs = this.pacer.intervalMs(nowMs, this.connection?.handshakeMs);
    return Math.max(this.lastSentMs + intervalMs - nowMs, 0);
  }

  private cancelLinger(): void {
    this.linger?.cancel();
    this.linger = undefined;
  }

  private armLinger(waitMs: number): void {
    this.linger ??= this.options.cluster.options.platform.clock.setTimer(waitMs, () => {
      this.linger = undefined;
      this.sendReadyBatches();
    });
  }

  private transmit(batch: ProducerBatch, connection: FlotillaConnection): void {
    this.seal(batch);
    this.connection = connection;
    this.awaitingResponse += 1;
    batch.isAwaitingResponse = true;
    batch.sentAt = this.lastSentMs = this.options.cluster.options.platform.clock.monotonic();
    const { topic, partition } = this;
    const { acks, timeoutMs = this.defaultTimeoutMs(acks), transaction } = batch.options;
    const { isTraced: trace } = batch;
    const isEarliest = batch === this.sent[0];
    const plain = { topic, partition, acks, timeoutMs, records: batch.bytes!, trace, isEarliest };
    const request = transaction ? { ...plain, transaction } : plain;
    if (acks === 0) this.pinnedUntilMs = batch.sentAt + timeoutMs;
    void this.via
      .send('Produce', connection, (broker) => broker.produce(request), {
        about: showTopicPartition(this),
      })
      .then(
        (receipt) => this.handleResponse(batch, receipt),
        (error: Error) => this.handleResponse(batch, error),
      )
      .catch(this.onBug);
  }

  /**
   * A batch that times out at the broker must be uploaded again. In a burst it waits behind the
   * others, so it gets time for them too, but leaves some for a retry.
   */
  private defaultTimeoutMs(acks: number): number {
    const { bufferedBytes, deliveryTimeoutMs } = this.options;
    const bytes = acks === 0 ? 0 : (bufferedBytes?.(this.topic) ?? 0);
    const burstMs = Math.floor(bytes / BURST_BYTES_PER_SECOND) * 1000;
    const msMax = Math.min(Math.floor(0.75 * deliveryTimeoutMs), TIMEOUT_MS_MAX);
    return Math.max(Math.min(TIMEOUT_MS + burstMs, msMax), TIMEOUT_MS);
  }

  private seal(batch: ProducerBatch): void {
    if (batch.isSealed) return;
    if (batch.options.isIdempotent) return this.sequencer.seal(batch);
    if (batch.bytes === undefined) batch.finish();
    batch.isSealed = true;
  }

  private handleResponse(batch: ProducerBatch, response: ProduceReceipt | Error): void {
    this.awaitingResponse -= 1;
    batch.isAwaitingResponse = false;
    if (this.state === 'closed') return;
    const { scheduler, cluster } = this.options;
    const nowMs = cluster.options.platform.clock.monotonic();
    this.sharedRoundTripMs = batch.singleSends > 1 ? nowMs - batch.sentAt : undefined;
    if (!(response instanceof Error)) this.pacer.written(batch.sentAt, nowMs);
    scheduler.answered(batch);
    if (!(response instanceof Error)) this.written(batch, response);
    else if (classify.isDuplicate(response)) this.written(batch, undefined);
    else {
      batch.hasUnknownOutcome ||= classify.isOutcomeUnknown(response);
      this.noteFailure(batch, response);
      if (this.state === 'sending') this.state = 'settling';
    }
    if (this.state === 'settling' && this.awaitingResponse === 0)
      void this.retryFailed().catch(this.onBug);
    else if (this.queue.head?.singleSends) scheduler.request(this);
    else this.sendReadyBatches();
  }

  private written(batch: ProducerBatch, receipt: ProduceReceipt | undefined): void {
    this.sent.splice(this.sent.indexOf(batch), 1);
    this.backoff = this.newBackoff();
    this.lastError = undefined;
    this.mayBeUnknown = false;
    this.invalidInARow = 0;
    this.forgetInvalidIfEmpty();
    if (receipt && this.mayGoDirect)
      this.via.routes?.succeeded(this, receipt.leaderEpoch, batch.bytes?.length ?? 0);
    if (receipt && receipt.waitedFor !== 'sent') {
      // Offsets go back if the topic was recreated, possibly with another number of partitions.
      if (receipt.baseOffset <= this.lastOffset) this.options.cluster.topics.forget(this.topic);
      this.lastOffset = receipt.lastOffset;
    }
    this.settle(batch, { kind: 'written', receipt });
  }

  private settle(batch: ProducerBatch, outcome: Outcome): void {
    if (batch.isSettled) return;
    const { cluster, observer } = this.options;
    const tookMs = cluster.options.platform.clock.monotonic() - batch.sentAt;
    observer?.settled({ partition: this.partition, batch, outcome, tookMs });
    batch.settle(outcome, this.partition);
  }

  private noteFailure(batch: ProducerBatch, error: Error): void {
    this.options.observer?.failed(error);
    batch.error = this.lastError = error;
    this.mayBeUnknown ||= typeOf(error) === 'NOT_ENOUGH_REPLICAS';
    if (classify.isUnknownPartition(error)) this.options.cluster.topics.forget(this.topic);
    if (classify.isOverQuota(error)) {
      // As in Kafka, throttling uses up no retries. The connection waits before it resends.
      this.backoff = this.newBackoff();
      this.restartTimeout(batch);
    } else batch.failedAttempts += 1;
    batch.isRefused = batch.isSettled || (!isRetriable(error) && !classify.isSequenceError(error));
  }

  /**
   * Resends the failed batches. Also sends the batches that could not be sent right away, because
   * they needed a connection, a producer id or compression first.
   */
  private async retryFailed(): Promise<void> {
    this.state = 'working';
    for (;;) {
      if (this.hasFailed()) {
        if (this.awaitingResponse > 0) break;
        await this.dropFailed();
      }
      const batches = this.nextToSend();
      if (this.lifetime.signal.aborted || batches.length === 0) break;
      const late = batches.find((batch) => this.failureBefore(batch));
      if (late !== undefined) {
        await this.dropFirstSlice(late);
        continue;
      }
      this.watchDeadline();
      const wasBusy = this.awaitingResponse > 0;
      const connection = await this.prepare(batches);
      if (this.lifetime.signal.aborted) return;
      if (connection === undefined || (wasBusy && this.hasFailed())) continue;
      if (batches.some(({ isSettled }) => isSettled)) continue;
      if (this.awaitingResponse > 0 && connection !== this.connection) break;
      if (this.options.connections?.holds(this.topic)) {
        await sleep(this.via.options.platform.clock, HOLD_MS);
        continue;
      }
      for (const batch of batches) this.transmit(batch, connection);
      break;
    }
    if (this.lifetime.signal.aborted) return;
    this.forgetInvalidIfEmpty();
    const isDone = this.sent.every(({ isAwaitingResponse }) => isAwaitingResponse);
    this.state = isDone ? 'sending' : 'settling';
    this.sendReadyBatches();
  }

  private hasFailed(): boolean {
    return this.sent.some(({ error }) => error !== undefined);
  }

  /**
   * The batches to send next. The list stops before the first permanently failed batch, because
   * later batches must wait until that one is dropped.
   */
  private nextToSend(): ProducerBatch[] {
    const start = this.sent.findIndex(({ isAwaitingResponse }) => !isAwaitingResponse);
    const waiting = start < 0 ? [] : this.sent.slice(start);
    const refusedAt = waiting.findIndex(({ isRefused }) => isRefused);
    const isPipelined = waiting[0]?.options.isIdempotent && !this.mayBeUnknown;
    const inFlightMax = isPipelined ? this.options.maxInFlight : 1;
    const capacity = Math.max(inFlightMax - this.awaitingResponse, 0);
    return waiting.slice(0, refusedAt < 0 ? capacity : Math.min(refusedAt, capacity));
  }

  /**
   * Gets the batches ready to send, and returns the connection to send them on. As needed, it waits
   * for the retry backoff, connects, obtains a producer id and compresses the batches. If any step
   * fails, it stores the error in the first batch and returns undefined.
   */
  private async prepare(
    batches: readonly ProducerBatch[],
  ): Promise<FlotillaConnection | undefined> {
    const first = batches[0]!;
    const { compress } = this.options;
    try {
      if (first.error !== undefined) await this.recoverFrom(first.error, first.failedAttempts);
      for (const batch of batches) if (!batch.isSettled) batch.error = undefined;
      const { isIdempotent } = first.options;
      this.chooseCluster();
      const connection = await this.via.connection(this.lifetime.signal);
      if (isIdempotent) await this.sequencer.acquire();
      for (const batch of batches) {
        const { compression } = batch.options;
        if (compression === 0 || batch.bytes !== undefined) continue;
        batch.bytes = await compress(compression, batch.finish());
      }
      this.chooseCluster();
      return this.route() ?? connection;
    } catch (error) {
      this.noteFailure(first, error as Error);
      return undefined;
    }
  }

  private async recoverFrom(error: Error, failedAttempts: number): Promise<void> {
    const { cluster, refreshTopic } = this.options;
    const { clock } = cluster.options.platform;
    // Skip the backoff after the first lost connection, because reconnecting is already enough of a
    // delay. A leader's crash can cause two losses: on the direct route, then on the forwarded one.
    const isFirstLoss =
      classify.isLostConnection(error) && failedAttempts <= (cluster.routes ? 2 : 1);
    if (!isFirstLoss) await sleep(clock, this.backoff.next(), this.lifetime.signal);
    const type = typeOf(error);
    if (type === 'UNKNOWN_TOPIC_OR_PARTITION') await refreshTopic(this.topic);
    if (type !== '') cluster.topics.forget(this.topic);
  }

  /** Removes permanently failed batches from the front. Requires that nothing is in flight. */
  private async dropFailed(): Promise<void> {
    invariant(this.awaitingResponse === 0, 'a batch in flight has no result yet');
    for (let head = this.sent[0]; head !== undefined; head = this.sent[0]) {
      this.handleFailure(head);
      if (!head.isRefused) return;
      this.sent.shift();
      const parts = await this.failOrSplit(head);
      this.sent.unshift(...parts);
      if (!head.isSealed || !head.options.isIdempotent) continue;
      if (head.options.transaction) this.continueInTransaction(head, parts.length > 1);
      else this.startNewEpochAfter(head);
    }
  }

  private handleFailure(head: ProducerBatch): void {
    const { error, failedAttempts } = head;
    if (error === undefined) return;
    if (head.isRefused) {
      // The broker rejected the latest attempt. If an earlier attempt might have been written,
      // report the outcome as unknown.
      if (head.hasUnknownOutcome && !classify.isOutcomeUnknown(error))
        head.refuse(outcomeUnknown(error));
      return;
    }
    const isSequence = classify.isSequenceError(error);
    const { retries } = this.options.retry;
    const retriesMax = classify.isTransient(error)
      ? retries
      : Math.min(retries, PERSISTENT_ERROR_RETRIES_MAX);
    const { clock } = this.options.cluster.options.platform;
    const ageMs = clock.monotonic() - head.timedFrom;
    if (failedAttempts > retriesMax || ageMs > this.options.deliveryTimeoutMs) {
      const facts = { retryCount: Math.max(failedAttempts - 1, 0), retryTime: this.backoff.next() };
      // Even if the broker rejected the last attempt, an earlier attempt might have been written.
      // In that case, report the outcome as unknown.
      const mayHaveBeenWritten = head.hasUnknownOutcome && !classify.isOutcomeUnknown(error);
      const last = mayHaveBeenWritten ? outcomeUnknown(error) : classify.explained(error);
      head.refuse(new KafkaJSNumberOfRetriesExceeded(last, facts));
    } else if (head.options.transaction) {
      // In a transaction, the producer cannot start a new epoch by itself, so
      // INVALID_PRODUCER_EPOCH fails the batch. After any other error, the batch stays queued and
      // is resent unchanged. That includes an out-of-order sequence error, because the batch might
      // simply have overtaken the previous one.
      if (typeOf(error) === 'INVALID_PRODUCER_EPOCH') head.refuse(error);
    } else if (
      isSequence &&
      head.hasUnknownOutcome &&
      !classify.isPreviousBatchLost(error, head.options.acks)
    ) {
      head.refuse(outcomeUnknown(error));
    } else if (isSequence) {
      // After INVALID_PRODUCER_EPOCH, start over with a new producer id, because the broker has no
      // state for this producer anymore. After any other sequence error, a new epoch is enough.
      if (typeOf(error) === 'INVALID_PRODUCER_EPOCH') this.sequencer.startNewProducer();
      else this.sequencer.startNewEpoch();
      for (const batch of this.sent) this.startAgain(batch);
    }
  }

  /**
   * Handles a batch that will not be sent again, and returns the batches that replace it: two halves
   * if it was split, or one with the calls that are not to blame, or none.
   */
  private async failOrSplit(batch: ProducerBatch): Promise<ProducerBatch[]> {
    const error = batch.error!;
    const isTooLarge = typeOf(error) === 'MESSAGE_TOO_LARGE';
    const isInvalid = classify.isInvalidRecord(error) && this.mayIsolateInvalid(batch);
    const mayBeSplit = (isTooLarge || isInvalid) && !batch.hasUnknownOutcome && !batch.isSettled;
    const plain = mayBeSplit ? await this.decompress(batch) : undefined;
    if (plain === undefined) {
      this.settle(batch, { kind: 'failed', error });
      return [];
    }
    const records = [...iterateRecords(plain)];
    if (classify.faultyRecordsOf(error).some((at) => records[at]?.key === null)) {
      return this.failKeyless(batch, records);
    }
    if (records.length === 1) {
      if (isInvalid) this.invalidInARow += 1;
      this.hasFoundInvalid ||= isInvalid;
      this.settle(batch, { kind: 'failed', error, rejected: { index: 0, key: records[0]!.key } });
      return [];
    }
    if (isTooLarge) this.queue.limitTo(Math.ceil(plain.length / 2));
    return halvesOf(batch).map((parts) => batchWith(batch, records, parts));
  }

  private mayIsolateInvalid({ timedFrom }: ProducerBatch): boolean {
    const { isolatesInvalidRecords, cluster, deadlineMs } = this.options;
    if (isolatesInvalidRecords !== true || this.invalidInARow >= INVALID_IN_A_ROW_MAX) return false;
    const ageMs = cluster.options.platform.clock.monotonic() - timedFrom;
    return !this.hasFoundInvalid || ageMs <= SPLIT_TIMEOUT_SHARE * deadlineMs;
  }

  private forgetInvalidIfEmpty(): void {
    if (this.sent.length > 0 || this.queue.head !== undefined) return;
    this.invalidInARow = 0;
    this.hasFoundInvalid = false;
  }

  /** The topic needs keys, so every record without one is invalid, not only those that it named. */
  private failKeyless(batch: ProducerBatch, records: readonly RecordView[]): ProducerBatch[] {
    const error = classify.keyMissing(batch.error!);
    const kept: BatchSlice[] = [];
    for (const part of cutAtKeyless(batch, records)) {
      const index = recordsOf(part, records).findIndex(({ key }) => key === null);
      const rejected = { index, key: null };
      if (index < 0) kept.push(part);
      else part.owner.settle(part, { kind: 'failed', error, rejected }, this.partition);
    }
    return kept.length > 0 ? [batchWith(batch, records, kept)] : [];
  }

  /**
   * The error of an earlier slice of the call that this batch continues. Only a batch's first slice
   * can continue a call. A sealed batch may be in the log, so it must not change.
   */
  private failureBefore({ isSealed, parts }: ProducerBatch): Error | undefined {
    return isSealed ? undefined : parts[0]!.owner.failureIn?.(this.partition);
  }

  private async dropFirstSlice(batch: ProducerBatch): Promise<void> {
    const outcome = { kind: 'failed', error: this.failureBefore(batch)! } as const;
    const [first, ...rest] = batch.parts;
    const plain = rest.length > 0 ? await this.decompress(batch) : undefined;
    if (batch.isSettled) return;
    const others = plain ? [batchWith(batch, [...iterateRecords(plain)], rest)] : [];
    this.sent.splice(this.sent.indexOf(batch), 1, ...others);
    if (plain) first!.owner.settle(first!, outcome, this.partition);
    else this.settle(batch, outcome);
  }

  /** Also undefined if the queue has closed meanwhile, as it would not send or fail new batches. */
  private async decompress(batch: ProducerBatch): Promise<Uint8Array | undefined> {
    const bytes = batch.bytes ?? batch.finish();
    const plain = await this.options.decompress(bytes).catch(() => undefined);
    return this.lifetime.signal.aborted ? undefined : plain;
  }

  /**
   * Starts a new producer epoch for the remaining batches, because the batch `failed` leaves a gap
   * in the sequence numbers.
   */
  private startNewEpochAfter(failed: ProducerBatch): void {
    this.sequencer.startNewEpoch();
    for (const batch of this.sent.splice(0)) {
      if (failed.hasUnknownOutcome && batch.hasUnknownOutcome) {
        this.settle(batch, { kind: 'failed', error: outcomeUnknown(failed.error!) });
      } else {
        this.startAgain(batch);
        this.sent.push(batch);
      }
    }
  }

  /**
   * Prepares a transaction's remaining batches to be resent, after the broker rejected the batch
   * `dropped`.
   *
   * If `dropped` was split into smaller batches, they reuse its sequence numbers, and the
   * transaction continues.
   *
   * Otherwise, `dropped` leaves a gap in the sequence numbers, so the producer id is discarded. A
   * transaction cannot switch to a new producer id, so the remaining batches will fail.
   */
  private continueInTransaction(dropped: ProducerBatch, wasSplit: boolean): void {
    if (wasSplit) this.sequencer.rewindTo(dropped);
    else this.sequencer.startNewProducer();
    for (const batch of this.sent) this.startAgain(batch);
  }

  /** Resets a batch so that it is sent again, unless the batch has been permanently rejected. */
  private startAgain(batch: ProducerBatch): void {
    if (!batch.isRefused) batch.startAgain();
  }

  private newBackoff(): JitteredBackoff {
    return new JitteredBackoff(this.options.retry, this.options.cluster.options.platform.random);
  }
}

function outcomeUnknown(cause: Error): FlotillaOutcomeUnknown {
  return new FlotillaOutcomeUnknown(
    `These records may or may not have been written; read the end of the partition before you send them again. ${cause.message}`,
    { cause },
  );
}
