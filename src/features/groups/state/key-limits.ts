/**
 * Keeps members with different key limits out of one group. A member whose token allows only some
 * keys commits past all other keys, so its offsets would make another member skip its records.
 *
 * The limit for a topic is stored with the group's offsets of that topic, and ends with them. Until
 * the first commit, the limit of the current members applies.
 */
import type { KeyLimits } from '../../../api/group/requests.ts';
import { BrokerError } from '../../../model/errors.ts';
import type { Group } from './group.ts';
import type { GroupImage } from './group-image.ts';

export function checkKeyLimits(
  image: GroupImage,
  { groupId, keyLimits }: { readonly groupId: string; readonly keyLimits?: KeyLimits | undefined },
  group?: Group,
): void {
  for (const [topic, limit] of keyLimits ?? []) {
    const ofMembers = group?.isEmpty === false ? group.keyLimits?.get(topic) : undefined;
    if ((image.keyLimitOf(groupId, topic) ?? ofMembers ?? limit) === limit) continue;
    throw new BrokerError(
      'GROUP_AUTHORIZATION_FAILED',
      `The group ${groupId} reads ${topic} with another key limit than this client has, so sharing its offsets would skip records; use one group for each key limit, or delete the group.`,
    );
  }
}

/** Call this after a member has joined. `wasEmpty` says whether it is the group's first. */
export function noteKeyLimits(group: Group, keyLimits: KeyLimits, wasEmpty: boolean): void {
  if (wasEmpty || group.keyLimits === undefined) group.keyLimits = new Map();
  for (const [topic, limit] of keyLimits) group.keyLimits.set(topic, limit);
}
