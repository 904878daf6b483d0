/**
 * Fuzzes the decoders of the group, metadata and producer state machines, for logs, snapshots and
 * peer messages.
 */
import { MalformedBytes } from '../../../../src/base/byte-reader.ts';
import {
  decodeMemberAssignment,
  decodeMemberMetadata,
  encodeMemberAssignment,
  encodeMemberMetadata,
} from '../../../../src/client/consumer/assigner-protocol.ts';
import {
  decodeGroupRequest,
  decodeGroupResponse,
  encodeGroupRequest,
  encodeGroupResponse,
} from '../../../../src/api/group/codec.ts';
import { GroupImage } from '../../../../src/features/groups/state/group-image.ts';
import {
  encodeGenerationKey,
  encodeGenerationValue,
  encodeOffsetKey,
  encodeOffsetValue,
  GroupLogTooNew,
} from '../../../../src/features/groups/state/records.ts';
import { decodeRecord, encodeRecord, MetadataTooNew } from '../../../../src/metadata/records.ts';
import {
  decodeMetadataRequest,
  decodeMetadataResponse,
  encodeMetadataRequest,
  encodeMetadataResponse,
} from '../../../../src/metadata/controller-requests.ts';
import {
  decodeSnapshot as decodeMetadataSnapshot,
  encodeSnapshot as encodeMetadataSnapshot,
} from '../../../../src/metadata/metadata-snapshot-codec.ts';
import { nodeId, offset } from '../../../../src/model/ids.ts';
import {
  decodeProducerTable,
  encodeProducerTable,
} from '../../../../src/partition/producer-table-codec.ts';
import { stampBatch } from '../../../../src/record/batch-header.ts';
import { goldenBytes } from '../../../support/golden-bytes.ts';
import { markerBatch, transactionalBatch } from '../../../support/transaction-samples.ts';
import { Metadata } from '../../../unit/metadata/samples.ts';
import { requireSame } from '../oracle.ts';
import { seedOf, type Seed } from '../seed.ts';
import { accepted, refused, type Target } from '../target.ts';
import { frameSeeds } from './gateway-frames.ts';
import { kindOf, roundTrip, withMarks } from './round-trip.ts';

const EXPIRATION_MS = 1000;

export const producerTable: Target = {
  name: 'producer-table',
  what: 'decodeProducerTable, with a round trip',
  refusals: [MalformedBytes],
  weight: 60,
  seeds: () => [
    seedOf(new Uint8Array(0)),
    seedOf(goldenBytes('../storage/producer-state')),
    seedOf(stateWithTransactions()),
  ],
  run: roundTrip({
    // `roundTrip` compares the values that `decode` returns. Return the table in its encoded form,
    // so that the comparison is between bytes instead of table objects.
    decode: (bytes) => encodeProducerTable(decodeProducerTable(bytes, EXPIRATION_MS)),
    encode: (bytes) => bytes,
  }),
};

function stateWithTransactions(): Uint8Array {
  const table = decodeProducerTable(new Uint8Array(), EXPIRATION_MS);
  const batches = [
    transactionalBatch(1, 'a'),
    transactionalBatch(2, 'b'),
    markerBatch(1, 'abort', 1),
  ];
  for (const [at, batch] of batches.entries()) {
    stampBatch(batch, at, 1);
    table.append(batch, { now: () => 5 });
  }
  table.commit(offset(batches.length));
  return encodeProducerTable(table);
}

const SUBSCRIPTION = encodeMemberMetadata({ version: 1, topics: ['orders', 'payments'] });
const ASSIGNMENT = encodeMemberAssignment({
  version: 1,
  assignment: { orders: [0, 2], payments: [1] },
});
const MEMBER = {
  memberId: 'm-1',
  clientId: 'c',
  clientHost: '127.0.0.1',
  rebalanceTimeoutMs: 60_000,
  sessionTimeoutMs: 10_000,
  subscription: SUBSCRIPTION,
  assignment: ASSIGNMENT,
};
const GENERATION = {
  protocolType: 'consumer',
  generationId: 3,
  protocolName: 'range',
  leader: 'm-1',
  stateSinceMs: 9,
  members: [MEMBER, { ...MEMBER, memberId: 'm-2', groupInstanceId: 'i' }],
};
const OFFSET_KEY = { groupId: 'gé', topic: 't', partition: 258 };
const OFFSET = { offset: 4_294_967_298, leaderEpoch: 5, metadata: 'm', committedAtMs: 7 };

/** The input is a length-prefixed key followed by the value. A missing value is a tombstone. */
export const offsetsRecord: Target = {
  name: 'offsets-record',
  what: 'GroupImage.replay of __consumer_offsets; the image survives a snapshot round trip',
  refusals: [MalformedBytes, GroupLogTooNew],
  weight: 60,
  seeds: () => [
    recordSeed(encodeOffsetKey(OFFSET_KEY), encodeOffsetValue(OFFSET)),
    recordSeed(encodeOffsetKey(OFFSET_KEY), new Uint8Array(0)),
    recordSeed(encodeGenerationKey('g'), encodeGenerationValue(GENERATION)),
    recordSeed(
      encodeGenerationKey('g'),
      encodeGenerationValue({ protocolType: '', generationId: 4, stateSinceMs: 0, members: [] }),
    ),
  ],
  run: (input) => {
    if (input.length < 2) return refused('no key');
    const keyBytes = (input[0]! << 8) | input[1]!;
    const value = input.subarray(2 + keyBytes);
    const image = new GroupImage();
    image.replay(input.subarray(2, 2 + keyBytes), value.length === 0 ? null : value);
    if (image.sizeBytes > input.length + 64)
      throw new MalformedBytes('an image larger than its record');
    requireSame(image.snapshot(), GroupImage.fromSnapshot(image.snapshot()).snapshot(), 'an image');
    return accepted(`${image.groupIds.size} groups, ${[...image.allOffsets()].length} offsets`);
  },
};

function recordSeed(key: Uint8Array, value: Uint8Array): Seed {
  return seedOf(Uint8Array.of(key.length >> 8, key.length, ...key, ...value));
}

export const offsetsSnapshot: Target = {
  name: 'offsets-snapshot',
  what: 'GroupImage.fromSnapshot; the image survives a snapshot round trip',
  refusals: [MalformedBytes, GroupLogTooNew],
  weight: 40,
  seeds: () => {
    const image = new GroupImage();
    image.replay(encodeOffsetKey(OFFSET_KEY), encodeOffsetValue(OFFSET));
    image.replay(encodeOffsetKey({ ...OFFSET_KEY, partition: 0 }), encodeOffsetValue(OFFSET));
    image.replay(encodeGenerationKey('g'), encodeGenerationValue(GENERATION));
    const plain = image.snapshot();
    image.replayPending(7, encodeOffsetKey(OFFSET_KEY), encodeOffsetValue(OFFSET));
    image.apply(markerBatch(8, 'commit', 3));
    return [withMarks(plain), withMarks(image.snapshot())];
  },
  run: roundTrip({
    decode: (bytes) => GroupImage.fromSnapshot(bytes).snapshot(),
    encode: (bytes) => bytes,
  }),
};

export const groupRequest: Target = {
  name: 'group-request',
  what: 'decodeGroupRequest, with a round trip',
  refusals: [MalformedBytes],
  weight: 60,
  seeds: () => frameSeeds('group', 'flotilla.group.v1', 'GroupRequest'),
  run: roundTrip({ decode: decodeGroupRequest, encode: encodeGroupRequest, kindOf }),
};

export const groupResponse: Target = {
  name: 'group-response',
  what: 'decodeGroupResponse, with a round trip',
  refusals: [MalformedBytes],
  weight: 60,
  seeds: () => frameSeeds('group', 'flotilla.group.v1', 'GroupResponse'),
  run: roundTrip({ decode: decodeGroupResponse, encode: encodeGroupResponse, kindOf }),
};

function sampleMetadata(): Metadata {
  const metadata = Metadata.upgraded(3);
  metadata.create('orders', 3, 3, { 'retention.ms': '1000' });
  metadata.create('payments', 1, 1);
  metadata.handle({ kind: 'add-partitions', name: 'orders', partitionCount: 5 });
  const changes = { 'retention.ms': null, 'segment.bytes': '2000000' };
  metadata.handle({ kind: 'alter-topic-config', name: 'orders', changes });
  metadata.handle({ kind: 'allocate-producer-ids', brokerId: metadata.image.brokers[0]!.nodeId });
  metadata.handle({ kind: 'delete-topic', name: 'payments' });
  const topicId = metadata.image.topic('orders')!.topicId;
  const replicas = [1, 2].map(nodeId);
  const moves = [0, 4].map((partition) => ({ topic: 'orders', partition, replicas }));
  metadata.handle({ kind: 'move-partitions', reason: 'by hand', moves });
  metadata.handle({
    kind: 'complete-moves',
    reached: [{ topicId, partition: 0, round: 1, replicas }],
  });
  metadata.handle({ kind: 'set-broker-state', nodeId: nodeId(3), state: 'draining' });
  return metadata;
}

export const metadataRecord: Target = {
  name: 'metadata-record',
  what: 'decodeRecord of the metadata log, with a round trip',
  refusals: [MalformedBytes, MetadataTooNew],
  weight: 60,
  seeds: () => sampleMetadata().log.map(withMarks),
  run: roundTrip({ decode: decodeRecord, encode: encodeRecord, kindOf }),
};

export const metadataSnapshot: Target = {
  name: 'metadata-snapshot',
  what: 'decodeSnapshot of the metadata, with a round trip',
  refusals: [MalformedBytes, MetadataTooNew],
  weight: 40,
  seeds: () => [withMarks(sampleMetadata().image.snapshot())],
  run: roundTrip({ decode: decodeMetadataSnapshot, encode: encodeMetadataSnapshot }),
};

export const metadataRequest: Target = {
  name: 'metadata-request',
  what: 'decodeMetadataRequest for requests from other brokers, with a round trip',
  refusals: [MalformedBytes],
  weight: 40,
  seeds: () => frameSeeds('metadata', 'flotilla.metadata.v1', 'MetadataRequest'),
  run: roundTrip({ decode: decodeMetadataRequest, encode: encodeMetadataRequest, kindOf }),
};

export const metadataResponse: Target = {
  name: 'metadata-response',
  what: 'decodeMetadataResponse, with a round trip',
  refusals: [MalformedBytes],
  weight: 40,
  seeds: () => frameSeeds('metadata', 'flotilla.metadata.v1', 'MetadataResponse'),
  run: roundTrip({ decode: decodeMetadataResponse, encode: encodeMetadataResponse, kindOf }),
};

export const memberMetadata: Target = {
  name: 'member-metadata',
  what: 'decodeMemberMetadata for metadata from other group members, with a round trip',
  refusals: [MalformedBytes],
  weight: 30,
  seeds: () => [seedOf(SUBSCRIPTION)],
  run: roundTrip({ decode: decodeMemberMetadata, encode: encodeMemberMetadata }),
};

export const memberAssignment: Target = {
  name: 'member-assignment',
  what: 'decodeMemberAssignment for assignments from the group leader, with a round trip',
  refusals: [MalformedBytes],
  weight: 30,
  seeds: () => [seedOf(ASSIGNMENT), seedOf(new Uint8Array(0))],
  run: roundTrip({
    decode: decodeMemberAssignment,
    encode: (value) => (value === null ? new Uint8Array(0) : encodeMemberAssignment(value)),
  }),
};
