/**
 * Implements `kafka.table('settings')`: an in-memory map with the current value of each key of a
 * topic.
 */
import type { ClientContext } from '../client-context.ts';
import { checkName } from '../admin/validate-arguments.ts';
import { asKafkaJSError } from '../consumer/consumer-context.ts';
import { type Deferred, deferred } from '../deferred.ts';
import type { Resource } from '../lifecycle.ts';
import { encodeText } from '../producer/encode-message.ts';
import type { Bytes, BytesLike } from '../types/bytes.ts';
import type { KafkaMessage } from '../types/consumer.ts';
import type { Table, TableChange, TableOptions } from '../types/topic-reader.ts';
import { keyText } from './key-text.ts';
import { LatestByKey } from './latest-by-key.ts';
import { TopicReader } from './topic-reader.ts';
import { isWanted, type WantedKeys, wantedRecords } from './read-options.ts';
import { listenForAbort } from '../../base/abort-signal-listeners.ts';
import { TABLE } from '../options/reader.ts';

/** Converts the value of a record that is not a tombstone. */
type Decode<Value> = (
  partition: number,
  message: KafkaMessage,
  signal: AbortSignal,
) => Promise<Value>;

export class TopicTable<Value = Bytes> implements Table<Value> {
  readonly topic: string;
  private readonly context: ClientContext;
  private readonly reader: TopicReader;
  private readonly found = new LatestByKey<Value>();
  private readonly readers = new Set<Changes<Value>>();
  private readonly lifetime = new AbortController();
  private readonly loaded: Deferred<void> = deferred();
  private readonly ended: Deferred<void> = deferred();
  private readonly following: Promise<void>;
  private readonly wantedKeys: WantedKeys | undefined;
  private failure: Error | undefined;

  constructor(
    context: ClientContext,
    topic: string,
    options: TableOptions = {},
    decode?: Decode<Value>,
  ) {
    checkName('topic', topic);
    this.context = context;
    this.topic = topic;
    context.checker.check(TABLE, options);
    const wanted = wantedRecords(options, context.platform.clock.now());
    this.wantedKeys = wanted.keys;
    this.reader = new TopicReader(context, topic, { ...wanted, marksNow: true });
    const resource: Resource = { stage: 'calls', stop: () => this.close() };
    context.lifecycle.add(resource);
    const unlisten = listenForAbort(options.signal, () => this.lifetime.abort());
    if (options.signal?.aborted) this.lifetime.abort();
    this.following = this.follow(decode)
      .catch((error: unknown) => this.end(error))
      .finally(() => {
        unlisten();
        context.lifecycle.delete(resource);
      });
  }

  get ready(): Promise<void> {
    return this.loaded.promise;
  }

  get closed(): Promise<void> {
    return this.ended.promise;
  }

  get size(): number {
    return this.current().size;
  }

  get(key: BytesLike): Value | undefined {
    return this.current().get(keyText(encodeText(key)));
  }

  has(key: BytesLike): boolean {
    return this.get(key) !== undefined;
  }

  keys(): IterableIterator<string> {
    return this.current().keys();
  }

  *values(): Generator<Value, undefined, undefined> {
    for (const [, value] of this.entries()) yield value;
  }

  entries(): IterableIterator<[string, Value]> {
    return this.current().entries();
  }

  [Symbol.iterator](): IterableIterator<[string, Value]> {
    return this.entries();
  }

  changes(): AsyncIterableIterator<TableChange<Value>> {
    const reader: Changes<Value> = new Changes(
      (key) => this.found.get(key),
      () => this.readers.delete(reader),
    );
    this.readers.add(reader);
    if (this.lifetime.signal.aborted) reader.end(this.failure);
    return reader;
  }

  async sync(): Promise<void> {
    const { signal } = this.lifetime;
    await this.ready;
    await this.reader.sync(signal).catch((error: unknown) => {
      throw signal.aborted ? this.whyEnded() : error;
    });
  }

  async close(): Promise<void> {
    this.lifetime.abort();
    await this.following;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** A table that has failed no longer follows its topic, so its values may be stale. */
  private current(): LatestByKey<Value> {
    if (this.failure) throw this.failure;
    return this.found;
  }

  private async follow(decode: Decode<Value> | undefined): Promise<void> {
    const { signal } = this.lifetime;
    for await (const batch of this.reader.batches(signal)) {
      if (batch === 'current') {
        this.found.loaded();
        this.loaded.resolve();
        continue;
      }
      const { partition } = batch;
      for (const message of batch.iterate()) {
        const { key, value } = message;
        if (key === null || (this.wantedKeys && !isWanted(this.wantedKeys, key))) continue;
        // Copy the value, because the message is a view that would keep its whole batch alive.
        const copy = value && this.context.platform.toBytes(new Uint8Array(value));
        const stored =
          copy && decode ? await decode(partition, { ...message, value: copy }, signal) : copy;
        this.apply(keyText(key), partition, message, (stored ?? undefined) as Value | undefined);
      }
    }
  }

  private apply(key: string, partition: number, { timestamp }: KafkaMessage, value?: Value): void {
    if (!this.found.take(key, { partition, timestampMs: Number(timestamp) }, value)) return;
    for (const reader of this.readers) reader.changed(key);
  }

  private whyEnded(): Error {
    return this.failure ?? asKafkaJSError(new Error('The table was closed.'));
  }

  /** Called after `close`, or after an error that retries cannot fix. */
  private end(error: unknown): void {
    if (!this.lifetime.signal.aborted) {
      this.failure = asKafkaJSError(error);
      this.context.logger.error('The table is no longer being updated', {
        topic: this.topic,
        error: this.failure.message,
      });
      this.lifetime.abort();
    }
    this.loaded.reject(this.whyEnded());
    for (const reader of this.readers) reader.end(this.failure);
    if (this.failure) this.ended.reject(this.failure);
    else this.ended.resolve();
  }
}

const DONE = { done: true, value: undefined } as const;

/**
 * Iterates over the keys that changed and have not been delivered yet. The backlog holds each key
 * at most once.
 */
class Changes<Value> implements AsyncIterableIterator<TableChange<Value>> {
  private readonly valueOf: (key: string) => Value | undefined;
  private readonly left: () => void;
  private readonly keys = new Set<string>();
  /**
   * The iterator over `keys`, which is kept between calls. Each delivered key is deleted from the
   * set, and a new iterator would have to skip over all the deleted entries. Creating one per key
   * would therefore take quadratic time.
   */
  private cursor = this.keys.values();
  private nextChange: Deferred<void> = deferred();
  private isOver = false;
  private failure: Error | undefined;

  constructor(valueOf: (key: string) => Value | undefined, left: () => void) {
    this.valueOf = valueOf;
    this.left = left;
  }

  changed(key: string): void {
    // Move the key to the end, so that the newest change comes last.
    this.keys.delete(key);
    this.keys.add(key);
    this.nextChange.resolve();
  }

  end(failure: Error | undefined): void {
    this.isOver = true;
    this.failure = failure;
    this.nextChange.resolve();
  }

  async next(): Promise<IteratorResult<TableChange<Value>, undefined>> {
    for (;;) {
      const key = this.nextKey();
      if (key !== undefined) {
        this.keys.delete(key);
        return { done: false, value: { key, value: this.valueOf(key) } };
      }
      if (this.isOver) {
        const { failure } = this;
        this.failure = undefined;
        if (failure) throw failure;
        return DONE;
      }
      await this.nextChange.promise;
      this.nextChange = deferred();
    }
  }

  private nextKey(): string | undefined {
    const { done, value } = this.cursor.next();
    if (done !== true || this.keys.size === 0) return value;
    // Create a new iterator, because an exhausted one never yields keys that are added later.
    this.cursor = this.keys.values();
    return this.cursor.next().value;
  }

  async return(): Promise<IteratorResult<TableChange<Value>, undefined>> {
    this.left();
    this.keys.clear();
    this.end(undefined);
    return DONE;
  }

  [Symbol.asyncIterator](): this {
    return this;
  }
}
