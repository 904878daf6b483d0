/**
 * Encodes the requests and responses of requests.ts as messages of share.proto, for the WebSocket
 * and for traffic between brokers.
 */
import { MalformedBytes } from '../../base/byte-reader.ts';
import { unreachable } from '../../base/invariant.ts';
import { isUuidText } from '../../base/kafka-uuid-base64url.ts';
import { ERRORS, type ErrorName } from '../../model/errors.ts';
import { uuid, type Uuid } from '../../model/ids.ts';
import { guarded } from '../../protocol/client-frame.ts';
import { flotilla } from '../../protocol/generated/share.js';
import type { Maybe } from '../wire/protobuf-field-conversions.ts';
import type { Permits, PermitsWanted } from './rate-window.ts';
import {
  ACKNOWLEDGE_TYPES,
  RECORD_STATES,
  type Acknowledgement,
  type FetchedPartition,
  type OffsetRange,
  type PartitionOutcome,
  type PartitionProgress,
  type SharedPartition,
  type ShareRequest,
  type ShareResponse,
  type TopicShare,
} from './requests.ts';
import { plainBytes } from '../../base/bytes.ts';
import { obstacleKindOf } from '../wire/old-sentences.ts';

const messages = flotilla.share.v1;
type WireRequest = flotilla.share.v1.ShareRequest.$Properties;
type WireResponse = flotilla.share.v1.ShareResponse.$Properties;
type WirePartition = flotilla.share.v1.Partition.$Properties;
type WireOutcome = flotilla.share.v1.Outcome.$Properties;
type WireProgress = flotilla.share.v1.PartitionProgress.$Properties;
type WireShare = flotilla.share.v1.TopicShare.$Properties;

export function encodeShareRequest(request: ShareRequest): Uint8Array {
  const memberId = 'memberId' in request ? request.memberId : '';
  const wire = { groupId: request.groupId, memberId, ...requestToWire(request) };
  return plainBytes(messages.ShareRequest.encode(wire).finish());
}

/** Throws MalformedBytes. */
export function decodeShareRequest(bytes: Uint8Array): ShareRequest {
  return guarded('a share request', () => requestFromWire(messages.ShareRequest.decode(bytes)));
}

export function encodeShareResponse(response: ShareResponse): Uint8Array {
  return plainBytes(messages.ShareResponse.encode(responseToWire(response)).finish());
}

/**
 * Throws MalformedBytes for invalid input. The record batches in the result are views of `bytes`,
 * not copies.
 */
export function decodeShareResponse(bytes: Uint8Array): ShareResponse {
  return guarded('a share response', () => responseFromWire(messages.ShareResponse.decode(bytes)));
}

function requestToWire(request: ShareRequest): WireRequest {
  switch (request.kind) {
    case 'heartbeat': {
      const { rackId = null, fromBeginning = false, takesAll = false } = request;
      const subscription = topicsToWire(request.topics);
      const permits = request.permits ?? null;
      return { heartbeat: { ...request, rackId, fromBeginning, takesAll, subscription, permits } };
    }
    case 'describe':
      return { describe: {} };
    case 'offsets':
      return {
        offsets: {
          withRecords: request.withRecords ?? false,
          withFinished: request.withFinished ?? null,
        },
      };
    case 'set-offsets':
      return {
        setOffsets: {
          partitions: request.partitions.map((one) => ({
            ...one,
            finished: [...(one.finished ?? [])],
          })),
        },
      };
    case 'delete-offsets':
      return { deleteOffsets: topicsToWire(request.topics) };
    case 'fetch': {
      const { takesWholeBatches = false, lockMs = null, aheadMax = null } = request;
      const subscription = topicsToWire(request.topics);
      const partitions = (request.partitions ?? []).map(partitionToWire);
      const options = {
        takesWholeBatches,
        lockMs,
        aheadMax,
        fetchNumber: request.fetchNumber ?? null,
        firstLostFetch: request.firstLostFetch ?? null,
        prefersCommitted: request.prefersCommitted ?? null,
        keepsLocks: request.keepsLocks ?? null,
      };
      return { fetch: { ...request, ...options, subscription, partitions } };
    }
    case 'acknowledge': {
      const partitions = request.partitions.map((one) => ({
        ...partitionToWire(one),
        acknowledgements: one.acknowledgements.map(acknowledgementToWire),
      }));
      return { acknowledge: { partitions, lockMs: request.lockMs ?? null } };
    }
    case 'release':
      return { release: { ignoresLastFetch: request.ignoresLastFetch ?? null } };
    case 'redeliver':
      return { redeliver: { ...request, offsets: [...request.offsets] } };
    default:
      return unreachable(request);
  }
}

function requestFromWire(wire: WireRequest): ShareRequest {
  const groupId = wire.groupId ?? '';
  const member = { groupId, memberId: wire.memberId ?? '' };
  const { heartbeat, offsets, setOffsets, deleteOffsets, fetch, acknowledge, release } = wire;
  if (heartbeat) {
    return {
      kind: 'heartbeat',
      ...member,
      memberEpoch: heartbeat.memberEpoch ?? 0,
      topics: heartbeat.subscription ? (heartbeat.subscription.topics ?? []) : undefined,
      rackId: heartbeat.rackId ?? undefined,
      permits: heartbeat.permits ? permitsWantedOf(heartbeat.permits) : undefined,
      clientId: heartbeat.clientId ?? '',
      clientHost: heartbeat.clientHost ?? '',
      fromBeginning: heartbeat.fromBeginning ?? false,
      takesAll: heartbeat.takesAll ?? false,
    };
  }
  if (wire.describe) return { kind: 'describe', groupId };
  if (offsets) {
    const withFinished = offsets.withFinished || undefined;
    return { kind: 'offsets', groupId, withRecords: offsets.withRecords ?? false, withFinished };
  }
  if (setOffsets) {
    const partitions = listOf(setOffsets.partitions, (one) => ({
      ...topicPartitionOf(one),
      offset: one.offset ?? 0,
      finished: one.finished?.length ? one.finished : undefined,
      ...(one.topicId && { topicId: idOf(one.topicId) }),
    }));
    return { kind: 'set-offsets', groupId, partitions };
  }
  if (deleteOffsets) return { kind: 'delete-offsets', groupId, topics: deleteOffsets.topics ?? [] };
  if (fetch) {
    return {
      kind: 'fetch',
      ...member,
      lockMs: fetch.lockMs ?? undefined,
      ...(fetch.subscription
        ? { topics: fetch.subscription.topics ?? [] }
        : { partitions: listOf(fetch.partitions, partitionOf) }),
      recordsMax: fetch.recordsMax ?? 0,
      takesWholeBatches: fetch.takesWholeBatches ?? false,
      bytesMax: fetch.bytesMax ?? 0,
      waitMsMax: fetch.waitMsMax ?? 0,
      aheadMax: fetch.aheadMax || undefined,
      fetchNumber: fetch.fetchNumber || undefined,
      firstLostFetch: fetch.firstLostFetch || undefined,
      prefersCommitted: fetch.prefersCommitted || undefined,
      keepsLocks: fetch.keepsLocks || undefined,
    };
  }
  if (acknowledge) {
    const partitions = listOf(acknowledge.partitions, (one) => ({
      ...partitionOf(one),
      acknowledgements: listOf(one.acknowledgements, acknowledgementOf),
    }));
    return { kind: 'acknowledge', ...member, partitions, lockMs: acknowledge.lockMs ?? undefined };
  }
  if (release)
    return { kind: 'release', ...member, ignoresLastFetch: release.ignoresLastFetch || undefined };
  if (wire.redeliver) {
    const offsets = wire.redeliver.offsets ?? [];
    return { kind: 'redeliver', groupId, ...topicPartitionOf(wire.redeliver), offsets };
  }
  throw new MalformedBytes('a share request is of an unknown kind');
}

function responseToWire(response: ShareResponse): WireResponse {
  switch (response.kind) {
    case 'heartbeat': {
      const hasAssignment = response.assignment !== undefined;
      const assignment = sharesToWire(response.assignment ?? []);
      return {
        heartbeat: { ...response, hasAssignment, assignment, permits: response.permits ?? null },
      };
    }
    case 'describe': {
      const members = response.members.map((member) => ({
        ...member,
        rackId: member.rackId ?? null,
        topics: [...member.topics],
        assignment: sharesToWire(member.assignment),
      }));
      return { describe: { groupEpoch: response.groupEpoch, members } };
    }
    case 'offsets':
      return { offsets: { partitions: response.partitions.map(progressToWire) } };
    case 'set-offsets':
      return { setOffsets: { partitions: response.partitions.map(outcomeToWire) } };
    case 'delete-offsets': {
      const partitions = response.topics.map((one) => outcomeToWire({ ...one, partition: 0 }));
      return { deleteOffsets: { partitions } };
    }
    case 'fetch':
      return { fetch: { ...response, partitions: response.partitions.map(fetchedToWire) } };
    case 'acknowledge':
      return { acknowledge: { ...response, partitions: response.partitions.map(outcomeToWire) } };
    case 'release':
      return { release: {} };
    case 'redeliver':
      return { redeliver: {} };
    default:
      return unreachable(response);
  }
}

function responseFromWire(wire: WireResponse): ShareResponse {
  const { heartbeat, describe, offsets, setOffsets, deleteOffsets, fetch, acknowledge } = wire;
  if (heartbeat) {
    return {
      kind: 'heartbeat',
      memberEpoch: heartbeat.memberEpoch ?? 0,
      heartbeatIntervalMs: heartbeat.heartbeatIntervalMs ?? 0,
      permits: heartbeat.permits ? permitsOf(heartbeat.permits) : undefined,
      assignment: heartbeat.hasAssignment ? listOf(heartbeat.assignment, shareOf) : undefined,
    };
  }
  if (describe) {
    const members = listOf(describe.members, (one) => ({
      memberId: one.memberId ?? '',
      memberEpoch: one.memberEpoch ?? 0,
      clientId: one.clientId ?? '',
      clientHost: one.clientHost ?? '',
      rackId: one.rackId ?? undefined,
      topics: one.topics ?? [],
      assignment: listOf(one.assignment, shareOf),
    }));
    const state = members.length === 0 ? 'Empty' : 'Stable';
    return { kind: 'describe', state, groupEpoch: describe.groupEpoch ?? 0, members };
  }
  if (offsets) return { kind: 'offsets', partitions: listOf(offsets.partitions, progressOf) };
  if (setOffsets) {
    return { kind: 'set-offsets', partitions: listOf(setOffsets.partitions, outcomeOf) };
  }
  if (deleteOffsets) {
    const outcomes = listOf(deleteOffsets.partitions, outcomeOf);
    return {
      kind: 'delete-offsets',
      topics: outcomes.map(({ topic, error }) => ({ topic, error })),
    };
  }
  if (fetch) {
    const partitions = listOf(fetch.partitions, fetchedOf);
    return { kind: 'fetch', lockMs: fetch.lockMs ?? 0, partitions };
  }
  if (acknowledge) {
    const partitions = listOf(acknowledge.partitions, outcomeOf);
    return { kind: 'acknowledge', lockMs: acknowledge.lockMs ?? 0, partitions };
  }
  if (wire.release) return { kind: 'release' };
  if (wire.redeliver) return { kind: 'redeliver' };
  throw new MalformedBytes('a share response is of an unknown kind');
}

function permitsWantedOf(wire: flotilla.share.v1.PermitsWanted.$Properties): PermitsWanted {
  return { count: wire.count ?? 0, max: wire.max ?? 0, perMs: wire.perMs ?? 0 };
}

function permitsOf(wire: flotilla.share.v1.Permits.$Properties): Permits {
  return { granted: wire.granted ?? 0, waitMs: wire.waitMs ?? 0 };
}

function topicsToWire(topics: readonly string[] | undefined): { topics: string[] } | null {
  return topics === undefined ? null : { topics: [...topics] };
}

function partitionToWire({ topic, topicId, partition }: SharedPartition): WirePartition {
  return { topic, partition, topicId: topicId ?? null };
}

function topicPartitionOf(wire: { topic?: Maybe<string>; partition?: Maybe<number> }) {
  return { topic: wire.topic ?? '', partition: wire.partition ?? 0 };
}

function partitionOf(wire: WirePartition): SharedPartition {
  return { ...topicPartitionOf(wire), topicId: wire.topicId ? idOf(wire.topicId) : undefined };
}

function idOf(text: Maybe<string>): Uuid {
  if (!text || !isUuidText(text)) throw new MalformedBytes('a topic id is not a UUID');
  return uuid(text);
}

function rangeOf(wire: { firstOffset?: Maybe<number>; lastOffset?: Maybe<number> }): OffsetRange {
  return { firstOffset: wire.firstOffset ?? 0, lastOffset: wire.lastOffset ?? 0 };
}

function acknowledgementToWire(
  one: Acknowledgement,
): flotilla.share.v1.Acknowledgement.$Properties {
  const types = one.types.map((type) => ACKNOWLEDGE_TYPES.indexOf(type));
  const { afterMs = null, reason = null, isUnstarted = null, upToFetch = null } = one;
  const isPostponed = one.isPostponed ?? null;
  return { ...one, types, afterMs, reason, isUnstarted, isPostponed, upToFetch };
}

function acknowledgementOf(wire: flotilla.share.v1.Acknowledgement.$Properties): Acknowledgement {
  const types = listOf(wire.types, (type) => nameOf(ACKNOWLEDGE_TYPES, type));
  const [afterMs, reason] = [wire.afterMs ?? undefined, wire.reason ?? undefined];
  const [isUnstarted, upToFetch] = [wire.isUnstarted || undefined, wire.upToFetch || undefined];
  const isPostponed = wire.isPostponed || undefined;
  return { ...rangeOf(wire), types, afterMs, reason, isUnstarted, isPostponed, upToFetch };
}

function sharesToWire(shares: readonly TopicShare[]): WireShare[] {
  return shares.map((share) => ({ ...share, partitions: [...share.partitions] }));
}

function shareOf({ topic, topicId, partitions }: WireShare): TopicShare {
  return { topic: topic ?? '', topicId: idOf(topicId), partitions: partitions ?? [] };
}

function outcomeToWire({ topic, partition, error }: PartitionOutcome): WireOutcome {
  return {
    topic,
    partition,
    error: error?.name ?? null,
    message: error?.message ?? '',
    next: error?.next ?? '',
  };
}

function outcomeOf(wire: WireOutcome): PartitionOutcome {
  const { error, message, next } = wire;
  if (!error) return topicPartitionOf(wire);
  const name = Object.hasOwn(ERRORS, error) ? (error as ErrorName) : 'UNKNOWN_SERVER_ERROR';
  return {
    ...topicPartitionOf(wire),
    error: { name, message: message ?? '', ...(next && { next }) },
  };
}

function fetchedToWire(one: FetchedPartition): WireOutcome {
  const batches = [...one.batches];
  const acquired = one.acquired.map((range) => ({
    ...range,
    isSuspect: range.isSuspect ?? null,
    wasAbandoned: range.wasAbandoned ?? null,
    rank: range.rank ?? null,
  }));
  return { ...outcomeToWire(one), topicId: one.topicId ?? null, batches, acquired };
}

function fetchedOf(wire: WireOutcome): FetchedPartition {
  const acquired = listOf(wire.acquired, (one) => ({
    ...rangeOf(one),
    attempt: one.attempt ?? 0,
    isSuspect: one.isSuspect || undefined,
    wasAbandoned: one.wasAbandoned || undefined,
    rank: one.rank || undefined,
  }));
  return { ...partitionOf(wire), ...outcomeOf(wire), batches: wire.batches ?? [], acquired };
}

function progressToWire(one: PartitionProgress): WireProgress {
  const { startOffset = null, nextOffset = null, lag = null, obstacle = null } = one;
  const records = (one.records ?? []).map((some) => {
    const { memberId = null, leftMs = null, heldMs = null, reason = null } = some;
    return { ...some, state: RECORD_STATES.indexOf(some.state), memberId, leftMs, heldMs, reason };
  });
  const hasRecords = one.records !== undefined;
  const { count: removed = null, atMs: removedAtMs = null } = one.removed ?? {};
  const isCompacted = one.isCompacted ?? null;
  return {
    ...one,
    startOffset,
    nextOffset,
    lag,
    obstacle,
    obstacleKind: one.obstacleKind ?? null,
    obstacleNext: one.obstacleNext ?? null,
    hasRecords,
    records,
    removed,
    removedAtMs,
    isCompacted,
    delayed: one.delayed ?? null,
    idleMs: one.idleMs ?? null,
    finished: [...(one.finished ?? [])],
  };
}

function progressOf(wire: WireProgress): PartitionProgress {
  const records = listOf(wire.records, (one) => ({
    ...rangeOf(one),
    state: nameOf(RECORD_STATES, one.state ?? 0),
    attempts: one.attempts ?? 0,
    memberId: one.memberId ?? undefined,
    leftMs: one.leftMs ?? undefined,
    reason: one.reason ?? undefined,
    heldMs: one.heldMs ?? undefined,
  }));
  return {
    removed: wire.removed ? { count: wire.removed, atMs: wire.removedAtMs ?? 0 } : undefined,
    isCompacted: wire.isCompacted || undefined,
    delayed: wire.delayed || undefined,
    idleMs: wire.idleMs ?? undefined,
    finished: wire.finished?.length ? wire.finished : undefined,
    ...topicPartitionOf(wire),
    topicId: idOf(wire.topicId),
    unfinished: wire.unfinished ?? 0,
    startOffset: wire.startOffset ?? undefined,
    nextOffset: wire.nextOffset ?? undefined,
    lag: wire.lag ?? undefined,
    obstacle: wire.obstacle ?? undefined,
    ...(wire.obstacle && obstacleKindOf(wire.obstacle, wire)),
    records: wire.hasRecords ? records : undefined,
  };
}

function nameOf<Name>(names: readonly Name[], number: number): Name {
  const name = names[number];
  if (name === undefined) throw new MalformedBytes(`${number} is not one of ${names.join(', ')}`);
  return name;
}

function listOf<Wire, T>(items: Maybe<readonly Wire[]>, read: (wire: Wire) => T): T[] {
  return (items ?? []).map((item) => read(item));
}
