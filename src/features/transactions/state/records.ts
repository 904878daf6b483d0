/**
 * The records of __transaction_state, in Kafka's formats so that Kafka's tools can read them
 * (docs/internals/formats/transaction-state.md). Fields that Kafka's record lacks are stored as tagged
 * fields, numbered from 1000.
 */
import { MalformedBytes } from '../../../base/byte-reader.ts';
import type { Uuid } from '../../../model/ids.ts';
import { Message } from '../../../protocol/kafka/api-definition.ts';
import {
  bool,
  int16,
  int32,
  int64,
  int8,
  list,
  string,
  structs,
  uuid,
} from '../../../protocol/kafka/message-schema-dsl.ts';
import { parseVersions } from '../../../protocol/kafka/api-version-range.ts';
import { WireReader } from '../../../protocol/kafka/wire-reader.ts';
import { WireWriter } from '../../../protocol/kafka/wire-writer.ts';
import {
  TRANSACTION_PHASES,
  type TransactionPartition,
} from '../../../api/transaction/requests.ts';
import type { TransactionState } from './transactional-id-state.ts';

const KEY_VERSION = 0;
const VALUE_VERSION = 1;

const KEY = new Message({ transactionalId: string() }, parseVersions('0'), Infinity);
const VALUE = new Message(
  {
    producerId: int64(),
    producerEpoch: int16(),
    timeoutMs: int32(),
    status: int8(),
    topics: structs({ topic: string(), partitions: list(int32()), topicId: uuid({ tag: 1000 }) }),
    updatedMs: int64(),
    startedMs: int64(),
    transactionNumber: int64({ tag: 1000 }),
    previousId: int64({ tag: 1001, default: -1 }),
    previousEpoch: int16({ tag: 1002, default: -1 }),
    hasTimedOut: bool({ tag: 1003 }),
    initToken: int64({ tag: 1004 }),
  },
  parseVersions('1'),
  VALUE_VERSION,
);

export function encodeTransactionKey(transactionalId: string): Uint8Array {
  const writer = new WireWriter().int16(KEY_VERSION);
  KEY.write(writer, KEY_VERSION, { transactionalId });
  return writer.finish();
}

export function encodeTransactionValue(state: TransactionState): Uint8Array {
  const { phase, partitions, previous, startedMs = -1, initToken = 0, ...same } = state;
  const writer = new WireWriter().int16(VALUE_VERSION);
  VALUE.write(writer, VALUE_VERSION, {
    ...same,
    startedMs,
    initToken,
    status: TRANSACTION_PHASES.indexOf(phase),
    topics: byTopic(partitions),
    previousId: previous?.producerId ?? -1,
    previousEpoch: previous?.producerEpoch ?? -1,
  });
  return writer.finish();
}

/**
 * Throws MalformedBytes if the key is invalid or has a newer format version. Skipping a newer
 * record would make this replica's state silently diverge from that of the other replicas.
 */
export function decodeTransactionKey(bytes: Uint8Array): string {
  return KEY.read(readerOf(bytes, KEY_VERSION), KEY_VERSION).transactionalId;
}

/** Throws MalformedBytes if the value is invalid or has a newer format version. */
export function decodeTransactionValue(bytes: Uint8Array): TransactionState {
  const value = VALUE.read(readerOf(bytes, VALUE_VERSION), VALUE_VERSION);
  const { status, topics, previousId, previousEpoch, startedMs, initToken, ...same } = value;
  const phase = TRANSACTION_PHASES[status];
  if (phase === undefined)
    throw new MalformedBytes(`a transaction has the unknown state ${status}`);
  return {
    ...same,
    ...(initToken !== 0 && { initToken }),
    phase,
    startedMs: startedMs === -1 ? undefined : startedMs,
    previous: previousId < 0 ? undefined : { producerId: previousId, producerEpoch: previousEpoch },
    partitions: topics.flatMap(({ topic, topicId, partitions }) =>
      partitions.map((partition) => ({ topic, topicId, partition })),
    ),
  };
}

function readerOf(bytes: Uint8Array, known: number): WireReader {
  const reader = new WireReader(bytes);
  const version = reader.int16();
  if (version === known) return reader;
  throw new MalformedBytes(
    `__transaction_state contains a record of version ${version}, which this version of Flotilla does not support; start the newer version that wrote it`,
  );
}

interface TopicPartitions {
  readonly topic: string;
  readonly topicId: Uuid;
  readonly partitions: number[];
}

function byTopic(partitions: readonly TransactionPartition[]): TopicPartitions[] {
  const topics = new Map<Uuid, TopicPartitions>();
  for (const { topic, topicId, partition } of partitions) {
    const known = topics.get(topicId);
    if (known === undefined) topics.set(topicId, { topic, topicId, partitions: [partition] });
    else known.partitions.push(partition);
  }
  return [...topics.values()];
}
