/**
 * Builds a record from the produce form. Invalid input causes a validation error before anything is
 * sent.
 */
import type { RecordToSend } from '../../client/core.ts';
import { partitionForKey } from '../../record/murmur2.ts';
import { JsonTokens, NotJson } from './value/json-tokens.ts';
import { jsonLines } from './value/json-pretty-printer.ts';
import { keylessPartition } from '../../record/keyless-partition.ts';

/** `same` keeps the value of the record that is being resent. */
export type ValueFormat = 'text' | 'json' | 'base64' | 'null' | 'same';

export interface MessageFields {
  /** An empty string means that the record has no key. */
  readonly key: string;
  /** Defaults to `text`. */
  readonly keyFormat?: 'text' | 'base64';
  readonly format: ValueFormat;
  readonly value: string;
  /** One `name: value` per line. */
  readonly headers: string;
}

/** A validation error for one field. */
export class FieldError extends Error {
  override readonly name = 'FieldError';
  readonly field: keyof MessageFields;

  constructor(field: keyof MessageFields, message: string) {
    super(message);
    this.field = field;
  }
}

const encoder = new TextEncoder();

/** Throws FieldError. */
export function recordFrom(fields: MessageFields): RecordToSend {
  const { format, value, headers } = fields;
  return {
    key: keyFrom(fields),
    value: valueFrom(format, value),
    headers: headers.split('\n').flatMap((line, index) => headerFrom(line, index) ?? []),
  };
}

function keyFrom({ key, keyFormat }: MessageFields): Uint8Array | string | null {
  if (key === '') return null;
  return keyFormat === 'base64' ? bytesFrom('key', key) : key;
}

function valueFrom(format: ValueFormat, value: string): Uint8Array | string | null {
  if (format === 'null') return null;
  if (format === 'base64') return bytesFrom('value', value);
  if (format === 'json' && jsonLines(value, 1000) === undefined) {
    throw new FieldError('value', `This is not JSON${errorLocation(value)}.`);
  }
  return value;
}

function bytesFrom(field: 'key' | 'value', base64: string): Uint8Array {
  try {
    return Uint8Array.fromBase64(base64);
  } catch {
    throw new FieldError(field, 'This is not Base64.');
  }
}

/**
 * Returns a suffix for the error message, such as ": see line 3", that locates the first invalid
 * JSON token. Returns an empty string if every token is valid on its own.
 */
function errorLocation(text: string): string {
  const tokens = new JsonTokens(text);
  try {
    while (tokens.next());
    return '';
  } catch (error) {
    if (!(error instanceof NotJson)) throw error;
    return `: see line ${text.slice(0, error.at).split('\n').length}`;
  }
}

function headerFrom(line: string, index: number): { key: string; value: Uint8Array } | undefined {
  if (line.trim() === '') return undefined;
  const at = line.indexOf(':');
  if (at <= 0) {
    throw new FieldError('headers', `Line ${index + 1} has no name. Write it as trace: abc`);
  }
  return { key: line.slice(0, at).trim(), value: encoder.encode(line.slice(at + 1).trim()) };
}

/**
 * Chooses a partition by hashing the key as Kafka's clients do, so that records with the same key
 * go to the same partition. A record without a key goes to a random partition with a leader.
 */
export function partitionFor(
  key: RecordToSend['key'],
  partitionCount: number,
  leaderless: readonly number[] = [],
): number {
  if (key === null || key === undefined)
    return keylessPartition(partitionCount, leaderless, Math.random());
  const bytes = typeof key === 'string' ? encoder.encode(key) : key;
  return partitionForKey(bytes, partitionCount);
}
