/**
 * Size limits for a consumer group. Each coordinator decision is written as one batch, and the
 * largest decisions (recomputing the target assignment, or removing all members) touch every member
 * and every partition. So each kind of data is limited to a fraction of the maximum batch size.
 */
import { BrokerError } from '../../../../model/errors.ts';
import type { CoordinatorStep } from '../coordinator-step.ts';
import { keyBytesOf, profileBytes } from './changes.ts';
import type { ConsumerGroup, ConsumerMember } from './consumer-group-state.ts';
import type { Profile } from './records.ts';

/**
 * A group can have one partition for every 128 bytes of the maximum batch size, so that the
 * assignments of all its partitions fit in one batch. A partition needs at most 22 bytes in a
 * target assignment record and 30 bytes in a current assignment record.
 */
const BATCH_BYTES_PER_PARTITION = 128;
/**
 * The fraction of the maximum batch size that one kind of data can take up. This limit applies
 * separately to the record keys of all members combined, to one member's subscription and settings,
 * and to the list of topics that match one regex.
 */
const BATCH_PART = 1 / 16;
/**
 * Size limits are multiplied by this factor for members that are already in the group. They get the
 * extra room because rejecting a running consumer would be a fatal error for it.
 */
const GROWTH = 3 / 2;

export function partitionsMax({ settings }: CoordinatorStep): number {
  return Math.floor(settings.batchBytesMax / BATCH_BYTES_PER_PARTITION);
}

export function partBytesMax({ settings }: CoordinatorStep): number {
  return settings.batchBytesMax * BATCH_PART;
}

/** True if the coordinator's state is so large that it accepts no more data from members. */
export function isStateFull({ state, settings }: CoordinatorStep): boolean {
  return state.ahead.sizeBytes >= settings.stateBytesMax * GROWTH;
}

interface JoiningMember {
  readonly groupId: string;
  readonly memberId: string;
  readonly profile: Profile;
  /** The existing member that is rejoining or being replaced. Undefined for a new member. */
  readonly before: ConsumerMember | undefined;
}

/**
 * Throws if there is no capacity for the change, so call it before modifying any state. `group` is
 * undefined if the group does not exist yet.
 */
export function requireCapacity(
  step: CoordinatorStep,
  group: ConsumerGroup | undefined,
  joining: JoiningMember,
): void {
  const { groupId, memberId, profile, before } = joining;
  const { groupSizeMax, memberBytesMax, stateBytesMax } = step.settings;
  const bytes = profileBytes(profile);
  const bytesMax = Math.min(memberBytesMax, partBytesMax(step));
  if (bytes > bytesMax) {
    throw new BrokerError(
      'INVALID_REQUEST',
      `The subscription of a member has more than ${bytesMax} bytes.`,
    );
  }
  if (before === undefined && (group?.members.size ?? 0) >= groupSizeMax) {
    throw full(`The group has ${groupSizeMax} members, the maximum that group.max.size allows.`);
  }
  const moreBytes = bytes - (before === undefined ? 0 : profileBytes(before.profile));
  if (before !== undefined && moreBytes <= 0) return;
  const growth = before === undefined ? 1 : GROWTH;
  const keyBytes = (group?.keyBytes ?? 0) + keyBytesOf(groupId, memberId, profile);
  if (
    keyBytes > partBytesMax(step) * growth ||
    (group?.profileBytes ?? 0) + moreBytes > step.membersBytesMax * growth ||
    step.state.ahead.sizeBytes + bytes > stateBytesMax * growth
  ) {
    throw full('The members and their subscriptions are too large for the coordinator.');
  }
}

function full(message: string): BrokerError {
  return new BrokerError('GROUP_MAX_SIZE_REACHED', message);
}
