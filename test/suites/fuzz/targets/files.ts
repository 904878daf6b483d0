/** Fuzzes the decoder of each file in a data directory. log.ts fuzzes whole directories. */
import { crc32c } from '../../../../src/base/crc32c.ts';
import { nodeId, offset, term, uuid } from '../../../../src/model/ids.ts';
import { ORIGIN, position } from '../../../../src/model/log-position.ts';
import { partitionKey } from '../../../../src/model/topic-partition.ts';
import {
  decodeHardStateFile,
  encodeHardStateBlock,
  encodeHardStateFile,
  encodeSyncMark,
} from '../../../../src/storage/hard-state-file.ts';
import {
  decodeIndexFiles,
  encodeIndex,
  encodeTimeIndex,
} from '../../../../src/storage/segments/index-files.ts';
import {
  decodeDeleted,
  encodeDeleted,
  decodeCleanStop,
  decodeCompacted,
  decodeLogStart,
  decodeProducerState,
  decodeTailRewrite,
  decodeTrimmed,
  encodeTrimmed,
  encodeCleanStop,
  encodeCompacted,
  encodeLogStart,
  encodeProducerState,
  encodeTailRewrite,
} from '../../../../src/storage/log-files.ts';
import { LogDamage, NOT_COMPACTED } from '../../../../src/storage/log.ts';
import {
  decodeMeta,
  encodeMeta,
  type MetaProperties,
} from '../../../../src/storage/meta-properties.ts';
import { decodeStarts, encodeStarts } from '../../../../src/host/files/start-history.ts';
import { encodePartitionIdentity } from '../../../../src/storage/segments/segment-block-header.ts';
import { decodeSwap, encodeSwap } from '../../../../src/storage/segments/segment-swap.ts';
import { Segment } from '../../../../src/storage/segments/segment.ts';
import { StorageRefused } from '../../../../src/storage/unusable-directory-error.ts';
import { configurationOf, GROUP } from '../../../support/log-entries.ts';
import { requireProportion, requireSame } from '../oracle.ts';
import { joined, seedOf, type Mark, type Seed } from '../seed.ts';
import { accepted, refused, type Target } from '../target.ts';

export const IDENTITY = encodePartitionIdentity(GROUP);
const FRAME_BYTES_MIN = 16;
const INDEX_INTERVAL_BYTES = 200;
const ID = uuid('AAAAAAAAAAAAAAAAAAAABA');

/**
 * Recomputes the length field and the checksum of a fuzzed file, so that both match its mutated
 * content. The file format is defined in storage/disk/checksummed-binary-file.ts.
 */
export function repairFrame(frame: Uint8Array): void {
  if (frame.length < FRAME_BYTES_MIN) return;
  const view = new DataView(frame.buffer, frame.byteOffset);
  view.setUint32(8, frame.length - FRAME_BYTES_MIN);
  view.setUint32(frame.length - 4, crc32c(frame.subarray(0, frame.length - 4)));
}

/**
 * Builds a seed input for the fuzzer that consists of `prefix` followed by `file`. The file's first
 * 32 bytes hold the frame header and the partition's identity. Every later position is marked as
 * the possible start of a 4-byte integer, so that the fuzzer targets it with integer mutations.
 */
function framedSeed(prefix: readonly number[], file: Uint8Array): Seed {
  const marks = Array.from({ length: Math.max(0, file.length - 32) }, (_, i): Mark => {
    return { at: prefix.length + 32 + i, width: 4 };
  });
  return seedOf(Uint8Array.of(...prefix, ...file), marks);
}

const LOG_START = {
  base: { position: position(12, 3), term: term(4), configuration: configurationOf(1, 2, 3) },
  logStartOffset: offset(12),
  state: Uint8Array.of(1, 2, 3, 4),
};
const { configuration } = LOG_START.base;
const JOINT = { ...configuration, oldVoters: configuration.voters };

interface FileKind {
  readonly name: string;
  readonly samples: readonly Uint8Array[];
  /**
   * Decodes the bytes. Returns the decoded value, and the result of encoding and decoding that
   * value again.
   */
  read(bytes: Uint8Array): readonly [unknown, unknown];
}

function fileKind<T>(
  name: string,
  codec: {
    readonly decode: (identity: Uint8Array, bytes: Uint8Array) => T;
    readonly encode: (identity: Uint8Array, value: T) => Uint8Array;
  },
  samples: readonly T[],
): FileKind {
  return {
    name,
    samples: samples.map((sample) => codec.encode(IDENTITY, sample)),
    read: (bytes) => {
      const value = codec.decode(IDENTITY, bytes);
      return [value, codec.decode(IDENTITY, codec.encode(IDENTITY, value))];
    },
  };
}

const KINDS: readonly FileKind[] = [
  fileKind('log-start', { decode: decodeLogStart, encode: encodeLogStart }, [
    LOG_START,
    { ...LOG_START, base: { ...LOG_START.base, configuration: JOINT } },
  ]),
  fileKind('rewrite', { decode: decodeTailRewrite, encode: encodeTailRewrite }, [
    { segmentName: '00000000000000000012', filePosition: 700, bytes: new Uint8Array(20) },
  ]),
  fileKind('swap', { decode: decodeSwap, encode: encodeSwap }, [
    { name: '00000000000000000012', bytes: 900, crc: 7, others: ['00000000000000000700'] },
  ]),
  fileKind('clean-stop', { decode: decodeCleanStop, encode: encodeCleanStop }, [
    { end: position(9, 4), lastSegment: { name: '00000000000000000000', bytes: 900 } },
    { end: ORIGIN, lastSegment: undefined },
  ]),
  fileKind('producer-state', { decode: decodeProducerState, encode: encodeProducerState }, [
    Uint8Array.of(5, 6, 7),
  ]),
  fileKind('trimmed', { decode: decodeTrimmed, encode: encodeTrimmed }, [offset(900)]),
  fileKind('deleted', { decode: decodeDeleted, encode: encodeDeleted }, [
    [{ logStartOffset: offset(900), maxTimestampMs: 5000, endOffset: offset(899) }],
  ]),
  fileKind('compacted', { decode: decodeCompacted, encode: encodeCompacted }, [
    NOT_COMPACTED,
    {
      passedTo: offset(900),
      cleanEnd: offset(700),
      lastPassMs: 1_700_000_000_000,
      lastDeletion: 650,
      horizonMs: 1_700_000_900_000,
    },
  ]),
];

/** The first byte selects the file type. */
export const logFiles: Target = {
  name: 'log-files',
  what: 'the log-start, rewrite, swap, clean-stop, producer-state and compacted files, with a round trip',
  refusals: [LogDamage],
  weight: 80,
  seeds: () =>
    KINDS.flatMap(({ samples }, kind) => samples.map((sample) => framedSeed([kind], sample))),
  run: (input) => {
    const kind = KINDS[input[0] ?? KINDS.length];
    if (kind === undefined) return refused('no such file');
    const [value, again] = kind.read(input.subarray(1));
    requireProportion(value, input);
    requireSame(value, again, kind.name);
    return accepted(kind.name);
  },
  repair: (input) => repairFrame(input.subarray(1)),
};

function sampleSegment(): Segment {
  const segment = new Segment(position(10, 2), INDEX_INTERVAL_BYTES);
  segment.end = position(30, 5);
  segment.bytes = 4000;
  segment.createdMs = 1000;
  segment.maxTimestampMs = 2000;
  segment.index!.offsets.push(10, 20);
  segment.index!.filePositions.push(0, 2000);
  segment.index!.timestamps.push(1500, 2000);
  segment.index!.timeOffsets.push(20, 30);
  return segment;
}

/** The input is the two-byte length of `.index`, followed by `.index` and `.timeindex`. */
export const indexFiles: Target = {
  name: 'index-files',
  what: 'decodeIndexFiles (segment summary, epochs, offset and time index), with a round trip',
  refusals: [LogDamage],
  weight: 80,
  seeds: () => {
    const segment = sampleSegment();
    const runs = [
      { term: term(4), from: position(10, 2), to: position(20, 3) },
      { term: term(6), from: position(20, 3), to: position(30, 5) },
    ];
    const configurations = [{ position: position(20, 4), configuration }];
    const summary = { segment, prevTerm: term(3), runs, configurations };
    const index = encodeIndex(IDENTITY, summary, segment.index!);
    const timeIndex = encodeTimeIndex(IDENTITY, segment.index!);
    const prefix = [index.length >> 8, index.length & 0xff];
    return [framedSeed(prefix, joined([index, timeIndex]))];
  },
  run: (input) => {
    const summary = decodeIndexFiles(splitIndexes(input), IDENTITY, INDEX_INTERVAL_BYTES);
    requireProportion(summary, input);
    const index = encodeIndex(IDENTITY, summary, summary.index);
    const timeIndex = encodeTimeIndex(IDENTITY, summary.index);
    const again = decodeIndexFiles({ index, timeIndex }, IDENTITY, INDEX_INTERVAL_BYTES);
    requireSame(summary, again, 'an index');
    return accepted(`${Math.min(summary.runs.length, 4)} runs`);
  },
  repair: (input) => {
    const { index, timeIndex } = splitIndexes(input);
    repairFrame(index);
    repairFrame(timeIndex);
  },
};

function splitIndexes(input: Uint8Array): { index: Uint8Array; timeIndex: Uint8Array } {
  const length = ((input[0] ?? 0) << 8) | (input[1] ?? 0);
  return { index: input.subarray(2, 2 + length), timeIndex: input.subarray(2 + length) };
}

const HARD_STATE_BYTES = 64 * 1024;
const [HEADER_BYTES, SYNC_MARK_AT, SYNC_MARK_BYTES, BLOCKS_AT] = [16, 4096, 12, 8192];

/**
 * Fuzzes the decoder of the Raft hard state file. The fuzz input leaves out the file's zero
 * padding, because most mutations would otherwise land in those 64 KiB of zeros.
 */
export const hardState: Target = {
  name: 'hard-state',
  what: 'decodeHardStateFile, with a round trip',
  refusals: [StorageRefused],
  weight: 20,
  seeds: () => {
    const key = (partition: number) => partitionKey({ topicId: ID, partition });
    const vote = (at: number, votedFor?: number) => {
      return {
        currentTerm: term(at),
        votedFor: votedFor === undefined ? undefined : nodeId(votedFor),
      };
    };
    const first = encodeHardStateFile([
      [key(0), vote(3, 1)],
      [key(1), vote(2)],
    ]);
    const block = encodeHardStateBlock(
      [
        [key(0), vote(4)],
        [key(1), undefined],
      ],
      first.end,
    );
    const file = first.bytes.slice();
    file.set(block, first.end);
    file.set(encodeSyncMark(first.end + block.length), SYNC_MARK_AT);
    return [
      seedOf(dense(first.bytes, first.end), HARD_STATE_MARKS),
      seedOf(dense(file, first.end + block.length), HARD_STATE_MARKS),
    ];
  },
  run: (input) => {
    const { states } = decodeHardStateFile(spread(input), '/data/hard-state');
    requireProportion(states, input);
    const again = encodeHardStateFile([...states]).bytes;
    requireSame(states, decodeHardStateFile(again, '/data/hard-state').states, 'the hard state');
    return accepted(`${Math.min(states.size, 4)} groups`);
  },
  repair: repairHardState,
};

const HARD_STATE_MARKS: readonly Mark[] = [0, 4, 8, 16, 20, 28, 32, 36, 56, 60, 61, 65].map(
  (at) => {
    return { at, width: 4 };
  },
);

function dense(file: Uint8Array, end: number): Uint8Array {
  return joined([
    file.subarray(0, HEADER_BYTES),
    file.subarray(SYNC_MARK_AT, SYNC_MARK_AT + SYNC_MARK_BYTES),
    file.subarray(BLOCKS_AT, end),
  ]);
}

function spread(input: Uint8Array): Uint8Array {
  const file = new Uint8Array(HARD_STATE_BYTES);
  file.set(input.subarray(0, HEADER_BYTES));
  file.set(input.subarray(HEADER_BYTES, HEADER_BYTES + SYNC_MARK_BYTES), SYNC_MARK_AT);
  file.set(input.subarray(HEADER_BYTES + SYNC_MARK_BYTES), BLOCKS_AT);
  return file;
}

/** Fixes the checksums of the header, the sync mark, and each consecutive block. */
function repairHardState(input: Uint8Array): void {
  const view = new DataView(input.buffer, input.byteOffset, input.length);
  if (input.length < HEADER_BYTES + SYNC_MARK_BYTES) return;
  view.setUint32(12, crc32c(input.subarray(0, 12)));
  view.setUint32(24, crc32c(input.subarray(16, 24)));
  for (let at = HEADER_BYTES + SYNC_MARK_BYTES; at + 16 <= input.length;) {
    view.setUint32(at + 4, BLOCKS_AT + at - HEADER_BYTES - SYNC_MARK_BYTES);
    const end = at + 12 + view.getUint32(at + 8) * 29;
    if (end + 4 > input.length) return;
    view.setUint32(end, crc32c(input.subarray(at, end)));
    at = end + 4;
  }
}

const META: MetaProperties = {
  formatVersion: 1,
  clusterId: ID,
  nodeId: nodeId(2),
  directoryId: ID,
  formatId: ID,
  voters: [
    { nodeId: nodeId(1), host: '10.0.0.1', port: 9001, directoryId: ID },
    { nodeId: nodeId(2), host: '::1', port: 0, directoryId: ID },
  ],
};

export const metaProperties: Target = {
  name: 'meta-properties',
  what: 'decodeMeta, with a round trip',
  refusals: [StorageRefused],
  weight: 40,
  seeds: () => [seedOf(encodeMeta(META)), seedOf(encodeMeta({ ...META, voters: [] }))],
  run: (input) => {
    const meta = decodeMeta(input, '/data/meta.properties');
    requireSame(meta, decodeMeta(encodeMeta(meta), '/data/meta.properties'), 'meta.properties');
    return accepted(`${Math.min(meta.voters.length, 3)} voters`);
  },
  repair: repairText,
};

const START = { start: 7, startId: META.clusterId, mark: 2 };

export const startsFile: Target = {
  name: 'starts-file',
  what: 'decodeStarts, with a round trip',
  refusals: [StorageRefused],
  weight: 20,
  seeds: () => {
    const seen = new Map([[nodeId(2), { formatId: META.formatId, ...START }]]);
    return [
      { own: [], seen: new Map(), outdatedFor: undefined },
      { own: [START, { ...START, start: 8 }], seen, outdatedFor: nodeId(2) },
    ].map((file) => seedOf(encodeStarts(file)));
  },
  run: (input) => {
    const file = decodeStarts(input, '/data/starts');
    requireSame(file, decodeStarts(encodeStarts(file), '/data/starts'), 'the decoded starts file');
    return accepted(`${Math.min(file.own.length, 3)} starts`);
  },
  repair: repairText,
};

/** Fixes the checksum on the last line of a text file. */
function repairText(input: Uint8Array): void {
  const text = new TextDecoder().decode(input);
  const at = text.lastIndexOf('crc32c=');
  if (at < 0 || text.length !== input.length || text.length - at !== 16) return;
  const crc = crc32c(input.subarray(0, at)).toString(16).padStart(8, '0');
  input.set(new TextEncoder().encode(crc), at + 7);
}
