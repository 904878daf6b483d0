/**
 * Applies a topic's codec and schema. Both may be asynchronous. If neither is, no promise is
 * created, because that would cost about as much as parsing a small record.
 */
import { isFinal, reasonOf } from '../consumer/handler-failure-policy.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import { checkBoolean } from '../options/topic.ts';
import type { ClientPlatform } from '../platform-interface.ts';
import { encodeText } from '../producer/encode-message.ts';
import { keyText } from '../topic-reader/key-text.ts';
import type { Bytes, BytesLike } from '../types/bytes.ts';
import type { KafkaMessage } from '../types/consumer.ts';
import { FlotillaInvalidRecord, InvalidValue, temporaryError } from './errors.ts';
import { jsonCodec } from './json-codec.ts';
import type {
  SchemaResult,
  StandardSchema,
  TopicCodec,
  TopicOptions,
  TopicRecord,
} from './types.ts';

export type MaybePromise<T> = T | Promise<T>;

/** `instanceof` would miss a promise from another realm, such as Jest's. */
export function isPromise<T>(value: MaybePromise<T>): value is Promise<T> {
  return typeof (value as Partial<Promise<T>> | null | undefined)?.then === 'function';
}

export function andThen<T, Next>(
  value: MaybePromise<T>,
  next: (value: T) => MaybePromise<Next>,
): MaybePromise<Next> {
  return isPromise(value) ? value.then(next) : next(value);
}

export function copyIfBytes<T>(value: T): T | Uint8Array {
  return ArrayBuffer.isView(value) ? new Uint8Array(encodeText(value as Uint8Array & T)) : value;
}

export class ValueFormat<Value> {
  readonly topic: string;
  private readonly schema: StandardSchema['~standard'] | undefined;
  private readonly codec: TopicCodec;
  private readonly hasTombstones: boolean;
  private readonly toBytes: ClientPlatform['toBytes'];

  constructor(topic: string, options: TopicOptions, { toBytes }: ClientPlatform) {
    this.topic = topic;
    this.schema = options.schema?.['~standard'];
    this.codec = options.codec ?? jsonCodec;
    this.hasTombstones = checkBoolean('tombstones', options.tombstones) ?? false;
    this.toBytes = toBytes;
    if (options.schema != null && typeof this.schema?.validate !== 'function') {
      throw new KafkaJSNonRetriableError(
        'schema must be a Standard Schema, such as a schema of zod or valibot.',
      );
    }
    if (typeof this.codec.encode !== 'function' || typeof this.codec.decode !== 'function') {
      throw new KafkaJSNonRetriableError('codec must have the functions encode and decode.');
    }
  }

  /**
   * Encodes the schema's input, because a reader passes the bytes through the schema again. The
   * schema validates the decoded bytes instead of `value`, so it rejects what a reader would reject,
   * such as a Date that JSON has turned into a string.
   */
  encode(value: unknown, hasKey: boolean): MaybePromise<BytesLike | null> {
    const fail = (error: unknown): never => this.fail(error);
    try {
      if (value === undefined) throw new InvalidValue('The message has no value.');
      if (value === null) {
        if (this.hasTombstones && !hasKey) throw new InvalidValue('A tombstone needs a key.');
        return this.tombstone();
      }
      const encoded = afterCall(this.codec.encode(value), this.verify);
      return isPromise(encoded) ? encoded.then(undefined, fail) : encoded;
    } catch (error) {
      return fail(error);
    }
  }

  /** Throws or rejects with FlotillaInvalidRecord, or with a retriable KafkaJSError. */
  decode(partition: number, message: KafkaMessage): MaybePromise<TopicRecord<Value>> {
    try {
      const value = message.value === null ? this.tombstone() : this.parse(message.value);
      if (!isPromise(value)) return this.recordOf(partition, message, value);
      return value.then(
        (resolved) => this.recordOf(partition, message, resolved),
        (error: unknown) => this.fail(error, partition, message.offset),
      );
    } catch (error) {
      return this.fail(error, partition, message.offset);
    }
  }

  private readonly verify = (encoded: BytesLike): MaybePromise<BytesLike> => {
    if (typeof encoded !== 'string' && !ArrayBuffer.isView(encoded)) {
      throw new InvalidValue('The codec must encode it as a string or as bytes.');
    }
    // The codec may reuse its buffer for the next value, before the producer has this one.
    const copy = copyIfBytes(encoded);
    if (this.schema === undefined) return copy;
    const bytes = encodeText(copy);
    return andThen(this.parse(this.toBytes(bytes)), () => bytes);
  };

  private parse(bytes: Bytes): MaybePromise<unknown> {
    return afterCall(this.codec.decode(bytes), this.validate);
  }

  private readonly validate = (decoded: unknown): MaybePromise<unknown> =>
    this.schema ? afterCall(this.schema.validate(decoded), outputOf) : present(decoded);

  private tombstone(): null {
    if (this.hasTombstones) return null;
    throw new InvalidValue('A null value is a tombstone; set tombstones: true to allow it.');
  }

  private recordOf(partition: number, message: KafkaMessage, value: unknown): TopicRecord<Value> {
    const { offset, headers, timestamp } = message;
    const key = message.key && textOf(message.key);
    return { topic: this.topic, partition, offset, key, value: value as Value, headers, timestamp };
  }

  private fail(error: unknown, partition?: number, offset?: string): never {
    const { topic } = this;
    if ((error as { retriable?: unknown } | null | undefined)?.retriable === true) {
      const cause = error instanceof Rejection ? error.cause : error;
      throw temporaryError(reasonOf(cause), { topic, partition, offset, cause });
    }
    const detail = error instanceof InvalidValue ? { field: error.field } : { cause: error };
    throw new FlotillaInvalidRecord(reasonOf(error), { topic, partition, offset, ...detail });
  }
}

class Rejection extends Error {
  readonly retriable = true;
}

/**
 * `andThen` for the result of the application's codec or validator. An asynchronous one may depend
 * on a service, so its rejection says nothing about the value unless it has `retriable: false`. The
 * error's class does not help: an outage can cause a TypeError in `fetch`, or a SyntaxError.
 */
function afterCall<T, Next>(
  result: MaybePromise<T>,
  next: (value: T) => MaybePromise<Next>,
): MaybePromise<Next> {
  if (!isPromise(result)) return next(result);
  return result.then(next, (cause: unknown) => {
    throw isFinal(cause) ? cause : new Rejection(undefined, { cause });
  });
}

/** Equals `keyText(key)`, whose TextDecoder is several times slower than a Buffer's `toString`. */
function textOf(key: Bytes): string {
  const text = key.toString();
  return text.includes('\ufffd') ? keyText(key) : text;
}

function outputOf(result: SchemaResult<unknown>): unknown {
  if (!result.issues) return present(result.value);
  const { message = 'The schema rejected it.', path = [] } = result.issues[0] ?? {};
  // Some validators return a subclass of Array, whose `map` would call its constructor.
  const keys = Array.from(path, (step) => (typeof step === 'object' ? step.key : step));
  throw new InvalidValue(message, keys);
}

/** A reader could not tell JSON's `null` from a tombstone, so it is not a valid value. */
function present(value: unknown): unknown {
  if (value !== null && value !== undefined) return value;
  throw new InvalidValue(`It decodes to ${String(value)}, but is not a tombstone.`);
}
