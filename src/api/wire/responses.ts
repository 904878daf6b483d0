/** Converts BrokerApi results to and from flotilla.proto messages. See requests.ts. */
import { BrokerError, errorNameOf, ERRORS, type LogRange } from '../../model/errors.ts';
import type { flotilla } from '../../protocol/generated/flotilla.js';
import type {
  BrokerDescription,
  ClusterDescription,
  ClusterHealth,
  ConfigEntry,
  CreatedTopic,
  FetchResult,
  ListedOffset,
  PartitionLeadership,
  ProducerIdentity,
  ProduceReceipt,
  TopicDescription,
} from '../broker-api.ts';
import {
  lastStableOf,
  nodeIdOf,
  offsetOf,
  optionalNodeId,
  termOf,
  uuidOf,
  wordOf,
  type Maybe,
} from './protobuf-field-conversions.ts';
import type { ProduceTrace } from '../../model/produce-latency-trace.ts';
import { detailOf, type ErrorDetail } from '../../model/problem.ts';
import { errorDetailIn } from './old-sentences.ts';

const WAITED_FOR = ['synced-on-majority', 'appended-on-leader', 'sent'] as const;
const CONFIG_SOURCES = ['default', 'broker', 'topic'] as const;

export function errorResponseToWire(error: BrokerError): flotilla.v1.ErrorResponse.$Properties {
  const { code, errorName, retriable, logRange = null, trace, faultyRecords } = error;
  const how = trace === undefined ? null : traceToWire(trace);
  const faulty = faultyRecords === undefined ? {} : { faultyRecords: [...faultyRecords] };
  const throttle = error.throttleMs === undefined ? {} : { throttleMs: error.throttleMs };
  return {
    code,
    name: errorName,
    reason: '',
    ...detailOf(error),
    retriable,
    logRange,
    trace: how,
    ...faulty,
    ...throttle,
  };
}

/** Finds the error by its name, or by its code if a newer broker sends a name that is not known here. */
export function errorResponseFromWire(wire: flotilla.v1.ErrorResponse.$Properties): BrokerError {
  const { name, code, message, logRange } = wire;
  if (name && Object.hasOwn(ERRORS, name)) {
    const range = logRange ? logRangeFromWire(logRange) : undefined;
    const error = new BrokerError(name as keyof typeof ERRORS, detailFromWire(wire), range);
    if (wire.faultyRecords?.length) error.faultyRecords = wire.faultyRecords;
    if (typeof wire.throttleMs === 'number') error.throttleMs = wire.throttleMs;
    if (wire.trace) error.trace = traceFromWire(wire.trace);
    return error;
  }
  const known = errorNameOf(code ?? ERRORS.UNKNOWN_SERVER_ERROR.code);
  return new BrokerError(known, `${name || `error ${code}`}: ${message}`);
}

function detailFromWire(wire: flotilla.v1.TopicError.$Properties): ErrorDetail {
  return detailOf(
    typeof wire.reason === 'string' ? (wire as ErrorDetail) : errorDetailIn(wire.message ?? ''),
  );
}

function logRangeFromWire(wire: flotilla.v1.LogRange.$Properties): LogRange {
  const { truncatedTo } = wire;
  return {
    startOffset: offsetOf(wire.startOffset),
    endOffset: offsetOf(wire.endOffset),
    ...(typeof truncatedTo === 'number' ? { truncatedTo: offsetOf(truncatedTo) } : {}),
  };
}

export function produceReceiptToWire(
  receipt: ProduceReceipt,
): flotilla.v1.ProduceResponse.$Properties {
  return {
    baseOffset: receipt.baseOffset,
    lastOffset: receipt.lastOffset,
    leaderEpoch: receipt.leaderEpoch,
    logAppendTimeMs: receipt.logAppendTimeMs,
    logStartOffset: receipt.logStartOffset,
    waitedFor: WAITED_FOR.indexOf(receipt.waitedFor),
    trace: receipt.trace === undefined ? null : traceToWire(receipt.trace),
  };
}

export function produceReceiptFromWire(
  wire: flotilla.v1.ProduceResponse.$Properties,
): ProduceReceipt {
  return {
    baseOffset: offsetOf(wire.baseOffset),
    lastOffset: offsetOf(wire.lastOffset),
    leaderEpoch: termOf(wire.leaderEpoch),
    logAppendTimeMs: wire.logAppendTimeMs ?? 0,
    logStartOffset: offsetOf(wire.logStartOffset),
    waitedFor: wordOf(WAITED_FOR, wire.waitedFor, 'way to acknowledge'),
    ...(wire.trace ? { trace: traceFromWire(wire.trace) } : {}),
  };
}

/**
 * Converts the header of a fetch response. The record batches are not part of the header, and are
 * sent unchanged alongside it.
 */
export function fetchHeaderToWire(result: FetchResult): flotilla.v1.FetchResponse.$Properties {
  const { highWatermark, logStartOffset, leaderEpoch, lastStableOffset = null } = result;
  return { highWatermark, logStartOffset, leaderEpoch, lastStableOffset };
}

export function fetchHeaderFromWire(
  wire: flotilla.v1.FetchResponse.$Properties,
  batches: readonly Uint8Array[],
): FetchResult {
  return {
    batches,
    highWatermark: offsetOf(wire.highWatermark),
    ...lastStableOf(wire),
    logStartOffset: offsetOf(wire.logStartOffset),
    leaderEpoch: termOf(wire.leaderEpoch),
  };
}

/** It is a function of its own so that the client's bundles can leave it out. */
export function listedOffsetToWire(
  listed: ListedOffset,
): flotilla.v1.ListOffsetsResponse.$Properties {
  const {
    offset = null,
    timestampMs = null,
    leaderEpoch,
    isPartial = null,
    deletedEnd = null,
  } = listed;
  return { offset, timestampMs, leaderEpoch, isPartial, deletedEnd };
}

export function listedOffsetFromWire(
  wire: flotilla.v1.ListOffsetsResponse.$Properties,
): ListedOffset {
  return {
    offset: typeof wire.offset === 'number' ? offsetOf(wire.offset) : undefined,
    timestampMs: wire.timestampMs ?? undefined,
    leaderEpoch: termOf(wire.leaderEpoch),
    isPartial: wire.isPartial ?? undefined,
    deletedEnd: wire.deletedEnd ?? undefined,
  };
}

export function clusterDescriptionToWire(
  cluster: ClusterDescription,
): flotilla.v1.DescribeClusterResponse.$Properties {
  const { clusterId, nodeId, controller, brokers, pathPrefix = null } = cluster;
  const leader = controller ?? null;
  return { clusterId, nodeId, controller: leader, brokers: [...brokers], pathPrefix };
}

export function clusterDescriptionFromWire(
  wire: flotilla.v1.DescribeClusterResponse.$Properties,
): ClusterDescription {
  return {
    clusterId: uuidOf(wire.clusterId),
    nodeId: nodeIdOf(wire.nodeId),
    controller: optionalNodeId(wire.controller),
    brokers: (wire.brokers ?? []).map(brokerFromWire),
    ...(wire.pathPrefix ? { pathPrefix: wire.pathPrefix } : {}),
  };
}

export function brokerFromWire(wire: flotilla.v1.Broker.$Properties): BrokerDescription {
  return {
    nodeId: nodeIdOf(wire.nodeId),
    host: wire.host ?? '',
    httpPort: wire.httpPort ?? 0,
    peerPort: wire.peerPort ?? 0,
    ...(wire.peerHost ? { peerHost: wire.peerHost } : {}),
    isConnected: wire.isConnected ?? false,
    ...(wire.rack ? { rack: wire.rack } : {}),
    ...(wire.isDraining ? { isDraining: true } : {}),
  };
}

export function producerIdentityFromWire(
  wire: flotilla.v1.InitProducerIdResponse.$Properties,
): ProducerIdentity {
  return { producerId: wire.producerId ?? 0, producerEpoch: wire.producerEpoch ?? 0 };
}

export function topicDescriptionsToWire(
  topics: readonly TopicDescription[],
): flotilla.v1.DescribeTopicsResponse.$Properties {
  return {
    topics: topics.map((topic) => ({
      name: topic.name,
      topicId: topic.topicId ?? null,
      error: topic.error ? { reason: '', ...topic.error } : null,
      partitions: topic.partitions.map(leadershipToWire),
      partitionCount: topic.partitionCount ?? null,
    })),
  };
}

export function topicDescriptionsFromWire(
  wire: flotilla.v1.DescribeTopicsResponse.$Properties,
): TopicDescription[] {
  return (wire.topics ?? []).map(topicFromWire);
}

function topicFromWire(wire: flotilla.v1.Topic.$Properties): TopicDescription {
  const { topicId, error } = wire;
  return {
    name: wire.name ?? '',
    ...(topicId ? { topicId: uuidOf(topicId) } : {}),
    ...(error ? { error: { name: error.name ?? '', ...detailFromWire(error) } } : {}),
    partitions: (wire.partitions ?? []).map(leadershipFromWire),
    ...(wire.partitionCount ? { partitionCount: wire.partitionCount } : {}),
  };
}

function leadershipToWire(row: PartitionLeadership): flotilla.v1.PartitionLeadership.$Properties {
  return {
    partition: row.partition,
    leader: row.leader ?? null,
    leaderEpoch: row.leaderEpoch,
    replicas: [...row.replicas],
    inSyncReplicas: [...row.inSyncReplicas],
    target: [...(row.target ?? [])],
  };
}

function leadershipFromWire(
  wire: flotilla.v1.PartitionLeadership.$Properties,
): PartitionLeadership {
  return {
    partition: wire.partition ?? 0,
    leader: optionalNodeId(wire.leader),
    leaderEpoch: termOf(wire.leaderEpoch),
    replicas: (wire.replicas ?? []).map(nodeIdOf),
    inSyncReplicas: (wire.inSyncReplicas ?? []).map(nodeIdOf),
    ...(wire.target?.length ? { target: wire.target.map(nodeIdOf) } : {}),
  };
}

export function createdTopicToWire(
  topic: CreatedTopic,
): flotilla.v1.CreateTopicResponse.$Properties {
  return { ...topic, warnings: [...topic.warnings] };
}

export function createdTopicFromWire(
  wire: flotilla.v1.CreateTopicResponse.$Properties,
): CreatedTopic {
  return {
    name: wire.name ?? '',
    topicId: uuidOf(wire.topicId),
    partitionCount: wire.partitionCount ?? 0,
    replicationFactor: wire.replicationFactor ?? 0,
    warnings: wire.warnings ?? [],
  };
}

export function configEntriesToWire(
  entries: readonly ConfigEntry[],
): flotilla.v1.DescribeTopicConfigResponse.$Properties {
  return {
    entries: entries.map((entry) => ({
      ...entry,
      source: CONFIG_SOURCES.indexOf(entry.source),
    })),
  };
}

export function configEntriesFromWire(
  wire: flotilla.v1.DescribeTopicConfigResponse.$Properties,
): ConfigEntry[] {
  return (wire.entries ?? []).map((entry) => ({
    name: entry.name ?? '',
    value: entry.value ?? '',
    source: wordOf(CONFIG_SOURCES, entry.source, 'source of a setting'),
    documentation: entry.documentation ?? '',
    hasEffect: entry.hasEffect ?? false,
  }));
}

export function clusterHealthToWire(
  health: ClusterHealth,
): flotilla.v1.ClusterHealthResponse.$Properties {
  return {
    ...health,
    reasons: [...health.reasons],
    commands: [...(health.commands ?? [])],
    warnings: [...(health.warnings ?? [])],
    problems: [...(health.problems ?? [])],
  };
}

export function clusterHealthFromWire(
  wire: flotilla.v1.ClusterHealthResponse.$Properties,
): ClusterHealth {
  // The decoder leaves out what has its default value, and no text is empty.
  const { commands, warnings, problems } = wire as Partial<ClusterHealth>;
  return {
    isHealthy: wire.isHealthy ?? false,
    ...(problems?.length && { problems: problems.map((one) => ({ ...one })) }),
    reasons: wire.reasons ?? [],
    ...(commands?.length && { commands }),
    ...(warnings?.length && { warnings: warnings.map((one) => ({ ...one })) }),
    brokersConnected: count(wire.brokersConnected),
    brokersKnown: count(wire.brokersKnown),
    partitions: count(wire.partitions),
    partitionsWithoutLeader: count(wire.partitionsWithoutLeader),
    partitionsUnderReplicated: count(wire.partitionsUnderReplicated),
  };
}

function count(value: Maybe<number>): number {
  return value ?? 0;
}

type Wire = flotilla.v1.ProduceTrace.$Properties;

/**
 * Converts a ProduceTrace to and from its flotilla.proto message. Both use the same names and
 * units, and absent fields are omitted.
 */
function traceToWire(trace: ProduceTrace): Wire {
  return { ...trace, replicas: [...trace.replicas] };
}

function traceFromWire({ replicas, forwarded, ...rest }: Wire): ProduceTrace {
  return {
    ...rest,
    replicas: (replicas ?? []).map((replica) => ({ ...replica })),
    ...(forwarded && { forwarded: { ...forwarded } }),
  } as unknown as ProduceTrace;
}
