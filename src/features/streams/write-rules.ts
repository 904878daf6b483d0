/**
 * Decides whether a write to a stream is accepted, and when a stream expires. The rules come from
 * the Durable Streams Protocol. They are pure functions of the stream's state (`StreamRow`).
 */
import type { PartitionId } from '../../model/topic-partition.ts';
import { invalid, mediaTypeOf, notFound } from './client-input-validation.ts';
import type { StreamChange } from '../../record/stream-record.ts';
import {
  DEFAULT_CONTENT_TYPE,
  describeStream,
  positionAt,
  type StreamRow,
} from './stream-state-transitions.ts';
import {
  StreamError,
  type StreamFailure,
  type StreamInfo,
  type StreamProducer,
} from './durable-streams-interface.ts';
import { charsetOf, isText } from './text.ts';

export interface WriteCommand {
  readonly name: string;
  readonly change: StreamChange;
  readonly data: Uint8Array;
  readonly ifPosition?: string | undefined;
}

export interface WriteOutcome {
  /**
   * True if a record was written. A request can succeed without one, for example if it is a
   * duplicate.
   */
  readonly isWritten: boolean;
  /** The state of the stream after the request, or undefined if the stream does not exist. */
  readonly stream: StreamInfo | undefined;
  readonly producer: { readonly epoch: number; readonly seq: number } | undefined;
}

/**
 * A write command for a stream. Only the broker that leads the partition in `leaderEpoch` may
 * execute it.
 */
export interface WriteRequest extends PartitionId {
  readonly leaderEpoch: number;
  readonly command: WriteCommand;
}

export type WriteResponse =
  | WriteOutcome
  | { readonly failure: StreamFailure; readonly message: string };

export interface WriteConditions {
  readonly nowMs: number;
  /** False if the in-memory table of streams has no capacity for another stream. */
  readonly canAddStream: boolean;
  /** False if the table, or this stream's share of it, has no capacity for another producer. */
  readonly canAddProducer: boolean;
  /** Says why the brokers have no memory for another stream, or for the growth of one. */
  readonly memoryRefusal: (isGrowth: boolean) => string | undefined;
  /** The last accepted request of the command's producer. */
  readonly lastRequest: StreamProducer | undefined;
  /** The topic's `retention.ms`, or -1 for no limit. */
  readonly retentionMs: number;
}

/**
 * Returns true if the command must write a record to the log, and false if it succeeds without a
 * write. Throws a StreamError if the command is rejected. `row` is the stream's state. The caller
 * passes undefined if the stream does not exist or has expired.
 */
export function needsRecord(
  row: StreamRow | undefined,
  command: WriteCommand,
  conditions: WriteConditions,
): boolean {
  const { op } = command.change;
  if (op === 'create') return decideCreate(row, command.change, conditions);
  if (op === 'touch') return row !== undefined && isTouchDue(row, conditions.nowMs);
  if (op === 'expire' || op === 'trim') return false;
  if (row === undefined) throw notFound();
  if (op === 'delete') return true;
  return row.closed === '' ? decideAppend(row, command, conditions) : decideClosed(row, command);
}

function decideCreate(
  row: StreamRow | undefined,
  change: StreamChange,
  conditions: WriteConditions,
): boolean {
  if (row === undefined) {
    checkExpiry(change, conditions);
    const refusal = conditions.memoryRefusal(false);
    if (refusal === undefined && conditions.canAddStream) return true;
    throw new StreamError(
      { reason: 'too-many-streams' },
      refusal ??
        'The cluster has reached its limit of streams; delete streams, or raise streams.max.',
    );
  }
  const isSame =
    hasContentType(row, change) &&
    row.ttlSeconds === change.ttlSeconds &&
    row.expiresAtMs === change.expiresAtMs &&
    (row.closed !== '') === (change.close === true);
  if (isSame) return false;
  throw new StreamError(
    { reason: 'already-exists' },
    'The stream already exists with a different content type, expiry or closed state.',
  );
}

function checkExpiry(change: StreamChange, { nowMs, retentionMs }: WriteConditions): void {
  const { ttlSeconds = 0, expiresAtMs = nowMs + ttlSeconds * 1000 } = change;
  if (retentionMs < 0 || expiresAtMs <= nowMs + retentionMs) return;
  throw new StreamError(
    { reason: 'invalid', limit: 'retention' },
    `The stream cannot be kept that long, because retention.ms of the streams topic ends every stream ${retentionMs / 1000} seconds after its creation. Ask for an earlier expiry, or raise retention.ms.`,
  );
}

function decideAppend(row: StreamRow, command: WriteCommand, conditions: WriteConditions): boolean {
  const { change, data } = command;
  if (data.length > 0 && !(hasContentType(row, change) && hasCharset(row, command))) {
    const message = `The content type of the stream is ${row.contentType}.`;
    throw new StreamError({ reason: 'content-type-mismatch' }, message);
  }
  // Check for a duplicate first, because a retried request would fail the position and Stream-Seq
  // checks below.
  if (change.producer !== undefined && isDuplicate(change.producer, conditions)) return false;
  checkPosition(row, command);
  if (change.streamSeq !== undefined && change.streamSeq <= row.streamSeq) {
    const message = `Stream-Seq must sort after the previous value, which is "${row.streamSeq}".`;
    throw new StreamError({ reason: 'stream-seq-conflict' }, message);
  }
  return true;
}

/** A closed stream accepts only a repetition of the request that closed it. */
function decideClosed(row: StreamRow, command: WriteCommand): false {
  const { producer } = command.change;
  if (producer === undefined && command.data.length === 0) {
    checkPosition(row, command);
    return false;
  }
  if (producer !== undefined && row.closed === 'by-producer') {
    const { id, epoch, seq } = row.producers.at(-1)!;
    if (producer.id === id && producer.epoch === epoch && producer.seq === seq) return false;
  }
  const position = positionAt(row, row.endOffset);
  throw new StreamError({ reason: 'closed', position }, 'The stream is closed.');
}

function isDuplicate(
  { epoch, seq }: StreamProducer,
  { canAddProducer, memoryRefusal, lastRequest: last }: WriteConditions,
): boolean {
  const refusal = last === undefined ? memoryRefusal(true) : undefined;
  if (refusal !== undefined || (last === undefined && !canAddProducer)) {
    throw new StreamError(
      { reason: 'too-many-streams', limit: 'producers' },
      refusal ??
        'The brokers have no memory for another producer of this stream; reuse a producer ID, or raise streams.max.',
    );
  }
  if (last !== undefined && epoch < last.epoch) {
    const message = `The producer has been fenced by epoch ${last.epoch}.`;
    throw new StreamError({ reason: 'stale-epoch', epoch: last.epoch }, message);
  }
  if (last !== undefined && epoch > last.epoch) {
    if (seq === 0) return false;
    throw invalid('A new producer epoch must start at sequence number 0.');
  }
  const expectedSeq = last === undefined ? 0 : last.seq + 1;
  if (seq <= expectedSeq) return seq < expectedSeq;
  throw new StreamError(
    { reason: 'sequence-gap', expectedSeq, receivedSeq: seq },
    `The producer sent sequence number ${seq}, but the next one is ${expectedSeq}.`,
  );
}

function checkPosition(row: StreamRow, { ifPosition }: WriteCommand): void {
  if (ifPosition === undefined) return;
  const position = positionAt(row, row.endOffset);
  if (ifPosition === position) return;
  const message = `The stream does not end at the expected offset; it ends at ${position}.`;
  throw new StreamError({ reason: 'position-mismatch', position }, message);
}

function hasContentType(row: StreamRow, { contentType }: StreamChange): boolean {
  return mediaTypeOf(row.contentType) === mediaTypeOf(contentType ?? DEFAULT_CONTENT_TYPE);
}

/** False if the append declares a charset in which its bytes mean something else. */
function hasCharset(row: StreamRow, { change, data }: WriteCommand): boolean {
  const charset = isText(row.contentType) ? charsetOf(change.contentType ?? '') : undefined;
  if (charset === undefined || charset === (charsetOf(row.contentType) ?? 'utf-8')) return true;
  return data.every((byte) => byte < 0x80);
}

/** `row` and `last` are the states of the stream and of the producer after the request. */
export function outcomeOf(
  name: string,
  row: StreamRow | undefined,
  isWritten: boolean,
  last: StreamProducer | undefined,
): WriteOutcome {
  const producer = last && { epoch: last.epoch, seq: last.seq };
  return { isWritten, stream: row && describeStream(name, row), producer };
}

/**
 * True if a read should write a `touch` record, which restarts the stream's TTL. That is the case
 * once a tenth of the TTL has passed since the stream's last record.
 */
export function isTouchDue({ ttlSeconds, usedMs }: StreamRow, nowMs: number): boolean {
  return ttlSeconds !== undefined && nowMs - usedMs >= ttlSeconds * 100;
}

export interface ExpiryClock {
  /** The topic's `retention.ms`, or -1 for no limit. */
  readonly retentionMs: number;
  readonly ageOf: (dateMs: number) => number;
}

export function isExpired(row: StreamRow, { retentionMs, ageOf }: ExpiryClock): boolean {
  const { createdMs, usedMs, ttlSeconds, expiresAtMs } = row;
  return (
    // A stream expires after 110% of its TTL. A read restarts the TTL, but `usedMs` is updated at
    // most once per 10% of the TTL (see `isTouchDue`). With a TTL of 100 s, the last read can
    // therefore be up to 10 s later than `usedMs`.
    (ttlSeconds !== undefined && ageOf(usedMs) >= ttlSeconds * 1100) ||
    (expiresAtMs !== undefined && ageOf(createdMs) >= expiresAtMs - createdMs) ||
    (retentionMs >= 0 && ageOf(createdMs) >= retentionMs)
  );
}
