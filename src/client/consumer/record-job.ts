/** An unfinished record in memory, and the queue of its key. */
import type { Bytes } from '../types/bytes.ts';
import type { KafkaMessage } from '../types/consumer.ts';

/** An estimate of the memory that a decoded record takes besides its bytes. */
export const RECORD_OVERHEAD_BYTES = 500;
/** A waiting key may always have a record of this size in memory. The note limits their number. */
export const SMALL_RECORD_BYTES = 4096;
/** A call accepts only so many arguments. */
const CHUNK_BYTES = 8192;

/** A key as text, with one character per byte. A record without a key has its offset instead. */
export type KeyId = string | number;

export interface Job {
  readonly id: KeyId;
  readonly offset: number;
  readonly epoch: number;
  /** The size of the key, the value and the headers. */
  readonly bytes: number;
  message: KafkaMessage;
  /** The batch that `message` keeps in memory. Undefined for a copy. */
  batch: OpenBatch | undefined;
}

export interface OpenBatch {
  /** The decompressed size. */
  readonly bytes: number;
  /** The jobs that refer to this batch, plus one until its last record has been decoded. */
  users: number;
  readonly ended: (() => void) | undefined;
}

/** The unfinished records of one key. Only the first may be handled. */
export class KeyQueue {
  /** Undefined if the queue comes from a commit note, which has only the hash. */
  readonly id: KeyId | undefined;
  /** The queue has no records before this offset. */
  readonly start: number;
  /** Set once the commit note names the key, instead of listing its records. */
  hash: number | undefined;
  readonly jobs: Job[] = [];
  /** The memory of the jobs after the first. */
  bytes = 0;
  /** Set while the key is behind: its records from `from` to `last` are only in the log. */
  unread: { from: number; last: number } | undefined;
  /** The timestamp to report while there is no job. */
  timestampMs = 0;
  /** True from a failure or from falling behind, until the key has caught up. */
  isWaiting = false;
  /** True from a failure until a record is finished. */
  isFailing = false;
  isBackingOff = false;
  failed: { readonly offset: number; readonly failures: number } | undefined;
  hasSlot = false;

  constructor(id: KeyId | undefined, start: number) {
    this.id = id;
    this.start = start;
  }

  get firstOffset(): number {
    return this.jobs[0]?.offset ?? this.unread!.from;
  }
}

export function keyIdOf(key: Uint8Array | null, offset: number): KeyId {
  if (key === null) return offset;
  let text = '';
  for (let at = 0; at < key.length; at += CHUNK_BYTES) {
    const chunk = key.length <= CHUNK_BYTES ? key : key.subarray(at, at + CHUNK_BYTES);
    text += Reflect.apply(String.fromCharCode, undefined, chunk) as string;
  }
  return text;
}

export function keyBytesOf(id: string): Uint8Array {
  return Uint8Array.from(id, (character) => character.charCodeAt(0));
}

export function sizeOf({ key, value, headers }: KafkaMessage): number {
  let bytes = (key?.length ?? 0) + (value?.length ?? 0);
  for (const name in headers) {
    const header = headers[name];
    if (Array.isArray(header)) for (const one of header) bytes += name.length + (one?.length ?? 0);
    else bytes += name.length + (header?.length ?? 0);
  }
  return bytes;
}

/** The copy does not keep the message's batch in memory. */
export function copyOf(message: KafkaMessage, toBytes: (bytes: Uint8Array) => Bytes): KafkaMessage {
  // A handler may have replaced a field with anything.
  const copy = <Field>(field: Field): Field => {
    if (Array.isArray(field)) return field.map(copy) as Field;
    return field instanceof Uint8Array ? (toBytes(new Uint8Array(field)) as Field) : field;
  };
  const headers = Object.entries(message.headers ?? {}).map(([name, one]) => [name, copy(one)]);
  const { key, value } = message;
  return { ...message, key: copy(key), value: copy(value), headers: Object.fromEntries(headers) };
}
