/**
 * DescribeGroups v0-6. Any broker can handle it, because kafkajs keeps retrying the same broker
 * even if the coordinator changes. From v4, the response includes group instance ids. An unknown
 * group is reported as Dead, and from v6 also with an error.
 *
 * In v0-5, a non-classic group is described as if it were a classic group, whereas Kafka reports it
 * as Dead. In v6, it gets an error, because a v6 client can use ConsumerGroupDescribe or
 * ShareGroupDescribe.
 */
import type { GroupDescription, GroupState } from '../../../api/group/requests.ts';
import { ERRORS } from '../../../model/errors.ts';
import type { ResponseDraft } from '../../../protocol/kafka/api-registry.ts';
import { operationsOn } from '../authorized-operations.ts';
import type { Handler } from '../handler-types.ts';
import { kafkaErrorCode, NO_ERROR } from '../error-codes.ts';
import { WAIT_FOR_COORDINATOR } from '../group-request-conversion.ts';

type Draft = ResponseDraft<'DescribeGroups'>['groups'][number];

const CLASSIC_STATES: Partial<Record<GroupState, GroupState>> = {
  Assigning: 'PreparingRebalance',
  Reconciling: 'CompletingRebalance',
};

export const describeGroups: Handler<'DescribeGroups'> = async ({ version, body }, at) => {
  const groupIds = body.groups;
  const { groups } = await at.broker.group({ kind: 'describe', groupIds }, WAIT_FOR_COORDINATOR);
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
      : { errorCode: isUnknown ? kafkaErrorCode(undefined) : kafkaErrorCode(error) }),
    groupId,
    // A group that could not be described has no state.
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
