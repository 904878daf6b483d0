import { setTimeout as sleep } from 'node:timers/promises';
import type { TopicPartition } from '../../model/topic-partition.ts';
import { baseOffsetAt, lastOffsetDeltaAt } from '../../record/batch-header.ts';
import { iterateRecords } from '../../record/iterate-records.ts';
import { mayReadAgain } from '../connect/retry-rules.ts';
import type { Route } from './target.ts';

export interface TailHandlers {
  arrived(value: Uint8Array): void;
  /**
   * Called after every fetch, so that the benchmark can check for produced records that are taking
   * too long to arrive.
   */
  idle(): void;
  /** Called at most once, when reading fails. No records arrive afterwards. */
  failed(error: unknown): void;
}

const FETCH_BYTES_MAX = 1024 * 1024;
const FETCH_WAIT_MS = 250;
const RETRY_MS = 20;

/** Reads one partition from its current end with consecutive long polls. */
export class TailReader {
  private readonly route: Route;
  private readonly tp: TopicPartition;
  private readonly handlers: TailHandlers;
  private offset = 0;
  private isStopped = false;

  constructor(route: Route, topic: string, handlers: TailHandlers) {
    this.route = route;
    this.tp = { topic, partition: route.partition };
    this.handlers = handlers;
  }

  /**
   * Resolves once the start offset is known. Every record produced after that will be delivered.
   */
  async start(): Promise<void> {
    const end = await this.route.connection.listOffsets({ ...this.tp, at: { kind: 'latest' } });
    this.offset = end.offset ?? 0;
    void this.read();
  }

  /** Does not wait for the current fetch, which a quota or a frozen broker can hold. */
  stop(): void {
    this.isStopped = true;
  }

  private async read(): Promise<void> {
    while (!this.isStopped) {
      try {
        await this.poll();
      } catch (error) {
        if (!mayReadAgain(error)) {
          this.handlers.failed(error);
          return;
        }
        await sleep(RETRY_MS);
      }
      this.handlers.idle();
    }
  }

  private async poll(): Promise<void> {
    const { batches } = await this.route.connection.fetch({
      ...this.tp,
      offset: this.offset,
      bytesMin: 1,
      bytesMax: FETCH_BYTES_MAX,
      waitMsMax: FETCH_WAIT_MS,
    });
    for (const batch of batches) {
      for (const record of iterateRecords(batch)) {
        // The first batch may begin before the wanted offset.
        if (record.offset < this.offset) continue;
        if (record.value !== null) this.handlers.arrived(record.value);
      }
      // Take the next offset from the batch header, because the broker may send an empty batch in
      // place of transaction markers and aborted records.
      this.offset = baseOffsetAt(batch) + lastOffsetDeltaAt(batch) + 1;
    }
  }
}
