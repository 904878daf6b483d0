/**
 * Test requests that produce records, fetch them, look up their offsets, and delete them. They use
 * the topics `a` and `b`, which start out empty.
 */
import { gzipSync } from 'node:zlib';
import { replaceRecords } from '../../../../src/record/batch-header.ts';
import { BatchBuilder } from '../../../../src/record/batch-builder.ts';
import { uuid } from '../../../../src/model/ids.ts';
import type { RequestDraft } from '../../../../src/protocol/kafka/api-registry.ts';
import { AT, sealed, withByte } from '../../../e2e/cluster/one-record.ts';
import type { Side } from '../side.ts';
import { createTopics, topicIds } from './create-topics.ts';
import { inVersions } from './in-versions.ts';

/** A fixed timestamp in the past, so that Kafka and Flotilla receive identical records. */
const T = 1_700_000_000_000;
const STRANGE_ID = uuid('3q2-7wAAAAAAAAAAAAAAAQ');
const STRANGE_BATCHES_MAX = 40;
const ATTRIBUTES = 21;
const LAST_OFFSET_DELTA = 23;
const MAX_TIMESTAMP = 35;
const RECORDS_COUNT = 57;

interface Place {
  readonly topic?: string;
  readonly partition?: number;
  readonly acks?: number;
  readonly transactionalId?: string;
}

export async function records(side: Side): Promise<void> {
  await createTopics(side, { strange: STRANGE_BATCHES_MAX });
  const ids = await topicIds(side, ['a', 'b', 'strange']);
  await write(side, ids);
  await read(side, ids);
  await find(side);
  await remove(side);
}

function batch(count = 3, producer?: { id: number; epoch: number; baseSequence: number }) {
  const builder = new BatchBuilder(producer === undefined ? {} : { producer });
  for (let i = 0; i < count; i += 1) {
    const value = new TextEncoder().encode(`value ${i}`);
    builder.append({ key: null, value, timestampMs: T + i });
  }
  return builder.finish();
}

function changed(bytes: Uint8Array, change: (view: DataView) => void): Uint8Array {
  const copy = bytes.slice();
  change(new DataView(copy.buffer));
  return sealed(copy);
}

function counted(bytes: Uint8Array, count: number): Uint8Array {
  return changed(bytes, (view) => {
    view.setInt32(LAST_OFFSET_DELTA, count - 1);
    view.setInt32(RECORDS_COUNT, count);
  });
}

async function write(side: Side, ids: ReadonlyMap<string, string>): Promise<void> {
  const to = (records: Uint8Array, place: Place = {}) => {
    const { topic = 'a', partition = 0, acks = -1, transactionalId = null } = place;
    return (version: number): RequestDraft<'Produce'> => {
      const topicId = (ids.get(topic) ?? STRANGE_ID) as never;
      const partitionData = [{ index: partition, records }];
      return {
        acks,
        timeoutMs: 5000,
        transactionalId,
        topicData: [{ ...(version < 13 ? { name: topic } : { topicId }), partitionData }],
      };
    };
  };
  const sound = batch();
  const gzip = replaceRecords(sound, gzipSync(sound.subarray(61)), 1);
  const attributes = (value: number) => changed(sound, (view) => view.setInt16(ATTRIBUTES, value));
  const idempotent = (baseSequence: number, id = 4_000_000, epoch = 0) =>
    batch(3, { id, epoch, baseSequence });
  await inVersions(side, 'Produce', {
    'three records': to(sound),
    'compressed with gzip': to(gzip),
    'acks of 1': to(sound, { acks: 1 }),
    'acks of 2': to(sound, { acks: 2 }),
    'a topic that does not exist': to(sound, { topic: 'nothing' }),
    'a partition that does not exist': to(sound, { partition: 99 }),
    'partition -1': to(sound, { partition: -1 }),
    'a transactional id': to(sound, { transactionalId: 'tx' }),
  });
  const strange: Readonly<Record<string, Uint8Array>> = {
    'no bytes': new Uint8Array(0),
    'a wrong checksum': withByte(sound, AT.crc, sound[AT.crc]! ^ 1),
    'magic 1': withByte(sound, AT.magic, 1),
    'magic 3': withByte(sound, AT.magic, 3),
    'cut off': sound.subarray(0, -5),
    'two batches': Buffer.concat([sound, sound]),
    'more records than the header declares': counted(sound, 2),
    'fewer records than the header declares': counted(sound, 4),
    'a count of 0': counted(sound, 0),
    'a last offset delta that does not match the record count': changed(sound, (view) =>
      view.setInt32(LAST_OFFSET_DELTA, 7),
    ),
    'compressed, with more records than the header declares': counted(gzip, 2),
    'compressed, with fewer records than the header declares': counted(gzip, 4),
    'marked as gzip, but not valid gzip': replaceRecords(
      sound,
      new TextEncoder().encode('no gzip'),
      1,
    ),
    'compressed, and cut off': replaceRecords(sound, gzip.subarray(61, -12), 1),
    'an unknown compression': attributes(7),
    'zstd that is none': attributes(4),
    'a control batch': attributes(0x20),
    'a transactional batch without a producer': attributes(0x10),
    'an unknown attribute': attributes(0x80),
    'the time of the log': attributes(0x08),
    'a wrong max timestamp': changed(sound, (view) =>
      view.setBigInt64(MAX_TIMESTAMP, BigInt(T + 99_000)),
    ),
    'a record without key and value': nullRecord(),
    'too large': large(1_100_000),
  };
  // Send each batch to its own partition, so that no response depends on which earlier batches were
  // accepted.
  const cases = Object.entries(strange).map(
    ([title, bytes], partition) => [title, to(bytes, { topic: 'strange', partition })] as const,
  );
  await inVersions(side, 'Produce', Object.fromEntries(cases));
  await side.ask('a sequence from 0', 'Produce', 9, to(idempotent(0), { partition: 1 })(9));
  await side.ask('the same again', 'Produce', 9, to(idempotent(0), { partition: 1 })(9));
  await side.ask('the next', 'Produce', 9, to(idempotent(3), { partition: 1 })(9));
  await side.ask('a gap', 'Produce', 9, to(idempotent(20), { partition: 1 })(9));
  await side.ask(
    'an older epoch',
    'Produce',
    9,
    to(idempotent(0, 4_000_001, 3), { partition: 1 })(9),
  );
  await side.ask(
    'an expired epoch',
    'Produce',
    9,
    to(idempotent(3, 4_000_001, 2), { partition: 1 })(9),
  );
  await inVersions(side, 'DescribeProducers', {
    'of a partition': () => ({ topics: [{ name: 'a', partitionIndexes: [1, 99] }] }),
    'of a topic that does not exist': () => ({
      topics: [{ name: 'nothing', partitionIndexes: [0] }],
    }),
  });
  await inVersions(side, 'InitProducerId', {
    'a new one': () => ({ transactionalId: null, transactionTimeoutMs: 1000 }),
    'an empty transactional id': () => ({ transactionalId: '', transactionTimeoutMs: 1000 }),
  });
}

function nullRecord(): Uint8Array {
  const builder = new BatchBuilder();
  builder.append({ key: null, value: null, timestampMs: -1 });
  return builder.finish();
}

function large(bytes: number): Uint8Array {
  const builder = new BatchBuilder();
  builder.append({ key: null, value: new Uint8Array(bytes), timestampMs: T });
  return builder.finish();
}

async function read(side: Side, ids: ReadonlyMap<string, string>): Promise<void> {
  type Partition = RequestDraft<'Fetch'>['topics'][number]['partitions'][number];
  const from = (fetchOffset: number, more: Partial<Partition> = {}, topic = 'a') => {
    return (version: number): RequestDraft<'Fetch'> => {
      const topicId = (ids.get(topic) ?? STRANGE_ID) as never;
      const partitions = [{ partition: 0, fetchOffset, partitionMaxBytes: 1e6, ...more }];
      return {
        maxWaitMs: 100,
        minBytes: 1,
        maxBytes: 1e6,
        isolationLevel: 0,
        topics: [{ ...(version < 13 ? { topic } : { topicId }), partitions }],
      };
    };
  };
  await inVersions(side, 'Fetch', {
    'from the start': from(0),
    'from the middle of a batch': from(1),
    'one byte': from(0, { partitionMaxBytes: 1 }),
    'at the end': from(0, { partition: 0 }, 'b'),
    'beyond the end': from(1_000_000),
    'before the start': from(-1),
    'a partition that does not exist': from(0, { partition: 99 }),
    'a topic that does not exist': from(0, {}, 'nothing'),
    'a newer epoch': from(0, { currentLeaderEpoch: 1000 }),
    'committed transactions only': (version) => ({ ...from(0)(version), isolationLevel: 1 }),
    'no topics': () => ({ maxWaitMs: 10, minBytes: 1, isolationLevel: 0, topics: [] }),
    'a session that does not exist': (version) => ({
      ...from(0)(version),
      sessionId: 77,
      sessionEpoch: 5,
    }),
  });
}

async function find(side: Side): Promise<void> {
  const at =
    (timestamp: number, partitionIndex = 0, name = 'a') =>
    () => ({
      replicaId: -1,
      topics: [{ name, partitions: [{ partitionIndex, timestamp }] }],
    });
  await inVersions(side, 'ListOffsets', {
    'the latest': at(-1),
    'the earliest': at(-2),
    'the greatest timestamp': at(-3),
    'the earliest here': at(-4),
    'the latest tiered offset': at(-5),
    'an unknown special timestamp': at(-9),
    'a time': at(T + 1),
    'a timestamp later than every record': at(T + 1e9),
    'of an empty partition': at(-1, 0, 'b'),
    'the greatest timestamp of an empty partition': at(-3, 0, 'b'),
    'a partition that does not exist': at(-1, 99),
    'a topic that does not exist': at(-1, 0, 'nothing'),
  });
  const epoch =
    (leaderEpoch: number, partition = 0, topic = 'a') =>
    () => ({
      topics: [{ topic, partitions: [{ partition, leaderEpoch }] }],
    });
  await inVersions(side, 'OffsetForLeaderEpoch', {
    'a newer epoch': epoch(1000),
    'a partition that does not exist': epoch(0, 99),
    'a topic that does not exist': epoch(0, 0, 'nothing'),
  });
}

async function remove(side: Side): Promise<void> {
  const before =
    (offset: number, partitionIndex = 0, name = 'a') =>
    () => ({
      topics: [{ name, partitions: [{ partitionIndex, offset }] }],
      timeoutMs: 5000,
    });
  await inVersions(side, 'DeleteRecords', {
    some: before(4),
    'records that are already deleted': before(1),
    'an offset beyond the end': before(1e6),
    'offset -2': before(-2),
    all: before(-1),
    'of a partition that does not exist': before(0, 99),
    'of a topic that does not exist': before(0, 0, 'nothing'),
  });
  await inVersions(side, 'DescribeLogDirs', {
    'of a topic': () => ({ topics: [{ topic: 'a', partitions: [0, 1] }] }),
  });
  await moves(side);
}

async function moves(side: Side): Promise<void> {
  const elect =
    (topic: string, partition: number, electionType = 0) =>
    () => ({
      electionType,
      timeoutMs: 5000,
      topicPartitions: [{ topic, partitions: [partition] }],
    });
  await inVersions(side, 'ElectLeaders', {
    'when the preferred replica is already the leader': elect('a', 0),
    'of a partition that does not exist': elect('a', 99),
    'of a topic that does not exist': elect('nothing', 0),
    'of an unknown kind': elect('a', 0, 7),
    unclean: elect('a', 0, 1),
  });
  const move = (name: string, partitionIndex: number, replicas: number[] | null) => () => ({
    topics: [{ name, partitions: [{ partitionIndex, replicas }] }],
  });
  await inVersions(side, 'AlterPartitionReassignments', {
    'to the current replicas': move('a', 0, [1]),
    'to a broker that does not exist': move('a', 0, [9]),
    'to nowhere': move('a', 0, []),
    'to one broker twice': move('a', 0, [1, 1]),
    'a cancellation when no reassignment is in progress': move('a', 0, null),
    'of a partition that does not exist': move('a', 99, [1]),
    'of a topic that does not exist': move('nothing', 0, [1]),
  });
  await inVersions(side, 'ListPartitionReassignments', {
    all: () => ({ topics: null }),
    'of a topic': () => ({ topics: [{ name: 'a', partitionIndexes: [0] }] }),
    'of a topic that does not exist': () => ({
      topics: [{ name: 'nothing', partitionIndexes: [0] }],
    }),
  });
}
