/**
 * Validates and appends the stream writes of one partition during one term of its leader. At most
 * one batch is in flight. Each request is validated against the stream table (the current state of
 * every stream) and the earlier requests in the same batch.
 */
import { messageOf } from '../../base/error-message.ts';
import { BrokerError } from '../../model/errors.ts';
import { readableStart } from '../../partition/remote-log.ts';
import type { Replica } from '../../partition/replica.ts';
import type { Timer } from '../../platform/clock.ts';
import { BatchBuilder } from '../../record/batch-builder.ts';
import type { GroupCommit } from './group-commit.ts';
import { SpanPlanner } from './span-planner.ts';
import type { StreamPartition } from './stream-partition.ts';
import { encodeStreamRecord, NO_DATA, type StreamChange } from '../../record/stream-record.ts';
import { decodeRow, nextRow, type StreamRow } from './stream-state-transitions.ts';
import { StreamError, type StreamProducer } from './durable-streams-interface.ts';
import { needsRecord, outcomeOf, type WriteCommand, type WriteOutcome } from './write-rules.ts';
import { LeaderTerm } from '../../cluster/leader-term.ts';
import { requireWritable } from '../../cluster/replicas/write-checks.ts';

export const COMMIT_MS_MAX = 5000;
const QUEUED_REQUESTS_MAX = 10_000;
const QUEUED_BYTES_MAX = 64 * 1024 * 1024;
/**
 * Batches are kept this small even if the topic allows larger ones, because a reader always has to
 * fetch a whole batch.
 */
const BATCH_BYTES_MAX = 1024 * 1024;
const SWEEP_INTERVAL_MS = 1000;
/**
 * Each scan for expired streams checks this many streams. If more than a tenth of them have
 * expired, the next scan starts immediately.
 */
const SWEEP_ROWS = 200;

/** How many more streams and bytes the stream tables of all partitions may hold in total. */
export interface TableRoom {
  readonly streams: number;
  readonly bytes: number;
}

export interface StreamWriterModules {
  readonly groupCommit: GroupCommit;
  readonly room: () => TableRoom;
  /** The most memory that one stream may use in the `ProducerTable`. */
  readonly producerBytesMax: number;
  readonly bytesPerStream: number;
  readonly written: (op: StreamChange['op']) => void;
}

interface Pending {
  readonly command: WriteCommand;
  readonly bytes: number;
  readonly resolve: (outcome: WriteOutcome) => void;
  readonly reject: (error: unknown) => void;
}

/** A batch under construction. */
interface Plan {
  readonly builder: BatchBuilder;
  readonly nowMs: number;
  /**
   * The oldest offset that is still retained. A stream whose `create` record is below this offset
   * counts as deleted.
   */
  readonly startOffset: number;
  /**
   * For each stream that this batch modifies, maps the stream's name to its new state. The value is
   * undefined if the batch deletes the stream.
   */
  readonly rows: Map<string, StreamRow | undefined>;
  /** The last request of each producer in this batch, by `producerKey`. */
  readonly producers: Map<string, StreamProducer>;
  readonly ops: StreamChange['op'][];
  readonly room: { streams: number; bytes: number };
}

/**
 * Returns an upper bound on the size of a batch that contains only this command. It leaves room for
 * the `expire` record that is written first if the stream has expired.
 */
export function batchBytesOf({ name, change, data }: WriteCommand): number {
  const { contentType = '', streamSeq = '', producer } = change;
  const characters = name.length + contentType.length + streamSeq.length;
  return 512 + 6 * (characters + (producer?.id.length ?? 0)) + data.length;
}

export class StreamWriter {
  readonly replica: Replica;
  readonly term: LeaderTerm;
  private readonly partition: StreamPartition;
  private readonly modules: StreamWriterModules;
  private readonly spans: SpanPlanner;
  private readonly queue: Pending[] = [];
  private queuedBytes = 0;
  private confirmedLogStart = 0;
  /** True while a batch is scheduled or in flight. */
  private isBatchPending = false;
  private sweepTimer: Timer;
  private sweptRows: Iterator<[string, string], undefined> | undefined;

  constructor(replica: Replica, partition: StreamPartition, modules: StreamWriterModules) {
    this.replica = replica;
    this.term = new LeaderTerm(replica);
    this.partition = partition;
    this.modules = modules;
    this.spans = new SpanPlanner(partition.modules.tuning);
    this.sweepTimer = this.sweepAfter(SWEEP_INTERVAL_MS);
  }

  get isActive(): boolean {
    return this.term.isActive;
  }

  stop(): void {
    this.term.close();
    this.sweepTimer.cancel();
  }

  /**
   * Queues a write. The promise rejects with a StreamError if the request is not accepted, and with
   * a BrokerError if the write fails.
   */
  submit(command: WriteCommand): Promise<WriteOutcome> {
    return new Promise((resolve, reject) => {
      if (this.queue.length >= QUEUED_REQUESTS_MAX || this.queuedBytes >= QUEUED_BYTES_MAX) {
        // The broker that received the write retries it (retry-stream-operation.ts).
        const message = `${this.queue.length} writes to ${this.partition.name} are waiting for earlier ones to be committed.`;
        throw new BrokerError('THROTTLING_QUOTA_EXCEEDED', message);
      }
      const bytes = batchBytesOf(command);
      this.queuedBytes += bytes;
      this.queue.push({ command, bytes, resolve, reject });
      this.scheduleBatch();
    });
  }

  private scheduleBatch(): void {
    if (this.isBatchPending) return;
    this.isBatchPending = true;
    this.modules.groupCommit.schedule(() => this.writeBatch());
  }

  private async writeBatch(): Promise<void> {
    const { partition, replica } = this;
    let taken: readonly Pending[] | undefined;
    try {
      await partition.modules.clusterTime.ready();
      await partition.reach(replica.logEndOffset);
      // Nothing is awaited between this leadership check and the append, so a request is only ever
      // written in the leader term for which it was sent (write-forwarding.ts).
      const { batchBytesMax, minInSyncReplicas } = this.requireWritable();
      taken = this.take(Math.min(batchBytesMax, BATCH_BYTES_MAX));
      await this.write(taken, minInSyncReplicas);
    } catch (error) {
      const failure = taken === undefined ? notWritten(error) : error;
      for (const { reject } of taken ?? this.take(Infinity)) reject(failure);
    }
    this.isBatchPending = false;
    if (this.queue.length > 0) this.scheduleBatch();
  }

  private requireWritable(): { batchBytesMax: number; minInSyncReplicas: number } {
    if (!this.isActive) throw new BrokerError('NOT_LEADER_OR_FOLLOWER');
    const { settings, metadata } = this.partition.modules;
    const rules = settings.writeRules(this.partition.id.topicId);
    requireWritable(this.replica, metadata.image, rules.minInSyncReplicas);
    return rules;
  }

  /**
   * Dequeues as many requests as fit in `bytesMax`. The first request is always taken, even if it
   * is larger.
   */
  private take(bytesMax: number): readonly Pending[] {
    let [count, bytes] = [0, 0];
    for (const pending of this.queue) {
      if (count > 0 && bytes + pending.bytes > bytesMax) break;
      count += 1;
      bytes += pending.bytes;
    }
    this.queuedBytes -= bytes;
    return this.queue.splice(0, count);
  }

  private async write(requests: readonly Pending[], replicasMin: number): Promise<void> {
    const { table, modules } = this.partition;
    const plan: Plan = {
      builder: new BatchBuilder(),
      nowMs: modules.clusterTime.latestDate(),
      startOffset: this.startOffset,
      rows: new Map(),
      producers: new Map(),
      ops: [],
      room: { ...this.modules.room() },
    };
    if (plan.startOffset > table.trimmedBefore) {
      this.add(plan, undefined, commandOf('', { op: 'trim', before: plan.startOffset }));
    }
    const results = requests.map(({ command }) => this.decide(plan, command));
    // Respond only after the batch is committed or, if the batch is empty, after leadership is
    // confirmed. This applies to rejected requests too, because a rejection may depend on the
    // uncommitted batch or on stale stream state.
    if (plan.builder.count === 0) {
      await this.replica.confirmLeadership().catch((error) => Promise.reject(notWritten(error)));
    } else {
      const offsetCount = plan.builder.count;
      const bytes = plan.builder.finish();
      await this.replica.append({
        offsetCount,
        bytes,
        ifEndOffset: table.nextOffset,
        wait: { deadlineMs: modules.clock.monotonic() + COMMIT_MS_MAX, replicasMin },
      }).committed;
      this.partition.applyCommitted(bytes);
    }
    for (const op of plan.ops) this.modules.written(op);
    for (const [at, result] of results.entries()) {
      if (result instanceof StreamError) requests[at]!.reject(result);
      else requests[at]!.resolve(result);
    }
  }

  /**
   * The first offset that retention has not deleted. A stream that was created before this offset
   * no longer exists, because a stream is deleted as a whole once size-based retention deletes its
   * first records.
   */
  private get startOffset(): number {
    return Math.max(this.confirmedLogStart, this.partition.table.firstOffset);
  }

  /**
   * Advances `confirmedLogStart` to the current log start offset, but only after this broker's
   * metadata is up to date.
   *
   * Suppose that the topic is tiered and this broker does not know that yet. Records that have
   * moved to the archive would look deleted, and the broker would wrongly delete the streams that
   * they belong to.
   */
  private async confirmLogStart(): Promise<void> {
    const start = readableStart(this.replica);
    if (start <= this.confirmedLogStart) return;
    await this.partition.modules.metadataCaughtUp();
    this.confirmedLogStart = Math.min(start, readableStart(this.replica));
  }

  private decide(plan: Plan, command: WriteCommand): WriteOutcome | StreamError {
    const { name, change } = command;
    const { room, rows, nowMs } = plan;
    let row = rows.has(name) ? rows.get(name) : this.partition.table.get(name);
    if (row !== undefined && row.createOffset < plan.startOffset) row = undefined;
    if (row !== undefined && this.partition.isExpired(row)) {
      row = this.add(plan, row, commandOf(name, { op: 'expire' }));
    }
    const { table, retentionMs } = this.partition;
    const { producer } = change;
    const lastRequest =
      row &&
      producer &&
      (plan.producers.get(producerKey(row, producer)) ?? table.producerOf(row, producer.id));
    const producerBytes = row === undefined ? 0 : table.producers.bytesOf(row.createOffset);
    const conditions = {
      nowMs,
      retentionMs,
      lastRequest,
      canAddStream: room.bytes > 0 && room.streams > 0,
      canAddProducer: room.bytes > 0 && producerBytes < this.modules.producerBytesMax,
      memoryRefusal: (isGrowth: boolean) => {
        // The table does not have the rows of this batch yet.
        const bytes = rows.size * this.modules.bytesPerStream;
        return this.partition.modules.stateMemory.refusal('streams', { bytes, isGrowth });
      },
    };
    try {
      if (!needsRecord(row, command, conditions)) return outcomeOf(name, row, false, lastRequest);
    } catch (error) {
      if (error instanceof StreamError) return error;
      throw error;
    }
    if (change.op === 'create') room.streams -= 1;
    if (row && producer) plan.producers.set(producerKey(row, producer), producer);
    return outcomeOf(name, this.add(plan, row, command), true, producer);
  }

  /** Adds a record to the batch, and returns the stream's state after that record. */
  private add(
    plan: Plan,
    row: StreamRow | undefined,
    { name, change: requested, data }: WriteCommand,
  ): StreamRow | undefined {
    const { builder, nowMs: timestampMs } = plan;
    const change = { ...requested };
    // Only a `create` record stores the content type. The content type of an append request is used
    // only for validation.
    if (change.op !== 'create') change.contentType = undefined;
    if (row !== undefined && data.length > 0) Object.assign(change, this.spans.linksFor(name, row));
    const offset = this.partition.table.nextOffset + builder.count;
    const record = { name, change, data, offset, timestampMs };
    const sizeBefore = builder.sizeBytes;
    builder.append(encodeStreamRecord(record));
    this.spans.added(builder.sizeBytes - sizeBefore, data.length > 0 ? name : undefined);
    const next = nextRow(row, record);
    plan.rows.set(name, next);
    plan.ops.push(change.op);
    return next;
  }

  private sweepAfter(delayMs: number): Timer {
    return this.partition.modules.clock.setTimer(delayMs, () => void this.sweep());
  }

  /**
   * Periodically scans for expired streams and deletes them. A client request for an expired stream
   * deletes that stream immediately, without waiting for this scan.
   */
  private async sweep(): Promise<void> {
    const { table } = this.partition;
    const deletions: Promise<unknown>[] = [];
    this.sweptRows ??= table.rows.entries();
    for (let checked = 0; checked < SWEEP_ROWS && this.sweptRows !== undefined; checked += 1) {
      const { value } = this.sweptRows.next();
      if (value === undefined) this.sweptRows = undefined;
      else if (this.partition.isExpired(decodeRow(value[1]))) {
        deletions.push(this.submit(commandOf(value[0], { op: 'expire' })));
      }
    }
    const deleted = (await Promise.allSettled(deletions)).filter((one) => 'value' in one).length;
    await this.confirmLogStart().catch(() => undefined);
    if (!this.isActive) return;
    if (this.startOffset > table.trimmedBefore) this.scheduleBatch();
    this.sweepTimer = this.sweepAfter(deleted > SWEEP_ROWS / 10 ? 0 : SWEEP_INTERVAL_MS);
  }
}

function producerKey({ createOffset }: StreamRow, { id }: StreamProducer): string {
  return `${createOffset} ${id}`;
}

function commandOf(name: string, change: StreamChange): WriteCommand {
  return { name, change, data: NO_DATA };
}

/** Converts a failure before the append into an error that tells the sender that a retry is safe. */
function notWritten(error: unknown): BrokerError {
  return new BrokerError('LEADER_NOT_AVAILABLE', messageOf(error));
}
