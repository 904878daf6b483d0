import type { Instant } from '../../model/time.ts';
import type { Duration } from '../../model/duration.ts';
import type { Bytes, BytesLike, GivenNumber } from './bytes.ts';
import type { KafkaMessage } from './consumer.ts';

export interface ReadOptions {
  /**
   * Where to start: `'beginning'`, `'now'`, a duration such as `'24h'`, a time (a date, or
   * seconds or ms since 1970), or offsets by partition such as `{ 0: '17' }`. Partitions without an offset start at the beginning.
   * @default 'beginning'
   */
  since?: ReadSince;
  /**
   * `'now'` ends the loop after every acknowledged record. A time in the past keeps only the
   * timestamps from `since` up to it. Without it, the loop waits for new records.
   */
  until?: 'now' | (string & NonNullable<unknown>) | Instant | number;
  /**
   * `'continue'` skips deleted records, and `'fail'` throws `OFFSET_OUT_OF_RANGE`. By default, only
   * a read with `until` or from a deleted offset throws.
   */
  gapPolicy?: 'continue' | 'fail';
  /** Only records with this key. */
  key?: BytesLike;
  /** Only records whose key starts with this prefix. */
  keyPrefix?: BytesLike;
  /** Only this partition. */
  partition?: number;
  /** Aborting it makes the loop throw the signal's reason. */
  signal?: AbortSignal;
}

/**
 * Where reading starts. The type accepts any string, so that an application can pass a duration or
 * a time that is only known at runtime. An invalid string is rejected at runtime.
 */
export type ReadSince =
  | 'beginning'
  | 'now'
  | (string & NonNullable<unknown>)
  | Instant
  | Duration
  | number
  | Readonly<Record<number, GivenNumber>>;

/** A record from `kafka.read()`. */
export interface ReadRecord extends KafkaMessage {
  readonly topic: string;
  readonly partition: number;
}

/**
 * The result of `kafka.read()`, for use in a `for await` loop. Leaving the loop with `break` closes
 * the connection and stops all background work.
 */
export type RecordLoop = AsyncIterableIterator<ReadRecord> & AsyncDisposable & ReadStart;

export interface ReadStart {
  /**
   * Resolves once the start is fixed, so that the loop gets every record that is sent afterward. Using
   * it starts the read, even if the loop has not begun. Rejects if the read fails or ends first.
   */
  readonly ready: Promise<void>;
}

export interface TableOptions {
  /** Only keys that start with this prefix. */
  keyPrefix?: BytesLike;
  /** Aborting it closes the table. */
  signal?: AbortSignal;
}

/**
 * The latest value of each key of a topic, as a Map that stays up to date. It keeps a copy of every
 * key and value in memory. If a key occurs in several partitions, the newest timestamp wins.
 * Records without a key are ignored. Reading it throws until `ready` has resolved.
 */
export interface Table<Value = Bytes>
  extends Iterable<[key: string, value: Value]>, AsyncDisposable {
  readonly topic: string;
  /**
   * Resolves when all records that were acknowledged before the start are loaded. Rejects if the
   * table fails or is closed before that.
   */
  readonly ready: Promise<void>;
  /**
   * Resolves when the table is closed. Rejects if it fails, for example because its topic was
   * deleted. Reading from the table then throws the same error.
   */
  readonly closed: Promise<void>;
  readonly size: number;
  get(key: BytesLike): Value | undefined;
  has(key: BytesLike): boolean;
  keys(): MapIterator<string>;
  values(): MapIterator<Value>;
  entries(): MapIterator<[key: string, value: Value]>;
  /**
   * Yields every change from now on, and every key when the table has loaded. A slow reader gets only the newest value of a key, not the
   * intermediate ones. The iteration ends when the table is closed. If the table fails, the
   * iteration throws that error.
   */
  changes(): AsyncIterableIterator<TableChange<Value>>;
  /**
   * Resolves when the table has every record that was acknowledged before this call.
   */
  sync(): Promise<void>;
  /** Closes the connection. The loaded data stays readable. */
  close(): Promise<void>;
}

export interface TableChange<Value = Bytes> {
  readonly key: string;
  /** The key's new value, or undefined if the key was deleted. */
  readonly value: Value | undefined;
}
