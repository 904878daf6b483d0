/** Converts the requests of requests.ts to and from the messages of group.proto. */
import { MalformedBytes } from '../../base/byte-reader.ts';
import { unreachable } from '../../base/invariant.ts';
import type { flotilla } from '../../protocol/generated/group.js';
import {
  bytes,
  connectionEnd,
  epochOf,
  groupIdText,
  identityFromWire,
  identityToWire,
  instanceOf,
  keyLimitOf,
  list,
  partitionFromWire,
  partitionToWire,
  reasonOf,
  retryingOf,
  text,
  topicIdOf,
} from './codec-fields.ts';
import { consumerHeartbeatFromWire, consumerHeartbeatToWire } from './consumer-protocol-codec.ts';
import type { GroupRequest, GroupRequestOf } from './requests.ts';

type Wire = flotilla.group.v1.GroupRequest.$Properties;

export function requestToWire(request: GroupRequest): Wire {
  switch (request.kind) {
    case 'join':
      return { join: joinToWire(request) };
    case 'sync':
      return { sync: syncToWire(request) };
    case 'heartbeat':
      return { heartbeat: { ...identityToWire(request), retrying: request.retrying ?? null } };
    case 'consumer-heartbeat':
      return { consumerHeartbeat: consumerHeartbeatToWire(request) };
    case 'leave':
      return { leave: leaveToWire(request) };
    case 'commit-offsets':
      return { commitOffsets: commitToWire(request) };
    case 'fetch-offsets':
      return { fetchOffsets: fetchToWire(request) };
    case 'describe':
      return { describe: { groupIds: [...request.groupIds] } };
    case 'list':
      return { list: listToWire(request) };
    case 'delete':
      return { delete: { groupIds: [...request.groupIds] } };
    case 'delete-offsets': {
      const { groupId, partitions } = request;
      return { deleteOffsets: { groupId, partitions: partitions.map(partitionToWire) } };
    }
    case 'inspect':
      return { inspect: { groupId: request.groupId } };
    case 'share':
      return { share: request };
    case 'client-gone': {
      const { kind: _kind, ...clientGone } = request;
      return { clientGone };
    }
    default:
      return unreachable(request);
  }
}

export function requestFromWire(wire: Wire): GroupRequest {
  if (wire.heartbeat)
    return {
      kind: 'heartbeat',
      ...identityFromWire(wire.heartbeat),
      ...retryingOf(wire.heartbeat),
    };
  if (wire.consumerHeartbeat) return consumerHeartbeatFromWire(wire.consumerHeartbeat);
  if (wire.commitOffsets) return commitFromWire(wire.commitOffsets);
  if (wire.fetchOffsets) return fetchFromWire(wire.fetchOffsets);
  if (wire.join) return joinFromWire(wire.join);
  if (wire.sync) return syncFromWire(wire.sync);
  if (wire.leave) return leaveFromWire(wire.leave);
  if (wire.describe) {
    return { kind: 'describe', groupIds: list(wire.describe.groupIds, groupIdText) };
  }
  if (wire.list) {
    return {
      kind: 'list',
      ...(wire.list.all ? {} : { states: list(wire.list.states, text) }),
      ...(wire.list.types?.length ? { types: list(wire.list.types, text) } : {}),
      ...(wire.list.allowsPartial ? { allowsPartial: true } : {}),
      ...(wire.list.withLag ? { withLag: true } : {}),
      ...(typeof wire.list.topic === 'string' ? { topic: text(wire.list.topic) } : {}),
    };
  }
  if (wire.delete) return { kind: 'delete', groupIds: list(wire.delete.groupIds, groupIdText) };
  if (wire.deleteOffsets) {
    const { groupId, partitions } = wire.deleteOffsets;
    return {
      kind: 'delete-offsets',
      groupId: groupIdText(groupId),
      partitions: list(partitions, partitionFromWire),
    };
  }
  if (wire.inspect) return { kind: 'inspect', groupId: groupIdText(wire.inspect.groupId) };
  if (wire.share) {
    return {
      kind: 'share',
      groupId: groupIdText(wire.share.groupId),
      call: bytes(wire.share.call),
    };
  }
  if (wire.clientGone) {
    const { groupId, memberId, how, returnsSoon } = wire.clientGone;
    return {
      kind: 'client-gone',
      groupId: groupIdText(groupId),
      memberId: text(memberId),
      how: connectionEnd(how),
      ...(returnsSoon ? { returnsSoon } : {}),
    };
  }
  throw new MalformedBytes('a group request is of an unknown kind');
}

function listToWire(request: GroupRequestOf<'list'>): NonNullable<Wire['list']> {
  const { states, types = [], withLag = false, topic = null } = request;
  return {
    all: states === undefined,
    states: [...(states ?? [])],
    types: [...types],
    withLag,
    allowsPartial: request.allowsPartial ?? null,
    topic,
  };
}

function joinToWire(request: GroupRequestOf<'join'>): NonNullable<Wire['join']> {
  const { groupInstanceId, protocols, reason, ...others } = request;
  return {
    ...others,
    groupInstanceId: groupInstanceId ?? null,
    protocols: [...protocols],
    reason: reason ?? null,
  };
}

function joinFromWire(wire: NonNullable<Wire['join']>): GroupRequestOf<'join'> {
  return {
    kind: 'join',
    groupId: groupIdText(wire.groupId),
    memberId: text(wire.memberId),
    ...instanceOf(wire),
    clientId: text(wire.clientId),
    clientHost: text(wire.clientHost),
    sessionTimeoutMs: wire.sessionTimeoutMs ?? 0,
    rebalanceTimeoutMs: wire.rebalanceTimeoutMs ?? 0,
    protocolType: text(wire.protocolType),
    protocols: list(wire.protocols, ({ name, metadata }) => ({
      name: text(name),
      metadata: bytes(metadata),
    })),
    requiresKnownMemberId: wire.requiresKnownMemberId ?? false,
    ...reasonOf(wire),
  };
}

function syncToWire(request: GroupRequestOf<'sync'>): NonNullable<Wire['sync']> {
  return {
    member: identityToWire(request),
    protocolType: request.protocolType ?? null,
    protocolName: request.protocolName ?? null,
    assignments: [...request.assignments],
  };
}

function syncFromWire(wire: NonNullable<Wire['sync']>): GroupRequestOf<'sync'> {
  const { protocolType, protocolName } = wire;
  return {
    kind: 'sync',
    ...identityFromWire(wire.member),
    ...(typeof protocolType === 'string' ? { protocolType: text(protocolType) } : {}),
    ...(typeof protocolName === 'string' ? { protocolName: text(protocolName) } : {}),
    assignments: list(wire.assignments, ({ memberId, assignment }) => ({
      memberId: text(memberId),
      assignment: bytes(assignment),
    })),
  };
}

function leaveToWire({ groupId, members }: GroupRequestOf<'leave'>): NonNullable<Wire['leave']> {
  return {
    groupId,
    members: members.map(({ memberId, groupInstanceId, reason }) => ({
      memberId,
      groupInstanceId: groupInstanceId ?? null,
      reason: reason ?? null,
    })),
  };
}

function leaveFromWire(wire: NonNullable<Wire['leave']>): GroupRequestOf<'leave'> {
  return {
    kind: 'leave',
    groupId: groupIdText(wire.groupId),
    members: list(wire.members, (member) => ({
      memberId: text(member.memberId),
      ...instanceOf(member),
      ...reasonOf(member),
    })),
  };
}

function commitToWire(
  request: GroupRequestOf<'commit-offsets'>,
): NonNullable<Wire['commitOffsets']> {
  return {
    member: identityToWire(request),
    transaction: request.transaction ?? null,
    predatesEpochs: request.predatesEpochs ?? null,
    mayWait: request.mayWait || null,
    offsets: request.offsets.map(
      ({
        topic,
        partition,
        offset,
        leaderEpoch,
        metadata,
        onlyForward,
        topicId,
        keyLimit,
        replaces,
      }) => ({
        topic,
        partition,
        offset,
        leaderEpoch: leaderEpoch ?? null,
        metadata,
        onlyForward: onlyForward ?? null,
        topicId: topicId ?? null,
        keyLimit: keyLimit ?? null,
        replaces: replaces ?? null,
      }),
    ),
  };
}

function commitFromWire(
  wire: NonNullable<Wire['commitOffsets']>,
): GroupRequestOf<'commit-offsets'> {
  return {
    kind: 'commit-offsets',
    ...identityFromWire(wire.member),
    offsets: list(wire.offsets, (committed) => ({
      ...partitionFromWire(committed),
      offset: committed.offset ?? 0,
      ...epochOf(committed),
      metadata: text(committed.metadata),
      ...(committed.onlyForward ? { onlyForward: true as const } : {}),
      ...topicIdOf(committed),
      ...keyLimitOf(committed),
      ...(typeof committed.replaces === 'number' && { replaces: committed.replaces }),
    })),
    ...(wire.predatesEpochs ? { predatesEpochs: true } : {}),
    ...(wire.mayWait ? { mayWait: true } : {}),
    ...(wire.transaction && {
      transaction: {
        transactionalId: text(wire.transaction.transactionalId),
        producerId: wire.transaction.producerId ?? 0,
        producerEpoch: wire.transaction.producerEpoch ?? 0,
        addsPartition: wire.transaction.addsPartition ?? false,
      },
    }),
  };
}

function fetchToWire(request: GroupRequestOf<'fetch-offsets'>): NonNullable<Wire['fetchOffsets']> {
  const { groupId, memberId, generationId, partitions } = request;
  return {
    groupId,
    memberId: memberId ?? null,
    generationId: generationId ?? null,
    all: partitions === undefined,
    partitions: (partitions ?? []).map(partitionToWire),
    keepsZero: request.keepsZero ?? null,
  };
}

function fetchFromWire(wire: NonNullable<Wire['fetchOffsets']>): GroupRequestOf<'fetch-offsets'> {
  const { memberId, generationId } = wire;
  return {
    kind: 'fetch-offsets',
    groupId: groupIdText(wire.groupId),
    ...(typeof memberId === 'string' ? { memberId: text(memberId) } : {}),
    ...(typeof generationId === 'number' ? { generationId } : {}),
    ...(wire.all ? {} : { partitions: list(wire.partitions, partitionFromWire) }),
    ...(wire.keepsZero === true && { keepsZero: true }),
  };
}
