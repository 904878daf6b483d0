/**
 * ConsumerGroupDescribe v0-1. Any broker can handle it. A classic group gets GROUP_ID_NOT_FOUND,
 * and clients then fall back to DescribeGroups.
 */
import type { GroupDescription, GroupMemberDescription } from '../../../api/group/requests.ts';
import { BrokerError } from '../../../model/errors.ts';
import type { ResponseDraft } from '../../../protocol/kafka/api-registry.ts';
import type { Handler } from '../handler-types.ts';
import {
  assignmentOf,
  operationsIf,
  rejectHidden,
  undescribed,
} from '../group-describe-responses.ts';
import { NO_ERROR } from '../error-codes.ts';
import { WAIT_FOR_COORDINATOR } from '../group-request-conversion.ts';

type Draft = ResponseDraft<'ConsumerGroupDescribe'>['groups'][number];

const [CLASSIC_MEMBER, CONSUMER_MEMBER] = [0, 1];

export const consumerGroupDescribe: Handler<'ConsumerGroupDescribe'> = async ({ body }, at) => {
  const { groupIds, includeAuthorizedOperations } = body;
  const { groups } = await at.broker.group({ kind: 'describe', groupIds }, WAIT_FOR_COORDINATOR);
  const drafts = groups.map((group): Draft => {
    try {
      const draft = draftOf(group);
      rejectHidden(group);
      return { ...draft, ...operationsIf(includeAuthorizedOperations, group.groupId, at.access) };
    } catch (error) {
      return undescribed(group.groupId, error);
    }
  });
  return { groups: drafts };
};

function draftOf(group: GroupDescription): Draft {
  const { groupId, error, state, type = 'classic', generationId } = group;
  if (error !== undefined) throw new BrokerError(error);
  if (state === 'Dead')
    throw new BrokerError('GROUP_ID_NOT_FOUND', `There is no group ${groupId}.`);
  if (type !== 'consumer') {
    throw new BrokerError('GROUP_ID_NOT_FOUND', `The group ${groupId} is a ${type} group.`);
  }
  return {
    errorCode: NO_ERROR,
    groupId,
    groupState: state,
    assignorName: group.protocolName,
    groupEpoch: generationId,
    assignmentEpoch: group.assignmentEpoch ?? generationId,
    members: group.members.map(memberOf),
  };
}

function memberOf(member: GroupMemberDescription): Draft['members'][number] {
  const { memberId, groupInstanceId: instanceId = null, clientId, clientHost } = member;
  const { memberEpoch, isClassic, rackId = null, topics, regex = '', ...more } = member.details!;
  return {
    memberId,
    instanceId,
    rackId,
    memberEpoch,
    clientId,
    clientHost,
    subscribedTopicNames: topics,
    subscribedTopicRegex: regex,
    assignment: assignmentOf(more.assigned),
    targetAssignment: assignmentOf(more.target),
    memberType: isClassic ? CLASSIC_MEMBER : CONSUMER_MEMBER,
  };
}
