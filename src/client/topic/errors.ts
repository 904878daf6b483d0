import { shellOperand } from '../../base/shell-quoting.ts';
import { KafkaJSError, KafkaJSNonRetriableError } from '../errors.ts';
import type { Path } from './fields.ts';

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

export type RemedyFacts = Readonly<Record<'isConcurrent' | 'hasSchema' | 'hasStartAt', boolean>>;

/** Adds the ways to get past the record to the error that stops a group's consumer. */
export function withRemedy(
  error: FlotillaInvalidRecord,
  groupId: string,
  { isConcurrent, hasSchema, hasStartAt }: RemedyFacts,
): FlotillaInvalidRecord {
  const { topic, partition, offset, message, stack } = error;
  const seek = `-t ${topic} -p ${partition} --to ${Number(offset) + 1} --execute`;
  const first = isConcurrent
    ? 'first run the consumer without concurrency until it stops here, because earlier records may be unhandled; later ones will be repeated. Then '
    : '';
  const deploy = hasSchema ? ' If the producer has a newer schema, deploy it here too.' : '';
  const skip = hasStartAt
    ? `To skip this record, make startAt return ${Number(offset) + 1}.`
    : `To move such records to the group's dead letters, set deadLetters: true. To skip this one, ${first}stop the group and run: npx flotilla group seek ${shellOperand(groupId, seek)}`;
  error.message = `${message.replace(/\.$/, '')}.${deploy} ${skip}`;
  // Node prints the stack of an uncaught error. V8 writes its first line only when it is read.
  if (stack) error.stack = stack.replace(message, () => error.message);
  return error;
}

/** Thrown where the record's position is not known. `ValueFormat` adds it. */
export class InvalidValue extends Error {
  readonly path: Path;

  constructor(reason: string, path: Path = []) {
    super(reason);
    this.path = path;
  }

  /** For a Date or a bigint that the schema does not restore from its text. */
  static storedAsText(value: unknown, path: Path, issue?: string): InvalidValue {
    const type = typeof value === 'bigint' ? 'bigint' : 'Date';
    const reason = `A ${type} is stored as a string, so the schema must convert it back, as z.coerce.${type.toLowerCase()}() does.`;
    return new InvalidValue(issue === undefined ? reason : `${issue}. ${reason}`, path);
  }

  get field(): string | undefined {
    return this.path.length === 0 ? undefined : this.path.map(String).join('.');
  }
}
