// Goal: inter-broker messages survive encoding and decoding unchanged, and corrupt frames are
// always rejected.
// Method: round-trips every kind of message. Then truncates a frame at every length, and corrupts
// each of its bytes in turn.
import { describe, expect, test, vi } from 'vitest';
import { MalformedBytes } from '../../../../src/base/byte-reader.ts';
import { ByteWriter } from '../../../../src/base/byte-writer.ts';
import { crc32c } from '../../../../src/base/crc32c.ts';
import { encodeIdleHeartbeat } from '../../../../src/host/wire/idle-heartbeat.ts';
import { decodePeerFrame, encodePeerFrame } from '../../../../src/host/wire/peer-codec.ts';
import type { PeerItem } from '../../../../src/host/wire/peer-item.ts';
import { nodeId, offset, term, uuid } from '../../../../src/model/ids.ts';
import type { Configuration, LogEntry } from '../../../../src/model/log-entry.ts';
import { afterBatch, afterMarker, position } from '../../../../src/model/log-position.ts';
import { flotilla } from '../../../../src/protocol/generated/peer.js';
import { splitFrame } from '../../../../src/protocol/peer-frame.ts';
import type { Message } from '../../../../src/raft/messages.ts';
import { BatchBuilder } from '../../../../src/record/batch-builder.ts';
import { stampBatch } from '../../../../src/record/batch-header.ts';

const GROUP = { topicId: uuid('AAAAAAAAAAAAAAAAAAAABQ'), partition: 7 };
const REPLICA = { nodeId: nodeId(2), directoryId: uuid('AAAAAAAAAAAAAAAAAAAACQ') };
const SIMPLE: Configuration = { voters: [REPLICA], learners: [] };
const JOINT: Configuration = { voters: [REPLICA], learners: [REPLICA], oldVoters: [] };
const START = position(40, 1);

function batchEntry(prev: typeof START, values: readonly string[]): LogEntry {
  const builder = new BatchBuilder();
  for (const value of values) {
    builder.append({ key: null, value: new TextEncoder().encode(value), timestampMs: 5 });
  }
  const bytes = builder.finish();
  stampBatch(bytes, prev.nextOffset, 6);
  const end = afterBatch(prev, values.length);
  // An older broker sends no write time.
  const writtenMs = values.length > 1 ? 1_800_000_000_000 : undefined;
  return { kind: 'batch', prev, end, term: term(6), bytes, writtenMs };
}

function entries(): LogEntry[] {
  const first = batchEntry(START, ['a', 'b', 'c']);
  const marker: LogEntry = {
    kind: 'term-start',
    prev: first.end,
    end: afterMarker(first.end),
    term: term(7),
  };
  const configuration: LogEntry = {
    kind: 'configuration',
    prev: marker.end,
    end: afterMarker(marker.end),
    term: term(7),
    configuration: JOINT,
  };
  const gap: LogEntry = {
    kind: 'gap',
    prev: configuration.end,
    end: position(5_000_000_000, 0),
    term: term(7),
  };
  return [first, marker, configuration, gap];
}

const MESSAGES: readonly Message[] = [
  {
    kind: 'request-vote',
    isPreVote: true,
    term: term(0),
    lastLogIndex: position(0, 0),
    lastLogTerm: term(0),
    isLeadershipTransfer: false,
  },
  { kind: 'request-vote-response', isPreVote: false, term: term(9), voteGranted: true },
  {
    kind: 'append-entries',
    term: term(7),
    prevLogIndex: START,
    prevLogTerm: term(5),
    entries: entries(),
    leaderCommit: position(3, 0),
    readContext: 12,
    deletedBefore: offset(3),
  },
  {
    kind: 'append-entries-response',
    term: term(7),
    readContext: 0,
    result: { kind: 'success', matchIndex: position(0, 0) },
  },
  {
    kind: 'append-entries-response',
    term: term(7),
    readContext: 0,
    lacksRoom: true,
    result: { kind: 'success', matchIndex: position(7, 1) },
  },
  {
    kind: 'append-entries-response',
    term: term(7),
    readContext: 1,
    result: {
      kind: 'rejected',
      prevLogIndex: START,
      prevLogTerm: term(5),
      hint: { position: position(3, 2), term: term(0) },
    },
  },
  {
    kind: 'install-snapshot',
    term: term(7),
    base: { position: START, term: term(5), configuration: SIMPLE },
    logStartOffset: 38,
    state: Uint8Array.of(1, 2, 3),
  },
  { kind: 'timeout-now', term: term(7) },
];

const ITEMS: readonly PeerItem[] = [
  ...MESSAGES.map((message): PeerItem => ({ kind: 'raft', id: GROUP, message })),
  {
    kind: 'leadership',
    rows: [
      { id: GROUP, term: term(4), leader: nodeId(0), inSync: [nodeId(0), nodeId(2)] },
      { id: GROUP, term: term(5), leader: undefined, inSync: [] },
    ],
  },
  {
    kind: 'beats',
    sequence: 7,
    beats: join([
      encodeIdleHeartbeat({ id: GROUP, term: term(3), commitIndex: START }),
      encodeIdleHeartbeat({
        id: { ...GROUP, partition: 0 },
        term: term(1),
        commitIndex: position(0, 1),
      }),
    ]),
  },
  { kind: 'beat-answer', sequence: 7, refused: [1] },
  { kind: 'piece', bytes: Uint8Array.of(4, 5), isLast: true },
  { kind: 'places', places: [{ nodeId: nodeId(2), address: { host: '::1', port: 9090 } }] },
  {
    kind: 'clean-end-question',
    id: GROUP,
    term: term(4),
    round: 2,
    everywhere: offset(2 ** 40),
    openInBases: [{ producerId: 2 ** 40, tableEnd: 7 }],
  },
  {
    kind: 'clean-end-answer',
    id: GROUP,
    directoryId: REPLICA.directoryId,
    term: term(4),
    round: 2,
    life: 0xffff_ffff,
    cleanEnd: offset(0),
    openInBase: [{ producerId: 0, tableEnd: 2 ** 40 }],
  },
  {
    kind: 'request',
    id: 4,
    body: Uint8Array.of(9),
    payloads: [Uint8Array.of(1, 2), new Uint8Array()],
  },
  { kind: 'response', id: 5, body: new Uint8Array(), payloads: [Uint8Array.of(7)] },
];

const BATCH = batchEntry(START, ['a', 'b']);
/**
 * Typical AppendEntries messages. They are sent for every batch, so they have a fast, handwritten
 * encoder and decoder.
 */
const USUAL: readonly PeerItem[] = [
  { ...GROUP, entries: [BATCH, batchEntry(BATCH.end, ['c'])], generation: 3 },
  { ...GROUP, partition: 0, entries: [], generation: 0 },
].map(({ topicId, partition, entries: sent, generation }): PeerItem => {
  const message: Message = {
    kind: 'append-entries',
    term: term(7),
    prevLogIndex: START,
    prevLogTerm: term(5),
    entries: sent,
    leaderCommit: position(2 ** 40, 0),
    readContext: generation,
    ...(generation === 0 ? {} : { deletedBefore: offset(2 ** 40) }),
  };
  const id = { topicId, partition };
  return { kind: 'raft', id, message, ...(generation === 0 ? {} : { generation }) };
});
const ANSWER = ITEMS[3]!;
/**
 * The end of the gap in `WITH_GAP` below. A gap is a range of offsets that compaction has removed.
 * A message with a gap is encoded by the handwritten encoder, but decoded by the generated protobuf
 * code.
 */
const GAP_END = position(5_000_000_000, 0);
const WITH_GAP: PeerItem = {
  kind: 'raft',
  id: GROUP,
  message: {
    kind: 'append-entries',
    term: term(7),
    prevLogIndex: START,
    prevLogTerm: term(5),
    entries: [
      { kind: 'gap', prev: START, end: GAP_END, term: term(6) },
      { kind: 'term-start', prev: GAP_END, end: afterMarker(GAP_END), term: term(7) },
    ],
    leaderCommit: GAP_END,
    readContext: 0,
  },
};

function withEntries(sent: readonly LogEntry[]): PeerItem {
  const { message } = WITH_GAP as PeerItem & { message: Message & { kind: 'append-entries' } };
  return { kind: 'raft', id: GROUP, message: { ...message, entries: sent } };
}

function join(chunks: readonly Uint8Array[]): Uint8Array {
  const bytes = new Uint8Array(chunks.reduce((sum, chunk) => sum + chunk.length, 0));
  let at = 0;
  for (const chunk of chunks) {
    bytes.set(chunk, at);
    at += chunk.length;
  }
  return bytes;
}

function frameOf(items: readonly PeerItem[]): Uint8Array {
  return join(encodePeerFrame(items));
}

/** Normalizes views and arrays, so that equal bytes compare as equal. */
function plain(value: unknown): unknown {
  if (value instanceof Uint8Array) return [...value];
  if (Array.isArray(value)) return value.map(plain);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, plain(inner)]));
}

describe('the frames between brokers', () => {
  test.each(
    ITEMS.map((item) => [item.kind === 'raft' ? item.message.kind : item.kind, item] as const),
  )('round-trip every kind of message (here %s)', (_, item) => {
    expect(plain(decodePeerFrame(frameOf([item])))).toEqual(plain([item]));
  });

  test('can hold many items, each with its own payload', () => {
    expect(plain(decodePeerFrame(frameOf(ITEMS)))).toEqual(plain(ITEMS));
  });

  test('are decoded correctly when one frame needs both the hand-written decoder and the generated protobuf decoder', () => {
    const frame = frameOf([...USUAL, ANSWER, ...ITEMS]);
    const decode = vi.spyOn(flotilla.peer.v1.GroupMessage, 'decode');
    expect(plain(decodePeerFrame(frame))).toEqual(plain([...USUAL, ANSWER, ...ITEMS]));
    expect(decode).toHaveBeenCalledTimes(ITEMS.filter(({ kind }) => kind === 'raft').length);
    decode.mockRestore();
  });

  test('are rejected with a typed error if they are truncated at any point', () => {
    const frame = frameOf(ITEMS);
    for (let length = 0; length < frame.length; length += 1) {
      expect(() => decodePeerFrame(frame.subarray(0, length)), `${length} bytes`).toThrow(
        MalformedBytes,
      );
    }
  });

  test('are rejected with a typed error if any byte of a replicated batch or its header is flipped', () => {
    const frame = frameOf([ITEMS[2]!]);
    for (let at = 0; at < frame.length; at += 1) {
      const damaged = frame.slice();
      damaged[at]! ^= 0x41;
      expect(() => decodePeerFrame(damaged), `byte ${at}`).toThrow(MalformedBytes);
    }
  });

  test('can carry a gap entry (a range of compacted offsets), and are rejected if the range is empty or invalid', () => {
    expect(plain(decodePeerFrame(frameOf([WITH_GAP])))).toEqual(plain([WITH_GAP]));
    for (const end of [START, position(50, 1)]) {
      const gap: LogEntry = { kind: 'gap', prev: START, end, term: term(6) };
      const frame = frameOf([withEntries([gap])]);
      expect(() => decodePeerFrame(frame)).toThrow('a gap does not span offsets');
    }
  });

  test('are rejected if they have extra bytes at the end', () => {
    const frame = join([frameOf(ITEMS), Uint8Array.of(0)]);
    expect(() => decodePeerFrame(frame)).toThrow(/are left over/);
  });

  test('are encoded identically by the hand-written and the generated code', () => {
    for (const items of [USUAL, [ANSWER], [WITH_GAP], [...USUAL, ANSWER, ...ITEMS]]) {
      const frame = frameOf(items);
      const { header, payload } = splitFrame(frame);
      const again = flotilla.peer.v1.PeerFrame.encode(header).finish();
      expect([...frame.subarray(8, frame.length - payload.length)]).toEqual([...again]);
    }
  });

  test('give the same result in the hand-written and the generated decoder when any header byte is corrupted', () => {
    const frame = frameOf([...USUAL, ANSWER]);
    const { payload } = splitFrame(frame);
    const header = frame.subarray(8, frame.length - payload.length);
    expect(plain(decodePeerFrame(frame))).toEqual(plain([...USUAL, ANSWER]));
    for (let at = 0; at < header.length; at += 1) {
      for (const change of [1, 0x08, 0x80, 0xff]) {
        const changed = header.slice();
        changed[at]! ^= change;
        // Prepend an unknown field, which makes the hand-written decoder fall back to the generated
        // one.
        const other = join([UNKNOWN_FIELD, changed]);
        expect(outcomeOf(framed(changed, payload)), `byte ${at} ^ ${change}`).toEqual(
          outcomeOf(framed(other, payload)),
        );
      }
    }
  });
});

/** Field 15, with a numeric value. */
const UNKNOWN_FIELD = Uint8Array.of(0x78, 1);

function framed(header: Uint8Array, payload: Uint8Array): Uint8Array {
  const prefix = new ByteWriter(8).uint32(header.length).uint32(crc32c(header)).finish();
  return join([prefix, header, payload]);
}

function outcomeOf(frame: Uint8Array): unknown {
  try {
    return plain(decodePeerFrame(frame));
  } catch (error) {
    return (error as Error).name;
  }
}

test('a frame that announces 150,000 partition leaders can be decoded, although that exceeds the argument limit of a JavaScript function call', () => {
  const row = { id: GROUP, term: term(4), leader: nodeId(1), inSync: [nodeId(1)] };
  const rows = Array.from({ length: 150_000 }, () => row);
  const [item] = decodePeerFrame(join(encodePeerFrame([{ kind: 'leadership', rows }])));
  expect(item).toMatchObject({ kind: 'leadership', rows: { length: 150_000 } });
});
