// Goal: replaying the metadata log produces the same image, whichever snapshot the replay starts
// from. A broker halts if it finds an unknown record.
// Method: the tests build a log from random requests and replay it from each snapshot. They also
// truncate records and requests, and flip bits in them.
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { MalformedBytes } from '../../../src/base/byte-reader.ts';
import { InvariantViolation } from '../../../src/base/invariant.ts';
import { METADATA_LEVEL } from '../../../src/metadata/metadata-feature-level.ts';
import { MetadataImage } from '../../../src/metadata/metadata-image.ts';
import { encodeRecord, MetadataTooNew } from '../../../src/metadata/records.ts';
import {
  decodeMetadataRequest,
  decodeMetadataResponse,
  encodeMetadataRequest,
  encodeMetadataResponse,
  type MetadataRequest,
} from '../../../src/metadata/controller-requests.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { flotilla } from '../../../src/protocol/generated/metadata.js';
import { flipBit } from '../../support/golden-bytes.ts';
import { brokerOf, idOf, Metadata } from './samples.ts';

const { MetadataRecord, MetadataSnapshot } = flotilla.metadata.v1;

const anyName = fc.constantFrom('a', 'b', 'c', 'orders.v1');
const anyRequest: fc.Arbitrary<MetadataRequest> = fc.oneof(
  fc.record({
    kind: fc.constant('register-broker' as const),
    broker: fc
      .record({ id: fc.integer({ min: 1, max: 5 }), kafkaPort: fc.constantFrom(0, 9092) })
      .map(({ id, kafkaPort }) =>
        kafkaPort === 0 ? brokerOf(id) : { ...brokerOf(id), kafkaPort },
      ),
  }),
  fc.record({
    kind: fc.constant('create-topic' as const),
    topicId: fc.constant(idOf(0)),
    name: anyName,
    partitionCount: fc.integer({ min: 1, max: 5 }),
    replicationFactor: fc.integer({ min: 1, max: 3 }),
    configs: fc.constantFrom({}, { 'retention.ms': '5' }),
    validateOnly: fc.boolean(),
  }),
  fc.record({ kind: fc.constant('delete-topic' as const), name: anyName }),
  fc.record({
    kind: fc.constant('add-partitions' as const),
    name: anyName,
    partitionCount: fc.integer({ min: 1, max: 9 }),
  }),
  fc.record({
    kind: fc.constant('alter-topic-config' as const),
    name: anyName,
    changes: fc.constantFrom<Record<string, string | null>>(
      { 'retention.ms': '7', 'segment.ms': '8' },
      { 'retention.ms': null },
    ),
  }),
  fc.record({
    kind: fc.constant('allocate-producer-ids' as const),
    brokerId: fc.integer({ min: 1, max: 5 }).map(nodeId),
  }),
);

/** Real topic ids are random UUIDs, so no two requests have the same one. */
function withOwnIds(requests: readonly MetadataRequest[]): MetadataRequest[] {
  return requests.map((one, at) =>
    one.kind === 'create-topic' ? { ...one, topicId: idOf(at + 1) } : one,
  );
}

function afterRequests(requests: readonly MetadataRequest[]): Metadata {
  const metadata = new Metadata(3);
  for (const request of requests) {
    try {
      metadata.handle(request);
    } catch (error) {
      if (!(error instanceof BrokerError)) throw error;
    }
  }
  return metadata;
}

/** A metadata log with a record of every type. */
function fullLog(): Uint8Array[] {
  return afterRequests([
    { kind: 'create-topic', topicId: idOf(1), name: 'a', configs: { 'retention.ms': '5' } },
    { kind: 'add-partitions', name: 'a', partitionCount: 4 },
    { kind: 'alter-topic-config', name: 'a', changes: { 'segment.ms': '8', 'retention.ms': null } },
    { kind: 'create-topic', topicId: idOf(2), name: 'b' },
    { kind: 'delete-topic', name: 'b' },
    { kind: 'allocate-producer-ids', brokerId: nodeId(2) },
    ...[1, 2, 3, 4].map((id): MetadataRequest => {
      return { kind: 'register-broker', broker: { ...brokerOf(id), level: METADATA_LEVEL } };
    }),
    { kind: 'finalize-upgrade', isAutomatic: false },
    { kind: 'set-broker-state', nodeId: nodeId(2), state: 'draining' },
    {
      kind: 'move-partitions',
      reason: 'by hand',
      moves: [
        { topic: 'a', partition: 0, replicas: [4, 1] },
        { topic: 'a', partition: 3, replicas: [1, 3, 4] },
      ],
    },
    {
      kind: 'complete-moves',
      reached: [{ topicId: idOf(1), partition: 0, round: 1, replicas: [1, 4].map(nodeId) }],
    },
  ]).log;
}

describe('the metadata image', () => {
  it('is the same whether built from the whole log or from any snapshot plus the rest of the log', async () => {
    await fc.assert(
      fc.property(fc.array(anyRequest, { maxLength: 30 }), (requests) => {
        const { image, log } = afterRequests(withOwnIds(requests));
        const expected = image.snapshot();
        const replayed = new MetadataImage();
        for (let at = 0; at <= log.length; at += 1) {
          const resumed = MetadataImage.fromSnapshot(replayed.snapshot());
          for (const record of log.slice(at)) resumed.replay(record);
          expect(resumed.snapshot()).toEqual(expected);
          expect(resumed.partitionCount).toBe(image.partitionCount);
          if (at < log.length) replayed.replay(log[at] ?? new Uint8Array());
        }
        expect(replayed.topics).toEqual(image.topics);
        expect(replayed.brokers).toEqual(image.brokers);
      }),
      { numRuns: 50 },
    );
  });

  it('returns the same topic by name and by id', async () => {
    await fc.assert(
      fc.property(fc.array(anyRequest, { maxLength: 30 }), (requests) => {
        const { image } = afterRequests(withOwnIds(requests));
        for (const topic of image.topics) {
          expect(image.topic(topic.name)).toBe(topic);
          expect(image.topicById(topic.topicId)).toBe(topic);
        }
        const partitions = image.topics.flatMap((topic) => topic.partitions);
        expect([...image.allReplicas()]).toEqual(partitions);
        expect(image.partitionCount).toBe(partitions.length);
      }),
    );
  });

  it('keeps the creation time of each partition when it is restored from a snapshot', () => {
    const created = afterRequests([{ kind: 'create-topic', topicId: idOf(1), name: 'a' }]);
    created.handle({ kind: 'add-partitions', name: 'a', partitionCount: 3 });
    const image = new MetadataImage();
    for (const [at, record] of created.log.entries()) image.replay(record, 1000 + at);
    const times = [1003, 1004, 1004];
    expect(image.topic('a')?.addedAtMs).toEqual(times);
    const resumed = MetadataImage.fromSnapshot(image.snapshot());
    expect(resumed.topic('a')?.addedAtMs).toEqual(times);
    resumed.replay(created.log.at(-1)!, 2000);
    expect(resumed.topic('a')?.addedAtMs).toEqual([...times, 2000, 2000]);
  });

  it('does not modify a topic object that it returned earlier when partitions are added', () => {
    const metadata = afterRequests([{ kind: 'create-topic', topicId: idOf(1), name: 'a' }]);
    const before = metadata.image.topic('a');
    metadata.handle({ kind: 'add-partitions', name: 'a', partitionCount: 2 });
    expect(before?.partitions).toHaveLength(1);
  });
});

describe('a snapshot of version 1', () => {
  it('loads with a next producer id of 0, since version 1 does not store that id', () => {
    const { brokers, topics } = MetadataSnapshot.decode(new Metadata(2).image.snapshot());
    const old = MetadataSnapshot.encode({ version: 1, brokers, topics }).finish();
    const image = MetadataImage.fromSnapshot(old);
    expect(image.brokers).toHaveLength(2);
    expect(image.nextProducerId).toBe(0);
  });
});

describe('a record of the metadata log', () => {
  it('fails to replay with MetadataTooNew if its type is unknown or its version is too new', () => {
    const image = new MetadataImage();
    for (const [type, version] of [
      [12, 1],
      [1, 2],
      [4_000_000_000, 1],
    ] as const) {
      const bytes = MetadataRecord.encode({ type, version, body: new Uint8Array() }).finish();
      expect(() => image.replay(bytes)).toThrow(MetadataTooNew);
      expect(() => image.replay(bytes)).toThrow(`type ${type}, version ${version}`);
    }
    expect(image.snapshot()).toEqual(new MetadataImage().snapshot());
    const newer = MetadataSnapshot.encode({ version: 4 }).finish();
    expect(() => MetadataImage.fromSnapshot(newer)).toThrow(MetadataTooNew);
  });

  it('that contradicts the current metadata, such as a second creation of the same topic, throws an InvariantViolation', () => {
    const log = fullLog();
    const image = new MetadataImage();
    for (const record of log) image.replay(record);
    const again = log.find((record) => MetadataRecord.decode(record).type === 2);
    expect(() => image.replay(again ?? new Uint8Array())).toThrow(InvariantViolation);
    const gone = encodeRecord({ kind: 'topic-deleted', topicId: idOf(99) });
    expect(() => image.replay(gone)).toThrow(InvariantViolation);
  });

  it('is either decoded or rejected with a known error type when it is truncated or any bit is flipped', () => {
    const log = fullLog();
    const tryReplay = (at: number, bytes: Uint8Array) => {
      const image = new MetadataImage();
      for (const record of log.slice(0, at)) image.replay(record);
      expectNamed(() => image.replay(bytes));
    };
    for (const [at, record] of log.entries()) {
      for (let length = 0; length < record.length; length += 1) {
        tryReplay(at, record.subarray(0, length));
      }
      for (let bit = 0; bit < record.length * 8; bit += 5) {
        flipBit(record, bit);
        tryReplay(at, record);
        flipBit(record, bit);
      }
    }
  });

  it('causes no unexpected exception when the snapshot that contains it is truncated or corrupted', () => {
    const image = new MetadataImage();
    for (const record of fullLog()) image.replay(record);
    const snapshot = image.snapshot();
    for (let length = 0; length < snapshot.length; length += 1) {
      expectNamed(() => MetadataImage.fromSnapshot(snapshot.subarray(0, length)));
    }
    for (let bit = 0; bit < snapshot.length * 8; bit += 1) {
      flipBit(snapshot, bit);
      expectNamed(() => MetadataImage.fromSnapshot(snapshot));
      flipBit(snapshot, bit);
    }
  });
});

describe('a metadata request that is forwarded to the controller', () => {
  it('survives encoding and decoding', async () => {
    await fc.assert(
      fc.property(anyRequest, (request) => {
        expect(decodeMetadataRequest(encodeMetadataRequest(request))).toEqual(request);
      }),
    );
  });

  it('still has its optional numeric fields unset after encoding and decoding', () => {
    const request: MetadataRequest = { kind: 'create-topic', topicId: idOf(1), name: 'a' };
    expect(decodeMetadataRequest(encodeMetadataRequest(request))).toEqual({
      ...request,
      configs: {},
      validateOnly: false,
    });
  });

  it('gets a response that is unchanged after encoding and decoding', () => {
    const metadata = new Metadata(3);
    const ids = metadata.handle({ kind: 'allocate-producer-ids', brokerId: nodeId(2) });
    for (const response of [metadata.create('a', 2, 2), ids, { kind: 'done' as const }]) {
      expect(decodeMetadataResponse(encodeMetadataResponse(response))).toEqual(response);
    }
  });

  it('never causes a crash when it is empty, truncated or has flipped bits', async () => {
    expect(() => decodeMetadataRequest(new Uint8Array())).toThrow(MalformedBytes);
    expect(() => decodeMetadataResponse(new Uint8Array())).toThrow(MalformedBytes);
    await fc.assert(
      fc.property(anyRequest, fc.nat(), (request, seed) => {
        const bytes = encodeMetadataRequest(request);
        expectNamed(() => decodeMetadataRequest(bytes.subarray(0, seed % bytes.length)));
        flipBit(bytes, seed % (bytes.length * 8));
        expectNamed(() => new Metadata(3).handle(decodeMetadataRequest(bytes)));
      }),
      { numRuns: 200 },
    );
  });
});

function expectNamed(act: () => unknown): void {
  try {
    act();
  } catch (error) {
    const isNamed =
      error instanceof MalformedBytes ||
      error instanceof MetadataTooNew ||
      error instanceof BrokerError ||
      // A flipped bit in an id produces a record that refers to an unknown topic.
      error instanceof InvariantViolation;
    if (!isNamed) throw error;
  }
}
