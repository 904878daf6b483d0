/**
 * Handles ShareAcknowledge v1-2. The response is sent once the acknowledgements are stored. A
 * request with share session epoch -1 also closes the share session.
 */
import type { Handler } from '../handler-types.ts';
import { kafkaError, NO_ERROR } from '../error-codes.ts';
import { LeaderHints } from '../leader-hints.ts';
import {
  acknowledge,
  byTopicId,
  memberOf,
  NO_LEADER,
  partitionsIn,
  errorFields,
} from '../share-acknowledgements.ts';
import { CLOSING_EPOCH, keyOfPartition } from '../share-sessions.ts';

export const shareAcknowledge: Handler<'ShareAcknowledge'> = async ({ body }, at) => {
  try {
    const session = at.shareSessions.next(memberOf(body, at), body.shareSessionEpoch);
    const named = partitionsIn(body);
    const { lockMs, errors } = await acknowledge(named, { session, mayRenew: body.isRenewAck }, at);
    if (body.shareSessionEpoch === CLOSING_EPOCH) at.shareSessions.end(session);
    const hints = new LeaderHints(at, true);
    const drafts = named.map(async (one) => {
      const error = errors.get(keyOfPartition(one));
      const outcome =
        error === undefined
          ? { errorCode: NO_ERROR, currentLeader: NO_LEADER }
          : await errorFields(error, one, { hints, at });
      return [one.topicId, { partitionIndex: one.partition, ...outcome }] as const;
    });
    const responses = byTopicId(await Promise.all(drafts));
    const nodeEndpoints = hints.endpoints;
    return { errorCode: NO_ERROR, acquisitionLockTimeoutMs: lockMs, responses, nodeEndpoints };
  } catch (error) {
    return { ...kafkaError(error), responses: [], nodeEndpoints: [] };
  }
};
