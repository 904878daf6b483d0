/**
 * Implements `kafka.table('settings')`: an in-memory map with the current value of each key of a
 * topic. When a new token allows other keys, the table loads again on the same connection.
 */
import { newTokenOwner, type ClientContext } from '../client-context.ts';
import { checkName } from '../admin/validate-arguments.ts';
import type { ClientCluster } from '../cluster/client-cluster.ts';
import { asKafkaJSError } from '../consumer/consumer-context.ts';
import { type Deferred, deferred } from '../deferred.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import type { Resource } from '../lifecycle.ts';
import { encodeKey } from '../producer/encode-message.ts';
import { unlessAborted } from '../retry.ts';
import type { Bytes, BytesLike } from '../types/bytes.ts';
import type { KafkaMessage } from '../types/consumer.ts';
import type { Table, TableChange, TableOptions } from '../types/topic-reader.ts';
import { keyBytes, keyText } from './key-text.ts';
import { LatestByKey, SPLIT_KEY_WARNING } from './latest-by-key.ts';
import { closedError, readerCluster, TopicReader } from './topic-reader.ts';
import { isWanted, type WantedRecords, wantedRecords } from './read-options.ts';
import { includes, type VisibleKeys } from './visible-keys.ts';
import { listenForAbort } from '../../base/abort-signal-listeners.ts';
import { TABLE } from '../options/reader.ts';

/** Converts the value of a record that is not a tombstone. */
type Decode<Value> = (
  partition: number,
  message: KafkaMessage,
  signal: AbortSignal,
) => Promise<Value>;

/** One read of the topic from its start, with one set of keys. */
interface Load<Value> {
  readonly rows: LatestByKey<Value>;
  readonly reader: TopicReader;
  /** Aborted when another load replaces this one, or the table ends. */
  readonly lifetime: AbortController;
  readonly caughtUp: Deferred<void>;
}

export class TopicTable<Value = Bytes> implements Table<Value> {
  readonly topic: string;
  private readonly context: ClientContext;
  private readonly cluster: ClientCluster;
  private load: Load<Value>;
  /** Empty until the first load is complete. */
  private found = this.newRows();
  private isLoaded = false;
  private hasWarned = false;
  private readonly readers = new Set<Changes<Value>>();
  private readonly lifetime = new AbortController();
  private readonly loaded: Deferred<void> = deferred();
  private readonly ended: Deferred<void> = deferred();
  private readonly following: Promise<void>;
  private readonly wanted: WantedRecords;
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
    this.wanted = { ...wanted, marksNow: true };
    const tokenOwner = newTokenOwner(context);
    this.cluster = readerCluster({ ...context, tokenOwner });
    this.load = this.newLoad();
    listenForAbort(this.lifetime.signal, () => this.load.lifetime.abort());
    const resource: Resource = { stage: 'calls', stop: () => this.close() };
    context.lifecycle.add(resource);
    const unlisten = listenForAbort(options.signal, () => this.lifetime.abort());
    const unwatch = context.logins.onSession(tokenOwner, (session) =>
      this.load.reader.sessionChanged(session),
    );
    if (options.signal?.aborted) this.lifetime.abort();
    this.following = this.follow(decode)
      .catch((error: unknown) => this.end(error))
      .finally(() => {
        unlisten();
        unwatch();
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
    return this.current().get(keyText(encodeKey(key)));
  }

  has(key: BytesLike): boolean {
    return this.get(key) !== undefined;
  }

  keys(): MapIterator<string> {
    return this.current().keys();
  }

  *values(): Generator<Value, undefined, undefined> {
    for (const [, value] of this.entries()) yield value;
  }

  entries(): MapIterator<[string, Value]> {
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
    await this.ready;
    for (let load; load !== this.load;) {
      load = this.load;
      const { signal } = load.lifetime;
      try {
        await unlessAborted(load.caughtUp.promise, signal);
        await load.reader.sync(signal);
      } catch (error) {
        if (this.lifetime.signal.aborted) throw this.whyEnded();
        if (load === this.load) throw error;
      }
    }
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
    if (this.isLoaded) return this.found;
    throw new KafkaJSNonRetriableError(
      `The table of ${this.topic} has not loaded; await its ready.`,
    );
  }

  /** The warning omits the key, which may be personal data. */
  private newRows(): LatestByKey<Value> {
    return new LatestByKey((partitions) => {
      if (this.hasWarned) return;
      this.hasWarned = true;
      this.context.logger.warn(SPLIT_KEY_WARNING, { topic: this.topic, partitions });
    });
  }

  private newLoad(token?: string): Load<Value> {
    const rows = this.newRows();
    const reader = new TopicReader(this.context, this.topic, this.wanted, {
      cluster: this.cluster,
      token,
      table: {
        reload: (next, kept) => {
          this.keepOnly(kept);
          this.load.lifetime.abort();
          this.load = this.newLoad(next);
        },
        revoke: (error) => {
          this.keepOnly([]);
          this.load.lifetime.abort(error);
          if (!this.lifetime.signal.aborted) this.failure ??= error;
        },
        logStartsAt: (partition, offset) => {
          for (const key of this.found.deleteBefore(partition, offset)) this.changed(key);
          rows.deleteBefore(partition, offset);
        },
      },
    });
    return { rows, reader, lifetime: new AbortController(), caughtUp: deferred() };
  }

  private keepOnly(keys: VisibleKeys): void {
    for (const key of this.found.keys()) {
      if (includes(keys, { prefix: keyBytes(key), isWhole: true })) continue;
      this.found.delete(key);
      this.changed(key);
    }
  }

  /** During a reload, the rows that are still allowed stay readable until the new ones are complete. */
  private async follow(decode: Decode<Value> | undefined): Promise<void> {
    for (;;) {
      const { load } = this;
      try {
        return await this.fill(load, decode);
      } catch (error) {
        if (load !== this.load && !this.lifetime.signal.aborted) continue;
        await this.cluster.disconnect();
        throw error;
      }
    }
  }

  private async fill(load: Load<Value>, decode: Decode<Value> | undefined): Promise<void> {
    const { rows } = load;
    const { signal } = load.lifetime;
    const { keys } = this.wanted;
    for await (const batch of load.reader.batches(signal)) {
      signal?.throwIfAborted();
      if (batch === 'current') {
        this.publish(rows);
        load.caughtUp.resolve();
        continue;
      }
      const { partition } = batch;
      for (const message of batch.iterate()) {
        const { key, value, offset, timestamp } = message;
        if (key === null || (keys && !isWanted(keys, key))) continue;
        // Copy the value, because the message is a view that would keep its whole batch alive.
        const copy = value && this.context.platform.toBytes(new Uint8Array(value));
        const stored =
          copy && decode ? await decode(partition, { ...message, value: copy }, signal) : copy;
        // The key may have been forbidden while its value was decoded.
        if (signal.aborted) break;
        const text = keyText(key);
        const stamp = { partition, offset: Number(offset), timestampMs: Number(timestamp) };
        const isNewest = rows.take(text, stamp, (stored ?? undefined) as Value | undefined);
        if (isNewest && rows === this.found) this.changed(text);
      }
    }
  }

  private publish(rows: LatestByKey<Value>): void {
    const before = this.found;
    this.found = rows;
    this.isLoaded = true;
    rows.loaded();
    for (const key of [...before.keys(), ...rows.keys()]) this.changed(key);
    this.loaded.resolve();
  }

  private changed(key: string): void {
    for (const reader of this.readers) reader.changed(key);
  }

  private whyEnded(): Error {
    return this.failure ?? closedError('The table');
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
    // A waiting key keeps its place. Moving it to the end would starve a busy key, and make V8
    // rebuild the set, of which the waiting `cursor` keeps every copy.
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
