/**
 * The protobuf field tags (peer.proto) of the Raft messages that replicate batches.
 * raft-message-encoder.ts and raft-decoder.ts use these tags to encode and decode the
 * messages without the generated code.
 */
const [VARINT, BYTES] = [0, 2];
/**
 * The protobuf tag of each field, grouped by message. A tag combines the field number and the wire
 * type.
 */
export const TAGS = {
  frame: { messages: tag(1, BYTES), sequence: tag(12, BYTES) },
  sequence: {
    number: tag(1, VARINT),
    isBulk: tag(2, VARINT),
    after: tag(3, VARINT),
    confirmsMain: tag(4, VARINT),
    confirmsBulk: tag(5, VARINT),
    isBulkMoving: tag(6, VARINT),
  },
  group: {
    topicId: tag(1, BYTES),
    partition: tag(2, VARINT),
    appendEntries: tag(5, BYTES),
    appendEntriesResponse: tag(6, BYTES),
    generation: tag(9, VARINT),
  },
  request: {
    term: tag(1, VARINT),
    prevLogIndex: tag(2, BYTES),
    prevLogTerm: tag(3, VARINT),
    entries: tag(4, BYTES),
    leaderCommit: tag(5, BYTES),
    readContext: tag(6, VARINT),
    deletedBefore: tag(7, VARINT),
  },
  entry: {
    kind: tag(1, VARINT),
    end: tag(2, BYTES),
    term: tag(3, VARINT),
    size: tag(4, VARINT),
    writtenMs: tag(6, VARINT),
  },
  response: { term: tag(1, VARINT), readContext: tag(2, VARINT), matchIndex: tag(3, BYTES) },
  position: { nextOffset: tag(1, VARINT), ordinal: tag(2, VARINT) },
} as const;

function tag(field: number, wireType: number): number {
  return (field << 3) | wireType;
}
