import { KafkaJSError, KafkaJSNonRetriableError } from '../errors.ts';

export interface InvalidRecordFacts {
  readonly topic: string;
  readonly partition?: number | undefined;
  readonly offset?: string | undefined;
  readonly field?: string | undefined;
  readonly cause?: unknown;
}

/** A typed topic cannot encode a value or decode a record, or its schema rejects the value. */
export class FlotillaInvalidRecord extends KafkaJSNonRetriableError {
  override name = 'FlotillaInvalidRecord';
  readonly topic: string;
  /** Undefined, like `offset`, if the value was about to be sent. */
  readonly partition: number | undefined;
  readonly offset: string | undefined;
  /** The first invalid field, such as `items.0.price`. Undefined if the whole value is invalid. */
  readonly field: string | undefined;

  constructor(reason: string, facts: InvalidRecordFacts) {
    const { topic, partition, offset, field, cause } = facts;
    const subject = subjectOf(facts);
    super(`Invalid ${subject}${field === undefined ? '' : `, field ${field}`}: ${reason}`, {
      cause,
    });
    this.topic = topic;
    this.partition = partition;
    this.offset = offset;
    this.field = field;
  }
}

/** The error for a codec or validator that failed without finding the value invalid. */
export function temporaryError(reason: string, facts: InvalidRecordFacts): KafkaJSError {
  const message = `The codec or schema failed on the ${subjectOf(facts)}: ${reason}`;
  const { cause, ...position } = facts;
  return Object.assign(new KafkaJSError(message, { retriable: true, cause }), position);
}

function subjectOf({ topic, partition, offset }: InvalidRecordFacts): string {
  return offset === undefined
    ? `value for ${topic}`
    : `record at offset ${offset} of ${topic}/${partition}`;
}

/** Thrown where the record's position is not known. `ValueFormat` adds it. */
export class InvalidValue extends Error {
  readonly field: string | undefined;

  constructor(reason: string, path: readonly PropertyKey[] = []) {
    super(reason);
    this.field = path.length === 0 ? undefined : path.map(String).join('.');
  }
}

/**
 * Returns the error with which a handler makes its record a dead letter. The consumers ignore
 * `retriable: false` on the client's own errors (see `isFinal`).
 */
export function deadLetterError(cause: Error): Error {
  return Object.assign(new Error(cause.message, { cause }), { retriable: false });
}
