/**
 * Filters the description of a consumer group, for every protocol, so that it omits the topics on
 * which the client lacks Describe permission.
 */
import {
  decodeAssignment,
  encodeAssignment,
  encodeSubscription,
} from '../../features/groups/state/consumer-protocol/classic-bytes.ts';
import type { GroupDescription, GroupMemberDescription } from '../../api/group/requests.ts';
import { topicsOf } from '../../features/groups/state/decode-member-metadata.ts';

type IsShown = (topic: string) => boolean;

export function withoutHiddenTopics(group: GroupDescription, isShown: IsShown): GroupDescription {
  // Other protocols, such as Kafka Connect's, are opaque to the broker.
  if (group.protocolType !== 'consumer') return group;
  const members = group.members.map((member) => filterMember(member, isShown));
  const isSame = members.every((member, at) => member === group.members[at]);
  return isSame ? group : { ...group, members, hasHiddenTopics: true };
}

/**
 * Removes the topics that the client is not allowed to see from a member's description. If there
 * are any, it removes the subscription regex and the assignor's user data too, because both can
 * contain topic names. If there are none, it returns `member` itself.
 */
function filterMember(member: GroupMemberDescription, isShown: IsShown): GroupMemberDescription {
  const { details } = member;
  const subscribed = [...(topicsOf(member.metadata) ?? [])];
  const assigned = decodeAssignment(member.assignment)?.topics ?? [];
  const isOfShown = ({ topic }: { readonly topic: string }): boolean => isShown(topic);
  const partitions = [...assigned, ...(details?.assigned ?? []), ...(details?.target ?? [])];
  const names = [...subscribed, ...(details?.topics ?? [])];
  if (names.every(isShown) && partitions.every(isOfShown)) return member;
  const filtered = {
    ...member,
    metadata: encodeSubscription(subscribed.filter(isShown)),
    assignment: encodeAssignment(assigned.filter(isOfShown), 0),
  };
  if (details === undefined) return filtered;
  const { regex: _, ...others } = details;
  return {
    ...filtered,
    details: {
      ...others,
      topics: details.topics.filter(isShown),
      assigned: details.assigned.filter(isOfShown),
      target: details.target.filter(isOfShown),
    },
  };
}
