import type { TopicPartition } from '../../model/topic-partition.ts';

/** One call of the application's handler, for one record or for a batch that starts with it. */
export class HandlerCall {
  readonly topic: string;
  readonly partition: number;
  /** Undefined for a call of `startAt`. */
  readonly offset: string | undefined;
  /** When `SlowCallMonitor` first saw this call. Infinity once it has been logged. */
  seenMs: number | undefined;
  /** Created lazily, because that costs more than the rest of a call, and few handlers need it. */
  private aborter: AbortController | undefined;
  private isWatched = false;

  constructor({ topic, partition }: TopicPartition, offset: string | undefined) {
    this.topic = topic;
    this.partition = partition;
    this.offset = offset;
  }

  get signal(): AbortSignal {
    this.isWatched = true;
    return (this.aborter ??= new AbortController()).signal;
  }

  get isAborted(): boolean {
    return this.aborter?.signal.aborted === true;
  }

  /** A handler that has looked at its aborted signal may have returned without doing its work. */
  throwIfCutShort(): void {
    if (this.isWatched && this.isAborted) throw this.aborter!.signal.reason;
  }

  /** Tells the handler that its result will be ignored. */
  abort(reason: Error): void {
    (this.aborter ??= new AbortController()).abort(reason);
  }
}
