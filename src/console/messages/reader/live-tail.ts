/**
 * Follows the newly committed records of a query. Each partition has a subscription, and the broker
 * may send more records only once the earlier ones are processed. After a lost connection, it
 * resumes where it stopped. A partition that falls far behind skips ahead to near its log end.
 */
import type { TopicPartition } from '../../../model/topic-partition.ts';
import { orAborted } from '../../../platform/timers.ts';
import { recordsCountAt } from '../../../record/batch-header.ts';
import { inTimeOrder } from './merged-reader.ts';
import { rowOf, type Row } from './read-record.ts';
import type { RecordQuery } from './record-query.ts';
import { endOf, type Source } from './broker-fetch-interface.ts';
import type { FieldColumn } from '../filter/parsed-filter-types.ts';

export interface TailOptions {
  readonly query: RecordQuery;
  readonly columns?: readonly FieldColumn[] | undefined;
  /** The start offset for each partition. */
  readonly from: ReadonlyMap<number, number>;
  /** Of the rows that arrive between two calls to `take`, only the newest this many are kept. */
  readonly rowsMax: number;
}

const CREDIT_BYTES_ALL = 16 * 1024 * 1024;
const CREDIT_BYTES_MAX = 1024 * 1024;
const CREDIT_BYTES_MIN = 64 * 1024;
const CREDIT_RECORDS = 10_000;
const BEHIND_MAX = 50_000;
const RESUME_BEFORE_END = 1000;

export class LiveTail {
  /** The next offset to process in each partition. */
  readonly reached = new Map<number, number>();
  /** The number of offsets that were never read, because the tail skipped ahead. */
  unread = 0;
  private readonly options: TailOptions;
  private readonly creditBytes: number;
  private rows: Row[] = [];

  constructor(options: TailOptions) {
    this.options = options;
    const share = Math.floor(CREDIT_BYTES_ALL / Math.max(options.from.size, 1));
    this.creditBytes = Math.min(Math.max(share, CREDIT_BYTES_MIN), CREDIT_BYTES_MAX);
  }

  /** Resolves when the signal aborts. Rejects if a partition can no longer be read. */
  async run(signal: AbortSignal): Promise<void> {
    const stop = new AbortController();
    const end = (): void => stop.abort();
    signal.addEventListener('abort', end, { once: true });
    if (signal.aborted) end();
    try {
      const { from } = this.options;
      const follows = [...from].map(([partition, at]) => this.follow(partition, at, stop.signal));
      // On abort, do not wait for calls that are blocked on an unreachable broker.
      await orAborted(Promise.all(follows), stop.signal);
    } finally {
      end();
      signal.removeEventListener('abort', end);
    }
  }

  /** Returns the rows that have arrived since the last call, oldest first. */
  take(): Row[] {
    return inTimeOrder(this.rows.splice(0));
  }

  private async follow(partition: number, from: number, signal: AbortSignal): Promise<void> {
    const { topic, use } = this.options.query.source;
    for (let next = from; !signal.aborted;) {
      // `use` reconnects and retries after a failure, and throws if it has to give up.
      const end = await use((broker) =>
        followOnce(broker, {
          topic,
          partition,
          from: next,
          signal,
          creditBytes: this.creditBytes,
          inspect: (batch, offset) => this.inspect(batch, partition, offset),
        }),
      );
      this.unread += end.next - end.reached;
      next = end.next;
      this.reached.set(partition, next);
    }
  }

  private async inspect(batch: Uint8Array, partition: number, from: number): Promise<void> {
    const { query, columns, rowsMax } = this.options;
    const { found } = await query.select(partition, batch, { start: from, end: Infinity });
    this.rows.push(...found.slice(-rowsMax).map((record) => rowOf(record, columns)));
    if (this.rows.length > rowsMax) this.rows = inTimeOrder(this.rows).slice(-rowsMax);
    this.reached.set(partition, Math.max(from, endOf(batch)));
  }
}

interface FollowOptions extends TopicPartition {
  readonly from: number;
  readonly creditBytes: number;
  readonly signal: AbortSignal;
  /** Processes the records from offset `from` on. The batch may also contain older ones. */
  readonly inspect: (batch: Uint8Array, from: number) => Promise<void>;
}

interface FollowEnd {
  /** The offset after the last one that was processed. */
  readonly reached: number;
  readonly next: number;
}

/**
 * Runs one subscription until the signal aborts, the subscription falls far behind, or the broker
 * or connection ends the subscription.
 */
function followOnce(broker: Source, options: FollowOptions): Promise<FollowEnd> {
  const { topic, partition, from, creditBytes, signal, inspect } = options;
  return new Promise((resolve, reject) => {
    let reached = from;
    let inspecting = Promise.resolve();
    const finish = (next?: number): void => {
      signal.removeEventListener('abort', stop);
      void subscription.close();
      inspecting.then(() => resolve({ reached, next: next ?? reached }), reject);
    };
    const stop = (): void => finish();
    const subscription = broker.subscribe({
      topic,
      partition,
      start: { offset: from },
      creditBytes,
      creditRecords: CREDIT_RECORDS,
      onRecords: (batches, { highWatermark, lastStableOffset: end = highWatermark }) => {
        const startsAt = reached;
        const last = batches.at(-1);
        if (last !== undefined) reached = Math.max(reached, endOf(last));
        inspecting = inspecting.then(async () => {
          let next = startsAt;
          for (const batch of batches) {
            await inspect(batch, next);
            next = Math.max(next, endOf(batch));
          }
          const bytes = batches.reduce((sum, batch) => sum + batch.length, 0);
          const records = batches.reduce((sum, batch) => sum + recordsCountAt(batch), 0);
          subscription.addCredit(bytes, records);
        });
        if (end - reached > BEHIND_MAX) finish(end - RESUME_BEFORE_END);
      },
      onEnded: (error, nextOffset) => {
        if (error.retriable) return finish(Math.max(reached, nextOffset));
        signal.removeEventListener('abort', stop);
        reject(error);
      },
    });
    signal.addEventListener('abort', stop, { once: true });
    subscription.started.then(
      ({ startOffset }) => (reached = Math.max(reached, startOffset)),
      (error: unknown) => {
        signal.removeEventListener('abort', stop);
        reject(error);
      },
    );
  });
}
