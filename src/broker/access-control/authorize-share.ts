/** Authorizes share group requests with the same permissions as Kafka. */
import { unreachable } from '../../base/invariant.ts';
import type { BrokerError } from '../../model/errors.ts';
import type {
  FetchRequest,
  FetchResponse,
  PartitionProgress,
  Problem,
  ShareRequest,
  ShareRequestKind,
  ShareRequestOf,
  ShareResponse,
  ShareResponseOf,
} from '../../api/share/requests.ts';
import { problemOf } from '../../features/share/leader-requests.ts';
import { refusalIn, topicOf, type Access } from './authorizer-types.ts';
import { checkWholeRead, mayReadWhole } from './authorize-keys.ts';

type Ask = <Kind extends ShareRequestKind>(
  request: ShareRequestOf<Kind>,
) => Promise<ShareResponseOf<Kind>>;
type OfTopic = { readonly topic: string };

/**
 * Authorizes a share group request and passes it to `ask`. `ask` is called before the first await,
 * so that requests stay in order.
 */
export async function authorizeShareRequest<Kind extends ShareRequestKind>(
  access: Access,
  request: ShareRequestOf<Kind>,
  ask: Ask,
): Promise<ShareResponseOf<Kind>> {
  return (await allowed(access, request, ask)) as ShareResponseOf<Kind>;
}

async function allowed(access: Access, request: ShareRequest, ask: Ask): Promise<ShareResponse> {
  const group = { kind: 'group', name: request.groupId } as const;
  const isShown = (one: OfTopic): boolean => access.allows('describe', topicOf(one));
  const unreadable = (one: OfTopic) => readDenial(access, one);
  switch (request.kind) {
    case 'heartbeat':
      access.check('read', group);
      for (const topic of request.topics ?? []) access.check('describe', topicOf({ topic }));
      return ask<'heartbeat'>(request);
    case 'describe': {
      access.check('describe', group);
      const response = await ask<'describe'>(request);
      const members = response.members.map((member) => ({
        ...member,
        topics: member.topics.filter((topic) => isShown({ topic })),
        assignment: member.assignment.filter(isShown),
      }));
      const hasHiddenTopics = response.members.some(
        ({ topics, assignment }) =>
          !topics.every((topic) => isShown({ topic })) || !assignment.every(isShown),
      );
      return { ...response, members, ...(hasHiddenTopics && { hasHiddenTopics }) };
    }
    case 'offsets': {
      access.check('describe', group);
      const response = await ask<'offsets'>(request);
      const partitions = response.partitions
        .filter(isShown)
        .map((one) => (mayReadWhole(access, one) ? one : withoutReasons(one)));
      return { ...response, partitions };
    }
    case 'set-offsets': {
      access.check('read', group);
      const partitions = await authorizeEach(request.partitions, unreadable, async (some) => {
        return (await ask<'set-offsets'>({ ...request, partitions: some })).partitions;
      });
      return { kind: request.kind, partitions };
    }
    case 'delete-offsets': {
      access.check('delete', group);
      const named = request.topics.map((topic) => ({ topic }));
      const topics = await authorizeEach(named, unreadable, async (some) => {
        return (await ask<'delete-offsets'>({ ...request, topics: some.map(({ topic }) => topic) }))
          .topics;
      });
      return { kind: request.kind, topics };
    }
    case 'fetch':
      access.check('read', group);
      return fetch(access, request, ask);
    case 'acknowledge': {
      access.check('read', group);
      let lockMs = 0;
      const partitions = await authorizeEach(request.partitions, unreadable, async (some) => {
        const response = await ask<'acknowledge'>({ ...request, partitions: some });
        lockMs = response.lockMs;
        return response.partitions;
      });
      return { kind: request.kind, lockMs, partitions };
    }
    case 'release':
      access.check('read', group);
      return ask<'release'>(request);
    case 'redeliver':
      access.check('read', group);
      checkWholeRead(access, request);
      return ask<'redeliver'>(request);
    default:
      return unreachable(request);
  }
}

/**
 * Authorizes a share fetch. If the client is not allowed to read one of the partitions, the fetch
 * does not wait for records, so that the client gets the error right away.
 */
async function fetch(access: Access, request: FetchRequest, ask: Ask): Promise<FetchResponse> {
  for (const topic of request.topics ?? []) checkWholeRead(access, { topic });
  const refusedOf = <Requested extends OfTopic>(tp: Requested) => {
    const rejection = readDenial(access, tp);
    return rejection && { ...tp, error: problemOf(rejection), batches: [], acquired: [] };
  };
  const rejected = request.partitions?.flatMap((tp) => refusedOf(tp) ?? []) ?? [];
  const partitions = request.partitions?.filter((tp) => readDenial(access, tp) === undefined);
  const response = await ask<'fetch'>(
    rejected.length === 0 ? request : { ...request, partitions, waitMsMax: 0 },
  );
  // Check the permissions again, because the client may have lost one while the fetch was waiting.
  // Stale metadata alone withholds nothing: the records are locked, and have used up an attempt.
  const found = response.partitions.map((one) =>
    mayReadWhole(access, one) ? one : (refusedOf(one) ?? one),
  );
  return { ...response, partitions: [...found, ...rejected] };
}

/**
 * Removes the failure reasons from a partition's progress. This is for clients that lack permission
 * to read every record of the topic. A reason is the error message from a consumer's handler, and
 * it often quotes the record.
 */
function withoutReasons(progress: PartitionProgress): PartitionProgress {
  const records = progress.records?.map((range) => ({ ...range, reason: undefined }));
  return { ...progress, ...(records && { records }) };
}

function readDenial(access: Access, one: OfTopic): BrokerError | undefined {
  return refusalIn(() => checkWholeRead(access, one));
}

/**
 * Authorizes each item separately and passes only the allowed ones to `ask`. The outcomes are in
 * the order of `requested`.
 */
async function authorizeEach<Requested, Outcome>(
  requested: readonly Requested[],
  refusalFor: (one: Requested) => BrokerError | undefined,
  ask: (allowed: readonly Requested[]) => Promise<readonly Outcome[]>,
): Promise<(Outcome | (Requested & { error: Problem }))[]> {
  const rejections = requested.map(refusalFor);
  const outcomes = (await ask(requested.filter((_, at) => rejections[at] === undefined))).values();
  return requested.map((one, at) => {
    const rejection = rejections[at];
    return rejection === undefined
      ? outcomes.next().value!
      : { ...one, error: problemOf(rejection) };
  });
}
