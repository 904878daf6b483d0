// Goal: a group description omits the topics that the client is not allowed to see, and keeps
// everything else.
//
// Method: put the name of such a topic in each field in turn.
import { expect, test } from 'vitest';
import { withoutHiddenTopics } from '../../../../src/broker/access-control/hide-unauthorized-topics.ts';
import {
  encodeAssignment,
  encodeSubscription,
} from '../../../../src/features/groups/state/consumer-protocol/classic-bytes.ts';
import type {
  GroupDescription,
  GroupMemberDescription,
} from '../../../../src/api/group/requests.ts';
import { ORDERS } from '../../../support/transaction-samples.ts';

const OPEN = { topic: 'open', topicId: ORDERS.topicId, partitions: [0, 2] };
const SECRET = { ...OPEN, topic: 'secret' };
const DETAILS = {
  memberEpoch: 3,
  isClassic: false,
  rackId: 'a',
  topics: ['open'],
  assigned: [OPEN],
  target: [OPEN],
};
const MEMBER: GroupMemberDescription = {
  memberId: 'm',
  clientId: 'c',
  clientHost: '/h',
  metadata: encodeSubscription(['open']),
  assignment: encodeAssignment([OPEN], 0),
  details: DETAILS,
};
const isShown = (topic: string) => topic === 'open';

function groupOf(...members: readonly GroupMemberDescription[]): GroupDescription {
  return {
    groupId: 'g',
    state: 'Stable',
    generationId: 3,
    protocolType: 'consumer',
    protocolName: 'range',
    members,
  };
}

test.each<[string, Partial<GroupMemberDescription>]>([
  ['classic subscription', { metadata: encodeSubscription(['open', 'secret']) }],
  ['classic assignment', { assignment: encodeAssignment([OPEN, SECRET], 0) }],
  ['subscription', { details: { ...DETAILS, topics: ['open', 'secret'] } }],
  ['assignment', { details: { ...DETAILS, assigned: [OPEN, SECRET], regex: 'secret|open' } }],
  ['target assignment', { details: { ...DETAILS, target: [SECRET, OPEN] } }],
])(
  "a group description hides an unauthorized topic that appears in a member's %s",
  (_where, fields) => {
    const other = { ...MEMBER, memberId: 'other', details: { ...DETAILS, regex: 'op.*' } };
    expect(withoutHiddenTopics(groupOf(other, { ...MEMBER, ...fields }), isShown)).toEqual({
      ...groupOf(other, MEMBER),
      hasHiddenTopics: true,
    });
  },
);

test('a group description is unchanged if the client may see all of its topics', () => {
  expect(withoutHiddenTopics(groupOf(MEMBER), isShown)).toEqual(groupOf(MEMBER));
});

test('hiding unauthorized topics does not change the description of a non-consumer group, such as a Kafka Connect group', () => {
  const connect = { ...groupOf(MEMBER), protocolType: 'connect' };
  expect(withoutHiddenTopics(connect, () => false)).toEqual(connect);
});
