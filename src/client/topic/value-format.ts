/** Applies a topic's codec and schema. */
import { areSameBytes } from '../../base/bytes.ts';
import type { ClientContext } from '../client-context.ts';
import { isFinal, reasonOf } from '../consumer/handler-failure-policy.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import { checkBoolean } from '../options/topic.ts';
import { copyIfBytes, encodeText } from '../producer/encode-message.ts';
import { keyText } from '../topic-reader/key-text.ts';
import type { Bytes, BytesLike } from '../types/bytes.ts';
import type { KafkaMessage } from '../types/consumer.ts';
import { DefaultFiller, type Encoded } from './default-filler.ts';
import { DroppedFields } from './dropped-fields.ts';
import { FlotillaInvalidRecord, InvalidValue, temporaryError } from './errors.ts';
import { differences, type Field, tagOf, valueAt } from './fields.ts';
import {
  type BigInts,
  decodeJson,
  decodeJsonExactly,
  encodeJson,
  parseJson,
} from './json-codec.ts';
import { contentsOf, isReadAsBigInt, LargeIntegers } from './large-integers.ts';
import { all, andThen, isPromise, type MaybePromise, orElse } from './maybe-promise.ts';
import { addedFields, SchemaDefaults } from './schema-defaults.ts';
import type {
  ConsumedRecord,
  SchemaResult,
  StandardSchema,
  TopicCodec,
  TopicOptions,
  TopicRecord,
} from './types.ts';
import { type Validator, validatorOf } from './validator.ts';
import { independentField, type ZodNode } from './zod-internals.ts';

export type DecodedRecord<Value> = Omit<ConsumedRecord<Value>, 'signal'>;

export class ValueFormat<Value> {
  readonly topic: string;
  private readonly context: ClientContext;
  private readonly schema: unknown;
  private readonly validator: Validator | undefined;
  private readonly fieldValidators = new Map<unknown, Validator>();
  /** Undefined for JSON. */
  private readonly codec: TopicCodec | undefined;
  private readonly defaults: SchemaDefaults;
  private readonly filler: DefaultFiller;
  private readonly dropped: DroppedFields;
  private readonly hasTombstones: boolean;

  constructor(topic: string, options: TopicOptions, context: ClientContext) {
    const codec = options.codec ?? undefined;
    this.topic = topic;
    this.context = context;
    this.schema = options.schema;
    this.validator = options.schema == null ? undefined : validatorOf(options.schema);
    this.codec = codec;
    this.hasTombstones = checkBoolean('tombstones', options.tombstones) ?? false;
    if (codec !== undefined && [codec.encode, codec.decode].some((f) => typeof f !== 'function')) {
      throw new KafkaJSNonRetriableError('codec must have the functions encode and decode.');
    }
    this.defaults = new SchemaDefaults({
      validate: this.validate,
      readBack: (input) => andThen(this.readBack(input), ({ output }) => output),
    });
    this.dropped = new DroppedFields(this.validate);
    this.filler = new DefaultFiller({
      readBack: (input) => this.readBack(input),
      decode: (bytes, given) =>
        this.losslessInput(context.platform.toBytes(encodeText(bytes)), given),
    });
  }

  get hasSchema(): boolean {
    return this.validator !== undefined;
  }

  /**
   * Encodes the schema's input with its defaults, because a reader passes the bytes through the
   * schema again.
   */
  encode(value: unknown, hasKey: boolean): MaybePromise<BytesLike | null> {
    return orElse<BytesLike | null>(() => {
      if (value === undefined) throw new InvalidValue('The message has no value.');
      if (value === null) {
        if (this.hasTombstones && !hasKey) throw new InvalidValue('A tombstone needs a key.');
        return this.tombstone();
      }
      if (this.validator === undefined) return this.bytesOf(value);
      const read = this.readBack(value);
      return andThen(read, (plain) => {
        const decode = () => afterCall(this.decodeOwn(plain.bytes), schemaInputOf);
        // The caller may have changed the value while an asynchronous schema ran.
        const given = isPromise(read) && this.codec === undefined ? decode() : value;
        const checked = this.dropped.check(given, plain.input, plain.output, decode);
        return andThen(checked, () => this.withDefaults(value, plain));
      });
    }, this.fail);
  }

  /** Throws or rejects with FlotillaInvalidRecord, or with a retriable KafkaJSError. */
  decode(partition: number, message: KafkaMessage): MaybePromise<TopicRecord<Value>>;
  decode(
    partition: number,
    message: KafkaMessage,
    attempt: number,
  ): MaybePromise<DecodedRecord<Value>>;
  decode(
    partition: number,
    message: KafkaMessage,
    attempt?: number,
  ): MaybePromise<TopicRecord<Value>> {
    try {
      const value =
        message.value === null
          ? this.tombstone()
          : afterCall(this.inputOf(message.value, attempt !== undefined), this.validateDecoded);
      if (!isPromise(value)) return this.recordOf(partition, message, value as Value, attempt);
      return value.then(
        (resolved) => this.recordOf(partition, message, resolved as Value, attempt),
        (error: unknown) => this.fail(error, partition, message.offset),
      );
    } catch (error) {
      return this.fail(error, partition, message.offset);
    }
  }

  private withDefaults(value: unknown, plain: Encoded): MaybePromise<BytesLike> {
    const { defaults, filler } = this;
    const added = addedFields(plain.input, plain.output);
    if (added.length === 0) return plain.bytes;
    const fill = (found: Field[]): MaybePromise<BytesLike> =>
      andThen(filler.fill(value, plain, found), ({ bytes, input, output }) => {
        const unstored = bytes === plain.bytes ? added : addedFields(input, output);
        const read = () => afterCall(this.decodeOwn(bytes), this.validateDecoded);
        return andThen(defaults.requireStable(unstored, read), () => bytes);
      });
    return andThen(defaults.find(plain.input, added), (found) => {
      if (this.codec || found.length < added.length) return fill(found);
      // Appending to the text saves a second encoding and validation of the whole value.
      return andThen(all(found.map(this.memberOf)), (members) => {
        if (members.includes(undefined)) return fill(found);
        const start = (plain.bytes as string).slice(0, -1);
        return `${start}${start === '{' ? '' : ','}${members.join()}}`;
      });
    });
  }

  /**
   * Returns a default as `"name":value`, if it cannot affect another field and readers get it back
   * unchanged. zod does not validate defaults, so the schema of the field may well reject it.
   */
  private readonly memberOf = ({ path, value }: Field): MaybePromise<string | undefined> => {
    const schema = path.length === 1 && independentField(this.schema as ZodNode, path[0]!);
    if (!schema || !/string|number|boolean/.test(typeof value)) return undefined;
    let validator = this.fieldValidators.get(schema);
    if (!validator)
      this.fieldValidators.set(schema, (validator = validatorOf(schema as StandardSchema)));
    const text = JSON.stringify(value);
    const input = parseJson(text);
    if (!Object.is(input, value)) return undefined;
    return afterCall(validator(input), (result) =>
      !result.issues && Object.is(result.value, value)
        ? `${JSON.stringify(path[0])}:${text}`
        : undefined,
    );
  };

  private bytesOf(value: unknown, bigInts?: BigInts): MaybePromise<BytesLike> {
    if (this.codec === undefined) return encodeJson(value, bigInts);
    return afterCall(this.codec.encode(value), (encoded) => {
      // The codec may reuse its buffer for the next value, before the producer has this one.
      if (typeof encoded === 'string' || ArrayBuffer.isView(encoded)) return copyIfBytes(encoded);
      throw new InvalidValue('The codec must encode it as a string or as bytes.');
    });
  }

  private inputOf(bytes: Bytes, mayBeRetried = false): unknown {
    if (this.codec === undefined) return decodeJson(bytes);
    // The value may be a view of these bytes, which the handler could then change for its retry.
    const { toBytes } = this.context.platform;
    return this.codec.decode(mayBeRetried ? toBytes(new Uint8Array(bytes)) : bytes);
  }

  /** Decodes what `bytesOf` has returned. JSON text needs no trip through UTF-8. */
  private decodeOwn(bytes: BytesLike): unknown {
    if (this.codec === undefined) return parseJson(bytes as string);
    return this.inputOf(this.context.platform.toBytes(encodeText(bytes)));
  }

  private losslessInput(bytes: Bytes, given: unknown): MaybePromise<unknown> {
    if (this.codec === undefined) return decodeJsonExactly(bytes.toString());
    return afterCall(this.inputOf(bytes), (input) => {
      if (differences(given, input).length === 0) return input;
      const encode = () => andThen(this.bytesOf(input), (encoded) => encodeText(encoded));
      return andThen(encode(), (first) => {
        if (areSameBytes(first, bytes)) return input;
        // Bytes that differ each time, as with encryption, show no loss.
        return andThen(encode(), (second) => (areSameBytes(first, second) ? undefined : input));
      });
    });
  }

  /**
   * The schema validates the decoded bytes instead of `value`, so it rejects what a reader would
   * reject, such as a Date that JSON has turned into a string.
   */
  private readBack(value: unknown, unquoted: readonly unknown[] = []): MaybePromise<Encoded> {
    const found: Field[] = [];
    const verify = (bytes: BytesLike, decoded: unknown): MaybePromise<Encoded> =>
      andThen(this.validateDecoded(decoded), (output) => {
        const lost = lostBigInts(found, output);
        if (lost.length === 0) return { bytes, output, input: schemaInputOf(decoded) };
        // A schema that passes a field through, as a loose one does, reads a large integer exactly.
        const bad = lost.find((one) => unquoted.length > 0 || !isReadAsBigInt(one.value as bigint));
        if (bad) throw InvalidValue.storedAsText(bad.value, bad.path);
        return this.readBack(
          value,
          lost.map((one) => one.value),
        );
      });
    return andThen(this.bytesOf(value, { found, unquoted }), (bytes) => {
      const decoded = this.decodeOwn(bytes);
      return orElse(
        () => afterCall(decoded, (input) => verify(bytes, input)),
        (error) => {
          if (this.codec || !(error instanceof InvalidValue)) throw error;
          const given = valueAt(value, error.path);
          const isText = typeof valueAt(decoded, error.path) === 'string';
          const isChanged = isText && (typeof given === 'bigint' || tagOf(given) === 'Date');
          throw isChanged ? InvalidValue.storedAsText(given, error.path, error.message) : error;
        },
      );
    });
  }

  private readonly validateDecoded = (decoded: unknown): MaybePromise<unknown> => {
    if (!(decoded instanceof LargeIntegers)) return this.validate(decoded);
    return this.validator ? decoded.validate(this.validate) : decoded.exact();
  };

  private readonly validate = (input: unknown): MaybePromise<unknown> => {
    if (this.validator === undefined) return present(input);
    const result = this.validator(input);
    if (!isPromise(result)) return this.outputOf(result, input);
    return afterCall(result, (resolved) => this.outputOf(resolved, input));
  };

  private outputOf(result: SchemaResult<unknown>, input: unknown): unknown {
    if (!result.issues) return present(result.value);
    const { message = 'The schema rejected it.', path = [] } = result.issues[0] ?? {};
    // Some validators return a subclass of Array, whose `map` would call its constructor.
    const keys = Array.from(path, (step) => (typeof step === 'object' ? step.key : step));
    const isLarge = this.codec === undefined && typeof valueAt(input, keys) === 'bigint';
    const hint = '. A number cannot hold this integer; use z.coerce.bigint()';
    throw new InvalidValue(isLarge ? message + hint : message, keys);
  }

  private tombstone(): null {
    if (this.hasTombstones) return null;
    throw new InvalidValue('A null value is a tombstone; set tombstones: true to allow it.');
  }

  private recordOf(
    partition: number,
    message: KafkaMessage,
    value: Value,
    attempt: number | undefined,
  ): TopicRecord<Value> | DecodedRecord<Value> {
    const { topic } = this;
    const { offset, headers, timestamp } = message;
    const key = message.key && textOf(message.key);
    // Adding `attempt` afterward would cost a copy, or a change of the object's shape.
    if (attempt === undefined) return { topic, partition, offset, key, value, headers, timestamp };
    // The handler may change the headers, and a retry or a dead letter needs the original ones.
    return { topic, partition, offset, key, value, headers: { ...headers }, timestamp, attempt };
  }

  private readonly fail = (error: unknown, partition?: number, offset?: string): never => {
    const { topic } = this;
    if ((error as { retriable?: unknown } | null | undefined)?.retriable === true) {
      const cause = error instanceof Rejection ? error.cause : error;
      throw temporaryError(reasonOf(cause), { topic, partition, offset, cause });
    }
    const detail = error instanceof InvalidValue ? { field: error.field } : { cause: error };
    throw new FlotillaInvalidRecord(reasonOf(error), { topic, partition, offset, ...detail });
  };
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

/** The bigints that a reader would get as another type. */
function lostBigInts(bigInts: readonly Field[], output: unknown): Field[] {
  let contents: Set<unknown> | undefined;
  return bigInts.filter(({ path, value }) => {
    const read = valueAt(output, path);
    // A number is exact if it is written with the same digits.
    if (typeof read === 'number') return Number.isSafeInteger(read) || `${read}` !== String(value);
    if (read != null) return typeof read !== 'bigint';
    // A transform has moved the field.
    contents ??= contentsOf(output);
    return contents.has(String(value)) && !contents.has(value);
  });
}

function schemaInputOf(decoded: unknown): unknown {
  return decoded instanceof LargeIntegers ? decoded.forSchema() : decoded;
}

/** Equals `keyText(key)`, whose TextDecoder is several times slower than a Buffer's `toString`. */
function textOf(key: Bytes): string {
  const text = key.toString();
  return text.includes('\ufffd') ? keyText(key) : text;
}

/** A reader could not tell JSON's `null` from a tombstone, so it is not a valid value. */
function present(value: unknown): unknown {
  if (value !== null && value !== undefined) return value;
  throw new InvalidValue(`It decodes to ${String(value)}, but is not a tombstone.`);
}
