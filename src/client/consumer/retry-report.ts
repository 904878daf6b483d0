import type { RetriedRecord } from '../../api/group/requests.ts';
import type { Clock } from '../../platform/clock.ts';
import type { HandlerCall } from './handler-call.ts';

/** Twice the longest default backoff. After that, the record is done, or its call is slow. */
const FRESH_MS = 60_000;

/** The record that heartbeats report as failing, so that `group explain` can tell it from a slow one. */
export class RetryReport {
  private readonly clock: Clock;
  private record: RetriedRecord | undefined;
  private notedMs = 0;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /** The fields to add to a heartbeat. */
  get fields(): { readonly retrying?: RetriedRecord } {
    const { record } = this;
    return record && this.clock.monotonic() - this.notedMs < FRESH_MS ? { retrying: record } : {};
  }

  /** Keeps the record that has failed most often. */
  note({ topic, partition, offset }: HandlerCall, failures: number): void {
    if (offset === undefined || failures < (this.fields.retrying?.failures ?? 0)) return;
    this.record = { topic, partition, offset: Number(offset), failures };
    this.notedMs = this.clock.monotonic();
  }
}
