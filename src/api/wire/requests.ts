/**
 * Converts BrokerApi requests to and from flotilla.proto messages. Used by everything that speaks
 * protobuf: the WebSocket session, the client connection, and forwarding between brokers.
 * Decoding only validates its input as far as the types of BrokerApi require. All other
 * validation is up to the broker. Larger conversions are separate functions, so that a browser bundle
 * can omit the broker's direction.
 */
import { BrokerError } from '../../model/errors.ts';
import type { NodeId } from '../../model/ids.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import type { flotilla } from '../../protocol/generated/flotilla.js';
import type {
  Acks,
  CreateTopicRequest,
  FetchRequest,
  ListOffsetsRequest,
  ProduceRequest,
} from '../broker-api.ts';
import {
  clampedUint32,
  int32,
  invalid,
  nodeIdOf,
  safeInteger,
  termOf,
  uuidOf,
  type Maybe,
} from './protobuf-field-conversions.ts';

/**
 * The maximum number of topic names or config names in one request. It is high enough for one
 * request to list every topic of the largest cluster.
 */
export const NAMES_MAX = 10_000;

const ACKS: readonly Acks[] = [-1, 1, 0];
const NO_BYTES = new Uint8Array();

interface WirePartition {
  topic?: Maybe<string>;
  partition?: Maybe<number>;
}

export function partitionToWire(tp: TopicPartition): { topic: string; partition: number } {
  return { topic: tp.topic, partition: int32(tp.partition, 'A partition') };
}

export function partitionFromWire(wire: WirePartition): TopicPartition {
  return { topic: wire.topic ?? '', partition: wire.partition ?? 0 };
}

export const partitionRequest = { toWire: partitionToWire, fromWire: partitionFromWire };

export function produceRequestToWire(
  request: ProduceRequest,
): flotilla.v1.ProduceRequest.$Properties {
  const acks = ACKS.indexOf(request.acks);
  if (acks < 0) throw new BrokerError('INVALID_REQUIRED_ACKS');
  // Copy the fields one by one, because spreading an object costs microseconds and this is the
  // hot path.
  return {
    topic: request.topic,
    partition: int32(request.partition, 'A partition'),
    acks,
    timeoutMs: clampedUint32(request.timeoutMs, 'timeoutMs'),
    trace: request.trace === true,
    transactionalId: request.transaction?.transactionalId ?? null,
    addsPartition: request.transaction?.addsPartition ?? null,
    reusesSequences: request.transaction?.reusesSequences ?? null,
    ifEndOffset: request.ifEndOffset === undefined ? null : endOffset(request.ifEndOffset),
    resumesSequence: request.resumesSequence ?? null,
    wrapsEarly: request.wrapsEarly ? true : null,
    isEarliest: request.isEarliest ? true : null,
    records: request.records,
  };
}

export function produceRequestFromWire(
  wire: flotilla.v1.ProduceRequest.$Properties,
  origin?: ProduceRequest['origin'],
): ProduceRequest {
  const acks = ACKS[wire.acks ?? 0];
  if (acks === undefined) throw new BrokerError('INVALID_REQUIRED_ACKS');
  return {
    topic: wire.topic ?? '',
    partition: wire.partition ?? 0,
    acks,
    timeoutMs: wire.timeoutMs ?? 0,
    trace: wire.trace || undefined,
    transaction:
      typeof wire.transactionalId === 'string'
        ? {
            transactionalId: wire.transactionalId,
            addsPartition: wire.addsPartition ?? false,
            ...(wire.reusesSequences ? { reusesSequences: true } : {}),
          }
        : undefined,
    // Use `??` rather than `||`, because 0 is a valid end offset. An absent field is decoded as
    // null.
    ifEndOffset: wire.ifEndOffset ?? undefined,
    resumesSequence: wire.resumesSequence || undefined,
    wrapsEarly: wire.wrapsEarly || undefined,
    isEarliest: wire.isEarliest || undefined,
    origin,
    records: wire.records ?? NO_BYTES,
  };
}

function endOffset(value: number): number {
  if (Number.isSafeInteger(value) && value >= 0) return value;
  throw invalid('ifEndOffset must be a non-negative integer.');
}

export function fetchRequestToWire(request: FetchRequest): flotilla.v1.FetchRequest.$Properties {
  return {
    ...partitionToWire(request),
    offset: safeInteger(request.offset, 'An offset'),
    bytesMin: clampedUint32(request.bytesMin, 'bytesMin'),
    bytesMax: clampedUint32(request.bytesMax, 'bytesMax'),
    waitMsMax: clampedUint32(request.waitMsMax, 'waitMsMax'),
    lastFetchedEpoch: request.lastFetchedEpoch ?? null,
    topicId: request.topicId ?? null,
    readUncommitted: request.readUncommitted ?? null,
    takesMarkers: request.takesMarkers ?? null,
    omitsRecords: request.omitsRecords ?? null,
  };
}

export function fetchRequestFromWire(wire: flotilla.v1.FetchRequest.$Properties): FetchRequest {
  const { lastFetchedEpoch: epoch, topicId } = wire;
  return {
    ...partitionFromWire(wire),
    offset: wire.offset ?? 0,
    bytesMin: wire.bytesMin ?? 0,
    bytesMax: wire.bytesMax ?? 0,
    waitMsMax: wire.waitMsMax ?? 0,
    ...(epoch === null || epoch === undefined ? {} : { lastFetchedEpoch: termOf(epoch) }),
    ...(topicId ? { topicId: uuidOf(topicId) } : {}),
    ...(wire.readUncommitted ? { readUncommitted: true } : {}),
    ...(wire.takesMarkers ? { takesMarkers: true } : {}),
    ...(wire.omitsRecords ? { omitsRecords: true } : {}),
  };
}

export function listOffsetsRequestToWire(
  request: ListOffsetsRequest,
): flotilla.v1.ListOffsetsRequest.$Properties {
  const partition = { ...partitionToWire(request), readCommitted: request.readCommitted ?? null };
  const { at } = request;
  if (at.kind === 'earliest') return { ...partition, earliest: {} };
  if (at.kind === 'latest') return { ...partition, latest: {} };
  if (at.kind === 'record') return { ...partition, from: at.from };
  return { ...partition, timestampMs: safeInteger(at.timestampMs, 'A timestamp') };
}

export function listOffsetsRequestFromWire(
  wire: flotilla.v1.ListOffsetsRequest.$Properties,
): ListOffsetsRequest {
  const partition = {
    ...partitionFromWire(wire),
    ...(wire.readCommitted ? { readCommitted: true } : {}),
  };
  if (wire.earliest) return { ...partition, at: { kind: 'earliest' } };
  if (wire.latest) return { ...partition, at: { kind: 'latest' } };
  if (typeof wire.from === 'number')
    return { ...partition, at: { kind: 'record', from: wire.from } };
  if (typeof wire.timestampMs !== 'number')
    throw invalid('list_offsets does not specify a position.');
  return { ...partition, at: { kind: 'timestamp', timestampMs: wire.timestampMs } };
}

export function describeTopicsRequestToWire(
  names?: readonly string[],
): flotilla.v1.DescribeTopicsRequest.$Properties {
  return names === undefined ? { all: true } : { names: [...names] };
}

export function describeTopicsRequestFromWire(
  wire: flotilla.v1.DescribeTopicsRequest.$Properties,
): readonly string[] | undefined {
  if (wire.all) return undefined;
  const names = wire.names ?? [];
  if (names.length > NAMES_MAX) throw invalid(`A request can name at most ${NAMES_MAX} topics.`);
  return [...new Set(names)];
}

export function createTopicRequestToWire(
  request: CreateTopicRequest,
): flotilla.v1.CreateTopicRequest.$Properties {
  const { partitionCount, replicationFactor } = request;
  return {
    name: request.name,
    partitionCount: optionalInt32(partitionCount, 'partitionCount'),
    replicationFactor: optionalInt32(replicationFactor, 'replicationFactor'),
    configs: { ...request.configs },
    validateOnly: request.validateOnly ?? false,
    automatic: request.isAutomatic ?? false,
  };
}

export function createTopicRequestFromWire(
  wire: flotilla.v1.CreateTopicRequest.$Properties,
): CreateTopicRequest {
  const { partitionCount, replicationFactor } = wire;
  if (Object.keys(wire.configs ?? {}).length > NAMES_MAX)
    throw invalid('Too many config names in one request.');
  return {
    name: wire.name ?? '',
    ...(typeof partitionCount === 'number' ? { partitionCount } : {}),
    ...(typeof replicationFactor === 'number' ? { replicationFactor } : {}),
    configs: wire.configs ?? {},
    validateOnly: wire.validateOnly ?? false,
    ...(wire.automatic ? { isAutomatic: true } : {}),
  };
}

function optionalInt32(value: number | undefined, what: string): number | null {
  return value === undefined ? null : int32(value, what);
}

export function addPartitionsRequestToWire(
  name: string,
  count: number,
): flotilla.v1.AddPartitionsRequest.$Properties {
  return { name, partitionCount: int32(count, 'partitionCount') };
}

export function addPartitionsRequestFromWire(wire: flotilla.v1.AddPartitionsRequest.$Properties): {
  name: string;
  count: number;
} {
  return { name: wire.name ?? '', count: wire.partitionCount ?? 0 };
}

type ConfigChanges = Readonly<Record<string, string | null>>;

export function alterTopicConfigRequestToWire(
  name: string,
  changes: ConfigChanges,
): flotilla.v1.AlterTopicConfigRequest.$Properties {
  const set: Record<string, string> = {};
  const reset: string[] = [];
  for (const [key, value] of Object.entries(changes)) {
    if (value === null) reset.push(key);
    else set[key] = value;
  }
  return { name, set, reset };
}

export function alterTopicConfigRequestFromWire(
  wire: flotilla.v1.AlterTopicConfigRequest.$Properties,
): {
  name: string;
  changes: ConfigChanges;
} {
  const reset = wire.reset ?? [];
  const set = Object.entries(wire.set ?? {});
  if (set.length + reset.length > NAMES_MAX) throw invalid('Too many config names in one request.');
  // Build the object from entries rather than by assignment, because a key may be `__proto__`.
  const changes = Object.fromEntries<string | null>([
    ...set,
    ...reset.map((key) => [key, null] as const),
  ]);
  return { name: wire.name ?? '', changes };
}

export function transferLeadershipRequestToWire(
  tp: TopicPartition,
  to: NodeId,
  leaderEpoch = 0,
): flotilla.v1.TransferLeadershipRequest.$Properties {
  return { ...partitionToWire(tp), to, leaderEpoch };
}

export function transferLeadershipRequestFromWire(
  wire: flotilla.v1.TransferLeadershipRequest.$Properties,
): {
  tp: TopicPartition;
  to: NodeId;
  leaderEpoch: number | undefined;
} {
  return {
    tp: partitionFromWire(wire),
    to: nodeIdOf(wire.to),
    leaderEpoch: wire.leaderEpoch || undefined,
  };
}
