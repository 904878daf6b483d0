/**
 * Writes Raft messages into a peer frame (peer.proto). Entries and their acknowledgments are sent
 * for every batch, so they are encoded by hand. The generated code encodes the other messages.
 */
import type { LogEntry } from '../../model/log-entry.ts';
import type { Position } from '../../model/log-position.ts';
import type { BackwardWriter } from '../../protocol/backward-writer.ts';
import { flotilla } from '../../protocol/generated/peer.js';
import type { AppendEntriesRequest, Message } from '../../raft/messages.ts';
import type { RaftItem } from './peer-item.ts';
import { TAGS } from './raft-protobuf-tags.ts';
import { bytesOfUuid, encodeGroupMessage } from './raft-message-codec.ts';

const { GroupMessage } = flotilla.peer.v1;

/** The numeric values of the `EntryKind` enum in peer.proto. */
const KINDS = { batch: 0, 'term-start': 1, configuration: 2, gap: 3 } as const;

/**
 * A Raft message that is ready for `writeMessages`. It is either a message object, which this
 * file's handwritten encoder will encode, or bytes that the generated protobuf code has already
 * encoded.
 */
export type WrittenMessage = RaftItem | Uint8Array;

/**
 * Prepares a Raft message for `writeMessages`. The message itself goes into the frame's header. Its
 * bulk data, such as record batches, is added to `payloads`, which are sent after the header.
 */
export function prepareMessage(item: RaftItem, payloads: Uint8Array[]): WrittenMessage {
  const { id, message, generation = 0 } = item;
  if (!isWrittenByHand(message)) {
    const wire = encodeGroupMessage(id, message, payloads);
    return GroupMessage.encode({ ...wire, generation }).finish();
  }
  if (message.kind === 'append-entries') {
    for (const entry of message.entries) if (entry.kind === 'batch') payloads.push(entry.bytes);
  }
  return item;
}

function isWrittenByHand(message: Message): boolean {
  if (message.kind === 'append-entries') {
    for (const { kind } of message.entries) if (kind === 'configuration') return false;
    return true;
  }
  if (message.kind !== 'append-entries-response') return false;
  return message.result.kind === 'success' && message.lacksRoom === undefined;
}

export function writeMessages(writer: BackwardWriter, messages: readonly WrittenMessage[]): void {
  for (let at = messages.length - 1; at >= 0; at -= 1) {
    const message = messages[at]!;
    const end = writer.length;
    if (message instanceof Uint8Array) writer.raw(message);
    else writeItem(writer, message);
    writer.message(TAGS.frame.messages, end);
  }
}

function writeItem(writer: BackwardWriter, { id, message, generation = 0 }: RaftItem): void {
  writer.uint(TAGS.group.generation, generation);
  const end = writer.length;
  if (message.kind === 'append-entries') {
    writeRequest(writer, message);
    writer.message(TAGS.group.appendEntries, end);
  } else if (message.kind === 'append-entries-response' && message.result.kind === 'success') {
    writePosition(writer, TAGS.response.matchIndex, message.result.matchIndex);
    writer.uint(TAGS.response.readContext, message.readContext);
    writer.uint(TAGS.response.term, message.term);
    writer.message(TAGS.group.appendEntriesResponse, end);
  }
  writer.uint(TAGS.group.partition, id.partition);
  writer.bytes(TAGS.group.topicId, bytesOfUuid(id.topicId));
}

function writeRequest(writer: BackwardWriter, request: AppendEntriesRequest): void {
  const { entries } = request;
  writer.uint(TAGS.request.deletedBefore, request.deletedBefore ?? 0);
  writer.uint(TAGS.request.readContext, request.readContext);
  writePosition(writer, TAGS.request.leaderCommit, request.leaderCommit);
  for (let at = entries.length - 1; at >= 0; at -= 1) writeEntry(writer, entries[at]!);
  writer.uint(TAGS.request.prevLogTerm, request.prevLogTerm);
  writePosition(writer, TAGS.request.prevLogIndex, request.prevLogIndex);
  writer.uint(TAGS.request.term, request.term);
}

function writeEntry(writer: BackwardWriter, entry: LogEntry): void {
  const end = writer.length;
  if (entry.kind === 'batch') {
    writer.uint(TAGS.entry.writtenMs, entry.writtenMs ?? 0);
    writer.uint(TAGS.entry.size, entry.bytes.length);
  }
  writer.uint(TAGS.entry.term, entry.term);
  writePosition(writer, TAGS.entry.end, entry.end);
  writer.uint(TAGS.entry.kind, KINDS[entry.kind]);
  writer.message(TAGS.request.entries, end);
}

function writePosition(writer: BackwardWriter, field: number, position: Position): void {
  const end = writer.length;
  writer.uint(TAGS.position.ordinal, position.ordinal);
  writer.uint(TAGS.position.nextOffset, position.nextOffset);
  writer.message(field, end);
}
