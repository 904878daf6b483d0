/**
 * How large a consumer group may be. One decision is one batch, and the largest decisions touch every member and every
 * partition: all targets, or the end of all members. So each has its part of a batch.
 */
import { BrokerError } from '../../model/errors.ts';
import type { Turn } from '../turn.ts';
import { keyBytesOf, profileBytes } from './changes.ts';
import type { ConsumerGroup, ConsumerMember } from './consumer-group.ts';
import type { Profile } from './records.ts';

/** A partition takes up to 22 bytes in a target and 30 in a member's progress. */
const BATCH_BYTES_PER_PARTITION = 128;
/** For the keys of all members, for the profile of one, and for the topics of one regex. */
const BATCH_PART = 1 / 16;
/** Members that are in may have more than new ones: a refusal would end them for good. */
const GROWTH = 3 / 2;

export function partitionsMax({ settings }: Turn): number {
  return Math.floor(settings.batchBytesMax / BATCH_BYTES_PER_PARTITION);
}

export function partBytesMax({ settings }: Turn): number {
  return settings.batchBytesMax * BATCH_PART;
}

/** Whether what members bring along may not grow any more. */
export function isStateFull({ state, settings }: Turn): boolean {
  return state.ahead.sizeBytes >= settings.stateBytesMax * GROWTH;
}

interface Applicant {
  readonly groupId: string;
  readonly memberId: string;
  readonly profile: Profile;
  /** The member that it is, or replaces. Undefined: it is new. */
  readonly before: ConsumerMember | undefined;
}

/** To be asked before anything is changed. `group` is undefined if there is none yet. */
export function requireRoom(
  turn: Turn,
  group: ConsumerGroup | undefined,
  applicant: Applicant,
): void {
  const { groupId, memberId, profile, before } = applicant;
  const { groupSizeMax, memberBytesMax, stateBytesMax } = turn.settings;
  const bytes = profileBytes(profile);
  const bytesMax = Math.min(memberBytesMax, partBytesMax(turn));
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
    keyBytes > partBytesMax(turn) * growth ||
    (group?.profileBytes ?? 0) + moreBytes > turn.membersBytesMax * growth ||
    turn.state.ahead.sizeBytes + bytes > stateBytesMax * growth
  ) {
    throw full('The members and their subscriptions are too large for the coordinator.');
  }
}

function full(message: string): BrokerError {
  return new BrokerError('GROUP_MAX_SIZE_REACHED', message);
}
