/**
 * Handles DescribeGroups and ListGroups from the coordinator's state, which includes decisions that
 * are not committed yet.
 */
import type { Group } from './group.ts';
import { describeConsumers } from './consumer-protocol/describe.ts';
import type {
  DescribeGroupsRequest,
  GroupDescription,
  GroupListing,
  GroupMemberDescription,
  ListGroupsRequest,
} from '../../../api/group/requests.ts';
import type { CoordinatorStep } from './coordinator-step.ts';

const NO_BYTES = new Uint8Array();

export function describeGroups(
  step: CoordinatorStep,
  request: DescribeGroupsRequest,
  token: number,
): void {
  const groups = request.groupIds.map((groupId) => {
    const group = step.group(groupId);
    if (group !== undefined) return describe(group);
    return step.state.shares.description(groupId) ?? deadGroup(groupId);
  });
  step.answer(token, { kind: 'describe', groups });
}

export function listGroups(step: CoordinatorStep, request: ListGroupsRequest, token: number): void {
  const states = request.states?.map((state) => state.toLowerCase());
  const types = request.types?.map((type) => type.toLowerCase());
  const all = Array.from(step.state.groups.values(), (group): GroupListing => ({
    groupId: group.id,
    protocolType: group.protocolType ?? '',
    state: group.consumers?.state ?? group.phase.kind,
    ...(group.consumers && { type: 'consumer' }),
  }));
  const groups = [...all, ...step.state.shares.listings()].filter(
    ({ state, type = 'classic' }) =>
      (states?.includes(state.toLowerCase()) ?? true) && (!types?.length || types.includes(type)),
  );
  step.answer(token, { kind: 'list', groups });
}

function deadGroup(groupId: string): GroupDescription {
  return {
    groupId,
    state: 'Dead',
    generationId: -1,
    protocolType: '',
    protocolName: '',
    members: [],
  };
}

function describe(group: Group): GroupDescription {
  if (group.consumers) return describeConsumers(group.consumers);
  const isStable = group.phase.kind === 'Stable';
  const protocolName = isStable ? (group.protocolName ?? '') : '';
  const members = group.members.map((member): GroupMemberDescription => {
    const { memberId, groupInstanceId, clientId, clientHost } = member;
    return {
      memberId,
      ...(groupInstanceId === undefined ? {} : { groupInstanceId }),
      clientId,
      clientHost,
      metadata: isStable ? member.metadataFor(protocolName) : NO_BYTES,
      assignment: isStable ? member.assignment : NO_BYTES,
    };
  });
  return {
    groupId: group.id,
    state: group.phase.kind,
    generationId: group.generationId,
    protocolType: group.protocolType ?? '',
    protocolName,
    members,
  };
}
