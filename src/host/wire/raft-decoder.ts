/**
 * A fast path that decodes the Raft entries and acknowledgments at the start of a frame, in the
 * form that raft-message-encoder.ts writes. These messages are sent for every batch, and the
 * generated Protobuf decoder is several times slower. The generated decoder takes over at the first
 * item that has any other form.
 */
import { ByteReader } from '../../base/byte-reader.ts';
import type { LogEntry } from '../../model/log-entry.ts';
import { offset, type Uuid } from '../../model/ids.ts';
import { position, type Position } from '../../model/log-position.ts';
import type { Message } from '../../raft/messages.ts';
import { raftItem, type RaftItem } from './peer-item.ts';
import { decodeTerm, takeBatch, uuidAt } from './raft-message-codec.ts';
import { TAGS } from './raft-protobuf-tags.ts';

const UUID_BYTES = 16;
const UINT32_MAX = 0xffff_ffff;
/**
 * The fast path reads varints of up to seven bytes. They hold 49 bits, which is enough for any log
 * offset.
 */
const SCALE_MAX = 2 ** 49;

/**
 * Thrown to fall back to the generated code. A single instance is reused because capturing a stack
 * trace is slow.
 */
export const NOT_FAST_PATH = new Error('an unusual item');

export interface FastPathItems {
  readonly items: RaftItem[];
  /**
   * The number of bytes that the decoded items took from the frame's header. `payloadBytes` is the
   * same count for the frame's payload.
   */
  readonly headerBytes: number;
  readonly payloadBytes: number;
}

/**
 * Decodes the items at the start of a frame, up to the first one that needs the generated decoder.
 * Throws MalformedBytes if an item is invalid.
 */
export function readFastPathItems(header: Uint8Array, payload: Uint8Array): FastPathItems {
  const [fields, payloads] = [new Fields(header), new ByteReader(payload)];
  const read = { items: [] as RaftItem[], headerBytes: 0, payloadBytes: 0 };
  try {
    if (fields.isAt(TAGS.frame.sequence)) {
      fields.skipRest(fields.enter(TAGS.frame.sequence));
      read.headerBytes = fields.position;
    }
    while (fields.isAt(TAGS.frame.messages)) {
      read.items.push(readItem(fields, payloads));
      read.headerBytes = fields.position;
      read.payloadBytes = payloads.position;
    }
  } catch (error) {
    if (error !== NOT_FAST_PATH) throw error;
  }
  return read;
}

function readItem(fields: Fields, payloads: ByteReader): RaftItem {
  const end = fields.enter(TAGS.frame.messages);
  const id = { topicId: fields.uuid(TAGS.group.topicId), partition: 0 };
  id.partition = fields.uint32(TAGS.group.partition);
  const message = fields.isAt(TAGS.group.appendEntries)
    ? readRequest(fields, payloads)
    : readResponse(fields);
  const generation = fields.uint(TAGS.group.generation);
  fields.leave(end);
  return raftItem(id, message, generation);
}

function readRequest(fields: Fields, payloads: ByteReader): Message {
  const end = fields.enter(TAGS.group.appendEntries);
  const term = decodeTerm(fields.uint32(TAGS.request.term));
  const prevLogIndex = readPosition(fields, TAGS.request.prevLogIndex);
  const prevLogTerm = decodeTerm(fields.uint32(TAGS.request.prevLogTerm));
  const entries: LogEntry[] = [];
  let prev = prevLogIndex;
  while (fields.isAt(TAGS.request.entries)) {
    const entry = readBatch(fields, prev, payloads);
    entries.push(entry);
    prev = entry.end;
  }
  const leaderCommit = readPosition(fields, TAGS.request.leaderCommit);
  const readContext = fields.uint(TAGS.request.readContext);
  const deletedBefore = fields.uint(TAGS.request.deletedBefore);
  fields.leave(end);
  const request = {
    kind: 'append-entries',
    term,
    prevLogIndex,
    prevLogTerm,
    entries,
    leaderCommit,
    readContext,
  } as const;
  return deletedBefore === 0 ? request : { ...request, deletedBefore: offset(deletedBefore) };
}

/**
 * Reads a Raft entry that holds a record batch. Raft control entries begin with a `kind` field,
 * which this function does not accept, so the generated decoder reads them.
 */
function readBatch(fields: Fields, prev: Position, payloads: ByteReader): LogEntry {
  const outer = fields.enter(TAGS.request.entries);
  const end = readPosition(fields, TAGS.entry.end);
  const term = decodeTerm(fields.uint32(TAGS.entry.term));
  const size = fields.uint32(TAGS.entry.size);
  const writtenMs = fields.uint(TAGS.entry.writtenMs) || undefined;
  fields.leave(outer);
  return takeBatch(payloads, size, { prev, end, term, writtenMs });
}

function readResponse(fields: Fields): Message {
  const end = fields.enter(TAGS.group.appendEntriesResponse);
  const term = decodeTerm(fields.uint32(TAGS.response.term));
  const readContext = fields.uint(TAGS.response.readContext);
  const matchIndex = readPosition(fields, TAGS.response.matchIndex);
  fields.leave(end);
  const result = { kind: 'success', matchIndex } as const;
  return { kind: 'append-entries-response', term, readContext, result };
}

function readPosition(fields: Fields, tag: number): Position {
  const end = fields.enter(tag);
  const nextOffset = fields.uint(TAGS.position.nextOffset);
  const ordinal = fields.uint32(TAGS.position.ordinal);
  fields.leave(end);
  return position(nextOffset, ordinal);
}

/** Reads the fields of nested messages. Each field must be in the expected order or absent. */
export class Fields {
  private readonly bytes: Uint8Array;
  private at: number;
  /** The index in `bytes` at which the current nested message ends. */
  private end: number;

  constructor(bytes: Uint8Array, at = 0) {
    this.bytes = bytes;
    this.at = at;
    this.end = bytes.length;
  }

  get position(): number {
    return this.at;
  }

  isAt(tag: number): boolean {
    return this.at < this.end && this.bytes[this.at] === tag;
  }

  /**
   * Enters a nested message. Returns the end of the enclosing message, which the caller must pass
   * to `leave`.
   */
  enter(tag: number): number {
    if (!this.isAt(tag)) throw NOT_FAST_PATH;
    this.at += 1;
    const outer = this.end;
    const size = this.varint();
    if (this.at + size > outer) throw NOT_FAST_PATH;
    this.end = this.at + size;
    return outer;
  }

  leave(outer: number): void {
    if (this.at !== this.end) throw NOT_FAST_PATH;
    this.end = outer;
  }

  /** Leaves a nested message without reading its remaining fields. */
  skipRest(outer: number): void {
    this.at = this.end;
    this.end = outer;
  }

  /** Returns 0 if the field is absent. */
  uint(tag: number): number {
    if (!this.isAt(tag)) return 0;
    this.at += 1;
    return this.varint();
  }

  uint32(tag: number): number {
    const value = this.uint(tag);
    if (value > UINT32_MAX) throw NOT_FAST_PATH;
    return value;
  }

  uuid(tag: number): Uuid {
    const outer = this.enter(tag);
    if (this.end - this.at !== UUID_BYTES) throw NOT_FAST_PATH;
    const id = uuidAt(this.bytes, this.at);
    this.at = this.end;
    this.leave(outer);
    return id;
  }

  private varint(): number {
    let value = 0;
    for (let scale = 1; scale < SCALE_MAX && this.at < this.end; scale *= 0x80) {
      const byte = this.bytes[this.at]!;
      this.at += 1;
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) return value;
    }
    throw NOT_FAST_PATH;
  }
}
