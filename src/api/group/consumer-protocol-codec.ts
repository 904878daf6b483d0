/**
 * Converts between the request types of the new consumer protocol (requests.ts) and the Protobuf
 * messages in group.proto.
 */
import { MalformedBytes } from '../../base/byte-reader.ts';
import type { Uuid } from '../../model/ids.ts';
import type { flotilla } from '../../protocol/generated/group.js';
import {
  groupIdText,
  instanceOf,
  list,
  numberIn,
  retryingOf,
  text,
  textIn,
} from './codec-fields.ts';
import type { Maybe } from '../wire/protobuf-field-conversions.ts';
import type {
  AssignedTopic,
  ConsumerDetails,
  ConsumerHeartbeatRequest,
  ConsumerHeartbeatResponse,
  PartitionsOfTopic,
} from './requests.ts';

type WireRequest = flotilla.group.v1.ConsumerHeartbeat.$Properties;
type WireResponse = flotilla.group.v1.ConsumerHeartbeatHeard.$Properties;
type WireDetails = flotilla.group.v1.ConsumerDetails.$Properties;
type WireTopic = flotilla.group.v1.PartitionsOfTopic.$Properties;

export function consumerHeartbeatToWire(request: ConsumerHeartbeatRequest): WireRequest {
  const { kind: _kind, topics, owned, ...others } = request;
  return {
    ...others,
    topics: topics ? { names: [...topics] } : null,
    owned: owned ? { topics: owned.map(topicToWire) } : null,
  };
}

export function consumerHeartbeatFromWire(wire: WireRequest): ConsumerHeartbeatRequest {
  return {
    kind: 'consumer-heartbeat',
    groupId: groupIdText(wire.groupId),
    memberId: text(wire.memberId),
    memberEpoch: wire.memberEpoch ?? 0,
    ...instanceOf(wire),
    clientId: text(wire.clientId),
    clientHost: text(wire.clientHost),
    ...textIn(wire, 'rackId'),
    ...numberIn(wire, 'rebalanceTimeoutMs'),
    ...(wire.topics && { topics: list(wire.topics.names, text) }),
    ...textIn(wire, 'regex'),
    ...textIn(wire, 'assignor'),
    ...(wire.owned && { owned: list(wire.owned.topics, partitionsFromWire) }),
    ...numberIn(wire, 'sessionTimeoutMs'),
    ...numberIn(wire, 'waitMs'),
    ...textIn(wire, 'reason'),
    ...retryingOf(wire),
  };
}

export function consumerHeartbeatResponseToWire(response: ConsumerHeartbeatResponse): WireResponse {
  const { kind: _kind, assignment, ...others } = response;
  return { ...others, assignment: assignment ? { topics: assignment.map(topicToWire) } : null };
}

export function consumerHeartbeatResponseFromWire(wire: WireResponse): ConsumerHeartbeatResponse {
  return {
    kind: 'consumer-heartbeat',
    memberId: text(wire.memberId),
    memberEpoch: wire.memberEpoch ?? 0,
    heartbeatIntervalMs: wire.heartbeatIntervalMs ?? 0,
    ...(wire.assignment && { assignment: list(wire.assignment.topics, topicFromWire) }),
    ...(wire.isPending === true && { isPending: true }),
  };
}

export function detailsToWire(details: ConsumerDetails): WireDetails {
  return {
    ...details,
    topics: [...details.topics],
    assigned: details.assigned.map(topicToWire),
    target: details.target.map(topicToWire),
  };
}

export function detailsFromWire(wire: WireDetails): ConsumerDetails {
  return {
    memberEpoch: wire.memberEpoch ?? 0,
    isClassic: wire.isClassic ?? false,
    ...textIn(wire, 'rackId'),
    topics: list(wire.topics, text),
    ...textIn(wire, 'regex'),
    assigned: list(wire.assigned, topicFromWire),
    target: list(wire.target, topicFromWire),
  };
}

function topicToWire(topic: PartitionsOfTopic): WireTopic {
  return { ...topic, partitions: [...topic.partitions] };
}

function partitionsFromWire(wire: WireTopic): PartitionsOfTopic {
  return { topicId: topicIdOf(wire.topicId), partitions: list(wire.partitions, (one) => one) };
}

function topicFromWire(wire: WireTopic): AssignedTopic {
  return { topic: text(wire.topic), ...partitionsFromWire(wire) };
}

function topicIdOf(value: Maybe<string>): Uuid {
  const id = value ?? '';
  if (/^[\w-]{22}$/.test(id)) return id as Uuid;
  throw new MalformedBytes(
    `topic_id must be the topic's 22-character id from the assignment, not ${JSON.stringify(id.slice(0, 100))}`,
  );
}
