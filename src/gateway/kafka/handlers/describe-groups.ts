/**
 * DescribeGroups, 0 to 6, at any broker: kafkajs asks the same one until its retries are used up, even if the
 * coordinator changes. From 4 on with static members; a group that is not there is Dead, from 6 on also an error.
 *
 * Clients with version 6 know the other types of groups, and ask for them with other requests. Older ones get such a group
 * in classic words: Kafka calls it Dead, though it works.
 */
import type { GroupDescription, GroupState } from '../../../group/requests.ts';
import { ERRORS } from '../../../model/errors.ts';
import type { ResponseDraft } from '../../../protocol/kafka/registry.ts';
import { operationsOn } from '../authorized-operations.ts';
import type { Handler } from '../call.ts';
import { groupErrorCode, NO_ERROR } from '../error-codes.ts';
import { PATIENT } from '../group-members.ts';

type Draft = ResponseDraft<'DescribeGroups'>['groups'][number];

const CLASSIC_STATES: Partial<Record<GroupState, GroupState>> = {
  Assigning: 'PreparingRebalance',
  Reconciling: 'CompletingRebalance',
};

export const describeGroups: Handler<'DescribeGroups'> = async ({ version, body }, at) => {
  const groupIds = body.groups;
  const { groups } = await at.broker.group({ kind: 'describe', groupIds }, PATIENT);
  const withOperations = (draft: Draft): Draft => {
    if (!body.includeAuthorizedOperations || draft.errorCode !== NO_ERROR) return draft;
    const authorizedOperations = operationsOn({ kind: 'group', name: draft.groupId }, at.access);
    return { ...draft, authorizedOperations };
  };
  return { groups: groups.map((group) => withOperations(draftOf(group, version))) };
};

function draftOf(group: GroupDescription, version: number): Draft {
  const { groupId, error, state, protocolType, protocolName, members, type = 'classic' } = group;
  if (type !== 'classic' && error === undefined && version >= 6) {
    return {
      errorCode: ERRORS.GROUP_ID_NOT_FOUND.code,
      groupId,
      groupState: 'Dead',
      errorMessage: `The group ${groupId} is a ${type} group, not a classic one.`,
      protocolType: '',
      protocolData: '',
      members: [],
    };
  }
  const isUnknown = state === 'Dead' && (error === undefined || error === 'GROUP_ID_NOT_FOUND');
  const unknown = {
    errorCode: ERRORS.GROUP_ID_NOT_FOUND.code,
    errorMessage: `There is no group ${groupId}.`.slice(0, 300),
  };
  return {
    ...(isUnknown && version >= 6
      ? unknown
      : { errorCode: isUnknown ? groupErrorCode(undefined) : groupErrorCode(error) }),
    groupId,
    // A group that could not be asked about has no state.
    groupState: error === undefined || isUnknown ? (CLASSIC_STATES[state] ?? state) : '',
    protocolType,
    protocolData: protocolName,
    members: members.map((member) => ({
      memberId: member.memberId,
      groupInstanceId: member.groupInstanceId ?? null,
      clientId: member.clientId,
      clientHost: member.clientHost,
      memberMetadata: member.metadata,
      memberAssignment: member.assignment,
    })),
  };
}
