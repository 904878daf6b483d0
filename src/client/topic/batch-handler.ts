/**
 * Implements `runBatch`: passes the valid records of a partition to the handler, in groups. Offsets
 * are resolved in order, each after its record was handled or moved to another topic.
 */
import type { RunnerHost } from '../consumer/each-batch-invoker.ts';
import { isFinal } from '../consumer/handler-failure-policy.ts';
import type { PartitionWorker } from '../consumer/partition-worker.ts';
import type { AttemptedRecord } from '../consumer/retries/retry-topic-router.ts';
import type { EachBatchPayload } from '../types/consumer.ts';
import { isPromise, type MaybePromise } from './maybe-promise.ts';
import type { ConsumedRecord } from './types.ts';

export interface BatchHandlerOptions<Value> {
  readonly handler: (records: ConsumedRecord<Value>[]) => unknown;
  readonly recordsMax: number;
  readonly retriesInPlace: boolean;
  readonly decode: (record: AttemptedRecord) => MaybePromise<ConsumedRecord<Value>>;
  /** Returns the error that a record fails with if `decode` has. It may stop the consumer. */
  readonly undecodable: (error: Error) => Error;
}

interface Entry<Value> {
  /** The offset in the partition that is being read, which may belong to a retry topic. */
  readonly offset: string;
  readonly raw: AttemptedRecord;
  readonly record: ConsumedRecord<Value>;
}

/** Serves one turn of a partition. The next turn starts at the first unresolved offset. */
export class BatchHandler<Value> {
  private readonly options: BatchHandlerOptions<Value>;
  private readonly payload: EachBatchPayload;
  private readonly worker: PartitionWorker;
  private readonly host: RunnerHost;
  private entries: Entry<Value>[] = [];

  constructor(
    options: BatchHandlerOptions<Value>,
    ...[payload, worker, host]: [EachBatchPayload, PartitionWorker, RunnerHost]
  ) {
    this.options = options;
    this.payload = payload;
    this.worker = worker;
    this.host = host;
  }

  async run(): Promise<void> {
    const { options, worker } = this;
    const { tp } = worker;
    const retries = this.host.retries();
    for (const message of this.payload.batch.messages) {
      const { offset } = message;
      const delayMs = retries?.delayMs(tp, message, () => false) ?? 0;
      if (delayMs > 0) {
        if (await this.flush()) worker.pause(delayMs);
        return;
      }
      const raw = retries?.read(tp, message) ?? { ...tp, message, attempt: 1 };
      try {
        const record = options.decode(raw);
        this.entries.push({ offset, raw, record: isPromise(record) ? await record : record });
      } catch (error) {
        if (!(await this.flush())) return;
        await this.move(offset, raw, options.undecodable(error as Error));
        if (worker.isTurnOver) return;
      }
      if (this.entries.length === options.recordsMax && !(await this.flush())) return;
    }
    await this.flush();
  }

  private get mayDeliver(): boolean {
    return !this.worker.isStale && !this.host.isPaused(this.worker.tp);
  }

  /** Returns false if the turn must end. */
  private async flush(): Promise<boolean> {
    const { entries, worker } = this;
    this.entries = [];
    if (!this.mayDeliver) return false;
    if (entries.length === 0) return true;
    const failures = worker.failuresHere;
    try {
      await this.options.handler(
        entries.map(({ record }) => this.host.withFailures(record, failures)),
      );
    } catch (error) {
      if (!this.movesFailed(error)) throw error;
      if (entries.length > 1) await this.findFailing(entries);
      else await this.move(entries[0]!.offset, entries[0]!.raw, error);
      return false;
    }
    this.payload.resolveOffset(entries.at(-1)!.offset);
    await this.host.autoCommitIfDue();
    return !worker.isTurnOver;
  }

  /** Passes the records of a failed group one at a time, so that only the failing ones move. */
  private async findFailing(entries: readonly Entry<Value>[]): Promise<void> {
    // The retries of the group count for each of its records.
    const failures = this.worker.failuresHere;
    for (const { offset, raw, record } of entries) {
      if (!this.mayDeliver) return;
      try {
        await this.options.handler([this.host.withFailures(record, failures + 1)]);
        this.payload.resolveOffset(offset);
      } catch (error) {
        if (!this.movesFailed(error, failures)) throw error;
        await this.host.moveFailed(this.host.withFailures(raw, failures + 1), error);
        this.payload.resolveOffset(offset);
        // The cause may be an outage, so the remaining records get retries of their own.
        if (this.options.retriesInPlace && !isFinal(error)) return;
      }
    }
  }

  private async move(offset: string, raw: AttemptedRecord, error: unknown): Promise<void> {
    if (!this.movesFailed(error)) throw error;
    await this.host.moveFailed(this.host.withFailures(raw, this.worker.failuresHere), error);
    this.payload.resolveOffset(offset);
  }

  private movesFailed(error: unknown, failures = this.worker.failuresHere): boolean {
    return !this.worker.isRevoked && this.host.movesFailed(error, failures);
  }
}
