/**
 * Converts the response types of the group API (defined in requests.ts) to and from the protobuf
 * messages of group.proto.
 */
import { MalformedBytes } from '../../base/byte-reader.ts';
import { unreachable } from '../../base/invariant.ts';
import type { flotilla } from '../../protocol/generated/group.js';
import {
  bytes,
  epochOf,
  errorOf,
  groupIdText,
  groupState,
  instanceOf,
  keyLimitOf,
  list,
  numberIn,
  outcomeFromWire,
  outcomeToWire,
  partitionFromWire,
  text,
  topicIdOf,
} from './codec-fields.ts';
import {
  consumerHeartbeatResponseFromWire,
  consumerHeartbeatResponseToWire,
  detailsFromWire,
  detailsToWire,
} from './consumer-protocol-codec.ts';
import { inspectedFromWire, inspectedToWire } from './member-diagnostics-codec.ts';
import { isLagTrend } from './lag-trend.ts';
import type { GroupDescription, GroupResponse, GroupResponseOf } from './requests.ts';

type Wire = flotilla.group.v1.GroupResponse.$Properties;
type WireDescription = flotilla.group.v1.GroupDescription.$Properties;

export function responseToWire(response: GroupResponse): Wire {
  switch (response.kind) {
    case 'join':
      return { join: joinToWire(response) };
    case 'sync': {
      const { protocolType, protocolName, assignment } = response;
      return { sync: { protocolType, protocolName, assignment } };
    }
    case 'heartbeat':
      return { heartbeat: {} };
    case 'consumer-heartbeat':
      return { consumerHeartbeat: consumerHeartbeatResponseToWire(response) };
    case 'leave':
      return { leave: leaveToWire(response) };
    case 'commit-offsets':
      return { commitOffsets: { partitions: response.partitions.map(outcomeToWire) } };
    case 'fetch-offsets':
      return { fetchOffsets: fetchToWire(response) };
    case 'describe':
      return { describe: { groups: response.groups.map(descriptionToWire) } };
    case 'list':
      return {
        list: {
          groups: [...response.groups],
          unlisted: [...(response.unlisted ?? [])],
        },
      };
    case 'delete':
      return {
        delete: {
          groups: response.groups.map(({ groupId, error }) => ({ groupId, error: error ?? null })),
        },
      };
    case 'delete-offsets':
      return { deleteOffsets: { partitions: response.partitions.map(outcomeToWire) } };
    case 'inspect':
      return { inspect: inspectedToWire(response) };
    case 'share':
      return { share: response.answer };
    case 'client-gone':
      return { clientGone: {} };
    default:
      return unreachable(response);
  }
}

export function responseFromWire(wire: Wire): GroupResponse {
  if (wire.heartbeat) return { kind: 'heartbeat' };
  if (wire.consumerHeartbeat) return consumerHeartbeatResponseFromWire(wire.consumerHeartbeat);
  if (wire.commitOffsets) {
    const partitions = list(wire.commitOffsets.partitions, outcomeFromWire);
    return { kind: 'commit-offsets', partitions };
  }
  if (wire.fetchOffsets) return fetchFromWire(wire.fetchOffsets);
  if (wire.join) return joinFromWire(wire.join);
  if (wire.sync) {
    const { protocolType, protocolName, assignment } = wire.sync;
    return {
      kind: 'sync',
      protocolType: text(protocolType),
      protocolName: text(protocolName),
      assignment: bytes(assignment),
    };
  }
  if (wire.leave) return leaveFromWire(wire.leave);
  if (wire.describe) {
    return { kind: 'describe', groups: list(wire.describe.groups, descriptionFromWire) };
  }
  if (wire.list) return listFromWire(wire.list);
  if (wire.delete) {
    const groups = list(wire.delete.groups, (group) => ({
      groupId: groupIdText(group.groupId),
      ...errorOf(group),
    }));
    return { kind: 'delete', groups };
  }
  if (wire.deleteOffsets) {
    const partitions = list(wire.deleteOffsets.partitions, outcomeFromWire);
    return { kind: 'delete-offsets', partitions };
  }
  if (wire.inspect) return inspectedFromWire(wire.inspect);
  if (wire.share) return { kind: 'share', answer: wire.share };
  if (wire.clientGone) return { kind: 'client-gone' };
  throw new MalformedBytes('a group response is of an unknown kind');
}

function joinToWire(response: GroupResponseOf<'join'>): NonNullable<Wire['join']> {
  const { members, ...others } = response;
  return {
    ...others,
    members: members.map(({ memberId, groupInstanceId, metadata }) => ({
      memberId,
      groupInstanceId: groupInstanceId ?? null,
      metadata,
    })),
  };
}

function joinFromWire(wire: NonNullable<Wire['join']>): GroupResponseOf<'join'> {
  return {
    kind: 'join',
    isMemberIdRequired: wire.isMemberIdRequired ?? false,
    memberId: text(wire.memberId),
    generationId: wire.generationId ?? 0,
    protocolType: text(wire.protocolType),
    protocolName: text(wire.protocolName),
    leader: text(wire.leader),
    skipAssignment: wire.skipAssignment ?? false,
    members: list(wire.members, (member) => ({
      memberId: text(member.memberId),
      ...instanceOf(member),
      metadata: bytes(member.metadata),
    })),
  };
}

function leaveToWire({ members }: GroupResponseOf<'leave'>): NonNullable<Wire['leave']> {
  return {
    members: members.map(({ memberId, groupInstanceId, error }) => ({
      memberId,
      groupInstanceId: groupInstanceId ?? null,
      error: error ?? null,
    })),
  };
}

function leaveFromWire(wire: NonNullable<Wire['leave']>): GroupResponseOf<'leave'> {
  return {
    kind: 'leave',
    members: list(wire.members, (member) => ({
      memberId: text(member.memberId),
      ...instanceOf(member),
      ...errorOf(member),
    })),
  };
}

function fetchToWire({
  offsets,
}: GroupResponseOf<'fetch-offsets'>): NonNullable<Wire['fetchOffsets']> {
  return {
    offsets: offsets.map(
      ({ topic, partition, offset, leaderEpoch, metadata, isUnstable, topicId, keyLimit }) => ({
        topic,
        partition,
        offset: offset ?? null,
        leaderEpoch: leaderEpoch ?? null,
        metadata,
        isUnstable: isUnstable ?? null,
        topicId: topicId ?? null,
        keyLimit: keyLimit ?? null,
      }),
    ),
  };
}

function fetchFromWire(wire: NonNullable<Wire['fetchOffsets']>): GroupResponseOf<'fetch-offsets'> {
  return {
    kind: 'fetch-offsets',
    offsets: list(wire.offsets, (committed) => ({
      ...partitionFromWire(committed),
      offset: committed.offset ?? undefined,
      ...epochOf(committed),
      metadata: text(committed.metadata),
      ...(committed.isUnstable ? { isUnstable: true } : {}),
      ...topicIdOf(committed),
      ...keyLimitOf(committed),
    })),
  };
}

function descriptionToWire(group: GroupDescription): WireDescription {
  const { error, members, ...others } = group;
  return {
    ...others,
    error: error ?? null,
    members: members.map(({ groupInstanceId, details, ...member }) => ({
      ...member,
      details: details ? detailsToWire(details) : null,
      groupInstanceId: groupInstanceId ?? null,
    })),
  };
}

function descriptionFromWire(wire: WireDescription): GroupDescription {
  return {
    groupId: groupIdText(wire.groupId),
    ...errorOf(wire),
    ...typeAndStateOf(wire),
    ...numberIn(wire, 'assignmentEpoch'),
    generationId: wire.generationId ?? 0,
    protocolType: text(wire.protocolType),
    protocolName: text(wire.protocolName),
    members: list(wire.members, (member) => ({
      memberId: text(member.memberId),
      ...instanceOf(member),
      clientId: text(member.clientId),
      clientHost: text(member.clientHost),
      metadata: bytes(member.metadata),
      assignment: bytes(member.assignment),
      ...(member.details && { details: detailsFromWire(member.details) }),
    })),
  };
}

function listFromWire(wire: NonNullable<Wire['list']>): GroupResponseOf<'list'> {
  return {
    kind: 'list',
    groups: list(wire.groups, ({ groupId, protocolType, trend, ...others }) => ({
      groupId: groupIdText(groupId),
      protocolType: text(protocolType),
      ...typeAndStateOf(others),
      ...numberIn(others, 'members'),
      ...numberIn(others, 'lag'),
      ...(isLagTrend(trend) ? { trend } : {}),
      ...numberIn(others, 'partitions'),
      ...numberIn(others, 'unknownPartitions'),
      ...numberIn(others, 'partialLag'),
      ...numberIn(others, 'delayed'),
    })),
    ...(wire.unlisted?.length ? { unlisted: wire.unlisted } : {}),
  };
}

function typeAndStateOf(
  wire: Pick<WireDescription, 'type' | 'state' | 'exactState'>,
): Pick<GroupDescription, 'type' | 'state'> {
  // A broker of 0.13.0 sends the closest classic state in `state`, and the real one in `exactState`.
  const { type, state, exactState } = wire;
  const isKnown = type === 'classic' || type === 'consumer' || type === 'share';
  return { ...(isKnown && { type }), state: groupState(exactState ?? state) };
}
