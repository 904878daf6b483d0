/**
 * Helpers that ShareFetch and ShareAcknowledge share. They validate the member, apply its
 * acknowledgements, and build the response for each topic id.
 */
import { checkGroupId } from '../../features/groups/state/validate-requests.ts';
import { BrokerError } from '../../model/errors.ts';
import type { Uuid } from '../../model/ids.ts';
import type { RequestBody } from '../../protocol/kafka/api-registry.ts';
import {
  ACKNOWLEDGE_TYPES,
  type Acknowledgement,
  type ShareMember,
} from '../../api/share/requests.ts';
import type { CallContext } from './handler-types.ts';
import { errorNamed, kafkaError, type Rejection } from './error-codes.ts';
import type { LeaderHint, LeaderHints } from './leader-hints.ts';
import { keyOfPartition, type SessionPartition, type ShareSession } from './share-sessions.ts';
import { unknownTopicId, withoutName } from './topic-ids.ts';

type Body = RequestBody<'ShareAcknowledge'>;
type Batch = Body['topics'][number]['partitions'][number]['acknowledgementBatches'][number];

const MEMBER_ID_LENGTH_MAX = 255;

/**
 * Validates the request's group id and member id, and checks that the client may read the group.
 * Call this before looking up a share session, so that an unauthorized client cannot take over or
 * close the session.
 */
export function memberOf({ groupId, memberId }: Body, { access }: CallContext): ShareMember {
  if (groupId === null || groupId === '') {
    throw new BrokerError('INVALID_REQUEST', 'The request has no group id.');
  }
  access.check('read', { kind: 'group', name: groupId });
  checkGroupId(groupId);
  if (memberId === null || memberId === '' || memberId.length > MEMBER_ID_LENGTH_MAX) {
    throw new BrokerError(
      'INVALID_REQUEST',
      `The member id must have 1 to ${MEMBER_ID_LENGTH_MAX} characters.`,
    );
  }
  return { groupId, memberId };
}

export interface NamedPartition extends SessionPartition {
  readonly batches: Batch[];
}

/**
 * Returns the request's partitions with their acknowledgements. If a partition appears more than
 * once, its acknowledgements are combined.
 */
export function partitionsIn({ topics }: Body): NamedPartition[] {
  const named = new Map<string, NamedPartition>();
  for (const { topicId, partitions } of topics) {
    for (const { partitionIndex: partition, acknowledgementBatches } of partitions) {
      const key = keyOfPartition({ topicId, partition });
      const one = named.get(key) ?? { topicId, partition, batches: [] };
      for (const batch of acknowledgementBatches) one.batches.push(batch);
      named.set(key, one);
    }
  }
  return [...named.values()];
}

export function hasAcknowledgements({ topics }: Body): boolean {
  return topics.some(({ partitions }) =>
    partitions.some(({ acknowledgementBatches }) => acknowledgementBatches.length > 0),
  );
}

export interface Acknowledged {
  /**
   * The acquisition lock timeout to report to the client. It is 0 if there were no valid
   * acknowledgements to apply, or if the whole request failed.
   */
  readonly lockMs: number;
  /** The error of each partition that failed, keyed by `keyOfPartition`. */
  readonly errors: ReadonlyMap<string, BrokerError>;
}

/**
 * Resolves when the acknowledgements are stored. Errors are reported per partition, because clients
 * wait for a result for each.
 */
export async function acknowledge(
  named: readonly NamedPartition[],
  { session, mayRenew }: { readonly session: ShareSession; readonly mayRenew: boolean },
  { broker }: CallContext,
): Promise<Acknowledged> {
  const errors = new Map<string, BrokerError>();
  const partitions = named.flatMap(({ topicId, partition, batches }) => {
    if (batches.length === 0) return [];
    const topic = broker.own.topicName(topicId);
    const fault = topic === undefined ? unknownTopicId() : faultIn(batches, mayRenew);
    if (fault === undefined) {
      return { topic: topic!, topicId, partition, acknowledgements: batches.map(translated) };
    }
    errors.set(keyOfPartition({ topicId, partition }), fault);
    return [];
  });
  if (partitions.length === 0) return { lockMs: 0, errors };
  try {
    const { member, signal } = session;
    const response = await broker.own.share(
      { kind: 'acknowledge', ...member, partitions },
      { signal },
    );
    for (const [at, { error }] of response.partitions.entries()) {
      if (error !== undefined) errors.set(keyOfPartition(partitions[at]!), errorNamed(error));
    }
    return { lockMs: response.lockMs, errors };
  } catch (error) {
    if (!(error instanceof BrokerError)) throw error;
    for (const one of partitions) errors.set(keyOfPartition(one), error);
    return { lockMs: 0, errors };
  }
}

function faultIn(batches: readonly Batch[], mayRenew: boolean): BrokerError | undefined {
  const isKnown = (type: number): boolean =>
    ACKNOWLEDGE_TYPES[type] !== undefined && (mayRenew || ACKNOWLEDGE_TYPES[type] !== 'renew');
  if (batches.every(({ acknowledgeTypes }) => acknowledgeTypes.every(isKnown))) return undefined;
  return new BrokerError(
    'INVALID_REQUEST',
    'The type of an acknowledgement must be 0 to 3, or 4 in a request that renews locks.',
  );
}

function translated({ firstOffset, lastOffset, acknowledgeTypes }: Batch): Acknowledgement {
  return {
    firstOffset,
    lastOffset,
    types: acknowledgeTypes.map((type) => ACKNOWLEDGE_TYPES[type]!),
  };
}

/**
 * The leader hint to send when there is no leader to report. It uses -1, because 0 is a valid
 * broker id.
 */
export const NO_LEADER: LeaderHint = { leaderId: -1, leaderEpoch: -1 };

/** The error code and message for a partition, with a leader hint if the error calls for one. */
export async function errorFields(
  error: BrokerError,
  { topicId, partition }: SessionPartition,
  { hints, at }: { readonly hints: LeaderHints; readonly at: CallContext },
): Promise<Rejection & { readonly currentLeader: LeaderHint }> {
  const topic = at.broker.own.topicName(topicId);
  const rejection = kafkaError(withoutName(error, topic, at.access));
  const hint =
    topic === undefined ? undefined : await hints.of({ topic, partition }, rejection.errorCode);
  return { ...rejection, currentLeader: hint ?? NO_LEADER };
}

export function byTopicId<Draft>(
  drafts: readonly (readonly [Uuid, Draft])[],
): { topicId: Uuid; partitions: Draft[] }[] {
  const topics = new Map<Uuid, Draft[]>();
  for (const [topicId, draft] of drafts) {
    if (!topics.has(topicId)) topics.set(topicId, []);
    topics.get(topicId)!.push(draft);
  }
  return Array.from(topics, ([topicId, partitions]) => ({ topicId, partitions }));
}
